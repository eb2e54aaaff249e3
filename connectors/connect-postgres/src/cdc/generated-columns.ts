/**
 * The log lacks generated columns, so a task that keeps copies equal reads them from the table. A value may be newer than its change, or null
 * because the row is gone. A later change or a snapshot then follows. Evaluating the expression instead would run the functions of the table's
 * owner with the privileges of the connector.
 */
import { completed, fullName, quoted, type Row } from '@millrace/connect-sql/internal';
import type { QueryArrayResult } from 'pg';
import { isTemporary } from '../connection.js';
import type { Type } from '../types/type.js';
import type { Table } from './catalog.js';
import { sourceOf } from './rows.js';
import { StartAgain, type Session } from './session.js';
import { waitUntilVisible } from './visibility.js';

export interface GeneratedColumns {
  readonly oid: number;
  readonly columns: readonly { readonly name: string; readonly type: Type }[];
  /** The logged names of the key. Without one, all columns identify the row. */
  readonly key: readonly string[];
  /** The names that logged columns have today, unless they were dropped. */
  readonly successors: ReadonlyMap<string, string>;
}

const missingNames: readonly string[] = ['42P01', '42703'];
const DATA_EXCEPTIONS = '22';

export function readsGenerated({ setup, progress, selection }: Session, oid: number): boolean {
  return setup.readsUnlogged && progress.shapes.of(oid)?.readsGenerated === true && !selection.hasColumnList(oid);
}

/** What to do about a generated column that records lack. */
export function generatedRemedy({ setup }: Session): string {
  const exclusion = 'it in column.exclude.list, and compute it in the copy.';
  return setup.readsUnlogged ? `Put ${exclusion}` : `Set keep.copies.equal=true, or put ${exclusion}`;
}

/** @throws StartAgain if the table was altered after it was described */
export async function withGenerated(session: Session, generated: GeneratedColumns, row: Row, xid: number): Promise<Row> {
  const table = session.selection.tables.get(generated.oid);
  const isFindable = table !== undefined && generated.key.every((name) => generated.successors.has(name));
  if (isFindable) await waitUntilVisible(session, xid);
  const values = isFindable ? await readValues(session, table, generated, row) : [];
  return completed(Object.fromEntries(generated.columns.map(({ name }, index) => [name, values[index] ?? null])), row);
}

async function readValues(session: Session, table: Table, generated: GeneratedColumns, row: Row): Promise<(string | null)[]> {
  const { columns } = generated;
  const names = columns.map(({ name }) => quoted(name)).join(', ');
  const { conditions, values } = lookupOf(generated, row);
  const where = [...conditions, session.selection.limitsOf(table).condition ?? 'true'].join(' AND ');
  const altered = `${fullName(table)} was altered while its generated columns were read`;
  let result: QueryArrayResult<(string | null)[]>;
  try {
    result = await session.client.query({
      text: `SELECT ${names} FROM ${sourceOf(table)} WHERE ${where} LIMIT 1`,
      values,
      rowMode: 'array',
    });
  } catch (error) {
    const { code = '', message } = error as Error & { readonly code?: string };
    if (isTemporary(error)) throw error;
    if (missingNames.includes(code)) throw new StartAgain(altered);
    // The key has been converted to a type that cannot hold the logged value.
    if (code.startsWith(DATA_EXCEPTIONS)) return [];
    const remedy = 'grant SELECT on the table, or put them in column.exclude.list';
    throw new Error(`Cannot read the generated columns ${names} of ${fullName(table)}: ${message}. Remedy: ${remedy}.`, { cause: error });
  }
  for (const [index, { dataTypeID, dataTypeModifier }] of result.fields.entries()) {
    const { oid, mod } = columns[index]!.type;
    if (dataTypeID !== oid || (mod !== -1 && dataTypeModifier !== mod)) throw new StartAgain(altered);
  }
  return result.rows[0] ?? [];
}

/** Some types have no equality operator, so a row without a key is compared as the text that the log has. */
function lookupOf({ key, successors }: GeneratedColumns, row: Row): { conditions: string[]; values: string[] } {
  const conditions: string[] = [];
  const values: string[] = [];
  for (const name of key.length > 0 ? key : successors.keys()) {
    const column = quoted(successors.get(name)!);
    const value = row[name] ?? null;
    if (value === null) {
      conditions.push(`num_nulls(${column}) = 1`);
      continue;
    }
    values.push(value);
    const compared = key.length > 0 ? column : `num_nulls(${column}) = 0 AND concat(${column}) COLLATE "C"`;
    conditions.push(`${compared} = $${values.length}`);
  }
  return { conditions, values };
}
