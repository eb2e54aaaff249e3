/** The search of `millrace doctor` and `millrace transactions find-hanging` (KIP-664). */
import type { Admin, PartitionProducers, ProducerState, TopicPartition } from '@millrace/admin';

export interface OpenTransaction extends TopicPartition {
  readonly producer: ProducerState;
}

/** Partitions in one request. */
const BATCH_SIZE = 500;

/** @param brokerId the broker whose replicas to search. Default: the leaders. */
export async function hangingTransactions(
  admin: Admin,
  partitions: readonly TopicPartition[],
  beforeMs: number,
  brokerId?: number,
): Promise<OpenTransaction[]> {
  const old: OpenTransaction[] = [];
  const search = async (some: readonly TopicPartition[]): Promise<OpenTransaction[]> =>
    (await admin.describeProducers(some, brokerId)).flatMap((described) => openFor(described, beforeMs));
  for (let at = 0; at < partitions.length; at += BATCH_SIZE) old.push(...(await search(partitions.slice(at, at + BATCH_SIZE))));
  const unknown = old.length === 0 ? [] : await unknownToCoordinators(old, admin);
  if (unknown.length === 0) return [];
  // A transaction whose records have old timestamps can have ended normally between the two requests.
  const keyOf = ({ topic, partition, producer }: OpenTransaction): string =>
    `${topic} ${partition} ${producer.currentTransactionStartOffset}`;
  const places = new Map(unknown.map(({ topic, partition }) => [`${topic} ${partition}`, { topic, partition }]));
  const stillOpen = new Set((await search([...places.values()])).map(keyOf));
  return unknown.filter((transaction) => stillOpen.has(keyOf(transaction)));
}

/**
 * The partitions that can have a transaction that has been open for long. DescribeProducers returns every idempotent producer too,
 * so it blocks a broker for seconds if a partition has millions.
 */
export async function withOpenTransactions(
  admin: Admin,
  partitions: readonly TopicPartition[],
  signal: AbortSignal,
): Promise<readonly TopicPartition[]> {
  const offsetsAt = async (at: 'earliest' | 'latest', readCommitted = false): Promise<number[]> => {
    const questions = partitions.map(({ topic, partition }) => ({ topic, partition, at }));
    return (await admin.listOffsets(questions, { readCommitted, signal })).map(({ offset }) => offset);
  };
  // The high watermarks come first. Otherwise an ordinary write between the two requests would look like an open transaction.
  const ends = await offsetsAt('latest');
  const [stable, starts] = await Promise.all([offsetsAt('latest', true), offsetsAt('earliest')]);
  // The last stable offset is never below the log start, so it does not show the transaction of a log whose records are all deleted.
  return partitions.filter((_, index) => stable[index]! < ends[index]! || starts[index]! >= ends[index]!);
}

/** The transactions of a partition whose last record is from before `beforeMs`. */
function openFor({ topic, partition, error, activeProducers }: PartitionProducers, beforeMs: number): OpenTransaction[] {
  if (error !== null) {
    const { message } = error.cause instanceof Error ? error.cause : error;
    throw Object.assign(new Error(`Failed to describe producers for partition ${topic}-${partition}: ${message}`), { name: error.name });
  }
  return activeProducers
    .filter((producer) => producer.currentTransactionStartOffset >= 0 && producer.lastTimestamp < beforeMs)
    .map((producer) => ({ topic, partition, producer }));
}

/** Returns the transactions that hang: no coordinator knows them, so nothing will end them. */
async function unknownToCoordinators(open: readonly OpenTransaction[], admin: Admin): Promise<OpenTransaction[]> {
  const producerIds = [...new Set(open.map(({ producer }) => producer.producerId))];
  const listings = await admin.listTransactions({ producerIds });
  const known = new Set<string>();
  for (const { producerId, partitions, error } of await admin.describeTransactions(
    listings.map(({ transactionalId }) => transactionalId),
  )) {
    if (error !== null && error.name !== 'TRANSACTIONAL_ID_NOT_FOUND') throw error;
    for (const { topic, partition } of partitions) known.add(`${producerId} ${topic}-${partition}`);
  }
  return open.filter(({ topic, partition, producer }) => !known.has(`${producer.producerId} ${topic}-${partition}`));
}
