/**
 * The contexts of the TypeScript blocks in READMEs that are not complete programs. docs-samples.long.test.ts joins `before`, the block and `after`
 * to one module, runs it and checks its types. The module has `expect`, `onTestFinished` and `vi`. `localhost:9092` is an empty broker,
 * `http://localhost:8081` is a shared schema registry, and an import that starts with `/` is a file of the repository.
 */
import { join, relative } from 'node:path';
import { blockWith } from './page-samples.js';

export interface Fragment {
  readonly page: string;
  /** A text that only this block of the page has. */
  readonly has: string;
  /** Declares what the block uses. */
  readonly before?: string;
  /** Replacements in the block, for fixed ports and paths, endless loops and time limits. */
  readonly edits?: Readonly<Record<string, string>>;
  /** Checks what the block did, and stops what it started. */
  readonly after?: string;
}

/** Relative, because KAFKA_OPTS cannot have a path with spaces. */
const root = relative('.', join(import.meta.dirname, '../../..')) || '.';
const readme = (name: string): string => `packages/${name}/README.md`;

const CLIENTS = `
  import { Admin } from '@millrace/admin';
  const bootstrapServers = 'localhost:9092';
  const admin = new Admin({ bootstrapServers });
  onTestFinished(() => admin.close());`;

/** Creates topics, and writes the values to the first one in one batch. */
const withTopics = (topics: readonly string[], values: readonly string[]): string => `${CLIENTS}
  import { Producer } from '@millrace/producer';
  await admin.createTopics(${JSON.stringify(topics.map((topic) => ({ topic, partitions: 1 })))});
  const producer = new Producer({ bootstrapServers });
  onTestFinished(() => producer.close());
  await producer.sendBatch('${topics[0]}', ${JSON.stringify(values.map((value) => ({ key: 'ann', value })))});
  const textOf = (bytes: Uint8Array | null) => Buffer.from(bytes ?? []).toString();`;

const MAILS = `${withTopics(['mails'], ['to Ann', 'to Bob'])}
  await admin.alterConfigs([{ type: 'group', name: 'mailer', changes: [{ name: 'share.auto.offset.reset', value: 'earliest' }] }]);
  const sent: string[] = [];`;

const queues: Fragment[] = [
  {
    page: 'docs/reference/queues.md',
    has: 'worker.acknowledge',
    before: `${MAILS}
      import { ShareConsumer } from '@millrace/consumer';
      const trySendMail = async (value: Uint8Array | null) => sent.push(textOf(value)) === 1;`,
    edits: { 'poll()': 'poll({ timeoutMs: 300_000 })' },
    after: `await worker.close();
      expect(sent).toEqual(['to Ann', 'to Bob']);
      expect(results).toMatchObject([{ topic: 'mails', partition: 0, error: null }]);`,
  },
];

/** The first block of the README, without the start of the application. */
const revenueTopology = blockWith(readme('streams'), 'interface Order').code.split('const app =')[0]!;

