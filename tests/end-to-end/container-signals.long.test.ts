/** Runs deploy/container/run.sh as process 1, for which the kernel has no default handlers of signals. Scripts stand in for the programs. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { testDirectory } from '../connect/worker-process.js';
import { missingNamespaces } from '../processes/isolated-hosts.js';

const missing = missingNamespaces();
const script = join(import.meta.dirname, '../../deploy/container/run.sh');
const childrenOf = (pid: number, column: string): string[] =>
  execFileSync('ps', ['-o', `${column}=`, '--ppid', String(pid)], { encoding: 'utf8' })
    .trim()
    .split(/\s+/);

async function start(broker: string, env: object = {}) {
  const bin = testDirectory();
  const program = `#!${process.execPath}\n${broker}\nconsole.log('running'); setInterval(() => {}, 1000);`;
  writeFileSync(join(bin, 'millrace-broker'), program, { mode: 0o755 });
  writeFileSync(join(bin, 'millrace'), '#!/bin/sh\necho applied', { mode: 0o755 });
  const command = ['sh', '-c', 'mount -n -t tmpfs tmpfs /dev/shm && exec "$0"', script];
  const child = spawn('unshare', ['--mount', '--pid', '--kill-child', ...command], {
    env: { PATH: `${bin}:${process.env['PATH']}`, ...env },
  });
  const exitCode = once(child, 'close').then(([code]) => code);
  onTestFinished(async () => void (child.kill('SIGKILL'), await exitCode));
  let output = '';
  child.stdout.on('data', (text) => (output += text));
  await expect.poll(() => output).toContain('running');
  return { pid: Number(childrenOf(child.pid, 'pid')[0]), exitCode, output: () => output };
}

describe.skipIf(missing !== null)(titled('the entry point of the image', missing), () => {
  test.each(['SIGTERM', 'SIGINT', 'SIGHUP'])('ends at %s although the broker has no handler yet', async (signal) => {
    const { pid, exitCode } = await start('');
    process.kill(pid, signal);
    expect(await exitCode).toBe(143);
  });

  test.each([0, 1])('waits for the shutdown through further signals, and returns its exit code %i', async (code) => {
    const { pid, exitCode, output } = await start(`
      process.on('SIGTERM', () => console.log('stopping'));
      process.on('SIGUSR2', () => process.exit(${code}));`);
    for (const count of [1, 2]) {
      process.kill(pid, 'SIGTERM');
      await expect.poll(() => output().match(/stopping/g)).toHaveLength(count);
    }
    process.kill(pid, 'SIGUSR2');
    expect(await exitCode).toBe(code);
  });

  test('returns the exit code of a broker that fails', async () => {
    const { pid, exitCode } = await start("process.on('SIGHUP', () => process.exit(7));");
    process.kill(Number(childrenOf(pid, 'pid')[0]), 'SIGHUP');
    expect(await exitCode).toBe(7);
  });

  test('leaves no process behind when it has applied a file', async () => {
    const { pid, output } = await start('', { MILLRACE_APPLY: script });
    await expect.poll(output).toContain('applied');
    await expect.poll(() => childrenOf(pid, 'comm')).toEqual([expect.stringMatching(/millrace-broker|node|MainThread/)]);
    expect(() => childrenOf(Number(childrenOf(pid, 'pid')[0]), 'pid')).toThrow('Command failed');
  });
});
