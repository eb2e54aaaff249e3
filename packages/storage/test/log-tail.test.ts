import { seededRandom } from '@millrace/platform/simulated';
import { openLog, type Log } from '@millrace/storage';
import { expect, test, vi } from 'vitest';
import { MAX_COPIED_BATCH_BYTES, MAX_TAIL_BYTES } from '../src/log/log-tail.js';
import { asClient, batchOf, logOptions, memoryEnvironment, newLog } from './world.js';

const replicated = { ...asClient, isReplicated: true };

const follower = { upTo: 'logEnd', minOneBatch: true, isFollower: true };
const consumer = { upTo: 'highWatermark', minOneBatch: true, isConsumer: true };
const committedConsumer = { ...consumer, upTo: 'lastStable' };

function read(log: Log, offset: number, reader = follower, maxBytes = 2 ** 20) {
  return log.read(offset, maxBytes, reader).records;
}

function fromFile({ upTo }) {
  return { upTo, minOneBatch: true };
}

function commit(log: Log, value: string, options = {}): void {
  log.append(batchOf([value], options), asClient);
  log.updateHighWatermark(log.logEndOffset);
}

/** A log with offset 0, which a consumer has read. */
async function followedLog(): Promise<Log> {
  const log = await newLog();
  commit(log, 'first');
  read(log, 0, consumer).release();
  return log;
}

/** Reads in two parts, and releases the slice. */
async function textOf(slice, split = 0): Promise<string> {
  const bytes = Buffer.alloc(slice.byteLength + 1);
  await slice.readInto(bytes, 1, 0, split);
  await slice.readInto(bytes, 1 + split, split, slice.byteLength - split);
  slice.release();
  return bytes.toString('latin1', 1);
}

function isInMemory(log: Log, offset: number, reader = follower): boolean {
  const reads = vi.spyOn(log.segments.at(log.segments.floorIndex(offset)), 'readSync');
  const slice = read(log, offset, reader);
  void slice?.readInto(new Uint8Array(slice.byteLength), 0, 0, slice.byteLength);
  slice?.release();
  const count = reads.mock.calls.length;
  reads.mockRestore();
  return slice !== null && count === 0;
}

function logsOfOneNode(count: number): Promise<Log[]> {
  const environment = memoryEnvironment();
  const open = (partition: number) => openLog(environment, logOptions({}, { partition, directory: `/data/orders-${partition}` }));
  return Promise.all(Array.from({ length: count }, (_, partition) => open(partition)));
}

test.each([1, 2, 3])('a reader gets what the file had at its read, whatever happens until it is sent: seed %i', async (seed) => {
  const random = seededRandom(seed);
  const logs = await logsOfOneNode(3);
  let unsent = [];
  const inMemory = { logEnd: 0, highWatermark: 0, lastStable: 0 };
  for (let step = 0; step < 1500; step++) {
    const log = logs[random.below(logs.length)];
    const offset = Math.max(0, log.logEndOffset - random.below(5));
    const action = random.below(20);
    if (action < 8) {
      const values = [String(step).repeat(random.below(step % 10 === 0 ? 3000 : 300)), 'b'].slice(0, 1 + random.below(2));
      log.append(batchOf(values), random.below(10) === 0 ? asClient : replicated);
    } else if (action < 11) log.updateHighWatermark(offset);
    else if (action === 11 && step % 3 === 0) log.roll();
    else if (action === 11) log.truncateTo(offset);
    else if (action < 19) {
      const maxBytes = random.below(20_000);
      const reader = [follower, consumer, committedConsumer][random.below(3)];
      const slice = read(log, offset, reader, maxBytes);
      const stored = read(log, offset, fromFile(reader), maxBytes);
      expect(slice?.byteLength).toBe(stored?.byteLength);
      if (slice !== null) unsent.push([slice, stored]);
      if (isInMemory(log, offset, reader)) inMemory[reader.upTo]++;
    } else {
      for (const slices of unsent) {
        const texts = slices.map((slice) => textOf(slice, random.below(slice.byteLength)).catch((error) => error.message));
        expect(await texts[0]).toBe(await texts[1]);
      }
      unsent = [];
    }
  }
  expect(Math.min(...Object.values(inMemory))).toBeGreaterThan(0);
});

test('a follower gets a copy only until the batch is committed or truncated', async () => {
  const log = await newLog();
  for (const value of ['a', 'b', 'c']) log.append(batchOf([value]), replicated);
  expect(isInMemory(log, 0, fromFile(follower))).toBe(false);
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

test('consumers get copies from the offset at which one has caught up, until none keeps up', async () => {
  const log = await followedLog();
  for (const value of ['a', 'b']) commit(log, value);
  expect([0, 1, 2].map((offset) => isInMemory(log, offset, consumer))).toEqual([false, true, true]);
  for (let count = 0; count < 65; count++) commit(log, 'unread');
  expect(isInMemory(log, log.logEndOffset - 1, consumer)).toBe(false);
});

test('copies end at the high watermark, and for read_committed before an open transaction', async () => {
  const log = await followedLog();
  commit(log, 'a');
  commit(log, 'b', { producerId: 7, producerEpoch: 0, baseSequence: 0, transactional: true });
  log.append(batchOf(['c']), asClient);
  expect([consumer, committedConsumer].map((reader) => isInMemory(log, 1, reader))).toEqual([true, true]);
  expect((await textOf(read(log, 1, consumer))).match(/key-./g)).toEqual(['key-a', 'key-b']);
  expect((await textOf(read(log, 1, committedConsumer))).match(/key-./g)).toEqual(['key-a']);
});

test('a segment that the cleaner or a repair may replace has no copies', async () => {
  const log = await followedLog();
  commit(log, 'a');
  log.roll();
  commit(log, 'b');
  expect([1, 2].map((offset) => isInMemory(log, offset, consumer))).toEqual([false, true]);
});

test('the logs of a node share a limit in bytes, and use the memory again', async () => {
  const [idle, busy] = await logsOfOneNode(2);
  idle.append(batchOf(['a']), replicated);
  const unsent = read(idle, 0);
  const batch = batchOf(['x'.repeat(MAX_COPIED_BATCH_BYTES / 2 - 50)]);
  while (isInMemory(idle, 0)) busy.append(batch.slice(), replicated);
  expect(busy.logEndOffset).toBe(Math.ceil(MAX_TAIL_BYTES / batch.length));
  expect(await textOf(unsent)).toBe(await textOf(read(idle, 0, fromFile(follower))));
  const offset = busy.logEndOffset - 2;
  expect(isInMemory(busy, offset)).toBe(true);
  expect(await textOf(read(busy, offset))).toBe(await textOf(read(busy, offset, fromFile(follower))));
});
