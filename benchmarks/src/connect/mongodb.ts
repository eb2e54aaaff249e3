/** Compares the MongoDB source with MongoDB's own. */
import { javaMongoConnector } from '@millrace/tests/compatibility/foreign-programs.js';
import { missingMongodb, MongodbServer } from '@millrace/tests/connect/mongodb-server.js';
import { compareSources, countOf, type Transaction } from './source-comparison.js';

const INSERTED_TOGETHER = 10_000;

const count = countOf(process.argv[2]);
const { classPath, missing } = javaMongoConnector();
if ((missing ?? missingMongodb) !== null) throw new Error(missing ?? missingMongodb!);

// An open transaction must fit into a small part of the cache.
const server = await MongodbServer.start(['--wiredTigerCacheSizeGB=8', '--setParameter=transactionLifetimeLimitSeconds=600']);
try {
  let last: Transaction | undefined;
  await compareSources(count, classPath, async (changes) => (last = last?.changes === changes ? last : await write(changes)));
} finally {
  await server.remove();
}

async function write(changes: number): Promise<Transaction> {
  const orders = await server.client.db('shop').createCollection(`orders${changes}`);
  const source = {
    ...(await server.fromNow()),
    'connector.class': 'com.mongodb.kafka.connect.MongoSourceConnector',
    'connection.uri': server.uri,
    database: 'shop',
    collection: orders.collectionName,
  };
  await server.client.withSession(async (session) => {
    session.startTransaction();
    for (let first = 0; first < changes; first += INSERTED_TOGETHER) {
      const numbers = Array.from({ length: Math.min(INSERTED_TOGETHER, changes - first) }, (_, index) => first + index);
      await orders.insertMany(
        numbers.map((n) => ({ n, customer: `customer ${n % 997}`, total: n + 0.25, at: new Date(n * 1000) })),
        { session },
      );
    }
    await session.commitTransaction();
  });
  return { changes, table: orders.collectionName, source };
}
