/**
 * Applies committed metadata to this node: creates, deletes and configures logs and partitions. Creating the directory of a
 * partition takes 1 to 2 ms, so an update is carried out in steps of one partition. Updates are carried out one after another.
 */
import {
  type ConfigResource,
  ConfigResourceType,
  type MetadataImage,
  type MetadataUpdate,
  type PartitionRegistration,
  type TopicImage,
} from '@millrace/metadata';
import type { Platform } from '@millrace/platform';
import { DirectoryId, ensureCodec, ZSTD } from '@millrace/protocol/internal';
import { isDiskFull, type Log, type LogConfig, type LogManager, StorageError } from '@millrace/storage';
import type { GroupCoordinators } from '../coordinators/group-coordinators.js';
import type { ShareCoordinators } from '../coordinators/share-coordinators.js';
import type { TransactionCoordinators } from '../coordinators/transaction-coordinators.js';
import type { DynamicConfig } from '../dynamic-config/dynamic-config.js';
import { logCleanerSettings } from '../dynamic-config/log-config.js';
import type { Partition } from '../replication/partition.js';
import type { ReplicaManager } from '../replication/replica-manager.js';
import type { ReplicaMoves } from '../replication/replica-moves.js';
import { namesReplica } from '../quotas/replication-throttles.js';
import { GROUP_METADATA_TOPIC, SHARE_GROUP_STATE_TOPIC, TRANSACTION_STATE_TOPIC } from '../internal-topics.js';
import { forgetSettledLosses } from './lost-records.js';
import { isUnwritten } from './unwritten-logs.js';

type Steps = Generator<void, void, void>;

/** Steps that `publish` takes at once, so that an update of one partition needs no turn of the event loop. */
const STEPS_AT_ONCE = 2;

export interface MetadataPublisherOptions {
  readonly nodeId: number;
  readonly logs: LogManager;
  readonly replicas: ReplicaManager;
  readonly moves: ReplicaMoves;
  readonly groups: GroupCoordinators;
  readonly transactions: TransactionCoordinators;
  readonly shareStates: ShareCoordinators;
  readonly dynamicConfig: DynamicConfig;
  readonly platform: Pick<Platform, 'logger' | 'timers'>;
}

export class MetadataPublisher {
  readonly #options: MetadataPublisherOptions;
  #waiting: { readonly steps: Steps; readonly needsZstd: boolean }[] = [];
  #working: Promise<void> | null = null;
  /** The image of the last update; null before the start. */
  #image: MetadataImage | null = null;
  /** Whether a log could not be created because its disk was full. */
  #lacksLogs = false;
  /** The replicas whose logs could not be opened or created, by name. */
  readonly #failed = new Map<string, { readonly topicId: string; readonly index: number }>();
  #isStopped = false;

  constructor(options: MetadataPublisherOptions) {
    this.#options = options;
    options.logs.onRoom = () => this.#createMissingLogs();
  }

