/** The stored position, in the form of the Java connector, so that each can continue where the other has stopped. */
import type { SourcePosition } from '@millrace/connect';
import type { Binary } from 'bson';
import type { MongoClient } from 'mongodb';
import { readJson } from '../bson/read-json.js';
import { asDocument, documentOf } from '../bson/values.js';
import { jsonOf } from '../bson/write-json.js';
import { uriOf } from '../connection-options.js';
import { isTemporary } from '../connection.js';
import type { SourceOptions } from './options.js';

export type ResumeToken = { readonly _data: string; readonly _typeBits?: Binary };

export interface Position {
  /** During a copy, this is where the changes since its first attempt begin. */
  token: ResumeToken | null;
  isCopying: boolean;
  /** The ID of the replica set or sharded cluster, if it is known. */
  deployment: string | null;
  /** The time of the last event that became a record, as `timeOf` gives it. */
  eventTime: string | null;
}

export const RESTART_ADVICE =
  'To begin again, stop the connector, empty any copies when they have caught up, delete its offsets (DELETE /connectors/<name>/offsets) and resume it with startup.mode=copy_existing.';

export function partitionOf(options: SourceOptions): SourcePosition {
  const { scheme, hosts } = uriOf(options);
  const namespace = options.collection === '' ? options.database : `${options.database}.${options.collection}`;
  return { ns: options['offset.partition.name'] || `${scheme}://${hosts.toSorted().join(',')}/${namespace}` };
}

/**
 * The Java connector names a partition after the hosts, so new hosts would lose the offset, and with it the changes since then.
 * @returns the partition of the same namespace under other hosts, if there is one
 * @throws Error if there are several
 */
export function formerPartitionOf(options: SourceOptions, stored: readonly SourcePosition[]): SourcePosition | null {
  if (options['offset.partition.name']) return null;
  const namespace = namespaceOf(partitionOf(options));
  const found = stored.filter((partition) => namespaceOf(partition) === namespace);
  if (found.length > 1) throw otherHostsError(found, 'it cannot tell which one is right');
  return found[0] ?? null;
}

function namespaceOf({ ns }: SourcePosition): string | undefined {
  return /^mongodb(?:\+srv)?:\/\/[^/]*\/(.*)$/.exec(String(ns))?.[1];
}

export function otherHostsError(partitions: readonly SourcePosition[], problem: string): Error {
  return new Error(
    `The connector has offsets only for other hosts than those of connection.uri, and ${problem}. ` +
      `To continue, set offset.partition.name to ${partitions.map(({ ns }) => ns).join(' or ')}. ${RESTART_ADVICE}`,
  );
}

/** @throws Error if the offset has no resume token */
export function positionOf(offset: SourcePosition): Position {
  const isCopying = 'copy' in offset;
  const text = String(offset['_id']);
  const token = text.startsWith('{') ? Object.fromEntries(asDocument(readJson(text), '_id')) : {};
  const isToken = typeof token['_data'] === 'string' && /^[\da-f]{18,}$/i.test(token['_data']);
  // During a copy, the Java connector stores the ID of a document instead.
  if (!isToken && !isCopying) throw new Error('The offset must have a resume token as JSON text in _id, such as {"_data": "8266…"}');
  const eventTime = String(offset['event_time']);
  return {
    token: isToken ? (token as unknown as ResumeToken) : null,
    isCopying,
    deployment: offset['deployment']?.toString() ?? null,
    eventTime: /^[\da-f]{16}$/i.test(eventTime) ? eventTime : null,
  };
}

/** A token starts with one byte for its type and the eight bytes of its time, in hexadecimal digits. */
export function timeOf({ _data }: ResumeToken): string {
  return _data.slice(2, 18);
}

export function offsetOf({ token, isCopying, deployment, eventTime }: Position): SourcePosition {
  // This runs for each event, and hexadecimal digits need no escapes.
  const text = token!._typeBits === undefined ? `{"_data": "${token!._data}"}` : jsonOf(documentOf(token!), 'ExtendedJson');
  const offset: Record<string, string> = { _id: text };
  if (isCopying) offset['copy'] = 'true';
  if (deployment !== null) offset['deployment'] = deployment;
  if (eventTime !== null) offset['event_time'] = eventTime;
  return offset;
}

/**
 * The token of an idle stream is only a time, which any server accepts. So the source compares the identity of the server too.
 * @returns that identity, or null if the user may not read it
 */
export async function checkDeployment(client: MongoClient, { deployment }: Position): Promise<string | null> {
  const hello = await client.db('admin').command({ hello: 1 }, { readPreference: client.readPreference });
  const isSharded = hello['msg'] === 'isdbgrid';
  if (!isSharded && hello['setName'] === undefined && hello['isreplicaset'] !== true)
    throw new Error('Change streams need a replica set. Start mongod with --replSet and run rs.initiate(). One member is enough.');
  const found = await identityOf(client, isSharded).catch((error: unknown) => {
    if (isTemporary(error)) throw error;
    return null;
  });
  if (found !== null && deployment !== null && found !== deployment)
    throw new Error(`The stored offset belongs to the deployment ${deployment}, but connection.uri leads to ${found}. ${RESTART_ADVICE}`);
  return found;
}

async function identityOf(client: MongoClient, isSharded: boolean): Promise<string | null> {
  const id: { toHexString(): string } | undefined = isSharded
    ? (await client.db('config').collection('version').findOne())?.['clusterId']
    : (await client.db('admin').command({ replSetGetConfig: 1 }, { readPreference: client.readPreference }))['config'].settings
        ?.replicaSetId;
  return id?.toHexString() ?? null;
}
