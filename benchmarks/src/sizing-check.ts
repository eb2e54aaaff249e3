/** `npm run bench -- sizing`: predicts three nodes with `--processes 2` from the capacity of one process, and measures them. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { compiled } from './applications/compiled.js';
import { brokerSettings } from './applications/loads.js';
import { NodeApplication } from './applications/node-processes.js';
import { millraceProgram, startCluster } from './cluster/three-nodes.js';
import { interruptibly, interruption } from './interruption.js';
import { describeMachine, machineLine } from './machine.js';
import { brokerCommand } from './macro/millrace-process.js';
import { ratioWithRange, spreadOf } from './percentiles.js';
import { bytesPerCore } from './sizing.js';
import { formatMegabytes, formatNumber, formatTable } from './table.js';
import { workDirectory } from './work-directory.js';
import { busyWarning } from './workloads/findings.js';
import { measureIdleShare } from './workloads/hardware.js';
import { bytesPerSecond, localCluster, type Measurement, measureRound, sum } from './workloads/measure-workload.js';
import { localClientProcesses, untilRegistered } from './workloads/overview.js';
import { forSizing } from './workloads/workloads.js';

/** The estimate plans with half of its prediction, and two of three machines must be able to carry that. */
const LEAST_RATIO = 0.75;

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '3' }, seconds: { type: 'string', default: '10' } } });
const rounds = Number(values.rounds);
const durationMs = Number(values.seconds) * 1000;
if (!Number.isInteger(rounds) || rounds < 1 || !(durationMs > 0)) throw new Error('--rounds and --seconds: expected numbers above 0');
if (process.platform !== 'linux') throw new Error('this check needs Linux');

const idleShare = await measureIdleShare();
const directory = workDirectory(null);
const application = new NodeApplication(compiled('node-application', directory), localClientProcesses());
try {
  await interruptibly(check);
} catch (error) {
  if (!interruption.aborted) throw error;
  process.exitCode = 130;
} finally {
  application.stop();
  rmSync(directory, { recursive: true, force: true });
}

async function check(): Promise<void> {
  const results: Record<1 | 2, Measurement[][]> = { 1: [], 2: [] };
  for (let round = 0; round < rounds; round++) {
    for (const processes of round % 2 === 0 ? ([1, 2] as const) : ([2, 1] as const)) {
      console.error(`[round ${round + 1} of ${rounds}] --processes ${processes}`);
      results[processes].push(await measureWith(processes));
    }
  }
  const median = (all: readonly number[]): number => spreadOf(all).median;
  const lines = forSizing.map(({ name }, index) => {
    const perCore = results[1].map((round) => bytesPerCore(round[index]!));
    const cores = results[2].map((round) => sum(round[index]!.cores.brokers));
    const predicted = perCore.map((bytes, round) => bytes * cores[round]!);
    const measured = results[2].map((round) => bytesPerSecond(round[index]!));
    const ratio = spreadOf(measured.map((bytes, round) => bytes / predicted[round]!));
    const holds = ratio.median >= LEAST_RATIO;
    if (!holds) process.exitCode = 1;
    return [
      name,
      formatMegabytes(median(perCore)),
      formatNumber(median(cores)),
      formatMegabytes(median(predicted)),
      formatMegabytes(median(measured)),
      ratioWithRange(measured, predicted),
      holds ? 'holds' : 'TOO HIGH',
    ];
  });
  console.log(`\n${machineLine(describeMachine())}\n`);
  console.log(formatTable(['--processes 2', 'predicted per core', 'cores used', 'predicted', 'measured', 'ratio', 'estimate'], lines));
  console.log(`The estimate holds from a ratio of ${LEAST_RATIO}.`);
  const busy = busyWarning(idleShare, Object.values(results).flat(2));
  if (busy !== null) console.log(`WARNING: ${busy}`);
}

/** Each round has a new cluster, as the estimate has. */
async function measureWith(processes: number): Promise<Measurement[]> {
  const { from, nodeArguments } = brokerCommand(false);
  const flags = processes === 1 ? [] : [`--processes=${processes}`];
  const running = await startCluster(
    millraceProgram({ from, nodeArguments: [...nodeArguments, ...flags] }),
    join(directory, 'nodes'),
    brokerSettings,
  );
  const nodes = [1, 2, 3].map((id) => running.node(id));
  const supervised = (): number[] => (processes === 1 ? [] : nodes.flatMap(({ pid }) => childrenOf(pid)));
  try {
    await untilRegistered(running, nodes.length * processes);
    const local = localCluster(nodes, directory);
    const cluster = { ...local, pids: [...local.pids, ...supervised()] };
    const measurements: Measurement[] = [];
    for (const workload of forSizing) measurements.push(await measureRound(application, cluster, workload, durationMs));
    return measurements;
  } finally {
    // Without their supervisor, the brokers would try to stop cleanly, and wait for a quorum that has ended.
    for (const pid of supervised()) process.kill(pid, 'SIGKILL');
    await Promise.all(nodes.map((node) => node.kill()));
    await running.stop();
  }
}

function childrenOf(pid: number): number[] {
  const file = `/proc/${pid}/task/${pid}/children`;
  return existsSync(file) ? (readFileSync(file, 'latin1').match(/\d+/g) ?? []).map(Number) : [];
}
