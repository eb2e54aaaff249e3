/** Runs the loads of applications on Millrace, and in turns on Apache Kafka if its jars are here. */
import { join } from 'node:path';
import { allLoads, type LoadName } from '../arguments.js';
import { apacheJars, apacheProgram, type ClusterProgram, millraceProgram, startCluster } from '../cluster/three-nodes.js';
import type { MachineLimits } from '../limits/measure-limits.js';
import type { BrokersRun, BrokersTable } from '../macro/measure-brokers.js';
import { startSingleNode } from '../macro/millrace-process.js';
import { residentBytes } from '../macro/resident-memory.js';
import { APACHE_WITH_SYNCS, CLUSTER_NOTE, WITH_SYNCS, WITH_SYNCS_NOTE, WITHOUT_SYNCS_NOTE } from '../macro/syncs.js';
import { inTurns, type Outcome } from '../macro/target.js';
import { MIB } from '../profile.js';
import { type Limit, lowestLimit, row, type Row } from '../rows.js';
import { type Application, goApplication, isInstalled, javaApplication } from './application.js';
import { compiled } from './compiled.js';
import {
  type Brokers,
  brokerSettings,
  FIXED_RATE,
  type Load,
  loads,
  runCatchUp,
  runLoad,
  runPeak,
  runSustained,
  type Timing,
  usualLoad,
} from './loads.js';
import { NodeApplication } from './node-processes.js';

/** As in the start script of Apache Kafka. */
const HEAP = '1g';
const MEGABYTE = 1e6;
/** Brokers and clients are warm by then, so a round only has to wait for its group and its connections. */
const MAX_ROUND_WARMUP_MS = 3000;
/** In this time, retention deletes the whole topic many times. */
const SUSTAINED_MS = 20_000;
const LATENCY_NOTE = 'Read each CPU time with the latency below it: a broker that falls behind gets larger batches, which cost less.';

type OneNodeLoad = Exclude<LoadName, 'syncs' | 'three-nodes'>;

export async function measureApplications(run: BrokersRun): Promise<BrokersTable> {
  const programs = (formatArguments: readonly string[]): ClusterProgram[] =>
    [millraceProgram(run.command), run.options.quick ? null : apacheProgram(HEAP, formatArguments)].filter((program) => program !== null);
  const targets = programs([]).map(({ name }) => name);
  // In a comparison, the consumers get a process of their own. Otherwise our client also runs the sustained load, which needs one process.
  const ours = new NodeApplication(compiled('node-application', run.directory), targets.length > 1 ? 2 : 1);
  // The first one runs every load, and the other only the usual one.
  const applications = [...(targets.length > 1 ? [javaApplication(apacheJars())] : []), ours];
  try {
    const rows: Row[] = [];
    const notes: string[] = [];
    const names = loadsOf(run).filter((name) => name !== 'syncs' && name !== 'three-nodes');
    if (names.length > 0) {
      rows.push(...(await withoutSyncs(run, programs(['--standalone']), applications, names)));
      notes.push(`${WITHOUT_SYNCS_NOTE} This applies to one node, unless a row says "with syncs".`);
    }
    if (loadsOf(run).includes('syncs')) {
      rows.push(...(await withSyncs(run, programs(['--standalone']), applications)));
      notes.push(WITH_SYNCS_NOTE);
    }
    if (loadsOf(run).includes('three-nodes')) {
      rows.push(...(await onThreeNodes(run, programs([]), applications[0]!)));
      notes.push(CLUSTER_NOTE);
    }
    if (targets.length > 1) notes.push(LATENCY_NOTE);
    return { targets, rows, guarantees: notes.join('\n') };
  } finally {
    for (const application of applications) application.stop();
  }
}

function withoutSyncs(
  run: BrokersRun,
  programs: readonly ClusterProgram[],
  applications: readonly Application[],
  names: readonly OneNodeLoad[],
): Promise<Row[]> {
  return onOneNode(run, programs, applications[0]!, false, async (all) => {
    const rows: Row[] = [];
    for (const name of names) rows.push(...(await measureNamed(run, name, applications, all)));
    const memory = await inTurns(all, 1, ({ nodes }) => Promise.resolve({ megabytes: residentBytes(nodes[0]!.pid) / MEGABYTE }));
    return [...rows, row('applications', 'memory of one node after these loads', 'MB', null, memory, 'megabytes')];
  });
}

function withSyncs(run: BrokersRun, programs: readonly ClusterProgram[], applications: readonly Application[]): Promise<Row[]> {
  return onOneNode(run, programs, applications[0]!, true, async (all) => {
    const rows: Row[] = [];
    for (const application of applications)
      rows.push(...(await measureLoad(run, application, all, { ...usualLoad, name: `${usualLoad.name}, with syncs` })));
    return rows;
  });
}

/** @param programs Millrace, and perhaps Apache Kafka */
async function onOneNode(
  run: BrokersRun,
  programs: readonly ClusterProgram[],
  application: Application,
  syncs: boolean,
  measure: (all: readonly Brokers[]) => Promise<Row[]>,
): Promise<Row[]> {
  const all: Brokers[] = [];
  try {
    for (const program of programs) {
      const directory = join(run.directory, `${syncs ? 'with-syncs' : 'one-node'}-${all.length}`);
      const settings = [...brokerSettings, ...(syncs ? [all.length === 0 ? WITH_SYNCS : APACHE_WITH_SYNCS] : [])];
      const node = await startSingleNode((file, port) => program.start(file, port), directory, settings, true);
      all.push({ name: program.name, nodes: [node], directory });
    }
    await warmUp(run, application, all);
    return await measure(all);
  } finally {
    await Promise.all(all.map(({ nodes }) => nodes[0]!.kill()));
  }
}

