/** One HTML page that needs no other file, with a column for each run. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Percentiles } from '../applications/latencies.js';
import { estimateOf, evidenceOf } from '../sizing/estimate.js';
import { counted, formatCount, formatMegabytes, formatNumber, formatPercent } from '../table.js';
import { type Ratios, ratiosOf } from './ratios.js';
import { limitOf, sharesOf, warningsOf } from './findings.js';
import type { Hardware } from './hardware.js';
import { bytesPerSecond, type Measurement, medianRound } from './measure-workload.js';
import { arrivalText, factsOf, LATENCY_NOTE, type NamedReport, type RunReport, workloadText } from './run-report.js';

/** What report-charts.js draws. The charts of one kind in a section share their scales. */
interface Chart {
  readonly kind: 'throughput' | 'latency';
  readonly x: readonly (number | string)[];
  readonly produce: readonly number[];
  readonly consume: readonly number[];
}

export function reportPage(runs: readonly NamedReport[]): string {
  const nameOf = (rounds: readonly Measurement[]): string => rounds[0]!.workload.name;
  const names = new Set(runs.flatMap(({ report }) => report.workloads.map(nameOf)));
  const section = (title: string, contentOf: (report: RunReport) => string | null): string => {
    const contents = runs.map(({ report }) => contentOf(report));
    if (contents.every((content) => content === null)) return '';
    const columns = runs.map(
      ({ name }, index) =>
        `<article>${runs.length > 1 ? tag('h3', name) : ''}${contents[index] ?? tag('p', 'Not measured in this run.')}</article>`,
    );
    return `<section>${tag('h2', title)}<div class="runs">${columns.join('')}</div></section>`;
  };
  const workloads = [...names].map((name) =>
    section(name, (report) => {
      const rounds = report.workloads.find((one) => nameOf(one) === name);
      return rounds === undefined ? null : workloadHtml(rounds, report.hardware);
    }),
  );
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
${tag('title', `Millrace benchmark: ${runs.map(({ name }) => name).join(' and ')}`)}
<style>${fileText('uplot/dist/uPlot.min.css')}${fileText('./report-page.css')}</style>
<h1>Millrace benchmark</h1>
${tag('p', `Idempotent producers with acks=all. ${LATENCY_NOTE}`)}
${ratiosHtml(ratiosOf(runs))}
${section('Hardware', hardwareHtml)}
${section('Sizing estimate', sizingHtml)}
${workloads.join('\n')}
<script>${fileText('uplot/dist/uPlot.iife.min.js')}</script>
<script>${fileText('./report-charts.js')}</script>
</html>
`;
}

function ratiosHtml(ratios: Ratios | null): string {
  return ratios === null ? '' : `<section>${tag('h2', ratios.title)}${table(ratios.header, ratios.lines)}</section>`;
}

function hardwareHtml(report: RunReport): string {
  const warnings = warningsOf(report).map((warning) => `<p class="warning">${escaped(warning)}</p>`);
  const facts = Object.entries({ ...factsOf(report), Time: report.takenAt }).map(([name, text]) => tag('dt', name) + tag('dd', text));
  return `${warnings.join('')}<dl>${facts.join('')}</dl>`;
}

function sizingHtml({ sizing }: RunReport): string | null {
  if (sizing === null) return null;
  return [estimateOf(sizing), evidenceOf(sizing)]
    .map(({ above, header, lines, below }) => tag('p', above.join(' ')) + table(header, lines) + tag('p', below.join(' ')))
    .join('');
}

function workloadHtml(rounds: readonly Measurement[], hardware: Hardware | null): string {
  const median = medianRound(rounds);
  const { workload, cores, replicas, rates, latency } = median;
  const throughputs = rounds.map(bytesPerSecond);
  const range = `The median of ${rounds.length} rounds, which had ${formatMegabytes(Math.min(...throughputs))} to ${formatMegabytes(Math.max(...throughputs))}.`;
  const shown = latency.produce === null ? [] : (['p50', 'p99', 'p99.9'] as const);
  const line = (side: string, records: number, times: Percentiles | null): string[] => [
    side,
    formatCount(records),
    formatMegabytes(records * workload.recordBytes),
    ...shown.map((name) => `${formatNumber(times?.[name] ?? NaN)} ms`),
  ];
  const meters = Object.entries(sharesOf(median, hardware)).map(
    ([name, share]) => `<label>${name} <meter value="${share}"></meter> ${formatPercent(share)}</label>`,
  );
  return [
    tag('p', `${counted(replicas, 'replica')}, ${workloadText(workload, cores.clients.length)}. ${arrivalText([median])}.`),
    rounds.length > 1 ? tag('p', range) : '',
    table(
      ['', 'records/s', 'throughput', ...shown],
      [line('produce', rates.produced, latency.produce), line('consume', rates.consumed, latency.endToEnd)],
    ),
    `<p>${meters.join(' ')}</p><p>Limit: ${tag('strong', limitOf(median, hardware))}</p>`,
    ...chartsOf(median).map((chart) => `<figure data-chart="${escaped(JSON.stringify(chart))}"></figure>`),
  ].join('\n');
}

function chartsOf({ timeline, latency: { produce, endToEnd } }: Measurement): Chart[] {
  const throughput: Chart = {
    kind: 'throughput',
    x: timeline.map(({ seconds }) => seconds),
    produce: timeline.map(({ produced }) => Math.round(produced)),
    consume: timeline.map(({ consumed }) => Math.round(consumed)),
  };
  if (produce === null || endToEnd === null) return [throughput];
  return [throughput, { kind: 'latency', x: Object.keys(produce), produce: Object.values(produce), consume: Object.values(endToEnd) }];
}

function table(header: readonly string[], lines: readonly (readonly string[])[]): string {
  const row = (name: string, cells: readonly string[]): string => `<tr>${cells.map((cell) => tag(name, cell)).join('')}</tr>`;
  return `<table>${row('th', header)}${lines.map((cells) => row('td', cells)).join('')}</table>`;
}

function tag(name: string, text: string): string {
  return `<${name}>${escaped(text)}</${name}>`;
}

function escaped(text: string): string {
  return text.replaceAll(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
}

function fileText(specifier: string): string {
  return readFileSync(createRequire(import.meta.url).resolve(specifier), 'utf8');
}
