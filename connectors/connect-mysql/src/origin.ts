/** How a sink recognizes the server of a source. `server_id` alone is not enough, because most servers keep its default. */
import { createHash } from 'node:crypto';
import type { Connection } from '@millrace/connect-sql';
import type { TableName } from '@millrace/connect-sql/internal';
import { quoted } from './evolution.js';

export const ORIGIN_QUERY =
  "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('datadir', 'hostname', 'port', 'server_id', 'server_uid', 'server_uuid')";

/** @param rows the result of `ORIGIN_QUERY` */
export function originOf(rows: readonly (readonly unknown[])[]): string {
  const text = rows.map(String).toSorted().join();
  return `server=${createHash('sha256').update(text).digest('hex').slice(0, 16)}`;
}

export async function isOrigin(connection: Connection, table: string, origin: string, source: TableName): Promise<boolean> {
  const [[database] = []] = (await connection.query('SELECT DATABASE()')).rows;
  const names = [quoted(source.schema, source.table), ...(String(database) === source.schema ? [quoted(source.table)] : [])];
  return names.includes(table) && originOf((await connection.query(ORIGIN_QUERY)).rows) === origin;
}
