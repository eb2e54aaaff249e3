/** The parts of Debezium's records that are the same for every database. */
import { type ConnectHeader, type Schema, schemaOf, structOf } from '@millrace/connect';
import type { Platform } from '@millrace/platform';
import { transactionBlock } from './metadata-records.js';
import type { CaptureOptions } from './options.js';
import { uuidText } from './placeholders.js';

export type SnapshotMark = 'true' | 'first' | 'first_in_data_collection' | 'last_in_data_collection' | 'last' | 'false' | 'incremental';

const SNAPSHOT_MARKS = 'true,first,first_in_data_collection,last_in_data_collection,last,false,incremental';
const text = schemaOf('string');
const optionalText = schemaOf('string', { isOptional: true });
const optionalLong = schemaOf('int64', { isOptional: true });

/** The first fields of `source`. */
export const sourceHead: Readonly<Record<string, Schema>> = {
  version: text,
  connector: text,
  name: text,
  ts_ms: schemaOf('int64'),
  snapshot: { ...optionalText, name: 'io.debezium.data.Enum', version: 1, parameters: { allowed: SNAPSHOT_MARKS }, defaultValue: 'false' },
  db: text,
  sequence: optionalText,
  ts_us: optionalLong,
  ts_ns: optionalLong,
};

export function envelopeSchema(name: string, row: Schema, source: Schema): Schema {
  const times = { ts_ms: optionalLong, ts_us: optionalLong, ts_ns: optionalLong };
  return structOf({ before: row, after: row, source, transaction: transactionBlock, op: text, ...times }, { name, version: 2 });
}

export function contextHeaders(options: CaptureOptions, connectorName: string, platform: Platform): readonly ConnectHeader[] {
  const context = {
    '__debezium.context.connectorLogicalName': options['topic.prefix'],
    '__debezium.context.taskId': '0',
    '__debezium.context.connectorName': connectorName,
    '__debezium.context.runId': uuidText(platform.random.bytes(16)),
  };
  // The worker converts frozen headers only once.
  return Object.freeze(Object.entries(context).map(([key, value]) => Object.freeze({ key, schema: text, value })));
}

/** The mark of a row in a snapshot. The arguments are the tables of the row before it, of the row itself and of the next one. */
export function snapshotMark<Table>(previous: Table | undefined, table: Table, next: Table | undefined): SnapshotMark {
  if (next === undefined) return 'last';
  if (previous === undefined) return 'first';
  if (next !== table) return 'last_in_data_collection';
  return previous === table ? 'true' : 'first_in_data_collection';
}
