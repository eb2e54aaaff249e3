/** Builds the schemas and keys of a table, from the catalog or from its description in the log. */
import { CapturedTable, fullName, type TableName } from '@millrace/connect-sql/internal';
import type { Client } from 'pg';
import { capturedColumn } from '../types/column.js';
import { asText } from '../types/type.js';
import { findAttributes, findKeys, findTypes, type Attribute, type Keys, type Table } from './catalog.js';
import type { Moment } from './envelope.js';
import { formerNamesOf, inheritedKey, sightedColumns } from './former-names.js';
import { generatedRemedy, readsGenerated, type GeneratedColumns } from './generated-columns.js';
import type { Relation } from './pgoutput.js';
import type { SightedColumn } from './protected-columns.js';
import type { Session } from './session.js';
import { keyNamesOf, type FormerKey } from './table-shapes.js';

export interface Described {
  readonly table: CapturedTable<Moment>;
  readonly keys: Keys;
  /** The columns in the keys of records. */
  readonly key: readonly string[];
  /** The generated columns, which the log lacks. */
  readonly unlogged: readonly string[];
}

export interface DescribedRelation extends Described {
  /** Null if changes need none from the table. */
  readonly generated: GeneratedColumns | null;
}

type Target = TableName & { readonly oid: number };

/** What is known about a logged table besides its description. */
export interface Hints {
  /** The names that its types had then, by OID. */
  readonly typeNames: ReadonlyMap<number, string>;
  /** The tables of which it may have been a partition. */
  readonly parents: readonly TableName[];
  /** Its key then, unless that is the key of today. */
  readonly formerKey: FormerKey | null;
}

export async function describeTable(
  session: Session,
  client: Client,
  table: Table,
  hasColumn: (name: string) => boolean,
): Promise<Described> {
  const hasGenerated = readsGenerated(session, table.oid);
  // The log has no generated columns. Debezium shows them in snapshots all the same.
  const attributes = (await findAttributes(client, table.oid)).filter(
    ({ name, isGenerated }) => (isGenerated && hasGenerated) || (hasColumn(name) && (session.setup.isDebezium || !isGenerated)),
  );
  const sighted = sightedColumns(
    attributes.map(({ name }) => name),
    attributes,
  );
  return describe(session, client, table, attributes, await findKeys(client, table.oid), sighted);
}

/** The catalog may be newer than the change, so it only adds what the log does not say. */
export async function describeRelation(session: Session, given: Relation, target: Target, hints: Hints): Promise<DescribedRelation> {
  const { client } = session;
  const [today, indexes] = [await findAttributes(client, target.oid), await findKeys(client, target.oid)];
  const isLogged = (name: string): boolean => given.columns.some((column) => column.name === name);
  const sighted = sightedColumns(
    given.columns.map(({ name }) => name),
    today.filter(({ name, isGenerated }) => !isGenerated || isLogged(name)),
  );
  const successors = sighted.map(({ names }) => today.find(({ name }) => name === names.at(-1)));
  const relation = await withReplacedEnums(client, given, successors, hints.typeNames);
  const hasGenerated = readsGenerated(session, target.oid);
  if (!hasGenerated) warnOfGeneratedColumns(session, relation, target, today);
  if (sighted.every(({ least, most }) => least === most))
    session.progress.protectedColumns.keepColumns(target.oid, [...sighted.map(({ least }) => least), ...today.map(({ number }) => number)]);
  const asLogged = (index: readonly string[]): string[] =>
    index.map((name) => sighted.find(({ names }) => names.at(-1) === name)?.names[0] ?? name);
  const former = hints.formerKey && asLogged(keyNamesOf(session.progress.shapes.of(target.oid)!, hints.formerKey.columns));
  // If the former key has lost a column, the key of this change is unknown, and it gets none.
  const keys =
    former !== null
      ? { primary: former, identity: [], unique: [] }
      : { primary: asLogged(indexes.primary), identity: asLogged(indexes.identity), unique: asLogged(indexes.unique) };
  const logged = relation.identity === 'f' ? [] : relation.columns.flatMap(({ name, isIdentity }) => (isIdentity ? [name] : []));
  const attributes = relation.columns.map((column): Attribute => {
    const known = today.find(({ name }) => name === column.name);
    return {
      ...column,
      isGenerated: false,
      isRequired: known === undefined ? logged.includes(column.name) : known.isRequired && !(hasGenerated && known.isGenerated),
      expression: known?.typeOid === column.typeOid ? known.expression : null,
    };
  });
  const unlogged = hasGenerated ? today.filter(({ name, isGenerated }) => isGenerated && !isLogged(name)) : [];
  const placeOf = (column: Attribute): number => today.findIndex(({ name }) => name === column.name);
  const isPartition = target.oid !== relation.oid;
  if (isPartition) attributes.sort((left, right) => placeOf(left) - placeOf(right));
  for (const column of unlogged) attributes.splice(placeOf(column), 0, column);
  const allSighted = [...sighted, ...unlogged.map(({ name, number }) => ({ names: [name], least: number, most: number }))];
  const inOrderOf = (index: readonly string[]): string[] => logged.toSorted((left, right) => index.indexOf(left) - index.indexOf(right));
  const loggedKeys = {
    unique: keys.unique,
    primary: relation.identity === 'd' && logged.length > 0 ? inOrderOf(keys.primary) : keys.primary,
    identity: relation.identity === 'i' ? inOrderOf(keys.identity) : [],
  };
  const described = isPartition
    ? await describe(session, client, target, attributes, keys, allSighted)
    : await describe(session, client, target, attributes, loggedKeys, allSighted, hints.parents);
  const names = new Map(successors.flatMap((successor, index) => (successor ? [[given.columns[index]!.name, successor.name]] : [])));
  return { ...described, generated: await generatedOf(session, target, described, unlogged, names) };
}

