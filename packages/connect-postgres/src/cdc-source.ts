/**
 * Change data capture: the rows of tables, and then every insert, update and delete in the order of their transactions. PostgreSQL keeps the
 * changes in a replication slot until the offsets of the worker say that they are in Kafka.
 */
import { createHash } from 'node:crypto';
import { defineSource, type SourceContext, type SourceConnector, type SourcePosition, type SourceRecord } from '@millrace/connect';
import { quoted, tableFilter, type TableFilter, type TableName } from '@millrace/connect-sql';
import type { Client } from 'pg';
import type { Pgoutput } from 'pg-logical-replication';
import { findColumns, findKeyColumns, findSlot, findTables, preparePublication, type Table } from './catalog.js';
import { CapturedTable, type Change, type Row } from './change-events.js';
import { connect, connectionOptions, isTemporary, literal } from './connection.js';
import { lsnText, parseLsn, ReplicationStream, type Received } from './replication-stream.js';
import type { Column, DecimalMode } from './values.js';

const options = {
  ...connectionOptions,
  'topic.prefix': {
    type: 'STRING',
    check: 'non-empty string',
    importance: 'HIGH',
    doc: 'The topics are `<prefix>.<schema>.<table>`. Must not change later.',
  },
  'table.include.list': {
    type: 'LIST',
    default: '',
    importance: 'HIGH',
    doc: 'Patterns for the tables to capture, as `schema.table`. Default: all tables.',
  },
  'table.exclude.list': { type: 'LIST', default: '', doc: 'Patterns for tables to leave out.' },
  'slot.name': {
    type: 'STRING',
    default: null,
    validate: (value: unknown): string | null =>
      value === null || /^[a-z0-9_]{1,63}$/.test(value as string) ? null : 'expected up to 63 small letters, digits and underscores',
    doc: 'The replication slot, created if it is missing. Each connector needs its own. Default: `millrace_<name of the connector>_<hash>`.',
  },
  'publication.name': { type: 'STRING', default: 'millrace', check: 'non-empty string', doc: 'The publication, created if it is missing.' },
  'publication.autocreate.mode': {
    type: 'STRING',
    default: 'filtered',
    check: '[filtered, disabled]',
    doc: '`disabled`: the publication exists and is left as it is.',
  },
  'snapshot.mode': {
    type: 'STRING',
    default: 'initial',
    check: '[initial, no_data]',
    doc: '`initial`: first all rows that exist, as one consistent state. `no_data`: only changes.',
  },
  'decimal.handling.mode': {
    type: 'STRING',
    default: 'precise',
    check: '[precise, double, string]',
    doc: 'How `numeric` columns with a scale are represented: as Connect decimals, floating-point numbers or text.',
  },
} as const;

type Context = SourceContext<typeof options>;

/** How much is captured: `event` changes of the transaction with this commit, and everything before it. */
interface Position {
  readonly lsn: bigint;
  readonly event: number;
}

const FIRST_RETRY_MS = 500;
const LAST_RETRY_MS = 30_000;
const ROWS_PER_BATCH = 2_000;
/** Ends of transactions that are remembered until they are stored. With more of them, the server keeps a little more. */
const MAX_UNSTORED = 1_000;

export const postgresCdcSource: SourceConnector = defineSource({
  name: 'millrace.postgres.PostgresCdcSourceConnector',
  version: '0.1.0',
  options,
  read: (context) => new Capture(context).read(),
  checkOffset(_options, _partition, offset) {
    if (offset !== null && positionOf(offset) === null)
      throw new Error("Offsets of PostgreSQL are { lsn: '16/B374D848', event: 0 }, or null for a new snapshot");
  },
});

class Capture {
  readonly #context: Context;
  readonly #filter: TableFilter;
  readonly #slot: string;
  /** The `application_name` of the connection that reads the slot. Other connectors see by it that the slot is taken. */
  readonly #reader: string;
  readonly #sourcePartition: SourcePosition;
  /** What has been given to the worker. */
  #position: Position | null;
  /** Transactions that are not stored yet, oldest first. */
  #unstored: (Position & { end: bigint })[] = [];
  /** The server needs to keep nothing before this place. */
  #flushed = 0n;
  #retryMs = FIRST_RETRY_MS;

