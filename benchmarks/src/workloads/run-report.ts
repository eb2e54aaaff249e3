/** The result of a run, as report.json has it, and as text for one screen. */
import type { Percentiles } from '../applications/latencies.js';
import { type Machine, machineLine } from '../machine.js';
import { sizeName } from '../profile.js';
import { estimateOf, evidenceOf, type Passage } from '../sizing/estimate.js';
import type { SizingRun } from '../sizing/measure-sizing.js';
import { counted, formatCount, formatMegabytes, formatNumber, formatPercent, formatTable } from '../table.js';
import { limitOf, sharesOf, warningsOf } from './findings.js';
import type { Hardware } from './hardware.js';
import { bytesPerSecond, type Measurement, medianRound, recordsPerSecond, sum } from './measure-workload.js';
import type { Workload } from './workloads.js';

export const FORMAT = 'millrace-bench-1';
export const LATENCY_NOTE = 'Latency counts from when a record was due until it was acknowledged (produce) or read (consume).';

export interface RunReport {
  readonly format: typeof FORMAT;
  readonly takenAt: string;
  readonly cluster: string;
  /** The machine of the clients. */
  readonly machine: Machine;
  /** Null for the user's cluster. */
  readonly hardware: Hardware | null;
  /** The share of the cores that other programs used before the run. */
  readonly idleShare: number;
  /** The rounds of each workload. */
  readonly workloads: readonly (readonly Measurement[])[];
  /** Null for the user's cluster, and if the run ended early. */
  readonly sizing: SizingRun | null;
  /** Why the run ended before its last round. */
  readonly failure: string | null;
}

export interface NamedReport {
  readonly name: string;
  readonly report: RunReport;
}

export function reportText(report: RunReport): string {
  const { workloads, sizing } = report;
  const hasWorkloads = workloads.length > 0;
  const paragraphs = [
    Object.entries(factsOf(report)).map(([name, text]) => `${name}: ${text}`),
    ...(hasWorkloads ? workloadParagraphs(report) : []),
    // The overview must fit on a screen, so only its page has this table.
    sizing === null || hasWorkloads ? [] : passageLines(evidenceOf(sizing)),
    sizing === null ? [] : passageLines(estimateOf(sizing)),
    [...(hasWorkloads ? [summaryOf(medianRound(workloads[0]!))] : []), ...warningsOf(report).map((warning) => `WARNING: ${warning}`)],
  ];
  return paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

function passageLines({ above, header, lines, below }: Passage): string[] {
  return [...above, formatTable(header, lines), ...below];
}

function workloadParagraphs({ hardware, workloads }: RunReport): string[][] {
  const medians = workloads.map(medianRound);
  const rounds = workloads[0]!.length;
  const rates = medians.flatMap((one) => [
    [`${one.workload.name}: produce`, ...rateCells(one.workload, one.rates.produced, one.latency.produce)],
    [`${one.workload.name}: consume`, ...rateCells(one.workload, one.rates.consumed, one.latency.endToEnd)],
  ]);
  const shares = medians.map((one) => [
    one.workload.name,
    ...Object.values(sharesOf(one, hardware)).map(formatPercent),
    limitOf(one, hardware),
  ]);
  return [
    [
      formatTable([rounds > 1 ? `median of ${rounds} rounds` : '', 'records/s', 'MB/s', 'p50', 'p99', 'p99.9'], rates),
      `${arrivalText(workloads.flat())} (${recordText(medians[0]!.workload)}, acks=all). Latency is measured only at a steady rate.`,
      LATENCY_NOTE,
    ],
    [formatTable(['share of this machine', ...Object.keys(sharesOf(medians[0]!, hardware)), 'the limit was'], shares)],
  ];
}

/** In a small terminal, the first table has scrolled away by the end. */
function summaryOf(round: Measurement): string {
  const throughput = `${formatCount(recordsPerSecond(round))} records/s, or ${formatMegabytes(bytesPerSecond(round))}`;
  return `Summary (${round.workload.name}): ${throughput}, produced and consumed.`;
}

export function arrivalText(rounds: readonly Measurement[]): string {
  const records = formatCount(sum(rounds.map(({ acknowledged }) => acknowledged)));
  const isChecked = rounds.every(({ endedBy }) => endedBy !== 'interruption');
  return isChecked ? `All ${records} records arrived` : `${records} records were acknowledged, but not checked for arrival`;
}

function recordText({ recordBytes, codec }: Workload): string {
  return `${sizeName(recordBytes)} each${codec === 'none' ? '' : ` before ${codec}`}`;
}

export function factsOf({ machine, cluster, hardware }: RunReport): Record<string, string> {
  const facts = { Machine: machineLine(machine), Cluster: cluster };
  if (hardware === null) return facts;
  return {
    ...facts,
    Limits: `disk ${formatMegabytes(hardware.disk)} (${hardware.directory}), network ${formatMegabytes(hardware.loopback)} (loopback)`,
  };
}

export function workloadText(workload: Workload, processes: number): string {
  const { rate, hasKeys, partitions, producers, consumers, batchBytes } = workload;
  return [
    `${rate === 0 ? 'peak throughput' : `${formatCount(rate)} records/s`} ${hasKeys ? 'with' : 'without'} keys`,
    recordText(workload),
    counted(partitions, 'partition'),
    `batches up to ${sizeName(batchBytes)}`,
    `${counted(producers, 'producer')} and ${counted(consumers, 'consumer')} in ${counted(processes, 'process', 'processes')}`,
  ].join(', ');
}

function rateCells({ recordBytes }: Workload, records: number, latency: Percentiles | null): string[] {
  const times = latency === null ? [] : [latency.p50, latency.p99, latency['p99.9']];
  return [formatCount(records), formatNumber((records * recordBytes) / 1e6), ...times.map((ms) => `${formatNumber(ms)} ms`)];
}
