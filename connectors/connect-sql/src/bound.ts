/** The end of a poll's rows. It is settled when no open transaction can add a row before it. */
import type { SourcePosition } from '@millrace/connect';
import type { Connection, Dialect } from './dialect.js';
import { DELAY_REMEDY, type WriteWatch } from './open-writes.js';
import type { Origin } from './origins.js';
import { idOf, noLimits, rangeOf, type Limits, type Period, type Plan } from './row-range.js';

/** Where the rows of a bound begin. */
interface Start {
  readonly dialect: Dialect;
  readonly origin: Origin;
  readonly plan: Plan;
  readonly position: SourcePosition | null;
  /** Above 0, it replaces the wait for transactions. */
  readonly delayMs: number;
}

/** A longer wait for a transaction appears in the status of the task. */
const LONG_WAIT_MS = 30_000;

export class Bound {
  readonly limits: Limits;
  /** Why rows have been held back for a long time. Null if they have not. */
  longWait: string | null = null;
  readonly #start: Start;
  /** By the clock of the database. */
  readonly #takenMs: number;
  /** Null once the bound is settled. */
  #watch: WriteWatch | null;

  /** The period already ends before the delay. */
  static ofPeriod(start: Start, period: Period, nowMs: number): Bound {
    const limits = { period, lastId: null };
    return new Bound(start, limits, nowMs, start.delayMs > 0 ? null : watchOf(start, limits));
  }

  /** Null if there are no new rows. Without IDs or concurrent writers, the bound has no limits. */
  static async ofLastId(start: Start, connection: Connection): Promise<Bound | null> {
    const { dialect, origin, plan, position, delayMs } = start;
    if (plan.id === null || dialect.openWrites === undefined) return new Bound(start, noLimits, 0, null);
    const within = (limits: Limits): string => `FROM ${origin.from} t WHERE ${rangeOf(dialect, plan, position, limits).where}`;
    const [last] = (await connection.query(`SELECT ${plan.id} ${within(noLimits)} ORDER BY 1 DESC LIMIT 1`)).rows;
    if (last === undefined) return null;
    const limits = { period: null, lastId: idOf(last, plan) };
    if (position !== null) {
      // IDs without a gap leave no room for a late row, so they need not wait for any transaction.
      const count = (await connection.query(`SELECT COUNT(DISTINCT ${plan.id}) ${within(limits)}`)).rows[0]![0];
      if (BigInt(String(position['incrementing'])) + BigInt(String(count)) === BigInt(limits.lastId))
        return new Bound(start, limits, 0, null);
    }
    const delay: WriteWatch = async (_connection, ageMs) => (ageMs < delayMs ? 'the delay' : null);
    return new Bound(start, limits, await nowMsOf(connection, dialect), delayMs > 0 ? delay : watchOf(start, limits));
  }

  private constructor(start: Start, limits: Limits, takenMs: number, watch: WriteWatch | null) {
    this.limits = limits;
    this.#start = start;
    this.#takenMs = takenMs;
    this.#watch = watch;
  }

  async isSettled(connection: Connection): Promise<boolean> {
    if (this.#watch === null) return true;
    const ageMs = (await nowMsOf(connection, this.#start.dialect)) - this.#takenMs;
    const awaited = await this.#watch(connection, ageMs);
    if (awaited === null) this.#watch = null;
    const isLong = awaited !== null && ageMs >= LONG_WAIT_MS && this.#start.delayMs === 0 && (await this.#hasNewRows(connection));
    this.longWait = isLong ? `new rows wait for ${awaited}, which can still commit earlier rows. End it, or ${DELAY_REMEDY}` : null;
    return awaited === null;
  }

  async #hasNewRows(connection: Connection): Promise<boolean> {
    const { dialect, origin, plan, position } = this.#start;
    const { where, parameters } = rangeOf(dialect, plan, position, noLimits);
    return (await connection.query(`SELECT 1 FROM ${origin.from} t WHERE ${where} LIMIT 1`, parameters)).rows.length > 0;
  }
}

export async function nowMsOf(connection: Connection, { now }: Dialect): Promise<number> {
  return Number((await connection.query(`SELECT ${now}`)).rows[0]![0]) * 1_000;
}

function watchOf({ dialect, origin, plan, position }: Start, limits: Limits): WriteWatch | null {
  const range = {
    ...rangeOf(dialect, plan, position, limits),
    from: origin.from,
    // Only a table has a primary key.
    table: plan.keyNames.length > 0 ? origin.name!.table : null,
    identity: [...plan.order, ...plan.keyNames.map((name) => `t.${dialect.quoted(name)}`)],
    isByTime: plan.time !== null,
  };
  return dialect.openWrites?.watch(range) ?? null;
}
