/** Compares captured tables with their last known shapes, and has those read again whose values DDL has changed. */
import { fullName, refreshTable } from '@millrace/connect-sql/internal';
import { findKeys, select, type Table } from './catalog.js';
import type { Relation } from './pgoutput.js';
import type { Session } from './session.js';
import { misnamedColumn, successorOf, unloggedChanges, withFormerNames, type ColumnShape } from './table-shapes.js';

interface Stamp {
  readonly oid: number;
  readonly files: string;
  readonly version: string;
  /** Changes with any label of any enum. */
  readonly enums: string | null;
}

/** The arguments pair each table with those that hold its rows. */
const LEAVES = 'unnest($1::oid[], $2::oid[]) leaves(root, leaf)';

export async function trackMigrations(session: Session, tables: Iterable<Table> = session.selection.captured): Promise<void> {
  const { progress, selection, setup, stamps } = session;
  const { shapes } = progress;
  const tracked = [...tables].filter(({ oid }) => progress.tables.of(oid) === 'followed' || progress.tables.of(oid) === 'pending');
  const changed = (await findStamps(session, tracked)).filter(
    (stamp) => shapes.of(stamp.oid)?.name !== fullName(selection.tables.get(stamp.oid)!) || stamps.get(stamp.oid) !== JSON.stringify(stamp),
  );
  if (changed.length === 0) return;
  const columns = await findColumns(
    session,
    changed.map(({ oid }) => selection.tables.get(oid)!),
  );
  for (const stamp of changed) {
    const { oid, files, version } = stamp;
    // The table was dropped between the two queries.
    if (!columns.has(oid)) continue;
    const table = selection.tables.get(oid)!;
    const name = fullName(table);
    const found = { name, files, version, columns: columns.get(oid)!, former: [] };
    // A renamed table gets a snapshot for its new topic anyway.
    const earlier = shapes.of(oid)?.name === name ? shapes.of(oid)! : found;
    const today = successorOf(earlier, found);
    await refresh(
      session,
      table,
      unloggedChanges(earlier, today, (column) => setup.filters.columns.has(`${name}.${column}`)),
    );
    shapes.set(oid, today);
    stamps.set(oid, JSON.stringify(stamp));
  }
}

/** A column can get its name back before the catalog is read, so only the log shows that it had another one. */
export async function trackLoggedColumns(session: Session, relation: Relation, targetOid: number): Promise<void> {
  const { selection, progress } = session;
  const table = selection.tables.get(targetOid);
  if (table === undefined) return;
  await trackMigrations(session, [table]);
  const shape = progress.shapes.of(relation.oid);
  if (shape === undefined) return;
  const logged = relation.columns.map(({ name }) => name);
  const misnamed = misnamedColumn(shape, logged, selection.limitsOf(table).hasColumn);
  if (misnamed === null) return;
  await refresh(session, table, [`the column ${misnamed} was renamed or dropped`]);
  progress.shapes.set(relation.oid, withFormerNames(shape, logged));
}

/** A table that was published from its creation gets no snapshot, so all its DDL counts. Its first files have the numbers of their OIDs. */
export function noteCreation({ selection, progress }: Session, table: Table): void {
  const files = selection.leavesOf(table).reduce((sum, { oid }) => sum + oid, 0);
  progress.shapes.set(table.oid, { name: fullName(table), files: String(files), version: '', columns: [], former: [] });
}

/** Forgets the tables that have left the capture. */
export function forgetShapes({ selection, progress, setup, stamps }: Session): void {
  for (const oid of progress.shapes.oids) {
    const table = selection.tables.get(oid);
    if (table !== undefined && progress.tables.of(oid) !== 'ignored') continue;
    if (table === undefined) setup.warn(`${progress.shapes.of(oid)!.name} was dropped, and no record removes its rows from its topic.`);
    progress.shapes.delete(oid);
    stamps.delete(oid);
  }
  if (progress.shapes.stored === '')
    setup.warn(
      'The captured tables have too many columns for an offset, so a migration while the connector is stopped starts no snapshot. Split the tables among several connectors.',
    );
}

async function refresh({ client, setup, progress }: Session, table: Table, causes: readonly string[]): Promise<void> {
  const { last, queries } = progress.snapshot;
  const awaitsAllRows = progress.tables.of(table.oid) === 'pending' && last?.oid !== table.oid && queries?.[table.oid] === undefined;
  if (causes.length === 0 || awaitsAllRows) return;
  const { primary, identity } = await findKeys(client, table.oid);
  const hasKey = primary.length > 0 || identity.length > 0 || setup.filters.choosesKey(table);
  refreshTable(setup, progress.incremental, { table: fullName(table), causes, hasKey });
}

/** Every change of a row of the catalog gives it a new `xmin`. */
function findStamps(session: Session, tables: readonly Table[]): Promise<Stamp[]> {
  return select(
    session.client,
    `SELECT root::int8 AS oid, sum(relfilenode::int8)::text AS files, (SELECT sum(xmin::text::int8)::text FROM pg_enum) AS enums,
       (SELECT sum(xmin::text::int8)::text FROM pg_attribute WHERE attrelid = root AND attnum > 0) AS version
     FROM ${LEAVES} JOIN pg_class ON oid = leaf GROUP BY root`,
    leavesOf(session, tables),
  );
}

async function findColumns(session: Session, tables: readonly Table[]): Promise<Map<number, ColumnShape[]>> {
  const rows = await select<{ readonly oid: number; readonly columns: Partial<ColumnShape>[] }>(
    session.client,
    `WITH filled AS (SELECT DISTINCT root, attname AS name FROM ${LEAVES} JOIN pg_attribute ON attrelid = leaf AND atthasmissing)
     SELECT attrelid::int8 AS oid, json_agg(CASE WHEN attisdropped THEN '{}' ELSE json_strip_nulls(json_build_object(
       'name', attname, 'type', format_type(atttypid, atttypmod), 'isGenerated', nullif(attgenerated <> '', false),
       'isFilled', nullif(root IS NOT NULL, false),
       'labels', (SELECT array_agg(enumlabel ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid IN (t.oid, t.typelem, t.typbasetype))
     )) END ORDER BY attnum) AS columns
     FROM pg_attribute LEFT JOIN pg_type t ON t.oid = atttypid LEFT JOIN filled ON root = attrelid AND name = attname
     WHERE attrelid = ANY ($1) AND attnum > 0 GROUP BY attrelid`,
    leavesOf(session, tables),
  );
  return new Map(rows.map(({ oid, columns }) => [oid, columns.map((column) => ({ name: null, type: null, ...column }))]));
}

function leavesOf({ selection }: Session, tables: readonly Table[]): number[][] {
  const pairs = tables.flatMap((root) => selection.leavesOf(root).map((leaf) => ({ root, leaf })));
  return [pairs.map(({ root }) => root.oid), pairs.map(({ leaf }) => leaf.oid)];
}
