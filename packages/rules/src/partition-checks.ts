/** Partitions that are offline, lack replicas, have several on one machine, or are blocked by a transaction. */
import { candidatesOf, type ClusterFacts, isOnFailedDisk, isUp, machineOf, type PartitionFacts, replicationOf } from './cluster-facts.js';
import { counted, type Finding, named, remedy } from './finding.js';
import { outageWith } from './spare-replicas.js';

const uncleanElection = ['leader-election', '--election-type', 'unclean', '--all-topic-partitions'];
const ELECT_ANY = 'As a last resort, elect a running replica. It may have lagged or lost files, which loses acknowledged records:';
const ELECT_IN_SYNC =
  'As a last resort, elect a running replica. Each partition has one that was in sync, which lacks acknowledged records only if it has lost power or files:';

export function unhealthyPartitions(facts: ClusterFacts, earlier: readonly Finding[]): Finding[] {
  const offline: PartitionFacts[] = [];
  const unwritable: PartitionFacts[] = [];
  const lagging: PartitionFacts[] = [];
  // A replica that a reassignment adds is expected to lag.
  const missingOf = ({ replicas, inSyncReplicas, reassignment }: PartitionFacts): number[] =>
    replicas.filter((id) => !inSyncReplicas.includes(id) && reassignment?.addingReplicas.includes(id) !== true);
  for (const partition of facts.partitions) {
    if (partition.leader === null) offline.push(partition);
    else if (outageWith(partition.inSyncReplicas.length, replicationOf(facts, partition)) !== null) unwritable.push(partition);
    else if (missingOf(partition).length > 0) lagging.push(partition);
  }
  const brokers = (ids: readonly number[]): string =>
    named([...new Set([...new Set(ids)].map((id) => machineOf(facts, id)))].toSorted((a, b) => a - b));
  // If another finding names the broker, it has the advice. A guess here would contradict it.
  const catchUp = (partitions: PartitionFacts[]): string => {
    const ids = partitions.flatMap(({ replicas, inSyncReplicas }) => replicas.filter((id) => !inSyncReplicas.includes(id)));
    const next = earlier.length > 0 ? 'Fix the findings above.' : 'If it does not catch up, check its disk and network, and read its log.';
    return `The replicas on broker ${brokers(ids)} are not in sync. ${next}`;
  };
  const hasNoSpare = (one: PartitionFacts): boolean => outageWith(one.inSyncReplicas.length - 1, replicationOf(facts, one)) !== null;
  const risk = lagging.some(hasNoSpare) ? 'If one more broker fails, writes stop. ' : '';
  const running = new Set(facts.brokers.filter(isUp).map(({ nodeId }) => nodeId));
  const isOnline = (one: PartitionFacts, id: number): boolean =>
    running.has(id) && !one.offlineReplicas.includes(id) && !isOnFailedDisk(facts, one, id);
  const awaited = brokers(offline.flatMap((one) => one.replicas.filter((id) => !isOnline(one, id))));
  const wait = awaited === '' ? 'Wait for the election.' : `Bring back broker ${awaited} with the data of all its disks.`;
  const canElect = offline.some((one) => one.replicas.some((id) => isOnline(one, id)));
  const wereInSync = offline.every((one) => candidatesOf(one).some((id) => isOnline(one, id)));
  return [
    ...about(offline, 'without a leader', {
      check: 'offline-partitions',
      severity: 'error',
      advice: canElect ? wait : `${wait} No running broker has a copy.`,
      lastResort: canElect ? remedy(wereInSync ? ELECT_IN_SYNC : ELECT_ANY, uncleanElection) : undefined,
      remedy: remedy('To list them:', ['topics', '--describe', '--unavailable-partitions']),
    }),
    ...about(unwritable, 'below min.insync.replicas', {
      check: 'min-insync-replicas',
      severity: 'error',
      advice: `Writes with acks=all fail. ${catchUp(unwritable)}`,
      remedy: remedy('To list them:', ['topics', '--describe', '--under-min-isr-partitions']),
    }),
    ...about(lagging, 'under-replicated', {
      check: 'under-replicated',
      severity: 'warning',
      advice: `${risk}${catchUp(lagging)}`,
      remedy: remedy('To list them:', ['topics', '--describe', '--under-replicated-partitions']),
    }),
  ];
}

/** Separate nodes with one host name count only if another host is free: they may be behind a load balancer, or a cluster on a laptop. */
export function replicasOnOneMachine(facts: ClusterFacts): Finding[] {
  const { machines, partitions } = facts;
  const byBroker = new Map(machines.flatMap((machine) => machine.brokerIds.map((id) => [id, machine] as const)));
  const hosts = new Set(machines.map(({ host }) => host)).size;
  const spread = (replicas: readonly number[], key: 'id' | 'host'): number =>
    new Set(replicas.map((id) => byBroker.get(id)?.[key] ?? id)).size;
  const crowded = partitions.filter(
    ({ replicas, reassignment }) =>
      reassignment === undefined &&
      (spread(replicas, 'id') < replicas.length || spread(replicas, 'host') < Math.min(replicas.length, hosts)),
  );
  if (crowded.length === 0) return [];
  const lacksMachines = crowded.some(({ replicas }) => replicas.length > machines.length);
  return about(crowded, 'with several replicas on one machine', {
    check: 'placement',
    severity: 'warning',
    advice: `Those copies fail together. ${lacksMachines ? 'Add a machine, and then balance' : 'Balance'} the cluster.`,
    remedy: !lacksMachines && facts.canReach({ type: 'balance' }) ? remedy('To do that:', ['cluster', 'balance']) : undefined,
  });
}

export function blockedPartitions({ hangingTransactions: hanging }: ClusterFacts): Finding[] {
  if (hanging.length === 0) return [];
  const commands = hanging.map(({ topic, partition, startOffset }) => {
    return ['transactions', 'abort', '--topic', topic, '--partition', partition, '--start-offset', startOffset];
  });
  return [
    {
      check: 'transactions',
      severity: 'error',
      title: counted(hanging.length, 'hanging transaction'),
      detail: `consumers with read_committed cannot advance in ${named(hanging.map(({ topic, partition }) => `${topic}-${partition}`))}`,
      advice: 'No coordinator knows them, provided that this user may describe all transactional IDs.',
      remedy: { introduction: 'Aborting discards their records:', commands },
      topics: [...new Set(hanging.map(({ topic }) => topic))],
    },
  ];
}

function about(partitions: readonly PartitionFacts[], state: string, rest: Omit<Finding, 'title' | 'detail'>): Finding[] {
  if (partitions.length === 0) return [];
  const topics = [...new Set(partitions.map(({ topic }) => topic))];
  return [{ ...rest, title: `${counted(partitions.length, 'partition')} ${state}`, detail: `in ${named(topics)}`, topics }];
}
