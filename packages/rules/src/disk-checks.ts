/** Full and failed disks, and damaged logs. */
import { formatOffsetRange, MAX_LISTED, reportedDamage, reportedUnwritable, STRAY_DIRECTORIES_ENTRY } from '@millrace/config/offset-ranges';
import { type ClusterFacts, isOnFailedDisk, machineOf, valueOf } from './cluster-facts.js';
import { type Finding, named, remedy } from './finding.js';

const WARNING_DISK_SHARE = 0.85;
/** Twice the reserve of a broker: once a disk is full, producers can write again only above this. */
const FULL_DISK_BYTES = 128 * 1024 * 1024;
const FULL_DISK_SHARE = 1 / 8;

/** A full disk is named once: by the broker's own word if it gives one, and otherwise by its free space. */
export function diskProblems(facts: ClusterFacts): Finding[] {
  const unwritable = unwritableReplicas(facts);
  return [
    ...unwritable,
    ...directoryProblems(
      facts,
      unwritable.flatMap(({ nodeIds = [] }) => nodeIds),
    ),
  ];
}

function directoryProblems(facts: ClusterFacts, knownFull: readonly number[]): Finding[] {
  const findings = new Map<string, Finding>();
  const pathsByDisk = new Map<string, string[]>();
  for (const { nodeId, path, error, totalBytes, usableBytes } of facts.brokers.flatMap(({ directories }) => directories)) {
    const id = machineOf(facts, nodeId);
    const common = { check: 'disks', title: `Broker ${id}`, nodeIds: [nodeId] } as const;
    const describe = ['log-dirs', '--describe', '--broker-list', id];
    const usedShare = 1 - usableBytes / totalBytes;
    const percent = Math.round(100 * usedShare);
    // The processes of a machine share its disks, and so can its directories.
    const disk = `${id} ${totalBytes} ${percent}`;
    if (error !== null) {
      const unique = facts.partitions
        .filter(
          (one) => (one.leader === null || one.inSyncReplicas.every((other) => other === nodeId)) && isOnFailedDisk(facts, one, nodeId),
        )
        .map(({ topic, partition }) => `${topic}-${partition}`);
      const advice =
        unique.length === 0
          ? 'Repair or replace the disk, and restart the broker.'
          : `It may have the only complete copy of ${named(unique)}, so an empty disk loses records. Repair it or copy its files to the new disk, and restart the broker.`;
      findings.set(`${nodeId} ${path}`, {
        ...common,
        severity: 'error',
        detail: `its log directory ${path} has failed`,
        error: (error.cause instanceof Error ? error.cause : error).message,
        advice,
        remedy: remedy('To list its directories:', describe),
      });
    } else if (totalBytes > 0 && usableBytes >= 0 && usedShare > WARNING_DISK_SHARE) {
      const isFull = usableBytes < Math.min(FULL_DISK_BYTES, totalBytes * FULL_DISK_SHARE);
      if (isFull && knownFull.includes(nodeId)) continue;
      const paths = [...(pathsByDisk.get(disk) ?? []), ...(nodeId === id || !pathsByDisk.has(disk) ? [path] : [])];
      pathsByDisk.set(disk, paths);
      const canMove = hasDiskWithRoom(facts) && facts.canReach({ type: 'balance' });
      findings.set(disk, {
        ...common,
        nodeIds: findings.get(disk)?.nodeIds ?? common.nodeIds,
        severity: isFull ? 'error' : 'warning',
        detail: `its disk is ${percent} % full (${paths.join(', ')})${isFull ? ', which leaves no room for producers' : ''}`,
        advice: 'Enlarge the disk, or lower the retention of the largest topics.',
        remedy: canMove
          ? remedy('To find them, and to move replicas to other disks:', describe, ['cluster', 'balance'])
          : remedy('To find them:', describe),
      });
    }
  }
  return [...findings.values()];
}

function hasDiskWithRoom({ brokers }: ClusterFacts): boolean {
  return brokers
    .flatMap(({ directories }) => directories)
    .some(
      ({ error, isCordoned, totalBytes, usableBytes }) =>
        error === null && isCordoned !== true && 1 - usableBytes / totalBytes <= WARNING_DISK_SHARE,
    );
}

/** The broker's own word also covers a quota, and a disk that has room for some writes but not for these. */
function unwritableReplicas(facts: ClusterFacts): Finding[] {
  return facts.brokers.flatMap(({ nodeId, configs }): Finding[] => {
    const partitions = reportedUnwritable(configs);
    if (partitions.length === 0) return [];
    const id = machineOf(facts, nodeId);
    return [
      {
        check: 'disks',
        severity: 'error',
        title: `Broker ${id}`,
        detail: `its replicas of ${named(partitions, MAX_LISTED)} cannot append, because their disk is full`,
        advice: 'Enlarge the disk or its quota, or lower the retention of the largest topics.',
        remedy: remedy('To find them:', ['log-dirs', '--describe', '--broker-list', id]),
        nodeIds: [nodeId],
      },
    ];
  });
}

export function strayDirectories(facts: ClusterFacts): Finding[] {
  return facts.brokers.flatMap(({ nodeId, configs }): Finding[] => {
    const paths = JSON.parse(valueOf(configs, STRAY_DIRECTORIES_ENTRY) ?? '[]') as string[];
    if (paths.length === 0) return [];
    return [
      {
        check: 'disks',
        severity: 'warning',
        title: `Broker ${machineOf(facts, nodeId)}`,
        detail: `stray directories take up space that no retention frees: ${named(paths, MAX_LISTED)}`,
        advice:
          'Usually their partition was deleted or moved while the broker was down. If no topic lacks records, delete them. The broker can keep running.',
        nodeIds: [nodeId],
      },
    ];
  });
}

export function damagedLogs(facts: ClusterFacts): Finding[] {
  // No repair runs in a failed directory, which has its own finding.
  const isUnreadable = (nodeId: number, { topic, partition }: { topic: string; partition: number }): boolean =>
    facts.partitions.some((one) => one.topic === topic && one.partition === partition && isOnFailedDisk(facts, one, nodeId));
  return facts.brokers.flatMap(({ nodeId, configs }) =>
    reportedDamage(configs)
      .filter((range) => !isUnreadable(nodeId, range))
      .map((range): Finding => {
        const common = { check: 'damage', title: `Broker ${machineOf(facts, nodeId)}`, nodeIds: [nodeId], topics: [range.topic] } as const;
        const what = `offsets ${range.firstOffset} to ${range.lastOffset} of ${range.topic}-${range.partition} are damaged`;
        if (!range.isUnrepairable) {
          const advice = 'Check the health of the disk.';
          return {
            ...common,
            severity: 'error',
            detail: `${what}; the broker is repairing them`,
            advice,
            remedy: remedy('To watch the repair:', ['log-damage']),
          };
        }
        return {
          ...common,
          severity: 'error',
          detail: `${what}, and no running replica has them`,
          advice: 'Start the other replicas.',
          remedy: remedy('If none has these records, give them up for good, so that consumers can continue:', [
            'log-damage',
            '--skip',
            formatOffsetRange(range),
          ]),
        };
      }),
  );
}
