/** A connector reads orders from a table, Kafka Streams adds them up, and a connector writes the sums to another table. Values are Avro. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { startWorker } from '@millrace/connect';
import { avroConverter } from '@millrace/connect-schema-registry';
import { sqliteSink, sqliteSource } from '@millrace/connect-sqlite';
import { startRegistry } from '@millrace/schema-registry';
import { avroDeserializer, avroSerializer, SchemaRegistryClient } from '@millrace/serde';
import { KafkaStreams, StreamsBuilder } from '@millrace/streams';
import { DatabaseSync } from '@photostructure/sqlite';

const directory = mkdtempSync(join(tmpdir(), 'streams-with-connectors-'));
const file = join(directory, 'shop.db');
const database = new DatabaseSync(file);
database.exec(`
  PRAGMA journal_mode = WAL;
  PRAGMA busy_timeout = 60000;
  CREATE TABLE orders (id INTEGER PRIMARY KEY AUTOINCREMENT, customer TEXT, total REAL);
  CREATE TABLE spending (customer TEXT PRIMARY KEY, orders INTEGER, total REAL);
  INSERT INTO orders (customer, total) VALUES ('ada', 40), ('bob', 12), ('ada', 2.5);
`);
const broker = await startBroker();
const { bootstrapServers } = broker;
const running = await startRegistry({ bootstrapServers });

// 1. The topics. Streams does not start without its input.
const admin = new Kafka({ bootstrapServers }).admin();
await admin.ensureTopics([{ topic: 'orders' }, { topic: 'spending' }]);
await admin.close();

// 2. The connectors. In production, `npx millrace-connect` runs them with the same settings.
const url = `jdbc:sqlite:${file}`;
const worker = await startWorker({
  properties: {
    'bootstrap.servers': bootstrapServers,
    'key.converter': 'StringConverter', // text, which Streams expects of keys without a serde
    'value.converter': 'AvroConverter',
    'value.converter.schema.registry.url': running.url,
    'offset.storage.file.filename': join(directory, 'offsets'),
    listeners: 'http://127.0.0.1:0',
  },
  connectors: [sqliteSource, sqliteSink],
  converters: [avroConverter],
  start: [
    { name: 'orders', 'connector.class': 'SqliteSource', 'connection.url': url, mode: 'incrementing', 'table.whitelist': 'orders' },
    {
      name: 'spending',
      'connector.class': 'SqliteSink',
      'connection.url': url,
      topics: 'spending',
      'pk.fields': 'customer', // the column for the key
    },
  ],
});

// 3. The application. It needs only some columns of an order, and the source makes each of them optional.
const registry = new SchemaRegistryClient({ urls: running.url });
interface Order {
  customer: string | null;
  total: number | null;
}
const order = { serializer: avroSerializer<Order>({ registry }), deserializer: avroDeserializer<Order>({ registry }) };
const schema = {
  type: 'record',
  name: 'Spending',
  fields: [
    { name: 'orders', type: 'int' },
    { name: 'total', type: 'double' },
  ],
} as const;
const spending = { serializer: avroSerializer({ registry, schema }), deserializer: avroDeserializer({ registry, schema }) };

const builder = new StreamsBuilder();
builder
  .stream('orders', { value: order })
  // `order` has no schema to write with. After `map`, the repartition topic has plain JSON.
  .map((_id, { customer, total }) => [customer ?? 'unknown', Math.round((total ?? 0) * 100)])
  .groupByKey({ name: 'by-customer' })
  .aggregate(
    () => ({ orders: 0, total: 0 }),
    // A sum of fractions would drift, so it adds whole cents.
    (_customer, cents, sum) => ({ orders: sum.orders + 1, total: (Math.round(sum.total * 100) + cents) / 100 }),
    { store: 'spending', value: spending },
  )
  .toStream()
  .to('spending');
const app = new KafkaStreams(builder.build(), { applicationId: 'report', bootstrapServers });
await app.start();

// 4. The report, in SQL.
while (database.prepare('SELECT sum(orders) AS n FROM spending').get().n !== 3) await sleep(50);
for (const { customer, orders, total } of database.prepare('SELECT * FROM spending ORDER BY customer').all())
  console.log(`${customer}: ${total} in ${orders} of 3 orders`);

await Promise.all([app.close(), worker.stop()]);
await running.stop();
await broker.stop();
database.close();
rmSync(directory, { recursive: true });
