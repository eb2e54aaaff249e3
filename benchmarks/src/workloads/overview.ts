/** What Millrace does on this machine, on one screen: one node, and three saturated nodes for the sizing estimate. */
import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { brokerSettings } from '../applications/loads.js';
import type { BenchOptions } from '../arguments.js';
import { until } from '../cluster/cluster-topic.js';
import { millraceProgram, type RunningCluster, startCluster } from '../cluster/three-nodes.js';
import { interruption } from '../interruption.js';
import { brokerCommand, startMillrace } from '../macro/millrace-process.js';
import { WITH_SYNCS } from '../macro/syncs.js';
import type { Profile } from '../profile.js';
import { measureHardware } from './hardware.js';
import { localCluster } from './measure-workload.js';
import { reportedRun } from './reported-run.js';
import { fittedTo, forSizing, onOneNode } from './workloads.js';

const MAX_LIMIT_MS = 2000;
const CLUSTER = 'Millrace and its clients on this machine. As by default, 1 node syncs before it acknowledges, and 3 nodes do not';

/** The clients get half of the cores, and at most one each. */
export function localClientProcesses(): number {
  return Math.min(4, Math.ceil(availableParallelism() / 2));
}

/** Returns the exit code. */
export function runOverview(options: BenchOptions, { rounds, overviewMs }: Pick<Profile, 'rounds' | 'overviewMs'>): Promise<number> {
  const command = brokerCommand(options.source);
  const processes = options.clientProcesses ?? localClientProcesses();
  return reportedRun(options, {
    workloads: onOneNode.length + forSizing.length,
    rounds,
    durationMs: overviewMs,
    async describe(directory) {
      console.error('Measuring the disk and the network …');
      const hardware = await measureHardware(resolve(directory), Math.min(MAX_LIMIT_MS, overviewMs));
      return { cluster: CLUSTER, hardware };
    },
    async run(measure, directory) {
      interruption.throwIfAborted();
      const node = await startMillrace(command, join(directory, 'one'), [...brokerSettings, WITH_SYNCS]);
      try {
        for (const workload of onOneNode) await measure(localCluster([node], directory), fittedTo(options, workload), processes);
      } finally {
        await node.kill();
      }
      rmSync(join(directory, 'one'), { recursive: true });
      const three = await startCluster(millraceProgram(command), join(directory, 'three'), brokerSettings);
      try {
        await untilRegistered(three, 3);
        const nodes = [1, 2, 3].map((id) => three.node(id));
        for (const workload of forSizing) await measure(localCluster(nodes, directory), fittedTo(options, workload), processes);
      } finally {
        await three.stop();
      }
    },
  });
}

export function untilRegistered({ admin }: RunningCluster, brokers: number): Promise<void> {
  return until(
    `${brokers} brokers have registered`,
    async () => (await admin.describeCluster({ signal: interruption })).brokers.length === brokers,
  );
}
