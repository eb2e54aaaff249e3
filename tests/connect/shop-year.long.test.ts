/**
 * The whole pipeline with default settings: PostgreSQL, its source, the program of the Streams guide, and the SQL sink. Each month of a year
 * has trade and one event, in an order that the seed chooses. No task fails, and the sink's totals equal those of the database.
 */
import { expect, onTestFinished, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { seeds } from '../settings/seeds.js';
import { missingPostgres, PostgresServer } from './postgres-server.js';
import { ShopYear } from './shop-year/shop-year.js';

const events: Record<string, (shop: ShopYear) => Promise<void>> = {
  'a column with a default': (shop) => shop.sql('ALTER TABLE orders ADD COLUMN is_gift boolean NOT NULL DEFAULT false'),
  'a renamed and a dropped column': (shop) =>
    shop.sql('ALTER TABLE orders RENAME COLUMN note TO remark; ALTER TABLE customers ADD COLUMN fax text; ALTER TABLE customers DROP fax'),
  'a wider amount and an index': (shop) => shop.sql('ALTER TABLE orders ALTER total TYPE numeric(12,2); CREATE INDEX ON orders (customer)'),
  'a key of the type bigint': async (shop) => {
    await shop.sql('ALTER TABLE orders ALTER COLUMN id TYPE bigint');
    await shop.trade();
    await shop.untilDecided();
  },
  'a backup table without a key': (shop) => shop.sql('CREATE TABLE orders_backup AS SELECT * FROM orders; DELETE FROM orders_backup'),
  'truncated orders': (shop) => shop.sql('TRUNCATE orders RESTART IDENTITY'),
  'customers that are imported again': (shop) =>
    shop.sql("BEGIN; TRUNCATE customers; INSERT INTO customers (customer, city) VALUES ('customer 1', 'imported'); COMMIT"),
  'a truncation of both tables, and a crash of the application': async (shop) => {
    await shop.sql('TRUNCATE orders, customers');
    await shop.restartReport('SIGKILL');
  },
  'a truncation, and a crash of the worker': async (shop) => {
    await shop.sql('TRUNCATE orders');
    await shop.crashWorker();
  },
  'a deployment of the same program': (shop) => shop.restartReport('SIGTERM'),
  'a deployment that adds a total': (shop) => shop.deployTotalByStatus(),
  'a bulk correction': (shop) => shop.sql('UPDATE orders SET total = total * 2'),
};

test.skipIf(missingPostgres !== null).each(seeds({ ci: 1, short: 2, full: 30 }))(
  titled('the totals in the sink equal those of the database after year %i', missingPostgres),
  async (seed) => {
    const server = await PostgresServer.start();
    onTestFinished(() => server.remove());
    const shop = new ShopYear(server, seed);
    await shop.open();
    await shop.untilEqual();
    for (const left = Object.keys(events); left.length > 0;) {
      const [event] = left.splice(shop.random.below(left.length), 1);
      shop.tell(event);
      await events[event](shop);
      await shop.trade();
      if (shop.random.below(2) === 0) await shop.untilEqual();
    }
    await expect(shop.untilEqual()).resolves.toBeUndefined();
  },
  600_000,
);
