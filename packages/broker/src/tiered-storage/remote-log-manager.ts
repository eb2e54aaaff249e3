/**
 * Tiered storage (KIP-405) on a broker: schedules the work of `@millrace/remote-storage` for its replicas, within the limits of the settings.
 * This folder is loaded only with remote.log.storage.system.enable.
 */
import type { BrokerConfig } from '@millrace/config';
import { ConfigResourceType } from '@millrace/metadata';
import type { Files, Platform, Timer } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { Backoff, sleep } from '@millrace/platform/waiting';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { alterPartitionApi } from '@millrace/protocol/messages/alter-partition';
import {
  deleteSegment,
  Limiter,
  ReadCache,
  type RemoteStore,
  SegmentReader,
  TieredLog,
  type TieringContext,
  type TieringProgress,
} from '@millrace/remote-storage';
import type { Log } from '@millrace/storage';
import { ReplicationQuota } from '../quotas/replication-throttles.js';
import type { Partition } from '../replication/partition.js';
import { MetadataTopic, type MetadataTopicSettings, REMOTE_LOG_METADATA_TOPIC, type TieringParts } from './metadata-topic.js';
import { RemoteMetrics } from './remote-metrics.js';
import { RemoteOffsets } from './remote-offsets.js';
import { openRemoteSettings } from './remote-settings.js';
import { skipTiered } from './skip-tiered.js';

/** Kafka keeps the indexes on disk, and its default is too large for memory. */
const MAX_INDEX_BYTES = 67_108_864;
const THROTTLE_CHECK_MS = 100;
/** The first failures are normal while leaders change. */
const FAILURES_BEFORE_WARNING = 3;

/** @throws StartError that names the setting at fault */
export async function openRemoteLogs(platform: Platform, config: BrokerConfig, files: Files): Promise<RemoteLogManager> {
  const { store, metadataTopic } = await openRemoteSettings(config, files, platform.logger);
  return new RemoteLogManager(platform, config, store, metadataTopic);
}

/** The work for one replica, which runs once at a time. */
interface Task {
  readonly log: Log;
  /** Returns true if there is more to do at once. */
  readonly work: () => Promise<boolean>;
  /** Null unless this broker leads a tiered partition. */
  progress: TieringProgress | null;
  isRunning: boolean;
}

export class RemoteLogManager {
  readonly reads: ReadCache;
  readonly #platform: Platform;
  readonly #config: BrokerConfig;
  readonly #metadataSettings: MetadataTopicSettings;
  readonly #reader: SegmentReader;
  readonly #readers: Limiter;
  readonly #context: TieringContext;
  readonly #metrics: RemoteMetrics;
  readonly #fetchQuota: ReplicationQuota;
  readonly #backoff: Backoff;
  readonly #tasks = new Map<Partition, Task>();
  readonly #skipping = new Set<Partition>();
  // The logs need `reads` before the other parts of the node exist, so `attach` sets these.
  offsets!: RemoteOffsets;
  #node!: TieringParts;
  #metadata!: MetadataTopic;
  #timer: Timer | null = null;
  #isClosed = false;

  constructor(platform: Platform, config: BrokerConfig, store: RemoteStore, metadataSettings: MetadataTopicSettings) {
    const { clock, compute, metrics, random } = platform;
    this.#platform = platform;
    this.#config = config;
    this.#metadataSettings = metadataSettings;
    const maxIndexBytes = (): number => Math.min(MAX_INDEX_BYTES, this.#settings.long('remote.log.index.file.cache.total.size.bytes'));
    this.#reader = new SegmentReader(store, compute, maxIndexBytes);
    this.#readers = new Limiter(() => this.#settings.int('remote.log.reader.threads'));
    this.#fetchQuota = this.#quota('fetch');
    const backoff = 'remote.log.manager.task.retry.backoff';
    const jitter = config.double('remote.log.manager.task.retry.jitter');
    this.#backoff = new Backoff(random, config.long(`${backoff}.ms`), config.long(`${backoff}.max.ms`), jitter);
    this.#metrics = new RemoteMetrics(metrics, (topic) =>
      [...this.#tasks].flatMap(([partition, { progress }]) =>
        progress !== null && partition.isLeader && (topic ?? partition.topic) === partition.topic ? [progress] : [],
      ),
    );
    metrics.gauge(
      'org.apache.kafka.storage.internals.log:type=RemoteStorageThreadPool,name=RemoteLogReaderTaskQueueSize',
      () => this.#readers.waitingCount,
    );
    this.#context = this.#tieringContext(store);
    const maxPending = config.int('remote.log.reader.max.pending.tasks');
    this.reads = new ReadCache({
      clock,
      reader: this.#reader,
      currentSegments: (log) => this.#metadata.current(log),
      knownSegments: (log) => this.#metadata.known(log),
      mayLoad: () => this.#readers.waitingCount < maxPending && !this.#fetchQuota.isExceeded(clock.monotonic()),
      run: (log, load) => void this.#load(log, load),
    });
  }

