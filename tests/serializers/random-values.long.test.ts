/**
 * A value comes back as it was written, or is refused with its place, in all formats and with a rule on one field. For more schemas,
 * set MILLRACE_SEEDS.
 */
import type { Rule, SchemaType } from '@millrace/schema';
import { afterAll, describe, expect, test } from 'vitest';
import { startRegistryUnderTest } from '../compatibility/registry-under-test.js';
import { Draws, marks, type Path, type RandomSchema } from './draws.js';
import { RandomAvro } from './random-avro.js';
import { RandomJsonSchema } from './random-json-schema.js';
import { RandomProtobuf } from './random-protobuf.js';
import { mapped, serdeUnderTest, type SerdeUnderTest } from './serde-under-test.js';
import { seeds as seedRange } from '../settings/seeds.js';

const seeds = seedRange({ short: 40, full: 1_000 });
const VALUES = 6;

const registry = await startRegistryUnderTest();
afterAll(() => registry.stop());

const params = { 'encrypt.kek.name': 'kek', 'encrypt.kms.type': 'local-kms', 'encrypt.kms.key.id': 'kek' };
const encrypt: Rule = { name: 'hide', kind: 'TRANSFORM', mode: 'WRITEREAD', type: 'ENCRYPT', tags: ['PII'], params };
/** It runs only for writing, so what is read shows what the record has. */
const append: Rule = {
  ...{ name: 'append', kind: 'TRANSFORM', mode: 'WRITE', type: 'CEL_FIELD', tags: ['PII'] },
  expr: `typeName == "STRING" && value.startsWith("${marks.tagged}") ; value + "!"`,
};

describe.each<[SchemaType, (seed: number) => RandomSchema]>([
  ['AVRO', (seed) => new RandomAvro(new Draws(seed), true)],
  ['JSON', (seed) => new RandomJsonSchema(new Draws(seed))],
  ['PROTOBUF', (seed) => new RandomProtobuf(new Draws(seed), `p${seed}`)],
])('%s', (schemaType, make) => {
  async function forEachValue(rule: Rule | undefined, check: (serde: SerdeUnderTest, random: RandomSchema, seed: number) => Promise<void>) {
    for (const seed of seeds) {
      const random = make(seed);
      const serde = await serdeUnderTest(registry.url, schemaType, random, rule && { domainRules: [rule] });
      for (let index = 0; index < VALUES; index++) {
        try {
          await check(serde, random, seed * VALUES + index);
          // Such a serializer refuses its schema, and so looks at no value.
          if (rule === encrypt && random.lacksTaggedField === true) continue;
          await refusesWrongValue(serde, random, seed * VALUES + index, rule === encrypt && !random.isEncryptable);
        } catch (error) {
          (error as Error).message += `\nseed ${seed}, value ${index}, ${JSON.stringify(random.options)}: ${random.schema}`;
          throw error;
        }
      }
    }
  }

  test('values come back as they were written', () =>
    forEachValue(undefined, async (serde, random, seed) => {
      const { given, expected } = random.sample(new Draws(seed));
      expect(await serde.read(await serde.write(given))).toEqual(expected);
    }));

  test('a transformation changes the tagged field and no other', async () => {
    let changed = 0;
    await forEachValue(append, async (serde, random, seed) => {
      const { given, expected } = random.sample(new Draws(seed));
      const appended = mapped(expected, (leaf) =>
        typeof leaf === 'string' && leaf.startsWith(marks.tagged) ? (changed++, `${leaf}!`) : leaf,
      );
      expect(await serde.read(await serde.write(given))).toEqual(appended);
      expect(given).toEqual(random.sample(new Draws(seed)).given);
    });
    expect(changed).toBeGreaterThan(0);
  });

  test('a tagged field is encrypted or refused', async () => {
    const outcomes = new Set<string>();
    await forEachValue(encrypt, async (serde, random, seed) => {
      const { given, expected } = random.sample(new Draws(seed));
      const bytes = await serde.write(given).catch((error: unknown) => error as Error);
      if (random.lacksTaggedField === true) return expect(String(bytes)).toContain('rule hide encrypts nothing');
      if (bytes instanceof Error) {
        // Ciphertext is not a value of an enum in JSON Schema.
        expect(bytes.message).toMatch(
          /only strings and bytes can be encrypted|would stay in clear text|expected one of|no schema of anyOf/,
        );
        expect(random.isEncryptable).toBe(false);
        return void outcomes.add('refused');
      }
      expect([bytes.includes(marks.tagged), bytes.includes(marks.inside)]).toEqual([false, false]);
      expect(await serde.read(bytes)).toEqual(expected);
      mapped(expected, (leaf) => Buffer.from(leaf).includes(marks.tagged) && outcomes.add('encrypted'));
    });
    expect(outcomes).toEqual(new Set(['refused', 'encrypted']));
  });
});

async function refusesWrongValue(serde: SerdeUnderTest, random: RandomSchema, seed: number, mayRuleRefuse: boolean): Promise<void> {
  const counting = new Draws(seed);
  random.sample(counting);
  if (counting.places === 0) return;
  const draws = new Draws(seed, new Draws(seed).below(counting.places));
  const error = await serde.write(random.sample(draws).given).then(
    () => expect.fail(`the wrong value at ${pathText(draws.wrongPath!)} was written`),
    (failure: unknown) => failure as Error & { reason: string },
  );
  if (mayRuleRefuse && error.reason === 'RULE') return;
  expect(error.reason, error.message).toBe('VALUE');
  if (draws.wrongPath!.length > 0 && !mayRuleRefuse) expect(error.message).toContain(` at ${pathText(draws.wrongPath!)}`);
}

function pathText(path: Path): string {
  const steps = path.map((step) =>
    typeof step === 'string' && /^[\p{L}_][\p{L}\w]*$/u.test(step) ? `.${step}` : `[${JSON.stringify(step)}]`,
  );
  return `$${steps.join('')}`;
}
