import { afterAll, beforeAll, expect, test } from 'vitest';
import { type DeadLetterList, decoders, HIDDEN } from '../src/api.js';
import { startConsole } from '../src/index.js';
import { Masks } from '../src/masks.js';
import { deadLetter } from './queue-states.js';
import { type Fixture, startFixture } from './record-fixture.js';

const masks = JSON.stringify([
  { topics: ['shop.*'], fields: ['value.card.pin_code', 'key.email', 'headers.x-token'], roles: ['editor'] },
  { topics: ['notes'], fields: ['value'] },
]);
const values = [
  '{"shop":"Oslo","card":{"pin_code":"hunter2","kind":"visa"}}',
  '{"payload":{"after":{"card":[{"PinCode":{"first":"hunter2"}}]}}}',
  '{"card.pin_code":"hunter2","card_pin_code":"hunter2"}',
  '{"card":{"pin\\u005fcode":"hunter2","pin_code":"hunter2"}}',
  JSON.stringify({ body: '{"card":{"pin_code":"hunter2"}}' }),
  '{"card":{"pin_code":"hunter2"',
  'pin_code=hunter2',
  Buffer.from('\x81\xa4card\x81\xa8pin_code\xa7hunter2', 'latin1'),
  Buffer.from('\0\0\0\0\x63hunter2'),
];
/** As text, as hexadecimal digits, and as base64 at each alignment. */
const secret = /hunter|68756e746572|aHVudGVy|h1bnRlc|odW50ZX/;

let fixture: Fixture;
let count: number;

beforeAll(async () => {
  fixture = await startFixture({ users: 'vera: pw, viewer\nedith: pw, editor\nada: pw, admin', masks });
  const card = { type: 'record', name: 'Card', fields: [{ name: 'pin_code', type: 'string' }] };
  const other = { type: 'record', name: 'Cash', fields: [] };
  const avro = await fixture.register('a', 'AVRO', { type: 'record', name: 'Order', fields: [{ name: 'card', type: [card, other] }] });
  const proto = await fixture.register('p', 'PROTOBUF', 'syntax = "proto3"; message O { C card = 1; } message C { string pin_code = 1; }');
  const all = [
    ...values,
    Buffer.from(`\0\0\0\0${String.fromCharCode(avro)}\0\x0ehunter2`),
    Buffer.from(`\0\0\0\0${String.fromCharCode(proto)}\0\n\x09\n\x07hunter2`),
  ];
  count = all.length;
  const records = all.map((value) => ({ key: '{"email":"hunter2"}', value, headers: { 'X-Token': 'hunter2', trace: 't' } }));
  await fixture.producer.sendBatch(await fixture.create('shop.orders'), records);
  await fixture.producer.send({ topic: await fixture.create('notes'), key: 'k', value: '{"a":"hunter2"}' });
});
afterAll(() => fixture.stop());

const read = async (user: string, path: string): Promise<string> => (await fixture.request(path, { user })).text();

test('masks the fields, and shows the rest', async () => {
  const { rows } = await fixture.search('shop.orders', {}, 'edith');
  expect(rows[0]).toMatchObject({
    key: { text: '{"email":"••••••"}' },
    value: { text: '{"shop":"Oslo","card":{"pin_code":"••••••","kind":"visa"}}', isMasked: true },
    headers: [
      ['X-Token', { text: '••••••' }],
      ['trace', { text: 't' }],
    ],
  });
  expect(rows.slice(-2).map(({ value }) => value.text)).toEqual([
    '{"card":{"Card":{"pin_code":"••••••"}}}',
    '{"card":{"pinCode":"••••••"}}',
  ]);
  expect((await fixture.search('notes', {}, 'vera')).rows[0]).toMatchObject({ key: { text: 'k' }, value: { text: '••••••' } });
  expect(await read('edith', 'notes/export')).toMatch(secret);
  expect((await read('ada', 'shop.orders/export')).split('\n').filter((line) => secret.test(line))).toHaveLength(count);
});

test.each(decoders)('no list, export or record has a masked value with the decoder %s', async (decoder) => {
  const query = `?keyAs=${decoder}&valueAs=${decoder}`;
  for (const path of ['records', 'export', 'records/0/0', 'records/0/7']) {
    const shown = await read('vera', `shop.orders/${path}${query}`);
    expect(shown).toContain('••••••');
    expect(shown).not.toMatch(secret);
  }
});

test.each([
  { text: 'hunter' },
  { key: 'hunter' },
  { header: 'hunter' },
  { expression: 'value.card.pin_code.startsWith("h") || key.email == "hunter2" || headers["X-Token"].size() == 7' },
  { expression: 'value.card.pinCode == "hunter2"' },
  { expression: `offset == 0 && size == ${values[0]!.length}` },
])('the search %j finds nothing for a masked role', async (query) => {
  expect((await fixture.search('shop.orders', query, 'ada')).rows.length).toBeGreaterThan(0);
  const found = await fixture.search('shop.orders', query, 'edith');
  expect([found.rows, found.end]).toEqual([[], { isAtLimit: false, isExact: true }]);
  expect(JSON.stringify(found)).not.toMatch(secret);
});

