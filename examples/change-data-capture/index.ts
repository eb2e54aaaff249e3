/** An application changes rows in PostgreSQL and knows nothing of Kafka. A connector turns each change into a record. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { startWorker } from '@millrace/connect';
import { postgresCdcSource } from '@millrace/connect-postgres';
import { missingPostgres, PostgresServer } from '../../tests/connect/postgres-server.js';

if (missingPostgres !== null) {
  console.error('This example needs the PostgreSQL server in /usr/lib/postgresql. Install it with: apt install postgresql');
  process.exit(1);
}

// 1. The database: a temporary server with wal_level=logical, and a table that has a row already.
const postgres = await PostgresServer.start();
const database = await postgres.connect();
await database.query("CREATE TABLE products (id int PRIMARY KEY, name text, price int); INSERT INTO products VALUES (1, 'lamp', 40)");
// Without this, PostgreSQL logs only the key of the old row.
await database.query('ALTER TABLE products REPLICA IDENTITY FULL');

// 2. The connector. In production, `npx millrace-connect` runs it with the same settings.
const directory = mkdtempSync(join(tmpdir(), 'change-data-capture-'));
const broker = await startBroker();
const kafka = new Kafka({ clientId: 'price-watch', bootstrapServers: broker.bootstrapServers });
const admin = kafka.admin();
await admin.ensureTopics([{ topic: 'shop.public.products', partitions: 1 }]);
const worker = await startWorker({
  properties: {
    'bootstrap.servers': broker.bootstrapServers,
    'key.converter': 'JsonConverter',
    'value.converter': 'JsonConverter',
    'value.converter.schemas.enable': false,
    'offset.storage.file.filename': join(directory, 'offsets'),
    listeners: 'http://127.0.0.1:0',
  },
  connectors: [postgresCdcSource],
  start: [
    {
      name: 'shop',
      'connector.class': 'PostgresCdcSource',
      'database.hostname': '127.0.0.1',
      'database.port': String(postgres.port),
      'database.user': 'postgres',
      'database.dbname': 'postgres',
      'topic.prefix': 'shop',
    },
  ],
});

// 3. Another service follows the changes. The records have the format of Debezium.
interface Product {
  name: string;
  price: number;
}
type Change = { op: 'r' | 'c'; after: Product } | { op: 'u'; before: Product; after: Product } | { op: 'd'; before: Product };

const consumer = kafka.consumer({ groupId: 'price-watch' });
consumer.subscribe('shop.public.products');
for await (const { valueText } of consumer) {
  if (valueText === null) break; // the tombstone after the deletion; a service would go on
  const change = JSON.parse(valueText) as Change;
  if (change.op === 'c') console.log(`inserted: ${change.after.name} for ${change.after.price}`);
  if (change.op === 'u') console.log(`updated: ${change.after.name} from ${change.before.price} to ${change.after.price}`);
  if (change.op === 'd') console.log(`deleted: ${change.before.name}`);
  if (change.op === 'r') {
    console.log(`snapshot: ${change.after.name} for ${change.after.price}`);
    await useTheShop();
  }
}
await consumer.commit(); // includes the record at which the loop ended

/** The application, which only uses SQL. */
async function useTheShop(): Promise<void> {
  await database.query("INSERT INTO products VALUES (2, 'book', 9)");
  await database.query('BEGIN; UPDATE products SET price = 0; ROLLBACK'); // never reaches the topic
  await database.query('UPDATE products SET price = 35 WHERE id = 1');
  await database.query('DELETE FROM products WHERE id = 2');
}

await Promise.all([consumer.close(), admin.close(), worker.stop(), database.end()]);
await Promise.all([broker.stop(), postgres.remove()]);
rmSync(directory, { recursive: true });
