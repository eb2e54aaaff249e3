/** The CPU time of our producer and consumer compared with that of librdkafka, which runs as kcat. */
import { execFile } from 'node:child_process';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { addressText } from '@millrace/text/address';
import { createTopic, deleteTopic } from '../macro/broker-calls.js';
import type { BrokersRun } from '../macro/measure-brokers.js';
import { startMillrace } from '../macro/millrace-process.js';
import { inTurns } from '../macro/target.js';
import { row, type Row } from '../rows.js';
import { eventText, isInstalled } from './application.js';
import type { ClientCounts } from './client-counts.js';
import { compiled } from './compiled.js';

const PARTITIONS = 100;
const VALUE_BYTES = 300;
/** A round has this many records for each millisecond that a round of the applications lasts, up to what one string can hold. */
const RECORDS_PER_MS = 200;
const MAX_RECORDS = 1_500_000;
const limits = { timeout: 600_000 };
const execute = promisify(execFile);

export interface ClientJob {
  readonly side: 'produce' | 'consume';
  readonly broker: string;
  readonly topic: string;
  readonly codec: 'none' | 'snappy' | 'lz4' | 'zstd';
  /** Each line is a key, `|` and a value. */
  readonly file: string;
  readonly records: number;
}

export async function measureBesideLibrdkafka(run: BrokersRun): Promise<{ targets: string[]; rows: Row[] } | null> {
  if (!isInstalled('kcat', '-V')) {
    run.progress('leaving out librdkafka, because kcat is not installed');
    return null;
  }
  const script = compiled('default-client', run.directory);
  const clients = [
    { name: 'our client', cpuMicros: (job: ClientJob) => ourCpuMicros(script, job) },
    { name: 'librdkafka', cpuMicros: (job: ClientJob) => kcatCpuMicros(job, false) },
    { name: 'librdkafka with checks', cpuMicros: (job: ClientJob) => kcatCpuMicros(job, true) },
  ];
  const records = Math.min(MAX_RECORDS, RECORDS_PER_MS * run.profile.applicationMs);
  const file = join(run.directory, 'records.txt');
  writeFileSync(file, Array.from({ length: records }, (_, index) => `customer-${index}|${eventText(VALUE_BYTES)}\n`).join(''));
  const { address, kill } = await startMillrace(run.command, join(run.directory, 'for-clients'), ['group.initial.rebalance.delay.ms=0']);
  const rows: Row[] = [];
  let topics = 0;
  try {
    for (const codec of run.options.quick ? (['snappy'] as const) : (['none', 'snappy', 'lz4', 'zstd'] as const)) {
      run.progress(`our client and librdkafka, ${codec}`);
      const job = { broker: addressText(address), codec, file, records };
      // Both consumers read the same batches.
      await createTopic(address, codec, PARTITIONS);
      await kcatCpuMicros({ ...job, side: 'produce', topic: codec }, true);
      const [ours, plain, checked] = await inTurns(clients, run.profile.rounds, async ({ cpuMicros }) => {
        const topic = `written-${topics++}`;
        await createTopic(address, topic, PARTITIONS);
        const produce = (await cpuMicros({ ...job, side: 'produce', topic })) / records;
        await deleteTopic(address, topic);
        return { produce, consume: (await cpuMicros({ ...job, side: 'consume', topic: codec })) / records };
      });
      for (const [side, check] of [
        ['produce', 'idempotence'],
        ['consume', 'CRC checks'],
      ] as const) {
        const name = `${side}, ${codec}: CPU time per record`;
        rows.push(row('librdkafka', name, 'µs', null, [ours!, plain!], side));
        rows.push(row('librdkafka', `${name}, librdkafka with ${check}`, 'µs', null, [ours!, checked!], side));
      }
      // Producing comes last, because it adds to the topic.
      for (const side of ['consume', 'produce'] as const) rows.push(...(await countRows(script, { ...job, side, topic: codec })));
      await deleteTopic(address, codec);
    }
  } finally {
    await kill();
  }
  return { targets: ['our client', 'librdkafka'], rows };
}

async function ourCpuMicros(script: string, job: ClientJob): Promise<number> {
  return Number((await execute(process.execPath, [script, JSON.stringify(job)], limits)).stdout);
}

/** These rows have no cell for librdkafka. */
async function countRows(script: string, job: ClientJob): Promise<Row[]> {
  const outcomes = await inTurns([{ name: 'our client' }], 1, async () => {
    const { stdout } = await execute(process.execPath, [script, JSON.stringify(job), 'count'], limits);
    const { allocatedBytes, copiedBytes } = JSON.parse(stdout) as ClientCounts;
    return { allocated: allocatedBytes / job.records, copies: copiedBytes / statSync(job.file).size };
  });
  return [
    row('librdkafka', `${job.side}, ${job.codec}: allocated per record`, 'B', null, outcomes, 'allocated'),
    row('librdkafka', `${job.side}, ${job.codec}: copies of each byte`, '×', null, outcomes, 'copies'),
  ];
}

/** `hasChecks` turns on idempotence and CRC checks, which are on by default in our clients and off in librdkafka. */
async function kcatCpuMicros({ side, broker, topic, codec, file, records }: ClientJob, hasChecks: boolean): Promise<number> {
  const work =
    side === 'produce'
      ? ['-P', '-K', '|', '-z', codec, '-X', `enable.idempotence=${hasChecks}`, '-l', file]
      : ['-C', '-q', '-c', String(records), '-X', `check.crcs=${hasChecks}`];
  // `times` prints the user and system time of the shell and of its children, each like 0m1.25s.
  const { stdout } = await execute('sh', ['-c', 'kcat "$@" >/dev/null && times', 'sh', '-b', broker, '-t', topic, ...work], limits);
  const times = [...stdout.replaceAll(',', '.').matchAll(/(\d+)m([\d.]+)s/g)];
  return 1e6 * times.reduce((sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds), 0);
}
