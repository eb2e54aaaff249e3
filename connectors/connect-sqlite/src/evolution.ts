/** How the sink reads and changes the columns of SQLite. */
import type { Capacity, Evolution } from '@millrace/connect-sql';
import { quoted } from '@millrace/connect-sql/internal';
import { hasConstraints } from './constraints.js';

/** The values of `hidden` for virtual and stored columns. */
const computed = new Set([2n, 3n]);
const SPARE = quoted('millrace_widened');

export const evolution: Evolution = {
  async definitionsOf(connection, table) {
    const { rows } = await connection.query('SELECT name, type, dflt_value, hidden, pk FROM pragma_table_xinfo(?)', [plainName(table)]);
    return rows.map(([column, type, fallback, hidden, keyPosition]) => ({
      name: String(column),
      type: String(type),
      capacity: capacityOf(String(type)),
      fallback: fallback as string | null,
      isKey: Number(keyPosition) > 0,
      isComputed: computed.has(hidden as bigint),
    }));
  },
  /** An INTEGER PRIMARY KEY has no index. */
  async uniqueKeysOf(connection, table) {
    const { rows } = await connection.query(
      `SELECT json_group_array(c.name) FROM pragma_index_list(?) i, pragma_index_info(i.name) c WHERE i."unique" AND NOT i.partial GROUP BY i.name
       UNION SELECT json_group_array(name) FROM pragma_table_info(?) WHERE pk > 0 GROUP BY pk > 0`,
      [plainName(table), plainName(table)],
    );
    return rows.map(([columns]) => JSON.parse(String(columns)) as string[]);
  },
  capacityOf,
  /** SQLite cannot change a type, so a new column replaces the old one. It refuses that if a key, an index or a view needs the column. */
  async changeType(connection, table, column, { type, isKey }) {
    if (isKey) return null;
    const { rows } = await connection.query(
      `SELECT s.sql, c."notnull" FROM sqlite_schema s, pragma_table_xinfo(s.name) c
       WHERE s.type = 'table' AND s.name = ? COLLATE NOCASE AND c.name = ?`,
      [plainName(table), column.name],
    );
    const [definition, notNull] = rows[0] ?? [];
    if (typeof definition !== 'string' || hasConstraints(definition, column.name)) return null;
    const name = quoted(column.name);
    return [
      `ALTER TABLE ${table} ADD COLUMN ${SPARE} ${type}${column.fallback ? ` DEFAULT (${column.fallback})` : ''}`,
      `UPDATE ${table} SET ${SPARE} = ${name}`,
      `ALTER TABLE ${table} DROP COLUMN ${name}`,
      `ALTER TABLE ${table} RENAME COLUMN ${SPARE} TO ${name}`,
      ...(notNull === 1n ? [`ALTER TABLE ${table} ALTER COLUMN ${name} SET NOT NULL`] : []),
    ];
  },
  allowNulls: async (_connection, table, column) => [`ALTER TABLE ${table} ALTER COLUMN ${quoted(column)} DROP NOT NULL`],
  lock: () => ({ take: ['BEGIN IMMEDIATE'], release: 'COMMIT', abort: 'ROLLBACK' }),
  cascadingTables: `SELECT printf('"%w"', s.name) FROM sqlite_schema s, pragma_foreign_key_list(s.name) k, pragma_foreign_keys
    WHERE foreign_keys AND s.type = 'table' AND s.name <> k."table" COLLATE NOCASE AND k.on_delete NOT IN ('NO ACTION', 'RESTRICT')
      AND ? COLLATE NOCASE IN (printf('"%w"', k."table"), printf('"main"."%w"', k."table"))`,
  requiredColumnOf: (error) => /NOT NULL constraint failed: .*\.(.*)$/s.exec((error as Error).message)?.[1] ?? null,
  isValueError: (error) => (error as Error).message.includes('U+0000'),
};

/** The name of a table without its schema and quotes. */
function plainName(table: string): string {
  return /"((?:[^"]|"")*)"$/.exec(table.replace(/^"(?:[^"]|"")*"\.(?=")/, ''))![1]!.replaceAll('""', '"');
}

/** The rules for affinity at sqlite.org/datatype3.html. */
function capacityOf(type: string): Capacity {
  if (/INT/i.test(type)) return { kind: 'dynamic', hasIntegers: true };
  if (/CHAR|CLOB|TEXT|BLOB|^$/i.test(type)) return { kind: 'text', length: Infinity, isPadded: false };
  return { kind: 'dynamic', hasIntegers: !/REAL|FLOA|DOUB/i.test(type) };
}
