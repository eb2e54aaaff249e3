/**
 * Unclean recovery (KIP-966). After a crash of all replicas, none is known to have all committed records. The controller waits for those that
 * were eligible last and for all that run, and elects the one with the most complete log. Brokers of Apache Kafka do not report their logs, so
 * their partitions keep Kafka's rule: the last leader is elected.
 */
import { type FeatureRange, type MetadataImage, NO_LEADER, type PartitionRegistration } from '@millrace/metadata';
import { featureExtensions } from '@millrace/protocol/internal';
import { type ControllerState, elrEnabled, hasOnlineDirectory, isActive } from './controller-state.js';

/** Brokers and controllers that take part register this feature. Its only level is 0, so it is never finalized. */
export const uncleanRecoveryFeature: FeatureRange = {
  name: featureExtensions.uncleanRecovery.name,
  minSupportedVersion: 0,
  maxSupportedVersion: 0,
};

export interface LogEnd {
  /** The latest leader epoch in the log; -1 for none. */
  readonly epoch: number;
  readonly offset: number;
  readonly isFit: boolean;
  /** The kind of records that the broker knows the log to have lost while it was down. */
  readonly loss: 'synced' | 'unsynced' | null;
}

/** What a broker has of a partition without a leader. */
export interface LogEndReport {
  readonly topicId: string;
  readonly partition: number;
  /** Of the partition. No log grows while nobody leads, so the report holds until this epoch ends. */
  readonly leaderEpoch: number;
  /** Null if the log cannot be opened. */
  readonly end: LogEnd | null;
}

export interface PlacedPartition {
  readonly topicId: string;
  readonly partitionId: number;
  readonly partition: PartitionRegistration;
}

export interface Candidate extends LogEnd {
  readonly brokerId: number;
}

/** Whether all registered brokers of the partition report their logs. */
export function comparesLogs(image: MetadataImage, { replicas }: PartitionRegistration): boolean {
  return elrEnabled(image) && replicas.every((id) => !image.brokers.has(id) || takesPart(image.brokers.get(id)));
}

/** Whether `lastKnownElr` may name several replicas. Any other controller would take its entry for the last leader. */
export function tracksLastKnownElr({ image, options }: ControllerState, partition: PartitionRegistration): boolean {
  return (
    comparesLogs(image, partition) && options.controllerIds.every((id) => id === options.nodeId || takesPart(image.controllers.get(id)))
  );
}

/** The replicas whose logs the recovery must see. Null if the partition needs no recovery, or only the operator can elect a leader. */
function awaitedReplicas(state: ControllerState, placed: PlacedPartition): number[] | null {
  const { image } = state;
  const { leader, isr, eligibleLeaderReplicas, lastKnownElr, replicas } = placed.partition;
  if (leader !== NO_LEADER || isr.length > 0 || eligibleLeaderReplicas.length > 0 || !comparesLogs(image, placed.partition)) return null;
  const registered = replicas.filter((id) => image.brokers.has(id));
  const lastEligible = lastKnownElr.filter((id) => registered.includes(id));
  // The other replicas may lag, so only the operator can choose one of them.
  if (lastEligible.length === 0) return null;
  const others = registered.filter((id) => !lastEligible.includes(id));
  const lossOf = (id: number): LogEnd['loss'] => logEndOf(state, placed, id)?.loss ?? null;
  if (others.length === 0 || lastEligible.some((id) => lossOf(id) === null)) return lastEligible;
  const withRecords = lastEligible.filter((id) => logEndOf(state, placed, id)!.offset > 0);
  // Several replicas do not sync, so a power failure takes the ends of all. That must not stop the partition until an absent one returns.
  const isLikePowerFailure = lastEligible.length > 1 && lastEligible.every((id) => lossOf(id) === 'unsynced');
  if (isLikePowerFailure && withRecords.length > 0) return lastEligible;
  // Even a replica that lagged may have more. An empty log has nothing to wait for.
  return [...others, ...withRecords];
}

