/**
 * Copies partitions from their leaders. There are num.replica.fetchers for each leading broker, each with one request in flight for its partitions.
 * Each has a second one that fetches the partitions that are added in the meantime, because the first request can wait for long.
 * The bytes of the response are appended unchanged. If the logs have diverged, the leader returns where to truncate (KIP-595).
 */
import {
  type BrokerConnection,
  type BrokerNode,
  ConnectionPool,
  type ConnectTimeouts,
  FetchSession,
  type FetchTarget,
  type SessionRequest,
  type SaslOptions,
} from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { backoffMs, sleep } from '@millrace/platform/waiting';
import { type Decoded, ErrorCode, errorName, type Records } from '@millrace/protocol/internal';
import {
  fetchApi,
  type FetchRequest,
  type FetchRequestFetchTopic,
  type FetchResponse,
  type FetchResponsePartitionData,
} from '@millrace/protocol/messages/fetch';
import { listOffsetsApi } from '@millrace/protocol/messages/list-offsets';
import { withoutLastAfterGap } from '@millrace/storage';
import type { FetcherMeters, ReplicationMetrics } from '../metrics/replication-metrics.js';
import { PartitionMap } from './partition-map.js';
import type { Partition } from './partition.js';
import { type HealthReport, healthTag, type ReplicaHealth } from './replica-health.js';
import { ResponseMemory } from './response-memory.js';
import { SilenceWatch } from './silence-watch.js';
import type { ReplicationQuota } from '../quotas/replication-throttles.js';

const EARLIEST = -2;
const LATEST = -1;
const FIRST_VERSION_WITH_TOPIC_IDS = 13;
const noRecords = new Uint8Array(0);

export interface ReplicaFetcherSettings {
  readonly nodeId: number;
  /** replica.fetch.max.bytes, for each partition */
  readonly maxBytes: number;
  /** replica.fetch.response.max.bytes */
  readonly maxResponseBytes: number;
  /** replica.fetch.min.bytes */
  readonly minBytes: number;
  /** replica.fetch.wait.max.ms */
  readonly maxWaitMs: number;
  /** replica.fetch.backoff.ms: the longest time between attempts after errors */
  readonly backoffMs: number;
  /** replica.socket.timeout.ms */
  readonly socketTimeoutMs: number;
  readonly connectTimeouts: ConnectTimeouts;
  /** How this node logs in to others; null if the listener has no logins. */
  readonly sasl: SaslOptions | null;
}

/** The state of the cluster. */
export interface ReplicaFetcherCluster {
  readonly brokerEpoch: number;
  /** Returns the address of a broker for other brokers; undefined if it is not registered. */
  brokerNode(id: number): BrokerNode | undefined;
  /** The highest version of Fetch that all brokers understand at the finalized metadata.version. */
  readonly maxFetchVersion: number;
  /** follower.replication.throttled.rate */
  readonly quota: ReplicationQuota;
  readonly metrics: ReplicationMetrics;
  /** Begins to move a replica to the first offset that its leader has on disk. Missing without tiered storage. */
  readonly skipTiered?: ((partition: Partition) => void) | undefined;
}

/** A new leader may learn of its election later than its followers, so the first attempts follow soon. */
const FIRST_BACKOFF_MS = 20;
const THROTTLE_CHECK_MS = 100;
/** For this long, a request looks only at the partitions of the last response. Other changes, such as a new start of a log, can wait. */
const LIST_ALL_MS = 250;
/** More partitions may be added while the fetcher of the recent ones waits. */
const RECENT_MAX_WAIT_MS = 20;

export class ReplicaFetchers {
  readonly #platform: Platform;
  readonly #settings: ReplicaFetcherSettings;
  readonly #cluster: ReplicaFetcherCluster;
  readonly #pool: ConnectionPool;
  /** By leader and number. */
  readonly #fetchers = new Map<string, { readonly steady: ReplicaFetcher; readonly recent: ReplicaFetcher }>();
  #perLeader = 1;

