/** Dead brokers, the quorum, disks and damaged logs. */
import { formatOffsetRange, reportedDamage, reportedUnwritable } from '@millrace/config/internal';
import { addressText } from '@millrace/text/internal/address';
import { type ClusterFacts, isOnFailedDisk, isUp, machineOf } from './cluster-facts.js';
import { counted, type Finding, named } from './finding.js';

/** An idle voter fetches twice a second. */
const MAX_VOTER_DELAY_MS = 10_000;
const WARNING_DISK_SHARE = 0.85;
/** Twice the reserve of a broker: once a disk is full, producers can write again only above this. */
const FULL_DISK_BYTES = 128 * 1024 * 1024;
const FULL_DISK_SHARE = 1 / 8;

export function deadBrokers(facts: ClusterFacts): Finding[] {
  const brokers = new Map(facts.brokers.map((broker) => [broker.nodeId, broker]));
  // Before Kafka 4.0, and after it was unregistered, a dead broker appears only among the replicas.
  const replicas = facts.partitions.flatMap((partition) => partition.replicas);
  const dead = [...new Set([...brokers.keys(), ...replicas])].filter((id) => !brokers.has(id) || !isUp(brokers.get(id)!));
  return [...new Set(dead.map((id) => machineOf(facts, id)))].map((id): Finding => {
    const nodeIds = dead.filter((one) => machineOf(facts, one) === id);
    const broker = brokers.get(nodeIds[0]!);
    const count = replicas.filter((one) => nodeIds.includes(one)).length;
    const state = broker?.isFenced
      ? 'fenced: the controller gets no heartbeats from it'
      : broker
        ? `no response: ${broker.failure}`
        : 'not running';
    const finding = {
      check: 'nodes',
      // Clients still try a broker that is not fenced.
      severity: count > 0 || broker?.isFenced === false ? 'error' : 'warning',
      title: nodeIds.join() === String(id) ? `Broker ${id}` : `Broker ${id}, process ${named(nodeIds)}`,
      detail: `${state.replace(/\.$/, '')}. It has ${counted(count, 'replica')}`,
      nodeIds,
    } as const;
    if (facts.brokers.some((other) => isUp(other) && machineOf(facts, other.nodeId) === id))
      return {
        ...finding,
        advice: 'Its supervisor restarts it. If it stays down, read the log of the node. To watch it:',
        commands: [['cluster', 'list-endpoints', '--include-fenced-brokers']],
      };
    const isNeeded = facts.partitions.some((one) => one.leader === null && one.replicas.some((replica) => nodeIds.includes(replica)));
    const risk = isNeeded ? ' (an empty disk loses the records of its offline partitions)' : '';
    const remedy = count === 0 ? 'remove it' : `start a replacement with the same node.id${risk}, or move its replicas to other brokers`;
    return {
      ...finding,
      advice: `Start it${broker ? `, and check that ${addressText(broker)} is reachable` : ''}. If it is gone for good, ${remedy}:`,
      commands: [...(count === 0 ? [] : ['drain']), ...(broker ? ['unregister'] : [])].map((action) => ['cluster', action, '--id', id]),
    };
  });
}

export function quorumProblems({ quorum }: ClusterFacts): Finding[] {
  if (quorum === null) return [];
  const common = { check: 'quorum', commands: [['metadata-quorum', 'describe', '--replication']] } as const;
  if (quorum instanceof Error) {
    const advice = 'Start a majority of the controllers, and check that they reach each other. To confirm:';
    return [{ ...common, severity: 'error', title: 'No active controller', detail: quorum.message, advice }];
  }
  const { voters, observers, leaderId } = quorum;
  // The timestamps are on the clock of the leader.
  const oldestMs = Math.max(0, ...voters.map(({ lastFetchTimestamp }) => lastFetchTimestamp - MAX_VOTER_DELAY_MS));
  const missing = voters.filter(({ replicaId, lastCaughtUpTimestamp }) => replicaId !== leaderId && lastCaughtUpTimestamp < oldestMs);
  const state = `The quorum has ${voters.length - missing.length} of ${voters.length} voters, and needs ${Math.floor(voters.length / 2) + 1}`;
  return missing.map(({ replicaId: id, replicaDirectoryId, lastFetchTimestamp }): Finding => {
    const isSilent = lastFetchTimestamp < oldestMs;
    const isReplaced = isSilent && observers.some((observer) => observer.replicaId === id && observer.lastFetchTimestamp >= oldestMs);
    return {
      ...common,
      severity: isSilent ? 'error' : 'warning',
      title: `Controller ${id}`,
      detail: `node ${id} ${isReplaced ? 'has a new disk and no vote' : isSilent ? 'does not fetch the metadata log' : 'lags behind the metadata log'}. ${state}`,
      advice: `${isSilent ? 'Start it, and stop' : 'Stop'} no other controller until it has caught up:`,
      nodeIds: [id],
      ...(isReplaced && {
        advice: 'Remove its old voter with this command, and then run metadata-quorum add-controller on the node:',
        commands: [['metadata-quorum', 'remove-controller', '--controller-id', id, `--controller-directory-id=${replicaDirectoryId}`]],
      }),
    };
  });
}

