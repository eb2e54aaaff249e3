/** `millrace health --can-stop`. It reads the cluster from outside, which works for any node, and adds what only the node itself knows. */
import type { Admin, ConfigEntry, TopicDescription } from '@millrace/admin';
import { describeMachines } from '@millrace/balancer';
import {
  type NodeAnswer,
  reportedNodeAnswer,
  reportedRespondingBrokers,
  checkKeys,
  RESPONDING_BROKERS_ENTRY,
  STOP_REASONS_PREFIX,
} from '@millrace/config';
import {
  blockingReasons,
  candidatesOf,
  type CheckedPartition,
  type CheckedQuorum,
  isUnavoidable,
  liveReplicas,
  named,
  type OfflinePartition,
  offlineReasons,
  partitionReasons,
  quorumReasons,
  type StopFlags,
  type StopReason,
} from '@millrace/rules';
import { NetworkError, nodeTimers, TLS_FAILED } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { addressText } from '@millrace/text/address';
import { describedConfigs, describedTopics, topicNames } from '../cli/admin-results.js';
import { nodesAt, type ClusterNode } from '../cli/cluster.js';
import { oneLine } from '../cli/one-line.js';
import { ToolError } from '../cli/tool.js';

const TOPICS_AT_ONCE = 50;

type Answer = NodeAnswer<StopReason>;

export interface CanStopOptions extends StopFlags {
  /** How long the clients wait for each response. */
  readonly timeoutMs: number;
  /** Runs `use` with a client of the broker at this address. */
  withAdminAt<T>(address: string, use: (admin: Admin) => Promise<T>): Promise<T>;
  warn(message: string): void;
}

/**
 * Returns the ID of the node.
 * @param node its ID, or the address of its broker
 * @throws ToolError with the reason if it must not stop
 */
export async function checkCanStop(admin: Admin, node: number | string, options: CanStopOptions): Promise<number> {
  const { brokers: nodes } = await admin.describeCluster();
  const { voters, observers } = await admin.describeMetadataQuorum();
  const nodeId = typeof node === 'number' ? node : idOf(node, nodes);
  const known = [...nodes.map((broker) => broker.nodeId), ...[...voters, ...observers].map(({ replicaId }) => replicaId)];
  if (!known.includes(nodeId)) throw new ToolError(`the cluster has no running node ${nodeId}`);
  // A process stops only together with its machine.
  const machine = (await describeMachines(admin)).find(({ brokerIds }) => brokerIds.includes(nodeId));
  const { id: machineId, brokerIds: stoppingIds } = machine ?? { id: nodeId, brokerIds: [nodeId] };
  // This can take seconds, and the other nodes must be alive at the end.
  const answer = await askNode(admin, machineId, nodes, options);
  const quorum = await admin.describeMetadataQuorum();
  // This comes before the partitions, so that a broker that has returned meanwhile does not count with the replicas that it had.
  const { liveVoters, liveBrokers } = await liveNodes(admin, quorum, options);
  const topics = await describedTopics(admin, await topicNames(admin));
  const offline = offlinePartitions(topics, stoppingIds);
  const seen = [
    ...quorumReasons({ nodeId: machineId, voters: quorum.voters, liveVoters }),
    ...partitionReasons({ stoppingIds, partitions: await partitionsOf(admin, topics, stoppingIds), liveBrokers }),
    ...offlineReasons(stoppingIds, offline),
  ];
  const isAlive = liveVoters.includes(machineId) || liveBrokers.includes(machineId);
  const reported = reasonsIn(answer, isAlive, nodeId, options).filter(({ kind }) => seen.every((reason) => reason.kind !== kind));
  const reasons = blockingReasons([...seen, ...reported], options);
  if (reasons.length > 0) throw new ToolError(refusalText(nodeId, reasons));
  // Even a replica that lags or is on a failed disk may be the last resort.
  const names = offline.map(({ topic, partition }) => `${topic}-${partition}`);
  if (offline.length > 0)
    options.warn(`Warning: partitions without a leader may stay offline until node ${nodeId} returns with its data: ${named(names)}.`);
  return nodeId;
}

function offlinePartitions(topics: readonly TopicDescription[], brokerIds: readonly number[]): OfflinePartition[] {
  return topics.flatMap(({ topic, partitions }) =>
    partitions
      .filter(({ leader, replicas }) => leader === null && replicas.some((id) => brokerIds.includes(id)))
      .map((one) => ({ ...one, topic, candidates: candidatesOf(one) })),
  );
}

function refusalText(nodeId: number, reasons: readonly StopReason[]): string {
  const lockout = reasons.find(({ kind }) => kind === 'lockout');
  const others = reasons.filter((reason) => reason !== lockout);
  const ofReplicas = `without node ${nodeId}, ${others.map(({ text }) => text).join('; ')}`;
  if (lockout !== undefined) {
    const ofLogins = `a restart of node ${nodeId} may cause a lockout: ${lockout.text}. Run millrace doctor, or add --allow-lockout if the restart repairs that`;
    return others.length === 0 ? ofLogins : `${ofLogins}. Also, ${ofReplicas}`;
  }
  const remedy = others.every(({ isOffline }) => isOffline) ? 'Start those replicas first' : 'Waiting does not help: add replicas';
  return others.every(isUnavoidable) ? `${ofReplicas}. ${remedy}, or accept the outage with --skip-unavoidable` : ofReplicas;
}

