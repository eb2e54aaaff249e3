/** Shows tables to `ProtectedColumns`, as the catalog and the log describe them. */
import { ConfigError } from '@millrace/connect';
import { fullName, hides, type TableName } from '@millrace/connect-sql/internal';
import { endOfLog, select } from './catalog.js';
import { originalOf, type SightedColumn } from './protected-columns.js';
import type { Session } from './session.js';

type Target = TableName & { readonly oid: number };

/** Notes the hidden columns of new tables, or of all at the start, before anybody renames them. Call it before the tables get their states. */
export async function trackProtectedColumns(session: Session, isStart: boolean): Promise<void> {
  const { client, selection, progress } = session;
  const { protectedColumns } = progress;
  const added = [...selection.tables.keys()].filter((oid) => isStart || progress.tables.of(oid) === undefined);
  if (added.length > 0 && session.setup.hidesColumns) await noteAdded(session, added);
  const dropped = protectedColumns.oids.filter((oid) => !selection.tables.has(oid));
  if (dropped.length === 0) return;
  const end = await endOfLog(client);
  for (const oid of dropped) protectedColumns.onDropped(oid, end, progress.position.lsn);
}

/** Returns the full names under which rules match a column. */
export async function formerNamesOf(
  session: Session,
  table: Target,
  columns: readonly SightedColumn[],
): Promise<(column: string) => string[]> {
  const {
    selection,
    setup,
    progress: { protectedColumns },
  } = session;
  if (!setup.hidesColumns) return () => [];
  // The tables from which this one inherits may have been altered since they were last described.
  await noteTables(session, [
    ...protectedColumns.oids.filter((oid) => selection.tables.has(oid) && protectedColumns.isRenamed(selection.tables.get(oid)!)),
    ...protectedColumns.named(namesOf(session, table)).filter((oid) => oid !== table.oid),
    ...selection.ancestorsOf(table.oid).map(({ oid }) => oid),
  ]);
  const found = note(session, table, columns);
  return (column) => found.get(column) ?? [];
}

/**
 * If `message.key.columns` has replaced a primary key that is hidden, a rename must not bring that key back.
 * @param hidden the names under which rules match columns of the primary key @throws ConfigError
 */
export function inheritedKey(
  { setup: { filters } }: Session,
  table: TableName,
  columns: readonly string[],
  hidden: readonly string[],
): string[] | null {
  const origin = hidden
    .map((name) => name.split('.'))
    .map(([schema = '', ...rest]) => ({ schema, table: rest.slice(0, -1).join('.') }))
    .find((one) => filters.choosesKey(one));
  if (origin === undefined) return null;
  const key = filters.keyOf(origin, columns);
  if (key !== null) return key;
  throw new ConfigError(
    `message.key.columns matches no column of ${fullName(table)}, whose primary key is excluded or masked. Add the current name of the key column.`,
  );
}

/** Finds the columns of a change in today's catalog. Both are in the order of their numbers, which places those that were renamed since. */
export function sightedColumns(
  logged: readonly string[],
  today: readonly { readonly name: string; readonly number: number }[],
): SightedColumn[] {
  let [least, most] = [0, 0];
  return logged.map((name) => {
    const known = today.find((one) => one.name === name)?.number;
    [least, most] = [known ?? least + 1, known ?? today.find(({ number }) => number > most)?.number ?? Infinity];
    const renamed =
      known === undefined && least === most ? today.find((one) => one.number === least && !logged.includes(one.name)) : undefined;
    return { names: renamed === undefined ? [name] : [name, renamed.name], least, most };
  });
}

/**
 * A shadow table can replace its original and be renamed between two looks at the catalog, which leaves no trace of their relation. So if a
 * table has left its name, and has no successor by name or by rule, new tables that have all its hidden columns count as its copies.
 */
async function noteAdded(session: Session, added: readonly number[]): Promise<void> {
  const { selection, progress } = session;
  const { protectedColumns } = progress;
  const present = new Set([...selection.tables.values()].map(fullName));
  const gone = protectedColumns.oids
    .map((oid) => ({ oid, names: protectedColumns.namesOf(oid) }))
    .filter(({ names }) => !names.some((name) => present.has(name)));
  const noted = await noteTables(session, [...protectedColumns.oids, ...added]);
  if (gone.length === 0) return;
  const tables = noted.filter(([{ oid }]) => progress.tables.of(oid) === undefined);
  const hidden = tables.map(([table, columns]) => {
    const rules = note(session, table, columns);
    return columns.filter(({ names }) => rules.get(names[0]!)!.length > 0);
  });
  for (const { oid, names } of gone) {
    if (hidden.some((columns) => protectedColumns.isCoveredBy(oid, columns))) continue;
    const copies = tables.filter(([, columns]) => protectedColumns.isCoveredBy(oid, columns));
    for (const [table, columns] of copies) {
      const rules = [...note(session, table, columns, names).values()].flat();
      if (rules.length > 0)
        session.setup.warn(
          `${fullName(table)} may be a copy of the former ${names[0]}, so the exclusions and masks of ${rules.join(', ')} apply to it. If it is not, replace those rules.`,
        );
    }
  }
}

/** Returns the tables that still exist, with their columns. */
async function noteTables(session: Session, oids: readonly number[]): Promise<[Target, SightedColumn[]][]> {
  if (oids.length === 0) return [];
  const tables = await select<{ readonly oid: number; readonly columns: readonly [string, number][] }>(
    session.client,
    `SELECT attrelid::int8 AS oid, json_agg(json_build_array(attname, attnum)) AS columns FROM pg_attribute
     WHERE attrelid = ANY ($1) AND attnum > 0 AND NOT attisdropped GROUP BY 1 ORDER BY 1`,
    [oids.filter((oid) => session.selection.tables.has(oid))],
  );
  const noted = tables.map(({ oid, columns }): [Target, SightedColumn[]] => [
    session.selection.tables.get(oid)!,
    columns.map(([name, number]) => ({ names: [name], least: number, most: number })),
  ]);
  for (const [table, columns] of noted) note(session, table, columns);
  return noted;
}

function note(session: Session, table: Target, columns: readonly SightedColumn[], replaced: readonly string[] = []): Map<string, string[]> {
  const { selection, setup, progress } = session;
  const ancestors = [...selection.ancestorsOf(table.oid).map(fullName), ...replaced];
  const sighting = { oid: table.oid, names: namesOf(session, table), ancestors, columns };
  return progress.protectedColumns.note(
    sighting,
    (name) => hides(setup, [name]),
    (message) => setup.warn(message),
  );
}

/** A name such as `users_new` is only a hint, so it takes no column away from a table whose topic has it already. */
function namesOf({ selection, progress }: Session, table: Target): string[] {
  const isFirstStart = progress.isNew && progress.epoch === null;
  const isFollowed = !isFirstStart && (progress.tables.of(table.oid) ?? 'ignored') !== 'ignored';
  const today = selection.tables.get(table.oid) ?? table;
  const earlier = fullName(table) === fullName(today) ? [] : [table, originalOf(table, false) ?? table];
  return [...earlier, today, originalOf(today, isFollowed) ?? today].map(fullName);
}
