/** The names with which the patterns of filters and masks are checked. */
import { checkPatterns, fullName } from '@millrace/connect-sql/internal';
import { select } from './catalog.js';
import type { Session } from './session.js';

export function checkUnusedPatterns(session: Session): Promise<void> {
  return checkPatterns(session, 'schema', [...session.selection.tables.values()], () => columnNames(session));
}

/** A column of a partition also goes by the names of the tables above it. */
async function columnNames({ client, selection }: Session): Promise<string[]> {
  const tables = [...selection.captured].flatMap((table) => [table, ...selection.ancestorsOf(table.oid)]);
  const columns = await select<{ readonly oid: number; readonly name: string }>(
    client,
    'SELECT attrelid::int8 AS oid, attname AS name FROM pg_attribute WHERE attrelid = ANY ($1) AND attnum > 0 AND NOT attisdropped',
    [tables.map(({ oid }) => oid)],
  );
  return columns.map(({ oid, name }) => `${fullName(selection.tables.get(oid)!)}.${name}`);
}
