/** What `schema register` says of its plan, contexts in the URL, and the round trips of the tools that read a registry. */
import { startBroker } from '@millrace/broker';
import { startRegistry } from '@millrace/schema-registry';
import { SchemaRegistryClient } from '@millrace/serde/registry';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { schemasSection } from '../src/tools/apply/schemas-section.js';
import { Plan } from '../src/tools/apply/section.js';
import { runSchema } from '../src/tools/schema/schema.js';
import { fakeIo } from './fake-io.js';

let broker, registry, client;
beforeAll(async () => {
  broker = await startBroker({ logLevel: 'silent' });
  registry = await startRegistry({
    bootstrapServers: broker.bootstrapServers,
    properties: { 'kafkastore.timeout.ms': 60_000, 'millrace.log.level': 'silent' },
  });
  client = new SchemaRegistryClient({ urls: registry.url });
});
afterAll(() => registry.stop().then(() => broker.stop()));

async function run(command, files = {}, url = registry.url) {
  const io = fakeIo({ files, environment: { MILLRACE_BOOTSTRAP_SERVERS: broker.bootstrapServers, SCHEMA_REGISTRY_URL: url } });
  return { code: await runTool(command.split(' '), io), out: io.printed(), err: io.complaints.join('\n') };
}

const has = (text) => expect.stringContaining(text);
const record = (name, ...fields) =>
  JSON.stringify({ type: 'record', name, fields: fields.map((field) => ({ name: field, type: 'int', default: 0 })) });
const owner = (name, type) => JSON.stringify({ type: 'record', name, fields: [{ name: 'part', type }] });
async function history(subject, ...schemas) {
  for (const schema of schemas) await client.register(subject, { schema });
}

describe('a schema of keys with other comments', () => {
  const avro = (doc, ...fields) => JSON.stringify({ ...JSON.parse(record('Id', 'id', ...fields)), doc });
  const json = (description, more = {}) => JSON.stringify({ type: 'integer', description, ...more });

  test.each([
    ['avsc', avro('a'), avro('b'), avro('b', 'shop')],
    ['json', json('a'), json('b'), json('b', { type: 'number' })],
  ])('is refused by schema register without --move-keys: %s', async (type, first, commented, changed) => {
    const register = (text, flags = '', part = 'key') => run(`schema register ${type}-${part} k.${type}${flags}`, { [`k.${type}`]: text });
    for (const text of [first, first]) expect((await register(text)).out).toContain('version 1');
    for (const flags of [' --dry-run', ''])
      expect(await register(commented, flags)).toMatchObject({ code: 1, err: has('would move keys to other partitions') });
    expect((await register(commented, ' --move-keys')).out).toContain('version 2');
    for (const text of [first, commented, changed]) expect((await register(text)).code).toBe(0);
    for (const text of [first, commented]) expect((await register(text, '', 'value')).code).toBe(0);
  });

  test('is refused if the comment is in an imported file', async () => {
    const register = (doc) => run('schema register d', { 'd/id.avsc': avro(doc), 'd/nested-key.avsc': owner('Nested', 'Id') });
    expect((await register('a')).code).toBe(0);
    expect(await register('b')).toMatchObject({ code: 1, err: has('would move keys') });
    expect((await register('a')).code).toBe(0);
    expect(await client.versions('nested-key')).toEqual([1]);
  });

  test('is no new version in Protobuf, and neither is a file whose version has metadata', async () => {
    for (const comment of ['a', 'b']) {
      const files = { 'k.proto': `syntax = "proto3";\n// ${comment}\nmessage Id { int32 id = 1; }` };
      expect((await run('schema register proto-key k.proto', files)).out).toContain('version 1');
    }
    await client.register('owned-key', { schema: avro('a'), metadata: { properties: { owner: 'shop' } } });
    expect((await run('schema register owned-key k.avsc', { 'k.avsc': avro('a') })).out).toContain('version 1');
  });

  test('is refused by apply and by produce', async () => {
    await history('applied-key', avro('a'));
    const file = JSON.stringify({ schemas: [{ subject: 'applied-key', type: 'AVRO', schema: avro('b') }] });
    expect(await run('apply --file c.json', { 'c.json': file })).toMatchObject({ code: 1, err: has('would move keys') });
    await run('topics create applied');
    const tombstone = 'produce applied --key-schema k.avsc --key {"id":1} --tombstone --partition 0';
    expect(await run(tombstone, { 'k.avsc': avro('b') })).toMatchObject({ code: 1, err: has('would move keys') });
    expect(await run(tombstone, { 'k.avsc': avro('a') })).toMatchObject({ code: 0 });
    expect(await client.versions('applied-key')).toEqual([1]);
  });
});

