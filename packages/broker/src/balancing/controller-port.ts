/** The cluster as the balancer sees and changes it: the decisions of the active controller, and the log directories of the brokers. */
import {
  type BrokerReport,
  canRevert,
  type ClusterPort,
  type ClusterState,
  clusterState,
  type PartitionReport,
  type Reassignment,
  type Refusal,
  type SettingChanges,
} from '@millrace/balancer/internal';
import type { BrokerConfig } from '@millrace/config';
import { type Controller, type Decision, isActive } from '@millrace/controller';
import {
  type BrokerRegistration,
  ConfigResourceType,
  machinesByBroker,
  type MetadataImage,
  NO_LEADER,
  type TopicImage,
} from '@millrace/metadata';
import { byTopic, type TopicPartition } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { ErrorCode, errorName, KafkaError } from '@millrace/protocol/internal';
import { alterReplicaLogDirsApi } from '@millrace/protocol/messages/alter-replica-log-dirs';
import { describeLogDirsApi } from '@millrace/protocol/messages/describe-log-dirs';
import type { ActiveController } from '../metadata/active-controller.js';
import type { BrokerPeers } from '../metadata/broker-peers.js';
import { endpointOf } from '../metadata/endpoints.js';

export interface BalancingParts {
  readonly platform: Platform;
  readonly active: ActiveController;
  readonly peers: BrokerPeers;
  /** With the current dynamic settings. */
  readonly config: () => BrokerConfig;
}

const PREFERRED_ELECTION = 0;
const configOperations = { SET: 0, DELETE: 1 } as const;

export class ControllerPort implements ClusterPort {
  readonly #parts: BalancingParts;
  readonly #signal: AbortSignal;

  /** @param signal ends the term. This node may be elected again, and the balancer of the earlier term must then change nothing. */
  constructor(parts: BalancingParts, signal: AbortSignal) {
    this.#parts = parts;
    this.#signal = signal;
  }

