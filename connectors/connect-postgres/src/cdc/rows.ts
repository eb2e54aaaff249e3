/** Queries for the rows of a table, and their results in batches of limited size. */
import { type ChunkRange, emptyRow, Inbox, quoted, type Row, sizeOf } from '@millrace/connect-sql/internal';
import type { Client, QueryArrayConfig } from 'pg';
import { isTemporary } from '../connection.js';
import type { Table } from './catalog.js';
import type { CdcOptions } from './options.js';

const READ_ONLY = '25006';

export interface Statement {
  readonly text: string;
  readonly values: readonly string[];
}

export interface Range extends ChunkRange {
  readonly conditions: readonly (string | null)[];
}

/** Tables that inherit from this one have topics and filters of their own. */
export function sourceOf({ schema, table, isPartitioned }: Table): string {
  return `${isPartitioned ? '' : 'ONLY '}${quoted(schema, table)}`;
}

export function selectRows(
  table: Table,
  columns: readonly string[],
  { conditions, order, after, upTo, isDescending, limit }: Range,
): Statement {
  const values: string[] = [];
  const list = (names: Iterable<string>, ending: string = ''): string => Array.from(names, (name) => quoted(name) + ending).join(', ');
  const bound = (operator: string, key: readonly string[] | null = null): string | null =>
    key && `(${list(order)}) ${operator} (${key.map((value) => `$${values.push(value)}`).join(', ')})`;
  const where = [...conditions, bound('>', after), bound('<=', upTo)].flatMap((one) => (one === null ? [] : `(${one}\n)`)).join(' AND ');
  const sorting = order.length === 0 ? '' : `ORDER BY ${list(order, isDescending === true ? ' DESC' : '')}`;
  return {
    text: `SELECT ${list(new Set([...columns, ...order]))} FROM ${sourceOf(table)} WHERE ${where || 'true'} ${sorting} LIMIT ${limit ?? 'ALL'}`,
    values,
  };
}

/** If the caller ends early, the remaining rows are read and dropped. */
export async function* readRows(client: Client, options: CdcOptions, { text, values }: Statement): AsyncGenerator<Row[], void> {
  const { default: pg } = await import('pg');
  const inbox = new Inbox<Row>(options, client.connection.stream);
  // The extended protocol runs only one statement, so the text of a user cannot end the read-only transaction.
  const query = new pg.Query<(string | null)[]>({ text, values: [...values], rowMode: 'array', queryMode: 'extended' } as QueryArrayConfig);
  query.on('row', (texts, result) => {
    const row = emptyRow();
    for (const [index, { name }] of result!.fields.entries()) row[name] = texts[index];
    inbox.add(row, sizeOf(row));
  });
  query.on('error', (error) => inbox.end(error));
  query.on('end', () => inbox.end());
  client.query(query);
  try {
    for (let rows = await inbox.take(); rows.length > 0; rows = await inbox.take()) yield rows;
  } finally {
    inbox.end();
  }
}

/** The query of a signal that tries to write gets the same code as a write to a standby, but it never succeeds. */
export function isOutage(error: unknown): boolean {
  return isTemporary(error) && (error as { readonly code?: unknown }).code !== READ_ONLY;
}
