import { chmodSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startBroker } from '../../src/index.js';

test.skipIf(process.platform === 'win32').each([
  ['an existing directory', 0o755, 0o750],
  ['a directory that belongs to a group', 0o2775, 0o2770],
  ['a directory that all users share', 0o1777, 0o1777],
])('other users cannot read the data in %s', async (_, before, after) => {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-modes-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  chmodSync(directory, before);
  const broker = await startBroker({ directory, logLevel: 'silent' });
  await broker.stop();
  expect(statSync(directory).mode & 0o7777).toBe(after);
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  expect(names).toContain('__cluster_metadata-0/00000000000000000000.log');
  expect(names.filter((name) => (statSync(join(directory, name)).mode & 0o027) !== 0)).toEqual([]);
});