const streams: Fragment[] = [
  {
    page: readme('streams'),
    has: 'interface Order',
    before: withTopics(['orders', 'revenue-by-customer'], ['{"total":5}']),
    after: `await expect.poll(() => [...app.windowStore('revenue').all()]).toMatchObject([[{ key: 'ann' }, 5]]);
      await app.close();`,
  },
  {
    page: 'docs/reference/streams.md',
    has: 'priceOf',
    before: `import { StreamsBuilder, TopologyTestDriver } from '@millrace/streams';
      const builder = new StreamsBuilder();
      const priceOf = async (sku: string, signal: AbortSignal) => (signal.aborted ? 0 : sku.length);`,
    after: `const driver = new TopologyTestDriver(builder.build());
      await driver.createInputTopic('orders').pipeInput('ann', { sku: 'lamp' });
      expect(driver.createOutputTopic('priced-orders').readKeyValues()).toEqual([['ann', { sku: 'lamp', price: 4 }]]);`,
  },
  {
    page: 'docs/reference/streams.md',
    has: 'historyRetention',
    before: `import { StreamsBuilder, TopologyTestDriver } from '@millrace/streams';
      const builder = new StreamsBuilder();`,
    after: `const driver = new TopologyTestDriver(builder.build());
      driver.createInputTopic('prices').pipeInput('lamp', 10, 1_000);
      driver.createInputTopic('prices').pipeInput('lamp', 20, 3_000);
      driver.createInputTopic('orders').pipeInput('lamp', { count: 3 }, 2_000);
      driver.createInputTopic('orders').pipeInput('lamp', { count: 1 }, 70_000);
      expect(driver.createOutputTopic('totals').readKeyValues()).toEqual([['lamp', 30]]);`,
  },
  {
    page: 'docs/reference/streams.md',
    has: 'serveQueries',
    before: `${withTopics(['lines', 'word-counts'], ['river river'])}
      import { KafkaStreams, serveQueries } from '@millrace/streams';
      import { wordCount } from '/examples/streams/word-count.js';
      const builder = { build: wordCount };
      const token = 'secret';`,
    edits: { 'await serveQueries': 'const server = await serveQueries', "'0.0.0.0', port: 7070": "'127.0.0.1', port: 0" },
    after: `expect([active, standby]).toEqual(['host-1:7070', []]);
      await expect.poll(() => counts.get('river')).toBe(2);
      const url = 'http://127.0.0.1:' + server.port + '/stores/counts/river';
      await expect.poll(async () => (await fetch(url, { headers: { authorization: 'Bearer secret' } })).json()).toBe(2);
      await server.close();
      await app.close();`,
  },
  {
    page: 'docs/reference/streams.md',
    has: "groupProtocol: 'streams'",
    before: withTopics(['orders', 'revenue-by-customer'], ['{"total":5}']) + revenueTopology,
    after: `await app.start();
      expect(await admin.listGroups()).toMatchObject([{ groupId: 'revenue', type: expect.stringMatching(/streams/i) }]);
      await app.close();`,
  },
  {
    page: 'examples/streams/README.md',
    has: 'wordCount()',
    before: withTopics(['lines', 'word-counts'], ['river river']),
    edits: { './word-count.js': '/examples/streams/word-count.js' },
    after: `await expect.poll(() => app.keyValueStore('counts').get('river')).toBe(2);
      await app.close();`,
  },
];

const INVOICES = `
  import { avroDeserializer, avroSerializer, SchemaRegistryClient } from '@millrace/serde';
  interface Invoice { id: string }
  const registry = new SchemaRegistryClient({ urls: 'http://localhost:8081' });
  const schema = { type: 'record', name: 'Invoice', fields: [{ name: 'id', type: 'string', 'confluent:tags': ['PII'] }] };`;

const serdes: Fragment[] = [
  { has: 'avsc.Type.forSchema', after: "expect(remark).toEqual({ string: 'fragile' });" },
  { has: "from 'zod'", after: "expect(value).toEqual({ total: 42, currency: 'EUR' });" },
  {
    has: 'avroDeserializer<Invoice>',
    before: `${INVOICES}
      await avroSerializer({ registry, schema }).serialize('latest-invoices', { id: 'a6' });`,
    after: `const bytes = await serializer.serialize('latest-invoices', { id: 'a7' });
      expect(await deserializer.deserialize('latest-invoices', bytes)).toEqual({ id: 'a7' });`,
  },
  {
    has: 'messages: [',
    before: `${INVOICES}
      import kafkajs, { type KafkaMessage } from 'kafkajs';
      const serializer = avroSerializer<Invoice>({ registry, schema });
      const deserializer = avroDeserializer<Invoice>({ registry });
      const topic = 'kafkajs-invoices';
      const message = { value: await serializer.serialize(topic, { id: 'a7' }), headers: {} } as KafkaMessage;
      // It has the types of kafkajs, whose time limits a busy machine can exceed.
      const producer = { send: vi.fn<kafkajs.Producer['send']>() };
      const invoice = { id: 'a7' };`,
    after: `expect(received).toEqual(invoice);
      expect(producer.send).toHaveBeenCalledWith({ topic, messages: [{ value: expect.any(Buffer) }] });`,
  },
  {
    has: 'fieldEncryption',
    before: `${INVOICES}
      vi.stubEnv('SECRET', 'secret');
      const params = { 'encrypt.kek.name': 'invoices', 'encrypt.kms.type': 'local-kms', 'encrypt.kms.key.id': 'main' };
      const rule = { name: 'encrypt', kind: 'TRANSFORM' as const, type: 'ENCRYPT', mode: 'WRITEREAD' as const, tags: ['PII'], params };
      await registry.register('secret-invoices-value', { schema: JSON.stringify(schema), ruleSet: { domainRules: [rule] } });`,
    after: `const bytes = await serializer.serialize('secret-invoices', { id: 'in the clear' });
      expect(Buffer.from(bytes!).includes('in the clear')).toBe(false);
      expect(await avroDeserializer({ registry, rules }).deserialize('secret-invoices', bytes)).toEqual({ id: 'in the clear' });`,
  },
].map((fragment) => ({ page: 'docs/reference/schema-values.md', ...fragment }));

