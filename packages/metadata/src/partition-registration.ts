/** The state of a partition in the metadata, and how records change it. */
import { type Decoded, DirectoryId } from '@millrace/protocol/internal';
import type { PartitionChangeRecord, PartitionRecord } from './generated/index.js';

/** No broker leads the partition. */
export const NO_LEADER = -1;
/** In a PartitionChangeRecord: the leader and the leader epoch do not change. */
export const NO_LEADER_CHANGE = -2;
/** Leader recovery states. RECOVERING means that an unclean election may have lost committed records. */
export const RECOVERED = 0;
export const RECOVERING = 1;

export interface PartitionRegistration {
  readonly replicas: readonly number[];
  /** The log directory of each replica, in the order of `replicas`. */
  readonly directories: readonly string[];
  readonly isr: readonly number[];
  readonly removingReplicas: readonly number[];
  readonly addingReplicas: readonly number[];
  /** Replicas that are not in sync but have all records up to the high watermark (KIP-966). */
  readonly eligibleLeaderReplicas: readonly number[];
  readonly lastKnownElr: readonly number[];
  /** A broker ID, or {@link NO_LEADER}. */
  readonly leader: number;
  readonly leaderRecoveryState: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
}

/** During a reassignment, `replicas` has the old and the new replicas together. */
export function targetReplicationFactor({ replicas, removingReplicas }: PartitionRegistration): number {
  return replicas.length - removingReplicas.length;
}

/** The replicas that had all committed records when they last ran. */
export function leaderCandidates({ isr, eligibleLeaderReplicas, lastKnownElr }: PartitionRegistration): number[] {
  return [...isr, ...eligibleLeaderReplicas, ...lastKnownElr];
}

export function partitionFrom(record: Decoded<PartitionRecord>): PartitionRegistration {
  return {
    replicas: record.replicas,
    directories: record.directories.length > 0 ? record.directories : record.replicas.map(() => DirectoryId.MIGRATING),
    isr: record.isr,
    removingReplicas: record.removingReplicas,
    addingReplicas: record.addingReplicas,
    eligibleLeaderReplicas: record.eligibleLeaderReplicas ?? [],
    lastKnownElr: record.lastKnownElr ?? [],
    leader: record.leader,
    leaderRecoveryState: record.leaderRecoveryState,
    leaderEpoch: record.leaderEpoch,
    partitionEpoch: record.partitionEpoch,
  };
}

/** Applies a change. A record that names a leader starts a new leader epoch, even if the leader is the same. */
export function changedPartition(before: PartitionRegistration, record: Decoded<PartitionChangeRecord>): PartitionRegistration {
  const leaderNamed = record.leader !== NO_LEADER_CHANGE;
  const replicas = record.replicas ?? before.replicas;
  return {
    replicas,
    directories: record.directories ?? directoriesFor(replicas, before),
    isr: record.isr ?? before.isr,
    removingReplicas: record.removingReplicas ?? before.removingReplicas,
    addingReplicas: record.addingReplicas ?? before.addingReplicas,
    eligibleLeaderReplicas: record.eligibleLeaderReplicas ?? before.eligibleLeaderReplicas,
    lastKnownElr: record.lastKnownElr ?? before.lastKnownElr,
    leader: leaderNamed ? record.leader : before.leader,
    leaderRecoveryState: record.leaderRecoveryState < 0 ? before.leaderRecoveryState : record.leaderRecoveryState,
    leaderEpoch: before.leaderEpoch + (leaderNamed ? 1 : 0),
    partitionEpoch: before.partitionEpoch + 1,
  };
}

function directoriesFor(replicas: readonly number[], before: PartitionRegistration): readonly string[] {
  if (replicas === before.replicas) return before.directories;
  return replicas.map((id) => before.directories[before.replicas.indexOf(id)] ?? DirectoryId.UNASSIGNED);
}
