/** A tombstone deletes a key only in its own partition, and clients differ in how they choose one. So `produce` looks for the key. */
import type { Platform } from '@millrace/platform';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import type { ToolIo } from '../../cli/io.js';
import { readRanges } from '../backup/read-ranges.js';
import { offsetsAt, progressOf, requireAll, sum, withClients, type Transfer } from '../backup/transfer.js';
import type { ConsoleProducerOptions } from './console-producer-options.js';

/** Empty if no partition has a value for the key, or if the user may not read the topic. A sink may still need the tombstone then. */
export async function partitionsOfKey(options: ConsoleProducerOptions, key: Buffer, io: ToolIo, platform: Platform): Promise<number[]> {
  const { topic } = options;
  let found: number[] = [];
  try {
    await withClients(options, io, async (transfer) => void (found = await search(transfer, topic, key)), platform);
    if (found.length === 0) io.err(`Warning: ${topic} has no value for this key. If you expected one, check --key and --key-format.`);
  } catch (error) {
    if (!(error instanceof KafkaError) || error.code !== ErrorCode.TOPIC_AUTHORIZATION_FAILED) throw error;
    io.err(`Warning: without permission to read ${topic}, the tombstone may miss the partition of its key. Give it with --partition.`);
  }
  return found;
}

async function search(transfer: Transfer, topic: string, key: Buffer): Promise<number[]> {
  const [described] = requireAll(await transfer.admin.describeTopics([topic]), () => `describe ${topic}`);
  const partitions = described!.partitions.map(({ partition }) => ({ topic, partition }));
  const [starts, ends] = [await offsetsAt(transfer, partitions, 'earliest'), await offsetsAt(transfer, partitions, 'latest')];
  const ranges = partitions.map((place, index) => ({ ...place, start: starts[index]!, end: ends[index]!, hasValue: false }));
  const progress = progressOf(transfer, 'Searching', sum(ends) - sum(starts));
  for await (const { range, records, from, next } of readRanges(transfer, ranges)) {
    for (const record of records) if (record.key !== null && key.equals(record.key)) range.hasValue = record.value !== null;
    progress(next - from, range);
  }
  return ranges.flatMap(({ partition, hasValue }) => (hasValue ? partition : []));
}
