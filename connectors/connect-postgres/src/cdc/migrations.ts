/** Compares captured tables with their last known shapes, and has those read again whose values DDL has changed. */
import { fullName, guardTruncate, report, storeNote, type Finding } from '@millrace/connect-sql/internal';
import { endOfLog, findKeys, select, type Table } from './catalog.js';
import { generatedRemedy, readsGenerated } from './generated-columns.js';
import type { Relation } from './pgoutput.js';
import { awaitsAllRows, forgetShapes } from './reused-names.js';
import { checkReadable } from './row-security.js';
import { Selection } from './selection.js';
import type { Session } from './session.js';
import {
  addedGenerated,
  hasRetypedKey,
  hasWiderKey,
  keyNamesOf,
  misnamedColumn,
  successorOf,
  unloggedChanges,
  unloggedKeyChanges,
  unreadGenerated,
  withFormerNames,
  type ColumnShape,
  type FormerKey,
  type Shape,
} from './table-shapes.js';

interface Stamp {
  readonly oid: number;
  readonly files: string;
  readonly version: string;
  /** Changes with any label of any enum. */
  readonly enums: string | null;
  /** The index that gives records their key, and the transaction that has created it. */
  readonly index: { readonly columns: readonly number[]; readonly xid: number } | null;
  /** The files of its partitions. Null if it has none. */
  readonly partitions: readonly number[] | null;
  /** By the OID of a partition: the transactions that have attached it and the tables above it. */
  readonly links: Readonly<Record<number, number>> | null;
}

interface Columns {
  readonly columns: readonly ColumnShape[];
  /** The transaction that has last changed each. */
  readonly versions: readonly string[];
}

type TableFinding = Omit<Finding, 'table' | 'hasKey'>;

/** The arguments pair each table with those that hold its rows. */
const LEAVES = 'unnest($1::oid[], $2::oid[]) leaves(root, leaf)';
const MAX_FORMER_KEYS = 10;
const LOST_PARTITION = 'a partition was dropped, detached, truncated or rewritten';

export async function trackMigrations(session: Session, tables: Iterable<Table> = session.selection.captured): Promise<void> {
  const { progress, selection, setup, stamps } = session;
  const { shapes } = progress;
  const tracked = [...tables].filter(({ oid }) => progress.tables.of(oid) === 'followed' || progress.tables.of(oid) === 'pending');
  for (const table of tracked) {
    const place = shapes.of(table.oid)?.rewrittenAt;
    if (place !== undefined && progress.position.lsn >= BigInt(place)) await handleLostPartition(session, table);
  }
  const changed = (await findStamps(session, tracked)).filter(
    (stamp) => shapes.of(stamp.oid)?.name !== fullName(selection.tables.get(stamp.oid)!) || stamps.get(stamp.oid) !== JSON.stringify(stamp),
  );
  if (changed.length === 0) return;
  // A change can show a new name before the next look at all tables, and the new shape would hide the old one.
  forgetShapes(session);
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
    const last = shapes.of(oid);
    const { columns: defined, versions } = columns.get(oid)!;
    const key = stamp.index?.columns ?? [];
    const identifiers = identifiersOf(session, table, defined, key);
    const leaves = selection.leavesOf(table).map((leaf) => leaf.oid);
    const found: Shape = {
      name,
      files,
      version,
      columns: defined,
      former: [],
      key,
      keyVersion: [...new Set(versions.filter((_version, index) => identifiers.includes(defined[index]!.name!)))].join(),
      hadIdentity: last?.hadIdentity === true || selection.hasIdentity(table),
      ...(table.isPartitioned && { partitions: stamp.partitions ?? [], leaves, links: leaves.map((leaf) => stamp.links?.[leaf] ?? 0) }),
      ...(last?.rewrittenAt !== undefined && { rewrittenAt: last.rewrittenAt }),
      ...(setup.readsUnlogged && !hasGeneratedKey(session, table, defined, key) && { readsGenerated: true }),
    };
    // A renamed table gets a snapshot for its new topic anyway.
    const earlier = last?.name === name ? last : found;
    const today = successorOf(earlier, found);
    const isCaptured = (column: string): boolean => setup.filters.columns.has(`${name}.${column}`);
    const omitted = omitsGenerated(session) ? addedGenerated(earlier, today).filter(isCaptured) : [];
    for (const column of omitted) reportOmittedColumn(session, `${name}.${column}`);
    const changes = unloggedChanges(earlier, today, (column) => isCaptured(column) && !omitted.includes(column));
    const causes = [...changes.map(({ text }) => text), ...unreadGenerated(earlier, today, isCaptured)];
    // A table often loses its key for one statement of a migration, and would need a blocking snapshot then.
    const hasNewKey = key.length > 0 && (earlier.key ?? key).join() !== key.join() && !setup.filters.choosesKey(table);
    if (hasNewKey) causes.push(`its key has changed to (${keyNamesOf(today, key).join(', ')})`);
    const isAttached = wasReattached(earlier, found) || (await hasAttachedRows(session, earlier, found));
    const awaitsLog = last !== undefined && mayBeTruncated(session, last, found);
    if (last !== undefined && !awaitsLog) await reportTable(session, table, unloggedDeletes(session, table, last, found));
    if (isAttached) await reportTable(session, table, { fact: 'partition attached', causes: ['a partition was attached'] });
    const isCertain = changes.some((change) => change.isCertain);
    await reportTable(session, table, { fact: 'values changed', causes: [...new Set(causes)], isCertain });
    const rewrite = awaitsLog && { rewrittenAt: String(await endOfLog(session.client)) };
    shapes.set(oid, { ...today, ...rewrite, formerKeys: await formerKeysOf(session, last, stamp) });
    stamps.set(oid, JSON.stringify(stamp));
    warnOfOmittedColumns(session, table, defined);
  }
}

