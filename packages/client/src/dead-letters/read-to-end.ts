import type { Admin, TopicDescription } from '@millrace/admin';
import { existingTopic } from '@millrace/admin/internal';
import type { ConsumerRecord, TopicPartition } from '@millrace/consumer';
import type { Kafka } from '../kafka.js';

/** What the steps of one listing or replay share. */
export interface Session {
  readonly kafka: Kafka;
  readonly admin: Admin;
  readonly options: { readonly signal?: AbortSignal };
}

const POLL_MS = 200;

export async function requiredTopic({ admin }: Session, topic: string): Promise<TopicDescription> {
  const found = await existingTopic(admin, topic);
  if (found === null) throw new Error(`The topic ${topic} does not exist.`);
  return found;
}

export function partitionsOf({ topic, partitions }: TopicDescription): TopicPartition[] {
  return partitions.map(({ partition }) => ({ topic, partition }));
}

/** Yields the committed records that the partitions of one topic have at the first read, from the offset `from` or their beginning. */
export async function* readToEnd(
  { kafka, options }: Session,
  partitions: readonly TopicPartition[],
  from: number = 0,
): AsyncGenerator<ConsumerRecord[], void, void> {
  const consumer = kafka.consumer({ autoOffsetReset: 'earliest', fetchMaxWaitMs: POLL_MS });
  try {
    const ends = new Map((await consumer.endOffsets(partitions, options)).map(({ partition, offset }) => [partition, offset!]));
    const open = new Set(partitions.filter(({ partition }) => from < ends.get(partition)!));
    consumer.assign([...open]);
    if (from === 0) consumer.seekToBeginning([...open]);
    else for (const one of open) consumer.seek(one, from);
    while (open.size > 0) {
      const { records } = await consumer.poll({ timeoutMs: POLL_MS, ...options });
      yield records.filter(({ partition, offset }) => offset < ends.get(partition)!);
      for (const one of open) {
        if ((await consumer.position(one, options)) < ends.get(one.partition)!) continue;
        consumer.pause([one]);
        open.delete(one);
      }
    }
  } finally {
    await consumer.close();
  }
}