const CONNECTORS = "import { ticks, webhook } from '/tests/connect/readme-connectors.js';";

const connect: Fragment[] = [
  {
    page: readme('connect'),
    has: 'startWorker',
    before: `${CONNECTORS}
      import { request } from '/tests/connect/requests.js';
      import { workerProperties } from '/tests/connect/worker-properties.js';
      const properties = workerProperties('localhost:9092');`,
    after: `expect(await request(worker, 'GET', '/connector-plugins')).toContain('example.Ticks');
      await worker.stop();`,
  },
  {
    page: 'docs/reference/connectors.md',
    has: 'testSource',
    before: `${CONNECTORS}
      import { serveHttp } from '@millrace/platform';
      let requests = 0;
      const server = await serveHttp({ host: '127.0.0.1', port: 0 }, (_request, response) => response.writeHead(++requests === 1 ? 503 : 200).end());
      onTestFinished(() => server.close());`,
    edits: { "'http://localhost:3000'": "'http://127.0.0.1:' + server.port" },
    after: `expect(source.offsets).toMatchObject([{ offset: { tick: 3 } }]);
      expect(requests).toBe(2);`,
  },
];

const stateMachines: Fragment[] = [
  {
    page: readme('controller'),
    has: 'new Controller',
    before: `import { optionsWith } from '/packages/controller/test/cluster.js';
      const options = optionsWith();
      const topics = [{ name: 'orders', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }];
      const request = { topics, timeoutMs: 1000, validateOnly: false };
      const [now, wallClockMs, random, log] = [0, 0, { below: () => 0, uuid: () => 'wS7tsekdRz6spVMvYF6uTg' }, { logEndOffset: 0 }];`,
    after: `expect(decision.response.topics).toMatchObject([{ name: 'orders', errorMessage: expect.stringContaining('brokers') }]);`,
  },
  {
    page: readme('coordinator'),
    has: 'new GroupCoordinator',
    before: `import { noTopics, type GroupEnvironment } from '@millrace/coordinator';
      import { ErrorCode } from '@millrace/protocol';
      const [monotonic, topics, settingsOf] = [() => 0, () => noTopics, vi.fn<GroupEnvironment['settingsOf']>()];
      const request = { groupId: 'billing', generationId: 1, memberId: 'stranger', groupInstanceId: null, unknownTags: undefined };
      const [now, random, token, clientId, clientHost, apiVersion] = [0, () => '', 1, 'shop', '/127.0.0.1', 4];`,
    after: `expect(decision.responses).toMatchObject([{ token, body: { errorCode: ErrorCode.UNKNOWN_MEMBER_ID } }]);`,
  },
  {
    page: readme('metadata'),
    has: 'MetadataLoader',
    before: `import { encodeMetadataRecord, metadataRecord } from '@millrace/metadata';
      const value = encodeMetadataRecord(metadataRecord('TopicRecord', 0, { name: 'orders', topicId: 'wS7tsekdRz6spVMvYF6uTg' }));
      const [offset, epoch, createLogs] = [0, 1, vi.fn()];`,
    after: `expect(createLogs.mock.calls).toMatchObject([[{ name: 'orders' }]]);`,
  },
  {
    page: readme('raft'),
    has: 'new Raft',
    before: `import { empty as log, endpointsOf, keyOf, voterOf } from '/packages/raft/test/one-node.js';
      const [node, clusterId, endpoints, voters] = [keyOf(1), 'cluster', endpointsOf(1), [voterOf(1)]];
      const [random, clock, execute, setTimer] = [{ below: () => 0 }, { monotonic: () => 0 }, vi.fn(), vi.fn()];`,
    after: `expect(execute).toHaveBeenCalledWith(expect.objectContaining({ type: 'becameLeader' }));`,
  },
];

