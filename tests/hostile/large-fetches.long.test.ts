/** Many consumers request the largest size that a fetch grows to, all at once, from a broker with a small heap. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@millrace/client';
import { expect, onTestFinished, test } from 'vitest';
import { BrokerProcess } from '../processes/broker-program.js';
import { bundleProgram } from '../processes/program.js';
import { Bystander } from './bystander.js';
import { forgetPeak, MEBIBYTE, peakMemory } from './process-memory.js';
import { SMALL_HEAP, times } from './small-heap.js';

const CONSUMERS = 100;
const FETCH_MIB = 16;

test.each([
  ['with sendfile', SMALL_HEAP],
  ['without sendfile', `${SMALL_HEAP} --no-addons`],
])('a broker serves 100 fetches of 16 MiB %s, and does not hold them in memory', async (_, nodeOptions) => {
  const program = bundleProgram('millrace-broker');
  onTestFinished(() => program.remove());
  const directory = mkdtempSync(join(tmpdir(), 'millrace-fetches-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const broker = await BrokerProcess.start(program, { directory, runBy: ['env', `NODE_OPTIONS=${nodeOptions}`] });
  onTestFinished(() => broker.stop());
  const bootstrapServers = `127.0.0.1:${broker.port}`;
  const bystander = await Bystander.begin(bootstrapServers);
  onTestFinished(() => bystander.end());
  const kafka = new Kafka({ bootstrapServers });
  await bystander.createTopic('backlog');
  const producer = kafka.producer();
  const value = new Uint8Array(MEBIBYTE / 4 - 200);
  await producer.sendBatch('backlog', Array(4 * FETCH_MIB).fill({ partition: 0, value }));
  await producer.close();

  forgetPeak(broker.pid);
  const beforeBytes = peakMemory(broker.pid) ?? 0;
  const failures: unknown[] = [];
  const read = async (): Promise<number> => {
    // The size is explicit, because fetches would not grow on loopback or on a busy machine.
    const consumer = kafka.consumer({ maxPartitionFetchBytes: FETCH_MIB * MEBIBYTE });
    consumer.on('request', ({ error }) => void (error?.code === 'ETIMEDOUT' && failures.push(error)));
    consumer.assign([{ topic: 'backlog', partition: 0 }]);
    let count = 0;
    while (count === 0) count = [...(await consumer.poll())].length;
    await consumer.close();
    return count;
  };
  const [counts] = await Promise.all([Promise.all(times(CONSUMERS, read)), bystander.served()]);

  expect(counts).toEqual(times(CONSUMERS, () => 4 * FETCH_MIB));
  expect([failures, broker.errors]).toEqual([[], []]);
  // That is what the responses would take at their first size.
  expect((peakMemory(broker.pid) ?? 0) - beforeBytes).toBeLessThan(CONSUMERS * MEBIBYTE);
});
