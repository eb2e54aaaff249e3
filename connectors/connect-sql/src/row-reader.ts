/** Reads the new rows of one table or query. The offset of a record never covers a row that comes after it. */
import { RetriableError, type SourcePosition, type SourceRecord } from '@millrace/connect';
import { checkFollowed, queryStamp } from '@millrace/connect/internal';
import { Bound, nowMsOf } from './bound.js';
import { Calendar } from './calendar.js';
import { standardType } from './cells.js';
import { mappedColumns } from './column-mappings.js';
import { columnsOf, type Column, type Connection, type Dialect, type Row } from './dialect.js';
import { jdbcOffsetOf, positionOf } from './jdbc-offsets.js';
import { DELAY_REMEDY } from './open-writes.js';
import type { Origin } from './origins.js';
import { fittingRows, readPage } from './pages.js';
import { idOf, isWhole, rangeOf, storable, type Limits, type Period, type Plan } from './row-range.js';
import { recordMaker, type RecordMaker } from './row-records.js';
import type { SourceSettings } from './source-options.js';

/** An application can read the clock shortly before its transaction begins. */
const CLOCK_MARGIN_MS = 1_000;
/** After these, the other tables have their turn. */
const MAX_PAGES = 50;
/** As seconds this is the year 5138, and as milliseconds 1973. */
const MAX_EPOCH_SECONDS = 1e11;
const ID_OPTION = 'incrementing.column.name';
const TIME_OPTION = 'timestamp.column.name';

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
  /** Why rows have been held back for a long time. Null if they have not. */
  longWait: string | null = null;
  readonly #dialect: Dialect;
  readonly #options: SourceSettings;
  /** The worker has all rows up to here. */
  #position: SourcePosition | null;
  /** Ties offsets to the query, and to the columns that the source follows. */
  #stamp: SourcePosition;
  #initialMs: number | null;
  /** Of the timestamps. Null until the first one is read. */
  #calendar: Calendar | null = null;
  /** Kept until all rows within it are read. A newer one would wait for newer transactions, possibly forever. */
  #bound: Bound | null = null;
  #isValidated = false;
  #fittingRows = Infinity;
  /** Kept while the columns stay the same, because converters cache by the identity of a schema. */
  #maker: { readonly shape: string; readonly make: RecordMaker } | null = null;

  constructor(origin: Origin, dialect: Dialect, options: SourceSettings, offset: SourcePosition | null) {
    this.origin = origin;
    this.#dialect = dialect;
    this.#options = options;
    this.#position = options.mode === 'bulk' ? null : offset;
    // The columns before the first FROM do not choose the rows.
    const rows = options.query.replace(/^.*?\bFROM\b|;$/gis, '');
    // Spaces and case matter only in quotes.
    const plain = rows.replace(/('[^']*'|"[^"]*")|[^'"]+/g, (part, quoted?: string) => quoted ?? part.toLowerCase().replace(/\s+/g, ''));
    this.#stamp = origin.name === null ? queryStamp(plain, this.#position, options) : {};
    this.#initialMs = options['timestamp.initial'];
  }

  async *poll(connection: Connection): AsyncGenerator<readonly SourceRecord[]> {
    this.isBehind = false;
    this.longWait = null;
    if (this.#position !== null) checkOffset(this.#options.mode, this.#position);
    const plan = await this.#plan(connection);
    await this.#refuseStandby(connection, plan);
    if (!this.#isValidated && this.#options['validate.non.null']) await this.#validate(connection, plan);
    this.#isValidated = true;
    if (this.#bound !== null) yield* this.#read(connection, plan, this.#bound);
    if (this.#bound !== null) return;
    this.#bound = await this.#takeBound(connection, plan);
    if (this.#bound !== null) yield* this.#read(connection, plan, this.#bound);
  }

  /** Reads nothing while a transaction can still add rows within the bound. */
  async *#read(connection: Connection, plan: Plan, bound: Bound): AsyncGenerator<readonly SourceRecord[]> {
    const isSettled = await bound.isSettled(connection);
    this.longWait = bound.longWait;
    if (!isSettled) return;
    yield* plan.id === null ? this.#stream(connection, plan, bound.limits) : this.#pages(connection, plan, bound.limits);
    if (!this.isBehind) this.#bound = null;
  }

  /** Null if there is nothing to read. */
  async #takeBound(connection: Connection, plan: Plan): Promise<Bound | null> {
    const nowMs = await nowMsOf(connection, this.#dialect);
    const period = plan.time === null ? null : await this.#period(connection, plan.time, nowMs);
    const delayMs = this.#options['timestamp.delay.interval.ms'];
    const start = { dialect: this.#dialect, origin: this.origin, plan, position: this.#position, delayMs };
    if (plan.time !== null) return period === null ? null : Bound.ofPeriod(start, period, nowMs);
    return Bound.ofLastId(start, connection);
  }

  /** @throws Error if the source must wait for transactions, but cannot see them */
  async #refuseStandby(connection: Connection, { order }: Plan): Promise<void> {
    if (order.length === 0 || this.#options['timestamp.delay.interval.ms'] > 0) return;
    if ((await this.#dialect.openWrites?.isStandby(connection, this.origin.from)) !== true) return;
    const message = `the server is a standby or a replica, so the source cannot see open transactions and would miss their rows. Read from the primary, or ${DELAY_REMEDY}`;
    // During a switchover, a new connection may find the new primary.
    throw this.#isValidated ? new RetriableError(message) : new Error(message);
  }

  /** With an ID, each row has its own position. So each batch is a query, and no lock is held while the worker is busy. */
  async *#pages(connection: Connection, plan: Plan, limits: Limits): AsyncGenerator<readonly SourceRecord[]> {
    for (let count = 0; count < MAX_PAGES; count++) {
      const maxRows = Math.min(this.#options['batch.max.rows'], this.#fittingRows);
      const { sql, parameters } = this.#select(plan, limits);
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
      const records = rows.map((row, index) => make(row, this.#offsetOf(offsets[index]!)));
      this.#position = last;
      yield records;
      if (next === null) return;
    }
    this.isBehind = true;
  }

  /** Rows can share a timestamp, and only the last of them may move the offset. So each row waits until the next one is known. */
  async *#stream(connection: Connection, plan: Plan, limits: Limits): AsyncGenerator<readonly SourceRecord[]> {
    const { sql, parameters } = this.#select(plan, limits);
    /** The position moves only if every row has become a record. */
    const recordsOf = (rows: readonly Row[], after: Row | null): SourceRecord[] => {
      let position = this.#position;
      const records = rows.map((row, index) => {
        if (plan.time !== null && row.at(-1) !== (rows[index + 1] ?? after)?.at(-1)) position = { timestamp: storable(row.at(-1)) };
        return this.#maker!.make(row, this.#offsetOf(position));
      });
      this.#position = position;
      return records;
    };
    let held: Row[] = [];
    for await (const { columns, rows } of connection.stream(`${sql} ${this.#suffix()}`, parameters, this.#options['batch.max.rows'])) {
      if (held.length === 0) this.#makerOf(columns, plan);
      const known = [...held, ...rows];
      held = known.slice(-1);
      if (known.length > 1) yield recordsOf(known.slice(0, -1), held[0]!);
    }
    if (held.length > 0) yield recordsOf(held, null);
  }

  #offsetOf(position: SourcePosition | null): SourcePosition | null {
    if (position === null) return null;
    const offset = this.#options.isJdbc && this.#calendar !== null ? jdbcOffsetOf(position, this.#calendar) : position;
    return { ...offset, ...this.#stamp };
  }

  /** A limit could end between rows with the same timestamp, and the offset would then skip the rest of them. */
  #suffix(): string {
    const { mode, 'query.suffix': suffix } = this.#options;
    return mode === 'bulk' ? suffix : suffix.replace(/^(?:LIMIT\s+\d+|FETCH\s+(?:FIRST|NEXT)\s+\d+\s+ROWS?\s+ONLY)/i, '');
  }

  #select(plan: Plan, limits: Limits): { sql: string; parameters: unknown[] } {
    const order = plan.order.join();
    if (order === '') return { sql: `SELECT * FROM ${this.origin.from} t`, parameters: [] };
    const { where, parameters } = rangeOf(this.#dialect, plan, this.#position, limits);
    return { sql: `SELECT t.*, ${order} FROM ${this.origin.from} t WHERE ${where} ORDER BY ${order}`, parameters };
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
      return found;
    };
    const orKey = (column: string): string => (column === '' && keyNames.length === 1 ? keyNames[0]! : column);
    const idColumn = mode.includes('incrementing') ? find(ID_OPTION, orKey(idName)) : null;
    const timeColumns = mode.includes('timestamp') ? timeNames.map((one) => find(TIME_OPTION, one)) : [];
    if (idColumn !== null) {
      const stored = this.#position?.[ID_OPTION];
      checkFollowed(ID_OPTION, typeof stored === 'string' ? orKey(stored) : null, idColumn, this.#options);
      // An empty name stands for the primary key, so the offset still fits after a rename that needs no new config.
      this.#stamp = { ...this.#stamp, [ID_OPTION]: idName === '' ? '' : idColumn };
    }
    if (timeColumns.length > 0) {
      checkFollowed(TIME_OPTION, this.#position?.[TIME_OPTION], timeColumns.join(), this.#options);
      this.#stamp = { ...this.#stamp, [TIME_OPTION]: timeColumns.join() };
    }
    const expressionOf = (column: string): string => `t.${this.#dialect.quoted(column)}`;
    const id = idColumn === null ? null : expressionOf(idColumn);
    const times = timeColumns.map(expressionOf);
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
  async #period(connection: Connection, time: string, nowMs: number): Promise<Period | null> {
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
      end: like(nowMs - (this.#options['timestamp.delay.interval.ms'] || (this.#dialect.openWrites === undefined ? 0 : CLOCK_MARGIN_MS))),
    };
  }

  #makerOf(selected: readonly Column[], { order, keyNames, required }: Plan): RecordMaker {
    const columns = selected
      .slice(0, selected.length - order.length)
      .map((column) => ({ ...column, isRequired: required.includes(column.name) }));
    const shape = JSON.stringify([columns, keyNames]);
    if (this.#maker?.shape !== shape) this.#maker = { shape, make: recordMaker(this.origin, columns, keyNames, this.#options) };
    return this.#maker.make;
  }
}

/** Rounds down to a second: a column without fractions can get more rows with the current second, and an offset there would skip them. */
function timeLike(sample: string, ms: number, calendar: Calendar): string | number {
  if (!Number.isNaN(Number(sample))) return Math.floor(ms / 1_000) * (Number(sample) > MAX_EPOCH_SECONDS ? 1_000 : 1);
  const [day = '', clock] = new Date(calendar.wallOf(ms)).toISOString().split(/[T.]/);
  return sample.length === day.length ? day : `${day}${sample[day.length] === 'T' ? 'T' : ' '}${clock}`;
}
