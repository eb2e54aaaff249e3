/** One round of one library: a new queue, producer and worker, first at full load and then at a low rate. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { Address } from '../arguments.js';
import { ChildModule } from '../load/child-process.js';
import type { Load } from './client-process.js';
import type { Arrivals } from './job-tally.js';
import type { LibraryName } from './libraries.js';
import { LOW_RATE, type Figures } from './report.js';

export interface QueueServer {
  readonly name: LibraryName;
  readonly address: Address;
  readonly pid: number;
}

/** The sizes of the measured parts. */
export interface QueuePlan {
  readonly jobs: number;
  readonly seconds: number;
}

interface Parts {
  readonly server: QueueServer;
  readonly producer: ChildModule;
  readonly worker: ChildModule;
}

/** The times are microseconds of CPU time for each job. */
interface LoadResult extends Arrivals {
  readonly jobsPerSecond: number;
  readonly cpu: { readonly producer: number; readonly worker: number; readonly server: number; readonly all: number };
}

const processFile = fileURLToPath(new URL('client-process.ts', import.meta.url));
/** The worker's last acknowledgements belong to the CPU time of the jobs. */
const SETTLE_MS = 200;
/** A load that takes this much longer than its schedule has lost a job. */
const LIMIT_MS = 600_000;
/**
 * Single jobs take other paths than bulks, and V8 optimizes those only after thousands of requests. So the low rate follows this many times
 * its own jobs. They are sent one at a time, because at a high rate our producer would put them into few requests.
 */
const WARM_UP_FACTOR = 20;

export async function measureQueue(server: QueueServer, queue: string, { jobs, seconds }: QueuePlan): Promise<Figures> {
  const start = (role: string): ChildModule =>
    new ChildModule(processFile, [role, server.name, String(server.address.port), queue], { source: false });
  const parts = { server, producer: start('producer'), worker: start('worker') };
  try {
    await apply(parts, { jobs: Math.ceil(jobs / 5), pace: 'bulk' });
    const full = await apply(parts, { jobs, pace: 'bulk' });
    await apply(parts, { jobs: WARM_UP_FACTOR * LOW_RATE * seconds, pace: 'serial' });
    const low = await apply(parts, { jobs: LOW_RATE * seconds, pace: LOW_RATE });
    return {
      jobsPerSecond: full.jobsPerSecond,
      fullCpu: full.cpu.all,
      fullProducerCpu: full.cpu.producer,
      fullWorkerCpu: full.cpu.worker,
      fullServerCpu: full.cpu.server,
      lowCpu: low.cpu.all,
      lowProducerCpu: low.cpu.producer,
      lowWorkerCpu: low.cpu.worker,
      lowServerCpu: low.cpu.server,
      medianLatencyMs: low.medianLatencyMs,
      p99LatencyMs: low.p99LatencyMs,
    };
  } finally {
    await Promise.all([parts.producer.stop(), parts.worker.stop()]);
  }
}

async function apply(parts: Parts, load: Load): Promise<LoadResult> {
  const before = await cpuMicros(parts);
  const scheduledMs = typeof load.pace === 'number' ? (1000 * load.jobs) / load.pace : 0;
  const limit = setTimeout(() => parts.worker.kill(), scheduledMs + LIMIT_MS);
  const responses = Promise.all([parts.producer.request(load), parts.worker.request(load)]);
  const [startMs, arrivals] = (await responses.finally(() => clearTimeout(limit))) as [number, Arrivals];
  await sleep(SETTLE_MS);
  const after = await cpuMicros(parts);
  const [producer = NaN, worker = NaN, server = NaN] = after.map((micros, index) => (micros - before[index]!) / load.jobs);
  const jobsPerSecond = (1000 * load.jobs) / (arrivals.lastMs - startMs);
  return { ...arrivals, jobsPerSecond, cpu: { producer, worker, server, all: producer + worker + server } };
}

async function cpuMicros({ producer, worker, server }: Parts): Promise<number[]> {
  const clients = (await Promise.all([producer.request('cpu'), worker.request('cpu')])) as number[];
  return [...clients, serverMicros(server.pid)];
}

/** Adds up the threads, because the total in /proc has steps of 10 ms, which are too coarse at the low rate. NaN except on Linux. */
function serverMicros(pid: number): number {
  if (!existsSync(`/proc/${pid}/schedstat`)) return NaN;
  const microsOf = (thread: string): number => parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'latin1')) / 1000;
  return readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => sum + microsOf(thread), 0);
}
