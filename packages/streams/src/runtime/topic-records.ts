/** Looks into topics before the tasks begin. Offsets alone do not show records, because markers and aborted records have offsets too. */
import type { Admin } from '@millrace/admin';
import { Consumer, type ConsumerRecord } from '@millrace/consumer';
import {
  ErrorCode,
  KafkaError,
  partitionKey,
  type ClientOptions,
  type CommittedOffset,
  type TopicPartition,
} from '@millrace/network-client';
import type { Logger, Platform } from '@millrace/platform';
import type { Topology } from '../topology/topology.js';
import type { StreamsSettings } from './streams-options.js';

const TIMEOUT_MS = 30_000;
const POLL_MS = 100;
const FETCH_BYTES = 64 * 1024;

export interface TopicCheck {
  readonly admin: Admin;
  readonly topology: Topology;
  readonly applicationId: string;
  readonly logger: Logger;
}

/** What the checks need that can stop the application. */
export interface StateCheck extends TopicCheck {
  readonly settings: StreamsSettings;
  readonly client: ClientOptions;
  readonly platform: Platform;
  readonly signal: AbortSignal;
  readonly resetAdvice: string;
}

export interface OffsetRange extends TopicPartition {
  readonly start: number;
  readonly end: number;
}

/**
 * The offsets that each partition of these topics has. A missing topic has no partitions. One without a leader is left out unless `waitsFor`
 * returns true for its topic.
 */
export async function offsetRanges(
  admin: Admin,
  topics: readonly string[],
  waitsFor = (_topic: string): boolean => true,
): Promise<OffsetRange[]> {
  if (topics.length === 0) return [];
  const places = (await admin.describeTopics(topics)).flatMap(({ topic, partitions }) =>
    partitions.flatMap(({ partition, leader }): TopicPartition[] => (leader !== null || waitsFor(topic) ? [{ topic, partition }] : [])),
  );
  if (places.length === 0) return [];
  const startOf = offsetLookup(await admin.listOffsets(places.map((place) => ({ ...place, at: 'earliest' }))));
  const ends = await admin.listOffsets(places.map((place) => ({ ...place, at: 'latest' })));
  return ends.map(({ topic, partition, offset }) => ({ topic, partition, start: startOf({ topic, partition })!, end: offset }));
}

export function offsetLookup(
  offsets: readonly Pick<CommittedOffset, 'topic' | 'partition' | 'offset'>[],
): (place: TopicPartition) => number | undefined {
  const byPlace = new Map(offsets.map(({ topic, partition, offset }) => [partitionKey(topic, partition), offset]));
  return ({ topic, partition }) => byPlace.get(partitionKey(topic, partition));
}

/** The group's offsets in these partitions. Unlike the admin client, a consumer waits for those of a transaction that is ending. */
export async function stableOffsets(check: StateCheck, places: readonly TopicPartition[]): Promise<CommittedOffset[]> {
  const { client, settings, applicationId: groupId, signal } = check;
  const consumer = new Consumer({ ...client, ...settings.reader, groupId, isolationLevel: 'read_committed' });
  try {
    return await consumer.committed(
      places.map(({ topic, partition }) => ({ topic, partition })),
      { signal },
    );
  } finally {
    await consumer.close({ timeoutMs: 0 });
  }
}

export async function hasMembers({ admin, applicationId }: StateCheck): Promise<boolean> {
  return (await admin.listGroups()).some(({ groupId, state }) => groupId === applicationId && state !== 'Empty');
}

export async function hasCommittedRecord(check: StateCheck, ranges: readonly OffsetRange[]): Promise<boolean> {
  return (await findRecord(check, ranges, () => true)) !== null;
}

/** Reads the committed records in these ranges until one is wanted. It does not wait for an open transaction. */
export async function findRecord(
  { client, settings, platform, signal }: StateCheck,
  ranges: readonly OffsetRange[],
  isWanted: (record: ConsumerRecord) => boolean,
): Promise<ConsumerRecord | null> {
  const unread = new Map(
    ranges.filter(({ start, end }) => start < end).map((range) => [partitionKey(range.topic, range.partition), range]),
  );
  if (unread.size === 0) return null;
  const deadlineMs = platform.clock.monotonic() + TIMEOUT_MS;
  const fetching = { fetchMinBytes: 1, fetchMaxWaitMs: POLL_MS, maxPartitionFetchBytes: FETCH_BYTES };
  const consumer = new Consumer({ ...client, ...settings.reader, ...fetching, isolationLevel: 'read_committed' });
  const finish = ({ topic, partition }: TopicPartition): void => {
    if (unread.delete(partitionKey(topic, partition))) consumer.pause([{ topic, partition }]);
  };
  try {
    consumer.assign([...unread.values()].map(({ topic, partition }) => ({ topic, partition })));
    for (const range of unread.values()) consumer.seek(range, range.start);
    while (unread.size > 0) {
      signal.throwIfAborted();
      if (platform.clock.monotonic() >= deadlineMs)
        throw new KafkaError(ErrorCode.REQUEST_TIMED_OUT, `cannot read ${[...unread.keys()][0]} within ${TIMEOUT_MS} ms`);
      for (const record of await consumer.poll({ timeoutMs: POLL_MS })) {
        if (record.offset >= (unread.get(partitionKey(record.topic, record.partition))?.end ?? 0)) finish(record);
        else if (isWanted(record)) return record;
      }
      for (const range of unread.values()) if (consumer.lag(range) === 0) finish(range);
    }
    return null;
  } finally {
    await consumer.close({ timeoutMs: 0 });
  }
}
