/** What many producers, groups and partitions cost a fresh node of Millrace and of Apache Kafka, and how long its other clients wait. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Address } from '../arguments.js';
import { apacheProgram, type ClusterProgram, millraceProgram } from '../cluster/three-nodes.js';
import { brokerCommand, startSingleNode } from '../macro/millrace-process.js';
import { processorMs, residentBytes } from '../macro/resident-memory.js';
import { WITHOUT_SYNCS_NOTE } from '../macro/syncs.js';
import { formatCount, formatNumber, formatTable } from '../table.js';
import { workDirectory } from '../work-directory.js';
import { type State, states } from './states.js';

/** As in Apache Kafka's own start script. */
const APACHE_HEAP = '1g';
const columns = ['CPU time, s', 'memory, MB', 'longest pause, ms', 'restart, s', 'pause after it, ms'];

/** @param share of the usual numbers of producers, groups and partitions */
export async function largeState(share: number): Promise<void> {
  const apache = apacheProgram(APACHE_HEAP, ['--standalone', '--ignore-formatted']);
  if (apache === null) console.log('Without the jars of Apache Kafka only Millrace is measured; see tests/README.md.');
  const lines: string[][] = [];
  for (const state of states) {
    const count = Math.ceil(share * state.count);
    for (const program of [millraceProgram(brokerCommand(false)), ...(apache === null ? [] : [apache])]) {
      const name = `${formatCount(count)} ${state.unit}, ${program.name}`;
      const figures = (await measure(program, state, count)).map(formatNumber);
      console.error(`${name}: ${figures.join('; ')}`);
      lines.push([name, ...figures]);
    }
  }
  console.log(`${formatTable(['', ...columns], lines)}\n${WITHOUT_SYNCS_NOTE}`);
}

/** Returns a figure for each of `columns`. */
async function measure(program: ClusterProgram, state: State, count: number): Promise<number[]> {
  const directory = workDirectory(null);
  let broker = await startSingleNode((file, port) => program.start(file, port), directory, [], false);
  const { address } = broker;
  try {
    const beforeMs = processorMs(broker.pid) ?? NaN;
    const pauseMs = await longestPause(address, () => state.build(address, count));
    const cpuMs = (processorMs(broker.pid) ?? NaN) - beforeMs;
    const bytes = residentBytes(broker.pid);
    await broker.kill();
    let restartMs = NaN;
    const laterPauseMs = await longestPause(address, async () => {
      broker = await program.start(join(directory, 'server.properties'), address.port);
      const respondsMs = performance.now();
      await state.untilServed(address, count);
      restartMs = broker.startMs + performance.now() - respondsMs;
    });
    return [cpuMs / 1000, bytes / 1e6, pauseMs, restartMs / 1000, laterPauseMs];
  } finally {
    await broker.kill();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The longest wait of another client during the work. */
async function longestPause({ host, port }: Address, work: () => Promise<void>): Promise<number> {
  const bystander = fork(fileURLToPath(new URL('bystander-process.ts', import.meta.url)), [host, String(port)]);
  const exited = new AbortController();
  bystander.once('exit', (code) => exited.abort(new Error(`the client that measures pauses has exited with code ${code}`)));
  try {
    await once(bystander, 'message', { signal: exited.signal });
    await work();
    const reported = once(bystander, 'message', { signal: exited.signal });
    bystander.send('stop', () => {});
    return Number((await reported)[0]);
  } finally {
    bystander.kill();
  }
}