const others: Fragment[] = [
  { page: readme('balancer'), has: 'moveReplicas', after: 'expect(moves).toBe(0);' },
  {
    page: readme('config'),
    has: 'loadBrokerConfig',
    before: `const printed = vi.spyOn(console, 'error').mockReturnValue();
      onTestFinished(() => printed.mockRestore());`,
    after: `expect(printed).toHaveBeenCalledWith(expect.stringContaining('num.partitions=three'));`,
  },
  {
    page: readme('key-stores'),
    has: 'readTls',
    edits: {
      '/var/ssl/private/kafka.server.keystore.jks': `${root}/packages/key-stores/test/stores/server.jks`,
      "'password'": "'storepass', 'ssl.key.password': 'keypass'",
    },
    after: `expect([key, cert]).toEqual([expect.stringContaining('PRIVATE KEY'), expect.stringContaining('CERTIFICATE')]);`,
  },
  {
    page: readme('metrics'),
    has: 'startJavaAgent',
    edits: { '8080:/path/to/config.yaml': `127.0.0.1:0:${root}/docs/monitoring/jmx-exporter.yml` },
    after: `expect(await (await fetch('http://127.0.0.1:' + server!.port + '/metrics')).text()).toContain('process_');
      await server!.close();`,
  },
  {
    page: readme('platform'),
    has: 'memoryFiles',
    after: `expect(Buffer.from(platform.files.readAll('/greeting')).toString()).toBe('hello');
      expect(await new Promise((resolve) => vi.spyOn(platform.logger, 'info').mockImplementation(resolve))).toBe('a second later');`,
  },
  {
    page: readme('remote-storage'),
    has: 'createRemoteStore',
    before: `import { StoreSettings } from '@millrace/remote-storage';
      const objects = new Map<string, Uint8Array>();
      const connect = (url: string) => ({
        upload: async (key: string, bytes: Uint8Array) => void objects.set(url + key, bytes),
        download: async (key: string, position = 0, length = Infinity) => objects.get(url + key)!.slice(position, position + length),
        remove: async (key: string) => void objects.delete(url + key),
        close: () => {},
      });`,
    after: `const store = await createRemoteStore(new StoreSettings(new Map([['rsm.config.url', 'memory:']]), 'rsm.config.'));
      await store.put('a', { size: 3, read: async () => Uint8Array.of(1, 2, 3) });
      expect([...objects.keys()]).toEqual(['memory:a']);
      expect(await store.get('a', { position: 1, length: 1 })).toEqual(Uint8Array.of(2));
      await store.delete('a');
      expect(objects.size).toBe(0);`,
  },
  {
    page: readme('schema-registry'),
    has: 'startRegistry',
    edits: { 'broker.bootstrapServers }': "broker.bootstrapServers, properties: { 'kafkastore.timeout.ms': 30_000 } }" },
    after: `expect(console.log).toHaveBeenCalledWith(expect.stringContaining('http://127.0.0.1:'));`,
  },
  { page: readme('serialization'), has: 'json<Order>', after: `expect(order).toEqual({ id: 'a7', total: 42 });` },
  {
    page: readme('storage'),
    has: 'LogManager',
    before: `import { startBroker } from '@millrace/broker';
      import { Producer } from '@millrace/producer';
      const directory = import.meta.dirname + '/storage';
      const broker = await startBroker({ directory, logLevel: 'silent' });
      const producer = new Producer({ bootstrapServers: broker.bootstrapServers });
      await producer.send({ topic: 'orders', value: 'a lamp' });
      await producer.close();
      await broker.stop();`,
    edits: { "'./data-copy'": 'directory' },
    after: `expect(console.log).toHaveBeenCalledWith('orders', 0, 0, 1);`,
  },
];

export const fragments: readonly Fragment[] = [...queues, ...streams, ...serdes, ...connect, ...stateMachines, ...others];
