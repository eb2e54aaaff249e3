/** Polled databases, the sinks for SQL, S3 and Elasticsearch, and generated data. Values are mostly Avro, and keys are text. */
import avsc from 'avsc';
import { expect, test } from 'vitest';
import {
  avro,
  consume,
  documents,
  kafkas,
  mariadb,
  pairs,
  plainJson,
  postgres,
  produce,
  run,
  s3,
  search,
  textKeys,
  TIME,
  transforms,
} from './stack.js';

const connector =
  (name: string, address = async () => ({})) =>
  async (config) =>
    run({ 'connector.class': name, ...(await address()), ...textKeys, ...(await avro()), ...config });
const jdbcSource = connector('io.confluent.connect.jdbc.JdbcSourceConnector');
const jdbcSink = connector('io.confluent.connect.jdbc.JdbcSinkConnector');
const searchSink = connector('io.confluent.connect.elasticsearch.ElasticsearchSinkConnector', async () => ({
  'connection.url': (await search()).url,
}));
const s3Sink = connector('io.confluent.connect.s3.S3SinkConnector', async () => (await s3()).config);
const DATAGEN = 'io.confluent.kafka.connect.datagen.DatagenConnector';
const login = { 'connection.user': 'postgres', 'connection.password': 'secret' };

const types = { bike: 'string', minutes: 'int', startedAt: 'long' };
const [first, second] = [
  { bike: 'b1', minutes: 12, startedAt: TIME },
  { bike: 'b2', minutes: 3, startedAt: TIME + 500 },
];
const rides = [
  ['r1', first],
  ['r2', second],
];
const stations = [
  'CREATE TABLE stations (id INT PRIMARY KEY, name VARCHAR(40), opened DATE, checked DATETIME)',
  "INSERT INTO stations VALUES (1, 'Süd', '1970-01-11', '2026-03-04 05:06:07')",
];
const station = { id: 1, name: 'Süd', opened: 10, checked: TIME };
const keyFrom = (field: string) => ({
  copy: { type: kafkas('ValueToKey'), fields: field },
  extract: { type: kafkas('ExtractField$Key'), field },
});

export function confluentStyle() {
  jdbcSources();
  jdbcSinks();
  s3Sinks();

  test('Elasticsearch ignores keys and schemas', async () => {
    await produce('city.RIDES', rides, types);
    await searchSink({ topics: 'city.RIDES', 'type.name': '_doc', 'key.ignore': true, 'schema.ignore': true });
    await expect.poll(() => documents('city.rides')).toEqual({ 'city.RIDES+0+0': first, 'city.RIDES+0+1': second });
  });

  test('Elasticsearch gets an index for each month', async () => {
    await produce('thefts', rides);
    const route = { type: kafkas('TimestampRouter'), 'topic.format': 'kafka-${topic}-${timestamp}', 'timestamp.format': 'YYYY-MM' };
    await searchSink({
      topics: 'thefts',
      ...plainJson,
      'type.name': 'theft',
      'key.ignore': true,
      'schema.ignore': true,
      ...transforms({ route }),
    });
    await expect.poll(async () => new Set(Object.values(await documents('kafka-thefts-2026-03')))).toEqual(new Set([first, second]));
  });

  test('users are generated', async () => {
    await connector(DATAGEN)({ 'kafka.topic': 'users', quickstart: 'users', 'max.interval': 10, iterations: 3 });
    for (const { key, value } of await consume('users', 3))
      expect(value).toEqual({
        userid: key,
        registertime: expect.any(Number),
        regionid: expect.stringMatching(/^Region_/),
        gender: expect.any(String),
      });
  });

  test('ratings are generated', async () => {
    await connector(DATAGEN)({ 'kafka.topic': 'ratings', quickstart: 'ratings', 'max.interval': 10, iterations: 3, ...plainJson });
    const rating = (id: number) => [String(id), { rating_id: id, stars: expect.toBeOneOf([1, 2, 3, 4, 5]), message: expect.any(String) }];
    expect(await pairs('ratings', 3)).toMatchObject([1, 2, 3].map(rating));
  });
}

