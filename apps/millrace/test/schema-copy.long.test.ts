/** Random histories of a registry. After `schema export` and `import`, the copy gives the same responses. */
import { startBroker } from '@millrace/broker';
import { seededRandom } from '@millrace/platform/simulated';
import { startRegistry } from '@millrace/schema-registry';
import { SchemaRegistryClient } from '@millrace/serde/registry';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { runSchema } from '../src/tools/schema/schema.js';
import { fakeIo } from './fake-io.js';

let broker;
let count = 0;
beforeAll(async () => {
  broker = await startBroker({ properties: { 'group.initial.rebalance.delay.ms': 0 } });
});
afterAll(() => broker.stop());

async function newRegistry(properties = {}, hasOnlyConfluentsApi = false) {
  const name = `schemas-${count++}`;
  const server = await startRegistry({
    bootstrapServers: broker.bootstrapServers,
    properties: { 'kafkastore.topic': name, 'schema.registry.group.id': name, 'kafkastore.timeout.ms': 30_000, ...properties },
  });
  onTestFinished(() => server.stop());
  const send = async (method, path, body?) => {
    const response = await fetch(server.url + path, {
      method,
      ...(body && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
    });
    return JSON.parse(await response.text(), (member, value) => (member === 'ts' ? undefined : value));
  };
  /** `onWrite` runs between a request that is not a GET and its response. */
  const run = async (args, file = '', onWrite = (_io): unknown => null, io = fakeIo({ files: { file } })) => {
    const watched = async (url, init) => {
      const response = await fetch(hasOnlyConfluentsApi ? url.replace('/millrace/', '/none/') : url, init);
      if (init.method !== 'GET') await onWrite(io);
      return response;
    };
    expect(await runSchema(args, io, () => new SchemaRegistryClient({ urls: server.url, fetch: watched, maxRetries: 0 }))).toBe(0);
    return io;
  };
  return {
    send,
    run,
    plan: async (file, ...flags) => (await run(['import', 'file', '--dry-run', ...flags], file)).printed(),
    importing: async () => (await send('GET', '/millrace/scopes')).filter(({ mode }) => mode === 'IMPORT').map(({ scope }) => scope),
    exported: async () => (await run(['export'])).printed(),
    load: async (file, ...flags) => (await run(['import', 'file', ...flags], file)).complaints.join('\n'),
  };
}

const contexts = ['', ':.shop:'];
const subjects = contexts.flatMap((context) => ['a', 'b', 'price'].map((name) => context + name));
const record = (name, type) => JSON.stringify({ type: 'record', name, fields: [{ name: 'id', type }] });
const EVERYTHING = '/schemas?subjectPrefix=:*:&deleted=true';

/** An import never deletes permanently, so a second one follows only the other changes. */
function randomRequest(random, mayRemove) {
  const pick = (items) => items[random.below(items.length)];
  const subject = pick(subjects);
  const scope = pick([`/${subject}`, `/${subject}`, '', '/:.shop:', '/:.__GLOBAL:']);
  const path = `/subjects/${subject}`;
  const isPrice = subject.endsWith('price');
  const plain = { schema: record(isPrice ? 'Price' : 'Order', pick(['int', 'long', 'double', 'string'])) };
  const referring = {
    schema: record('Order', ['double', 'Price']),
    references: [{ name: 'Price', subject: pick(['price', ':.shop:price']), version: pick([1, 2]) }],
  };
  const deleted = pick([path, `${path}/versions/${pick([1, 2, 3])}`]);
  return pick([
    ...Array(7).fill(['POST', `${path}/versions`, isPrice ? plain : pick([plain, referring])]),
    ...Array(2).fill(['DELETE', deleted]),
    ...Array(2).fill(['DELETE', `${deleted}?permanent=${mayRemove}`]),
    ['PUT', `/config${scope}`, pick([{ normalize: true }, { defaultMetadata: { properties: { owner: 'shop' } } }])],
    ['PUT', `/config${scope}`, { compatibility: pick(['NONE', 'NONE', 'FORWARD', 'FULL_TRANSITIVE']) }],
    ['PUT', `/mode${scope}`, { mode: pick(['READWRITE', 'READWRITE', 'READONLY', 'READONLY_OVERRIDE']) }],
    ['DELETE', `/${pick(['config', 'mode'])}${mayRemove ? scope : ''}`],
  ]);
}

test.each(seeds({ ci: 2, short: 8, full: 300, failedOnce: [5, 7] }))('a copy has the same IDs and verdicts, seed %i', async (seed) => {
  const random = seededRandom(seed);
  const interrupts = seededRandom(seed);
  const source = await newRegistry({
    'schema.compatibility.level': seed % 2 === 0 ? 'NONE' : 'BACKWARD',
    'subject.search.default.limit': 2,
  });
  const copy = await newRegistry();
  for (const isFirst of [true, false]) {
    for (let step = 0; step < 40; step++) await source.send(...randomRequest(random, isFirst));
    const file = await source.exported();
    const before = await copy.exported();
    const plan = await copy.plan(file, '--replace-settings');
    expect([await copy.exported(), plan === 'No changes.\n']).toEqual([before, before === file]);
    let writesLeft = interrupts.below(25);
    const interrupted = copy.run(['import', 'file', '--replace-settings'], file, (io) => writesLeft-- === 0 && io.interrupt());
    expect(await interrupted.then(() => 'Complete', String)).toMatch(/Complete|Interrupted after/);
    expect(await copy.importing()).toEqual([]);
    await copy.load(file, '--replace-settings');
    expect(await copy.send('GET', EVERYTHING)).toEqual(await source.send('GET', EVERYTHING));
    expect(await copy.exported()).toBe(await source.exported());
  }
  expect(await copy.load(await source.exported())).toBe('');
  for (let step = 0; step < 30; step++) {
    const request = randomRequest(random, true);
    // The copy has the level of the source's server settings in this config.
    if (request[1] !== '/config/:.__GLOBAL:')
      expect(await copy.send(...request), JSON.stringify(request)).toEqual(await source.send(...request));
  }
});

test.each([false, true])("copies deleted versions, levels and used IDs, with only Confluent's API: %s", async (isConfluent) => {
  const source = await newRegistry({ 'millrace.legacy.responses': isConfluent }, isConfluent);
  const copy = await newRegistry({}, isConfluent);
  for (const type of ['int', 'long', 'double']) await source.send('POST', '/subjects/a/versions', { schema: `"${type}"` });
  for (const version of ['2', '3', '3?permanent=true']) await source.send('DELETE', `/subjects/a/versions/${version}`);
  await source.send('PUT', '/config/a', { compatibility: 'FULL' });
  await source.send('PUT', '/config', { compatibility: 'NONE' });
  for (let round = 0; round < 2; round++) await copy.load(await source.exported(), '--replace-settings');
  expect(await copy.send('GET', EVERYTHING)).toMatchObject([
    { id: 1, deleted: false },
    { id: 2, deleted: true },
  ]);
  expect([await copy.send('GET', '/config/a'), await copy.send('GET', '/config')]).toEqual([
    { compatibilityLevel: 'FULL' },
    { compatibilityLevel: 'NONE' },
  ]);
  expect(await copy.send('POST', '/subjects/b/versions', { schema: '"string"' })).toMatchObject({ id: 4 });
});

const lineOf05 = (id, type) => JSON.stringify({ subject: 'a', version: 1, id, schemaType: 'AVRO', schema: `"${type}"` });

test('imports a file of 0.5, keeps the settings, and overwrites no live version', async () => {
  const copy = await newRegistry();
  await copy.send('PUT', '/config/a', { compatibility: 'FULL' });
  await copy.send('PUT', '/mode/a', { mode: 'READWRITE' });
  await copy.load(lineOf05(7, 'int'));
  const before = await copy.exported();
  expect(JSON.parse(before).settings).toContainEqual({ scope: 'a', config: { compatibilityLevel: 'FULL' }, mode: 'READWRITE' });
  await expect(copy.load(lineOf05(8, 'long'))).rejects.toThrow('a version 1 has the ID 7 in the registry, and 8 in the file');
  await expect(copy.load(lineOf05(7, 'long'))).rejects.toThrow('needs the ID 7, which has another schema in a version 1');
  expect(await copy.exported()).toBe(before);
  await copy.send('DELETE', '/subjects/a');
  expect(await copy.load(lineOf05(7, 'long'))).toContain('replaces the soft-deleted versions of a');
});

test('leaves the level of a context that has other subjects', async () => {
  const source = await newRegistry();
  const copy = await newRegistry();
  await source.send('PUT', '/config', { compatibility: 'NONE' });
  await copy.send('POST', '/subjects/b/versions', { schema: '"int"' });
  expect(await copy.load(await source.exported())).toContain('the default context keeps its settings');
  expect(await copy.send('GET', '/config')).toEqual({ compatibilityLevel: 'BACKWARD' });
});

test("keeps the registry's own configs and modes, unless it is told to replace them", async () => {
  const source = await newRegistry();
  const copy = await newRegistry();
  for (const subject of ['a', 'b']) await source.send('POST', `/subjects/${subject}/versions`, { schema: '"int"' });
  await source.send('PUT', '/config/a', { compatibility: 'NONE' });
  for (const path of ['/mode/a', '/mode']) await source.send('PUT', path, { mode: 'READONLY' });
  await copy.send('PUT', '/config', { compatibility: 'FULL_TRANSITIVE' });
  await copy.send('PUT', '/config/b', { compatibility: 'FULL' });
  const file = await source.exported();
  expect((await copy.load(file)).match(/--replace-settings/g)).toHaveLength(4);
  const configs = await Promise.all(['/config', '/config/a', '/config/b'].map((path) => copy.send('GET', path)));
  expect(configs.map(({ compatibilityLevel }) => compatibilityLevel)).toEqual(['FULL_TRANSITIVE', 'NONE', 'FULL']);
  expect(await copy.send('GET', '/mode/a?defaultToGlobal=true')).toEqual({ mode: 'READWRITE' });
  await copy.load(file, '--replace-settings');
  expect(await copy.exported()).toBe(file);
});

test.each([
  [{}, 'NONE'],
  [{ 'schema.compatibility.level': 'FULL' }, 'FULL'],
])('a registry with the server settings %j has the level %s after an import', async (properties, compatibilityLevel) => {
  const source = await newRegistry();
  const copy = await newRegistry(properties);
  await source.send('PUT', '/config', { compatibility: 'NONE' });
  await copy.load(await source.exported());
  expect(await copy.send('GET', '/config')).toEqual({ compatibilityLevel });
});

const fileOf = (...lines) =>
  lines.map(([subject, id, schema, more]) => JSON.stringify({ subject, version: 1, id, schema, ...more })).join('\n');

test('names each ID that another subject has, before it writes', async () => {
  const copy = await newRegistry();
  for (const type of ['int', 'long', 'double']) await copy.send('POST', `/subjects/${type}s/versions`, { schema: `"${type}"` });
  await copy.send('DELETE', '/subjects/longs');
  const before = await copy.exported();
  const file = fileOf(['a', 9, '"string"'], ['b', 1, '"bytes"'], ['c', 2, '"float"']);
  for (const flags of [[], ['--dry-run']]) {
    const io = fakeIo({ files: { file } });
    await expect(copy.run(['import', 'file', ...flags], file, undefined, io)).rejects.toThrow(
      'ID 1, which has another schema in ints version 1',
    );
    expect(io.complaints).toEqual(['c version 1 needs the ID 2, which has another schema in longs version 1.']);
  }
  expect(await copy.exported()).toBe(before);
  expect(
    await copy.load(
      fileOf(['respelled', 2, '{ "type": "long" }'], ['same', 3, '"double"'], [':.shop:b', 1, '"bytes"'], [':.shop:c', 4, '"int"']),
    ),
  ).toBe('');
  expect(await copy.load(fileOf(['d', 4, '"float"']))).toBe('');
  await expect(copy.load(fileOf([':.shop:e', 1, '"int"']))).rejects.toThrow('another schema in :.shop:b version 1');
});

test('warns in its plan of a restored version, and of levels that turn off checks or override the server', async () => {
  const source = await newRegistry({ 'schema.compatibility.level': 'FULL' });
  const copy = await newRegistry();
  await source.send('PUT', '/config', { compatibility: 'NONE' });
  for (const one of [source, copy]) await one.send('POST', '/subjects/a/versions', { schema: '"int"' });
  await copy.send('DELETE', '/subjects/a');
  expect((await copy.plan(await source.exported())).trim().split('\n')).toEqual([
    expect.stringMatching(/^~ config of the default context: none -> .*NONE.*turns off compatibility checks/),
    expect.stringMatching(/^~ config of :.__GLOBAL:.*FULL.*overrides the server's schema.compatibility.level/),
    expect.stringMatching(/^~ a version 1: restored.*warning/),
    'The plan has 3 changes. Nothing was changed.',
  ]);
});

test("has one subject at a time in mode IMPORT, also if a response is lost, and keeps the owner's mode", async () => {
  const copy = await newRegistry();
  await copy.send('PUT', '/mode/own', { mode: 'IMPORT' });
  const settings = [{ scope: '', config: { compatibilityLevel: 'FULL' } }];
  const file = fileOf(['a', 1, '"int"', { settings }], ['own', 2, '"long"'], ['b', 3, '"float"']);
  const seen = new Set();
  const onWrite = async () => {
    const scopes = await copy.importing();
    seen.add(scopes.toSorted().join());
    if (scopes.includes('b')) throw new Error('lost');
  };
  await expect(copy.run(['import', 'file'], file, onWrite)).rejects.toThrow(/b version 1.*lost/);
  expect([[...seen], await copy.importing()]).toEqual([['own', 'a,own', 'b,own'], ['own']]);
});