  attach(node: TieringParts): void {
    this.#node = node;
    this.#metadata = new MetadataTopic(node, this.#metadataSettings);
    this.offsets = new RemoteOffsets(node, this.#metadata, this.#reader, this.#readers);
  }

  /** Call this when the broker has its replicas and accepts requests. */
  start(): void {
    if (this.#isClosed) return;
    this.#timer = this.#platform.timers.schedule(this.#config.long('remote.log.manager.task.interval.ms'), () => this.start(), {
      keepAlive: false,
    });
    this.reads.dropUnused();
    const wanted = new Set([...this.#node.partitions.all()].filter((partition) => this.#hasWork(partition)));
    for (const [partition, { log, isRunning }] of this.#tasks)
      if (!isRunning && (!wanted.has(partition) || partition.log !== log)) this.#tasks.delete(partition);
    this.#metrics.setTopics(new Set([...wanted].flatMap(({ topic, log }) => (log.config.tiering === null ? [] : [topic]))));
    for (const partition of wanted) {
      const task = this.#tasks.get(partition) ?? this.#newTask(partition);
      this.#tasks.set(partition, task);
      if (!task.isRunning) void this.#run(partition, task);
    }
  }

  /** Begins to move a follower past the records that its leader has only in remote storage, unless that is under way. */
  readonly skipTiered = (partition: Partition): void => {
    if (this.#skipping.has(partition) || this.#isClosed) return;
    this.#skipping.add(partition);
    this.#metrics
      .count('BuildRemoteLogAuxState', partition.topic, () => skipTiered(this.#node, this.#metadata, this.#reader, partition))
      .catch((error: unknown) => this.#warn(`${partition.name} cannot take its state from remote storage`, error))
      .finally(() => this.#skipping.delete(partition));
  };

  /** Work that is under way fails at its next step. The next leader repeats it. */
  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#context.store.close();
  }

  get #settings(): BrokerConfig {
    return this.#node.dynamicConfig.broker;
  }

  #hasWork({ topic, log, isLeader, isOffline }: Partition): boolean {
    if (isOffline) return false;
    if (log.config.tiering !== null) return true;
    if (!isLeader || !this.#metadata.exists) return false;
    if (topic === REMOTE_LOG_METADATA_TOPIC) return log.highWatermark > 0;
    return isTrue(this.#node.image.configValues(ConfigResourceType.TOPIC, topic).get('remote.log.delete.on.disable'));
  }

  #newTask(partition: Partition): Task {
    const { log } = partition;
    const isLeader = (): boolean => !this.#isClosed && partition.isLeader && partition.log === log && !partition.isOffline;
    if (partition.topic === REMOTE_LOG_METADATA_TOPIC)
      return { log, work: () => this.#deleteTopics(log, isLeader), progress: null, isRunning: false };
    const tiered = new TieredLog(log, this.#context, isLeader);
    const work = (): Promise<boolean> =>
      tiered.work().finally(() => {
        task.progress = isLeader() && log.config.tiering !== null ? tiered.progress(this.#metadata.known(log)) : null;
      });
    const task: Task = { log, work, progress: null, isRunning: false };
    return task;
  }

  /** A deleted topic has no leader. So the leader of its partition of the metadata topic deletes its segments, also after any crash. */
  async #deleteTopics(log: Log, isLeader: () => boolean): Promise<boolean> {
    for (const segment of await this.#metadata.ofDeletedTopics(log.partition, log.highWatermark))
      if (isLeader()) await this.#context.run('delete', segment.topic, () => deleteSegment(this.#context, segment));
    return false;
  }

  async #run(partition: Partition, task: Task): Promise<void> {
    const { timers, logger } = this.#platform;
    task.isRunning = true;
    for (let failures = 0; !this.#isClosed && !task.log.isClosed && partition.log === task.log && this.#hasWork(partition);) {
      try {
        if (!(await task.work())) break;
        failures = 0;
      } catch (error) {
        const message = `tiering of ${partition.name} failed; trying again`;
        if (++failures < FAILURES_BEFORE_WARNING) logFailure(logger, 'debug', message, error);
        else this.#warn(message, error);
        await sleep(timers, this.#backoff.afterFailures(failures), { keepAlive: false });
      }
    }
    task.isRunning = false;
  }

  async #load({ topic, topicId, partition }: Log, load: () => Promise<number>): Promise<void> {
    const { clock, metrics } = this.#platform;
    const begunMs = clock.monotonic();
    try {
      const bytes = await this.#metrics.count('RemoteFetch', topic, () => this.#readers.run(load));
      this.#metrics.mark('RemoteFetchBytes', topic, bytes);
      this.#fetchQuota.record(bytes, clock.monotonic());
      metrics
        .timer('kafka.log.remote:type=RemoteLogManager,name=RemoteLogReaderFetchRateAndTimeMs', 'calls')
        .record(clock.monotonic() - begunMs);
    } catch (error) {
      this.#warn(`cannot read ${topic}-${partition} from remote storage`, error);
    }
    this.#node.partitions.get(topicId, partition)?.notifyData();
  }

  #tieringContext(store: RemoteStore): TieringContext {
    const { clock, timers } = this.#platform;
    const copiers = new Limiter(() => this.#settings.int('remote.log.manager.copier.thread.pool.size'));
    const deleters = new Limiter(() => this.#settings.int('remote.log.manager.expiration.thread.pool.size'));
    const quota = this.#quota('copy');
    return {
      platform: this.#platform,
      store,
      currentSegments: (partition) => this.#metadata.current(partition),
      record: (event) => this.#metadata.record(event),
      deleted: ({ topic, partition, startOffset: fromOffset, endOffset, sizeInBytes: bytes }) =>
        this.#platform.logger.info('remote segment deleted', { topic, partition, fromOffset, beforeOffset: endOffset + 1, bytes }),
      confirmLeader: ({ topicId, partition }) => this.#confirmLeader(topicId, partition),
      tieringOf: ({ topic, topicId }) => {
        const { image } = this.#node;
        const settings = image.configValues(ConfigResourceType.TOPIC, topic);
        const isOn = image.topicByName(topic)?.id === topicId && isTrue(settings.get('remote.storage.enable'));
        return { isOn, offset: image.offset, settings };
      },
      run: (work, topic, job) =>
        (work === 'copy' ? copiers : deleters).run(() => this.#metrics.count(work === 'copy' ? 'RemoteCopy' : 'RemoteDelete', topic, job)),
      copying: async (topic, bytes) => {
        while (!this.#isClosed && quota.isExceeded(clock.monotonic())) await sleep(timers, THROTTLE_CHECK_MS);
        quota.record(bytes, clock.monotonic());
        this.#metrics.mark('RemoteCopyBytes', topic, bytes);
      },
    };
  }

  /** An AlterPartition request that changes nothing. The controller refuses it if another broker leads. */
  async #confirmLeader(topicId: string, partitionIndex: number): Promise<void> {
    const { controller, image, nodeId, partitions } = this.#node;
    const partition = partitions.get(topicId, partitionIndex);
    if (partition === undefined || partition.replicas === null) throw new KafkaError(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const { leaderEpoch, replicas } = partition;
    const newIsrWithEpochs = replicas.isr.map((brokerId) => ({ brokerId, brokerEpoch: -1 }));
    const topics = [{ topicId, partitions: [{ partitionIndex, leaderEpoch, newIsrWithEpochs, partitionEpoch: replicas.partitionEpoch }] }];
    const response = await controller.send(alterPartitionApi, {
      brokerId: nodeId,
      brokerEpoch: image.brokers.get(nodeId)?.epoch ?? -1,
      topics,
    });
    const errorCode = response.topics[0]?.partitions[0]?.errorCode ?? response.errorCode;
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode);
  }

  #quota(kind: 'copy' | 'fetch'): ReplicationQuota {
    const prefix = `remote.log.manager.${kind}` as const;
    const windows = {
      count: this.#config.int(`${prefix}.quota.window.num`),
      ms: this.#config.int(`${prefix}.quota.window.size.seconds`) * 1000,
    };
    return new ReplicationQuota(windows, () => this.#settings.long(`${prefix}.max.bytes.per.second`));
  }

  #warn(message: string, error: unknown): void {
    if (!this.#isClosed) logFailure(this.#platform.logger, 'warn', message, error);
  }
}

function isTrue(setting: string | undefined): boolean {
  return setting?.trim().toLowerCase() === 'true';
}
