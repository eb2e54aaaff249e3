/** A file that can be rebuilt counts as corrupt if it is missing or stays unreadable. Other errors concern its whole directory. */
import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { readDerived } from '../src/segment/unreadable.js';
import { segmentPath, withLogs } from './simulated-logs.js';

function read(path: string, errors: readonly ('EIO' | 'EACCES')[]): Uint8Array {
  const { platform, disk } = new Simulation(1).node('node');
  platform.files.replace('/index', Uint8Array.of(7));
  for (const code of errors) disk.failNext('read', code, '/index');
  return readDerived(platform.files, path);
}

test('reads a file again after one I/O error', () => {
  expect([...read('/index', ['EIO'])]).toEqual([7]);
});

test.each<[string, ('EIO' | 'EACCES')[], object]>([
  ['/other', [], { kind: 'corrupt', message: expect.stringContaining('it is missing') }],
  ['/index', ['EIO', 'EIO'], { kind: 'corrupt', message: expect.stringContaining('the disk cannot read it') }],
  ['/index', ['EACCES'], { code: 'EACCES' }],
])('fails to read %s after the errors %j', (path, errors, expected) => {
  expect(() => read(path, errors)).toThrow(expect.objectContaining(expected));
});

test('the check of a segment passes on a read error that concerns the directory, and marks no damage', () =>
  withLogs(async ({ create, node }) => {
    const log = await create('0:a | 1:b');
    node.disk.failNext('read', 'EACCES', segmentPath(log, 0));
    await expect(log.damage.verify()).rejects.toThrow('EACCES');
    expect(log.damage.ranges).toEqual([]);
  }));
