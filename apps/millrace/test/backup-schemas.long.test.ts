/** Restores into a cluster that is in use, in virtual time: its registry claims its topic at any moment, or its groups have members. */
import { Admin, Kafka } from '@millrace/client';
import { Simulation } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, onTestFinished, test, vi } from 'vitest';
// @boundaries-ignore The registry runs without its HTTP server, which cannot be simulated.
import { registerSchema } from '../../../packages/schema-registry/src/core/register-schema.js';
// @boundaries-ignore The registry runs without its HTTP server, which cannot be simulated.
import { encodeRecord } from '../../../packages/schema-registry/src/records/log-entry.js';
// @boundaries-ignore The registry runs without its HTTP server, which cannot be simulated.
import { KafkaSchemaLog } from '../../../packages/schema-registry/src/store/kafka-schema-log.js';
// @boundaries-ignore The registry runs without its HTTP server, which cannot be simulated.
import { operations } from '../../../packages/schema-registry/src/store/operation.js';
// @boundaries-ignore The registry runs without its HTTP server, which cannot be simulated.
import { RegistryStore } from '../../../packages/schema-registry/src/store/registry-store.js';
// @boundaries-ignore The registry runs without its HTTP server, which cannot be simulated.
import { ensureSchemasTopic } from '../../../packages/schema-registry/src/store/schemas-topic.js';
// @boundaries-ignore The registry runs without its HTTP server, which cannot be simulated.
import { someRules } from '../../../packages/schema-registry/test/registry-story.js';
import { backup } from '../src/tools/backup/backup.js';
import { restore } from '../src/tools/backup/restore.js';
import { fakeIo } from './fake-io.js';
import { loadBrokerModules, startSimulatedBroker } from './simulated-broker.js';

const LOG = { topic: '_schemas', partition: 0 };
const JOBS = { topic: 'jobs', partition: 0 };
const TIMEOUT_MS = 60_000;
const EAGER_COMPACTION = { 'min.compaction.lag.ms': '0', 'segment.ms': '1', 'min.cleanable.dirty.ratio': '0' };
const exporterProgress = [
  { keytype: 'MILLRACE_EXPORTER_STATUS', name: 'copy', value: null },
  { keytype: 'MILLRACE_EXPORTER_DELETION', name: 'copy', subject: 'gone', version: 1, id: 1, guid: 'guid', value: null },
];

class Cluster {
  readonly client;
  readonly kafka: Kafka;
  readonly admin;

  constructor(simulation: Simulation, host: string) {
    this.client = { bootstrapServers: `${host}:9092`, platform: simulation.node(`app-${host}`).platform };
    this.kafka = new Kafka(this.client);
    this.admin = this.kafka.admin();
  }

  async startRegistry(configs = {}): Promise<RegistryStore> {
    const { client } = this;
    const topic = { topic: LOG.topic, maxRequestSize: 1_048_576 };
    await ensureSchemasTopic(this.admin, { ...topic, replicationFactor: 1, configs, skipsValidation: false }, client.platform.logger);
    const log = new KafkaSchemaLog({ client, ...topic });
    const store = new RegistryStore({ log, platform: client.platform, rules: someRules, parsedSchemas: 50, timeoutMs: TIMEOUT_MS });
    await store.start(TIMEOUT_MS);
    store.lead();
    return store;
  }

  async records() {
    await using consumer = this.kafka.consumer({ autoOffsetReset: 'earliest' });
    consumer.assign([LOG]);
    const found = [];
    await consumer.run({ stopAtEnd: true, eachMessage: ({ message }) => void found.push(message) });
    return found;
  }

  /** The keys of the schemas that the group has still to read. */
  async unreadSchemas(): Promise<string[]> {
    const [{ offset }] = await this.admin.listConsumerGroupOffsets('auditor');
    const unread = (await this.records()).filter((record) => record.offset >= offset && record.value !== null);
    return unread.map(({ keyText }) => keyText);
  }

  async queueStarts(): Promise<number[]> {
    return (await this.admin.listShareGroupOffsets('mailer')).map(({ startOffset }) => startOffset);
  }
}

async function register(store: RegistryStore, name: string): Promise<number> {
  const schema = JSON.stringify({ type: 'record', name, fields: [] });
  return (await store.write(operations.register, (registry) => registerSchema(registry, name, { schema }))).id;
}

const write = (store: RegistryStore, records) => store.write(operations.exporters, () => ({ records, response: null }));

async function idsOf(store: RegistryStore, subjects: readonly string[]) {
  await store.reachEnd(TIMEOUT_MS);
  return subjects.map((subject) => store.registry.state.version(subject, 1)?.id);
}

