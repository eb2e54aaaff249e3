/** Keeps `npm run soak` working. A run of seconds does not judge flatness. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { testDirectory } from '../connect/worker-process.js';
import type { Report } from './report.js';

const missing = spawnSync('prometheus', ['--version']).status === 0 ? null : 'missing: prometheus';

test.skipIf(missing !== null)(titled('the whole stack loses nothing in a short soak', missing), async () => {
  const out = testDirectory();
  const command = ['--conditions=@millrace/source', '--import', 'tsx', join(import.meta.dirname, 'soak.ts')];
  const soak = spawn(process.execPath, [...command, '--minutes=0.1', '--seed=26', `--out=${out}`], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => void soak.kill('SIGTERM'));
  const [output, [code]] = await Promise.all([text(soak.stdout), once(soak, 'exit')]);
  expect(code, output).toBe(0);

  const { verdict, readers, faults, figures } = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')) as Report;
  expect(verdict).toBe('passed');
  expect(faults[0]).toMatchObject({ signal: 'SIGKILL', target: 'node-2' });
  expect(readers.filter(({ read, acknowledged }) => read > 0 && read === acknowledged)).toHaveLength(7);
  const measured = figures.filter(({ of, peak }) => of === 'node-1' && peak > 0).map(({ kind }) => kind);
  expect(measured).toEqual(expect.arrayContaining(['resident MiB', 'open files', 'disk MiB']));
  expect(output).toContain('| open files');
});
