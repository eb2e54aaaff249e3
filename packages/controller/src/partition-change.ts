/**
 * Computes one change of a partition: its leader, replicas, in-sync replicas and eligible leader replicas (KIP-966). Leaders are elected
 * and reassignments are completed only here.
 */
import {
  metadataRecord,
  type MetadataRecord,
  NO_LEADER,
  NO_LEADER_CHANGE,
  partitionChangeRecordVersion,
  type PartitionRegistration,
  RECOVERING,
  supportsDirectoryAssignment,
  type TopicImage,
} from '@millrace/metadata';
import { type ControllerState, defaultDirectory, effectiveMinIsr, elrEnabled, hasOnlineDirectory, isActive } from './controller-state.js';
import { type Assignment, completedReassignment } from './reassignment.js';
import { comparesLogs, mostComplete, type PlacedPartition, tracksLastKnownElr } from './unclean-recovery.js';

export type Election = 'preferred' | 'online' | 'unclean';

/** What should change. Everything else stays, unless an election or a completed reassignment changes it. */
export interface WantedChange {
  /** Default: `online`. */
  readonly election?: Election;
  readonly isr?: readonly number[];
  readonly assignment?: Assignment;
  /** Places the replica of a broker in a log directory. */
  readonly directory?: { readonly brokerId: number; readonly id: string };
  /** Replicas that may have lost data and are no longer eligible. */
  readonly uncleanShutdownReplicas?: readonly number[];
  /** The recovery state that the leader requests. */
  readonly leaderRecoveryState?: number;
  /** The current time, if the change is due to a broker that stops or has crashed. The remaining in-sync replicas may have crashed too. */
  readonly departureMs?: number | undefined;
  /** Whether the partition's leader asks for the change, which shows that it runs. */
  readonly isFromLeader?: boolean;
  /** The result of an unclean recovery. */
  readonly mostCompleteReplica?: number;
  /** The replicas for which an unclean recovery waits, because those of `lastKnownElr` have lost records. */
  readonly awaitedReplicas?: readonly number[];
  /** Which brokers can lead. Default: the active ones. */
  readonly mayLead?: (brokerId: number) => boolean;
}

interface Target {
  readonly assignment: Assignment;
  readonly isr: readonly number[];
  readonly elr: readonly number[];
}

interface Elected {
  readonly leader: number;
  readonly unclean: boolean;
}

/** Whether the partition can commit records after a change, which the replicas outside its in-sync set would lack. */
type Commits = 'continuing' | 'stopped' | 'unknown';

/** The record of the change; undefined if nothing changes. */
export function partitionChange(
  state: ControllerState,
  topic: TopicImage,
  partitionId: number,
  change: WantedChange,
): MetadataRecord | undefined {
  const { image } = state;
  const partition = topic.partitions[partitionId];
  if (partition === undefined) return undefined;
  const hasElr = elrEnabled(image);
  // An only replica would stay without a leader after its directory was replaced. Among several, it may be empty and must not win this way.
  const directories = change.directory !== undefined && partition.replicas.length === 1 ? [change.directory.id] : partition.directories;
  const mayLead = (id: number): boolean =>
    (change.mayLead?.(id) ?? isActive(image, id)) && hasOnlineDirectory(image, id, directories[partition.replicas.indexOf(id)]);
  const requested = { assignment: change.assignment ?? partition, isr: change.isr ?? partition.isr };
  const { assignment, isr: wantedIsr } = completedReassignment(requested.assignment, requested.isr) ?? requested;
  const minIsr = effectiveMinIsr(state, topic.name, partition.replicas.length);
  const wanted: Target = { assignment, isr: wantedIsr, elr: hasElr ? targetElr(partition, assignment, wantedIsr, minIsr, change) : [] };
  const placed = { topicId: topic.id, partitionId, partition };
  const elected =
    electEligible(partition, wanted, change.election ?? 'online', mayLead) ?? electIneligible(state, placed, wanted, change, mayLead);
  const leaderChanges = elected.leader !== partition.leader;
  const target = leaderChanges ? afterElection(wanted, elected) : wanted;
  if (elected.leader !== NO_LEADER && !target.isr.includes(elected.leader))
    throw new Error(`${topic.name}-${partitionId} would get the leader ${elected.leader}, which is not in sync`);
  const isrMayBeSet = target.isr.length > 0 || hasElr;
  const isr = isrMayBeSet && !sameIds(target.isr, partition.isr) ? target.isr : null;
  const needsNewEpoch = leaderChanges || mustBumpEpoch(partition, assignment, isr, image.metadataVersion);
  const leader = needsNewEpoch ? elected.leader : NO_LEADER_CHANGE;
  const recovery = leaderChanges && elected.unclean ? RECOVERING : (change.leaderRecoveryState ?? partition.leaderRecoveryState);
  const version = partitionChangeRecordVersion(image.metadataVersion);
  const commits = target.isr.length < minIsr ? 'stopped' : commitsOfLeader(state, partition, elected, change);
  const known = tracksLastKnownElr(state, partition)
    ? (change.awaitedReplicas ?? lastEligible(partition, target, elected, commits))
    : lastLeader(partition, target, elected);
  const lastKnownElr = (hasElr ? known : partition.lastKnownElr).filter((id) => !startsEmpty(state, partition, id, change.directory));
  const fields = {
    ...(isr !== null && { isr: [...isr] }),
    ...(leader !== NO_LEADER_CHANGE && { leader }),
    ...(recovery !== partition.leaderRecoveryState && { leaderRecoveryState: recovery }),
    ...assignmentFields(state, partition, assignment, change.directory),
    ...(version >= 2 && !sameIds(target.elr, partition.eligibleLeaderReplicas) && { eligibleLeaderReplicas: [...target.elr] }),
    ...(version >= 2 && !sameIds(lastKnownElr, partition.lastKnownElr) && { lastKnownElr: [...lastKnownElr] }),
  };
  if (Object.keys(fields).length === 0) return undefined;
  return metadataRecord('PartitionChangeRecord', version, { partitionId, topicId: topic.id, ...fields });
}

