import { gzipSync } from 'node:zlib';
import { nodeClock } from '@millrace/platform';
import { caseCount, firstSeed } from '@millrace/tests/settings/seeds.js';
import { encode } from '@msgpack/msgpack';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Masks } from '../src/masks.js';
import { RecordDecoder } from '../src/record-content.js';

async function seen(rules, value, headers = {}) {
  const masks = new Masks(JSON.stringify(rules.map((rule) => ({ topics: ['t'], ...rule })))).of('t', 'viewer');
  const record = {
    topic: 't',
    key: Buffer.from('k'),
    value: Buffer.from(JSON.stringify(value)),
    headers: Object.entries(headers).map(([key, text]) => ({ key, value: Buffer.from(text) })),
  };
  const decoded = await new RecordDecoder(null, nodeClock()).decode(record, {
    key: 'auto',
    value: 'auto',
    hidesSecrets: false,
    masksOf: () => masks,
  });
  return { key: decoded.key.text, value: JSON.parse(decoded.value.text), headers: decoded.headers.map(([, { text }]) => text) };
}

const MASK = '••••••';
const json = JSON.stringify;
const spellings = {
  same: (name) => name,
  joined: (name) => name.replaceAll('_', ''),
  upper: (name) => name.toUpperCase(),
  camel: (name) => name.replaceAll(/_(.)/g, (_, letter) => letter.toUpperCase()),
  marked: (name) => `\uFEFF${name}`,
  padded: (name) => ` ${name} `,
  invisible: (name) => `${name[0]}\u200B${name.slice(1)}`,
  wide: (name) => name.replaceAll(/[a-z]/g, (letter) => String.fromCharCode(letter.charCodeAt(0) + 0xfee0)),
};
const members = {
  plain: (name, value) => ({ [name]: value }),
  pair: (name, value) => [[name, value]],
  entry: (key, value) => [{ key, value }],
  patch: (name, value) => ({ op: 'replace', path: `/${name}`, value }),
};
const wrappers = {
  list: (value) => [value],
  similar: (value) => ({ users: { shipping: value } }),
  envelope: (value) => ({ payload: value }),
  json,
  marked: (value) => `\uFEFF${json(value)}`,
  cut: (value) => json([value]).slice(0, -1),
  logged: (value) => `cannot process ${json(value)}`,
  base64: (value) => Buffer.from(json(value)).toString('base64'),
  hex: (value) => Buffer.from(json(value)).toString('hex'),
  gzip: (value) => gzipSync(json(value)).toString('base64'),
  messagePack: (value) => Buffer.from(encode(value)).toString('base64'),
  query: (value) => `q=${encodeURIComponent(json(value))}`,
};
const oneOf = (table) => fc.constantFrom(...Object.keys(table));
const level = fc.record({
  spelling: oneOf(spellings),
  member: oneOf(members),
  wrapped: fc.array(oneOf(wrappers), { maxLength: 2 }),
  delimiter: fc.option(fc.constantFrom('_', '.', '__', '-', '/', ':', '$', ' ', '_0_', '[0].'), { freq: 2 }),
});

/** Each name is joined with the one above it, or becomes a member inside wrappers. */
function shaped(names, levels, secret) {
  let [value, flattened] = [secret, ''];
  for (const [index, name] of [...names.entries()].toReversed()) {
    const { spelling, member, wrapped, delimiter } = levels[index];
    flattened = spellings[spelling](name) + flattened;
    if (delimiter !== null && index > 0) flattened = delimiter + flattened;
    else [value, flattened] = [wrapped.reduce((inner, wrapper) => wrappers[wrapper](inner), members[member](flattened, value)), ''];
  }
  return { shop: 'Oslo', body: value };
}

test('what a viewer sees does not depend on a masked value, however it is flattened and wrapped', async () => {
  const paths = fc.constantFrom('email', 'ssn', 'user_id', 'card.number', 'card.pin_code', 'user.home_address.zip');
  await fc.assert(
    fc.asyncProperty(paths, fc.array(level, { minLength: 4, maxLength: 4 }), async (path, levels) => {
      const [one, other] = ['hunter2', 'tr0ub4dor'].map((secret) => shaped(['after', ...path.split('.')], levels, secret));
      for (const rule of [{ fields: [`value.${path}`] }, { show: ['value.shop', 'value.body.id'] }]) {
        const shown = await seen([rule], one);
        expect(shown).toEqual(await seen([rule], other));
        expect(shown.value.shop).toBe('Oslo');
      }
    }),
    { seed: firstSeed(), numRuns: caseCount({ short: 500, full: 20_000 }) },
  );
}, 300_000);

test.each(['Struct{card=Struct{number=1}}', '<card><number>1</number></card>', 'id,card_number\n7,1', "got {'cardNumber': 1}"])(
  'masks the string %j',
  async (body) => {
    expect((await seen([{ fields: ['value.card.number'] }], { body })).value).toEqual({ body: MASK });
  },
);

test('leaves unrelated fields, prose and nearly all random IDs readable', async () => {
  const rules = [{ fields: ['value.pin', 'value.card.number', 'value.email'] }];
  const value = {
    shipping: 1,
    number: 2,
    card: { kind: 'visa' },
    note: '"Send" an invoice',
    channel: 'email',
    at: '2026-01-01T10:00:00Z',
    id: '000000000000000042',
  };
  expect((await seen(rules, value)).value).toEqual(value);
  const ids = fc.sample(fc.noBias(fc.uuid()), { seed: 1, numRuns: 1000 });
  expect((await seen(rules, ids)).value).toEqual(ids);
});

test('masks a name without separators below a name that begins like it', async () => {
  expect((await seen([{ fields: ['value.user_id'] }], { users: { userid: 1 } })).value).toEqual({ users: { userid: MASK } });
});

test('masks headers with a prefix, and those that hold the field', async () => {
  const headers = { 'original.X-Token': 'a', context: '{"user":"a"}', trace: 't' };
  expect((await seen([{ fields: ['headers.x-token', 'headers.context.user'] }], {}, headers)).headers).toEqual([MASK, MASK, 't']);
});

test('shows only the fields that all rules show and none hides', async () => {
  const rules = [
    { show: ['value.order_id', 'value.items', 'value.note', 'headers.trace'], fields: ['value.price'] },
    { show: ['key', 'value.orderId', 'value.items.sku', 'value.items.price', 'headers'] },
  ];
  const value = { orderId: 1, items: [{ sku: 'a', price: 2, size: 3 }], note: 'n', user: { orderId: 2 } };
  expect(await seen(rules, value, { trace: 't', token: 's' })).toEqual({
    key: MASK,
    value: { orderId: 1, items: [{ sku: 'a', price: MASK, size: MASK }], note: MASK, user: MASK },
    headers: ['t', MASK],
  });
});
