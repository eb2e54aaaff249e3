/** The offsets that a partition keeps when it is set aside, and the errors of their file. */
import { FileError } from '@millrace/platform';
import { StorageError } from '@millrace/storage';
import { expect, test, vi } from 'vitest';
import { readStrayOffsets, STRAY_OFFSETS_FILE, strayEnd, writeStrayOffsets } from '../src/directory/stray-logs.js';
import { parseBatch, TOPIC_ID, withLogs } from './simulated-logs.js';

test.each([
  ['', null],
  ['0:a 1:b', { logStartOffset: 0, recoveryPoint: 2, highWatermark: 2, cleanedOffset: 0 }],
])('the stray with the batches "%s" keeps the offsets %j', (batches, offsets) =>
  withLogs(async ({ create, manager, files }) => {
    expect(readStrayOffsets(files, manager.setAsideAsStray(await create(batches)))).toEqual(offsets);
  }),
);

test('only a full disk may keep the offsets from being written', () =>
  withLogs(async ({ create, files }) => {
    const log = await create('0:a');
    const writeWith = (code: string) => () => {
      vi.spyOn(files, 'replace').mockImplementationOnce(() => {
        throw new FileError(code, 'write', log.directory);
      });
      writeStrayOffsets(log);
    };
    expect(writeWith('ENOSPC')).not.toThrow();
    expect(writeWith('EIO')).toThrow('EIO');
  }));

test('a stray ends at its high watermark, and counts only for its own partition', () =>
  withLogs(async ({ create, manager, files }) => {
    const path = manager.setAsideAsStray(await create('0:a | 1:b 2:c'));
    expect(Math.floor(strayEnd(files, path, 0, TOPIC_ID))).toBe(3);
    expect([strayEnd(files, path, 1, TOPIC_ID), strayEnd(files, path, 0, 'AAAAAAAAAAAAAAAAAAAAAg')]).toEqual([-1, -1]);
  }));

test('a stray whose topic ID cannot be read does not count as empty', () =>
  withLogs(async ({ create, manager, files }) => {
    const path = manager.setAsideAsStray(await create('0:a'));
    vi.spyOn(files, 'readAll').mockImplementationOnce(() => {
      throw new StorageError('io', path, 'unreadable');
    });
    expect(() => strayEnd(files, path, 0, TOPIC_ID)).toThrow('unreadable');
  }));

test.each([
  ['', -1],
  ['0:a | 1:b', 1 + parseBatch('1:b').length / 2 ** 31],
])('without its offsets, the stray with the batches "%s" ends at %d', (batches, end) =>
  withLogs(async ({ create, manager, files }) => {
    const path = manager.setAsideAsStray(await create(batches));
    files.removeSync(`${path}/${STRAY_OFFSETS_FILE}`);
    expect(strayEnd(files, path, 0, TOPIC_ID)).toBe(end);
  }),
);
