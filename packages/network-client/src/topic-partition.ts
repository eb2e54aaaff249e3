/** A partition of a topic, its text forms, grouping by topic, and checks of those that applications pass. */
import { checkedNumber, valueText } from '@millrace/config/options';

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

/** The key of a partition in maps. */
export function partitionKey(topic: string, partition: number): string {
  return `${topic}\u0000${partition}`;
}

/** `topic-3`, as Kafka writes it. */
export function partitionText({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

/** Checks an argument of the method `caller`. @throws TypeError or RangeError naming what is wrong */
export function checkPartition(caller: string, value: unknown): void {
  if (typeof value !== 'object' || value === null)
    throw new TypeError(`${caller}: expected { topic, partition }, but got ${valueText(value)}`);
  const { topic, partition } = value as TopicPartition;
  if (typeof topic !== 'string' || topic === '')
    throw new TypeError(`${caller}: topic: expected the name of a topic, but got ${valueText(topic)}`);
  checkedNumber(`${caller}: partition`, partition, 0);
}

/** `checkPartition` for a list. @throws TypeError or RangeError */
export function checkPartitions(caller: string, values: unknown): void {
  if (!Array.isArray(values))
    throw new TypeError(`${caller}: expected a list such as [{ topic, partition }], but got ${valueText(values)}`);
  for (const value of values) checkPartition(caller, value);
}

/** Groups partitions by topic, as most requests need them. */
export function byTopic<T extends TopicPartition>(partitions: Iterable<T>): Map<string, T[]> {
  const topics = new Map<string, T[]>();
  for (const partition of partitions) {
    const list = topics.get(partition.topic);
    if (list === undefined) topics.set(partition.topic, [partition]);
    else list.push(partition);
  }
  return topics;
}
