import { Readable } from 'node:stream';
import { finished, pipeline } from 'node:stream/promises';
import { expect, test } from 'vitest';
import { producerStream, type ProducerStreamOptions } from '../src/node-streams.js';

/** Acknowledges each record except those with the value 'bad'. */
function recordingProducer() {
  const sent: { topic: string; value: unknown }[] = [];
  const send = async (record: { topic: string; value: unknown }) => {
    if (record.value === 'bad') throw new Error('refused');
    return { topic: record.topic, partition: 0, offset: sent.push(record) - 1, timestamp: 0 };
  };
  return { sent, send };
}

async function written(chunks: unknown[], options: ProducerStreamOptions<unknown> = { topic: 'default' }): Promise<unknown[]> {
  const producer = recordingProducer();
  await pipeline(Readable.from(chunks), producerStream(producer, options));
  return producer.sent;
}

const full = { topic: 'own', partition: 2, key: 'k', value: 'v', headers: { a: 'b' }, timestamp: 5 };

test.each<[string, unknown, object]>([
  ['a string', 'v', { topic: 'default', value: 'v' }],
  ['bytes', Uint8Array.of(1), { topic: 'default', value: Uint8Array.of(1) }],
  ['a tombstone', { key: 'k', value: null }, { topic: 'default', key: 'k', value: null }],
  ['a record with a topic', full, full],
  ['a consumed record', { ...full, offset: 7, leaderEpoch: 0 }, { topic: 'default', key: 'k', value: 'v', headers: { a: 'b' } }],
  ['a record with other members', { value: 'v', source: null }, { topic: 'default', value: 'v' }],
])('sends %s', async (_, chunk, record) => {
  expect(await written([chunk])).toEqual([record]);
});

test.each<[string, unknown[], ProducerStreamOptions<unknown>]>([
  ['expected a string, bytes or { key, value }', [{ id: 1 }], { topic: 't' }],
  ['a chunk names no topic', ['v'], {}],
  ['refused', ['v', 'bad'], { topic: 't' }],
])('fails with: %s', async (message, chunks, options) => {
  await expect(written(chunks, options)).rejects.toThrow(message);
});

test('calls onWritten in order, also for the chunk of end, and not after a failure', async () => {
  const seen: unknown[] = [];
  const options = { topic: 't', onWritten: (chunk: string, { offset }: { offset: number }) => seen.push([chunk, offset]) };
  const stream = producerStream(recordingProducer(), options);
  stream.write('a');
  await finished(stream.end('b'));
  await expect(written(['c', 'bad', 'd'], options as never)).rejects.toThrow('refused');
  expect(seen).toEqual([
    ['a', 0],
    ['b', 1],
    ['c', 0],
  ]);
});

test('takes end(null) as an end without a last chunk', async () => {
  const producer = recordingProducer();
  const stream = producerStream(producer, { topic: 't' });
  stream.write('a');
  await finished(stream.end(null));
  expect(producer.sent).toEqual([{ topic: 't', value: 'a' }]);
});

test.each<[string, unknown, object]>([
  ['expected a Producer or a transaction', null, {}],
  ['onWritten: expected a function', recordingProducer(), { onWritten: 5 }],
  ['highWaterMark', recordingProducer(), { highWaterMark: 0 }],
])('refuses its arguments with: %s', (message, producer, options) => {
  expect(() => producerStream(producer as never, options)).toThrow(message);
});