/** The logs of the running replicas, the most complete one first. Null if the recovery must still wait. */
function recoveryCandidates(state: ControllerState, placed: PlacedPartition, awaited: readonly number[], now: number): Candidate[] | null {
  const { image, sessions } = state;
  const { replicas, directories } = placed.partition;
  const candidates: Candidate[] = [];
  for (const [index, brokerId] of replicas.entries()) {
    const isRunning = sessions.isValid(brokerId, now) || isActive(image, brokerId);
    const end = isRunning && hasOnlineDirectory(image, brokerId, directories[index]) ? logEndOf(state, placed, brokerId) : null;
    if (end === undefined || (end === null && awaited.includes(brokerId))) return null;
    if (end !== null) candidates.push({ brokerId, ...end });
  }
  return ranked(candidates, placed.partition);
}

export interface RecoveryStep {
  readonly change: { readonly mostCompleteReplica: number } | { readonly awaitedReplicas: number[] };
  readonly report?: { readonly message: string; readonly fields: Record<string, unknown> };
}

/** An election, or a longer list of awaited replicas. Null if there is nothing to do now. */
export function recoveryStep(state: ControllerState, placed: PlacedPartition, now: number): RecoveryStep | null {
  const awaited = awaitedReplicas(state, placed);
  if (awaited === null) return null;
  const candidates = recoveryCandidates(state, placed, awaited, now) ?? [];
  const [best] = candidates;
  if (best === undefined) return waitStep(placed.partition, awaited);
  // A broker that still starts reports again when it is unfenced.
  return isActive(state.image, best.brokerId) ? electionStep(best, candidates) : null;
}

/** The tools tell the operator from `lastKnownElr` which brokers to start. */
function waitStep({ lastKnownElr }: PartitionRegistration, awaited: number[]): RecoveryStep | null {
  if (awaited.every((id) => lastKnownElr.includes(id))) return null;
  const message = 'the last in-sync replicas have lost records, so the election waits for the others';
  return { change: { awaitedReplicas: awaited }, report: { message, fields: { shortened: lastKnownElr, awaited } } };
}

function electionStep(best: Candidate, candidates: readonly Candidate[]): RecoveryStep {
  const change = { mostCompleteReplica: best.brokerId };
  if (candidates.every(({ offset }) => offset === best.offset)) return { change };
  const logEnds = candidates.map(({ brokerId, epoch, offset }) => `broker ${brokerId}: offset ${offset} in epoch ${epoch}`);
  return { change, report: { message: 'electing the replica with the most complete log', fields: { leader: best.brokerId, logEnds } } };
}

/** The one of these brokers with the most complete log. Undefined unless all have reported. */
export function mostComplete(state: ControllerState, placed: PlacedPartition, brokerIds: readonly number[]): number | undefined {
  const candidates: Candidate[] = [];
  for (const brokerId of brokerIds) {
    const end = logEndOf(state, placed, brokerId);
    if (end === undefined) return undefined;
    if (end !== null) candidates.push({ brokerId, ...end });
  }
  return ranked(candidates, placed.partition)[0]?.brokerId;
}

/** A log that retention has emptied has no epoch. If it was in sync, all before its end was committed, so shorter logs come last. */
function ranked(candidates: readonly Candidate[], { lastKnownElr }: PartitionRegistration): Candidate[] {
  const emptied = candidates.filter(({ brokerId, epoch }) => epoch < 0 && lastKnownElr.includes(brokerId));
  const committed = Math.max(0, ...emptied.map(({ offset }) => offset));
  return candidates.toSorted(
    (one, other) => Number(one.offset < committed) - Number(other.offset < committed) || byCompleteness(one, other),
  );
}

/** The leader of a later epoch had all that was committed before it, so the epoch counts more than the length. */
function byCompleteness(one: LogEnd, other: LogEnd): number {
  return other.epoch - one.epoch || other.offset - one.offset || Number(other.isFit) - Number(one.isFit);
}

/** Undefined if the broker has not reported it in the current leader epoch. */
function logEndOf({ sessions }: ControllerState, placed: PlacedPartition, brokerId: number): LogEnd | null | undefined {
  const report = sessions.logEndReport(brokerId, placed.topicId, placed.partitionId);
  return report?.leaderEpoch === placed.partition.leaderEpoch ? report.end : undefined;
}

function takesPart(node: { readonly features: readonly FeatureRange[] } | undefined): boolean {
  return node?.features.some(({ name }) => name === uncleanRecoveryFeature.name) === true;
}