/** Whether no snapshot can make a copy of a generated column right for good. Only Debezium's class has them in its snapshots. */
function omitsGenerated({ setup, server }: Session): boolean {
  return !setup.readsUnlogged && (!setup.isDebezium || server.version < 180_000);
}

/** This note has a subject of its own, because a snapshot must not remove it. */
function reportOmittedColumn(session: Session, column: string): void {
  const problem = `The generated column ${column} was added, and records lack its values`;
  const advice = `A snapshot alone does not repair that. ${generatedRemedy(session)} Then dismiss this note.`;
  storeNote(session, 'values missing', { subject: `generated column ${column}`, problem, advice });
}

/** A row cannot be found by a value that the log lacks. */
function hasGeneratedKey(session: Session, table: Table, columns: readonly ColumnShape[], key: readonly number[]): boolean {
  const chosen = session.setup.filters.choosesKey(table) ? identifiersOf(session, table, columns, key) : [];
  return columns.some(({ name, isGenerated }, index) => isGenerated === true && (key.includes(index + 1) || chosen.includes(name!)));
}

/** Debezium's class has generated columns in its snapshots, and warns when a change lacks them. */
function warnOfOmittedColumns(session: Session, table: Table, columns: readonly ColumnShape[]): void {
  const { setup } = session;
  if (setup.isDebezium || readsGenerated(session, table.oid)) return;
  for (const { name, isGenerated } of columns) {
    const column = `${fullName(table)}.${name}`;
    if (isGenerated !== true || !setup.filters.columns.has(column)) continue;
    setup.warn(
      `Snapshots lack the generated column ${column}, and so do changes before PostgreSQL 18, so a copy of it is missing or out of date. ${generatedRemedy(session)}`,
    );
  }
}

/** Says why the topic may have keys that the table lacks. */
function unloggedDeletes(session: Session, table: Table, earlier: Shape, found: Shape): TableFinding {
  const key = found.key!;
  if ((earlier.key ?? key).join() !== key.join() && !session.setup.filters.choosesKey(table))
    return {
      fact: key.length === 0 ? 'key dropped' : 'keys gone',
      causes: [`its key has changed to (${keyNamesOf(found, key).join(', ')})`],
    };
  const identifiers = identifiersOf(session, table, found.columns, key);
  const causes = unloggedKeyChanges(earlier, successorOf(earlier, found), identifiers);
  const hasOtherColumns = found.columns.some(({ name }, index) => identifiers.includes(name!) && name !== earlier.columns[index]?.name);
  if (causes.length > 0 && earlier.key !== undefined && hasOtherColumns) return { fact: 'keys gone', causes };
  if (causes.length > 0 && hasRetypedKey(earlier, found, identifiers)) return { fact: 'key retyped', causes };
  const files = new Set(found.partitions);
  const lostFiles = earlier.partitions?.filter((file) => !files.has(file)) ?? [];
  // ALTER TABLE gives all partitions new files, and keeps their rows.
  const isAltered = earlier.version !== found.version && lostFiles.length === earlier.leaves?.length;
  const keepsPartitions = isAltered && earlier.leaves!.every((oid) => found.leaves?.includes(oid));
  const hasLostLeaf = earlier.leaves?.some((oid) => found.leaves?.includes(oid) === false) === true;
  if ((lostFiles.length > 0 && !keepsPartitions) || hasLostLeaf || wasReattached(earlier, found)) causes.push(LOST_PARTITION);
  // Such a rewrite nearly always keeps the keys, but neither the catalog nor the log has the expression of USING.
  const mayHideDeletes = earlier.files !== found.files && (lostFiles.length > 0 || hasWiderKey(earlier, found, identifiers));
  if (causes.length === 0 && mayHideDeletes) causes.push('ALTER TABLE has rewritten its rows');
  return { fact: 'keys may be gone', causes };
}

