/**
 * The remote segments of one partition, replayed from `__remote_log_metadata`. They can overlap, because replicas roll their segments at
 * different offsets. After an unclean election they can also contradict each other, so a replica uses only what agrees with its leader epochs.
 */
import type { EpochEntry } from '@millrace/storage';
import type { SegmentEvent } from './metadata-records.js';

export interface TopicIdPartition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
}

/** Kafka's numbers. A segment only moves to higher ones. */
export const SegmentState = { COPY_STARTED: 0, COPY_FINISHED: 1, DELETE_STARTED: 2, DELETE_FINISHED: 3 } as const;

export interface RemoteSegment extends TopicIdPartition {
  readonly id: string;
  readonly startOffset: number;
  /** The last offset, which belongs to the segment. */
  readonly endOffset: number;
  readonly maxTimestampMs: number;
  readonly sizeInBytes: number;
  readonly leaderEpochs: readonly EpochEntry[];
  readonly hasAbortedTransactions: boolean;
  readonly state: number;
}

/** What says which records a replica has, or once had. */
export interface Lineage {
  readonly leaderEpochs: { readonly entries: readonly EpochEntry[] };
  readonly logEndOffset: number;
}

/** A segment, and the offset before which its records are those of the replica. */
export interface UsableSegment {
  readonly segment: RemoteSegment;
  readonly usableEnd: number;
}

export class RemoteSegments {
  readonly #byId = new Map<string, RemoteSegment>();
  /** The finished segments by start offset; null after a change. */
  #sorted: RemoteSegment[] | null = null;
  /** The largest number of offsets in a segment. It limits how far a search has to look back. */
  #longest = 0;
  #tieredAt = -1;
  #deletedUpTo = 0;

  /** The highest offset of `__cluster_metadata` at which a writer saw tiering on; -1 if none has said so. */
  get tieredAt(): number {
    return this.#tieredAt;
  }

  get size(): number {
    return this.#byId.size;
  }

