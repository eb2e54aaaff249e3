/** Settings that turn the first ordinary event into an outage: the failure of one node, or the first consumer group. */
import { type AdvisedGoal, type ClusterFacts, isUp, machineOf, replicationOf, valueOf } from './cluster-facts.js';
import { counted, type Finding, named, type Remedy, remedy } from './finding.js';
import { activeQuorum } from './node-checks.js';
import { type Outage, type Replication, riskOfFactor, riskSentence, stopsWritesWhileCopied } from './spare-replicas.js';
import { majorityOf } from './stop-check.js';

const MAX_LOWERED = 3;

const internalTopics = [
  { topic: '__consumer_offsets', setting: 'offsets.topic.replication.factor', use: 'consumer groups' },
  { topic: '__transaction_state', setting: 'transaction.state.log.replication.factor', use: 'transactions' },
  { topic: '__share_group_state', setting: 'share.coordinator.state.topic.replication.factor', use: 'share groups' },
];

export function uncreatableTopics({ brokers, partitions }: ClusterFacts, earlier: readonly Finding[]): Finding[] {
  const factorOf = (setting: string): number => Math.max(...brokers.map(({ configs }) => Number(valueOf(configs, setting))));
  const blocked = internalTopics.filter(
    ({ topic, setting }) => factorOf(setting) > brokers.length && !partitions.some((one) => one.topic === topic),
  );
  // An earlier finding can name a node that is not listed: it has never registered, or is fenced before Kafka 4.0. It could be all that is missing.
  const isComplete = earlier.every(({ nodeIds = [] }) => nodeIds.every((id) => brokers.some(({ nodeId }) => nodeId === id)));
  if (blocked.length === 0 || !isComplete) return [];
  const settings = blocked.map(({ setting }) => `${setting}=${brokers.length}`);
  return [
    {
      check: 'internal-topics',
      severity: 'warning',
      title: `${named(blocked.map(({ topic }) => topic))} cannot be created`,
      detail: `the replication factor is above the ${counted(brokers.length, 'broker')} of the cluster, so ${named(blocked.map(({ use }) => use))} cannot start`,
      advice: `If a broker is missing, read its log. Otherwise add brokers, or set ${named(settings)} in the properties of each broker, and restart it.`,
    },
  ];
}

type PartitionAtRisk = Replication & { readonly topic: string };

export function topicsWithoutSpare(facts: ClusterFacts): Finding[] {
  const atRisk = facts.partitions.flatMap((partition) => {
    const replication = replicationOf(facts, partition);
    const outage = partition.reassignment === undefined ? riskOfFactor(replication, facts.machines.length) : null;
    return outage === null ? [] : [{ topic: partition.topic, outage, ...replication }];
  });
  return (['offline', 'unwritable'] satisfies Outage[]).flatMap((outage): Finding[] => {
    const partitions = atRisk.filter((one) => one.outage === outage);
    if (partitions.length === 0) return [];
    const topics = topicsOf(partitions);
    return [
      {
        check: 'fault-tolerance',
        severity: 'warning',
        title: `${counted(topics.length, 'topic')} cannot lose a broker`,
        detail: `${named(topics)}: ${riskSentence(outage)}`,
        ...adviceToRaise(facts, partitions),
        topics,
      },
    ];
  });
}

