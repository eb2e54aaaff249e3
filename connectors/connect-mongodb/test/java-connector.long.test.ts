/** One database feeds MongoDB's own source and ours, and both sinks get the same records. MILLRACE_SEEDS sets the number of seeds. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { connectorOptions, parseJson, Plugins, sinkOptions, unclassifiedOptions } from '@millrace/connect/internal';
import { testSink, testSource } from '@millrace/connect/testing';
import { seededRandom } from '@millrace/platform/simulated';
import { javaMongoConnector, quickJvm, titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { missingMongodb, MongodbServer } from '@millrace/tests/connect/mongodb-server.js';
import { serialize } from 'bson';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { jsonOf } from '../src/bson/write-json.js';
import { mongoSink, mongoSource } from '../src/index.js';
import { inferSchema } from '../src/source/infer-schema.js';
import { dataOf } from '../src/source/data-of.js';
import { RandomDocuments, seeds, storedBytes } from './random-documents.js';

const jars = javaMongoConnector();
const missing = missingMongodb ?? jars.missing;
const converter = new Plugins([]).converters.find('JsonConverter').create({ 'converter.type': 'value' });

const formatter = (name) => ({ 'output.json.formatter': `com.mongodb.kafka.connect.source.json.formatter.${name}` });
const sinkClass = (name) => `com.mongodb.kafka.connect.sink.${name}`;
const ids = (name) => ({ 'document.id.strategy': sinkClass(`processor.id.strategy.${name}Strategy`) });
const model = (name) => ({ 'writemodel.strategy': sinkClass(`writemodel.strategy.${name}Strategy`) });
const chain = (...names) => ({
  ...ids('KafkaMetaData'),
  'post.processor.chain': names.map((name) => sinkClass(`processor.${name}`)).join(),
});
const handler = (name) => ({ 'change.data.capture.handler': sinkClass(`cdc.${name}`) });
const partial = (part, type, list) => ({
  ...ids(part === 'key' ? 'PartialKey' : 'PartialValue'),
  [`document.id.strategy.partial.${part}.projection.type`]: type,
  [`document.id.strategy.partial.${part}.projection.list`]: list,
});
const avro = (...fields) => JSON.stringify({ type: 'record', name: 'r', namespace: 'n', fields });

const sourceVariants = [
  {},
  {
    ...formatter('ExtendedJson'),
    'change.stream.full.document': 'whenAvailable',
    'change.stream.full.document.before.change': 'whenAvailable',
    'topic.prefix': 'p',
    'topic.suffix': 's',
    'topic.separator': '-',
  },
  {
    ...formatter('SimplifiedJson'),
    'change.stream.document.key.as.key': 'false',
    'change.stream.show.expanded.events': 'true',
    database: '',
  },
  { 'output.format.key': 'bson', 'output.format.value': 'bson', 'batch.size': '7', 'poll.max.batch.size': '3' },
  {
    'output.format.key': 'schema',
    'output.format.value': 'schema',
    'topic.namespace.map': '{"/\\w+\\.items": "x{sep_coll_sep}{db}", "*": "last"}',
  },
  {
    ...formatter('SimplifiedJson'),
    'output.format.value': 'schema',
    'output.schema.infer.value': 'true',
    'publish.full.document.only': 'true',
    'publish.full.document.only.tombstone.on.delete': 'true',
  },
  {
    pipeline: "[{$match: {operationType: {$in: ['INSERT', /^repl/]}}}, {$unset: 'fullDocument.name'}]",
    collation: '{locale: "en", strength: 2}',
    'output.format.key': 'schema',
    'output.schema.key': avro({ name: 'documentKey._id', type: 'string' }),
    'output.format.value': 'schema',
    'output.schema.value': avro(
      { name: 'fullDocument', type: { type: 'map', values: ['null', 'string'] } },
      { name: 'wallTime', type: 'long' },
      { name: 'absent', type: 'int', default: 7 },
      { name: 'ns', type: 'bytes' },
    ),
  },
];

const sinkVariants = [
  {},
  { ...ids('FullKey'), 'delete.on.null.values': 'true' },
  { ...ids('ProvidedInKey'), ...model('UpdateOneDefault'), 'max.batch.size': '7' },
  { ...ids('UuidProvidedInKey'), ...model('UpdateOneTimestamps') },
  { ...partial('value', 'AllowList', 'place.city'), ...model('UpdateOneBusinessKeyTimestamp') },
  {
    ...partial('key', 'BlockList', '_id,zone'),
    ...model('ReplaceOneBusinessKey'),
    'delete.on.null.values': 'true',
    'delete.writemodel.strategy': sinkClass('writemodel.strategy.DeleteOneTombstoneBusinessKeyStrategy'),
  },
  {
    ...chain('BlockListValueProjector', 'KafkaMetaAdder'),
    ...model('InsertOneDefault'),
    'value.projection.list': 'place.zip,na*,a.*,b.**,lines.price',
  },
  { ...chain('AllowListValueProjector', 'DocumentIdAdder'), 'value.projection.list': 'place.*,na*,lines.price' },
  {
    ...chain('field.renaming.RenameByMapping', 'field.renaming.RenameByRegExp'),
    'field.renamer.mapping': '[{"oldName": "value.place.city", "newName": "town"}]',
    'field.renamer.regexp': '[{"regexp": "value\\\\..*n.*", "pattern": "([aeo])", "replace": "<$1>"}]',
    'namespace.mapper': sinkClass('namespace.mapping.FieldPathNamespaceMapper'),
    'namespace.mapper.key.collection.field': 'zone',
    collection: 'other',
  },
];

function textsOf({ topic, keySchema = null, key, valueSchema = null, value }) {
  const text = (bytes) => bytes && Buffer.from(bytes).toString();
  return { topic, key: text(converter.toBytes(keySchema, key, topic)), value: text(converter.toBytes(valueSchema, value, topic)) };
}

function expectSameRecords(ours, theirs) {
  const parsed = ({ topic, key, value }) => ({ topic, key: key && parseJson(key), value: value && parseJson(value) });
  expect(ours).toHaveLength(theirs.length);
  for (const [index, record] of ours.entries()) expect(parsed(textsOf(record))).toEqual(parsed(theirs[index]));
}

describe.skipIf(missing !== null)(titled("MongoDB's own connector", missing), () => {
  let server: MongodbServer;
  let jvm, responses;
  beforeAll(async () => {
    const flags = ['-Xmx512m', '-Dfile.encoding=UTF-8', '-Dlog4j2.level=OFF', ...quickJvm, '-cp', jars.classPath];
    jvm = spawn('java', [...flags, join(import.meta.dirname, 'RunMongoConnector.java')], { stdio: ['pipe', 'pipe', 'inherit'] });
    responses = createInterface({ input: jvm.stdout })[Symbol.asyncIterator]();
    server = await MongodbServer.start();
  });
  afterAll(async () => {
    jvm.kill('SIGKILL');
    await server.remove();
  });

  async function java(request) {
    jvm.stdin.write(`${JSON.stringify(request)}\n`);
    const response = JSON.parse((await responses.next()).value);
    if (response.error) throw new Error(response.error);
    return response;
  }

  async function untilLast(config, offsets = []) {
    const source = await testSource(mongoSource, config, { offsets });
    const records = [];
    while (!records.at(-1)?.topic.includes('last')) records.push(...(await source.take(1)));
    await source.stop();
    return records;
  }

  async function expectSameDocuments(variant, given) {
    const records = given.map((record) => textsOf({ ...record, topic: 'items' }));
    const config = { 'connection.uri': server.uri, topics: 'items', ...variant };
    const [ours, theirs] = ['ours', 'theirs'].map((name) => server.client.db(name).collection('items'));
    await Promise.all([ours.deleteMany(), theirs.deleteMany()]);
    await java({ sink: { ...config, database: 'theirs' }, records });
    const sink = await testSink(mongoSink, { ...config, database: 'ours' });
    const decoded = records.map((record) =>
      [record.key, record.value].map((text) => converter.fromBytes(text && Buffer.from(text), 'items')),
    );
    await sink.put(
      decoded.map(([key, value]) => ({
        keySchema: key.schema,
        key: key.value,
        valueSchema: value.schema,
        value: value.value,
        timestamp: 5,
      })),
    );
    await sink.stop();
    const hasNewIds = (await theirs.countDocuments({ _id: { $type: 'objectId' } })) > 0;
    const stable = { _modifiedTS: 0, _insertedTS: 0, ...(hasNewIds && { _id: 0 }) };
    const timed = { _modifiedTS: { $type: 'date' }, _insertedTS: { $type: 'date' } };
    expect(await theirs.countDocuments()).toBeGreaterThan(1);
    expect(await storedBytes(ours, stable)).toEqual(await storedBytes(theirs, stable));
    expect(await ours.countDocuments(timed)).toBe(await theirs.countDocuments(timed));
  }

  test('has no option that we ignore', async () => {
    const { source, sink } = await java({});
    expect(unclassifiedOptions(mongoSource, source).filter((name) => !(name in connectorOptions))).toEqual([]);
    expect(unclassifiedOptions(mongoSink, sink).filter((name) => !(name in sinkOptions))).toEqual([]);
  });

  describe.each(seeds)('seed %i', (seed) => {
    const random = new RandomDocuments(seededRandom(seed));
    let base, config, items;
    beforeAll(async () => {
      base = { 'connection.uri': server.uri, database: `shop${seed}`, 'poll.await.time.ms': '50' };
      config = { ...base, ...(await server.fromNow()) };
      const database = server.client.db(base.database);
      items = await database.createCollection('items', { changeStreamPreAndPostImages: { enabled: true } });
      await items.bulkWrite(random.changes(200, 40));
      await server.client.withSession((session) => session.withTransaction(() => items.bulkWrite(random.changes(30, 40), { session })));
      await database.collection('last').insertOne({ _id: 1 });
    });

    test.each(sourceVariants)('makes the same records of changes, variant %#', async (variant) => {
      const source = { ...config, ...variant };
      const ours = await untilLast(source);
      expect(ours.length).toBeGreaterThan(40);
      expectSameRecords(ours, (await java({ source, count: ours.length })).records);
    });

    test.each([0, 3, 4, 5])('makes the same records of existing documents, variant %i', async (index) => {
      const source = {
        ...base,
        ...sourceVariants[index],
        'copy.existing': 'true',
        'copy.existing.namespace.regex': 'item',
        'startup.mode.copy.existing.pipeline': '[{$unset: "a"}]',
      };
      const [ours, count] = [await testSource(mongoSource, source), await items.countDocuments()];
      const records = await ours.take(count);
      await ours.stop();
      expectSameRecords(records, (await java({ source, count })).records);
    });

    test('continues at our offset, and we at its offset', async () => {
      const all = await untilLast(config);
      const { stored } = await java({ source: config, count: 20 });
      const source = { ...base, 'startup.mode': 'copy_existing' };
      const ours = await testSource(mongoSource, source, { offsets: [stored] });
      expect(await ours.take(20)).toEqual(all.slice(20, 40));
      await ours.stop();
      expectSameRecords(all.slice(40), (await java({ source, stored: ours.offsets[0], count: all.length - 40 })).records);
    });

    test.each(sinkVariants)('writes the same documents, variant %#', async (variant) => {
      const records = Array.from({ length: 80 }, (_, index) => {
        const n = random.pick([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
        const key = { zone: 'items', n, _id: String(n).repeat(32) };
        const fixed = { n, place: { city: `c${n}`, zip: index }, lines: [{ price: 1.5, note: null }] };
        const document = random
          .document()
          .set('n', n)
          .set('place', new Map(Object.entries(fixed.place)));
        const valueSchema = inferSchema(document);
        const values = [
          { value: jsonOf(document, random.pick(['DefaultJson', 'ExtendedJson'])) },
          { value: serialize(document), valueSchema: { ...valueSchema, type: 'bytes', name: null } },
          { value: dataOf(valueSchema, document, 'DefaultJson', 'value'), valueSchema },
          { value: { ...fixed, large: 2n ** 62n + 1n } },
        ];
        const { value, valueSchema: schema } = random.pick('delete.on.null.values' in variant ? [...values, { value: null }] : values);
        // Apache's JsonConverter reads NaN, -0.0 and the infinities as 0.
        const isComparable = schema !== valueSchema || !/NaN|Infinity|-0\.0\b/.test(jsonOf(document, 'DefaultJson'));
        return isComparable ? { key, value, valueSchema: schema } : { key, value: fixed };
      });
      await expectSameDocuments(variant, records);
    });

    test('applies change events alike', async () => {
      await expectSameDocuments(
        handler('mongodb.ChangeStreamHandler'),
        await untilLast({ ...config, 'change.stream.full.document': 'required' }),
      );
    });

    test("applies Debezium's events alike", async () => {
      const events = Array.from({ length: 60 }, (_, index) => ({ id: index % 13, op: random.pick(['c', 'r', 'u', 'd']), index }));
      await expectSameDocuments(
        handler('debezium.rdbms.postgres.PostgresHandler'),
        events.map(({ id, op, index }) => ({ key: { id }, value: { op, after: { id, index } } })),
      );
      await expectSameDocuments(
        handler('debezium.mongodb.ChangeStreamHandler'),
        events.map(({ id, op, index }) => ({ key: { id: String(id) }, value: { op, after: JSON.stringify({ _id: id, index }) } })),
      );
    });
  });
});
