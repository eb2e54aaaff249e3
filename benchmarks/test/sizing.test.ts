import { describe, expect, test } from 'vitest';
import { batchingOf } from '../src/applications/batching.js';
import { estimateOf, evidenceOf } from '../src/sizing/estimate.js';
import { sizingLoads } from '../src/sizing/loads.js';
import { coresOf, demandOf, fitCosts, processesFor, trafficOf } from '../src/sizing/model.js';
import { defaultTarget } from '../src/sizing/target.js';
import { warningsOf } from '../src/workloads/findings.js';
import { reportPage } from '../src/workloads/report-page.js';
import { reportText } from '../src/workloads/run-report.js';
import { reportOf, round } from './measurements.js';

/** 30,000 records per second. */
const target = { ...defaultTarget, megabytes: 30, recordBytes: 1000, partitions: 6, producers: 10, lingerMs: 1 };
const costs = { requests: 100e-6, batches: 50e-6, bytes: 10e-9 };
const onlyBytes = { requests: 0, batches: 0, bytes: 100e-9 };
const near = (values: Record<string, number>) =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, expect.closeTo(value, 5)]));

describe('the traffic of a target', () => {
  test.each([
    ['without a linger, each record is a request', { lingerMs: 0 }, 3, 30_000, 30_000],
    ['two records in a request share one of two partitions half of the time', {}, 3, 15_000, 22_500],
    ['more processes get smaller requests', {}, 6, 20_000, 20_000],
    ['processes without a partition get no requests', {}, 60, 20_000, 20_000],
    ['more producers send smaller requests', { producers: 20, partitions: 3 }, 3, 20_000, 20_000],
    ['a full batch leaves before its linger has ended', { lingerMs: 1000 }, 3, 1000, 2000],
    ['a large record has a batch of its own', { recordBytes: 100_000, lingerMs: 1000 }, 3, 150, 300],
  ])('%s', (_, changes, processes, requests, batches) => {
    expect(trafficOf({ ...target, ...changes }, processes)).toEqual(near({ requests, batches, bytes: 30e6 }));
  });
});

describe('the fit', () => {
  const observed = (requests: number, batches: number, bytes: number) => {
    const traffic = { requests, batches, bytes };
    return { traffic, cores: coresOf(traffic, costs) };
  };
  const loads = { requests: observed(5000, 5000, 5e6), batches: observed(500, 15_000, 15e6), bytes: observed(250, 4000, 60e6) };

  test('finds the costs that made the loads', () => {
    expect(loads.requests.cores).toBeCloseTo(0.8, 9);
    const { requests, batches, bytes } = fitCosts(loads);
    expect({ requests: requests * 1e6, batches: batches * 1e6, bytes: bytes * 1e9 }).toEqual(
      near({ requests: 100, batches: 50, bytes: 10 }),
    );
  });

  test('gives no cost below zero', () => {
    expect(fitCosts({ ...loads, requests: { ...loads.requests, cores: 0.1 } }).requests).toBe(0);
  });
});

describe('the processes of a machine', () => {
  test.each([
    ['carry the load of a failed machine', { partitions: 120 }, 3],
    ['are fewer on more machines', { partitions: 120, machines: 6 }, 1],
    ['need no reserve without replicas', { partitions: 120, replicas: 1 }, 2],
    ['are more if the partitions do not divide evenly', { partitions: 7 }, 4],
    ['cannot share a partition that is too busy for one core', { partitions: 4 }, null],
  ])('%s', (_, changes, processes) => {
    expect(processesFor({ ...target, ...changes }, onlyBytes)).toBe(processes);
  });
});

describe('the busiest machine', () => {
  test.each([
    ['stores all records with three replicas on three machines', {}, 3, { cores: 1, disk: 15e6, sent: 15e6 }],
    ['leads more partitions for fewer followers after a failure', {}, 2, { cores: 1.5, disk: 15e6, sent: 15e6 }],
    ['sends the records to each reader', { readers: 4 }, 3, { cores: 1, disk: 15e6, sent: 30e6 }],
    ['stores half of the records on six machines', { machines: 6 }, 6, { cores: 0.5, disk: 7.5e6, sent: 7.5e6 }],
    ['leads the only partition', { partitions: 1 }, 3, { cores: 3, disk: 15e6, sent: 45e6 }],
  ])('%s', (_, changes, running, demand) => {
    expect(demandOf({ ...target, ...changes }, onlyBytes, 0.5, 1, running)).toEqual(near({ ...demand, received: demand.disk }));
  });
});

