import avsc from 'avsc';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import * as serde from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

const CARD = '4111111111111111';
const params = { 'encrypt.kek.name': 'k', 'encrypt.kms.type': 'local-kms', 'encrypt.kms.key.id': 'main' };
const hide = { name: 'hide', kind: 'TRANSFORM', mode: 'WRITEREAD', type: 'ENCRYPT', tags: ['PCI'], params };
const ruleSet = { domainRules: [hide] };
const tagsIf = (isTagged) => (isTagged ? { 'confluent:tags': ['PCI'] } : {});
const record = (name, ...fields) => ({ type: 'record', name, fields });
const closed = (properties) => ({ type: 'object', properties, additionalProperties: false });

/** Each schema has a list of payments that contain themselves. `field` is the name of the card number, and `type` that of a payment. */
const schemas = {
  avro: (isTagged, field = 'card', type = 'Payment') => {
    const payment = record(
      type,
      { name: field, type: 'string', ...tagsIf(isTagged) },
      { name: 'next', type: ['null', type], default: null },
    );
    return JSON.stringify(record('Order', { name: 'payments', type: { type: 'array', items: payment } }));
  },
  json: (isTagged, field = 'card', type = 'Payment') => {
    const payment = { $ref: `#/definitions/${type}` };
    const definitions = { [type]: closed({ [field]: { type: 'string', ...tagsIf(isTagged) }, next: payment }) };
    return JSON.stringify({ ...closed({ payments: { type: 'array', items: payment } }), definitions });
  },
  protobuf: (isTagged, field = 'card', type = 'Payment') =>
    `syntax = "proto3"; import "confluent/meta.proto"; message Order { repeated ${type} payments = 1; }
     message ${type} { string ${field} = ${field === 'card' ? 1 : 3} ${isTagged ? '[(confluent.field_meta).tags = "PCI"]' : ''}; ${type} next = 2; }`,
};

const serializers = { avro: serde.avroSerializer, json: serde.jsonSerializer, protobuf: serde.protobufSerializer };

function subjectOf(format, ...versions) {
  const fake = new FakeRegistry();
  for (const version of versions) fake.register('t-value', { schemaType: format.toUpperCase(), ...version });
  const write = async (options, value = { payments: [{ card: CARD }] }) => {
    const registry = fake.client();
    const rules = { executors: serde.fieldEncryption({ registry: registry.deks, kms: [serde.localKms({ secret: 'only-for-tests' })] }) };
    const bytes = await serializers[format]({ registry, rules, ...options }).serialize('t', value);
    return Buffer.from(bytes).includes(CARD) ? 'clear' : 'hidden';
  };
  return { fake, write };
}

const refusal = {
  message: expect.stringMatching(/would write field \S*card in clear text, but version \d of subject t-value/),
  isBadRecord: false,
};

