import { memoryFiles } from '@millrace/platform/memory';
import { expect, test } from 'vitest';
import { formatDirectory, readMetaProperties } from '../src/index.js';

const PATH = '/disk/meta.properties';
const own = { version: 1, clusterId: 'cluster', nodeId: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAAg' };

function readAfter(edit: (text: string) => string): unknown {
  const files = memoryFiles();
  formatDirectory(files, '/disk', own);
  files.replace(PATH, Buffer.from(edit(Buffer.from(files.readAll(PATH)).toString())));
  return readMetaProperties(files, '/disk');
}

test.each<[string, (text: string) => string, object]>([
  ['its own file', (text) => text, own],
  ['a node ID that an operator has changed', (text) => text.replace('node.id=1', 'node.id=2'), { ...own, nodeId: 2 }],
  ['a cluster ID that an operator has replaced', (text) => text.replace('=cluster', '=another'), { ...own, clusterId: 'another' }],
  [
    "version 0 in Java's syntax",
    () => '#Mon\r\n! note\r\nversion = 0\r\nbroker.id: 7\r\ncluster.id=a\\-b\r\n',
    { version: 0, clusterId: 'a-b', nodeId: 7, directoryId: null },
  ],
])('reads %s', (_, edit, expected) => {
  expect(readAfter(edit)).toEqual(expected);
});

test.each<[string, (text: string) => string]>([
  ['Write the line cluster.id=cluster again', (text) => text.replace('=cluster', '=clusper')],
  [`Write the line directory.id=${own.directoryId} again`, (text) => text.replace('AAg', 'ABg')],
  ['version is missing', (text) => text.slice(0, -10)],
  ['cluster.id is missing', (text) => text.replace('=cluster', '=')],
  ['version=2: expected 0 or 1', (text) => text.replace('version=1', 'version=2')],
  ['node id=one: expected a whole number', (text) => text.replace('node.id=1', 'node.id=one')],
])('refuses a file with: %s', (message, edit) => {
  expect(() => readAfter(edit)).toThrow(message);
});

test('formatting again keeps the directory ID, and refuses another owner', () => {
  const files = memoryFiles();
  expect(readMetaProperties(files, '/disk')).toBeNull();
  formatDirectory(files, '/disk', own);
  formatDirectory(files, '/disk', { ...own, directoryId: null });
  expect(() => formatDirectory(files, '/disk', { ...own, clusterId: 'other' })).toThrow('belongs to cluster cluster, not to other');
  expect(() => formatDirectory(files, '/disk', { ...own, nodeId: 2 })).toThrow('belongs to node 1, not to node 2');
  expect(readMetaProperties(files, '/disk')).toEqual(own);
});