test.each([8, 1024, 20_000, 1_000_000])('no check repeats a fitted load, with records of %i bytes', (recordBytes) => {
  const { fitted, targetBatches, fewPartitions } = sizingLoads({ ...defaultTarget, recordBytes, lingerMs: 0 }, 'none');
  const shapes = [...Object.values(fitted), targetBatches, fewPartitions].map((load) => `${load.partitions} ${load.batchBytes}`);
  expect(new Set(shapes).size).toBe(5);
});

test("counts batches and requests from the producers' metrics, without those of an idle producer", () => {
  const samples = (type: string, values: Record<string, number>) =>
    Object.entries(values).map(([attribute, value]) => ({ name: `kafka.producer:type=${type},client-id=a`, attribute, value }));
  expect(
    batchingOf([
      ...samples('producer-metrics', { 'batch-size-avg': 500, 'records-per-request-avg': 20, 'record-send-total': 100 }),
      ...samples('producer-topic-metrics', { 'byte-total': 10_000, 'record-send-total': 100 }),
      ...samples('producer-metrics', { 'batch-size-avg': NaN, 'records-per-request-avg': NaN, 'record-send-total': 0 }),
    ]),
  ).toEqual({ batches: 20, requests: 5 });
});

describe('the estimate', () => {
  /** A round whose brokers used `factor` times what the costs give. */
  function measured(megabytes: number, batch: number, request: number, { factor = 1, rate = 0, others = 0 } = {}) {
    const records = megabytes * 1000;
    const cores = factor * coresOf({ requests: records / request, batches: records / batch, bytes: megabytes * 1e6 }, costs);
    return { ...round({ megabytes, recordBytes: 1000, brokers: [cores], rate, others }), recordsPer: { batch, request } };
  }
  const run = {
    target: { ...target, partitions: 12, lingerMs: 0, megabytes: 15 },
    rounds: 3,
    fitted: { requests: measured(5, 1, 1), batches: measured(15, 1, 30), bytes: measured(60, 15, 240) },
    checks: [measured(20, 2, 50, { factor: 1.25 }), measured(30, 5, 20, { factor: 0.8 })],
    atTarget: measured(15, 3, 30, { rate: 15_000 }),
  };

  test('has the needs of a machine, the assumptions and the errors', () => {
    const { lines, below } = estimateOf(run);
    expect(lines).toEqual([
      ['CPU time', '0.800 cores', '1.20 cores'],
      ['disk writes', '15.0 MB/s', '15.0 MB/s'],
      ['network in, out', '0.120, 0.120 Gbit/s', '0.120, 0.120 Gbit/s'],
    ]);
    expect(below).toEqual([
      'Each machine needs 3 cores (--processes 2, and one core for the system), and 54.0 GB of disk per hour of retention.',
      'No process then needs over 70 % of its core, with 15,000 requests/s and 15,000 batches/s in the cluster.',
      'Larger batches need less: 2 cores with a linger of 20 ms.',
      "Assumed: cores like this machine's, even keys, batches up to 16 KiB, readers that keep up, no TLS, no syncs.",
      "On 2 peak loads that it was not fitted to, the model's CPU time was off by -20 %, +25 % (minus: too low).",
      'On this machine, the brokers carried the target with 0.450 cores in all, at a p50 of 2.00 ms and 3.00 records per batch.',
    ]);
    expect(evidenceOf(run).below[0]).toBe('CPU time of all brokers: 100 µs per Produce request, 50.0 µs per batch, and 10.0 µs per kB.');
  });

  test('says if the partitions are too few, and if this machine missed the target', () => {
    const { below } = estimateOf({ ...run, target: { ...run.target, partitions: 2 }, atTarget: measured(9, 3, 30, { rate: 15_000 }) });
    expect(below.join('\n')).toMatch(/^No number of broker processes is enough[^]*Raise --partitions[^]*reached 9.00 MB\/s of the target/);
  });

  test('has no failed machine without replicas', () => {
    const { header, below } = estimateOf({ ...run, target: { ...run.target, replicas: 1 } });
    expect(header).toEqual(['the busiest machine', 'all machines up']);
    expect(below.join()).toContain('one replica syncs by default');
  });

  test('is in the text and the page of a report without other workloads, and warns of a busy machine', () => {
    const report = { ...reportOf(), sizing: run };
    for (const text of [reportText(report), reportPage([{ name: 'a', report }])]) {
      expect(text).toContain('Sizing for 15 MB/s on 3 machines');
      expect(text).toContain('per Produce request');
    }
    const busy = { ...run, checks: [measured(20, 2, 50, { others: 2 })] };
    expect(warningsOf({ ...report, sizing: busy })).toEqual([expect.stringContaining('too busy')]);
  });
});
