/**
 * The clients of exactly-once processing: a feeder that writes input in transactions, workers that copy it as the guide of the consumer
 * describes, and a reader of the results. Workers crash, pause, and return after another process took over their transactional ID.
 */
import { Consumer, type ConsumerOptions, type ConsumerRecord, type HandlerTransaction, type MessageProcessing } from '@millrace/consumer';
import { NetworkError } from '@millrace/platform';
import type { SimulatedNode } from '@millrace/platform/simulated';
import { Producer, TransactionError, type Transaction } from '@millrace/producer';
import { KafkaError } from '@millrace/protocol';
import { allowLoggedErrors } from '../settings/logged-errors.js';
import { type ExactlyOnceLedger, outputOf } from './exactly-once-ledger.js';
import { clientNode, go, isCalm, pause, pick, type World } from './world.js';

export const INPUT_TOPIC = 'orders';
/** Has as many partitions as the input. */
export const OUTPUT_TOPIC = 'bills';
/** Has one partition, which gets a second output of each record. So transactions have several partitions and leaders. */
export const AUDIT_TOPIC = 'audit';
export const GROUP_ID = 'workers';
const MIN_INPUTS = 60;
const MAX_INPUTS = 200;

export interface Processing {
  readonly ledger: ExactlyOnceLedger;
  readonly partitions: number;
  /** Whether the workers leave their transactions to `run`. */
  readonly usesRun?: boolean;
  readonly consumer: Partial<ConsumerOptions>;
  readonly mayBegin: () => boolean;
  fed: number;
  hasFed: boolean;
  /** Ends the workers. */
  isOver: boolean;
}

/** Thrown inside a transaction that the application does not want. */
class Unwanted extends Error {}

/** Errors that an application must expect while brokers are away. */
const isExpected = (error: unknown): boolean => error instanceof KafkaError || error instanceof NetworkError || error instanceof Unwanted;

function producerOn(world: World, { platform, name }: SimulatedNode, transactionalId: string): Producer {
  return new Producer({
    bootstrapServers: world.bootstrapServers,
    platform,
    clientId: name,
    transactionalId,
    transactionTimeoutMs: 3_000 + platform.random.below(9_000),
    requestTimeoutMs: 2_000,
    deliveryTimeoutMs: 8_000,
    maxBlockMs: 10_000,
    lingerMs: platform.random.below(2) * 3,
    batchSize: 100 + platform.random.below(2_000),
  });
}

/** Runs a transaction and notes its outcome, if there is one. Some are aborted by choice, and some commits are repeated. Rejects as the producer does. */
async function transact(
  { ledger }: Processing,
  { platform: { random, logger } }: SimulatedNode,
  producer: Producer,
  work: (txn: Transaction, name: string) => Promise<number>,
): Promise<void> {
  const name = ledger.begin();
  let count = 0;
  const isUnwanted = random.below(8) === 0;
  const txn = await producer.beginTransaction();
  try {
    count = await work(txn, name);
    if (isUnwanted) throw new Unwanted();
    await txn.commit().catch((error: unknown) => {
      // After an unknown outcome, another call asks for it again.
      if (random.below(2) === 0 && error instanceof TransactionError && error.isFatal && txn.isOpen) return txn.commit();
      throw error;
    });
    ledger.ended(name, 'committed', count);
    logger.debug(`committed ${name}`, { count });
  } catch (error) {
    logger.debug(`could not commit ${name}`, { count, error: String(error) });
    if (txn.isOpen && !(error instanceof TransactionError && error.isFatal)) {
      await txn.abort();
      ledger.ended(name, 'aborted', count);
    }
    throw error;
  }
}

/** Writes the input. After a crash the feeder begins again. */
export function feedFrom(world: World, name: string, processing: Processing): void {
  const node = clientNode(world, name);
  const begin = (): void => go(world, node, () => feed(world, node, processing));
  node.onCrash = () => {
    world.simulation.after(200 + world.random.below(3_000), () => {
      node.restart();
      begin();
    });
  };
  begin();
}

