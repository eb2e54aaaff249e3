/** What a session logs with `binlog_format=STATEMENT` or `MIXED`: writes without their rows, and statements about temporary tables. */
import { fullName, type TableName } from '@millrace/connect-sql/internal';
import type { Effect } from '../ddl/statements.js';
import { textLiteral } from '../wire/client.js';
import { lookUp } from './definitions.js';
import type { Session } from './session.js';

const MAX_TEMPORARY_TABLES = 100;
const MAX_VIEW_DEPTH = 8;
const qualifiedName = /`((?:[^`]|``)+)`\.`((?:[^`]|``)+)`/g;

/**
 * A temporary table hides the table with its name from one session. Returns the effect on real tables.
 * @param usesTemporary whether the server has marked the statement as depending on its session
 */
export function withoutTemporary(
  { progress, catalog, undescribed }: Session,
  effect: Effect,
  thread: number,
  usesTemporary: boolean,
): Effect {
  const known = progress.work.temporary ?? [];
  const idOf = (name: TableName): string => `${thread} ${fullName(name)}`;
  const isReal = (name: TableName): boolean => !usesTemporary || !known.includes(idOf(name));
  const update = (gone: readonly TableName[], added: readonly TableName[]): void => {
    const kept = known.filter((id) => !gone.some((name) => idOf(name) === id));
    progress.setWork({ temporary: [...kept, ...added.filter((name) => catalog.tableOf(name)).map(idOf)].slice(-MAX_TEMPORARY_TABLES) });
  };
  if (effect.kind === 'temporary') update(effect.names, effect.isCreated ? effect.names : []);
  // An ALTER of a temporary table looks like one of a table whose definition is unknown.
  if (effect.kind === 'temporary' && !effect.isCreated) for (const name of effect.names) undescribed.delete(fullName(name));
  if (effect.kind === 'truncate' && !isReal(effect.name)) return { kind: 'other' };
  if (effect.kind === 'rows' && !effect.names.every(isReal))
    return effect.names.some(isReal) ? { kind: 'rows', names: effect.names.filter(isReal) } : { kind: 'other' };
  if (effect.kind !== 'schema') return effect;
  const hidden = effect.tables.filter(({ type, name, previous = name }) => type === 'ALTER' && !isReal(previous));
  if (hidden.length === 0) return effect;
  update(
    hidden.map(({ name, previous = name }) => previous),
    hidden.map(({ name }) => name),
  );
  return { ...effect, tables: effect.tables.filter((change) => !hidden.includes(change)) };
}

/** Returns a captured table that a write to these tables or views has changed. It warns if only the server can know. */
export async function capturedTarget(session: Session, names: readonly TableName[]): Promise<TableName | null> {
  const { setup } = session;
  const found = await capturedAmong(session, names, 0);
  if (found === null && (names.length === 0 || names.some(({ schema }) => schema !== 'mysql')))
    setup.warn(
      `a session has logged ${names.length === 0 ? 'the call of a function' : `a change of ${fullName(names[0]!)}`} as a statement. If it has changed a captured table through a view, trigger or function, no record shows that. Such sessions need binlog_format=ROW.`,
    );
  return found;
}

/** The server shows the definition of a view only to a user with the privilege SHOW VIEW. */
async function capturedAmong(session: Session, names: readonly TableName[], depth: number): Promise<TableName | null> {
  const { setup, catalog, client } = session;
  for (const name of new Map(names.map((one) => [fullName(one), one])).values()) {
    const table = catalog.tableOf(name) ?? (session.undescribed.has(fullName(name)) ? await lookUp(session, name, false) : null);
    if (table !== null && setup.captures(name)) return name;
    if (table !== null || depth === MAX_VIEW_DEPTH) continue;
    const query = await client.value(
      `SELECT view_definition FROM information_schema.views WHERE table_schema = ${textLiteral(name.schema)} AND table_name = ${textLiteral(name.table)}`,
    );
    const used = Array.from(query?.matchAll(qualifiedName) ?? [], ([, schema, table]) => ({
      schema: schema!.replaceAll('``', '`'),
      table: table!.replaceAll('``', '`'),
    }));
    const found = await capturedAmong(session, used, depth + 1);
    if (found !== null) return found;
  }
  return null;
}
