/** Runs redis-server with the durability of the broker that it is compared with. */
import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { beforeExitBySignal } from '../interruption.js';
import { freePorts, HOST, stopProcess, type RunningBroker } from '../macro/millrace-process.js';

const START_LIMIT_MS = 60_000;

/** Null if the program is not installed. */
export function redisVersion(program: string = 'redis-server'): string | null {
  const { status, stdout } = spawnSync(program, ['--version'], { encoding: 'utf8' });
  return status === 0 ? (/v=(\S+)/.exec(stdout)?.[1] ?? 'unknown') : null;
}

/**
 * Like the broker, Redis writes each change to a file before it responds, and with `syncs` also syncs that file. It makes no snapshots and
 * never rewrites the file, which saves it work.
 */
export function redisSettings(syncs: boolean): string[] {
  return ['--appendonly', 'yes', '--appendfsync', syncs ? 'always' : 'no', '--save', '', '--auto-aof-rewrite-percentage', '0'];
}

export async function startRedis(directory: string, syncs: boolean): Promise<Pick<RunningBroker, 'address' | 'pid' | 'stop'>> {
  const port = (await freePorts(1))[0]!;
  mkdirSync(directory, { recursive: true });
  const settings = ['--bind', HOST, '--port', String(port), '--dir', directory, ...redisSettings(syncs)];
  const child = spawn('redis-server', settings, { stdio: ['ignore', 'pipe', 'inherit'] });
  beforeExitBySignal(() => child.kill('SIGKILL'));
  const limit = setTimeout(() => child.kill('SIGKILL'), START_LIMIT_MS);
  await new Promise<void>((resolve, reject) => {
    let output = '';
    child.stdout.on('data', (text: Buffer) => {
      output += text.toString();
      if (output.includes('Ready to accept connections')) resolve();
    });
    child.once('error', reject);
    child.once('exit', () => reject(new Error(`redis-server did not start: ${output.trim()}`)));
  }).finally(() => clearTimeout(limit));
  return { address: { host: HOST, port }, pid: child.pid!, stop: () => stopProcess(child) };
}