  constructor(platform: Platform, settings: ReplicaFetcherSettings, cluster: ReplicaFetcherCluster) {
    this.#platform = platform;
    this.#settings = settings;
    this.#cluster = cluster;
    this.#pool = new ConnectionPool({
      platform,
      clientId: `broker-${settings.nodeId}-fetcher`,
      requestTimeoutMs: settings.socketTimeoutMs,
      ...settings.connectTimeouts,
      maxInFlightRequests: 1,
      // A batch is returned whole even if it is larger than the limit.
      maxResponseBytes: Math.max(settings.maxResponseBytes, settings.maxBytes) * 2 + 64 * 1024 * 1024,
      reconnectBackoffMs: 50,
      reconnectBackoffMaxMs: settings.backoffMs,
      sasl: settings.sasl,
    });
  }

  /** Starts to fetch the partition from this leader, and stops to fetch it from any other. */
  follow(partition: Partition, leaderId: number): void {
    this.unfollow(partition);
    const source = { leaderId, fetcherId: spreadOf(partition) % this.#perLeader };
    const key = `${leaderId} ${source.fetcherId}`;
    let fetchers = this.#fetchers.get(key);
    if (fetchers === undefined) {
      const maxWaitMs = Math.min(RECENT_MAX_WAIT_MS, this.#settings.maxWaitMs);
      const recent = new ReplicaFetcher(this.#platform, { ...this.#settings, maxWaitMs }, this.#cluster, this.#pool, source, null);
      const steady = new ReplicaFetcher(this.#platform, this.#settings, this.#cluster, this.#pool, source, recent);
      fetchers = { steady, recent };
      this.#fetchers.set(key, fetchers);
    }
    (fetchers.steady.isWaiting ? fetchers.recent : fetchers.steady).add(partition);
  }

  unfollow(partition: Partition): void {
    for (const fetcher of this.#all) fetcher.remove(partition);
  }

  /** The broker may return at another address, and a fetch on an old connection would wait for its whole timeout. */
  leaveFenced(brokerId: number): void {
    this.#pool.closeIdle(brokerId);
  }

  /** Applies num.replica.fetchers. */
  resize(perLeader: number): void {
    if (Math.max(1, perLeader) === this.#perLeader) return;
    this.#perLeader = Math.max(1, perLeader);
    for (const partition of this.#all.flatMap((fetcher) => fetcher.partitions)) this.follow(partition, partition.leaderId);
  }

  get #all(): ReplicaFetcher[] {
    return Array.from(this.#fetchers.values()).flatMap(({ steady, recent }) => [steady, recent]);
  }

  /** The largest number of committed records that a replica here lacks. */
  get maxLag(): number {
    return Math.max(0, ...this.#all.map((fetcher) => fetcher.maxLag));
  }

  /** The lowest rate of requests of the fetchers that have partitions; 0 if there are none. */
  get minFetchRate(): number {
    const rates = this.#all.flatMap((fetcher) => fetcher.fetchRate ?? []);
    return rates.length === 0 ? 0 : Math.min(...rates);
  }

  /** The number of replicas that are not copied because their log failed. */
  get failedCount(): number {
    return this.#all.reduce((total, fetcher) => total + fetcher.failedCount, 0);
  }

  close(): void {
    for (const fetcher of this.#all) fetcher.stop();
    this.#fetchers.clear();
    this.#pool.close();
  }
}

interface Source {
  readonly leaderId: number;
  /** From 0 to num.replica.fetchers - 1. */
  readonly fetcherId: number;
}

interface Followed {
  readonly key: string;
  readonly partition: Partition;
  /** After an error, the partition is not fetched before this time. */
  notBeforeMs: number;
  failures: number;
  /** Committed records that this replica lacks; -1 before the first response. */
  lag: number;
}

class ReplicaFetcher {
  readonly #platform: Platform;
  readonly #settings: ReplicaFetcherSettings;
  readonly #cluster: ReplicaFetcherCluster;
  readonly #pool: ConnectionPool;
  readonly #leaderId: number;
  readonly #fetcherId: number;
  readonly #recent: ReplicaFetcher | null;
  readonly #followed = new PartitionMap<Followed>();
  /** The partitions that the leader is told to be unfit. */
  readonly #unfit = new Map<string, ReplicaHealth>();
  readonly #memory: ResponseMemory;
  readonly #silence: SilenceWatch;
  #session = new FetchSession();
  /** The partitions to fetch, and when all were last looked at. */
  #wanted = new Map<string, FetchTarget>();
  #listedMs = -Infinity;
  /** The partitions of the last response. */
  readonly #answered: Followed[] = [];
  /** What the next request would report and is not stored yet: the records that added partitions have of an earlier leader, and new log starts. */
  readonly #storing: Promise<unknown>[] = [];
  /** Both are null before the first connection. */
  #connection: BrokerConnection | null = null;
  #meters: FetcherMeters | null = null;
  #wake: (() => void) | null = null;
  #stopped = false;
  #failures = 0;
  #isWaiting = false;

  /** @param recent has the partitions that were added while this fetcher was waiting */
  constructor(
    platform: Platform,
    settings: ReplicaFetcherSettings,
    cluster: ReplicaFetcherCluster,
    pool: ConnectionPool,
    { leaderId, fetcherId }: Source,
    recent: ReplicaFetcher | null,
  ) {
    this.#platform = platform;
    this.#settings = settings;
    this.#cluster = cluster;
    this.#pool = pool;
    this.#leaderId = leaderId;
    this.#fetcherId = fetcherId;
    this.#recent = recent;
    this.#memory = new ResponseMemory(platform.clock);
    this.#silence = new SilenceWatch(platform);
    this.#run().catch((error: unknown) => {
      platform.logger.error(`fetching from broker ${leaderId} ended`, {
        error: error instanceof Error ? (error.stack ?? error.message) : String(error),
      });
    });
  }

  /** Whether a request is in flight, which new partitions would have to wait for. */
  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /** Requests per second; null without partitions. */
  get fetchRate(): number | null {
    return this.#followed.size === 0 ? null : (this.#meters?.requests.oneMinuteRate ?? 0);
  }

  get partitions(): Partition[] {
    return this.#followed.values().map(({ partition }) => partition);
  }

  get failedCount(): number {
    return this.#followed.values().filter(({ partition }) => partition.isOffline).length;
  }

  get maxLag(): number {
    return Math.max(0, ...this.#followed.values().map(({ lag }) => lag));
  }

  add(partition: Partition): void {
    // A leader of Apache Kafka ignores the health of this replica. It must not let it join before it has the records that were refused here.
    const notBeforeMs = partition.log.space?.isFull === true ? this.#platform.clock.monotonic() + this.#settings.backoffMs : 0;
    const followed: Followed = { key: keyOf(partition.topicId, partition.index), partition, notBeforeMs, failures: 0, lag: -1 };
    this.#followed.set(partition.topicId, partition.index, followed);
    this.#listedMs = -Infinity;
    this.#cluster.metrics.follow(partition, this.#leaderId, () => Math.max(0, followed.lag));
    this.#storing.push(partition.whenStored().catch(() => {}));
    this.#wake?.();
  }

  remove(partition: Partition): void {
    const followed = this.#followed.get(partition.topicId, partition.index);
    if (followed === undefined) return;
    this.#followed.delete(partition.topicId, partition.index);
    if (this.#unfit.delete(followed.key)) this.#startNewSession();
    this.#listedMs = -Infinity;
    this.#cluster.metrics.unfollow(partition, this.#leaderId);
  }

  stop(): void {
    this.#stopped = true;
    for (const { partition } of this.#followed.values()) this.remove(partition);
    this.#wake?.();
  }

  async #run(): Promise<void> {
    while (!this.#stopped) {
      this.#takeRecent();
      if (this.#storing.length > 0) {
        await Promise.all(this.#storing.splice(0));
        continue;
      }
      const changed = this.#updateWanted();
      if (this.#wanted.size === 0) {
        this.#memory.free();
        await this.#idle();
        continue;
      }
      try {
        await this.#fetch(this.#wanted, changed);
        this.#failures = 0;
      } catch (error) {
        this.#isWaiting = false;
        if (this.#stopped) return;
        this.#startNewSession();
        const level = this.#failures++ === 0 ? 'warn' : 'debug';
        logFailure(this.#platform.logger, level, `cannot fetch from broker ${this.#leaderId}`, error);
        await sleep(this.#platform.timers, this.#backoffMs(this.#failures));
      }
    }
  }

  #startNewSession(): void {
    this.#session.onFailure();
    this.#listedMs = -Infinity;
  }

  #takeRecent(): void {
    if (this.#recent === null || this.#recent.#followed.size === 0) return;
    for (const { partition } of this.#recent.#followed.values()) {
      this.#recent.remove(partition);
      this.add(partition);
    }
  }

  // Wait until a partition is added, or one that failed may be fetched again.
  async #idle(): Promise<void> {
    const { clock, timers } = this.#platform;
    const next = Math.min(...this.#followed.values().map(({ notBeforeMs }) => notBeforeMs));
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      if (Number.isFinite(next)) timers.schedule(Math.max(1, next - clock.monotonic()), resolve, { keepAlive: false });
    });
    this.#wake = null;
  }

  /** Returns the keys of the partitions that may have changed; null if any may have. */
  #updateWanted(): string[] | null {
    const now = this.#platform.clock.monotonic();
    // Returns false if the partition is left out.
    const refresh = (followed: Followed): boolean => {
      const target = this.#targetOf(followed, now);
      if (target !== null) this.#wanted.set(followed.key, target);
      return target !== null;
    };
    const answered = this.#answered.splice(0);
    if (now - this.#listedMs < LIST_ALL_MS && this.#wanted.size === this.#followed.size && answered.every(refresh))
      return answered.map(({ key }) => key);
    this.#wanted = new Map();
    this.#listedMs = now;
    for (const followed of this.#followed.values()) refresh(followed);
    return null;
  }

  /** Null if the partition must be left out for now. */
  #targetOf(followed: Followed, now: number): FetchTarget | null {
    const { partition, notBeforeMs, lag } = followed;
    const { log } = partition;
    if (notBeforeMs > now || log.failure !== null) return null;
    if (partition.throttled.asFollower && lag !== 0 && this.#cluster.quota.isExceeded(now)) {
      followed.notBeforeMs = now + THROTTLE_CHECK_MS;
      return null;
    }
    this.#updateHealth(followed);
    // The offset tells the leader what is safe here, so it leaves out records that have found no room. Such a fetch only reports the health.
    const { isWaitingForRoom } = log;
    const fetchOffset = isWaitingForRoom ? partition.storedOffset : log.logEndOffset;
    return {
      topic: partition.topic,
      topicId: partition.topicId,
      partition: partition.index,
      fetchOffset,
      leaderEpoch: partition.leaderEpoch,
      maxBytes: isWaitingForRoom ? 0 : this.#settings.maxBytes,
      lastFetchedEpoch: isWaitingForRoom ? log.leaderEpochs.epochAt(fetchOffset - 1) : (log.latestEpoch ?? -1),
      logStartOffset: log.logStartOffset,
    };
  }

  /** A session sends a partition again only when its offsets change, so a new health needs a new session. */
  #updateHealth({ key, partition: { health } }: Followed): void {
    const reported = this.#unfit.size === 0 ? 'fit' : (this.#unfit.get(key) ?? 'fit');
    if (health === reported) return;
    if (health === 'fit') this.#unfit.delete(key);
    else this.#unfit.set(key, health);
    this.#startNewSession();
  }

  #healthReports(targets: readonly FetchTarget[]): HealthReport[] {
    return targets.flatMap(({ topicId, partition }) => {
      const health = this.#unfit.get(keyOf(topicId, partition));
      return health === undefined ? [] : [{ topicId, partition, health }];
    });
  }

  /** How long the leader may wait for records while partitions are left out: they are fetched as soon as their backoff has passed. */
  #waitMs(): number {
    const now = this.#platform.clock.monotonic();
    let waitMs = this.#settings.maxWaitMs;
    for (const { notBeforeMs } of this.#followed.values()) if (notBeforeMs > now) waitMs = Math.min(waitMs, Math.ceil(notBeforeMs - now));
    return waitMs;
  }

  #connect(): Promise<BrokerConnection> {
    const node = this.#cluster.brokerNode(this.#leaderId);
    if (node === undefined) throw new Error(`broker ${this.#leaderId} is not registered`);
    this.#meters ??= this.#cluster.metrics.fetcher(this.#fetcherId, this.#leaderId, node);
    return this.#pool.connection(node, `${this.#recent === null ? 'recent replica' : 'replica'} ${this.#fetcherId}`);
  }

  async #fetch(wanted: ReadonlyMap<string, FetchTarget>, changed: readonly string[] | null): Promise<void> {
    // A new address of the leader is noticed with the next look at all partitions.
    const connection = changed === null || this.#connection?.isOpen !== true ? await this.#connect() : this.#connection;
    if (connection !== this.#connection) this.#silence.watch((this.#connection = connection));
    const request = changed === null ? this.#session.request(wanted) : this.#session.requestChanges(wanted, changed);
    const waitMs = wanted.size === this.#followed.size ? this.#settings.maxWaitMs : this.#waitMs();
    this.#meters?.requests.mark();
    this.#isWaiting = true;
    const dueMs = this.#platform.clock.monotonic() + waitMs;
    const response = await connection.send(fetchApi, (version) => this.#message(request, version, waitMs), {
      maxVersion: this.#cluster.maxFetchVersion,
      timeoutMs: this.#settings.socketTimeoutMs,
      maxWaitMs: waitMs,
      memory: this.#memory.take,
    });
    this.#isWaiting = false;
    this.#silence.noteResponse(connection.lastReadMs - dueMs);
    if (!this.#session.onResponse(response.errorCode, response.sessionId)) return;
    const outOfRange = this.#takeAll(response, wanted);
    // The offsets of the next request tell the leader what is safe here. All logs write in the same turn, so usually only the first is waited for.
    for (let index = 0; index < this.#answered.length; index++) {
      const { partition } = this.#answered[index]!;
      if (isStoring(partition)) await partition.whenStored().catch(() => {});
    }
    for (const followed of outOfRange) {
      const { partition, key } = followed;
      const isFollowed = this.#followed.get(partition.topicId, partition.index) !== undefined;
      if (!isFollowed || !isCurrent(partition, wanted.get(key)!)) continue;
      await this.#followFromLeaderRange(followed, connection);
      if (isStoring(partition)) await partition.whenStored().catch(() => {});
    }
  }

  /** Returns the partitions whose offset is out of range. A loop that awaits would allocate an object for each step. */
  #takeAll(response: Decoded<FetchResponse>, wanted: ReadonlyMap<string, FetchTarget>): Followed[] {
    const outOfRange: Followed[] = [];
    for (const topic of response.responses) {
      for (const data of topic.partitions) {
        const followed = this.#find(topic, data.partitionIndex);
        if (followed !== undefined) this.#answered.push(followed);
        const target = followed === undefined ? undefined : wanted.get(followed.key);
        // The leader, epoch or end of the partition may have changed since the request.
        const isUsable = followed !== undefined && target !== undefined && isCurrent(followed.partition, target);
        // A session reports each high watermark and start of a log once. If they are not applied now, only a new session has them again.
        if (data.errorCode === ErrorCode.NONE && (!isUsable || data.divergingEpoch.epoch >= 0)) this.#startNewSession();
        if (followed?.partition.log.isWaitingForRoom === true) this.#delay(followed);
        if (!isUsable) continue;
        if (data.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) outOfRange.push(followed);
        else this.#take(followed, data);
      }
    }
    return outOfRange;
  }

  #find({ topic, topicId }: { topic: string; topicId: string }, index: number): Followed | undefined {
    if (topic === '') return this.#followed.get(topicId, index);
    return this.#followed.values().find(({ partition }) => partition.topic === topic && partition.index === index);
  }

  #take(followed: Followed, data: Decoded<FetchResponsePartitionData>): void {
    const { partition } = followed;
    switch (data.errorCode) {
      case ErrorCode.NONE:
        if (data.divergingEpoch.epoch >= 0) partition.truncateToEpoch(data.divergingEpoch.epoch, data.divergingEpoch.endOffset);
        else this.#append(followed, withoutLastAfterGap(asBytes(data.records)), data);
        return;
      case ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE:
        this.#cluster.skipTiered?.(partition);
        return this.#delay(followed);
      default:
        // The metadata will soon have the new leader and epoch.
        this.#platform.logger.debug(`${partition.name} cannot be fetched from broker ${this.#leaderId}: ${errorName(data.errorCode)}`);
        this.#delay(followed);
    }
  }

  #append(followed: Followed, records: Uint8Array, { highWatermark, logStartOffset }: Decoded<FetchResponsePartitionData>): void {
    const { partition } = followed;
    const onStored = records.length > 0 ? this.#memory.hold() : undefined;
    const { log } = partition;
    const oldStart = log.logStartOffset;
    const errorCode = partition.appendAsFollower(records, highWatermark, logStartOffset, onStored);
    // The next request can complete a DeleteRecords. A replica that syncs its records must keep their deletion as safely.
    if (log.logStartOffset > oldStart && log.durability.syncsWrites && log.removals.checkpointStart !== null)
      this.#storing.push(log.removals.checkpointStart());
    if (errorCode !== ErrorCode.NONE) {
      const level = followed.failures === 0 ? 'error' : 'debug';
      this.#platform.logger[level](`${partition.name}: records of broker ${this.#leaderId} cannot be appended: ${errorName(errorCode)}`);
      return this.#delay(followed);
    }
    followed.failures = 0;
    followed.lag = Math.max(0, highWatermark - partition.log.logEndOffset);
    if (records.length === 0) return;
    const { metrics, quota } = this.#cluster;
    metrics.bytesIn.mark(records.length);
    this.#meters?.bytes.mark(records.length);
    if (partition.isAdding(this.#settings.nodeId)) metrics.reassignmentBytesIn.mark(records.length);
    if (partition.throttled.asFollower) quota.record(records.length, this.#platform.clock.monotonic());
  }

  #delay(followed: Followed): void {
    followed.notBeforeMs = this.#platform.clock.monotonic() + this.#backoffMs(++followed.failures);
  }

  #backoffMs(failures: number): number {
    return backoffMs(failures, FIRST_BACKOFF_MS, this.#settings.backoffMs);
  }

  // This log ends before the leader's begins, or goes beyond its end after an unclean election. Otherwise the leader has the offset by now.
  async #followFromLeaderRange(followed: Followed, connection: BrokerConnection): Promise<void> {
    const { partition } = followed;
    const epoch = partition.leaderEpoch;
    const end = await this.#leaderOffset(partition, LATEST, connection);
    const start = await this.#leaderOffset(partition, EARLIEST, connection);
    if (end === null || start === null || partition.leaderEpoch !== epoch || partition.isLeader) return this.#delay(followed);
    const { logEndOffset } = partition.log;
    if (end < logEndOffset) partition.truncateTo(end);
    else if (start > logEndOffset) partition.restartAt(start);
    else this.#delay(followed);
  }

  async #leaderOffset(partition: Partition, timestamp: number, connection: BrokerConnection): Promise<number | null> {
    const partitions = [{ partitionIndex: partition.index, currentLeaderEpoch: partition.leaderEpoch, timestamp }];
    const response = await connection.send(listOffsetsApi, {
      replicaId: this.#settings.nodeId,
      isolationLevel: 0,
      topics: [{ name: partition.topic, partitions }],
    });
    const found = response.topics[0]?.partitions[0];
    return found?.errorCode === ErrorCode.NONE ? found.offset : null;
  }

  #message(request: SessionRequest, version: number, maxWaitMs: number): FetchRequest {
    const { nodeId, minBytes, maxResponseBytes } = this.#settings;
    const byId = version >= FIRST_VERSION_WITH_TOPIC_IDS;
    const topicOf = <T>({ topic, topicId }: FetchTarget, partitions: T[]) => (byId ? { topicId, partitions } : { topic, partitions });
    const topics = new Map<string, FetchRequestFetchTopic>();
    for (const target of request.targets) {
      let topic = topics.get(target.topicId);
      if (topic === undefined) {
        topic = topicOf(target, []);
        topics.set(target.topicId, topic);
      }
      topic.partitions.push({
        partition: target.partition,
        currentLeaderEpoch: target.leaderEpoch,
        fetchOffset: target.fetchOffset,
        lastFetchedEpoch: target.lastFetchedEpoch ?? -1,
        logStartOffset: target.logStartOffset ?? -1,
        partitionMaxBytes: target.maxBytes,
      });
    }
    const message: FetchRequest = {
      maxWaitMs,
      minBytes,
      maxBytes: maxResponseBytes,
      sessionId: request.sessionId,
      sessionEpoch: request.sessionEpoch,
      topics: [...topics.values()],
      forgottenTopicsData: request.forgotten.map((target) => topicOf(target, [target.partition])),
      unknownTags: this.#unfit.size === 0 ? undefined : [healthTag(this.#healthReports(request.targets))],
    };
    if (version >= 15) message.replicaState = { replicaId: nodeId, replicaEpoch: this.#cluster.brokerEpoch };
    else message.replicaId = nodeId;
    return message;
  }
}

function isCurrent({ isLeader, leaderEpoch, log }: Partition, target: FetchTarget): boolean {
  return !isLeader && leaderEpoch === target.leaderEpoch && log.logEndOffset === target.fetchOffset && !log.isWaitingForRoom;
}

/** A log that is closed, has failed or waits for room stores nothing soon, and the next request does not count on its unstored records. */
function isStoring({ log, storedOffset }: Partition): boolean {
  return storedOffset < log.logEndOffset && !log.isClosed && log.failure === null && !log.isWaitingForRoom;
}

/** A broker often leads every third partition of a topic, so the plain index would give all of them to one of three fetchers. */
function spreadOf({ topicId, index }: Partition): number {
  return Math.imul(topicId.charCodeAt(0) * 64 + topicId.charCodeAt(1) + index, 0x9e3779b1) >>> 16;
}

function keyOf(topicId: string, index: number): string {
  return `${topicId}/${index}`;
}

// The records of a decoded response are always bytes.
function asBytes(records: Records | null): Uint8Array {
  return records instanceof Uint8Array ? records : noRecords;
}
