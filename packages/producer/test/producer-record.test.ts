import { runInNewContext } from 'node:vm';
import { pipeline } from 'node:stream/promises';
import { memoryLogger } from '@millrace/platform/memory';
import { expect, test, vi } from 'vitest';
import { producerStream } from '../src/node-streams.js';
import type { RecordHeaders } from '../src/index.js';
import { ProducerWorld } from './producer-world.js';

test.each<[string, unknown, string]>([
  ['no record', undefined, "send: expected a record such as { topic: 'orders', value: 'text' }, but got undefined"],
  ['null', null, "send: expected a record such as { topic: 'orders', value: 'text' }, but got null"],
  ['a record without a topic', { value: 'x' }, 'send: topic: expected the name of a topic, but got undefined'],
  ['an empty topic', { topic: '', value: 'x' }, "send: topic: expected the name of a topic, but got ''"],
  [
    'undefined as value',
    { topic: 't', key: 'k', value: undefined },
    'send: value: expected a string, bytes or null, but got undefined; null deletes the key in a compacted topic',
  ],
  ['a value that JSON.stringify made of nothing', { topic: 't', value: JSON.stringify(undefined) }, 'send: value: expected a string'],
  [
    'a call in the form of kafkajs',
    { topic: 't', messages: [{ value: 'x' }] },
    "send: 'messages' is not part of a record; call sendBatch('t', messages) to send several records of one topic",
  ],
  ['a number as value', { topic: 't', value: 5 }, 'send: value: expected a string, bytes or null, but got 5'],
  [
    'an object as key',
    { topic: 't', key: { id: 1 }, value: 'x' },
    'send: key: expected a string, bytes or null, but got { id }; use JSON.stringify or a serializer',
  ],
  [
    'a header that is a number',
    { topic: 't', value: 'x', headers: { h: 5 } },
    "send: header 'h': expected a string, bytes or null, but got 5",
  ],
  ['a header without a value', { topic: 't', value: 'x', headers: { h: undefined } }, "send: header 'h': expected a string, bytes or null"],
  ['headers that are text', { topic: 't', value: 'x', headers: 'h' }, 'send: headers: expected { name: value } or a list of [name, value]'],
  ['a list of names as headers', { topic: 't', value: 'x', headers: ['h'] }, 'send: headers: expected a list of [name, value]'],
  ['a fraction as partition', { topic: 't', value: 'x', partition: 0.5 }, 'partition'],
  ['NaN as timestamp', { topic: 't', value: 'x', timestamp: Number.NaN }, 'timestamp'],
])('send refuses %s by name and sends nothing', async (_what, record, message) => {
  const world = new ProducerWorld(37);
  const producer = world.producer();
  await world.run(async () => {
    await expect(producer.send(record as { topic: string; value: string })).rejects.toThrow(message);
    await producer.send({ topic: 't', value: 'known' });
    await expect(producer.send(record as { topic: string; value: string })).rejects.toThrow(message);
    await producer.close();
  });
  expect(world.logs[0]!.values).toEqual(['known']);
});

test.each<[string, unknown[], string]>([
  ['no arguments', [], 'sendBatch: topic: expected the name of a topic, but got undefined'],
  [
    'a call in the form of kafkajs',
    [{ topicMessages: [] }],
    "sendBatch: topic: expected the name of a topic, but got { topicMessages }; call sendBatch('orders', messages)",
  ],
  ['no records', ['t'], "sendBatch: records: expected a list such as [{ value: 'text' }], but got undefined"],
  [
    'a record that is text',
    ['t', [{ value: 'good' }, 'x']],
    "sendBatch: records[1]: expected a record such as { value: 'text' }, but got 'x'",
  ],
  ['undefined as value', ['t', [{ value: 'good' }, { key: 'k', value: undefined }]], 'sendBatch: records[1]: value: expected a string'],
])('sendBatch refuses %s and sends none of the records', async (_what, args, message) => {
  const world = new ProducerWorld(41);
  const producer = world.producer({ lingerMs: 0 });
  await world.run(async () => {
    await expect((producer.sendBatch as (...all: unknown[]) => Promise<unknown>)(...args)).rejects.toThrow(message);
    await producer.close();
  });
  expect(world.logs[0]!.values).toEqual([]);
});

