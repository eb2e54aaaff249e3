/** SHOW CREATE TABLE has `?` for each character above U+FFFF in a label of ENUM or SET. The log has only numbers, so changes would have `?` too. */
import type { TableName } from '@millrace/connect-sql/internal';
import { isTemporary } from '../connection.js';
import { literalOf } from '../ddl/table.js';
import { readQuoted } from '../ddl/tokens.js';
import { quoted, type Client } from '../wire/client.js';
import { ServerError } from '../wire/packets.js';

const labelledColumn = /^ {2}(`(?:[^`]|``)+`) (enum|set)\(('(?:[^']|''|',')*')\)/gm;

/** Returns the statement with the stored labels. @param onUnknown gets a column whose labels the server does not reveal */
export async function withStoredLabels(client: Client, name: TableName, ddl: string, onUnknown: (column: string) => void): Promise<string> {
  let result = ddl;
  for (const [whole, column, kind, list] of ddl.matchAll(labelledColumn)) {
    const literals = list!.match(/'(?:[^']|'')*'/g)!;
    for (const [index, literal] of literals.entries()) {
      if (!literal.includes('?')) continue;
      const label = await storedLabel(client, name, column!, kind === 'enum' ? BigInt(index + 1) : 1n << BigInt(index));
      const [shown] = readQuoted(literal, 1, "'", true);
      if (label === shown) continue;
      if (label?.replaceAll(/[\u{10000}-\u{10FFFF}]/gu, '?') === shown) literals[index] = literalOf(label);
      else onUnknown(column!);
    }
    result = result.replace(whole, () => `  ${column} ${kind}(${literals.join()})`);
  }
  return result;
}

/** A recursive query converts later rows to the types of its first, which needs neither a row of the table nor the right to write. */
async function storedLabel(client: Client, { schema, table }: TableName, column: string, number: bigint): Promise<string | null> {
  try {
    return await client.value(
      `WITH RECURSIVE labels (label, step) AS (
         SELECT t.${column}, 0 FROM (SELECT 1) d LEFT JOIN ${quoted(schema, table)} t ON FALSE
         UNION ALL SELECT ${number}, 1 FROM labels WHERE step = 0)
       SELECT CONVERT(label USING utf8mb4) FROM labels WHERE step = 1`,
    );
  } catch (error) {
    if (error instanceof ServerError && !isTemporary(error)) return null;
    throw error;
  }
}
