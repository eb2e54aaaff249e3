/**
 * A worker with exactly-once support gets kill -9 in the snapshot, in a large transaction and among small ones. A consumer of committed
 * records still gets each change once, in its order. MILLRACE_SEED gives other changes, and MILLRACE_SEEDS more kills.
 */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { Consumer } from '@millrace/consumer';
import { seededRandom } from '@millrace/platform/simulated';
import { titled } from '../compatibility/foreign-programs.js';
import { missingPostgres, PostgresServer } from './postgres-server.js';
import { request } from './requests.js';
import { quickGroups, startConnect } from './worker-process.js';
import { workerProperties } from './worker-properties.js';
import { freePort } from '../processes/free-port.js';
import { bundleProgram } from '../processes/program.js';
import { expect, onTestFinished, test } from 'vitest';
import { caseCount, firstSeed } from '../settings/seeds.js';

const ROWS = 6_000;
const KILLS = caseCount({ short: 2, full: 10 });
const END = 'c -1 0';
/** The start of a result row with two columns whose first has four digits and begins with 3. That is in the middle of a snapshot. */
const MIDDLE_ROW = '\0\x02\0\0\0\x043';

/** The key is the prefix of the topic. With an interval, most kills leave an open transaction in Kafka. */
const sources = {
  own: { 'connector.class': 'PostgresCdcSource' },
  debezium: {
    'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
    'plugin.name': 'pgoutput',
    'transaction.boundary': 'interval',
    'transaction.boundary.interval.ms': 150,
    'offsets.storage.topic': 'debezium-offsets',
  },
};
const topics = Object.keys(sources).map((name) => `${name}.public.items`);

/** The database notes its own changes, as `<operation> <id> <version>`. A new key is a delete and an insert. */
const TABLES = `
  CREATE TABLE items (id int PRIMARY KEY, version int NOT NULL DEFAULT 0);
  ALTER TABLE items REPLICA IDENTITY FULL;
  INSERT INTO items SELECT generate_series(1, ${ROWS});
  CREATE TABLE history (n serial PRIMARY KEY, line text);
  CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    IF OLD.id = NEW.id THEN INSERT INTO history (line) VALUES (format('u %s %s', NEW.id, NEW.version)); RETURN NULL; END IF;
    IF TG_OP <> 'INSERT' THEN INSERT INTO history (line) VALUES (format('d %s %s', OLD.id, OLD.version)), ('tombstone ' || OLD.id); END IF;
    IF TG_OP <> 'DELETE' THEN INSERT INTO history (line) VALUES (format('c %s %s', NEW.id, NEW.version)); END IF;
    RETURN NULL;
  END $$;
  CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON items FOR EACH ROW EXECUTE FUNCTION note()`;

function lineOf({ keyText, valueText }) {
  if (valueText === null) return `tombstone ${JSON.parse(keyText).id}`;
  const { op, before, after } = JSON.parse(valueText);
  return `${op} ${(after ?? before).id} ${(after ?? before).version}`;
}

async function linesOf(bootstrapServers, topic, isolationLevel, last = END) {
  await using consumer = new Consumer({ bootstrapServers, isolationLevel, autoOffsetReset: 'earliest' });
  consumer.assign([{ topic, partition: 0 }]);
  const lines = [];
  for (;;) {
    const polled = Array.from(await consumer.poll(), lineOf);
    lines.push(...polled);
    if (polled.includes(last)) return lines;
  }
}

function rowsAfter(lines) {
  const rows = new Map();
  for (const [operation, id, version] of lines.map((line) => line.split(' ')))
    if (operation === 'd' || operation === 'tombstone') rows.delete(id);
    else rows.set(id, { id: Number(id), version: Number(version) });
  return [...rows.values()].toSorted((left, right) => left.id - right.id);
}

