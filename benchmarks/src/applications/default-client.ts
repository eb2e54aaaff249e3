/** Does kcat's job with our clients, and prints the microseconds of CPU time that it took, or with `count` what it allocated and copied. */
import { readFileSync } from 'node:fs';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { fromBeginning } from '../consumer-options.js';
import { countWork } from './client-counts.js';
import type { ClientJob } from './librdkafka.js';

const MAX_UNACKNOWLEDGED = 10_000;
const job = JSON.parse(process.argv[2]!) as ClientJob;
const common = { bootstrapServers: job.broker, logLevel: 'error' } as const;

async function produce(lines: string): Promise<void> {
  const producer = new Producer({ ...common, compression: job.codec });
  const sends: Promise<unknown>[] = [];
  for (let at = 0; at < lines.length;) {
    const bar = lines.indexOf('|', at);
    const end = lines.indexOf('\n', bar);
    sends.push(producer.send({ topic: job.topic, key: lines.slice(at, bar), value: lines.slice(bar + 1, end) }));
    at = end + 1;
    if (sends.length === MAX_UNACKNOWLEDGED) await Promise.all(sends.splice(0));
  }
  await Promise.all(sends);
  await producer.close();
}

async function consume(): Promise<void> {
  const consumer = new Consumer({ ...common, groupId: `reader-${process.pid}`, ...fromBeginning });
  consumer.subscribe(job.topic);
  for (let read = 0; read < job.records;) {
    const records = await consumer.poll({ timeoutMs: 1000 });
    for (const { value } of records) if (value !== null) read++;
    consumer.processed(records);
  }
  await consumer.close();
}

function work(): Promise<void> {
  return job.side === 'produce' ? produce(readFileSync(job.file, 'latin1')) : consume();
}

if (process.argv[3] === 'count') console.log(JSON.stringify(await countWork(work)));
else {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  console.log(user + system);
}
