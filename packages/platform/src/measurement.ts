/** Kafka's other kind of metric: totals since the start, and rates, averages and extremes of the last 30 to 60 seconds. */
import type { Clock } from './clock.js';

const WINDOW_MS = 30_000;

/** Recording only adds to numbers. The rest is computed when it is read. */
export class Measurement {
  total = 0;
  count = 0;
  /** The newest value. */
  last: number = Number.NaN;
  readonly #clock: Clock;
  #startMs: number;
  #sum = 0;
  #events = 0;
  #min = Infinity;
  #max = -Infinity;
  /** The same of the window before. */
  #earlier = { startMs: 0, sum: 0, events: 0, min: Infinity, max: -Infinity };

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#startMs = clock.monotonic();
    this.#earlier.startMs = this.#startMs;
  }

  /** @param nowMs the monotonic time, if the caller has just read it */
  record(value: number, nowMs?: number): void {
    this.#turn(nowMs);
    this.total += value;
    this.count++;
    this.last = value;
    this.#sum += value;
    this.#events++;
    if (value < this.#min) this.#min = value;
    if (value > this.#max) this.#max = value;
  }

  /** The sum of the values per second. */
  get rate(): number {
    this.#turn();
    return this.#perSecond(this.#sum, this.#earlier.sum);
  }

  /** The number of values per second. */
  get countRate(): number {
    this.#turn();
    return this.#perSecond(this.#events, this.#earlier.events);
  }

  /** NaN without values, as in Kafka. */
  get average(): number {
    this.#turn();
    return (this.#sum + this.#earlier.sum) / (this.#events + this.#earlier.events);
  }

  get min(): number {
    this.#turn();
    return this.#extreme(Math.min(this.#min, this.#earlier.min));
  }

  get max(): number {
    this.#turn();
    return this.#extreme(Math.max(this.#max, this.#earlier.max));
  }

  #extreme(value: number): number {
    return this.#events + this.#earlier.events === 0 ? Number.NaN : value;
  }

  #perSecond(now: number, earlier: number): number {
    const seconds = Math.max(this.#clock.monotonic() - this.#earlier.startMs, WINDOW_MS) / 1000;
    return (now + earlier) / seconds;
  }

  #turn(now: number = this.#clock.monotonic()): void {
    if (now - this.#startMs >= WINDOW_MS) this.#beginWindow(now);
  }

  #beginWindow(now: number): void {
    const isRecent = now - this.#startMs < 2 * WINDOW_MS;
    this.#earlier = isRecent
      ? { startMs: this.#startMs, sum: this.#sum, events: this.#events, min: this.#min, max: this.#max }
      : { startMs: now - WINDOW_MS, sum: 0, events: 0, min: Infinity, max: -Infinity };
    this.#startMs = now;
    this.#sum = 0;
    this.#events = 0;
    this.#min = Infinity;
    this.#max = -Infinity;
  }
}

/** The values of an MBean by the names of its attributes. They are read in each scrape. */
export type Readings = Readonly<Record<string, () => number>>;

/** `<name>-rate` and `<name>-total` of the number of events. */
export function countOf(name: string, of: Measurement): Readings {
  return { [`${name}-rate`]: () => of.countRate, [`${name}-total`]: () => of.count };
}

/** `<name>-rate` and `<name>-total` of the sum of the values. */
export function sumOf(name: string, of: Measurement): Readings {
  return { [`${name}-rate`]: () => of.rate, [`${name}-total`]: () => of.total };
}

/** `<name>-avg` and `<name>-max` */
export function sizeOf(name: string, of: Measurement): Readings {
  return { [`${name}-avg`]: () => of.average, [`${name}-max`]: () => of.max };
}
