/** The built packages in Bun and Deno, as an application imports them. */
import { execFile, execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';

const root = join(import.meta.dirname, '../..');
const runtimes = [
  { name: 'Bun', path: join(root, 'tests/.cache/bun/bin/bun'), flags: ['run', '--no-install'] },
  { name: 'Deno', path: join(root, 'tests/.cache/deno/deno'), flags: ['run', '--no-lock', '--allow-all'] },
];

for (const { name, path, flags } of runtimes) {
  const missing = existsSync(path) ? null : `missing: ${name}, which .ci/install fetches`;
  describe.skipIf(missing !== null)(titled(name, missing), () => {
    beforeAll(() => {
      const packages = ['broker', 'client', 'schema-registry', 'serde'].map((each) => join(root, 'packages', each));
      execFileSync(process.execPath, [join(root, 'node_modules/typescript/bin/tsc'), '-b', ...packages], { stdio: 'inherit' });
    });

    test('runs the clients, the broker and the schema registry, and exits when they are closed', async () => {
      const directory = mkdtempSync(join(tmpdir(), 'millrace-runtime-'));
      onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
      const env = { ...process.env, DENO_DIR: join(directory, 'cache'), DENO_NO_UPDATE_CHECK: '1', DO_NOT_TRACK: '1', NO_COLOR: '1' };
      const args = [...flags, join(import.meta.dirname, 'in-runtime.ts'), join(directory, 'data')];
      const { stdout } = await promisify(execFile)(path, args, { env, timeout: 550_000, killSignal: 'SIGKILL' });
      expect(stdout.split('\n')).toEqual(expect.arrayContaining(['TLS and SASL', 'data on disk', 'schema registry', 'cluster']));
      // The broker warns if its worker threads do not start.
      expect(stdout).not.toContain('thread');
    });
  });
}
