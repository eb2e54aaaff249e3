/**
 * Tells a slow statement from one whose response will never come. TCP cannot do that in time: it sends no keep-alive probes while data
 * is unacknowledged, and Linux retransmits for 15 minutes. So a second connection checks the server while a statement waits.
 */

/** All durations are numbers of ticks. A paused process misses ticks, so its pause does not count as silence of the server. */
export const TICK_MS = 1_000;
const TICKS_BEFORE_CHECK = 10;
/** A server that goes silent right after it has responded to a check is noticed after two checks. */
const TICKS_PER_CHECK = 20;
/** The session also looks idle while a large statement is on its way. This allows for a link of 64 kbit/s. */
const SLOWEST_BYTES_PER_TICK = 8_000;

/** What a check has found so far. */
export interface Findings {
  /** Whether the address has sent anything, even a refusal. */
  readonly hasResponded: boolean;
  /** Whether the server has said that it runs no statement of the waiting connection. */
  readonly isSessionIdle: boolean;
}

/** `check` starts a new check in place of the current one. `silent` and `lost` end the wait. */
export type Verdict = 'wait' | 'check' | 'silent' | 'lost';

/** One period in which a connection waits and receives nothing. */
export class Silence {
  readonly #ticksBeforeCheck: number;
  #ticks = 0;
  /** A single check can overtake a statement that the network has delayed. */
  #wasIdle = false;

  constructor(ticksBeforeCheck: number = TICKS_BEFORE_CHECK) {
    this.#ticksBeforeCheck = ticksBeforeCheck;
  }

  get seconds(): number {
    return (this.#ticks * TICK_MS) / 1_000;
  }

  /** @param findings of the current check, or null before the first */
  onTick(findings: Findings | null, sentBytes: number): Verdict {
    const sinceFirstCheck = ++this.#ticks - this.#ticksBeforeCheck;
    if (findings === null) return sinceFirstCheck === 0 ? 'check' : 'wait';
    if (findings.isSessionIdle && this.#wasIdle && this.#ticks * SLOWEST_BYTES_PER_TICK >= sentBytes) return 'lost';
    if (sinceFirstCheck % TICKS_PER_CHECK !== 0) return 'wait';
    this.#wasIdle = findings.isSessionIdle;
    return findings.hasResponded ? 'check' : 'silent';
  }
}
