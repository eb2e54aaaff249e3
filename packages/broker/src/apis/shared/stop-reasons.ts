/** The reasons against a stop that only the node itself knows: its logins, and the topics that a client may not see. */
import { type LoginReport, loginProblemText, type NodeAnswer, reportedNodeAnswer, STOP_REASONS_PREFIX } from '@millrace/config/internal';
import { machinesByBroker } from '@millrace/metadata';
import { withTimeout } from '@millrace/platform/internal/waiting';
import { type CheckedPartition, named, partitionReasons, type StopReason, withoutTopicNames } from '@millrace/rules/internal';
import { type BrokerServices, isBroker, type NodeServices } from '../services.js';
import { respondingBrokers } from '../../metadata/responding-brokers.js';
import { askForEntry, loginReports, REPORTS_LIMIT_MS, waitForHeartbeats } from './login-reports.js';

/** Less than the default timeout of `millrace health`. */
const TIMEOUT_MS = 4000;
/** A connection of its own, because the response can take seconds. */
const CHANNEL = 'stop-reasons';

/** One mistake fails the logins to every listener and peer, so the first one stands for all. */
export async function loginReasons(node: NodeServices): Promise<StopReason[]> {
  if (!node.logins.isNeeded) return [];
  const deadlineMs = node.platform.clock.monotonic() + REPORTS_LIMIT_MS;
  const reports = loginReports(node);
  // The other nodes have a time limit, but this one must finish its check.
  await node.logins.check();
  const text = ownProblem(node) ?? problemOfOthers(node, await reports) ?? (await problemOfSuccessor(node, deadlineMs));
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

/** For a broker that does not report in time, its last check counts. */
async function problemOfSuccessor(node: NodeServices, deadlineMs: number): Promise<string | null> {
  if (isBroker(node) || node.quorum.leaderId !== node.nodeId) return null;
  const { refusedBrokers } = node.logins;
  const ticket = refusedBrokers.newTicket(node.platform.clock.now());
  await waitForHeartbeats(node, () => refusedBrokers.isDone(ticket, node.image), deadlineMs);
  const refused = refusedBrokers.without(node.nodeId, node.image);
  return refused.length === 0 ? null : `it is the active controller, and its successor could refuse broker ${named(refused)}`;
}

export async function replicaReasons(node: NodeServices, companions: readonly number[]): Promise<StopReason[]> {
  if (!isBroker(node)) return [];
  const liveBrokers = await respondingBrokers(node);
  const stoppingIds = [node.nodeId, ...companions];
  return partitionReasons({ stoppingIds, partitions: partitionsOf(node, stoppingIds), liveBrokers });
}

/** For `millrace health --can-stop`. A node without a leader has an old picture of the partitions, and the tool has a newer one. */
export async function ownAnswer(node: NodeServices): Promise<NodeAnswer<StopReason>> {
  const companions = machinesByBroker(node.image.brokers.values()).get(node.nodeId)?.brokerIds ?? [];
  const [ofLogins, ofReplicas] = await Promise.all([
    loginReasons(node),
    node.quorum.msWithoutLeader > 0 ? [] : replicaReasons(node, companions),
  ]);
  return { type: 'reasons', reasons: [...ofLogins, ...ofReplicas.map(withoutTopicNames)] };
}

/** The tool cannot reach a dedicated controller, nor any other node from behind a tunnel, so its broker asks for it. */
export async function answerOf(node: BrokerServices, id: number): Promise<NodeAnswer<StopReason>> {
  if (id === node.nodeId) return ownAnswer(node);
  const onTimeout = (): NodeAnswer<StopReason> => ({ type: 'failed', error: `no response within ${TIMEOUT_MS} ms` });
  try {
    return await withTimeout(node.platform.timers, TIMEOUT_MS, ask(node, id), onTimeout, { keepAlive: false });
  } catch (error) {
    return { type: 'failed', error: (error as Error).message };
  }
}

async function ask(node: BrokerServices, id: number): Promise<NodeAnswer<StopReason>> {
  const entries = await askForEntry(node, id, `${STOP_REASONS_PREFIX}${id}`, CHANNEL, TIMEOUT_MS);
  return reportedNodeAnswer<StopReason>(entries, id) ?? { type: 'unsupported' };
}

function* partitionsOf({ image, dynamicConfig }: NodeServices, brokerIds: readonly number[]): Generator<CheckedPartition> {
  for (const { name: topic, partitions } of image.topics.byId.values()) {
    if (!partitions.some(({ isr }) => isr.some((id) => brokerIds.includes(id)))) continue;
    const { minInSyncReplicas } = dynamicConfig.ofTopic(image, topic);
    for (const [partition, { replicas, isr }] of partitions.entries()) yield { topic, partition, replicas, isr, minInSyncReplicas };
  }
}
