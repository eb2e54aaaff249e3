/** How the sink reads and changes the columns of PostgreSQL. */
import type { Capacity, ColumnDefinition, Evolution } from '@millrace/connect-sql';
import { capacityOf, quoted } from '@millrace/connect-sql/internal';

/** A domain counts as its base type. Servers before version 12 have no `attgenerated`. */
const COLUMNS = `SELECT attname,
    CASE WHEN typtype = 'd' THEN format_type(typbasetype, typtypmod) ELSE format_type(atttypid, atttypmod) END,
    pg_get_expr(adbin, adrelid), to_jsonb(a) ->> 'attgenerated' <> '', attidentity = 'a',
    EXISTS (SELECT 1 FROM pg_index WHERE indrelid = attrelid AND indisprimary AND attnum = ANY (indkey))
  FROM pg_attribute a JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
  WHERE attrelid = to_regclass($1) AND attnum > 0 AND NOT attisdropped`;
const UNIQUE_KEYS = `SELECT json_agg(attname) FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey[0:indnkeyatts - 1])
  WHERE indrelid = to_regclass($1) AND indisunique AND indpred IS NULL AND indexprs IS NULL GROUP BY indexrelid`;
const PRIMARY_KEY = "SELECT conname FROM pg_constraint WHERE conrelid = to_regclass($1) AND contype = 'p'";
const NOT_NULL_VIOLATION = '23502';

export const evolution: Evolution = {
  async definitionsOf(connection, table) {
    const { rows } = await connection.query(COLUMNS, [table]);
    return rows.map(([name, type, fallback, isComputed, isAlwaysIdentity, isKey]) => ({
      name: String(name),
      type: String(type),
      capacity: capacityOf(String(type)),
      fallback: fallback as string | null,
      isKey: isKey === 't',
      isComputed: isComputed === 't',
      isAlwaysIdentity: isAlwaysIdentity === 't',
    }));
  },
  async uniqueKeysOf(connection, table) {
    const { rows } = await connection.query(UNIQUE_KEYS, [table]);
    return rows.map(([columns]) => JSON.parse(String(columns)) as string[]);
  },
  async changeKey(connection, table, columns) {
    const { rows } = await connection.query(PRIMARY_KEY, [table]);
    const drops = rows.map(([name]) => `DROP CONSTRAINT ${quoted(String(name))}, `);
    return `ALTER TABLE ${table} ${drops.join('')}ADD PRIMARY KEY (${columns.map((name) => quoted(name)).join(', ')})`;
  },
  capacityOf,
  async changeType(_connection, table, column, { type }) {
    const name = quoted(column.name);
    const change = `ALTER ${name} TYPE ${type} USING ${converted(name, column, type)}`;
    if (column.capacity.kind !== 'boolean' || !column.fallback) return [`ALTER TABLE ${table} ${change}`];
    // The server converts other defaults by itself.
    const fallback = converted(`(${column.fallback})`, column, type);
    return [`ALTER TABLE ${table} ALTER ${name} DROP DEFAULT, ${change}, ALTER ${name} SET DEFAULT ${fallback}`];
  },
  allowNulls: async (_connection, table, column) => [`ALTER TABLE ${table} ALTER ${quoted(column)} DROP NOT NULL`],
  lock: () => ({
    take: ['BEGIN ISOLATION LEVEL READ COMMITTED', "SELECT pg_advisory_xact_lock(hashtext('millrace.alter'))"],
    release: 'COMMIT',
    abort: 'ROLLBACK',
  }),
  waitForWriters: (table) => `LOCK TABLE ${table} IN SHARE ROW EXCLUSIVE MODE`,
  cascadingTables: `SELECT conrelid::regclass::text,
      CASE WHEN NOT (has_schema_privilege(connamespace, 'USAGE') AND has_any_column_privilege(conrelid, 'SELECT')) THEN 'denied' END
    FROM pg_constraint
    WHERE confrelid = to_regclass($1) AND conrelid <> confrelid AND conparentid = 0 AND confdeltype IN ('c', 'n', 'd')`,
  requiredColumnOf(error) {
    const { code, column } = error as { readonly code?: unknown; readonly column?: string };
    return code === NOT_NULL_VIOLATION ? (column ?? null) : null;
  },
  isValueError: (error) => String((error as { readonly code?: unknown }).code).startsWith('22'),
};

/** The expression must give the same result in the session of an operator, whose time zone may not be UTC. */
function converted(value: string, { capacity }: ColumnDefinition, type: string): string {
  const from = kindOf(capacity);
  const to = kindOf(capacityOf(type));
  const brackets = capacity.kind === 'array' ? '[]' : '';
  // The direct cast keeps only 15 digits of a double.
  if (from === 'float' && to === 'exact') return `${value}::text${brackets}::${type}`;
  // The direct cast reads a backslash as an escape.
  if (capacity.kind === 'text' && type === 'bytea') return `convert_to(${value}, 'UTF8')`;
  if (from === 'boolean' && to === 'exact') return `${value}::int${brackets}::${type}`;
  return type === 'timestamptz' && from !== 'timestamptz' ? `${value}::timestamp AT TIME ZONE 'UTC'` : `${value}::${type}`;
}

function kindOf(capacity: Capacity): Capacity['kind'] {
  return capacity.kind === 'array' ? capacity.element.kind : capacity.kind;
}