  /**
   * Opens the logs of this node and creates missing ones. `image` must be the newest image: an older one can have a deleted topic
   * whose name another topic has now, and creating its partitions would put aside the logs of the new topic.
   */
  async start(image: MetadataImage): Promise<void> {
    this.#updateBrokerConfig(image);
    this.#setStraysAside(image);
    forgetSettledLosses(this.#options.nodeId, this.#options.logs, image);
    // Updates that come from now on wait for this one.
    this.#image = image;
    this.#waiting.push({ steps: this.#openAll(image), needsZstd: [...image.parts.configs.values()].some(hasZstd) });
    await (this.#working ??= this.#work());
    // After a crash, readers would miss the acknowledged records of unreplicated partitions until these are synced.
    await Promise.allSettled(Array.from(this.#options.replicas.partitions.all(), (partition) => partition.whenStored()));
  }

  /**
   * Returns null if this and all earlier updates are carried out, otherwise a promise for that. Ignores the updates that replaying
   * the metadata log gives, because `start` carries out their result.
   */
  publish(update: MetadataUpdate): Promise<void> | null {
    if (this.#image === null) return null;
    this.#image = update.image;
    forgetSettledLosses(this.#options.nodeId, this.#options.logs, update.image);
    const steps = this.#stepsOf(update);
    const needsZstd = update.changes.configs.some(({ type, name }) => hasZstd({ values: update.image.configValues(type, name) }));
    if (this.#working === null && !needsZstd) {
      for (let taken = 0; taken < STEPS_AT_ONCE; taken++) if (steps.next().done === true) return null;
    }
    this.#waiting.push({ steps, needsZstd });
    return (this.#working ??= this.#work());
  }

  /** Resolves when all updates so far are carried out. */
  async whenIdle(): Promise<void> {
    await this.#working;
  }

  /** The name of a partition that counts this node as in sync although it has no log, and that another replica could carry on. */
  missingReplica(): string | null {
    const { nodeId, replicas } = this.#options;
    for (const [name, { topicId, index }] of this.#failed) {
      const registration = this.#image?.partition(topicId, index);
      if (registration === undefined || replicas.partitions.get(topicId, index) !== undefined) this.#failed.delete(name);
      else if (registration.isr.length > 1 && registration.isr.includes(nodeId)) return name;
    }
    return null;
  }

  /** Renames logs that belong to no topic, and keeps them as Kafka does. Their topic was deleted while this node was down. */
  #setStraysAside(image: MetadataImage): void {
    const { logs, nodeId } = this.#options;
    const isSurplus = ({ failure, partition, topicId }: Log): boolean =>
      failure === null && image.partition(topicId, partition)?.replicas.includes(nodeId) !== true;
    for (const log of logs.logs()) {
      if (isUnwritten(log)) this.#deleteLog(log);
      else if (isSurplus(log)) this.#setAside(log);
    }
    for (const log of logs.futureLogs()) if (isSurplus(log)) logs.deleteFuture(log);
    logs.resolveCopies(({ topicId, partition }) => this.#assignedDirectory(image.partition(topicId, partition)));
  }

  *#openAll(image: MetadataImage): Steps {
    for (const topic of image.topics.byId.values()) yield* this.#updateTopic(image, topic, topic.partitions.length);
  }

  #createMissingLogs(): void {
    if (!this.#lacksLogs || this.#image === null) return;
    this.#lacksLogs = false;
    this.#waiting.push({ steps: this.#openAll(this.#image), needsZstd: false });
    (this.#working ??= this.#work()).catch((error: unknown) => {
      this.#options.platform.logger.error('cannot create the logs that had found no room', { error: String(error) });
    });
  }

  /** The next start carries out the rest of the updates. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#working;
  }

  async #work(): Promise<void> {
    try {
      for (let next = this.#waiting.shift(); next !== undefined; next = this.#waiting.shift()) {
        // Without the compressor, a log would keep the codec of the producer.
        if (next.needsZstd) await ensureCodec(ZSTD);
        await this.#options.platform.timers.runStepped(next.steps);
      }
    } finally {
      this.#working = null;
    }
  }

  *#stepsOf({ before, image, changes }: MetadataUpdate): Steps {
    const hasBrokerConfigs = changes.configs.some((resource) => resource.type === ConfigResourceType.BROKER);
    if (hasBrokerConfigs) this.#updateBrokerConfig(image);
    // Before the partitions. If min.insync.replicas rises and the in-sync set shrinks, the leader would otherwise commit records that an
    // eligible leader replica lacks (KIP-966). Topics inherit settings from the broker.
    if (hasBrokerConfigs) for (const topic of image.topics.byId.values()) this.#configure(image, topic);
    else this.#configureChanged(image, changes.configs);
    for (const topic of changes.topics.deleted) yield* this.#deleteTopic(topic);
    for (const topic of changes.topics.created) yield* this.#updateTopic(image, topic, 0);
    for (const { before, after } of changes.topics.changed) yield* this.#updateTopic(image, after, before.partitions.length);
    if (before.brokers !== image.brokers) this.#options.replicas.brokersChanged();
    // After an upgrade of metadata.version, the controller learns the directory of each replica.
    if (!this.#hasDirectories(before) && this.#hasDirectories(image)) yield* this.#openAll(image);
  }

  #hasDirectories({ brokers }: MetadataImage): boolean {
    return (brokers.get(this.#options.nodeId)?.directories.length ?? 0) > 0;
  }

  #updateBrokerConfig(image: MetadataImage): void {
    const { dynamicConfig, logs, replicas } = this.#options;
    dynamicConfig.update(image);
    logs.cleaner.updateSettings(logCleanerSettings(dynamicConfig.broker));
    logs.fileDeleteDelayMs = dynamicConfig.broker.long('log.segment.delete.delay.ms');
    replicas.resizeFetchers(dynamicConfig.broker.int('num.replica.fetchers'));
  }

  *#deleteTopic(topic: TopicImage): Steps {
    const { groups, replicas, shareStates } = this.#options;
    for (const partition of [...replicas.partitions.ofTopic(topic.id)]) {
      if (this.#isStopped) return;
      this.#deleteReplica(partition);
      yield;
    }
    groups.onPartitionsDeleted(topic.partitions.map((_, partition) => ({ topic: topic.name, partition })));
    groups.decideInAll((core) => core.onTopicDeleted(topic.id));
    shareStates.decideInAll((core) => core.onTopicDeleted(topic.id));
  }

  /** @param knownCount partitions from this index on were created by this update, and have no log anywhere */
  *#updateTopic(image: MetadataImage, topic: TopicImage, knownCount: number): Steps {
    this.#coordinatorsOf(topic.name)?.setPartitionCount(topic.partitions.length);
    // Computing the settings takes as long as creating a log, so all new partitions share them.
    let config: LogConfig | null = null;
    for (const [index, registration] of topic.partitions.entries()) {
      if (this.#isStopped) return;
      const known = this.#options.replicas.partitions.get(topic.id, index);
      if (!registration.replicas.includes(this.#options.nodeId)) {
        // The replica has moved to another broker.
        if (known !== undefined) this.#deleteReplica(known);
        continue;
      }
      try {
        if (known !== undefined) {
          this.#updateReplica(known, registration);
        } else {
          config ??= this.#options.dynamicConfig.ofTopic(image, topic.name);
          const { logs } = this.#options;
          // A stray must not stand in for a newer log in a directory that has failed.
          const mayTakeBack = logs.find(topic.name, index, topic.id).state !== 'offline';
          const stray = mayTakeBack ? yield* logs.takeBackStray({ topic: topic.name, partition: index, topicId: topic.id, config }) : null;
          const log = stray ?? this.#openLog(topic, index, registration, config, index >= knownCount);
          if (log !== null) this.#addReplica(image, log, registration);
        }
      } catch (error) {
        // The log directory is offline or full then. Go on with the other partitions.
        if (!(error instanceof StorageError)) throw error;
        this.#lacksLogs ||= isDiskFull(error);
        this.#logOffline(topic, index, error);
      }
      yield;
    }
  }

  #addReplica(image: MetadataImage, log: Log, registration: PartitionRegistration): void {
    const partition = this.#options.replicas.add(log, registration);
    this.#throttle(image, partition);
    this.#coordinate(partition);
  }

  #throttle(image: MetadataImage, partition: Partition): void {
    const settings = image.configValues(ConfigResourceType.TOPIC, partition.topic);
    const isNamed = (key: string): boolean => namesReplica(settings.get(key), partition.index, this.#options.nodeId);
    partition.throttled = {
      asLeader: isNamed('leader.replication.throttled.replicas'),
      asFollower: isNamed('follower.replication.throttled.replicas'),
    };
  }

  #updateReplica(partition: Partition, registration: PartitionRegistration): void {
    if (this.#options.replicas.update(partition, registration)) this.#coordinate(partition);
  }

  /** The leader of a partition of an internal topic coordinates what is in it, also in its next epochs. */
  #coordinate(partition: Partition): void {
    const coordinators = this.#coordinatorsOf(partition.topic);
    if (coordinators === null) return;
    if (!partition.isLeader) coordinators.closePartition(partition.index);
    else if (!coordinators.has(partition.index)) void coordinators.open(partition);
  }

  #coordinatorsOf(topic: string): GroupCoordinators | TransactionCoordinators | ShareCoordinators | null {
    if (topic === GROUP_METADATA_TOPIC) return this.#options.groups;
    if (topic === SHARE_GROUP_STATE_TOPIC) return this.#options.shareStates;
    return topic === TRANSACTION_STATE_TOPIC ? this.#options.transactions : null;
  }

  #deleteReplica(partition: Partition): void {
    const { platform, replicas } = this.#options;
    this.#coordinatorsOf(partition.topic)?.closePartition(partition.index);
    replicas.remove(partition);
    const { logStartOffset, logEndOffset, sizeInBytes: bytes } = partition.log;
    platform.logger.info('replica deleted', { topic: partition.topic, partition: partition.index, logStartOffset, logEndOffset, bytes });
    this.#deleteLog(partition.log);
  }

  #deleteLog(log: Log): void {
    const { logs, platform } = this.#options;
    logs.delete(log).catch((error: unknown) => {
      platform.logger.error(`cannot delete the log of ${log.topic}-${log.partition}`, { error: String(error) });
    });
  }

  /**
   * Returns null if the log is in a log directory that failed, or may be. Creating it in another directory would hide its
   * records, and committed offsets with them. Only a partition that was just created cannot have a log anywhere.
   */
  #openLog(topic: TopicImage, index: number, registration: PartitionRegistration, config: LogConfig, isNew: boolean): Log | null {
    const { dynamicConfig, logs, moves } = this.#options;
    const found = isNew ? null : logs.find(topic.name, index, topic.id);
    if (found?.state === 'offline' && !this.#mayBeginEmpty(topic, index, registration)) {
      this.#logOffline(topic, index, found.error);
      return null;
    }
    if (found?.state !== 'online') {
      const preferred = moves.takePreferred(topic.name, index);
      const assigned = this.#assignedDirectory(registration);
      const directory =
        logs.directories.find(({ directoryId }) => directoryId === assigned) ?? logs.directories.find(({ path }) => path === preferred);
      const avoid = dynamicConfig.cordonedDirectories(logs.directories.map(({ path }) => path));
      return logs.create({ topic: topic.name, partition: index, topicId: topic.id, config, avoid, ...(directory && { directory }) });
    }
    found.log.updateConfig(config);
    return found.log;
  }