  /** In any state. */
  all(): RemoteSegment[] {
    return [...this.#byId.values()];
  }

  get(id: string): RemoteSegment | undefined {
    return this.#byId.get(id);
  }

  /**
   * Ignores events that come too late: the end of a copy that another leader has begun to delete, and a deletion that was decided while
   * tiering was off, if it is on again. Replicas may have deleted their local segments since.
   */
  replay(event: SegmentEvent): void {
    const known = this.#byId.get(event.segment.id);
    if (event.kind === 'updated' && event.state >= SegmentState.DELETE_STARTED) {
      if ((event.decidedAt ?? Infinity) < this.#tieredAt) return;
      if (known?.state === SegmentState.COPY_FINISHED) this.#deletedUpTo = Math.max(this.#deletedUpTo, known.endOffset + 1);
    } else this.#tieredAt = Math.max(this.#tieredAt, event.decidedAt ?? -1);
    this.#sorted = null;
    if (event.kind === 'added') {
      if (known === undefined) this.#byId.set(event.segment.id, event.segment);
      this.#longest = Math.max(this.#longest, event.segment.endOffset - event.segment.startOffset);
    } else if (event.state === SegmentState.DELETE_FINISHED) this.#byId.delete(event.segment.id);
    else if (known !== undefined && event.state > known.state) this.#byId.set(known.id, { ...known, state: event.state });
  }

  /** The finished segments with this offset, whichever leader wrote them. */
  containing(offset: number): RemoteSegment[] {
    const sorted = this.#finished;
    let low = 0;
    for (let high = sorted.length; low < high;) {
      const middle = (low + high) >> 1;
      if (sorted[middle]!.startOffset <= offset) low = middle + 1;
      else high = middle;
    }
    const found: RemoteSegment[] = [];
    for (let index = low - 1; index >= 0 && sorted[index]!.startOffset + this.#longest >= offset; index--)
      if (sorted[index]!.endOffset >= offset) found.push(sorted[index]!);
    return found;
  }

  /** The segment from which this replica reads the offset; null if there is none. */
  find(offset: number, lineage: Lineage): UsableSegment | null {
    let best: UsableSegment | null = null;
    for (const segment of this.containing(offset)) {
      const usableEnd = usableEndOf(segment, lineage);
      if (usableEnd > (best?.usableEnd ?? offset)) best = { segment, usableEnd };
    }
    return best;
  }

  /** The segments that follow each other from this offset on, up to the first offset that none has. */
  *from(offset: number, lineage: Lineage): Generator<UsableSegment, void, void> {
    for (let found = this.find(offset, lineage); found !== null; found = this.find(found.usableEnd, lineage)) yield found;
  }

  /** The first offset from this one on that the replica can read here; Infinity if there is none. */
  firstOffsetFrom(offset: number, lineage: Lineage): number {
    if (this.find(offset, lineage) !== null) return offset;
    const next = this.#finished.find((segment) => segment.startOffset > offset && usableEndOf(segment, lineage) > segment.startOffset);
    return next?.startOffset ?? Infinity;
  }

  /**
   * The first offset from `offset` on after which no deleted copy interrupts the records before `localStart`. A replica that was away while
   * tiering was off still counts copies to its log of which some are gone. A gap that no deletion explains is left, because skipping it would
   * have the copies before it deleted.
   */
  startWithoutGaps(offset: number, localStart: number, lineage: Lineage): number {
    // Records can be deleted before they have a copy. If the checkpoint of the start is lost then, only the first epoch shows that.
    const deletedUpTo = Math.max(this.#deletedUpTo, lineage.leaderEpochs.entries[0]?.startOffset ?? 0);
    for (let start = this.firstOffsetFrom(offset, lineage); start < localStart;) {
      let end = start;
      for (const { usableEnd } of this.from(start, lineage)) end = usableEnd;
      if (end >= Math.min(localStart, deletedUpTo)) return start;
      start = this.firstOffsetFrom(end, lineage);
    }
    return localStart;
  }

  /**
   * The first offset from this one on that has no copy. Only segments count that the replica has completely, because another replica can
   * continue only at the end of a segment.
   */
  copiedUpTo(offset: number, lineage: Lineage): number {
    for (let next = offset; ;) {
      const whole = this.containing(next).filter((segment) => usableEndOf(segment, lineage) > segment.endOffset);
      if (whole.length === 0) return next;
      next = Math.max(...whole.map(({ endOffset }) => endOffset + 1));
    }
  }

  get #finished(): readonly RemoteSegment[] {
    return (this.#sorted ??= this.all()
      .filter(({ state }) => state === SegmentState.COPY_FINISHED)
      .toSorted((left, right) => left.startOffset - right.startOffset));
  }
}

/** Records with the same offset and leader epoch are the same (KIP-101). Before the first epoch of the replica nothing can be compared. */
function usableEndOf(segment: RemoteSegment, { leaderEpochs: { entries }, logEndOffset }: Lineage): number {
  const firstKnown = entries[0]?.startOffset ?? Infinity;
  for (const [index, { epoch, startOffset }] of segment.leaderEpochs.entries()) {
    const start = Math.max(startOffset, firstKnown);
    const end = segment.leaderEpochs[index + 1]?.startOffset ?? segment.endOffset + 1;
    if (end <= start) continue;
    const own = entries.findLastIndex((entry) => entry.startOffset <= start);
    if (entries[own]!.epoch !== epoch) return Math.min(start, logEndOffset);
    const ownEnd = entries[own + 1]?.startOffset ?? Infinity;
    if (ownEnd < end) return Math.min(ownEnd, logEndOffset);
  }
  return Math.min(segment.endOffset + 1, logEndOffset);
}

/** The objects of a segment, by the suffixes of their keys. Each has the format of the local file with that name. */
export const objectSuffixes = ['.log', '.index', '.timeindex', '.txnindex', '.snapshot', '.leader-epoch-checkpoint'] as const;
export type ObjectSuffix = (typeof objectSuffixes)[number];

/** Each copy has its own ID, so two leaders never write to the same key. */
export function objectKey({ topic, topicId, partition, startOffset, id }: RemoteSegment, suffix: ObjectSuffix): string {
  return `${topic}/${topicId}/${partition}/${String(startOffset).padStart(20, '0')}-${id}${suffix}`;
}
