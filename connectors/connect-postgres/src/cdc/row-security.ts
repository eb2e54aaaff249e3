/** Row-level security filters queries without an error, but not the log. */
import { fullName, quoted, reportDamage, signalAdvice, Unreadable, type TableName } from '@millrace/connect-sql/internal';
import { select } from './catalog.js';
import type { Session } from './session.js';

/** `row_security=off` would also refuse a user whose policy is `USING (true)`. */
const ACCESS = `SELECT NOT has_any_column_privilege($1::oid, 'SELECT') AS "isDenied",
    array(SELECT attname FROM pg_attribute WHERE attrelid = $1::oid AND attnum > 0 AND NOT has_column_privilege(attrelid, attnum, 'SELECT')) AS denied,
    row_security_active($1::oid) AND (bool_or(polpermissive AND is_open) AND bool_and(polpermissive OR is_open)) IS NOT TRUE AS "isFiltered"
  FROM (SELECT polpermissive, pg_get_expr(polqual, polrelid) = 'true' AS is_open FROM pg_policy WHERE polrelid = $1::oid AND polcmd IN ('r', '*')
    AND EXISTS (SELECT FROM unnest(polroles) role WHERE role = 0 OR pg_has_role(role, 'USAGE'))) policies`;

/** Reports that queries may miss rows of the table. @param mayDestroy whether to throw instead, because copies would lose their values */
export async function checkReadable(
  session: Session,
  table: TableName & { readonly oid: number },
  mayDestroy: boolean = true,
): Promise<void> {
  const { client, setup, selection } = session;
  const [access] = await select<{ isDenied: boolean | null; denied: string[]; isFiltered: boolean | null }>(client, ACCESS, [table.oid]);
  const name = fullName(table);
  const user = quoted(setup.options['database.user']);
  const known = selection.tables.get(table.oid);
  const isPublished = (column: string): boolean => known === undefined || selection.limitsOf(known).hasColumn(column);
  const isRead = (column: string): boolean => setup.filters.columns.has(`${name}.${column}`) && isPublished(column);
  if (access!.isDenied || (mayDestroy && access!.denied.some(isRead)))
    throw new Unreadable(`permission denied for table ${name}. Remedy: grant SELECT on it to ${user}.`);
  const problem = `Row-level security may hide rows of ${name} from the connector. Remedy: run \`ALTER ROLE ${user} BYPASSRLS\``;
  if (access!.isFiltered && mayDestroy) throw new Unreadable(`${problem}, and restart the task.`);
  if (!access!.isFiltered) return;
  setup.wholeSnapshots.delete(name);
  reportDamage(session, `snapshot of ${name}`, `${problem}, and signal a snapshot. ${signalAdvice(setup, name)}`);
}
