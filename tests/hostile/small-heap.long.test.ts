/** Runs the tests of limits that have no process of their own again, in workers with a small heap. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { beforeAll, expect, test } from 'vitest';
import { repository, testsToRepeat } from './limits-page.js';

let run: { code: number; errors: string; files };

beforeAll(async () => {
  const directory = await mkdtemp(join(tmpdir(), 'millrace-heap-'));
  const report = join(directory, 'report.json');
  const flags = ['--config', 'tests/hostile/small-heap.config.ts', '--reporter=json', '--reporter=dot', `--outputFile.json=${report}`];
  const vitest = spawn(process.execPath, ['node_modules/vitest/vitest.mjs', 'run', ...flags], {
    cwd: repository,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const [errors, [code]] = await Promise.all([text(vitest.stderr), once(vitest, 'exit')]);
  run = { code, errors, files: JSON.parse(readFileSync(report, 'utf8')).testResults };
  await rm(directory, { recursive: true });
}, 1_800_000);

test('no worker fails or runs out of memory', () => expect(run.code === 0 ? '' : `exit code ${run.code}\n${run.errors}`).toBe(''));

test.for(testsToRepeat.map((one) => [one.name, one] as const))('%s', ([, { file, pattern }], { skip }) => {
  const results = run.files.find(({ name }) => name === join(repository, file))?.assertionResults ?? [];
  const found = results.filter(({ fullName }) => pattern.test(fullName));
  const ran = found.filter(({ fullName }) => !fullName.includes('missing: '));
  if (found.length > 0 && ran.length === 0) skip(found[0].fullName);
  expect(ran.flatMap(({ failureMessages }) => failureMessages)).toEqual([]);
  expect(new Set(ran.map(({ status }) => status))).toEqual(new Set(['passed']));
});