function jdbcSources() {
  test('a bulk source copies all tables, without keys', async () => {
    const { address } = await mariadb(...stations);
    await jdbcSource({ ...address, 'topic.prefix': 'bulk-', mode: 'bulk', 'poll.interval.ms': 3_600_000 });
    expect(await pairs('bulk-stations', 1)).toEqual([[null, station]]);
  });

  test('an incrementing source gets its key from a column', async () => {
    const { address, query } = await mariadb(...stations);
    await jdbcSource({
      ...address,
      'topic.prefix': 'new-',
      'table.whitelist': 'stations',
      mode: 'incrementing',
      'incrementing.column.name': 'id',
      'validate.non.null': false,
      'poll.interval.ms': 200,
      ...transforms(keyFrom('id')),
    });
    await consume('new-stations', 1);
    await query('INSERT INTO stations (id) VALUES (2)');
    expect(await pairs('new-stations', 2)).toEqual([
      ['1', station],
      ['2', { id: 2, name: null, opened: null, checked: null }],
    ]);
  });

  test('a source by timestamp feeds a service with JSON', async () => {
    const { url, query } = await postgres(
      `CREATE TABLE member (code text PRIMARY KEY, changed_at timestamp NOT NULL); INSERT INTO member VALUES ('m1', '2020-01-01')`,
    );
    const rename = { type: kafkas('ReplaceField$Value'), renames: 'changed_at:changedAt' };
    await jdbcSource({
      'connection.url': url,
      ...login,
      ...plainJson,
      mode: 'timestamp',
      'timestamp.column.name': 'changed_at',
      'table.whitelist': 'member',
      'topic.prefix': '',
      'poll.interval.ms': 200,
      ...transforms({ ...keyFrom('code'), rename }),
    });
    await consume('member', 1);
    await query(`UPDATE member SET changed_at = '2020-01-01 00:00:00.25'`);
    expect(await pairs('member', 2)).toEqual([0, 250].map((ms) => ['m1', { code: 'm1', changedAt: Date.UTC(2020, 0) + ms }]));
  });

  test('a query joins tables, with the numeric types that fit best', async () => {
    const { url } = await postgres(`
      CREATE TABLE plans (plan int, price numeric(5,2), days numeric(4,0)); INSERT INTO plans VALUES (1, 12.50, 30);
      CREATE TABLE sales (id serial, plan int, sold timestamp); INSERT INTO sales VALUES (5, 1, '2020-01-02 03:04')`);
    await jdbcSource({
      'connection.url': url,
      ...login,
      query: 'SELECT s.id, s.sold, p.price, p.days FROM sales s JOIN plans p ON p.plan = s.plan',
      mode: 'timestamp+incrementing',
      'incrementing.column.name': 'id',
      'timestamp.column.name': 'sold',
      'validate.non.null': false,
      'numeric.mapping': 'best_fit',
      'topic.prefix': 'sales',
      ...transforms({
        text: { type: kafkas('TimestampConverter$Value'), field: 'sold', 'target.type': 'string', format: 'dd MMM yyyy HH:mm' },
      }),
    });
    expect(await pairs('sales', 1)).toEqual([[null, { id: 5, sold: '02 Jan 2020 03:04', price: 12.5, days: 30 }]]);
  });
}

function jdbcSinks() {
  test('a sink with its defaults appends each record', async () => {
    const { address, query } = await mariadb();
    await produce('day-rides', [...rides, rides[0]], types);
    await jdbcSink({
      ...address,
      topics: 'day-rides',
      'auto.create': true,
      ...transforms({ at: { type: kafkas('InsertField$Value'), 'timestamp.field': 'seen' } }),
    });
    const rows = ['b1|12', 'b1|12', 'b2|3'].map((row) => `${row}|2026-03-04 05:06:07`);
    await expect.poll(() => query("SELECT bike, minutes, DATE_FORMAT(seen, '%Y-%m-%d %T') FROM `day-rides` ORDER BY bike")).toEqual(rows);
  });

  test('a sink makes the key its primary key, and adds columns', async () => {
    const { address, query } = await mariadb();
    await produce('keyed', [rides[0]], types);
    await produce('keyed', [['r2', { ...second, note: 'flat' }]], { ...types, note: ['null', 'string'] });
    await jdbcSink({
      ...address,
      topics: 'keyed',
      'auto.create': true,
      'auto.evolve': true,
      'insert.mode': 'insert',
      'pk.mode': 'record_key',
      'pk.fields': 'RIDE_KEY',
    });
    await expect.poll(() => query('SELECT RIDE_KEY, bike, note FROM keyed ORDER BY 1')).toEqual(['r1|b1|null', 'r2|b2|flat']);
    expect(await query("SELECT column_name FROM information_schema.columns WHERE table_name = 'keyed' AND column_key = 'PRI'")).toEqual([
      'RIDE_KEY',
    ]);
  });

  test('a sink upserts through a URL without a database', async () => {
    const { url, query } = await postgres('', 'postgres');
    await produce('city.demo.LAST', [...rides, ['r3', { ...first, minutes: 40 }]], types);
    await jdbcSink({
      'connection.url': url.replace(/postgres$/, ''),
      ...login,
      topics: 'city.demo.LAST',
      'auto.create': true,
      'insert.mode': 'upsert',
      'pk.mode': 'record_value',
      'pk.fields': 'bike',
      'table.name.format': 'last_rides',
      ...transforms({ time: { type: kafkas('TimestampConverter$Value'), field: 'startedAt', 'target.type': 'Timestamp' } }),
    });
    await expect
      .poll(() => query('SELECT bike, minutes, "startedAt" FROM last_rides ORDER BY 1'))
      .toEqual(['b1|40|2026-03-04 05:06:07', 'b2|3|2026-03-04 05:06:07.5']);
  });

  test('a sink filters tombstones, drops a field and keeps dead letters', async () => {
    const { url, query } = await postgres();
    await produce('eu-mixed', [
      ['bad', { not: 'Avro' }],
      ['gone', null],
    ]);
    await produce('eu-mixed', rides, types);
    await jdbcSink({
      'connection.url': url,
      ...login,
      'topics.regex': 'eu-.*',
      'auto.create': true,
      'errors.tolerance': 'all',
      'errors.deadletterqueue.topic.name': 'dead',
      'errors.deadletterqueue.topic.replication.factor': 1,
      predicates: 'empty',
      'predicates.empty.type': kafkas('predicates.RecordIsTombstone'),
      ...transforms({
        skip: { type: kafkas('Filter'), predicate: 'empty' },
        drop: { type: kafkas('ReplaceField$Value'), blacklist: 'startedAt' },
        mask: { type: kafkas('MaskField$Value'), fields: 'bike', replacement: '***' },
        table: { type: kafkas('RegexRouter'), regex: 'eu-(.*)', replacement: '$1' },
      }),
    });
    await expect.poll(() => query('SELECT * FROM mixed ORDER BY minutes')).toEqual(['***|3', '***|12']);
    expect(await pairs('dead', 1)).toEqual([['bad', { not: 'Avro' }]]);
  });
}

