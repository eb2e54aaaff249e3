/** Exclusions and masks follow a column through renames, copies with LIKE, and the shadow tables of tools for online schema changes. */
import { fullName, type TableName } from '@millrace/connect-sql/internal';
import type { Catalog, Origin, OriginChange, TableChange } from '../ddl/catalog.js';
import { isSameName, type Table } from '../ddl/table.js';

/** Gets the full name of a column. */
type Hides = (column: string) => boolean;

const MAX_FORMER_TABLES = 32;
const MAX_NAME_LENGTH = 64;
/** The names that pt-online-schema-change, gh-ost, Spirit, LHM and Facebook's OnlineSchemaChange give. */
const shadowNames = [
  /^_(.+)_(?:new|old|gho|del)$/s,
  /^_(.+)_(?:\d{14}_del|old_[\d_]+)$/s,
  /^(?:lhmn_|lhma_(?:\d+_){7}|__osc_(?:new|old|chg)_)(.+)$/s,
];

/** The tables whose shadow this one may be. */
export function originalsOf({ schema, table }: TableName): TableName[] {
  const names = shadowNames.flatMap((pattern) => pattern.exec(table)?.[1] ?? []);
  // pt-online-schema-change adds underscores until the name is free.
  for (const name of names) if (name.startsWith('_')) names.push(name.slice(1));
  return names.map((name) => ({ schema, table: name }));
}

/** Returns a function that gives the other full names under which rules match a column. */
export function formerNamesOf(catalog: Catalog, name: TableName): (column: string) => string[] {
  const origin = originOf(catalog, name);
  return (column) => namesOf(origin, column).filter((one) => one !== `${fullName(name)}.${column}`);
}

export function formerTablesOf(catalog: Catalog, name: TableName): readonly TableName[] {
  return originOf(catalog, name).tables;
}

/** What the changes of one statement do to origins. The catalog must not have them yet. */
export function originChanges(catalog: Catalog, changes: readonly TableChange[], hides: Hides): OriginChange[] {
  const result = new Map<string, OriginChange>();
  const set = (name: TableName, origin: Origin | null): unknown => result.set(fullName(name), { name, origin });
  for (const { type, name, previous, like, renamed = [], table } of changes) {
    const source = previous ?? like ?? name;
    const old = result.get(fullName(source))?.origin ?? originOf(catalog, source);
    const { tables, columns } = joined([old, { tables: [name], columns: [] }]);
    const moved = renamed.flatMap(([to, from]) => formerColumns(old, from).map((former) => [to, former] as const));
    const isKept = ([column, former]: readonly [string, string]): boolean =>
      table?.columns.some((one) => isSameName(one.name, column)) !== false && tables.some((one) => hides(`${fullName(one)}.${former}`));
    const origin = limited(joined([{ tables, columns: [...columns, ...moved].filter(isKept) }]), table, hides);
    if (previous !== undefined) set(previous, null);
    set(name, type === 'DROP' || (origin.tables.length === 1 && origin.columns.length === 0) ? null : origin);
  }
  return [...result.values()].filter(({ name, origin }) => JSON.stringify(origin) !== JSON.stringify(catalog.originOf(name)));
}

function originOf(catalog: Catalog, name: TableName): Origin {
  const stem = (table: string): string => table.replace(/^_+/, '');
  // pt-online-schema-change cuts a name that would be too long.
  const isCut = name.table.length === MAX_NAME_LENGTH && name.table.startsWith('_');
  const cut = isCut
    ? catalog.names.filter((one) => one.schema === name.schema && stem(`${one.table}_new`).startsWith(stem(name.table)))
    : [];
  const tables = [name, ...originalsOf(name), ...cut];
  return joined([...tables.flatMap((one) => catalog.originOf(one) ?? []), { tables, columns: [] }]);
}

function joined(origins: readonly Origin[]): Origin {
  const distinct = <Item>(items: Item[]): Item[] => [...new Map(items.map((item) => [JSON.stringify(item), item])).values()];
  return { tables: distinct(origins.flatMap(({ tables }) => tables)), columns: distinct(origins.flatMap(({ columns }) => columns)) };
}

/** A table that is copied every day would collect names forever. Of too many, the first that hides each column stays. */
function limited(origin: Origin, table: Table | null, hides: Hides): Origin {
  if (origin.tables.length <= MAX_FORMER_TABLES || table === null) return origin;
  const needed = table.columns.map(({ name }) => origin.tables.find((one) => namesOf({ ...origin, tables: [one] }, name).some(hides)));
  return { ...origin, tables: origin.tables.filter((one, index) => index < MAX_FORMER_TABLES || needed.includes(one)) };
}

function formerColumns({ columns }: Origin, column: string): string[] {
  return [column, ...columns.flatMap(([current, former]) => (isSameName(current, column) ? former : []))];
}

function namesOf(origin: Origin, column: string): string[] {
  return formerColumns(origin, column).flatMap((name) => origin.tables.map((table) => `${fullName(table)}.${name}`));
}
