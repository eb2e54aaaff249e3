/** The order in which a source polls rows, and the SQL for a part of that order. */
import type { SourcePosition } from '@millrace/connect';
import type { Dialect, Row } from './dialect.js';

/** How one poll finds its rows. */
export interface Plan {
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
export interface Period {
  readonly start: string | number | null;
  readonly end: string | number;
}

/** Where a poll must stop. A mode has either a period or a last ID, unless it needs no bound. */
export interface Limits {
  readonly period: Period | null;
  readonly lastId: string | number | null;
}

export const noLimits: Limits = { period: null, lastId: null };

/** The condition for the rows after the position. */
export function rangeOf(
  dialect: Dialect,
  { time, id }: Plan,
  position: SourcePosition | null,
  { period, lastId }: Limits,
): { where: string; parameters: unknown[] } {
  const parameters: unknown[] = [];
  const bind = (value: unknown): string => dialect.placeholder(parameters.push(value));
  const conditions = [`${id ?? time} IS NOT NULL`];
  if (lastId !== null) conditions.push(`${id} <= ${lastId}`);
  if (period !== null) conditions.push(`${time} < ${bind(period.end)}`);
  if (position !== null) {
    // The ID is checked to be a whole number. As a parameter, it could be compared as text or as a floating-point number.
    const { timestamp, incrementing } = position;
    if (time === null) conditions.push(`${id} > ${incrementing}`);
    else if (id === null) conditions.push(`${time} > ${bind(timestamp)}`);
    else conditions.push(`${time} >= ${bind(timestamp)} AND (${time} > ${bind(timestamp)} OR ${id} > ${incrementing})`);
  } else if (period !== null && period.start !== null) conditions.push(`${time} >= ${bind(period.start)}`);
  return { where: conditions.join(' AND '), parameters };
}

export function idOf(row: Row, { id }: Plan): string | number {
  const value = storable(row.at(-1));
  if (!isWhole(value)) throw new Error(`${id} has the value ${value}: expected a whole number for incrementing.column.name`);
  return value;
}

export function isWhole(value: SourcePosition[string] | undefined): boolean {
  return /^-?\d+$/.test(String(value));
}

/** Offsets are JSON, so large numbers are text. */
export function storable(value: Row[number] | undefined): string | number {
  if (typeof value === 'number') return value;
  const text = String(value);
  return isWhole(text) && Number.isSafeInteger(Number(text)) ? Number(text) : text;
}
