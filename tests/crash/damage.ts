/**
 * The damage that a power failure causes in a log directory. A kill alone loses nothing, because the kernel keeps what was
 * written. So between the kill and the restart, this removes or damages data that was not flushed.
 */
import {
  appendFileSync,
  closeSync,
  copyFileSync,
  existsSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import type { Random } from '@millrace/platform';
import { BATCH_HEADER_BYTES } from '@millrace/protocol/internal';
import { checkpoints, LEADER_EPOCHS } from './checkpoint-files.js';
import { filesEnding, isBetweenBatches, partitionDirectories, segmentFiles, unsyncedTails, type UnsyncedTail } from './log-files.js';

export interface DamagedDirectory {
  readonly path: string;
  /** For each directory name, the offset below which everything is flushed. Partitions without an entry lose nothing. */
  readonly durableEnds: ReadonlyMap<string, number>;
  /** Earlier versions of the checkpoints, by their path within `path`. */
  readonly earlier: readonly ReadonlyMap<string, Uint8Array>[];
  readonly random: Random;
}

/** Returns the number of changed files. 0 means that there was nothing to damage. */
type Damage = (directory: DamagedDirectory) => number;

/** Damage that loses records which were written but not flushed. At most one per round. */
export const losses = {
  'tail cut': (directory) => atTails(directory, cutTail),
  'tail garbled': (directory) => atTails(directory, (tail, random) => overwrite(tail, random, random.bytes), true),
  'tail zeroed': (directory) => atTails(directory, (tail, random) => overwrite(tail, random, (length) => new Uint8Array(length)), true),
  'segments lost': loseSegments,
} satisfies Record<string, Damage>;

/** Damage that loses no records. */
export const scratches = {
  'half a batch appended': (directory) => eachLog(directory, (log) => appendHalfBatch(log, directory.random)),
  'random bytes appended': (directory) =>
    eachLog(directory, (log) => appendFileSync(log, directory.random.bytes(1 + directory.random.below(300)))),
  'indexes zeroed': (directory) => someFiles(directory, ['.index', '.timeindex'], zero),
  'indexes deleted': (directory) => someFiles(directory, ['.index', '.timeindex', '.txnindex'], remove),
  'indexes cut': (directory) => someFiles(directory, ['.index', '.timeindex'], (path) => cutAnywhere(path, directory.random)),
  'snapshots zeroed': (directory) => someFiles(directory, ['.snapshot'], zero),
  'snapshots deleted': (directory) => someFiles(directory, ['.snapshot'], remove),
  'snapshots cut': (directory) => someFiles(directory, ['.snapshot'], (path) => cutAnywhere(path, directory.random)),
  'older recovery points': (directory) => restore(directory, (name) => name === checkpoints.recoveryPoint),
  'older high watermarks': (directory) => restore(directory, (name) => name === checkpoints.highWatermark),
  'older log starts': (directory) => restore(directory, (name) => name === checkpoints.logStart),
  'older leader epochs': (directory) => restore(directory, (name) => basename(name) === LEADER_EPOCHS),
  'all checkpoints older': (directory) => restore(directory, () => true),
  'checkpoints deleted': (directory) =>
    count(
      Object.values(checkpoints).map((name) => join(directory.path, name)),
      remove,
    ),
  'leader epochs deleted': (directory) => eachPartition(directory, (path) => count([join(path, LEADER_EPOCHS)], remove)),
  'half-written checkpoints left': leaveHalfWritten,
} satisfies Record<string, Damage>;

export type LossName = keyof typeof losses;
export type ScratchName = keyof typeof scratches;

/**
 * Without this file, recovery cannot know that changed bytes were never synced, and keeps them as damage for the operator to decide.
 * A file without entries still makes it check each log from its start.
 */
export function ensureRecoveryPoints({ path }: DamagedDirectory): void {
  const file = join(path, checkpoints.recoveryPoint);
  if (!existsSync(file) || statSync(file).size === 0) writeFileSync(file, '0\n0\n');
}

function eachPartition({ path, random }: DamagedDirectory, run: (directory: string, random: Random) => number): number {
  return partitionDirectories(path).reduce((touched, name) => touched + run(join(path, name), random), 0);
}

/** @param onlyLast because a small segment is synced before the next one is created. Changed bytes in it are damage, which recovery keeps. */
function atTails(
  { path, durableEnds, random }: DamagedDirectory,
  damage: (tail: UnsyncedTail, random: Random) => void,
  onlyLast = false,
): number {
  let touched = 0;
  for (const [name, durableEnd] of durableEnds) {
    for (const tail of unsyncedTails(join(path, name), durableEnd)) {
      if (tail.position >= tail.size || (onlyLast && !tail.isLast)) continue;
      damage(tail, random);
      touched++;
    }
  }
  return touched;
}

/**
 * Cuts files, often inside a batch. A small segment is synced before the next one is created, so no power failure removes just whole batches
 * from it. Recovery would take that hole for a gap from compaction.
 */
function cutTail({ path, position, size, isLast }: UnsyncedTail, random: Random): void {
  const length = position + random.below(size - position);
  truncateSync(path, !isLast && isBetweenBatches(path, length) ? length + 1 : length);
}

function overwrite({ path, position, size }: UnsyncedTail, random: Random, bytes: (length: number) => Uint8Array): void {
  const from = position + random.below(size - position);
  // No checksum covers a base offset, so recovery cannot notice damage that ends within one.
  const isInBaseOffset = Array.from({ length: 8 }, (_, back) => from - back).some((at) => isBetweenBatches(path, at));
  const length = Math.min(size - from, (isInBaseOffset ? BATCH_HEADER_BYTES : 1) + random.below(Math.min(size - from, 8192)));
  const file = openSync(path, 'r+');
  writeSync(file, bytes(length), 0, length, from);
  closeSync(file);
}

/** The names of new segments were not synced, so the newest ones disappear with all their files. */
function loseSegments({ path, durableEnds, random }: DamagedDirectory): number {
  let touched = 0;
  for (const [name, durableEnd] of durableEnds) {
    const directory = join(path, name);
    const [first] = segmentFiles(directory);
    const mayGo = unsyncedTails(directory, durableEnd).filter(
      ({ position, baseOffset }) => position === 0 && baseOffset !== first?.baseOffset,
    );
    for (const { path: log } of mayGo.slice(random.below(mayGo.length + 1))) {
      touched += count(
        ['.log', '.index', '.timeindex', '.txnindex', '.snapshot'].map((suffix) => log.replace(/\.log$/, suffix)),
        remove,
      );
    }
  }
  return touched;
}

function eachLog(directory: DamagedDirectory, run: (log: string) => void): number {
  return eachPartition(directory, (path) => {
    const active = segmentFiles(path).at(-1);
    if (active === undefined || directory.random.below(3) === 0) return 0;
    run(active.path);
    return 1;
  });
}

/** Appends the first part of another batch: a copy of the last one, cut at a random byte. */
function appendHalfBatch(log: string, random: Random): void {
  const bytes = readFileSync(log);
  const size = bytes.length < 12 ? 0 : 12 + bytes.readInt32BE(8);
  const batch = size > 12 && size <= bytes.length ? Buffer.from(bytes.subarray(0, size)) : Buffer.from(random.bytes(100));
  batch.writeBigInt64BE(2n ** 40n, 0);
  appendFileSync(log, batch.subarray(0, 1 + random.below(batch.length - 1)));
}

function someFiles(directory: DamagedDirectory, suffixes: string[], run: (path: string) => void): number {
  return eachPartition(directory, (path, random) =>
    count(
      filesEnding(path, ...suffixes).filter(() => random.below(2) === 0),
      run,
    ),
  );
}

function count(paths: readonly string[], run: (path: string) => void): number {
  const there = paths.filter((path) => existsSync(path));
  for (const path of there) run(path);
  return there.length;
}

function zero(path: string): void {
  writeFileSync(path, new Uint8Array(statSync(path).size));
}

function remove(path: string): void {
  rmSync(path);
}

function cutAnywhere(path: string, random: Random): void {
  const { size } = statSync(path);
  if (size > 0) truncateSync(path, random.below(size));
}

/** Restores earlier versions of files. Files that did not exist then stay as they are. */
function restore({ path, earlier, random }: DamagedDirectory, isWanted: (name: string) => boolean): number {
  if (earlier.length === 0) return 0;
  const moment = earlier[random.below(earlier.length)]!;
  let touched = 0;
  for (const [name, bytes] of moment) {
    if (!isWanted(name) || !existsSync(join(path, name))) continue;
    writeFileSync(join(path, name), bytes);
    touched++;
  }
  return touched;
}

/** Leaves the temporary files of a crash between writing a new file and renaming it. */
function leaveHalfWritten({ path, random }: DamagedDirectory): number {
  const paths = [
    ...Object.values(checkpoints).map((name) => join(path, name)),
    ...partitionDirectories(path).map((name) => join(path, name, LEADER_EPOCHS)),
  ];
  return count(paths, (original) => {
    copyFileSync(original, `${original}.tmp`);
    cutAnywhere(`${original}.tmp`, random);
  });
}