function s3Sinks() {
  const usual = {
    's3.region': 'eu-west-1',
    'flush.size': 2,
    'storage.class': 'io.confluent.connect.s3.storage.S3Storage',
    'schema.generator.class': 'io.confluent.connect.storage.hive.schema.DefaultSchemaGenerator',
    'schema.compatibility': 'NONE',
    'partitioner.class': 'io.confluent.connect.storage.partitioner.DefaultPartitioner',
  };
  const files = async (topic: string) => (await s3()).read(`topics/${topic}/`);

  test('S3 gets JSON with the formatted time of each record', async () => {
    await produce('json', rides, types);
    const insert = { type: kafkas('InsertField$Value'), 'timestamp.field': 'seen' };
    const format = { type: kafkas('TimestampConverter$Value'), field: 'seen', 'target.type': 'string', format: 'yyyy-MM-dd HH:mm:ss:SSS' };
    await s3Sink({
      ...usual,
      topics: 'json',
      'format.class': 'io.confluent.connect.s3.format.json.JsonFormat',
      ...transforms({ insert, format }),
    });
    await expect
      .poll(() => files('json'))
      .toEqual({ 'partition=0/json+0+0000000000.json': [first, second].map((ride) => ({ ...ride, seen: '2026-03-04 05:06:07:000' })) });
  });

  test('S3 gets Avro files with the offset of each record', async () => {
    await produce('avro', rides, types);
    const origin = { type: kafkas('InsertField$Value'), 'offset.field': 'position' };
    await s3Sink({ ...usual, topics: 'avro', 'format.class': 'io.confluent.connect.s3.format.avro.AvroFormat', ...transforms({ origin }) });
    const read = async () => new avsc.streams.BlockDecoder().end((await files('avro'))['partition=0/avro+0+0000000000.avro'][0]).toArray();
    await expect.poll(read).toEqual([first, second].map((ride, position) => ({ ...ride, position })));
  });

  test('S3 gets Parquet files by the local hour', async () => {
    await produce('hours', rides, types);
    await s3Sink({
      ...usual,
      topics: 'hours',
      'format.class': 'io.confluent.connect.s3.format.parquet.ParquetFormat',
      'schema.compatibility': 'BACKWARD',
      's3.part.size': 5_242_880,
      'partitioner.class': 'io.confluent.connect.storage.partitioner.TimeBasedPartitioner',
      'path.format': "'day'=YYYY-MM-dd/'hour'=HH",
      'partition.duration.ms': 3_600_000,
      'timestamp.extractor': 'Record',
      locale: 'en-US',
      timezone: 'Europe/Berlin',
    });
    const rows = [first, second].map((ride) => ({ ...ride, startedAt: BigInt(ride.startedAt) }));
    await expect.poll(() => files('hours')).toEqual({ 'day=2026-03-04/hour=06/hours+0+0000000000.snappy.parquet': rows });
  });

  test('S3 archives compressed bytes', async () => {
    await produce('raw', rides);
    await s3Sink({
      ...usual,
      topics: 'raw',
      'format.class': 'io.confluent.connect.s3.format.bytearray.ByteArrayFormat',
      's3.compression.type': 'gzip',
      'value.converter': 'org.apache.kafka.connect.converters.ByteArrayConverter',
    });
    await expect
      .poll(() => files('raw'))
      .toEqual({ 'partition=0/raw+0+0000000000.bin.gz': [first, second].map((ride) => JSON.stringify(ride)) });
  });
}
