/** `kafka-consumer-groups --delete` and `--delete-offsets`. */
import type { Admin, TopicPartition } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal/results-of';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import type { ToolIo } from '../../cli/io.js';
import { cell, columnWidth, printHeading } from '../../cli/output.js';
import { oneLine } from '../../cli/one-line.js';
import { deleteEachGroup } from '../groups-of-kind.js';
import { partitionsOfWholeTopics, splitScopes } from './topic-scope.js';

type PartitionResult = TopicPartition & { error: Error | null };

/** Returns the groups that were deleted. */
export async function deleteGroups(groupIds: readonly string[], admin: Admin, io: ToolIo): Promise<string[]> {
  const { deleted, failures } = await deleteEachGroup(groupIds, admin);
  if (failures.length === 0) {
    io.out(`Deletion of requested consumer groups ('${deleted.join(', ')}') was successful.`);
    return deleted;
  }
  io.err('\nError: Deletion of some consumer groups failed:');
  for (const failure of failures) io.err(failure);
  if (deleted.length > 0) io.out(`\nThese consumer groups were deleted successfully: '${deleted.join("', '")}'`);
  return deleted;
}

export async function deleteOffsets(
  groupId: string,
  topics: readonly string[],
  admin: Admin,
  io: ToolIo,
  type: 'consumer' | 'streams' = 'consumer',
): Promise<number> {
  const { partitions, unknownTopics } = await partitionsToDelete(topics, admin);
  const results = partitions.length === 0 ? [] : await tryToDelete(groupId, partitions, admin);
  const failed = results instanceof Error ? results : null;
  const rows = [
    ...unknownTopics,
    ...(results instanceof Error ? partitions.map((partition) => ({ ...partition, error: results })) : results),
  ];
  if (failed !== null) io.err(`\nError: ${failureText(groupId, type, failed)}`);
  else if (rows.some((row) => row.error !== null)) io.err('\nError: Encounter some partition level error, see the follow-up details:');
  else io.out(`Request succeeded for deleting offsets from group ${groupId}.`);
  const topicWidth = columnWidth(
    rows.map(({ topic }) => topic),
    15,
  );
  io.out('');
  printHeading(io, `${cell('TOPIC', topicWidth)} ${cell('PARTITION', 10)} ${cell('STATUS', 15)}`);
  for (const { topic, partition, error } of rows)
    io.out(`${cell(topic, topicWidth)} ${cell(partition, 10)} ${cell(error === null ? 'Successful' : `Error: ${oneLine(error)}`, 15)}`);
  return 0;
}

interface Row {
  topic: string;
  /** Null if the partitions of the topic are not known. */
  partition: number | null;
  error: Error | null;
}

/** A missing topic does not stop the deletion for the others. Named partitions are sent without a check: the broker rejects unknown ones. */
async function partitionsToDelete(
  topics: readonly string[],
  admin: Admin,
): Promise<{ partitions: TopicPartition[]; unknownTopics: Row[] }> {
  const { named, whole } = splitScopes(topics);
  const partitions = [...named];
  const unknownTopics: Row[] = [];
  await mapConcurrently(whole, (topic) => partitionsOfWholeTopics([topic], admin).catch((error: Error) => error), {
    onResult: (found, topic) =>
      found instanceof Error ? unknownTopics.push({ topic, partition: null, error: found }) : partitions.push(...found),
  });
  return { partitions, unknownTopics };
}

/** Returns the failure of the whole request, because the table is printed for it too. */
async function tryToDelete(groupId: string, partitions: readonly TopicPartition[], admin: Admin): Promise<PartitionResult[] | Error> {
  try {
    return await resultsOf(admin.deleteConsumerGroupOffsets(groupId, partitions));
  } catch (error) {
    return error as Error;
  }
}

function failureText(groupId: string, type: string, error: Error): string {
  switch (error.name) {
    case 'INVALID_GROUP_ID':
      return `'${groupId}' is not valid.`;
    case 'GROUP_ID_NOT_FOUND':
      return `'${groupId}' does not exist.`;
    case 'GROUP_AUTHORIZATION_FAILED':
      return `Access to '${groupId}' is not authorized.`;
    case 'NON_EMPTY_GROUP':
      return `Deleting offsets of a ${type} group '${groupId}' is forbidden if the group is not empty.`;
    default:
      return `Encounter some unknown error: ${oneLine(error)}`;
  }
}
