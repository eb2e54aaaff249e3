/** The services of the simulation of recovery, with default options. Each reports the partitions in which it makes progress. */
import { Kafka } from '@millrace/client';
import { defineSink, defineSource } from '@millrace/connect';
import { startWorkerWithoutApi } from '@millrace/connect/internal';
import { Kafka as Kafkajs, logLevel } from '@millrace/kafkajs';
import type { Platform, Random } from '@millrace/platform';
import { KafkaStreams, StreamsBuilder, text } from '@millrace/streams';
import { workerProperties } from '../connect/worker-properties.js';
import { pause } from './world.js';

export const PARTITIONS = 3;
export const partitions = [0, 1, 2];
export const INPUT = 'events';
const SEND_INTERVAL_MS = 500;
/** More would only make a long outage costly. */
const MAX_PENDING = 8;

export interface ServiceParts {
  readonly bootstrapServers: string;
  readonly platform: Platform;
  readonly random: Random;
  /** Call it for a record that is written, or that is read and was sent at `sentMs`. */
  readonly onProgress: (partition: number, sentMs?: number) => void;
  /** Call it when the coordinator at this address has responded to the end of a transaction. */
  readonly onCommit: (broker: string) => void;
  /** Call it if the service has ended. */
  readonly onEnd: (error: unknown) => void;
  readonly nowMs: () => number;
  readonly isOver: () => boolean;
  /** The values that were acknowledged, by partition. */
  readonly acknowledged: string[][];
}

export interface Service {
  /** The topic that it writes: once and in order, or as an exact copy of the input. */
  readonly output?: { readonly topic: string; readonly holds: 'acknowledged' | 'copy' | 'numbers' };
  /** It reads the input, and has work only while that has newer records. The others always have work. */
  readonly readsInput?: true;
  readonly isMember: boolean;
  start(parts: ServiceParts): unknown;
}

const sentMsOf = (value: string | null): number => Number(value);

/** The values are the times of their sends, so they ascend. */
function sendSteadily(parts: ServiceParts, send: (partition: number, value: string) => Promise<unknown>): void {
  for (const partition of partitions) {
    let pending = 0;
    const sendOne = async (value: string): Promise<void> => {
      pending++;
      // A record may expire in a long outage.
      const isWritten = await send(partition, value).then(
        () => true,
        () => false,
      );
      pending--;
      if (!isWritten) return;
      parts.acknowledged[partition]!.push(value);
      parts.onProgress(partition);
    };
    void (async () => {
      for (; !parts.isOver(); await pause(parts.platform, SEND_INTERVAL_MS)) if (pending < MAX_PENDING) void sendOne(String(parts.nowMs()));
    })();
  }
}

const kafkaOf = ({ bootstrapServers, platform }: ServiceParts): Kafka => new Kafka({ bootstrapServers, platform });
const protocolOf = ({ random }: ServiceParts) => ({ groupProtocol: random.below(2) === 0 ? 'classic' : 'consumer' }) as const;

