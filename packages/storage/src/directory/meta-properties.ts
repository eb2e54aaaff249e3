/** `meta.properties`: the cluster and node that a log directory belongs to, in Java's properties format. */
import type { Files } from '@millrace/platform';
import { crc32c } from '@millrace/protocol/internal';
import { StorageError } from '../storage-error.js';
import { makeDurableDirectory } from './durable-directory.js';

export const META_PROPERTIES_FILE = 'meta.properties';
/** A comment, which Apache Kafka ignores, with the checksum of the other lines. */
const checksumLine = /^#crc32c=(\d{1,10})\n/;
const MAX_CHECKED_BYTES = 512;
const REMEDY =
  "Restore the file. Or delete it, and run 'millrace storage format --ignore-formatted' with the ID of the cluster, which keeps the partitions";

export interface MetaProperties {
  /** 1. The older version 0 has broker.id instead of node.id, and no directory ID. */
  version: number;
  clusterId: string;
  nodeId: number;
  /** 22 characters; null in version 0. */
  directoryId: string | null;
}

/** Returns null if the directory is not formatted. Throws a `StorageError` of kind 'corrupt' if the file is invalid. */
export function readMetaProperties(files: Files, directory: string): MetaProperties | null {
  const path = `${directory}/${META_PROPERTIES_FILE}`;
  if (!files.exists(path)) return null;
  const bytes = files.readAll(path);
  const properties = parse(new TextDecoder().decode(bytes), path);
  const original = beforeOneChange(bytes);
  // An operator may have changed the node ID, and `checkOwner` compares it with the configuration.
  const changed = original?.split('\n').find((line) => isOtherId(line, properties));
  if (changed === undefined) return properties;
  const remedy = `Write the line ${changed} again. If you have changed it yourself, delete the line that begins with #crc32c`;
  throw new StorageError('corrupt', path, `one character has changed since the directory was formatted. ${remedy}`);
}

function isOtherId(line: string, { clusterId, directoryId }: MetaProperties): boolean {
  if (line.startsWith('cluster.id=')) return line.trim() !== `cluster.id=${clusterId}`;
  return line.startsWith('directory.id=') && line !== `directory.id=${directoryId}`;
}

/** The text that the checksum confirms, if it differs in exactly one byte. A larger difference is an operator's edit, which stays valid. */
function beforeOneChange(bytes: Uint8Array): string | null {
  const found = checksumLine.exec(new TextDecoder().decode(bytes));
  if (found === null) return null;
  const checksum = Number(found[1]);
  const body = Uint8Array.from(bytes.subarray(found[0].length));
  if (crc32c(body) === checksum || body.length > MAX_CHECKED_BYTES) return null;
  for (const [at, stored] of body.entries()) {
    for (let value = 0; value < 128; value++) {
      body[at] = value;
      if (crc32c(body) === checksum) return new TextDecoder().decode(body);
    }
    body[at] = stored;
  }
  return null;
}

/** Replaces the file atomically. */
export function writeMetaProperties(files: Files, directory: string, properties: MetaProperties): void {
  const lines = [
    `node.id=${properties.nodeId}`,
    ...(properties.directoryId === null ? [] : [`directory.id=${properties.directoryId}`]),
    `cluster.id=${properties.clusterId}`,
    // It comes last, so that a file that was cut is invalid.
    `version=${properties.version}`,
    '',
  ];
  const body = lines.join('\n');
  const checksum = crc32c(new TextEncoder().encode(body));
  files.replace(`${directory}/${META_PROPERTIES_FILE}`, new TextEncoder().encode(`#crc32c=${checksum}\n${body}`));
}

/** Formats a directory for a node. Throws a `StorageError` of kind 'inconsistent' if it is formatted for another node or cluster. */
export function formatDirectory(files: Files, directory: string, properties: MetaProperties): void {
  makeDurableDirectory(files, directory);
  const there = readMetaProperties(files, directory);
  if (there === null) writeMetaProperties(files, directory, properties);
  else checkOwner(directory, there, properties.clusterId, properties.nodeId);
}

/** Throws a `StorageError` of kind 'inconsistent' if the directory belongs to another cluster or node. */
export function checkOwner(directory: string, properties: MetaProperties, clusterId: string, nodeId: number): void {
  const path = `${directory}/${META_PROPERTIES_FILE}`;
  if (properties.clusterId !== clusterId) {
    throw new StorageError('inconsistent', path, `belongs to cluster ${properties.clusterId}, not to ${clusterId}`);
  }
  if (properties.nodeId !== nodeId)
    throw new StorageError('inconsistent', path, `belongs to node ${properties.nodeId}, not to node ${nodeId}`);
}

function parse(text: string, path: string): MetaProperties {
  const values = new Map<string, string>();
  for (const line of text.split(/\r?\n/)) {
    const found = /^\s*([^#!\s=:][^\s=:]*)\s*[=:]?\s*(.*)$/.exec(line);
    if (found !== null) values.set(found[1]!, found[2]!.replaceAll(/\\(.)/g, '$1').trim());
  }
  const need = (key: string): string => {
    const value = values.get(key);
    if (value === undefined || value === '') throw new StorageError('corrupt', path, `${key} is missing. ${REMEDY}`);
    return value;
  };
  const version = wholeNumber(need('version'), 'version', path);
  if (version > 1) throw new StorageError('corrupt', path, `version=${version}: expected 0 or 1. ${REMEDY}`);
  return {
    version,
    clusterId: need('cluster.id'),
    nodeId: wholeNumber(need(version === 0 ? 'broker.id' : 'node.id'), 'node id', path),
    directoryId: values.get('directory.id') ?? null,
  };
}

function wholeNumber(text: string, what: string, path: string): number {
  if (!/^\d{1,10}$/.test(text)) throw new StorageError('corrupt', path, `${what}=${text}: expected a whole number. ${REMEDY}`);
  return Number(text);
}
