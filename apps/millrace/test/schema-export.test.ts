import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { startRegistry } from '@millrace/schema-registry';
import { jsonSerializer, SchemaRegistryClient } from '@millrace/serde';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runSchema } from '../src/tools/schema/schema.js';
import { fakeIo } from './fake-io.js';

const directory = mkdtempSync(join(tmpdir(), 'millrace-export-'));
afterAll(() => rmSync(directory, { recursive: true }));
const require = createRequire(import.meta.url);
const zod = require.resolve('zod');
let count = 0;

async function exported(source, ...flags) {
  const path = join(directory, `${count++}.cjs`);
  writeFileSync(path, `const { z } = require(${JSON.stringify(zod)}); ${source}`);
  const io = fakeIo({ files: { [path]: source } });
  await runSchema(['export', path, ...flags], io);
  return JSON.parse(io.printed());
}

test('prints the only schema of a module, without the patterns of the library', async () => {
  expect(await exported('exports.limit = 3; exports.user = z.email();')).toEqual({
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    type: 'string',
    format: 'email',
  });
});

test('takes the name of an export, and a draft', async () => {
  const source = 'module.exports = { id: z.string(), count: z.number() };';
  expect(await exported(source, '--name', 'count', '--draft', '7')).toEqual({
    $schema: 'http://json-schema.org/draft-07/schema#',
    type: 'number',
  });
  await expect(exported(source)).rejects.toThrow('choose a schema with --name. The module exports id, count');
});

test.each([
  ['exports.limit = 3;', [], 'expected an exported schema'],
  ['throw new Error("no database");', [], 'cannot load the module: no database'],
  ['exports.day = z.date();', [], '.cjs: zod cannot convert it to JSON Schema'],
  ['exports.id = z.string();', ['--prefix', 'a'], 'Option --prefix cannot be used with a module.'],
])('explains what is wrong with: %s', async (source, flags, message) => {
  await expect(exported(source, ...flags)).rejects.toThrow(message);
});

test('describes the input with --writes input', async () => {
  const source = 'module.exports = z.coerce.number();';
  expect(await exported(source, '--writes', 'output')).toEqual({ $schema: expect.any(String), type: 'number' });
  expect(await exported(source, '--writes', 'input')).toEqual({ $schema: expect.any(String) });
});

