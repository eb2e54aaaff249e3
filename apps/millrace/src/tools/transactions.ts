/** `kafka-transactions`: transactions and their producers, and the end of those that hang. */
import type { HangingTransaction, ProducerState, Admin, TopicPartition } from '@millrace/admin';
import type { Command } from 'commander';
import { action, actionTool } from '../cli/action-tool.js';
import { describedTopics, topicNames } from '../cli/admin-results.js';
import { withAdmin } from '../cli/cluster.js';
import { wholeNumber, withBootstrap, withJson, type CommonOptions } from '../cli/command.js';
import type { ToolIo } from '../cli/io.js';
import { printJson, printTable } from '../cli/output.js';
import { oneLine } from '../cli/one-line.js';
import { ToolError, type Tool } from '../cli/tool.js';

interface ListOptions extends CommonOptions {
  durationFilter?: number;
  transactionalIdPattern?: string;
}

interface PartitionOptions extends CommonOptions {
  topic: string;
  partition: number;
}

interface ProducersOptions extends PartitionOptions {
  brokerId?: number;
}

export interface AbortOptions extends PartitionOptions {
  startOffset?: number;
  producerId?: number;
  producerEpoch?: number;
  coordinatorEpoch?: number;
}

export interface HangingOptions extends CommonOptions {
  brokerId?: number;
  maxTransactionTimeout: number;
  topic?: string;
  partition?: number;
}

const withPartition = (command: Command): Command =>
  withBootstrap(command).requiredOption('--topic <name>', 'the topic').requiredOption('--partition <number>', 'the partition', wholeNumber);

/** Connects, runs `use` and returns 0. */
async function connected(options: CommonOptions, io: ToolIo, use: (admin: Admin) => Promise<void>): Promise<number> {
  await withAdmin(options, io, use);
  return 0;
}

export const transactionsTool: Tool = actionTool('List and describe transactions, and abort hanging ones.', {
  list: action<ListOptions>(
    'List the transactional IDs with the state of their last transaction.',
    (command) =>
      withJson(withBootstrap(command))
        .option('--duration-filter <ms>', 'only transactions that have run for longer; a negative number: all', wholeNumber)
        .option('--transactional-id-pattern <regex>', 'only transactional IDs that match'),
    (options, io) => connected(options, io, (admin) => listTransactions(options, admin, io)),
  ),
  describe: action<CommonOptions & { transactionalId: string }>(
    'Describe the last transaction of a transactional ID.',
    (command) => withJson(withBootstrap(command)).requiredOption('--transactional-id <id>', 'the transactional ID'),
    (options, io) => connected(options, io, (admin) => describeTransaction(options, admin, io)),
  ),
  'describe-producers': action<ProducersOptions>(
    'Describe the producers that have written to a partition.',
    (command) =>
      withJson(withPartition(command)).option('--broker-id <id>', 'query the replica on this broker instead of the leader', wholeNumber),
    (options, io) => connected(options, io, (admin) => describeProducers(options, admin, io)),
  ),
  abort: action<AbortOptions>(
    'Abort a hanging transaction in one partition.',
    (command) =>
      withPartition(command)
        .option('--start-offset <offset>', 'the first offset of the transaction; for Kafka 3.0 and later', wholeNumber)
        .option('--producer-id <id>', 'the producer, if the broker is older', wholeNumber)
        .option('--producer-epoch <epoch>', 'required with --producer-id', wholeNumber)
        .option('--coordinator-epoch <epoch>', 'required with --producer-id', wholeNumber),
    (options, io) => connected(options, io, (admin) => abortTransaction(options, admin)),
  ),
  'find-hanging': action<HangingOptions>(
    'Find transactions that their coordinator no longer knows.',
    (command) =>
      withJson(withBootstrap(command))
        .option('--broker-id <id>', 'search the replicas on this broker', wholeNumber)
        .option('--max-transaction-timeout <minutes>', 'only transactions that are older', wholeNumber, 15)
        .option('--topic <name>', 'search this topic')
        .option('--partition <number>', 'search this partition of the topic', wholeNumber),
    (options, io) => connected(options, io, (admin) => findHanging(options, admin, io)),
  ),
  forceTerminateTransaction: action<CommonOptions & { transactionalId: string }>(
    'Abort the open transaction of a transactional ID, and fence its producer.',
    (command) => withBootstrap(command).requiredOption('--transactionalId <id>', 'the transactional ID'),
    (options, io) =>
      connected(options, io, (admin) =>
        orExplain(admin.fenceProducer(options.transactionalId), `Failed to force terminate transactionalId \`${options.transactionalId}\``),
      ),
  ),
});

