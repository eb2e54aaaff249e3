import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const generatedPages = [':!docs/reference', ':!docs/configuration.md', ':!docs/protocol.md'];

test('no table row of a written page exceeds 200 columns', () => {
  const search = ['grep', '-nE', '^\\|.{200,}', '--', '*.md', ...generatedPages];
  const { stdout, stderr } = spawnSync('git', search, { cwd: join(import.meta.dirname, '../..'), encoding: 'utf8' });
  expect(stdout + stderr).toBe('');
});
