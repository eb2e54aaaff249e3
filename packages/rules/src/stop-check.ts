/** Whether a node can be stopped now. `/can-stop` and `millrace health --can-stop` share it. */
import { outageWith } from './spare-replicas.js';

export interface CheckedPartition {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly minInSyncReplicas: number;
}

/** As DescribeQuorum has them. The times are on the clock of the leader. */
export interface CheckedVoter {
  readonly replicaId: number;
  readonly lastFetchTimestamp: number;
  readonly lastCaughtUpTimestamp: number;
}

export interface StopCheck {
  readonly nodeId: number;
  /** Brokers that stop at the same time: the processes of one supervisor. */
  readonly companions?: readonly number[];
  readonly partitions: Iterable<CheckedPartition>;
  readonly voters: readonly CheckedVoter[];
  /** Leaves out what no waiting can change: partitions and quorums that have no replica to spare. */
  readonly skipsUnavoidable: boolean;
}

/** An idle voter fetches twice a second. */
const MAX_SILENCE_MS = 2000;
const MAX_LAG_MS = 5000;
const MAX_NAMED = 10;

/** Returns null if it can, otherwise the reasons. */
export function stopProblem(check: StopCheck): string | null {
  return [quorumProblem(check), partitionsProblem(check)].filter((problem) => problem !== null).join('; ') || null;
}

function quorumProblem({ nodeId, voters, skipsUnavoidable }: StopCheck): string | null {
  const majority = majorityOf(voters);
  if (voters.every(({ replicaId }) => replicaId !== nodeId) || (skipsUnavoidable && voters.length === majority)) return null;
  const left = voters.filter((voter) => voter.replicaId !== nodeId && isVoterInSync(voter, voters)).length;
  return left >= majority ? null : `the quorum would have ${left} of ${voters.length} voters, and needs ${majority}`;
}

export function majorityOf(voters: readonly unknown[]): number {
  return Math.floor(voters.length / 2) + 1;
}

export function isVoterInSync(voter: CheckedVoter, voters: readonly CheckedVoter[]): boolean {
  const nowMs = Math.max(...voters.map(({ lastFetchTimestamp }) => lastFetchTimestamp));
  return nowMs - voter.lastFetchTimestamp <= MAX_SILENCE_MS && nowMs - voter.lastCaughtUpTimestamp <= MAX_LAG_MS;
}

function partitionsProblem({ nodeId, companions = [], partitions, skipsUnavoidable }: StopCheck): string | null {
  const staying = (ids: readonly number[]): number => ids.filter((id) => id !== nodeId && !companions.includes(id)).length;
  const names: string[] = [];
  for (const { topic, partition, replicas, isr, minInSyncReplicas } of partitions) {
    const failsWith = (ids: readonly number[]): boolean =>
      outageWith(staying(ids), { replicationFactor: replicas.length, minInSyncReplicas }) !== null;
    if (staying(isr) < isr.length && failsWith(isr) && !(skipsUnavoidable && failsWith(replicas))) names.push(`${topic}-${partition}`);
  }
  if (names.length === 0) return null;
  const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '';
  return `partitions would have fewer in-sync replicas than min.insync.replicas: ${names.slice(0, MAX_NAMED).join(', ')}${more}`;
}
