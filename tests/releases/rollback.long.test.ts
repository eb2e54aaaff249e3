/** An installation that today's code has created goes back to the last release and forward again, one instance at a time, while records flow through it. */
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { avroDeserializer, SchemaRegistryClient } from '@millrace/serde';
import { expect, onTestFinished, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { testDirectory } from '../connect/worker-process.js';
import { freePort } from '../processes/free-port.js';
import type { Program } from '../processes/program.js';
import { topicContents } from './contents.js';
import { CountingPipeline, keys, type Services, servicesOf } from './counting-pipeline.js';
import { earlierBroker, LAST_RELEASE, missingRelease } from './earlier-release.js';
import { untilInSync } from './in-sync.js';
import { addressesOf, call, nodeStarter, startRegistry } from './installation.js';
import { currentProgram, packages } from './opened-archive.js';

type Code = Services & { readonly broker: Program };

const missing = missingRelease();
const topics = ['orders', 'counts'];
const connectors = {
  source: { 'connector.class': 'example.Orders', 'exactly.once.support': 'required' },
  sink: { 'connector.class': 'example.Counts', topics: 'counts', 'tasks.max': '2' },
};

test.skipIf(missing !== null)(titled('counts each order once through the last release and back', missing), async () => {
  const today: Code = { ...(await servicesOf('today')), broker: currentProgram('millrace-broker') };
  const earlier: Code = { ...(await servicesOf('earlier')), broker: earlierBroker() };
  expect(earlier.MILLRACE_VERSION).toBe(`${LAST_RELEASE.version}.0`);

  const directory = testDirectory();
  const startNode = await nodeStarter(directory, { nodes: 3, isComplete: true });
  const nodes = await startPart('node', 3, today, ({ broker }, index) => startNode(broker, index + 1));
  const servers = addressesOf(nodes.instances);
  await using admin = new Admin({ bootstrapServers: servers });
  await admin.createTopics(
    topics.map((topic) => ({ topic, partitions: 3, replicationFactor: 3, configs: { 'min.insync.replicas': '2' } })),
  );
  const urls = [await freePort(), await freePort()].map((port) => `http://127.0.0.1:${port}`);
  const registries = await startPart('registry', 2, today, (code, index) =>
    startRegistry(code, servers, { listeners: urls[index], 'kafkagroup.session.timeout.ms': '30000' }),
  );
  const pipeline = new CountingPipeline(servers, urls);
  const counters = await startPart('Streams', 2, today, (code, index) => pipeline.startStreams(code, join(directory, `state-${index}`)));
  const workers = await startPart('worker', 2, today, (code) => pipeline.startWorker(code));
  for (const [name, config] of Object.entries(connectors)) await call(`${workers.instances[0].url}/connectors`, 'POST', { name, config });
  await pipeline.progress('the start');

  const allTopics = (await admin.listTopics()).map(({ topic }) => topic);
  const schemas = new Map<number, string>();
  const parts = [nodes, registries, counters, workers];
  async function roll({ name, instances, start }: (typeof parts)[number], code: Code): Promise<void> {
    for (const [index, instance] of instances.entries()) {
      const step = `${name} ${index + 1} to ${code.MILLRACE_VERSION}`;
      console.info(step);
      await instance.stop();
      await pipeline.progress(`${step}: stopped`);
      instances[index] = await start(code, index);
      await untilInSync(admin, allTopics);
      await pipeline.progress(`${step}: started`);
      await addAndCheckSchemas(urls, schemas);
    }
  }
  for (const part of parts.toReversed()) await roll(part, earlier);
  for (const part of parts) await roll(part, today);

  const rounds = Array.from({ length: await pipeline.finish() }, (_, index) => index + 1);
  for (const { instances } of [workers, counters]) await Promise.all(instances.map((instance) => instance.stop()));
  const expected = Object.fromEntries(keys.map((key) => [key, rounds]));
  for (const topic of topics) expect(await valuesByKey(servers, urls, topic), topic).toEqual(expected);
  for (const [key, counts] of pipeline.delivered) expect([...counts], `the sink's counts of ${key}`).toEqual(rounds);
});

/** The instances end with the test. Nodes are killed then, because the last one would wait for a quorum. */
async function startPart<Instance extends { stop(): Promise<void>; kill?(): Promise<void> }>(
  name: string,
  count: number,
  code: Code,
  start: (code: Code, index: number) => Promise<Instance>,
) {
  const instances: Instance[] = [];
  onTestFinished(async () => void (await Promise.all(instances.map((instance) => instance.kill?.() ?? instance.stop()))));
  await Promise.all(Array.from({ length: count }, async (_, index) => (instances[index] = await start(code, index))));
  return { name, instances, start };
}

/** Each registry takes a new schema, and must return all earlier ones. The clients are new, so that no cache hides a loss. */
async function addAndCheckSchemas(urls: string[], schemas: Map<number, string>): Promise<void> {
  for (const url of urls) {
    const registry = new SchemaRegistryClient({ urls: url });
    const name = `Step${schemas.size}`;
    const schema = JSON.stringify({ type: 'record', name, fields: [] });
    const { id } = await registry.register(name, { schema });
    expect([...schemas.keys()]).not.toContain(id);
    for (const [earlierId, text] of schemas) expect((await registry.schemaById(earlierId)).schema).toBe(text);
    schemas.set(id, schema);
  }
}

async function valuesByKey(servers: string, urls: string[], topic: string): Promise<Record<string, unknown[]>> {
  const deserializer = avroDeserializer({ registry: new SchemaRegistryClient({ urls }) });
  const values = Object.fromEntries(keys.map((key): [string, unknown[]] => [key, []]));
  for (const { records } of (await topicContents(packages, servers, topic)).partitions)
    for (const [, , key, value] of records) values[key].push(await deserializer.deserialize(topic, Buffer.from(value, 'latin1')));
  return values;
}
