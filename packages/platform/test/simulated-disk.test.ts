/** What a crash can undo and what it must keep. Over many seeds, every allowed outcome occurs and no other. */
import { expect, test } from 'vitest';
import type { Platform } from '../src/index.js';
import { NodeCrashedError, Simulation, type SimulatedNode } from '../src/simulated/index.js';

const seeds = Array.from({ length: 60 }, (_, index) => index + 1);
const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

function write({ files }: Platform, path: string, content: string | Uint8Array, sync: boolean): void {
  const bytes = typeof content === 'string' ? new TextEncoder().encode(content) : content;
  const file = files.open(path, 'truncate');
  file.writeSync(bytes, 0, bytes.length, 0);
  if (sync) file.syncSync();
  file.close();
}

/** For each seed, runs `story` before a power failure and returns what is on the disk afterwards. */
function afterPowerLoss<T>(
  before: (platform: Platform, node: SimulatedNode) => void,
  after: (platform: Platform) => T,
): Map<string, number> {
  const outcomes = new Map<string, number>();
  for (const seed of seeds) {
    const node = new Simulation(seed).node('node-1');
    before(node.platform, node);
    node.crash();
    const outcome = JSON.stringify(after(node.restart()));
    outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
  }
  return outcomes;
}

test('synced names and bytes survive a power failure in every seed', () => {
  const outcomes = afterPowerLoss(
    (platform) => {
      platform.files.makeDirectory('/d');
      platform.files.syncDirectory('/');
      write(platform, '/d/a', 'hello', true);
      platform.files.syncDirectory('/d');
      platform.files.replace('/d/b', new TextEncoder().encode('whole'));
    },
    ({ files }) => [files.list('/d'), textOf(files.readAll('/d/a')), textOf(files.readAll('/d/b'))],
  );
  expect([...outcomes.keys()]).toEqual([JSON.stringify([['a', 'b'], 'hello', 'whole'])]);
});

test('a new name can be lost until its directory is synced', () => {
  const outcomes = afterPowerLoss(
    (platform) => write(platform, '/a', 'hello', true),
    ({ files }) => (files.exists('/a') ? textOf(files.readAll('/a')) : null),
  );
  expect([...outcomes.keys()].toSorted()).toEqual(['"hello"', 'null']);
});

test('a rename is either done or undone after a crash', () => {
  const outcomes = afterPowerLoss(
    (platform) => {
      write(platform, '/a', 'old', true);
      write(platform, '/b', 'new', true);
      platform.files.syncDirectory('/');
      platform.files.rename('/b', '/a');
    },
    ({ files }) => [files.list('/'), textOf(files.readAll('/a'))],
  );
  expect([...outcomes.keys()].toSorted()).toEqual(['[["a","b"],"old"]', '[["a"],"new"]']);
});

test('a file that moves between directories is in exactly one of them after a crash', () => {
  const outcomes = afterPowerLoss(
    (platform) => {
      platform.files.makeDirectory('/x');
      platform.files.makeDirectory('/y');
      write(platform, '/x/a', 'a', true);
      platform.files.syncDirectory('/x');
      platform.files.syncDirectory('/');
      platform.files.rename('/x/a', '/y/a');
      write(platform, '/x/later', '', true);
    },
    ({ files }) => [files.exists('/x/a'), files.exists('/y/a')],
  );
  expect([...outcomes.keys()].toSorted()).toEqual(['[false,true]', '[true,false]']);
  const synced = afterPowerLoss(
    (platform) => {
      platform.files.makeDirectory('/x');
      platform.files.makeDirectory('/y');
      write(platform, '/x/a', 'a', true);
      platform.files.syncDirectory('/');
      platform.files.rename('/x/a', '/y/a');
      platform.files.syncDirectory('/y');
    },
    ({ files }) => [files.exists('/x/a'), files.exists('/y/a')],
  );
  expect([...synced.keys()]).toEqual(['[false,true]']);
});

test('unsynced bytes are kept, lost, or cut at a sector boundary', () => {
  const old = new Uint8Array(2048).fill(1);
  const outcomes = afterPowerLoss(
    (platform) => {
      write(platform, '/a', old, true);
      platform.files.syncDirectory('/');
      const file = platform.files.open('/a', 'readWrite');
      file.writeSync(new Uint8Array(1024).fill(2), 0, 1024, 512);
    },
    ({ files }) => {
      const content = files.readAll('/a');
      expect(content.findIndex((byte, index) => byte !== content[index - (index % 512)])).toBe(-1);
      return [0, 512, 1024, 1536].map((at) => content[at]);
    },
  );
  expect([...outcomes.keys()].toSorted()).toEqual(['[1,1,1,1]', '[1,1,2,1]', '[1,2,1,1]', '[1,2,2,1]']);
});

test('unsynced bytes at the end can be cut or replaced by zeros, and synced bytes stay', () => {
  const sizes = new Set<number>();
  let zeros = 0;
  afterPowerLoss(
    (platform) => {
      write(platform, '/a', new Uint8Array(700).fill(1), true);
      platform.files.syncDirectory('/');
      const file = platform.files.open('/a', 'readWrite');
      file.writeSync(new Uint8Array(3000).fill(2), 0, 3000, 700);
    },
    ({ files }) => {
      const content = files.readAll('/a');
      expect(content.subarray(0, 700).every((byte) => byte === 1)).toBe(true);
      sizes.add(content.length);
      if (content.subarray(700).includes(0)) zeros++;
    },
  );
  expect(sizes.size).toBeGreaterThan(5);
  expect(Math.min(...sizes)).toBe(700);
  expect(Math.max(...sizes)).toBe(3700);
  expect(zeros).toBeGreaterThan(0);
});

