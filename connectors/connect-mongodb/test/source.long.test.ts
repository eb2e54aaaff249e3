import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readOptions } from '@millrace/connect/internal';
import { testSource } from '@millrace/connect/testing';
import { createCertificate } from '@millrace/key-stores';
import { titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { missingMongodb, MongodbServer } from '@millrace/tests/connect/mongodb-server.js';
import { silentPlatform } from '@millrace/tests/connect/opened-sink.js';
import { testDirectory } from '@millrace/tests/connect/worker-process.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { MongoClient } from 'mongodb';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { mongoSource } from '../src/index.js';
import { checkHistory } from './random-history.js';

const eventsOf = (records) =>
  records.map(({ value }) => JSON.parse(value)).map((event) => `${event.operationType} ${event.documentKey?._id ?? ''}`);

describe.skipIf(missingMongodb !== null)(titled('the source', missingMongodb), () => {
  let server: MongodbServer;
  let items;
  let databases = 0;
  beforeAll(async () => void (server = await MongodbServer.start()));
  beforeEach(() => void (items = server.client.db(`shop${++databases}`).collection('items')));
  afterAll(() => server.remove());

  const insert = (...ids) => items.insertMany(ids.map((_id) => ({ _id })));
  const fail = (times, data) => server.client.db('admin').command({ configureFailPoint: 'failCommand', mode: { times }, data });

  async function open(config, offsets = []) {
    const base = {
      'connection.uri': server.uri,
      database: items.dbName,
      collection: 'items',
      'poll.await.time.ms': 50,
      'offset.partition.name': 'p',
    };
    const source = await testSource(mongoSource, { ...base, ...config }, { offsets, platform: silentPlatform });
    onTestFinished(() => source.stop());
    return source;
  }

  test('continues at its offset after the hosts have changed, if the deployment is known to be the same', async () => {
    const config = { 'offset.partition.name': '', 'startup.mode': 'copy_existing' };
    await insert(1);
    const first = await open(config);
    await first.take(1);
    await insert(2);
    await first.take(1);
    await first.stop();
    await insert(3);
    const [{ partition, offset }] = first.offsets;
    const at = (host, stored = offset) => ({ partition: { ns: `mongodb://${host}/${items.dbName}.items` }, offset: stored });
    const other = { partition: { ns: 'mongodb://old/other.items' }, offset };

    const moved = await open(config, [other, at('old')]);
    expect(eventsOf(await moved.take(1))).toEqual(['insert 3']);
    expect(moved.offsets.map((one) => one.partition)).toEqual([other.partition, partition]);

    const take = async (offsets, more = {}) => eventsOf(await (await open({ ...config, ...more }, offsets)).take(1));
    const unknown = at('old', { _id: offset._id });
    await expect(take([at('old', { ...offset, deployment: 'ff' })])).rejects.toThrow('belongs to the deployment');
    await expect(take([at('old'), at('older')])).rejects.toThrow('which one is right');
    await expect(take([unknown])).rejects.toThrow(`set offset.partition.name to ${unknown.partition.ns}.`);
    expect(await take([unknown], { 'offset.partition.name': unknown.partition.ns })).toEqual(['insert 3']);
  });

  test('delivers a delete between two attempts of a copy', async () => {
    await insert(1, 2, 3);
    const source = await open({ 'startup.mode': 'copy_existing' });
    expect(eventsOf(await source.take(1))).toEqual(['insert 1']);
    await source.stop();
    await items.deleteOne({ _id: 1 });
    expect(eventsOf(await source.take(3))).toEqual(['insert 2', 'insert 3', 'delete 1']);
    await source.stop();
    await insert(4);
    expect(eventsOf(await source.take(1))).toEqual(['insert 4']);
  });

  test.each([
    [{}, []],
    [{ collection: '' }, []],
    [{ collection: 'itemz' }, ['the collection does not exist yet. Check its name']],
    [{ database: 'shopp', collection: '' }, ['the database does not exist yet. Check its name']],
  ])('warns only of a name that does not exist: %j', async (names, expected) => {
    await insert(1);
    const config = { 'connection.uri': server.uri, database: items.dbName, collection: 'items', ...names };
    const warnings: string[] = [];
    const batches = mongoSource.read({
      options: readOptions(mongoSource.options, config),
      config,
      signal: new AbortController().signal,
      platform: silentPlatform,
      logger: { info() {}, warn: (message) => warnings.push(message) },
      offsetOf: () => null,
    });
    await batches.next();
    await batches.return();
    expect(warnings).toEqual(expected);
  });

  test('warns if the server lacks the last event that was read, as after a restore', async () => {
    const start = await server.fromNow();
    await insert(1);
    const source = await open(start);
    await source.take(1);
    await source.stop();
    const [{ offset: sourceOffset }] = source.offsets;
    await insert(2);
    const warningsAt = async (offset) => {
      const config = { 'connection.uri': server.uri, database: items.dbName, collection: 'items' };
      const warnings: string[] = [];
      const batches = mongoSource.read({
        options: readOptions(mongoSource.options, config),
        config,
        signal: new AbortController().signal,
        platform: silentPlatform,
        logger: { info() {}, warn: (message) => warnings.push(message) },
        offsetOf: () => offset,
      });
      await batches.next();
      await batches.return();
      return warnings;
    };
    expect(await warningsAt(sourceOffset)).toEqual([]);
    // The oplog has only a note at this time.
    const { t, i } = JSON.parse(start['startup.mode.timestamp.start.at.operation.time']).$timestamp;
    const lost = [t, i].map((part) => part.toString(16).toUpperCase().padStart(8, '0')).join('');
    expect(await warningsAt({ ...sourceOffset, event_time: lost })).toEqual([expect.stringContaining('restored from a backup')]);
  });

  test('copies a collection again after its cursor is lost, and applies the pipeline', async () => {
    await insert(1, 2, 3, 4);
    const source = await open({
      'startup.mode': 'copy_existing',
      database: '',
      collection: '',
      'copy.existing.namespace.regex': `^${items.dbName}\\.`,
      'batch.size': 2,
      'poll.max.batch.size': 1,
      pipeline: '[{$match: {"fullDocument._id": {$ne: 2}}}]',
    });
    await source.take(1);
    await fail(1, { failCommands: ['getMore'], errorCode: 43 });
    expect(eventsOf(await source.take(4))).toEqual(['insert 3', 'insert 1', 'insert 3', 'insert 4']);
  });

  test.each(['[]', '[{$match: {operationType: {$ne: "invalidate"}}}]'])(
    'continues after a drop and a rename with the pipeline %s',
    async (pipeline) => {
      const source = await open({ ...(await server.fromNow()), pipeline });
      await insert(1);
      await items.drop();
      await insert(2);
      await items.rename('old');
      await insert(3);
      expect(eventsOf(await source.take(4))).toEqual(['insert 1', 'drop ', 'insert 2', 'rename ']);
      await source.stop();
      expect(eventsOf(await source.take(1))).toEqual(['insert 3']);
    },
  );

  test('continues inside a transaction after a stop and after lost connections', async () => {
    const source = await open({ ...(await server.fromNow()), 'batch.size': 2 });
    await server.client.withSession((session) =>
      session.withTransaction(() =>
        items.insertMany(
          [1, 2, 3, 4, 5].map((_id) => ({ _id })),
          { session },
        ),
      ),
    );
    await source.take(1);
    await source.stop();
    expect(eventsOf(await source.take(1))).toEqual(['insert 2']);
    await fail(4, { failCommands: ['getMore', 'aggregate'], closeConnection: true });
    expect(eventsOf(await source.take(3))).toEqual(['insert 3', 'insert 4', 'insert 5']);
  });

  test('continues inside a transaction behind an event that the pipeline hides, but not behind one that never was', async () => {
    const first = await open(await server.fromNow());
    await server.client.withSession((session) =>
      session.withTransaction(() =>
        items.insertMany(
          [1, 2, 3].map((_id) => ({ _id })),
          { session },
        ),
      ),
    );
    await first.take(2);
    await insert(4);
    const narrowed = await open({ pipeline: '[{$match: {"fullDocument._id": {$ne: 2}}}]' }, first.offsets);
    expect(eventsOf(await narrowed.take(2))).toEqual(['insert 3', 'insert 4']);
    await server.client.db(items.dbName).collection('others').insertOne({});
    await expect((await open({ collection: 'others' }, first.offsets)).take(1)).rejects.toThrow('without losing changes');
  });

  test.each(seeds({ short: 6, full: 200 }))('the topics equal the collections after the random history %i', (seed) =>
    checkHistory(server, mongoSource, seed),
  );

  test('advances the offset of a quiet collection', async () => {
    const source = await open({});
    const taken = source.take(1);
    await expect.poll(() => source.offsets).toHaveLength(1);
    const first = source.offsets;
    await expect.poll(() => server.fromNow().then(() => source.offsets)).not.toEqual(first);
    await insert(1);
    expect(eventsOf(await taken)).toEqual(['insert 1']);
  });

  test('writes heartbeats', async () => {
    const source = await open({ ...(await server.fromNow()), 'heartbeat.interval.ms': 1 });
    expect(await source.take(1)).toMatchObject([{ topic: '__mongodb_heartbeats', key: expect.stringContaining('_data'), value: null }]);
  });

  test('fails on a gap in the oplog, also if errors are tolerated', async () => {
    const source = await open({ ...(await server.fromNow()), 'errors.tolerance': 'all' });
    await fail(1, { failCommands: ['aggregate'], errorCode: 286 });
    await expect(source.take(1)).rejects.toThrow('without losing changes. To begin again');
  });

  test('fails or writes a dead letter for an event that does not fit', async () => {
    const start = await server.fromNow();
    const config = {
      ...start,
      'output.format.value': 'schema',
      'output.schema.value': '{type: "record", name: "r", fields: [{name: "documentKey._id", type: "int"}]}',
    };
    await insert('a', 2);
    await expect((await open(config)).take(1)).rejects.toThrow('value.documentKey._id: this string does not fit');
    await expect((await open({ ...start, pipeline: '[{$unset: "ns"}]' })).take(1)).rejects.toThrow('has lost its field ns');
    const tolerant = await open({ ...config, 'mongo.errors.tolerance': 'all', 'mongo.errors.deadletterqueue.topic.name': 'dead' });
    expect(await tolerant.take(2)).toMatchObject([{ topic: 'dead', key: '{"_id": "a"}' }, { value: { 'documentKey._id': 2 } }]);
  });

  test('logs in to another deployment with TLS, and refuses the offset of the first', async () => {
    const directory = testDirectory();
    const file = (name, content) => (writeFileSync(join(directory, name), content, { mode: 0o600 }), join(directory, name));
    const validity = { validFromMs: Date.now() - 60_000, validForDays: 1 };
    const issuer = createCertificate({ commonName: 'ca', issuer: null, ...validity });
    const { key, cert } = createCertificate({ commonName: 'node', issuer, hosts: ['127.0.0.1'], ...validity });
    const [ca, identity] = [file('ca.pem', issuer.cert), file('node.pem', key + cert)];
    const other = await MongodbServer.start([
      '--tlsMode=allowTLS',
      `--tlsCAFile=${ca}`,
      `--tlsCertificateKeyFile=${identity}`,
      `--keyFile=${file('key', 'sharedkey')}`,
    ]);
    onTestFinished(() => other.remove());
    await other.client.db('admin').command({ createUser: 'root', pwd: 'secret', roles: ['root'] });
    const root = new MongoClient(`mongodb://root:secret@${other.host}`);
    const read = { role: 'read', db: items.dbName };
    await root.db('admin').command({ createUser: 'reader', pwd: 'secret', roles: [read] });
    await root.db('admin').command({ createUser: 'monitor', pwd: 'secret', roles: [read, 'clusterMonitor'] });
    await root.db(items.dbName).collection('items').insertOne({ _id: 7 });
    await root.close();
    const login = (user, more = '') => ({
      'connection.uri': `mongodb://${user}@${other.host}/?tls=true${more}`,
      'connection.ssl.truststore': ca,
      'connection.ssl.keystore': identity,
      'startup.mode': 'copy_existing',
    });
    const first = async (config, offsets?) => eventsOf(await (await open(config, offsets)).take(1));

    expect(await first({ ...login('reader:secret'), 'server.api.version': 1, 'server.api.strict': true })).toEqual(['insert 7']);
    await expect(first(login('reader:wrong'))).rejects.toThrow('Check the user');
    await expect(first({ ...login('reader:secret'), database: 'closed' })).rejects.toThrow('needs the role read');
    await expect(first({ ...login('reader:secret', '&serverSelectionTimeoutMS=500'), 'connection.ssl.truststore': '' })).rejects.toThrow(
      'certificate',
    );
    const source = await open({ ...(await server.fromNow()), 'heartbeat.interval.ms': 1 });
    await source.take(1);
    await expect(first(login('monitor:secret'), source.offsets)).rejects.toThrow('belongs to the deployment');
  });
});
