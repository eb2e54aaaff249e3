/** Failures that change the state of the cluster. They are decisions of the real coordinators and controller, so all consequences are real. */
import { checkedNumber, checkOptionNames } from '@millrace/config/options';
import { isActive } from '@millrace/controller';
import { type MetadataImage, metadataRecord, partitionChangeRecordVersion } from '@millrace/metadata';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { findPartition } from '../replication/find-partition.js';
import type { EmbeddedNodes, WaitOptions } from './embedded-nodes.js';
import { checkString } from './fault-rule.js';

export interface RebalanceOptions extends WaitOptions {
  groupId: string;
}

export interface EvictMemberOptions extends RebalanceOptions {
  /** Default: any member. */
  clientId?: string;
}

export interface MoveLeaderOptions extends WaitOptions {
  topic: string;
  /** Default 0. */
  partition?: number;
  /** The ID of the new leader. Default: another in-sync replica. */
  to?: number;
}

export interface TimeOutTransactionOptions extends WaitOptions {
  transactionalId: string;
}

export async function rebalance(nodes: EmbeddedNodes, options: RebalanceOptions): Promise<void> {
  const caller = 'faults.rebalance';
  checkOptionNames(caller, options, { groupId: {}, timeoutMs: {} }, "{ groupId: 'billing' }");
  checkString(caller, 'groupId', options.groupId);
  await nodes.until(caller, options, () => (tryRebalance(nodes, options.groupId) ? null : `group ${options.groupId} has no members`));
}

export function tryRebalance(nodes: EmbeddedNodes, groupId: string): boolean {
  const members = nodes.membersOf(groupId);
  // The newer protocols have no rebalance of the whole group. Their members give up their partitions only if they must join again.
  for (const { memberId, isInClassicGroup } of members) if (!isInClassicGroup) tryEvict(nodes, groupId, memberId);
  for (const { groups } of nodes.brokers) groups.decideInAll((core, now) => core.forceRebalance(groupId, now), { onlyActive: true });
  return members.length > 0;
}

export async function evictMember(nodes: EmbeddedNodes, options: EvictMemberOptions): Promise<void> {
  const caller = 'faults.evictMember';
  checkOptionNames(caller, options, { groupId: {}, clientId: {}, timeoutMs: {} }, "{ groupId: 'billing' }");
  const { groupId, clientId } = options;
  checkString(caller, 'groupId', groupId);
  if (clientId !== undefined) checkString(caller, 'clientId', clientId);
  await nodes.until(caller, options, () => {
    const members = nodes.membersOf(groupId);
    if (members.length === 0) return `group ${groupId} has no members`;
    const selected = members.filter((member) => clientId === undefined || member.clientId === clientId);
    if (selected.length === 0) return `group ${groupId} has no client ${clientId}, only ${members.map((one) => one.clientId).join(', ')}`;
    return selected.some(({ memberId }) => tryEvict(nodes, groupId, memberId)) ? null : `group ${groupId} is rebalancing`;
  });
}

export function tryEvict(nodes: EmbeddedNodes, groupId: string, memberId: string): boolean {
  const isMember = (): boolean => nodes.membersOf(groupId).some((member) => member.memberId === memberId);
  if (!isMember()) return false;
  for (const { groups } of nodes.brokers)
    groups.decideInAll((core, now) => core.expireSession(groupId, memberId, now), { onlyActive: true });
  return !isMember();
}

export async function moveLeader(nodes: EmbeddedNodes, options: MoveLeaderOptions): Promise<number> {
  const caller = 'faults.moveLeader';
  checkOptionNames(caller, options, { topic: {}, partition: {}, to: {}, timeoutMs: {} }, "{ topic: 'orders', partition: 0 }");
  const { topic, partition = 0, to } = options;
  checkString(caller, 'topic', topic);
  const name = `${topic}-${checkedNumber(`${caller}: partition`, partition, 0)}`;
  if (to !== undefined) checkedNumber(`${caller}: to`, to, 0);
  const stateIn = (image: MetadataImage | undefined) => image?.topicByName(topic)?.partitions[partition];
  let moved: Moved | null = null;
  await nodes.until(caller, options, async () => {
    const replicas = stateIn(nodes.image)?.replicas;
    if (replicas === undefined) return `partition ${name} does not exist`;
    if (replicas.length === 1)
      throw new Error(`${caller}: ${name} has only one replica. Use startCluster, or inject NOT_LEADER_OR_FOLLOWER`);
    if (to !== undefined && !replicas.includes(to))
      throw new RangeError(`${caller}: to=${to}: the replicas of ${name} are ${replicas.join(', ')}`);
    moved ??= await tryMoveLeader(nodes, topic, partition, to);
    if (moved === null)
      return `no controller is active, or ${to === undefined ? 'no other replica' : `broker ${to} is not a replica that`} is in sync for ${name}`;
    const { leaderEpoch } = moved;
    const late = nodes.brokers.find((node) => {
      const state = stateIn(node.image);
      const leads = typeof findPartition(node, topic, partition) !== 'number';
      return state === undefined || state.leaderEpoch < leaderEpoch || leads !== (state.leader === node.nodeId);
    });
    return late === undefined ? null : `broker ${late.nodeId} does not know the new leader of ${name}`;
  });
  return moved!.leader;
}

interface Moved {
  readonly leader: number;
  readonly leaderEpoch: number;
}

/** A clean election that leaves the order of the replicas alone. Returns null if it is not possible now. */
export async function tryMoveLeader(nodes: EmbeddedNodes, name: string, partitionId: number, to?: number): Promise<Moved | null> {
  const controller = nodes.running().find(({ activeController }) => activeController?.isActive)?.activeController;
  try {
    const moving = controller?.decide<Moved | null>(({ image }) => {
      const topic = image.topicByName(name);
      const state = topic?.partitions[partitionId];
      const isUp = (id: number): boolean => isActive(image, id) && nodes.brokers.some(({ nodeId }) => nodeId === id);
      const leader = state?.isr.find((id) => isUp(id) && (to === undefined ? id !== state.leader : id === to));
      if (topic === undefined || state === undefined || leader === undefined) return { records: [], events: [], response: null };
      const version = partitionChangeRecordVersion(image.metadataVersion);
      const record = metadataRecord('PartitionChangeRecord', version, { partitionId, topicId: topic.id, leader });
      return { records: [record], events: [], response: { leader, leaderEpoch: state.leaderEpoch + 1 } };
    });
    return (await moving) ?? null;
  } catch (error) {
    if (error instanceof KafkaError && error.code === ErrorCode.NOT_CONTROLLER) return null;
    throw error;
  }
}

export async function timeOutTransaction(nodes: EmbeddedNodes, options: TimeOutTransactionOptions): Promise<void> {
  const caller = 'faults.timeOutTransaction';
  checkOptionNames(caller, options, { transactionalId: {}, timeoutMs: {} }, "{ transactionalId: 'payments-1' }");
  const { transactionalId } = options;
  checkString(caller, 'transactionalId', transactionalId);
  const isIn = (state: string): boolean => nodes.transactions.some((one) => one.transactionalId === transactionalId && one.state === state);
  let isAborted = false;
  await nodes.until(caller, options, () => {
    if (!isAborted && isIn('Ongoing')) {
      for (const { transactions } of nodes.brokers)
        transactions.decideInAll((core, now) => core.timeOut(transactionalId, now), { onlyActive: true });
      isAborted = !isIn('Ongoing');
    }
    if (!isAborted) return `${transactionalId} has no open transaction`;
    return isIn('PrepareAbort') ? `the abort markers of ${transactionalId} are not written` : null;
  });
}
