/** Producers add fields while an application runs. A seed chooses the serdes, the place of each field, the caches and the restarts. */
import { seededRandom } from '@millrace/platform/simulated';
import { startRegistry } from '@millrace/schema-registry';
import * as serdes from '@millrace/serde';
import { JoinWindows, json, StreamsBuilder, text, TopologyTestDriver, type Serde } from '@millrace/streams';
import { afterAll, describe, expect, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { patiently, streamsSetup } from './streams-setup.js';

// oxlint-disable-next-line no-explicit-any -- these programs are written as in JavaScript
type Loose = any;

const { bootstrapServers, admin, producer, scene } = await streamsSetup();
const server = await startRegistry({ bootstrapServers });
afterAll(() => server.stop());

/** The names of the added fields. */
type Added = Record<'top' | 'nested', string[]>;
const none: Added = { top: [], nested: [] };
const oneMore: Added = { top: ['note'], nested: [] };
const each = (names: string[], value: unknown) => Object.fromEntries(names.map((name) => [name, value]));
const rowOf = ({ top, nested }: Added) => ({ to: 'k0', home: { city: 'Oslo', ...each(nested, 'x') }, ...each(top, 'x') });

const schemas = {
  avro({ top, nested }: Added) {
    const fields = (names: string[]) => names.map((name) => ({ name, type: 'string', default: '' }));
    const home = { type: 'record', name: 'Home', fields: fields(['city', ...nested]) };
    return { type: 'record', name: 'Row', fields: [{ name: 'home', type: ['null', home] }, ...fields(['to', ...top])] };
  },
  json({ top, nested }: Added) {
    const closed = (properties: object) => ({ type: 'object', additionalProperties: false, properties });
    const home = { oneOf: [{ type: 'null' }, closed(each(['city', ...nested], { type: 'string' }))] };
    return closed({ home, ...each(['to', ...top], { type: 'string' }) });
  },
  protobuf({ top, nested }: Added) {
    const fields = (names: string[]) => names.map((name, at) => `string ${name} = ${at + 2};`).join(' ');
    return `syntax = "proto3"; message Row { Home home = 1; ${fields(['to', ...top])} } message Home { ${fields(['city', ...nested])} }`;
  },
};
type Format = keyof typeof schemas;
const formats = Object.keys(schemas) as Format[];
const latest = { useLatestVersion: true };

function serdeOf(format: Format, writing: object, reading: object = {}): Serde<Loose> {
  const registry = new serdes.SchemaRegistryClient({ urls: server.url });
  return {
    serializer: (serdes as Loose)[`${format}Serializer`]({ registry, ...writing }),
    deserializer: (serdes as Loose)[`${format}Deserializer`]({ registry, ...reading }),
  };
}

const declared = (format: Format, added: Added) => serdeOf(format, { schema: schemas[format](added) });

describe.each(formats)('%s', (format) => {
  test.each(seeds({ short: 4, full: 100 }))('tables, joins and groups accept added fields, seed %i', async (seed) => {
    const random = seededRandom(seed);
    const pick = <T>(choices: T[]) => choices[random.below(choices.length)]!;
    const { input, dead, application } = await scene({ partitions: 2 });
    const topics = [input, `${input}-other`, `${input}-global`, `${input}-events`] as const;
    await admin.ensureTopics(topics.map((topic) => ({ topic, partitions: 2 })));
    const isLatest = seed % 2 === 1;
    const writing = isLatest ? latest : { schema: schemas[format](none) };
    const reading = seed % 4 < 2 || format === 'protobuf' ? {} : writing;
    const options = { cacheMaxBytes: pick([0, 1_000_000]), ...pick([{}, { deadLetterTopic: dead }]) };
    const buildOptions = { topologyOptimization: pick(['none', 'all']) };
    const program = (builder: Loose) => {
      const value = serdeOf(format, writing, reading);
      const rows = builder.table(input, { value, store: 'rows' });
      const others = builder.table(topics[1], { value });
      const cityOf = (_row: Loose, other: Loose) => other.home.city;
      builder.globalTable(topics[2], { value, store: 'global' });
      rows.join(others, (_row: Loose, key: string) => key, cityOf, { store: 'foreign' });
      rows
        .toStream()
        .groupBy((key: string) => key, { key: text() })
        .count({ store: 'counts' });
      rows
        .toStream()
        .outerJoin(others.toStream(), () => 1, JoinWindows.ofTimeDifference('1h').withGrace(0))
        .toTable({ store: 'pairs' });
      builder
        .stream(topics[3], { value: serdeOf(format, writing, reading) })
        .groupByKey()
        .count({ store: 'events' });
      if (!isLatest) rows.groupBy((key: string, row: Loose) => [key, row], { value }).count();
    };
    const errors: Error[] = [];
    const start = async () => {
      const started = application(program, { ...options, onError: (error) => errors.push(error) }, buildOptions);
      await started.start();
      return started;
    };
    const added = structuredClone(none);
    const written: object[] = [];
    const write = async () => {
      const { serializer } = declared(format, added);
      for (const topic of topics)
        await producer.send({ topic, key: `k${written.length}`, value: await serializer.serialize(topic, rowOf(added)) });
      written.push(rowOf(added));
    };
    await write();
    let app = await start();
    const stored = (store: string) => written.map((_, n) => app.keyValueStore(store).get(`k${n}`));
    for (const field of ['a', 'b', 'c']) {
      pick([added.top, added.nested]).push(field);
      await write();
      for (const [store, value] of Object.entries({ foreign: 'Oslo', counts: 1, pairs: 1, events: 1, global: expect.anything() }))
        await expect.poll(() => errors.length > 0 || stored(store), patiently).toBeOneOf([true, written.map(() => value)]);
      expect(errors).toEqual([]);
      if (field !== 'c' && pick([true, false])) continue;
      await app.close();
      app = await start();
    }
    for (const store of ['rows', 'global']) expect(stored(store)).toMatchObject(isLatest ? written : written.map(() => rowOf(none)));
  });
});

/** Sends one record with an added field to a driver that has started before that version. */
async function pipeAdded(format: Format, value: Serde<Loose>, program: (rows: Loose) => unknown, options = {}): Promise<void> {
  const { input, applicationId } = await scene();
  for (const topic of [input, `${applicationId}-own-changelog`]) await declared(format, none).serializer.prepare!(topic);
  const builder = new StreamsBuilder();
  program(builder.stream(input, { value }));
  const driver = new TopologyTestDriver(builder.build(), { applicationId, ...options });
  await driver.prepare();
  await value.deserializer.prepare!(input);
  await driver.createInputTopic(input, { value: declared(format, oneMore) }).pipeInput('k', rowOf(oneMore));
}

describe.each(['json', 'protobuf'] as const)('%s still refuses an undeclared field', (format) => {
  const value = declared(format, none);
  test.each<[string, string, (rows: Loose) => unknown]>([
    ['in an output topic', 'note', (rows) => [rows.toTable({ store: 'own' }), rows.to(`out-${format}`)]],
    ['in a computed value', 'note', (rows) => rows.mapValues(() => rowOf(oneMore)).toTable({ store: 'own', value })],
    [
      'that was added in place',
      'typo',
      (rows) => rows.mapValues((row: Loose) => Object.assign(row, { typo: 1 })).toTable({ store: 'own', value }),
    ],
  ])('%s', async (_title, field, program) => {
    await expect(pipeAdded(format, value, program)).rejects.toThrow(field);
  });
});

test.each(formats)('%s with useLatestVersion stops if the changelog has an older subject of its own', async (format) => {
  const piped = pipeAdded(format, serdeOf(format, latest, format === 'protobuf' ? {} : latest), (rows) => rows.toTable({ store: 'own' }), {
    deadLetterTopic: 'dead',
  });
  await expect(piped).rejects.toThrow(/Register the record's schema in subject app\d+-own-changelog-value/);
});

test('a table stops before it stores an added Protobuf field that its functions would not see', async () => {
  const notes: unknown[] = [];
  const program = (rows: Loose) =>
    rows
      .toTable({ store: 'own' })
      .toStream()
      .peek((_key: string, row: Loose) => notes.push(row.note));
  const piped = pipeAdded('protobuf', serdeOf('protobuf', latest, latest), program, { deadLetterTopic: 'dead' });
  await expect(piped).rejects.toThrow('Set useLatestVersion only in the serializer');
  expect(notes).toEqual([]);
});

test('a stream that stores none of its input keeps what it reads', async () => {
  const notes: unknown[] = [];
  const program = (rows: Loose) =>
    rows
      .peek((_key: string, row: Loose) => notes.push(row.note))
      .groupByKey()
      .count();
  await pipeAdded('json', declared('json', none), program);
  await pipeAdded('avro', serdeOf('avro', latest, latest), program);
  await pipeAdded('json', serdeOf('json', latest, latest), program);
  expect(notes).toEqual(['x', undefined, 'x']);
});

test.each(formats)('a join by foreign key works with %s keys and useLatestVersion', async (format) => {
  const { input, output: other, applicationId } = await scene();
  const part = { part: 'key' };
  const own = serdeOf(format, { ...part, schema: schemas[format](none) }, part);
  const key = serdeOf(format, { ...part, ...latest }, { ...part, ...latest });
  for (const topic of [input, other]) await own.serializer.prepare!(topic);
  const builder: Loose = new StreamsBuilder();
  const sum = (left: number, right: number) => left + right;
  builder.table(input, { key }).join(builder.table(other, { key }), () => rowOf(none), sum, { store: 'sums', value: json() });
  const driver = new TopologyTestDriver(builder.build(), { applicationId });
  await driver.prepare();
  await driver.createInputTopic(other, { key: own }).pipeInput(rowOf(none), 1);
  await driver.createInputTopic(input, { key: own }).pipeInput(rowOf(none), 2);
  expect(driver.getKeyValueStore('sums').get(rowOf(none))).toBe(3);
});

test("a store's keys keep their schema ID after a comment, although their serializer has no part", async () => {
  const { input, applicationId } = await scene();
  const subject = `${applicationId}.Key`;
  for (const doc of ['1', '2']) {
    const key = serdeOf('avro', { schema: { ...schemas.avro(none), doc }, subjectName: () => subject });
    const builder = new StreamsBuilder();
    builder.stream(input, { key, value: text() }).toTable({ store: 'own' });
    await new TopologyTestDriver(builder.build(), { applicationId }).prepare();
  }
  expect(await new serdes.SchemaRegistryClient({ urls: server.url }).versions(subject)).toEqual([1]);
});