/** Two clusters. The old one has a queue, of whose three jobs two are finished. */
async function withClusters(seed: number, story): Promise<void> {
  await loadBrokerModules();
  const simulation = new Simulation(seed);
  const { platform } = simulation.node('machine');
  const flags = { directory: '/saved', groups: '.*' };
  const save = async (): Promise<void> => {
    const options = { ...flags, bootstrapServer: 'old:9092', compression: 'none', maxWaitMs: 10_000 } as const;
    expect(await backup(options, fakeIo(), { files: platform.files, restrict: () => {} }, platform)).toBe(0);
  };
  const load = async (more = {}, io = fakeIo()): Promise<string> => {
    await restore({ ...flags, bootstrapServer: 'new:9092', ...more }, io, platform);
    return io.printed();
  };
  const wait = (delayMs: number) => new Promise<void>((resolve) => simulation.after(delayMs, resolve));
  const run = async (): Promise<void> => {
    await Promise.all(['old', 'new'].map((host) => startSimulatedBroker(simulation, host)));
    const [old, fresh] = ['old', 'new'].map((host) => new Cluster(simulation, host));
    await using producer = old.kafka.producer();
    await producer.sendBatch(JOBS.topic, [{ value: 'a' }, { value: 'b' }, { value: 'c' }]);
    await old.admin.alterShareGroupOffsets('mailer', [{ ...JOBS, offset: 2 }]);
    await story({ old, fresh, producer, save, load, wait, random: simulation.random });
  };
  await simulation.complete(run(), { maxTimeMs: 1_800_000 });
}

test.each(seeds({ short: 20, full: 200 }))('schemas keep their IDs, whenever the registries claim their topics (seed %i)', (seed) =>
  withClusters(seed, async ({ old, fresh, producer, save, load, wait, random }) => {
    const oneIn = (count: number): boolean => random.below(count) === 0;
    const subjects: string[] = [];
    for (let starts = 1 + random.below(4); starts > 0; starts--) {
      const source = await old.startRegistry();
      await write(source, oneIn(3) ? exporterProgress : []);
      for (let count = random.below(3); count > 0; count--) {
        subjects.push(`R${subjects.length}`);
        await register(source, subjects.at(-1)!);
      }
      await source.close();
      if (subjects.length > 0 && oneIn(3)) {
        const deletion = { keytype: 'SCHEMA', subject: subjects.at(-1)!, version: 1, value: null } as const;
        const { key, value, writer } = encodeRecord(deletion, { epoch: 0, name: 'replaced' });
        await producer.send({ ...LOG, key, value, headers: [['millrace.writer', writer]] });
      }
      await old.admin.alterConsumerGroupOffsets('auditor', [{ ...LOG, offset: random.below((await old.records()).length + 1) }]);
      // Each run adds a batch, and a claim can come between two batches.
      await save();
    }

    const isCompacted = oneIn(4);
    const configs = isCompacted ? EAGER_COMPACTION : {};
    const flags = { config: Object.entries(configs).map((entry) => entry.join('=')), ...(oneIn(4) && { offsetHeader: 'offset' }) };
    const pauseMs = 4 ** (1 + random.below(4));
    let isRestored = false;
    const runRegistry = async (): Promise<RegistryStore> => {
      await wait(random.below(pauseMs));
      const store = await fresh.startRegistry(configs);
      for (let rounds = random.below(100); rounds > 0; rounds--) {
        await wait(random.below(pauseMs));
        if (isRestored) break;
        if (oneIn(4)) await write(store, exporterProgress);
        else store.lead();
      }
      return store;
    };
    const running = runRegistry();
    if (oneIn(2)) await wait(random.below(4 * pauseMs));
    if (oneIn(2)) {
      const io = fakeIo();
      void wait(random.below(200)).then(() => io.interrupt());
      await load(flags, io).catch((error) => expect(error.message).toMatch(/^Interrupted/));
    }
    await load(flags);
    isRestored = true;
    const target = await running;

    const ids = subjects.map((_, index) => index + 1);
    expect(await idsOf(target, subjects)).toEqual(ids);
    expect(await fresh.queueStarts()).toEqual([2]);
    if (!isCompacted) expect(await fresh.unreadSchemas()).toEqual(await old.unreadSchemas());
    expect(await register(target, 'Next')).toBe(ids.length + 1);
    await target.close();
    await wait(isCompacted ? 60_000 : 0);
    await load(flags);
    expect(await idsOf(await fresh.startRegistry(), [...subjects, 'Next'])).toEqual([...ids, ids.length + 1]);
  }),
);

/** The backup has the schema `Saved`. */
const withBackup = (story) =>
  withClusters(1, async (world) => {
    await register(await world.old.startRegistry(), 'Saved');
    await world.save();
    await story(world);
  });

const includesOf = ({ message }: Error): string[] => Array.from(message.matchAll(/--include '?([^' ]+)/g), ([, pattern]) => pattern);

