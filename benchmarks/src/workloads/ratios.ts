/** The figures of one run divided by those of another. */
import { isDeepStrictEqual } from 'node:util';
import { formatNumber } from '../table.js';
import { bytesPerSecond, type Measurement, medianRound, recordsPerSecond } from './measure-workload.js';
import type { NamedReport } from './run-report.js';

export interface Ratios {
  readonly title: string;
  readonly header: readonly string[];
  readonly lines: readonly (readonly string[])[];
}

const figures: Readonly<Record<string, (round: Measurement) => number | undefined>> = {
  'records/s': recordsPerSecond,
  'MB/s': bytesPerSecond,
  'produce p99': ({ latency }) => latency.produce?.p99,
  'consume p99': ({ latency }) => latency.endToEnd?.p99,
};

/** Null unless there are two runs with a workload in common. */
export function ratiosOf([first, second]: readonly NamedReport[]): Ratios | null {
  if (first === undefined || second === undefined) return null;
  const others = second.report.workloads.map(medianRound);
  const lines = first.report.workloads.map(medianRound).flatMap((base) => {
    const other = others.find(({ workload }) => workload.name === base.workload.name);
    return other === undefined ? [] : [lineOf(base, other)];
  });
  return lines.length === 0 ? null : { title: `${second.name} divided by ${first.name}`, header: ['', ...Object.keys(figures)], lines };
}

function lineOf(base: Measurement, other: Measurement): string[] {
  const isSameLoad = base.replicas === other.replicas && isDeepStrictEqual(base.workload, other.workload);
  const ratios = Object.values(figures).map((figureOf) => (figureOf(other) ?? NaN) / (figureOf(base) ?? NaN));
  return [
    `${base.workload.name}${isSameLoad ? '' : ' (different settings)'}`,
    ...ratios.map((ratio) => (Number.isFinite(ratio) ? formatNumber(ratio) : '')),
  ];
}
