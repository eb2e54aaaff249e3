/** The result of a soak, as it is written to `report.json`, and its text. */
import type { Fault } from './faults.js';
import type { Figure } from './figures.js';
import type { Activity, Tally } from './journal.js';
import type { Ledger } from './ledger.js';

export interface Report {
  readonly verdict: 'running' | 'passed' | 'failed' | 'interrupted';
  readonly options: { readonly minutes: number; readonly seed: number; readonly rate: number };
  /** Since the load began. */
  readonly seconds: number;
  readonly failures: Tally['entries'];
  readonly errors: Tally['entries'];
  readonly alerts: readonly string[];
  readonly processorSeconds: Readonly<Record<string, number>>;
  readonly readers: readonly Pick<Ledger, 'name' | 'guarantee' | 'acknowledged' | 'read' | 'repeated' | 'lag'>[];
  readonly activities: readonly Activity[];
  readonly faults: readonly (Fault & { readonly at: string })[];
  readonly figures: readonly Figure[];
}

export function reportText(report: Report): string {
  const { verdict, options, seconds, faults, processorSeconds } = report;
  const round = (value: number | null): string => (value === null ? '' : value.toFixed(value < 100 ? 1 : 0));
  const count = (target: string, signal: string): number => faults.filter((one) => one.target === target && one.signal === signal).length;
  const signals = ['SIGKILL', 'SIGTERM', 'SIGSTOP'];
  const cores = Object.values(processorSeconds).reduce((sum, one) => sum + one, 0) / Math.max(1, seconds);
  const listed = (entries: Tally['entries']): string[] => entries.map(({ count: times, first }) => `- ${times} × ${first.slice(0, 240)}`);
  return [
    table(
      ['figure', 'of', '2nd quarter', '3rd quarter', '4th quarter', 'limit', 'peak', 'verdict'],
      report.figures.map((one) => [one.kind, one.of, ...[...one.medians, one.limit, one.peak].map(round), one.verdict]),
    ),
    table(
      ['reader', 'guarantee', 'acknowledged', 'read', 'read again', 'not read'],
      report.readers.map((one) => [one.name, one.guarantee, one.acknowledged, one.read, one.repeated, one.lag]),
    ),
    table(
      ['activity', 'rounds', 'longest s'],
      report.activities.map(({ name, rounds, longestMs }) => [name, rounds, round(longestMs / 1_000)]),
    ),
    table(
      ['process', ...signals, 'processor s'],
      Object.entries(processorSeconds).map(([name, used]) => [name, ...signals.map((signal) => count(name, signal)), used]),
    ),
    `Alerts that fired: ${report.alerts.join(', ') || 'none'}`,
    ['Errors that were retried or logged:', ...listed(report.errors)].join('\n'),
    ...(report.failures.length > 0 ? [['Failures:', ...listed(report.failures)].join('\n')] : []),
    `${verdict}: ${round(seconds / 60)} minutes, seed ${options.seed}, ${options.rate} records/s, ${faults.length} faults, ${cores.toFixed(2)} cores`,
  ].join('\n\n');
}

/** As Markdown. */
function table(head: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  const widths = head.map((title, column) => Math.max(title.length, ...rows.map((row) => String(row[column]).length)));
  const line = (cells: readonly (string | number)[]): string =>
    `| ${cells.map((cell, column) => String(cell).padEnd(widths[column]!)).join(' | ')} |`;
  return [head, widths.map((width) => '-'.repeat(width)), ...rows].map(line).join('\n');
}
