/** How the sink reads and changes the columns of MySQL and MariaDB. */
import type { Capacity, Connection, Evolution } from '@millrace/connect-sql';
import { capacityOf as standardCapacity, JSON_SCHEMA } from '@millrace/connect-sql/internal';

/** These are limits in bytes. The server's error names the column if a value has fewer characters but more bytes. */
const textLengths = new Map(Object.entries({ tinytext: 255, text: 65_535, mediumtext: 16_777_215, longtext: Infinity }));
/** Out of range, truncated, and the two errors for an incorrect value. */
const valueErrors = new Set([1264, 1265, 1292, 1366, 1406]);
const LOCK = "'millrace.alter'";
const LOCK_TIMEOUT_SECONDS = 86_400;

export const evolution: Evolution = {
  async definitionsOf(connection, table) {
    const { rows } = await connection.query(`SHOW COLUMNS FROM ${table}`);
    // MariaDB shows JSON as longtext, but tells the two apart in a result.
    const { columns } = await connection.query(`SELECT * FROM ${table} LIMIT 0`);
    const documents = new Set(columns.filter(({ schema }) => schema.name === JSON_SCHEMA).map(({ name }) => name));
    return rows.map(([name, type, , index, , extra]) => ({
      name: textOf(name),
      type: textOf(type),
      capacity: capacityOf(documents.has(textOf(name)) ? 'json' : textOf(type)),
      isKey: textOf(index) === 'PRI',
      isComputed: /(?:VIRTUAL|STORED) GENERATED/.test(textOf(extra)),
    }));
  },
  async uniqueKeysOf(connection, table) {
    const { rows } = await connection.query(`SHOW INDEX FROM ${table} WHERE Non_unique = 0`);
    const indexes = new Map<string, string[]>();
    for (const [, , index, , column] of rows) indexes.set(textOf(index), [...(indexes.get(textOf(index)) ?? []), textOf(column)]);
    return [...indexes.values()];
  },
  upsertsWithoutIndex: true,
  async changeKey(_connection, table, columns, hasKey) {
    return `ALTER TABLE ${table} ${hasKey ? 'DROP PRIMARY KEY, ' : ''}ADD PRIMARY KEY (${columns.map((name) => quoted(name)).join(', ')})`;
  },
  capacityOf,
  async changeType(connection, table, { name, type: current, capacity }, { type }) {
    let options = (await definitionOf(connection, table, name)).slice(current.length);
    // In MariaDB, this check is what makes a column JSON.
    if (capacity.kind === 'json') options = options.replace(` CHECK (json_valid(${quoted(name)}))`, '');
    if (/blob|binary/.test(type)) options = options.replace(/^(?: CHARACTER SET \w+)?(?: COLLATE \w+)?/, '');
    const modify = (to: string): string => `ALTER TABLE ${table} MODIFY ${quoted(name)} ${to}${options}`;
    const isText = capacityOf(type).kind === 'text';
    // A FLOAT as text has only six digits, and a TIMESTAMP is converted in the time zone of the session.
    if (current.startsWith('float') && isText) return [modify('double'), modify(type)];
    return current.startsWith('timestamp') ? ["SET time_zone = '+00:00'", modify(type)] : [modify(type)];
  },
  async allowNulls(connection, table, column) {
    // An ENUM can have these words in its values.
    const definition = (await definitionOf(connection, table, column)).replace(/^((?:'[^']*'|[^'])*?) NOT NULL/, '$1 NULL');
    return [`ALTER TABLE ${table} MODIFY ${quoted(column)} ${definition}`];
  },
  lock: () => ({
    take: [`DO GET_LOCK(${LOCK}, ${LOCK_TIMEOUT_SECONDS})`],
    release: `DO RELEASE_LOCK(${LOCK})`,
    abort: `DO RELEASE_LOCK(${LOCK})`,
  }),
  cascadingTables: `SELECT CONCAT(${quoting('constraint_schema')}, '.', ${quoting('table_name')}) FROM information_schema.referential_constraints
    WHERE delete_rule IN ('CASCADE', 'SET NULL') AND (constraint_schema <> unique_constraint_schema OR table_name <> referenced_table_name)
      AND ? IN (CONCAT(${quoting('unique_constraint_schema')}, '.', ${quoting('referenced_table_name')}),
        IF(unique_constraint_schema = DATABASE(), ${quoting('referenced_table_name')}, NULL))`,
  requiredColumnOf(error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return code === 'ER_BAD_NULL_ERROR' || code === 'ER_NO_DEFAULT_FOR_FIELD' ? (/ '(.*)' /s.exec(message)?.[1] ?? null) : null;
  },
  isValueError: (error) => valueErrors.has((error as NodeJS.ErrnoException).errno ?? 0),
  refusingColumnOf: ({ message }) => / for column (?:`.*`\.)?[`'](.*)[`'] at row \d+$/s.exec(message)?.[1] ?? null,
};

export function quoted(...names: readonly string[]): string {
  return names.map((name) => `\`${name.replaceAll('`', '``')}\``).join('.');
}

/** The same as an expression in SQL. */
function quoting(column: string): string {
  return `CONCAT('\`', REPLACE(${column}, '\`', '\`\`'), '\`')`;
}

function capacityOf(type: string): Capacity {
  const [, name = '', size = ''] = /^(\w+)(\([\d, ]+\))?/.exec(type) ?? [];
  const length = textLengths.get(name);
  if (length !== undefined) return { kind: 'text', length, isPadded: false };
  // The sink converts the offset of a value to UTC.
  if (name === 'datetime' || name === 'timestamp') return standardCapacity(`timestamptz${size || '(0)'}`);
  if (name === 'time') return standardCapacity(`time${size || '(0)'}`);
  // A float with a scale rounds like a decimal.
  if ((name === 'float' || name === 'double') && size !== '') return standardCapacity(`decimal${size}`);
  return standardCapacity(name === 'float' ? 'real' : name === 'boolean' ? 'tinyint' : type);
}

/** The type and all options of a column. MODIFY drops the options that it does not repeat, such as the default and the comment. */
async function definitionOf(connection: Connection, table: string, column: string): Promise<string> {
  const { rows } = await connection.query(`SHOW CREATE TABLE ${table}`);
  const start = `  ${quoted(column)} `;
  const line = textOf(rows[0]![1])
    .split('\n')
    .find((one) => one.startsWith(start));
  if (line === undefined) throw new Error(`SHOW CREATE TABLE ${table} has no column ${column}`);
  return line.slice(start.length).replace(/,$/, '');
}

/** MySQL returns some columns of SHOW as bytes. */
function textOf(value: unknown): string {
  return value instanceof Uint8Array ? Buffer.from(value).toString() : String(value);
}
