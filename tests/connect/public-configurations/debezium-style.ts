/** Change data capture, and the sinks that people put behind it. */
import { Admin } from '@millrace/admin';
import { expect, onTestFinished, test } from 'vitest';
import { BinlogServer } from '../binlog-server.js';
import { avro, broker, consume, documents, kafkas, pairs, plainJson, postgres, run, search, textKeys, TIME, transforms } from './stack.js';

const UNWRAP = 'io.debezium.transforms.ExtractNewRecordState';
const LIBRARY = `
  CREATE SCHEMA library;
  CREATE TABLE library.readers (id int PRIMARY KEY, name text NOT NULL, card text);
  CREATE TABLE library.loans (id int PRIMARY KEY, due date, at timestamp, fee numeric(6,2));
  CREATE TABLE public.salaries (id int PRIMARY KEY);
  INSERT INTO library.readers VALUES (1, 'Ann', '4111'), (2, 'Bob', NULL);
  INSERT INTO library.loans VALUES (1, '1970-01-11', '2026-03-04 05:06:07.000008', 12.50);
  INSERT INTO salaries VALUES (1);`;
const CHANGES = `UPDATE library.readers SET name = 'Anne' WHERE id = 1; DELETE FROM library.readers WHERE id = 2;`;
const OUTBOX = `
  CREATE TABLE outbox (id uuid PRIMARY KEY, aggregatetype varchar(80) NOT NULL, aggregateid varchar(80) NOT NULL, type text NOT NULL, payload jsonb);`;
const uuid = (digit: number) => `00000000-0000-4000-8000-00000000000${digit}`;
const [ann, bob] = [
  { id: 1, name: 'Ann', card: '4111' },
  { id: 2, name: 'Bob', card: null },
];
const anne = { ...ann, name: 'Anne' };

async function capture(prefix: string, config = {}, setup = LIBRARY) {
  const database = await postgres(setup);
  await run({
    'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
    ...database.address,
    'topic.prefix': prefix,
    ...config,
  });
  return database;
}

async function withAdmin(call) {
  await using admin = new Admin({ bootstrapServers: (await broker()).bootstrapServers });
  return await call(admin);
}

const topicsOf = async (prefix: string) =>
  (await withAdmin((admin) => admin.listTopics()))
    .flatMap(({ topic }) => (topic.startsWith(`${prefix}.`) ? [topic.slice(prefix.length + 1)] : []))
    .toSorted();
const events = async (topic: string, count: number) =>
  (await consume(topic, count)).map(({ key, value }) => [key.id, value?.op, value?.after]);
const history = [
  [1, 'r', ann],
  [2, 'r', bob],
  [1, 'u', anne],
  [2, 'd', null],
  [2, undefined, undefined],
];