  constructor(context: Context) {
    this.#context = context;
    const { options: given } = context;
    this.#filter = tableFilter(given['table.include.list'], given['table.exclude.list']);
    this.#reader = uniqueName(context.config['name'] ?? '', given['database.dbname']);
    this.#slot = given['slot.name'] ?? this.#reader;
    this.#sourcePartition = { server: given['topic.prefix'] };
    this.#position = positionOf(context.offsetOf(this.#sourcePartition));
  }

  /** Goes on after each interruption of the connection. */
  async *read(): AsyncGenerator<readonly SourceRecord[]> {
    const { signal, sleep, logger } = this.#context;
    while (!signal.aborted) {
      try {
        yield* this.#capture();
      } catch (error) {
        if (signal.aborted) return;
        if (!isTemporary(error)) throw error;
        logger.warn('the database is not available, trying again', { error: (error as Error).message, afterMs: this.#retryMs });
        await sleep(this.#retryMs);
        this.#retryMs = Math.min(this.#retryMs * 2, LAST_RETRY_MS);
      }
    }
  }

  async *#capture(): AsyncGenerator<readonly SourceRecord[]> {
    const { options: given } = this.#context;
    const slot = this.#slot;
    const client = await connect(given);
    try {
      const tables = await findTables(client, this.#filter);
      if (tables.length === 0) throw new Error(`table.include.list=${given['table.include.list'].join(',')} matches no table`);
      const isNew = !(await this.#hasSlot(client));
      if (given['publication.autocreate.mode'] === 'filtered') await preparePublication(client, given['publication.name'], tables);
      if (this.#position === null) {
        const isSnapshot = given['snapshot.mode'] === 'initial';
        // A snapshot that was not finished starts again, with a new slot.
        if (!isNew && isSnapshot) await client.query('SELECT pg_drop_replication_slot($1)', [slot]);
        if (isNew || isSnapshot) yield* this.#start(client, tables, isSnapshot);
      } else if (isNew)
        throw new Error(
          `The replication slot ${slot} is gone, and changes may have been missed. Stop the connector and delete its offsets to begin with a new snapshot.`,
        );
      yield* this.#stream(client);
    } finally {
      await client.end().catch(() => {});
    }
  }

  /** @throws if the slot is of somebody else. Waiting for it would take it away, with its changes, at the next restart of its reader. */
  async #hasSlot(client: Client): Promise<boolean> {
    const slot = await findSlot(client, this.#slot);
    if (slot === null) return false;
    const advice = 'Each connector needs its own slot: choose another name, or remove the setting.';
    if (slot.database !== this.#context.options['database.dbname'])
      throw new Error(
        `slot.name=${this.#slot}: the slot belongs to ${slot.database === null ? 'a standby' : `the database ${slot.database}`}. ${advice}`,
      );
    if (slot.reader !== null && slot.reader !== this.#reader)
      throw new Error(`slot.name=${this.#slot}: the slot is in use by '${slot.reader}'. ${advice}`);
    return true;
  }

  /** Creates the slot, and reads all rows as they were at that moment. */
  async *#start(client: Client, tables: readonly Table[], isSnapshot: boolean): AsyncGenerator<readonly SourceRecord[]> {
    const { options: given, logger, platform } = this.#context;
    const replication = await connect(given, { replication: 'database', application_name: this.#reader });
    let start: Position;
    try {
      const { rows } = await replication.query<{ consistent_point: string; snapshot_name: string }>(
        `CREATE_REPLICATION_SLOT ${quoted(this.#slot)} LOGICAL pgoutput EXPORT_SNAPSHOT`,
      );
      start = { lsn: parseLsn(rows[0]!.consistent_point), event: 0 };
      if (!isSnapshot) return;
      await client.query('BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY');
      await client.query(`SET TRANSACTION SNAPSHOT ${literal(rows[0]!.snapshot_name)}`);
    } finally {
      await replication.end().catch(() => {});
    }
    logger.info('reading all rows', { tables: tables.length });
    const moment = { lsn: start.lsn, transactionId: null, committedMs: platform.clock.now() };
    /** Kept back, because the last record says that the snapshot is complete. */
    let held: Change[] = [];
    for (const table of tables)
      for await (const rows of this.#rowsOf(client, table)) {
        if (held.length > 0) yield this.#records(held, null);
        held = rows.captured.flatMap((row) => rows.table.changes('r', null, row, { ...moment, nowMs: platform.clock.now() }));
      }
    await client.query('COMMIT');
    this.#position = start;
    if (held.length > 0) yield [...this.#records(held.slice(0, -1), null), ...this.#records(held.slice(-1), start)];
    logger.info('all rows are read, continuing with changes');
  }

  async *#rowsOf(client: Client, name: Table): AsyncGenerator<{ readonly table: CapturedTable; readonly captured: readonly Row[] }> {
    const columns = await findColumns(client, name.oid);
    if (columns.length === 0) return;
    const table = this.#table(name, columns, await findKeyColumns(client, name.oid));
    const list = columns.map((column) => quoted(column.name)).join(', ');
    await client.query(`DECLARE millrace_rows NO SCROLL CURSOR FOR SELECT ${list} FROM ${quoted(name.schema, name.table)}`);
    for (;;) {
      const { rows } = await client.query<Row>(`FETCH ${ROWS_PER_BATCH} FROM millrace_rows`);
      if (rows.length === 0) break;
      yield { table, captured: rows };
    }
    await client.query('CLOSE millrace_rows');
  }

  async *#stream(client: Client): AsyncGenerator<readonly SourceRecord[]> {
    const { options: given, signal, platform } = this.#context;
    const stream = await ReplicationStream.start(given, {
      slot: this.#slot,
      reader: this.#reader,
      publication: given['publication.name'],
      platform,
      signal,
      flushed: () => this.#flushedLsn(),
    });
    const transactions = new Transactions((relation) => this.#tableOf(client, relation));
    try {
      while (!signal.aborted) {
        const records: SourceRecord[] = [];
        for (const received of await stream.next()) {
          const changes = await transactions.read(received, platform.clock.now());
          if (changes.length > 0 && transactions.isAfter(this.#position)) {
            const before = this.#position;
            this.#position = transactions.position;
            // The change of a key is several records. Only the last one says that it is done.
            records.push(...this.#records(changes.slice(0, -1), before), ...this.#records(changes.slice(-1), this.#position));
          }
          this.#remember(received, transactions.isOpen);
        }
        this.#retryMs = FIRST_RETRY_MS;
        if (records.length > 0) yield records;
      }
    } finally {
      await stream.stop();
    }
  }

  /** Notes the ends of transactions, so that the server can forget them once they are stored. */
  #remember({ message, lsn }: Received, isOpen: boolean): void {
    if (message === null && !isOpen) this.#nothingUpTo(lsn);
    if (message?.tag !== 'commit') return;
    const end = parseLsn(message.commitEndLsn ?? '0/0');
    const commit = parseLsn(message.commitLsn ?? '0/0');
    if (this.#position === null || this.#position.lsn < commit) this.#nothingUpTo(end);
    else if (this.#position.lsn === commit && this.#unstored.at(-1)?.lsn !== commit) {
      if (this.#unstored.length === MAX_UNSTORED) this.#unstored.pop();
      this.#unstored.push({ ...this.#position, end });
    }
  }

  /** The server has sent everything up to this place, and after the last captured transaction there was nothing to capture. */
  #nothingUpTo(lsn: bigint): void {
    const last = this.#unstored.at(-1);
    if (last === undefined) this.#flushed = lsn > this.#flushed ? lsn : this.#flushed;
    else if (lsn > last.end) last.end = lsn;
  }

  #flushedLsn(): bigint {
    const stored = positionOf(this.#context.offsetOf(this.#sourcePartition));
    for (let next = this.#unstored[0]; next !== undefined && isUpTo(next, stored); next = this.#unstored[0]) {
      this.#flushed = next.end;
      this.#unstored.shift();
    }
    return this.#flushed;
  }

  #records(changes: readonly Change[], position: Position | null): SourceRecord[] {
    const sourceOffset = position === null ? { snapshot: true } : { lsn: lsnText(position.lsn), event: position.event };
    return changes.map((change) => ({ ...change, sourcePartition: this.#sourcePartition, sourceOffset }));
  }

  async #tableOf(client: Client, relation: Pgoutput.MessageRelation): Promise<CapturedTable | null> {
    const { schema, name, columns, keyColumns, replicaIdentity, relationOid } = relation;
    if (!this.#filter({ schema, table: name })) return null;
    // With the identity FULL all columns are marked as keys.
    const hasKey = replicaIdentity === 'default' || replicaIdentity === 'index';
    return this.#table({ schema, table: name }, columns, hasKey ? keyColumns : await findKeyColumns(client, String(relationOid)));
  }

  #table(name: TableName, columns: readonly Column[], keyColumns: readonly string[]): CapturedTable {
    const { options: given } = this.#context;
    return new CapturedTable({
      server: given['topic.prefix'],
      database: given['database.dbname'],
      name,
      columns,
      keyColumns,
      decimals: given['decimal.handling.mode'] as DecimalMode,
    });
  }
}

/** Follows the messages of the replication protocol: tables, and transactions with their changes. */
class Transactions {
  readonly #tableOf: (relation: Pgoutput.MessageRelation) => Promise<CapturedTable | null>;
  readonly #tables = new Map<number, CapturedTable | null>();
  #lsn = 0n;
  #event = 0;
  #id = 0;
  #committedMs = 0;
  isOpen = false;

  constructor(tableOf: (relation: Pgoutput.MessageRelation) => Promise<CapturedTable | null>) {
    this.#tableOf = tableOf;
  }

  get position(): Position {
    return { lsn: this.#lsn, event: this.#event };
  }

  isAfter(position: Position | null): boolean {
    return position === null || !isUpTo(this.position, position);
  }

  async read({ message }: Received, nowMs: number): Promise<readonly Change[]> {
    switch (message?.tag) {
      case 'begin':
        this.#lsn = parseLsn(message.commitLsn ?? '0/0');
        this.#event = 0;
        this.#id = message.xid;
        this.#committedMs = Math.floor(Number(message.commitTime) / 1_000);
        this.isOpen = true;
        return [];
      case 'commit':
        this.isOpen = false;
        return [];
      case 'relation':
        this.#tables.set(message.relationOid, await this.#tableOf(message));
        return [];
      case 'insert':
      case 'update':
      case 'delete': {
        // Counted also for tables that are left out, so that other settings do not move the positions.
        this.#event++;
        const moment = { lsn: this.#lsn, transactionId: this.#id, committedMs: this.#committedMs, nowMs };
        const table = this.#tables.get(message.relation.relationOid);
        if (message.tag === 'insert') return table?.changes('c', null, message.new, moment) ?? [];
        if (message.tag === 'delete') return table?.changes('d', message.old ?? nullsFor(message), null, moment) ?? [];
        return table?.changes('u', message.old ?? (message.key === null ? null : nullsFor(message)), message.new, moment) ?? [];
      }
      default:
        return [];
    }
  }
}

/** The names of slots are shared by all databases of a server. The hash separates connectors whose names differ only in what a slot cannot have. */
function uniqueName(connector: string, database: string): string {
  const readable = connector.toLowerCase().replaceAll(/[^a-z0-9]/g, '_');
  const hash = createHash('sha256').update(JSON.stringify([connector, database]));
  return `millrace_${readable.slice(0, 45)}_${hash.digest('hex').slice(0, 8)}`;
}

/** The old row where the database logged only its key: the other columns are null. */
function nullsFor({ relation, key }: Pgoutput.MessageUpdate | Pgoutput.MessageDelete): Row {
  return Object.fromEntries(relation.columns.map(({ name }) => [name, (key?.[name] as string | undefined) ?? null]));
}

function isUpTo(position: Position, limit: Position | null): boolean {
  return limit !== null && (position.lsn < limit.lsn || (position.lsn === limit.lsn && position.event <= limit.event));
}

/** Null without an offset, and for a snapshot that was not finished. */
function positionOf(offset: SourcePosition | null): Position | null {
  const { lsn, event } = offset ?? {};
  return typeof lsn === 'string' && /^[0-9A-F]+\/[0-9A-F]+$/i.test(lsn) ? { lsn: parseLsn(lsn), event: Number(event ?? 0) } : null;
}
