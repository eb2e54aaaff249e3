/** A consumer goes on behind the offsets that retention has deleted. Sinks and MirrorMaker must not do that silently. */
import type { Consumer } from '@millrace/consumer';
import { partitionKey, partitionText, type TopicPartition } from '@millrace/network-client';

export interface DeletedOffsets extends TopicPartition {
  readonly text: string;
  /** The first offset that the partition still has. */
  readonly start: number;
}

/** @param positions the next offset that the task needs, for each partition that it has begun */
export async function deletedOffsets(
  consumer: Consumer,
  positions: readonly (TopicPartition & { readonly offset: number })[],
): Promise<DeletedOffsets[]> {
  const found = await consumer.beginningOffsets(positions.map(({ topic, partition }) => ({ topic, partition })));
  const starts = new Map(found.map(({ topic, partition, offset }) => [partitionKey(topic, partition), offset]));
  return positions.flatMap(({ topic, partition, offset }) => {
    const start = starts.get(partitionKey(topic, partition))!;
    const text = `offsets ${offset} to ${start - 1} of ${partitionText({ topic, partition })}`;
    return offset < start ? [{ topic, partition, text, start }] : [];
  });
}
