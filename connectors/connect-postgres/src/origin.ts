/** How a sink recognizes the database of a source. A clone of a server has its system identifier, but not its slots. */
import type { Connection } from '@millrace/connect-sql';
import type { TableName } from '@millrace/connect-sql/internal';

export function originOf(system: string, slot: string): string {
  return `system=${system} slot=${slot}`;
}

export async function isOrigin(connection: Connection, table: string, origin: string, source: TableName): Promise<boolean> {
  const query = `SELECT system_identifier::text, slot_name FROM pg_control_system(), pg_replication_slots, pg_class c
    JOIN pg_namespace n ON n.oid = relnamespace WHERE database = current_database() AND c.oid = to_regclass($1) AND nspname = $2 AND relname = $3`;
  const { rows } = await connection.query(query, [table, source.schema, source.table]);
  return rows.some(([system, slot]) => originOf(String(system), String(slot)) === origin);
}
