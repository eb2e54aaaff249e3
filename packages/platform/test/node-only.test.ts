/** What only real processes can show: locks between processes, timers that keep a process alive, logging. */
import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { nodeClock, nodeFiles, nodeLogger, nodeNetwork, nodePlatform, nodeRandom, nodeTimers } from '../src/index.js';
import { memoryFiles } from '../src/memory/index.js';
import { listenOn } from './network-contract.js';

const base = fs.mkdtempSync(path.join(os.tmpdir(), 'millrace-platform-'));
afterAll(() => fs.rmSync(base, { recursive: true }));
const here = path.dirname(fileURLToPath(import.meta.url));

test('a lock keeps other processes out until it is released', () => {
  const file = path.join(base, '.lock');
  const tryElsewhere = (): string => {
    const script = `const fs = require('node:fs'); const { tryLock } = require('fs-native-extensions');
      process.stdout.write(String(tryLock(fs.openSync(${JSON.stringify(file)}, 'r+'))));`;
    return execFileSync(process.execPath, ['-e', script], { cwd: here, encoding: 'utf8' });
  };
  const lock = nodeFiles().lock(file);
  expect(lock).not.toBeNull();
  expect(tryElsewhere()).toBe('false');
  lock!.release();
  expect(tryElsewhere()).toBe('true');
});

test('a failed open throws a FileError with path and operation', () => {
  expect(() => nodeFiles().lock(path.join(base, 'none', '.lock'))).toThrow(expect.objectContaining({ code: 'ENOENT', operation: 'lock' }));
  expect(() => nodeFiles().open(path.join(base, 'none'), 'read')).toThrow(
    `open ${path.join(base, 'none')}: no such file or directory (ENOENT)`,
  );
  expect(() => nodeFiles().freeBytes(path.join(base, 'none'))).toThrow(expect.objectContaining({ code: 'ENOENT', operation: 'freeBytes' }));
});

test.skipIf(process.platform !== 'linux')('creates no directory in a parent that takes none (needs Linux)', () => {
  expect(() => nodeFiles().makeDirectory('/proc/none/data')).toThrow('makeDirectory /proc/none/data: ');
  nodeFiles().makeDirectory(path.join(base, 'new', 'data'));
  nodeFiles().makeDirectory(path.join(base, 'new', 'data'));
  expect(nodeFiles().list(path.join(base, 'new'))).toEqual(['data']);
});

test('the process ends if only timers without keepAlive are left', () => {
  const source = path.join(here, '../src/node/node-timers.ts');
  const run = (keepAlive: boolean): string => {
    // A short timer without keepAlive can fire while the loader of tsx still keeps the process alive.
    const script = `import { nodeTimers } from ${JSON.stringify(pathToFileURL(source))};
      const timers = nodeTimers();
      timers.schedule(${keepAlive ? 20 : 500_000}, () => console.log('held'), { keepAlive: ${keepAlive} });
      timers.schedule(1e9, () => {}).cancel();
      timers.schedule(1e9, () => {}, { keepAlive: false });`;
    const { stdout, stderr, status } = spawnSync(process.execPath, ['--import', 'tsx', '--input-type=module', '-e', script], {
      cwd: here,
      encoding: 'utf8',
    });
    expect(stderr).toBe('');
    expect(status).toBe(0);
    return stdout;
  };
  expect(run(false)).toBe('');
  expect(run(true)).toBe('held\n');
});

test('listeners on a free port get a port each in the workers of node:cluster', () => {
  const script = path.join(base, 'workers.mjs');
  fs.writeFileSync(
    script,
    `import cluster from 'node:cluster';
    import { once } from 'node:events';
    if (cluster.isPrimary) {
      const ports = await Promise.all([cluster.fork(), cluster.fork()].map((worker) => once(worker, 'message')));
      process.stdout.write(String(new Set(ports.map(([port]) => port)).size));
      for (const worker of Object.values(cluster.workers)) worker.process.kill();
    } else {
      const { nodeNetwork } = await import(${JSON.stringify(pathToFileURL(path.join(here, '../src/node/node-network.ts')))});
      process.send((await nodeNetwork(null).listen({ host: '127.0.0.1', port: 0 }, () => {})).port);
    }`,
  );
  expect(
    execFileSync(process.execPath, ['--conditions=@millrace/source', '--import', 'tsx', script], { cwd: here, encoding: 'utf8' }),
  ).toBe('2');
});

test('many connections share the read buffer without mixing their bytes', async () => {
  const network = nodeNetwork(nodeTimers());
  const listener = await network.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
    connection.start({ onBytes: (view) => void connection.write(view.slice()), onDrain: () => {}, onClose: () => {} });
  });
  const echoes = Array.from({ length: 40 }, async (_, index) => {
    const connection = await network.connect({ host: '127.0.0.1', port: listener.port, timeoutMs: 60_000 });
    const receiver = listenOn(connection);
    const sent = Buffer.alloc(50_000, index);
    connection.write(sent);
    const received = await receiver.has(sent.length);
    connection.end();
    await receiver.closed;
    return received.equals(sent);
  });
  expect((await Promise.all(echoes)).every(Boolean)).toBe(true);
  await listener.close();
});

