import { readFileSync } from 'node:fs';
import { decimalSchema, type SinkRecord, type SourcePosition, type SourceRecord, structOf } from '@millrace/connect';
import { enforceRules, readOptions } from '@millrace/connect/internal';
import { nodePlatform } from '@millrace/platform';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Connection } from '../src/connection.js';
import { redisSink, redisStreamSource } from '../src/index.js';
import { FakeRedis } from './fake-redis.js';

let redis: FakeRedis;
let uri: string;
beforeEach(async () => {
  redis = new FakeRedis();
  uri = await redis.listen();
});
afterEach(() => redis.close());

const platform = nodePlatform();
function contextOf(table: Parameters<typeof readOptions>[0], given: Record<string, string>) {
  const config = { 'redis.uri': uri, ...given };
  const stop = new AbortController();
  return {
    options: readOptions(table, config),
    config,
    signal: stop.signal,
    stop,
    platform,
    logger: platform.logger,
    sleep: async () => {},
  };
}

async function open(config: Record<string, string>) {
  const skipped: string[] = [];
  enforceRules(redisSink, config);
  const skip = async (_record: SinkRecord, error: Error) => void skipped.push(error.message);
  return { sink: await redisSink.open({ ...contextOf(redisSink.options, config), skip }), skipped };
}

const record = (key: SinkRecord['key'], value: SinkRecord['value']): SinkRecord => {
  return { topic: 'orders', partition: 0, offset: 0, keySchema: null, key, valueSchema: null, value, timestamp: null, headers: [] };
};

test.each([
  ['SET', record('a', { n: 1 }), [['SET', 'orders:a', '{"n":1}']]],
  ['SET', record(7, 'text'), [['SET', 'orders:7', 'text']]],
  ['SET', record('a', null), [['DEL', 'orders:a']]],
  [
    'HSET',
    record('a', { n: 1, gone: null, list: [1] }),
    [['MULTI'], ['DEL', 'orders:a'], ['HSET', 'orders:a', 'n', '1', 'list', '[1]'], ['EXEC']],
  ],
  ['JSONSET', record('a', { n: 1 }), [['JSON.SET', 'orders:a', '$', '{"n":1}']]],
  ['HSET', record('a', { n: null }), [['DEL', 'orders:a']]],
  ['HSET', record('a', { n: [NaN], text: '__debezium_unavailable_value' }), [['HSET', 'orders:a', 'n', '["NaN"]']]],
  [
    'SET',
    { ...record('a', { n: '1234.567890123456789012' }), valueSchema: structOf({ n: decimalSchema(18) }) },
    [['SET', 'orders:a', '{"n":1234.567890123456789012}']],
  ],
  ['RPUSH', record('a', 1), [['RPUSH', 'orders', 'a']]],
  ['LPUSH', record('a', null), [['LREM', 'orders', '0', 'a']]],
  ['DEL', record('a', 1), [['DEL', 'orders:a']]],
  ['XADD', record(null, { n: 1 }), [['XADD', 'orders', '*', 'n', '1']]],
  ['XADD', record('a', null), []],
  ['SADD', record('a', 1), [['SADD', 'orders', 'a']]],
  ['ZADD', record(Buffer.from('a'), 1.5), [['ZADD', 'orders', '1.5', 'a']]],
  ['ZADD', record('a', null), [['ZREM', 'orders', 'a']]],
])('%s of %j', async (command, one, expected) => {
  const { sink, skipped } = await open({ 'redis.command': command });
  await sink.put([one]);
  expect(redis.commands).toEqual(expected);
  expect(skipped).toEqual([]);
  await sink.stop?.();
});

test.each(['SET', 'JSONSET'])('%s does not replace a stored value with a placeholder', async (command) => {
  const { sink, skipped } = await open({ 'redis.command': command });
  const body = '__debezium_unavailable_value';
  const values = [{ body }, { op: 'u', after: { image: Buffer.from(body) } }, body, JSON.stringify({ body }), { body: `about ${body}` }];
  await sink.put(values.map((value) => record('a', value)));
  expect(skipped.map((one) => one.split(' is the placeholder')[0])).toEqual([
    'The field body',
    'The field image',
    'The value',
    'A part of the value',
  ]);
  expect(redis.commands.map((one) => one.at(-1))).toEqual([`{"body":"about ${body}"}`]);
  await sink.stop?.();
});

