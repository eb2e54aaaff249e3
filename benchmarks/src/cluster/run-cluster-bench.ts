/** Measures clusters of three nodes: Millrace, and in turns with it Apache Kafka if its jars are here. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BenchOptions } from '../arguments.js';
import { LoadGenerator } from '../load/load-generator.js';
import { describeMachine, machineLine } from '../machine.js';
import { brokerCommand } from '../macro/millrace-process.js';
import { full, quick } from '../profile.js';
import { brokersTable, failures } from '../report.js';
import type { Row } from '../rows.js';
import { workDirectory } from '../work-directory.js';
import { type ClusterBench, measureCatchUp, measureReassignment, measureReplication, warmUp } from './copying.js';
import { measureFailover } from './failover.js';
import { measureController } from './many-partitions.js';
import { CLUSTER_NOTE } from '../macro/syncs.js';
import { apacheProgram, type ClusterProgram, millraceProgram, type RunningCluster, startCluster } from './three-nodes.js';

/** The heap of each node of Apache Kafka, as in its own start script. */
const HEAP = '1g';
const note = `Medians of the rounds, lowest–highest in brackets. "ratio" is Millrace divided by Apache Kafka. All nodes share this machine and have
the same settings; each node of Apache Kafka has a heap of ${HEAP}. Trust ratios of one run, not absolute numbers.`;

/** Returns the exit code: 1 if something failed. */
export async function runClusterBench(
  options: BenchOptions,
  print: (line: string) => void,
  progress: (text: string) => void,
): Promise<number> {
  const parts = options.cluster ?? [];
  const standard = options.quick ? quick : full;
  const profile = { ...standard, rounds: options.rounds ?? standard.rounds };
  const machine = describeMachine();
  const command = brokerCommand(options.source);
  const apache = apacheProgram(HEAP);
  const programs = [millraceProgram(command), ...(apache === null ? [] : [apache])];
  print(`Machine: ${machineLine(machine)}\n${CLUSTER_NOTE}`);
  if (apache === null) print('Without the jars of Apache Kafka only Millrace is measured; see tests/README.md.');
  const directory = workDirectory(options.directory);
  const generator = new LoadGenerator();
  try {
    const copying = parts.filter((part) => part !== 'controller' && part !== 'failover');
    const rows = copying.length === 0 ? [] : await measureCopying(programs, directory, copying, { generator, profile, progress });
    if (parts.includes('controller')) rows.push(...(await measureController(programs, directory, profile, progress)));
    if (parts.includes('failover')) rows.push(...(await measureFailover(programs, directory, profile.rounds, progress)));
    const targets = programs.map(({ name }) => name);
    print(`\n${brokersTable(targets, rows)}\n\n${note}`);
    const failed = failures(targets, rows);
    for (const line of failed) print(`failed: ${line}`);
    const results = { takenAt: new Date().toISOString(), machine, broker: command.from, profile, targets, rows };
    if (options.json !== null) writeFileSync(options.json, `${JSON.stringify(results, null, 2)}\n`);
    return failed.length > 0 ? 1 : 0;
  } finally {
    await generator.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function measureCopying(
  programs: readonly ClusterProgram[],
  directory: string,
  parts: readonly string[],
  common: Omit<ClusterBench, 'clusters'>,
): Promise<Row[]> {
  const clusters: RunningCluster[] = [];
  try {
    for (const [index, program] of programs.entries()) {
      common.progress(`start of three nodes of ${program.name}`);
      clusters.push(await startCluster(program, join(directory, `cluster-${index}`)));
    }
    const bench = { ...common, clusters };
    common.progress('warm-up');
    await warmUp(bench);
    return [
      ...(parts.includes('replication') ? await measureReplication(bench) : []),
      ...(parts.includes('catch-up') ? await measureCatchUp(bench) : []),
      ...(parts.includes('reassignment') ? await measureReassignment(bench) : []),
    ];
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.stop()));
  }
}