/** A proxy for the database. Until `release`, a snapshot gets only the first half of its rows, so a kill cannot miss it. */
async function startSnapshotBrake(port) {
  let isHolding = true;
  const proxy = createServer((client) => {
    const server = connect(port, '127.0.0.1');
    let isStalled = false;
    client.pipe(server);
    server.on('data', (bytes) => {
      if (isStalled) return;
      const middle = isHolding ? bytes.indexOf(MIDDLE_ROW) : -1;
      isStalled = middle >= 0;
      client.write(isStalled ? bytes.subarray(0, middle) : bytes);
    });
    for (const socket of [client, server]) socket.setNoDelay().on('error', () => {});
    client.on('close', () => server.destroy());
    server.on('close', () => client.destroy());
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void proxy.close());
  return { port: proxy.address().port, release: () => (isHolding = false) };
}

test.skipIf(missingPostgres !== null)(
  titled('delivers each change exactly once through kills of the worker', missingPostgres),
  async () => {
    const program = bundleProgram('millrace-connect');
    const [server, broker] = await Promise.all([PostgresServer.start(), startBroker({ properties: quickGroups })]);
    const { bootstrapServers } = broker;
    const [client, admin] = [await server.connect(), new Admin({ bootstrapServers })];
    onTestFinished(async () => {
      await Promise.all([client.end(), admin.close()]);
      await Promise.all([server.remove(), broker.stop()]);
      program.remove();
    });
    await client.query(TABLES);
    await admin.createTopics(topics.map((topic) => ({ topic, partitions: 1 })));
    const { 'connection.url': _url, ...database } = server.options('postgres');
    const brake = await startSnapshotBrake(server.port);
    const url = `http://127.0.0.1:${await freePort()}`;
    const worker = startConnect(
      program,
      {
        ...workerProperties(bootstrapServers),
        // With its old address, a worker gets its tasks back at once.
        listeners: url,
        'key.converter': 'JsonConverter',
        'key.converter.schemas.enable': false,
        'value.converter': 'JsonConverter',
        'value.converter.schemas.enable': false,
        'exactly.once.source.support': 'enabled',
        'session.timeout.ms': 3_000,
        'heartbeat.interval.ms': 500,
        'scheduled.rebalance.max.delay.ms': 0,
      },
      ...Object.entries(sources).map(([name, own]) => ({
        ...database,
        ...own,
        name,
        'database.port': brake.port,
        'exactly.once.support': 'required',
        'topic.prefix': name,
        'slot.name': name,
        'publication.name': name,
        'table.include.list': 'public.items',
        // Small batches, so that a kill hits the middle.
        'max.batch.size': 20,
      })),
    );

    const random = seededRandom(firstSeed());
    let nextId = ROWS;
    const smallChange = () => {
      const id = 1 + random.below(nextId);
      const statements = [
        `INSERT INTO items VALUES (${++nextId})`,
        `UPDATE items SET version = version + 1 WHERE id BETWEEN ${id} AND ${id + 2}`,
        `UPDATE items SET id = ${nextId} WHERE id = ${id}`,
        `DELETE FROM items WHERE id = ${id}`,
        `BEGIN; DELETE FROM items WHERE id = ${id}; ROLLBACK`,
      ];
      return client.query(statements[random.below(statements.length)]);
    };
    const ends = async (readCommitted) => {
      const latest = topics.map((topic) => ({ topic, partition: 0, at: 'latest' }));
      const found = await admin.listOffsets(latest, { readCommitted });
      return topics.map((name) => found.find(({ topic }) => topic === name).offset);
    };
    const commitsBeyond = (starts, count) =>
      expect.poll(async () => (await ends(true)).some((end, index) => end > starts[index] + count), { interval: 5 }).toBe(true);

    // Changes before both snapshots have begun would be rows of a snapshot, and not changes.
    for (const topic of topics) await linesOf(bootstrapServers, topic, 'read_committed', 'r 1 0');
    await client.query('UPDATE items SET version = version + 1 WHERE id = 1');
    brake.release();
    await worker.crash();
    for (let kill = 0; kill < KILLS; kill++) {
      for (let count = 0; count < 300; count++) await smallChange();
      const starts = await ends(false);
      await commitsBeyond(starts, 0);
      if (kill % 2 === 0) await client.query('UPDATE items SET version = version + 1');
      let isKilled = false;
      const killing = commitsBeyond(starts, kill % 2 === 0 ? ROWS : 500 + random.below(1_000)).then(() => worker.crash());
      void killing.finally(() => (isKilled = true));
      // oxlint-disable-next-line no-unmodified-loop-condition
      while (!isKilled) await smallChange();
      await killing;
    }

    // The last change must follow the snapshots, so that the consumers read all their rows.
    const isInSnapshot = async (name) =>
      'snapshot_state' in JSON.parse(await request({ url }, 'GET', `/connectors/${name}/offsets`)).offsets[0].offset;
    await expect.poll(() => Promise.all(Object.keys(sources).map(isInSnapshot))).toEqual([false, false]);

    // The kills above may all fall between two transactions. This one cannot, because the next commit is ten minutes away.
    const commitEvery = (ms) =>
      expect
        .poll(() => request({ url }, 'PATCH', '/connectors/debezium/config', { 'transaction.boundary.interval.ms': String(ms) }))
        .toContain(`"transaction.boundary.interval.ms":"${ms}"`);
    await request({ url }, 'PUT', '/connectors/debezium/stop');
    await expect.poll(() => request({ url }, 'GET', '/connectors/debezium/status')).toContain('"tasks":[]');
    await commitEvery(600_000);
    await request({ url }, 'PUT', '/connectors/debezium/resume');
    await client.query('INSERT INTO items VALUES (-2)');
    await linesOf(bootstrapServers, 'debezium.public.items', 'read_uncommitted', 'c -2 0');
    await worker.crash();
    await commitEvery(150);

    await client.query('INSERT INTO items VALUES (-1)');
    const captured = await Promise.all(topics.map((topic) => linesOf(bootstrapServers, topic, 'read_committed')));
    const history = (await client.query('SELECT line FROM history ORDER BY n')).rows.map(({ line }) => line);
    const { rows } = await client.query('SELECT id, version FROM items ORDER BY id');
    for (const lines of captured) {
      expect(lines.filter((line) => !line.startsWith('r '))).toEqual(history);
      const read = lines.filter((line) => line.startsWith('r ')).map((line) => line.split(' ')[1]);
      expect(read.length).toBe(new Set(read).size);
      expect(rowsAfter(lines)).toEqual(rows);
    }
    // Without a change between its rows, no snapshot was interrupted. Without aborted records, no kill hit a transaction.
    const isInterrupted = (lines) =>
      lines.findIndex((line) => !line.startsWith('r ')) < lines.findLastIndex((line) => line.startsWith('r '));
    expect(captured.some(isInterrupted)).toBe(true);
    const written = await Promise.all(topics.map((topic) => linesOf(bootstrapServers, topic, 'read_uncommitted')));
    expect(written.flat().length).toBeGreaterThan(captured.flat().length);
  },
);