/** The log has none of the changes that a partition got while it was detached. */
function wasReattached(earlier: Shape, { leaves = [], links = [] }: Shape): boolean {
  const before = new Map(earlier.links?.map((link, index) => [earlier.leaves![index], link]));
  return leaves.some((oid, index) => links[index] !== 0 && (before.get(oid) ?? links[index]) !== links[index]);
}

/** In the catalog, TRUNCATE of a partitioned table looks like VACUUM FULL. Only the first needs no decision of the user. */
function mayBeTruncated({ setup }: Session, earlier: Shape, found: Shape): boolean {
  if (!setup.truncatesTopics || setup.options['truncate.rewritten.tables'] !== null || !earlier.partitions?.length) return false;
  const files = new Set(found.partitions);
  const isSame = earlier.version === found.version && earlier.key?.join() === found.key?.join();
  return isSame && earlier.partitions.every((file) => !files.has(file));
}

async function handleLostPartition(session: Session, table: Table, isTruncated: boolean = false): Promise<void> {
  const { shapes } = session.progress;
  await reportTable(session, table, { fact: isTruncated ? 'keys gone' : 'keys may be gone', causes: [LOST_PARTITION] });
  const { rewrittenAt: _place, ...shape } = shapes.of(table.oid)!;
  shapes.set(table.oid, shape);
}

/** Call it for a logged TRUNCATE. A snapshot follows, because partitions may have lost further rows before the catalog was read. */
export async function trackTruncation(session: Session, oid: number): Promise<void> {
  const table = session.selection.tables.get(oid);
  if (table?.isPartitioned !== true) return;
  await trackMigrations(session, [table]);
  if (session.progress.shapes.of(oid)?.rewrittenAt !== undefined) await handleLostPartition(session, table, true);
}

/** A partition can come and go before the catalog is read. Only its logged changes then show that the topic has its rows. */
export async function trackLoggedPartition(session: Session, oid: number, partition: number): Promise<void> {
  const isKnown = (): boolean => session.progress.shapes.of(oid)?.leaves?.includes(partition) ?? true;
  if (isKnown()) return;
  session.selection = await Selection.read(session.client, session.setup);
  const table = session.selection.tables.get(oid);
  if (table === undefined) return;
  await trackMigrations(session, [table]);
  if (!isKnown()) await handleLostPartition(session, table);
}

/** ATTACH PARTITION updates each column in the catalog. So only a table that was created as a partition has one from its first command. */
async function hasAttachedRows({ client }: Session, earlier: Shape, { leaves }: Shape): Promise<boolean> {
  if (earlier.partitions === undefined || leaves === undefined) return false;
  const query = `SELECT 1 FROM pg_class c WHERE CASE WHEN oid = ANY ($1) AND relfilenode <> ALL ($2) THEN pg_relation_size(oid) > 0 END
    AND NOT EXISTS (SELECT FROM pg_attribute a JOIN pg_attribute born USING (attrelid)
      WHERE attrelid = c.oid AND a.attnum > 0 AND born.attname = 'ctid' AND a.xmin = born.xmin AND a.cmin = born.cmin)`;
  return (await client.query(query, [leaves, earlier.partitions])).rows.length > 0;
}

/** The columns that identify a row in a copy. Without a key, these are all. */
function identifiersOf({ setup }: Session, table: Table, columns: readonly ColumnShape[], key: readonly number[]): string[] {
  const names = columns.flatMap(({ name, type }) => (type === null ? [] : name!));
  return setup.filters.keyOf(table, names) ?? (key.length === 0 ? names : keyNamesOf({ columns }, key));
}

/**
 * The key that a table had in a transaction, if that is older than the key of today. With `REPLICA IDENTITY FULL` the log does not show it,
 * and the columns of the later key may still be missing or null.
 */
export function formerKeyOf({ progress }: Session, oid: number, xid: number): FormerKey | null {
  const isLater = (key: FormerKey): boolean => progress.position.lsn < BigInt(key.lsn) && ((key.xid - xid) | 0) >= 0;
  return progress.shapes.of(oid)?.formerKeys?.find(isLater) ?? null;
}

