/** `kafka-streams-groups --describe`. */
import type { Admin, TopicPartition, StreamsGroupDescription } from '@millrace/admin';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { addressText } from '@millrace/text/address';
import { topicNames } from '../../cli/admin-results.js';
import { offsetsOrErrors } from '../../cli/log-offsets.js';
import { GROUPS_AT_ONCE } from '../batches.js';
import { partitionsOfWholeTopics } from '../consumer-groups/topic-scope.js';
import type { ToolIo } from '../../cli/io.js';
import { printColumns, printJson } from '../../cli/output.js';
import { byTopicAndPartition } from '../../cli/topic-filter.js';
import type { StreamsGroupsOptions } from './streams-groups-options.js';

export type StreamsGroup = StreamsGroupDescription;
type Assignment = StreamsGroup['members'][number]['assignment'];

interface OffsetRow extends TopicPartition {
  readonly offset: number | null;
  readonly leaderEpoch: number | null;
  readonly logEndOffset: number | null;
  /** Without a committed offset, the whole log is left to read. */
  readonly lag: number | null;
}

export async function describeStreamsGroups(
  groupIds: readonly string[],
  { members: showsMembers, state: showsState, verbose: isVerbose, json }: StreamsGroupsOptions,
  admin: Admin,
  io: ToolIo,
): Promise<number> {
  const verbose = isVerbose === true;
  const described: object[] = [];
  const groups = await describedGroups(groupIds, admin);
  const showsOffsets = !showsMembers && showsState === undefined;
  const existing = new Set(showsOffsets && groups.length > 0 ? await topicNames(admin) : []);
  // The error of a group waits for the line about its state.
  const rowsOf = async (group: StreamsGroup): Promise<OffsetRow[] | Error> =>
    showsOffsets ? await offsetRows(group, existing, admin).catch((error: Error) => error) : [];
  await mapConcurrently(groups, rowsOf, {
    concurrency: GROUPS_AT_ONCE,
    onResult(offsets, group) {
      const { groupId, state, members, ...rest } = group;
      if (state === 'Empty') io.err(`\nStreams group '${groupId}' has no active members.`);
      if (!Array.isArray(offsets)) throw offsets;
      if (showsMembers) {
        described.push(group);
        if (!json && members.length > 0) printMembers(group, verbose, io);
      } else if (showsState !== undefined) {
        described.push({ groupId, state, ...rest, memberCount: members.length });
        if (!json) printState(group, verbose, io);
      } else {
        described.push({ groupId, state, offsets });
        if (!json) printOffsetRows(groupId, offsets, verbose, io);
      }
    },
  });
  if (json) printJson(io, described);
  return 0;
}

/** @throws KafkaError if one of them cannot be described */
export async function describedGroups(groupIds: readonly string[], admin: Admin): Promise<StreamsGroup[]> {
  const groups = (await admin.describeStreamsGroups(groupIds)).toSorted((one, other) => (one.groupId < other.groupId ? -1 : 1));
  for (const { error } of groups) if (error !== null) throw error;
  return groups;
}

/** One row for each partition that the application reads, apart from changelogs. */
async function offsetRows({ groupId, subtopologies }: StreamsGroup, existing: ReadonlySet<string>, admin: Admin): Promise<OffsetRow[]> {
  const read = new Set(subtopologies.flatMap(({ sourceTopics, repartitionSourceTopics }) => [...sourceTopics, ...repartitionSourceTopics]));
  const partitions = await partitionsOfWholeTopics(
    [...read].filter((topic) => existing.has(topic)),
    admin,
  );
  if (partitions.length === 0) return [];
  const committed = new Map((await admin.listConsumerGroupOffsets(groupId)).map((offset) => [nameOf(offset), offset]));
  const [starts, ends] = [await logOffsets(partitions, 'earliest', admin), await logOffsets(partitions, 'latest', admin)];
  return partitions.toSorted(byTopicAndPartition).map(({ topic, partition }) => {
    const name = nameOf({ topic, partition });
    const { offset = -1, leaderEpoch = -1 } = committed.get(name) ?? {};
    const [position, end] = [offset === -1 ? starts.get(name) : offset, ends.get(name)];
    return {
      topic,
      partition,
      offset: offset === -1 ? null : offset,
      leaderEpoch: leaderEpoch < 0 ? null : leaderEpoch,
      logEndOffset: end ?? null,
      lag: end === undefined || position === undefined ? null : end - position,
    };
  });
}

