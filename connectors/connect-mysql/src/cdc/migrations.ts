/** Finds the DDL after which a topic no longer gives its table, because the log has no rows for what the statement did. */
import {
  type Cause,
  fullName,
  handleReusedName,
  refreshTable,
  reportOldKeys,
  type TableName,
  wantsTruncate,
  warnOfRename,
} from '@millrace/connect-sql/internal';
import type { Catalog, ColumnSource, TableChange } from '../ddl/catalog.js';
import type { Effect } from '../ddl/statements.js';
import { isSameCharset, isUnsigned, kindOf, labelsOf, typesByName, type Column, type Table } from '../ddl/table.js';
import { originalsOf } from './origins.js';
import type { Session } from './session.js';

const UNKNOWN_CHANGE = 'its definition has changed in an unknown way';
/** Each holds all values of those before it. */
const widening = [
  ['boolean', 'tinyint', 'smallint', 'mediumint', 'int', 'bigint'],
  ['VARCHAR', 'TEXT', 'MEDIUMTEXT', 'LONGTEXT'],
] as const;

/** Call it before the catalog has the change. */
export function trackMigration(session: Session, { database, tables, movesRows, receiver }: Effect & { readonly kind: 'schema' }): void {
  const { setup, catalog } = session;
  const dropped = database?.charset === null ? catalog.names.filter(({ schema }) => schema === catalog.folded(database.name)) : [];
  const moves = movesRows === true ? ['a statement has added or removed rows'] : [];
  for (const change of tables) {
    const { type, name, previous = name, table } = change;
    const isRenamed = fullName(previous) !== fullName(name);
    if (isRenamed && isFollowed(session, previous) && originalsOf(name).length === 0)
      warnOfRename(session, fullName(previous), fullName(name));
    if (type === 'DROP' && catalog.tableOf(name) !== null) dropped.push(name);
    if (type === 'DROP' || !isFollowed(session, name)) continue;
    // One statement can free a name and give it away, as a swap and CREATE OR REPLACE do.
    const isReused = catalog.isVacated(name) || ((isRenamed || type === 'CREATE') && catalog.tableOf(name) !== null);
    const lostKeys = type === 'ALTER' ? unloggedDeletes(session, change, moves) : [];
    // A shadow table nearly always has the rows of its original, so only the copy mode acts on it.
    const isInDoubt = setup.keepsCopiesEqual ? lostKeys.length === 0 : originalsOf(previous).length === 0;
    if (isReused && isInDoubt) handleReusedName(session, fullName(name));
    if (type !== 'ALTER') continue;
    const hasKey = table === null || table.primaryKeyColumnNames.length > 0 || setup.filters.choosesKey(name);
    const changes = unloggedChanges(session, change);
    const isCertain = changes.some((cause) => cause.isCertain);
    const causes = [...new Set([...changes.map(({ text }) => text), ...(setup.keepsCopiesEqual ? [...moves, ...lostKeys] : [])])];
    if (lostKeys.length > 0) reportOldKeys(session, fullName(name), causes);
    refreshTable(session, { table: fullName(name), causes, isCertain, hasKey, truncates: lostKeys.length > 0 });
  }
  if (receiver !== undefined && isFollowed(session, receiver)) {
    const causes = ['it has got the rows of a partition'];
    const truncates = wantsTruncate(session, fullName(receiver), causes);
    if (setup.keepsCopiesEqual) refreshTable(session, { table: fullName(receiver), causes, hasKey: true, truncates });
  }
  for (const name of dropped)
    if (isFollowed(session, name)) setup.warn(`${fullName(name)} was dropped, and no record removes its rows from its topic.`);
}

/**
 * The server reports a BOOLEAN as a number, so its schema would change with the first DDL that repeats its definition. Here a column is a
 * boolean only if it has been one already.
 */
export function withStableBooleans(catalog: Catalog, change: TableChange): TableChange {
  const { name, previous = name, table, sources } = change;
  if (table === null || sources === undefined) return change;
  const earlier = catalog.tableOf(previous)?.columns ?? [];
  const columns = table.columns.map((column, index) => {
    const old = earlier.find((one) => one.name === (sources[index]!.oldName ?? column.name));
    if (kindOf(column) !== 'boolean' || (old !== undefined && kindOf(old) === 'boolean')) return column;
    return { ...column, typeName: 'TINYINT', jdbcType: typesByName.get('TINYINT')!.jdbcType, length: 1 };
  });
  return { ...change, table: { ...table, columns } };
}

/** Nobody copies the shadow table of an online schema change. */
export function isFollowed({ setup }: Session, name: TableName): boolean {
  return setup.captures(name) && originalsOf(name).length === 0;
}