export function diskProblems(facts: ClusterFacts): Finding[] {
  const findings = new Map<string, Finding>();
  for (const { nodeId, path, error, totalBytes, usableBytes } of facts.brokers.flatMap(({ directories }) => directories)) {
    const id = machineOf(facts, nodeId);
    const common = { check: 'disks', title: `Broker ${id}`, nodeIds: [nodeId] } as const;
    const describe = ['log-dirs', '--describe', '--broker-list', id];
    const usedShare = 1 - usableBytes / totalBytes;
    const percent = Math.round(100 * usedShare);
    // The processes of a machine share its disks.
    const disk = `${id} ${totalBytes} ${percent}`;
    if (error !== null) {
      const unique = facts.partitions
        .filter(
          (one) => (one.leader === null || one.inSyncReplicas.every((other) => other === nodeId)) && isOnFailedDisk(facts, one, nodeId),
        )
        .map(({ topic, partition }) => `${topic}-${partition}`);
      const advice =
        unique.length === 0
          ? 'Repair or replace the disk, and restart the broker. To confirm:'
          : `It may have the only complete copy of ${named(unique)}, so an empty disk loses records. Repair it or copy its files to the new disk, and restart the broker. To confirm:`;
      findings.set(`${nodeId} ${path}`, {
        ...common,
        severity: 'error',
        detail: `${path}: ${(error.cause instanceof Error ? error.cause : error).message}`,
        advice,
        commands: [describe],
      });
    } else if (totalBytes > 0 && usableBytes >= 0 && usedShare > WARNING_DISK_SHARE && (nodeId === id || !findings.has(disk))) {
      const isFull = usableBytes < Math.min(FULL_DISK_BYTES, totalBytes * FULL_DISK_SHARE);
      const canMove = facts.machines.length > 1;
      findings.set(findings.has(disk) ? `${disk} ${path}` : disk, {
        ...common,
        severity: isFull ? 'error' : 'warning',
        detail: `its disk is ${percent} % full (${path})${isFull ? ', which leaves no room for producers' : ''}`,
        advice: `Enlarge the disk, or find the largest topics and lower their retention${canMove ? ', or move replicas to other disks' : ''}:`,
        commands: [describe, ...(canMove ? [['cluster', 'balance']] : [])],
      });
    }
  }
  return [...findings.values()];
}

/** The broker's own word also covers a quota, and a disk that has room for some writes but not for these. */
export function unwritableReplicas(facts: ClusterFacts): Finding[] {
  return facts.brokers.flatMap(({ nodeId, configs }): Finding[] => {
    const partitions = reportedUnwritable(configs);
    if (partitions.length === 0) return [];
    const id = machineOf(facts, nodeId);
    return [
      {
        check: 'disks',
        severity: 'error',
        title: `Broker ${id}`,
        detail: `its replicas of ${named(partitions)} cannot append, because their disk is full`,
        advice: 'Enlarge the disk or its quota, or find the largest topics and lower their retention.ms:',
        commands: [['log-dirs', '--describe', '--broker-list', id]],
        nodeIds: [nodeId],
      },
    ];
  });
}

export function damagedLogs(facts: ClusterFacts): Finding[] {
  return facts.brokers.flatMap(({ nodeId, configs }) =>
    reportedDamage(configs).map((range): Finding => {
      const common = { check: 'damage', title: `Broker ${machineOf(facts, nodeId)}`, nodeIds: [nodeId], topics: [range.topic] } as const;
      const what = `offsets ${range.firstOffset} to ${range.lastOffset} of ${range.topic}-${range.partition} are damaged`;
      if (!range.isUnrepairable) {
        const advice = 'Check the health of the disk. To watch the repair:';
        return { ...common, severity: 'error', detail: `${what}; the broker is repairing them`, advice, commands: [['log-damage']] };
      }
      return {
        ...common,
        severity: 'error',
        detail: `${what}, and no running replica has them`,
        advice: 'Start the other replicas. If none has these records, give them up for good, so that consumers can continue:',
        commands: [['log-damage', '--skip', formatOffsetRange(range)]],
      };
    }),
  );
}
