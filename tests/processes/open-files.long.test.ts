/** A broker under a low limit of open files. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { resultsOf } from '@millrace/admin/internal';
import { Kafka } from '@millrace/client';
import { expect, onTestFinished, test } from 'vitest';
import { withSmallHeap } from '../hostile/small-heap.js';
import { BrokerProcess } from './broker-program.js';
import { bundleProgram } from './program.js';

const PARTITIONS = 300;

test.skipIf(!existsSync('/proc/self/limits'))('refuses partitions and connections in time, and starts again (needs Linux)', async () => {
  const [program, directory] = [bundleProgram('millrace-broker'), mkdtempSync(join(tmpdir(), 'millrace-files-'))];
  onTestFinished(() => (program.remove(), rmSync(directory, { recursive: true, force: true })));
  const start = async (limit: number) => {
    const broker = await BrokerProcess.start(program, {
      directory,
      runBy: [...withSmallHeap, 'bash', '-c', `ulimit -n ${limit} && exec "$@"`, '-'],
    });
    onTestFinished(() => broker.kill());
    const kafka = new Kafka({ bootstrapServers: `127.0.0.1:${broker.port}`, logLevel: 'silent' });
    const [admin, producer] = [kafka.admin(), kafka.producer()];
    const write = (value: string) => Promise.all(all.map((partition) => producer.send({ ...partition, value })));
    return { broker, kafka, admin, write, close: () => Promise.all([admin.close(), producer.close()]) };
  };
  const all = Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: 'orders', partition }));

  let run = await start(448);
  // Each batch gets a segment of its own.
  const created = await resultsOf(
    run.admin.createTopics([
      { topic: 'orders', partitions: PARTITIONS, configs: { 'segment.ms': '1' } },
      { topic: 'more', partitions: 100 },
    ]),
  );
  expect(created.map(({ error }) => error?.name)).toEqual([undefined, 'POLICY_VIOLATION']);
  expect(created[1]!.error!.message).toContain('more than 320 partitions, which its limit of open files allows');
  await run.write('one');
  let refused = 0;
  const sockets = Array.from({ length: 400 }, () =>
    net
      .connect(run.broker.port, '127.0.0.1')
      .on('error', () => {})
      .on('close', () => refused++)
      .resume(),
  );
  await expect.poll(() => refused, { timeout: 60_000 }).toBeGreaterThanOrEqual(400 - 240);
  expect(run.broker.output.match(/refusing a connection: the process may have 448 open files/g)).toHaveLength(3);
  await run.write('two');
  for (const socket of sockets) socket.destroy();
  await run.close();
  await run.broker.kill();
  expect(run.broker.errors).toEqual([]);

  // Recovery, and a clean stop, with several times as many segments as descriptors.
  run = await start(256);
  await run.write('three');
  const consumer = run.kafka.consumer({ autoOffsetReset: 'earliest' });
  consumer.assign(all);
  const values = all.map((): string[] => []);
  for (let count = 0; count < 3 * PARTITIONS;)
    for (const { partition, value } of await consumer.poll({ timeoutMs: 1000 })) count += Math.sign(values[partition]!.push(String(value)));
  expect(new Set(values.map(String))).toEqual(new Set(['one,two,three']));
  await consumer.close();
  await run.close();
  await run.broker.stop();
  expect([run.broker.errors, existsSync(join(directory, '.kafka_cleanshutdown'))]).toEqual([[], true]);

  run = await start(256);
  expect((await run.admin.deleteTopics(['orders']))[0]!.error).toBeNull();
  await run.close();
  await run.broker.stop();
  expect(run.broker.errors).toEqual([]);
});
