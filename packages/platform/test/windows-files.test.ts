/** The layer for Windows, on a simulated disk with the rules of Windows. */
import { beforeEach, expect, test } from 'vitest';
import type { File, Files } from '../src/index.js';
import { type SimulatedNode, Simulation } from '../src/simulated/index.js';
import { sleep } from '../src/waiting.js';
import { filesContract } from './files-contract.js';

let simulation: Simulation;
let node: SimulatedNode;
let files: Files;
beforeEach(() => {
  simulation = new Simulation(1);
  node = simulation.node('laptop', { system: 'windows' });
  files = node.platform.files;
  files.makeDirectory('/data');
  files.syncDirectory('/');
});
const perform = (story: () => Promise<void>): Promise<void> => simulation.complete(story());

filesContract('simulated Windows', () => ({ files, root: '/data' }), perform);

function written(path: string, text: string): File {
  const file = files.open(path, 'truncate');
  file.writeSync(Buffer.from(text), 0, text.length, 0);
  return file;
}

function textOf(file: File): string {
  const bytes = Buffer.alloc(file.size());
  file.readSync(bytes, 0, bytes.length, 0);
  return bytes.toString();
}

function storedNames(path: string): string[] {
  const directory = node.disk.tree.find('list', path);
  return directory?.isDirectory === true ? [...directory.entries.keys()] : [];
}

test('a directory is renamed while its file is written and synced, and the sync holds', () =>
  perform(async () => {
    files.makeDirectory('/data/old');
    const file = written('/data/old/log', 'one');
    const synced = file.sync();
    files.rename('/data/OLD', '/data/new');
    files.syncDirectory('/data');
    files.syncDirectory('/data/new');
    await synced;
    await file.write(Buffer.from('two'), 0, 3, 3);
    expect(textOf(file)).toBe('onetwo');
    node.disk.faults.lossRate = 1;
    node.crash();
    expect(Buffer.from(node.restart().files.readAll('/data/new/log')).toString()).toBe('one');
  }));

test('replaced and removed files stay readable through a rename of their directory, and leave nothing behind', () =>
  perform(async () => {
    files.makeDirectory('/data/old');
    const replaced = written('/data/old/a', 'replaced');
    const removed = written('/data/old/b', 'removed');
    files.replace('/data/old/a', Buffer.from('new'));
    await files.remove('/data/old/b');
    files.rename('/data/old', '/data/new');
    expect(files.list('/data/new')).toEqual(['a']);
    await files.removeDirectory('/data/new');
    expect([textOf(replaced), textOf(removed)]).toEqual(['replaced', 'removed']);
    replaced.close();
    removed.close();
    await sleep(node.platform.timers, 1_000);
    expect(storedNames('/data')).toEqual([]);
  }));

test('a rename that fails leaves the open target in its place', () => {
  written('/data/a', 'kept');
  expect(() => files.rename('/data/missing', '/data/a')).toThrow('ENOENT');
  expect(storedNames('/data')).toEqual(['a']);
});

test('only the holder of the lock clears away the removed files of a crashed process', () =>
  perform(async () => {
    written('/data/a', 'removed');
    files.removeSync('/data/a');
    node.crash({ powerLost: false });
    const { files: next, timers } = node.restart();
    expect(next.list('/data')).toEqual([]);
    await sleep(timers, 1_000);
    expect(storedNames('/data')).toHaveLength(1);
    next.lock('/data/.lock');
    next.list('/data');
    await sleep(timers, 1_000);
    expect(storedNames('/data')).toEqual(['.lock']);
  }));

test('a refusal is reported only if it lasts', () => {
  written('/data/a', '').close();
  for (let count = 0; count < 5; count++) node.disk.failNext('rename', 'EPERM');
  files.rename('/data/a', '/data/b');
  for (let count = 0; count < 100; count++) node.disk.failNext('rename', 'EPERM');
  expect(() => files.rename('/data/b', '/data/c')).toThrow('rename /data/b: not permitted (EPERM)');
});

test('a file that a loss of power brings back is not held by killed processes', () => {
  node.disk.faults.lossRate = 1;
  files.makeDirectory('/data/log');
  const file = written('/data/log/a', 'text');
  file.syncSync();
  file.close();
  for (const directory of ['/data', '/data/log']) files.syncDirectory(directory);
  files.removeSync('/data/log/a');
  node.crash({ powerLost: false });
  node.restart();
  node.crash({ powerLost: true });
  for (let kills = 0; kills < 2; kills++) {
    node.restart().files.open('/data/log/a', 'read');
    node.crash({ powerLost: false });
  }
  node.restart().files.rename('/data/log', '/data/moved');
  expect([storedNames('/data/moved'), node.disk.tree.usedBytes]).toEqual([['a'], 4]);
});
