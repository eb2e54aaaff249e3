/** Looks up offsets so that one partition that fails does not hide the others. */
import type { Admin, OffsetSpec, TopicPartition } from '@millrace/admin';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';

export interface OffsetOrError extends TopicPartition {
  /** -1 if there is none. */
  offset: number;
  error: Error | null;
}

/** A partition without a leader gets its error at once. The client would wait for a leader until its time is up. */
export async function offsetsOrErrors(admin: Admin, partitions: readonly TopicPartition[], at: OffsetSpec): Promise<OffsetOrError[]> {
  const found = new Map<string, Pick<OffsetOrError, 'offset' | 'error'>>();
  const keyOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;
  const lookUp = async (some: readonly TopicPartition[]): Promise<void> => {
    if (some.length === 0) return;
    for (const one of await admin.listOffsets(some.map(({ topic, partition }) => ({ topic, partition, at }))))
      found.set(keyOf(one), { offset: one.offset, error: null });
  };
  const withLeaders = async (): Promise<TopicPartition[]> => {
    for (const one of await leaderless(admin, partitions))
      found.set(keyOf(one), { offset: -1, error: new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, 'the partition has no leader') });
    return partitions.filter((one) => !found.has(keyOf(one)));
  };
  const fail = (one: TopicPartition, error: Error): void => void found.set(keyOf(one), { offset: -1, error });
  const led = await withLeaders();
  // If the lookup of all fails, each is looked up alone, to find out which partition failed.
  await lookUp(led).catch(async (failure: Error) => {
    if (led.length === 1) fail(led[0]!, failure);
    else await Promise.all((await withLeaders()).map((one) => lookUp([one]).catch((error: Error) => fail(one, error))));
  });
  return partitions.map(({ topic, partition }) => ({ topic, partition, ...found.get(keyOf({ topic, partition }))! }));
}

async function leaderless(admin: Admin, partitions: readonly TopicPartition[]): Promise<TopicPartition[]> {
  if (partitions.length === 0) return [];
  const topics = await admin.describeTopics([...new Set(partitions.map(({ topic }) => topic))]);
  return topics.flatMap(({ topic, partitions: all }) =>
    all.flatMap(({ partition, leader }) => (leader === null ? [{ topic, partition }] : [])),
  );
}
