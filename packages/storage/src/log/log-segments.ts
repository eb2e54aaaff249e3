/** The segments of a log in the order of their base offsets. The last one is active: it takes the appends. */
import type { LogSegment } from '../segment/log-segment.js';

export class LogSegments {
  #segments: LogSegment[];
  /** The last one. With many partitions, the way through the list would cost each batch two cache misses. */
  #active: LogSegment;

  constructor(segments: LogSegment[]) {
    this.#segments = segments;
    this.#active = segments.at(-1)!;
  }

  get all(): readonly LogSegment[] {
    return this.#segments;
  }

  get active(): LogSegment {
    return this.#active;
  }

  get sizeInBytes(): number {
    let size = 0;
    for (const segment of this.#segments) size += segment.size;
    return size;
  }

  add(segment: LogSegment): void {
    this.#splice(this.#segments.length, 0, segment);
  }

  /** The index of the last segment that begins at or before this offset; -1 if all begin later. */
  floorIndex(offset: number): number {
    let low = -1;
    let high = this.#segments.length - 1;
    // Most look-ups are in the active segment.
    if (high >= 0 && this.#segments[high]!.baseOffset <= offset) return high;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.#segments[middle]!.baseOffset > offset) high = middle - 1;
      else low = middle;
    }
    return low;
  }

  at(index: number): LogSegment | undefined {
    return this.#segments[index];
  }

  /** The base offset of the next segment, or the end of the log. */
  endOffsetOf(index: number, logEndOffset: number): number {
    return this.#segments[index + 1]?.baseOffset ?? logEndOffset;
  }

  /** Like `endOffsetOf`, but for a given segment. */
  endOffsetAfter(segment: LogSegment, logEndOffset: number): number {
    return this.endOffsetOf(this.#segments.indexOf(segment), logEndOffset);
  }

  removeFirst(count: number): LogSegment[] {
    return this.#splice(0, count);
  }

  /** Puts segments in the place of adjacent ones. */
  replace(replaced: readonly LogSegment[], ...segments: LogSegment[]): void {
    this.#splice(this.#segments.indexOf(replaced[0]!), replaced.length, ...segments);
  }

  remove(segment: LogSegment): void {
    this.#segments = this.#segments.filter((candidate) => candidate !== segment);
    this.#active = this.#segments.at(-1)!;
  }

  /** Removes and returns the segments that begin at or after this offset. */
  removeFrom(offset: number): LogSegment[] {
    const index = this.#segments.findIndex((segment) => segment.baseOffset >= offset);
    return index < 0 ? [] : this.#splice(index, Infinity);
  }

  #splice(index: number, count: number, ...added: LogSegment[]): LogSegment[] {
    const removed = this.#segments.splice(index, count, ...added);
    this.#active = this.#segments.at(-1)!;
    return removed;
  }
}
