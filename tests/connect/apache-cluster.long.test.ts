/** Records and the positions of groups move between a broker of Apache Kafka and one of Millrace, in both directions. */
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { startMirrorMaker } from '@millrace/connect-mirror/internal';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { expect, onTestFinished, test } from 'vitest';
import { kafkaJars, startApacheKafka } from '../compatibility/apache-kafka.js';
import { succeed } from '../compatibility/foreign-process.js';
import { titled } from '../compatibility/foreign-programs.js';
import { bundleProgram } from '../processes/program.js';
import { valuesUntil } from './requests.js';
import { testDirectory } from './worker-process.js';

const PORT = 22_640;
const missing = kafkaJars() === null ? 'missing: the jars of Apache Kafka' : null;
const values = Array.from({ length: 1_000 }, (_, index) => String(index));

/** The records from 300 on, so that a copy has other offsets. The group is at 700. */
async function fill(bootstrapServers: string): Promise<void> {
  await using producer = new Producer({ bootstrapServers });
  await using admin = new Admin({ bootstrapServers });
  await producer.sendBatch(
    'orders',
    values.map((value) => ({ value })),
  );
  await admin.deleteRecords([{ topic: 'orders', partition: 0, beforeOffset: 300 }]);
  await admin.alterConsumerGroupOffsets('billing', [{ topic: 'orders', partition: 0, offset: 700 }]);
}

/** Checks the copy, and returns the first record that the group reads there once its position has arrived. */
async function failOver(bootstrapServers: string, topic: string): Promise<number> {
  expect(await valuesUntil({ bootstrapServers }, topic, '999')).toEqual(values.slice(300));
  await using admin = new Admin({ bootstrapServers });
  await expect
    .poll(async () => (await admin.listConsumerGroupOffsets('billing')).find((one) => one.topic === topic)?.offset)
    .toBeGreaterThanOrEqual(300);
  await using consumer = new Consumer({ bootstrapServers, groupId: 'billing', enableAutoCommit: false });
  consumer.subscribe(topic);
  for (;;) for (const { valueText } of await consumer.poll()) return Number(valueText);
}

test.skipIf(missing !== null)(titled('a group continues in the other cluster, after a restore and with MirrorMaker', missing), async () => {
  const directory = testDirectory();
  const kafka = (await startApacheKafka({ port: PORT, directory: join(directory, 'kafka') }))!;
  onTestFinished(() => kafka.kill());
  const broker = await startBroker();
  onTestFinished(() => broker.stop());
  const [apache, ours] = [kafka.bootstrapServers, broker.bootstrapServers];
  await Promise.all([fill(apache), fill(ours)]);

  const millrace = bundleProgram('millrace');
  onTestFinished(() => millrace.remove());
  for (const [source, target] of [
    [apache, ours],
    [ours, apache],
  ] as const) {
    const flags = ['--directory', join(directory, source), '--include', 'orders', '--bootstrap-server'];
    await succeed(process.execPath, [millrace.path, 'backup', ...flags, source]);
    await succeed(process.execPath, [millrace.path, 'restore', ...flags, target, '--prefix', 'restored-']);
    expect(await failOver(target, 'restored-orders')).toBe(700);
  }

  const mirror = await startMirrorMaker({
    text: `
      clusters = apache, ours
      apache.bootstrap.servers = ${apache}
      ours.bootstrap.servers = ${ours}
      apache.session.timeout.ms = 120000
      ours.session.timeout.ms = 120000
      apache->ours.enabled = true
      ours->apache.enabled = true
      topics = orders
      sync.group.offsets.enabled = true
      emit.checkpoints.interval.seconds = 1
      offset.storage.partitions = 1
      status.storage.partitions = 1`,
  });
  onTestFinished(() => mirror.stop());
  // Up to offset.lag.max records come again, and none is left out.
  for (const first of [await failOver(ours, 'apache.orders'), await failOver(apache, 'ours.orders')]) {
    expect(first).toBeGreaterThanOrEqual(600);
    expect(first).toBeLessThanOrEqual(700);
  }
});
