import { type Duration, DurationSchema } from '@bufbuild/protobuf/wkt';
import { describe, expect, expectTypeOf, test } from 'vitest';
import {
  avroDeserializer,
  avroSerializer,
  defineTopic,
  json,
  jsonDeserializer,
  jsonSerializer,
  protobufDeserializer,
  protobufSerializer,
  text,
  type RecordOf,
  type Serde,
} from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

const place = { type: 'record', name: 'Place', fields: [{ name: 'shop', type: 'int' }] } as const;
const order = {
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'string' },
    { name: 'placed', type: { type: 'long', logicalType: 'timestamp-millis' } },
  ],
} as const;

function ordersOf(fake: FakeRegistry, idIn: 'prefix' | 'header' = 'prefix') {
  const registry = fake.client();
  return defineTopic('orders', {
    key: {
      serializer: avroSerializer({ registry, schema: place, part: 'key', idIn }),
      deserializer: avroDeserializer({ registry, schema: place, part: 'key' }),
    },
    value: { serializer: avroSerializer({ registry, schema: order, idIn }), deserializer: avroDeserializer({ registry, schema: order }) },
  });
}

const sent = { key: { shop: 4 }, value: { id: 'a7', placed: new Date(1_700_000_000_000) } };

describe('a topic', () => {
  test('writes and reads keys and values by their schemas', async () => {
    const fake = new FakeRegistry();
    const orders = ordersOf(fake);
    const encoded = await orders.encode({ ...sent, headers: [['trace', 't1']], partition: 2, timestamp: 5 });
    expect(encoded).toMatchObject({ topic: 'orders', headers: [['trace', 't1']], partition: 2, timestamp: 5 });
    expect(fake.stored.map(({ subject }) => subject).toSorted()).toEqual(['orders-key', 'orders-value']);
    const read = { topic: 'orders', key: encoded.key, value: encoded.value, offset: 9 };
    expect(await orders.decode(read)).toEqual({ ...sent, record: read });
  });

  test('reads its records in retry and dead-letter topics', async () => {
    const orders = ordersOf(new FakeRegistry());
    const encoded = await orders.encode(sent);
    const from = (origin: string) => ({
      ...encoded,
      topic: 'dead',
      headers: [{ key: '__consumer.errors.topic', value: Buffer.from(origin) }],
    });
    expect(await orders.decode(from('orders'))).toMatchObject(sent);
    await expect(orders.decode(from('bills'))).rejects.toThrow('topic orders cannot decode a record of topic dead');
  });

  test('rejects an object that wraps records, instead of reading it as a tombstone', async () => {
    const orders = ordersOf(new FakeRegistry());
    const message = await orders.encode(sent);
    for (const wrapper of [{ topic: 'orders', message }, { batch: { messages: [message] } }, { messages: [message] }, [message]])
      await expect(orders.decode(wrapper as never)).rejects.toThrow('topic orders: decode() expected one record');
    expect(await orders.decode({ ...message, message })).toMatchObject(sent);
    expect(await orders.decode({ topic: 'orders' } as never)).toMatchObject({ key: null, value: null });
  });

  test('keeps null keys and values', async () => {
    const orders = ordersOf(new FakeRegistry());
    const encoded = await orders.encode({ key: null, value: null });
    expect(encoded).toEqual({ topic: 'orders', key: null, value: null, headers: [] });
    expect(await orders.decode(encoded)).toMatchObject({ key: null, value: null });
  });

  test('takes headers in every form that send takes', async () => {
    const notes = defineTopic('notes', { value: text() });
    const web = Buffer.from('web');
    for (const headers of [
      { source: web },
      { source: [web] },
      new Map([['source', web]]),
      [{ key: 'source', value: web }],
      [['source', web]] as const,
    ])
      expect((await notes.encode({ value: 'a', headers })).headers).toEqual([['source', web]]);
    for (const headers of ['source', ['source', 'web'], null])
      await expect(notes.encode({ value: 'a', headers: headers as never })).rejects.toThrow(
        'topic notes: headers: expected { name: value }',
      );
  });

  test('adds schema IDs to a copy of the headers', async () => {
    const orders = ordersOf(new FakeRegistry(), 'header');
    const headers: [string, string][] = [['trace', 't1']];
    const encoded = await orders.encode({ ...sent, headers });
    expect(encoded.headers.map(([name]) => name).toSorted()).toEqual(['__key_schema_id', '__value_schema_id', 'trace']);
    expect(headers).toHaveLength(1);
    expect(await orders.decode(encoded)).toMatchObject(sent);
  });

  test('refuses records of other topics, values that do not fit and keys that are not text', async () => {
    const registry = new FakeRegistry().client();
    const orders = defineTopic('orders', {
      key: text(),
      value: { serializer: avroSerializer({ registry, schema: order }), deserializer: avroDeserializer({ registry, schema: order }) },
    });
    await expect(orders.decode({ topic: 'other', key: null, value: null })).rejects.toThrow(
      'topic orders cannot decode a record of topic other. To decode it anyway, pass only its key, value and headers',
    );
    await expect(orders.encode({ key: 'k', value: { id: 7, placed: new Date() } as never })).rejects.toThrow(
      'value of topic orders: expected string, got 7 at $.id',
    );
    await expect(orders.decode({ key: Uint8Array.of(0xff), value: null })).rejects.toThrow('key of topic orders: cannot read 1 bytes');
    expect((await orders.decode(await orders.encode({ key: 'ключ', value: null }))).key).toBe('ключ');
  });
});

