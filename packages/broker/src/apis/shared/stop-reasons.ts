/** The reasons against a stop that only the node itself knows: its logins, and the topics that a client may not see. */
import { type LoginReport, loginProblemText, type NodeAnswer, reportedNodeAnswer, STOP_REASONS_PREFIX } from '@millrace/config';
import { leaderCandidates, machinesByBroker, NO_LEADER } from '@millrace/metadata';
import {
  type CheckedPartition,
  named,
  type OfflinePartition,
  offlineReasons,
  partitionReasons,
  recentlyFetching,
  type StopReason,
  withoutTopicNames,
} from '@millrace/rules';
import { type BrokerServices, isBroker, type NodeServices } from '../services.js';
import type { Deadline } from '../../metadata/deadline.js';
import { respondingBrokers } from '../../metadata/responding-brokers.js';
import { checkedQuorum } from './checked-quorum.js';
import { askForEntry, loginReports } from './login-reports.js';
import { offlineReplicas } from './offline-replicas.js';

/** A connection of its own, because the response can take seconds. */
const CHANNEL = 'stop-reasons';

/** One mistake fails the logins to every listener and peer, so the first one stands for all. */
export async function loginReasons(node: NodeServices, deadline: Deadline): Promise<StopReason[]> {
  if (!node.logins.isNeeded) return [];
  const ofChecks = deadline.withMargin();
  const [{ reports, silentIds }, lateBrokers] = await Promise.all([loginReports(node, ofChecks), checkBrokers(node, ofChecks)]);
  const problem = ownProblem(node) ?? problemOfOthers(node, reports) ?? problemOfSuccessor(node);
  const text = problem ?? (await whyUnknown(node, [...silentIds, ...lateBrokers, ...reports.flatMap(uncheckedIn)], deadline));
  return text === null ? [] : [{ kind: 'lockout', text }];
}

function ownProblem({ logins }: NodeServices): string | null {
  if (logins.failure !== null) return `the node cannot check its authentication: ${logins.failure}`;
  const [problem] = logins.problems;
  return problem === undefined ? null : `the node could not connect again: ${loginProblemText(problem)}`;
}

function problemOfOthers({ nodeId: ownId, image, quorum }: NodeServices, reports: readonly LoginReport[]): string | null {
  const isMember = (id: number | null): boolean =>
    id !== null && (image.brokers.get(id)?.fenced === false || quorum.voters.some((voter) => voter.id === id));
  for (const { nodeId, problems, denials } of reports) {
    const [problem] = problems;
    if (nodeId !== ownId && problem !== undefined) return `node ${nodeId} could not connect again: ${loginProblemText(problem)}`;
    const denied = denials.find((one) => isMember(one.nodeId));
    if (denied !== undefined) return `the ACLs of node ${nodeId} deny node ${denied.nodeId}, which is User:${denied.user}`;
  }
  return null;
}

function uncheckedIn({ nodeId, isStale, uncheckedPeers = [] }: LoginReport): readonly number[] {
  return isStale === true ? [nodeId] : uncheckedPeers;
}

/** A missing result blocks the stop, unless the quorum shows that the node is down. The rules for voters and replicas cover that case. */
async function whyUnknown(node: NodeServices, uncheckedIds: readonly number[], deadline: Deadline): Promise<string | null> {
  if (uncheckedIds.length === 0) return null;
  if (uncheckedIds.includes(node.nodeId)) return node.slowness.explain('it runs, but its authentication could not be checked in time');
  const fetching = checkedQuorum(node, Math.max(1, deadline.leftMs)).then(recentlyFetching, () => uncheckedIds);
  const liveIds = await deadline.race(fetching, uncheckedIds);
  const unknown = [...new Set(uncheckedIds)].filter((id) => liveIds.includes(id));
  if (unknown.length === 0) return null;
  return node.slowness.explain(`the authentication of node ${named(unknown)} could not be checked in time`);
}

