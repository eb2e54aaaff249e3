/** Whether a node can be stopped now. `/can-stop` and `millrace health --can-stop` gather the facts, and this file decides. */
import { outageWith } from './spare-replicas.js';

export interface CheckedPartition {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly minInSyncReplicas: number;
}

export interface OfflinePartition {
  readonly topic: string;
  readonly partition: number;
  /** The in-sync, eligible and last known eligible replicas, among which the controller elects. */
  readonly candidates: readonly number[];
  readonly offlineReplicas: readonly number[];
}

/** As DescribeQuorum has them. The times are on the clock of the leader. */
export interface CheckedVoter {
  readonly replicaId: number;
  readonly lastFetchTimestamp: number;
  readonly lastCaughtUpTimestamp: number;
}

export interface QuorumCheck {
  readonly nodeId: number;
  readonly voters: readonly CheckedVoter[];
  /** Those that have proved during this check that they are alive. No others count. */
  readonly liveVoters: readonly number[];
}

export interface PartitionsCheck {
  /** The processes of one supervisor stop together. */
  readonly stoppingIds: readonly number[];
  readonly partitions: Iterable<CheckedPartition>;
  /** Those that have proved during this check that they are alive. No others count. */
  readonly liveBrokers: readonly number[];
}

export interface StopReason {
  /**
   * - `not-running`: the node is starting or stopping.
   * - `unknown`: the state of the cluster could not be read.
   * - `lockout`: the node could not connect again, or nothing proves that it could.
   * - `quorum`, `partitions`: too few voters or replicas are in sync now.
   * - `no-spare-voter`, `no-spare-replica`: there are too few even if all are in sync, so no waiting helps.
   *
   * The tools and Helm hooks of other releases read these, and have no flag that skips a kind that they do not know.
   */
  readonly kind: 'not-running' | 'unknown' | 'lockout' | 'quorum' | 'partitions' | 'no-spare-voter' | 'no-spare-replica';
  readonly text: string;
  /** With `no-spare-replica`: the partitions have no leader, and their election needs this node and others, which may never return. */
  readonly isOffline?: true;
}

/** The risks that the caller accepts. */
export interface StopFlags {
  readonly skipsUnavoidable: boolean;
  readonly allowsLockout: boolean;
}

/** By the path of their page. */
export const stopPages: ReadonlyMap<string, StopFlags> = new Map([
  ['/can-stop', { skipsUnavoidable: false, allowsLockout: false }],
  ['/can-stop/skip-unavoidable', { skipsUnavoidable: true, allowsLockout: false }],
  ['/can-stop/allow-lockout', { skipsUnavoidable: false, allowsLockout: true }],
  ['/can-stop/skip-unavoidable/allow-lockout', { skipsUnavoidable: true, allowsLockout: true }],
]);

/** An idle voter fetches twice a second. */
export const MAX_SILENCE_MS = 2000;
const MAX_LAG_MS = 5000;
const MAX_NAMED = 10;
const STAY_OFFLINE = 'offline partitions could not elect a leader when their other replicas return';
const BELOW_MINIMUM = 'partitions would have fewer in-sync replicas than min.insync.replicas';

/** The node can stop if none is left. */
export function blockingReasons(reasons: readonly StopReason[], { skipsUnavoidable, allowsLockout }: StopFlags): StopReason[] {
  return reasons.filter((reason) => !(skipsUnavoidable && isUnavoidable(reason)) && !(allowsLockout && reason.kind === 'lockout'));
}

export function isUnavoidable({ kind }: StopReason): boolean {
  return kind === 'no-spare-voter' || kind === 'no-spare-replica';
}

/** A broker without a vote needs the quorum too: without a controller, its partitions get no new leader. */
export function quorumReasons({ nodeId, voters, liveVoters }: QuorumCheck): StopReason[] {
  const majority = majorityOf(voters);
  const others = voters.filter(({ replicaId }) => replicaId !== nodeId);
  const left = others.filter((voter) => liveVoters.includes(voter.replicaId) && isVoterInSync(voter, voters)).length;
  if (left >= majority) return [];
  const text = `the quorum would have ${left} of ${voters.length} voters, and needs ${majority}`;
  return [{ kind: others.length < majority ? 'no-spare-voter' : 'quorum', text }];
}

export function majorityOf(voters: readonly unknown[]): number {
  return Math.floor(voters.length / 2) + 1;
}

export function isVoterInSync(voter: CheckedVoter, voters: readonly CheckedVoter[]): boolean {
  const nowMs = Math.max(...voters.map(({ lastFetchTimestamp }) => lastFetchTimestamp));
  return nowMs - voter.lastFetchTimestamp <= MAX_SILENCE_MS && nowMs - voter.lastCaughtUpTimestamp <= MAX_LAG_MS;
}

export function partitionReasons({ stoppingIds, partitions, liveBrokers }: PartitionsCheck): StopReason[] {
  const stays = (id: number): boolean => !stoppingIds.includes(id);
  const live = new Set(liveBrokers);
  const lagging: string[] = [];
  const withoutSpare: string[] = [];
  const silent = new Set<number>();
  for (const { topic, partition, replicas, isr, minInSyncReplicas } of partitions) {
    const failsWith = (ids: readonly number[]): boolean =>
      outageWith(ids.filter(stays).length, { replicationFactor: replicas.length, minInSyncReplicas }) !== null;
    if (isr.every(stays) || !failsWith(isr.filter((id) => live.has(id)))) continue;
    if (failsWith(replicas)) {
      withoutSpare.push(`${topic}-${partition}`);
      continue;
    }
    lagging.push(`${topic}-${partition}`);
    for (const id of isr) if (stays(id) && !live.has(id)) silent.add(id);
  }
  const reasons: StopReason[] = [];
  const cause = silent.size === 0 ? '' : ` (no response from broker ${[...silent].join(', ')})`;
  if (lagging.length > 0) reasons.push({ kind: 'partitions', text: `${BELOW_MINIMUM}${cause}: ${listed(lagging)}` });
  const subject = lagging.length === 0 ? BELOW_MINIMUM : 'so would these, which never have a spare replica';
  if (withoutSpare.length > 0) reasons.push({ kind: 'no-spare-replica', text: `${subject}: ${listed(withoutSpare)}` });
  return reasons;
}

/** A replica that is offline itself does not count, because a restart is the repair of a failed disk. */
export function offlineReasons(stoppingIds: readonly number[], partitions: readonly OfflinePartition[]): StopReason[] {
  const waiting = partitions
    .filter(({ candidates, offlineReplicas }) => stoppingIds.some((id) => candidates.includes(id) && !offlineReplicas.includes(id)))
    .map(({ topic, partition }) => `${topic}-${partition}`);
  return waiting.length === 0 ? [] : [{ kind: 'no-spare-replica', text: `${STAY_OFFLINE}: ${listed(waiting)}`, isOffline: true }];
}

/** For a user who may not see the topics. */
export function withoutTopicNames({ kind, isOffline }: StopReason): StopReason {
  if (isOffline) return { kind, text: STAY_OFFLINE, isOffline };
  return {
    kind,
    text: `${BELOW_MINIMUM}, as the node itself reports. Another broker may be slow to respond, or this user may lack Describe on their topics`,
  };
}

function listed(names: readonly string[]): string {
  return names.slice(0, MAX_NAMED).join(', ') + (names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '');
}
