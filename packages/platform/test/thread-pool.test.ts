import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { nodeFiles } from '../src/node/node-files.js';
import type { Done } from '../src/node/thread-pool.js';

afterEach(() => {
  vi.restoreAllMocks();
});

/** Creates directories with two files each. */
function directoriesWithFiles(count: number): string[] {
  const root = fs.mkdtempSync(join(tmpdir(), 'millrace-pool-'));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  return Array.from({ length: count }, (_, index) => {
    const directory = join(root, `t-${index}`);
    fs.mkdirSync(directory);
    for (const name of ['a', 'b']) fs.writeFileSync(join(directory, name), name);
    return directory;
  });
}

test.each(['remove', 'removeDirectory'] as const)('%s takes one thread of the pool, however many are called', async (operation) => {
  const directories = directoriesWithFiles(8);
  const paths = operation === 'remove' ? directories.map((directory) => join(directory, 'a')) : directories;
  const { unlink } = fs;
  let running = 0;
  let most = 0;
  const spy = vi.spyOn(fs, 'unlink').mockImplementation((file, done) => {
    most = Math.max(most, ++running);
    unlink(file, (error) => {
      running--;
      done(error);
    });
  });
  await Promise.all(paths.map((path) => nodeFiles()[operation](path)));
  expect(paths.filter((path) => fs.existsSync(path))).toEqual([]);
  expect(spy).toHaveBeenCalledTimes(operation === 'remove' ? paths.length : 2 * paths.length);
  expect(most).toBe(1);
});

test('removeDirectory removes a link to a directory, but not its files', async () => {
  const [directory] = directoriesWithFiles(1);
  fs.symlinkSync(directory!, `${directory}.link`, 'junction');
  await nodeFiles().removeDirectory(`${directory}.link`);
  expect([fs.existsSync(`${directory}.link`), fs.readdirSync(directory!)]).toEqual([false, ['a', 'b']]);
});

test('removals of invalid paths reject, and free their threads', async () => {
  const [directory] = directoriesWithFiles(1);
  for (let count = 0; count < 8; count++) await expect(nodeFiles().remove('a\0b')).rejects.toThrow('ERR_INVALID_ARG_VALUE');
  await nodeFiles().remove(join(directory!, 'a'));
  expect(fs.readdirSync(directory!)).toEqual(['b']);
});

test.skipIf(process.platform === 'win32').each([
  ['a large removed file in the thread pool', 2 << 20, true, 1],
  ['a small removed file at once', 1, true, 0],
  ['a file that still has a name at once', 2 << 20, false, 0],
])('closes %s (needs open files without a name)', async (_name, size, isRemoved, pooled) => {
  const path = join(directoriesWithFiles(1)[0]!, 'a');
  const file = nodeFiles().open(path, 'readWrite');
  file.truncate(size);
  if (isRemoved) await nodeFiles().remove(path);
  const [close, closeSync] = [vi.spyOn(fs, 'close'), vi.spyOn(fs, 'closeSync')];
  file.close();
  await expect.poll(() => close.mock.calls.length).toBe(pooled);
  expect(closeSync).toHaveBeenCalledTimes(1 - pooled);
});

test('slow calls leave a thread for reads and writes while a name lookup has one', async () => {
  // Calls of other tests may still run, so this one counts in a module of its own.
  vi.resetModules();
  const { callInTurn, withLookupThread } = await import('../src/node/thread-pool.js');
  let endLookup = (): void => {};
  const lookup = withLookupThread(() => new Promise<void>((resolve) => (endLookup = resolve)));
  const running: Done[] = [];
  const calls = Array.from({ length: 3 }, () => callInTurn((_target, done) => running.push(done), 0));
  await new Promise(setImmediate);
  expect(running).toHaveLength(2);
  endLookup();
  await lookup;
  await new Promise(setImmediate);
  expect(running).toHaveLength(3);
  for (const done of running) done(null);
  await Promise.all(calls);
});

test.each([
  [['/a'], '/a/metadata/quorum-state'],
  [['/a', '/ab', '/c'], '/a/metadata'],
  [['/a'], '/ab/t-0/0.log'],
])('while the calls in %j hang, those for %s go on', async (hanging, path) => {
  vi.resetModules();
  const { callInTurn, queueOf, separateQueue } = await import('../src/node/thread-pool.js');
  for (const directory of ['/a', '/ab/', '/c', '/a/metadata']) separateQueue(directory, { isUrgent: directory === '/a/metadata' });
  let recover = (): void => {};
  const recovered = new Promise<void>((resolve) => (recover = resolve));
  const hang = (_target: number, done: Done): void => void recovered.then(() => done(null));
  const slow = hanging.flatMap((directory) => Array.from({ length: 20 }, () => callInTurn(hang, 0, queueOf(`${directory}/t-0/0.log`))));
  const healthy = vi.fn((_target: number, done: Done) => done(null));
  for (let count = 0; count < 5; count++) void callInTurn(healthy, 0, queueOf(path));
  await new Promise(setImmediate);
  expect(healthy).toHaveBeenCalledTimes(5);
  recover();
  await Promise.all(slow);
});