/** Each topic gets a command, or the reason why it has none. */
function adviceToRaise(facts: ClusterFacts, partitions: readonly PartitionAtRisk[]): Pick<Finding, 'advice' | 'remedy' | 'lastResort'> {
  const cordoned = cordonedMachines(facts);
  const goalOf = (minimum: number): Extract<AdvisedGoal, { type: 'replication-factor' }> => ({
    type: 'replication-factor',
    topics: topicsOf(partitions.filter((one) => one.minInSyncReplicas === minimum)),
    replicationFactor: minimum + 1,
  });
  const lacksBroker = partitions.filter((one) => one.minInSyncReplicas >= facts.machines.length);
  const minimums = new Set(partitions.map(({ minInSyncReplicas }) => minInSyncReplicas));
  const goals = [...minimums].filter((minimum) => minimum < facts.machines.length).map(goalOf);
  const reachable = goals.filter((goal) => facts.canReach(goal));
  const blocked = goals.filter((goal) => !reachable.includes(goal));
  const needsCordoned = blocked.filter(({ replicationFactor }) => replicationFactor > facts.machines.length - cordoned.length);
  const waiting = blocked.filter((goal) => !needsCordoned.includes(goal));
  const sentence = (topics: readonly string[], text: string): string => (topics.length === 0 ? '' : ` For ${named(topics)}, ${text}`);
  const advice =
    'Raise the replication factor above min.insync.replicas, also in your file for millrace apply, which would lower it again.' +
    sentence(topicsOf(lacksBroker), 'add a broker first.') +
    sentence(
      needsCordoned.flatMap(({ topics }) => topics),
      `that needs broker ${cordoned.join(' or ')}, which is cordoned.`,
    ) +
    sentence(
      waiting.flatMap(({ topics }) => topics),
      'no replica can be added now: that needs running brokers with free disk space.',
    );
  const lastResort = lowerMinimum(lacksBroker);
  if (reachable.length > 0) {
    const pause = partitions.some(stopsWritesWhileCopied)
      ? ' (on Apache Kafka, a partition refuses writes with acks=all while it is copied)'
      : '';
    // The flag takes regular expressions.
    const commands = reachable.map(({ topics, replicationFactor }) => [
      'topics',
      '--alter',
      `--topic=${topics.join().replaceAll('.', '[.]')}`,
      '--replication-factor',
      replicationFactor,
    ]);
    return {
      advice,
      lastResort,
      remedy: remedy(`To raise it${reachable.length === minimums.size ? '' : ' for the others'}${pause}:`, ...commands),
    };
  }
  if (needsCordoned.length === 0 || !facts.brokers.every(isUp)) return { advice, lastResort };
  const introduction = 'If the broker is to stay, let it take replicas, and run doctor again:';
  return { advice, lastResort, remedy: remedy(introduction, ['cluster', 'balance', '--id', cordoned[0]!]) };
}

/** It cannot help a topic with one replica. */
function lowerMinimum(partitions: readonly PartitionAtRisk[]): Remedy | undefined {
  const minimums = new Map(partitions.filter((one) => one.replicationFactor > 1).map((one) => [one.topic, one.replicationFactor - 1]));
  if (minimums.size === 0) return undefined;
  const commands = Array.from(minimums, ([topic, minimum]) => [
    'configs',
    '--alter',
    `--topic=${topic}`,
    '--add-config',
    `min.insync.replicas=${minimum}`,
  ]);
  const introduction = `Or lower min.insync.replicas, so that fewer disks have each acknowledged record${commands.length > MAX_LOWERED ? ', as in' : ''}:`;
  return remedy(introduction, ...commands.slice(0, MAX_LOWERED));
}

function cordonedMachines(facts: ClusterFacts): number[] {
  const closed = facts.brokers.filter(
    ({ directories }) => directories.length > 0 && directories.every(({ isCordoned }) => isCordoned === true),
  );
  return [...new Set(closed.map(({ nodeId }) => machineOf(facts, nodeId)))];
}

function topicsOf(partitions: readonly PartitionAtRisk[]): string[] {
  return [...new Set(partitions.map(({ topic }) => topic))];
}

export function quorumWithoutSpare(facts: ClusterFacts): Finding[] {
  const voters = activeQuorum(facts)?.voters ?? [];
  if (voters.length !== majorityOf(voters) || facts.machines.length < 2) return [];
  return [
    {
      check: 'fault-tolerance',
      severity: 'warning',
      title: 'The quorum cannot lose a controller',
      detail: `if node ${voters.map(({ replicaId }) => replicaId).join(' or ')} fails, no partition gets a new leader`,
      advice: 'Run three controllers. In a dynamic quorum, a new one votes only after you run metadata-quorum add-controller on it.',
    },
  ];
}