test('masks new records in a live list', async () => {
  const topic = await fixture.create('shop.live');
  const leaving = new AbortController();
  await fixture.producer.send({ topic, value: '{}' });
  const response = await fixture.request(`${topic}/records?live=true`, { user: 'vera', signal: leaving.signal });
  let [text, isSent] = ['', false];
  for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    if (!isSent) await fixture.producer.send({ topic, value: values[0]! });
    isSent = true;
    if (text.includes('visa')) break;
  }
  leaving.abort();
  expect(text).toContain('••••••');
  expect(text).not.toMatch(secret);
});

test('refuses to download, edit or copy a masked record', async () => {
  const at = 'shop.orders/records/0/0';
  expect(await fixture.json(`${at}/value`, { user: 'edith' })).toMatchObject({ code: 'MASKED' });
  expect(await fixture.json(`${at}/draft`, { user: 'edith' })).toMatchObject({ code: 'MASKED' });
  expect(await fixture.json(`${at}/copies`, { user: 'edith', body: { topic: 'notes' } })).toMatchObject({ code: 'MASKED' });
  expect(await read('ada', `${at}/value`)).toBe(values[0]);
});

test.each([
  ['*', 'a', true],
  ['a*b*b', 'ab', false],
  ['a*b*b', 'axbb', true],
  ['a*a', 'a', false],
  ['a.b', 'axb', false],
])('the pattern %s and the topic %s: %s', (pattern, topic, isMasked) => {
  expect(new Masks(JSON.stringify([{ topics: [pattern], fields: ['key'] }])).of(topic, 'viewer') !== null).toBe(isMasked);
});

test.each([
  ['{}', 'expected a list'],
  ['[{"topics":["a"],"fields":["email"]}]', 'rule 1: fields=["email"]'],
  ['[{"topics":["a"],"fields":["value.items[0].a"]}]', 'without * and []'],
  ['[{"topics":["a"],"fields":["key"],"role":["editor"]}]', "'role' is unknown"],
  ['[{"topics":["a"],"fields":["key"],"roles":["guest"]}]', 'roles=["guest"]'],
  ['[{"topics":["a"],"fields":["key"]}]', 'the masks would have no effect'],
])('does not start with the masks %s', async (text, message) => {
  await expect(startConsole({ bootstrapServers: '127.0.0.1:1', port: 0, masks: text })).rejects.toThrow(message);
});

test('applies a rule whose topic has another letter case, and reports one that matches no topic', async () => {
  const warnings = [];
  const rules = JSON.stringify([{ topics: ['NOTES', 'ntoes'], fields: ['value'] }]);
  const { bootstrapServers } = fixture;
  await using running = await startConsole({
    bootstrapServers,
    port: 0,
    isReadOnly: true,
    masks: rules,
    onWarning: (line) => warnings.push(line),
  });
  expect(await (await fetch(`${running.url}/api/topics/notes/export`)).text()).toContain('••••••');
  const detail = "Mask rule 1: 'ntoes' matches no topic, so it hides nothing. Check the spelling.";
  expect((await (await fetch(`${running.url}/api/overview`)).json()).problems).toContainEqual(expect.objectContaining({ detail }));
  expect(warnings).toEqual([detail]);
});

test('a dead letter has the masks of its original topic, and a hidden error', async () => {
  const topic = await fixture.create('failed');
  const letter = deadLetter('shop.orders', 'billing', values[0] as string, 'hunter2 is too short');
  // The second one has failed again in a retry topic, for which no rule exists.
  const again = {
    '__dlq.errors.topic': 'retries',
    '__dlq.errors.partition': '0',
    '__dlq.errors.offset': '0',
    '__dlq.errors.message': 'hunter2',
  };
  await fixture.producer.sendBatch(topic, [letter, { ...letter, headers: { ...letter.headers, ...again } }]);
  for (const path of ['dead-letters', 'records', 'export', 'records/0/0', 'records/0/1', 'records/0/0/value', 'records/0/0/draft']) {
    expect(await (await fixture.request(`${topic}/${path}`, { user: 'edith' })).text(), path).not.toMatch(secret);
    expect(await (await fixture.request(`${topic}/${path}`, { user: 'ada' })).text(), path).toMatch(secret);
  }
  expect((await fixture.search(topic, { text: 'hunter' }, 'edith')).rows).toEqual([]);
  const { source, ends, rows } = await fixture.json<DeadLetterList>(`${topic}/dead-letters`, { user: 'vera' });
  expect(rows.map(({ error, value }) => [error, value.text.includes('Oslo')])).toEqual([
    [HIDDEN, true],
    [HIDDEN, true],
  ]);
  const body = { topicId: source!.topicId, ends };
  expect(await fixture.json(`${topic}/dead-letters/replay`, { user: 'vera', body })).toMatchObject({ code: 'NOT_ALLOWED' });
  expect(await fixture.json('notes/dead-letters', { user: 'ada' })).toMatchObject({ source: null, count: 0 });
  const elsewhere = { user: 'edith', body: { ...body, to: 'notes' } };
  expect(await fixture.json('shop.orders/dead-letters/replay', elsewhere)).toMatchObject({ code: 'MASKED' });
});