/** In the successor of a lost log directory, a replica starts empty. Electing it would make the other replicas delete their records. */
function startsEmpty(
  { image }: ControllerState,
  { replicas, directories }: PartitionRegistration,
  brokerId: number,
  directory: WantedChange['directory'],
): boolean {
  if (directory?.brokerId !== brokerId || replicas.length === 1) return false;
  return !hasOnlineDirectory(image, brokerId, directories[replicas.indexOf(brokerId)]) && hasOnlineDirectory(image, brokerId, directory.id);
}

// Replicas that leave the in-sync set while it is below the minimum still have all committed data, so they stay eligible. A broker that is no
// longer a replica deletes its data: it must not be elected if it becomes one again.
function targetElr(
  partition: PartitionRegistration,
  { replicas }: Assignment,
  isr: readonly number[],
  minIsr: number,
  { uncleanShutdownReplicas = [] }: WantedChange,
): readonly number[] {
  if (isr.length >= minIsr) return [];
  const candidates = new Set([...partition.eligibleLeaderReplicas, ...partition.isr]);
  return [...candidates].filter((id) => replicas.includes(id) && !isr.includes(id) && !uncleanShutdownReplicas.includes(id));
}

/** Elects a replica that is known to have all committed records. Null if none can lead. */
function electEligible(
  partition: PartitionRegistration,
  { assignment: { replicas }, isr, elr }: Target,
  election: Election,
  mayLead: (id: number) => boolean,
): Elected | null {
  const isValid = (id: number): boolean => (isr.includes(id) || (isr.length === 0 && elr.includes(id))) && mayLead(id);
  const preferred = replicas[0];
  if (election === 'preferred' && preferred !== undefined && isValid(preferred)) return { leader: preferred, unclean: false };
  if (isValid(partition.leader)) return { leader: partition.leader, unclean: false };
  const online = replicas.find(isValid);
  return online === undefined ? null : { leader: online, unclean: false };
}

function electIneligible(
  state: ControllerState,
  placed: PlacedPartition,
  { assignment: { replicas }, isr, elr }: Target,
  change: WantedChange,
  mayLead: (id: number) => boolean,
): Elected {
  const { partition } = placed;
  if (change.mostCompleteReplica !== undefined) return { leader: change.mostCompleteReplica, unclean: false };
  const needsRecovery = elrEnabled(state.image) && partition.leader === NO_LEADER && isr.length === 0 && elr.length === 0;
  const last = needsRecovery ? partition.lastKnownElr.at(-1) : undefined;
  const lastIfOnline = last !== undefined && mayLead(last) ? last : undefined;
  // Without reports of the logs, the last leader is expected to have the most records.
  if (lastIfOnline !== undefined && !comparesLogs(state.image, partition)) return { leader: lastIfOnline, unclean: true };
  // An only replica has the most complete log, unless its directory was replaced.
  if (lastIfOnline !== undefined && partition.replicas.length === 1)
    return { leader: lastIfOnline, unclean: change.directory !== undefined };
  if (change.election !== 'unclean') return { leader: NO_LEADER, unclean: false };
  const online = replicas.filter(mayLead);
  const leader = mostComplete(state, placed, online) ?? lastIfOnline ?? online[0];
  return { leader: leader ?? NO_LEADER, unclean: leader !== undefined };
}

