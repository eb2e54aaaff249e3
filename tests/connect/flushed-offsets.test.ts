import { startBroker } from '@millrace/broker';
import { defineSource, startWorker } from '@millrace/connect';
import { expect, onTestFinished, test } from 'vitest';
import { workerProperties } from './worker-properties.js';

test.each(['disabled', 'enabled'])('stores offsets before a source reads on, with exactly-once %s', async (support) => {
  let hasReadOn = false;
  const source = defineSource({
    name: 'Flushing',
    version: '1',
    options: {},
    async *read() {
      yield [{ topic: 'out', value: 'a', sourcePartition: { p: 1 }, sourceOffset: { at: 6 }, flushesOffsets: true }];
      yield [
        // Sources in JavaScript can leave these two members out, which must not cost the offsets of other records.
        { topic: 'out', value: 'without a position' },
        { topic: 'out', value: 'without an offset', sourcePartition: { p: 2 } },
        { topic: 'out', value: 'b', sourcePartition: { p: 1 }, sourceOffset: { at: 7 }, flushesOffsets: true },
      ];
      hasReadOn = true;
    },
  });
  const broker = await startBroker();
  onTestFinished(() => broker.stop());
  const properties = {
    ...workerProperties(broker.bootstrapServers),
    'offset.flush.interval.ms': '800000',
    'exactly.once.source.support': support,
  };
  const worker = await startWorker({ properties, connectors: [source] });
  onTestFinished(() => worker.stop());
  const body = JSON.stringify({ 'connector.class': 'Flushing', 'transaction.boundary': 'interval' });
  expect((await fetch(`${worker.url}/connectors/a/config`, { method: 'PUT', body })).status).toBe(201);
  await expect.poll(() => hasReadOn).toBe(true);
  expect(await (await fetch(`${worker.url}/connectors/a/offsets`)).json()).toEqual({
    offsets: [{ partition: { p: 1 }, offset: { at: 7 } }],
  });
});
