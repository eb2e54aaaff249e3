/**
 * The entries of windows and sessions, in segments of time. Within a segment they are ordered by key, time and the rest: a key's range is
 * one step away, and what is too old goes with its whole segment.
 */
import type { Entry, Progress } from './entries.js';
import { longText, restLengths, SEGMENT_LENGTH, segmentText, textLong, TIME_LENGTH, timeAt, type SegmentLayout } from './segment-keys.js';
import type { StoreContext } from './state-store.js';
import { StoredEntries, type StoredEntriesOptions } from './stored-entries.js';

export { intText, longText, textInt, textLong } from './segment-keys.js';

/** A store has fewer segments than this, unless its time is held back. */
const FAR_SEGMENTS = 8;

/** What a table knows about the joins that read it. It is complete when the topology is built. */
export interface WindowReaders {
  /** A join looks up windows after they have closed. */
  readsClosed: boolean;
}

interface SegmentOptions extends Omit<StoredEntriesOptions, 'prefixLength'> {
  /** Keeps entries for one millisecond more. */
  readonly includesEnd?: boolean;
}

export interface TimedEntry {
  readonly key: string;
  readonly time: number;
  readonly rest: string;
  readonly entry: Entry;
}

export class TimeSegments {
  readonly stored: StoredEntries;
  readonly #context: StoreContext;
  readonly #progress: Progress;
  readonly #layout: SegmentLayout;
  readonly #retentionMs: number;
  readonly #readsClosed: boolean;
  /** A restoration keeps the entries from this time on, because their final results were not sent. */
  #unsentFromMs = Infinity;
  /** The start of the earliest segment after the last write, while the limit holds the store's time back. Otherwise null. */
  #limitedFromMs: number | null = null;
  /** The parts of the last key. Records often share their window, and a window is written right after it was read. */
  readonly #last = { time: NaN, segment: '', timeText: '', key: '', rest: '', text: '' };

  constructor(context: StoreContext, layout: SegmentLayout, options: SegmentOptions, readers?: WindowReaders) {
    this.stored = new StoredEntries(context, { ...options, prefixLength: SEGMENT_LENGTH });
    this.stored.entries.arrange?.(layout);
    this.#context = context;
    this.#progress = this.stored.entries.progress;
    this.#layout = layout;
    this.#retentionMs = options.includesEnd === true ? layout.retentionMs + 1 : layout.retentionMs;
    this.#readsClosed = readers?.readsClosed ?? false;
  }

