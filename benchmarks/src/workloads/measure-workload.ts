/** Runs the rounds of a workload on a cluster, and records who used the CPU meanwhile. */
import { statfsSync } from 'node:fs';
import { cpus } from 'node:os';
import { addressText } from '@millrace/text/address';
import { groupOf, type NodeApplication, type NodeResult } from '../applications/node-processes.js';
import { type Destination, onOwnTopic } from '../applications/own-topic.js';
import type { RunningBroker } from '../macro/millrace-process.js';
import { processorMs } from '../macro/resident-memory.js';
import { machineCpuMs } from './hardware.js';
import type { Workload } from './workloads.js';

const MAX_WARMUP_MS = 10_000;
/** For the topic and the processes. */
const PER_ROUND_MS = 2000;

export interface Cluster extends Destination {
  readonly replicas: number;
  /** The processes of the brokers. Empty for the user's cluster. */
  readonly pids: readonly number[];
  /** A round ends early when it has written about this much, replicas included and before compression. */
  readonly maxBytes: number;
}

export interface Measurement extends Pick<
  NodeResult,
  'rates' | 'timeline' | 'latency' | 'acknowledged' | 'elapsedMs' | 'throttleMs' | 'storedRatio' | 'recordsPer' | 'endedBy'
> {
  readonly workload: Workload;
  readonly replicas: number;
  /** The cores of the machine, those in use by all programs, and those in use by each process. */
  readonly cores: {
    readonly total: number;
    readonly used: number;
    readonly brokers: readonly number[];
    readonly clients: readonly number[];
  };
}

/** Nodes on this machine, with their data in `directory`. A round writes at most a quarter of the free space. */
export function localCluster(nodes: readonly RunningBroker[], directory: string): Cluster {
  const { bavail, bsize } = statfsSync(directory);
  return {
    bootstrapServers: addressText(nodes[0]!.address),
    properties: null,
    replicas: nodes.length,
    pids: nodes.map(({ pid }) => pid),
    maxBytes: (bavail * bsize) / 4,
  };
}

export function warmupMsOf(durationMs: number): number {
  return Math.min(MAX_WARMUP_MS, 0.6 * durationMs);
}

/** About how long a round takes in all. */
export function roundMsOf(durationMs: number): number {
  return warmupMsOf(durationMs) + durationMs + PER_ROUND_MS;
}

export function measureRound(application: NodeApplication, cluster: Cluster, workload: Workload, durationMs: number): Promise<Measurement> {
  const { bootstrapServers, properties, replicas, pids, maxBytes } = cluster;
  const { partitions, rate, recordBytes } = workload;
  const maxRecords = maxBytes / replicas / recordBytes;
  const plan = { partitions, replicationFactor: replicas, groupOf: (topic: string) => groupOf({ topic, rate }) };
  return onOwnTopic(cluster, plan, async (topic) => {
    const plain = { truststore: '', backlog: 0, maxUnread: Number.MAX_SAFE_INTEGER } as const;
    const timing = { warmupMs: warmupMsOf(durationMs), durationMs };
    const job = { ...workload, ...plain, ...timing, broker: bootstrapServers, properties, topic, maxRecords };
    const edges: { atMs: number; cpuMs: number[] }[] = [];
    const result = await application.run(job, () => {
      edges.push({ atMs: performance.now(), cpuMs: [machineCpuMs(), ...pids.map((pid) => processorMs(pid) ?? NaN)] });
    });
    const { rates, timeline, latency, acknowledged, elapsedMs, throttleMs, storedRatio, recordsPer, endedBy, clientCores } = result;
    const from = edges[0]!;
    const to = edges[1]!;
    const [used = 0, ...measured] = to.cpuMs.map((ms, index) => (ms - from.cpuMs[index]!) / (to.atMs - from.atMs));
    // Without /proc, the brokers are charged with all that the clients did not use, which errs towards more machines.
    const brokers = measured.map((cores) => (Number.isNaN(cores) ? Math.max(0, used - sum(clientCores)) / pids.length : cores));
    const cores = { total: cpus().length, used, brokers, clients: clientCores };
    return { workload, replicas, rates, timeline, latency, acknowledged, elapsedMs, throttleMs, storedRatio, recordsPer, endedBy, cores };
  });
}

/** By end-to-end p99 at a fixed rate, and otherwise by throughput. Of two in the middle, it is the worse one. */
export function medianRound(rounds: readonly Measurement[]): Measurement {
  const badness = (round: Measurement): number => round.latency.endToEnd?.p99 ?? -bytesPerSecond(round);
  return rounds.toSorted((one, other) => badness(one) - badness(other))[rounds.length >> 1]!;
}

/** Counts what was both produced and consumed. */
export function recordsPerSecond({ rates }: Measurement): number {
  return Math.min(rates.produced, rates.consumed);
}

/** The bytes of the values, before compression. */
export function bytesPerSecond(measurement: Measurement): number {
  return recordsPerSecond(measurement) * measurement.workload.recordBytes;
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
