import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { nodePlatform } from '@millrace/platform';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import * as streams from '../../src/index.js';
import { StateDirectory } from '../../src/state/disk-state.js';
import { MemoryEntries } from '../../src/state/entries.js';
import { PackedRows } from '../../src/state/packed-rows.js';
import { sessionTableStore } from '../../src/state/session-store.js';
import { buildStores, contentsOf, fillStores, START_MS } from './format-2.js';

const HOUR_MS = 3_600_000;
let [path, nowMs, directory, task, onPause, onClock] = [];

beforeEach(async () => {
  [path, nowMs, task, onPause] = [mkdtempSync(join(tmpdir(), 'millrace-state-')), START_MS, null, () => {}];
  const node = nodePlatform();
  let ticks = 0;
  // A slice ends after five looks at the clock.
  const clock = { now: () => nowMs, monotonic: () => (onClock?.(), ticks++) };
  const timers = { soon: (resume) => node.timers.soon(() => (onPause(), resume())) };
  directory = await StateDirectory.open(path, { ...node, clock, timers });
});

afterEach(async () => {
  vi.restoreAllMocks();
  await task?.close();
  directory.close();
  rmSync(path, { recursive: true });
});

async function reopen(taskId = '0_0') {
  await task?.close();
  return (task = directory.task(taskId, 10));
}

/** Keeps the task's file as a kill would leave it at every nth pause. Returns the IDs of the copies. */
function copyAtPauses(nth: number): string[] {
  const copies = [];
  let count = 0;
  onPause = () => {
    if (++count % nth !== 0) return;
    copies.push(`1_${count}`);
    cpSync(join(path, '0_0/data.mdb'), join(path, `1_${count}/data.mdb`));
  };
  return copies;
}

const fileBytes = () => statSync(join(path, '0_0/data.mdb')).size;
const entry = (length, timestamp = 0) => ({ bytes: Buffer.alloc(length), timestamp });
const options = { name: 'store', key: streams.text(), value: streams.text(), retentionMs: 60_000, windowSizeMs: 60_000 };
const build = (builder, entries = task.entries('store')) => builder.build({ record: { timestamp: 0 }, entries: () => entries, log() {} });

describe('the state of version 0.3', () => {
  beforeEach(() => {
    mkdirSync(join(path, '0_0'));
    writeFileSync(join(path, '0_0/data.mdb'), gunzipSync(readFileSync(join(import.meta.dirname, '../data/format-2.mdb.gz'))));
    directory.restoreMemory.maxBytes = 40_000;
  });

  async function open(retentionMs, taskId?, signal?) {
    await reopen(taskId);
    const stores = buildStores(streams, (name) => task.entries(name), retentionMs);
    for (const { name } of Object.values(stores[0])) expect(await task.begin(name, 'id', 9, { signal })).toBe(7);
    await task.beginUnlogged(signal);
    return stores;
  }

  function inMemory(retentionMs) {
    const stores = buildStores(streams, () => new MemoryEntries(), retentionMs);
    fillStores(stores);
    return stores;
  }

  test.each([600_000, 250_000, HOUR_MS])('opens whole and continues, with a retention of %i ms', async (retentionMs) => {
    const [stores, expected] = [await open(retentionMs), inMemory(retentionMs)];
    expect(stores[1].duplicates.all()).toHaveLength(retentionMs < 600_000 ? 15 : 31);
    expect(contentsOf(stores)).toEqual(contentsOf(expected));
    for (const one of [stores, expected]) fillStores(one);
    await task.write();
    expect(contentsOf(await open(retentionMs))).toEqual(contentsOf(expected));
  });

  test('survives a kill during its migration', async () => {
    const copies = copyAtPauses(7);
    await open(600_000);
    onPause = () => {};
    expect(copies.length).toBeGreaterThan(4);
    for (const copy of copies) expect(contentsOf(await open(600_000, copy))).toEqual(contentsOf(inMemory(600_000)));
  });

  test.each([3, 30])('survives a stop at pause %i of its migration', async (pauses) => {
    const stopping = new AbortController();
    onPause = () => --pauses === 0 && stopping.abort();
    await expect(open(600_000, '0_0', stopping.signal)).rejects.toThrow('aborted');
    await task.write();
    expect(contentsOf(await open(600_000))).toEqual(contentsOf(inMemory(600_000)));
  });
});

test.each([
  ['is younger than the deletions that its changelog keeps', { maxAgeMs: 72 * HOUR_MS }, 48, 20, 10],
  ['is older than those', { maxAgeMs: HOUR_MS }, 2, 20, 0],
  ['is older than those that its changelog kept when it was written', { maxAgeMs: 500 * HOUR_MS }, 80, 20, 0],
  ['is old, but has missed nothing', { maxAgeMs: HOUR_MS }, 80, 10, 10],
  ['has missed records that are deleted', { startOffset: 15 }, 0, 20, 0],
])('finds the offset of a store that %s', async (_name, limits, hours, endOffset, expected) => {
  (await reopen()).entries('store');
  await task.begin('store', 'id', 0, { maxAgeMs: 72 * HOUR_MS });
  task.advance([['store', 10]]);
  await task.write();
  nowMs += hours * HOUR_MS;
  (await reopen()).entries('store');
  expect(await task.begin('store', 'id', endOffset, limits)).toBe(expected);
});

test('a write does not make a store younger while it is behind its changelog', async () => {
  for (const expected of [0, 10, 0]) {
    (await reopen()).entries('store');
    expect(await task.begin('store', 'id', 100)).toBe(expected);
    task.advance([['store', expected + 10]]);
    await task.write();
    nowMs += 20 * HOUR_MS;
  }
});