async function generatedOf(
  { client, setup }: Session,
  target: Target,
  { table, keys }: Described,
  unlogged: readonly Attribute[],
  successors: GeneratedColumns['successors'],
): Promise<GeneratedColumns | null> {
  const wanted = unlogged.filter(({ name }) => table.columns.includes(name));
  if (wanted.length === 0) return null;
  const types = await findTypes(client, wanted);
  const key = keys.primary.length > 0 ? keys.primary : keys.identity;
  if (key.length === 0)
    setup.warn(
      `Each change of ${fullName(target)} scans the table for the generated column ${wanted[0]!.name}. Give the table a primary key, or put the column in column.exclude.list.`,
    );
  return { oid: target.oid, columns: wanted.map(({ name }, index) => ({ name, type: types[index]! })), key, successors };
}

/** ORMs change an enum by replacing its type. An older change must keep the schema of the column, which the type of today still gives. */
async function withReplacedEnums(
  client: Client,
  relation: Relation,
  successors: readonly (Attribute | undefined)[],
  typeNames: Hints['typeNames'],
): Promise<Relation> {
  const pairs = relation.columns.flatMap((column, index) => {
    const successor = successors[index];
    return successor === undefined || successor.typeOid === column.typeOid ? [] : { column, successor };
  });
  if (pairs.length === 0) return relation;
  const types = await findTypes(
    client,
    pairs.flatMap(({ column, successor }) => [column, successor]),
  );
  const replaced = new Map<string, number>();
  for (const [index, { column, successor }] of pairs.entries()) {
    const current = types[2 * index + 1]!;
    // PostgreSQL names the array of a type with a leading underscore.
    const wasArray = typeNames.get(column.typeOid)?.startsWith('_') === true;
    const labels = wasArray ? current.element?.labels : current.labels;
    if (types[2 * index]!.isDropped === true && labels) replaced.set(column.name, successor.typeOid);
  }
  return { ...relation, columns: relation.columns.map((column) => ({ ...column, typeOid: replaced.get(column.name) ?? column.typeOid })) };
}

function warnOfGeneratedColumns(session: Session, relation: Relation, target: Target, today: readonly Attribute[]): void {
  const { setup } = session;
  for (const { name, isGenerated } of today) {
    const column = `${fullName(target)}.${name}`;
    if (!isGenerated || !setup.filters.columns.has(column)) continue;
    const isLogged = relation.columns.some((one) => one.name === name);
    if (isLogged === setup.isDebezium || (!setup.takesSnapshots && setup.signalTable === null && setup.signalConsumer === null)) continue;
    setup.warn(
      `Only ${isLogged ? 'changes' : 'snapshots'} have the generated column ${column}, so a copy of it is incomplete. ${generatedRemedy(session)}`,
    );
  }
}

async function describe(
  session: Session,
  client: Client,
  name: Target,
  attributes: readonly Attribute[],
  keys: Keys,
  sighted: readonly SightedColumn[],
  parents: readonly TableName[] = [],
): Promise<Described> {
  const { setup, selection, server } = session;
  const { format } = session.progress;
  const { options, filters, isDebezium } = setup;
  const names = attributes.map((attribute) => attribute.name);
  const indexes = format === 1 ? [keys.identity, keys.primary] : [keys.primary, keys.identity, isDebezium ? keys.unique : []];
  const index = indexes.find((columns) => columns.length > 0 && columns.every((column) => names.includes(column))) ?? [];
  const recorded = await formerNamesOf(session, name, sighted);
  const formerNames = (column: string): string[] => [...recorded(column), ...parents.map((parent) => `${fullName(parent)}.${column}`)];
  const key =
    filters.keyOf(name, names) ??
    inheritedKey(session, name, names, index.flatMap(recorded)) ??
    (isDebezium ? index : names.filter((column) => index.includes(column)));
  const types = await findTypes(client, attributes);
  const columns = attributes.flatMap((attribute, place) => {
    const isRequired = attribute.isRequired && !(attribute.isGenerated && readsGenerated(session, name.oid));
    const isOptional = isDebezium ? !isRequired : !(index.includes(attribute.name) && key.includes(attribute.name));
    // Without one of its columns, a key would stand for several rows.
    const given = key.includes(attribute.name) ? { ...options, 'include.unknown.datatypes': true } : options;
    const isText = [name, ...selection.ancestorsOf(name.oid)].some((table) => setup.isText(`${fullName(table)}.${attribute.name}`));
    const column = capturedColumn(
      { ...attribute, type: isText ? asText(types[place]!) : types[place]!, isOptional },
      { format, options: given, moneyScale: server.moneyScale },
    );
    if (column === null)
      setup.warn(
        `${fullName(name)}.${attribute.name} is left out because of its type ${types[place]!.declared}. Set include.unknown.datatypes=true to keep it.`,
      );
    return column ?? [];
  });
  return {
    table: new CapturedTable({ name, aliases: selection.ancestorsOf(name.oid), formerNames, columns, key }, session),
    keys,
    key,
    unlogged: attributes.flatMap((one) => (one.isGenerated ? one.name : [])),
  };
}
