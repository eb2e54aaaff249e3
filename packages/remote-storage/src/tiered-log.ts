/**
 * The periodic work for one replica of a tiered partition. Every replica learns which of its segments have a copy. The leader also copies
 * closed segments and applies the retention of the topic. A former leader may still do the same for a while, so each deletion must be
 * safe whatever another broker records meanwhile.
 */
import type { Platform } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import type { Log } from '@millrace/storage';
import { encodeLeaderEpochs, type LogSegment, snapshotAt } from '@millrace/storage/tiering';
import type { SegmentEvent } from './metadata-records.js';
import {
  objectKey,
  type ObjectSuffix,
  objectSuffixes,
  type RemoteSegment,
  type RemoteSegments,
  SegmentState,
  type TopicIdPartition,
} from './remote-segments.js';
import type { ObjectContent, RemoteStore } from './remote-store.js';

/** The parts of the broker that the work uses. */
export interface TieringContext {
  readonly platform: Pick<Platform, 'clock' | 'random'>;
  readonly store: RemoteStore;
  /** Resolves with segments that include everything that was recorded before the call. */
  currentSegments(partition: TopicIdPartition): Promise<RemoteSegments>;
  /** Resolves when the event is committed and replayed. After a rejection it may be recorded or not. */
  record(event: SegmentEvent): Promise<void>;
  /** Resolves if the controller says that this broker leads the partition in the epoch that it knows. Rejects otherwise. */
  confirmLeader(partition: TopicIdPartition): Promise<void>;
  /** What the metadata of this broker say now. Without it, deletions from a time when tiering was off are not fenced. */
  tieringOf?(partition: TopicIdPartition): TieringSwitch;
  /** Runs a copy or a deletion within the limits of the broker, and counts it. */
  run(work: 'copy' | 'delete', topic: string, job: () => Promise<void>): Promise<void>;
  /** Called when a segment is gone from the store. */
  deleted?(segment: RemoteSegment): void;
  /** Resolves when the quota allows to copy these bytes. */
  copying(topic: string, bytes: number): Promise<void>;
}

export interface TieringSwitch {
  /** remote.storage.enable */
  readonly isOn: boolean;
  /** How far the broker has read `__cluster_metadata`. */
  readonly offset: number;
  /** The settings of the topic. Another object after each change, also if tiering was turned off and on again in between. */
  readonly settings: object;
}

/** For the metrics of a leader. */
export interface TieringProgress {
  readonly remoteBytes: number;
  readonly remoteSegments: number;
  readonly copyLagBytes: number;
  readonly copyLagSegments: number;
  readonly deleteLagBytes: number;
  readonly deleteLagSegments: number;
}

/** After this many copies the retention gets its turn. */
const COPIES_PER_ROUND = 16;
const DELETIONS_PER_ROUND = 64;
/** A former leader has this long to end an upload that its successor has given up. */
const LATE_UPLOAD_MS = 3_600_000;
const MAX_ABANDONED_COPIES = 256;

export class TieredLog {
  readonly log: Log;
  readonly #context: TieringContext;
  readonly #isLeader: () => boolean;
  /** A copy that failed is repeated under its ID. Otherwise an outage of the store would add a segment to the metadata for each attempt. */
  #attempt: { readonly local: LogSegment; readonly truncations: number; readonly id: string } | null = null;
  /** The copy whose end was sent to be recorded last. Even after a rejection, other brokers may rely on its objects. */
  #finishedId = '';
  /** When this replica first saw the current settings of the topic. Tiering may have been off at any offset before. */
  #settingsSince: TieringSwitch | null = null;

  /** Unfinished copies that this replica has deleted, oldest first. Their writer may add objects, and crash before it removes them. */
  readonly #abandoned: { readonly segment: RemoteSegment; readonly deletedMs: number }[] = [];

  /** @param isLeader whether this broker leads the partition with this log now */
  constructor(log: Log, context: TieringContext, isLeader: () => boolean) {
    this.log = log;
    this.#context = context;
    this.#isLeader = isLeader;
  }

