import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { startMetricsServer } from '../src/index.js';

/** The agent of the parent has taken a free port. Its children inherit `--import`, and get a port that is in use. */
const PARENT = `
  import { fork } from 'node:child_process';
  import { Worker } from 'node:worker_threads';
  process.env.KAFKA_OPTS = process.argv[2];
  new Worker('./child.mjs').on('exit', () => fork('./child.mjs'));
`;

test('a port in use stops the application, but not its worker threads and forked processes', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'metrics-agent-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const occupant = await startMetricsServer({ host: '127.0.0.1', port: 0, metrics: () => Promise.resolve('') });
  onTestFinished(() => occupant.close());
  // The loader of tsx does not work in worker threads.
  await build({
    entryPoints: [join(import.meta.dirname, '../src/agent.ts')],
    outfile: join(cwd, 'agent.mjs'),
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['@millrace/source'],
    banner: { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
  });
  writeFileSync(join(cwd, 'rules.yml'), '');
  writeFileSync(join(cwd, 'parent.mjs'), PARENT);
  writeFileSync(join(cwd, 'child.mjs'), "console.log('ran');");
  const optionFor = (port: number) => `-javaagent:jmx_exporter.jar=127.0.0.1:${port}:rules.yml`;
  const run = (port: number, ...args: string[]) =>
    spawnSync(process.execPath, ['--import', './agent.mjs', ...args], {
      cwd,
      env: { ...process.env, KAFKA_OPTS: optionFor(port) },
      encoding: 'utf8',
    });

  expect(run(occupant.port, 'child.mjs')).toMatchObject({ status: 1, stdout: '' });
  const parent = run(0, 'parent.mjs', optionFor(occupant.port));
  expect(parent).toMatchObject({ status: 0, stdout: 'ran\nran\n' });
  expect(parent.stderr).toMatch(/address already in use\. .* This child process runs without a metrics endpoint\./);
}, 60_000);
