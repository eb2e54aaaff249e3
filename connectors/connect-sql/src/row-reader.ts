/** Reads the new rows of one table or query. The offset of a record never covers a row that comes after it. */
import type { SourcePosition, SourceRecord } from '@millrace/connect';
import { Calendar } from './calendar.js';
import { standardType } from './cells.js';
import { mappedColumns } from './column-mappings.js';
import { columnsOf, type Column, type Connection, type Dialect, type Row } from './dialect.js';
import { jdbcOffsetOf, positionOf } from './jdbc-offsets.js';
import type { Origin } from './origins.js';
import { fittingRows, readPage } from './pages.js';
import { recordMaker, type Warn, type RecordMaker } from './row-records.js';
import type { SourceSettings } from './source-options.js';

/** How one poll finds its rows. */
interface Plan {
  readonly keyNames: readonly string[];
  /** The columns without nulls. */
  readonly required: readonly string[];
  /** Expressions for the timestamp and the ID. Null if the mode has none. */
  readonly time: string | null;
  readonly id: string | null;
  /** Those of the two that are not null. Their values are appended to each row. */
  readonly order: readonly string[];
}

/** The timestamps that a poll may read, in the form of their column. `end` is excluded. */
interface Period {
  readonly start: string | number | null;
  readonly end: string | number;
}

/** After these, the other tables have their turn. */
const MAX_PAGES = 50;
/** As seconds this is the year 5138, and as milliseconds 1973. */
const MAX_EPOCH_SECONDS = 1e11;

/** @throws Error if a source with this mode cannot continue at the offset */
export function checkOffset(mode: string, offset: SourcePosition): void {
  const lacksId = mode.includes('incrementing') && !isWhole(offset['incrementing']);
  const lacksTime = mode.includes('timestamp') && !['string', 'number'].includes(typeof offset['timestamp']);
  if (lacksId || lacksTime)
    throw new Error(
      `The offset does not fit mode=${mode}: expected ${lacksId ? 'a whole number in "incrementing"' : 'a value of the column in "timestamp"'}. Alter or delete the offsets`,
    );
}

export class RowReader {
  readonly origin: Origin;
  /** Whether the last poll has left rows for the next one. */
  isBehind = false;
  readonly #dialect: Dialect;
  readonly #options: SourceSettings;
  readonly #warn: Warn;
  /** The worker has all rows up to here. */
  #position: SourcePosition | null;
  #initialMs: number | null;
  /** Of the timestamps. Null until the first one is read. */
  #calendar: Calendar | null = null;
  #isValidated = false;
  #fittingRows = Infinity;
  /** Kept while the columns stay the same, because converters cache by the identity of a schema. */
  #maker: { readonly shape: string; readonly make: RecordMaker } | null = null;

  constructor(origin: Origin, dialect: Dialect, options: SourceSettings, offset: SourcePosition | null, warn: Warn) {
    this.origin = origin;
    this.#dialect = dialect;
    this.#options = options;
    this.#warn = warn;
    this.#position = options.mode === 'bulk' ? null : offset;
    this.#initialMs = options['timestamp.initial'];
  }

