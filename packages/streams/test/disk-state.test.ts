import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodePlatform, type Platform } from '@millrace/platform';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { StateDirectory, type TaskState } from '../src/state/disk-state.js';
import { MemoryEntries, type Entries } from '../src/state/entries.js';

const DAY_MS = 86_400_000;
let path: string;
let nowMs: number;
let platform: Platform;
let directory: StateDirectory;

beforeEach(async () => {
  path = mkdtempSync(join(tmpdir(), 'millrace-state-'));
  nowMs = Date.now();
  const node = nodePlatform();
  platform = { ...node, clock: { ...node.clock, now: () => nowMs } };
  directory = await StateDirectory.open(path, platform);
});

afterEach(() => {
  directory.close();
  rmSync(path, { recursive: true, force: true });
});

const entry = (text: string, timestamp = 1): { bytes: Uint8Array; timestamp: number } => ({ bytes: Buffer.from(text), timestamp });
const texts = (entries: Iterable<readonly [string, { readonly bytes: Uint8Array; readonly timestamp: number }]>): string[] =>
  [...entries].map(([key, { bytes, timestamp }]) => `${key}=${Buffer.from(bytes).toString()}@${timestamp}`);

/** A store whose changelog has the ID 'log' and 100 records. */
async function open(topicId = 'log', endOffset = 100): Promise<{ task: TaskState; entries: Entries; offset: number }> {
  const task = directory.task('0_1', 1);
  const entries = task.entries('counts');
  return { task, entries, offset: await task.begin('counts', topicId, endOffset) };
}

test('returns after a crash to the last write and its offset', async () => {
  const first = await open();
  expect(first.offset).toBe(0);
  first.entries.set('a', entry('one', 5));
  first.entries.progress.latestMs = 7;
  first.task.advance([['counts', 10]]);
  await first.task.write();
  first.entries.set('a', entry('two'));
  first.entries.set('b', entry('three'));
  first.task.advance([['counts', 12]]);
  await first.task.close();

  const second = await open();
  expect(second.offset).toBe(10);
  expect(texts(second.entries.scan(undefined, undefined))).toEqual(['a=one@5']);
  expect(second.entries.progress.latestMs).toBe(7);
  await second.task.close();
});

test.each([
  ['belongs to a deleted topic', 'another log', 100, 0],
  ['is ahead of its changelog', 'log', 9, 0],
  ['is so old that deletions are missing', 'log', 100, DAY_MS],
])('empties a store that %s', async (_reason, topicId, endOffset, laterMs) => {
  const first = await open();
  first.entries.set('a', entry('one'));
  first.task.advance([['counts', 10]]);
  await first.task.write();
  await first.task.close();
  nowMs += laterMs;
  const second = await open(topicId, endOffset);
  expect(second.offset).toBe(0);
  expect(texts(second.entries.scan(undefined, undefined))).toEqual([]);
  await second.task.close();
});

test('has the same entries as a store in memory, whatever is written already', async () => {
  const { task, entries } = await open();
  const memory = new MemoryEntries();
  const long = 'a'.repeat(9_000);
  const keys = ['', '\0', 'a', 'a\0', long.slice(0, 1_900), long, `${long}1`, `${long}2`, `${long}3`, 'ab', 'b', 'c', '\xff'];
  // Each key is new, changed or deleted before and after the write.
  for (let round = 0; round < 80; round++) {
    const key = keys[(round * 7) % keys.length]!;
    const value = round % 3 === 0 ? null : entry(`v${round}`, round);
    for (const store of [entries, memory]) store.set(key, value);
    if (round % 9 === 8) await task.write();
    expect(texts(entries.scan(undefined, undefined))).toEqual(texts(memory.scan(undefined, undefined)));
    for (const [low, high] of [
      ['a', 'b'],
      ['', 'a'],
      [`${long}1`, `${long}3`],
    ] as const)
      expect(texts(entries.list(low, high))).toEqual(texts(memory.list(low, high)));
    for (const one of keys) expect(entries.get(one)?.timestamp).toBe(memory.get(one)?.timestamp);
  }
  entries.deleteBefore('b');
  await task.write();
  memory.deleteBefore('b');
  expect(texts(entries.scan(undefined, undefined))).toEqual(texts(memory.scan(undefined, undefined)));
  await task.close();
});

test('refuses a second instance', async () => {
  await expect(StateDirectory.open(path, platform)).rejects.toThrow(`another instance uses '${path}'`);
});

test('reuses the space of stores that are dropped', async () => {
  const sizes: number[] = [];
  for (const name of ['first', 'second', 'third']) {
    const task = directory.task('0_1', 1);
    const entries = task.entries(name);
    await task.begin(name, `${name}-log`, 0);
    for (let key = 0; key < 2_000; key++) entries.set(String(key), entry('x'.repeat(500)));
    await task.write();
    await task.close();
    sizes.push(statSync(join(path, '0_1/data.mdb')).size);
    expect(await directory.stores('0_1')).toEqual([{ name, topicId: `${name}-log`, isEmpty: false }]);
    await directory.dropStores('0_1', [name]);
  }
  expect(sizes[2]).toBeLessThan(1.2 * sizes[0]!);
});

test('tells the age of a task, and deletes it', async () => {
  const { task } = await open();
  await task.write();
  await task.close();
  nowMs += 2 * DAY_MS;
  expect(Math.round(directory.ageMs('0_1') / DAY_MS)).toBe(2);
  await directory.delete('0_1');
  expect(directory.taskIds()).toEqual([]);
});