  /** Returns true if there is more to do at once. Must not run twice at the same time. */
  async work(): Promise<boolean> {
    const { log } = this;
    const isFlushed = log.flushedOffset >= log.segments.active.baseOffset && log.segments.all.slice(0, -1).every((one) => one.isDurable);
    if (!isFlushed) await log.flush();
    const segments = await this.#context.currentSegments(log);
    if (log.config.tiering === null) return this.#delete(segments.all(), (segment) => this.#deleteIfStillOff(segment, segments));
    await this.#fenceDeletions(segments);
    this.#countOnCopies(segments);
    // A failure is no reason to stop the copies, and the next round tries again.
    if (this.#abandoned.length > 0)
      await this.#deleteLateObjects().catch((error: unknown) =>
        logFailure(log.environment.logger, 'silent', `cannot delete abandoned copies of ${log.topic}-${log.partition}`, error),
      );
    if (!this.#isLeader() || log.config.tiering === null) return false;
    log.deleteRecordsBefore(Math.min(this.#retainedFrom(segments), log.highWatermark));
    const deleting = this.#delete(this.#surplus(segments), (segment) => this.#deleteSurplus(segment));
    // A store that refuses deletions must not stop the copies, or the local disk fills. Its error is thrown when none is left.
    await deleting.catch(() => {});
    return (await this.#copyAll(segments)) || deleting;
  }

  progress(segments: RemoteSegments): TieringProgress {
    const { log } = this;
    const waiting = log.segments.all.slice(0, -1).slice(Math.max(0, log.segments.floorIndex(log.copiedOffset)));
    const surplus = this.#surplus(segments);
    const finished = segments.all().filter(({ state }) => state === SegmentState.COPY_FINISHED);
    return {
      remoteBytes: sum(finished.map(({ sizeInBytes }) => sizeInBytes)),
      remoteSegments: segments.size,
      copyLagBytes: sum(waiting.map(({ size }) => size)),
      copyLagSegments: waiting.length,
      deleteLagBytes: sum(surplus.map(({ sizeInBytes }) => sizeInBytes)),
      deleteLagSegments: surplus.length,
    };
  }

  /**
   * Where the log starts by `retention.ms` and `retention.bytes`. Segments without a copy expire only if they will never get one. After a
   * crash or a change of the leader the start can be before segments that are deleted already.
   */
  #retainedFrom(segments: RemoteSegments): number {
    const { log } = this;
    const { cleanupDelete, retentionMs, retentionBytes, tiering } = log.config;
    let start = segments.startWithoutGaps(log.logStartOffset, log.localLogStartOffset, log);
    if (!cleanupDelete) return start;
    const parts = Array.from(segments.from(start, log), ({ segment, usableEnd }) => ({ ...segment, nextOffset: usableEnd }));
    const remoteEnd = parts.at(-1)?.nextOffset ?? start;
    const local = log.segments.all.filter(({ baseOffset }) => baseOffset >= remoteEnd);
    let excess = sum(parts.map(({ sizeInBytes }) => sizeInBytes)) + sum(local.map(({ size }) => size)) - retentionBytes;
    const neverCopied = tiering?.isCopyDisabled === true ? log.segments.all.slice(0, -1) : [];
    const oldestFirst = [
      ...parts,
      ...neverCopied
        .map((one, index) => ({
          maxTimestampMs: one.largestTimestampMs(),
          sizeInBytes: one.size,
          nextOffset: log.segments.endOffsetOf(index, log.logEndOffset),
        }))
        .filter(({ nextOffset }) => nextOffset > remoteEnd),
    ];
    const now = this.#context.platform.clock.now();
    for (const { maxTimestampMs, sizeInBytes, nextOffset } of oldestFirst) {
      const isTooOld = retentionMs >= 0 && now - maxTimestampMs > retentionMs;
      if (!isTooOld && (retentionBytes < 0 || excess < sizeInBytes)) break;
      excess -= sizeInBytes;
      start = nextOffset;
    }
    return start;
  }

  /** A copy that was not finished may be another leader's, and be finished soon. It is deleted only when other segments have its records. */
  #surplus(segments: RemoteSegments): RemoteSegment[] {
    const { logStartOffset, copiedOffset } = this.log;
    return segments
      .all()
      .filter(
        ({ state, endOffset }) =>
          state === SegmentState.DELETE_STARTED || endOffset < (state === SegmentState.COPY_STARTED ? copiedOffset : logStartOffset),
      );
  }

  async #deleteSurplus(segment: RemoteSegment): Promise<void> {
    await deleteSegment(this.#context, segment);
    if (segment.state === SegmentState.COPY_FINISHED || this.#abandoned.length >= MAX_ABANDONED_COPIES) return;
    this.#abandoned.push({ segment, deletedMs: this.#context.platform.clock.monotonic() });
  }

  async #deleteLateObjects(): Promise<void> {
    const { platform, store } = this.#context;
    const { segment, deletedMs } = this.#abandoned[0]!;
    if (platform.clock.monotonic() - deletedMs < LATE_UPLOAD_MS) return;
    await this.#context.run('delete', segment.topic, () => deleteObjects(store, segment));
    this.#abandoned.shift();
  }

  /** Whether no deletion from a time when tiering was off can remove any of these copies. */
  #isFenced(segments: RemoteSegments): boolean {
    const current = this.#context.tieringOf?.(this.log);
    if (current === undefined) return true;
    if (current.settings !== this.#settingsSince?.settings) this.#settingsSince = current;
    return current.isOn && segments.tieredAt >= this.#settingsSince.offset;
  }

  /** Every copy records that tiering is on. Without a new one, the end of an earlier copy is recorded again, which changes nothing else. */
  async #fenceDeletions(segments: RemoteSegments): Promise<void> {
    if (this.#isFenced(segments)) return;
    const segment = segments.all().findLast(({ state }) => state === SegmentState.COPY_FINISHED);
    const decided = this.#whileOn();
    if (segment === undefined || decided.decidedAt === undefined) return;
    await this.#context.record({ kind: 'updated', segment, state: SegmentState.COPY_FINISHED, ...decided });
  }

  /** Allows the log to delete the local segments that have a copy. */
  #countOnCopies(segments: RemoteSegments): void {
    const { log } = this;
    if (log.config.tiering === null) return;
    log.updateCopiedOffset(this.#isFenced(segments) ? segments.copiedUpTo(log.localLogStartOffset, log) : log.localLogStartOffset);
  }

  #whileOn(): Pick<SegmentEvent, 'decidedAt'> {
    const current = this.#context.tieringOf?.(this.log);
    return current?.isOn === true ? { decidedAt: current.offset } : {};
  }

  /** Tiering can be turned on again at any moment, so only the order of the records decides whether the deletion takes place. */
  async #deleteIfStillOff(segment: RemoteSegment, segments: RemoteSegments): Promise<void> {
    await this.#context.confirmLeader(this.log);
    const current = this.#context.tieringOf?.(this.log);
    if (this.log.config.tiering !== null || current?.isOn === true) return;
    if (segment.state !== SegmentState.DELETE_STARTED) {
      const decided = current === undefined ? {} : { decidedAt: current.offset };
      await this.#context.record({ kind: 'updated', segment, state: SegmentState.DELETE_STARTED, ...decided });
    }
    const recorded = segments.get(segment.id);
    if (recorded?.state === SegmentState.DELETE_STARTED) await deleteSegment(this.#context, recorded);
  }

  async #delete(surplus: readonly RemoteSegment[], deleteOne: (segment: RemoteSegment) => Promise<void>): Promise<boolean> {
    for (const segment of surplus.slice(0, DELETIONS_PER_ROUND)) {
      if (!this.#isLeader()) return false;
      await this.#context.run('delete', segment.topic, async () => {
        if (this.#isLeader()) await deleteOne(segment);
      });
    }
    return surplus.length > DELETIONS_PER_ROUND;
  }

