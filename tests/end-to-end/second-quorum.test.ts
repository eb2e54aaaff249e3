/** The only controller loses its volume, and is formatted again with the same cluster ID. */
import { format, startNode } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { loadBrokerConfig } from '@millrace/config';
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '../processes/free-port.js';

const soon = { timeout: 20_000 };

function volume(properties: Record<string, string>, initialVoters: 'standalone' | 'none') {
  const errors: string[] = [];
  const platform = { ...nodePlatform({ log: { level: 'error', write: (text) => errors.push(text) } }), files: memoryFiles() };
  const { config, errors: problems } = loadBrokerConfig({ properties });
  expect(problems).toEqual([]);
  format(platform, config, { clusterId: '5L6g3nShT-eMCtK--X86sw', initialVoters });
  const start = async (signal = new AbortController().signal) => {
    const node = await startNode(platform, config, { signal });
    onTestFinished(() => node.stop());
    return node;
  };
  return { errors, start };
}

test.each([
  { quorum: 'dynamic', oldEpoch: 1, newEpoch: 1 },
  { quorum: 'dynamic', oldEpoch: 2, newEpoch: 1 },
  { quorum: 'static', oldEpoch: 1, newEpoch: 3 },
])('a broker refuses a second quorum, and goes on with the restored one: %j', async ({ quorum, oldEpoch, newEpoch }) => {
  const [address, bootstrapServers] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const common = {
    'controller.listener.names': 'CONTROLLER',
    'log.dirs': '/data',
    'controlled.shutdown.enable': 'false',
    'broker.session.timeout.ms': '2000',
    'broker.heartbeat.interval.ms': '500',
    ...(quorum === 'static' ? { 'controller.quorum.voters': `1@${address}` } : { 'controller.quorum.bootstrap.servers': address }),
  };
  const controller = async (epoch: number) => {
    const properties = { ...common, 'process.roles': 'controller', 'node.id': '1', listeners: `CONTROLLER://${address}` };
    const { start } = volume(properties, quorum === 'static' ? 'none' : 'standalone');
    for (let count = 1; count < epoch; count++) await (await start()).stop();
    return { start, node: await start() };
  };
  const first = await controller(oldEpoch);
  const broker = volume({ ...common, 'process.roles': 'broker', 'node.id': '2', listeners: `PLAINTEXT://${bootstrapServers}` }, 'none');
  const running = await broker.start();
  const send = async (): Promise<number> => {
    const producer = new Kafka({ bootstrapServers, logLevel: 'silent' }).producer();
    const { offset } = await producer.send({ topic: 'orders', partition: 0, value: 'one' });
    await producer.close();
    return offset;
  };
  expect(await send()).toBe(0);
  await first.node.stop();

  const second = await controller(newEpoch);
  const refusal = expect.stringContaining('began a second quorum');
  await expect.poll(() => broker.errors, soon).toEqual([refusal]);
  await running.stop();
  const cancel = new AbortController();
  onTestFinished(() => cancel.abort());
  const restarted = broker.start(cancel.signal);
  await expect.poll(() => broker.errors, soon).toEqual([refusal, refusal]);

  await second.node.stop();
  await first.start();
  await restarted;
  expect(await send()).toBe(1);
});
