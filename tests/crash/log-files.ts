/** Reads the files of a partition's log without the code that wrote them. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

export interface SegmentFile {
  readonly path: string;
  readonly baseOffset: number;
  readonly size: number;
}

/** The part of a log file that was not flushed. */
export interface UnsyncedTail {
  readonly path: string;
  readonly baseOffset: number;
  /** Start of the first batch that may be lost. */
  readonly position: number;
  readonly size: number;
  readonly isLast: boolean;
}

/** The partition directories in a log directory. */
export function partitionDirectories(logDirectory: string): string[] {
  return readdirSync(logDirectory).filter((name) => /^.+-\d+$/.test(name) && statSync(join(logDirectory, name)).isDirectory());
}

/** In order of their offsets. */
export function segmentFiles(directory: string): SegmentFile[] {
  return filesEnding(directory, '.log').map((path) => ({
    path,
    baseOffset: Number.parseInt(path.slice(-24), 10),
    size: statSync(path).size,
  }));
}

/** Paths, sorted by name. */
export function filesEnding(directory: string, ...suffixes: string[]): string[] {
  if (!existsSync(directory)) return [];
  const names = readdirSync(directory).filter((name) => suffixes.some((suffix) => name.endsWith(suffix)));
  return names.toSorted().map((name) => join(directory, name));
}

/** What a power failure can destroy if everything below `flushedEnd` was flushed: the end of one segment, and all later ones. */
export function unsyncedTails(directory: string, flushedEnd: number): UnsyncedTail[] {
  // A segment gets its summary only after its sync, which can be later than the last checkpoint.
  const summarized = readdirSync(directory).map((name) => Number(/^segment-\d{20}\.(\d+)-.*\.summary\.deleted$/.exec(name)?.[1] ?? 0));
  const durableEnd = Math.max(flushedEnd, ...summarized);
  const segments = segmentFiles(directory);
  return segments.flatMap(({ path, baseOffset, size }, index) => {
    const next = segments[index + 1]?.baseOffset ?? Infinity;
    if (next <= durableEnd) return [];
    const position = baseOffset >= durableEnd ? 0 : positionOf(path, size, durableEnd);
    return [{ path, baseOffset, position, size, isLast: next === Infinity }];
  });
}

export function isBetweenBatches(path: string, position: number): boolean {
  return walkUntil(path, (at) => at >= position) === position;
}

/** Position of the first batch at or after this offset, or the end of the file. */
function positionOf(path: string, size: number, offset: number): number {
  const position = walkUntil(path, (_at, baseOffset) => baseOffset >= offset);
  return Math.min(position, size);
}

/** Position of the first wanted batch, or else the position after the last batch with a complete offset and length. */
function walkUntil(path: string, isWanted: (position: number, baseOffset: number) => boolean): number {
  const bytes = readFileSync(path);
  let at = 0;
  while (at + 12 <= bytes.length && !isWanted(at, Number(bytes.readBigInt64BE(at)))) at += 12 + bytes.readUInt32BE(at + 8);
  return at;
}