  async #copyAll(segments: RemoteSegments): Promise<boolean> {
    const { log } = this;
    for (let copies = 0; copies < COPIES_PER_ROUND; copies++) {
      if (this.#nextToCopy(segments) === null) return false;
      await this.#context.run('copy', log.topic, async () => {
        // The log may have changed while the job waited for its turn.
        const local = this.#nextToCopy(segments);
        if (local !== null) await this.#copy(local, segments);
      });
      this.#countOnCopies(segments);
    }
    return true;
  }

  /** Only segments before the last stable offset are copied: no leader can take their records back, and their transactions have ended. */
  #nextToCopy(segments: RemoteSegments): LogSegment | null {
    const { log } = this;
    const { tiering } = log.config;
    if (tiering === null || tiering.isCopyDisabled || !this.#isLeader()) return null;
    const index = log.segments.floorIndex(segments.copiedUpTo(log.localLogStartOffset, log));
    const [local, next] = [log.segments.at(index), log.segments.at(index + 1)];
    if (local === undefined || next === undefined || !local.isDurable || next.baseOffset > log.lastStableOffset) return null;
    // The indexes of later segments can be wrong too until the repair is complete.
    if (log.damage.needsRepair) return null;
    const { copyLagMs, copyLagBytes } = tiering;
    if (copyLagMs === 0 || (copyLagMs < 0 && copyLagBytes < 0)) return local;
    const isOldEnough = copyLagMs > 0 && this.#context.platform.clock.now() - local.largestTimestampMs() >= copyLagMs;
    const laterBytes = sum(log.segments.all.slice(index + 1).map(({ size }) => size));
    return isOldEnough || (copyLagBytes >= 0 && laterBytes >= copyLagBytes) ? local : null;
  }

  async #copy(local: LogSegment, segments: RemoteSegments): Promise<void> {
    const { log } = this;
    const { store, platform } = this.#context;
    const { truncations } = log;
    const { findings } = log.damage;
    const earlier =
      this.#attempt?.local === local && this.#attempt.truncations === truncations ? segments.get(this.#attempt.id) : undefined;
    const isRepeated = earlier?.state === SegmentState.COPY_STARTED;
    const id = isRepeated ? earlier.id : platform.random.uuid();
    this.#attempt = { local, truncations, id };
    // Everything but the records is read or opened before the first wait, because retention can delete the segment meanwhile.
    const { segment, objects } = describe(log, local, id);
    const isWanted = (): boolean =>
      this.#isLeader() && log.truncations === truncations && log.config.tiering !== null && log.damage.findings === findings;
    const mustBeWanted = (): void => {
      if (!isWanted()) throw new Error(`the copy of the segment at offset ${local.baseOffset} is cancelled`);
    };
    local.held.hold();
    try {
      if (!isRepeated) await this.#context.record({ kind: 'added', segment, ...this.#whileOn() });
      await store.put(objectKey(segment, '.log'), this.#recordsOf(local, mustBeWanted));
      for (const [suffix, bytes] of await objects) {
        const read = (position: number, length: number) => Promise.resolve(bytes.subarray(position, position + length));
        await store.put(objectKey(segment, suffix), { size: bytes.length, read });
      }
      // The replicas delete their own copies once this one is finished.
      await log.damage.verify([local]);
      mustBeWanted();
    } catch (error) {
      // The next leader may have deleted the segment before these objects existed. Then nobody else knows of them.
      if (!isWanted() && this.#finishedId !== id) await deleteObjects(store, segment);
      throw error;
    } finally {
      local.held.release();
    }
    this.#finishedId = id;
    await this.#context.record({ kind: 'updated', segment, state: SegmentState.COPY_FINISHED, ...this.#whileOn() });
    this.#attempt = null;
    // Another broker has deleted the segment during the copy, and has missed the objects that came later.
    if (segments.get(id)?.state !== SegmentState.COPY_FINISHED) await deleteObjects(store, segment);
  }

  #recordsOf(local: LogSegment, mustBeWanted: () => void): ObjectContent {
    return {
      size: local.size,
      read: async (position, length) => {
        await this.#context.copying(this.log.topic, length);
        mustBeWanted();
        const bytes = new Uint8Array(length);
        try {
          const count = await local.held.file.read(bytes, 0, length, position);
          if (count < length) throw local.corrupt(`read ${count} bytes, expected ${length}`, position);
          return bytes;
        } catch (error) {
          await this.log.damage.verify([local]);
          throw error;
        }
      },
    };
  }
}