export const services: Record<string, Service> = {
  producer: {
    output: { topic: INPUT, holds: 'acknowledged' },
    isMember: false,
    start(parts) {
      const producer = kafkaOf(parts).producer();
      sendSteadily(parts, (partition, value) => producer.send({ topic: INPUT, partition, key: String(partition), value }));
    },
  },
  'drop-in': {
    output: { topic: 'from-drop-in', holds: 'acknowledged' },
    isMember: false,
    async start(parts) {
      // The default would wait up to 30 seconds between attempts, as kafkajs does.
      const retry = { retries: 1_000, initialRetryTime: 300, maxRetryTime: 1_000, multiplier: 2, factor: 0.2 };
      const kafka = new Kafkajs({
        brokers: parts.bootstrapServers.split(','),
        logLevel: logLevel.WARN,
        logCreator:
          () =>
          ({ log }) =>
            parts.platform.logger.warn(log.message, { error: log['error'] }),
        retry,
      });
      const shared = Object.getOwnPropertySymbols(kafka).find(({ description }) => description === 'shared')!;
      Reflect.get(kafka, shared).platform = parts.platform;
      const producer = kafka.producer({ idempotent: true, retry });
      await producer.connect();
      sendSteadily(parts, (partition, value) => producer.send({ topic: 'from-drop-in', messages: [{ partition, value }] }));
    },
  },
  consumer: {
    readsInput: true,
    isMember: true,
    start(parts) {
      const consumer = kafkaOf(parts).consumer({ groupId: 'consumer', autoOffsetReset: 'earliest', ...protocolOf(parts) });
      consumer.subscribe(INPUT);
      const running = consumer.run({ eachMessage: ({ partition, message }) => parts.onProgress(partition, sentMsOf(message.valueText)) });
      running.then(parts.onEnd, parts.onEnd);
    },
  },
  'share-worker': {
    readsInput: true,
    isMember: true,
    start(parts) {
      const worker = kafkaOf(parts).shareConsumer({ groupId: 'share-worker' });
      worker.subscribe(INPUT);
      const running = worker.run({ eachMessage: ({ message }) => parts.onProgress(message.partition, sentMsOf(message.valueText)) });
      running.then(parts.onEnd, parts.onEnd);
    },
  },
  'transactional-run': {
    output: { topic: 'from-run', holds: 'copy' },
    readsInput: true,
    isMember: true,
    start(parts) {
      const kafka = kafkaOf(parts);
      const options = { groupId: 'run', autoOffsetReset: 'earliest', isolationLevel: 'read_committed', ...protocolOf(parts) } as const;
      const consumer = kafka.consumer(options);
      consumer.subscribe(INPUT);
      const producer = kafka.producer({ transactionalId: 'run' });
      producer.on('request', ({ api, broker }) => api === 'EndTxn' && parts.onCommit(broker));
      const running = consumer.run({
        transaction: producer,
        eachBatch({ partition, messages, transaction }) {
          for (const { value } of messages) void transaction.send({ topic: 'from-run', partition, value });
          parts.onProgress(partition, sentMsOf(messages.at(-1)!.valueText));
        },
      });
      const end = async (error: unknown): Promise<void> => {
        await Promise.all([consumer.close(), producer.close()]);
        parts.onEnd(error);
      };
      running.then(end, end);
    },
  },
  streams: {
    output: { topic: 'from-streams', holds: 'copy' },
    readsInput: true,
    isMember: true,
    start(parts) {
      const builder = new StreamsBuilder();
      const serdes = { key: text(), value: text() };
      builder
        .stream(INPUT, serdes)
        .peek((key, value) => parts.onProgress(Number(key), sentMsOf(value)))
        .to('from-streams', { ...serdes, partitioner: (_topic, key) => Number(key) });
      const { bootstrapServers, platform } = parts;
      const app = new KafkaStreams(builder.build(), {
        applicationId: 'streams',
        bootstrapServers,
        platform,
        processingGuarantee: 'exactly_once_v2',
        onStateChange: (state) => void (/error|not_running/i.test(state) && parts.onEnd(new Error(`the state is ${state}`))),
      });
      return app.start();
    },
  },
  connect: {
    output: { topic: 'from-connect', holds: 'numbers' },
    isMember: true,
    start(parts) {
      const source = defineSource({
        name: 'Numbers',
        version: '1',
        options: {},
        async *read({ offsetOf, signal, sleep }) {
          for (let next = Number(offsetOf({})?.['next'] ?? 0); !signal.aborted; await sleep(SEND_INTERVAL_MS)) {
            if (parts.isOver()) continue;
            const record = { topic: 'from-connect', key: String(parts.nowMs()), value: String(next++), sourcePartition: {} };
            yield partitions.map((partition) => ({ ...record, partition, sourceOffset: { next } }));
          }
        },
      });
      const sink = defineSink({
        name: 'Progress',
        version: '1',
        options: {},
        open: () => ({ put: (records) => records.forEach(({ partition, key }) => parts.onProgress(partition, Number(key))) }),
      });
      const replicated = ['config', 'offset', 'status'].map((store) => [`${store}.storage.replication.factor`, '3']);
      const properties = {
        ...workerProperties(parts.bootstrapServers),
        ...Object.fromEntries(replicated),
        'exactly.once.source.support': 'enabled',
        'consumer.isolation.level': 'read_committed',
      };
      const start = [
        { name: 'numbers', 'connector.class': 'Numbers' },
        { name: 'progress', 'connector.class': 'Progress', topics: 'from-connect' },
      ];
      return startWorkerWithoutApi({ platform: parts.platform, properties, connectors: [source, sink], start });
    },
  },
};
