/** The windows of aggregations and joins. Times are milliseconds since the epoch. */
import { DAY_MS } from '@millrace/text/time-units';

/** Milliseconds, or text such as '500ms', '30s', '5m', '1h', '7d' and '5 minutes'. */
export type Duration = number | string;

const units: readonly (readonly [names: RegExp, ms: number])[] = [
  [/^(ms|milliseconds?)$/, 1],
  [/^(s|secs?|seconds?)$/, 1_000],
  [/^(m|mins?|minutes?)$/, 60_000],
  [/^(h|hours?)$/, 3_600_000],
  [/^(d|days?)$/, DAY_MS],
];

/** @throws TypeError naming the argument */
export function milliseconds(name: string, duration: Duration, { isSigned = false }: { isSigned?: boolean } = {}): number {
  const [, count, unit = ''] = typeof duration === 'string' ? (/^(-?\d+) ?([a-z]+)$/.exec(duration) ?? []) : ['', duration, 'ms'];
  const value = Number(count) * (units.find(([names]) => names.test(String(unit)))?.[1] ?? Number.NaN);
  if (!Number.isSafeInteger(value) || (value < 0 && !isSigned))
    throw new TypeError(`${name}=${String(duration)}: expected milliseconds, or text such as '500ms', '30s', '5m', '1h' or '7d'`);
  return value;
}

export interface Window {
  readonly start: number;
  /** The first time after a tumbling or hopping window. Sessions and sliding windows include their end. */
  readonly end: number;
}

/** The key of a windowed table. */
export interface Windowed<K> {
  readonly key: K;
  readonly window: Window;
}

/** Windows of a fixed size, aligned to the epoch: tumbling, or hopping with `advanceBy`. */
export class TimeWindows {
  readonly sizeMs: number;
  readonly advanceMs: number;
  readonly graceMs: number;
  /** @internal Undefined until `withGrace` is called. */
  readonly givenGraceMs: number | undefined;

  private constructor(sizeMs: number, advanceMs: number, graceMs?: number) {
    this.sizeMs = sizeMs;
    this.advanceMs = advanceMs;
    this.graceMs = graceMs ?? 0;
    this.givenGraceMs = graceMs;
  }

  /** Tumbling windows. Like all windows that close, they need `withGrace`. */
  static ofSize(size: Duration): TimeWindows {
    const sizeMs = milliseconds('size', size);
    if (sizeMs === 0) throw new RangeError(`size=${size}: expected more than 0`);
    return new TimeWindows(sizeMs, sizeMs);
  }

  /** Still accepts records this long after the end of their window. */
  withGrace(grace: Duration): TimeWindows {
    return new TimeWindows(this.sizeMs, this.advanceMs, milliseconds('grace', grace));
  }

  /** Begins a window this often, so that windows overlap. */
  advanceBy(advance: Duration): TimeWindows {
    const advanceMs = milliseconds('advance', advance);
    if (advanceMs === 0 || advanceMs > this.sizeMs)
      throw new RangeError(`advance=${advance}: expected more than 0, and at most the size of the windows, ${this.sizeMs} ms`);
    return new TimeWindows(this.sizeMs, advanceMs, this.givenGraceMs);
  }

  /** The windows that contain the time, the earliest first. */
  windowsFor(timestamp: number): Window[] {
    const { sizeMs, advanceMs } = this;
    const windows: Window[] = [];
    let start = Math.floor(Math.max(0, timestamp - sizeMs + advanceMs) / advanceMs) * advanceMs;
    for (; start <= timestamp; start += advanceMs) windows.push({ start, end: start + sizeMs });
    return windows;
  }
}

/** One window for each key, which never closes. */
export class UnlimitedWindows {
  readonly startMs: number;
  readonly sizeMs: number;
  readonly graceMs = 0;
  /** @internal */
  readonly givenGraceMs = 0;

  private constructor(startMs: number) {
    this.startMs = startMs;
    this.sizeMs = Number.MAX_SAFE_INTEGER - startMs;
  }

  static of(): UnlimitedWindows {
    return new UnlimitedWindows(0);
  }

