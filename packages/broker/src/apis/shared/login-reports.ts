/**
 * Has all nodes check their logins now. A node cannot tell whether the others would accept it, and after a restart they all need new
 * connections, so the result of one node's check, or of an earlier one, proves nothing.
 */
import { type BrokerUsers, LOGIN_REPORT_ENTRY, type LoginReport, reportedLogins } from '@millrace/config/internal';
import { ConfigResourceType } from '@millrace/metadata';
import { NetworkError } from '@millrace/platform';
import { sleep, withTimeout } from '@millrace/platform/internal/waiting';
import { ErrorCode, KafkaError } from '@millrace/protocol';
import { describeConfigsApi } from '@millrace/protocol/messages/describe-configs';
import { withCredentialsOf } from '../../metadata/broker-users.js';
import { isBroker, type NodeServices } from '../services.js';

/** A frozen node must not make the question about another one time out. */
export const REPORTS_LIMIT_MS = 3300;
const CHECK_LIMIT_MS = 2800;
const POLL_MS = 50;
/** A connection of its own, because the response can take seconds. */
const CHANNEL = 'login-reports';

type Entries = readonly { readonly name: string; readonly value: string | null }[];

/** Leaves out the nodes that are too old for it or do not respond in time. A dedicated controller cannot ask brokers. */
export async function loginReports(node: NodeServices): Promise<LoginReport[]> {
  const { clock, timers } = node.platform;
  const deadlineMs = clock.monotonic() + REPORTS_LIMIT_MS;
  const askAll = async (): Promise<LoginReport[]> => {
    const leftMs = Math.max(0, deadlineMs - clock.monotonic());
    const ask = (id: number): Promise<LoginReport | null> =>
      withTimeout(timers, leftMs, reportOf(node, id), () => null, { keepAlive: false });
    const reports = await Promise.all(askedIds(node).map(ask));
    return reports.filter((report) => report !== null);
  };
  const first = await askAll();
  if (!first.some(({ hasNewStores }) => hasNewStores)) return first;
  // The other nodes may have connected before that one had read its files.
  const second = await askAll();
  return first.map((report) => second.find(({ nodeId }) => nodeId === report.nodeId) ?? { ...report, isStale: true });
}

/** If the new check is slow, the report has the problems of the last one. A report that comes too late would hide them. */
export async function ownLoginReport({ nodeId, logins, authorizer, platform }: NodeServices): Promise<LoginReport> {
  const { storeChanges } = logins;
  const checked = logins.check().then(() => true);
  const isFresh = await withTimeout(platform.timers, CHECK_LIMIT_MS, checked, () => false, { keepAlive: false });
  const { problems } = logins;
  const denials = authorizer?.deniedNodes ?? [];
  return {
    nodeId,
    isDown: false,
    isStale: !isFresh,
    problems,
    denials,
    issuers: logins.issuers,
    hasNewStores: logins.storeChanges !== storeChanges,
  };
}

/** A controller waits for the first heartbeats after its election, and for the checks that it has requested. */
export async function brokerUsers(node: NodeServices, listenerName: string): Promise<BrokerUsers[]> {
  const { nodeId, logins, platform } = node;
  if (node.settings.listenerKind(listenerName) === 'broker') return [{ nodeId, users: withCredentialsOf(node.image, logins.users) }];
  if (node.quorum.leaderId !== nodeId) return [];
  const { refusedBrokers, reportedUsers } = logins;
  const { ticket } = refusedBrokers;
  const haveArrived = (): boolean => reportedUsers.isComplete(node.image) && (ticket === 0 || refusedBrokers.isDone(ticket, node.image));
  await waitForHeartbeats(node, haveArrived, platform.clock.monotonic() + REPORTS_LIMIT_MS);
  return reportedUsers.ofRunningBrokers(node.image);
}

export async function waitForHeartbeats({ platform }: NodeServices, haveArrived: () => boolean, deadlineMs: number): Promise<void> {
  while (!haveArrived() && platform.clock.monotonic() < deadlineMs) await sleep(platform.timers, POLL_MS, { keepAlive: false });
}

/**
 * Reads one entry of another node's DescribeConfigs.
 * @throws NetworkError or KafkaError
 */
export async function askForEntry(node: NodeServices, id: number, key: string, channel: string, timeoutMs: number): Promise<Entries> {
  const { image, quorumPeers } = node;
  const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: String(id), configurationKeys: [key] }];
  const request = { resources, includeSynonyms: false, includeDocumentation: false };
  const askController = async () => {
    const connection = await quorumPeers.connection(id, image.controllers.get(id)?.listeners ?? [], channel);
    return connection.send(describeConfigsApi, request, { timeoutMs });
  };
  const { results } =
    isBroker(node) && image.brokers.has(id) ? await node.peers.send(id, describeConfigsApi, request, channel) : await askController();
  const { errorCode = ErrorCode.UNKNOWN_SERVER_ERROR, configs = [] } = results[0] ?? {};
  if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode);
  return configs;
}

/** A fenced broker is usually down, and would only cost time. But if this one is cut off too, they can have the same cause. */
function askedIds(node: NodeServices): number[] {
  const { image, quorum, nodeId } = node;
  const isCutOff = quorum.msWithoutLeader > 0 || image.brokers.get(nodeId)?.fenced !== false;
  const ids = new Set([nodeId, ...(isBroker(node) ? image.brokers.keys() : []), ...quorum.voters.map(({ id }) => id)]);
  return [...ids].filter((id) => isCutOff || image.brokers.get(id)?.fenced !== true);
}

async function reportOf(node: NodeServices, nodeId: number): Promise<LoginReport | null> {
  if (nodeId === node.nodeId) return ownLoginReport(node);
  try {
    return reportedLogins(await askForEntry(node, nodeId, LOGIN_REPORT_ENTRY, CHANNEL, REPORTS_LIMIT_MS))[0] ?? null;
  } catch (error) {
    // A refused login shows in the report of this node.
    const isDown = error instanceof NetworkError && error.code === 'ECONNREFUSED';
    return isDown ? { nodeId, isDown, problems: [], denials: [], hasNewStores: false } : null;
  }
}
