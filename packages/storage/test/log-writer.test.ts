import { FileError } from '@millrace/platform';
import { describe, expect, test, vi } from 'vitest';
import { type Log, openLog } from '../src/index.js';
import { type Logs, withLogs } from './simulated-logs.js';
import { asClient, batchOf, logOptions, memoryEnvironment, newLog, valuesFrom } from './world.js';

test('begins a large write in the thread pool at once, and keeps the order of the small batches around it', async () => {
  const environment = memoryEnvironment();
  // On a busy machine the first write would count as slow, and send the next one to the thread pool too.
  vi.spyOn(environment.timers, 'idleMs').mockReturnValue(0);
  const log = await newLog(environment);
  const pooled = vi.spyOn(log.segments.active.held.file, 'writev');
  const values = ['before', 'x'.repeat(300_000), 'after'];
  for (const value of values) log.append(batchOf([value]), asClient);
  expect(pooled.mock.calls.map(([buffers]) => buffers.length)).toEqual([2]);
  expect(log.writtenOffset).toBe(0);
  await log.whenWritten(3);
  expect(pooled).toHaveBeenCalledOnce();
  expect(await valuesFrom(log, 0)).toEqual(values);
});

test('begins the next write before the responses', async () => {
  const log = await newLog();
  const pooled = vi.spyOn(log.segments.active.held.file, 'writev');
  const values = ['x'.repeat(300_000), 'y'.repeat(300_000)];
  for (const value of values) log.append(batchOf([value]), asClient);
  await log.whenWritten(1);
  expect(pooled).toHaveBeenCalledTimes(2);
  await log.whenWritten(2);
  expect(await valuesFrom(log, 0)).toEqual(values);
});

test('writes the logs of one turn side by side if they have enough, except for the last log', async () => {
  const environment = memoryEnvironment();
  const values = ['x'.repeat(30_000), 'small', 'y'.repeat(30_000), 'z'.repeat(30_000)];
  const logs = await Promise.all(values.map((_, at) => openLog(environment, logOptions({}, { directory: `/data/t-${at}` }))));
  const pooled = logs.map((log) => vi.spyOn(log.segments.active.held.file, 'writev'));
  for (const [at, log] of logs.entries()) log.append(batchOf([values[at]!]), asClient);
  expect(pooled.map(({ mock }) => mock.calls.length)).toEqual([0, 0, 0, 0]);
  logs[1]!.append(batchOf([values[0]!]), asClient);
  await Promise.all(logs.map((log) => log.whenWritten(log.logEndOffset)));
  expect(pooled.map(({ mock }) => mock.calls.length)).toEqual([1, 1, 1, 0]);
  expect((await Promise.all(logs.map((log) => valuesFrom(log, 0)))).flat()).toEqual(values.toSpliced(2, 0, values[0]!));
});

test('continues a write of several batches where the system has stopped it', async () => {
  const log = await newLog();
  const { file } = log.segments.active.held;
  file.writevSync = (buffers, position) => {
    const bytes = Buffer.concat(buffers).subarray(0, 50);
    return file.writeSync(bytes, 0, bytes.length, position);
  };
  const values = ['one', 'two', 'three'];
  for (const value of values) log.append(batchOf([value]), asClient);
  await log.whenWritten(3);
  expect(await valuesFrom(log, 0)).toEqual(values);
});

test('writes each batch once if a slow write is followed by a mark that finds no room', async () => {
  const environment = memoryEnvironment();
  const log = await openLog(environment, logOptions({ markedSegmentBytes: 1 }));
  const { active } = log.segments;
  vi.spyOn(active, 'mark').mockImplementation(() => {
    throw new FileError('ENOSPC', 'open', 'mark');
  });
  let nowMs = 0;
  vi.spyOn(environment.clock, 'monotonic').mockImplementation(() => (nowMs += 30));
  const pooled = vi.spyOn(active.held.file, 'writev');
  // A write takes 512 batches at most.
  for (let count = 0; count < 600; count++) log.append(batchOf(['a']), asClient);
  await log.whenWritten(600);
  expect(pooled).toHaveBeenCalledOnce();
});

test.each([
  ['closed', (log: Log) => log.abandon()],
  ['truncated again', (log: Log) => log.truncateTo(0)],
])('does not write the batches of a log that is %s while a truncation is synced', async (_name, change) => {
  const log = await newLog();
  log.append(batchOf(['old']), asClient);
  await log.whenWritten(1);
  log.truncateTo(0);
  const { file } = log.segments.active.held;
  vi.spyOn(file, 'sync').mockImplementation(() => Promise.resolve().then(() => void change(log)));
  const writev = vi.spyOn(file, 'writev');
  log.append(batchOf(['new']), asClient);
  await expect(log.whenWritten(1)).rejects.toThrow(/closed|truncated/);
  await expect.poll(() => log.writer.isIdle).toBe(true);
  expect(writev).not.toHaveBeenCalled();
});

describe('after a slow write', () => {
  const slowCallMs = [30, 30] as const;
  const fastCallMs = [1, 1] as const;

  /** Returns a function that writes 100 batches one by one, and counts those that have used the thread pool. */
  async function afterSlowWrite({ create, node }: Logs): Promise<(meanwhile?: () => void) => Promise<number>> {
    const log = await create('0:a=1');
    const write = () => log.whenWritten(log.append(batchOf(['b']), asClient).lastOffset + 1);
    node.disk.faults.callMs = slowCallMs;
    await write();
    const { file } = log.segments.active.held;
    const writev = file.writev.bind(file);
    return async (meanwhile) => {
      let pooled = 0;
      file.writev = (buffers, position) => {
        pooled++;
        const written = writev(buffers, position);
        meanwhile?.();
        return written;
      };
      for (let count = 0; count < 100; count++) await write();
      return pooled;
    };
  }

  test('stays in the thread pool for as long as the disk is slow', () =>
    withLogs(async (logs) => {
      const countPooled = await afterSlowWrite(logs);
      expect(await countPooled()).toBe(100);
      logs.node.disk.faults.callMs = fastCallMs;
      expect(await countPooled()).toBe(64);
    }));

  test('leaves the thread pool although each result waits for the event loop', () =>
    withLogs(async (logs) => {
      const countPooled = await afterSlowWrite(logs);
      logs.node.disk.faults.callMs = fastCallMs;
      expect(await countPooled(() => logs.node.pause(50))).toBe(64);
    }));
});
