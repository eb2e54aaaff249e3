/** A real broker with given content, and an admin client for the tool under test. */
import { Admin } from '@millrace/admin';
import { startBroker, startCluster } from '@millrace/broker';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { onTestFinished } from 'vitest';
import { succeeded } from '../src/cli/admin-results.js';

export interface Content {
  properties?: Record<string, string | number>;
  /** The number of partitions, or the start and end offset of each. The timestamp of a record is its offset in seconds. */
  topics?: Record<string, number | [start: number, end: number][]>;
  /** Settings by `type:name`. */
  configs?: Record<string, Record<string, string>>;
  /** Offsets by group. */
  committed?: Record<string, { topic: string; partition: number; offset: number; leaderEpoch?: number }[]>;
  prepare?(admin: Admin, bootstrapServers: string): Promise<unknown>;
  /** Replaces the results of single calls, for states in which a test cannot hold a broker, and for IDs and times in exact tables. */
  responses?: Partial<Record<keyof Admin, unknown>>;
}

export type WatchedAdmin = Admin & { readonly calls: unknown[][] };

/** The nodes share the event loop of the test. With their default session of one second, a pause of that loop would fence them all. */
export function startPatientCluster(nodes: number, properties: Content['properties'] = {}) {
  return startCluster({ nodes, controllers: 1, logLevel: 'silent', properties: { 'broker.session.timeout.ms': 60_000, ...properties } });
}

const smallBroker = {
  'offsets.topic.num.partitions': 1,
  'share.coordinator.state.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  // Retention would delete the records, which are from 1970.
  'log.initial.task.delay.ms': 3_600_000,
};

/** The broker stops at the end of the test. */
export async function brokerWith({ properties, topics = {}, configs = {}, committed = {}, prepare, responses }: Content = {}) {
  const broker = await startBroker({ logLevel: 'silent', properties: { ...smallBroker, ...properties } });
  const client = { bootstrapServers: broker.bootstrapServers, logLevel: 'silent', retryBackoffMs: 5 } as const;
  const admin = new Admin(client);
  onTestFinished(() => admin.close().then(() => broker.stop()));
  await using producer = new Producer({ ...client, enableIdempotence: false, lingerMs: 0 });
  for (const [topic, logs] of Object.entries(topics)) {
    succeeded(await admin.createTopics([{ topic, partitions: typeof logs === 'number' ? logs : logs.length }]));
    for (const [partition, [start, end]] of typeof logs === 'number' ? [] : logs.entries()) {
      await Promise.all(Array.from({ length: end }, (_, at) => producer.send({ topic, partition, value: 'v', timestamp: at * 1_000 })));
      if (start > 0) succeeded(await admin.deleteRecords([{ topic, partition, beforeOffset: start }]));
    }
  }
  for (const [resource, values] of Object.entries(configs)) {
    const [type, name] = resource.split(':');
    const changes = Object.entries(values).map(([setting, value]) => ({ name: setting, value }));
    succeeded(await admin.alterConfigs([{ type, name, changes }]));
  }
  for (const [groupId, offsets] of Object.entries(committed)) await admin.alterConsumerGroupOffsets(groupId, offsets);
  await prepare?.(admin, broker.bootstrapServers);
  return watched(admin, responses);
}

/** For `prepare`: a consumer with the client ID `c` joins the group, and stays until the end of the test. */
export function consuming(groupId: string, topic: string): Content['prepare'] {
  return async (_, bootstrapServers) => {
    const classic = { groupProtocol: 'classic', partitionAssignors: ['range'] } as const;
    const consumer = new Consumer({ bootstrapServers, groupId, clientId: 'c', enableAutoCommit: false, logLevel: 'silent', ...classic });
    onTestFinished(() => consumer.close());
    consumer.subscribe([topic]);
    while (consumer.assignment().length === 0) await consumer.poll({ timeoutMs: 50 });
  };
}

/** Nearly every tool makes these calls, and its output shows their results. */
const lookups = /^(list(Topics|Groups|Offsets|ConfigResources|ConsumerGroupOffsets)|describe(Topics|Cluster|Configs|ConsumerGroups))$/;

/** Records all other calls with their arguments. */
export function watched(admin: Admin, responses: Content['responses'] = {}): WatchedAdmin {
  const calls: unknown[][] = [];
  const call = async (name: string, args: unknown[]) => {
    if (!lookups.test(name)) calls.push([name, ...args]);
    if (responses[name] instanceof Error) throw responses[name];
    return name in responses ? responses[name] : await admin[name](...args);
  };
  const own = { calls, on: admin.on.bind(admin) };
  return new Proxy(admin, {
    get: (_, name: string) => (Object.hasOwn(own, name) ? own[name] : name in admin ? (...args) => call(name, args) : undefined),
  }) as WatchedAdmin;
}
