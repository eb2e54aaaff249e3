/** `millrace health --can-stop`. */
import type { Admin } from '@millrace/admin';
import { describeMachines } from '@millrace/balancer';
import { loginProblemText, LOGIN_PROBLEMS_ENTRY, reportedLoginProblems } from '@millrace/config/internal';
import { type CheckedPartition, stopProblem } from '@millrace/rules/internal';
import { describedConfigs, describedTopics, topicNames } from '../cli/admin-results.js';
import { nodesAt, type ClusterNode } from '../cli/cluster.js';
import { ToolError } from '../cli/tool.js';

const TOPICS_AT_ONCE = 50;

/**
 * Returns the ID of the node.
 * @param node its ID, or the address of its broker
 * @throws ToolError with the reason if it must not stop
 */
export async function checkCanStop(admin: Admin, node: number | string, skipsUnavoidable: boolean): Promise<number> {
  const { brokers: nodes } = await admin.describeCluster();
  const { voters, observers } = await admin.describeMetadataQuorum();
  const nodeId = typeof node === 'number' ? node : idOf(node, nodes);
  const known = [...nodes.map((broker) => broker.nodeId), ...[...voters, ...observers].map(({ replicaId }) => replicaId)];
  if (!known.includes(nodeId)) throw new ToolError(`the cluster has no running node ${nodeId}`);
  // A process stops only together with its machine.
  const machine = (await describeMachines(admin)).find(({ brokerIds }) => brokerIds.includes(nodeId));
  const { id: machineId, brokerIds: companions } = machine ?? { id: nodeId, brokerIds: [nodeId] };
  const names = await topicNames(admin);
  const topics = (await describedTopics(admin, names)).filter(({ partitions }) =>
    partitions.some(({ inSyncReplicas }) => inSyncReplicas.some((id) => companions.includes(id))),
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
  const problem = stopProblem({ nodeId: machineId, companions, partitions, voters, skipsUnavoidable });
  if (problem !== null) throw new ToolError(`without node ${nodeId}, ${problem}`);
  if (!skipsUnavoidable && nodes.some((broker) => broker.nodeId === machineId)) await checkLogins(admin, machineId);
  return nodeId;
}

/** A node that cannot log in again would not come back. A user who may not read its settings gets the other checks all the same. */
async function checkLogins(admin: Admin, nodeId: number): Promise<void> {
  const resource = { type: 'broker', name: String(nodeId), names: [LOGIN_PROBLEMS_ENTRY] } as const;
  const [described] = await admin.describeConfigs([resource]);
  const problems = reportedLoginProblems(described?.configs ?? []).map(loginProblemText);
  if (problems.length > 0) throw new ToolError(`node ${nodeId} could not rejoin the cluster: ${problems.join('; ')}`);
}

/** A guess could allow stopping the wrong node, so the address must be the advertised one. */
function idOf(address: string, nodes: readonly ClusterNode[]): number {
  const matching = nodesAt(address, nodes);
  if (matching.length !== 1)
    throw new ToolError(`${address} is not the advertised address of one broker. Name the node: --can-stop <node-id>`);
  return matching[0]!.nodeId;
}
