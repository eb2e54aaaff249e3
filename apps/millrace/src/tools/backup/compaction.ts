/**
 * What a client can learn about the log cleaner. A copy of a compacted partition lacks a key if the cleaner removed its record in favor of one
 * after the end of the copy. It keeps a deleted key if the cleaner removed the tombstone before it was read.
 */
import type { ConfigEntry } from '@millrace/admin';
import { FetchedRecords } from '@millrace/consumer/internal';
import type { NetworkClient, TopicPartition } from '@millrace/network-client';
import { batchRecordCount, ErrorCode, errorMessage, KafkaError, RecordReader } from '@millrace/protocol/internal';
import { fetchApi } from '@millrace/protocol/messages/fetch';
import type { Range } from './read-ranges.js';
import { offsetsAt, type Transfer } from './transfer.js';

export interface CopiedRange extends Range {
  /** How many the copy got. */
  readonly records: number;
}

/** A copy that the cleaner has overtaken continues to a later cut. Each round is shorter, until one reads only uncleaned segments. */
export const MAX_ROUNDS = 5;
/** How many partitions `mayBeCleaned` should read at a time. Each has a response of `FETCH_BYTES` on its way. */
export const CHECKS_AT_ONCE = 4;
const READ_COMMITTED = 1;
/** Later versions name topics by ID only. */
const LAST_VERSION_BY_NAME = 12;
const FETCH_BYTES = 1_048_576;
const FETCH_TIMEOUT_MS = 60_000;

/** `delete.retention.ms`; null if the topic is not compacted. */
export function tombstoneLifeMs(entries: readonly ConfigEntry[]): number | null {
  const valueOf = (name: string): string => entries.find((entry) => entry.name === name)?.value ?? '';
  return valueOf('cleanup.policy').includes('compact') ? Number(valueOf('delete.retention.ms')) : null;
}

/** The cleaner looks only at records before the last stable offset. */
export async function hasGrown(transfer: Transfer, range: CopiedRange): Promise<boolean> {
  return (await offsetsAt(transfer, [range], 'latest'))[0]! > range.end;
}

/** False if the copy got every committed record that the range ever had. Transactions leave gaps too, so this looks at the batches. */
export async function mayBeCleaned({ client, signal }: Transfer, range: CopiedRange): Promise<boolean> {
  if (range.records === range.end - range.start) return false;
  let records = 0;
  for (let offset = range.start; offset < range.end;) {
    signal.throwIfAborted();
    const fetched = await fetchAt(client, range, offset);
    const next = endOfUncleaned(fetched.bytes, offset);
    if (next === offset) return true;
    offset = Math.min(next, range.end);
    while ((fetched.next()?.offset ?? Infinity) < offset) records++;
  }
  // The copy may have come from another leader, whose cleaner was ahead.
  return records !== range.records;
}

/** Where the first offset without a record is, from `start` on. */
function endOfUncleaned(bytes: Uint8Array, start: number): number {
  let end = start;
  for (const reader = new RecordReader(bytes, { checkCrcs: false }); reader.nextBatch(); end = Math.max(end, reader.lastOffset + 1))
    if (reader.baseOffset > end || batchRecordCount(reader.buffer, reader.position) <= reader.lastOffset - reader.baseOffset) break;
  return end;
}

function fetchAt(client: NetworkClient, { topic, partition }: TopicPartition, fetchOffset: number): Promise<FetchedRecords> {
  const topics = [{ topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: FETCH_BYTES }] }];
  const request = { maxWaitMs: 500, minBytes: 1, isolationLevel: READ_COMMITTED, topics };
  client.metadata.watch(topic);
  const attempt = async (): Promise<FetchedRecords> => {
    const leader = client.metadata.view.leader(topic, partition) ?? (await client.metadata.refresh()).leader(topic, partition);
    const response = leader && (await client.send(leader, fetchApi, request, { maxVersion: LAST_VERSION_BY_NAME }));
    // The response to a throttled client has no partitions.
    const found = response?.responses[0]?.partitions[0];
    const errorCode = found?.errorCode ?? ErrorCode.LEADER_NOT_AVAILABLE;
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE)
      throw new KafkaError(errorCode, errorMessage(errorCode));
    return new FetchedRecords(topic, partition, found?.records ?? new Uint8Array(0), fetchOffset, true, found?.abortedTransactions ?? []);
  };
  const refresh = async (): Promise<void> => {
    // No broker may respond for a moment. If that lasts, the attempts report it.
    await client.metadata.refresh().catch(() => {});
  };
  return client.retry(`Reading ${topic}-${partition}`, FETCH_TIMEOUT_MS, attempt, refresh);
}