export function debeziumStyle() {
  test('the tutorial captures one schema', async () => {
    const { query } = await capture('tutorial', { 'schema.include.list': 'library' });
    expect(await events('tutorial.library.loans', 1)).toEqual([[1, 'r', { id: 1, due: 10, at: TIME * 1000 + 8, fee: 'BOI=' }]]);
    await query(`INSERT INTO salaries VALUES (2); ${CHANGES}`);
    expect(await events('tutorial.library.readers', 5)).toEqual(history);
    expect(await topicsOf('tutorial')).toEqual(['library.loans', 'library.readers']);
  });

  test('the tutorial with Avro has a hyphen in its prefix', async () => {
    const { query } = await capture('city-library', { 'schema.include.list': 'library', ...(await avro('key')), ...(await avro()) });
    await consume('city-library.library.readers', 2);
    await query(CHANGES);
    expect(await events('city-library.library.readers', 5)).toEqual(history);
  });

  test('the tutorial for MySQL captures one database', async () => {
    const server = await BinlogServer.start('mariadb');
    onTestFinished(() => server.remove());
    await server.sql(`CREATE DATABASE inventory; USE inventory; CREATE TABLE readers (id int PRIMARY KEY, name text NOT NULL, card text);
      INSERT INTO readers VALUES (1, 'Ann', '4111'), (2, 'Bob', NULL)`);
    await run({
      'connector.class': 'io.debezium.connector.mysql.MySqlConnector',
      'tasks.max': '1',
      'database.hostname': '127.0.0.1',
      'database.port': server.port,
      'database.user': 'cdc',
      'database.password': 'made-up',
      'database.server.id': '184054',
      'topic.prefix': 'dbserver1',
      'database.include.list': 'inventory',
      'schema.history.internal.kafka.bootstrap.servers': (await broker()).bootstrapServers,
      'schema.history.internal.kafka.topic': 'schema-changes.inventory',
    });
    await consume('dbserver1.inventory.readers', 2);
    await server.sql(CHANGES.replaceAll('library.', ''));
    expect(await events('dbserver1.inventory.readers', 5)).toEqual(history);
    expect((await consume('dbserver1', 6)).at(-1).value.ddl).toMatch(/^CREATE TABLE `readers`/);
  });

  test('topics are created by groups', async () => {
    await capture('groups', {
      'schema.include.list': 'library',
      'topic.creation.default.replication.factor': 1,
      'topic.creation.default.partitions': 1,
      'topic.creation.default.cleanup.policy': 'compact',
      'topic.creation.groups': 'busy',
      'topic.creation.busy.include': 'groups\\.library\\.loan.*',
      'topic.creation.busy.partitions': 4,
      'topic.creation.busy.cleanup.policy': 'delete',
    });
    expect(await events('groups.library.readers', 2)).toEqual(history.slice(0, 2));
    await expect.poll(() => topicsOf('groups')).toEqual(['library.loans', 'library.readers']);
    const [loans] = await withAdmin((admin) => admin.describeTopics(['groups.library.loans']));
    expect(loans.partitions).toHaveLength(4);
  });

  test('an audit log joins tables by their transaction', async () => {
    const { query } = await capture('audit', {
      'table.include.list': 'library.readers,library.loans',
      'provide.transaction.metadata': true,
    });
    await consume('audit.library.loans', 1);
    const [id] = await query(`UPDATE library.loans SET fee = 0; UPDATE library.readers SET card = '' WHERE id = 1; SELECT txid_current()`);
    const changes = [(await consume('audit.library.loans', 2))[1], (await consume('audit.library.readers', 3))[2]];
    expect(changes.map(({ value }) => [String(value.source.txId), value.transaction.total_order])).toEqual([
      [id, 1],
      [id, 2],
    ]);
    expect((await consume('audit.transaction', 2)).slice(0, 2)).toMatchObject([
      { value: { status: 'BEGIN' } },
      { value: { status: 'END', event_count: 2 } },
    ]);
  });

  test('an outbox routes events by their aggregate', async () => {
    const outbox = {
      type: 'io.debezium.transforms.outbox.EventRouter',
      'route.topic.replacement': '${routedByValue}.events',
      'table.fields.additional.placement': 'type:header:eventType',
    };
    const config = {
      'schema.include.list': 'public',
      'table.include.list': 'public.outbox',
      'tombstones.on.delete': false,
      ...transforms({ outbox }),
    };
    const { query } = await capture(
      'box',
      config,
      `${OUTBOX} INSERT INTO outbox VALUES ('${uuid(1)}', 'Loan', '7', 'Lent', '{"book": 3}')`,
    );
    await consume('Loan.events', 1);
    await query(`DELETE FROM outbox; INSERT INTO outbox VALUES ('${uuid(2)}', 'Loan', '7', 'Returned', '{}'); DELETE FROM outbox`);
    expect(await consume('Loan.events', 2)).toEqual([
      { key: '7', value: '{"book": 3}', headers: expect.objectContaining({ id: uuid(1), eventType: 'Lent' }) },
      { key: '7', value: '{}', headers: expect.objectContaining({ id: uuid(2), eventType: 'Returned' }) },
    ]);
  });

  test('a saga gets plain JSON from an outbox, without a snapshot', async () => {
    const saga = { type: 'io.debezium.transforms.outbox.EventRouter', 'table.expand.json.payload': true };
    const config = {
      'snapshot.mode': 'no_data',
      'poll.interval.ms': 100,
      'heartbeat.interval.ms': 1000,
      ...textKeys,
      ...plainJson,
      ...transforms({ saga }),
    };
    const { query } = await capture('saga', config, `${OUTBOX} INSERT INTO outbox VALUES ('${uuid(1)}', 'fine', 'old', 'Due', '{}')`);
    await consume('__debezium-heartbeat.saga', 1);
    await query(`INSERT INTO outbox VALUES ('${uuid(2)}', 'fine', '7', 'Due', '{"reader": 9007199254740993, "books": ["a"]}')`);
    expect(await pairs('outbox.event.fine', 1)).toEqual([['7', { reader: 9007199254740993n, books: ['a'] }]]);
  });

  test('a failover slot takes a snapshot when needed', async () => {
    const config = {
      'plugin.name': 'pgoutput',
      'slot.name': 'spare',
      'slot.failover': true,
      'snapshot.mode': 'when_needed',
      'publication.autocreate.mode': 'all_tables',
      'database.sslmode': 'prefer',
    };
    const { query } = await capture('failover', config);
    await consume('failover.library.readers', 2);
    await query(CHANGES);
    expect(await events('failover.library.readers', 5)).toEqual(history);
    expect(await query('SELECT slot_name, puballtables FROM pg_replication_slots, pg_publication')).toEqual(['spare|t']);
  });

  test('flat rows have masked columns and marked deletes', async () => {
    const { query } = await capture(
      'flat',
      {
        'column.exclude.list': 'library.readers.name',
        'column.mask.with.3.chars': 'library.readers.card',
        'decimal.handling.mode': 'string',
        'time.precision.mode': 'connect',
        ...textKeys,
        ...plainJson,
        ...transforms({ unwrap: { type: UNWRAP, 'delete.handling.mode': 'rewrite', 'add.fields': 'op,table' } }),
      },
      `${LIBRARY} ALTER TABLE library.readers REPLICA IDENTITY FULL`,
    );
    const loan = { id: 1, due: 10, at: TIME, fee: '12.50', __deleted: 'false', __op: 'r', __table: 'loans' };
    expect(await pairs('flat.library.loans', 1)).toEqual([['Struct{id=1}', loan]]);
    await query('DELETE FROM library.readers WHERE id = 1');
    expect((await pairs('flat.library.readers', 3))[2]).toEqual([
      'Struct{id=1}',
      { id: 1, card: '***', __deleted: 'true', __op: 'd', __table: 'readers' },
    ]);
  });

  test('shards share a topic', async () => {
    const merge = {
      type: 'io.debezium.transforms.ByLogicalTableRouter',
      'topic.regex': '(.*)\\.books_\\w+',
      'topic.replacement': '$1.books',
      'key.field.name': 'branch',
      'key.field.regex': '.*_(.*)',
      'key.field.replacement': '$1',
    };
    const setup = ['east', 'west'].map(
      (branch) => `CREATE TABLE books_${branch} (id int PRIMARY KEY); INSERT INTO books_${branch} VALUES (1);`,
    );
    await capture('shards', transforms({ merge }), setup.join(''));
    expect(new Set((await consume('shards.public.books', 2)).map(({ key }) => key))).toEqual(
      new Set([
        { id: 1, branch: 'east' },
        { id: 1, branch: 'west' },
      ]),
    );
  });

  test("Debezium's JDBC sink creates and extends its tables", async () => {
    const source = await capture(
      'copy',
      transforms({ route: { type: kafkas('RegexRouter'), regex: '[^.]+\\.[^.]+\\.([^.]+)', replacement: 'copy.$1' } }),
    );
    const { url, query } = await postgres();
    await run({
      'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
      topics: 'copy.readers,copy.loans',
      'connection.url': url,
      'connection.username': 'postgres',
      'connection.password': 'secret',
      'insert.mode': 'upsert',
      'delete.enabled': true,
      'primary.key.mode': 'record_key',
      'primary.key.fields': 'id',
      'schema.evolution': 'basic',
    });
    await expect.poll(() => query('SELECT id, due, at, fee FROM copy_loans')).toEqual(['1|1970-01-11|2026-03-04 05:06:07.000008|12.50']);
    await source.query(`${CHANGES} ALTER TABLE library.readers ADD age int; UPDATE library.readers SET age = 30`);
    await expect.poll(() => query('SELECT id, name, card, age FROM copy_readers')).toEqual(['1|Anne|4111|30']);
  });

  test("Confluent's JDBC sink keeps a large value that did not change", async () => {
    const large = `ALTER TABLE library.readers ALTER card SET STORAGE EXTERNAL; UPDATE library.readers SET card = repeat('x', 9000) WHERE id = 1`;
    const source = await capture('toast', {}, LIBRARY + large);
    const { url, query } = await postgres('CREATE SCHEMA archive; CREATE TABLE archive.readers (id int PRIMARY KEY, name text, card text)');
    await run({
      'connector.class': 'io.confluent.connect.jdbc.JdbcSinkConnector',
      topics: 'toast.library.readers',
      'table.name.format': 'readers',
      'connection.url': `${url}?currentSchema=archive&user=postgres&password=secret`,
      'auto.create': false,
      'insert.mode': 'upsert',
      'delete.enabled': true,
      'pk.mode': 'record_key',
      'pk.fields': 'id',
      ...transforms({ unwrap: { type: UNWRAP, 'drop.tombstones': false } }),
    });
    const rows = () => query('SELECT id, name, length(card) FROM archive.readers ORDER BY id');
    await expect.poll(rows).toEqual(['1|Ann|9000', '2|Bob|null']);
    await source.query(CHANGES);
    await expect.poll(rows).toEqual(['1|Anne|9000']);
  });

  const key = { type: kafkas('ExtractField$Key'), field: 'id' };
  const index = async (topics: string, config) =>
    run({
      'connector.class': 'io.confluent.connect.elasticsearch.ElasticsearchSinkConnector',
      'connection.url': (await search()).url,
      topics,
      'key.ignore': false,
      'behavior.on.null.values': 'delete',
      ...config,
    });

  test('Elasticsearch follows a table', async () => {
    const { query } = await capture('search');
    await index('search.library.readers', transforms({ unwrap: { type: UNWRAP, 'drop.tombstones': false }, key }));
    await expect.poll(() => documents('search.library.readers')).toEqual({ 1: ann, 2: bob });
    await query(CHANGES);
    await expect.poll(() => documents('search.library.readers')).toEqual({ 1: anne });
  });

  test('Elasticsearch gets aggregates with their schema', async () => {
    const setup = `CREATE TABLE shelves (id bigint PRIMARY KEY, titles text[], worth numeric(6,2)); INSERT INTO shelves VALUES (9007199254740993, '{a,b}', 12.50)`;
    const { query } = await capture('whole', transforms({ unwrap: { type: UNWRAP } }), setup);
    await index('whole.public.shelves', { 'schema.ignore': false, 'type.name': 'shelf', ...transforms({ key }) });
    await expect
      .poll(() => documents('whole.public.shelves'))
      .toEqual({ '9007199254740993': { id: 9007199254740993n, titles: ['a', 'b'], worth: 12.5 } });
    await query('DELETE FROM shelves');
    await expect.poll(() => documents('whole.public.shelves')).toEqual({});
  });
}