test('keys can be those of the records', async () => {
  const { sink } = await open({ 'redis.command': 'SET', 'redis.key': '' });
  await sink.put([record('a', 'b')]);
  expect(redis.commands).toEqual([['SET', 'a', 'b']]);
  await sink.stop?.();
});

test('the sink skips what the server refuses', async () => {
  const { sink, skipped } = await open({ 'redis.command': 'HSET' });
  redis.replies.push('+OK\r\n', '+QUEUED\r\n', '+QUEUED\r\n', '*2\r\n:1\r\n-ERR value is too long\r\n');
  await sink.put([record('a', { n: 1 }), record('b', 'text'), record(null, { n: 1 }), record('d', { n: 1 })]);
  expect(skipped).toEqual(['ERR value is too long', expect.stringContaining('The value has no fields'), 'The record has no key']);
  expect(redis.commands.at(-2)).toEqual(['HSET', 'orders:d', 'n', '1']);
  await sink.stop?.();
});

test('after a failure, the records since then are written again in their order', async () => {
  const { sink } = await open({ 'redis.command': 'SET' });
  const records = [record('a', '1'), record('b', '2'), record('b', '3')];
  redis.replies.push('+OK\r\n', '-OOM command not allowed\r\n', '+OK\r\n');
  await expect(async () => sink.put(records)).rejects.toMatchObject({ name: 'RetriableError', message: 'OOM command not allowed' });
  await sink.put(records);
  expect(redis.commands.map(([, , value]) => value)).toEqual(['1', '2', '3', '2', '3']);
  await sink.stop?.();
});

test('a server that is away is tried again, and a refused login ends the task', async () => {
  const { sink } = await open({ 'redis.command': 'SET' });
  redis.replies.push('-NOAUTH Authentication required.\r\n');
  await expect(async () => sink.put([record('a', '1')])).rejects.toMatchObject({ message: 'NOAUTH Authentication required.' });
  redis.close();
  await expect(async () => sink.put([record('a', '1')])).rejects.toMatchObject({ name: 'RetriableError' });
});

test('a connection that was lost is replaced, and one without replies is given up', async () => {
  const given = contextOf(redisSink.options, {});
  const connection = new Connection(given);
  const first = await connection.open();
  redis.replies.push('');
  const lost = first.send(['GET', 'a']);
  await expect.poll(() => redis.commands).toHaveLength(1);
  redis.disconnect();
  await expect(lost).rejects.toThrow();
  expect(await (await connection.open()).send(['GET', 'b'])).toBe('OK');
  connection.close();

  const impatient = new Connection(contextOf(redisSink.options, { 'redis.timeout': '1' }));
  redis.replies.push('');
  await expect(async () => (await impatient.open()).send(['GET', 'c'])).rejects.toThrow();
  impatient.close();
});

test('the stream source stops while the server waits for entries', async () => {
  const context = contextOf(redisStreamSource.options, { 'redis.stream.name': 'visits', 'redis.stream.block': '600000' });
  redis.replies.push('');
  const batches = redisStreamSource.read({ ...context, offsetOf: () => null, onWritten: () => {} })[Symbol.asyncIterator]();
  const next = batches.next();
  await expect.poll(() => redis.commands).toHaveLength(1);
  context.stop.abort();
  expect(await next).toMatchObject({ done: true });
});

test('the stream source goes on after the stored entry', async () => {
  const context = contextOf(redisStreamSource.options, { 'redis.stream.name': 'visits', topic: 'redis_${stream}' });
  const entry = (id: string): string => `*2\r\n$3\r\n${id}\r\n*2\r\n$4\r\npage\r\n$1\r\n/\r\n`;
  redis.replies.push('*-1\r\n', `*1\r\n*2\r\n$6\r\nvisits\r\n*2\r\n${entry('5-1')}${entry('5-2')}`);
  const stored: SourcePosition = { offset: '5-0' };
  const records: SourceRecord[] = [];
  for await (const batch of redisStreamSource.read({ ...context, offsetOf: () => stored, onWritten: () => {} })) {
    records.push(...batch);
    context.stop.abort();
  }
  expect(records.map(({ topic, key, value, sourceOffset }) => ({ topic, key, value, sourceOffset }))).toEqual(
    ['5-1', '5-2'].map((id) => ({
      topic: 'redis_visits',
      key: id,
      value: { id, body: { page: '/' }, stream: 'visits' },
      sourceOffset: { offset: id },
    })),
  );
  expect(redis.commands.map((command) => command.at(-1))).toEqual(['5-0', '5-0']);
});