  async *poll(connection: Connection): AsyncGenerator<readonly SourceRecord[]> {
    this.isBehind = false;
    if (this.#position !== null) checkOffset(this.#options.mode, this.#position);
    const plan = await this.#plan(connection);
    if (!this.#isValidated && this.#options['validate.non.null']) await this.#validate(connection, plan);
    this.#isValidated = true;
    const period = plan.time === null ? null : await this.#period(connection, plan.time);
    if (plan.time !== null && period === null) return;
    yield* plan.id === null ? this.#stream(connection, plan, period) : this.#pages(connection, plan, period);
  }

  /** With an ID, each row has its own position. So each batch is a query, and no lock is held while the worker is busy. */
  async *#pages(connection: Connection, plan: Plan, period: Period | null): AsyncGenerator<readonly SourceRecord[]> {
    for (let count = 0; count < MAX_PAGES; count++) {
      const maxRows = Math.min(this.#options['batch.max.rows'], this.#fittingRows);
      const { sql, parameters } = this.#select(plan, period);
      const page = await readPage(connection, `${sql} LIMIT ${maxRows + 1} ${this.#suffix()}`, parameters, maxRows);
      const { columns, rows, next } = page;
      if (rows.length === 0) return;
      this.#fittingRows = fittingRows(page);
      const offsets = (next === null ? rows : [...rows, next]).map((row) => ({
        ...(plan.time !== null && { timestamp: storable(row.at(-2)) }),
        incrementing: idOf(row, plan),
      }));
      const last = offsets[rows.length - 1]!;
      // The next page would skip the second of two such rows.
      if (JSON.stringify(last) === JSON.stringify(offsets[rows.length]))
        throw new Error(`several rows have ${last.incrementing} in ${plan.id}. Set incrementing.column.name to a unique column`);
      const make = this.#makerOf(columns, plan);
      this.#position = last;
      yield rows.map((row, index) => make(row, this.#offsetOf(offsets[index]!)));
      if (next === null) return;
    }
    this.isBehind = true;
  }

  /** Rows can share a timestamp, and only the last of them may move the offset. So each row waits until the next one is known. */
  async *#stream(connection: Connection, plan: Plan, period: Period | null): AsyncGenerator<readonly SourceRecord[]> {
    const { sql, parameters } = this.#select(plan, period);
    const recordOf = (row: Row, next: Row | null): SourceRecord => {
      if (plan.time !== null && row.at(-1) !== next?.at(-1)) this.#position = { timestamp: storable(row.at(-1)) };
      return this.#maker!.make(row, this.#offsetOf(this.#position));
    };
    let held: Row[] = [];
    for await (const { columns, rows } of connection.stream(`${sql} ${this.#suffix()}`, parameters, this.#options['batch.max.rows'])) {
      if (held.length === 0) this.#makerOf(columns, plan);
      const known = [...held, ...rows];
      held = known.slice(-1);
      if (known.length > 1) yield known.slice(0, -1).map((row, index) => recordOf(row, known[index + 1]!));
    }
    if (held.length > 0) yield held.map((row) => recordOf(row, null));
  }

  #offsetOf(position: SourcePosition | null): SourcePosition | null {
    return this.#options.isJdbc && position !== null && this.#calendar !== null ? jdbcOffsetOf(position, this.#calendar) : position;
  }

  /** A limit could end between rows with the same timestamp, and the offset would then skip the rest of them. */
  #suffix(): string {
    const { mode, 'query.suffix': suffix } = this.#options;
    return mode === 'bulk' ? suffix : suffix.replace(/^(?:LIMIT\s+\d+|FETCH\s+(?:FIRST|NEXT)\s+\d+\s+ROWS?\s+ONLY)/i, '');
  }

  #select({ time, id, order }: Plan, period: Period | null): { sql: string; parameters: unknown[] } {
    const parameters: unknown[] = [];
    if (order.length === 0) return { sql: `SELECT * FROM ${this.origin.from} t`, parameters };
    const bind = (value: unknown): string => this.#dialect.placeholder(parameters.push(value));
    const conditions = id === null ? [] : [`${id} IS NOT NULL`];
    if (period !== null) conditions.push(`${time} < ${bind(period.end)}`);
    if (this.#position !== null) {
      // The ID is checked to be a whole number. As a parameter, it could be compared as text or as a floating-point number.
      const { timestamp, incrementing } = this.#position;
      if (time === null) conditions.push(`${id} > ${incrementing}`);
      else if (id === null) conditions.push(`${time} > ${bind(timestamp)}`);
      else conditions.push(`${time} >= ${bind(timestamp)} AND (${time} > ${bind(timestamp)} OR ${id} > ${incrementing})`);
    } else if (period !== null && period.start !== null) conditions.push(`${time} >= ${bind(period.start)}`);
    return {
      sql: `SELECT t.*, ${order.join()} FROM ${this.origin.from} t WHERE ${conditions.join(' AND ')} ORDER BY ${order.join()}`,
      parameters,
    };
  }

  async #plan(connection: Connection): Promise<Plan> {
    const { mode, isJdbc } = this.#options;
    const { name, from, fullNames } = this.origin;
    const mapped = (option: 'incrementing.column.mapping' | 'timestamp.columns.mapping'): readonly string[] | null =>
      mappedColumns(option, this.#options[option], fullNames);
    const idName = mapped('incrementing.column.mapping')?.[0] ?? this.#options['incrementing.column.name'];
    const timeNames = mapped('timestamp.columns.mapping') ?? this.#options['timestamp.column.name'];
    const keys = name === null ? [] : (await connection.query(this.#dialect.primaryKey, [name.table, name.schema])).rows;
    const keyNames = keys.map(([key]) => String(key));
    const columns = await columnsOf(connection, from);
    const names = columns.map((column) => column.name);
    // An outer join puts nulls into columns that have none in their table.
    const mayAddNulls = /\b(?:LEFT|RIGHT|FULL|ROLLUP|CUBE|GROUPING)\b/i.test(this.#options.query);
    const required = isJdbc && !mayAddNulls ? columns.filter((column) => column.isRequired).map((column) => column.name) : [];
    const find = (option: string, wanted: string): string => {
      const found = names.includes(wanted) ? wanted : names.find((one) => one.toLowerCase() === wanted.toLowerCase());
      if (found === undefined) throw new Error(`${option}=${wanted}: expected one of the columns ${names.join(', ')}`);
      return `t.${this.#dialect.quoted(found)}`;
    };
    const id = mode.includes('incrementing')
      ? find('incrementing.column.name', idName === '' && keyNames.length === 1 ? keyNames[0]! : idName)
      : null;
    const times = mode.includes('timestamp') ? timeNames.map((one) => find('timestamp.column.name', one)) : [];
    const time = times.length > 1 ? `COALESCE(${times.join()})` : (times[0] ?? null);
    return { keyNames, required, time, id, order: [time, id].filter((one) => one !== null) };
  }

  async #validate(connection: Connection, { order }: Plan): Promise<void> {
    for (const column of order) {
      const { rows } = await connection.query(`SELECT 1 FROM ${this.origin.from} t WHERE ${column} IS NULL LIMIT 1`);
      if (rows.length > 0)
        throw new Error(`rows with NULL in ${column} would never be read. Give them a value, or set validate.non.null=false`);
    }
  }

  /** Null if there are no rows. The newest row shows the form of the timestamps, for which SQLite has no type. */
  async #period(connection: Connection, time: string): Promise<Period | null> {
    const nowMs = Number((await connection.query(`SELECT ${this.#dialect.now}`)).rows[0]![0]) * 1_000;
    if (this.#initialMs === -1) this.#initialMs = nowMs;
    const { columns, rows } = await connection.query(
      `SELECT ${time} FROM ${this.origin.from} t WHERE ${time} IS NOT NULL ORDER BY 1 DESC LIMIT 1`,
    );
    if (rows.length === 0) return null;
    const sample = String(rows[0]![0]);
    if (!/^(?:[\d.]+$|\d{4,}-\d\d-\d\d|-?infinity)/.test(sample))
      throw new Error(`${time} has the value ${sample}: expected a timestamp, or seconds or milliseconds since the epoch`);
    const isUtc = sample.endsWith('Z') || standardType({ schema: columns[0]!.schema, value: null }) === 'timestamptz';
    const calendar = (this.#calendar ??= new Calendar(isUtc ? 'UTC' : this.#options['db.timezone']));
    if (this.#options.isJdbc && this.#position !== null) this.#position = positionOf(this.#position, sample, calendar);
    const like = (ms: number): string | number => timeLike(sample, ms, calendar);
    return {
      start: this.#initialMs === null ? null : like(this.#initialMs),
      end: like(nowMs - this.#options['timestamp.delay.interval.ms']),
    };
  }

  #makerOf(selected: readonly Column[], { order, keyNames, required }: Plan): RecordMaker {
    const columns = selected
      .slice(0, selected.length - order.length)
      .map((column) => ({ ...column, isRequired: required.includes(column.name) }));
    const shape = JSON.stringify([columns, keyNames]);
    if (this.#maker?.shape !== shape) this.#maker = { shape, make: recordMaker(this.origin, columns, keyNames, this.#options, this.#warn) };
    return this.#maker.make;
  }
}

/** Rounds down to a second: a column without fractions can get more rows with the current second, and an offset there would skip them. */
function timeLike(sample: string, ms: number, calendar: Calendar): string | number {
  if (!Number.isNaN(Number(sample))) return Math.floor(ms / 1_000) * (Number(sample) > MAX_EPOCH_SECONDS ? 1_000 : 1);
  const [day = '', clock] = new Date(calendar.wallOf(ms)).toISOString().split(/[T.]/);
  return sample.length === day.length ? day : `${day}${sample[day.length] === 'T' ? 'T' : ' '}${clock}`;
}

function idOf(row: Row, { id }: Plan): string | number {
  const value = storable(row.at(-1));
  if (!isWhole(value)) throw new Error(`${id} has the value ${value}: expected a whole number for incrementing.column.name`);
  return value;
}

function isWhole(value: SourcePosition[string] | undefined): boolean {
  return /^-?\d+$/.test(String(value));
}

/** Offsets are JSON, so large numbers are text. */
function storable(value: Row[number] | undefined): string | number {
  if (typeof value === 'number') return value;
  const text = String(value);
  return isWhole(text) && Number.isSafeInteger(Number(text)) ? Number(text) : text;
}
