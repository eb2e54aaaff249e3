/** `kafka-reassign-partitions --execute`. */
import type { ReplicaMove, Admin, ItemResult, TopicPartition } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal/results-of';
import type { ToolIo } from '../../cli/io.js';
import { progressPace } from '../../cli/progress.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError } from '../../cli/tool.js';
import { byTopicAndPartition } from '../../cli/topic-filter.js';
import { currentAssignments } from './current-assignments.js';
import { reassignmentDocument, type Assignment } from './reassignment-json.js';
import type { ReassignOptions, ReassignWorld } from './reassign-partitions.js';
import { throttleLogDirs, throttleReplication } from './throttles.js';

/** The time between two attempts to move a replica that its broker does not have yet. */
const RETRY_MS = 100;

export interface MoveOptions extends ReassignOptions {
  /** When to give up moves between log directories that cannot start. */
  deadlineMs: number;
}

export async function executeReassignments(
  targets: readonly Assignment[],
  options: MoveOptions,
  admin: Admin,
  io: ToolIo,
  world: ReassignWorld,
): Promise<void> {
  const ongoing = await admin.listPartitionReassignments();
  if (ongoing.length > 0 && !options.additional)
    throw new ToolError(
      'Cannot execute because there is an existing partition assignment. Use --additional to start this one too, or to change the throttle of the existing one.',
    );
  await requireBrokers(targets, admin);
  const current = await currentAssignmentsOf(targets, admin);
  io.out(`Current partition replica assignment\n\n${JSON.stringify(reassignmentDocument(current))}\n`);
  io.out('Save this to use as the --reassignment-json-file option during rollback');

  const moves = directoryMoves(targets);
  const { throttle = -1, replicaAlterLogDirsThrottle: logDirThrottle = -1 } = options;
  if (throttle >= 0 || logDirThrottle >= 0)
    io.out('Warning: You must run --verify periodically, until the reassignment completes, to ensure the throttle is removed.');
  if (throttle >= 0) await throttleReplication(throttle, { targets, current, ongoing }, admin, io);
  if (logDirThrottle >= 0) await throttleLogDirs(logDirThrottle, new Set(moves.map(({ nodeId }) => nodeId)), admin, io);

  const results = await resultsOf(
    admin.alterPartitionReassignments(
      targets.map(({ topic, partition, replicas }) => ({ topic, partition, replicas })),
      { allowReplicationFactorChange: options.disallowReplicationFactorChange !== true },
    ),
  );
  throwFailures('Error reassigning partition(s)', results);
  const names = targets.map(({ topic, partition }) => `${topic}-${partition}`);
  io.out(`Successfully started partition reassignment${names.length === 1 ? '' : 's'} for ${names.join(',')}`);
  await moveDirectories(moves, options.deadlineMs, admin, io, world);
}

/** One line for all failures. */
export function throwFailures(what: string, results: readonly (TopicPartition & ItemResult)[]): void {
  const failed = results.filter(({ error }) => error !== null).toSorted(byTopicAndPartition);
  if (failed.length > 0)
    throw new ToolError(`${what}: ${failed.map(({ topic, partition, error }) => `${topic}-${partition}: ${oneLine(error)}`).join('; ')}`);
}

async function requireBrokers(targets: readonly Assignment[], admin: Admin): Promise<void> {
  const nodes = (await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId);
  const unknown = targets.flatMap(({ replicas }) => replicas).find((id) => !nodes.includes(id));
  if (unknown !== undefined) throw new ToolError(`Unknown broker id ${unknown}. The live brokers are ${nodes.join(',')}.`);
}

async function currentAssignmentsOf(targets: readonly Assignment[], admin: Admin): Promise<Assignment[]> {
  const all = await currentAssignments(
    targets.map(({ topic }) => topic),
    admin,
  );
  return targets.map(({ topic, partition }) => {
    const found = all.find((one) => one.topic === topic && one.partition === partition);
    if (found === undefined) throw new ToolError(`Unable to find partition: ${topic}-${partition}`);
    return found;
  });
}

function directoryMoves(targets: readonly Assignment[]): ReplicaMove[] {
  return targets.flatMap(({ topic, partition, replicas, logDirs }) =>
    replicas.flatMap((nodeId, index) => {
      const path = logDirs[index] ?? null;
      return path === null ? [] : [{ topic, partition, nodeId, path }];
    }),
  );
}

/** Starts moves between log directories. A replica that is new on its broker can move only once it is there, so this tries again. */
export async function moveDirectories(
  moves: readonly ReplicaMove[],
  deadlineMs: number,
  admin: Admin,
  io: ToolIo,
  world: ReassignWorld,
): Promise<void> {
  let waiting = moves;
  const isDue = progressPace(io);
  while (waiting.length > 0) {
    const results = await resultsOf(admin.alterReplicaLogDirs(waiting));
    for (const { topic, partition, nodeId, path, error } of results) {
      if (error === null)
        io.out(`Successfully started moving log directory to ${path} for replica ${topic}-${partition} with broker ${nodeId}`);
      else if (error.name !== 'REPLICA_NOT_AVAILABLE')
        throw new ToolError(`Failed to alter dir for ${topic}-${partition}-${nodeId} to ${path}: ${oneLine(error)}`);
    }
    waiting = results.filter(({ error }) => error !== null);
    if (waiting.length === 0) return;
    if (io.nowMs() >= deadlineMs) {
      const names = waiting.map(({ topic, partition, nodeId }) => `${topic}-${partition}-${nodeId}`).join(',');
      throw new ToolError(
        `Timed out before log directory move${waiting.length === 1 ? '' : 's'} could be started for: ${names}. Run the command again with --additional when the replicas are on their brokers.`,
      );
    }
    if (isDue()) io.progress(`Waiting for ${waiting.length} of ${moves.length} replicas to arrive on their brokers.`);
    await world.pause(RETRY_MS);
  }
}
