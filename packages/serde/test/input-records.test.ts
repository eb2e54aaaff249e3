/** Records that hold the input of a Standard Schema. */
import { jsonSerializer } from '@millrace/serde';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { FakeRegistry } from './fake-registry.js';

const dated = z.object({ at: z.string().transform((text) => new Date(text)) });
const daily = z.object({ at: z.iso.date().transform((text) => new Date(text)) });

/** The first write waits for the registry, and so takes another path than the second. */
async function writeTwice(schema, value, options) {
  const warnings = [];
  const onWarning = (message) => warnings.push(message);
  const serializer = jsonSerializer({ registry: new FakeRegistry().client(), schema, onWarning, ...options });
  const bytes = await serializer.serialize('t', value);
  expect(await serializer.serialize('t', value)).toEqual(bytes);
  return { record: JSON.parse(String(bytes.subarray(5))), warnings };
}

class Account {
  readonly #row = { at: '2026-01-31', token: 'hidden' };
  get at(): string {
    return this.#row.at;
  }
  toJSON(): object {
    return this.#row;
  }
}

describe("with writes: 'input'", () => {
  const writes = 'input';

  test.each([
    [daily, new Account(), { at: '2026-01-31' }],
    [z.object({ all: daily.array() }), { all: [new Account()] }, { all: [{ at: '2026-01-31' }] }],
  ])('a value with only private fields loses the members that the schema strips (%#)', async (schema, value, expected) => {
    expect((await writeTwice(schema, value, { writes })).record).toEqual(expected);
  });

  test.each([
    ['2026-07-01T10:00:00', 1],
    ['2026-07-01 10:00', 1],
    ['07-01-2026', 1],
    ['2026-07-01', 0],
    ['2026-07-01T10:00:00Z', 0],
    ['2026-07-01T10:00:00.123456-02:00', 0],
    ['Wed, 01 Jul 2026 10:00:00 GMT', 0],
  ])('%s is written as given, with %i warnings of time zones', async (at, count) => {
    const { record, warnings } = await writeTwice(dated.array(), [{ at }], { writes });
    expect(record).toEqual([{ at }]);
    expect(warnings.filter((text) => /\$\[0\]\.at.*time zone/.test(text))).toHaveLength(count);
  });
});

test('an object that the schema passes on keeps all its members', async () => {
  const { record } = await writeTwice(
    daily.extend({ any: z.any() }),
    { at: '2026-01-01', any: new Account().toJSON(), other: 1 },
    { writes: 'input' },
  );
  expect(record).toEqual({ at: '2026-01-01', any: new Account().toJSON() });
});
