/** Runs a scenario with kafkajs and with this package, each on a broker of its own, and compares what the two have seen. */
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import theirs from 'kafkajs';
import { expect } from 'vitest';
import ours from '../src/index.js';

export type Library = typeof ours;

/** A broker, and clients that are disconnected with it. */
export async function startWorld(library: Library, properties = {}, broker?) {
  broker ??= await startBroker({
    logLevel: 'silent',
    properties: {
      'group.min.session.timeout.ms': 100,
      'offsets.topic.num.partitions': 1,
      'transaction.state.log.num.partitions': 1,
      ...properties,
    },
  });
  const clients = [];
  const kept = (client) => (clients.push(client), client);
  // The time-outs and retries leave room for a busy machine.
  const retry = { initialRetryTime: 20, maxRetryTime: 500, retries: 100 };
  const config = { clientId: 'shop', brokers: broker.bootstrapServers.split(','), logLevel: 0, connectionTimeout: 30_000, retry };
  const kafka = (options = {}, from = library) => new from.Kafka({ ...config, ...options });
  const common = kafka();
  const connected = async (client) => (await kept(client).connect(), client);
  const world = {
    library,
    broker,
    kafka,
    kept,
    admin: kept(common.admin({ retry: { retries: 3 } })),
    producer: (options = {}, from = common) =>
      connected(from.producer({ createPartitioner: library.Partitioners.DefaultPartitioner, ...options })),
    async consumer(topics, options = {}, from = common) {
      const heartbeats = options.groupProtocol === undefined ? { heartbeatInterval: 50 } : {};
      const consumer = await connected(from.consumer({ groupId: 'billing', maxWaitTimeInMs: 50, retry, ...heartbeats, ...options }));
      await consumer.subscribe({ topics: [topics].flat(), fromBeginning: true });
      return consumer;
    },
    /** Creates a topic. Each partition gets the values 0, 1, 2, … in one batch. */
    async topic(topic, numPartitions = 1, count = 0) {
      await kept(kafka({}, ours).admin()).createTopics({ topics: [{ topic, numPartitions }] });
      const messages = range(numPartitions).flatMap((partition) => range(count).map((value) => ({ partition, value: String(value) })));
      if (count > 0) await (await connected(kafka({}, ours).producer())).send({ topic, messages });
    },
    /** The offsets of the partitions in their order. */
    async committed(topic, groupId = 'billing') {
      const [{ partitions }] = await observer.fetchOffsets({ groupId, topics: [topic] });
      return partitions.toSorted((one, other) => one.partition - other.partition).map(({ offset }) => offset);
    },
    /** Brokers before Kafka 4 have no other. */
    async useTransactionsOfVersion1() {
      await using admin = new Admin({ bootstrapServers: broker.bootstrapServers });
      await admin.updateFeatures([{ feature: 'transaction.version', level: 1, type: 'safe-downgrade' }]);
    },
    async [Symbol.asyncDispose]() {
      await Promise.all(clients.map((client) => client.disconnect()));
      await broker.stop();
    },
  };
  const observer = kept(kafka({}, ours).admin());
  return world;
}

export type World = Awaited<ReturnType<typeof startWorld>>;

/** Returns the result, so that a test can also say what it must be. */
export async function compare<T>(scenario: (world: World) => Promise<T>, properties = {}): Promise<T> {
  const run = async (library): Promise<T> => {
    await using world = await startWorld(library, properties);
    return await scenario(world);
  };
  const [expected, actual] = await Promise.all([run(theirs), run(ours)]);
  expect(actual).toEqual(expected);
  return actual;
}

/** All of an error but its texts, which differ. */
export function shapeOf(error): object {
  const { name, type, code, retriable, retryCount, topic, partition, cause, errors, groups, partitions } = error;
  const items = (errors ?? groups ?? partitions)?.map((item) =>
    item instanceof Error ? shapeOf(item) : { ...item, error: shapeOf(item.error) },
  );
  return JSON.parse(JSON.stringify({ name, type, code, retriable, retryCount, topic, partition, items, cause: cause && shapeOf(cause) }));
}

/** The result of a call, or the shape of its error and how it was reported. */
export async function outcome(call: () => unknown): Promise<unknown> {
  try {
    return await Promise.resolve(call()).catch((error) => ({ rejects: shapeOf(error) }));
  } catch (error) {
    return { throws: shapeOf(error) };
  }
}

/** Runs the calls one after the other. */
export async function outcomes(calls: Record<string, () => unknown>): Promise<Record<string, unknown>> {
  const results = {};
  for (const [name, call] of Object.entries(calls)) results[name] = await outcome(call);
  return results;
}

export const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

export async function until(condition: () => unknown): Promise<void> {
  while (!(await condition())) await new Promise((resolve) => setTimeout(resolve, 5));
}

export function nextEvent(client, name: string) {
  return new Promise((resolve) => client.on(client.events[name], ({ payload }) => resolve(payload)));
}

/** A promise that the test resolves. */
export function gate(): Promise<void> & { open(): void } {
  let open;
  const opened = new Promise<void>((resolve) => (open = resolve));
  return Object.assign(opened, { open });
}

/** Reads until it has this many messages, and disconnects. */
export async function read(consumer, count: number) {
  const messages = [];
  await consumer.run({ eachMessage: async ({ partition, message }) => void messages.push({ partition, ...message }) });
  await until(() => messages.length >= count);
  await consumer.disconnect();
  return messages.toSorted((one, other) => one.partition - other.partition);
}
