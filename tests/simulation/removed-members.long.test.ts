/**
 * Two members copy a topic into a table by key, and one is cut off until its group has replaced it. It must begin no call from then on,
 * or it overwrites the newer values of its successor. Time is virtual.
 */
import { Admin } from '@millrace/admin';
import { defineSink, RetriableError } from '@millrace/connect';
import { startWorkerWithoutApi } from '@millrace/connect/internal';
import { Consumer } from '@millrace/consumer';
import { Kafka } from '@millrace/kafkajs';
import type { Platform } from '@millrace/platform';
import { Producer } from '@millrace/producer';
import { KafkaStreams, StreamsBuilder } from '@millrace/streams';
import { describe, expect, test } from 'vitest';
import { workerProperties } from '../connect/worker-properties.js';
import { seeds } from '../settings/seeds.js';
import { BROKER_HOST } from './broker-host.js';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';

const TOPIC = 'stock';
const GROUP = 'g';
const KEYS = 10;
const RECORDS = 150;

/** Writes the value into the row of its key, which is the value modulo `KEYS`. */
type Write = (value: unknown) => Promise<void>;
type Start = (platform: Platform, write: Write) => unknown;

function consumerOn(platform: Platform, options: object): Consumer {
  const consumer = new Consumer({ bootstrapServers, platform, groupId: GROUP, ...options });
  consumer.subscribe(TOPIC);
  return consumer;
}

const startRun =
  (options: object, run: object = {}): Start =>
  (platform, write) =>
    void consumerOn(platform, options).run({
      ...run,
      retries: 1_000,
      retryBackoffMaxMs: 500,
      eachMessage: ({ message }) => write(message.valueText),
    });

const startKafkajs =
  (groupProtocol: string): Start =>
  async (platform, write) => {
    const kafka = new Kafka({ brokers: [bootstrapServers], logLevel: 0 });
    const shared = Object.getOwnPropertySymbols(kafka).find(({ description }) => description === 'shared');
    Reflect.get(kafka, shared).platform = platform;
    const consumer = kafka.consumer({ groupId: GROUP, groupProtocol, retry: { retries: 1_000, maxRetryTime: 500 }, maxWaitTimeInMs: 500 });
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
    await consumer.run({ eachMessage: ({ message }) => write(message.value) });
  };

const startStreams =
  (groupProtocol: string): Start =>
  (platform, write) => {
    const builder = new StreamsBuilder();
    builder.stream(TOPIC).foreach(async (_key, value) => write(value));
    const options = { applicationId: GROUP, bootstrapServers, platform, groupProtocol, onFailedRecord: () => 'retry' };
    return new KafkaStreams(builder.build(), options).start();
  };

const startSink: Start = (platform, write) => {
  const put = async (records): Promise<void> => {
    // One call writes all of its records at once, as a statement of a database does.
    await Promise.all(records.map(({ value }) => write(value))).catch(() => Promise.reject(new RetriableError('no database')));
  };
  const { 'group.id': _group, ...alone } = workerProperties(bootstrapServers);
  return startWorkerWithoutApi({
    platform,
    properties: { ...alone, 'offset.storage.file.filename': '/offsets', 'offset.flush.interval.ms': '60000' },
    connectors: [defineSink({ name: 'Copy', version: '1', options: {}, open: () => ({ put }) })],
    start: [{ name: 'copy', 'connector.class': 'Copy', topics: TOPIC }],
  });
};

/** A loop has no retries, so its database never fails. */
const startLoop: Start = (platform, write) =>
  void (async () => {
    for await (const { valueText } of consumerOn(platform, {})) await write(valueText);
  })();

const members: Record<string, Start> = {
  eager: startRun({ partitionAssignors: ['range'] }),
  cooperative: startRun({ partitionAssignors: ['cooperative-sticky'] }),
  consumer: startRun({ groupProtocol: 'consumer' }),
  'by key': startRun({}, { recordsConcurrentlyProcessed: 2 }),
  'for await': startLoop,
  'kafkajs classic': startKafkajs('classic'),
  'kafkajs consumer': startKafkajs('consumer'),
  'Streams classic': startStreams('classic'),
  'Streams streams': startStreams('streams'),
  Connect: startSink,
};

describe.each(seeds({ ci: 1, short: 3, full: 40 }))('with seed %i', (seed) => {
  describe.each(Object.keys(members))('a %s member', (kind) => {
    test.each([
      ['Kafka and its database', 'close'],
      ['Kafka', 'close'],
      ['Kafka and its database', 'stay open'],
    ])('overwrites nothing after it was cut off from %s, if its connections %s', async (lost, connections) => {
      const simulation = await simulatedBroker(seed);
      const { network, random } = simulation;
      const wait = (ms: number): Promise<void> => new Promise((resolve) => simulation.after(ms, resolve));
      const options = { bootstrapServers, platform: simulation.node('operator').platform };
      const isRemoved = (): boolean => simulation.node(BROKER_HOST).logger.lines.some((line) => line.includes('group member removed'));
      const losesDatabase = kind !== 'for await' && lost !== 'Kafka';
      // A member that keeps its database needs a backlog, or it has nothing to overwrite.
      const callMs = losesDatabase ? 5 : 150;
      const table = new Map<number, number>();
      const lateCalls: number[] = [];
      let onCall = (_host: string): void => {};
      let cutOff: string | null = null;
      const writeOn =
        (host: string): Write =>
        async (given) => {
          const value = Number(String(given));
          onCall(host);
          if (cutOff === host && isRemoved()) lateCalls.push(value);
          await wait(callMs);
          if (cutOff === host && losesDatabase) throw new Error('connect ECONNREFUSED');
          table.set(value % KEYS, value);
        };
      const story = async (): Promise<void> => {
        await new Admin(options).createTopics([{ topic: TOPIC, partitions: 1 }]);
        await Promise.all(['a', 'b'].map((host) => members[kind]!(simulation.node(host).platform, writeOn(host))));
        await wait(15_000 + random.below(3_000));
        const producer = new Producer(options);
        for (let value = 0; value < RECORDS; value++)
          simulation.after(20 * value, () => void producer.send({ topic: TOPIC, key: String(value % KEYS), value: String(value) }));
        await wait(1_500 + random.below(500));
        // A member that is cut off between two calls has nothing to retry.
        const host = await new Promise<string>((resolve) => (onCall = resolve));
        cutOff = host;
        if (connections === 'close') {
          network.reject(host, BROKER_HOST, true);
          network.reset(host, BROKER_HOST);
          await wait(3_500 + random.below(4_000));
          network.reject(host, BROKER_HOST, false);
        } else {
          network.partition(host, BROKER_HOST);
          await wait(52_000 + random.below(8_000));
          network.heal();
        }
        expect(isRemoved()).toBe(true);
        cutOff = null;
        await wait(60_000);
      };
      await simulation.complete(story(), { maxTimeMs: 600_000 });
      const rows = Array.from({ length: KEYS }, (_, key) => table.get(key));
      expect({ rows, lateCalls }).toEqual({ rows: rows.map((_, key) => RECORDS - KEYS + key), lateCalls: [] });
    });
  });
});
