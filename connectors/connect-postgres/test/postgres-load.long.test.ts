/**
 * Change data capture while several clients write. The test prints the rate
 * and the latency from the commit in the database to a consumer.
 */
import { startBroker } from '@millrace/broker';
import { startWorker } from '@millrace/connect';
import { postgresCdcSource } from '../src/index.js';
import { Consumer } from '@millrace/consumer';
import type { Client } from 'pg';
import { expect, onTestFinished, test } from 'vitest';
import { byForm } from '@millrace/tests/settings/seeds.js';
import { titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { missingPostgres, PostgresServer } from '@millrace/tests/connect/postgres-server.js';
import { workerProperties } from '@millrace/tests/connect/worker-properties.js';

const largeRows = byForm({ short: 4_000, full: 100_000 });
const smallTransactions = largeRows / 100;

interface Event {
  readonly op: string;
  readonly before: { readonly id: number } | null;
  readonly after: { readonly id: number } | null;
  readonly source: { readonly ts_ms: number };
}

test.skipIf(missingPostgres !== null)(
  titled('captures concurrent transactions whole, in the order of their commits', missingPostgres),
  async () => {
    const [server, broker] = await Promise.all([PostgresServer.start(), startBroker()]);
    onTestFinished(() => broker.stop().then(() => server.remove()));
    const [main, ...others] = await Promise.all([server.connect(), server.connect(), server.connect(), server.connect()]);
    await main.query(
      'CREATE TABLE items (id int PRIMARY KEY, name text); INSERT INTO items VALUES (0); CREATE TABLE commits AS SELECT 0 AS count',
    );
    const worker = await startWorker({
      properties: {
        ...workerProperties(broker.bootstrapServers),
        'value.converter': 'JsonConverter',
        'value.converter.schemas.enable': 'false',
      },
      connectors: [postgresCdcSource],
      start: [
        {
          name: 'load',
          'connector.class': 'PostgresCdcSource',
          ...server.options('postgres'),
          'topic.prefix': 'load',
          'table.include.list': 'public.items',
        },
      ],
    });
    onTestFinished(() => worker.stop());
    await using consumer = new Consumer({
      bootstrapServers: broker.bootstrapServers,
      groupId: 'load',
      enableAutoCommit: false,
      autoOffsetReset: 'earliest',
    });
    consumer.subscribe('load.public.items');

    /** The changes of each transaction, in the order of the commits. */
    const expected = [['r0']];
    const received: string[] = [];
    let nextId = 1;
    /** Inserts, updates and deletes rows, and returns a function that commits. */
    async function begin(client: Client, rows: number): Promise<() => Promise<void>> {
      const [first, last] = [nextId, (nextId += rows) - 1];
      const changes: string[][] = [];
      await client.query('BEGIN');
      for (const [op, statement] of Object.entries({
        c: 'INSERT INTO items SELECT i, md5(i::text) FROM generate_series($1::int, $2) i',
        u: 'UPDATE items SET name = upper(name) WHERE id BETWEEN $1 AND $2',
        d: 'DELETE FROM items WHERE id BETWEEN $1 AND $2',
      }))
        changes.push((await client.query<{ id: number }>(`${statement} RETURNING id`, [first, last])).rows.map(({ id }) => `${op}${id}`));
      return async () => {
        // The lock on this row lasts until the commit, so the counter shows the order.
        const counter = await client.query<{ count: number }>('UPDATE commits SET count = count + 1 RETURNING count');
        expected[counter.rows[0]!.count] = changes.flat();
        await client.query('COMMIT');
      };
    }
    /** Returns the latency of each change in milliseconds. */
    async function receive(count: number): Promise<number[]> {
      const latencies: number[] = [];
      while (latencies.length < count)
        for (const { valueText } of await consumer.poll()) {
          if (valueText === null) continue;
          const { op, before, after, source } = JSON.parse(valueText) as Event;
          received.push(`${op}${(after ?? before)!.id}`);
          latencies.push(Date.now() - source.ts_ms);
        }
      return latencies.toSorted((left, right) => left - right);
    }
    async function underLoad(name: string, rows: number, end: () => Promise<unknown>): Promise<void> {
      const startMs = performance.now();
      const writers = others.map(async (client) => {
        for (let count = 0; count < smallTransactions; count++) await (await begin(client, 1))();
      });
      const [latencies] = await Promise.all([receive(3 * (rows + others.length * smallTransactions)), end(), ...writers]);
      const rate = Math.round((latencies.length / (performance.now() - startMs)) * 1_000);
      const [median, p99] = [0.5, 0.99].map((part) => latencies[Math.floor(latencies.length * part)]);
      console.log(`${name}: ${latencies.length} changes, ${rate}/s, latency ${median} ms, p99 ${p99} ms`);
    }

    await receive(1);
    await begin(main, 10);
    await main.query('ROLLBACK');
    // The large transaction is first in the log of the server, but commits after many small ones.
    const commitLarge = await begin(main, largeRows);
    await underLoad('small transactions', 0, async () => {});
    await underLoad('with a large transaction', largeRows, commitLarge);
    expect(received).toEqual(expected.flat());
  },
);
