/** `kafka-e2e-latency`: sends a record, waits until it is read, and then sends the next. */
import { resultsOf } from '@millrace/admin/internal/results-of';
import type { ConsumerRecord } from '@millrace/consumer';
import type { Random } from '@millrace/platform';
import type { RecordHeader } from '@millrace/protocol';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import { percentiles, withLoad, type Load, type Properties } from './load.js';
import type { LatencyFlags } from './perf-tools.js';

const POLL_TIMEOUT_MS = 60_000;
const PROGRESS_RECORDS = 1000;

interface Content {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly RecordHeader[];
}

export function e2eLatency(flags: LatencyFlags, properties: Properties, io: ToolIo): Promise<number> {
  const { topic, numRecords } = flags;
  return withLoad(flags, properties, io, async (load) => {
    const { clock, random } = load.platform;
    await createIfMissing(load, topic);
    const producer = load.producer({ 'linger.ms': '0', acks: flags.producerAcks });
    const consumer = load.consumer({ 'enable.auto.commit': 'false', 'auto.offset.reset': 'latest', 'fetch.max.wait.ms': '0' });
    const partitions = await consumer.partitionsFor(topic);
    consumer.assign(partitions);
    consumer.seekToEnd();
    for (const partition of partitions) await consumer.position(partition);
    const latencies = new Int32Array(numRecords);
    let [count, totalMs] = [0, 0];
    while (count < numRecords) {
      const sent = contentOf(flags, random);
      const startMs = clock.monotonic();
      await producer.send({ topic, ...sent });
      const { records } = await consumer.poll({ timeoutMs: POLL_TIMEOUT_MS });
      const elapsedMs = clock.monotonic() - startMs;
      if (load.signal.aborted) break;
      requireOnly(sent, records, topic);
      if (count % PROGRESS_RECORDS === 0) load.io.out(`${count}\t${elapsedMs.toFixed(6)}`);
      latencies[count++] = elapsedMs;
      totalMs += elapsedMs;
    }
    const [median, p99, p999] = percentiles(latencies.subarray(0, count), [0.5, 0.99, 0.999]);
    load.io.out(`Avg latency: ${(totalMs / count).toFixed(4)} ms`);
    load.io.out(`Percentiles: 50th = ${median}, 99th = ${p99}, 99.9th = ${p999}`);
    return 0;
  });
}

async function createIfMissing(load: Load, topic: string): Promise<void> {
  const admin = load.admin();
  if ((await admin.listTopics()).some((listed) => listed.topic === topic)) return;
  load.io.out(`Topic "${topic}" does not exist. Will create topic with 1 partition(s) and replication factor = 1`);
  const [created] = await resultsOf(admin.createTopics([{ topic, partitions: 1, replicationFactor: 1 }]));
  if (created?.error) throw new ToolError(`Creation of topic ${topic} failed: ${created.error.message}`);
}

function contentOf(
  { recordSize, recordKeySize, numHeaders, recordHeaderKeySize, recordHeaderSize }: LatencyFlags,
  random: Random,
): Content {
  const letters = (size: number): Buffer => Buffer.alloc(size, 65 + random.below(26));
  return {
    key: recordKeySize === 0 ? null : letters(recordKeySize),
    value: letters(recordSize),
    headers: Array.from({ length: numHeaders }, () => ({
      key: letters(recordHeaderKeySize).toString(),
      value: recordHeaderSize < 0 ? null : letters(recordHeaderSize),
    })),
  };
}

function requireOnly(sent: Content, records: readonly ConsumerRecord[], topic: string): void {
  const [read] = records;
  if (read === undefined) throw new ToolError(`The record did not arrive within ${POLL_TIMEOUT_MS} ms.`);
  const text = ({ key, value, headers }: Content): string =>
    JSON.stringify(
      [key, value, ...headers.flatMap((header) => [header.key, header.value])].map((part) => part && Buffer.from(part).toString()),
    );
  if (records.length > 1 || text(read) !== text(sent))
    throw new ToolError(`${topic} has a record that this tool did not send. Use a topic without other producers.`);
}
