/** What Millrace does on this machine, on one screen: one node, three nodes, and the hardware that a target needs. */
import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { brokerSettings } from '../applications/loads.js';
import type { BenchOptions } from '../arguments.js';
import { interruption } from '../interruption.js';
import { brokerCommand, startMillrace } from '../macro/millrace-process.js';
import { WITH_SYNCS } from '../macro/syncs.js';
import type { Profile } from '../profile.js';
import {
  measureSizing,
  measureSizingAlone,
  onThreeNodes,
  ROUNDS_IN_OVERVIEW,
  sizingMsOf,
  type SizingSetup,
} from '../sizing/measure-sizing.js';
import { measureHardware } from './hardware.js';
import { localCluster } from './measure-workload.js';
import { reportedRun, type RunPlan } from './reported-run.js';
import { fittedTo, onOneNode, withThreeReplicas } from './workloads.js';

const MAX_LIMIT_MS = 2000;
const CLUSTER = 'Millrace and its clients on this machine. As by default, 1 node syncs before it acknowledges, and 3 nodes do not';
const SIZING_CLUSTER = 'three nodes of Millrace without syncs, and their clients, on this machine';

type Timing = Pick<Profile, 'rounds' | 'overviewMs' | 'sizingMs'>;

/** Returns the exit code. */
export function runOverview(options: BenchOptions, timing: Timing): Promise<number> {
  const { rounds, overviewMs, sizingMs } = timing;
  const afterMs = sizingMsOf({ rounds: ROUNDS_IN_OVERVIEW, durationMs: sizingMs });
  return reportedRun(options, {
    workloads: onOneNode.length + withThreeReplicas.length,
    rounds,
    durationMs: overviewMs,
    afterMs,
    describe: (directory) => describe(CLUSTER, directory, overviewMs),
    async run({ measure, directory, script, keepSizing }) {
      const setup = setupOf(options, { ...timing, rounds: ROUNDS_IN_OVERVIEW }, directory, script);
      const processes = setup.clientProcesses;
      interruption.throwIfAborted();
      const node = await startMillrace(setup.command, join(directory, 'one'), [...brokerSettings, WITH_SYNCS]);
      try {
        for (const workload of onOneNode) await measure(localCluster([node], directory), fittedTo(options, workload), processes);
      } finally {
        await node.kill();
      }
      rmSync(join(directory, 'one'), { recursive: true });
      await onThreeNodes(setup, 1, async (cluster) => {
        for (const workload of withThreeReplicas) await measure(cluster, fittedTo(options, workload), processes);
        console.error(`[about ${Math.round(afterMs / 1000)} s left] the loads of the sizing estimate`);
        keepSizing(await measureSizing(setup, cluster));
      });
    },
  });
}

/** Only the sizing estimate, with a longer check. Returns the exit code. */
export function runSizing(options: BenchOptions, timing: Timing): Promise<number> {
  return reportedRun(options, {
    workloads: 0,
    rounds: timing.rounds,
    durationMs: timing.sizingMs,
    afterMs: 0,
    describe: (directory) => describe(SIZING_CLUSTER, directory, timing.sizingMs),
    run: ({ directory, script, keepSizing }) => measureSizingAlone(setupOf(options, timing, directory, script), keepSizing),
  });
}

async function describe(cluster: string, directory: string, durationMs: number): ReturnType<RunPlan['describe']> {
  console.error('Measuring the disk and the network …');
  return { cluster, hardware: await measureHardware(resolve(directory), Math.min(MAX_LIMIT_MS, durationMs)) };
}

function setupOf(options: BenchOptions, { rounds, sizingMs }: Timing, directory: string, script: string): SizingSetup {
  return {
    target: options.target,
    codec: options.compression ?? 'none',
    rounds,
    durationMs: sizingMs,
    command: brokerCommand(options.source),
    directory,
    script,
    // The clients get half of the cores, and at most one each.
    clientProcesses: options.clientProcesses ?? Math.min(4, Math.ceil(availableParallelism() / 2)),
  };
}
