/** Reads the counters of broker processes, from Linux and from the probe in each of them. */
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../cluster/cluster-topic.js';
import type { ProbeCounts } from './probe.js';

export interface NodeCounts extends ProbeCounts {
  /** System calls that read or write files and sockets. */
  readonly reads: number;
  readonly writes: number;
  /** What those calls have moved. */
  readonly systemBytes: number;
  /** How often the event loop has gone to sleep. */
  readonly wakeUps: number;
  readonly mainThreadMicros: number;
  readonly allThreadsMicros: number;
}

/** The sums for these processes. @param directory where the probe is */
export async function readCounts(pids: readonly number[], directory: string): Promise<NodeCounts> {
  const all = await Promise.all(pids.map((pid) => countsOf(pid, directory)));
  return all.reduce((sum, counts) => combine(sum, counts, (left, right) => left + right));
}

export function combine(left: NodeCounts, right: NodeCounts, operation: (left: number, right: number) => number): NodeCounts {
  const result = { ...left };
  for (const key of Object.keys(left) as (keyof NodeCounts)[]) result[key] = operation(left[key], right[key]);
  return result;
}

async function countsOf(pid: number, directory: string): Promise<NodeCounts> {
  const path = join(directory, `probe-${pid}.json`);
  process.kill(pid, 'SIGUSR2');
  await until(`process ${pid} has written its counts`, () => Promise.resolve(existsSync(path)));
  const probe = JSON.parse(readFileSync(path, 'utf8')) as ProbeCounts;
  rmSync(path);
  const text = readFileSync(`/proc/${pid}/io`, 'latin1') + readFileSync(`/proc/${pid}/status`, 'latin1');
  const field = (name: string): number => Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(text)?.[1]);
  const microsOf = (thread: string): number => parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'latin1')) / 1000;
  return {
    ...probe,
    reads: field('syscr'),
    writes: field('syscw'),
    systemBytes: field('rchar') + field('wchar'),
    wakeUps: field('voluntary_ctxt_switches'),
    mainThreadMicros: microsOf(String(pid)),
    allThreadsMicros: readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => sum + microsOf(thread), 0),
  };
}
