import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { defineTopic, json, jsonDeserializer, jsonSerializer } from '@millrace/serde';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { FakeRegistry } from './fake-registry.js';
import { libraries, RandomStandardSchema } from './random-standard-schema.js';

const cases = libraries.flatMap((library) => ([undefined, 'input', 'output'] as const).map((writes) => ({ library, writes })));

describe.each(cases)('$library with writes: $writes', ({ library, writes }) => {
  test.each(seeds({ short: 60, full: 2000 }))('a record holds what its schema keeps, seed %i', async (seed) => {
    const random = new RandomStandardSchema(library, seed);
    const schema = random.build();
    const fake = new FakeRegistry();
    const registry = fake.client();
    // The serializer and the deserializer check each record against the registered JSON Schema.
    const serializer = jsonSerializer({ registry, schema, writes, onWarning() {} });
    const ways = [
      { prefixLength: 5, topic: defineTopic('t', { value: { serializer, deserializer: jsonDeserializer({ registry, schema }) } }) },
      { prefixLength: 0, topic: defineTopic('t', { value: schema, writes }) },
    ];
    for (let count = 0; count < 6; count++) {
      const { given, written, input, read } = random.sample();
      const before = structuredClone(given);
      // A declared side is the same for each field of each record.
      const expected = writes === 'input' ? input : read;
      for (const { prefixLength, topic } of ways) {
        if (writes !== 'input' && !isDeepStrictEqual(written, read)) {
          await expect(topic.encode({ value: given })).rejects.toThrow(/back at \$.*set writes: .*'input'/);
          continue;
        }
        const record = await topic.encode({ value: given });
        const text = Buffer.from(record.value).subarray(prefixLength).toString();
        expect(text).not.toContain('SECRET');
        expect(JSON.parse(text)).toEqual(expected);
        expect((await topic.decode(record)).value).toEqual(read);
        expect(given).toEqual(before);
      }
    }
    await jsonSerializer({ registry: fake.client(), schema: random.build(), writes }).prepare('t');
    expect(fake.stored).toHaveLength(1);
  });
});

describe.each(cases.filter(({ writes }) => writes !== undefined))('$library with writes: $writes', ({ library, writes }) => {
  test.each(seeds({ short: 30, full: 2000 }))('the bytes of a key depend only on its content, seed %i', async (seed) => {
    const random = new RandomStandardSchema(library, seed);
    const schema = random.build();
    const options = { registry: new FakeRegistry().client(), schema, part: 'key', onWarning() {} } as const;
    const registered = { serializer: jsonSerializer({ ...options, writes }), deserializer: jsonDeserializer(options) };
    const topics = [defineTopic('t', { key: registered, value: json() }), defineTopic('t', { key: schema, value: json(), writes })];
    for (let count = 0; count < 4; count++) {
      const { given, written, input, read } = random.sample();
      for (const topic of topics) {
        const encoded = (key) => topic.encode({ key, value: null });
        if (writes === 'output' && !isDeepStrictEqual(written, read)) {
          await expect(encoded(given)).rejects.toThrow(/set writes: .*'input'/);
          continue;
        }
        const record = await encoded(given);
        expect((await topic.decode(record)).key).toEqual(read);
        // `input` has the defaults, and lacks the members that the schema strips.
        for (const equal of [given, input]) expect((await encoded(random.shuffled(equal))).key).toEqual(record.key);
      }
    }
  });
});
