/** Reads the batches of another replica for a repair. It may be damaged too, behind, or on a history that this log does not share. */
import { batchDamage, nextBatchSize, ProtocolError } from '@millrace/protocol/internal';
import type { Claim } from '../log/log-removals.js';
import type { Log } from '../log/log.js';
import { firstOffsetOf, lastOffsetOf, leaderEpochOf } from '../segment/batch-fields.js';

export type ReplicaRead =
  /** `committedOffset` is the high watermark of an in-sync replica, and -1 for any other. */
  { readonly records: Uint8Array; readonly committedOffset: number } | 'damaged' | 'absent' | 'unreachable';

export interface RepairSource {
  readonly id: number;
  read(offset: number): Promise<ReplicaRead>;
}

/** The replica cannot supply the batch at this offset. */
export class MissingBatch extends Error {
  override readonly name = 'MissingBatch';
  readonly offset: number;
  readonly isDamaged: boolean;

  constructor(offset: number, isDamaged: boolean) {
    super(`the replica has no usable batch at offset ${offset}`);
    this.offset = offset;
    this.isDamaged = isDamaged;
  }
}

export class OtherReplica {
  readonly id: number;
  isUnreachable = false;
  readonly #source: RepairSource;
  readonly #log: Log;
  readonly #claim: Claim;

  constructor(source: RepairSource, log: Log, claim: Claim) {
    this.id = source.id;
    this.#source = source;
    this.#log = log;
    this.#claim = claim;
  }

  /** Yields the batches with offsets in this range. Throws `MissingBatch`. */
  async *batches(firstOffset: number, endOffset: number): AsyncGenerator<Uint8Array, void, void> {
    for (let offset = firstOffset; offset < endOffset;) {
      const batches = await this.#read(offset);
      if (typeof batches === 'string') throw new MissingBatch(offset, batches === 'damaged');
      for (const batch of batches) {
        if (firstOffsetOf(batch, 0) >= endOffset) return;
        yield batch;
        offset = lastOffsetOf(batch, 0) + 1;
      }
    }
  }

  /** The first offset after `missing` that the replica can supply, at most `endOffset`. */
  async nextReadable(missing: number, endOffset: number): Promise<number> {
    let [low, high] = [missing, endOffset];
    // Small steps come first, so that the search does not land in other damage.
    for (let step = 1; high - low > 1; step *= 2) {
      const offset = low + Math.min(step, Math.floor((high - low) / 2));
      const batches = await this.#read(offset);
      if (typeof batches === 'string' || firstOffsetOf(batches[0]!, 0) <= missing) low = offset;
      else high = offset;
    }
    return high;
  }

  /** Returns at least one batch, or the reason why it cannot. */
  async #read(offset: number): Promise<Uint8Array[] | Extract<ReplicaRead, string>> {
    const read = this.isUnreachable ? 'unreachable' : await this.#source.read(offset);
    this.#claim.check();
    this.isUnreachable = read === 'unreachable';
    if (typeof read === 'string') return read;
    const { records, committedOffset } = read;
    const batches: Uint8Array[] = [];
    for (let at = 0, next = offset; ;) {
      const size = intactSize(records, at);
      if (size === 0) return batches.length > 0 ? batches : records.length === 0 ? 'absent' : 'damaged';
      const lastOffset = lastOffsetOf(records, at);
      if ((at === 0 ? lastOffset : firstOffsetOf(records, at)) < next) return 'damaged';
      // One leader has written all records of an epoch, so the same offset and epoch mean the same record.
      const isShared = lastOffset < committedOffset || leaderEpochOf(records, at) === this.#log.leaderEpochs.epochAt(lastOffset);
      if (!isShared) return batches.length > 0 ? batches : 'absent';
      batches.push(records.subarray(at, (at += size)));
      next = lastOffset + 1;
    }
  }
}

/** 0 if the batch is incomplete or invalid. */
function intactSize(records: Uint8Array, at: number): number {
  try {
    const size = nextBatchSize(records, at);
    return size > 0 && batchDamage(records, at) === '' ? size : 0;
  } catch (error) {
    if (error instanceof ProtocolError) return 0;
    throw error;
  }
}
