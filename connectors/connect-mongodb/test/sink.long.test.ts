import { testSource } from '@millrace/connect/testing';
import { seededRandom } from '@millrace/platform/simulated';
import { titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { missingMongodb, MongodbServer } from '@millrace/tests/connect/mongodb-server.js';
import { openSink, recordsOf } from '@millrace/tests/connect/opened-sink.js';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { mongoSink, mongoSource } from '../src/index.js';
import { RandomDocuments, storedBytes } from './random-documents.js';

const changeEvents = { 'change.data.capture.handler': 'mongodb.ChangeStreamHandler' };
const retriable = { name: 'RetriableError' };

describe.skipIf(missingMongodb !== null)(titled('the sink', missingMongodb), () => {
  let server: MongodbServer;
  let database;
  let databases = 0;
  beforeAll(async () => void (server = await MongodbServer.start()));
  beforeEach(() => void (database = server.client.db(`shop${++databases}`)));
  afterAll(() => server.remove());

  const open = (config = {}) =>
    openSink(mongoSink, {
      'connection.uri': `${server.uri}&retryWrites=false`,
      database: database.databaseName,
      'errors.tolerance': 'all',
      ...config,
    });
  const stored = (name = 'items') => database.collection(name).find().sort('_id').toArray();
  const failOnce = (data) =>
    server.client
      .db('admin')
      .command({ configureFailPoint: 'failCommand', mode: { times: 1 }, data: { failCommands: ['insert', 'update'], ...data } });

  test('names the time of a record after its type', async () => {
    const { task } = await open({ 'post.processor.chain': 'KafkaMetaAdder' });
    const [record] = recordsOf('items', ['{_id: 1}']);
    await task.put([{ ...record, timestamp: 5, timestampType: 'LogAppendTime' }]);
    expect(await stored()).toEqual([{ _id: 1, 'topic-partition-offset': 'items-0-0', LOG_APPEND_TIME: 5 }]);
  });

  test('keeps the order of records with a second unique index', async () => {
    await database.collection('items').createIndex({ login: 1 }, { unique: true });
    const { task, skipped } = await open();
    await task.put(
      recordsOf('items', [
        '{_id: 1, login: "a"}',
        '{_id: 2, login: "b"}',
        '{_id: 3, login: "a"}',
        '{_id: 1, login: "c"}',
        '{_id: 2, login: "a"}',
      ]),
    );
    expect(await stored()).toEqual([
      { _id: 1, login: 'c' },
      { _id: 2, login: 'a' },
    ]);
    expect(skipped).toEqual([expect.stringContaining('11000')]);
  });

  test.each(['ReplaceOneDefaultStrategy', 'InsertOneDefaultStrategy', 'UpdateOneDefaultStrategy'])(
    'skips only the bad records with %s',
    async (strategy) => {
      await database.createCollection('items', { validator: { forbidden: { $exists: false } } });
      const { task, skipped } = await open({ 'writemodel.strategy': strategy });
      const nested = (levels) => `${'{a:'.repeat(levels)}1${'}'.repeat(levels)}`;
      const bad = [
        'text',
        7,
        null,
        { 'a\0': 1 },
        { _id: [1] },
        '{_id: /a/}',
        { _id: { $gt: 0 } },
        { forbidden: 1 },
        { a: 'x'.repeat(17 << 20) },
        nested(185),
        nested(199),
        Buffer.from('{}'),
        '{a: {$binary: "AAAA", $type: "07"}}',
      ];
      await task.put(recordsOf('items', [{ _id: 1 }, ...bad, { _id: 2 }]));
      expect(await stored()).toEqual([{ _id: 1 }, { _id: 2 }]);
      expect(skipped).toHaveLength(bad.length);
    },
  );

  test('names the record that fails the task', async () => {
    const { task } = await open({ 'mongo.errors.tolerance': 'none' });
    await expect(task.put(recordsOf('items', [{}, null]))).rejects.toThrow('(topic items, partition 0, offset 1)');
  });

  test('takes no field of a record for an operator', async () => {
    await (await open()).task.put(recordsOf('items', ['{$inc: {n: 1}, _id: 1, "a.b": "$n"}']));
    const { task, skipped } = await open({ 'writemodel.strategy': 'DeleteOneBusinessKeyStrategy' });
    await task.put(recordsOf('items', [{ _id: { n: { $ne: 5 } } }, { _id: { $expr: true } }, { _id: {} }]));
    expect(await stored()).toEqual([{ _id: 1, $inc: { n: 1 }, 'a.b': '$n' }]);
    expect(skipped).toHaveLength(2);
  });

  test.each([{ closeConnection: true }, { errorCode: 50 }, { errorCode: 10107 }, { writeConcernError: { code: 64, errmsg: 'timed out' } }])(
    'writes each record once after %j',
    async (failure) => {
      const { task, skipped } = await open({ 'writemodel.strategy': 'InsertOneDefaultStrategy' });
      const records = recordsOf('items', [{ n: 1 }, { n: 2 }]);
      await failOnce(failure);
      await expect(task.put(records)).rejects.toMatchObject(retriable);
      await task.put(records);
      expect(await stored()).toMatchObject([{ n: 1 }, { n: 2 }]);
      expect(skipped).toEqual([]);
    },
  );

  test('fails without a dead letter if a permission is missing', async () => {
    const { task, skipped } = await open();
    await failOnce({ errorCode: 13 });
    await expect(task.put(recordsOf('items', [{}]))).rejects.toMatchObject({ name: 'Error' });
    expect(skipped).toEqual([]);
  });

  test('routes by topic and by field', async () => {
    const { task, skipped } = await open({
      'namespace.mapper': 'FieldPathNamespaceMapper',
      'namespace.mapper.value.collection.field': 'to',
      'topic.override.a.b.collection': 'items',
      'topic.override.a.b.post.processor.chain': 'NullFieldValueRemover',
    });
    await task.put([
      ...recordsOf('a.b', [{ _id: 1, n: null }, { to: 'a$' }, { _id: 2, to: 'a' }]),
      ...recordsOf('a', [{ _id: 3, n: null }]),
    ]);
    expect([await stored(), await stored('a')]).toEqual([
      [{ _id: 1 }],
      [
        { _id: 2, to: 'a' },
        { _id: 3, n: null },
      ],
    ]);
    expect(skipped).toEqual([expect.stringContaining('"a$"')]);
  });

  test('fills a time series', async () => {
    const { task, skipped } = await open({
      'timeseries.timefield': 'at',
      'timeseries.metafield': 'm',
      'timeseries.granularity': 'HOURS',
      'timeseries.timefield.auto.convert': 'true',
    });
    await task.put(recordsOf('items', [{ at: 1000 }, { at: 'soon' }, {}, { at: '1970-01-01 00:00:02' }]));
    expect(await stored()).toMatchObject([{ at: new Date(1000) }, { at: new Date(2000) }]);
    expect(await database.collection('items').options()).toMatchObject({ timeseries: { metaField: 'm', granularity: 'hours' } });
    expect(skipped).toHaveLength(2);
  });

  test('keeps a large value that Debezium could not read', async () => {
    const { task } = await open({ 'change.data.capture.handler': 'debezium.rdbms.RdbmsHandler' });
    const values = [{ op: 'c', after: { n: 1, text: 'large' } }, { op: 'u', after: { n: 2, text: '__debezium_unavailable_value' } }, null];
    await task.put(recordsOf('items', values, () => ({ key: { id: 1 } })));
    expect(await stored()).toEqual([{ _id: { id: 1 }, n: 2, text: 'large' }]);
  });

  test.each(['json', 'bson', 'schema'])('rebuilds a collection from descriptions of updates as %s', async (format) => {
    const source = await testSource(mongoSource, {
      'connection.uri': server.uri,
      ...(await server.fromNow()),
      'output.format.value': format,
    });
    const original = database.collection('original');
    const result = await original.bulkWrite(new RandomDocuments(seededRandom(3)).changes(300, 30));
    const records = await source.take(result.upsertedCount + result.modifiedCount + result.deletedCount);
    await source.stop();
    await (await open({ ...changeEvents, collection: 'items', 'errors.tolerance': 'none' })).task.put(records);
    expect(await storedBytes(database.collection('items'))).toEqual(await storedBytes(original));
  });

  test('reaches the same state when updates are repeated on a newer document', async () => {
    await database.collection('items').insertOne({ _id: 1, a: 5, b: 0 });
    const { task, skipped } = await open(changeEvents);
    const update = (updatedFields) => ({ operationType: 'update', documentKey: { _id: 1 }, updateDescription: { updatedFields } });
    await task.put(recordsOf('items', [update({ b: 1 }), update({ 'a.x': 1, b: 2 }), update({ a: 5 })]));
    expect(await stored()).toEqual([{ _id: 1, a: 5, b: 2 }]);
    expect(skipped).toEqual([]);
  });

  test('waits for a server that is away at the start', async () => {
    await server.kill();
    const { task } = await open({ 'connection.uri': `${server.uri}&serverSelectionTimeoutMS=500` });
    const records = recordsOf('items', [{ _id: 1 }]);
    await expect(task.put(records)).rejects.toMatchObject(retriable);
    await server.run();
    await expect.poll(() => task.put(records).then(() => stored())).toEqual([{ _id: 1 }]);
  });
});
