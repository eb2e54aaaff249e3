/** Converts between instants and what a database without time zones stores for them. A wall time is that value, read as if it were in UTC. */
import { DAY_MS } from '@millrace/text/time-units';

const GREGORIAN_START_MS = Date.UTC(1582, 9, 15);
/** Intl takes no times beyond the range of Date. */
const MAX_MS = 8e15;

export class Calendar {
  readonly #offsetAt: (ms: number) => number;
  readonly #isLegacy: boolean;

  /** @param system `LEGACY`: days before October 1582 are Julian, as in java.sql. @throws RangeError if the zone is unknown */
  constructor(timeZone: string, system: string = 'PROLEPTIC_GREGORIAN') {
    this.#offsetAt = offsetsOf(timeZone);
    this.#isLegacy = system.toUpperCase() === 'LEGACY';
  }

  wallOf(ms: number): number {
    const wall = ms + this.#offsetAt(ms);
    return wall + this.#julianLead(wall + this.#julianLead(wall));
  }

  /** A time that the clock shows twice is the later instant, as in Java's Calendar. */
  instantOf(wall: number): number {
    const local = wall - this.#julianLead(wall);
    const later = this.#offsetAt(local + DAY_MS);
    return local - (this.#offsetAt(local - later) === later ? later : this.#offsetAt(local - DAY_MS));
  }

  /** How far the Julian date is ahead of the Gregorian one. That changes in March of three of four full centuries. */
  #julianLead(wall: number): number {
    if (!this.#isLegacy || wall >= GREGORIAN_START_MS || wall < -MAX_MS) return 0;
    const date = new Date(wall);
    const year = date.getUTCFullYear() - (date.getUTCMonth() < 2 ? 1 : 0);
    return (2 - Math.floor(year / 100) + Math.floor(year / 400)) * DAY_MS;
  }
}

function offsetsOf(timeZone: string): (ms: number) => number {
  const fixed = offsetOf(timeZone);
  if (fixed !== null) return () => fixed;
  const format = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  return (ms) => (Math.abs(ms) > MAX_MS ? 0 : offsetOf(format.format(ms).split(' ').at(-1)!)!);
}

function offsetOf(text: string): number | null {
  const match = /^(?:Z|UTC|GMT)?(?:([+-])([01]?\d)(?::?([0-5]\d))?(?::(\d\d))?)?$/.exec(text);
  if (match === null) return null;
  const [, sign, hours = 0, minutes = 0, seconds = 0] = match;
  return (sign === '-' ? -1_000 : 1_000) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds));
}
