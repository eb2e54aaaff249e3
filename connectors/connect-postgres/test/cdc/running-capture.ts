/** Databases for the tests of change data capture. */
import { onTestFinished } from 'vitest';
import type { PostgresServer } from '@millrace/tests/connect/postgres-server.js';

export { RunningCapture } from '@millrace/tests/connect/debezium/running-capture.js';

let databases = 0;

/** A database for one test, which also removes its slots. */
export async function newDatabase(server: PostgresServer, definitions: string) {
  const name = `db${++databases}`;
  const first = await server.connect();
  await first.query(`CREATE DATABASE ${name}`);
  await first.end();
  const client = await server.connect(name);
  const sql = async (text: string) => [await client.query(text)].flat().at(-1)!.rows;
  onTestFinished(async () => {
    await sql('SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active').catch(() => {});
    await client.end();
  });
  await sql(definitions);
  return { name, sql, config: { ...server.options(name), name, 'topic.prefix': 'shop', 'slot.name': name, 'plugin.name': 'pgoutput' } };
}
