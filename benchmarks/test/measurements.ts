import type { Measurement } from '../src/workloads/measure-workload.js';
import { FORMAT, type RunReport } from '../src/workloads/run-report.js';

export const hardware = { directory: '/data', isInMemory: false, disk: 600e6, loopback: 2000e6 };

/** A round on four cores. `others` are the cores that other programs used. */
export function round({
  megabytes = 102.4,
  replicas = 1,
  rate = 0,
  kib = 16,
  brokers = [0.5],
  clients = [0.5],
  others = 0,
  p99 = 9,
  recordBytes = 1024,
} = {}): Measurement {
  const records = (megabytes * 1e6) / recordBytes;
  const rates = { produced: records, consumed: records };
  const latency = rate === 0 ? null : { p50: 2, p75: 3, p90: 4, p95: 5, p99, 'p99.9': 20, max: 30 };
  const name = `${replicas} × ${kib} KiB at ${rate}`;
  return {
    workload: {
      name,
      partitions: 100,
      producers: 2,
      consumers: 2,
      rate,
      hasKeys: true,
      recordBytes,
      codec: 'none',
      lingerMs: 5,
      batchBytes: kib * 1024,
    },
    replicas,
    rates,
    timeline: [1, 2].map((seconds) => ({ seconds, ...rates })),
    latency: { produce: latency, endToEnd: latency },
    acknowledged: 2 * records,
    elapsedMs: 2000,
    throttleMs: { producers: 0, consumers: 0 },
    storedRatio: 1,
    recordsPer: { batch: 10, request: 100 },
    endedBy: 'time',
    cores: { total: 4, used: [...brokers, ...clients].reduce((sum, cores) => sum + cores, others), brokers, clients },
  };
}

export function reportOf(...rounds: Measurement[]): RunReport {
  return {
    format: FORMAT,
    takenAt: '2026-01-01T00:00:00.000Z',
    cluster: 'Millrace',
    machine: { cores: 4, processor: 'CPU', memoryBytes: 2 ** 33, system: 'linux', node: 'v24' },
    hardware,
    idleShare: 0,
    workloads: rounds.map((one) => [one]),
    sizing: null,
    failure: null,
  };
}