  /** Leaves out records before this time, in milliseconds since the epoch. */
  startOn(startMs: number): UnlimitedWindows {
    if (!Number.isSafeInteger(startMs) || startMs < 0) throw new RangeError(`startMs=${startMs}: expected milliseconds since the epoch`);
    return new UnlimitedWindows(startMs);
  }

  windowsFor(timestamp: number): Window[] {
    return timestamp < this.startMs ? [] : [{ start: this.startMs, end: Number.MAX_SAFE_INTEGER }];
  }
}

/** Windows that end at a record, or begin right after one. They contain records at most `timeDifferenceMs` apart. */
export class SlidingWindows {
  readonly timeDifferenceMs: number;
  readonly graceMs: number;
  /** @internal Undefined until `withGrace` is called. */
  readonly givenGraceMs: number | undefined;

  private constructor(timeDifferenceMs: number, graceMs?: number) {
    this.timeDifferenceMs = timeDifferenceMs;
    this.graceMs = graceMs ?? 0;
    this.givenGraceMs = graceMs;
  }

  static ofTimeDifference(difference: Duration): SlidingWindows {
    return new SlidingWindows(milliseconds('difference', difference));
  }

  /** Still accepts records this long after the end of their window. */
  withGrace(grace: Duration): SlidingWindows {
    return new SlidingWindows(this.timeDifferenceMs, milliseconds('grace', grace));
  }
}

/** Windows that do not merge, unlike sessions. */
export type FixedWindows = TimeWindows | SlidingWindows | UnlimitedWindows;

/** A session goes on while each record follows the previous one of its key within the inactivity gap. */
export class SessionWindows {
  readonly gapMs: number;
  readonly graceMs: number;
  /** @internal Undefined until `withGrace` is called. */
  readonly givenGraceMs: number | undefined;

  private constructor(gapMs: number, graceMs?: number) {
    this.gapMs = gapMs;
    this.graceMs = graceMs ?? 0;
    this.givenGraceMs = graceMs;
  }

  static ofInactivityGap(gap: Duration): SessionWindows {
    const gapMs = milliseconds('gap', gap);
    if (gapMs === 0) throw new RangeError(`gap=${gap}: expected more than 0`);
    return new SessionWindows(gapMs);
  }

  /** Still accepts records this long after the end of their session. */
  withGrace(grace: Duration): SessionWindows {
    return new SessionWindows(this.gapMs, milliseconds('grace', grace));
  }
}

/** Which records of two streams belong together: those of the other stream up to `beforeMs` before and `afterMs` after a record. */
export class JoinWindows {
  readonly beforeMs: number;
  readonly afterMs: number;
  readonly graceMs: number;
  /** @internal Undefined until `withGrace` is called. */
  readonly givenGraceMs: number | undefined;

  private constructor(beforeMs: number, afterMs: number, graceMs?: number) {
    if (beforeMs + afterMs < 0) throw new RangeError('the window of a join ends before it begins');
    this.beforeMs = beforeMs;
    this.afterMs = afterMs;
    this.graceMs = graceMs ?? 0;
    this.givenGraceMs = graceMs;
  }

  static ofTimeDifference(difference: Duration): JoinWindows {
    const differenceMs = milliseconds('difference', difference);
    return new JoinWindows(differenceMs, differenceMs);
  }

  /** With a negative time, only records that are at least this much later are joined. */
  before(before: Duration): JoinWindows {
    return new JoinWindows(milliseconds('before', before, { isSigned: true }), this.afterMs, this.givenGraceMs);
  }

  /** With a negative time, only records that are at least this much earlier are joined. */
  after(after: Duration): JoinWindows {
    return new JoinWindows(this.beforeMs, milliseconds('after', after, { isSigned: true }), this.givenGraceMs);
  }

  /** Still joins records this long after the end of their window. Left and outer joins return records without a partner after that. */
  withGrace(grace: Duration): JoinWindows {
    return new JoinWindows(this.beforeMs, this.afterMs, milliseconds('grace', grace));
  }

  get sizeMs(): number {
    return this.beforeMs + this.afterMs;
  }
}
