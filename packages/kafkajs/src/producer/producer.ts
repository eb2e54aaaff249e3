/** `kafka.producer()`. Each call of `send` is sent at once, with one batch for each partition. */
import { ProducerIdentity, TransactionRequests } from '@millrace/producer/internal';
import { amount, checkFunction, checkName, refuse } from '../arguments.js';
import { ClusterLink, type Session, type Shared } from '../cluster-link.js';
import { KafkaJSError, KafkaJSNonRetriableError } from '../errors.js';
import { Events, producerEvents } from '../events.js';
import { translateError } from '../translate-error.js';
import type { Producer, ProducerConfig, Transaction } from '../types/producer.js';
import { Partitioners } from './partitioners.js';
import { checkedBatch, send } from './send.js';
import { Sequences } from './sequences.js';
import { beginTransaction } from './transaction.js';

/** What a producer has between `connect` and `disconnect`. */
interface Connected {
  readonly session: Session;
  /** For the sends outside of transactions. */
  readonly sequences: Sequences | null;
  transactions?: { readonly sequences: Sequences; readonly requests: TransactionRequests };
  last?: Transaction;
  isBeginning?: boolean;
}

export function createProducer(shared: Shared, config: ProducerConfig): Producer {
  const { idempotent = false, transactionalId } = config;
  const logger = shared.logger.namespace('Producer');
  const events = new Events(producerEvents, shared.platform.clock, logger);
  const link = new ClusterLink(shared, config, events);
  const transactionTimeoutMs = amount('transactionTimeout', config.transactionTimeout ?? 60_000, 1);
  if (idempotent && link.retry.numbers.retries < 1)
    refuse('retry.retries', link.retry.numbers.retries, 'at least 1 for an idempotent producer');
  const createPartitioner = config.createPartitioner ?? Partitioners.DefaultPartitioner;
  checkFunction('createPartitioner', createPartitioner);
  const partitioner = createPartitioner();
  let connected: Connected | null = null;
  let disconnects = 0;

  const ensureConnected = (): Connected => {
    if (disconnects > 0) throw new KafkaJSNonRetriableError('send: disconnect() was called, so the producer takes no more messages');
    if (connected === null) throw new KafkaJSError('send: this producer is not connected. Call connect() first');
    return connected;
  };

  const sendBatch: Producer['sendBatch'] = async (batch) => {
    const checked = checkedBatch(batch, idempotent);
    const { session, sequences } = ensureConnected();
    return link.track(send({ link, session, partitioner, sequences, transaction: null }, checked));
  };

  const join = async (): Promise<Connected> => {
    const session = await link.connect();
    if (connected?.session !== session)
      connected = { session, sequences: idempotent ? new Sequences(new ProducerIdentity(session.client)) : null };
    return connected;
  };

  const transaction = async (): Promise<Transaction> => {
    checkName('transaction: the option transactionalId', transactionalId);
    const current = connected ?? (await join());
    if (current.isBeginning === true || current.last?.isActive() === true)
      throw new KafkaJSNonRetriableError('transaction: the previous transaction of this producer is still open. Commit or abort it first');
    const { session } = current;
    if (current.transactions === undefined) {
      const identity = new ProducerIdentity(session.client, true);
      const settings = { transactionalId: transactionalId!, transactionTimeoutMs, maxBlockMs: link.retry.totalMs };
      current.transactions = { sequences: new Sequences(identity), requests: new TransactionRequests(session.client, settings, identity) };
    }
    const { sequences, requests } = current.transactions;
    current.isBeginning = true;
    try {
      await requests.prepare();
    } catch (error) {
      throw translateError(error);
    } finally {
      current.isBeginning = false;
    }
    current.last = beginTransaction(shared, { link, session, partitioner, sequences }, requests, ensureConnected);
    return current.last;
  };

  return {
    async connect() {
      const { sequences } = await join();
      events.emit('CONNECT');
      await sequences?.identity.obtain(link.retry.totalMs).catch((error: unknown) => {
        throw translateError(error);
      });
    },
    async disconnect() {
      disconnects++;
      await link.disconnect().finally(() => disconnects--);
      if (connected?.session !== link.session) connected = null;
      events.emit('DISCONNECT');
    },
    isIdempotent: () => idempotent,
    events: producerEvents,
    on: events.on,
    // It does not call the method `sendBatch`, for which a tracer would make a second span.
    send: async ({ topic, messages, ...options }) => sendBatch({ ...options, topicMessages: [{ topic, messages }] }),
    sendBatch,
    transaction,
    logger: () => logger,
  };
}
