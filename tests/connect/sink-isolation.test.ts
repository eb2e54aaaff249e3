import { startBroker } from '@millrace/broker';
import { defineSink, startWorker } from '@millrace/connect';
import { Producer } from '@millrace/producer';
import { expect, onTestFinished, test } from 'vitest';
import { workerProperties } from './worker-properties.js';

test.each([
  [{}, ['commit']],
  [{ 'consumer.isolation.level': 'read_uncommitted' }, ['abort', 'commit']],
])('with %j, a sink gets %j', async (given, expected) => {
  const values = [];
  const put = (records) => void values.push(...records.map(({ value }) => value));
  const sink = defineSink({ name: 'Collecting', version: '1', options: {}, open: () => ({ put }) });
  const broker = await startBroker();
  onTestFinished(() => broker.stop());
  const { bootstrapServers } = broker;
  await using producer = new Producer({ bootstrapServers, transactionalId: 'payments' });
  for (const end of ['abort', 'commit']) {
    const transaction = await producer.beginTransaction();
    await transaction.send({ topic: 'in', value: end });
    await transaction[end]();
  }
  const worker = await startWorker({ properties: { ...workerProperties(bootstrapServers), ...given }, connectors: [sink] });
  onTestFinished(() => worker.stop());
  const body = JSON.stringify({ 'connector.class': 'Collecting', topics: 'in' });
  expect((await fetch(`${worker.url}/connectors/a/config`, { method: 'PUT', body })).status).toBe(201);
  await expect.poll(() => values).toContain('commit');
  expect(values).toEqual(expected);
});
