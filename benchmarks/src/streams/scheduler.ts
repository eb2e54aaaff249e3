/**
 * Schedules records, and measures a scheduler that reads them, and another that restores and delivers them. The argument is the number of
 * records. `--disk` gives the schedulers a `stateDir`.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { addressText } from '@millrace/text/address';
import { brokerCommand, startMillrace } from '../macro/millrace-process.js';
import { workDirectory } from '../work-directory.js';
import { run, shown, wholeNumber } from './runs.js';

interface SchedulerStep {
  readonly name: string;
  readonly seconds: number;
  readonly cpuSeconds: number;
  /** The peak since the start of the process. */
  readonly residentBytes: number;
}

const TOPIC = 'jobs';
const VALUE_BYTES = 100;
/** The scheduler's clock jumps by this time. A broker refuses timestamps that are more than an hour ahead. */
const LONGEST_DELAY_MS = 50 * 60_000;
const SPREAD_MS = 10 * 60_000;

const { values, positionals } = parseArgs({ allowPositionals: true, options: { disk: { type: 'boolean' } } });
const count = wholeNumber('records', positionals[0] ?? 1_000_000, 1);
const subject = [process.execPath, join(import.meta.dirname, 'scheduler-subject.mjs')];
const directory = workDirectory(null);
const oneNode = ['transaction.state.log.replication.factor=1', 'transaction.state.log.min.isr=1'];
const settings = [...oneNode, 'group.initial.rebalance.delay.ms=0', 'num.partitions=12'];
const broker = await startMillrace(brokerCommand(false), join(directory, 'broker'), settings);
const bootstrapServers = addressText(broker.address);
try {
  await schedule();
  console.log(`${shown(count)} records of ${VALUE_BYTES} bytes with generated IDs, due in random order\n`);
  console.log('| step | records per second | records per CPU second | peak resident memory, MB |');
  console.log(`|${' --- |'.repeat(4)}`);
  for (const jumpMs of [0, LONGEST_DELAY_MS]) {
    const stateDir = values.disk === true ? join(directory, `state-${jumpMs}`) : '';
    const steps = await run<SchedulerStep[]>(subject, bootstrapServers, TOPIC, stateDir, count, jumpMs);
    for (const { name, seconds, cpuSeconds, residentBytes } of steps)
      console.log(
        `| ${name} | ${[count / seconds, count / cpuSeconds, residentBytes / 1e6].map((one) => shown(Math.round(one))).join(' | ')} |`,
      );
  }
  await check();
} finally {
  await broker.stop();
  rmSync(directory, { recursive: true, force: true });
}

async function schedule(): Promise<void> {
  const producer = new Producer({ bootstrapServers });
  for (let index = 0; index < count; index++) {
    const record = { topic: TOPIC, value: String(index).padEnd(VALUE_BYTES) };
    void producer.schedule(record, { delayMs: LONGEST_DELAY_MS - Math.random() * SPREAD_MS });
    if (index % 10_000 === 0) await producer.flush();
  }
  await producer.close();
}

async function check(): Promise<void> {
  const consumer = new Consumer({ bootstrapServers, groupId: 'check', enableAutoCommit: false });
  consumer.subscribe(TOPIC);
  const times = new Uint8Array(count);
  for (let records; (records = await consumer.poll({ timeoutMs: 5_000 })).count > 0;)
    for (const { valueText } of records) times[Number(valueText)]!++;
  await consumer.close();
  const wrong = times.findIndex((time) => time !== 1);
  if (wrong >= 0) throw new Error(`record ${wrong} was delivered ${times[wrong]} times, expected once`);
}