async function logOffsets(partitions: readonly TopicPartition[], which: 'earliest' | 'latest', admin: Admin): Promise<Map<string, number>> {
  const found = await offsetsOrErrors(admin, partitions, which);
  return new Map(found.filter(({ error }) => error === null).map((partition) => [nameOf(partition), partition.offset]));
}

function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

function printOffsetRows(groupId: string, offsets: readonly OffsetRow[], verbose: boolean, io: ToolIo): void {
  const heading = ['GROUP', 'TOPIC', 'PARTITION', ...(verbose ? ['CURRENT-OFFSET', 'LEADER-EPOCH', 'LOG-END-OFFSET'] : []), 'OFFSET-LAG'];
  const rows = offsets.map(({ topic, partition, offset, leaderEpoch, logEndOffset, lag }) => [
    groupId,
    topic,
    partition,
    ...(verbose ? [offset, leaderEpoch, logEndOffset] : []),
    lag,
  ]);
  printColumns(io, heading, [15, 15, -10, ...(verbose ? [-15, -15, -15] : [])], rows);
}

function printState({ groupId, coordinator, state, epoch, assignmentEpoch, members }: StreamsGroup, verbose: boolean, io: ToolIo): void {
  const address = `${addressText(coordinator)} (${coordinator.nodeId})`;
  const epochs = verbose ? [epoch, assignmentEpoch] : [];
  const heading = ['GROUP', 'COORDINATOR (ID)', 'STATE', ...(verbose ? ['GROUP-EPOCH', 'TARGET-ASSIGNMENT-EPOCH'] : []), '#MEMBERS'];
  printColumns(io, heading, [15, 25, -25, ...(verbose ? [-15, -25] : [])], [[groupId, address, state, ...epochs, members.length]]);
}

function printMembers({ groupId, assignmentEpoch, topologyEpoch, members }: StreamsGroup, verbose: boolean, io: ToolIo): void {
  const sorted = members.toSorted((one, other) => (one.memberId < other.memberId ? -1 : 1));
  if (!verbose) {
    const rows = sorted.map(({ memberId, processId, clientId, assignment }) => [
      groupId,
      memberId,
      processId,
      clientId,
      taskTexts(assignment).join(' '),
    ]);
    printColumns(io, ['GROUP', 'MEMBER', 'PROCESS', 'CLIENT-ID', 'ASSIGNMENTS'], [15, 15, 15, 15], rows);
    return;
  }
  const rows = sorted.map(({ memberId, epoch, processId, clientId, assignment, targetAssignment }) => [
    groupId,
    assignmentEpoch,
    topologyEpoch,
    memberId,
    'streams',
    epoch,
    processId,
    clientId,
    [...taskTexts(assignment), ...taskTexts(targetAssignment, 'TARGET-')].join(' '),
  ]);
  const heading = [
    'GROUP',
    'TARGET-ASSIGNMENT-EPOCH',
    'TOPOLOGY-EPOCH',
    'MEMBER',
    'MEMBER-PROTOCOL',
    'MEMBER-EPOCH',
    'PROCESS',
    'CLIENT-ID',
    'ASSIGNMENTS',
  ];
  printColumns(io, heading, [15, -25, -14, 15, -15, -15, 15, 15], rows);
}

/** `ACTIVE: 0:[0,1];`, `STANDBY: 1:[0]; 2:[0];`. */
function taskTexts({ activeTasks, standbyTasks, warmupTasks }: Assignment, prefix = ''): string[] {
  return Object.entries({ ACTIVE: activeTasks, STANDBY: standbyTasks, WARMUP: warmupTasks })
    .filter(([, tasks]) => tasks.length > 0)
    .map(([name, tasks]) => {
      const texts = tasks.map(({ subtopologyId, partitions }) => `${subtopologyId}:[${partitions.join(',')}];`);
      return `${prefix}${name}: ${texts.join(' ')}`;
    });
}
