/** One node with some partitions and records, and with ten times both: what grows by how much. */
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { addressText } from '@millrace/text/address';
import { fromBeginning } from './consumer-options.js';
import { createTopic } from './macro/broker-calls.js';
import { brokerCommand, type RunningBroker, startMillrace } from './macro/millrace-process.js';
import { processorMs, residentBytes } from './macro/resident-memory.js';
import { formatNumber, formatTable } from './table.js';
import { workDirectory } from './work-directory.js';

const FEW_TOPICS = 5;
const PARTITIONS = 100;
const RECORDS_PER_PARTITION = 200;
const RECORD_BYTES = 300;
const SETTLE_MS = 3000;
const IDLE_MS = 5000;
const POLL_MS = 60_000;

export async function growth(): Promise<void> {
  const few = await measure(FEW_TOPICS);
  const many = await measure(10 * FEW_TOPICS);
  const lines = [...few].map(([name, value]) => [name, ...[value, many.get(name)!, many.get(name)! / value].map(formatNumber)]);
  console.log(formatTable(['', `${FEW_TOPICS * PARTITIONS} partitions`, 'ten times', 'ratio'], lines));
}

async function measure(topicCount: number): Promise<Map<string, number>> {
  const topics = Array.from({ length: topicCount }, (_, index) => `topic-${index}`);
  const directory = workDirectory(null);
  const figures = new Map<string, number>();
  let broker = await startMillrace(brokerCommand(false), directory);
  try {
    const createdMs = performance.now();
    for (const topic of topics) await createTopic(broker.address, topic, PARTITIONS);
    figures.set('creating the topics, s', secondsSince(createdMs));
    await fill(broker, topics);
    await sleep(SETTLE_MS);
    const usedMs = processorMs(broker.pid) ?? NaN;
    await sleep(IDLE_MS);
    figures.set('idle CPU time, % of a core', (100 * ((processorMs(broker.pid) ?? NaN) - usedMs)) / IDLE_MS);
    figures.set('memory, MB', residentBytes(broker.pid) / 1e6);
    await broker.kill();
    const startedMs = performance.now();
    broker = await startMillrace(brokerCommand(false), directory);
    figures.set('after kill -9, until the first response, s', secondsSince(startedMs));
    await readAll(broker, topics);
    figures.set('… until every record is read, s', secondsSince(startedMs));
    figures.set('… CPU time of the broker, s', (processorMs(broker.pid) ?? NaN) / 1000);
    return figures;
  } finally {
    await broker.kill();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function fill({ address }: RunningBroker, topics: readonly string[]): Promise<void> {
  const producer = new Producer({ bootstrapServers: addressText(address) });
  const value = Buffer.alloc(RECORD_BYTES, 'x');
  const records = Array.from({ length: PARTITIONS * RECORDS_PER_PARTITION }, (_, index) => ({ partition: index % PARTITIONS, value }));
  try {
    for (const topic of topics) await producer.sendBatch(topic, records);
  } finally {
    await producer.close();
  }
}

async function readAll({ address }: RunningBroker, topics: readonly string[]): Promise<void> {
  const consumer = new Consumer({ bootstrapServers: addressText(address), ...fromBeginning });
  try {
    consumer.assign(topics.flatMap((topic) => Array.from({ length: PARTITIONS }, (_, partition) => ({ topic, partition }))));
    for (let left = topics.length * PARTITIONS * RECORDS_PER_PARTITION; left > 0;) {
      const { count } = await consumer.poll({ timeoutMs: POLL_MS, maxRecords: 10_000 });
      if (count === 0) throw new Error(`${left} records were not read within ${POLL_MS} ms after the restart`);
      left -= count;
    }
  } finally {
    await consumer.close();
  }
}

function secondsSince(beganMs: number): number {
  return (performance.now() - beganMs) / 1000;
}
