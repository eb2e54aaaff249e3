/** The S3 sink on a local server. */
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type Config, dateSchema, decimalSchema, schemaOf, structOf, timeSchema, timestampSchema } from '@millrace/connect';
import { seededRandom } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { s3Sink } from '../src/index.js';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { openSink, readmeConfigs, recordsOf } from '@millrace/tests/connect/opened-sink.js';
import { startS3, type S3Server } from '@millrace/tests/connect/s3-server.js';

let s3: S3Server;
beforeAll(async () => {
  s3 = await startS3();
});
afterAll(() => s3.remove());

let opened = 0;
/** Each sink has its own directory. */
async function open(config: Config = {}) {
  const directory = `sink${opened++}`;
  const sink = await openSink(s3Sink, {
    ...s3.config,
    'flush.size': '2',
    'filename.offset.zero.pad.width': '0',
    'topics.dir': directory,
    ...config,
  });
  return { ...sink, files: (below = 't/partition=0/') => s3.read(`${directory}/${below}`) };
}

/** A store that cannot be read, and responds to uploads with these statuses, and not at all after them. */
async function scriptedStore(statuses: number[]) {
  const requests: { path: string; headers: IncomingHttpHeaders }[] = [];
  const server = createServer((request, response) => {
    if (request.method === 'GET') return void response.writeHead(403).end();
    requests.push({ path: decodeURIComponent(request.url!), headers: request.headers });
    request.resume().on('end', () => statuses.length > 0 && response.writeHead(statuses.shift()!).end());
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return { requests, config: { 'store.url': `http://127.0.0.1:${(server.address() as AddressInfo).port}` } };
}

test('uploads full files, and holds back the offset of the rest', async () => {
  const { task, files } = await open({ 's3.compression.type': 'gzip' });
  const records = recordsOf('t', [{ n: 2n ** 60n }, 'two\nlines', 3, 4]);
  await task.put(records.slice(0, 3));
  expect(await files()).toEqual({ 't+0+0.json.gz': [{ n: 2n ** 60n }, 'two\nlines'] });
  expect(task.preCommit!('t', 0, 3)).toBe(2);
  task.discard!('t', 0);
  await task.put(structuredClone(records.slice(2)));
  expect((await files())['t+0+2.json.gz']).toEqual([3, 4]);
  expect(task.preCommit!('t', 0, 5)).toBe(5);
});

test('begins a new file when the schema changes', async () => {
  const { task, files } = await open({ 'flush.size': '3' });
  await task.put(recordsOf('t', [0, 1, 2, 3, 4], (offset) => ({ valueSchema: schemaOf(offset < 2 ? 'int32' : 'int64') })));
  expect(await files()).toEqual({ 't+0+0.json': [0, 1], 't+0+2.json': [2, 3, 4] });
});

test('writes bytes as they are, until the file reaches flush.bytes', async () => {
  const { task, files, skipped } = await open({ 'format.class': 'ByteArrayFormat', 'flush.size': '9999', 'flush.bytes': '7500' });
  const lines = Array.from({ length: 1_600 }, (_, index) => String(1_000 + index));
  await task.put(recordsOf('t', [...lines.map((line) => Buffer.from(line)), 7, null]));
  expect(await files()).toEqual({ 't+0+0.bin': lines.slice(0, 1_500) });
  expect(skipped).toEqual([expect.stringContaining('needs bytes or a string'), expect.stringContaining('has no value')]);
});

test('rotates by the time of records, and on schedule without records', async () => {
  const rotation = { 'rotate.interval.ms': '20', 'rotate.schedule.interval.ms': '3600000', timezone: 'Asia/Kolkata' };
  const { task, files, time } = await open({ ...rotation, 'flush.size': '100', 'timestamp.extractor': 'Record' });
  time.nowMs = Date.parse('2026-01-01T10:10Z');
  await task.put(recordsOf('t', [0, 1, 2], (offset) => ({ timestamp: offset * 10 })));
  time.nowMs = Date.parse('2026-01-01T10:30Z') - 1;
  await task.put([]);
  expect(await files()).toEqual({ 't+0+0.json': [0, 1] });
  time.nowMs++;
  await task.put([]);
  expect(await files()).toEqual({ 't+0+0.json': [0, 1], 't+0+2.json': [2] });
});

test.each<[string, Config, string]>([
  ['Field', { 'partition.field.name': 'shop.name,n' }, 'shop.name=..%2Fa b/n=1'],
  ['Daily', { timezone: 'Europe/Berlin' }, 'year=2026/month=07/day=01'],
  ['Hourly', { timezone: 'America/St_Johns' }, 'year=2026/month=06/day=30/hour=19'],
  ['TimeBased', { 'path.format': "'DAY'=YYYY-MM-dd/HHmm/", 'partition.duration.ms': '900000' }, 'DAY=2026-06-30/2215'],
])('chooses the directory with %sPartitioner', async (name, config, directory) => {
  const { task, files, skipped } = await open({
    ...config,
    'partitioner.class': `${name}Partitioner`,
    'timestamp.extractor': 'RecordField',
    'flush.size': '1',
  });
  const value = { shop: { name: '../a b' }, n: 1, timestamp: '2026-06-30T22:20:00' };
  await task.put(recordsOf('t', [value, { ...value, timestamp: 'May 5' }]));
  expect(await files('t/')).toEqual({ [`${directory}/t+0+0.json`]: [value] });
  expect(skipped).toEqual(['t-0 at offset 1: The field timestamp is May 5: expected milliseconds since the epoch or ISO 8601']);
});

test('keeps the files of topics apart that are routed to one name', async () => {
  const { task, files } = await open({ 'flush.size': '1' });
  await task.put(['a', 'b'].flatMap((originalTopic) => recordsOf('t', [originalTopic], () => ({ originalTopic }))));
  expect(await files()).toEqual({ 'a+0+0.json': ['a'], 'b+0+0.json': ['b'] });
});

const optional = { isOptional: true };
const line = structOf({ item: schemaOf('string'), tags: schemaOf('array', { valueSchema: schemaOf('string', optional) }) }, optional);
const allTypes = structOf({
  id: schemaOf('int32'),
  small: schemaOf('int8', optional),
  large: schemaOf('int64', optional),
  float: schemaOf('float32', optional),
  double: schemaOf('float64', optional),
  flag: schemaOf('boolean', optional),
  text: schemaOf('string', optional),
  bytes: schemaOf('bytes', optional),
  price: decimalSchema(2, true),
  day: dateSchema(true),
  time: timeSchema(true),
  at: timestampSchema(true),
  lines: schemaOf('array', { ...optional, valueSchema: line }),
  names: schemaOf('map', { ...optional, keySchema: schemaOf('int32'), valueSchema: schemaOf('string', optional) }),
});
const nulls = Object.fromEntries(allTypes.fields.map(({ name }) => [name, null]));

test.each([
  ['none', ''],
  ['snappy', '.snappy'],
  ['gzip', '.gz'],
])('writes all types as Parquet with the codec %s', async (codec, extension) => {
  const { task, files } = await open({ 'format.class': 'ParquetFormat', 'parquet.codec': codec, 'flush.size': '3' });
  const full = {
    id: 1,
    small: -128,
    large: -(2n ** 63n),
    float: 1.5,
    double: 0.1,
    flag: false,
    text: 'größer 🌊',
    bytes: Uint8Array.of(0, 255),
    price: '-12345678901234567890.12',
    day: new Date('1969-07-20'),
    time: new Date(1_234),
    at: new Date('2026-01-02T03:04:05.678Z'),
    lines: [{ item: 'a', tags: ['x', null] }, null, { item: 'b', tags: [] }],
    names: new Map([
      [1, 'one'],
      [2, null],
    ]),
  };
  const rest = [
    { ...nulls, id: 2 },
    { ...nulls, id: 3, text: '', lines: [], names: new Map() },
  ];
  await task.put(recordsOf('t', [full, ...rest], () => ({ valueSchema: allTypes })));
  expect(await files()).toEqual({ [`t+0+0${extension}.parquet`]: [{ ...full, price: -1234567890123456789012n, time: 1_234 }, ...rest] });
});

test('keeps values that do not fit their column out of a Parquet file with several row groups', async () => {
  const { task, files, skipped } = await open({ 'format.class': 'ParquetFormat' });
  const good = [
    { ...nulls, id: 1, text: 'x'.repeat(5_000_000) },
    { ...nulls, id: 2 },
  ];
  const bad = [{ id: 2 ** 31 }, { id: 1, large: 2n ** 63n }, { id: 1, price: '1.234' }, { id: 1, lines: [{ tags: [] }] }];
  await task.put(recordsOf('t', [good[0]!, ...bad, good[1]!], () => ({ valueSchema: allTypes })));
  expect(await files()).toEqual({ 't+0+0.snappy.parquet': good });
  expect(skipped).toEqual([
    't-0 at offset 1: value.id is 2147483648: expected int32',
    't-0 at offset 2: value.large is 9223372036854775808: expected int64',
    't-0 at offset 3: value.price is 1.234: expected a decimal of at most 38 digits with scale 2',
    't-0 at offset 4: value.lines.element.item is null: expected string',
  ]);
});

test('continues with the failed file, and commits no offset inside a file', async () => {
  const { requests, config } = await scriptedStore([200, 503, 200]);
  const { task } = await open(config);
  const records = recordsOf('t', [0, 1, 2, 3], (index) => ({ partition: index % 2, offset: index >> 1 }));
  await task.put(records.slice(0, 2));
  await expect(task.put(records.slice(2))).rejects.toMatchObject({ name: 'RetriableError' });
  expect([task.preCommit!('t', 0, 1), task.preCommit!('t', 1, 1)]).toEqual([2, 0]);
  await task.put(records.slice(2));
  expect([task.preCommit!('t', 0, 2), task.preCommit!('t', 1, 2)]).toEqual([2, 2]);
  expect(requests.map(({ path }) => /t\+\d\+\d/.exec(path)![0])).toEqual(['t+0+0', 't+1+0', 't+1+0']);
});

test('sends encryption and ACL, and stops while the store does not respond', async () => {
  const { requests, config } = await scriptedStore([]);
  const { task, stopping } = await open({ ...config, 's3.ssea.name': 'aws:kms', 's3.sse.kms.key.id': 'k', 's3.acl.canned': 'private' });
  const put = task.put(recordsOf('t', [0, 1]));
  await expect
    .poll(() => requests[0]?.headers)
    .toMatchObject({
      'x-amz-acl': 'private',
      'x-amz-server-side-encryption': 'aws:kms',
      'x-amz-server-side-encryption-aws-kms-key-id': 'k',
    });
  stopping.abort();
  await expect(put).rejects.toMatchObject({ name: 'RetriableError' });
});

test.each<[Config, RegExp]>([
  [{ 's3.bucket.name': 'missing' }, /s3:\/\/missing\/.*NoSuchBucket/],
  [{ 'aws.access.key.id': 'wrong' }, /InvalidAccessKeyId/],
])('fails the task with %j', async (config, message) => {
  const { task } = await open(config);
  await expect(task.put(recordsOf('t', [0, 1]))).rejects.toMatchObject({ name: 'Error', message: expect.stringMatching(message) });
});

test.each<[Config, string]>([
  [{ 'format.class': 'OrcFormat' }, 'expected one of JsonFormat'],
  [{ 'store.url': 'localhost:9000' }, 'expected http://host:port'],
  [{ timezone: 'Mars' }, 'timezone=Mars'],
  [{ 'partitioner.class': 'FieldPartitioner' }, 'needs partition.field.name'],
  [
    { 'partitioner.class': 'TimeBasedPartitioner', 'partition.duration.ms': '1', 'path.format': 'year=YYYY' },
    'other text in single quotes',
  ],
  [{ 'aws.secret.access.key': '' }, 'Set both'],
  [{ 's3.acl.canned': 'all' }, 's3.acl.canned=all: expected one of'],
  [{ 'store.kafka.keys': 'true' }, 'store.kafka.keys is not supported'],
  [{ 's3.credentials.provider.class': 'com.example.Vault' }, 'Set aws.access.key.id'],
  [{ 's3.sse.kms.key.id': 'k' }, 'needs s3.ssea.name'],
])('names the wrong option of %j', async (config, message) => {
  await expect(open(config)).rejects.toThrow(message);
});

test('writes the files that the README shows', async () => {
  for (const config of readmeConfigs('connect-s3')) {
    const { task } = await openSink(s3Sink, { ...config, ...s3.config, 'flush.size': '1' });
    await task.put(recordsOf('orders', [{ id: 1 }], () => ({ valueSchema: allTypes, timestamp: Date.parse('2026-03-01') })));
  }
  expect(Object.keys(await s3.read('topics/orders/'))).toEqual([
    'partition=0/orders+0+0000000000.json',
    'year=2026/month=03/day=01/orders+0+0000000000.snappy.parquet',
  ]);
});

test.each(['JsonFormat', 'ParquetFormat'])('replaces a file of %s only with the same records', async (format) => {
  const valueSchema = structOf({ n: schemaOf('int32') });
  const write = async (numbers, config = {}) => {
    const { task } = await open({ 'format.class': format, 'topics.dir': format, 'flush.size': String(numbers.length), ...config });
    await task.put(
      recordsOf(
        't',
        numbers.map((n) => ({ n })),
        () => ({ valueSchema }),
      ),
    );
  };
  const stored = async () => Object.values(await s3.read(`${format}/`)).flatMap((rows) => rows.map(({ n }) => n));
  for (const repeated of [[1, 2], [1, 2], [1], [1, 2, 3]]) await write(repeated);
  for (const others of [[7], [1, 7], [7, 2, 3], [1, 2, 7, 8]])
    await expect(write(others)).rejects.toThrow(/has other records.*topics\.dir/);
  expect(await stored()).toEqual([1, 2, 3]);
  await write([7], { 'enable.conditional.writes': 'false' });
  expect(await stored()).toEqual([7]);
});

test.each(seeds({ short: 3, full: 300, failedOnce: [2] }))(
  'no upload removes a stored row, wherever files end and topics differ: seed %i',
  async (seed) => {
    const random = seededRandom(seed);
    const format = [{}, { 's3.compression.type': 'gzip' }, { 'format.class': 'ParquetFormat' }][seed % 3];
    const valueSchema = structOf({ n: schemaOf('int32') });
    let stored = [];
    for (let round = 0; round < 6; round++) {
      const { task } = await open({ ...format, 'topics.dir': `kept${seed}`, 'flush.size': String(2 + random.below(7)) });
      // A topic that is restored from a backup begins with the same records, and goes on with others.
      const restored = random.below(2) === 0 ? Infinity : random.below(12);
      const values = Array.from({ length: 4 + random.below(12) }, (_, n) => ({ n: n < restored ? n : 100 * round + n }));
      await task
        .put(recordsOf('t', values, () => ({ valueSchema })))
        .catch((error) => expect(error.message).toContain('has other records'));
      const wanted = [...stored, ...values.slice(0, task.preCommit!('t', 0, 0))];
      stored = Object.values(await s3.read(`kept${seed}/`)).flat();
      expect(stored).toEqual(expect.arrayContaining(wanted));
    }
  },
);

test('splits an archive into smaller files without duplicates if it may overwrite them', async () => {
  for (const size of ['4', '2']) {
    const { task } = await open({ 'topics.dir': 'split', 'flush.size': size, 'enable.conditional.writes': 'false' });
    await task.put(recordsOf('t', [0, 1, 2, 3]));
  }
  expect(Object.values(await s3.read('split/')).map(String)).toEqual(['0,1', '2,3']);
});

test('compares the content of a file without a fingerprint', async () => {
  await fetch(`${s3.config['store.url']}/lake/old/t/partition=0/t_0_0.json`, { method: 'PUT', body: '1\n' });
  const write = async (values) => (await open({ 'topics.dir': 'old', 'file.delim': '_' })).task.put(recordsOf('t', values));
  await expect(write([7, 8])).rejects.toThrow('has other records');
  await write([1, 2]);
  expect(Object.values(await s3.read('old/'))).toEqual([[1, 2]]);
});

/** Returns a function that writes the first numbers into one file, and gives the warnings. */
function writerOfNumbers(directory: string, compression: string) {
  return async (count: number, changed = -1, timestamp = 1) => {
    const sink = await open({ 'topics.dir': directory, 'flush.size': String(count), 's3.compression.type': compression });
    const values = Array.from({ length: count }, (_, n) => (n === changed ? 'other' : n));
    await sink.task.put(recordsOf('t', values, (offset) => ({ timestamp: offset === changed ? timestamp : 1 })));
    return sink.warnings;
  };
}

test('compares a short compressed file with a long one by samples and timestamps', async () => {
  const write = writerOfNumbers('long', 'gzip');
  await write(1_000);
  await expect(write(501, 490)).rejects.toThrow('has other records');
  await expect(write(501, 500, 2)).rejects.toThrow('has other records');
  expect(await write(800)).toEqual([expect.stringContaining('kept a file')]);
  expect(await write(501)).toEqual([expect.stringContaining('kept a file')]);
});

test('compares each uncompressed line with those of a longer file', async () => {
  const write = writerOfNumbers('lines', 'none');
  await write(1_000);
  for (const changed of [1, 495, 496, 500]) await expect(write(501, changed)).rejects.toThrow('has other records');
  expect(await write(501)).toEqual([expect.stringContaining('kept a file')]);
});

test('compares each record with those of a longer compressed file', async () => {
  const write = writerOfNumbers('compressed', 'gzip');
  await write(1_000);
  await expect(write(501, 500)).rejects.toThrow('has other records');
});

test.each([
  ...['null', 'deflate', 'snappy'].map((codec) => ['Avro', codec]),
  ...['none', 'gzip', 'snappy'].map((codec) => ['Parquet', codec]),
])('compares each row with those of a longer %s file with the codec %s', async (format, codec) => {
  const valueSchema = structOf({ price: decimalSchema(2), text: schemaOf('string') });
  const config = { 'format.class': `${format}Format`, [`${format.toLowerCase()}.codec`]: codec, 'topics.dir': `rows-${format}-${codec}` };
  // The rows fill several blocks and row groups, and their prices are equal as doubles.
  const write = async (count, changed = -1) => {
    const { task } = await open({ ...config, 'flush.size': String(count) });
    const row = (n) => ({
      price: `12345678901234567890.0${Number(n === changed)}`,
      text: String(n).padEnd(codec === 'gzip' ? 35_000 : 1_000),
    });
    await task.put(
      recordsOf(
        't',
        Array.from({ length: count }, (_, n) => row(n)),
        () => ({ valueSchema }),
      ),
    );
  };
  await write(140);
  await expect(write(131, 130)).rejects.toThrow('has other records');
  await expect(write(131)).resolves.toBeUndefined();
});

test('retries for five minutes while the SDK finds no credentials', async () => {
  // Every source of the credential chain is off, so it sends no request.
  for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) vi.stubEnv(name, undefined);
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
  for (const name of ['AWS_SHARED_CREDENTIALS_FILE', 'AWS_CONFIG_FILE']) vi.stubEnv(name, `${import.meta.dirname}/missing`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const { task, time } = await open({ 'aws.access.key.id': '', 'aws.secret.access.key': '' });
  await expect(task.put(recordsOf('t', [0, 1]))).rejects.toMatchObject({
    name: 'RetriableError',
    message: expect.stringContaining('credentials'),
  });
  time.nowMs += 300_000;
  await expect(task.put([])).rejects.toMatchObject({ name: 'Error' });
});

test('relies on the condition if it cannot read, and leaves it out if the store has none', async () => {
  const { requests, config } = await scriptedStore([412, 412, 501, 501, 200]);
  const { task } = await open(config);
  await expect(task.put(recordsOf('t', [0, 1]))).rejects.toThrow('s3:GetObject');
  await task.put([]);
  expect(requests.map(({ headers }) => headers['if-none-match'])).toEqual(['*', '*', '*', '*', undefined]);
  expect(requests.at(-1)!.headers).toHaveProperty('content-md5');
});

test('leaves out Content-MD5 and keeps the condition if the bucket refuses the checksum, as S3 Express One Zone does', async () => {
  const { requests, config } = await scriptedStore([501, 200, 200]);
  const { task } = await open(config);
  await task.put(recordsOf('t', [0, 1, 2, 3]));
  expect(requests.map(({ headers }) => `${headers['if-none-match']} ${'content-md5' in headers}`)).toEqual([
    '* true',
    '* false',
    '* false',
  ]);
});

test.each([
  [
    'BACKWARD',
    [1, 2],
    [
      [{ a: 0 }],
      [
        { a: 1, b: 'x' },
        { a: 2, b: 'none' },
      ],
    ],
  ],
  [
    'FULL',
    [null, null],
    [
      [{ a: 0 }],
      [
        { a: 1, b: 'x' },
        { a: 2, b: 'none' },
      ],
    ],
  ],
  ['BACKWARD', [2, 1], [[{ a: 0 }, { a: 1 }]]],
  ['FORWARD', [1, 2], [[{ a: 0 }, { a: 1 }]]],
  ['forward', [null, null], [[{ a: 0 }, { a: 1 }]]],
])('converts records with schema.compatibility=%s and the versions %j', async (mode, versions, expected) => {
  const a = schemaOf('int32');
  const schemas = [{ a }, { a, b: schemaOf('string', { defaultValue: 'none' }) }].map((fields, n) =>
    structOf(fields, { version: versions[n] }),
  );
  const { task, files } = await open({ 'schema.compatibility': mode });
  await task.put(recordsOf('t', [{ a: 0 }, { a: 1, b: 'x' }, { a: 2 }], (offset) => ({ valueSchema: schemas[offset % 2] })));
  expect(Object.values(await files())).toEqual(expected);
});

test("knows the units of Debezium's times in Parquet and in directories, and keeps wide decimals", async () => {
  const time = (name, type = 'int64') => schemaOf(type, { name: `io.debezium.time.${name}` });
  const wide = { ...decimalSchema(1), parameters: { scale: '1', 'connect.decimal.precision': '50' } };
  const valueSchema = structOf({
    day: time('Date', 'int32'),
    ms: time('Timestamp'),
    timestamp: time('MicroTimestamp'),
    ns: time('NanoTimestamp'),
    time: time('MicroTime'),
    wide,
  });
  const at = new Date('2026-03-01T10:00:00.123Z');
  const value = { day: 1, ms: +at, timestamp: at * 1_000, ns: BigInt(+at) * 1_000_000n, time: 5, wide: `-${'9'.repeat(49)}.9` };
  const { task, files } = await open({
    'format.class': 'ParquetFormat',
    'flush.size': '1',
    'partitioner.class': 'DailyPartitioner',
    'timestamp.extractor': 'RecordField',
  });
  await task.put(recordsOf('t', [value], () => ({ valueSchema })));
  expect(Object.values(await files('t/year=2026/month=03/day=01/'))).toEqual([
    [{ day: new Date('1970-01-02'), ms: at, timestamp: at, ns: at, time: 5n, wide: 1n - 10n ** 50n }],
  ]);
});

test.each<Config>([{ 'rotate.interval.ms': '60000' }, { 'partitioner.max.open.files': '1' }])(
  'ends a file at the next directory with %j',
  async (config) => {
    const { task, files } = await open({
      ...config,
      'flush.size': '9',
      'partitioner.class': 'HourlyPartitioner',
      'timestamp.extractor': 'Record',
    });
    await task.put(recordsOf('t', [0, 1], (offset) => ({ timestamp: 3_599_999 + offset })));
    expect(Object.values(await files('t/'))).toEqual([[0]]);
  },
);
