/**
 * IDs and timestamps are assigned before the commit, so a row can become visible after a later one. A poll therefore takes a bound first,
 * and reads up to it only when no open transaction can add a row below it.
 */
import type { Connection } from './dialect.js';

/** The rows between the position of a source and its bound. */
export interface RowRange {
  /** The SQL after FROM. Its alias in the other members is `t`. */
  readonly from: string;
  /** Null unless the rows are known to be in this table, and not behind a view or query. */
  readonly table: string | null;
  readonly where: string;
  readonly parameters: readonly unknown[];
  /** Expressions that tell the rows apart, and change with their place in the order. */
  readonly identity: readonly string[];
  /** False if the bound is an ID. */
  readonly isByTime: boolean;
}

/** Names what can still add rows to a range, or returns null if nothing can. @param ageMs the time since the bound was taken */
export type WriteWatch = (connection: Connection, ageMs: number) => Promise<string | null>;

export interface OpenWrites {
  /** Whether the server gets the rows from another one, whose open transactions it cannot show. @param from the SQL after FROM */
  isStandby(connection: Connection, from: string): Promise<boolean>;
  /** Transactions that begin after the first call must not keep the watch waiting, or a busy table would never be read. */
  watch(range: RowRange): WriteWatch;
}

export const DELAY_REMEDY = 'set timestamp.delay.interval.ms above the duration of your longest transaction';