test.each([10, 10_001])('changes during a write of %i entries stay readable, and wait for the next write', async (size) => {
  const open = async (taskId?) => {
    const opened = (await reopen(taskId)).entries('store');
    await task.begin('store', 'id', 0, { isReplayable: true });
    return opened;
  };
  const view = (one) => [one.list('', 'd').map(([key]) => key), one.get('a'), one.get('b'), one.get('c')?.timestamp, one.progress.sequence];
  const entries = await open();
  for (const key of ['a', 'b', 'c', ...Array.from({ length: size }, (_, n) => `d${n}`)]) entries.set(key, entry(1));
  const before = view(entries);
  let isWritten = false;
  const writing = task.write().finally(() => (isWritten = true));
  entries.deleteBefore('b');
  entries.set('b', null);
  const expected = () => [['c'], undefined, undefined, entries.progress.sequence, entries.progress.sequence];
  for (;;) {
    entries.set('c', entry(1, ++entries.progress.sequence));
    await new Promise((resolve) => setTimeout(resolve, 1));
    expect(view(entries)).toEqual(expected());
    if (isWritten) break;
  }
  await writing;
  cpSync(join(path, '0_0/data.mdb'), join(path, '1_0/data.mdb'));
  await task.write();
  expect([view(await open('1_0')), view(await open())]).toEqual([before, expected()]);
});

test('refuses to read the only copy of a store as another kind', async () => {
  await reopen();
  build(streams.windowStore(options)).put('a', 'b', 1);
  await task.write();
  await reopen();
  build(streams.sessionStore(options));
  await expect(task.beginUnlogged()).rejects.toThrow('has a window store of this name');
});

test.each([false, true])('a restoration stays within its memory, and a kill leaves no half-merged store', async (isReplayable) => {
  directory.restoreMemory.maxBytes = 400_000;
  const entries = (await reopen()).entries('store');
  await task.begin('store', 'id', 2_000, { isReplayable });
  for (let offset = 0; offset < 2_000; offset++) {
    entries.set(`${(offset * 7_919) % 2_000}`, entry(500));
    task.advance([['store', offset + 1]]);
    await (offset === 0 ? task.write() : task.makeRoom());
    expect(task.unwrittenBytes).toBeLessThan(400_000);
  }
  expect(fileBytes()).toBeLessThan(200_000);
  const copies = copyAtPauses(40);
  // A merge looks at the clock inside of its transactions.
  onClock = onPause;
  await task.write();
  onClock = () => {};
  expect([entries.size, readdirSync(join(path, '0_0')), copies.length > 2]).toEqual([2_000, ['data.mdb', 'lock.mdb'], true]);
  for (const copy of copies) {
    const left = (await reopen(copy)).entries('store');
    expect([await task.begin('store', 'id', 2_000), left.size > 1]).toEqual(isReplayable ? [1, true] : [0, false]);
  }
});

test('the file stops growing while windows expire and a scan is left open', async () => {
  const entries = (await reopen()).entries('store');
  const windows = build(streams.windowStore(options), entries);
  const [scan, sizes] = [entries.scan(undefined, undefined), []];
  for (let round = 0; round < 40; round++) {
    for (let key = 0; key < 200; key++) windows.put(`${key}`, 'x'.repeat(500), round * 600_000);
    await task.write();
    if (round === 0) scan.next();
    sizes.push(fileBytes());
  }
  expect(entries.size).toBe(200);
  expect(sizes.at(-1)).toBeLessThan(2 * sizes[9]);
});

test('a scan goes on with the current entries after 32 MiB were replaced', () => {
  const timesAfter = (count) => {
    const entries = new MemoryEntries();
    const fill = (timestamp) => Array.from({ length: count }, (_, key) => entries.set(`${key}`, entry(2 ** 20, timestamp)));
    fill(0);
    const scan = entries.scan(undefined, undefined);
    scan.next();
    fill(1);
    return Array.from(scan, ([, { timestamp }]) => timestamp).join('');
  };
  expect([timesAfter(30), timesAfter(33)]).toEqual(['0'.repeat(29), '1'.repeat(32)]);
});

test('finds a closed session without reading the open ones', () => {
  const sessions = build({ ...sessionTableStore(options, { readsClosed: false }), isFinal: true }, new MemoryEntries());
  for (let end = 0; end < 2_000; end++) sessions.put({ key: `${end}`, window: { start: 0, end } }, 'x');
  const reads = vi.spyOn(PackedRows.prototype, 'entry');
  expect([...sessions.scanClosed(7, 7)]).toEqual([[{ key: '7', window: { start: 0, end: 7 } }, 'x']]);
  expect(reads).toHaveBeenCalledTimes(2);
});

test('values that grow leave a bounded amount of unused memory', () => {
  const rows = new PackedRows();
  const ids = Array.from({ length: 500 }, (_, key) => rows.add(`${key}`, false, null));
  for (let length = 50; length <= 2_000; length += 50) for (const id of ids) rows.replace(id, entry(length));
  // Twice the rows, and the chunk that is being filled.
  const maxBytes = 2 * 500 * 2_023 + 256 * 1024;
  expect(rows.bytes).toBeLessThan(maxBytes);
  for (let key = 0; key < 50; key++) {
    rows.remove(rows.add('large', false, entry(300_000)));
    rows.add(`small ${key}`, false, null);
  }
  expect(rows.bytes).toBeLessThan(maxBytes);
});
