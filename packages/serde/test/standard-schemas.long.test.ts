import { describe, expect, test } from 'vitest';
import { defineTopic, jsonDeserializer, jsonSerializer } from '@millrace/serde';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { FakeRegistry } from './fake-registry.js';
import { libraries, RandomStandardSchema } from './random-standard-schema.js';

describe.each(libraries)('%s', (library) => {
  test.each(seeds({ short: 60, full: 2000 }))('a record holds what its schema keeps, seed %i', async (seed) => {
    const random = new RandomStandardSchema(library, seed);
    const schema = random.build();
    const fake = new FakeRegistry();
    const registry = fake.client();
    const serializer = jsonSerializer({ registry, schema, allowInput: true });
    const ways = [
      { prefixLength: 5, topic: defineTopic('t', { value: { serializer, deserializer: jsonDeserializer({ registry, schema }) } }) },
      { prefixLength: 0, topic: defineTopic('t', { value: schema, allowInput: true }) },
    ];
    for (let count = 0; count < 6; count++) {
      const { given, written, read } = random.sample();
      const before = structuredClone(given);
      for (const { prefixLength, topic } of ways) {
        const record = await topic.encode({ value: given });
        const text = Buffer.from(record.value).subarray(prefixLength).toString();
        expect(text).not.toContain('SECRET');
        expect(JSON.parse(text)).toEqual(written);
        expect((await topic.decode(record)).value).toEqual(read);
        expect(given).toEqual(before);
      }
    }
    await jsonSerializer({ registry: fake.client(), schema: random.build() }).prepare('t');
    expect(fake.stored).toHaveLength(1);
  });
});