test.each<[string, RecordHeaders, string[]]>([
  ['an object', { a: '1', b: null }, ['a=1', 'b=null']],
  ['an object with lists, as kafkajs reads them', { a: ['1', Buffer.from('2')] }, ['a=1', 'a=2']],
  ['a Map', new Map([['a', '1']]), ['a=1']],
  ['a Map from another realm, as in Jest', runInNewContext("new Map([['a', '1']])"), ['a=1']],
  ['an object with a header named get', { get: '1' }, ['get=1']],
  [
    'pairs',
    [
      ['a', '1'],
      ['a', Buffer.from('2')],
    ],
    ['a=1', 'a=2'],
  ],
  [
    'the headers that a consumer read',
    [
      { key: 'a', value: Buffer.from('1') },
      { key: 'b', value: null },
    ],
    ['a=1', 'b=null'],
  ],
])('writes headers given as %s', async (_what, headers, written) => {
  const world = new ProducerWorld(45);
  const producer = world.producer();
  await world.run(async () => {
    await producer.send({ topic: 't', value: 'x', headers });
    await producer.close();
  });
  expect(world.logs[0]!.headers).toEqual([written]);
});

test('writes keys and values of any length as UTF-8', async () => {
  const world = new ProducerWorld(46);
  const producer = world.producer({ partitioner: (_topic, key, value) => (keys.push(text(key)), values.push(text(value)), 0) });
  const text = (bytes: Uint8Array | null): string => new TextDecoder().decode(bytes!);
  const keys: string[] = [];
  const values: string[] = [];
  const texts = ['', 'a', 'é€😀', 'é'.repeat(400), '€'.repeat(30_000), 'a'.repeat(70_000), 'b'];
  await world.run(async () => {
    for (const one of texts) void producer.send({ topic: 't', key: one, value: `${one}!` });
    await producer.close();
  });
  expect(keys).toEqual(texts);
  expect(values).toEqual(texts.map((one) => `${one}!`));
  expect(world.logs[0]!.values).toEqual(values);
});

test.each([
  [{ key: 'a', payload: 'b' }, "the record has no 'value'. To delete its key in a compacted topic, pass value: null"],
  [{ id: 7, price: 3 }, "the record has no 'value'"],
  [{ valeu: 'a' }, "'valeu' is not part of a record. Did you mean 'value'?"],
  [{ value: 'a', Key: 'b' }, "'Key' is not part of a record. Did you mean 'key'?"],
  [{ value: 'a', header: {} }, "Did you mean 'headers'?"],
  [{ value: 'a', haeder: {} }, "Did you mean 'headers'?"],
  [{ value: 'a', partitionKey: 'b' }, "Did you mean 'partition'?"],
  [{ value: 'a', timeStamp: 1 }, "Did you mean 'timestamp'?"],
  [{ value: 'a', key: 'b', leaderEpoch: 0 }, 'this copy of a consumed record lacks its headers'],
])('rejects %j', async (record, message) => {
  const world = new ProducerWorld(37);
  const producer = world.producer();
  await world.run(async () => {
    await expect(producer.send({ topic: 't', ...record })).rejects.toThrow(message);
    await expect(producer.sendBatch('t', [{ value: 'first' }, record])).rejects.toThrow(message);
    await producer.close();
  });
  expect(world.logs[0]!.values).toEqual([]);
});

test('writes records with other members, however many names they have', async () => {
  const world = new ProducerWorld(38);
  const logger = memoryLogger(world.simulation.node('client').platform.clock);
  const producer = world.producer({ logger });
  const names = Object.fromEntries(Array.from({ length: 300 }, (_, index) => [`column${index}`, index]));
  await world.run(async () => {
    await producer.send({ topic: 't', value: 'a', seq: 1, day: 2, readers: 3, headers: {}, header: 'of a table' });
    await producer.sendBatch('t', [{ topic: 'source', offset: 7, value: 'b', ...names }]);
    await expect(producer.send({ topic: 't', value: 'c', ...names, keys: 'k' })).rejects.toThrow("Did you mean 'key'?");
    await expect(producer.sendBatch('t', [new Uint8Array(1) as never])).rejects.toThrow('records[0]: expected a record');
    await producer.close();
  });
  expect([world.logs[0]!.values, logger.lines]).toEqual([['a', 'b'], []]);
});

test('a stream rejects a misspelt member, but none that is meant for onWritten', async () => {
  const send = vi.fn();
  await pipeline([{ value: 'a', record: {} }], producerStream({ send }, { topic: 't' }));
  await expect(pipeline([{ value: 'b', Key: 'k' }], producerStream({ send }, { topic: 't' }))).rejects.toThrow("Did you mean 'key'?");
  expect(send.mock.calls).toEqual([[{ topic: 't', value: 'a' }]]);
});
