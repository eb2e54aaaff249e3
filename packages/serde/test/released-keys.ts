/** Programs that write keys. `released/keys.json` has the result of `writtenKeys` with the package of Millrace 0.9. */
import { z } from 'zod';
import { FakeRegistry } from './fake-registry.js';

const lower = z.string().transform((text) => text.toLowerCase());
const stock = z.object({ shop: z.string(), id: z.int() });

class Account {
  readonly #row = { id: 7, token: 'x' };
  get id(): number {
    return this.#row.id;
  }
  toJSON(): object {
    return { token: this.#row.token, id: this.#row.id };
  }
}

/** `stored` is the key that the program passes once it follows the recipe, for a topic with a registry and without one. */
export const standardKeys = {
  'an object': { schema: stock, key: { shop: 'a', id: 1 } },
  'an object in another order than its schema': { schema: stock, key: { id: 1, shop: 'a' } },
  'an array': { schema: z.tuple([z.string(), z.int()]), key: ['a', 1] },
  'a default': {
    schema: stock.extend({ at: z.string().default('Oslo') }),
    key: { id: 1, shop: 'a' },
    stored: { shop: 'a', id: 1, at: 'Oslo' },
  },
  'a stripped member': { schema: stock, key: { password: 'x', id: 1, shop: 'a' }, stored: { shop: 'a', id: 1 } },
  'a changed string': { schema: z.string().toLowerCase(), key: 'Ann', stored: 'ann' },
  'a transformed string': { schema: lower, key: 'Ann', stored: 'Ann', storedPlain: 'ann' },
  'a conversion': { schema: z.object({ price: z.number().transform((euros) => euros * 100) }), key: { price: 2 } },
  'an instance with private fields': {
    schema: z.object({ id: z.int().transform(String) }),
    key: new Account(),
    writes: 'input',
    stored: { id: 7, token: 'x' },
  },
};

/** Programs that need no change. */
export const keptKeys = {
  'a string': { schema: z.email(), key: 'ann@example.com' },
  'a number': { schema: z.int(), key: 7 },
  'a default inside of a union': {
    schema: stock.extend({ at: z.email().default('a@example.com').nullable() }),
    key: { shop: 'a', id: 1 },
    writes: 'output',
  },
  'the sorted output': { schema: stock.extend({ name: lower }), key: { shop: 'a', name: 'Ann', id: 1 }, writes: 'output' },
  'the sorted input': { schema: stock.extend({ name: lower }), key: { shop: 'a', name: 'Ann', id: 1 }, writes: 'input' },
};

export const avroKey = { type: 'record', name: 'Key', fields: [{ name: 'id', type: 'long' }] };
export const jsonKey = { type: 'object', properties: { shop: { type: 'string' }, id: { type: 'integer' } } };
export const PROTO_KEY = 'syntax = "proto3"; message Key { int32 id = 1; } message Row { string name = 1; }';

export const hex = (bytes): string => Buffer.from(bytes).toString('hex');

export async function writtenKeys(serde): Promise<object> {
  const registered = async (create, options, key) => {
    const fake = new FakeRegistry();
    fake.register('other-value', { schema: '"int"' });
    const bytes = await create({
      registry: new serde.SchemaRegistryClient({ urls: 'http://registry', fetch: fake.fetch }),
      part: 'key',
      onWarning() {},
      ...options,
    }).serialize('t', key);
    return { versions: fake.stored, registered: hex(bytes) };
  };
  const written = {
    avro: await registered(serde.avroSerializer, { schema: avroKey }, { id: 7 }),
    json: await registered(serde.jsonSerializer, { schema: jsonKey }, { shop: 'a', id: 7 }),
    protobuf: await registered(serde.protobufSerializer, { schema: PROTO_KEY }, { id: 7 }),
  };
  for (const [name, { schema, key, writes }] of Object.entries({ ...standardKeys, ...keptKeys })) {
    const record = await serde.defineTopic('t', { key: schema, value: serde.json(), writes }).encode({ key, value: null });
    written[name] = { ...(await registered(serde.jsonSerializer, { schema, writes }, key)), plain: hex(record.key) };
  }
  return written;
}