  async read(): Promise<ClusterState> {
    const earlier = await this.#image();
    const registered = [...earlier.brokers.values()].sort((a, b) => a.id - b.id);
    const brokers = await Promise.all(registered.map((broker) => this.#report(broker, isActive(earlier, broker.id))));
    // The brokers may have taken seconds, and the in-sync replicas must be current.
    const image = await this.#image();
    const settingsOf = (type: number): Map<string, ReadonlyMap<string, string>> =>
      new Map([...image.configs.values()].filter((resource) => resource.type === type).map(({ name, values }) => [name, values]));
    return this.#parts.platform.timers.runStepped(
      clusterState({
        brokers,
        machines: [...new Set(machinesByBroker(registered).values())],
        partitions: this.#partitions(image),
        topicSettings: settingsOf(ConfigResourceType.TOPIC),
        brokerSettings: settingsOf(ConfigResourceType.BROKER),
      }),
    );
  }

  async reassign(reassignments: readonly Reassignment[], allowReplicationFactorChange: boolean): Promise<Refusal[]> {
    const refusals: Refusal[] = [];
    const { responses } = await this.#decide((controller) => {
      // A decision that waits for a handover is made again.
      refusals.length = 0;
      const allowed = reassignments.filter((reassignment) => {
        const error = this.#objection(controller.image, reassignment);
        if (error !== null) refusals.push({ ...reassignment, error });
        return error === null;
      });
      const topics = Array.from(byTopic(allowed), ([name, ofTopic]) => ({
        name,
        partitions: ofTopic.map(({ partition, replicas }) => ({ partitionIndex: partition, replicas: replicas && [...replicas] })),
      }));
      return controller.alterPartitionReassignments({ timeoutMs: 0, allowReplicationFactorChange, topics });
    });
    const refused = responses.flatMap(({ name, partitions }) => partitions.flatMap((one) => refusalOf(name, one.partitionIndex, one)));
    return [...refusals, ...refused];
  }

  async moveDirectories(moves: Parameters<ClusterPort['moveDirectories']>[0]): Promise<Refusal[]> {
    this.#signal.throwIfAborted();
    const responses = await Promise.all(
      Array.from(new Set(moves.map(({ brokerId }) => brokerId)), (id) => {
        const own = moves.filter(({ brokerId }) => brokerId === id);
        const dirs = Array.from(new Set(own.map(({ path }) => path)), (path) => ({
          path,
          topics: indexesByTopic(own.filter((move) => move.path === path)).map(({ topic, partitions }) => ({ name: topic, partitions })),
        }));
        return this.#parts.peers.send(id, alterReplicaLogDirsApi, { dirs });
      }),
    );
    return responses
      .flatMap(({ results }) => results)
      .flatMap(({ topicName, partitions }) => partitions.flatMap((one) => refusalOf(topicName, one.partitionIndex, one)));
  }

  async electPreferredLeaders(partitions: readonly TopicPartition[]): Promise<Refusal[]> {
    const request = { electionType: PREFERRED_ELECTION, topicPartitions: indexesByTopic(partitions), timeoutMs: 0 };
    const { replicaElectionResults } = await this.#decide((controller) => controller.electLeaders(request));
    return replicaElectionResults.flatMap(({ topic, partitionResult }) =>
      partitionResult.flatMap((one) => refusalOf(topic, one.partitionId, one)),
    );
  }

  async alterConfigs(changed: readonly SettingChanges[]): Promise<KafkaError[]> {
    const resources = changed.map(({ type, name: resourceName, changes }) => ({
      resourceType: type === 'topic' ? ConfigResourceType.TOPIC : ConfigResourceType.BROKER,
      resourceName,
      configs: changes.map(({ name, value }) => ({
        name,
        value,
        configOperation: value === null ? configOperations.DELETE : configOperations.SET,
      })),
    }));
    const { responses } = await this.#decide((controller) => controller.incrementalAlterConfigs({ resources, validateOnly: false }));
    return responses.flatMap(({ errorCode, errorMessage }) =>
      errorCode === ErrorCode.NONE ? [] : [new KafkaError(errorCode, errorMessage ?? undefined)],
    );
  }

  /** The partition may have changed since the balancer has read it. This check and the change are one decision. */
  #objection(image: MetadataImage, { topic: name, partition, replicas }: Reassignment): KafkaError | null {
    const topic = image.topicByName(name);
    if (topic?.partitions[partition] === undefined) return null;
    const current = this.#partition(image, topic, partition);
    if (current.addingReplicas.length + current.removingReplicas.length === 0 || (replicas === null && canRevert(current))) return null;
    const reason = replicas === null ? 'needs its added replicas for min.insync.replicas' : 'is being moved by somebody else';
    return new KafkaError(ErrorCode.INVALID_REPLICA_ASSIGNMENT, `${name}-${partition} ${reason}`);
  }

  async #report(broker: BrokerRegistration, isServing: boolean): Promise<BrokerReport> {
    const { id, rack } = broker;
    const listenerName = this.#parts.config().interBrokerListenerName;
    const endpoint = endpointOf(broker, listenerName);
    const report = { id, rack, host: endpoint?.host ?? '', isFenced: !isServing, failure: null, directories: [] };
    if (!isServing) return report;
    if (endpoint === undefined)
      return { ...report, failure: `it has no listener ${listenerName}. Set inter.broker.listener.name on the controllers too` };
    try {
      const { errorCode, results } = await this.#parts.peers.send(id, describeLogDirsApi, { topics: null });
      if (errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
        return { ...report, failure: 'the user of this controller needs Describe and Alter on the cluster' };
      const directories = results
        .filter((directory) => directory.errorCode === ErrorCode.NONE)
        .map(({ logDir: path, totalBytes, usableBytes, isCordoned, topics }) => ({
          path,
          totalBytes,
          usableBytes,
          isCordoned,
          replicas: topics.flatMap(({ name: topic, partitions }) =>
            partitions.map((one) => ({ topic, partition: one.partitionIndex, sizeInBytes: one.partitionSize, isFuture: one.isFutureKey })),
          ),
        }));
      return { ...report, directories };
    } catch (error) {
      return { ...report, failure: (error as Error).message };
    }
  }

  *#partitions(image: MetadataImage): Generator<PartitionReport, void, void> {
    for (const topic of [...image.topics.byId.values()].sort((a, b) => (a.name < b.name ? -1 : 1)))
      for (const index of topic.partitions.keys()) yield this.#partition(image, topic, index);
  }

  #partition(image: MetadataImage, { name: topic, partitions }: TopicImage, partition: number): PartitionReport {
    const { replicas, isr: inSyncReplicas, leader, addingReplicas, removingReplicas } = partitions[partition]!;
    const own = image.configValues(ConfigResourceType.TOPIC, topic).get('min.insync.replicas');
    return {
      topic,
      partition,
      replicas,
      inSyncReplicas,
      leader: leader === NO_LEADER ? null : leader,
      minInSyncReplicas: own === undefined ? this.#parts.config().int('min.insync.replicas') : Number(own),
      addingReplicas,
      removingReplicas,
    };
  }

  #image(): Promise<MetadataImage> {
    return this.#decide(({ image }) => ({ records: [], events: [], response: image }));
  }

  async #decide<R>(decide: (controller: Controller) => Decision<R>): Promise<R> {
    this.#signal.throwIfAborted();
    return this.#parts.active.decidePlanned(decide);
  }
}

function indexesByTopic(partitions: readonly TopicPartition[]): { topic: string; partitions: number[] }[] {
  return Array.from(byTopic(partitions), ([topic, ofTopic]) => ({ topic, partitions: ofTopic.map(({ partition }) => partition) }));
}

function refusalOf(topic: string, partition: number, result: { errorCode: number; errorMessage?: string | null | undefined }): Refusal[] {
  const { errorCode, errorMessage } = result;
  if (errorCode === ErrorCode.NONE) return [];
  return [{ topic, partition, error: new KafkaError(errorCode, `${topic}-${partition}: ${errorMessage ?? errorName(errorCode)}`) }];
}