/** Apache Kafka does not report the brokers that respond. Then a broker counts if it fetches the metadata log. */
async function liveNodes(
  admin: Admin,
  quorum: CheckedQuorum,
  options: CanStopOptions,
): Promise<{ liveVoters: number[]; liveBrokers: number[] }> {
  const timers = nodeTimers();
  const source = { describe: () => admin.describeMetadataQuorum(), sleep: (delayMs: number) => sleep(timers, delayMs) };
  const fetching = await liveReplicas(quorum, source, () => true);
  const entries = await checkOn(admin, '', RESPONDING_BROKERS_ENTRY, options);
  return { liveVoters: fetching, liveBrokers: reportedRespondingBrokers(entries) ?? fetching };
}

async function checkOn(admin: Admin, name: string, key: string, { timeoutMs }: CanStopOptions): Promise<readonly ConfigEntry[]> {
  const [described] = await admin.describeConfigs([{ type: 'broker', name, names: checkKeys(key, timeoutMs) }]);
  // Only a node without the entry demands more than the permission with which the quorum was described.
  if (described?.error && described.error.name !== 'CLUSTER_AUTHORIZATION_FAILED') throw described.error;
  return described?.configs ?? [];
}

async function partitionsOf(admin: Admin, all: readonly TopicDescription[], brokerIds: readonly number[]): Promise<CheckedPartition[]> {
  const topics = all.filter(({ partitions }) =>
    partitions.some(({ inSyncReplicas }) => inSyncReplicas.some((id) => brokerIds.includes(id))),
  );
  const partitions: CheckedPartition[] = [];
  for (let at = 0; at < topics.length; at += TOPICS_AT_ONCE) {
    const described = topics.slice(at, at + TOPICS_AT_ONCE).map(async ({ topic, partitions: ofTopic }) => {
      const settings = await describedConfigs(admin, { type: 'topic', name: topic });
      const minInSyncReplicas = Number(settings.find(({ name }) => name === 'min.insync.replicas')?.value ?? 1);
      for (const { partition, replicas, inSyncReplicas: isr } of ofTopic)
        partitions.push({ topic, partition, replicas, isr, minInSyncReplicas });
    });
    await Promise.all(described);
  }
  return partitions;
}

/** The broker of `admin` passes the question on. If it is one of Apache Kafka, or is locked out itself, a broker can be asked directly. */
async function askNode(admin: Admin, nodeId: number, brokers: readonly ClusterNode[], options: CanStopOptions): Promise<Answer> {
  const ask = async (asked: Admin, name: string): Promise<Answer | null> =>
    reportedNodeAnswer(await checkOn(asked, name, `${STOP_REASONS_PREFIX}${nodeId}`, options), nodeId);
  const passedOn = await ask(admin, '');
  if (passedOn !== null && passedOn.type !== 'failed') return passedOn;
  const broker = brokers.find((one) => one.nodeId === nodeId);
  if (broker === undefined) return passedOn ?? { type: 'unsupported' };
  try {
    return (await options.withAdminAt(addressText(broker), (direct) => ask(direct, String(nodeId)))) ?? { type: 'unsupported' };
  } catch (error) {
    const { cause } = error as Error;
    if (cause instanceof NetworkError && cause.code === TLS_FAILED)
      return { type: 'reasons', reasons: [{ kind: 'lockout', text: `the TLS handshake with it fails: ${cause.message}` }] };
    // Behind a tunnel only the bootstrap address can be reached.
    return passedOn ?? { type: 'unsupported' };
  }
}

/** Silence blocks, with two exceptions: a node that is down must be free to restart, and so must one of Apache Kafka, which has no such check. */
function reasonsIn(answer: Answer, isAlive: boolean, nodeId: number, options: CanStopOptions): readonly StopReason[] {
  if (answer.type === 'reasons') return answer.reasons;
  if (answer.type === 'failed' && isAlive)
    return [{ kind: 'lockout', text: `it runs, but a new connection to it gets no result: ${oneLine(answer.error)}` }];
  const why = answer.type === 'failed' ? 'it is down or cut off already' : 'it and the bootstrap server must run Millrace';
  if (!options.allowsLockout) options.warn(`Warning: could not check that node ${nodeId} can authenticate again: ${why}.`);
  return [];
}

/** A guess could allow stopping the wrong node, so the address must be the advertised one. */
function idOf(address: string, nodes: readonly ClusterNode[]): number {
  const matching = nodesAt(address, nodes);
  if (matching.length !== 1)
    throw new ToolError(`${address} is not the advertised address of one broker. Name the node: --can-stop <node-id>`);
  return matching[0]!.nodeId;
}
