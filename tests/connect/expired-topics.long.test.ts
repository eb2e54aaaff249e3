/** A new sink and a new total on a captured table whose topic has lost its first records. Both get all rows by following their errors. */
import { exec } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { json, KafkaStreams, StreamsBuilder } from '@millrace/streams';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { expectLoggedErrors } from '../settings/logged-errors.js';
import { startPostgres } from './pipeline/databases.js';
import { startServices } from './pipeline/pipeline.js';
import { missingPostgres } from './postgres-server.js';
import { request } from './requests.js';

const patiently = { timeout: 60_000 };

describe.skipIf(missingPostgres !== null)(titled('a captured table whose topic has expired', missingPostgres), () => {
  let [server, services, directory] = [];

  beforeAll(async () => {
    server = await startPostgres();
    directory = mkdtempSync(join(tmpdir(), 'millrace-expired-'));
    services = await startServices(join(directory, 'offsets'));
  });

  afterAll(async () => {
    await services?.stop();
    await server?.remove();
    if (directory !== undefined) rmSync(directory, { recursive: true });
  });

  async function captured(name: string) {
    const { worker, bootstrapServers, admin } = services;
    const call = (method: string, path: string, body?: unknown) => request(worker, method, `/connectors/${name}-${path}`, body);
    const database = await server.open();
    onTestFinished(() => database.close());
    await database.use(`${name}_copy`);
    await database.use(name);
    await database.query('CREATE TABLE signals (id text PRIMARY KEY, type text, data text)');
    await database.query(
      "CREATE TABLE orders (id int PRIMARY KEY, status text); INSERT INTO orders SELECT generate_series(1, 100), 'open'",
    );
    await call('PUT', 'source/config', {
      ...server.source(name, 0, bootstrapServers),
      'topic.prefix': 'db',
      'signal.data.collection': `${name}.signals`,
    });
    const place = { topic: `db.${name}.orders`, partition: 0 };
    const end = () => admin.listOffsets([{ ...place, at: 'latest' }]).then(([{ offset }]) => offset);
    await expect.poll(async () => (await admin.listTopics()).some(({ topic }) => topic === place.topic), patiently).toBe(true);
    await expect.poll(end, patiently).toBe(100);
    return {
      call,
      database,
      topic: place.topic,
      expire: async () => admin.deleteRecords([{ ...place, beforeOffset: await end() }]),
      snapshot: () => database.query(`INSERT INTO signals VALUES ('1', 'execute-snapshot', '{"data-collections": ["${name}.orders"]}')`),
    };
  }

  test('gives a new total after a reset, a snapshot and a start', async () => {
    const { database, topic, expire, snapshot } = await captured('totals');
    const application = (stores: readonly string[], options = {}) => {
      const builder = new StreamsBuilder();
      const orders = builder.table(topic, { key: json(), store: 'orders' }).mapValues(({ payload }) => payload.after);
      for (const store of stores) orders.groupBy((_key, { status }) => [status, 1], { name: store }).count({ store });
      const app = new KafkaStreams(builder.build(), { applicationId: 'report', bootstrapServers: services.bootstrapServers, ...options });
      onTestFinished(() => app.close());
      return app;
    };
    const countsOf = (app: KafkaStreams, store: string) => expect.poll(() => Object.fromEntries(app.keyValueStore(store).all()), patiently);
    const refusal = () =>
      application(['first', 'added'])
        .start()
        .catch(({ message }: Error) => message);
    const first = application(['first']);
    await first.start();
    await countsOf(first, 'first').toEqual({ open: 100 });
    await first.close();
    await expire();
    await database.query("UPDATE orders SET status = 'paid' WHERE id <= 30; DELETE FROM orders WHERE id > 90");

    const empty = await refusal();
    expect(empty).toMatch(/store added would begin empty.*reset only if you can.*execute-snapshot/);
    await promisify(exec)(empty.slice(empty.lastIndexOf('npx ')));
    const incomplete = await refusal();
    expect(incomplete).toMatch(/offsets 0 to 99 .*would be incomplete.*execute-snapshot/);
    await snapshot();
    const second = application(['first', 'added'], { acceptGapsBefore: JSON.parse(/acceptGapsBefore: (\S+\})/.exec(incomplete)![1]) });
    await second.start();
    for (const store of ['first', 'added']) await countsOf(second, store).toEqual({ open: 60, paid: 30 });
  });

  test('gives a new sink all rows after the request in its error and a snapshot', async () => {
    expectLoggedErrors('a task has failed');
    const { call, database, topic, expire, snapshot } = await captured('late');
    const status = async () => JSON.parse(await call('GET', 'sink/status'));
    await expire();
    await call('PUT', 'sink/config', { ...server.sink('late_copy', '${source.table}'), topics: topic });
    await database.query("INSERT INTO orders VALUES (101, 'open')");
    await expect.poll(async () => (await status()).tasks[0]?.trace, patiently).toMatch(/offsets 0 to 99 .*execute-snapshot/);
    const body = JSON.parse(/offsets with (\{.*\}), and/.exec((await status()).tasks[0].trace)![1]);
    expect(await database.query("SELECT 1 FROM pg_tables WHERE schemaname = 'late_copy' AND tablename = 'orders'")).toEqual([]);
    await call('PUT', 'sink/stop');
    await expect.poll(async () => (await status()).tasks, patiently).toEqual([]);
    await call('PATCH', 'sink/offsets', body);
    await call('PUT', 'sink/resume');
    await snapshot();
    await expect.poll(() => database.query('SELECT id FROM late_copy.orders'), patiently).toHaveLength(101);
  });
});
