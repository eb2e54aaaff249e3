/** Runs the loads of applications on Millrace, and in turns on Apache Kafka if its jars are here. */
import { join } from 'node:path';
import { apacheJars, apacheProgram, type ClusterProgram, millraceProgram, startCluster } from '../cluster/three-nodes.js';
import type { MachineLimits } from '../limits/measure-limits.js';
import type { BrokersRun } from '../macro/measure-brokers.js';
import { startSingleNode } from '../macro/millrace-process.js';
import { residentBytes } from '../macro/resident-memory.js';
import { inTurns } from '../macro/target.js';
import { MIB } from '../profile.js';
import { type Limit, lowestLimit, row, type Row } from '../rows.js';
import { type Application, javaApplication, nodeApplication } from './application.js';
import { type Brokers, FIXED_RATE, type Load, loads, runCatchUp, runLoad, type Timing, usualLoad } from './loads.js';

/** As in the start script of Apache Kafka. */
const HEAP = '1g';
const MEGABYTE = 1e6;
const settings = ['group.initial.rebalance.delay.ms=0', 'log.segment.delete.delay.ms=1000', 'log.initial.task.delay.ms=1000'];

export async function measureApplications(run: BrokersRun): Promise<{ targets: string[]; rows: Row[] }> {
  const programs = (formatArguments: readonly string[]): ClusterProgram[] =>
    [millraceProgram(run.command), run.options.quick ? null : apacheProgram(HEAP, formatArguments)].filter((program) => program !== null);
  const targets = programs([]).map(({ name }) => name);
  // The first one runs every load, and the other only the usual one.
  const applications = [...(targets.length > 1 ? [javaApplication(apacheJars())] : []), nodeApplication()];
  try {
    const rows = await onOneNode(run, programs(['--standalone']), applications);
    if (!run.options.quick) rows.push(...(await onThreeNodes(run, programs([]), applications[0]!)));
    return { targets, rows };
  } finally {
    for (const application of applications) application.stop();
  }
}

async function onOneNode(run: BrokersRun, programs: readonly ClusterProgram[], applications: readonly Application[]): Promise<Row[]> {
  const all: Brokers[] = [];
  const first = applications[0]!;
  try {
    for (const program of programs) {
      const directory = join(run.directory, `one-node-${all.length}`);
      const node = await startSingleNode((file, port) => program.start(file, port), directory, settings, true);
      all.push({ name: program.name, nodes: [node], directory });
    }
    await warmUp(run, first, all);
    const rows: Row[] = [];
    for (const other of applications.slice(1)) rows.push(...(await measureLoad(run, other, all, usualLoad)));
    for (const load of run.options.quick ? [usualLoad] : loads) rows.push(...(await measureLoad(run, first, all, load)));
    if (process.platform === 'linux') rows.push(...(await measureCatchUp(run, first, all)));
    const memory = await inTurns(all, 1, ({ nodes }) => Promise.resolve({ megabytes: residentBytes(nodes[0]!.pid) / MEGABYTE }));
    return [...rows, row('applications', 'memory of one node after these loads', 'MB', null, memory, 'megabytes')];
  } finally {
    await Promise.all(all.map(({ nodes }) => nodes[0]!.kill()));
  }
}

async function onThreeNodes(run: BrokersRun, programs: readonly ClusterProgram[], application: Application): Promise<Row[]> {
  const all: (Brokers & { stop(): Promise<void> })[] = [];
  try {
    for (const program of programs) {
      const directory = join(run.directory, `three-nodes-${all.length}`);
      const cluster = await startCluster(program, directory, settings);
      all.push({ ...cluster, nodes: [1, 2, 3].map((id) => cluster.node(id)), directory });
    }
    await warmUp(run, application, all);
    return await measureLoad(run, application, all, { ...usualLoad, name: 'three replicas' });
  } finally {
    await Promise.all(all.map((cluster) => cluster.stop()));
  }
}

/** A JVM needs about a minute to compile, and V8 a few seconds. An error is ignored here, because it occurs again when the result counts. */
async function warmUp(run: BrokersRun, application: Application, [ours, ...others]: readonly Brokers[]): Promise<void> {
  run.progress('warm-up for the loads of applications');
  await inTurns(others, 3, (brokers) => runLoad(application, brokers, usualLoad, { warmupMs: 0, durationMs: 10_000 }));
  await inTurns([ours!], run.options.quick ? 1 : 2, (brokers) => runLoad(application, brokers, usualLoad, timingOf(run)));
}

async function measureLoad(run: BrokersRun, application: Application, all: readonly Brokers[], load: Load): Promise<Row[]> {
  const name = `${application.name}, ${load.name}`;
  run.progress(name);
  const outcomes = await inTurns(all, run.profile.rounds, (brokers) => runLoad(application, brokers, load, timingOf(run)));
  const fixed = `at ${FIXED_RATE.toLocaleString('en-US')} a second`;
  // The limits count bytes as they are sent, and the rate counts them uncompressed.
  const limit = load.codec === 'none' ? rateLimit(run.limits, all[0]!.nodes.length) : null;
  return [
    row('applications', `${name}: highest rate`, 'MB/s', limit, outcomes, 'megabytes'),
    row('applications', `${name}: processor time for each record ${fixed}`, 'µs', null, outcomes, 'processor'),
    ...['p50', 'p99'].map((value) => row('applications', `${name}: end-to-end ${value} ${fixed}`, 'ms', null, outcomes, value)),
  ];
}

async function measureCatchUp(run: BrokersRun, application: Application, all: readonly Brokers[]): Promise<Row[]> {
  const name = `${application.name}, catching up from disk`;
  run.progress(name);
  const outcomes = await inTurns(all, run.profile.rounds, (brokers) => runCatchUp(application, brokers, timingOf(run)));
  return [
    row('applications', `${name}: rate`, 'MB/s', { name: 'loopback', value: run.limits.loopback / MEGABYTE }, outcomes, 'megabytes'),
    row('applications', `${name}: processor time for each record`, 'µs', null, outcomes, 'processor'),
  ];
}

/** Each byte is written once for each replica, and sent once more than that. */
function rateLimit({ write, loopback }: MachineLimits, replicas: number): Limit {
  return lowestLimit([
    { name: 'write', value: write[MIB]! / replicas / MEGABYTE },
    { name: 'loopback', value: loopback / (replicas + 1) / MEGABYTE },
  ]);
}

function timingOf({ options }: BrokersRun): Timing {
  return options.quick ? { warmupMs: 500, durationMs: 1000 } : { warmupMs: 1500, durationMs: 2500 };
}
