/** `kafka-consumer-groups --reset-offsets`. */
import type { Admin, TopicPartition } from '@millrace/admin';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { describedConsumerGroups } from '../../cli/admin-results.js';
import type { ToolIo } from '../../cli/io.js';
import { cell, columnWidth, printHeading, printJson } from '../../cli/output.js';
import { printable } from '../../cli/printable.js';
import { GROUPS_AT_ONCE } from '../batches.js';
import type { GroupsOptions } from './groups-options.js';
import { newOffsets, type NewOffset } from './new-offsets.js';
import { partitionsOfTopics, requirePartitions } from './topic-scope.js';

interface LookedUp {
  /** For standard error. */
  readonly messages: readonly string[];
  /** Missing if the group is left out. */
  readonly offsets?: NewOffset[];
}

export async function resetOffsets(groupIds: readonly string[], options: GroupsOptions, admin: Admin, io: ToolIo): Promise<number> {
  const groups = await describedConsumerGroups(admin, groupIds);
  await resetInactiveGroups(groups, (groupId) => partitionsToReset(groupId, options, admin), options, admin, io);
  return 0;
}

/**
 * Resets the groups without members, and returns them. Without `--execute` it only shows the new offsets.
 * @param partitionsOf the partitions to reset, unless a file names them. It prints to the `io` that it gets, which keeps the order of the groups.
 */
export async function resetInactiveGroups(
  groups: readonly { readonly groupId: string; readonly state: string }[],
  partitionsOf: (groupId: string, io: ToolIo) => Promise<readonly TopicPartition[]>,
  options: GroupsOptions,
  admin: Admin,
  io: ToolIo,
): Promise<string[]> {
  const groupIds = groups.map(({ groupId }) => groupId);
  // The reader of CSV would delay --help.
  const { readResetPlan, resetPlanLine } = await import('./reset-plan.js');
  const plan = options.fromFile === undefined ? null : readResetPlan(options.fromFile, io, groupIds);
  const results = new Map<string, NewOffset[]>();
  const lookUp = async ({ groupId, state }: (typeof groups)[number]): Promise<LookedUp> => {
    if (state !== 'Empty' && state !== 'Dead')
      return {
        messages: [`\nError: Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${state}.`],
      };
    if (plan !== null && !plan.has(groupId)) return { messages: [`\nError: No reset plan for group ${groupId} found`] };
    const messages: string[] = [];
    const deferred: ToolIo = { ...io, err: (line) => void messages.push(line) };
    const planned = plan?.get(groupId) ?? null;
    await requirePartitions(planned ?? [], admin);
    const partitions = planned ?? (await partitionsOf(groupId, deferred));
    return { messages, offsets: await newOffsets(groupId, partitions, options, planned, admin, deferred) };
  };
  await mapConcurrently(groups, lookUp, {
    concurrency: GROUPS_AT_ONCE,
    // The groups are changed in turn, so that a failure leaves all later ones as they are.
    async onResult({ messages, offsets }, { groupId }) {
      for (const line of messages) io.err(line);
      if (offsets === undefined) return;
      if (options.execute && offsets.length > 0) await admin.alterConsumerGroupOffsets(groupId, offsets);
      results.set(groupId, offsets);
    },
  });
  if (results.size > 0 && !options.execute && !options.dryRun)
    io.err('WARN: No action will be performed as the --execute option is missing.');
  if (options.json)
    printJson(
      io,
      [...results].map(([groupId, offsets]) => ({ groupId, offsets })),
    );
  else if (options.export)
    printExport(
      [...results].flatMap(([groupId, offsets]) =>
        offsets.map((offset) => resetPlanLine(options.group?.length === 1 ? null : groupId, offset)),
      ),
      io,
    );
  else printOffsets(results, io);
  return [...results.keys()];
}

/** A file needs the exact names of the groups, with their control characters. A terminal must not get those. */
function printExport(lines: readonly string[], io: ToolIo): void {
  io.write(`${lines.map((line) => (io.isOutputTerminal === true ? printable(line) : line)).join('\n')}\n`);
}

export async function partitionsToReset(groupId: string, options: GroupsOptions, admin: Admin): Promise<TopicPartition[]> {
  if (options.topic !== undefined && !options.allTopics) return partitionsOfTopics(options.topic, admin);
  return (await admin.listConsumerGroupOffsets(groupId)).map(({ topic, partition }) => ({ topic, partition }));
}

export function printOffsets(results: ReadonlyMap<string, readonly NewOffset[]>, io: ToolIo): void {
  if (results.size === 0) return;
  const groupWidth = columnWidth([...results.keys()], 15);
  const topicWidth = columnWidth(
    [...results.values()].flat().map(({ topic }) => topic),
    15,
  );
  const line = (group: string, topic: string, partition: string | number, offset: string | number): string =>
    `${cell(group, groupWidth)} ${cell(topic, topicWidth)} ${cell(partition, 10)} ${offset}`;
  io.out('');
  printHeading(io, line('GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET'));
  for (const [groupId, offsets] of results)
    for (const { topic, partition, offset } of offsets) io.out(line(groupId, topic, partition, offset));
}
