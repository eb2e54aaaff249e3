/**
 * Has all nodes check their logins now. A node cannot tell whether the others would accept it, and after a restart they all need new
 * connections, so the result of one node's check, or of an earlier one, proves nothing.
 */
import { type BrokerUsers, checkKeys, LOGIN_REPORT_ENTRY, type LoginReport, reportedLogins } from '@millrace/config';
import { ConfigResourceType } from '@millrace/metadata';
import { NetworkError } from '@millrace/platform';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { describeConfigsApi } from '@millrace/protocol/messages/describe-configs';
import { withCredentialsOf } from '../../metadata/broker-users.js';
import type { Deadline } from '../../metadata/deadline.js';
import { isBroker, type NodeServices } from '../services.js';

/** A connection of its own, because the response can take seconds. */
const CHANNEL = 'login-reports';

type Entries = readonly { readonly name: string; readonly value: string | null }[];

export interface LoginReports {
  /** Apache Kafka's nodes have none. */
  readonly reports: readonly LoginReport[];
  /** The nodes that have not responded in time. */
  readonly silentIds: readonly number[];
}

/** A dedicated controller cannot ask brokers. */
export async function loginReports(node: NodeServices, deadline: Deadline): Promise<LoginReports> {
  const first = await askAll(node, deadline);
  if (!first.reports.some(({ hasNewStores }) => hasNewStores)) return first;
  // The other nodes may have connected before that one had read its files.
  const { reports, silentIds } = await askAll(node, deadline);
  const outdated = first.reports.filter(({ nodeId }) => silentIds.includes(nodeId)).map((report) => ({ ...report, isStale: true }));
  return { reports: [...reports, ...outdated], silentIds };
}

async function askAll(node: NodeServices, deadline: Deadline): Promise<LoginReports> {
  const ids = askedIds(node);
  const results = await Promise.all(
    ids.map((id) => (id === node.nodeId ? ownLoginReport(node, deadline) : deadline.race(reportOf(node, id, deadline), 'silent'))),
  );
  return {
    reports: results.filter((result) => typeof result === 'object'),
    silentIds: ids.filter((_, index) => results[index] === 'silent'),
  };
}

/** If the new check is slow, the report has the problems of the last one. A report that comes too late would hide them. */
export async function ownLoginReport({ nodeId, logins, authorizer }: NodeServices, deadline: Deadline): Promise<LoginReport> {
  const { storeChanges } = logins;
  const checked = logins.check().then(() => true);
  const isFresh = await deadline.race(checked, false);
  await deadline.until(() => logins.uncheckedPeers.length === 0);
  const { problems } = logins;
  const denials = authorizer?.deniedNodes ?? [];
  return {
    nodeId,
    isDown: false,
    isStale: !isFresh,
    uncheckedPeers: logins.uncheckedPeers,
    problems,
    denials,
    issuers: logins.issuers,
    hasNewStores: logins.storeChanges !== storeChanges,
  };
}

/** A controller waits for the first heartbeats after its election, and for the checks that it has requested. */
export async function brokerUsers(node: NodeServices, listenerName: string, deadline: Deadline): Promise<BrokerUsers[]> {
  const { nodeId, logins } = node;
  if (node.settings.listenerKind(listenerName) === 'broker') return [{ nodeId, users: withCredentialsOf(node.image, logins.users) }];
  if (node.quorum.leaderId !== nodeId) return [];
  const { refusedBrokers, reportedUsers } = logins;
  const { ticket } = refusedBrokers;
  const haveArrived = (): boolean =>
    reportedUsers.isComplete(node.image) && (ticket === 0 || refusedBrokers.awaited(ticket, node.image).length === 0);
  await deadline.until(haveArrived);
  return reportedUsers.ofRunningBrokers(node.image);
}

/**
 * Reads one entry of another node's DescribeConfigs.
 * @throws NetworkError or KafkaError
 */
export async function askForEntry(node: NodeServices, id: number, key: string, channel: string, deadline: Deadline): Promise<Entries> {
  const { image, quorumPeers } = node;
  const configurationKeys = checkKeys(key, deadline.leftMs);
  const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: String(id), configurationKeys }];
  const request = { resources, includeSynonyms: false, includeDocumentation: false };
  const options = { timeoutMs: Math.max(1, deadline.leftMs) };
  const askController = async () => {
    const connection = await quorumPeers.connection(id, image.controllers.get(id)?.listeners ?? [], channel);
    return connection.send(describeConfigsApi, request, options);
  };
  const { results } =
    isBroker(node) && image.brokers.has(id)
      ? await node.peers.send(id, describeConfigsApi, request, channel, options)
      : await askController();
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

async function reportOf(node: NodeServices, nodeId: number, deadline: Deadline): Promise<LoginReport | 'refused' | 'silent'> {
  try {
    return reportedLogins(await askForEntry(node, nodeId, LOGIN_REPORT_ENTRY, CHANNEL, deadline))[0] ?? 'refused';
  } catch (error) {
    // The node lacks the API, or refuses the login, which shows in the report of this node.
    if (error instanceof KafkaError && error.code !== ErrorCode.REQUEST_TIMED_OUT) return 'refused';
    const isDown = error instanceof NetworkError && error.code === 'ECONNREFUSED';
    return isDown ? { nodeId, isDown, problems: [], denials: [], hasNewStores: false } : 'silent';
  }
}
