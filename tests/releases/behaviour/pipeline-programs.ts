/** A source captures a PostgreSQL table through random changes and migrations. Its reader acts on each record, so every repeat counts. */
import { setTimeout } from 'node:timers/promises';
import { Admin, Consumer } from '@millrace/client';
import type { Random } from '@millrace/platform';
import type { PostgresServer } from '../../connect/postgres-server.js';
import { query } from '../copied-database.js';
import { call } from '../installation.js';
import { pick, withoutEach } from './comparison.js';

export interface PipelineProgram {
  readonly options: Readonly<Record<string, string>>;
  readonly statements: readonly string[];
}

/** For each order, the records that the reader got. */
export type PipelineResult = Record<number, unknown[]>;

export interface PipelineServers {
  readonly bootstrapServers: string;
  readonly postgres: PostgresServer;
  readonly workerUrl: string;
}

const TABLE = `
  CREATE TABLE orders (id int PRIMARY KEY, email varchar(20), total int DEFAULT 5, note text DEFAULT 'new', old int);
  INSERT INTO orders (id, email) VALUES (1, 'first'), (2, 'second')`;

/** Each works once, in any order. */
const statements = [
  "INSERT INTO orders (id, email) VALUES (3, 'third'), (4, 'fourth')",
  'UPDATE orders SET total = total + 1 WHERE id > 0',
  'DELETE FROM orders WHERE id = 1',
  'UPDATE orders SET id = 9 WHERE id = 2',
  'ALTER TABLE orders ADD gift boolean NOT NULL DEFAULT false',
  'ALTER TABLE orders ADD coupon text',
  'ALTER TABLE orders ALTER total TYPE bigint USING total * 100',
  'ALTER TABLE orders ALTER email TYPE text',
  'ALTER TABLE orders RENAME note TO remark',
  'ALTER TABLE orders DROP old',
];

/** A source notices a migration, opens a chunk and sends it. Each of these can wait for one marker, and the last marker follows them all. */
const MARKERS_AFTER_MIGRATION = 5;

export function generatePipeline(random: Random): PipelineProgram {
  const oneOf = (...choices: Record<string, string>[]): Record<string, string> => pick(random, choices);
  return {
    options: {
      'connector.class': pick(random, ['PostgresCdcSource', 'io.debezium.connector.postgresql.PostgresConnector']),
      ...oneOf({}, { transforms: 'row', 'transforms.row.type': 'io.debezium.transforms.ExtractNewRecordState' }),
      ...oneOf({}, {}, { 'skipped.operations': 'u,d,t', 'keep.copies.equal': 'false' }, { 'snapshot.mode': 'no_data' }),
      ...oneOf({}, {}, {}, { 'snapshot.altered.tables': 'true' }),
    },
    statements: [...new Set(Array.from({ length: 5 }, () => pick(random, statements)))],
  };
}

export const smallerPipelines = (program: PipelineProgram): PipelineProgram[] =>
  withoutEach(program.statements).map((fewer) => ({ ...program, statements: fewer }));

let runs = 0;

export async function runPipeline(servers: PipelineServers, program: PipelineProgram): Promise<PipelineResult> {
  const { bootstrapServers, postgres, workerUrl } = servers;
  const name = `shop${runs++}`;
  const topic = `${name}.public.orders`;
  const url = `${workerUrl}/connectors/${name}`;
  await using admin = new Admin({ bootstrapServers });
  await admin.createTopics([{ topic, partitions: 1 }]);
  await using reader = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest', fetchMaxWaitMs: 100 });
  reader.assign([{ topic, partition: 0 }]);
  await query(postgres, 'postgres', `CREATE DATABASE ${name}`);
  const database = await postgres.connect(name);
  await database.query(TABLE);
  await call(`${url}/config`, 'PUT', configOf(postgres, name, program));
  const streams = `SELECT FROM pg_replication_slots JOIN pg_stat_replication ON pid = active_pid WHERE slot_name = '${name}' AND state = 'streaming'`;
  while ((await database.query(streams)).rowCount === 0) await pauseUnlessFailed(url);

  // Markers are orders with negative IDs. They show that the source has caught up, and are not a part of the result.
  const received = new Map<number, unknown[]>();
  let marker = 0;
  const catchUp = async (): Promise<void> => {
    await database.query(`INSERT INTO orders (id) VALUES (${--marker})`);
    while (!received.has(marker)) {
      const records = await reader.poll({ timeoutMs: 1_000 });
      if (records.count === 0) await pauseUnlessFailed(url);
      for (const { keyText, valueText } of records) {
        const { id } = JSON.parse(keyText!);
        received.set(id, [...(received.get(id) ?? []), withoutTimes(JSON.parse(valueText ?? 'null'))]);
      }
    }
  };
  await catchUp();
  for (const statement of program.statements) {
    await database.query(statement);
    const markers = statement.startsWith('ALTER') ? MARKERS_AFTER_MIGRATION : 1;
    for (let sent = 0; sent < markers; sent++) await catchUp();
  }

  await call(url, 'DELETE');
  const dropSlot = `SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '${name}' AND NOT active`;
  while ((await database.query(dropSlot)).rowCount === 0) await setTimeout(50);
  await database.end();
  await query(postgres, 'postgres', `DROP DATABASE ${name} WITH (FORCE)`);
  return Object.fromEntries([...received].filter(([id]) => id > 0));
}

function configOf(postgres: PostgresServer, name: string, { options }: PipelineProgram): Record<string, string> {
  const { 'connection.url': _ofSink, ...database } = postgres.options(name);
  return {
    ...database,
    ...options,
    'topic.prefix': name,
    'slot.name': name,
    'key.converter': 'JsonConverter',
    'key.converter.schemas.enable': 'false',
    'value.converter': 'JsonConverter',
    'value.converter.schemas.enable': 'false',
  };
}

function withoutTimes(value: Record<string, unknown> | null): unknown {
  if (value === null || !('op' in value)) return value;
  const { op, before, after } = value;
  return { op, before, after };
}

async function pauseUnlessFailed(url: string): Promise<void> {
  await setTimeout(200);
  // A new connector has no status yet.
  const { tasks = [] } = await (await fetch(`${url}/status`)).json();
  if (tasks[0]?.state === 'FAILED') throw new Error(tasks[0].trace);
}