/** The deletion is recorded first, so that no broker relies on the segment, and another one can finish the deletion. */
export async function deleteSegment(context: TieringContext, segment: RemoteSegment): Promise<void> {
  if (segment.state !== SegmentState.DELETE_STARTED) await context.record({ kind: 'updated', segment, state: SegmentState.DELETE_STARTED });
  await deleteObjects(context.store, segment);
  await context.record({ kind: 'updated', segment, state: SegmentState.DELETE_FINISHED });
  context.deleted?.(segment);
}

async function deleteObjects(store: RemoteStore, segment: RemoteSegment): Promise<void> {
  for (const suffix of objectSuffixes) await store.delete(objectKey(segment, suffix));
}

/** The metadata of a closed and durable segment, and all its objects except the records. */
function describe(log: Log, local: LogSegment, id: string): { segment: RemoteSegment; objects: Promise<Map<ObjectSuffix, Uint8Array>> } {
  const { topic, topicId, partition } = log;
  const { baseOffset, offsetIndex, timeIndex, transactionIndex } = local;
  const nextOffset = log.segments.endOffsetAfter(local, log.logEndOffset);
  const epochs = log.leaderEpochs.entries.filter(({ startOffset }) => startOffset < nextOffset);
  const aborted = transactionIndex.encoded();
  const snapshot = snapshotAt(log, nextOffset);
  const objects = Promise.all([offsetIndex.entries.read(), timeIndex.entries.read()]).then(
    ([offsets, times]) =>
      new Map<ObjectSuffix, Uint8Array>([
        ['.index', offsets],
        ['.timeindex', times],
        ['.snapshot', snapshot],
        ['.leader-epoch-checkpoint', encodeLeaderEpochs(epochs)],
        ...(aborted.length > 0 ? [['.txnindex', aborted] as const] : []),
      ]),
  );
  // The copy may fail before it waits for these.
  objects.catch(() => {});
  const segment: RemoteSegment = {
    topic,
    topicId,
    partition,
    id,
    startOffset: baseOffset,
    endOffset: nextOffset - 1,
    maxTimestampMs: Math.floor(local.largestTimestampMs()),
    sizeInBytes: local.size,
    leaderEpochs: epochs
      .filter((_, index) => (epochs[index + 1]?.startOffset ?? Infinity) > baseOffset)
      .map(({ epoch, startOffset }) => ({ epoch, startOffset: Math.max(startOffset, baseOffset) })),
    hasAbortedTransactions: aborted.length > 0,
    state: SegmentState.COPY_STARTED,
  };
  return { segment, objects };
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
