import { memoryFiles } from '@millrace/platform/memory';
import { formatDirectory } from '@millrace/storage';
import { expect, test } from 'vitest';
import { clusterDirectory } from '../src/tools/local-cluster/cluster-directory.js';

const CLUSTER_ID = 'AAAAAAAAAAAAAAAAAAAAAA';

function formatted(nodes: readonly { nodeId: number; clusterId?: string }[]) {
  const files = memoryFiles();
  nodes.forEach((node, index) => {
    const path = `/data/cluster/node-${index + 1}`;
    files.makeDirectory(path);
    formatDirectory(files, path, { version: 1, clusterId: CLUSTER_ID, directoryId: 'BBBBBBBBBBBBBBBBBBBBBB', ...node });
  });
  return files;
}

test('a new cluster gets a directory for each node, even if the data of a single broker is there', () => {
  const files = memoryFiles();
  files.makeDirectory('/data/orders-0');
  expect(clusterDirectory(files, '/data/', 2)).toEqual({ paths: ['/data/cluster/node-1', '/data/cluster/node-2'], clusterId: null });
});

test('a second start finds the same cluster', () => {
  expect(clusterDirectory(formatted([{ nodeId: 1 }, { nodeId: 2 }]), '/data', 2).clusterId).toBe(CLUSTER_ID);
});

test('refuses another number of nodes, and directories that are foreign or not formatted', () => {
  const two = formatted([{ nodeId: 1 }, { nodeId: 2 }]);
  expect(() => clusterDirectory(two, '/data', 3)).toThrow('/data/cluster has a cluster of 2 nodes, not of 3. Start it with --nodes 2');
  const other = formatted([{ nodeId: 1 }, { nodeId: 2, clusterId: 'CCCCCCCCCCCCCCCCCCCCCC' }]);
  expect(() => clusterDirectory(other, '/data', 2)).toThrow('node-2 belongs to cluster CCCCCCCCCCCCCCCCCCCCCC');
  expect(() => clusterDirectory(formatted([{ nodeId: 2 }, { nodeId: 1 }]), '/data', 2)).toThrow(
    'node-1 belongs to node 2, expected node 1',
  );
  two.removeSync('/data/cluster/node-2/meta.properties');
  expect(() => clusterDirectory(two, '/data', 2)).toThrow('/data/cluster/node-2 is not formatted');
});

test('names a directory that is missing, as after a lost disk or an interrupted format', () => {
  const files = memoryFiles();
  for (const name of ['node-1', 'node-3']) files.makeDirectory(`/data/cluster/${name}`);
  expect(() => clusterDirectory(files, '/data', 3)).toThrow('/data/cluster/node-2 is missing, but /data/cluster/node-3 exists');
});
