import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { addLatency, newBuckets, percentilesOf } from '../src/applications/latencies.js';
import { addStamp, ensureAllArrived, totalOf } from '../src/applications/stamps.js';
import { parseArguments } from '../src/arguments.js';
import { limitOf, warningsOf } from '../src/workloads/findings.js';
import { medianRound } from '../src/workloads/measure-workload.js';
import { ratiosOf } from '../src/workloads/ratios.js';
import { readReport } from '../src/workloads/report-files.js';
import { reportPage } from '../src/workloads/report-page.js';
import { reportText } from '../src/workloads/run-report.js';
import { fittedTo, namedWorkloads, spreadOver } from '../src/workloads/workloads.js';
import { hardware, reportOf, round } from './measurements.js';

test('the percentiles of several processes are at most 1 % too high', () => {
  const processes = [newBuckets(), newBuckets()];
  expect(percentilesOf(processes)).toBeNull();
  for (let ms = 1; ms <= 1000; ms++) addLatency(processes[ms > 900 ? 1 : 0], ms);
  for (const [name, ms] of Object.entries({ p50: 500, p90: 900, p99: 990, max: 1000 }))
    expect(percentilesOf(processes)[name] / ms).toBeCloseTo(1.005, 2);
});

test('the check of arrival ignores the order, and finds lost records also among duplicates', () => {
  const tallyOf = (...times: number[]) => {
    const tally = { records: 0, checksum: 0 };
    for (const ms of times) addStamp(tally, Buffer.from(Float64Array.of(5_000_000.1 + ms).buffer).swap64());
    return tally;
  };
  const sent = tallyOf(1, 2, 3, 4);
  expect(totalOf([tallyOf(4, 1), tallyOf(3, 2)])).toEqual(sent);
  expect(() => ensureAllArrived(sent, tallyOf(1, 2, 3))).toThrow('4 records were acknowledged, but 3 were consumed');
  expect(() => ensureAllArrived(sent, tallyOf(1, 1, 4, 4))).toThrow('some are missing or duplicated');
});

test.each([
  ['CPU of this machine', { brokers: [1.1], clients: [1.3, 1.3] }, hardware],
  ['CPU of a broker process', { brokers: [0.98] }, hardware],
  ['CPU of a client process', { clients: [0.2, 0.98] }, hardware],
  ['disk', { megabytes: 180, replicas: 3 }, hardware],
  ['disk, once the page cache is full', { megabytes: 700, brokers: [1.2] }, hardware],
  ['network', {}, { ...hardware, loopback: 220e6 }],
  ['unclear; closest: CPU of a broker process', { brokers: [0.6] }, hardware],
  ['none: it kept the rate', { rate: 100_000 }, hardware],
  ['the cluster, or the network to it', { rate: 200_000, brokers: [] }, null],
])('the limit is "%s"', (limit, figures, limits) => {
  expect(limitOf(round(figures), limits)).toBe(limit);
});

test('warns of other programs, a missed rate and a directory in memory, but not of its own load', () => {
  const quiet = reportOf(round({ brokers: [1], clients: [1.4, 1.4], others: 0.2 }));
  expect(warningsOf(quiet)).toEqual([]);
  expect(warningsOf({ ...quiet, idleShare: 0.4 })).toEqual([expect.stringMatching(/too busy .* 40 %/)]);
  expect(warningsOf(reportOf(round(), round({ others: 2 })))).toEqual([expect.stringMatching(/too busy .* 50 %/)]);
  expect(warningsOf(reportOf(round({ rate: 200_000 })))).toEqual([expect.stringContaining('fell behind 200,000 records/s')]);
  expect(warningsOf({ ...quiet, hardware: { ...hardware, isInMemory: true } })).toEqual([expect.stringContaining('/data is in memory')]);
});

test('the median round is that of throughput at the peak, and of latency at a fixed rate', () => {
  expect(medianRound([2, 3, 1].map((megabytes) => round({ megabytes })))).toEqual(round({ megabytes: 2 }));
  expect(medianRound([7, 9, 8].map((p99) => round({ rate: 1, p99 })))).toEqual(round({ rate: 1, p99: 8 }));
});