/**
 * Offsets of Debezium and of release 0.4 have no shapes. The slot knows which rows of the catalog are newer than its place, so the columns
 * that were changed since then stand in for the comparison. Their topics also lack generated columns.
 */
export async function trackUnseenMigrations(session: Session): Promise<void> {
  const { client, progress, selection, setup } = session;
  const tables = [...selection.captured].filter(
    ({ oid }) => progress.tables.of(oid) === 'followed' && progress.shapes.of(oid) === undefined,
  );
  // This also finds harmless DDL, which must not show a table as out of date.
  if (tables.length === 0 || (!setup.truncatesTopics && setup.options['snapshot.altered.tables'] === null)) return;
  // The system columns have the transaction that created the table.
  const changed = await select<{ readonly oid: number; readonly names: string[] }>(
    client,
    `SELECT a.attrelid::int8 AS oid, array_agg(a.attname ORDER BY a.attnum) AS names
     FROM pg_attribute a JOIN pg_attribute born ON born.attrelid = a.attrelid AND born.attname = 'ctid', pg_replication_slots
     WHERE a.attrelid = ANY ($1) AND a.attnum > 0 AND NOT a.attisdropped AND slot_name = $2
       AND ((NOT a.xmin = born.xmin AND age(a.xmin) BETWEEN 0 AND age(catalog_xmin)) OR ($3 AND a.attgenerated <> '')) GROUP BY a.attrelid`,
    [tables.map(({ oid }) => oid), setup.slot, setup.readsUnlogged],
  );
  for (const { oid, names } of changed) {
    const table = selection.tables.get(oid)!;
    const captured = names.filter((name) => setup.filters.columns.has(`${fullName(table)}.${name}`));
    const causes = captured.map((name) => `the column ${name} was added or changed`);
    const { primary } = await findKeys(client, oid);
    const touchesKey = primary.length === 0 || setup.filters.choosesKey(table) || primary.some((name) => names.includes(name));
    if (setup.truncatesTopics && touchesKey) await reportTable(session, table, { fact: 'keys may be gone', causes });
    await reportTable(session, table, { fact: 'values changed', causes });
  }
}

/** A column can get its name back, and a table its key, before the catalog is read. Only the log then shows that they had another one. */
export async function trackLoggedColumns(session: Session, relation: Relation, targetOid: number): Promise<void> {
  const { selection, progress } = session;
  const table = selection.tables.get(targetOid);
  if (table === undefined) return;
  await trackMigrations(session, [table]);
  const shape = progress.shapes.of(relation.oid);
  if (shape === undefined) return;
  const logged = relation.columns.map(({ name }) => name);
  const misnamed = misnamedColumn(shape, logged, selection.limitsOf(table).hasColumn);
  if (misnamed === null) {
    const key = relation.identity === 'd' ? relation.columns.filter(({ isIdentity }) => isIdentity).map(({ name }) => name) : [];
    const known = [shape.key ?? [], ...(shape.formerKeys ?? []).map(({ columns }) => columns)];
    const isKnown = known.some((one) => keyNamesOf(shape, one).toSorted().join() === key.toSorted().join());
    if (key.length > 0 && !isKnown && !session.setup.filters.choosesKey(table))
      await reportLogged(session, table, `its key was (${key.join(', ')})`, true);
    return;
  }
  const isKeyMisnamed = identifiersOf(session, table, shape.columns, shape.key ?? []).some((name) => !logged.includes(name));
  await reportLogged(session, table, `the column ${misnamed} was renamed or dropped`, isKeyMisnamed);
  progress.shapes.set(relation.oid, withFormerNames(shape, logged));
}

/** A table that was published from its creation gets no snapshot, so all its DDL counts. Its first files have the numbers of their OIDs. */
export function noteCreation({ selection, progress }: Session, table: Table): void {
  const files = selection.leavesOf(table).reduce((sum, { oid }) => sum + oid, 0);
  progress.shapes.set(table.oid, { name: fullName(table), files: String(files), version: '', columns: [], former: [] });
}

async function formerKeysOf({ client, progress }: Session, earlier: Shape | undefined, { index }: Stamp): Promise<FormerKey[]> {
  const keys = (earlier?.formerKeys ?? []).filter(({ lsn }) => progress.position.lsn < BigInt(lsn));
  if (index !== null && earlier?.key !== undefined && earlier.key.join() !== index.columns.join())
    keys.push({ columns: earlier.key, xid: index.xid, lsn: String(await endOfLog(client)) });
  return keys.slice(-MAX_FORMER_KEYS);
}

