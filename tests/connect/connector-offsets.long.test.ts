/** A source with its own topic for offsets. */
import { startBroker } from '@millrace/broker';
import { defineSource, startWorker } from '@millrace/connect';
import { Producer } from '@millrace/producer';
import { expect, onTestFinished, test } from 'vitest';
import { request, valuesUntil } from './requests.js';
import { workerProperties } from './worker-properties.js';

const counter = defineSource({
  name: 'test.Counter',
  version: '1',
  options: { last: { type: 'INT', doc: 'Where to stop counting.' } },
  async *read({ options, offsetOf }) {
    for (let n = Number(offsetOf({})?.['n'] ?? 0) + 1; n <= options.last; n++)
      yield [{ topic: 'numbers', value: String(n), sourcePartition: {}, sourceOffset: { n } }];
  },
});

test.each(['disabled', 'enabled'])('offsets move to the topic of a source and back, with exactly-once support %s', async (support) => {
  const broker = await startBroker();
  onTestFinished(() => broker.stop());
  const more = { 'offset.storage.partitions': 1, 'exactly.once.source.support': support, 'session.timeout.ms': 120_000 };
  const worker = await startWorker({ properties: { ...workerProperties(broker.bootstrapServers), ...more }, connectors: [counter] });
  onTestFinished(() => worker.stop());
  const own = { 'offsets.storage.topic': 'own-offsets' };
  const offsets = (): Promise<string> => request(worker, 'GET', '/connectors/counter/offsets');
  const countTo = async (last: number, config = {}): Promise<void> => {
    await request(worker, 'PUT', '/connectors/counter/config', { 'connector.class': 'test.Counter', last, ...config });
    await expect.poll(offsets).toBe(`{"offsets":[{"partition":{},"offset":{"n":${last}}}]}`);
  };
  await countTo(1);
  await countTo(2, own);
  await countTo(3);
  expect(await valuesUntil(broker, 'own-offsets', '{"n":2}')).toEqual(['{"n":2}']);

  // Its own topic wins over the store of the worker.
  await using producer = new Producer({ bootstrapServers: broker.bootstrapServers });
  await producer.send({ topic: 'own-offsets', key: '["counter",{}]', value: '{"n":7}' });
  await countTo(8, own);
  expect(await valuesUntil(broker, 'numbers', '8')).toEqual(['1', '2', '3', '8']);

  await request(worker, 'PUT', '/connectors/counter/stop');
  await expect.poll(() => request(worker, 'GET', '/connectors/counter/status')).toContain('"tasks":[]');
  await request(worker, 'DELETE', '/connectors/counter/offsets');
  expect(await offsets()).toBe('{"offsets":[]}');
});

test('the REST API keeps all digits of a 64-bit offset', async () => {
  const broker = await startBroker();
  onTestFinished(() => broker.stop());
  const properties = { ...workerProperties(broker.bootstrapServers), 'offset.storage.partitions': 1, 'session.timeout.ms': 120_000 };
  const worker = await startWorker({ properties, connectors: [counter] });
  onTestFinished(() => worker.stop());
  const config = { 'connector.class': 'test.Counter', last: 0 };
  await request(worker, 'POST', '/connectors', { name: 'counter', config, initial_state: 'STOPPED' });
  const body = '{"offsets":[{"partition":{},"offset":{"n":1541815603606036481}}]}';
  const patch = () =>
    fetch(`${worker.url}/connectors/counter/offsets`, { method: 'PATCH', headers: { 'content-type': 'application/json' }, body });
  await expect.poll(async () => (await patch()).status).toBe(200);
  expect(await request(worker, 'GET', '/connectors/counter/offsets')).toBe(body);
});
