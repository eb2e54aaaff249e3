/** MirrorMaker with exactly-once support is killed while it copies 100,000 records. */
import { startBroker } from '@millrace/broker';
import { startMirrorMaker } from '../src/internal.js';
import { Producer } from '@millrace/producer';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '@millrace/tests/processes/free-port.js';
import { bundleProgram } from '@millrace/tests/processes/program.js';
import { request, valuesUntil } from '@millrace/tests/connect/requests.js';
import { quickGroups, startConnect } from '@millrace/tests/connect/worker-process.js';

test('each committed record is copied once, in order', async () => {
  const [primary, backup] = [await startBroker(), await startBroker({ properties: quickGroups })];
  onTestFinished(async () => void (await Promise.all([primary.stop(), backup.stop()])));
  const values = Array.from({ length: 100_000 }, (_, index) => String(index));
  await using producer = new Producer({ bootstrapServers: primary.bootstrapServers, transactionalId: 'shop' });
  const send = (part: readonly string[]) =>
    producer.transaction((transaction) =>
      transaction.sendBatch(
        'orders',
        part.map((value) => ({ value })),
      ),
    );
  const aborted = await producer.beginTransaction();
  await aborted.send({ topic: 'orders', value: 'aborted' });
  await aborted.abort();
  await send(values.slice(0, 80_000));

  const port = await freePort();
  const properties = {
    clusters: 'primary, backup',
    'primary.bootstrap.servers': primary.bootstrapServers,
    'backup.bootstrap.servers': backup.bootstrapServers,
    'primary->backup.enabled': true,
    'primary->backup.exactly.once.support': 'required',
    'backup.exactly.once.source.support': 'enabled',
    'backup.session.timeout.ms': 3_000,
    'backup.heartbeat.interval.ms': 200,
    'backup.scheduled.rebalance.max.delay.ms': 0,
    'emit.heartbeats.enabled': false,
    'offset.storage.partitions': 1,
    'metrics.host': '127.0.0.1',
    'metrics.port': port,
  };
  const text = Object.entries(properties).map((entry) => entry.join('='));
  await expect(startMirrorMaker({ text: [...text, 'primary.consumer.isolation.level=read_uncommitted'].join('\n') })).rejects.toThrow(
    'does not support exactly-once semantics',
  );

  const program = bundleProgram('millrace-connect');
  onTestFinished(() => program.remove());
  const mirror = startConnect(program, properties);
  await valuesUntil(backup, 'primary.orders', '30000');
  await mirror.crash();
  await send(values.slice(80_000));
  const copied = await valuesUntil(backup, 'primary.orders', '99999');
  expect([copied.length, copied.findIndex((value, index) => value !== values[index])]).toEqual([100_000, -1]);
  await expect
    .poll(() => request({ url: `http://127.0.0.1:${port}` }, 'GET', '/metrics'))
    .toContain('kafka_source_task_transaction_size_max');
});
