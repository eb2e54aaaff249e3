/** A killed broker is fenced before its session ends only if both it and the controller know fast failover. */
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { expect, onTestFinished, test } from 'vitest';
import { startApacheKafka } from '../compatibility/apache-kafka.js';
import { javaClients, titled } from '../compatibility/foreign-programs.js';
import { testDirectory } from '../connect/worker-process.js';
import { BrokerProcess } from '../processes/broker-program.js';
import { freePort } from '../processes/free-port.js';
import { freeRange } from '../processes/supervised-machine.js';
import { earlierBroker, missingRelease } from './earlier-release.js';
import { currentProgram } from './opened-archive.js';

/** The one that `startApacheKafka` formats with. */
const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg';
const missing = missingRelease() ?? javaClients().missing;
const WHOLE_SESSION = 'no heartbeat within broker.session.timeout.ms';

async function start(kind: string, directory: string, port: number, properties: Record<string, string>) {
  const node =
    kind === 'Apache Kafka'
      ? (await startApacheKafka({ port, directory, settings: properties }))!
      : await BrokerProcess.start(kind === 'the last release' ? earlierBroker() : currentProgram('millrace-broker'), {
          directory,
          clusterId: CLUSTER_ID,
          properties: { ...properties, 'controller.quorum.bootstrap.servers': '' },
        });
  onTestFinished(() => node.kill());
  return node;
}

/** Node 1 is a broker and the only controller, and node 2 a broker. */
async function startTwo(controllerKind: string, brokerKind: string) {
  const directory = testDirectory();
  const firstPort = await freeRange();
  const secondPort = await freePort();
  const common = { 'controller.quorum.voters': `1@127.0.0.1:${firstPort + 1}` };
  const controller = await start(controllerKind, join(directory, '1'), firstPort, {
    ...common,
    listeners: `PLAINTEXT://127.0.0.1:${firstPort},CONTROLLER://127.0.0.1:${firstPort + 1}`,
    'advertised.listeners': `PLAINTEXT://127.0.0.1:${firstPort}`,
  });
  const broker = await start(brokerKind, join(directory, '2'), secondPort, {
    ...common,
    'process.roles': 'broker',
    'node.id': '2',
    listeners: `PLAINTEXT://127.0.0.1:${secondPort}`,
    'advertised.listeners': `PLAINTEXT://127.0.0.1:${secondPort}`,
  });
  const admin = new Admin({ bootstrapServers: `127.0.0.1:${firstPort}`, logLevel: 'silent' });
  onTestFinished(() => admin.close());
  const untilBrokers = (count: number) => expect.poll(async () => (await admin.describeCluster()).brokers.length).toBe(count);
  await untilBrokers(2);
  // A request that goes through both nodes, so that the broker has long announced itself.
  expect(await admin.createTopics([{ topic: 'orders', partitions: 2, replicationFactor: 2 }])).toMatchObject([{ error: null }]);
  return { controller, broker, untilBrokers };
}

test.skipIf(missing !== null).each([
  ['today', 'today', 'its process has ended'],
  ['today', 'the last release', 'its process has ended'],
  ['the last release', 'today', 'its process has ended'],
  ['today', 'Apache Kafka', WHOLE_SESSION],
])(titled('a controller of %s fences a killed broker of %s with the reason: %s', missing), async (controllerKind, brokerKind, reason) => {
  const { controller, broker } = await startTwo(controllerKind, brokerKind);
  await broker.kill();
  await expect.poll(() => (controller as BrokerProcess).output).toContain('fencing a broker');
  expect((controller as BrokerProcess).output).toContain(reason);
});

test.skipIf(missing !== null)(titled('a controller of Apache Kafka fences a killed broker of today', missing), async () => {
  const { broker, untilBrokers } = await startTwo('Apache Kafka', 'today');
  expect((broker as BrokerProcess).errors).toEqual([]);
  await broker.kill();
  await untilBrokers(1);
});