test('writes nothing if the registry has other schemas, and restores the rest as its error advises', () =>
  withBackup(async ({ fresh, load }) => {
    const target = await fresh.startRegistry();
    await register(target, 'Other');
    const error = await load().catch((thrown) => thrown);
    expect(error.message).toMatch(/^The registry has a schema .* at offset 1 of _schemas/);
    expect(await fresh.admin.listOffsets([{ ...JOBS, at: 'latest' }])).toMatchObject([{ offset: 0 }]);
    await load({ include: includesOf(error)[0] });
    expect([await fresh.queueStarts(), await idsOf(target, ['Other', 'Saved'])]).toEqual([[2], [1, undefined]]);
  }));

test('keeps the offsets of schemas if no registry runs', () =>
  withBackup(async ({ fresh, load }) => {
    expect(await load({ keepOffsets: true })).toContain('All records have their former offsets.');
    expect(await idsOf(await fresh.startRegistry(), ['Saved'])).toEqual([1]);
  }));

test('refuses --keep-offsets under a registry, and restores in two steps as its error advises', () =>
  withBackup(async ({ fresh, load }) => {
    const target = await fresh.startRegistry();
    await write(target, []);
    const [schemas, others] = includesOf(await load({ keepOffsets: true }).catch((thrown) => thrown));
    expect(await fresh.records()).toHaveLength(1);
    await load({ include: schemas });
    expect(await load({ include: others, keepOffsets: true })).toContain('All records have their former offsets.');
    expect([await fresh.queueStarts(), await idsOf(target, ['Saved'])]).toEqual([[2], [1]]);
  }));

test('adds nothing to the topic that was saved', () =>
  withBackup(async ({ old, load }) => {
    expect(await load({ bootstrapServer: 'old:9092' })).toContain('All records have their former offsets.');
    expect(await old.records()).toHaveLength(2);
  }));

test('says that groups lack their positions after one topic has failed, and completes with the next run', () =>
  withBackup(async ({ fresh, producer, save, load }) => {
    await producer.send({ topic: 'large', value: Array.from({ length: 2_000 }, (_, index) => index ** 3).join() });
    await save();
    await fresh.admin.createTopics([{ topic: 'large', configs: { 'max.message.bytes': '1000' } }]);
    const target = await fresh.startRegistry();
    await expect(load()).rejects.toThrow(/large-0.*Raise max.message.bytes.*groups can lack their positions.*start no consumer or worker/);
    await fresh.admin.alterConfigs([{ type: 'topic', name: 'large', changes: [{ name: 'max.message.bytes', value: '1000000' }] }]);
    await load();
    expect([await fresh.queueStarts(), await idsOf(target, ['Saved'])]).toEqual([[2], [1]]);
  }));

const members = {
  worker: (kafka: Kafka) => kafka.shareConsumer({ groupId: 'mailer' }),
  classic: (kafka: Kafka) => kafka.consumer({ groupId: 'billing', groupProtocol: 'classic', autoOffsetReset: 'earliest' }),
  consumer: (kafka: Kafka) => kafka.consumer({ groupId: 'billing', groupProtocol: 'consumer', autoOffsetReset: 'earliest' }),
};

test.each(Object.entries(members))('writes no record while a group has a member (%s)', (_, memberOf) =>
  withClusters(1, async ({ old, fresh, save, load }) => {
    await old.admin.alterConsumerGroupOffsets('billing', [{ ...JOBS, offset: 2 }]);
    await save();
    await fresh.admin.createTopics([{ topic: JOBS.topic }]);
    const valuesFor = async (member): Promise<string[]> => {
      const polled = await member.poll({ timeoutMs: 20_000 });
      return (polled.records ?? polled).map(({ valueText }) => valueText);
    };
    const early = memberOf(fresh.kafka);
    early.subscribe(JOBS.topic);
    await valuesFor(early);
    await expect(load()).rejects.toThrow(/^These groups have members.*: (mailer|billing)\. Stop the members.*--groups\.$/);
    expect(await valuesFor(early)).toEqual([]);
    await early.close();

    await load();
    await using late = memberOf(fresh.kafka);
    late.subscribe(JOBS.topic);
    expect(await valuesFor(late)).toEqual(['c']);
    // A further run writes nothing, so the member may stay.
    await load();
  }),
);

test('reports a worker that joins during the restore', () =>
  withClusters(1, async ({ fresh, save, load }) => {
    await save();
    await using worker = members.worker(fresh.kafka);
    const listed = vi.spyOn(Admin.prototype, 'listGroups').mockImplementationOnce(async () => {
      const groups = await fresh.admin.listGroups();
      worker.subscribe(JOBS.topic);
      await worker.poll({ timeoutMs: 20_000 });
      return groups;
    });
    onTestFinished(() => listed.mockRestore());
    await expect(load()).rejects.toThrow(/^These groups have members.*: mailer\..*The restore is incomplete/);
  }));