async function feed(world: World, node: SimulatedNode, processing: Processing): Promise<void> {
  const { platform, name } = node;
  const { random } = platform;
  while (!processing.mayBegin()) await pause(platform, 50);
  let producer = producerOn(world, node, name);
  while (!isCalm(world) || processing.fed < MIN_INPUTS) {
    const count = 1 + random.below(6);
    try {
      await transact(processing, node, producer, async (txn, transaction) => {
        for (let number = 0; number < count; number++)
          void txn.send({ topic: INPUT_TOPIC, partition: random.below(processing.partitions), value: `${transaction} ${number}` });
        if (random.below(10) === 0) await pause(platform, random.below(4_000));
        return count;
      });
      processing.fed += count;
    } catch (error) {
      if (!isExpected(error)) throw error;
      if (error instanceof TransactionError && error.isFatal) {
        await producer.close({ timeoutMs: 500 });
        producer = producerOn(world, node, name);
      }
    }
    await pause(platform, processing.fed < MAX_INPUTS ? random.below(200) : 500);
  }
  await producer.close();
  processing.hasFed = true;
}

/** A transactional ID, and the machines on which its process can run. Only one is meant to run, but the others may not know that. */
export class Worker {
  readonly #world: World;
  readonly #processing: Processing;
  readonly #transactionalId: string;
  readonly #nodes: readonly SimulatedNode[];
  readonly #busy = new Set<SimulatedNode>();
  #onDuty: SimulatedNode;

  constructor(world: World, transactionalId: string, processing: Processing) {
    this.#world = world;
    this.#processing = processing;
    this.#transactionalId = transactionalId;
    this.#nodes = ['a', 'b'].map((suffix) => clientNode(world, `${transactionalId}-${suffix}`));
    this.#onDuty = this.#nodes[0]!;
    for (const node of this.#nodes) {
      node.onCrash = () => {
        this.#busy.delete(node);
        world.simulation.after(200 + world.random.below(4_000), () => {
          node.restart();
          this.#begin();
        });
      };
    }
    this.#begin();
  }

