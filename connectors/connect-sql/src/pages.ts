/** Reads the start of a result, within a limit in rows and one in bytes. */
import { MAX_BATCH_BYTES, sizeOfRow, type Column, type Connection, type Result, type Row } from './dialect.js';

export interface Page extends Result {
  /** The first row after the page. */
  readonly next: Row | null;
  readonly bytes: number;
}

/** The rest of the result is read and dropped, so that the connection stays usable and holds no lock. */
export async function readPage(connection: Connection, sql: string, parameters: readonly unknown[], maxRows: number): Promise<Page> {
  const rows: Row[] = [];
  let columns: readonly Column[] = [];
  let next: Row | null = null;
  let bytes = 0;
  for await (const part of connection.scan?.(sql, parameters, maxRows + 1) ?? connection.stream(sql, parameters, maxRows + 1)) {
    columns = part.columns;
    for (const row of part.rows) {
      if (rows.length < maxRows && bytes < MAX_BATCH_BYTES) {
        rows.push(row);
        bytes += sizeOfRow(row);
      } else next ??= row;
    }
  }
  return { columns, rows, next, bytes };
}

/** The number of such rows that fill a page. A query for more would make the database send rows that are dropped. */
export function fittingRows({ rows, bytes }: Page): number {
  return Math.ceil((rows.length * MAX_BATCH_BYTES) / bytes);
}
