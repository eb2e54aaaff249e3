/** The Redis connectors as users run them, on a real server, which is killed in between. */
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { Producer } from '@millrace/producer';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { freePort } from '@millrace/tests/processes/free-port.js';
import { bundleProgram, type Program } from '@millrace/tests/processes/program.js';
import { workerProperties } from '@millrace/tests/connect/worker-properties.js';

const missing = spawnSync('redis-server', ['--version']).status === 0 ? null : 'missing: redis-server';

async function end(child: ChildProcess | undefined, signal: NodeJS.Signals): Promise<void> {
  if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
  const ended = once(child, 'exit');
  child.kill(signal);
  await ended;
}

describe.skipIf(missing !== null)(titled('Redis', missing), () => {
  let port: number;
  let directory: string;
  let server: ChildProcess;
  let broker: RunningBroker;
  let program: Program;
  let worker: ChildProcess;
  let url: string;

  /** Each write is on disk before its reply, so a kill loses nothing. */
  const run = (): void => {
    const options = { port: String(port), bind: '127.0.0.1', dir: directory, appendonly: 'yes', appendfsync: 'always', save: '' };
    server = spawn(
      'redis-server',
      Object.entries(options).flatMap(([name, value]) => [`--${name}`, value]),
      { stdio: 'ignore' },
    );
  };
  const redis = (...command: string[]): string =>
    spawnSync('redis-cli', ['-p', String(port), ...command], { encoding: 'utf8' }).stdout.trim();

  beforeAll(async () => {
    port = await freePort();
    directory = mkdtempSync(join(tmpdir(), 'millrace-redis-'));
    run();
    broker = await startBroker();
    program = bundleProgram('millrace-connect');
    const settings = join(directory, 'worker.properties');
    writeFileSync(
      settings,
      Object.entries(workerProperties(broker.bootstrapServers))
        .map((entry) => entry.join('='))
        .join('\n'),
    );
    worker = spawn(process.execPath, [program.path, settings], { stdio: ['ignore', 'pipe', 'inherit'] });
    url = await new Promise<string>((resolve, reject) => {
      let output = '';
      worker.once('exit', () => reject(new Error(`The worker has ended: ${output}`)));
      worker.stdout!.setEncoding('utf8').on('data', (text: string) => {
        output += text;
        const address = /listens on (\S+)\n/.exec(output)?.[1];
        if (address !== undefined) resolve(address);
      });
    });
  });
  afterAll(async () => {
    await end(worker, 'SIGTERM');
    await broker?.stop();
    await end(server, 'SIGKILL');
    program?.remove();
    rmSync(directory, { recursive: true });
  });

  test('entries of a stream arrive as strings, also after the server was killed', async () => {
    const create = async (name: string, config: Record<string, string>): Promise<void> => {
      const body = JSON.stringify({ 'redis.uri': `redis://127.0.0.1:${port}`, ...config });
      expect((await fetch(`${url}/connectors/${name}/config`, { method: 'PUT', body })).status).toBe(201);
    };
    await create('source', { 'connector.class': 'RedisStreamSource', 'redis.stream.name': 'visits', 'value.converter': 'JsonConverter' });
    await create('sink', { 'connector.class': 'RedisSink', topics: 'visits', 'redis.command': 'SET', 'redis.key': 'copy' });
    await expect.poll(() => redis('PING')).toBe('PONG');
    const first = redis('XADD', 'visits', '*', 'page', '/a');
    await expect.poll(() => redis('GET', `copy:${first}`)).toContain('"page":"/a"');

    await end(server, 'SIGKILL');
    run();
    await expect.poll(() => redis('PING')).toBe('PONG');
    const second = redis('XADD', 'visits', '*', 'page', '/b');
    await expect.poll(() => redis('GET', `copy:${second}`)).toContain('"page":"/b"');

    await using producer = new Producer({ bootstrapServers: broker.bootstrapServers });
    await producer.send({ topic: 'visits', key: first, value: null });
    await expect.poll(() => redis('EXISTS', `copy:${first}`)).toBe('0');
  });
});
