import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkCompatibility, parseSchema } from '@millrace/schema';
import { afterAll, expect, test } from 'vitest';
import { runSchema } from '../src/tools/schema/schema.js';
import { fakeIo } from './fake-io.js';

const directory = mkdtempSync(join(tmpdir(), 'millrace-export-'));
afterAll(() => rmSync(directory, { recursive: true }));
const zod = createRequire(import.meta.url).resolve('zod');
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

test.fails('exports an unchanged schema so that it is fully compatible with the version of 0.4', async () => {
  const { z } = createRequire(import.meta.url)(zod);
  const parsed = (schema) => parseSchema('JSON', { schema: JSON.stringify(schema) });
  const registered = parsed(z.toJSONSchema(z.object({ email: z.email() })));
  const file = parsed(await exported('exports.user = z.object({ email: z.email() });'));
  expect(checkCompatibility(file, [{ schema: registered, version: 1 }], 'FULL').isCompatible).toBe(true);
});
