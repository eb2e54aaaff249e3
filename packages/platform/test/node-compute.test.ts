import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { nodeClock, nodeCompute } from '../src/index.js';
import { memoryLogger } from '../src/memory/index.js';
import { doubleTask, isMainTask } from './tasks.js';

test('runs more tasks than there are threads, and leaves their input as it is', async () => {
  const compute = nodeCompute();
  const bytes = Uint8Array.from({ length: 100 }, (_, index) => index);
  const doubled = await Promise.all(Array.from(bytes, (_, index) => compute.run(doubleTask, bytes.subarray(index, index + 1))));
  expect(doubled).toEqual(Array.from(bytes, (byte) => Uint8Array.of(byte * 2)));
  expect(bytes[99]).toBe(99);
  expect(await compute.run(isMainTask, null)).toBe(false);
});

test('rejects with the message of the task, and goes on', async () => {
  const compute = nodeCompute();
  await expect(compute.run(doubleTask, new Uint8Array(0))).rejects.toThrow('nothing to double');
  expect(await compute.run(doubleTask, Uint8Array.of(4))).toEqual(Uint8Array.of(8));
});

test.each([
  ['without its script', () => new URL('./missing.js', import.meta.url)],
  ['in a bundle that has no import.meta.url', () => new URL('./tasks-worker.js', undefined)],
])('runs tasks on the event loop %s, and warns once', async (_, script) => {
  const logger = memoryLogger(nodeClock());
  const compute = nodeCompute(logger);
  const results = await Promise.all([1, 2, 3, 4, 5].map(() => compute.run({ ...isMainTask, script }, null)));
  expect(results).toEqual([true, true, true, true, true]);
  await expect(compute.run({ ...doubleTask, script }, new Uint8Array(0))).rejects.toThrow('nothing to double');
  expect(logger.lines.filter((line) => line.includes('cannot start a worker thread'))).toHaveLength(1);
});

test('keeps the process alive while a task runs, and not longer', () => {
  const source = (path: string): string => JSON.stringify(new URL(path, import.meta.url));
  const script = `import { nodeCompute } from ${source('../src/node/node-compute.ts')};
    import { doubleTask } from ${source('./tasks.ts')};
    void nodeCompute().run(doubleTask, Uint8Array.of(3)).then(([six]) => {
      console.log(six);
      setTimeout(() => console.log('still alive'), 30_000).unref();
    });`;
  const options = ['--conditions=@millrace/source', '--import', 'tsx', '--input-type=module', '-e', script];
  const { stdout, stderr, status } = spawnSync(process.execPath, options, { cwd: import.meta.dirname, encoding: 'utf8' });
  expect([stdout, stderr, status]).toEqual(['6\n', '', 0]);
});
