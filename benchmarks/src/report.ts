/** Formats the results as text and as JSON. */
import type { ChartRow } from './chart.js';
import type { CountedLoad } from './counts/measure-counts.js';
import type { MachineLimits } from './limits/measure-limits.js';
import type { Machine } from './machine.js';
import type { MicroResult } from './micro/timing.js';
import { sizeName } from './profile.js';
import type { Cell, Row } from './rows.js';
import { formatNumber, formatTable } from './table.js';

const MEGABYTE = 1e6;
/** Times and memory. */
const lowerIsBetter: ReadonlySet<string> = new Set(['ms', 'µs', 'MB']);

export interface Results {
  takenAt: string;
  machine: Machine;
  warmPages: boolean;
  /** Which brokers of `rows` sync before they acknowledge. */
  guarantees: string;
  /** How the broker was started, and the name of the profile. */
  broker: string;
  profile: string;
  /** Names of the brokers, in the order of each row's cells. */
  targets: readonly string[];
  limits: MachineLimits;
  /** The loads of applications start their own brokers. Null if they did not run. */
  applications: Pick<Results, 'targets' | 'rows'> | null;
  /** Its targets are clients. Null if it did not run. */
  librdkafka: Pick<Results, 'targets' | 'rows'> | null;
  /** Empty if they did not run. */
  counts: readonly CountedLoad[];
  micro: readonly MicroResult[];
  rows: readonly Row[];
}

export function limitsTable(limits: MachineLimits): string {
  const megabytes = (value: number): string => `${formatNumber(value / MEGABYTE)} MB/s`;
  const bySize = (title: string, values: Record<number, number>): [string, string][] =>
    Object.entries(values).map(([size, value]) => [`${title} ${sizeName(Number(size))}`, megabytes(value)]);
  const byLoad = (title: string, values: Record<string, number>): [string, string][] =>
    Object.entries(values).map(([key, value]) => {
      const [size, connections] = key.split('/');
      return [`${title} ${sizeName(Number(size))}, connections ${connections}`, megabytes(value)];
    });
  return formatTable(
    ['this machine', ''],
    [
      ['memory copy', megabytes(limits.memoryCopy)],
      ['loopback TCP between two processes, one stream', megabytes(limits.loopback)],
      ...bySize('sequential write, not synced,', limits.write),
      ...bySize('sequential write, each synced,', limits.syncedWrite),
      ['syncs of 4 KiB writes', `${formatNumber(limits.syncsPerSecond)} per second`],
      ...bySize('CRC-32C', limits.checksum),
      ...byLoad('produce on a broker that does nothing,', limits.nullProduce),
      ...byLoad('fetch on a broker that does nothing,', limits.nullFetch),
      ...Object.entries(limits.nullLatency).map(([rate, { p50, p99, p999 }]) => [
        `response time over loopback at ${rate} per second: p50, p99, p99.9`,
        `${formatNumber(p50)}, ${formatNumber(p99)}, ${formatNumber(p999)} ms`,
      ]),
      ['Node itself: start, memory', `${formatNumber(limits.bareNode.startMs)} ms, ${formatNumber(limits.bareNode.memory / MEGABYTE)} MB`],
    ],
  );
}

export function microTable(micro: readonly MicroResult[]): string {
  const optional = (value: number | null, scale: number, unit: string): string =>
    value === null ? '' : `${formatNumber(value / scale)} ${unit}`;
  return formatTable(
    ['in one process', 'each', 'bytes', 'records'],
    micro.map(({ name, nanosecondsPerRun, megabytesPerSecond, recordsPerSecond }) => [
      name,
      `${formatNumber(nanosecondsPerRun / 1000)} µs`,
      optional(megabytesPerSecond, 1, 'MB/s'),
      optional(recordsPerSecond, 1e6, 'M/s'),
    ]),
  );
}

/** Median, minimum and maximum, and the share of the limit if there is one. With a second broker also the ratio of the two. */
export function brokersTable(targets: readonly string[], rows: readonly Row[]): string {
  const [, other] = targets;
  const hasLimits = rows.some(({ limit }) => limit !== null);
  const header = ['', targets[0]!, ...(hasLimits ? ['limit', 'of limit'] : []), ...(other === undefined ? [] : [other, 'ratio'])];
  const lines = rows.map(({ name, unit, limit, cells }) => {
    const [first, second] = cells;
    const line = [
      name,
      cellText(first, unit),
      ...(hasLimits ? [limit === null ? '' : `${formatNumber(limit.value)} ${limit.name}`, ratioText(first, limit?.value)] : []),
    ];
    return other === undefined ? line : [...line, cellText(second, unit), ratioText(first, medianOf(second)) + ratioSpread(cells)];
  });
  return formatTable(header, lines);
}

function cellText(cell: Cell | undefined, unit: string): string {
  if (cell === undefined) return '';
  if ('failed' in cell) return cell.failed.length > 40 ? 'FAILED (see below)' : cell.failed;
  const { median, min, max, rounds } = cell;
  if (Number.isNaN(median)) return formatNumber(median);
  const text = `${formatNumber(median)} ${unit}`;
  return rounds === 1 ? text : `${text} (${formatNumber(min)}–${formatNumber(max)})`;
}

/** The lowest and the highest ratio of a round. */
function ratioSpread(cells: readonly Cell[]): string {
  const [own = [], other = []] = cells.map((cell) => ('failed' in cell ? [] : cell.byRound));
  const byRound = own.map((value, round) => value / other[round]!);
  if (byRound.length < 2 || !byRound.every(Number.isFinite)) return '';
  return ` (${Math.min(...byRound).toFixed(2)}–${Math.max(...byRound).toFixed(2)})`;
}

function medianOf(cell: Cell | undefined): number | undefined {
  return cell === undefined || 'failed' in cell || Number.isNaN(cell.median) ? undefined : cell.median;
}

/** `cell` divided by `base`, as 0.53 or 12.4. */
export function ratioText(cell: Cell | undefined, base: number | undefined): string {
  const median = medianOf(cell);
  if (median === undefined || base === undefined || base === 0 || Number.isNaN(base)) return '';
  return (median / base).toFixed(2);
}

/** How many times better the first broker is than the second, for each row that both have. */
export function ratios(rows: readonly Row[]): ChartRow[] {
  // A load that is reported in two units has one ratio.
  const loads = rows.filter((row, index) => rows.findIndex(({ name }) => name === row.name) === index);
  return loads.flatMap(({ name, unit, cells }) => {
    const [own, other] = cells.map(medianOf);
    if (own === undefined || other === undefined || own === 0 || other === 0) return [];
    return [{ name, ratio: lowerIsBetter.has(unit) ? other / own : own / other }];
  });
}

/** The complete error messages, one per line. */
export function failures(targets: readonly string[], rows: readonly Row[]): string[] {
  return rows.flatMap(({ name, cells }) =>
    cells.flatMap((cell, i) => ('failed' in cell && cell.failed.length > 40 ? [`${targets[i]}: ${name}: ${cell.failed}`] : [])),
  );
}