  /** Sets an entry, or deletes it with null. One that is too old only goes to the changelog, unless a cache or a join must still pass it on. */
  put(key: string, time: number, rest: string, entry: Entry | null): void {
    const text = this.#textOf(key, time, rest);
    this.#context.timeLimit?.see(time);
    this.#advance(time, (entry ?? this.#context.record).timestamp, Infinity);
    if (this.stored.hasCache || this.#readsClosed || time >= this.#keptFromMs) this.stored.put(text, entry);
    else this.stored.log(text, entry);
  }

  /** Takes over a record of the changelog. */
  restore(logged: string, bytes: Uint8Array | null, timestamp: number): void {
    const time = textLong(logged, timeAt(this.#layout, logged));
    // A negative time reads as a huge one, and would expire all other entries.
    if (time > Number.MAX_SAFE_INTEGER) return;
    this.#advance(time, timestamp, this.#unsentFromMs);
    if (time >= this.#keptFromMs) this.stored.set(segmentText(this.#layout, time) + logged, bytes === null ? null : { bytes, timestamp });
  }

  get restoreMarkMs(): number {
    return Math.max(0, Math.floor(this.#keptFromMs - (this.#progress.leadMs ?? 0)));
  }

  keepUnsent(fromMs: number): void {
    if (this.#layout.hasTimeIndex) this.#unsentFromMs = Math.max(0, fromMs);
  }

  get(key: string, time: number, rest: string): Entry | undefined {
    return time < this.#earliest ? undefined : this.stored.get(this.#textOf(key, time, rest));
  }

  /**
   * As `get`, for joins. A cache or `suppress` passes on a window after the time has moved on, and the join must still find its partner then.
   */
  getForJoin(key: string, time: number, rest: string): Entry | undefined {
    if (time >= this.#earliest || !(this.#readsClosed || this.stored.hasCache)) return this.get(key, time, rest);
    const text = this.#textOf(key, time, rest);
    return time >= this.#keptFromMs ? this.stored.getPastCache(text) : this.stored.cached(text);
  }

  /** Whether a search from this time to the latest entry passes so many segments that it pays to narrow it. */
  isFarBehind(time: number): boolean {
    return this.#progress.latestMs - Math.max(time, this.#earliest) > FAR_SEGMENTS * this.#layout.segmentMs;
  }

  /** The entries of a key with a time from `from` to `to`, the earliest first. */
  of(key: string, from: number, to: number): TimedEntry[] {
    const found: TimedEntry[] = [];
    const { kind, segmentMs } = this.#layout;
    const length = SEGMENT_LENGTH + key.length + TIME_LENGTH + restLengths[kind];
    const first = Math.max(from, this.#earliest);
    const last = Math.min(to, this.#progress.latestMs);
    for (let segment = Math.floor(first / segmentMs); segment * segmentMs <= last; segment++) {
      const place = longText(segment) + key;
      // One above the last time, so that every rest is included.
      for (const [text, entry] of this.stored.entries.list(place + longText(first), place + longText(last + 1)))
        // Other keys may begin with this one.
        if (text.length === length) found.push(this.#timed(text, entry));
    }
    return found;
  }

  /** All entries with a time from `from` to `to`, by time and key. */
  all(from: number, to: number): TimedEntry[] {
    return this.#between(Math.max(from, this.#earliest), Math.min(to, this.#progress.latestMs));
  }

  /** As `all`, also with entries that are too old, as long as their segment is there. Sessions with the same end are ordered by their start. */
  *closed(from: number, to: number): IterableIterator<TimedEntry> {
    const { entries } = this.stored;
    const first = Math.max(from, this.#keptFromMs);
    const last = Math.min(to, this.#progress.latestMs);
    if (first > last) return;
    if (this.#layout.hasTimeIndex && entries.scanByTime !== undefined)
      for (const [text, entry] of entries.scanByTime(first, last)) yield this.#timed(text, entry);
    else if (this.#layout.kind === 'window') yield* this.#between(first, last);
    else yield* this.#between(first, last).sort((left, right) => left.time - right.time || compare(left.rest, right.rest));
  }

  /** Whether an entry of this time is deleted when the latest one comes. */
  drops(time: number, latestTime: number): boolean {
    return this.#segmentStart(latestTime - this.#retentionMs + 1) > time;
  }

  #between(first: number, last: number): TimedEntry[] {
    if (!(first <= last)) return [];
    const found: TimedEntry[] = [];
    const layout = this.#layout;
    const high = longText(Math.floor(last / layout.segmentMs) + 1);
    for (const [text, entry] of this.stored.entries.scan(segmentText(layout, first), high)) {
      const time = textLong(text, timeAt(layout, text));
      if (time >= first && time <= last) found.push(this.#timed(text, entry));
    }
    return found.sort((left, right) => left.time - right.time || compare(left.key, right.key));
  }

  #timed(text: string, entry: Entry): TimedEntry {
    const at = timeAt(this.#layout, text);
    return { key: text.slice(SEGMENT_LENGTH, at), time: textLong(text, at), rest: text.slice(at + TIME_LENGTH), entry };
  }

  /** The earliest time that has not expired. */
  get #earliest(): number {
    return Math.max(0, this.#timeMs - this.#retentionMs + 1);
  }

  get #timeMs(): number {
    return this.#context.timeLimit?.limited(this.#progress.latestMs) ?? this.#progress.latestMs;
  }

  /** The start of the first segment that is there. After the retention was raised, segments that were dropped are in use again. */
  get #keptFromMs(): number {
    return Math.min(this.#progress.keptFromMs ?? 0, this.#segmentStart(this.#earliest));
  }

  #segmentStart(time: number): number {
    return Math.floor(time / this.#layout.segmentMs) * this.#layout.segmentMs;
  }

  /** Lets the store's time advance, and drops the expired segments before `neededFromMs`. */
  #advance(time: number, timestamp: number, neededFromMs: number): void {
    const progress = this.#progress;
    if (time - timestamp > (progress.leadMs ?? 0)) progress.leadMs = time - timestamp;
    if (!(time > progress.latestMs) && this.#limitedFromMs === null && this.#timeMs === progress.latestMs) return;
    const before = this.#limitedFromMs ?? this.#segmentStart(this.#earliest);
    if (time > progress.latestMs) progress.latestMs = time;
    const first = this.#segmentStart(this.#earliest);
    this.#limitedFromMs = this.#timeMs < progress.latestMs ? first : null;
    if (first <= before) return;
    // However far the time jumps, the other side of a join has not seen that yet. So its partners stay until the next deletion.
    progress.keptFromMs = Math.min(this.#readsClosed ? before : first, this.#segmentStart(neededFromMs));
    this.stored.deleteBefore(segmentText(this.#layout, progress.keptFromMs));
  }

  #textOf(key: string, time: number, rest: string): string {
    const last = this.#last;
    if (time !== last.time) {
      last.time = time;
      last.segment = segmentText(this.#layout, time);
      last.timeText = longText(time);
    } else if (key === last.key && rest === last.rest) return last.text;
    last.key = key;
    last.rest = rest;
    // With +, the string would be a tree of its parts, which takes more memory and is slower to compare.
    return (last.text = [last.segment, key, last.timeText, rest].join(''));
  }
}

function compare(left: string, right: string): number {
  return left < right ? -1 : left > right ? 1 : 0;
}
