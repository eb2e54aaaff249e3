/** A producer with the transactional ID of the group plays the other leader. */
import { startBroker } from '@millrace/broker';
import { startWorker } from '@millrace/connect';
import { Producer } from '@millrace/producer';
import { expect, onTestFinished, test } from 'vitest';
import { request } from './requests.js';
import { workerProperties } from './worker-properties.js';

test('a new leader fences the former one, and a fenced leader writes again only after the group has confirmed it', async () => {
  const broker = await startBroker();
  onTestFinished(() => broker.stop());
  const asLeader = { bootstrapServers: broker.bootstrapServers, transactionalId: 'connect-cluster-connect' };
  await using former = new Producer(asLeader);
  await former.transaction(() => {});
  const worker = await startWorker({
    properties: { ...workerProperties(broker.bootstrapServers), 'exactly.once.source.support': 'preparing', 'session.timeout.ms': 120_000 },
  });
  onTestFinished(() => worker.stop());
  const config = { 'connector.class': 'FileStreamSource', file: 'lines.txt', topic: 'lines' };
  const create = (name: string): Promise<string> => request(worker, 'POST', '/connectors', { name, config, initial_state: 'STOPPED' });
  expect(await create('first')).toContain('"name":"first"');
  const stale = former.transaction(
    (transaction) => void transaction.send({ topic: 'connect-configs', key: 'connector-first', value: null }),
  );
  await expect(stale).rejects.toMatchObject({ name: expect.stringMatching(/INVALID_PRODUCER_EPOCH|PRODUCER_FENCED/) });

  await using next = new Producer(asLeader);
  await next.transaction(() => {});
  expect(await create('refused')).toContain('another worker may be the leader now');
  await expect.poll(() => create('last')).toContain('"name":"last"');
  expect(await request(worker, 'GET', '/connectors')).toBe('["first","last"]');
});