test.each([
  [{ 'redis.uri': 'localhost:6379' }, 'expected redis://host:port'],
  [{ 'redis.cluster': 'true' }, 'redis.cluster is not supported'],
  [{ 'redis.cacert': 'ca.pem' }, 'need redis.tls=true'],
  [{ 'redis.type': 'HASH', 'redis.command': 'SET' }, 'Set either'],
  [{ 'redis.command': 'GET' }, 'redis.command'],
  [{ 'redis.key': '' }, 'redis.key is empty, but redis.command=XADD needs it'],
])('wrong options are named: %j', async (config, message) => {
  await expect(open(config)).rejects.toThrow(message);
});

test('the README names options that exist', () => {
  const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');
  const configs = Array.from(readme.matchAll(/-d '(\{[^']+\})'/g), ([, json]) => JSON.parse(json!) as Record<string, string>);
  expect(configs).toHaveLength(2);
  for (const { 'connector.class': name, topics: _topics, ...rest } of configs) {
    const { 'value.converter': converter, 'value.converter.schemas.enable': hasSchemas, ...config } = rest;
    // With the StringConverter of the documented worker, the sink fails and the source writes Struct{…}.
    expect([converter, hasSchemas]).toEqual(['JsonConverter', 'false']);
    const { options } = [redisSink, redisStreamSource].find((connector) => connector.name.endsWith(`.${name}Connector`))!;
    expect(Object.keys(config).filter((option) => !(option in options))).toEqual([]);
    expect(readOptions(options, config)['redis.uri']).toBe('redis://localhost:6379');
  }
});

test('a reply without a code refuses the record, and a wrong server refuses none', async () => {
  const { sink, skipped } = await open({ 'redis.type': 'JSON' });
  redis.replies.push('-expected value at line 1\r\n');
  await sink.put([record('a', '{')]);
  for (const message of ["ERR unknown command 'JSON.SET'", 'MOVED 1 127.0.0.1:0']) {
    redis.replies.push(`-${message}\r\n`);
    await expect(sink.put([record('a', '1')])).rejects.toMatchObject({ name: 'Error', message });
  }
  expect(skipped).toEqual(['expected value at line 1']);
  await sink.stop?.();
});

test('loads a certificate in UTF-16, and names a file that is not text', () => {
  const pem = readFileSync(new URL('../../../packages/key-stores/test/stores/ca.pem', import.meta.url), 'utf8');
  const load = (option: string, bytes: Uint8Array) => () =>
    new Connection({
      ...contextOf(redisSink.options, { 'redis.uri': uri.replace('redis:', 'rediss:'), [option]: 'a.pem' }),
      platform: { files: { readAll: () => bytes } },
    });
  expect(load('redis.key.cert', Buffer.from(`\uFEFF${pem}`, 'utf16le'))).not.toThrow();
  expect(load('redis.cacert', Buffer.from([0x30, 0x82, 0]))).toThrow('a.pem, line 1: expected text');
});

test('refuses a decimal as a score if Redis would round it', async () => {
  const { sink, skipped } = await open({ 'redis.command': 'ZADD' });
  const scores = ['1234.567890123456789012', '0.100000000000000000', '9007199254740992.000000000000000000'];
  await sink.put(scores.map((score) => ({ ...record('a', score), valueSchema: decimalSchema(18) })));
  expect(skipped).toEqual([expect.stringContaining('Redis would round the score 1234.567890123456789012')]);
  expect(redis.commands).toEqual(scores.slice(1).map((score) => ['ZADD', 'orders', score, 'a']));
  await sink.stop?.();
});
