/** The admin calls for the offsets of topics and groups. */
import { byTopic, commitOffsets, listOffsets, type NetworkClient, offsetTimestamps } from '@millrace/network-client';
import { fetchStoredOffsets } from '@millrace/network-client';
import { checkFilledList, checkList, checkName, offsetNumber } from '../arguments.js';
import type { ClusterLink } from '../cluster-link.js';
import { checkedOffsets } from '../consumer/offsets.js';
import { KafkaJSNonRetriableError } from '../errors.js';
import { loadTopics, partitionsOf } from '../metadata.js';
import { isRetriedByAdmin } from '../retry.js';
import type { Admin, FetchOffsetsPartition } from '../types/admin.js';
import type { PartitionOffset } from '../types/cluster.js';
import { describeGroups } from './groups.js';

type Options<Name extends 'fetchOffsets' | 'setOffsets' | 'resetOffsets'> = Parameters<Admin[Name]>[0];

/** The offset of each partition at this timestamp, in one attempt. */
export async function partitionOffsets(
  client: NetworkClient,
  topic: string,
  timestamp: number,
  readCommitted: boolean = true,
): Promise<PartitionOffset[]> {
  const view = await loadTopics(client, [topic]);
  const questions = partitionsOf(view, topic).map(({ partitionId }) => ({ topic, partition: partitionId, timestamp }));
  const found = await listOffsets(client, questions, { timeoutMs: 0, readCommitted });
  return found.map(({ partition, offset }) => ({ partition, offset: String(offset) }));
}

export async function fetchTopicOffsets(link: ClusterLink, topic: string): ReturnType<Admin['fetchTopicOffsets']> {
  checkName('fetchTopicOffsets: topic', topic);
  const [ends, starts] = await lookUp(link, topic, offsetTimestamps.earliest);
  return ends.map(({ partition, offset }, index) => ({ partition, offset, high: offset, low: starts[index]!.offset }));
}

export async function fetchTopicOffsetsByTimestamp(link: ClusterLink, topic: string, timestamp?: number): Promise<PartitionOffset[]> {
  checkName('fetchTopicOffsetsByTimestamp: topic', topic);
  // A Date and a fraction are no valid values, but work in kafkajs.
  const [ends, found] = await lookUp(
    link,
    topic,
    offsetNumber('fetchTopicOffsetsByTimestamp: timestamp', Math.floor(Number(timestamp ?? -1)), -2),
  );
  return ends.map((end, index) => (found[index]!.offset === '-1' ? end : found[index]!));
}

/** The ends come first: a record that arrives between the two lookups must not be skipped. */
function lookUp(link: ClusterLink, topic: string, timestamp: number): Promise<[ends: PartitionOffset[], found: PartitionOffset[]]> {
  return link.call(async (client) => [
    await partitionOffsets(client, topic, offsetTimestamps.latest),
    await partitionOffsets(client, topic, timestamp),
  ]);
}

export async function fetchOffsets(
  link: ClusterLink,
  { groupId, topics, resolveOffsets }: Options<'fetchOffsets'>,
): ReturnType<Admin['fetchOffsets']> {
  checkName('fetchOffsets: groupId', groupId);
  const names = topics ?? [];
  checkList('fetchOffsets: topics', names);
  const lists = await Promise.all(names.map(async (topic) => (await partitionIds(link, topic)).map((partition) => ({ topic, partition }))));
  const stored = await link.admin(({ client, timeoutMs }) =>
    fetchStoredOffsets(client, groupId, names.length === 0 ? null : lists.flat(), { timeoutMs, member: null, requireStable: false }),
  );
  const committed = Array.from(byTopic(stored), ([topic, partitions]) => ({
    topic,
    partitions: partitions.map(({ partition, offset, metadata }): FetchOffsetsPartition => {
      offsetNumber(`fetchOffsets of ${topic}-${partition} for group '${groupId}': offset`, offset, Number.MIN_SAFE_INTEGER);
      return { partition, offset: String(offset), metadata: metadata || null };
    }),
  }));
  if (!resolveOffsets) return committed;
  for (const { topic, partitions } of committed) {
    const bounds = await fetchTopicOffsets(link, topic);
    for (const one of partitions) if (one.offset.startsWith('-')) one.offset = bounds[one.partition]![one.offset === '-2' ? 'low' : 'high'];
    await setOffsets(link, { groupId, topic, partitions });
  }
  return committed;
}

export async function resetOffsets(link: ClusterLink, { groupId, topic, earliest }: Options<'resetOffsets'>): Promise<void> {
  checkName('resetOffsets: groupId', groupId);
  checkName('resetOffsets: topic', topic);
  const offset = String(earliest ? offsetTimestamps.earliest : offsetTimestamps.latest);
  await setOffsets(link, { groupId, topic, partitions: (await partitionIds(link, topic)).map((partition) => ({ partition, offset })) });
}

export async function setOffsets(link: ClusterLink, { groupId, topic, partitions }: Options<'setOffsets'>): Promise<void> {
  checkName('setOffsets: groupId', groupId);
  checkName('setOffsets: topic', topic);
  checkFilledList('setOffsets: partitions', partitions);
  const offsets = checkedOffsets('setOffsets', [{ topic, partitions }], -2);
  const { state } = (await describeGroups(link, [groupId])).groups[0]!;
  if (state !== 'Empty' && state !== 'Dead')
    throw new KafkaJSNonRetriableError(
      `the offsets of group '${groupId}' cannot be set while its state is ${state}. Stop its consumers first`,
    );
  await link.call(
    (client) => commitOffsets(client, groupId, { memberId: '', generation: -1, groupInstanceId: null }, offsets),
    isRetriedByAdmin,
  );
}

export async function partitionIds(link: ClusterLink, topic: string): Promise<number[]> {
  const view = await link.call((client) => loadTopics(client, [topic]), isRetriedByAdmin);
  return partitionsOf(view, topic).map(({ partitionId }) => partitionId);
}
