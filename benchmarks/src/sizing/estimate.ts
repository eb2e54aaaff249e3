/** Applies the model to the measured loads, and words the result for the terminal and the report's page. */
import { sizeName } from '../profile.js';
import { counted, formatCount, formatMegabytes, formatNumber, formatPercent } from '../table.js';
import { isBehind } from '../workloads/findings.js';
import { bytesPerSecond, type Measurement, recordsPerSecond, sum } from '../workloads/measure-workload.js';
import type { SizingRun } from './measure-sizing.js';
import {
  BATCH_BYTES,
  coresOf,
  type Costs,
  type Demand,
  demandOf,
  fitCosts,
  machinesAfterFailure,
  MAX_BUSY_SHARE,
  type Observation,
  processesFor,
  type Target,
  trafficOf,
} from './model.js';

const GIGABIT = 125e6;
const longerLingersMs = [20, 50];

/** A table with the sentences above and below it. */
export interface Passage {
  readonly above: readonly string[];
  readonly header: readonly string[];
  readonly lines: readonly (readonly string[])[];
  readonly below: readonly string[];
}

/** What each machine needs, and what that assumes. */
export function estimateOf(run: SizingRun): Passage {
  const { target, checks, atTarget } = run;
  const costs = costsOf(run);
  const processes = processesFor(target, costs);
  const states = [...new Set([target.machines, machinesAfterFailure(target)])];
  const demands = states.map((running) => demandOf(target, costs, checks[0]!.storedRatio, processes ?? 1, running));
  const line = (name: string, cell: (demand: Demand) => string): string[] => [name, ...demands.map(cell)];
  const gigabits = (bytes: number): string => formatNumber(bytes / GIGABIT);
  const errors = checks.map((check) => errorOf(check, costs));
  return {
    above: targetLines(target, atTarget),
    header: ['the busiest machine', 'all machines up', 'one machine down'].slice(0, 1 + states.length),
    lines: [
      line('CPU time', ({ cores }) => `${formatNumber(cores)} cores`),
      line('disk writes', ({ disk }) => formatMegabytes(disk)),
      line('network in, out', ({ received, sent }) => `${gigabits(received)}, ${gigabits(sent)} Gbit/s`),
    ],
    below: [
      ...adviceLines(target, costs, processes, demands[0]!),
      `Assumed: cores like this machine's, even keys, batches up to ${sizeName(BATCH_BYTES)}, readers that keep up, no TLS, ${syncsText(target)}.`,
      `On ${checks.length} peak loads that it was not fitted to, the model's CPU time was off by ${errors.map(errorText).join(', ')} (minus: too low).`,
      atTargetText(atTarget) + (run.rounds === 1 ? ' One round overstates the cores, because new brokers are slower.' : ''),
    ],
  };
}

/** The loads behind the estimate, with the model's error on each that it was not fitted to. */
export function evidenceOf(run: SizingRun): Passage {
  const costs = costsOf(run);
  const cells = (role: string, round: Measurement): string[] => {
    const { traffic, cores } = observationOf(round);
    const rates = [formatCount(traffic.requests), formatCount(traffic.batches), formatNumber(traffic.bytes / 1e6)];
    return [`${role}: ${round.workload.name}`, ...rates, formatNumber(cores), formatNumber(coresOf(traffic, costs))];
  };
  const micros = (seconds: number): string => `${formatNumber(seconds * 1e6)} µs`;
  return {
    above: [],
    header: ['load', 'requests/s', 'batches/s', 'MB/s', 'cores', 'model', 'error'],
    lines: [
      ...Object.values(run.fitted).map((round) => cells('fit', round)),
      ...[...run.checks, run.atTarget].map((round) => [...cells('check', round), errorText(errorOf(round, costs))]),
    ],
    below: [
      `CPU time of all brokers: ${micros(costs.requests)} per Produce request, ${micros(costs.batches)} per batch, and ${micros(costs.bytes * 1000)} per kB.`,
      'All loads but the target run at peak throughput. Below the peak, brokers spend spare CPU time on smaller fetches.',
    ],
  };
}

function costsOf({ fitted: { requests, batches, bytes } }: SizingRun): Costs {
  return fitCosts({ requests: observationOf(requests), batches: observationOf(batches), bytes: observationOf(bytes) });
}

/** It has the traffic that the producers counted, because their batches grow when the brokers are busy. */
function observationOf(round: Measurement): Observation {
  const records = recordsPerSecond(round);
  const { request, batch } = round.recordsPer;
  return {
    traffic: { requests: records / request, batches: records / batch, bytes: bytesPerSecond(round) },
    cores: sum(round.cores.brokers),
  };
}

function errorOf(round: Measurement, costs: Costs): number {
  const { traffic, cores } = observationOf(round);
  return coresOf(traffic, costs) / cores - 1;
}

function errorText(error: number): string {
  return `${Math.round(100 * error) > 0 ? '+' : ''}${formatPercent(error)}`;
}

function targetLines(target: Target, { workload: { codec } }: Measurement): string[] {
  const records = `records of ${sizeName(target.recordBytes)}${codec === 'none' ? '' : ` before ${codec}`}`;
  const topic = `${counted(target.partitions, 'partition')}, ${counted(target.replicas, 'replica')}`;
  const producers = `${counted(target.producers, 'producer')} with a linger of ${target.lingerMs} ms`;
  return [
    `Sizing for ${target.megabytes} MB/s on ${counted(target.machines, 'machine')}: ${records}, ${topic},`,
    `${counted(target.readers, 'consumer group')}, and ${producers}. --help lists the flags that change this.`,
  ];
}

function adviceLines(target: Target, costs: Costs, processes: number | null, { disk }: Demand): string[] {
  const space = `${formatNumber((disk * 3600) / 1e9)} GB of disk per hour of retention`;
  const limit = `${formatPercent(MAX_BUSY_SHARE)} of its core`;
  if (processes === null) {
    return [
      `No number of broker processes is enough: the busiest would need over ${limit}. The table is for one on each machine.`,
      `Raise --partitions, --machines or --linger-ms. Each machine needs ${space}.`,
    ];
  }
  const { requests, batches } = trafficOf(target, processes * target.machines);
  return [
    `Each machine needs ${processes + 1} cores (--processes ${processes}, and one core for the system), and ${space}.`,
    `No process then needs over ${limit}, with ${formatCount(requests)} requests/s and ${formatCount(batches)} batches/s in the cluster.`,
    ...savingLines(target, costs, processes),
  ];
}

function savingLines(target: Target, costs: Costs, processes: number): string[] {
  const savings: string[] = [];
  let fewest = processes;
  for (const lingerMs of longerLingersMs) {
    const needed = processesFor({ ...target, lingerMs }, costs) ?? fewest;
    if (needed < fewest) savings.push(`${needed + 1} cores with a linger of ${lingerMs} ms`);
    fewest = Math.min(fewest, needed);
  }
  return savings.length === 0 ? [] : [`Larger batches need less: ${savings.join(', and ')}.`];
}

function syncsText({ replicas }: Target): string {
  return replicas > 1 ? 'no syncs' : 'no syncs, although one replica syncs by default';
}

function atTargetText(round: Measurement): string {
  if (isBehind(round)) return `This machine, which also runs the clients, reached ${formatMegabytes(bytesPerSecond(round))} of the target.`;
  const latency = `a p50 of ${formatNumber(round.latency.endToEnd?.p50 ?? NaN)} ms and ${formatNumber(round.recordsPer.batch)} records per batch`;
  return `On this machine, the brokers carried the target with ${formatNumber(sum(round.cores.brokers))} cores in all, at ${latency}.`;
}
