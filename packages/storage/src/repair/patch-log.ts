/**
 * Replaces ranges of a log with other batches, while it serves reads and appends. All other records stay, so a repair never depends on another
 * replica for a record that this one has intact. After a crash, the log has all of the patches or none.
 */
import { isTransactional } from '@millrace/protocol/internal';
import { Replacement, replaceSegments } from '../cleaner/replace-segments.js';
import { topicsWithReserve } from '../directory/disk-space.js';
import type { AbortedTransaction } from '../index/transaction-index.js';
import { ownOffsets } from '../log/log-offsets.js';
import { type Claim, JobAborted } from '../log/log-removals.js';
import type { Log } from '../log/log.js';
import { firstOffsetOf, isLegacy, lastOffsetOf } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import { ASIDE_SUFFIX, offsetFileName } from '../segment/file-names.js';
import type { DamagedBytes, LogSegment } from '../segment/log-segment.js';
import { rebuildProducers } from './rebuild-producers.js';

export interface OffsetRange {
  readonly firstOffset: number;
  readonly endOffset: number;
}

export interface Patch extends OffsetRange {
  /** Valid batches within the range, in order. */
  readonly batches: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  /** The batches were compacted otherwise than those that they replace. Such a patch must cover all damage of the log. */
  readonly changesCompaction?: boolean;
  /** Some offsets are given up. A copy of the log that has only a part of them would miss their markers, and could not append their batch. */
  readonly skips?: boolean;
}

const WRITE_BYTES = 1_048_576;
const MAX_SEGMENT_BYTES = 0x7fff_ffff;
const MAX_ASIDE_BYTES = 16_777_216;
const MAX_ASIDE_FILES = 8;

/** Makes all records so far part of sealed and durable segments, if the log would otherwise have this offset in its active one. */
async function sealUpTo(log: Log, endOffset: number): Promise<void> {
  const { active } = log.segments;
  try {
    if (active.size > 0 && (endOffset > active.baseOffset || active.damage.length > 0) && log.logEndOffset > active.baseOffset) log.roll();
  } catch (error) {
    throw log.fail(error);
  }
  await log.flush();
}

/**
 * Rewrites all segments from the first patch to the last one. Without patches, it completes a repair that has no damage left.
 * Rejects with `JobAborted` if the log changes meanwhile, and with any error of the files or of the patches.
 */
export async function patchLog(log: Log, claim: Claim, patches: readonly Patch[]): Promise<void> {
  const endOffset = patches.at(-1)?.endOffset ?? 0;
  const changesCompaction = patches.some((patch) => patch.changesCompaction === true);
  claim.check();
  if (changesCompaction) {
    // Outdated values may come back, so the cleaner must read all keys again before it purges a tombstone.
    log.removals.copies.notePurged(0);
    log[ownOffsets].noteCleaned(0);
    log.onCleanedOffsetLowered?.();
  }
  await sealUpTo(log, endOffset);
  const replacements: Replacement[] = [];
  let replaced: Promise<void> | undefined;
  let isComplete = false;
  try {
    const transactionalOffset = await rewrite(log, claim, patches, replacements);
    const replacing = new Map(replacements.map(({ sources, segment }) => [sources[0]!, segment]));
    const leavesDamage = (): boolean => log.segments.all.some((segment) => (replacing.get(segment) ?? segment).damage.length > 0);
    if (transactionalOffset < Infinity && leavesDamage()) log.damage.holdBack(transactionalOffset, replacements[0]!.segment);
    const commit = function* (): Generator<void, void, void> {
      claim.check();
      isComplete = !leavesDamage();
      if (changesCompaction) log.removals.copies.notePurged(endOffset);
      const applyProducers = isComplete ? yield* whileClaimed(claim, rebuildProducers(log, replacing)) : null;
      // A copy may have begun during the last steps.
      if (changesCompaction || patches.some(({ skips }) => skips === true)) log.removals.copies.notePurged(endOffset);
      replaced = replaceSegments(log, claim, replacements);
      replaced.catch(() => {});
      try {
        if (log.failure === null) applyProducers?.();
      } catch (error) {
        throw log.fail(error);
      }
    };
    await log.environment.timers.runStepped(commit());
  } finally {
    if (replaced === undefined) for (const replacement of replacements) await replacement.discard();
  }
  await replaced;
  await log.flush();
  claim.check();
  if (isComplete) log.damage.unmark();
}

function* whileClaimed<T>(claim: Claim, steps: Generator<void, T, void>): Generator<void, T, void> {
  for (;;) {
    claim.check();
    const step = steps.next();
    if (step.done === true) return step.value;
    yield;
  }
}

/** Returns the offset of the first transactional batch of the patches; Infinity if they have none. */
async function rewrite(log: Log, claim: Claim, patches: readonly Patch[], replacements: Replacement[]): Promise<number> {
  let transactionalOffset = Infinity;
  const covers = (first: number, end: number): boolean => patches.some((patch) => patch.firstOffset <= first && end <= patch.endOffset);
  const incoming = (async function* () {
    for (const { batches } of patches) yield* batches;
  })();
  let next = await incoming.next();
  claim.check();
  const sources = affectedSegments(log, patches);
  // An attempt that cannot end would take the room of the producers again and again.
  if (sources.length > 0)
    requireRoom(
      log,
      sources.reduce((sum, { size }) => sum + size, 0),
    );
  for (const source of sources) {
    const endOffset = log.segments.endOffsetAfter(source, log.logEndOffset);
    const replacement = new Replacement(log, [source]);
    replacements.push(replacement);
    const writer = new OrderedWriter(log, replacement, endOffset);
    const takeBefore = async (offset: number): Promise<void> => {
      for (; next.done !== true && firstOffsetOf(next.value, 0) < offset; next = await incoming.next()) {
        const batch = next.value;
        if (!isLegacy(batch, 0) && isTransactional(batch, 0)) transactionalOffset = Math.min(transactionalOffset, firstOffsetOf(batch, 0));
        await writer.add(batch);
      }
      claim.check();
    };
    for await (const item of log.damage.read(source)) {
      if (item instanceof BatchScan) {
        const lastOffset = lastOffsetOf(item.buffer, item.at);
        await takeBefore(lastOffset);
        if (!covers(lastOffset, lastOffset + 1)) await writer.add(item.buffer.slice(item.at, item.at + item.size));
        continue;
      }
      await takeBefore(item.firstOffset);
      if (covers(item.firstOffset, item.endOffset)) await setAside(log, source, item);
      else await writer.keepDamage(source, item, claim);
    }
    await takeBefore(endOffset);
    const aborted: AbortedTransaction[] = [];
    source.transactionIndex.collect(0, Infinity, aborted);
    for (const transaction of aborted) replacement.segment.transactionIndex.append(transaction);
    await writer.flush();
    await replacement.finish(claim);
    claim.check();
  }
  return transactionalOffset;
}