export function loadsOf({ options }: Pick<BrokersRun, 'options'>): readonly LoadName[] {
  return options.loads ?? (options.quick ? ['plain', 'catch-up'] : allLoads);
}

async function measureNamed(
  run: BrokersRun,
  name: OneNodeLoad,
  applications: readonly Application[],
  all: readonly Brokers[],
): Promise<Row[]> {
  const first = applications[0]!;
  if (name === 'go') return measureGo(run, all);
  if (name === 'sustained') return measureSustained(run, first, all);
  if (name === 'catch-up') return process.platform === 'linux' ? measureCatchUp(run, first, all) : [];
  const rows: Row[] = [];
  for (const application of name === 'plain' ? applications : [first])
    rows.push(...(await measureLoad(run, application, all, loads[name])));
  return rows;
}

/** Go's encoders write forms of snappy, LZ4 and zstd that Java's do not. At peak throughput, they decide the broker's CPU time. */
async function measureGo(run: BrokersRun, all: readonly Brokers[]): Promise<Row[]> {
  if (!isInstalled('go', 'version')) {
    run.progress('leaving out franz-go, because Go is not installed');
    return [];
  }
  const application = goApplication(run.directory);
  const rows: Row[] = [];
  try {
    for (const load of [loads.plain, loads.snappy, loads.lz4, loads.zstd]) {
      const name = `${application.name}, ${load.name}`;
      run.progress(name);
      rows.push(...peakRows(name, await inTurns(all, run.profile.rounds, (brokers) => runPeak(application, brokers, load, timingOf(run)))));
    }
    return rows;
  } finally {
    application.stop();
  }
}

async function measureSustained(run: BrokersRun, application: Application, all: readonly Brokers[]): Promise<Row[]> {
  const { applicationMs } = run.profile;
  const timing = { ...timingOf(run), durationMs: Math.max(applicationMs, Math.min(SUSTAINED_MS, 6 * applicationMs)) };
  const name = `${application.name}, sustained for ${timing.durationMs / 1000} s`;
  run.progress(name);
  const outcomes = await inTurns(all, run.profile.rounds, (brokers) => runSustained(application, brokers, timing));
  return [...peakRows(name, outcomes), row('applications', `${name}: deleted by retention`, 'MB', null, outcomes, 'deleted')];
}

function peakRows(name: string, outcomes: readonly Outcome[]): Row[] {
  return [
    row('applications', `${name}: peak throughput`, 'MB/s', null, outcomes, 'megabytes'),
    ...costRows(name, 'at peak throughput', outcomes),
  ];
}

/** A broker that falls behind gets larger batches and looks cheaper, so the CPU time comes with the latency of the same rounds. */
function costRows(name: string, pace: string, outcomes: readonly Outcome[]): Row[] {
  return [
    row('applications', `${name}: CPU time per record ${pace}`, 'µs', null, outcomes, 'processor'),
    ...['p50', 'p99'].map((value) => row('applications', `${name}: end-to-end ${value} ${pace}`, 'ms', null, outcomes, value)),
  ];
}

async function onThreeNodes(run: BrokersRun, programs: readonly ClusterProgram[], application: Application): Promise<Row[]> {
  const all: (Brokers & { stop(): Promise<void> })[] = [];
  try {
    for (const program of programs) {
      const directory = join(run.directory, `three-nodes-${all.length}`);
      const cluster = await startCluster(program, directory, brokerSettings);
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
  await inTurns(others, 3, (brokers) =>
    runLoad(application, brokers, usualLoad, { warmupMs: 0, durationMs: Math.min(10_000, 4 * run.profile.applicationMs) }),
  );
  await inTurns([ours!], run.options.quick ? 1 : 2, (brokers) => runLoad(application, brokers, usualLoad, timingOf(run)));
}

async function measureLoad(run: BrokersRun, application: Application, all: readonly Brokers[], load: Load): Promise<Row[]> {
  const name = `${application.name}, ${load.name}`;
  run.progress(name);
  const outcomes = await inTurns(all, run.profile.rounds, (brokers) => runLoad(application, brokers, load, timingOf(run)));
  const fixed = `at ${FIXED_RATE.toLocaleString('en-US')} per second`;
  // The limits count bytes as they are sent, and the rate counts them uncompressed.
  const limit = load.codec === 'none' ? rateLimit(run.limits, all[0]!.nodes.length) : null;
  return [row('applications', `${name}: peak throughput`, 'MB/s', limit, outcomes, 'megabytes'), ...costRows(name, fixed, outcomes)];
}

async function measureCatchUp(run: BrokersRun, application: Application, all: readonly Brokers[]): Promise<Row[]> {
  const name = `${application.name}, catching up from disk`;
  run.progress(name);
  const outcomes = await inTurns(all, run.profile.rounds, (brokers) => runCatchUp(application, brokers, timingOf(run)));
  return [
    row('applications', `${name}: rate`, 'MB/s', { name: 'loopback', value: run.limits.loopback / MEGABYTE }, outcomes, 'megabytes'),
    row('applications', `${name}: CPU time per record`, 'µs', null, outcomes, 'processor'),
  ];
}

/** Each byte is written once for each replica, and sent once more than that. */
function rateLimit({ write, loopback }: MachineLimits, replicas: number): Limit {
  return lowestLimit([
    { name: 'write', value: write[MIB]! / replicas / MEGABYTE },
    { name: 'loopback', value: loopback / (replicas + 1) / MEGABYTE },
  ]);
}

function timingOf({ profile }: BrokersRun): Timing {
  return { warmupMs: Math.min(MAX_ROUND_WARMUP_MS, Math.round(0.6 * profile.applicationMs)), durationMs: profile.applicationMs };
}