describe('a topic without a registry', () => {
  interface Order {
    id: string;
  }
  const orders = defineTopic('orders', { value: json<Order>() });

  test('has text keys and JSON values', async () => {
    const encoded = await orders.encode({ key: 'a', value: { id: 'a7' } });
    expect([String(encoded.key), String(encoded.value)]).toEqual(['a', '{"id":"a7"}']);
    expect(await orders.decode(encoded)).toMatchObject({ key: 'a', value: { id: 'a7' } });
    expect(await orders.encode({ value: null })).toMatchObject({ key: null, value: null });
    expectTypeOf<RecordOf<typeof orders>>().toEqualTypeOf<{ readonly key: string | null; readonly value: Order | null }>();
  });

  test('names the part that cannot be written or read', async () => {
    await expect(orders.encode({ key: 'a', value: undefined as never })).rejects.toThrow(
      'value of topic orders: expected a value, got undefined',
    );
    await expect(orders.decode({ key: null, value: Buffer.from('{') })).rejects.toMatchObject({ part: 'value', reason: 'DATA' });
  });
});

describe('the definition of a topic', () => {
  const registry = new FakeRegistry().client();
  const serializer = avroSerializer({ registry, schema: order });
  const deserializer = avroDeserializer({ registry, schema: order });
  const expected = 'expected json(), text(), bytes() or { serializer, deserializer }, got';
  test.each<[string, unknown, string]>([
    ['nothing', undefined, "defineTopic('x'): expected an object of options such as { value: json() }, got undefined"],
    ['no value', {}, `defineTopic('x'): value: ${expected} undefined`],
    ['a misspelt value', { valeu: json() }, "defineTopic('x'): unknown option 'valeu'. Did you mean 'value'?"],
    ['a serializer alone', { value: serializer }, `defineTopic('x'): value: ${expected} a RegistrySerializer`],
    ['a function that was not called', { key: text, value: json() }, `defineTopic('x'): key: ${expected} a function`],
    [
      'a serializer and a deserializer in the wrong order',
      { value: { serializer: deserializer, deserializer: serializer } },
      "defineTopic('x'): value.serializer: expected a serializer such as avroSerializer({ … }), got a RegistryDeserializer",
    ],
    [
      'two serializers',
      { value: { serializer, deserializer: serializer } },
      "defineTopic('x'): value.deserializer: expected a deserializer such as avroDeserializer({ … }), got a RegistrySerializer",
    ],
    [
      'a serializer of values for its keys',
      { key: { serializer, deserializer }, value: json() },
      "defineTopic('x'): key: the serializer would use the subject of the values. Create it with part: 'key'",
    ],
  ])('is refused with %s', (_case, serdes, message) => {
    expect(() => defineTopic('x', serdes as { value: Serde<unknown> })).toThrow(message);
  });

  test('needs a name', () => {
    expect(() => defineTopic({ value: json() } as never, undefined as never)).toThrow(
      'defineTopic(): expected the name of a topic, got { value }',
    );
  });
});

