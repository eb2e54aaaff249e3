/** A Streams table with its state on disk applies the truncate events that PostgreSQL's source writes as Avro. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { avroDeserializer, avroSerializer, SchemaRegistryClient } from '@millrace/serde';
import { KafkaStreams, StreamsBuilder } from '@millrace/streams';
import { expect, onTestFinished, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { startServices } from './pipeline/pipeline.js';
import { missingPostgres, PostgresServer } from './postgres-server.js';
import { request } from './requests.js';

const TOPIC = 'shop.public.orders';
const patience = { timeout: 60_000 };

/** Debezium's class writes the event without a header, to one partition. */
const sources = [
  { partitions: 2, config: { 'connector.class': 'PostgresCdcSource' } },
  {
    partitions: 1,
    config: {
      'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
      'plugin.name': 'pgoutput',
      'skipped.operations': 'none',
    },
  },
];

test.skipIf(missingPostgres !== null).each(sources)(
  titled('totals follow the truncations in $partitions partitions', missingPostgres),
  async ({ partitions, config }) => {
    const server = await PostgresServer.start();
    const directory = mkdtempSync(join(tmpdir(), 'millrace-truncated-'));
    const services = await startServices(join(directory, 'offsets'));
    const client = await server.connect();
    let app: KafkaStreams | undefined;
    onTestFinished(async () => {
      await Promise.all([app?.close(), client.end()]);
      await services.stop();
      await server.remove();
      rmSync(directory, { recursive: true });
    });
    const insert = (rows: number) => `INSERT INTO orders SELECT id, 'ann', 1 FROM generate_series(1, ${rows}) AS id`;
    await client.query(`CREATE TABLE orders (id int PRIMARY KEY, customer text, cents int); ${insert(3_000)}`);
    await services.admin.createTopics([{ topic: TOPIC, partitions }]);
    const { 'connection.url': _url, ...address } = server.options('postgres');
    const converters = ['key', 'value'].flatMap((part) => [
      [`${part}.converter`, 'io.confluent.connect.avro.AvroConverter'],
      [`${part}.converter.schema.registry.url`, services.registry.url],
    ]);
    await request(services.worker, 'PUT', '/connectors/shop/config', {
      ...config,
      ...address,
      ...Object.fromEntries(converters),
      'topic.prefix': 'shop',
    });
    const registry = new SchemaRegistryClient({ urls: services.registry.url });
    await expect.poll(() => request(services.registry, 'GET', '/subjects'), patience).toContain(`${TOPIC}-value`);

    let total: number | Error = 0;
    const start = async (stateDir: string): Promise<void> => {
      const serde = (part: 'key' | 'value') => ({
        serializer: avroSerializer({ registry, part, useLatestVersion: true, long: 'auto' }),
        deserializer: avroDeserializer({ registry, part, long: 'auto' }),
      });
      const builder = new StreamsBuilder();
      builder
        .table(TOPIC, { key: serde('key'), value: serde('value'), store: 'orders' })
        .groupBy((_key, { after }) => [after.customer, after.cents], { name: 'by-customer' })
        .sum((cents) => cents, { store: 'totals' })
        .toStream()
        .foreach((_customer, sum) => void (total = sum));
      const { bootstrapServers } = services;
      const options = {
        applicationId: 'totals',
        bootstrapServers,
        stateDir: join(directory, stateDir),
        onError: (error) => (total = error),
      };
      app = new KafkaStreams(builder.build({ topologyOptimization: 'all' }), options);
      await app.start();
    };
    await start('first');
    await expect.poll(() => total, patience).toBe(3_000);
    await app!.close();
    await start('first');
    await client.query(`TRUNCATE orders; ${insert(5)}`);
    await expect.poll(() => total, patience).toBe(5);
    await app!.close();

    // The first directory has the deletions, and the second one repeats them from the topic.
    for (const [index, stateDir] of ['first', 'second'].entries()) {
      await start(stateDir);
      await client.query(`INSERT INTO orders VALUES (${100 + index}, 'ann', 10)`);
      await expect.poll(() => total, patience).toBe(15 + 10 * index);
      expect([...app!.keyValueStore('orders').all()]).toHaveLength(6 + index);
      await app!.close();
    }
  },
);
