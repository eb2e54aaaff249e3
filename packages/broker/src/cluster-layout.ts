/** The settings of the nodes of a cluster on one machine: `startCluster` runs them in one process, `millrace cluster` in one each. */
import { addressText } from '@millrace/text/address';

export interface ClusterMember {
  readonly id: number;
  readonly host: string;
  /** Null for a node that is only a controller. */
  readonly brokerPort: number | null;
  /** Null for a node that is only a broker. */
  readonly controllerPort: number | null;
  readonly rack?: string | undefined;
}

/** How many replicas a record has if the cluster is large enough, as in Apache Kafka's defaults for internal topics. */
const REPLICATION_FACTOR = 3;

/** Settings of one member by their Kafka names, without its directories. All members must get the same list, in the same order. */
export function memberProperties(member: ClusterMember, members: readonly ClusterMember[]): Record<string, string> {
  const { id, host, brokerPort, controllerPort, rack } = member;
  const brokers = members.filter((one) => one.brokerPort !== null).length;
  const replicas = String(Math.min(REPLICATION_FACTOR, brokers));
  const minInSync = String(brokers >= REPLICATION_FACTOR ? 2 : 1);
  const listeners = [
    ...(brokerPort === null ? [] : [`PLAINTEXT://${addressText({ host, port: brokerPort })}`]),
    ...(controllerPort === null ? [] : [`CONTROLLER://${addressText({ host, port: controllerPort })}`]),
  ];
  return {
    'process.roles': [...(brokerPort === null ? [] : ['broker']), ...(controllerPort === null ? [] : ['controller'])].join(','),
    'node.id': String(id),
    listeners: listeners.join(','),
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': members
      .flatMap(({ id, host, controllerPort: port }) => (port === null ? [] : [`${id}@${addressText({ host, port })}`]))
      .join(','),
    ...(rack !== undefined && { 'broker.rack': rack }),
    'default.replication.factor': replicas,
    'min.insync.replicas': minInSync,
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': minInSync,
    'share.coordinator.state.topic.replication.factor': replicas,
    'share.coordinator.state.topic.min.isr': minInSync,
    'group.initial.rebalance.delay.ms': '0',
    ...quickFailover,
  };
}

/** On one machine no network delays a heartbeat, so a dead node is noticed sooner than with Kafka's defaults (9 s). */
const quickFailover: Readonly<Record<string, string>> = {
  'broker.heartbeat.interval.ms': '150',
  'broker.session.timeout.ms': '1000',
  'controller.quorum.election.timeout.ms': '150',
  'controller.quorum.election.backoff.max.ms': '100',
  'controller.quorum.fetch.timeout.ms': '600',
};