test('an unsynced truncation can be undone', () => {
  const outcomes = afterPowerLoss(
    (platform) => {
      write(platform, '/a', new Uint8Array(600).fill(1), true);
      platform.files.syncDirectory('/');
      platform.files.open('/a', 'readWrite').truncate(0);
    },
    ({ files }) => files.readAll('/a').length,
  );
  expect(outcomes.has('0')).toBe(true);
  expect(outcomes.has('600')).toBe(true);
});

test('a sync does not cover bytes that are written while it runs', async () => {
  const outcomes = new Set<string>();
  for (const seed of seeds) {
    const simulation = new Simulation(seed);
    const node = simulation.node('node-1');
    write(node.platform, '/a', 'xxxx', true);
    node.platform.files.syncDirectory('/');
    const file = node.platform.files.open('/a', 'readWrite');
    file.writeSync(new TextEncoder().encode('AAAA'), 0, 4, 0);
    const synced = file.sync();
    file.writeSync(new TextEncoder().encode('BBBB'), 0, 4, 0);
    await simulation.complete(synced);
    node.crash();
    outcomes.add(textOf(node.restart().files.readAll('/a')));
  }
  expect([...outcomes].toSorted()).toEqual(['AAAA', 'BBBB']);
});

test('a killed process keeps its written bytes and loses locks, timers and pending operations', async () => {
  const simulation = new Simulation(7);
  const node = simulation.node('node-1');
  const first = node.platform;
  write(first, '/a', 'kept', false);
  expect(first.files.lock('/.lock')).not.toBeNull();
  let received = 0;
  first.timers.schedule(1, () => received++);
  void first.files
    .open('/a', 'read')
    .sync()
    .then(() => received++);
  node.crash({ powerLost: false });
  expect(() => first.files.exists('/a')).toThrow(NodeCrashedError);
  const second = node.restart();
  await simulation.run();
  expect(received).toBe(0);
  expect(textOf(second.files.readAll('/a'))).toBe('kept');
  expect(second.files.lock('/.lock')).not.toBeNull();
  node.crash();
  expect(simulation.faults).toMatchObject({ crashes: 2 });
});

test('crashAtFileCall crashes in the nth operation, and all later ones throw', () => {
  const outcomes = new Set<string>();
  for (const seed of seeds) {
    const node = new Simulation(seed).node('node-1');
    const { files } = node.platform;
    const file = files.open('/a', 'create');
    node.crashAtFileCall(2, { powerLost: false });
    file.writeSync(new Uint8Array(10), 0, 10, 0);
    expect(() => file.writeSync(new Uint8Array(10), 0, 10, 10)).toThrow(NodeCrashedError);
    expect(node.crashed).toBe(true);
    expect(() => file.size()).toThrow(NodeCrashedError);
    outcomes.add(String(node.restart().files.readAll('/a').length));
  }
  expect([...outcomes].toSorted()).toEqual(['10', '20']);
});

test('operations fail as planned or at a rate, write partially, run out of space and slow down', async () => {
  const simulation = new Simulation(5);
  const node = simulation.node('node-1');
  const { files, clock } = node.platform;
  const file = files.open('/a', 'create');
  node.disk.failNext('write', 'ENOSPC', '/a');
  expect(() => file.writeSync(new Uint8Array(4), 0, 4, 0)).toThrow(expect.objectContaining({ code: 'ENOSPC', path: '/a' }));
  expect(file.writeSync(new Uint8Array(4), 0, 4, 0)).toBe(4);

  node.disk.failNext('write', 'ENOSPC', '/a');
  node.disk.forgetFailures();
  expect(file.writeSync(new Uint8Array(4), 0, 4, 0)).toBe(4);

  node.disk.failNext('sync', 'EIO');
  await expect(simulation.complete(file.sync())).rejects.toMatchObject({ code: 'EIO', operation: 'sync' });

  node.disk.faults.errorRates = { read: 0.5 };
  let failed = 0;
  for (let attempt = 0; attempt < 100; attempt++) {
    try {
      file.readSync(new Uint8Array(4), 0, 4, 0);
    } catch {
      failed++;
    }
  }
  expect(failed).toBeGreaterThan(20);
  expect(failed).toBeLessThan(80);
  expect(simulation.faults.fileErrors).toBe(failed + 2);

  node.disk.faults.shortWriteRate = 1;
  const written = file.writeSync(new Uint8Array(1000), 0, 1000, 0);
  expect(written).toBeLessThan(1000);
  expect(simulation.faults.shortWrites).toBe(1);

  node.disk.faults.shortWriteRate = 0;
  node.disk.faults.capacityBytes = 2000;
  expect(file.writeSync(new Uint8Array(5000), 0, 5000, 0)).toBe(2000);
  expect(() => file.writeSync(new Uint8Array(1), 0, 1, 2000)).toThrow(expect.objectContaining({ code: 'ENOSPC' }));

  node.disk.faults.slowness = 1e6;
  const beforeMs = clock.monotonic();
  file.syncSync();
  expect(clock.monotonic() - beforeMs).toBeGreaterThan(100_000);
});

test('a synchronous operation holds up its own node only', async () => {
  const simulation = new Simulation(3);
  const slow = simulation.node('node-1');
  const other = simulation.node('node-2');
  slow.disk.faults.syncMs = [500, 500];
  const received: [string, number][] = [];
  const file = slow.platform.files.open('/a', 'create');
  slow.platform.timers.schedule(10, () => received.push(['slow', simulation.timeMs]));
  other.platform.timers.schedule(20, () => received.push(['other', simulation.timeMs]));
  file.syncSync();
  await simulation.run();
  expect(received.map(([who]) => who)).toEqual(['other', 'slow']);
  expect(received[1]![1]).toBeGreaterThanOrEqual(500);
});