describe('the types of a topic', () => {
  test('follow from its schemas', async () => {
    const orders = ordersOf(new FakeRegistry());
    expectTypeOf<RecordOf<typeof orders>>().toEqualTypeOf<{
      readonly key: { shop: number } | null;
      readonly value: { id: string; placed: Date } | null;
    }>();
    expectTypeOf(orders.decode<{ key: null; value: null; offset: number }>)
      .returns.resolves.toHaveProperty('record')
      .toEqualTypeOf<{ key: null; value: null; offset: number }>();
    // @ts-expect-error the ID is a string
    await expect(orders.encode({ key: { shop: 1 }, value: { id: 1, placed: new Date() } })).rejects.toThrow('expected string, got 1');
    // @ts-expect-error the key is a record, not a string
    await expect(orders.encode({ key: 'k', value: sent.value })).rejects.toThrow('key of topic orders');
  });

  test('follow from a JSON Schema', async () => {
    const registry = new FakeRegistry().client();
    const schema = {
      type: 'object',
      properties: { text: { type: 'string' }, stars: { type: 'integer' } },
      required: ['text'],
      additionalProperties: false,
    } as const;
    const notes = defineTopic('notes', {
      value: { serializer: jsonSerializer({ registry, schema }), deserializer: jsonDeserializer({ registry, schema }) },
    });
    const { value } = await notes.decode(await notes.encode({ value: { text: 'hi' } }));
    expectTypeOf(value).toEqualTypeOf<{ text: string; stars?: number } | null>();
    expect(value).toEqual({ text: 'hi' });
    // @ts-expect-error the text is required
    await expect(notes.encode({ value: { stars: 1 } })).rejects.toThrow('value of topic notes');
  });

  test('are plain objects or messages when Protobuf is written, and complete messages when it is read', async () => {
    const options = { registry: new FakeRegistry().client(), messages: [DurationSchema] };
    const waits = defineTopic('waits', { value: { serializer: protobufSerializer(options), deserializer: protobufDeserializer(options) } });
    const { value } = await waits.decode(await waits.encode({ value: { nanos: 5 } }));
    expectTypeOf(value).toEqualTypeOf<Duration | null>();
    expectTypeOf<RecordOf<typeof waits>['value']>().toEqualTypeOf<Duration | null>();
    expect(value).toEqual({ $typeName: 'google.protobuf.Duration', seconds: 0n, nanos: 5 });
    // @ts-expect-error the nanoseconds are a number
    await expect(waits.encode({ value: { nanos: 'five' } })).rejects.toThrow('value of topic waits');
  });

  test('are unknown for a schema without `as const`', async () => {
    const registry = new FakeRegistry().client();
    const schema = { type: 'record', name: 'Note', fields: [{ name: 'text', type: 'string' }] };
    const notes = defineTopic('notes', {
      value: { serializer: avroSerializer({ registry, schema }), deserializer: avroDeserializer({ registry, schema }) },
    });
    expectTypeOf<RecordOf<typeof notes>['value']>().toEqualTypeOf<unknown>();
    expect(await notes.decode(await notes.encode({ value: { text: 'hi' } }))).toMatchObject({ value: { text: 'hi' } });
    const json = { type: 'object', properties: { text: { type: 'string' } }, required: ['text'] };
    const write = jsonSerializer({ registry, schema: json });
    expect(await write.serialize('json', { text: 'hi' })).toBeInstanceOf(Uint8Array);
  });

  test('may be interfaces, as `millrace schema types` generates them', () => {
    interface Order {
      id: string;
      placed: Date;
    }
    interface Note {
      text: string;
    }
    const registry = new FakeRegistry().client();
    const orders = defineTopic('orders', {
      key: text(),
      value: {
        serializer: avroSerializer<Order>({ registry, useLatestVersion: true }),
        deserializer: avroDeserializer<Order>({ registry }),
      },
    });
    expectTypeOf<RecordOf<typeof orders>>().toEqualTypeOf<{ readonly key: string | null; readonly value: Order | null }>();
    defineTopic('notes', {
      key: text(),
      value: {
        serializer: jsonSerializer<Note>({ registry, useLatestVersion: true }),
        // @ts-expect-error the serializer and the deserializer must have the same type
        deserializer: jsonDeserializer<Order>({ registry }),
      },
    });
  });
});

test('encodes a result of decode with the received headers, except for schema IDs', async () => {
  const source = defineTopic('a', { value: text() });
  const target = defineTopic('b', { value: text() });
  const tenant = new TextEncoder().encode('north');
  const headers = { tenant, __value_schema_id: new Uint8Array(17) };
  const decoded = await source.decode({ key: null, value: new TextEncoder().encode('lamp'), headers });
  expect(await target.encode(decoded)).toMatchObject({ topic: 'b', headers: [['tenant', tenant]] });
  expect((await target.encode({ ...decoded, headers: [] })).headers).toEqual([]);
  await expect(target.encode({ value: 'lamp', header: {} } as never)).rejects.toThrow("topic b: 'header' is not part of a record");
});
