/** `kafka.producer()`. Each call of `send` is sent at once, with one batch for each partition. */
import type { NetworkClient } from '@millrace/network-client';
import { ProducerCore, producerSettings } from '@millrace/producer/internal';
import { amount, checkFunction, checkName, MAX_INT32, refuse } from '../arguments.js';
import { ClusterLink, type Shared } from '../cluster-link.js';
import { KafkaJSError, KafkaJSNonRetriableError } from '../errors.js';
import { Events, producerEvents } from '../events.js';
import { SilentOutage } from '../silent-outage.js';
import type { Producer, ProducerConfig, Transaction } from '../types/producer.js';
import { Partitioners } from './partitioners.js';
import { checkedBatch, send, type SendParts } from './send.js';
import { beginTransaction } from './transaction.js';

/** What a producer has between `connect` and `disconnect`. */
interface Connected extends SendParts {
  /** kafkajs also sends outside of transactions, which needs another producer ID. */
  transactional?: ProducerCore;
}

/** A broker handles requests one by one, and `requestTimeout` runs for all that are sent. */
const MAX_IN_FLIGHT_REQUESTS = 1_000;

export function createProducer(shared: Shared, config: ProducerConfig): Producer {
  const { idempotent = false, transactionalId } = config;
  const logger = shared.logger.namespace('Producer');
  const events = new Events(producerEvents, shared.platform.clock, logger);
  const link = new ClusterLink(shared, config, events);
  const transactionTimeoutMs = amount('transactionTimeout', config.transactionTimeout ?? 60_000, 1);
  if (idempotent && link.retry.numbers.retries < 1)
    refuse('retry.retries', link.retry.numbers.retries, 'at least 1 for an idempotent producer');
  // Without retries nothing is written twice, and one refused batch would fail those behind it.
  const prefersIdempotence = (config.idempotent ?? null) === null && link.retry.numbers.retries >= 1;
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
    return link.track(send(ensureConnected(), checked));
  };

  const cores = (): ProducerCore[] => [connected?.core, connected?.transactional].filter((core) => core !== undefined);

  const coreOf = (client: NetworkClient, id: string | null): ProducerCore => {
    const settings = {
      ...producerSettings({ lingerMs: 0, batchSize: 0, maxRequestSize: 16_777_216, maxBlockMs: MAX_INT32, transactionTimeoutMs }),
      isIdempotent: Boolean(idempotent) || prefersIdempotence || id !== null,
      transactionalId: id,
      retries: link.retry.retries,
      deliveryTimeoutMs: Infinity,
      maxInFlightRequests: Math.min(link.maxInFlightRequests, MAX_IN_FLIGHT_REQUESTS),
    };
    return new ProducerCore(client, settings, {
      recovers: true,
      isIdOptional: prefersIdempotence && id === null,
      onBacklog: link.requests.onBacklog,
    });
  };

  const join = async (): Promise<Connected> => {
    const client = await link.connect({ awaitsMetadata: false });
    if (connected?.client !== client) {
      connected = { link, client, partitioner, core: coreOf(client, null) };
      link.retry.outage = new SilentOutage(client, link.retry.retries);
    }
    client.metadata.createOnly((topic) => cores().some((core) => core.hasRecords(topic)));
    client.metadata.isUnused = (topic) => cores().every((core) => core.isUnused(topic));
    return connected;
  };

  const transaction = async (): Promise<Transaction> => {
    checkName('transaction: the option transactionalId', transactionalId);
    const current = connected ?? (await join());
    const core = (current.transactional ??= coreOf(current.client, transactionalId!));
    return beginTransaction(shared, { ...current, core }, ensureConnected);
  };

  return {
    async connect() {
      const { core } = await join();
      events.emit('CONNECT');
      if (idempotent) await core.identity?.obtain(MAX_INT32).catch(link.fail);
    },
    async disconnect() {
      const senders = cores().map(({ sender }) => sender);
      // Batches that wait for a retry make their last attempt now.
      for (const sender of senders) sender.wake();
      disconnects++;
      await link.disconnect().finally(() => disconnects--);
      for (const sender of senders) sender.stop(new KafkaJSNonRetriableError('send: the producer is disconnected'));
      if (connected?.client !== link.client) connected = null;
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
