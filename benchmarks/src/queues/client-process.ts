/** A producer or a worker. The arguments are the role, the library, the server's port and the queue. Each message gets one response. */
import { setTimeout as sleep } from 'node:timers/promises';
import { JobTally, systemMs, type Job } from './job-tally.js';
import { libraries, type JobSender, type LibraryName } from './libraries.js';

export interface Load {
  readonly jobs: number;
  /** Jobs per second, or as fast as the server acknowledges them: in large calls, or one at a time. */
  readonly pace: number | 'bulk' | 'serial';
}

/** `cpu` requests the microseconds of CPU time so far. A worker responds to a load when it has handled those jobs. */
export type ClientRequest = 'cpu' | Load;

const BULK_JOBS = 500;
/** With two calls, the producer prepares one while the server writes the other. */
const CONCURRENT_BULKS = 2;
/** A job then has about 100 bytes of JSON. */
const TEXT = 'x'.repeat(50);

const [role, name, port, queue] = process.argv.slice(2) as ['producer' | 'worker', LibraryName, string, string];
const server = { host: '127.0.0.1', port: Number(port) };
const tally = new JobTally();
let total = 0;
let sender: Promise<JobSender> | undefined;

process.on('disconnect', () => process.exit());
process.on('message', (request: ClientRequest) => void respond(request).then((response) => process.send!(response)));
if (role === 'worker') await libraries[name].work(server, queue, (job) => tally.add(job, systemMs()));

async function respond(request: ClientRequest): Promise<unknown> {
  if (request === 'cpu') {
    const { user, system } = process.cpuUsage();
    return user + system;
  }
  if (role === 'worker') return tally.reach((total += request.jobs));
  const { jobs, pace } = request;
  const opened = await (sender ??= libraries[name].sender(server, queue));
  const startMs = systemMs();
  if (pace === 'bulk') await sendInBulk(opened, jobs);
  else if (pace === 'serial') await sendSerially(opened, jobs);
  else await sendAtRate(opened, jobs, pace);
  return startMs;
}

function nextJob(): Job {
  return { index: total++, sentMs: systemMs(), text: TEXT };
}

async function sendInBulk(opened: JobSender, jobs: number): Promise<void> {
  const end = total + jobs;
  const sendRest = async (): Promise<void> => {
    for (let left = end - total; left > 0; left = end - total)
      await opened.sendMany(Array.from({ length: Math.min(left, BULK_JOBS) }, nextJob));
  };
  await Promise.all(Array.from({ length: CONCURRENT_BULKS }, sendRest));
}

async function sendSerially(opened: JobSender, jobs: number): Promise<void> {
  for (let count = 0; count < jobs; count++) await opened.send(nextJob());
}

/** A send does not wait for the one before it, so a server that stalls is charged for every job that waited. */
async function sendAtRate(opened: JobSender, jobs: number, jobsPerSecond: number): Promise<void> {
  const startMs = systemMs();
  const sends: Promise<unknown>[] = [];
  for (let count = 1; count <= jobs; count++) {
    await sleep(Math.max(0, startMs + (1000 * count) / jobsPerSecond - systemMs()));
    sends.push(opened.send(nextJob()));
  }
  await Promise.all(sends);
}