async function orExplain<T>(result: Promise<T>, what: string): Promise<T> {
  try {
    return await result;
  } catch (error) {
    throw new ToolError(`${what}: ${oneLine(error as Error)}`);
  }
}

export async function listTransactions(options: ListOptions, admin: Admin, io: ToolIo): Promise<void> {
  const { durationFilter, transactionalIdPattern } = options;
  const transactions = await admin.listTransactions({
    ...(durationFilter !== undefined && durationFilter >= 0 && { minDurationMs: durationFilter }),
    ...(transactionalIdPattern !== undefined && { transactionalIdPattern }),
  });
  if (options.json) return printJson(io, transactions);
  const rows = transactions.map(({ transactionalId, coordinatorId, producerId, state }) => [
    transactionalId,
    coordinatorId,
    producerId,
    state,
  ]);
  printTable(io, ['TransactionalId', 'Coordinator', 'ProducerId', 'TransactionState'], rows);
}

export async function describeTransaction(
  { transactionalId, json }: CommonOptions & { transactionalId: string },
  admin: Admin,
  io: ToolIo,
): Promise<void> {
  const [found] = await admin.describeTransactions([transactionalId]);
  if (found === undefined || found.error !== null)
    throw new ToolError(`Failed to describe transaction state of transactional-id \`${transactionalId}\`: ${oneLine(found?.error)}`);
  const { error: _, ...transaction } = found;
  if (json) return printJson(io, transaction);
  const { coordinatorId, producerId, producerEpoch, state, timeoutMs, startTimeMs, partitions } = transaction;
  const times = startTimeMs < 0 ? ['None', 'None'] : [startTimeMs, io.nowMs() - startTimeMs];
  const names = partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(',');
  printTable(
    io,
    [
      'CoordinatorId',
      'TransactionalId',
      'ProducerId',
      'ProducerEpoch',
      'TransactionState',
      'TransactionTimeoutMs',
      'CurrentTransactionStartTimeMs',
      'TransactionDurationMs',
      'TopicPartitions',
    ],
    [[coordinatorId, transactionalId, producerId, producerEpoch, state, timeoutMs, ...times, names]],
  );
}

export async function describeProducers(options: ProducersOptions, admin: Admin, io: ToolIo): Promise<void> {
  const { topic, partition, brokerId } = options;
  const where = brokerId === undefined ? 'leader' : `broker ${brokerId}`;
  const producers = await producersOf(
    admin,
    { topic, partition },
    `Failed to describe producers for partition ${topic}-${partition} on ${where}`,
    brokerId,
  );
  if (options.json) return printJson(io, producers);
  const startOf = ({ currentTransactionStartOffset: start }: ProducerState): string => (start < 0 ? 'None' : String(start));
  printTable(
    io,
    ['ProducerId', 'ProducerEpoch', 'LatestCoordinatorEpoch', 'LastSequence', 'LastTimestamp', 'CurrentTransactionStartOffset'],
    producers.map((producer) => [
      producer.producerId,
      producer.producerEpoch,
      producer.coordinatorEpoch,
      producer.lastSequence,
      producer.lastTimestamp,
      startOf(producer),
    ]),
  );
}

