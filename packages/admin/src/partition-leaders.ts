/** Sends requests to the leaders of partitions, and again for the partitions that have no result yet. */
import { byLeader, byTopic, partitionKey, partitionText, type TopicPartition } from '@millrace/network-client';
import { NetworkError } from '@millrace/platform';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { retry, type AdminContext, type ItemResult } from './admin-context.js';

interface LeaderRequest<Item, Result> {
  /** For error messages, such as 'deleting records'. */
  readonly what: string;
  /** Sends one request to one broker. */
  readonly send: (nodeId: number, topics: Map<string, Item[]>) => Promise<Result[]>;
  /** Makes the result of a partition that has only an error. */
  readonly failed: (item: Item, error: KafkaError) => Result;
}

/**
 * Returns a result for each item, in their order. The failure of one partition does not affect the others.
 * @throws if metadata cannot be fetched
 */
export async function sendToLeaders<Item extends TopicPartition, Result extends TopicPartition & ItemResult>(
  context: AdminContext,
  items: readonly Item[],
  { what, send, failed }: LeaderRequest<Item, Result>,
): Promise<Result[]> {
  const { client } = context;
  const open = new Map(items.map((item) => [keyOf(item), item]));
  const results = new Map<string, Result>();
  const add = (result: Result): void => {
    results.set(keyOf(result), result);
    if (result.error?.retriable !== true) open.delete(keyOf(result));
  };
  const fail = (item: Item, failure: unknown): void => add(failed(item, kafkaError(failure, `${what} of ${partitionText(item)}`)));

  const attempt = async (): Promise<void> => {
    const { leaders, without } = byLeader(await client.metadata.refresh(), open.values());
    for (const [item, error] of without) fail(item, error);
    await Promise.all(
      [...leaders].map(async ([nodeId, led]) => {
        try {
          for (const result of await send(nodeId, byTopic(led))) add(result);
        } catch (error) {
          for (const item of led) fail(item, error);
        }
      }),
    );
    for (const [key, item] of open)
      if (!results.has(key)) fail(item, new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, 'the response does not contain this partition'));
    const [waiting] = open.keys();
    if (waiting !== undefined) throw results.get(waiting)!.error!;
  };

  for (const { topic } of items) client.metadata.watch(topic);
  await retry(context, what, attempt).catch((error: unknown) => {
    if (results.size === 0) throw error;
    for (const item of items) if (!results.has(keyOf(item))) fail(item, error);
  });
  return items.map((item) => results.get(keyOf(item))!);
}

function keyOf({ topic, partition }: TopicPartition): string {
  return partitionKey(topic, partition);
}

/** The failure of a request as the error of an item. @throws a failure that is neither Kafka's nor the network's */
export function kafkaError(failure: unknown, what: string): KafkaError {
  if (failure instanceof KafkaError) return failure;
  if (failure instanceof NetworkError)
    return new KafkaError(ErrorCode.NETWORK_EXCEPTION, `${what}: ${failure.message}`, { cause: failure });
  throw failure;
}
