/** A tombstone deletes a key only in its own partition, and clients differ in how they choose one. So `produce` looks for the key. */
import type { Platform } from '@millrace/platform';
import { ErrorCode, KafkaError, partitionForKey } from '@millrace/protocol/internal';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import { readRanges, type Range } from '../backup/read-ranges.js';
import { offsetsAt, progressOf, requireAll, sum, withClients, type Transfer } from '../backup/transfer.js';
import type { ConsoleProducerOptions } from './console-producer-options.js';

/**
 * Empty for the default partition: the topic lacks the key, or the user may not read it. A sink may still need the tombstone then.
 * @throws ToolError if the topic lacks the key and has another partitioner, because a misplaced key stops a join of Streams
 */
export async function partitionsOfKey(options: ConsoleProducerOptions, key: Buffer, io: ToolIo, platform: Platform): Promise<number[]> {
  const { topic } = options;
  let searched: Searched[] = [];
  try {
    await withClients(options, io, async (transfer) => void (searched = await search(transfer, topic, key)), platform);
  } catch (error) {
    if (!(error instanceof KafkaError) || error.code !== ErrorCode.TOPIC_AUTHORIZATION_FAILED) throw error;
    io.err(`Warning: without permission to read ${topic}, the tombstone may miss the partition of its key. Give it with --partition.`);
    return [];
  }
  const endingIn = (last: Searched['last']): number[] => searched.flatMap((one) => (one.last === last ? one.partition : []));
  const withValue = endingIn('value');
  if (withValue.length > 0) return withValue;
  const deleted = endingIn('tombstone');
  const problem = `${topic} has no value for this key. If you expected one, check --key and --key-format.`;
  if (deleted.length === 0 && searched.some(({ hasMisplacedKey }) => hasMisplacedKey))
    throw new ToolError(`${problem} Its keys are not where Kafka's partitioner puts them, so a tombstone needs --partition.`);
  io.err(`Warning: ${problem}`);
  return deleted;
}

interface Searched {
  readonly partition: number;
  /** The newest record with the key. */
  last: 'value' | 'tombstone' | null;
  hasMisplacedKey: boolean;
}

async function search(transfer: Transfer, topic: string, key: Buffer): Promise<Searched[]> {
  const [described] = requireAll(await transfer.admin.describeTopics([topic]), () => `describe ${topic}`);
  const partitions = described!.partitions.map(({ partition }) => ({ topic, partition }));
  const starts = await offsetsAt(transfer, partitions, 'earliest');
  const ends = await offsetsAt(transfer, partitions, 'latest');
  const ranges = partitions.map((place, index): Range & Searched => {
    return { ...place, start: starts[index]!, end: ends[index]!, last: null, hasMisplacedKey: false };
  });
  const progress = progressOf(transfer, 'Searching', sum(ends) - sum(starts));
  for await (const { range, records, from, next } of readRanges(transfer, ranges)) {
    for (const record of records) {
      if (record.key === null) continue;
      if (key.equals(record.key)) range.last = record.value === null ? 'tombstone' : 'value';
      range.hasMisplacedKey ||= partitionForKey(record.key, partitions.length) !== range.partition;
    }
    progress(next - from, range);
  }
  return ranges;
}
