/** Queries for the rows of a table. Each value has the same text as in a change. */
import { emptyRow, fullName, Unreadable, type ChunkRange, type Row } from '@millrace/connect-sql/internal';
import { kindOf, labelsOf, type Column } from '../ddl/table.js';
import { quoted, textLiteral, type Client } from '../wire/client.js';
import type { ServerError } from '../wire/packets.js';
import type { Described } from './definitions.js';

export interface Range extends Partial<ChunkRange> {
  /** A query that stands for the table. */
  readonly source?: string | null;
  readonly condition?: string | null;
  readonly isLocking?: boolean;
}

/** For a table and for a column. */
const denied = [1142, 1143];
/** An unknown database, column or table, which later DDL in the log explains. */
const outdated = [1049, 1054, 1146];

/** The log needs no SELECT privilege, but the snapshot after a truncate event does. */
export async function checkReadable(client: Client, { name, table }: Described): Promise<void> {
  const list = ['1', ...table.columns.map((column) => quoted(column))].join(', ');
  await client.query(`SELECT ${list} FROM ${quoted(name.schema, name.table)} LIMIT 0`).catch((error: ServerError) => {
    if (denied.includes(error.errno))
      throw new Unreadable(`${error.message}. Remedy: grant SELECT on ${fullName(name)}.`, { cause: error });
    if (!outdated.includes(error.errno)) throw error;
  });
}

export async function* readRows(client: Client, described: Described, range: Range, maxRows: number): AsyncGenerator<Row[], void> {
  const { source = null, condition = null, order = [], after, upTo, isDescending, limit, isLocking } = range;
  const columnOf = (name: string): Column => {
    const found = described.definition.columns.find((column) => column.name === name);
    if (found === undefined) throw new Error(`the column ${name} is unknown`);
    return found;
  };
  const columns = [...new Set([...described.table.columns, ...order])].map(columnOf);
  const from = source === null ? quoted(described.name.schema, described.name.table) : `(${source.replace(/;\s*$/, '')}\n) AS source`;
  let given: readonly string[] | null = null as string[] | null;
  if (source !== null)
    await client.stream(`SELECT * FROM ${from} LIMIT 0`, 1, (names) => (given = names.map((name) => name.toLowerCase()))).next();
  const list = columns.map(
    (column, index) => `${given?.includes(column.name.toLowerCase()) === false ? 'NULL' : expressionOf(column)} AS \`#${index}\``,
  );
  const where = [condition, after && beyond(order.map(columnOf), after, '>', false), upTo && beyond(order.map(columnOf), upTo, '<', true)];
  const sql = [
    `SELECT ${list.join(', ') || '1'} FROM ${from} WHERE ${where.flatMap((one) => (one ? `(${one}\n)` : [])).join(' AND ') || 'TRUE'}`,
    order.length === 0 ? '' : `ORDER BY ${order.map((name) => quoted(name) + (isDescending === true ? ' DESC' : '')).join(', ')}`,
    limit === undefined ? '' : `LIMIT ${limit}`,
    isLocking === true ? 'LOCK IN SHARE MODE' : '',
  ];
  const isFloating = columns.map((column) => ['float', 'double'].includes(kindOf(column)));
  for await (const batch of client.stream(sql.join(' '), maxRows))
    yield batch.map((values) => {
      const row = emptyRow();
      for (const [index, { name }] of columns.entries())
        row[name] = isFloating[index]! && values[index] !== null ? String(Number(values[index])) : values[index];
      return row;
    });
}

/** As text, a FLOAT has only six digits, YEAR(2) has no century, and ZEROFILL adds zeros. */
function expressionOf(column: Column): string {
  const [name, kind] = [quoted(column.name), kindOf(column)];
  if (kind === 'float' || kind === 'double') return `${name} + 0e0`;
  if (kind === 'uuid' || kind === 'inet') return `CAST(${name} AS BINARY(${/4/.test(column.typeName) ? 4 : 16}))`;
  if (kind === 'enum' || kind === 'set') return `CONVERT(${name} USING utf8mb4)`;
  if (kind === 'year' && column.length === 2) return `YEAR(${name})`;
  if (kind === 'bit') return `CAST(${name} AS UNSIGNED)`;
  return kind === 'year' || /ZEROFILL/i.test(column.typeName) ? `${name} + 0` : name;
}

/** MariaDB uses no index for a comparison of rows, so it is spelled out. */
function beyond(columns: readonly Column[], key: readonly string[], operator: string, isInclusive: boolean): string {
  const compare = (index: number, sign: string): string =>
    `${quoted(columns[index]!.name)} ${sign} ${literalOf(columns[index]!, key[index]!)}`;
  const last = columns.length - 1;
  let condition = compare(last, isInclusive ? `${operator}=` : operator);
  for (let index = last - 1; index >= 0; index--) condition = `${compare(index, operator)} OR ${compare(index, '=')} AND (${condition})`;
  return condition;
}

/** ENUM and SET are sorted by their numbers. */
function literalOf(column: Column, text: string): string {
  const kind = kindOf(column);
  if (kind === 'enum') return String(labelsOf(column).indexOf(text) + 1);
  if (kind === 'set')
    return String(labelsOf(column).reduce((bits, label, index) => bits + (text.split(',').includes(label) ? 1n << BigInt(index) : 0n), 0n));
  if (['bytes', 'uuid', 'inet'].includes(kind)) return `x'${Buffer.from(text, 'latin1').toString('hex')}'`;
  if (kind === 'float' || kind === 'double') return Number(text).toExponential();
  return kind !== 'text' && /^-?[\d.]+$/.test(text) ? text : textLiteral(text);
}
