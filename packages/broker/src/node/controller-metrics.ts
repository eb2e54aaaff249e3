/** Kafka's metrics of a controller: the state of the cluster, elections of leaders that were not in sync, and the brokers. */
import { RECOVERING, type BrokerRegistration, type MetadataUpdate } from '@millrace/metadata';
import type { Meter, Metrics } from '@millrace/platform';
import type { ActiveController } from '../metadata/active-controller.js';
import type { NodeServices } from '../apis/services.js';
import { idleShare } from '../metrics/idle-time.js';
import { count, sum } from '../metrics/sums.js';

const CONTROLLER = 'kafka.controller:type=KafkaController,name=';
const STATISTICS = 'kafka.controller:type=ControllerStats,name=';
/** Kafka's numbers of the states of a broker. */
const registration = { fenced: 10, shuttingDown: 20, active: 30 } as const;

export class ControllerMetrics {
  readonly #metrics: Metrics;
  readonly #node: NodeServices;
  readonly #controller: ActiveController;
  readonly #unclean: Meter;
  readonly #eligible: Meter;
  readonly #brokers = new Set<number>();

  constructor(node: NodeServices, controller: ActiveController) {
    const { metrics } = node.platform;
    this.#metrics = metrics;
    this.#node = node;
    this.#controller = controller;
    this.#unclean = metrics.meter(`${STATISTICS}UncleanLeaderElectionsPerSec`, 'elections');
    this.#eligible = metrics.meter(`${STATISTICS}ElectionFromEligibleLeaderReplicasPerSec`, 'elections');
    const { quorum } = node;
    const topics = () => node.image.topics.byId.values();
    const gauges: Readonly<Record<string, () => number>> = {
      ActiveControllerCount: () => (quorum.leaderId === node.nodeId ? 1 : 0),
      ActiveBrokerCount: () => count(node.image.brokers.values(), (broker) => !broker.fenced),
      FencedBrokerCount: () => count(node.image.brokers.values(), (broker) => broker.fenced),
      ControlledShutdownBrokerCount: () => count(node.image.brokers.values(), (broker) => !broker.fenced && broker.inControlledShutdown),
      GlobalTopicCount: () => node.image.topics.byId.size,
      GlobalPartitionCount: () => sum(topics(), (topic) => topic.partitions.length),
      OfflinePartitionsCount: () => sum(topics(), (topic) => count(topic.partitions, (partition) => partition.leader < 0)),
      PreferredReplicaImbalanceCount: () =>
        sum(topics(), (topic) => count(topic.partitions, ({ leader, replicas }) => leader !== replicas[0])),
      LastAppliedRecordOffset: () => node.image.offset,
      LastCommittedRecordOffset: () => quorum.highWatermark - 1,
      LastAppliedRecordTimestamp: () => quorum.copy.replay.lastRecordMs,
      LastAppliedRecordLagMs: () => quorum.copy.lagMs,
      NewActiveControllersCount: () => quorum.metrics.elections,
      EventQueueOperationsStartedCount: () => controller.decisions,
      IgnoredStaticVoters: () => Number(quorum.ignoresStaticVoters),
    };
    for (const [name, read] of Object.entries(gauges)) metrics.gauge(`${CONTROLLER}${name}`, read);
    metrics.gauge('kafka.controller:type=ControllerEventManager,name=AvgIdleRatio', idleShare(node.platform));
    this.#followBrokers();
  }

  update({ changes }: MetadataUpdate): void {
    this.#followBrokers();
    for (const { before, after } of changes.topics.changed) {
      for (const [index, { leader, leaderRecoveryState }] of after.partitions.entries()) {
        const old = before.partitions[index];
        if (old === undefined || leader < 0 || leader === old.leader || old.isr.includes(leader)) continue;
        // A reassignment, or an update with several changes, can make a replica in sync and the leader at once. That election is clean.
        if (leaderRecoveryState === RECOVERING) this.#unclean.mark();
        else if (old.eligibleLeaderReplicas.includes(leader)) this.#eligible.mark();
      }
    }
  }

  #followBrokers(): void {
    const { brokers } = this.#node.image;
    for (const id of brokers.keys()) {
      if (this.#brokers.has(id)) continue;
      this.#brokers.add(id);
      this.#metrics.gauge(`${CONTROLLER}BrokerRegistrationState,broker=${id}`, () => registrationState(this.#node.image.brokers.get(id)));
      // Only the active controller gets heartbeats.
      this.#metrics.gauge(`${CONTROLLER}TimeSinceLastHeartbeatReceivedMs,broker=${id}`, () => this.#controller.msSinceHeartbeat(id));
    }
    for (const id of this.#brokers) {
      if (brokers.has(id)) continue;
      this.#brokers.delete(id);
      for (const name of ['BrokerRegistrationState', 'TimeSinceLastHeartbeatReceivedMs'])
        this.#metrics.remove(`${CONTROLLER}${name},broker=${id}`);
    }
  }
}

function registrationState(broker: BrokerRegistration | undefined): number {
  if (broker === undefined || broker.fenced) return registration.fenced;
  return broker.inControlledShutdown ? registration.shuttingDown : registration.active;
}
