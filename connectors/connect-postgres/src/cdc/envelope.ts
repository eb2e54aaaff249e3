/** What surrounds the rows in a record: `{ before, after, source, op, ts_ms }`, and more under Debezium's class name. */
import { type ConnectHeader, type Data, type DataObject, type Schema, schemaOf, structOf } from '@millrace/connect';
import { MILLRACE_VERSION } from '@millrace/connect/internal';
import {
  binaryType,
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
  transactionBlock,
  type TransactionCounts,
} from '@millrace/connect-sql/internal';
import type { Platform } from '@millrace/platform';
import type { CdcOptions } from './options.js';
import { long } from './progress.js';

export interface Moment {
  readonly lsn: bigint;
  readonly lastCommit: bigint | null;
  readonly xid: number | null;
  /** When the transaction was committed, or the snapshot was taken. */
  readonly committedMicros: number;
  readonly snapshot: SnapshotMark;
  readonly origin: { readonly name: string; readonly lsn: bigint } | null;
  readonly counts: TransactionCounts | null;
}

const text = schemaOf('string');
const optionalText = schemaOf('string', { isOptional: true });
const optionalLong = schemaOf('int64', { isOptional: true });
const named = (name: string): Partial<Schema> => ({ name: `io.debezium.connector.postgresql.${name}`, version: 1 });
const head = { version: text, connector: text, name: text, ts_ms: schemaOf('int64'), snapshot: optionalText, db: text };
const tail = { schema: text, table: text, txId: optionalLong, lsn: optionalLong };
const ownSource = structOf({ ...head, ...tail }, { ...named('Source'), version: null });
const debeziumSource = structOf(
  {
    ...sourceHead,
    ...tail,
    xmin: optionalLong,
    origin: optionalText,
    origin_lsn: optionalLong,
  },
  named('Source'),
);
const messageKey = structOf({ prefix: optionalText }, named('MessageKey'));

export class PostgresEnvelope implements Envelope<Moment> {
  headers: readonly ConnectHeader[];
  readonly #options: CdcOptions;
  readonly #isDebezium: boolean;
  readonly #platform: Platform;
  #messageSchema: Schema | null = null;

  constructor(options: CdcOptions, isDebezium: boolean, platform: Platform) {
    this.#options = options;
    this.#isDebezium = isDebezium;
    this.#platform = platform;
    this.headers = options['extended.headers.enabled'] ? contextHeaders(options, 'postgresql', platform) : [];
  }

  schemaOf(name: string, row: Schema): Schema {
    if (this.#isDebezium) return envelopeSchema(name, row, debeziumSource);
    return structOf(
      {
        before: row,
        after: row,
        source: ownSource,
        op: text,
        ts_ms: optionalLong,
        ...(this.#options['provide.transaction.metadata'] && { transaction: transactionBlock }),
      },
      { name, version: 1 },
    );
  }

  valueOf(table: TableName, op: Operation, before: Data, after: Data, moment: Moment): DataObject {
    const [source, nowMs] = [this.#source(table, moment), Math.floor(this.#platform.clock.now())];
    const transaction = moment.counts?.count(transactionId(moment), fullName(table)) ?? null;
    if (this.#isDebezium)
      return { before, after, source, transaction, op, ts_ms: nowMs, ts_us: nowMs * 1_000, ts_ns: BigInt(nowMs) * 1_000_000n };
    const value = { before, after, source, op, ts_ms: nowMs };
    return this.#options['provide.transaction.metadata'] ? { ...value, transaction } : value;
  }

  /** The record for a call of `pg_logical_emit_message`. */
  message(prefix: string, content: Buffer, moment: Moment): Change {
    const options = this.#options;
    const type = binaryType(options['binary.handling.mode'], () => content);
    this.#messageSchema ??= structOf(
      {
        op: text,
        ts_ms: optionalLong,
        source: this.#isDebezium ? debeziumSource : ownSource,
        transaction: transactionBlock,
        message: structOf({ prefix: optionalText, content: { ...type.schema, isOptional: true } }, named('Message')),
      },
      named('MessageValue'),
    );
    const value = {
      op: 'm',
      ts_ms: Math.floor(this.#platform.clock.now()),
      source: this.#source({ schema: '', table: '' }, moment),
      transaction: moment.counts?.count(transactionId(moment), 'message') ?? null,
      message: { prefix, content: type.read('') },
    };
    return {
      topic: topicName(options, `${options['topic.prefix']}.message`),
      keySchema: messageKey,
      key: { prefix },
      valueSchema: this.#messageSchema,
      value,
    };
  }

  #source({ schema, table }: TableName, { lsn, lastCommit, xid, committedMicros, snapshot, origin }: Moment): DataObject {
    const source = {
      version: MILLRACE_VERSION,
      connector: 'postgresql',
      name: this.#options['topic.prefix'],
      ts_ms: Math.floor(committedMicros / 1_000),
      snapshot: this.#isDebezium || snapshot === 'false' || snapshot === 'incremental' ? snapshot : 'true',
      db: this.#options['database.dbname'],
      schema,
      table,
      txId: xid,
      lsn: long(lsn),
    };
    if (!this.#isDebezium) return source;
    return Object.assign(source, {
      sequence: `[${lastCommit === null ? 'null' : `"${lastCommit}"`},"${lsn}"]`,
      ts_us: committedMicros,
      ts_ns: BigInt(committedMicros) * 1_000n,
      xmin: null,
      origin: origin?.name ?? null,
      origin_lsn: origin && long(origin.lsn),
    });
  }
}

export function transactionId({ xid, lsn }: Moment): string {
  return `${xid}:${lsn}`;
}