describe('with a subject', () => {
  let broker;
  let server;
  let registry;
  beforeAll(async () => {
    broker = await startBroker();
    server = await startRegistry({
      properties: {
        'kafkastore.bootstrap.servers': broker.bootstrapServers,
        'kafkastore.timeout.ms': '30000',
        'kafkastore.topic.replication.factor': '1',
        listeners: 'http://127.0.0.1:0',
        'millrace.log.level': 'error',
      },
    });
    registry = new SchemaRegistryClient({ urls: server.url });
  });
  afterAll(async () => {
    await server.stop();
    await broker.stop();
  });

  const arktype = `require(${JSON.stringify(require.resolve('arktype'))}).type`;
  const users = {
    zod: (age = 'number') => `z.object({ email: z.email(), id: z.string().default(() => String(Math.random())), age: z.${age}() })`,
    arktype: (age = 'number') => `${arktype}({ email: 'string.email', unit: 'string = "kg"', age: '${age}' })`,
  };
  const cases = Object.keys(users).flatMap((library) => ['FORWARD', 'FULL'].map((level) => ({ library, level })));

  function schemaOf(source) {
    const path = join(directory, `${count++}.cjs`);
    writeFileSync(path, `const { z } = require(${JSON.stringify(zod)}); module.exports = ${source};`);
    return require(path);
  }

  /** Millrace 0.4 registers what the library prints. */
  async function subjectOf04(source, level) {
    const subject = `users${count++}-value`;
    const printed = schemaOf(source)['~standard'].jsonSchema.output({ target: 'draft-2020-12' });
    await registry.register(subject, { schemaType: 'JSON', schema: JSON.stringify(printed) });
    await registry.updateConfig({ compatibility: level }, subject);
    return subject;
  }

  const exportedFor = (subject, source, ...flags) =>
    exported(`exports.user = ${source};`, '--subject', subject, '--url', server.url, ...flags);

  async function run(action, subject, file, ...flags) {
    const io = fakeIo({ files: { 'user.json': JSON.stringify(file) } });
    const code = await runSchema([action, subject, 'user.json', '--url', server.url, ...flags], io);
    return { code, printed: io.printed(), errors: io.complaints.join('\n') };
  }

  test.each(cases)(
    'exports an unchanged schema so that it is compatible with the version of 0.4: $library, $level',
    async ({ library, level }) => {
      const source = users[library]();
      const subject = await subjectOf04(source, level);
      const plain = await exported(`exports.user = ${source};`);
      const advice = `export it with --subject ${subject},`;
      expect(await run('check', subject, plain)).toMatchObject({ code: 1, errors: expect.stringContaining(advice) });
      await expect(run('register', subject, plain)).rejects.toThrow(advice);
      const file = await exportedFor(subject, source);
      expect(await run('check', subject, file)).toMatchObject({ code: 0, errors: '' });
      expect((await run('register', subject, file)).printed).toContain('version 1,');
    },
  );

  test.each(cases)('exports a change once the subject has the plain form: $library, $level', async ({ library, level }) => {
    const subject = await subjectOf04(users[library](), level);
    const source = `${users[library]()}.describe('A user')`;
    await expect(exportedFor(subject, source)).rejects.toThrow(`not compatible with subject ${subject}`);
    await registry.updateConfig({ compatibility: 'NONE' }, subject);
    await run('register', subject, await exported(`exports.user = ${users[library]()};`));
    await registry.updateConfig({ compatibility: level }, subject);
    await expect(exportedFor(subject, users[library]('string'))).rejects.toThrow(/not compatible with subject users.*TYPE_CHANGED/s);
    const file = await exportedFor(subject, source);
    expect(file.description).toBe('A user');
    expect(await registry.versions(subject)).toEqual([1, 2]);
    expect((await run('register', subject, file)).printed).toContain('version 3,');
    expect(await exportedFor(subject, source)).toEqual(file);
    const serializer = jsonSerializer({
      registry,
      schema: schemaOf(source),
      autoRegister: false,
      subjectName: () => subject,
      part: 'value',
    });
    const bytes = await serializer.serialize('t', { email: 'ann@example.com', age: 1 });
    expect(bytes.readInt32BE(1)).toBe((await registry.version(subject, 3)).id);
  });

  async function versionAfterUpdate(subject, ...flags) {
    const printed = schemaOf('z.email()')['~standard'].jsonSchema.output({ target: 'draft-2020-12' });
    await registry.register(subject, { schemaType: 'JSON', schema: JSON.stringify({ ...printed, pattern: '^.+@.+$' }) });
    return (await run('register', subject, await exportedFor(subject, 'z.email()', ...flags))).printed;
  }

  test('keeps the version of keys after an update of the library', async () => {
    expect(await versionAfterUpdate('riders-key')).toContain('version 1,');
  });

  test('keeps the version of keys in a subject with a custom name', async () => {
    expect(await versionAfterUpdate('rider-ids', '--part', 'key')).toContain('version 1,');
  });

  test.each([
    ['driver-ids', 'z.email()', true],
    ['drivers-key', 'z.email()', true],
    ['drivers-value', 'z.email()', false],
    ['described-ids', "z.email().describe('A driver')", false],
  ])('register warns if a plain export only respells what may be keys: %s', async (subject, source, warns) => {
    const printed = schemaOf('z.email()')['~standard'].jsonSchema.output({ target: 'draft-2020-12' });
    await registry.register(subject, { schemaType: 'JSON', schema: JSON.stringify(printed) });
    expect(await run('register', subject, await exported(`exports.user = ${source};`))).toEqual({
      code: 0,
      printed: expect.stringContaining('version 2,'),
      errors: warns ? expect.stringContaining('other partitions') : '',
    });
  });

  test('finds a narrower format, which the registry accepts', async () => {
    await run('register', 'codes-value', await exportedFor('codes-value', 'z.string()'));
    const reason = 'the new schema requires a format';
    await expect(exportedFor('codes-value', 'z.uuid()')).rejects.toThrow(reason);
    const file = await exported('exports.code = z.uuid();');
    expect(await run('check', 'codes-value', file)).toMatchObject({ code: 0, errors: expect.stringContaining(reason) });
    expect(await run('check', 'codes-value', file, '--strict')).toMatchObject({
      code: 0,
      errors: expect.stringContaining('--strict-formats'),
    });
    expect(await run('check', 'codes-value', file, '--strict-formats')).toMatchObject({
      code: 1,
      printed: expect.stringContaining(reason),
    });
    await run('register', 'codes-value', file);
    expect(await exportedFor('codes-value', 'z.uuid()')).toEqual(file);
  });

  test('finds a narrower format in an imported file', async () => {
    const order = '{"type":"object","properties":{"id":{"$ref":"id.json"}}}';
    const io = fakeIo({
      files: {
        'old/order.json': order,
        'new/order.json': order,
        'old/id.json': '{"type":"string"}',
        'new/id.json': '{"type":"string","format":"uuid"}',
      },
    });
    expect(await runSchema(['check', 'new', '--against', 'old', '--strict-formats'], io)).toBe(1);
    expect(io.printed()).toMatch(/order.json: not compatible\n.*requires a format or value at #\/properties\/id/);
  });

  test('closes an object with a transformed field for a new subject', async () => {
    expect(await exportedFor('days-value', 'z.object({ at: z.string().transform(Date) })')).toMatchObject({ additionalProperties: false });
  });

  test('opens a closed subject with the file that is exported without --subject', async () => {
    const source = 'z.object({ at: z.string().transform(Date) })';
    await run('register', 'opened-value', await exportedFor('opened-value', source));
    const open = await exported(`exports.day = ${source};`);
    expect(open).not.toHaveProperty('additionalProperties');
    expect(await run('register', 'opened-value', open)).toMatchObject({ code: 0 });
    expect(await exportedFor('opened-value', source)).toEqual(open);
  });

  test('exports the plain form for a new subject, and registers nothing', async () => {
    await expect(exportedFor('new', 'z.email()')).rejects.toThrow('Give --part key or --part value');
    expect(await exportedFor('new', 'z.email()', '--part', 'value')).toEqual(await exported('exports.user = z.email();'));
    expect(await registry.subjects()).not.toContain('new');
  });
});
