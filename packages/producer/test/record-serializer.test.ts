import { RecordReader } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { json, text, type Serializer } from '../src/index.js';
import { ProducerWorld } from './producer-world.js';

interface Order {
  id: string;
  total?: number;
}

test('writes keys and values with the serializers of the producer', async () => {
  const world = new ProducerWorld(50);
  const producer = world.producer<string, Order>({ keySerializer: text(), valueSerializer: json<Order>().serializer });
  await world.run(async () => {
    await producer.send({ topic: 't', key: 'a7', value: { id: 'a7', total: 42 } });
    await producer.sendBatch('t', [{ value: { id: 'b8' } }, { key: 'a7', value: null }]);
    await producer.close();
  });
  expect(world.logs[0]!.values).toEqual(['{"id":"a7","total":42}', '{"id":"b8"}', '']);
});

test('keeps the order of records while a serializer works, and writes the headers that it adds', async () => {
  const world = new ProducerWorld(51);
  let calls = 0;
  const slowAtFirst = {
    serialize: (_topic: string, value: string, headers: [string, string][]) => {
      headers.push(['schema', String(calls)]);
      const bytes = new TextEncoder().encode(value);
      if (calls++ > 0) return bytes;
      return new Promise<Uint8Array>((resolve) => world.simulation.after(500, () => resolve(bytes)));
    },
  } as unknown as Serializer<string>;
  const producer = world.producer<string, string>({ lingerMs: 0, valueSerializer: slowAtFirst });
  await world.run(async () => {
    const results = await Promise.all(
      ['first', 'second', 'third'].map((value) => producer.send({ topic: 't', value, headers: { own: value } })),
    );
    expect(results.map(({ offset }) => offset)).toEqual([0, 1, 2]);
    await producer.close();
  });
  expect(world.logs[0]).toMatchObject({
    values: ['first', 'second', 'third'],
    headers: [
      ['own=first', 'schema=0'],
      ['own=second', 'schema=1'],
      ['own=third', 'schema=2'],
    ],
  });
});

test('rejects when a serializer refuses the value or returns something else than bytes', async () => {
  const world = new ProducerWorld(52);
  const strict = world.producer<string, Order>({ valueSerializer: json<Order>() });
  const returnsObject = { serialize: (_topic: string, value: unknown) => value } as unknown as Serializer<Order>;
  const loose = world.producer<string, Order>({ valueSerializer: returnsObject });
  const circular: { id: string; self?: unknown } = { id: 'a' };
  circular.self = circular;
  await world.run(async () => {
    await expect(strict.send({ topic: 't', value: circular })).rejects.toThrow('topic t: ');
    await expect(loose.send({ topic: 't', value: { id: 'a' } })).rejects.toThrow(
      'send: value: expected a string, bytes or null, but got { id }',
    );
    await Promise.all([strict.close(), loose.close()]);
  });
  expect(world.logs[0]!.values).toEqual([]);
  expect(() => world.producer({ valueSerializer: JSON as never })).toThrow(
    "valueSerializer: expected a serializer such as json(), but it has no method 'serialize'",
  );
});

test.each([
  ['metadata', undefined],
  ['a serializer', { serialize: async () => null }],
])('writes what a record held at the call, although it waits for %s', async (_, keySerializer) => {
  const world = new ProducerWorld(53);
  const producer = world.producer({ keySerializer });
  const bytes = Buffer.alloc(1);
  await world.run(async () => {
    for (const letter of 'ab') void producer.send({ topic: 't', value: bytes.fill(letter), headers: { own: bytes } });
    await producer.close();
  });
  expect(world.logs[0]).toMatchObject({ values: ['a', 'b'], headers: [['own=a'], ['own=b']] });
});

test.each([
  ['keySerializer', ['"k"', 'v']],
  ['valueSerializer', ['k', '"v"']],
])('with only a %s, the key and the value are %j', async (option, expected) => {
  const world = new ProducerWorld(54);
  let written: string[] = [];
  world.fault = (bytes) => {
    const reader = new RecordReader(bytes);
    reader.nextBatch();
    const { key, value } = reader.nextRecord()!;
    written = [key, value].map((part) => new TextDecoder().decode(part!));
    return undefined;
  };
  await world.run(() => world.producer({ [option]: json() }).send({ topic: 't', key: 'k', value: 'v' }));
  expect(written).toEqual(expected);
});
