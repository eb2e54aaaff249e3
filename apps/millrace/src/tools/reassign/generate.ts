/** `kafka-reassign-partitions --generate`: proposes an assignment as the controller would make it for new topics. */
import type { Admin } from '@millrace/admin';
import { brokersOfNodes, describeMachines, type Machine } from '@millrace/balancer';
import { bestEffortFactors, type ReplicationFactors } from '@millrace/admin/internal/current-factors';
import { placeReplicas } from '@millrace/controller';
import { ImmutableMap, machineFeature, MetadataImage, type BrokerRegistration } from '@millrace/metadata';
import { nodeTimers } from '@millrace/platform';
import type { ClusterNode } from '../../cli/cluster.js';
import type { ToolIo } from '../../cli/io.js';
import { brokerIds } from '../log-dirs.js';
import { printJson } from '../../cli/output.js';
import { ToolError } from '../../cli/tool.js';
import { currentAssignments } from './current-assignments.js';
import { parseTopics, reassignmentDocument, type Assignment } from './reassignment-json.js';
import type { ReassignOptions, ReassignWorld } from './reassign-partitions.js';

export async function generateAssignment(options: ReassignOptions, admin: Admin, io: ToolIo, world: ReassignWorld): Promise<void> {
  const file = options.topicsToMoveJsonFile ?? '';
  const topics = parseTopics(file, io.readText(file));
  const ids = brokerIds(options.brokerList ?? '', '--broker-list');
  const twice = ids.find((id, index) => ids.indexOf(id) < index);
  if (twice !== undefined) throw new ToolError(`--broker-list contains ${twice} more than once`);
  const { brokers: nodes } = await admin.describeCluster();
  const unknown = ids.filter((id) => !nodes.some((node) => node.nodeId === id));
  if (unknown.length > 0)
    throw new ToolError(
      `--broker-list contains ${unknown.join(',')}: expected some of the brokers ${nodes.map(({ nodeId }) => nodeId).join(',')}`,
    );
  const current = await currentAssignments(topics, admin);
  const machines = await describeMachines(admin);
  const processes = brokersOfNodes(machines, ids);
  const brokers = nodes
    .filter(({ nodeId }) => processes.includes(nodeId))
    .map((node) => (options.disableRackAware ? { ...node, rack: null } : node));
  if (brokers.some(({ rack }) => rack === null) && brokers.some(({ rack }) => rack !== null))
    throw new ToolError('Not all brokers have rack information. Add --disable-rack-aware to ignore the racks.');
  const factors = await bestEffortFactors(admin, await admin.describeTopics(topics), nodeTimers());
  const proposed = topics.flatMap((topic) =>
    spread(
      current.filter((one) => one.topic === topic),
      brokers.map((broker) => registration(broker, machines)),
      factors,
      world,
    ),
  );
  if (options.json) return printJson(io, { current: reassignmentDocument(current), proposed: reassignmentDocument(proposed) });
  io.out(`Current partition replica assignment\n${JSON.stringify(reassignmentDocument(current))}\n`);
  io.out(`Proposed partition reassignment configuration\n${JSON.stringify(reassignmentDocument(proposed))}`);
}

/** New replicas for the partitions of one topic, with the same replication factor. */
function spread(
  partitions: readonly Assignment[],
  brokers: readonly BrokerRegistration[],
  factors: ReplicationFactors,
  { below }: ReassignWorld,
): Assignment[] {
  const registrations = new Map(brokers.map((broker) => [broker.id, broker]));
  const image = new MetadataImage({
    ...MetadataImage.empty.parts,
    brokers: ImmutableMap.empty<number, BrokerRegistration>().with(registrations),
  });
  const [first] = partitions;
  const replicationFactor = first === undefined ? 0 : factors(first.topic, first).target;
  const placement = placeReplicas(image, { partitions: partitions.length, replicationFactor }, { below });
  if ('problem' in placement) throw new ToolError(placement.problem);
  return partitions.map((partition, index) => {
    const replicas = placement.assignments[index] ?? [];
    return { ...partition, replicas, logDirs: replicas.map(() => null) };
  });
}

function registration({ nodeId: id, rack }: ClusterNode, machines: readonly Machine[]): BrokerRegistration {
  const machine = machines.find((one) => one.brokerIds.includes(id));
  return {
    id,
    rack,
    epoch: 0,
    incarnationId: '',
    listeners: [{ name: '', host: machine?.host ?? '', port: 0, securityProtocol: 0 }],
    features: [machineFeature(machine?.id ?? id)],
    fenced: false,
    inControlledShutdown: false,
    isMigratingZkBroker: false,
    directories: [],
    cordonedDirectories: null,
  };
}