describe.each(['avro', 'json', 'protobuf'])('%s', (format) => {
  const schemaOf = schemas[format];
  const encrypting = { schema: schemaOf(true), ruleSet };

  test.each([
    ['lacks the tag', { schema: schemaOf(false) }],
    ['lacks the tag, and has renamed the type', { schema: schemaOf(false, 'card', 'Charge') }],
    ['has rules without the encryption', { schema: schemaOf(true), ruleSet: { domainRules: [] } }],
    ['disables the rule', { schema: schemaOf(true), ruleSet: { domainRules: [{ ...hide, disabled: true }] } }],
  ])('registers and writes nothing if the schema %s', async (_name, options) => {
    const { fake, write } = subjectOf(format, encrypting);
    await expect(write(options)).rejects.toMatchObject(refusal);
    expect([fake.stored.length, await write({ useLatestVersion: true }), await write(encrypting)]).toEqual([1, 'hidden', 'hidden']);
  });

  test.each([{ schema: schemaOf(true) }, { schema: schemaOf(true), autoRegister: false }, { useSchemaId: 1 }])(
    'does not write with a version from before the rule (%#)',
    async (options) => {
      await expect(subjectOf(format, { schema: schemaOf(true) }, encrypting).write(options)).rejects.toMatchObject(refusal);
    },
  );

  test('writes with a version that lacks the encrypted field', async () => {
    const older = { schema: schemaOf(false, 'note') };
    expect(await subjectOf(format, older, encrypting).write(older, { payments: [{ note: CARD }] })).toBe('clear');
  });

  test('rejects its own rule if that matches no field, and accepts a tag of the metadata', async () => {
    const { fake, write } = subjectOf(format);
    await expect(write({ schema: schemaOf(false), ruleSet })).rejects.toThrow('rule hide encrypts nothing');
    expect(fake.stored).toEqual([]);
    expect(await write({ schema: schemaOf(false), ruleSet, metadata: { tags: { '**.card': ['PCI'] } } })).toBe('hidden');
  });

  test("accepts the subject's rule that matches no field", async () => {
    const plain = { schema: schemaOf(false) };
    expect(await subjectOf(format, { ...plain, ruleSet }).write(plain)).toBe('clear');
  });

  test('keeps a field encrypted that the latest version lacks', async () => {
    const { fake, write } = subjectOf(format, encrypting, { schema: schemaOf(false, 'note'), ruleSet });
    await expect(write({ schema: schemaOf(false) })).rejects.toMatchObject(refusal);
    expect([fake.stored.length, await write(encrypting)]).toEqual([2, 'hidden']);
  });

  test.each([{ schema: schemaOf(false) }, { useLatestVersion: true }, { ...encrypting, useLatestVersion: true }, { useSchemaId: 2 }])(
    'does not write with a later version that has lost the tag (%#)',
    async (options) => {
      await expect(subjectOf(format, encrypting, { schema: schemaOf(false), ruleSet }).write(options)).rejects.toMatchObject(refusal);
    },
  );

  test('finds the encryption behind many versions', async () => {
    const later = Array.from({ length: 25 }, (_, index) => ({ schema: schemaOf(false), metadata: { properties: { n: `${index}` } } }));
    await expect(
      subjectOf(format, ...later.slice(0, 10), encrypting, ...later.slice(10)).write({ useLatestVersion: true }),
    ).rejects.toThrow(/has it: 11$/);
  });

  test('does not write with a version from the registry that lacks its own encryption', async () => {
    const own = { ...encrypting, useLatestVersion: true };
    const message = /card in clear text, but the serializer's ruleSet encrypts it/;
    await expect(subjectOf(format, { schema: schemaOf(false) }).write(own)).rejects.toThrow(message);
    await expect(subjectOf(format, { schema: schemaOf(true) }).write({ ruleSet, useSchemaId: 1 })).rejects.toThrow(message);
    expect(await subjectOf(format, encrypting).write(own)).toBe('hidden');
  });

  test('does not write clear text if the latest version encrypts the whole value', async () => {
    const whole = { schema: schemaOf(false), ruleSet: { encodingRules: [{ ...hide, type: 'ENCRYPT_PAYLOAD', tags: [] }] } };
    await expect(subjectOf(format, { schema: whole.schema }, whole).write({ useSchemaId: 1 })).rejects.toThrow('the value in clear text');
    expect(await subjectOf(format, encrypting).write(whole)).toBe('hidden');
  });
});

test.each([
  ['json', 'an open object', { type: 'object' }],
  ['json', 'a zod schema', z.object({ payments: z.array(z.object({ card: z.string() })) })],
  ['avro', 'an avsc type of another file', avsc.Type.forSchema({ ...JSON.parse(schemas.avro(true)), doc: 'An order' })],
  ['avro', 'a renamed field', schemas.avro(false).replace('"name":"card"', '"name":"old_card","aliases":["card"]')],
  ['protobuf', 'a renamed field', schemas.protobuf(false).replace('card', 'old_card')],
])('%s: rejects %s', async (format, _name, schema) => {
  const { fake, write } = subjectOf(format, { schema: schemas[format](true), ruleSet });
  const value = { payments: [{ card: CARD, next: null }] };
  await expect(write({ schema }, format === 'avro' ? value : undefined)).rejects.toMatchObject(refusal);
  expect(fake.stored).toHaveLength(1);
});
