/**
 * Decides where the damaged ranges of a log are copied from. Replicas compact independently, so the same offsets of another one can have a value
 * whose tombstone this log has purged, or lack a tombstone whose value this log still has. Unless that replica has the very batches that were
 * damaged, the whole compacted part is taken from it.
 */
import { BATCH_HEADER_BYTES, batchDamage, batchRecordCount, batchSizeInBytes, setPartitionLeaderEpoch } from '@millrace/protocol/internal';
import { type Claim, JobAborted } from '../log/log-removals.js';
import type { Log } from '../log/log.js';
import { firstOffsetOf, isLegacy, lastOffsetOf, maxTimestampOf, showsCompaction } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import { boundaryBefore, headerAt } from '../segment/checked-batches.js';
import { type DamagedBytes, type LogSegment, MAX_RELATIVE_OFFSET } from '../segment/log-segment.js';
import { isUnknown } from '../segment/segment-summary.js';
import { restoreFirstSnapshot } from './first-snapshot.js';
import { lostMarkers, type Outcome, type Skip } from './lost-markers.js';
import { mergedBatches } from './merge-replicas.js';
import { MissingBatch, OtherReplica, type RepairSource } from './other-replica.js';
import { bytesOf, type OffsetRange, type Patch, patchLog } from './patch-log.js';
import { placeholders } from './placeholders.js';
import { splitMissing } from './split-missing.js';

export interface RepairOptions {
  /** The other replicas, the preferred one first. */
  readonly sources: readonly RepairSource[];
  /** Whether the operator has given up these offsets. */
  readonly maySkip: (range: OffsetRange) => boolean;
  /** The operator's decision for the transaction whose intact records have these offsets. */
  readonly outcomeOf?: (records: OffsetRange) => Outcome | null;
  /** Whether the other replicas have had time to repair themselves. A merge also needs `maySkip`, because it can bring a deleted key back. */
  readonly mayMerge: boolean;
}

export interface RepairResult {
  /** `sourceId` is null if the log needed no other replica. */
  readonly copied: (OffsetRange & { readonly sourceId: number | null; readonly isMerged?: boolean })[];
  readonly skipped: OffsetRange[];
  /** The offsets that no reachable replica can supply. */
  readonly lost: OffsetRange[];
  /** The intact records of the transactions that hold up a skip, because their markers may be lost and their outcome is unknown. */
  readonly undecided: OffsetRange[];
  readonly unreachableIds: number[];
}

/** Stands for remote storage among the IDs of brokers. */
export const REMOTE_STORAGE_ID = -1;

/** What one replica has of a damaged range. */
interface Offer extends OffsetRange {
  readonly replica: OtherReplica;
  readonly bytes: number;
  readonly hasGaps: boolean;
  /** The batch that the damaged bytes were, if they were one. */
  readonly twin: Uint8Array | null;
}

interface Mismatch {
  readonly damage: DamagedBytes;
  readonly offers: readonly Offer[];
  readonly read: () => Uint8Array;
}

/** Two different batches differ in more bytes: in those of the CRC, and in at least one of the offset. */
const MAX_TWIN_DIFFERENCES = 2;

/** Repairs what it can. Call it until `log.damage.needsRepair` is false. Rejects with `JobAborted` or an error of the files. */
export async function repairLog(log: Log, options: RepairOptions): Promise<RepairResult> {
  const claim = log.removals.claim();
  try {
    return await new LogRepair(log, claim, options).run();
  } catch (error) {
    throw error instanceof MissingBatch ? new JobAborted(error.message) : error;
  } finally {
    claim.release();
  }
}

class LogRepair {
  readonly #log: Log;
  readonly #claim: Claim;
  readonly #options: RepairOptions;
  readonly #replicas: OtherReplica[];
  readonly #result: RepairResult = { copied: [], skipped: [], lost: [], undecided: [], unreachableIds: [] };
  readonly #mismatches: Mismatch[] = [];
  #hasNewMarkers = false;

  constructor(log: Log, claim: Claim, options: RepairOptions) {
    this.#log = log;
    this.#claim = claim;
    this.#options = options;
    const remote = log.config.tiering === null ? undefined : log.environment.remoteReads?.copiesOf?.(log);
    const sources = remote === undefined ? options.sources : [...options.sources, { id: REMOTE_STORAGE_ID, read: remote }];
    this.#replicas = sources.map((source) => new OtherReplica(source, log, claim));
  }

