/**
 * Runs the other tests of this package on NestJS 12. The workspace has NestJS 11, and .ci/install puts 12 into a directory of its own.
 * Copies of our sources find that directory's modules first and the workspace's second, also in child processes.
 */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';

const root = join(import.meta.dirname, '../../..');
const installed = join(root, 'tests/.cache/nestjs-12');

function copyPackage(): string {
  const copy = join(mkdtempSync(join(tmpdir(), 'millrace-nestjs-')), 'package');
  mkdirSync(copy);
  symlinkSync(join(installed, 'node_modules'), join(copy, 'node_modules'), 'junction');
  symlinkSync(join(root, 'node_modules'), join(copy, '../node_modules'), 'junction');
  for (const name of ['src', 'test']) cpSync(join(import.meta.dirname, '..', name), join(copy, name), { recursive: true });
  const tsconfig = JSON.stringify({ compilerOptions: { target: 'ES2023', experimentalDecorators: true } });
  for (const name of ['tsconfig.json', 'test/tsconfig.json']) writeFileSync(join(copy, name), tsconfig);
  writeFileSync(join(copy, 'package.json'), JSON.stringify({ type: 'module' }));
  return copy;
}

const copy = existsSync(join(installed, 'fetched')) ? copyPackage() : null;

test('the copies import NestJS 12', async ({ skip }) => {
  skip(copy === null, 'missing: NestJS 12, which .ci/install fetches');
  expect((await import(join(copy, 'test/application.ts'))).nestVersion).toBe(12);
});

if (copy !== null) {
  afterAll(() => rmSync(dirname(copy), { recursive: true }));
  const files = readdirSync(import.meta.dirname).filter((name) => name.endsWith('.test.ts') && name !== basename(import.meta.filename));
  for (const name of files) describe(name, () => import(join(copy, 'test', name)));
}
