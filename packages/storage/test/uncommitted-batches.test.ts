import { seededRandom } from '@millrace/platform/simulated';
import { openLog, type Log } from '@millrace/storage';
import { expect, test } from 'vitest';
import { MAX_COPIED_BATCH_BYTES, MAX_UNCOMMITTED_BYTES, UncommittedSlice } from '../src/log/uncommitted-batches.js';
import { asClient, batchOf, logOptions, memoryEnvironment, newLog } from './world.js';

const replicated = { ...asClient, isReplicated: true };

function read(log: Log, offset: number, isFollower = true, maxBytes = 100_000) {
  return log.read(offset, maxBytes, { upTo: 'logEnd', minOneBatch: true, isFollower }).records;
}

/** Reads in two parts, and releases the slice. */
async function textOf(slice, split = 0): Promise<string> {
  const bytes = Buffer.alloc(slice.byteLength + 1);
  await slice.readInto(bytes, 1, 0, split);
  await slice.readInto(bytes, 1 + split, split, slice.byteLength - split);
  slice.release();
  return bytes.toString('latin1', 1);
}

function isInMemory(log: Log, offset: number): boolean {
  const slice = read(log, offset);
  slice?.release();
  return slice instanceof UncommittedSlice;
}

function logsOfOneNode(count: number): Promise<Log[]> {
  const environment = memoryEnvironment();
  const open = (partition: number) => openLog(environment, logOptions({}, { partition, directory: `/data/orders-${partition}` }));
  return Promise.all(Array.from({ length: count }, (_, partition) => open(partition)));
}

test.each([1, 2, 3])('a follower gets what the file had at its read, whatever happens until it is sent: seed %i', async (seed) => {
  const random = seededRandom(seed);
  const logs = await logsOfOneNode(3);
  let unsent = [];
  let compared = 0;
  for (let step = 0; step < 600; step++) {
    const log = logs[random.below(logs.length)];
    const offset = Math.max(0, log.logEndOffset - random.below(5));
    const action = random.below(20);
    if (action < 8) {
      const values = [String(step).repeat(random.below(3000)), 'b'].slice(0, 1 + random.below(2));
      log.append(batchOf(values), random.below(10) === 0 ? asClient : replicated);
    } else if (action < 11) log.updateHighWatermark(offset);
    else if (action === 11) log.truncateTo(offset);
    else if (action < 19) {
      const maxBytes = random.below(60_000);
      const slice = read(log, offset, true, maxBytes);
      if (!(slice instanceof UncommittedSlice)) slice?.release();
      else {
        expect(offset).toBeGreaterThanOrEqual(log.highWatermark);
        unsent.push({ log, slice, truncations: log.truncations, expected: await textOf(read(log, offset, false, maxBytes)) });
      }
    } else {
      for (const { log: source, slice, truncations, expected } of unsent) {
        const sent = await textOf(slice, random.below(slice.byteLength)).catch((error) => error.message);
        expect(source.truncations === truncations ? sent === expected : sent.endsWith('truncated while it was read')).toBe(true);
        compared++;
      }
      unsent = [];
    }
  }
  expect(compared).toBeGreaterThan(10);
});

test('only a follower gets a copy, and only until the batch is committed or truncated', async () => {
  const log = await newLog();
  for (const value of ['a', 'b', 'c']) log.append(batchOf([value]), replicated);
  expect(read(log, 0, false)).not.toBeInstanceOf(UncommittedSlice);
  log.updateHighWatermark(1);
  expect([0, 1, 2].map((offset) => isInMemory(log, offset))).toEqual([false, true, true]);
  log.truncateTo(2);
  log.append(batchOf(['d']), asClient);
  expect([1, 2].map((offset) => isInMemory(log, offset))).toEqual([false, false]);
});

test('a follower stops before damage that the leader has found in the file', async () => {
  const log = await newLog();
  for (const value of ['a', 'b']) log.append(batchOf([value]), replicated);
  await log.flush();
  log.segments.active.held.file.writeSync(Uint8Array.of(0xff), 0, 1, 65);
  expect(log.damage.checkAt(0)).toBe(true);
  expect(read(log, 0)).toBeNull();
});

test('the logs of a node share a limit in bytes, and use the memory again', async () => {
  const logs = await logsOfOneNode(10);
  const append = (log: Log): boolean => {
    const { baseOffset } = log.append(batchOf(['x'.repeat(MAX_COPIED_BATCH_BYTES / 2 - 50)]), replicated);
    return isInMemory(log, baseOffset);
  };
  let copies = 0;
  while (append(logs[copies % logs.length])) copies++;
  expect(copies).toBe(MAX_UNCOMMITTED_BYTES / MAX_COPIED_BATCH_BYTES);
  for (const log of logs) log.updateHighWatermark(log.logEndOffset);
  expect(append(logs[0])).toBe(true);
});
