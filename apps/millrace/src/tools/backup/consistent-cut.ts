/**
 * Finds end offsets and positions of groups that belong together: each transaction is in both or in neither. Kafka cannot read them at one
 * moment, so this reads them until nothing has come in between.
 */
import { partitionKey, type TopicPartition } from '@millrace/network-client';
import { sleep } from '@millrace/platform/waiting';
import { topicPattern } from '../../cli/topic-filter.js';
import type { Position } from './manifest.js';
import { readShareStarts, type ShareStarts } from './save-share-groups.js';
import { offsetsAt, type Transfer } from './transfer.js';

export interface Cut {
  /** In the order of the partitions. */
  readonly ends: readonly number[];
  readonly positions: readonly Position[];
  /** Workers do not acknowledge jobs in transactions, so these only have to be older than the ends. */
  readonly shareStarts: ShareStarts;
  /** These end at their first open transaction. */
  readonly open: readonly TopicPartition[];
  /** Transactions went on writing to these after their end was read. */
  readonly busy: readonly TopicPartition[];
  /** The groups that went on committing. */
  readonly moved: readonly string[];
}

/** The waits are random, so that they do not keep step with the commits of an application. */
const MAX_PAUSE_MS = 20;

/** Returns the last attempt after `maxWaitMs`, also if it is not consistent. @param groups a regular expression */
export async function consistentCut(
  transfer: Transfer,
  partitions: readonly TopicPartition[],
  groups: string,
  maxWaitMs: number,
): Promise<Cut> {
  const { clock, timers, random } = transfer.platform;
  const endMs = clock.monotonic() + maxWaitMs;
  for (let attempt = 1; ; attempt++) {
    const cut = await tryCut(transfer, partitions, groups);
    if (cut.open.length + cut.busy.length + cut.moved.length === 0 || clock.monotonic() >= endMs) return cut;
    if (attempt === 10) transfer.io.progress(`Looking for a moment between transactions and commits, for up to ${maxWaitMs} ms.`);
    transfer.signal.throwIfAborted();
    await sleep(timers, random.below(MAX_PAUSE_MS));
  }
}

/**
 * The order matters. A transaction in the first positions has all its records before the first high watermarks. One with a record before
 * them has ended if the stable offsets have reached them. It is then in the second positions, because OffsetFetch waits for pending commits
 * (KIP-447), and all its records are before the second high watermarks. So it is whole if neither has moved.
 */
async function tryCut(transfer: Transfer, partitions: readonly TopicPartition[], pattern: string): Promise<Cut> {
  const topics = new Set(partitions.map(({ topic }) => topic));
  const { consumers, sharers } = await groupsOf(transfer, pattern);
  const shareStarts = await readShareStarts(transfer, sharers, partitions);
  const positions = await positionsOf(transfer, consumers, topics);
  const first = await offsetsAt(transfer, partitions, 'latest', false);
  const stable = await offsetsAt(transfer, partitions, 'latest');
  const second = await offsetsAt(transfer, partitions, 'latest', false);
  const known = new Set(positions.map((position) => JSON.stringify(position)));
  const later = await positionsOf(transfer, (await groupsOf(transfer, pattern)).consumers, topics);
  const moved = later.filter((position) => !known.has(JSON.stringify(position)));
  const grown = partitions.filter((_, index) => second[index] !== first[index]);
  return {
    ends: first.map((end, index) => Math.min(end, stable[index]!)),
    positions,
    shareStarts,
    open: partitions.filter((_, index) => stable[index]! < first[index]!),
    busy: await withTransactions(transfer, grown),
    moved: [...new Set(moved.map(({ group }) => group))],
  };
}

/** Records outside transactions may be cut anywhere. If the cluster does not describe the producers of a partition, it may have some. */
async function withTransactions({ admin }: Transfer, partitions: readonly TopicPartition[]): Promise<TopicPartition[]> {
  if (partitions.length === 0) return [];
  const described = await admin.describeProducers(partitions.map(({ topic, partition }) => ({ topic, partition }))).catch(() => []);
  const plain = described.filter(
    ({ error, activeProducers }) =>
      error === null && activeProducers.every((producer) => producer.coordinatorEpoch < 0 && producer.currentTransactionStartOffset < 0),
  );
  const keys = new Set(plain.map(({ topic, partition }) => partitionKey(topic, partition)));
  return partitions.filter(({ topic, partition }) => !keys.has(partitionKey(topic, partition)));
}

/** The groups are listed each time, because a transaction can contain the first commit of one. */
async function groupsOf({ admin }: Transfer, pattern: string): Promise<{ consumers: string[]; sharers: string[] }> {
  const isGroup = topicPattern(pattern);
  const listed = pattern === '' ? [] : (await admin.listGroups()).filter(({ groupId }) => isGroup(groupId));
  const namesOf = (isShare: boolean): string[] =>
    listed.filter(({ type }) => (type.toLowerCase() === 'share') === isShare).map(({ groupId }) => groupId);
  return { consumers: namesOf(false), sharers: namesOf(true) };
}

async function positionsOf({ admin }: Transfer, groups: readonly string[], topics: ReadonlySet<string>): Promise<Position[]> {
  const committed = await Promise.all(groups.map((group) => admin.listConsumerGroupOffsets(group)));
  return groups.flatMap((group, index) =>
    committed[index]!.flatMap(({ topic, partition, offset, metadata }) =>
      offset >= 0 && topics.has(topic) ? [{ group, topic, partition, offset, metadata }] : [],
    ),
  );
}