/** Group commits and metadata changes need the reserve of the disk. */
function requireRoom({ space, topic }: Log, bytes: number): void {
  if (space?.hasRoomFor(bytes, topicsWithReserve.has(topic)) === false)
    throw new Error(`the disk of ${space.path} has no room for the repaired segments. Delete topics or records, or enlarge the disk`);
}

function affectedSegments({ segments }: Log, patches: readonly Patch[]): LogSegment[] {
  const sealed = segments.all.slice(0, -1);
  const isAffected = ({ baseOffset, damage }: LogSegment, index: number): boolean =>
    patches.some(
      ({ firstOffset, endOffset }) =>
        (baseOffset < endOffset && firstOffset < segments.at(index + 1)!.baseOffset) ||
        damage.some((bytes) => firstOffset <= bytes.firstOffset && bytes.endOffset <= endOffset),
    );
  const affected = sealed.slice(Math.max(0, sealed.findIndex(isAffected)), sealed.findLastIndex(isAffected) + 1);
  if (affected.some((segment) => !segment.isDurable)) throw new JobAborted('a segment is not synced yet');
  return affected;
}

class OrderedWriter {
  readonly #log: Log;
  readonly #replacement: Replacement;
  readonly #endOffset: number;
  #nextOffset: number;
  #batches: Uint8Array[] = [];
  #bytes = 0;

  constructor(log: Log, replacement: Replacement, endOffset: number) {
    this.#log = log;
    this.#replacement = replacement;
    this.#endOffset = endOffset;
    this.#nextOffset = replacement.segment.baseOffset;
  }

  async add(batch: Uint8Array): Promise<void> {
    const [first, last] = [firstOffsetOf(batch, 0), lastOffsetOf(batch, 0)];
    if (first < this.#nextOffset || last >= this.#endOffset)
      throw new Error(`a batch has offsets ${first} to ${last}, expected some from ${this.#nextOffset} to ${this.#endOffset - 1}`);
    this.#nextOffset = last + 1;
    this.#batches.push(batch);
    this.#bytes += batch.length;
    if (this.#bytes >= WRITE_BYTES) await this.flush();
  }

  /** Damage without a patch stays as it is. Leaving it out would turn it into a gap, which readers skip without an error. */
  async keepDamage(source: LogSegment, damage: DamagedBytes, claim: Claim): Promise<void> {
    await this.flush();
    const { segment } = this.#replacement;
    const position = segment.size;
    for (let from = damage.position; from < damage.endPosition; from += WRITE_BYTES) {
      claim.check();
      const bytes = bytesOf(source, { position: from, endPosition: damage.endPosition }, WRITE_BYTES);
      requireRoom(this.#log, bytes.length);
      await this.#replacement.appendUnindexed(bytes);
    }
    segment.addDamage({ ...damage, position, endPosition: segment.size, isUnreadable: false });
  }

  async flush(): Promise<void> {
    if (this.#replacement.segment.size + this.#bytes > MAX_SEGMENT_BYTES) throw new Error('the repaired segment would exceed 2 GiB');
    requireRoom(this.#log, this.#bytes);
    this.#bytes = 0;
    await this.#replacement.append(this.#batches.splice(0));
  }
}

export function bytesOf(
  segment: LogSegment,
  { position, endPosition }: Pick<DamagedBytes, 'position' | 'endPosition'>,
  maxBytes: number = MAX_ASIDE_BYTES,
): Uint8Array {
  const bytes = new Uint8Array(Math.min(maxBytes, endPosition - position));
  segment.readSync(bytes, 0, bytes.length, position);
  return bytes;
}

/** Keeps the damaged bytes for the operator, in the place of the oldest such file if there are too many. */
async function setAside(log: Log, segment: LogSegment, damage: DamagedBytes): Promise<void> {
  const { files, directory } = log;
  if (segment.wasMissing && damage.position === 0) return;
  const earlier = files.list(directory).flatMap((name) => (name.endsWith(ASIDE_SUFFIX) ? [`${directory}/${name}`] : []));
  const age = (path: string): number => files.stat(path)?.modifiedMs ?? 0;
  for (const path of earlier.sort((left, right) => age(right) - age(left)).slice(MAX_ASIDE_FILES - 1)) files.removeSync(path);
  const bytes = bytesOf(segment, damage);
  requireRoom(log, bytes.length);
  const file = files.open(`${directory}/${offsetFileName(damage.firstOffset, ASIDE_SUFFIX)}`, 'truncate');
  try {
    for (let done = 0; done < bytes.length;) done += await file.write(bytes, done, bytes.length - done, done);
    await file.sync();
  } finally {
    file.close();
  }
}
