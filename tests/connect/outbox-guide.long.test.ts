/** The guide to an outbox, read from its Markdown, with a kill -9 of the worker. */
import { startBroker } from '@millrace/broker';
import { Consumer } from '@millrace/consumer';
import { expect, onTestFinished, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { blocksOf } from '../end-to-end/samples/page-samples.js';
import { freePort } from '../processes/free-port.js';
import { bundleProgram } from '../processes/program.js';
import { missingPostgres, PostgresServer } from './postgres-server.js';
import { quickGroups, startConnect } from './worker-process.js';
import { workerProperties } from './worker-properties.js';

const [table, ofWorker, ofSource, insert] = blocksOf('docs/guides/outbox.md').map(({ code }) => code);
const propertiesOf = (text) => Object.fromEntries(Array.from(text.matchAll(/^([^=\n]+)=(.*)$/gm), ([, name, value]) => [name, value]));

test.skipIf(missingPostgres !== null)(titled('each committed event arrives once', missingPostgres), async () => {
  const program = bundleProgram('millrace-connect');
  const [server, broker] = await Promise.all([PostgresServer.start(), startBroker({ properties: quickGroups })]);
  const { bootstrapServers } = broker;
  const [client, consumer] = [await server.connect(), new Consumer({ bootstrapServers, groupId: 'reader' })];
  onTestFinished(async () => {
    await Promise.all([client.end(), consumer.close()]);
    await Promise.all([server.remove(), broker.stop()]);
    program.remove();
  });
  await client.query(table);
  await client.query(insert);
  const { 'connection.url': _url, ...database } = server.options('postgres');
  const quick = { 'session.timeout.ms': 3_000, 'heartbeat.interval.ms': 500, 'scheduled.rebalance.max.delay.ms': 0 };
  const worker = startConnect(
    program,
    { ...workerProperties(bootstrapServers), ...quick, listeners: `http://127.0.0.1:${await freePort()}`, ...propertiesOf(ofWorker) },
    { ...propertiesOf(ofSource), ...database },
  );
  const events = [];
  consumer.subscribe('orders');
  const eachMessage = ({ message: { keyText, valueText, headers } }) =>
    void events.push([keyText, valueText, ...headers.filter(({ key }) => /^(id|traceparent)$/.test(key)).map(({ key }) => key)]);
  void consumer.run({ eachMessage });
  await expect.poll(() => events).toHaveLength(1);
  await client.query(`BEGIN; ${insert.replace('order-7', 'rolled-back')} ROLLBACK; DELETE FROM outbox`);
  await client.query(insert.replace('order-7', 'order-8'));
  await expect.poll(() => events).toHaveLength(2);
  await worker.crash();
  await client.query(insert.replace('order-7', 'order-9'));
  await expect.poll(() => events.at(-1)[0]).toBe('order-9');
  expect(events).toEqual([7, 8, 9].map((id) => [`order-${id}`, '{"status": "paid"}', 'id', 'traceparent']));
});