async function producersOf(admin: Admin, partition: TopicPartition, failure: string, brokerId?: number): Promise<readonly ProducerState[]> {
  const [result] = await admin.describeProducers([partition], brokerId);
  if (result === undefined || result.error !== null) throw new ToolError(`${failure}: ${oneLine(result?.error)}`);
  return result.activeProducers;
}

export async function abortTransaction(options: AbortOptions, admin: Admin): Promise<void> {
  const transaction = await transactionToAbort(options, admin);
  const { topic, partition, producerId } = transaction;
  await orExplain(
    admin.abortTransaction(transaction),
    `Failed to abort the transaction of producer ${producerId} in ${topic}-${partition}`,
  );
}

async function transactionToAbort(options: AbortOptions, admin: Admin): Promise<HangingTransaction> {
  const { topic, partition, startOffset, producerId, producerEpoch, coordinatorEpoch } = options;
  if (startOffset !== undefined) {
    const producers = await producersOf(
      admin,
      { topic, partition },
      `Failed to validate producer state for partition ${topic}-${partition}`,
    );
    const found = producers.find((producer) => startOffset >= 0 && producer.currentTransactionStartOffset === startOffset);
    if (found === undefined)
      throw new ToolError(`Could not find any open transactions starting at offset ${startOffset} on partition ${topic}-${partition}`);
    return { topic, partition, ...found, coordinatorEpoch: Math.max(0, found.coordinatorEpoch) };
  }
  if (producerId === undefined)
    throw new ToolError(
      'The transaction to abort must be identified either with --start-offset (for brokers on 3.0 or above) or with --producer-id, --producer-epoch, and --coordinator-epoch (for older brokers)',
    );
  if (producerEpoch === undefined) throw new ToolError('Missing required argument --producer-epoch');
  if (coordinatorEpoch === undefined) throw new ToolError('Missing required argument --coordinator-epoch');
  // A new producer has the coordinator epoch -1 in the partition. 0 is not above that of any coordinator.
  return { topic, partition, producerId, producerEpoch, coordinatorEpoch: Math.max(0, coordinatorEpoch) };
}

export async function findHanging(options: HangingOptions, admin: Admin, io: ToolIo): Promise<void> {
  const { topic, partition, brokerId, maxTransactionTimeout } = options;
  if (topic === undefined && brokerId === undefined)
    throw new ToolError('The `find-hanging` command requires either --topic or --broker-id to limit the scope of the search');
  if (topic === undefined && partition !== undefined) throw new ToolError('The --partition argument requires --topic to be provided');
  const nowMs = io.nowMs();
  const { hangingTransactions } = await import('@millrace/doctor');
  const hanging = await hangingTransactions(
    admin,
    await partitionsToSearch(options, admin),
    nowMs - maxTransactionTimeout * 60_000,
    brokerId,
  );
  if (options.json)
    return printJson(
      io,
      hanging.map(({ producer, ...where }) => ({ ...where, ...producer })),
    );
  printTable(
    io,
    ['Topic', 'Partition', 'ProducerId', 'ProducerEpoch', 'CoordinatorEpoch', 'StartOffset', 'LastTimestamp', 'Duration(min)'],
    hanging.map(({ topic: name, partition: index, producer }) => [
      name,
      index,
      producer.producerId,
      producer.producerEpoch,
      producer.coordinatorEpoch,
      producer.currentTransactionStartOffset,
      producer.lastTimestamp,
      Math.floor((nowMs - producer.lastTimestamp) / 60_000),
    ]),
  );
}

async function partitionsToSearch({ topic, partition, brokerId }: HangingOptions, admin: Admin): Promise<TopicPartition[]> {
  if (topic !== undefined && partition !== undefined) return [{ topic, partition }];
  const topics = topic === undefined ? await topicNames(admin) : [topic];
  return (await describedTopics(admin, topics)).flatMap(({ topic: name, partitions }) =>
    partitions
      .filter(({ replicas }) => brokerId === undefined || replicas.includes(brokerId))
      .map(({ partition: index }) => ({ topic: name, partition: index })),
  );
}