function isDedicatedLeader(node: NodeServices): boolean {
  return !isBroker(node) && node.quorum.leaderId === node.nodeId;
}

/** Requests checks in the responses to heartbeats. Returns the brokers that have not reported theirs in time. */
async function checkBrokers(node: NodeServices, deadline: Deadline): Promise<number[]> {
  if (!isDedicatedLeader(node)) return [];
  const { refusedBrokers } = node.logins;
  const ticket = refusedBrokers.newTicket(node.platform.clock.now());
  await deadline.until(() => refusedBrokers.awaited(ticket, node.image).length === 0);
  return refusedBrokers.awaited(ticket, node.image);
}

function problemOfSuccessor(node: NodeServices): string | null {
  const refused = isDedicatedLeader(node) ? node.logins.refusedBrokers.without(node.nodeId, node.image) : [];
  return refused.length === 0 ? null : `it is the active controller, and its successor could refuse broker ${named(refused)}`;
}

export async function replicaReasons(node: NodeServices, companions: readonly number[], deadline: Deadline): Promise<StopReason[]> {
  if (!isBroker(node)) return [];
  const liveBrokers = await respondingBrokers(node, deadline);
  const stoppingIds = [node.nodeId, ...companions];
  return [
    ...partitionReasons({ stoppingIds, partitions: partitionsOf(node, stoppingIds), liveBrokers }),
    ...offlineReasons(stoppingIds, [...offlinePartitionsOf(node)]),
  ];
}

/** For `millrace health --can-stop`. A node without a leader has an old picture of the partitions, and the tool has a newer one. */
export async function ownAnswer(node: NodeServices, deadline: Deadline): Promise<NodeAnswer<StopReason>> {
  const companions = machinesByBroker(node.image.brokers.values()).get(node.nodeId)?.brokerIds ?? [];
  const [ofLogins, ofReplicas] = await Promise.all([
    loginReasons(node, deadline),
    node.quorum.msWithoutLeader > 0 ? [] : replicaReasons(node, companions, deadline),
  ]);
  return { type: 'reasons', reasons: [...ofLogins, ...ofReplicas.map(withoutTopicNames)] };
}

/** The tool cannot reach a dedicated controller, nor any other node from behind a tunnel, so its broker asks for it. */
export async function answerOf(node: BrokerServices, id: number, deadline: Deadline): Promise<NodeAnswer<StopReason>> {
  try {
    return await deadline.race(ask(node, id, deadline), { type: 'failed', error: `no response within ${deadline.leftMs} ms` });
  } catch (error) {
    return { type: 'failed', error: (error as Error).message };
  }
}

async function ask(node: BrokerServices, id: number, deadline: Deadline): Promise<NodeAnswer<StopReason>> {
  const entries = await askForEntry(node, id, `${STOP_REASONS_PREFIX}${id}`, CHANNEL, deadline);
  return reportedNodeAnswer<StopReason>(entries, id) ?? { type: 'unsupported' };
}

function* partitionsOf({ image, dynamicConfig }: NodeServices, brokerIds: readonly number[]): Generator<CheckedPartition> {
  for (const { name: topic, partitions } of image.topics.byId.values()) {
    if (!partitions.some(({ isr }) => isr.some((id) => brokerIds.includes(id)))) continue;
    const { minInSyncReplicas } = dynamicConfig.ofTopic(image, topic);
    for (const [partition, { replicas, isr }] of partitions.entries()) yield { topic, partition, replicas, isr, minInSyncReplicas };
  }
}

function* offlinePartitionsOf({ image }: NodeServices): Generator<OfflinePartition> {
  for (const { name: topic, partitions } of image.topics.byId.values()) {
    for (const [partition, registration] of partitions.entries()) {
      if (registration.leader !== NO_LEADER) continue;
      yield { topic, partition, candidates: leaderCandidates(registration), offlineReplicas: offlineReplicas(image, registration) };
    }
  }
}
