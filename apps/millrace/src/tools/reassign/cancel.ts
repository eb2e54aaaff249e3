/** `kafka-reassign-partitions --cancel`. */
import type { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal/results-of';
import type { ToolIo } from '../../cli/io.js';
import { byTopicAndPartition } from '../../cli/topic-filter.js';
import { moveDirectories, throwFailures, type MoveOptions } from './execute.js';
import type { Assignment } from './reassignment-json.js';
import type { ReassignWorld } from './reassign-partitions.js';
import { clearThrottles } from './throttles.js';
import { directoryStates } from './verify.js';

export async function cancelReassignments(
  targets: readonly Assignment[],
  options: MoveOptions,
  admin: Admin,
  io: ToolIo,
  world: ReassignWorld,
): Promise<void> {
  const partitions = targets.map(({ topic, partition }) => ({ topic, partition }));
  const active = (await admin.listPartitionReassignments(partitions)).toSorted(byTopicAndPartition);
  if (active.length === 0) io.out('None of the specified partition reassignments are active.');
  else {
    const results = await resultsOf(
      admin.alterPartitionReassignments(active.map(({ topic, partition }) => ({ topic, partition, replicas: null }))),
    );
    throwFailures(`Error cancelling partition reassignment${active.length === 1 ? '' : 's'} for`, results);
    const names = active.map(({ topic, partition }) => `${topic}-${partition}`).join(',');
    io.out(`Successfully cancelled partition reassignment${active.length === 1 ? '' : 's'} for: ${names}`);
  }
  // A move between log directories ends when the replica is moved back to where it still is.
  const moving = (await directoryStates(targets, admin)).flatMap(({ topic, partition, nodeId, current, future }) =>
    current === null || future === null ? [] : [{ topic, partition, nodeId, path: current }],
  );
  if (moving.length === 0) io.out('None of the specified partition moves are active.');
  else await moveDirectories(moving, options.deadlineMs, admin, io, world);
  if (!options.preserveThrottles) await clearThrottles(targets, admin, io, (line) => io.out(line));
}
