/** Runs the scrubber, and repairs the damaged replicas of this broker from the other replicas or from remote storage, one at a time. */
import {
  formatOffsetRange,
  type PartitionOffsets,
  parseOffsetRange,
  SKIP_ABORT_SETTING,
  SKIP_COMMIT_SETTING,
  SKIP_DAMAGED_SETTING,
} from '@millrace/config/offset-ranges';
import type { MetadataImage } from '@millrace/metadata';
import { FileError, type Meter, type Platform, type Timer } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { backoffMs } from '@millrace/platform/waiting';
import { ErrorCode } from '@millrace/protocol/internal';
import { fetchApi, type FetchRequest } from '@millrace/protocol/messages/fetch';
import { listOffsetsApi, type ListOffsetsRequest } from '@millrace/protocol/messages/list-offsets';
import {
  DAMAGE_FOUND_METRIC,
  JobAborted,
  LogScrubber,
  type OffsetRange,
  REMOTE_STORAGE_ID,
  repairLog,
  type RepairResult,
  type ReplicaRead,
} from '@millrace/storage';
import type { DynamicConfig } from '../dynamic-config/dynamic-config.js';
import type { BrokerPeers } from '../metadata/broker-peers.js';
import type { Partition } from './partition.js';
import type { Partitions } from './partitions.js';
import { DEBUGGING_REPLICA_ID } from './read-partitions.js';

export interface RepairParts {
  readonly nodeId: number;
  readonly platform: Platform;
  readonly image: MetadataImage;
  readonly partitions: Partitions;
  readonly peers: BrokerPeers;
  readonly dynamicConfig: DynamicConfig;
}

interface Repair {
  /** The attempts in a row that have repaired nothing. */
  failures: number;
  dueMs: number;
  /** What was last logged, so that a retry does not repeat it. */
  logged: string;
}

const FETCH_BYTES = 1_048_576;
/** The timestamp with which ListOffsets returns the first offset. */
const EARLIEST = -2;
const TICK_MS = 100;
const MAX_BACKOFF_MS = 10_000;
/** Until then, another replica may just be repairing itself or catching up. */
const PATIENT_ATTEMPTS = 4;
/** A failed attempt can read a whole log, so the next one waits this many times as long as it took. */
const REST_FACTOR = 4;
const MAX_REST_MS = 600_000;

export class ReplicaRepairs {
  readonly #node: RepairParts;
  readonly #scrubber: LogScrubber;
  readonly #repairs = new Map<Partition, Repair>();
  /** Offsets at which a reader does not advance, at most one for each partition. */
  readonly #suspects = new Map<Partition, { readonly offset: number; readonly bytes: number }>();
  readonly #repaired: Meter;
  readonly #skipped: Meter;
  #timer: Timer | null = null;
  #isRepairing = false;
  #isClosed = false;

