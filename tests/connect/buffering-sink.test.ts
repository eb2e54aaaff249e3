/** How the worker runs a sink that keeps records across commits. */
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { defineSink, startWorker } from '@millrace/connect';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { expect, onTestFinished, test } from 'vitest';
import { pollProcessed } from '../settings/poll-processed.js';
import { workerProperties } from './worker-properties.js';

test('commits only what the sink has stored, by the topic before transformations', async () => {
  const calls: string[] = [];
  let stored = 1;
  const buffering = defineSink({
    name: 'Buffering',
    version: '1',
    options: {},
    open: () => ({
      put(records) {
        if (records.length === 0) calls.push('empty');
        for (const { originalTopic, topic } of records) calls.push(`${originalTopic} as ${topic}`);
      },
      preCommit: (topic, _partition, offset) => (topic === 'in' ? stored : offset),
      discard: (topic, partition) => void calls.push(`discard ${topic}-${partition}`),
    }),
  });
  const broker = await startBroker();
  onTestFinished(() => broker.stop());
  const { bootstrapServers } = broker;
  await using admin = new Admin({ bootstrapServers });
  await using producer = new Producer({ bootstrapServers });
  for (const value of ['a', 'b', 'c']) await producer.send({ topic: 'in', partition: 0, value });
  const properties = { ...workerProperties(bootstrapServers), 'consumer.heartbeat.interval.ms': '100' };
  const worker = await startWorker({ properties, connectors: [buffering] });
  const committed = async () => (await admin.listConsumerGroupOffsets('connect-files'))[0]?.offset;
  try {
    const router = { transforms: 'r', 'transforms.r.type': 'RegexRouter', 'transforms.r.regex': 'in', 'transforms.r.replacement': 'out' };
    const body = JSON.stringify({ 'connector.class': 'Buffering', topics: 'in', ...router });
    expect((await fetch(`${worker.url}/connectors/files/config`, { method: 'PUT', body })).status).toBe(201);
    await expect.poll(committed).toBe(1);
    await expect.poll(() => calls.filter((call) => call === 'in as out')).toHaveLength(3);
    await expect.poll(() => calls.at(-1)).toBe('empty');

    // Another member causes a rebalance. The task gets its partition back, and needs the two records that it has dropped.
    await using other = new Consumer({ bootstrapServers, groupId: 'connect-files' });
    other.subscribe('connect-configs');
    while (other.assignment().length === 0) await pollProcessed(other, { timeoutMs: 50 });
    const sinceDiscard = (): string[] => calls.slice(calls.lastIndexOf('discard in-0')).filter((call) => call !== 'empty');
    await expect.poll(sinceDiscard).toEqual(['discard in-0', 'in as out', 'in as out']);
    stored = 2;
    await expect.poll(committed).toBe(2);
  } finally {
    await worker.stop();
  }
});
