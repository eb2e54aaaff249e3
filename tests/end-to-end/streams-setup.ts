/** A broker for tests of Kafka Streams, on which each test has topics and applications of its own. */
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { Consumer, type ConsumerRecord } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { KafkaStreams, StreamsBuilder, type StreamsOptions } from '@millrace/streams';
import { afterAll, expect, onTestFinished } from 'vitest';

export const patiently = { timeout: 30_000, interval: 20 };

export async function streamsSetup(properties = {}) {
  const broker = await startBroker({ properties: { 'group.initial.rebalance.delay.ms': 0, ...properties } });
  const { bootstrapServers } = broker;
  const [admin, producer] = [new Admin({ bootstrapServers }), new Producer({ bootstrapServers, lingerMs: 0 })];
  afterAll(async () => {
    await Promise.all([admin.close(), producer.close()]);
    await broker.stop();
  });
  let count = 0;

  /** Creates the topics of one test. */
  async function scene({ partitions = 1, outputConfig = {} } = {}) {
    const applicationId = `app${++count}`;
    const [input, output, dead] = [`in${count}`, `out${count}`, `dead${count}`];
    const topics = [
      { topic: input, partitions },
      { topic: output, partitions: 1, configs: outputConfig },
      { topic: dead, partitions: 1 },
    ];
    for (const { error } of await admin.createTopics(topics)) expect(error).toBeNull();
    /** The number of processed records. In a repartition topic, the markers of transactions have offsets too. */
    const committed = async () => {
      let sum = 0;
      for (const { topic, partition, offset } of await admin.listConsumerGroupOffsets(applicationId)) {
        if (!topic.startsWith(`${applicationId}-`)) sum += offset;
        else sum += (await read(topic)).filter((record) => record.partition === partition && record.offset < offset).length;
      }
      return sum;
    };
    return {
      input,
      output,
      dead,
      applicationId,
      committed,
      untilCommitted: (offsets: number) => expect.poll(committed, patiently).toBe(offsets),
      send: (values: readonly unknown[]) =>
        producer.sendBatch(
          input,
          values.map((value, n) => ({
            partition: n % partitions,
            key: `k${n}`,
            value: value instanceof Uint8Array ? value : JSON.stringify(value),
          })),
        ),
      application(describe: (builder: StreamsBuilder) => unknown, options: Partial<StreamsOptions> = {}, buildOptions = {}) {
        const builder = new StreamsBuilder();
        describe(builder);
        const consumer = { heartbeatIntervalMs: 50, fetchMaxWaitMs: 20, ...options.consumer };
        const app = new KafkaStreams(builder.build(buildOptions), {
          applicationId,
          bootstrapServers,
          commitIntervalMs: 20,
          logLevel: 'silent',
          onError() {},
          ...options,
          consumer,
        });
        onTestFinished(() => app.close());
        return app;
      },
    };
  }

  /** All committed records. */
  async function read(topic: string): Promise<ConsumerRecord[]> {
    // oxlint-disable-next-line typescript/await-thenable -- the linter can miss Symbol.asyncDispose in tests
    await using consumer = new Consumer({
      bootstrapServers,
      autoOffsetReset: 'earliest',
      isolationLevel: 'read_committed',
      fetchMaxWaitMs: 10,
    });
    const [places, records] = [await consumer.partitionsFor(topic), [] as ConsumerRecord[]];
    consumer.assign(places);
    do records.push(...(await consumer.poll({ timeoutMs: 20 })));
    while (!places.every((place) => consumer.lag(place) === 0));
    return records;
  }

  const values = async (topic: string) => (await read(topic)).map(({ valueText }) => JSON.parse(valueText!) as unknown);
  return { bootstrapServers, faults: broker.faults, admin, producer, scene, read, values };
}

export function headerText({ headers }: ConsumerRecord, name: string): string | undefined {
  const value = headers.find(({ key }) => key === `__streams.errors.${name}`)?.value;
  return value === undefined ? undefined : Buffer.from(value!).toString();
}

export const upTo = (length: number): number[] => Array.from({ length }, (_, n) => n);
