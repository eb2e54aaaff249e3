import type { AutoOffsetReset, Consumer, TopicPartition } from '@millrace/consumer';
import { partitionKey } from '@millrace/network-client';
import { StreamsError } from '../streams-error.js';
import type { SourceNode, Topology } from '../topology/topology.js';
import type { StreamsSettings } from './streams-options.js';
import type { TaskSurroundings } from './task-instance.js';

/** Where a source begins without a committed offset. Everything in its own topics is for the application. */
export function offsetResetOf({ offsetReset, topics }: SourceNode, topology: Topology, settings: StreamsSettings): AutoOffsetReset {
  return offsetReset ?? (topology.internalTopics.has(topics[0]!) ? 'earliest' : settings.autoOffsetReset);
}

/** Moves new partitions without a committed offset, if their source begins elsewhere than the consumer does. `sources` are by topic. */
export async function resetOffsets(
  { settings, topology, platform }: TaskSurroundings,
  consumer: Consumer,
  sources: ReadonlyMap<string, SourceNode>,
  partitions: readonly TopicPartition[],
): Promise<void> {
  const { autoOffsetReset } = settings;
  const resetOf = ({ topic }: TopicPartition): AutoOffsetReset => offsetResetOf(sources.get(topic)!, topology, settings);
  const others = partitions.filter((place) => resetOf(place) !== autoOffsetReset);
  if (others.length === 0) return;
  const committed = new Set((await consumer.committed(others)).map(({ topic, partition }) => partitionKey(topic, partition)));
  const atTimes: (TopicPartition & { timestamp: number })[] = [];
  for (const place of others) {
    if (committed.has(partitionKey(place.topic, place.partition))) continue;
    const reset = resetOf(place);
    if (reset === 'none')
      throw new StreamsError(`topic ${place.topic}, partition ${place.partition}: no offset is committed, and offsetReset is 'none'`);
    if (reset === 'earliest') consumer.seekToBeginning([place]);
    else if (reset === 'latest') consumer.seekToEnd([place]);
    else atTimes.push({ ...place, timestamp: Math.max(0, platform.clock.now() - reset.byDurationMs) });
  }
  if (atTimes.length === 0) return;
  for (const found of await consumer.offsetsForTimes(atTimes)) {
    if (found.offset < 0) consumer.seekToEnd([found]);
    else consumer.seek(found, found.offset);
  }
}