function unloggedChanges({ setup, catalog }: Session, { name, previous = name, table, sources }: TableChange): Cause[] {
  const earlier = catalog.tableOf(name);
  const isRenamed = fullName(previous) !== fullName(name);
  const isSwap = originalsOf(previous).some((original) => fullName(original) === fullName(name));
  // The rows of an excluded table are published only on request.
  if (isRenamed && !isSwap)
    return setup.captures(previous) || setup.keepsCopiesEqual ? [known(`the table was renamed from ${fullName(previous)}`)] : [];
  if (earlier === null || table === null) return [suspected(UNKNOWN_CHANGE)];
  const origins = isSwap ? sourcesByName(earlier, table) : (sources ?? []);
  const causes = origins.flatMap((source, index) => {
    const column = table.columns[index]!;
    if (!setup.filters.columns.has(`${fullName(name)}.${column.name}`)) return [];
    const cause = causeOf(catalog, name, column, source);
    // The values of a shadow table are only inferred from its definition.
    return cause === null ? [] : isSwap ? suspected(cause.text) : cause;
  });
  // A table often loses its key for one statement of a migration, and would need a blocking snapshot then.
  const key = table.primaryKeyColumnNames.join(', ');
  const hasNewKey = key !== '' && key !== earlier.primaryKeyColumnNames.join(', ') && !setup.filters.choosesKey(name);
  return hasNewKey ? [...causes, suspected(`its key has changed to (${key})`)] : causes;
}

/** Says why the topic needs a truncate event. Without a key, all columns identify a row. */
function unloggedDeletes(session: Session, { name, previous = name, table, sources = [] }: TableChange, moves: string[]): string[] {
  const { setup, catalog } = session;
  const earlier = catalog.tableOf(name);
  const isRenamed = fullName(previous) !== fullName(name);
  const ifWanted = (causes: string[]): string[] => (wantsTruncate(session, fullName(name), causes) ? causes : []);
  if (earlier === null || table === null) return isRenamed ? [] : ifWanted([UNKNOWN_CHANGE]);
  const keyOf = ({ columns, primaryKeyColumnNames }: Table): readonly string[] => {
    const names = columns.map((column) => column.name);
    return setup.filters.keyOf(name, names) ?? primaryKeyColumnNames;
  };
  const key = keyOf(table);
  if (key.join() !== keyOf(earlier).join()) return [`its key has changed to (${key.join(', ')})`];
  if (isRenamed) return [];
  const doubts = [...moves];
  for (const [index, source] of sources.entries()) {
    const column = table.columns[index]!;
    const cause = key.length === 0 || key.includes(column.name) ? causeOf(catalog, name, column, source) : null;
    if (cause === null) continue;
    if (source.oldName !== column.name) return [cause.text];
    const old = earlier.columns.find((one) => one.name === column.name)!;
    if (source.isComputed || !keepsKeys(old, column)) doubts.push(cause.text);
  }
  return ifWanted(doubts);
}

/** A shadow table does not say where its values are from, so any new column may have those of one that is gone. */
function sourcesByName(earlier: Table, table: Table): ColumnSource[] {
  const has = ({ columns }: Table, { name }: Column): boolean => columns.some((column) => column.name === name);
  const hasLost = earlier.columns.some((column) => !has(table, column));
  return table.columns.map((column) =>
    has(earlier, column)
      ? { oldName: column.name, isComputed: false }
      : { oldName: null, isComputed: hasLost || column.defaultValueExpression !== undefined },
  );
}

function causeOf(catalog: Catalog, table: TableName, column: Column, { oldName, isComputed }: ColumnSource): Cause | null {
  const { name } = column;
  if (oldName === null) {
    if (isComputed || !column.optional) return known(`the column ${name} was added with values`);
    return catalog.hasHadColumn(table, name) ? suspected(`the column ${name} was added in place of another one`) : null;
  }
  if (oldName !== name) return known(`the column ${oldName} was renamed to ${name}`);
  const old = catalog.tableOf(table)!.columns.find((one) => one.name === name)!;
  return isComputed || !keepsValues(old, column) ? suspected(`the column ${name} has a new definition`) : null;
}

function known(text: string): Cause {
  return { text, isCertain: true };
}

function suspected(text: string): Cause {
  return { text, isCertain: false };
}

/** Only a session without the strict SQL mode could change a value by giving it another sign or character set. */
function keepsKeys(old: Column, column: Column): boolean {
  const integers: readonly string[] = widening[0];
  if (integers.includes(kindOf(old))) return !old.optional && integers.indexOf(kindOf(column)) >= integers.indexOf(kindOf(old));
  return kindOf(old) === 'text' && keepsValues({ ...old, charsetName: column.charsetName }, column);
}

/** Whether each old value stays as it is, whatever the SQL mode. */
function keepsValues(old: Column, column: Column): boolean {
  if (old.optional && !column.optional) return false;
  if (isUnsigned(old) !== isUnsigned(column) || !isSameCharset(old.charsetName, column.charsetName)) return false;
  const kind = kindOf(column);
  const [integers, texts]: readonly (readonly string[])[] = widening;
  if (integers!.includes(kindOf(old))) return integers!.indexOf(kind) >= integers!.indexOf(kindOf(old));
  if (kind !== kindOf(old)) return false;
  if (kind === 'enum') return labelsOf(old).every((label) => labelsOf(column).includes(label));
  if (kind === 'set') return labelsOf(old).every((label, index) => labelsOf(column)[index] === label);
  if (kind === 'text' && old.typeName !== column.typeName)
    return texts!.includes(old.typeName) && texts!.indexOf(column.typeName) > texts!.indexOf(old.typeName);
  if (kind === 'bytes') return old.typeName === column.typeName && old.length === column.length;
  return (old.scale ?? 0) === (column.scale ?? 0) && (old.length ?? 0) <= (column.length ?? 0);
}
