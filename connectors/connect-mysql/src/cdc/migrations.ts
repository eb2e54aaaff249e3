/** Finds the DDL after which a topic no longer gives its table, because the log has no rows for what the statement did. */
import { type Cause, type Finding, fullName, report, type TableName, warnOfRename } from '@millrace/connect-sql/internal';
import type { Catalog, ColumnSource, TableChange } from '../ddl/catalog.js';
import type { Effect } from '../ddl/statements.js';
import { isSameCharset, isUnsigned, kindOf, labelsOf, typesByName, type Column, type Table } from '../ddl/table.js';
import { originalsOf } from './origins.js';
import type { Session } from './session.js';

type TableFinding = Omit<Finding, 'table' | 'hasKey'>;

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
    const fact = originalsOf(previous).length === 0 ? 'name reused' : 'shadow table swapped';
    if (isReused) report(session, { fact, table: fullName(name), causes: ['it has taken over a topic that may have other rows'] });
    if (type !== 'ALTER') continue;
    const hasKey = table === null || table.primaryKeyColumnNames.length > 0 || setup.filters.choosesKey(name);
    const findings: TableFinding[] = [
      unloggedDeletes(session, change, moves),
      { fact: 'rows moved', causes: moves },
      unloggedChanges(session, change),
    ];
    for (const finding of findings) report(session, { ...finding, table: fullName(name), hasKey });
  }
  if (receiver !== undefined && isFollowed(session, receiver))
    for (const fact of ['keys may be gone', 'rows moved'] as const)
      report(session, { fact, table: fullName(receiver), causes: ['it has got the rows of a partition'] });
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

function unloggedChanges({ setup, catalog }: Session, { name, previous = name, table, sources }: TableChange): TableFinding {
  const earlier = catalog.tableOf(name);
  const isRenamed = fullName(previous) !== fullName(name);
  const isSwap = originalsOf(previous).some((original) => fullName(original) === fullName(name));
  if (isRenamed && !isSwap) {
    const fact = setup.captures(previous) ? 'values changed' : 'excluded table renamed';
    return { fact, causes: [`the table was renamed from ${fullName(previous)}`], isCertain: true };
  }
  if (earlier === null || table === null) return { fact: 'values changed', causes: [UNKNOWN_CHANGE] };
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
  if (hasNewKey) causes.push(suspected(`its key has changed to (${key})`));
  return { fact: 'values changed', causes: causes.map(({ text }) => text), isCertain: causes.some(({ isCertain }) => isCertain) };
}

/** Says why the topic may have keys that the table lacks. Without a key, all columns identify a row. */
function unloggedDeletes(session: Session, { name, previous = name, table, sources = [] }: TableChange, moves: string[]): TableFinding {
  const { setup, catalog } = session;
  const earlier = catalog.tableOf(name);
  const isRenamed = fullName(previous) !== fullName(name);
  const inDoubt = (causes: string[]): TableFinding => ({ fact: 'keys may be gone', causes });
  if (earlier === null || table === null) return inDoubt(isRenamed ? [] : [UNKNOWN_CHANGE]);
  const keyOf = ({ columns, primaryKeyColumnNames }: Table): readonly string[] => {
    const names = columns.map((column) => column.name);
    return setup.filters.keyOf(name, names) ?? primaryKeyColumnNames;
  };
  const key = keyOf(table);
  if (key.join() !== keyOf(earlier).join())
    return { fact: key.length === 0 ? 'key dropped' : 'keys gone', causes: [`its key has changed to (${key.join(', ')})`] };
  if (isRenamed) return inDoubt([]);
  const doubts = [...moves];
  for (const [index, source] of sources.entries()) {
    const column = table.columns[index]!;
    const cause = key.length === 0 || key.includes(column.name) ? causeOf(catalog, name, column, source) : null;
    if (cause === null) continue;
    if (source.oldName !== column.name) return { fact: 'keys gone', causes: [cause.text] };
    const old = earlier.columns.find((one) => one.name === column.name)!;
    if (isExactNumber(old) && !isExactNumber(column)) return { fact: 'key retyped', causes: [cause.text] };
    if (source.isComputed || !keepsKeys(old, column)) doubts.push(cause.text);
  }
  return inDoubt(doubts);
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

function isExactNumber(column: Column): boolean {
  return [...widening[0], 'decimal'].includes(kindOf(column));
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
