/** The clusters that are simulated: which nodes they have, and the settings of each node. */
import type { FormatOptions } from '@millrace/broker';
import { DATA_DIRECTORY } from './broker-host.js';

export interface ClusterShape {
  readonly name: string;
  readonly nodes: readonly ClusterShapeNode[];
  /** The first voters of a quorum whose voters can change (KIP-853); null if `controller.quorum.voters` has them. */
  readonly firstVoters: readonly number[] | null;
}

interface ClusterShapeNode {
  readonly id: number;
  readonly isController: boolean;
  readonly isBroker: boolean;
}

const combined = (count: number): ClusterShape['nodes'] =>
  Array.from({ length: count }, (_, index) => ({ id: index + 1, isController: true, isBroker: true }));

export const clusterShapes = {
  three: { name: '3 combined nodes', nodes: combined(3), firstVoters: null },
  five: { name: '5 combined nodes', nodes: combined(5), firstVoters: null },
  changing: {
    name: '3 combined nodes and a spare controller',
    nodes: [...combined(3), { id: 4, isController: true, isBroker: false }],
    firstVoters: [1, 2, 3],
  },
  separate: {
    name: '3 controllers and 4 brokers',
    nodes: [
      ...[1, 2, 3, 4].map((id) => ({ id, isController: false, isBroker: true })),
      ...[11, 12, 13].map((id) => ({ id, isController: true, isBroker: false })),
    ],
    firstVoters: null,
  },
} as const satisfies Record<string, ClusterShape>;

const BROKER_PORT = 9092;
const CONTROLLER_PORT = 9093;
/** Brokers have a second log directory, which can fail while they continue. */
export const SECOND_DIRECTORY = '/disk/more';

export const hostOf = (id: number): string => `node-${id}`;

export function bootstrapServersOf({ nodes }: ClusterShape): string {
  return nodes
    .filter(({ isBroker }) => isBroker)
    .map(({ id }) => `${hostOf(id)}:${BROKER_PORT}`)
    .join(',');
}

/** The controllers with their addresses. */
export function controllersOf({ nodes }: ClusterShape): { id: number; host: string; port: number }[] {
  return nodes.filter(({ isController }) => isController).map(({ id }) => ({ id, host: hostOf(id), port: CONTROLLER_PORT }));
}

/** The voters for the formatting of a node. */
export function initialVotersOf(shape: ClusterShape, nodeId: number): FormatOptions['initialVoters'] {
  if (shape.firstVoters?.includes(nodeId) !== true) return 'none';
  return controllersOf(shape)
    .filter(({ id }) => shape.firstVoters!.includes(id))
    .map(({ id, host, port }) => ({
      id,
      directoryId: `${String(id).padStart(21, 'D')}A`,
      endpoints: [{ name: 'CONTROLLER', host, port }],
      minKraftVersion: 0,
      maxKraftVersion: 1,
    }));
}

/** `variant`: 0 to 2. Seeds differ in how often files roll, snapshots are written and checkpoints are made. */
export function clusterProperties(shape: ClusterShape, id: number, variant: number): Record<string, string> {
  const { isBroker, isController } = shape.nodes.find((node) => node.id === id)!;
  const controllers = controllersOf(shape);
  const listeners = [
    ...(isBroker ? [`PLAINTEXT://${hostOf(id)}:${BROKER_PORT}`] : []),
    ...(isController ? [`CONTROLLER://${hostOf(id)}:${CONTROLLER_PORT}`] : []),
  ];
  return {
    'process.roles': [...(isBroker ? ['broker'] : []), ...(isController ? ['controller'] : [])].join(','),
    'node.id': String(id),
    listeners: listeners.join(','),
    'controller.listener.names': 'CONTROLLER',
    ...(shape.firstVoters === null
      ? { 'controller.quorum.voters': controllers.map((one) => `${one.id}@${one.host}:${one.port}`).join(',') }
      : { 'controller.quorum.bootstrap.servers': controllers.map(({ host, port }) => `${host}:${port}`).join(',') }),
    'log.dirs': isBroker ? `${DATA_DIRECTORY},${SECOND_DIRECTORY}` : DATA_DIRECTORY,
    'default.replication.factor': '3',
    'min.insync.replicas': '2',
    'offsets.topic.replication.factor': '3',
    'offsets.topic.num.partitions': '2',
    'group.initial.rebalance.delay.ms': variant === 0 ? '0' : '500',
    'group.min.session.timeout.ms': '1000',
    'auto.create.topics.enable': 'false',
    'broker.heartbeat.interval.ms': '500',
    'broker.session.timeout.ms': '3000',
    'replica.lag.time.max.ms': variant === 1 ? '1500' : '4000',
    'replica.fetch.backoff.ms': '200',
    'log.roll.ms': variant === 1 ? '2000' : '9000',
    'log.flush.offset.checkpoint.interval.ms': variant === 2 ? '700' : '5000',
    'replica.high.watermark.checkpoint.interval.ms': variant === 0 ? '700' : '5000',
    'log.flush.start.offset.checkpoint.interval.ms': variant === 1 ? '5000' : '700',
    'log.segment.delete.delay.ms': '500',
    'metadata.log.max.record.bytes.between.snapshots': variant === 0 ? '3000' : '20000',
    // Nodes that were away then need a snapshot.
    'metadata.max.retention.bytes': '0',
  };
}
