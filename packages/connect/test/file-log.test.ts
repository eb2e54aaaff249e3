import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { expect, onTestFinished, test, vi } from 'vitest';
import { FileLog } from '../src/store/file-log.js';
import type { LogRecord } from '../src/herder/config-state.js';

/** A HashMap of byte arrays as Java writes it, which is what Apache's FileOffsetBackingStore does. */
const APACHE_FILE =
  'rO0ABXNyABFqYXZhLnV0aWwuSGFzaE1hcAUH2sHDFmDRAwACRgAKbG9hZEZhY3RvckkACXRocmVzaG9sZHhwP0AAAAAAAAx3CAAAABAAAAACdXIAAltCrPMX+AYIVOACAAB4cAAAAB9bIm90aGVyIix7ImZpbGVuYW1lIjoiL3RtcC9iIn1ddXEAfgACAAAAD3sicG9zaXRpb24iOjM0fXVxAH4AAgAAAB9bImxpbmVzIix7ImZpbGVuYW1lIjoiL3RtcC9hIn1ddXEAfgACAAAAD3sicG9zaXRpb24iOjEyfXg=';

const entries = async (log: FileLog): Promise<LogRecord[]> => {
  const found: LogRecord[] = [];
  await log.start((record) => void found.push(record));
  return found;
};

test('reads the file of an Apache worker', async () => {
  const files = memoryFiles();
  files.replace('/offsets', Buffer.from(APACHE_FILE, 'base64'));
  expect(await entries(new FileLog(files, '/offsets'))).toEqual([
    { key: '["other",{"filename":"/tmp/b"}]', value: { position: 34 } },
    { key: '["lines",{"filename":"/tmp/a"}]', value: { position: 12 } },
  ]);
});

test('writes what it reads', async () => {
  const files = memoryFiles();
  const log = new FileLog(files, '/offsets');
  expect(await entries(log)).toEqual([]);
  const records = Array.from({ length: 40 }, (_, index) => ({ key: `["c",${index}]`, value: { position: index } }));
  await log.append(records);
  await log.append([{ key: '["c",0]', value: null }]);
  expect(await entries(new FileLog(files, '/offsets'))).toEqual(records.slice(1));
});

test('refuses another file', () => {
  const files = memoryFiles();
  files.replace('/offsets', Buffer.from('text'));
  expect(() => new FileLog(files, '/offsets').start(() => {})).toThrow('offset.storage.file.filename=/offsets');
});

test('stores the offsets of tasks that write at the same time', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-offsets-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [{ files }, path] = [nodePlatform(), join(directory, 'offsets')];
  const log = new FileLog(files, path);
  const records = Array.from({ length: 5 }, (_, index) => ({ key: `["c",${index}]`, value: { position: index } }));
  await Promise.all(records.map((record) => log.append([record])));
  expect(await entries(new FileLog(files, path))).toEqual(records);
});

test('writes again after a write has failed', async () => {
  const files = memoryFiles();
  const log = new FileLog(files, '/offsets');
  vi.spyOn(files, 'replaceAsync').mockRejectedValueOnce(new Error('no space left on device'));
  const [failed, next] = [1, 2].map((position) => log.append([{ key: '["c",0]', value: { position } }]));
  await expect(failed).rejects.toThrow('no space left on device');
  await next;
  expect(await entries(new FileLog(files, '/offsets'))).toEqual([{ key: '["c",0]', value: { position: 2 } }]);
});