async function reportLogged(session: Session, table: Table, cause: string, touchesKey: boolean): Promise<void> {
  if (touchesKey) await reportTable(session, table, { fact: 'keys gone', causes: [cause] });
  await reportTable(session, table, { fact: 'values changed', causes: [cause] });
}

async function reportTable(session: Session, table: Table, finding: TableFinding): Promise<void> {
  const { client, setup } = session;
  if (finding.causes.length === 0 || (finding.fact === 'values changed' && awaitsAllRows(session, table))) return;
  const { primary, identity } = await findKeys(client, table.oid);
  const hasKey = primary.length > 0 || identity.length > 0 || setup.filters.choosesKey(table);
  report(session, { ...finding, table: fullName(table), hasKey });
  await guardTruncate(session, fullName(table), () => checkReadable(session, table));
}

/** Every change of a row of the catalog gives it a new `xmin`. */
function findStamps(session: Session, tables: readonly Table[]): Promise<Stamp[]> {
  return select(
    session.client,
    `SELECT root::int8 AS oid, sum(relfilenode::int8)::text AS files, (SELECT sum(xmin::text::int8)::text FROM pg_enum) AS enums,
       (SELECT sum(xmin::text::int8)::text FROM pg_attribute WHERE attrelid = root AND attnum > 0) AS version,
       (SELECT json_build_object('columns', indkey[0:indnkeyatts - 1], 'xid', xmin::text::int8) FROM pg_index
        WHERE indrelid = root AND (indisprimary OR indisreplident OR ($3 AND indisunique AND indisvalid AND indexprs IS NULL))
        ORDER BY indisprimary DESC, indisreplident DESC, indexrelid::regclass::text COLLATE "C" LIMIT 1) AS index,
       array_agg(relfilenode::int8 ORDER BY oid) FILTER (WHERE leaf <> root) AS partitions,
       json_object_agg(leaf, (SELECT sum(h.xmin::text::int8) FROM pg_partition_ancestors(leaf) JOIN pg_inherits h ON inhrelid = relid
         WHERE inhrelid <> root) ORDER BY oid) FILTER (WHERE leaf <> root) AS links
     FROM ${LEAVES} JOIN pg_class ON oid = leaf GROUP BY root`,
    [...leavesOf(session, tables), session.setup.isDebezium],
  );
}

async function findColumns(session: Session, tables: readonly Table[]): Promise<Map<number, Columns>> {
  const rows = await select<{ readonly oid: number; readonly columns: Partial<ColumnShape>[]; readonly versions: string[] }>(
    session.client,
    `WITH filled AS (SELECT DISTINCT root, attname AS name FROM ${LEAVES} JOIN pg_attribute ON attrelid = leaf AND atthasmissing)
     SELECT attrelid::int8 AS oid, json_agg(CASE WHEN attisdropped THEN '{}' ELSE json_strip_nulls(json_build_object(
       'name', attname, 'type', format_type(atttypid, atttypmod), 'isGenerated', nullif(attgenerated <> '', false),
       'expression', (SELECT oid::int8 FROM pg_attrdef WHERE attgenerated = 'v' AND adrelid = attrelid AND adnum = attnum),
       'isFilled', nullif(root IS NOT NULL, false),
       'labels', (SELECT array_agg(enumlabel ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid IN (t.oid, t.typelem, t.typbasetype))
     )) END ORDER BY attnum) AS columns, array_agg(pg_attribute.xmin::text ORDER BY attnum) AS versions
     FROM pg_attribute LEFT JOIN pg_type t ON t.oid = atttypid LEFT JOIN filled ON root = attrelid AND name = attname
     WHERE attrelid = ANY ($1) AND attnum > 0 GROUP BY attrelid`,
    leavesOf(session, tables),
  );
  const complete = (column: Partial<ColumnShape>): ColumnShape => ({ name: null, type: null, ...column });
  return new Map(rows.map(({ oid, columns, versions }) => [oid, { columns: columns.map(complete), versions }]));
}

function leavesOf({ selection }: Session, tables: readonly Table[]): number[][] {
  // A partitioned table that has lost its last partition must be found too.
  const leavesOrSelf = (root: Table): readonly Table[] => (selection.leavesOf(root).length > 0 ? selection.leavesOf(root) : [root]);
  const pairs = tables.flatMap((root) => leavesOrSelf(root).map((leaf) => ({ root, leaf })));
  return [pairs.map(({ root }) => root.oid), pairs.map(({ leaf }) => leaf.oid)];
}
