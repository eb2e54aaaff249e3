/** docs/porting-from-kafkajs.md: everything of kafkajs has a row, every row names what exists here, and the samples run. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SchemaRegistry, SchemaType } from '@kafkajs/confluent-schema-registry';
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { clientEventNames } from '@millrace/network-client';
import { startRegistry } from '@millrace/schema-registry';
import * as kafkajs from 'kafkajs';
import { expect, test, vi } from 'vitest';

const root = join(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const page = read('docs/porting-from-kafkajs.md');
/** Each entry has the form "- theirs → ours. Notes". */
const rows = [...page.matchAll(/^- (`.*?) → (.*?)\.(?: |$)/gm)].map(([, theirs = '', ours = '']) => ({
  theirs,
  ours: ours === 'the same' ? theirs.replace(/new |\(\)/g, '') : ours,
}));
const codeIn = (cell: string): string[] => [...cell.matchAll(/`([^`]+)`/g)].map((match) => match[1]!);

const theirClients = new kafkajs.Kafka({ brokers: ['localhost:1'], logLevel: kafkajs.logLevel.NOTHING });
const theirProducer = theirClients.producer();
const theirConsumer = theirClients.consumer({ groupId: 'g' });
const theirAdmin = theirClients.admin();

/** The members of an interface in the type declarations of kafkajs. */
function membersOf(name: string): string[] {
  const types = read('node_modules/kafkajs/types/index.d.ts');
  const [, body = ''] = new RegExp(`(?:interface ${name} |type ${name} = )\\{\\n([^}]*)\\}`).exec(types) ?? [];
  const members = [...body.matchAll(/^ {2}(\w+)\??:/gm)].map((match) => match[1]!);
  expect(members, name).not.toEqual([]);
  return members;
}

test('has a row for every call, option, event and export of kafkajs', () => {
  const calls = Object.entries({ producer: theirProducer, consumer: theirConsumer, admin: theirAdmin }).flatMap(([client, members]) =>
    Object.keys(members).map((name) => (name === 'events' ? `${client}.events` : `${client}.${name}()`)),
  );
  const options = ['KafkaConfig', 'ProducerConfig', 'ConsumerConfig', 'RetryOptions', 'ConsumerRunConfig', 'ProducerBatch'].flatMap(
    membersOf,
  );
  const events = Object.keys({
    ...theirProducer.events,
    ...theirConsumer.events,
    ...(theirAdmin as unknown as typeof theirProducer).events,
  });
  const exported = Object.keys(kafkajs).filter((name) => name !== 'default' && name !== 'module.exports');
  const listed = new Set(rows.flatMap(({ theirs }) => codeIn(theirs)));
  // `new Kafka()` and `CompressionTypes.GZIP` stand for their exports; codecs are in the text.
  const names = new Set([...listed].map((code) => code.replace(/^new |\(\)$|\..*$/g, '')));
  expect([...calls, ...options, ...events].filter((name) => !listed.has(name))).toEqual([]);
  expect(exported.filter((name) => !names.has(name) && !page.includes(`\`${name}\``))).toEqual([]);
});

test('names only calls, options, events and exports that exist here', () => {
  const kafka = new Kafka({ brokers: 'localhost:1' });
  const clients: Record<string, object> = { kafka, producer: kafka.producer(), consumer: kafka.consumer(), admin: kafka.admin() };
  const optionRows = [
    'network-client/src/client-options.ts',
    'producer/src/producer-options.ts',
    'consumer/src/consumer-options.ts',
    'consumer/src/run/run-options.ts',
    'admin/src/admin.ts',
  ].map((path) => read(`packages/${path}`));
  const indexes = ['client', 'producer', 'consumer', 'admin'].map((name) => read(`packages/${name}/src/index.ts`));
  const exists = (code: string): boolean => {
    const [client, call] = code.split('.') as [string, string | undefined];
    if (call !== undefined) return client in clients && call in clients[client]!;
    if (code.startsWith("'")) return (clientEventNames as readonly string[]).includes(code.slice(1, -1));
    const isWord = /^\w+$/.test(code);
    return (
      isWord &&
      (optionRows.some((text) => text.includes(`\n  ${code}: {`)) || indexes.some((text) => new RegExp(`\\b${code}\\b`).test(text)))
    );
  };
  const named = rows.flatMap(({ ours }) => codeIn(ours));
  expect(named.length).toBeGreaterThan(80);
  expect(named.filter((code) => !exists(code))).toEqual([]);
});

test('has no dash for a call that exists here under the same name', () => {
  const kafka = new Kafka({ brokers: 'localhost:1' });
  const clients: Record<string, object> = { producer: kafka.producer(), consumer: kafka.consumer(), admin: kafka.admin() };
  const missing = rows.filter(({ ours }) => ours === '–').flatMap(({ theirs }) => codeIn(theirs));
  const exists = ([client = '', call = '']: string[]): boolean => call in (clients[client] ?? {});
  expect(missing.filter((code) => exists(code.split(/[.(]/)))).toEqual([]);
});

test('has samples that run as they are', async () => {
  const samples = [...page.matchAll(/```ts\n([^]*?)```/g)].map((match) => match[1]!);
  expect(samples).toHaveLength(4);
  // Inside the repository, where the packages are found.
  mkdirSync(join(root, 'tests/.cache'), { recursive: true });
  const scratch = mkdtempSync(join(root, 'tests/.cache/migrating-'));
  const broker = await startBroker({ logLevel: 'silent' });
  const registry = await startRegistry({
    bootstrapServers: broker.bootstrapServers,
    properties: { 'kafkastore.timeout.ms': '100000', 'millrace.log.level': 'silent' },
  });
  const kafka = new Kafka({ brokers: broker.bootstrapServers });
  const admin = kafka.admin();
  const printed: string[] = [];
  const log = vi.spyOn(console, 'log').mockImplementation((...values) => void printed.push(values.join(' ')));
  const run = async (index: number): Promise<void> => {
    const file = join(scratch, `sample-${index}.ts`);
    writeFileSync(
      file,
      samples[index]!.replaceAll('localhost:9092', broker.bootstrapServers).replaceAll('http://localhost:8081', registry.url),
    );
    await import(/* @vite-ignore */ file);
  };
  try {
    await run(0);
    expect(printed.splice(0).toSorted()).toEqual(['orders customer-7 two books', 'orders customer-8 a lamp']);

    const before = process.listeners('SIGTERM');
    const service = run(1);
    await Promise.race([service, expect.poll(() => printed.length).toBe(2)]);
    for (const listener of process.listeners('SIGTERM')) if (!before.includes(listener)) listener('SIGTERM');
    await service;
    expect(printed.splice(0).toSorted()).toEqual(['invoice for a lamp', 'invoice for two books']);
    const committed = async (): Promise<number> =>
      (await admin.listConsumerGroupOffsets('invoices')).reduce((sum, { offset }) => sum + offset, 0);
    await expect.poll(committed).toBe(2);

    await run(2);
    expect(printed.splice(0)).toEqual(['lamp']);
    const theirs = new SchemaRegistry({ host: registry.url });
    const schema = JSON.stringify({ type: 'record', name: 'Order', namespace: 'shop', fields: [{ name: 'item', type: 'string' }] });
    const id = await theirs.getLatestSchemaId('shop.Order');
    expect(await theirs.register({ type: SchemaType.AVRO, schema })).toMatchObject({ id });
    expect(await (await fetch(`${registry.url}/subjects`)).json()).toEqual(['shop.Order']);
    await using producer = kafka.producer();
    await producer.send({ topic: 'encoded', value: await theirs.encode(id, { item: 'desk' }) });
    await using consumer = kafka.consumer({ autoOffsetReset: 'earliest' });
    consumer.assign([{ topic: 'encoded', partition: 0 }]);
    for await (const { value } of consumer) {
      expect(await theirs.decode(value as Buffer)).toMatchObject({ item: 'desk' });
      break;
    }

    await run(3);
    const partitionMetadata = [0, 1, 2].map((partitionId) => ({ partitionId, leader: 1 }));
    const record = { topic: 'orders', partitionMetadata, message: { key: 'customer-7' } } as kafkajs.PartitionerArgs;
    expect(printed).toEqual([String(kafkajs.Partitioners.LegacyPartitioner()(record))]);
  } finally {
    log.mockRestore();
    await admin.close();
    await registry.stop();
    await broker.stop();
    rmSync(scratch, { recursive: true, force: true });
  }
});
