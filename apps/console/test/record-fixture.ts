/** A broker, a registry and consoles in this process, for the tests of records. */
import { startBroker } from '@millrace/broker';
import { type ConsumerRecord, Kafka } from '@millrace/client';
import { startRegistry } from '@millrace/schema-registry';
import type { RecordEvents, RecordRow } from '../src/api.js';
import { type ConsoleOptions, startConsole } from '../src/index.js';

export async function startFixture(options: Partial<ConsoleOptions> = {}) {
  const broker = await startBroker({ logLevel: 'silent', properties: { 'log.cleaner.backoff.ms': 100 } });
  const { bootstrapServers } = broker;
  const registry = await startRegistry({ bootstrapServers, properties: { 'kafkastore.timeout.ms': '300000' } });
  const console = await startConsole({ bootstrapServers, schemaRegistryUrl: registry.url, port: 0, ...options });
  const kafka = new Kafka({ bootstrapServers, logLevel: 'silent' });
  const [admin, producer] = [kafka.admin(), kafka.producer({ lingerMs: 0 })];

  /** Without a user, the console must have no login. */
  const request = (path: string, { user, body, signal }: { user?: string; body?: unknown; signal?: AbortSignal } = {}): Promise<Response> =>
    fetch(`${console.url}/api/topics/${path}`, {
      method: body === undefined ? 'GET' : 'POST',
      headers: {
        ...(user !== undefined && { authorization: `Basic ${btoa(`${user}:pw`)}` }),
        ...(body !== undefined && { 'content-type': body instanceof Uint8Array ? 'application/jsonl' : 'application/json' }),
      },
      ...(body !== undefined && { body: body instanceof Uint8Array ? body : JSON.stringify(body) }),
      ...(signal !== undefined && { signal }),
    });

  return {
    url: console.url,
    bootstrapServers,
    registryUrl: registry.url,
    admin,
    producer,
    request,
    json: async <T = unknown>(...given: Parameters<typeof request>): Promise<T> => (await (await request(...given)).json()) as T,

    async create(topic: string, partitions: number = 1): Promise<string> {
      await admin.createTopics([{ topic, partitions }]);
      return topic;
    },

    async register(subject: string, schemaType: string, schema: string | object, more: object = {}): Promise<number> {
      const response = await fetch(`${registry.url}/subjects/${subject}/versions`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ schemaType, schema: typeof schema === 'string' ? schema : JSON.stringify(schema), ...more }),
      });
      if (!response.ok) throw new Error(await response.text());
      return ((await response.json()) as { id: number }).id;
    },

    /** The rows of a search from the beginning, and the last event of each name. */
    async search(topic: string, query: Record<string, string> = {}, user?: string) {
      const text = await (
        await request(`${topic}/records?${new URLSearchParams({ from: 'oldest', ...query })}`, user === undefined ? {} : { user })
      ).text();
      const events = Array.from(text.matchAll(/^event: (\w+)\ndata: (.*)$/gm), ([, name, data]) => [name, JSON.parse(data!)]);
      const sent = (wanted: string): RecordRow[] => events.flatMap(([name, data]) => (name === wanted ? (data as RecordRow[]) : []));
      const withdrawn = new Set(sent('withdrawn').map(({ partition, offset }) => `${partition}-${offset}`));
      const rows = sent('records').filter(({ partition, offset }) => !withdrawn.has(`${partition}-${offset}`));
      return { ...(Object.fromEntries(events) as Partial<RecordEvents>), rows, offsets: rows.map(({ offset }) => offset) };
    },

    /** All records of a partition, as a consumer gets them. */
    async stored(topic: string, partition: number = 0): Promise<ConsumerRecord[]> {
      const [end] = await admin.listOffsets([{ topic, partition, at: 'latest' }]);
      const consumer = kafka.consumer({ autoOffsetReset: 'earliest' });
      consumer.assign([{ topic, partition }]);
      const records: ConsumerRecord[] = [];
      while (records.length < end!.offset) records.push(...(await consumer.poll()).records);
      await consumer.close();
      return records;
    },

    async stop(): Promise<void> {
      await Promise.all([console.stop(), admin.close(), producer.close(), registry.stop()]);
      await broker.stop();
    },
  };
}

export type Fixture = Awaited<ReturnType<typeof startFixture>>;

export const orderSchemas = {
  AVRO: {
    type: 'record',
    name: 'Order',
    fields: [
      { name: 'id', type: 'long' },
      { name: 'amount', type: { type: 'bytes', logicalType: 'decimal', precision: 38, scale: 2 } },
      { name: 'ratio', type: 'double' },
      { name: 'at', type: { type: 'long', logicalType: 'timestamp-micros' } },
      { name: 'note', type: ['null', 'string'] },
      { name: 'raw', type: 'bytes' },
    ],
  },
  PROTOBUF: `syntax = "proto3"; import "google/protobuf/timestamp.proto";
    message Order { int64 id = 1; double ratio = 2; google.protobuf.Timestamp at = 3; optional string note = 4; bytes raw = 5; }
    message Refund { uint64 order_id = 1; }`,
  JSON: {
    type: 'object',
    properties: { id: { type: 'integer' }, amount: { type: 'number' }, note: { type: ['null', 'string'] } },
    required: ['id'],
  },
};