  constructor(node: RepairParts) {
    const { platform, partitions, dynamicConfig } = node;
    const { metrics } = platform;
    this.#node = node;
    const logs = () => Array.from(partitions.all(), ({ log }) => log);
    this.#scrubber = new LogScrubber(platform, logs, dynamicConfig.broker.long('log.initial.task.delay.ms'));
    metrics.meter(DAMAGE_FOUND_METRIC, 'ranges');
    this.#repaired = metrics.meter('kafka.log:type=LogRepair,name=RepairedRangesPerSec', 'ranges');
    this.#skipped = metrics.meter('kafka.log:type=LogRepair,name=SkippedOffsetsPerSec', 'offsets');
    metrics.gauge('kafka.log:type=LogRepair,name=DamagedReplicaCount', () => this.#repairs.size);
    metrics.gauge(
      'kafka.log:type=LogRepair,name=UnrepairableReplicaCount',
      () => [...this.#repairs.keys()].filter(({ lostOffsets }) => lostOffsets.length > 0).length,
    );
  }

  /** Call it when the replicas are open. */
  start(): void {
    this.#node.dynamicConfig.watch(() => this.#configure());
    this.#configure();
  }

  close(): void {
    this.#isClosed = true;
    this.#scrubber.stop();
    this.#timer?.cancel();
  }

  add(partition: Partition): void {
    if (!this.#repairs.has(partition)) this.#repairs.set(partition, { failures: 0, dueMs: 0, logged: '' });
    this.#repairs.get(partition)!.dueMs = 0;
    this.#plan();
  }

  /** Fetches do not verify checksums, but their readers do. One that asks for the same offset again may have got a damaged batch. */
  suspect(partition: Partition, offset: number, bytes: number): void {
    if (offset <= (this.#suspects.get(partition)?.offset ?? Infinity)) this.#suspects.set(partition, { offset, bytes });
    this.#plan();
  }

  #configure(): void {
    const { broker } = this.#node.dynamicConfig;
    this.#scrubber.updateSettings({
      bytesPerSecond: broker.long('millrace.log.scrubber.bytes.per.second'),
      intervalMs: broker.long('millrace.log.scrubber.interval.ms'),
    });
    // The operator may have given up offsets, or decided transactions.
    for (const repair of this.#repairs.values()) repair.dueMs = 0;
  }

  #plan(): void {
    if (this.#timer !== null || this.#isClosed || this.#repairs.size + this.#suspects.size === 0) return;
    this.#timer = this.#node.platform.timers.schedule(TICK_MS, () => this.#tick(), { keepAlive: false });
  }

  #tick(): void {
    this.#checkOneSuspect();
    let next: [Partition, Repair] | undefined;
    for (const [partition, repair] of this.#repairs) {
      const { log } = partition;
      if (!log.damage.needsRepair || log.isClosed || partition.isOffline) {
        partition.lostOffsets = [];
        partition.undecidedTransactions = [];
        this.#repairs.delete(partition);
        continue;
      }
      if (repair.dueMs <= (next?.[1].dueMs ?? this.#node.platform.clock.monotonic())) next = [partition, repair];
    }
    if (next !== undefined && !this.#isRepairing) void this.#repair(...next);
    this.#timer = null;
    this.#plan();
  }

  #checkOneSuspect(): void {
    const [first] = this.#suspects;
    if (first === undefined) return;
    const [partition, { offset, bytes }] = first;
    this.#suspects.delete(partition);
    partition.checkForDamage(offset, bytes);
  }

  async #repair(partition: Partition, repair: Repair): Promise<void> {
    const { clock, logger } = this.#node.platform;
    const begunMs = clock.monotonic();
    let waitedMs = 0;
    this.#isRepairing = true;
    repair.dueMs = Infinity;
    const read = async (id: number, offset: number): Promise<ReplicaRead> => {
      const sentMs = clock.monotonic();
      const result = await this.#read(partition, id, offset);
      if (result === 'unreachable') waitedMs += clock.monotonic() - sentMs;
      return result;
    };
    try {
      await this.#giveUpMissingStart(partition);
      const result = await repairLog(partition.log, {
        sources: this.#otherReplicas(partition).map((id) => ({ id, read: (offset) => read(id, offset) })),
        maySkip: (range) => this.#maySkip(offsetsOf(partition, range)),
        outcomeOf: (records) => this.#outcomeOf(offsetsOf(partition, records)),
        mayMerge: ++repair.failures > PATIENT_ATTEMPTS,
      });
      this.#report(partition, repair, result);
    } catch (error) {
      const kind = error instanceof FileError ? error.code : String(error);
      const isNews = !(error instanceof JobAborted) && !this.#isClosed && !partition.log.isClosed && repair.logged !== kind;
      logFailure(logger, isNews ? 'warn' : 'debug', `cannot repair ${partition.name} now; will try again`, error);
      if (isNews) repair.logged = kind;
    }
    this.#isRepairing = false;
    const restMs = Math.min(MAX_REST_MS, (clock.monotonic() - begunMs - waitedMs) * REST_FACTOR);
    const pauseMs = repair.failures === 0 ? 0 : Math.max(restMs, backoffMs(repair.failures, TICK_MS, MAX_BACKOFF_MS));
    repair.dueMs = Math.min(repair.dueMs, clock.monotonic() + pauseMs);
  }

  /**
   * If every replica says that its oldest segments are gone, the log starts after them, as in Apache Kafka. Nothing is given up that way:
   * a replica that is down, or has corrupt or unreadable bytes there, prevents it. So does remote storage, which may have a copy.
   */
  async #giveUpMissingStart(partition: Partition): Promise<void> {
    const { log } = partition;
    const { clock, logger } = this.#node.platform;
    if (log.config.tiering !== null || log.damage.firstPresentOffset === log.logStartOffset) return;
    const asked = this.#otherReplicas(partition);
    const others = await Promise.all(asked.map((id) => this.#firstPresentOffsetOn(partition, id)));
    if (log.removals.isRetired || log.failure !== null || this.#otherReplicas(partition).some((id) => !asked.includes(id))) return;
    const lost = { firstOffset: log.logStartOffset, endOffset: Math.min(log.damage.firstPresentOffset, log.highWatermark, ...others) };
    if (!log.deleteRecordsBefore(lost.endOffset)) return;
    this.#skipped.mark(lost.endOffset - lost.firstOffset);
    const message = 'the oldest segments are missing on all replicas; their records are lost, and the log now starts after them';
    logger.error(message, { ...offsetsOf(partition, lost) });
    try {
      log.startRetention(clock.now());
    } catch (error) {
      throw log.fail(error);
    }
  }

  /** -1 if the broker does not say. */
  async #firstPresentOffsetOn({ topic, index }: Partition, id: number): Promise<number> {
    if (this.#isClosed || this.#node.image.brokers.get(id)?.fenced !== false) return -1;
    const request: ListOffsetsRequest = {
      replicaId: DEBUGGING_REPLICA_ID,
      topics: [{ name: topic, partitions: [{ partitionIndex: index, timestamp: EARLIEST }] }],
    };
    const response = await this.#node.peers.send(id, listOffsetsApi, request, 'repair').catch(() => null);
    const found = response?.topics[0]?.partitions[0];
    return found?.errorCode === ErrorCode.NONE ? found.offset : -1;
  }

  #report(partition: Partition, repair: Repair, { copied, skipped, lost, undecided, unreachableIds }: RepairResult): void {
    const { logger } = this.#node.platform;
    partition.undecidedTransactions = undecided;
    for (const range of copied) {
      this.#repaired.mark();
      const source = range.sourceId === REMOTE_STORAGE_ID ? { from: 'remote storage' } : { fromBroker: range.sourceId };
      const fields = { ...offsetsOf(partition, range), ...source };
      if (range.isMerged === true) logger.warn('repaired a compacted log from an incomplete replica; a deleted key may be back', fields);
      else logger.info('repaired damaged records', fields);
    }
    for (const range of skipped) {
      this.#skipped.mark(range.endOffset - range.firstOffset);
      logger.warn('skipped damaged records as requested; they are lost', { ...offsetsOf(partition, range) });
    }
    if (copied.length + skipped.length > 0 || lost.length === 0) {
      repair.failures = 0;
      partition.lostOffsets = [];
      return partition.notifyData();
    }
    if (repair.failures <= PATIENT_ATTEMPTS && this.#otherReplicas(partition).length > 0) return;
    partition.lostOffsets = lost;
    const named = (ranges: readonly OffsetRange[]): string =>
      ranges.map((range) => formatOffsetRange(offsetsOf(partition, range))).join(',');
    const brokers = unreachableIds.filter((id) => id !== REMOTE_STORAGE_ID);
    const sentences = [`no replica has an intact copy of ${named(lost)}.`];
    if (brokers.length > 0) sentences.push(`Broker ${brokers.join(', ')} cannot be read and may have one.`);
    if (undecided.length > 0) sentences.push(`The outcome of the transactions with the records ${named(undecided)} is unknown.`);
    if (unreachableIds.includes(REMOTE_STORAGE_ID))
      sentences.push('Remote storage cannot be read and may have one, so nothing is skipped.');
    else sentences.push(`To give these records up, run: millrace log-damage --skip ${named(lost)}`);
    const line = sentences.join(' ');
    if (line !== repair.logged) logger.error(line);
    repair.logged = line;
  }

  #outcomeOf(records: PartitionOffsets): 'COMMIT' | 'ABORT' | null {
    const { broker } = this.#node.dynamicConfig;
    const name = formatOffsetRange(records);
    if (broker.list(SKIP_ABORT_SETTING).includes(name)) return 'ABORT';
    return broker.list(SKIP_COMMIT_SETTING).includes(name) ? 'COMMIT' : null;
  }

  #maySkip({ topic, partition, firstOffset, lastOffset }: PartitionOffsets): boolean {
    return this.#node.dynamicConfig.broker
      .list(SKIP_DAMAGED_SETTING)
      .map(parseOffsetRange)
      .some(
        (given) =>
          given?.topic === topic && given.partition === partition && given.firstOffset <= firstOffset && lastOffset <= given.lastOffset,
      );
  }

  /** Those in sync come first. */
  #otherReplicas({ topicId, index }: Partition): number[] {
    const { isr = [], replicas = [] } = this.#node.image.partition(topicId, index) ?? {};
    return [...new Set([...isr, ...replicas])].filter((id) => id !== this.#node.nodeId);
  }

  /** A follower's fetch would count as progress, and only leaders serve it. Apache Kafka serves this one like a consumer's. */
  async #read({ topic, topicId, index }: Partition, id: number, fetchOffset: number): Promise<ReplicaRead> {
    if (this.#isClosed || this.#node.image.brokers.get(id)?.fenced !== false) return 'unreachable';
    const request: FetchRequest = {
      replicaState: { replicaId: DEBUGGING_REPLICA_ID, replicaEpoch: -1 },
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: FETCH_BYTES,
      topics: [{ topic, topicId, partitions: [{ partition: index, fetchOffset, partitionMaxBytes: FETCH_BYTES }] }],
    };
    const response = await this.#node.peers.send(id, fetchApi, request, 'repair').catch(() => null);
    const data = response?.responses[0]?.partitions[0];
    if (data?.errorCode === ErrorCode.CORRUPT_MESSAGE) return 'damaged';
    if (data?.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) return 'absent';
    if (data?.errorCode !== ErrorCode.NONE) return 'unreachable';
    const isInSync = this.#node.image.partition(topicId, index)?.isr.includes(id) === true;
    return data.records instanceof Uint8Array ? { records: data.records, committedOffset: isInSync ? data.highWatermark : -1 } : 'absent';
  }
}

export function offsetsOf({ topic, index }: Partition, { firstOffset, endOffset }: OffsetRange): PartitionOffsets {
  return { topic, partition: index, firstOffset, lastOffset: Math.max(firstOffset, endOffset - 1) };
}
