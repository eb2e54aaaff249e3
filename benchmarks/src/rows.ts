/** One row of the results: what was measured, the result of each broker, and the limit. */
import type { ClusterPart, Part } from './arguments.js';
import type { Outcome } from './macro/target.js';
import type { Spread } from './percentiles.js';

export type Unit = 'MB/s' | 'req/s' | 'ms' | 'µs' | 'MB' | 'B' | '×';

export interface Limit {
  name: string;
  value: number;
}

export interface Row {
  part: Part | ClusterPart;
  name: string;
  unit: Unit;
  /** The limit of this machine: the maximum, or for times and memory the minimum. Null if unknown. */
  limit: Limit | null;
  /** One result per broker, ours first. */
  cells: readonly Cell[];
}

export type Cell = Spread | { failed: string };

/** Creates a row from the value with this name in each broker's results. */
export function row(
  part: Part | ClusterPart,
  name: string,
  unit: Unit,
  limit: Limit | null,
  outcomes: readonly Outcome[],
  value: string,
): Row {
  const cells = outcomes.map((outcome): Cell => {
    if ('failed' in outcome) return outcome;
    return outcome.values[value] ?? { failed: 'not measured' };
  });
  return { part, name, unit, limit, cells };
}

/** The smallest of several limits. */
export function lowestLimit(limits: readonly Limit[]): Limit {
  const [least] = limits.toSorted((a, b) => a.value - b.value);
  if (least === undefined) throw new RangeError('no limits');
  return least;
}
