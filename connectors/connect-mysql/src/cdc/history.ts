/**
 * The definitions of tables over time, in Debezium's format. A record has the definitions that result from a statement, so it does no harm
 * if a restart writes it again. A snapshot writes all definitions as a baseline, which replaces everything before it once it is complete.
 */
import type { SourcePosition } from '@millrace/connect';
import type { TableName } from '@millrace/connect-sql/internal';
import { GtidSet } from '../binlog/gtids.js';
import { Catalog, type DatabaseChange, type OriginChange, type SchemaChange, type TableChange } from '../ddl/catalog.js';
import { effectOf } from '../ddl/statements.js';
import { RECOVER, type Table } from '../ddl/table.js';
import { comparePlaces, placeOf, type Place } from './progress.js';
import type { Session } from './session.js';

/** A statement and its result. */
export interface Entry extends SchemaChange {
  readonly databaseName: string;
  readonly ddl: string;
}

interface StoredChange {
  readonly type: TableChange['type'];
  readonly id: string;
  readonly previousId?: string | undefined;
  readonly table?: Table | undefined;
}

interface HistoryRecord {
  readonly source: { readonly server: string };
  readonly position: SourcePosition;
  readonly ts_ms: number;
  readonly databaseName?: string;
  readonly ddl?: string;
  readonly tableChanges?: readonly StoredChange[];
  /** Debezium has none of the next four. */
  readonly origins?: SchemaChange['origins'];
  readonly database?: DatabaseChange | undefined;
  readonly isExact?: boolean;
  readonly baseline?: readonly [index: number, count: number] | undefined;
}

/** Stands for the statement of an entry that has none. Debezium parses it when it takes over. */
export const NO_DDL = 'DO 0';

export async function writeHistory(
  session: Session,
  entries: readonly Entry[],
  position: SourcePosition,
  isBaseline: boolean,
): Promise<void> {
  const records = entries.map(({ databaseName, ddl, tables, database, origins }, index): HistoryRecord => ({
    source: { server: session.setup.options['topic.prefix'] },
    position: isBaseline ? { ...position, snapshot: true } : position,
    ts_ms: Math.floor(session.context.platform.clock.now()),
    databaseName,
    ddl,
    tableChanges: tables.map(({ type, name, previous, table }) => ({
      type: table === null && previous === undefined ? 'DROP' : type,
      id: idOf(name),
      previousId: previous && idOf(previous),
      table: table === null ? undefined : { ...table, columns: table.columns.map((column, at) => ({ ...column, position: at + 1 })) },
    })),
    database,
    origins: origins?.length ? origins : undefined,
    isExact: true,
    baseline: isBaseline ? [index, entries.length] : undefined,
  }));
  await session.history.append(records.map((record) => JSON.stringify(record)));
}

/** The definitions at the place of the progress. Null if the history has none. */
export async function readHistory({ history, server, progress, setup }: Session): Promise<Catalog | null> {
  let catalog = null as Catalog | null;
  let baseline: { readonly catalog: Catalog; next: number } | null = null;
  let hasBaseline = false;
  const hasStart = await history.read((text) => {
    const record = parseRecord(text, history.name);
    if (record.source.server !== setup.options['topic.prefix'] || !isIncluded(record, progress.place)) return;
    const [index, count] = record.baseline ?? [];
    if (index === 0) baseline = { catalog: new Catalog(server.foldsNames), next: 0 };
    if (index !== undefined && baseline?.next !== index) return;
    const target = index === undefined ? (catalog ??= new Catalog(server.foldsNames)) : baseline!.catalog;
    const statement = {
      sql: record.ddl ?? '',
      database: record.databaseName ?? '',
      sqlMode: 0,
      serverCharset: server.charset,
      isMariadb: server.isMariadb,
    };
    const changes = record.tableChanges ?? [];
    const effect = record.isExact === true || changes.length > 0 ? null : effectOf(statement, target);
    target.apply(
      effect?.kind === 'schema'
        ? effect
        : { tables: changes.map(changeOf), origins: record.origins, ...(record.database && { database: record.database }) },
    );
    if (index !== undefined && ++baseline!.next === count) [catalog, hasBaseline] = [target, true];
  });
  return hasStart || hasBaseline ? catalog : null;
}

/** The latest origin of each table, whatever its place in the log. */
export async function readOrigins({ history, setup }: Session): Promise<OriginChange[]> {
  const latest = new Map<string, OriginChange>();
  await history.read((text) => {
    const record = text.includes('"origins"') ? parseRecord(text, history.name) : null;
    if (record?.source.server !== setup.options['topic.prefix']) return;
    for (const change of record.origins ?? [])
      if (change.origin === null) latest.delete(idOf(change.name));
      else latest.set(idOf(change.name), change);
  });
  return [...latest.values()];
}

export function idOf({ schema, table }: TableName): string {
  return [schema, table].map((name) => `"${name.replaceAll('"', '""')}"`).join('.');
}

function nameOf(id: string): TableName {
  const [schema = '', table = ''] = Array.from(id.matchAll(/"((?:[^"]|"")*)"/g), ([, name]) => name!.replaceAll('""', '"'));
  return { schema, table };
}

function parseRecord(text: string, topic: string): HistoryRecord {
  try {
    const record = JSON.parse(text) as HistoryRecord;
    if (typeof record.source.server === 'string' && typeof record.position === 'object') return record;
  } catch {
    // The advice is the same for every kind of damage.
  }
  throw new Error(`the topic ${topic} has a record that is not part of a history. ${RECOVER}`);
}

function changeOf({ type, id, previousId, table }: StoredChange): TableChange {
  const columns = table?.columns.map((column) => ({
    ...column,
    charsetName: column.charsetName?.toLowerCase().replaceAll(/\W/g, '') ?? null,
  }));
  return {
    type,
    name: nameOf(id),
    previous: previousId ? nameOf(previousId) : undefined,
    table: type === 'DROP' || !table ? null : { ...table, columns: columns! },
  };
}

/** Debezium notes the GTIDs from before a statement, and inside a transaction also the position from before it. */
function isIncluded({ position, isExact }: HistoryRecord, place: Place): boolean {
  const recorded = placeOf(position);
  const isAfter = isExact === true || Boolean(position['snapshot']);
  const isSameServer = recorded.server !== null && recorded.server === place.server;
  if (!isSameServer && recorded.gtids !== null && place.gtids !== null) {
    const [own, read] = [new GtidSet(recorded.gtids), new GtidSet(place.gtids)];
    return read.contains(own) && (isAfter || !own.contains(read));
  }
  if (!isSameServer && recorded.server !== null && place.server !== null) return false;
  if (recorded.server === null && recorded.gtids === null && place.gtids !== null) return true;
  return comparePlaces(recorded, place) < (isAfter || !position['event'] ? 1 : 0);
}