function afterElection(wanted: Target, { leader, unclean }: Elected): Target {
  if (unclean) return { ...wanted, isr: [leader], elr: [] };
  if (leader === NO_LEADER || wanted.isr.includes(leader)) return wanted;
  return { ...wanted, isr: [leader], elr: wanted.elr.filter((id) => id !== leader) };
}

/**
 * Whether the same leader needs a new epoch: a replica was removed and must not join again, or the in-sync set shrinks below
 * metadata.version 12, where brokers rely on it (KAFKA-15021).
 */
function mustBumpEpoch(
  before: PartitionRegistration,
  { replicas }: Assignment,
  isr: readonly number[] | null,
  metadataVersion: number,
): boolean {
  if (!before.replicas.every((id) => replicas.includes(id))) return true;
  return metadataVersion < 12 && isr !== null && before.isr.some((id) => !isr.includes(id));
}

function assignmentFields(
  { image }: ControllerState,
  before: PartitionRegistration,
  { replicas, addingReplicas, removingReplicas }: Assignment,
  directory: WantedChange['directory'],
): object {
  const directories = replicas.map((id) =>
    id === directory?.brokerId
      ? directory.id
      : (before.directories[before.replicas.indexOf(id)] ?? defaultDirectory(image.brokers.get(id))),
  );
  const changesDirectories = supportsDirectoryAssignment(image.metadataVersion) && !sameIds(directories, before.directories);
  return {
    ...(changesDirectories && { directories }),
    ...(!sameIds(replicas, before.replicas) && { replicas: [...replicas] }),
    ...(!sameIds(removingReplicas, before.removingReplicas) && { removingReplicas: [...removingReplicas] }),
    ...(!sameIds(addingReplicas, before.addingReplicas) && { addingReplicas: [...addingReplicas] }),
  };
}

/** Kafka's `lastKnownElr`: the last leader, from the moment when nobody leads until somebody does. */
function lastLeader(before: PartitionRegistration, { isr }: Target, { leader }: Elected): readonly number[] {
  if (leader !== NO_LEADER) return [];
  if (before.leader !== NO_LEADER) return [before.leader];
  // If the partition had no leader before the feature was enabled, that is the last in-sync replica.
  return before.lastKnownElr.length === 0 && isr.length === 0 ? before.isr.slice(0, 1) : before.lastKnownElr;
}

/**
 * KIP-966's `lastKnownElr`: the replicas that lose their eligibility while nothing can be committed. Each has all committed records, unless
 * its crash has destroyed some. The last leader is included, as in Kafka.
 */
function lastEligible(before: PartitionRegistration, target: Target, elected: Elected, commits: Commits): readonly number[] {
  const { assignment, isr, elr } = target;
  if (elected.unclean || commits === 'continuing') return [];
  const dropped = commits === 'unknown' ? [] : [...before.isr, ...before.eligibleLeaderReplicas].filter((id) => !elr.includes(id));
  const last = elected.leader === NO_LEADER && before.leader !== NO_LEADER ? [before.leader] : [];
  return [...new Set([...before.lastKnownElr, ...dropped, ...last])].filter((id) => assignment.replicas.includes(id) && !isr.includes(id));
}

/**
 * After a crash of all brokers, the controller removes one after the other, and the rest only seem to go on. Without this check it would
 * forget the first ones, although one of them may be the only one that has kept its records.
 */
function commitsOfLeader({ sessions }: ControllerState, before: PartitionRegistration, { leader }: Elected, change: WantedChange): Commits {
  if (change.departureMs !== undefined) return sessions.isSilent(leader, change.departureMs) ? 'stopped' : 'continuing';
  const hasReturned = before.leader === NO_LEADER && leader !== NO_LEADER;
  // A request of an operator or of a follower does not show that the leader has survived.
  return change.isFromLeader === true || hasReturned ? 'continuing' : 'unknown';
}

function sameIds(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((id, index) => id === b[index]);
}