test('each process gets a client, and each consumer a partition', () => {
  expect(spreadOver(namedWorkloads['omb-100'], 8)).toEqual(namedWorkloads['omb-100']);
  expect(spreadOver(namedWorkloads['omb-16'], 3)).toMatchObject({ producers: 2, consumers: 1, rate: 50_000 });
  expect(spreadOver(namedWorkloads['omb-16'], 40)).toMatchObject({ producers: 24, consumers: 16 });
});

test('the text has rates, latencies, shares and the disk that was measured', () => {
  const text = reportText(reportOf(round({ rate: 100_000 })));
  expect(text).toMatch(/consume +100,000 +102 +2.00 ms +9.00 ms +20.0 ms$/m);
  expect(text).toMatch(/ 25 % +17 % +10 % +none/);
  expect(text).toContain('disk 600 MB/s (/data)');
  expect(text).toMatch(/^Summary .*: 100,000 records\/s, or 102 MB\/s, produced and consumed/m);
});

test.each([
  ['', { recordBytes: 1024, partitions: 16, codec: 'none', rate: 50_000 }],
  ['--record-size=100 --partitions=3 --compression=lz4', { recordBytes: 100, partitions: 3, codec: 'lz4', rate: 50_000 }],
  ['--record-size=102400', { rate: 500 }],
  ['--record-size=102400 --rate=7000', { rate: 7000 }],
  ['--record-size=102400 --rate=max', { rate: 0 }],
])('the flags "%s" change a workload', (flags, changed) => {
  const options = parseArguments(`--bootstrap-server=a:1 ${flags}`.trim().split(' '));
  expect(fittedTo(options, namedWorkloads['omb-16'])).toMatchObject(changed);
});

test('the text counts bytes by the size of the records', () => {
  const text = reportText(reportOf(round({ megabytes: 10, recordBytes: 100, rate: 100_000 })));
  expect(text).toMatch(/consume +100,000 +10.0 [^]*100 bytes each[^]*it kept the rate[^]*100,000 records\/s, or 10.0 MB\/s/);
});

test('a quota is named as the limit, unless the rate was kept', () => {
  const throttleMs = { producers: 1200, consumers: 0 };
  expect(limitOf({ ...round({ rate: 200_000 }), throttleMs }, null)).toBe('a quota: the cluster throttled the producers');
  const kept = { ...round({ rate: 100_000 }), throttleMs };
  expect(limitOf(kept, null)).toBe('none: it kept the rate');
  expect(warningsOf(reportOf(kept))).toEqual([expect.stringContaining('throttled the producers for up to 1,200 ms')]);
});

test('an interrupted round does not claim that its records arrived', () => {
  const report = reportOf({ ...round(), endedBy: 'interruption' });
  for (const text of [reportText(report), reportPage([{ name: 'a', report }])]) {
    expect(text).toContain('200,000 records were acknowledged, but not checked for arrival');
    expect(text).toContain('measured for only 2.00 s');
  }
});

test('a comparison divides the second run by the first, and marks other settings', () => {
  const runs = [
    { name: 'before', report: reportOf(round({ megabytes: 100 }), round({ rate: 1, p99: 8 }), round({ replicas: 3 })) },
    { name: 'after', report: reportOf(round({ megabytes: 150, recordBytes: 512 }), round({ rate: 1, p99: 4 })) },
  ];
  expect(ratiosOf(runs).lines).toEqual([
    ['1 × 16 KiB at 0 (different settings)', '3.00', '1.50', '', ''],
    ['1 × 16 KiB at 1', '1.00', '1.00', '0.500', '0.500'],
  ]);
  expect(reportPage(runs)).toContain('after divided by before');
});

test('reads a report from its directory', () => {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-report-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'report.json'), JSON.stringify(reportOf(round())));
  expect(readReport(directory).report).toEqual(reportOf(round()));
});

test('reads a report of release 0.10, which has no loads for the sizing', () => {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-report-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'report.json'), JSON.stringify({ ...reportOf(round()), sizing: undefined }));
  expect(reportPage([readReport(directory)])).not.toContain('Sizing estimate');
});

test('the page keeps the text of a report as text', () => {
  const text = '"><img src=x>';
  const page = reportPage([{ name: text, report: { ...reportOf(round()), cluster: text, failure: text } }]);
  expect(page).not.toContain('<img');
  expect(page).toContain('<dd>&#34;&#62;&#60;img src=x&#62;</dd>');
});
