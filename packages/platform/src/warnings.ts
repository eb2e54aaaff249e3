/** Warnings are for things that work, but not as the program probably expects. Each has a code, by which a user can silence it. */
import type { Clock } from './clock.js';
import type { LogFields, Logger } from './logger.js';
import { warningCodes, type WarningCode } from './warning-codes.js';

export type { WarningCode };

export interface WarningOptions {
  readonly fields?: LogFields;
  /** Warns only once for this object, such as a client. Once per process would let one simulation change the log of the next. */
  readonly oncePer?: object | undefined;
  /** With `oncePer`, warns once for each name, such as a topic's. */
  readonly name?: string;
}

const MAX_NAMES = 100;
const MAX_NAME_LENGTH = 300;
const MAX_NAMES_PER_PERIOD = 1_000;

const given = new WeakMap<object, Map<WarningCode, Set<string>>>();
/** A program can have several copies of this module, for example in bundles. */
const SILENCED = Symbol.for('millrace.silencedWarnings');
const shared = globalThis as { [SILENCED]?: Set<WarningCode> };

/**
 * Turns these warnings off in this thread. Returns a function that undoes the call.
 * @throws TypeError for an unknown code. That includes a removed one, because a program that silenced it relies on behaviour that has changed
 */
export function silenceWarnings(...codes: WarningCode[]): () => void {
  for (const code of codes)
    if (!warningCodes.includes(code))
      throw new TypeError(
        `silenceWarnings: expected a code of docs/reference/warnings.md as each argument, got ${JSON.stringify(code)}. If an earlier release had this code, delete it from the call, and search CHANGELOG.md for it`,
      );
  const silenced = (shared[SILENCED] ??= new Set());
  const added = codes.filter((code) => !silenced.has(code));
  for (const code of added) silenced.add(code);
  return () => added.splice(0).forEach((code) => silenced.delete(code));
}

export function warn(logger: Pick<Logger, 'warn'>, code: WarningCode, message: string, options: WarningOptions = {}): void {
  const { fields, oncePer, name = '' } = options;
  if (oncePer !== undefined) {
    if (hasWarned(oncePer, code, name)) return;
    const codes = given.get(oncePer) ?? new Map<WarningCode, Set<string>>();
    codes.set(code, new Set(codes.get(code)).add(name));
    given.set(oncePer, codes);
  }
  if (shared[SILENCED]?.has(code) !== true) logger.warn(message, { ...fields, code });
}

/** Lets a caller skip a costly check. A silenced warning counts, and so does one whose name is beyond the limits. */
export function hasWarned(oncePer: object, code: WarningCode, name = ''): boolean {
  const names = given.get(oncePer)?.get(code);
  return name.length > MAX_NAME_LENGTH || (names !== undefined && (names.has(name) || names.size >= MAX_NAMES));
}

/** Limits a warning about a lasting failure to once per period, so that a retry loop does not flood the log. */
export class WarningLimit {
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #periodMs: number;
  /** By name, in the order in which the periods end. */
  readonly #quietUntilMs = new Map<string, number>();

  constructor(clock: Pick<Clock, 'monotonic'>, periodMs = 60_000) {
    this.#clock = clock;
    this.#periodMs = periodMs;
  }

  /**
   * Returns true if the caller should warn now, and then starts the period. So check all other conditions first.
   * @param name has its own period, such as a broker's address. Only the first 300 characters count, and 1,000 names in one period.
   */
  allows(name = ''): boolean {
    const nowMs = this.#clock.monotonic();
    for (const [other, untilMs] of this.#quietUntilMs) {
      if (nowMs < untilMs) break;
      this.#quietUntilMs.delete(other);
    }
    const key = name.slice(0, MAX_NAME_LENGTH);
    if (this.#quietUntilMs.has(key) || this.#quietUntilMs.size >= MAX_NAMES_PER_PERIOD) return false;
    this.#quietUntilMs.set(key, nowMs + this.#periodMs);
    return true;
  }
}