describe('schema register', () => {
  test('prints the plan with --dry-run, changes nothing, and then does just that', async () => {
    await history('changed-value', record('Changed'));
    await history('same-value', record('Same'));
    await history('reverted-value', record('Reverted'), record('Reverted', 'a'));
    await run('schema register d', { 'd/part.avsc': record('Part'), 'd/user-value.avsc': owner('User', 'Part') });
    await history(':.other:elsewhere-value', record('Elsewhere'));
    const files = {
      'd/changed-value.avsc': record('Changed', 'a'),
      'd/copy.avsc': record('Copy'),
      'd/elsewhere-value.avsc': record('Elsewhere'),
      'd/part.avsc': record('Part', 'a'),
      'd/reverted-value.avsc': record('Reverted'),
      'd/same-value.avsc': record('Same'),
      'd/user-value.avsc': owner('User', 'Part'),
    };
    const before = await run('schema export');
    const dry = await run('schema register d --dry-run', files);
    expect(dry.out.split('\n')).toEqual([
      'changed-value.avsc (changed-value): new version',
      "copy.avsc (copy): new subject, which is no topic's, because it does not end in -key or -value",
      'elsewhere-value.avsc (elsewhere-value): new subject',
      'part.avsc (Part): new version',
      'reverted-value.avsc (reverted-value): superseded, version 1 of 2',
      'same-value.avsc (same-value): unchanged, version 1',
      'user-value.avsc (user-value): new version',
      '',
    ]);
    expect(JSON.parse((await run('schema register d --dry-run --json', files)).out).slice(3, 5)).toEqual([
      { file: 'part.avsc', subject: 'Part', status: 'new version' },
      { file: 'reverted-value.avsc', subject: 'reverted-value', status: 'superseded', version: 1, id: expect.any(Number) },
    ]);
    expect((await run('schema register same-value d/copy.avsc --dry-run', files)).out).toBe('d/copy.avsc (same-value): new version\n');
    expect(await run('schema export')).toEqual(before);
    const real = await run('schema register d', files);
    expect([dry.code, real.code, real.err]).toEqual([0, 0, dry.err]);
    expect(real.out.match(/(?<=: version )\d/g)).toEqual(['2', '1', '1', '2', '1', '1', '2']);
  });

  test('prints commands that undo a mistake, in an order that works, and without credentials', async () => {
    const files = (...fields) => ({ 'd/money.avsc': record('Money', ...fields), 'd/bill-value.avsc': owner('Bill', 'Money') });
    for (const fields of [[], ['a'], ['a', 'b']]) await run('schema register d', files(...fields));
    const { code, err } = await run('schema register d', files(), registry.url.replace('//', '//kim:secret@'));
    expect([code, err]).toEqual([0, has('money.avsc is version 1 of subject Money, but version 3 stays the latest')]);
    expect(err).not.toMatch(/kim|secret/);
    const commands = err.match(/schema delete .*/g)!.map((line) => line.replaceAll(/['"]/g, ''));
    expect(commands).toEqual(
      ['bill-value --version 3', 'bill-value --version 2', 'Money --version 3', 'Money --version 2'].map(
        (what) => `schema delete ${what} --url ${registry.url}`,
      ),
    );
    expect((await run('schema register Money d/money.avsc', files())).err).toContain('version 3 stays the latest');
    for (const command of commands) expect((await run(command)).code).toBe(0);
    expect(await run('schema register d', files())).toMatchObject({ code: 0, err: '' });
  });

  test('adds the metadata of the config to an unchanged file, and does not offer that version for deletion', async () => {
    const files = { 'd/tagged-value.avsc': record('Tagged') };
    await run('schema register d', files);
    await client.updateConfig({ defaultMetadata: { properties: { owner: 'shop' } } }, 'tagged-value');
    expect((await run('schema register d --dry-run', files)).err).toContain('adds metadata or rules');
    expect(await run('schema register d', files)).toEqual({ code: 0, out: has('version 2'), err: '' });
    await fetch(`${registry.url}/config/tagged-value`, { method: 'DELETE' });
    expect(await run('schema register d', files)).toEqual({ code: 0, out: has('version 1'), err: '' });
  });

  test('names a matching subject that it leaves out', async () => {
    for (const subject of ['invoices', 'invoices-value', 'refunds-value', 'Refund']) await history(subject, record('Refund'));
    const { out, err } = await run('schema register d', { 'd/invoices.avsc': record('Refund'), 'd/refunds-value.avsc': record('Refund') });
    expect(out).toMatch(/^invoices: .*\nrefunds-value: .*\n$/);
    expect(err).toMatch(/subject invoices-value is left out.* name the file invoices-value\.avsc/);
    expect(err).toMatch(/refunds-value\.avsc goes to subject refunds-value, and subject Refund is left out/);
  });
});

test.each([
  ['register d', { 'd/a/created.avsc': '"int"', 'd/b/created.avsc': '"int"' }, 'name the file after its topic'],
  ['register d', { 'd/events.avsc': '"string"' }, 'If subject events belongs to another schema than events.avsc, rename the file'],
  ['check d', { 'd/events.avsc': '"string"' }, 'If subject events belongs to another schema than events.avsc, rename the file'],
  ['register shcemas', {}, 'no such directory: shcemas. Check its spelling'],
  ['register a.avsc', { 'a.avsc': '"int"' }, 'Give the subject first'],
  ['register d', { 'd/tsconfig.json': '{ // a comment\n}' }, 'skip it with --exclude tsconfig.json'],
  ['check d', { 'd/maps/a.json': '{"type":"Feature","properties":{"name":"x"}}' }, 'skip it with --exclude maps/a.json'],
])('schema %s names the remedy (%#)', async (command, files, remedy) => {
  await history('events', '"int"');
  expect(await run(`schema ${command}`, files)).toMatchObject({ code: 1, err: has(remedy) });
});

describe('with a context in the URL', () => {
  test.each(['.shop', 'shop', ':.shop:', '%3A.shop%3A/'])('check and register find the subjects of %s', async (name) => {
    const url = `${registry.url}/contexts/${name}`;
    await history(':.shop:orders-value', '"int"');
    for (const action of ['check d --allow-new', 'register d'])
      expect((await run(`schema ${action}`, { 'd/orders.avsc': '"string"' }, url)).code).toBe(1);
    const files = { 'd/orders.avsc': '"int"' };
    expect((await run('schema check d --strict', files, url)).out).toBe('orders.avsc (orders-value): compatible\n');
    expect((await run('schema register d --dry-run', files, url)).out).toBe('orders.avsc (orders-value): unchanged, version 1\n');
    expect((await run('schema check d', files)).out).toContain('the registry has no subject');
  });

  test('register names the right subject next to a stray one', async () => {
    for (const subject of ['trips', 'trips-value']) await history(`:.stray:${subject}`, '"int"');
    const { err } = await run('schema register d', { 'd/trips.avsc': '"int"' }, `${registry.url}/contexts/.stray`);
    expect(err).toContain('subject trips-value is left out');
  });

  test('import copies into the context, catches up, and overwrites no version there', async () => {
    const url = `${registry.url}/contexts/.imported`;
    const settings = [{ scope: '' }, { scope: 'rides', config: { compatibilityLevel: 'FULL' } }];
    const file = (id, schema) => ({ f: JSON.stringify({ subject: 'rides', version: 1, id, schema, settings }) });
    expect(await run('schema import f', file(7, '"int"'), url)).toMatchObject({ code: 0, err: '' });
    expect((await run('schema import f --dry-run', file(7, '"int"'), url)).out).toBe('No changes.\n');
    const refusal = { code: 1, err: has('has the ID 7 in the registry, and 8 in the file') };
    expect(await run('schema import f', file(8, '"long"'), url)).toMatchObject(refusal);
    expect(await client.version(':.imported:rides', 1)).toMatchObject({ id: 7, schema: '"int"' });
    expect(await client.subjects()).not.toContain('rides');
  });

  test('apply --prune keeps the subjects of the file', async () => {
    for (const subject of ['kept', 'surplus']) await history(`:.pruned:${subject}`, '"int"');
    const files = { 'c.yaml': `schemas: [{ subject: kept, schema: '"int"' }]` };
    const { out } = await run('apply --file c.yaml --prune --dry-run', files, `${registry.url}/contexts/.pruned`);
    expect(out.match(/subject \S+/g)).toEqual([has(':.pruned:surplus')]);
  });
});

describe('100 subjects, and one with 100 versions', () => {
  const names = Array.from({ length: 100 }, (_, index) => `t${100 + index}-value`);
  const files = Object.fromEntries(names.map((name) => [`d/${name}.avsc`, '"int"']));

  /** A registry in memory. In each round trip it responds to all requests that wait, the last one first, but to at most `limit`. */
  function distant(limit = Infinity) {
    const counts = { trips: 0, widest: 0, writes: 0 };
    let waiting: ((isRefused: boolean) => void)[] = [];
    const roundTrip = () => {
      const due = waiting;
      waiting = [];
      counts.trips++;
      counts.widest = Math.max(counts.widest, due.length);
      due.toReversed().forEach((respond) => respond(due.length > limit));
    };
    const bodyOf = (method, { pathname, searchParams }) => {
      const [, root, subject, list, version] = pathname.split('/');
      const page = (items) => items.slice(Number(searchParams.get('offset')));
      if (root === 'millrace') return null;
      if (root === 'compatibility') return { is_compatible: true };
      if (root !== 'subjects') return { compatibilityLevel: 'BACKWARD', mode: 'READWRITE' };
      if (subject === undefined) return page(['long', ...names]);
      if (list !== undefined && version === undefined) {
        if (method === 'GET') return page(subject === 'long' ? names.map((_, index) => index + 1) : [1]);
        counts.writes++;
      }
      return { subject, version: Number(version) || 1, id: 1, schema: '"int"' };
    };
    const fetch = (url, { method }) =>
      new Promise((resolve) => {
        if (waiting.length === 0) setImmediate(roundTrip);
        waiting.push((isRefused) =>
          resolve({ status: isRefused ? 429 : 200, text: async () => JSON.stringify(bodyOf(method, new URL(url))) }),
        );
      });
    return { counts, client: new SchemaRegistryClient({ urls: 'http://127.0.0.1', fetch: fetch as never, maxRetries: 0 }) };
  }

  const tool = (command) => async (registryClient) => {
    const io = fakeIo({
      files: { ...files, 'all.jsonl': names.map((subject) => JSON.stringify({ subject, version: 1, id: 1, schema: '"int"' })).join('\n') },
    });
    expect(await runSchema(command.split(' '), io, () => registryClient)).toBe(0);
    return io.printed();
  };
  const applyPlan = (prunes) => async (registryClient) => {
    const plan = new Plan();
    const entries = names.map((subject) => ({
      subject,
      resource: subject,
      schema: '"int"',
      schemaType: 'AVRO',
      references: [],
      compatibility: 'FULL',
    }));
    await schemasSection.plan(entries as never, { registry: registryClient, prunes } as never, plan);
    return JSON.stringify(plan);
  };

  test.each([
    ['schema check', tool('check d'), 23],
    ['schema register', tool('register d'), 23],
    ['schema export', tool('export'), 60],
    ['schema import', tool('import all.jsonl --dry-run'), 52],
    ['apply', applyPlan(false), 22],
    ['apply --prune', applyPlan(true), 42],
    ['apply --export', async (one) => JSON.stringify(await schemasSection.export({ registry: one } as never)), 15],
  ])('take %s few round trips, and give the same output if the registry limits the rate', async (_, work, most) => {
    const [free, limited] = [distant(), distant(1)];
    const output = await work(free.client);
    expect(free.counts).toEqual({ trips: expect.toSatisfy((trips) => trips <= most), widest: 16, writes: 0 });
    expect(await work(limited.client)).toBe(output);
    expect(limited.counts.trips).toBeGreaterThan(200);
  });
});
