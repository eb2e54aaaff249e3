/** `kafka-consumer-groups --describe [--offsets]`: committed offsets, log end offsets, lag, and the members that read. */
import type { Admin, CommittedOffset, GroupDescription, MemberDescription, TopicPartition } from '@millrace/admin';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import type { ToolIo } from '../../cli/io.js';
import { offsetsOrErrors } from '../../cli/log-offsets.js';
import { cell, columnWidth, printHeading, printJson } from '../../cli/output.js';
import { GROUPS_AT_ONCE } from '../batches.js';
import { describedGroups, printStateMessage, type DescribeGroupsOptions } from './describe-states.js';

interface OffsetRow {
  group: string;
  topic: string | null;
  partition: number | null;
  leaderEpoch: number | null;
  offset: number | null;
  logEndOffset: number | null;
  lag: number | null;
  consumerId: string | null;
  host: string | null;
  clientId: string | null;
}

export async function describeOffsets(
  groupIds: readonly string[],
  { verbose, json }: DescribeGroupsOptions,
  admin: Admin,
  io: ToolIo,
): Promise<number> {
  const described: object[] = [];
  const rowsOf = async (group: GroupDescription): Promise<OffsetRow[]> => (group.state === 'Dead' ? [] : await offsetRows(group, admin));
  await mapConcurrently(await describedGroups(groupIds, admin), rowsOf, {
    concurrency: GROUPS_AT_ONCE,
    onResult(rows, group) {
      if (printStateMessage(group.groupId, group.state, rows.length, io) && !json) printRows(rows, verbose === true, io);
      described.push({ groupId: group.groupId, state: group.state, offsets: rows.map(({ group: _, ...row }) => row) });
    },
  });
  if (json) printJson(io, described);
  return 0;
}

/** Members with the most partitions come first, then committed partitions that no member reads. */
async function offsetRows(group: GroupDescription, admin: Admin): Promise<OffsetRow[]> {
  const committed = new Map((await admin.listConsumerGroupOffsets(group.groupId)).map((offset) => [keyOf(offset), offset]));
  const readers = group.members
    .filter((member) => member.assignment.length > 0)
    .toSorted((a, b) => b.assignment.length - a.assignment.length);
  const assigned = new Set(readers.flatMap((member) => member.assignment.map(keyOf)));
  const orphans = [...committed.values()].filter((offset) => !assigned.has(keyOf(offset)));
  const ends = await logEndOffsets([...readers.flatMap((member) => member.assignment), ...orphans], admin);
  const rowsOf = (partitions: readonly TopicPartition[], reader: MemberDescription | null): OffsetRow[] =>
    partitions
      .toSorted(byTopicAndPartition)
      .map((partition) => offsetRow(group.groupId, partition, committed.get(keyOf(partition)), ends.get(keyOf(partition)) ?? null, reader));
  return [...readers.flatMap((member) => rowsOf(member.assignment, member)), ...rowsOf(orphans, null)];
}

function offsetRow(
  group: string,
  { topic, partition }: TopicPartition,
  committed: CommittedOffset | undefined,
  logEndOffset: number | null,
  reader: MemberDescription | null,
): OffsetRow {
  const offset = committed === undefined || committed.offset === -1 ? null : committed.offset;
  return {
    group,
    topic,
    partition,
    leaderEpoch: committed === undefined || committed.leaderEpoch < 0 ? null : committed.leaderEpoch,
    offset,
    logEndOffset,
    lag: offset === null || logEndOffset === null ? null : logEndOffset - offset,
    consumerId: reader?.memberId ?? null,
    host: reader?.clientHost ?? null,
    clientId: reader?.clientId ?? null,
  };
}

async function logEndOffsets(partitions: readonly TopicPartition[], admin: Admin): Promise<Map<string, number>> {
  if (partitions.length === 0) return new Map();
  const ends = await offsetsOrErrors(admin, partitions, 'latest');
  return new Map(ends.filter((end) => end.error === null).map((end) => [keyOf(end), end.offset]));
}

function printRows(rows: readonly OffsetRow[], verbose: boolean, io: ToolIo): void {
  const widths = {
    group: columnWidth(
      rows.map((row) => row.group),
      15,
    ),
    topic: columnWidth(
      rows.map((row) => row.topic),
      15,
    ),
    consumerId: columnWidth(
      rows.map((row) => row.consumerId),
      15,
    ),
    host: columnWidth(
      rows.map((row) => row.host),
      15,
    ),
  };
  const line = (row: Record<keyof OffsetRow, string | number | null>): string =>
    [
      cell(row.group, widths.group),
      cell(row.topic, widths.topic),
      cell(row.partition, 10),
      ...(verbose ? [cell(row.leaderEpoch, 15)] : []),
      cell(row.offset, 15),
      cell(row.logEndOffset, 15),
      cell(row.lag, 15),
      cell(row.consumerId, widths.consumerId),
      cell(row.host, widths.host),
      row.clientId ?? '-',
    ].join(' ');
  const header = {
    group: 'GROUP',
    topic: 'TOPIC',
    partition: 'PARTITION',
    leaderEpoch: 'LEADER-EPOCH',
    offset: 'CURRENT-OFFSET',
    logEndOffset: 'LOG-END-OFFSET',
    lag: 'LAG',
    consumerId: 'CONSUMER-ID',
    host: 'HOST',
    clientId: 'CLIENT-ID',
  };
  io.out('');
  printHeading(io, line(header));
  for (const row of rows) io.out(line({ ...row }));
}

function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

function byTopicAndPartition(a: TopicPartition, b: TopicPartition): number {
  if (a.topic !== b.topic) return a.topic < b.topic ? -1 : 1;
  return a.partition - b.partition;
}