  disturb(): void {
    const { random } = this.#world;
    const node = this.#onDuty;
    pick<() => void>(random, [
      [2, () => node.crash({ powerLost: random.below(2) === 0 })],
      [2, () => node.pause(500 + random.below(8_000))],
      [4, () => this.#replace(random.below(6_000))],
      [1, () => this.#replace(0)],
    ])();
  }

  /** Pauses the process, and lets another one take over its transactional ID. */
  #replace(pauseMs: number): void {
    this.#onDuty.pause(pauseMs);
    this.#onDuty = this.#nodes.find((node) => node !== this.#onDuty)!;
    this.#world.simulation.after(this.#world.random.below(2) * this.#world.random.below(5_000), () => this.#begin());
  }

  #begin(): void {
    const node = this.#onDuty;
    if (node.crashed || this.#busy.has(node)) return;
    this.#busy.add(node);
    go(this.#world, node, async () => {
      while (!this.#processing.mayBegin()) await pause(node.platform, 50);
      while (!this.#processing.isOver && this.#onDuty === node) await this.#process(node);
      this.#busy.delete(node);
      // It was called back while it ended.
      if (!this.#processing.isOver && this.#onDuty === node) this.#begin();
    });
  }

  get isIdle(): boolean {
    return this.#busy.size === 0;
  }

  /** Runs one consumer with one producer, until a failure after which both must be replaced. */
  async #process(node: SimulatedNode): Promise<void> {
    const { platform, name } = node;
    const { random } = platform;
    const producer = producerOn(this.#world, node, this.#transactionalId);
    const consumer = new Consumer({
      bootstrapServers: this.#world.bootstrapServers,
      platform,
      clientId: name,
      groupId: GROUP_ID,
      autoOffsetReset: 'earliest',
      enableAutoCommit: false,
      isolationLevel: 'read_committed',
      requestTimeoutMs: 2_000,
      defaultApiTimeoutMs: 5_000,
      fetchMaxWaitMs: 300,
      maxPollIntervalMs: 4_000,
      ...this.#processing.consumer,
    });
    consumer.subscribe(INPUT_TOPIC);
    try {
      while (!this.#processing.isOver)
        if (!(await (this.#processing.usesRun === true ? this.#run(node, consumer, producer) : this.#copy(node, consumer, producer))))
          return;
    } finally {
      await producer.close({ timeoutMs: random.below(2_000) });
      await consumer.close({ timeoutMs: random.below(2_000) });
    }
  }

  /** Runs until a stop at a random time, with calls that fail, pause their partition or are slow. Returns false as `#copy` does. */
  async #run({ platform }: SimulatedNode, consumer: Consumer, producer: Producer): Promise<boolean> {
    const { random } = platform;
    const happens = (oneIn: number): boolean => random.below(oneIn) === 0;
    const copy = async (
      records: readonly ConsumerRecord[],
      call: Pick<MessageProcessing, 'pause'> & { transaction: HandlerTransaction<Transaction> },
    ) => {
      const name = this.#processing.ledger.begin();
      for (const { topic, partition, offset } of records) {
        const value = outputOf(name, `${topic}-${partition}`, offset);
        void call.transaction.send({ topic: OUTPUT_TOPIC, partition, value });
        void call.transaction.send({ topic: AUDIT_TOPIC, partition: 0, value });
      }
      // This failure shows only in a later call, or at the commit.
      if (happens(30)) void call.transaction.send({ topic: OUTPUT_TOPIC, partition: 99, value: name });
      if (happens(20)) platform.timers.schedule(random.below(1_000), call.pause());
      if (happens(3)) await pause(platform, random.below(!isCalm(this.#world) && happens(10) ? 8_000 : 40));
      if (happens(15)) throw new Unwanted();
    };
    allowLoggedErrors(/^a record could not be processed .*close this producer/);
    const stop = platform.timers.schedule(random.below(20_000), () => void consumer.stop());
    try {
      await consumer.run({
        transaction: producer,
        callsPerTransaction: [1, 3, 100, 100][random.below(4)]!,
        retries: 1_000,
        retryBackoffMaxMs: 1_000,
        stopTimeoutMs: random.below(3_000),
        ...(random.below(2) === 0
          ? { eachMessage: (call) => copy([call.message], call) }
          : { eachBatch: (call) => copy(call.messages, call) }),
      });
      return true;
    } catch (error) {
      if (error instanceof TransactionError && error.isFatal) return false;
      throw error;
    } finally {
      stop.cancel();
    }
  }

  /** Copies the next records in one transaction. Returns false if both clients must be replaced. */
  async #copy(node: SimulatedNode, consumer: Consumer, producer: Producer): Promise<boolean> {
    const { platform } = node;
    const { random } = platform;
    const polled = await consumer.poll({ timeoutMs: 1_000, maxRecords: 1 + random.below(20) });
    if (polled.isEmpty && random.below(4) > 0) return true;
    try {
      await transact(this.#processing, node, producer, async (txn, transaction) => {
        for (const { topic, partition, offset } of polled) {
          const value = outputOf(transaction, `${topic}-${partition}`, offset);
          void txn.send({ topic: OUTPUT_TOPIC, partition, value });
          void txn.send({ topic: AUDIT_TOPIC, partition: 0, value });
        }
        // Long enough for the group to go on without this member, with or without its offsets in the transaction.
        if (random.below(12) === 0) await pause(platform, random.below(8_000));
        await txn.sendOffsets(consumer);
        if (random.below(12) === 0) await pause(platform, random.below(8_000));
        return polled.count * 2;
      });
    } catch (error) {
      if (!isExpected(error)) throw error;
      if (error instanceof TransactionError && error.isFatal) return false;
      consumer.rewind(polled);
    }
    return true;
  }
}

/** Reads these topics from the start, with `read_committed`, until the simulation ends. */
export function readFrom(world: World, name: string, topics: readonly string[], processing: Processing): void {
  const node = clientNode(world, name);
  go(world, node, async () => {
    const { platform } = node;
    while (!processing.mayBegin()) await pause(platform, 50);
    const consumer = new Consumer({
      bootstrapServers: world.bootstrapServers,
      platform,
      clientId: name,
      autoOffsetReset: 'earliest',
      isolationLevel: 'read_committed',
      requestTimeoutMs: 2_000,
      fetchMaxWaitMs: 300,
      maxPartitionFetchBytes: 1 + platform.random.below(5_000),
    });
    const countOf = (topic: string): number => (topic === AUDIT_TOPIC ? 1 : processing.partitions);
    consumer.assign(topics.flatMap((topic) => Array.from({ length: countOf(topic) }, (_, partition) => ({ topic, partition }))));
    for (;;) {
      for (const { topic, partition, offset, valueText } of await consumer.poll({ timeoutMs: 1_000 }))
        processing.ledger.read(name, `${topic}-${partition}`, offset, valueText ?? '');
    }
  });
}
