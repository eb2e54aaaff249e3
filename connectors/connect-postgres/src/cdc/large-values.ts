/** Reads values from the table that the log lacks. They may be newer than the change, and then a later change has them too. */
import { schemaOf } from '@millrace/connect';
import { completed, fullName, OLD_KEY, quoted, UNREAD, type Change, type Row } from '@millrace/connect-sql/internal';
import { isTemporary } from '../connection.js';
import { findAttributes } from './catalog.js';
import type { Described } from './describe.js';
import type { Relation } from './pgoutput.js';
import { checkReadable } from './row-security.js';
import { sourceOf } from './rows.js';
import { Selection } from './selection.js';
import type { Session } from './session.js';
import { waitUntilVisible } from './visibility.js';

/** A placeholder is of no use under a new key, where consumers have no old value, or for a row that a snapshot may miss. Some types have none. */
export function columnsToRead({ setup, progress }: Session, { table, unlogged }: Described, before: Row | null, after: Row): string[] {
  const columns: string[] = [];
  for (const { name, placeholder } of table.members) {
    const value = after[name];
    if (typeof value === 'string' || unlogged.includes(name)) continue;
    const isNeeded =
      value === undefined &&
      (setup.readsLargeValues ||
        placeholder === null ||
        table.changesKey(before, after) ||
        progress.incremental.mayMove(fullName(table.name), before, after));
    if (isNeeded || setup.reselections.some((one) => one.wants(fullName(table.name), name, value))) columns.push(name);
  }
  return columns;
}

/** @param isMove whether the change gives the row another key */
export async function withValues(
  session: Session,
  relation: Relation,
  { keys }: Described,
  row: Row,
  columns: readonly string[],
  xid: number,
  isMove: boolean,
): Promise<Row> {
  const { client, setup } = session;
  const key = keys.primary.length > 0 ? keys.primary : keys.identity;
  const wanted = relation.columns.filter(({ name }) => columns.includes(name));
  const needsRow = setup.reselections.some((one) => one.needsRow);
  // A copy cannot insert a placeholder under a new key. If the row or the column is gone, a later record removes or replaces the null.
  const nullsIfGone = isMove && setup.readsUnlogged && !needsRow;
  const gone = (names: readonly string[]): Row => (nullsIfGone ? Object.fromEntries(names.map((name) => [name, null])) : {});
  const read = async (selection: Selection, exists: (column: string) => boolean): Promise<Row> => {
    const table = selection.tables.get(relation.oid);
    if (key.length === 0) return {};
    if (table === undefined) return gone(columns);
    const expressionOf = (name: string): string => (exists(name) ? quoted(name) : 'NULL');
    const list = wanted.map(({ name }) => `${expressionOf(name)}, pg_typeof(${expressionOf(name)})::oid`);
    const conditions = [
      ...key.map((name, index) => `${expressionOf(name)} = $${index + 1}`),
      selection.limitsOf(table).condition ?? 'true',
    ];
    const text = `SELECT ${list.join(', ')} FROM ${sourceOf(table)} WHERE ${conditions.join(' AND ')}`;
    const [found = []] = (await client.query<(string | null)[]>({ text, values: key.map((name) => row[name]), rowMode: 'array' })).rows;
    if (nullsIfGone && found.length === 0) await checkReadable(session, table);
    const values = Object.fromEntries(
      wanted.flatMap(({ name, typeOid }, index) => (found[2 * index + 1] === String(typeOid) ? [[name, found[2 * index]]] : [])),
    );
    return { ...gone(columns.filter((name) => found.length === 0 || !exists(name))), ...values };
  };
  const readAltered = async (error: unknown): Promise<Row> => {
    if (isTemporary(error)) throw error;
    const today = await findAttributes(client, relation.oid);
    return read(await Selection.read(client, setup, relation.oid), (name) => today.some((one) => one.name === name));
  };
  let [found, problem]: [Row, string] = [{}, 'the row or the column is gone, or the table has no key'];
  await waitUntilVisible(session, xid);
  try {
    found = await read(session.selection, () => true).catch(readAltered);
    if (Object.keys(found).length === wanted.length) return completed(found, row);
  } catch (error) {
    if (isTemporary(error)) throw error;
    problem = (error as Error).message;
  }
  const message = `Cannot read unchanged large values of ${fullName(relation)} again: ${problem}. With REPLICA IDENTITY FULL, later changes have them.`;
  if (needsRow) throw new Error(message);
  setup.warn(message);
  return completed(found, row);
}

/** Names the columns whose nulls stand for large values in the insert of a key change, so that a sink which has the row can keep them. */
export function markUnread(change: Change, { table }: Described, columns: readonly string[]): Change {
  const { headers = [] } = change;
  if (!headers.some(({ key }) => key === OLD_KEY)) return change;
  const fields = table.members.filter(({ name }) => columns.includes(name)).map(({ field }) => field);
  return { ...change, headers: [...headers, ...fields.map((value) => ({ key: UNREAD, schema: schemaOf('string'), value }))] };
}
