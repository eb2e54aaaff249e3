import { nodePlatform } from '@millrace/platform';
import { memoryFiles, memoryLogger } from '@millrace/platform/memory';
import { formatDirectory } from '@millrace/storage';
import { expect, test } from 'vitest';
import { ProcessDirectories } from '../../src/processes/process-directories.js';
import { nodeConfig } from './node-config.js';

const STATE = '/data/millrace.processes/state.json';
const OWN = '/data/millrace.processes/1001';

/** A machine on which two processes have run. */
function machine() {
  const clock = { now: () => 5, monotonic: () => 5 };
  const platform = { ...nodePlatform(), clock, files: memoryFiles(), logger: memoryLogger(clock) };
  const format = (path: string, nodeId: number): void =>
    formatDirectory(platform.files, path, { version: 1, clusterId: 'c', nodeId, directoryId: platform.random.uuid() });
  const open = (idStep: number | null = null, ...lines: string[]) =>
    new ProcessDirectories(platform, nodeConfig(...lines), { idStep, portStep: null });
  format('/data', 1);
  format(OWN, 1001);
  new ProcessDirectories(platform, nodeConfig(), { idStep: null, portStep: 7 }).noteStarted(2);
  return { ...platform, format, open };
}

test('keeps the steps of the last start, and refuses another ID step', () => {
  const { open } = machine();
  expect(open().state).toMatchObject({ idStep: 1000, portStep: 7, count: 2 });
  expect(() => open(10)).toThrow('--process-id-step 10: the processes have their node IDs from the step 1000');
});

test('finds the processes by their directories if the file is gone', () => {
  const { open, files } = machine();
  files.removeSync(STATE);
  expect(open().existing()).toBe(2);
  expect(() => open(7).existing()).toThrow(`${OWN} belongs to no process of node 1 with the ID step 7`);
});

test('formats a new process and a new disk, but not a directory that was lost', async () => {
  const { open, files, format } = machine();
  expect([open().needsFormat(1, 1001), open().needsFormat(2, 2001)]).toEqual([false, true]);
  format('/new', 1);
  expect(open(null, 'log.dirs=/data,/new').needsFormat(1, 1001)).toBe(true);
  await files.removeDirectory(OWN);
  expect(open().existing()).toBe(2);
  expect(() => open().needsFormat(1, 1001)).toThrow(`${OWN} had the data of broker 1001, and is missing or not formatted`);
});

test.each([
  ['{', 'JSON'],
  ['{"version":2}', 'version 2: expected 1'],
  ['{"version":1,"idStep":1,"portStep":1,"count":1e9}', 'count=1000000000 is out of range'],
])('refuses the file %s', (text, reason) => {
  const { open, files } = machine();
  files.replace(STATE, new TextEncoder().encode(text));
  expect(() => open()).toThrow(new RegExp(`^Cannot read ${STATE}: .*${reason}`));
});

test('leaves the directory of a single node after the last further process', async () => {
  const { open, files } = machine();
  for (const name of ['__cluster_metadata-0', `orders-0.${'a'.repeat(32)}-delete`]) files.makeDirectory(`${OWN}/${name}`);
  await open().remove(1, 1001);
  expect(files.list('/data')).toEqual(['meta.properties']);
});

test.each(['orders-0', `orders-0.${'a'.repeat(32)}-stray`])('keeps the log %s of a removed process, and says where', async (name) => {
  const { open, files, logger } = machine();
  files.makeDirectory(`${OWN}/${name}`);
  await open().remove(1, 1001);
  expect(files.list('/data')).toEqual(['former.broker.1001.5', 'meta.properties']);
  expect(files.list('/data/former.broker.1001.5')).toContain(name);
  expect(logger.lines).toEqual([expect.stringContaining('directory=/data/former.broker.1001.5')]);
});
