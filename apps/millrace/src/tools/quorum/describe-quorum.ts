/** `kafka-metadata-quorum describe`. */
import type { QuorumDescription, QuorumReplica, Admin } from '@millrace/admin';
import { ZERO_UUID } from '@millrace/protocol/internal';
import { addressText } from '@millrace/text/address';
import type { CommonOptions } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { printJson, printTable } from '../../cli/output.js';
import { ToolError } from '../../cli/tool.js';

export interface DescribeOptions extends CommonOptions {
  status?: true;
  replication?: true;
  humanReadable?: true;
}

export function checkDescribeOptions({ status, replication, humanReadable }: DescribeOptions): void {
  if (status && replication) throw new ToolError('Only one of --status or --replication should be specified with describe sub-command');
  if (!status && !replication) throw new ToolError('One of --status or --replication must be specified with describe sub-command');
  if (status && humanReadable) throw new ToolError('The option --human-readable is only supported along with --replication');
}

export async function describeQuorum(options: DescribeOptions, admin: Admin, io: ToolIo): Promise<void> {
  const quorum = await admin.describeMetadataQuorum();
  const leader = quorum.voters.find(({ replicaId }) => replicaId === quorum.leaderId);
  if (leader === undefined) throw new ToolError('The quorum has no leader at the moment. Try again.');
  if (options.replication) return printReplication(quorum, leader, options, io);
  const { clusterId } = await admin.describeCluster();
  const status = {
    clusterId,
    leaderId: quorum.leaderId,
    leaderEpoch: quorum.leaderEpoch,
    highWatermark: quorum.highWatermark,
    ...followerLag(quorum, leader),
    currentVoters: quorum.voters.map((replica) => nodeOf(replica, quorum)),
    currentObservers: quorum.observers.map((replica) => nodeOf(replica, quorum)),
  };
  if (options.json) return printJson(io, status);
  const nodes = (list: readonly QuorumNode[]): string => `[${list.map(nodeText).join(', ')}]`;
  const lines = { ...status, currentVoters: nodes(status.currentVoters), currentObservers: nodes(status.currentObservers) };
  for (const [name, value] of Object.entries(lines)) io.out(`${`${name.charAt(0).toUpperCase()}${name.slice(1)}:`.padEnd(24)}${value}`);
}

/** How far the slowest voter is behind the leader, in records and in time. */
function followerLag({ voters }: QuorumDescription, leader: QuorumReplica): { maxFollowerLag: number; maxFollowerLagTimeMs: number } {
  const slowest = voters.reduce((last, voter) => (voter.logEndOffset < last.logEndOffset ? voter : last), leader);
  const isKnown = leader.lastCaughtUpTimestamp >= 0 && slowest.lastCaughtUpTimestamp >= 0;
  return {
    maxFollowerLag: leader.logEndOffset - slowest.logEndOffset,
    maxFollowerLagTimeMs: slowest === leader ? 0 : isKnown ? leader.lastCaughtUpTimestamp - slowest.lastCaughtUpTimestamp : -1,
  };
}

interface QuorumNode {
  id: number;
  /** Null if it is unknown, as with static voters. */
  directoryId: string | null;
  endpoints: string[];
}

function nodeOf({ replicaId: id, replicaDirectoryId }: QuorumReplica, { nodes }: QuorumDescription): QuorumNode {
  const listeners = nodes.find(({ nodeId }) => nodeId === id)?.listeners ?? [];
  return {
    id,
    directoryId: replicaDirectoryId === ZERO_UUID ? null : replicaDirectoryId,
    endpoints: listeners.map(({ name, host, port }) => `${name}://${addressText({ host, port })}`),
  };
}

/** Kafka's text, which is JSON with a space after each colon and comma. */
function nodeText({ id, directoryId, endpoints }: QuorumNode): string {
  const directory = directoryId === null ? '' : `, "directoryId": ${JSON.stringify(directoryId)}`;
  const list = endpoints.length === 0 ? '' : `, "endpoints": [${endpoints.map((endpoint) => JSON.stringify(endpoint)).join(', ')}]`;
  return `{"id": ${id}${directory}${list}}`;
}

function printReplication(quorum: QuorumDescription, leader: QuorumReplica, options: DescribeOptions, io: ToolIo): void {
  const replicas = [
    { replica: leader, status: 'Leader' },
    ...quorum.voters.filter((voter) => voter !== leader).map((replica) => ({ replica, status: 'Follower' })),
    ...quorum.observers.map((replica) => ({ replica, status: 'Observer' })),
  ].map(({ replica, status }) => ({
    nodeId: replica.replicaId,
    directoryId: replica.replicaDirectoryId,
    logEndOffset: replica.logEndOffset,
    lag: leader.logEndOffset - replica.logEndOffset,
    lastFetchTimestamp: replica.lastFetchTimestamp,
    lastCaughtUpTimestamp: replica.lastCaughtUpTimestamp,
    status,
  }));
  if (options.json) return printJson(io, replicas);
  const time = (timestamp: number): string =>
    options.humanReadable && timestamp >= 0 ? `${Math.max(0, io.nowMs() - timestamp)} ms ago` : String(timestamp);
  printTable(
    io,
    ['NodeId', 'DirectoryId', 'LogEndOffset', 'Lag', 'LastFetchTimestamp', 'LastCaughtUpTimestamp', 'Status'],
    replicas.map((one) => [
      one.nodeId,
      one.directoryId,
      one.logEndOffset,
      one.lag,
      time(one.lastFetchTimestamp),
      time(one.lastCaughtUpTimestamp),
      one.status,
    ]),
  );
}
