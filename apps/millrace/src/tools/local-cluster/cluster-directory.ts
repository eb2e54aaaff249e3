/** The directories of a cluster on this machine: `cluster/node-1`, `cluster/node-2`, … below the data directory. */
import type { Files } from '@millrace/platform';
import { type MetaProperties, readMetaProperties } from '@millrace/storage';
import { ToolError } from '../../cli/tool.js';

export interface ClusterDirectory {
  /** The directory of each node, beginning with node 1. */
  readonly paths: readonly string[];
  /** Null for a new cluster, whose directories must be formatted. */
  readonly clusterId: string | null;
}

/** Finds the cluster that an earlier start made here. @throws ToolError if the directories are not those of such a cluster */
export function clusterDirectory(files: Files, directory: string, nodes: number): ClusterDirectory {
  // A single broker can use the same data directory: it ignores names that are not those of partitions.
  const parent = `${directory.replace(/\/+$/, '')}/cluster`;
  const paths = Array.from({ length: nodes }, (_, index) => `${parent}/node-${index + 1}`);
  const ids = files.exists(parent) ? files.list(parent).flatMap((name) => /^node-(\d+)$/.exec(name)?.slice(1).map(Number) ?? []) : [];
  const found = ids.length;
  if (found === 0) return { paths, clusterId: null };
  const last = Math.max(...ids);
  const missing = paths.findIndex((_path, index) => index + 1 < last && !ids.includes(index + 1));
  if (missing !== -1) throw new ToolError(`${paths[missing]} is missing, but ${parent}/node-${last} exists. ${remedy(parent)}`);
  if (found !== nodes) {
    throw new ToolError(
      `${parent} has a cluster of ${found} nodes, not of ${nodes}. Start it with --nodes ${found}, or choose another --directory for a new cluster.`,
    );
  }
  const nodesFound = paths.map((path) => nodeOf(files, path));
  const [first] = nodesFound;
  nodesFound.forEach(({ clusterId, nodeId }, index) => {
    const path = paths[index]!;
    if (clusterId !== first!.clusterId)
      throw new ToolError(`${path} belongs to cluster ${clusterId}, but ${paths[0]} to cluster ${first!.clusterId}. ${remedy(parent)}`);
    if (nodeId !== index + 1) throw new ToolError(`${path} belongs to node ${nodeId}, expected node ${index + 1}. ${remedy(parent)}`);
  });
  return { paths, clusterId: first!.clusterId };
}

function nodeOf(files: Files, path: string): MetaProperties {
  const properties = readMetaProperties(files, path);
  if (properties !== null) return properties;
  throw new ToolError(`${path} is not formatted: it has no meta.properties. ${remedy(path.replace(/\/[^/]+$/, ''))}`);
}

function remedy(parent: string): string {
  return `Put the right directory there, or remove ${parent} to begin with a new cluster.`;
}
