import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { afterAll, expect, test } from 'vitest';
import { createProject } from '../src/create-project.js';

const root = mkdtempSync(join(tmpdir(), 'millrace-create-'));
afterAll(() => rmSync(root, { recursive: true }));

test('creates a project whose tests pass', () => {
  const project = join(root, 'acme-shop');
  createProject(project);
  expect(readFileSync(join(project, 'src/sink.ts'), 'utf8')).toContain("name: 'AcmeShopSinkConnector'");
  expect(readFileSync(join(project, 'package.json'), 'utf8')).toMatch(/"@millrace\/connect": "file:.*connect"/);
  // The bundle replaces `npm install` and a build of all packages.
  symlinkSync(join(import.meta.dirname, '../../../node_modules'), join(project, 'node_modules'), 'junction');
  const outfile = join(project, 'tests.js');
  buildSync({
    entryPoints: [join(project, 'src/connectors.test.ts')],
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    conditions: ['@millrace/source'],
    external: ['fastify', 'fs-native-extensions'],
  });
  expect(execFileSync(process.execPath, [outfile], { encoding: 'utf8' })).toContain('pass 2');
});

test('refuses a wrong name, and a directory with files', () => {
  expect(() => createProject(join(root, 'My Shop'))).toThrow('My Shop: expected a name of small letters');
  createProject(join(root, 'used'));
  writeFileSync(join(root, 'used/README.md'), 'mine');
  expect(() => createProject(join(root, 'used'))).toThrow('is not empty');
  expect(readFileSync(join(root, 'used/README.md'), 'utf8')).toBe('mine');
});