  /**
   * Whether a replica may begin with an empty log although a directory could not be read: the controller does not place it there, and nobody
   * counts on its records. Otherwise no reassignment to this broker would end until its disk is repaired.
   */
  #mayBeginEmpty(topic: TopicImage, index: number, registration: PartitionRegistration): boolean {
    const { logs, nodeId } = this.#options;
    const { leader, isr, eligibleLeaderReplicas } = registration;
    if (leader < 0 || isr.includes(nodeId) || eligibleLeaderReplicas.includes(nodeId) || logs.get(topic.name, index) !== undefined)
      return false;
    const assigned = this.#assignedDirectory(registration);
    return (
      assigned === DirectoryId.UNASSIGNED || logs.directories.some(({ directoryId, error }) => directoryId === assigned && error === null)
    );
  }

  /** The ID of the log directory that the controller knows for this node's replica. */
  #assignedDirectory(registration: PartitionRegistration | undefined): string | undefined {
    return registration?.directories[registration.replicas.indexOf(this.#options.nodeId)];
  }

  #logOffline(topic: TopicImage, index: number, error: StorageError): void {
    this.#failed.set(`${topic.name}-${index}`, { topicId: topic.id, index });
    this.#options.platform.logger.error(`${topic.name}-${index} is offline: its log cannot be opened`, { error: error.message });
  }

  #setAside(log: Log): void {
    const { logs, platform } = this.#options;
    const name = `${log.topic}-${log.partition}`;
    try {
      const path = logs.setAsideAsStray(log);
      if (log.topicId === '' && log.recoveryPoint > 0) {
        const remedy = "If no other replica has its records, write the ID from 'millrace topics --describe' into that file, and restart";
        platform.logger.error(`${name} has no topic ID in its partition.metadata; moved to ${path}. ${remedy}`);
        return;
      }
      platform.logger.warn(`${name} (topic ID ${log.topicId}) is not assigned to this node; moved to ${path}`);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      platform.logger.error(`${name} (topic ID ${log.topicId}) is not assigned to this node and cannot be moved`, { error: error.message });
    }
  }

  #configureChanged(image: MetadataImage, resources: MetadataUpdate['changes']['configs']): void {
    for (const resource of resources) {
      const topic = resource.type === ConfigResourceType.TOPIC ? image.topicByName(resource.name) : undefined;
      if (topic !== undefined) this.#configure(image, topic);
    }
  }

  #configure(image: MetadataImage, topic: TopicImage): void {
    const { dynamicConfig, replicas } = this.#options;
    const config = dynamicConfig.ofTopic(image, topic.name);
    for (const partition of replicas.partitions.ofTopic(topic.id)) {
      partition.log.updateConfig(config);
      this.#throttle(image, partition);
    }
  }
}

function hasZstd({ values }: Pick<ConfigResource, 'values'>): boolean {
  return values.get('compression.type')?.trim().toLowerCase() === 'zstd';
}
