/** Runs the loads of the sizing estimate on brokers of this machine. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brokerSettings } from '../applications/loads.js';
import { NodeApplication } from '../applications/node-processes.js';
import type { Codec } from '../arguments.js';
import { millraceProgram, NODES, startCluster, untilRegistered } from '../cluster/three-nodes.js';
import { interruption } from '../interruption.js';
import type { BrokerCommand } from '../macro/millrace-process.js';
import {
  type Cluster,
  localCluster,
  type Measurement,
  measureRound,
  recordsPerSecond,
  roundMsOf,
  sum,
} from '../workloads/measure-workload.js';
import { spreadOver, type Workload } from '../workloads/workloads.js';
import { sizingLoads } from './loads.js';
import type { CostKind, Target } from './model.js';

/** The fitted loads, two checks and the target. */
const LOADS = 6;
/** The overview must end within five minutes, and its other loads have warmed the brokers up. */
export const ROUNDS_IN_OVERVIEW = 1;
/** A new broker spends much of its CPU time in V8's compiler. Each load of the warm-up takes this many times as long as a round. */
const WARMUP_FACTOR = 2;

/** The round of each load with the least CPU time per record, because V8's compiler and other programs can only add to it. */
export interface SizingRun {
  readonly target: Target;
  readonly rounds: number;
  readonly fitted: Readonly<Record<CostKind, Measurement>>;
  /** The first one has the target's batches. */
  readonly checks: readonly Measurement[];
  readonly atTarget: Measurement;
}

export interface SizingSetup {
  readonly target: Target;
  readonly codec: Codec;
  readonly rounds: number;
  readonly durationMs: number;
  readonly command: BrokerCommand;
  readonly directory: string;
  /** The compiled node-application.ts. */
  readonly script: string;
  readonly clientProcesses: number;
}

export function roundsOf({ fitted, checks, atTarget }: SizingRun): Measurement[] {
  return [...Object.values(fitted), ...checks, atTarget];
}

export function sizingMsOf({ rounds, durationMs }: Pick<SizingSetup, 'rounds' | 'durationMs'>): number {
  return rounds * LOADS * roundMsOf(durationMs);
}

/** Measures on brokers that other loads have warmed up. */
export async function measureSizing(setup: SizingSetup, cluster: Cluster): Promise<SizingRun> {
  const { fitted, targetBatches, fewPartitions, target } = sizingLoads(setup.target, setup.codec);
  const loads = [fitted.bytes, fitted.batches, targetBatches, fewPartitions, fitted.requests, target];
  const results = await measureLoads(setup, cluster, loads);
  const resultOf = (load: Workload): Measurement => results[loads.indexOf(load)]!;
  return {
    target: setup.target,
    rounds: setup.rounds,
    fitted: { requests: resultOf(fitted.requests), batches: resultOf(fitted.batches), bytes: resultOf(fitted.bytes) },
    checks: [targetBatches, fewPartitions].map(resultOf),
    atTarget: resultOf(target),
  };
}

/** Starts its own brokers. On Linux, it also checks the model on twice as many processes as it was fitted to. */
export async function measureSizingAlone(setup: SizingSetup, keep: (run: SizingRun) => void): Promise<void> {
  const { fitted, targetBatches } = sizingLoads(setup.target, setup.codec);
  const warmUp = async (cluster: Cluster, loads: readonly Workload[]): Promise<void> => {
    await measureLoads({ ...setup, rounds: 1, durationMs: WARMUP_FACTOR * setup.durationMs }, cluster, loads);
  };
  console.error('Warming up three brokers …');
  const run = await onThreeNodes(setup, 1, async (cluster) => {
    await warmUp(cluster, [fitted.requests, fitted.batches]);
    console.error(`Measuring ${LOADS} loads, for about ${Math.round(sizingMsOf(setup) / 1000)} s …`);
    return measureSizing(setup, cluster);
  });
  // The estimate does not depend on the last check, so it survives Ctrl-C or a failure there.
  keep(run);
  if (process.platform !== 'linux') return;
  console.error('Checking the model with two processes on each node …');
  const onSix = await onThreeNodes(setup, 2, async (cluster) => {
    await warmUp(cluster, [fitted.requests, targetBatches]);
    return measureLoads(setup, cluster, [{ ...targetBatches, name: 'six processes' }]);
  });
  keep({ ...run, checks: [...run.checks, ...onSix] });
}

/** Three nodes of this machine, each with this number of broker processes. More than one needs Linux. */
export async function onThreeNodes<T>(
  { command, directory }: Pick<SizingSetup, 'command' | 'directory'>,
  processes: number,
  work: (cluster: Cluster) => Promise<T>,
): Promise<T> {
  interruption.throwIfAborted();
  const flags = processes === 1 ? [] : [`--processes=${processes}`];
  const program = millraceProgram({ ...command, nodeArguments: [...command.nodeArguments, ...flags] });
  const running = await startCluster(program, join(directory, 'three'), brokerSettings);
  const nodes = [1, 2, 3].map((id) => running.node(id));
  const supervised = (): number[] => (processes === 1 ? [] : nodes.flatMap(({ pid }) => childrenOf(pid)));
  try {
    await untilRegistered(running, NODES * processes);
    const local = localCluster(nodes, directory);
    return await work({ ...local, pids: [...local.pids, ...supervised()] });
  } finally {
    // Without their supervisor, the brokers would try to stop cleanly, and wait for a quorum that has ended.
    for (const pid of supervised()) process.kill(pid, 'SIGKILL');
    await Promise.all(nodes.map((node) => node.kill()));
    await running.stop();
  }
}

/** The loads take turns, so that a change in the machine's speed affects all of them. */
async function measureLoads(setup: SizingSetup, cluster: Cluster, loads: readonly Workload[]): Promise<Measurement[]> {
  const { rounds, durationMs, clientProcesses, target } = setup;
  const application = new NodeApplication(setup.script, clientProcesses);
  // Ctrl-C stops the brokers too, so their clients could not close in order.
  const stop = (): void => application.stop();
  interruption.addEventListener('abort', stop);
  const results = loads.map((): Measurement[] => []);
  try {
    for (let round = 0; round < rounds; round++) {
      for (const [index, load] of loads.entries()) {
        const spread = spreadOver(load, clientProcesses);
        results[index]!.push(await measureRound(application, { ...cluster, replicas: target.replicas }, spread, durationMs));
        interruption.throwIfAborted();
      }
    }
  } finally {
    interruption.removeEventListener('abort', stop);
    stop();
  }
  const cost = (round: Measurement): number => sum(round.cores.brokers) / recordsPerSecond(round);
  return results.map((all) => all.toSorted((one, other) => cost(one) - cost(other))[0]!);
}

function childrenOf(pid: number): number[] {
  const file = `/proc/${pid}/task/${pid}/children`;
  return existsSync(file) ? (readFileSync(file, 'latin1').match(/\d+/g) ?? []).map(Number) : [];
}
