/** What surrounds the rows in a record, and the records of schema changes. */
import { type ConnectHeader, type Data, type DataObject, type Schema, schemaOf, structOf } from '@millrace/connect';
import { MILLRACE_VERSION } from '@millrace/connect/internal';
import {
  type Change,
  contextHeaders,
  type Envelope,
  envelopeSchema,
  fullName,
  type Operation,
  type SnapshotMark,
  sourceHead,
  type TableName,
  topicName,
  type TransactionCounts,
} from '@millrace/connect-sql/internal';
import type { Platform } from '@millrace/platform';
import type { Table } from '../ddl/table.js';
import { quoted } from '../wire/client.js';
import { idOf, type Entry } from './history.js';
import type { Place } from './progress.js';
import type { Setup } from './setup.js';

export interface Moment {
  readonly micros: number;
  readonly snapshot: SnapshotMark;
  readonly serverId: number;
  readonly gtid: string | null;
  readonly file: string;
  readonly pos: number;
  readonly row: number;
  readonly thread: number | null;
  readonly query: string | null;
  readonly transaction: { readonly id: string; readonly counts: TransactionCounts } | null;
}

export function snapshotMoment({ file, pos }: Place, micros: number, snapshot: SnapshotMark): Moment {
  return { micros, snapshot, serverId: 0, gtid: null, file, pos, row: 0, thread: null, query: null, transaction: null };
}

const [text, int, long] = [schemaOf('string'), schemaOf('int32'), schemaOf('int64')];
const optional = (schema: Schema): Schema => ({ ...schema, isOptional: true });
const listOf = (valueSchema: Schema): Schema => schemaOf('array', { valueSchema });
const named = (name: string): Partial<Schema> => ({ name: `io.debezium.connector.${name}`, version: 1 });
const [optionalText, optionalInt, flag] = [optional(text), optional(int), optional(schemaOf('boolean'))];
const columnSchema = structOf(
  {
    name: text,
    jdbcType: int,
    nativeType: optionalInt,
    typeName: text,
    typeExpression: optionalText,
    charsetName: optionalText,
    length: optionalInt,
    scale: optionalInt,
    position: int,
    optional: flag,
    autoIncremented: flag,
    generated: flag,
    comment: optionalText,
    defaultValueExpression: optionalText,
    enumValues: optional(listOf(text)),
  },
  named('schema.Column'),
);
const tableSchema = structOf(
  { defaultCharsetName: optionalText, primaryKeyColumnNames: optional(listOf(text)), columns: listOf(columnSchema), comment: optionalText },
  named('schema.Table'),
);
const changeSchema = structOf({ type: text, id: text, table: optional(tableSchema) }, named('schema.Change'));

export class MysqlEnvelope implements Envelope<Moment> {
  headers: readonly ConnectHeader[];
  readonly #setup: Setup;
  readonly #platform: Platform;
  readonly #source: Schema;
  readonly #changeKey: Schema;
  readonly #changeValue: Schema;

  constructor(setup: Setup, platform: Platform) {
    const { options, flavor } = setup;
    this.#setup = setup;
    this.#platform = platform;
    this.headers = options['extended.headers.enabled'] ? contextHeaders(options, flavor, platform) : [];
    const place = { server_id: long, gtid: optionalText, file: text, pos: long, row: int, thread: optional(long), query: optionalText };
    this.#source = structOf({ ...sourceHead, table: optionalText, ...place }, named(`${flavor}.Source`));
    this.#changeKey = structOf({ databaseName: text }, named(`${flavor}.SchemaChangeKey`));
    this.#changeValue = structOf(
      {
        source: this.#source,
        ts_ms: long,
        databaseName: optionalText,
        schemaName: optionalText,
        ddl: optionalText,
        tableChanges: listOf(changeSchema),
      },
      named(`${flavor}.SchemaChangeValue`),
    );
  }

  schemaOf(name: string, row: Schema): Schema {
    return envelopeSchema(name, row, this.#source);
  }

  valueOf(table: TableName, op: Operation, before: Data, after: Data, moment: Moment): DataObject {
    const [source, nowMs] = [this.#sourceOf(table.schema, table.table, moment), Math.floor(this.#platform.clock.now())];
    const transaction = moment.transaction?.counts.count(moment.transaction.id, fullName(table)) ?? null;
    return { before, after, source, transaction, op, ts_ms: nowMs, ts_us: nowMs * 1_000, ts_ns: BigInt(nowMs) * 1_000_000n };
  }

  /** One record for each table, or none without `include.schema.changes`. */
  schemaChanges({ databaseName, ddl, tables }: Entry, moment: Moment): Change[] {
    const { options } = this.#setup;
    if (!options['include.schema.changes']) return [];
    const names = tables.length === 0 ? null : tables.map(({ name }) => name.table).join(',');
    return (tables.length === 0 ? [null] : tables).map((change) => {
      const database = change?.name.schema ?? databaseName;
      const drop = change?.type === 'DROP' ? /^DROP TABLE (?:IF EXISTS )?/.exec(ddl)?.[0] : undefined;
      const value = {
        source: this.#sourceOf(database, names, moment),
        ts_ms: Math.floor(this.#platform.clock.now()),
        databaseName: database,
        schemaName: null,
        ddl: drop === undefined ? ddl : drop + quoted(database, change!.name.table),
        tableChanges: change === null ? [] : [{ type: change.type, id: idOf(change.name), table: change.table && tableOf(change.table) }],
      };
      const topic = topicName(options, options['topic.prefix']);
      return {
        topic,
        keySchema: this.#changeKey,
        key: { databaseName: database },
        valueSchema: this.#changeValue,
        value,
        headers: this.headers,
      };
    });
  }

  #sourceOf(db: string, table: string | null, moment: Moment): DataObject {
    return {
      version: MILLRACE_VERSION,
      connector: this.#setup.flavor,
      name: this.#setup.options['topic.prefix'],
      ts_ms: Math.floor(moment.micros / 1_000),
      snapshot: moment.snapshot,
      db,
      sequence: null,
      ts_us: moment.micros,
      ts_ns: BigInt(moment.micros) * 1_000n,
      table,
      server_id: moment.serverId,
      gtid: moment.gtid,
      file: moment.file,
      pos: moment.pos,
      row: moment.row,
      thread: moment.thread,
      query: moment.query,
    };
  }
}

function tableOf({ defaultCharsetName, primaryKeyColumnNames, columns }: Table): DataObject {
  const described = columns.map((column, index) => ({
    name: column.name,
    jdbcType: column.jdbcType,
    nativeType: null,
    typeName: column.typeName,
    typeExpression: column.typeName,
    charsetName: column.charsetName,
    length: column.length ?? null,
    scale: column.scale ?? null,
    position: index + 1,
    optional: column.optional,
    autoIncremented: column.autoIncremented,
    generated: column.generated,
    comment: null,
    defaultValueExpression: column.defaultValueExpression ?? null,
    enumValues: column.enumValues?.length ? column.enumValues : null,
  }));
  return { defaultCharsetName, primaryKeyColumnNames, columns: described, comment: null };
}
