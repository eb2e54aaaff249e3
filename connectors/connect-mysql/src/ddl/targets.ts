/** The tables that an INSERT, REPLACE, LOAD, UPDATE or DELETE writes to, without those that it only reads. */
import type { TableName } from '@millrace/connect-sql/internal';
import type { Catalog } from './catalog.js';
import { isSameName } from './table.js';
import type { Tokens } from './tokens.js';

interface Reference {
  readonly name: TableName;
  readonly alias: string;
}

type NameOf = (path: readonly string[]) => TableName;

const modifiers = ['LOW_PRIORITY', 'HIGH_PRIORITY', 'DELAYED', 'QUICK', 'IGNORE', 'INTO', 'HISTORY FROM'];
const ends = ['WHERE', 'ORDER BY', 'LIMIT', 'RETURNING'];

/** Null for a statement of another kind. Empty for the call of a stored function, whose writes the log does not name. */
export function readTargets(tokens: Tokens, nameOf: NameOf, catalog: Catalog): TableName[] | null {
  if (tokens.takes('WITH')) while (!tokens.sees('UPDATE', 'DELETE', 'SELECT')) tokens.skip();
  if (tokens.takes('SELECT', 'DO')) return [];
  const verb = ['INSERT', 'REPLACE', 'LOAD', 'UPDATE', 'DELETE'].find((one) => tokens.takes(one));
  if (verb === undefined) return null;
  if (verb === 'LOAD') while (!tokens.takes('INTO TABLE')) tokens.next();
  while (tokens.takes(...modifiers));
  if (verb === 'UPDATE') return updated(tokens, nameOf, catalog);
  if (verb !== 'DELETE') return [nameOf(tokens.path())];
  tokens.takes('FROM');
  const paths = [tokens.path()];
  while (tokens.takes(',')) paths.push(tokens.path());
  if (!tokens.takes('FROM', 'USING')) return paths.map(nameOf);
  const references = readReferences(tokens, nameOf);
  return paths.flatMap((path) => named(references, path.at(-1) === '*' ? path.slice(0, -1) : path));
}

function updated(tokens: Tokens, nameOf: NameOf, catalog: Catalog): TableName[] {
  const references = readReferences(tokens, nameOf);
  if (references.length === 1) return [references[0]!.name];
  const targets: TableName[] = [];
  while (tokens.takes('SET', ',')) {
    const path = tokens.path();
    const column = path.pop()!;
    const mayHaveColumn = (name: TableName): boolean => catalog.tableOf(name)?.columns.some((one) => isSameName(one.name, column)) ?? true;
    targets.push(...(path.length > 0 ? named(references, path) : references.map(({ name }) => name).filter(mayHaveColumn)));
    while (!tokens.isDone && !tokens.sees(',', ...ends)) tokens.skip();
  }
  return targets;
}

function named(references: readonly Reference[], path: readonly string[]): TableName[] {
  const inDatabase = references.filter(({ name }) => path.length === 1 || isSameName(name.schema, path[0]!));
  const aliased = inDatabase.filter(({ alias }) => isSameName(alias, path.at(-1)!));
  return (aliased.length > 0 ? aliased : inDatabase.filter(({ name }) => isSameName(name.table, path.at(-1)!))).map(({ name }) => name);
}

/** The word after a table counts as its alias. If it is a keyword, no target has that name. */
function readReferences(tokens: Tokens, nameOf: NameOf): Reference[] {
  const references: Reference[] = [];
  do {
    if (tokens.sees('(') && !tokens.sees('( SELECT', '( WITH'))
      references.push(...tokens.list().flatMap((one) => readReferences(one, nameOf)));
    else if (!tokens.sees('(')) {
      const name = nameOf(tokens.path());
      if (tokens.takes('PARTITION')) tokens.skip();
      tokens.takes('AS');
      references.push({ name, alias: tokens.peek()?.text ?? '' });
    }
    while (!tokens.isDone && !tokens.sees(',', 'JOIN', 'STRAIGHT_JOIN', 'SET', ...ends))
      if (!tokens.takes('FOR JOIN', 'FOR ORDER BY')) tokens.skip();
  } while (tokens.takes(',', 'JOIN', 'STRAIGHT_JOIN'));
  return references;
}