test('reads into the memory that the handler names, and into its own before and after', async () => {
  const network = nodeNetwork(nodeTimers());
  const sent = Buffer.alloc(1_000_000, 'abcdefg');
  const listener = await network.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
    listenOn(connection);
    connection.write(sent);
    connection.end();
  });
  const connection = await network.connect({ host: '127.0.0.1', port: listener.port });
  const received = Buffer.alloc(sent.length);
  const [first, end] = [1, 900_000];
  let length = 0;
  let copied = 0;
  await new Promise((resolve) =>
    connection.start({
      nextMemory: () => (length >= first && length < end ? received.subarray(length, end) : null),
      onBytes: (view) => {
        if (view.buffer !== received.buffer) {
          received.set(view, length);
          copied += view.length;
        }
        length += view.length;
      },
      onDrain: () => {},
      onClose: resolve,
    }),
  );
  expect(received.equals(sent)).toBe(true);
  expect(copied).toBeGreaterThan(sent.length - end);
  expect(copied).toBeLessThan(sent.length / 2);
  await listener.close();
});

test('the logger writes text lines and JSON lines', () => {
  const clock = { now: () => 1_700_000_000_123, monotonic: () => 0 };
  let text = '';
  const write = (line: string): void => void (text += line);
  const plain = nodeLogger(clock, { write });
  plain.debug('hidden');
  plain.info('Started', { listeners: 2, directory: '/data' });
  expect(text).toBe('[2023-11-14 22:13:20,123] INFO Started (listeners=2 directory=/data)\n');
  text = '';
  const json = nodeLogger(clock, { write, format: 'json', level: 'warn' });
  json.info('hidden');
  json.child({ node: 1 }).error('Failed', { error: new Error('why') });
  const line = JSON.parse(text) as Record<string, unknown>;
  expect(line).toMatchObject({ time: 1_700_000_000_123, level: 50, node: 1, msg: 'Failed', error: { message: 'why' } });
});

test('a line of JSON keeps long numbers, causes and cycles, and no field replaces its level', () => {
  let text = '';
  const logger = nodeLogger({ now: () => 5, monotonic: () => 0 }, { format: 'json', write: (line) => (text = line) });
  const cycle: Record<string, unknown> = { list: [undefined, new Date(0)] };
  cycle['self'] = cycle;
  logger.info('a\nb', { id: 2n ** 63n - 1n, cycle, level: 'high', missing: undefined });
  expect(text).toBe(
    '{"level":30,"time":5,"id":9223372036854775807,"cycle":{"list":[null,"1970-01-01T00:00:00.000Z"],"self":"[Circular]"},"msg":"a\\nb"}\n',
  );
  logger.error('Failed', { error: Object.assign(new TypeError('outer', { cause: new Error('inner') }), { code: 'E' }) });
  expect(JSON.parse(text).error).toEqual({
    type: 'TypeError',
    message: 'outer: inner',
    stack: expect.stringMatching(/^TypeError: outer\n[^]*\ncaused by: Error: inner\n/),
    code: 'E',
  });
});

test('a name in a message cannot forge a line of the log or control a terminal', () => {
  let text = '';
  nodeLogger(nodeClock(), { write: (line) => (text += line) }).info('no user a\r\n[now] INFO b', { group: '\x1b[2J' });
  expect(text.slice(text.indexOf('INFO'))).toBe('INFO no user a\\x0d\\n[now] INFO b (group="\\u001b[2J")\n');
});

test('parts of a platform can be replaced', async () => {
  const platform = { ...nodePlatform({ log: { level: 'silent' } }), files: memoryFiles() };
  platform.files.makeDirectory('/only/here');
  expect(fs.existsSync('/only/here')).toBe(false);
  expect(Math.abs(platform.clock.now() - Date.now())).toBeLessThan(60_000);
  expect(nodeClock().monotonic()).toBeGreaterThan(0);
  expect(nodeRandom().bytes(10).length).toBe(10);
});

test('a listener without a host accepts IPv4 and IPv6 and shows IPv4 addresses in their usual form', async () => {
  const accepted: string[] = [];
  const network = nodeNetwork(nodeTimers());
  const listener = await network.listen({ host: '', port: 0 }, (connection) => {
    accepted.push(connection.remoteHost);
    connection.start({ onBytes: () => {}, onDrain: () => {}, onClose: () => {} });
    connection.end();
  });
  const hosts = [
    '127.0.0.1',
    ...(Object.values(os.networkInterfaces())
      .flat()
      .some((address) => address?.address === '::1')
      ? ['::1']
      : []),
  ];
  for (const host of hosts) {
    const connection = await network.connect({ host, port: listener.port });
    await new Promise<void>((resolve) => {
      connection.start({ onBytes: () => {}, onDrain: () => {}, onClose: () => resolve() });
    });
  }
  expect(accepted).toEqual(hosts);
  await listener.close();
});

test.each(['line', 'json'] as const)('a logger with the format %s can show messages below its first level', (format) => {
  let text = '';
  const logger = nodeLogger(nodeClock(), { format, level: 'silent', write: (line) => (text += line) });
  logger.withLevel!('debug').debug('shown');
  logger.error('hidden');
  expect([text.includes('shown'), text.includes('hidden')]).toEqual([true, false]);
});

test('timers run if their module is loaded while a test has fake timers', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  vi.resetModules();
  const timers = (await import('../src/node/node-timers.js')).nodeTimers();
  await new Promise<void>((resolve) => void timers.schedule(5, resolve));
});

test('timers run while a test has fake timers', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const timers = nodeTimers();
  const ran = [
    new Promise<void>((resolve) => void timers.schedule(1, resolve)),
    new Promise<void>((resolve) => timers.soon(resolve)),
    timers.runStepped(
      (function* () {
        yield;
      })(),
    ),
  ];
  expect(vi.getTimerCount()).toBe(0);
  await Promise.all(ran);
});