  async run(): Promise<RepairResult> {
    const log = this.#log;
    const remote = this.#replicas.find(({ id }) => id === REMOTE_STORAGE_ID);
    if (remote !== undefined) await restoreFirstSnapshot(log, this.#claim, remote);
    for (const segment of log.segments.all.filter(({ damage }) => damage.length > 0)) {
      await log.damage.retryUnreadable(segment);
      this.#claim.check();
    }
    const damaged = log.segments.all.filter(({ damage }) => damage.length > 0);
    if (damaged.length === 0) await patchLog(log, this.#claim, []);
    // The last damage comes first, because a skip must know the next marker of each transaction.
    for (const segment of damaged.toReversed()) {
      if (isUnknown(segment.summary) && (await this.#split(segment))) return this.#result;
      const patches: Patch[] = [];
      for (const damage of segment.damage.toReversed()) {
        this.#claim.check();
        requireNoOnlyCopy(log, segment, damage);
        patches.unshift(...(await this.#patchesFor(damage, () => bytesOf(segment, damage))));
        // The scan for earlier damage must see these markers.
        if (this.#hasNewMarkers) break;
      }
      if (patches.length === 0) continue;
      await patchLog(log, this.#claim, patches);
      // One segment at a time, so that retention is not held up and each repair is reported.
      return this.#result;
    }
    this.#mismatches.reverse();
    if (this.#mismatches.length > 0 && this.#result.lost.length === 0 && !(await this.#replaceCompacted())) await this.#giveUpMismatches();
    this.#result.lost.sort((left, right) => left.firstOffset - right.firstOffset);
    this.#result.unreachableIds.push(...this.#replicas.flatMap(({ id, isUnreachable }) => (isUnreachable ? [id] : [])));
    return this.#result;
  }

  /** Returns false if one segment can hold what the other replicas have of these offsets. */
  async #split(missing: LogSegment): Promise<boolean> {
    const log = this.#log;
    const { endOffset } = missing.damage[0]!;
    const from = Math.max(missing.baseOffset, log.logStartOffset);
    for (const replica of from < endOffset ? this.#replicas : []) {
      const cuts: number[] = [];
      let bytes = 0;
      let isComplete = true;
      try {
        for await (const batch of replica.batches(from, endOffset)) {
          const baseOffset = cuts.at(-1) ?? missing.baseOffset;
          const isFull = bytes + batch.length > log.config.segmentBytes || lastOffsetOf(batch, 0) - baseOffset > MAX_RELATIVE_OFFSET;
          if (isFull && firstOffsetOf(batch, 0) > baseOffset) {
            cuts.push(firstOffsetOf(batch, 0));
            bytes = 0;
          }
          bytes += batch.length;
        }
      } catch (error) {
        if (!(error instanceof MissingBatch)) throw error;
        isComplete = false;
      }
      if (cuts.length > 0) {
        splitMissing(log, this.#claim, missing, cuts);
        await log.flush();
        return true;
      }
      if (isComplete) break;
    }
    return false;
  }

  /** Returns one patch or none. */
  async #patchesFor(damage: DamagedBytes, read: () => Uint8Array): Promise<Patch[]> {
    const log = this.#log;
    const { firstOffset, endOffset } = damage;
    const bytes = read();
    if (damage.isOnlyEpoch === true && isOneBatch(bytes) && batchDamage(bytes, 0) === '') {
      // The records are intact, and the log knows their epoch.
      setPartitionLeaderEpoch(bytes, 0, log.leaderEpochs.epochAt(lastOffsetOf(bytes, 0)));
      this.#result.copied.push({ firstOffset, endOffset, sourceId: null });
      return [{ firstOffset, endOffset, batches: [bytes] }];
    }
    const isCompacted = log.config.cleanupCompact || log.cleanedOffset > 0 || log.removals.copies.purgedOffset > 0;
    const offers: Offer[] = [];
    for (const replica of Math.max(firstOffset, log.logStartOffset) < endOffset ? this.#replicas : []) {
      const offer = await this.#offerOf(replica, damage, bytes);
      if (offer.twin !== null) {
        this.#result.copied.push({ firstOffset, endOffset, sourceId: replica.id });
        return [{ firstOffset, endOffset, batches: [offer.twin] }];
      }
      if (offer.endOffset < endOffset) continue;
      // A single batch without a twin is not among the offered ones, even if the sizes agree.
      const isSame = offer.bytes === damage.endPosition - damage.position && (!offer.hasGaps || !isOneBatch(bytes));
      if (isSame || (!isCompacted && !offer.hasGaps)) return this.#assemble(damage, [offer], [], bytes);
      offers.push(offer);
    }
    if (offers.length === 0) return this.#collect(damage, bytes);
    this.#mismatches.push({ damage, offers, read });
    return [];
  }

  /** How far the replica can supply the range from its beginning on, or from the start of the log. */
  async #offerOf(replica: OtherReplica, range: OffsetRange, damaged: Uint8Array): Promise<Offer> {
    const from = Math.max(range.firstOffset, this.#log.logStartOffset);
    const offer = { replica, firstOffset: from, endOffset: from, bytes: 0, hasGaps: false, twin: null as Uint8Array | null };
    let differences = Infinity;
    try {
      for await (const batch of replica.batches(from, range.endOffset)) {
        if (firstOffsetOf(batch, 0) < range.firstOffset || lastOffsetOf(batch, 0) >= range.endOffset) return offer;
        offer.hasGaps ||= showsCompaction(batch, 0, offer.endOffset);
        offer.firstOffset = Math.min(offer.firstOffset, firstOffsetOf(batch, 0));
        offer.endOffset = lastOffsetOf(batch, 0) + 1;
        offer.bytes += batch.length;
        const distance = twinDistance(batch, damaged);
        if (distance < differences) [offer.twin, differences] = [batch, distance];
      }
      return { ...offer, endOffset: range.endOffset, hasGaps: offer.hasGaps || offer.endOffset < range.endOffset };
    } catch (error) {
      if (error instanceof MissingBatch) return offer;
      throw error;
    }
  }

  /** No replica has the whole range, but each may have a part. */
  async #collect(damage: DamagedBytes, bytes: Uint8Array): Promise<Patch[]> {
    const { endOffset } = damage;
    const parts: Offer[] = [];
    const lost: OffsetRange[] = [];
    for (let firstOffset = Math.max(damage.firstOffset, this.#log.logStartOffset); firstOffset < endOffset;) {
      const offers = await Promise.all(this.#replicas.map((replica) => this.#offerOf(replica, { firstOffset, endOffset }, bytes)));
      const part = offers.find((offer) => offer.bytes > 0 || offer.endOffset === endOffset);
      const end =
        part?.endOffset ??
        Math.min(endOffset, ...(await Promise.all(this.#replicas.map((one) => one.nextReadable(firstOffset, endOffset)))));
      if (part === undefined) lost.push({ firstOffset, endOffset: end });
      else parts.push(part);
      firstOffset = end;
    }
    // The operator can give up a broker, but consumers would still get the records from remote storage.
    const mayBeRemote = lost.length > 0 && this.#replicas.some(({ id, isUnreachable }) => id === REMOTE_STORAGE_ID && isUnreachable);
    if (!mayBeRemote && lost.every(this.#options.maySkip)) return this.#assemble(damage, parts, lost, bytes);
    this.#result.lost.push(...lost);
    return [];
  }

  /** Placeholders stand for all offsets without a part: skipped ones, and those before the start of the log. Returns one patch or none. */
  async #assemble(
    damage: DamagedBytes,
    parts: readonly Offer[],
    skipped: readonly OffsetRange[],
    damagedBytes: Uint8Array,
  ): Promise<Patch[]> {
    const log = this.#log;
    const { firstOffset, endOffset } = damage;
    const ends = [...parts.map((part) => part.firstOffset), endOffset];
    const between = ends.map((end, index) => ({ firstOffset: parts[index - 1]?.endOffset ?? firstOffset, endOffset: end }));
    async function* content(): AsyncGenerator<Uint8Array | OffsetRange, void, void> {
      for (const [index, range] of between.entries()) {
        if (range.firstOffset < range.endOffset) yield range;
        const part = parts[index];
        if (part === undefined) return;
        let bytes = 0;
        for await (const batch of part.replica.batches(Math.max(part.firstOffset, log.logStartOffset), part.endOffset)) {
          bytes += batch.length;
          yield batch;
        }
        if (bytes !== part.bytes) throw new JobAborted('the other replica has changed');
      }
    }
    const skip: Skip = { damage, damagedBytes, content: content(), outcomeOf: this.#options.outcomeOf };
    const isWhole = between.every((range) => range.firstOffset >= range.endOffset);
    const lost = isWhole ? { markers: new Map(), undecided: [] } : await lostMarkers(log, this.#claim, skip);
    if (lost.undecided.length > 0) {
      this.#result.undecided.push(...lost.undecided);
      this.#result.lost.push(...(skipped.length > 0 ? skipped : [{ firstOffset, endOffset }]));
      return [];
    }
    this.#hasNewMarkers ||= lost.markers.size > 0;
    async function* batches(): AsyncGenerator<Uint8Array, void, void> {
      for await (const item of content()) yield* item instanceof Uint8Array ? [item] : placeholders(log, item, lost.markers);
    }
    this.#result.skipped.push(...skipped);
    for (const part of parts)
      this.#result.copied.push({ firstOffset: part.firstOffset, endOffset: part.endOffset, sourceId: part.replica.id });
    return [{ firstOffset, endOffset, batches: batches(), skips: skipped.length > 0 }];
  }

  /** Returns false if no replica can supply the compacted part. */
  async #replaceCompacted(): Promise<boolean> {
    const log = this.#log;
    const mismatches = this.#mismatches;
    const firstOffset = log.segments.at(0)!.baseOffset;
    const endOffset = Math.max(mismatches.at(-1)!.damage.endOffset, log.removals.copies.purgedOffset);
    const offeredBytes = ({ offers }: Mismatch, replica: OtherReplica): number =>
      offers.find((one) => one.replica === replica)?.bytes ?? Infinity;
    const mayMerge = this.#options.mayMerge && mismatches.every(({ damage }) => this.#options.maySkip(damage));
    for (const isMerged of [false, true]) {
      if (isMerged && (!mayMerge || this.#replicas.some(({ isUnreachable }) => isUnreachable))) return false;
      for (const replica of this.#replicas.filter((one) => mismatches.every((mismatch) => offeredBytes(mismatch, one) < Infinity))) {
        const addsNothing = mismatches.every((one) => offeredBytes(one, replica) <= one.damage.endPosition - one.damage.position);
        const batches = isMerged
          ? mergedBatches(log, replica, endOffset, addsNothing)
          : endingBefore(replica, log.localLogStartOffset, endOffset);
        try {
          await patchLog(log, this.#claim, [{ firstOffset, endOffset, batches, changesCompaction: true }]);
        } catch (error) {
          if (error instanceof MissingBatch) continue;
          throw error;
        }
        this.#result.copied.push({ firstOffset, endOffset, sourceId: replica.id, isMerged });
        return true;
      }
    }
    return false;
  }

  async #giveUpMismatches(): Promise<void> {
    const rangeOf = ({ damage: { firstOffset, endOffset } }: Mismatch): OffsetRange => ({ firstOffset, endOffset });
    const given = this.#mismatches.findLast((mismatch) => this.#options.mayMerge && this.#options.maySkip(rangeOf(mismatch)));
    if (given === undefined) return void this.#result.lost.push(...this.#mismatches.map(rangeOf));
    this.#claim.check();
    const patches = await this.#assemble(given.damage, [], [rangeOf(given)], given.read());
    if (patches.length > 0) await patchLog(this.#log, this.#claim, patches);
  }
}

/** Damage without offsets is removed and not replaced. That must not cost valid batches that only the name of the next segment excludes. */
function requireNoOnlyCopy(log: Log, segment: LogSegment, damage: DamagedBytes): void {
  if (damage.firstOffset < damage.endOffset) return;
  for (let { position } = damage; position < damage.endPosition;) {
    const size = batchSizeInBytes(headerAt(segment, position), 0);
    if (size < BATCH_HEADER_BYTES || position + size > damage.endPosition) return;
    const batch = bytesOf(segment, { position, endPosition: position + size });
    const offset = lastOffsetOf(batch, 0);
    if (isOneBatch(batch) && batchDamage(batch, 0) === '' && offset >= damage.endOffset && !hasBatchAt(log, offset)) {
      const remedy = 'Stop the broker, and move the overlapping segments away, or the whole partition if another replica is intact';
      throw new Error(`${segment.pathOf('.log')} overlaps later segments, which lack its valid batch at offset ${offset}. ${remedy}`);
    }
    position += size;
  }
}

function hasBatchAt({ segments }: Log, offset: number): boolean {
  const segment = segments.at(segments.floorIndex(offset))!;
  const scan = new BatchScan(segment, boundaryBefore(segment, offset).position, { whole: false });
  while (scan.next()) if (lastOffsetOf(scan.buffer, scan.at) >= offset) return firstOffsetOf(scan.buffer, scan.at) <= offset;
  return false;
}

async function* endingBefore(replica: OtherReplica, firstOffset: number, endOffset: number): AsyncGenerator<Uint8Array, void, void> {
  for await (const batch of replica.batches(firstOffset, endOffset)) if (lastOffsetOf(batch, 0) < endOffset) yield batch;
}

function isOneBatch(bytes: Uint8Array): boolean {
  return bytes.length >= BATCH_HEADER_BYTES && batchSizeInBytes(bytes, 0) === bytes.length;
}

/** The lower, the surer it is that the damaged bytes had the records of this batch; Infinity if they had not. */
function twinDistance(batch: Uint8Array, damaged: Uint8Array): number {
  let differences = batch.length === damaged.length ? 0 : Infinity;
  for (let at = 0; at < batch.length && differences <= MAX_TWIN_DIFFERENCES; at++) if (batch[at] !== damaged[at]) differences++;
  if (differences <= MAX_TWIN_DIFFERENCES) return differences;
  // Each replica sets its own delete horizon, which changes the size a little. A larger difference means that the length is what is damaged.
  if (!isOneBatch(damaged) || isLegacy(batch, 0) || damaged.length - batch.length >= BATCH_HEADER_BYTES) return Infinity;
  const fields = [firstOffsetOf, lastOffsetOf, maxTimestampOf, batchRecordCount];
  return fields.every((field) => field(batch, 0) === field(damaged, 0)) ? MAX_TWIN_DIFFERENCES + 1 : Infinity;
}
