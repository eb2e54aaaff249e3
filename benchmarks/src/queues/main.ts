/** `npm run bench -- queues`: compares a share worker on our broker with BullMQ on Redis, in turns and with equal durability. */
import { rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { describeMachine, machineLine } from '../machine.js';
import { createTopic } from '../macro/broker-calls.js';
import { brokerCommand, startMillrace } from '../macro/millrace-process.js';
import { WITH_SYNCS } from '../macro/syncs.js';
import { inTurns } from '../macro/target.js';
import { wholeNumber } from '../streams/runs.js';
import { workDirectory } from '../work-directory.js';
import { measureQueue, type QueuePlan, type QueueServer } from './measure.js';
import { redisVersion, startRedis } from './redis-process.js';
import { queueTable } from './report.js';

const USAGE = `npm run bench -- queues [options]

  --rounds N         how often each library is measured (default: 3)
  --jobs N           the jobs of a round at full load (default: 100000)
  --seconds N        the time of a round at the low rate (default: 10)
  --quick            one round with 5000 jobs and 2 seconds
  --without-syncs    neither server syncs its files before it responds
  --directory DIR    where the servers keep their files (default: the temporary directory)`;

const oneNode = ['share.coordinator.state.topic.replication.factor=1', 'share.coordinator.state.topic.min.isr=1'];

const { values } = parseArgs({
  options: {
    rounds: { type: 'string' },
    jobs: { type: 'string' },
    seconds: { type: 'string' },
    quick: { type: 'boolean', default: false },
    'without-syncs': { type: 'boolean', default: false },
    directory: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
});
const rounds = wholeNumber('--rounds', values.rounds ?? (values.quick ? 1 : 3), 1);
const plan: QueuePlan = {
  jobs: wholeNumber('--jobs', values.jobs ?? (values.quick ? 5_000 : 100_000), 1),
  seconds: wholeNumber('--seconds', values.seconds ?? (values.quick ? 2 : 10), 1),
};
const syncs = !values['without-syncs'];
const redis = redisVersion();

if (values.help) console.log(USAGE);
else if (redis === null) console.log('Skipped: BullMQ needs redis-server, which is not on the PATH. Install Redis, and run this again.');
else await withServers(compare);

async function withServers(work: (servers: readonly QueueServer[]) => Promise<void>): Promise<void> {
  const directory = workDirectory(values.directory === undefined ? null : resolve(process.env['INIT_CWD'] ?? '.', values.directory));
  const running: { stop(): Promise<void> }[] = [];
  try {
    const broker = await startMillrace(brokerCommand(false), join(directory, 'broker'), [...oneNode, ...(syncs ? [WITH_SYNCS] : [])]);
    running.push(broker);
    const peer = await startRedis(join(directory, 'redis'), syncs);
    running.push(peer);
    await work([
      { ...broker, name: 'Millrace' },
      { ...peer, name: 'BullMQ' },
    ]);
  } finally {
    await Promise.all(running.map((server) => server.stop()));
    rmSync(directory, { recursive: true, force: true });
  }
}

async function compare(servers: readonly QueueServer[]): Promise<void> {
  const { version } = createRequire(import.meta.url)('bullmq/package.json') as { version: string };
  console.log(machineLine(describeMachine()));
  console.log(
    `BullMQ ${version} on Redis ${redis}. Both servers write each job ${syncs ? 'and sync it' : 'without a sync'} before they respond.\n`,
  );
  let queues = 0;
  const outcomes = await inTurns(servers, rounds, async (server) => {
    const queue = `jobs-${queues++}`;
    if (server.name === 'Millrace') await createTopic(server.address, queue, 1);
    return measureQueue(server, queue, plan);
  });
  const [ours, theirs] = outcomes.map((outcome, index) => {
    if ('failed' in outcome) throw new Error(`${servers[index]!.name} failed: ${outcome.failed}`);
    return outcome.values;
  });
  console.log(queueTable(ours!, theirs!));
}
