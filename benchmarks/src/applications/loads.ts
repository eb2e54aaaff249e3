/** Loads as applications make them: idempotent producers with acks=all and keys, and a group that reads at the same time. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Admin } from '@millrace/admin';
import { addressText } from '@millrace/text/address';
import type { RunningBroker } from '../macro/millrace-process.js';
import { processorMs } from '../macro/resident-memory.js';
import { MIB } from '../profile.js';
import { type Application, type Job, type JobResult, RECORD_BYTES } from './application.js';
import { onOwnTopic } from './own-topic.js';

export const FIXED_RATE = 10_000;
export const brokerSettings: readonly string[] = [
  'group.initial.rebalance.delay.ms=0',
  'log.segment.delete.delay.ms=1000',
  'log.initial.task.delay.ms=1000',
  'log.retention.check.interval.ms=1000',
];
const CLIENTS = 2;
const truststore = fileURLToPath(new URL('../../../packages/key-stores/test/stores/ca.pem', import.meta.url));

/** One node or three. Each partition has a replica on each. */
export interface Brokers {
  readonly name: string;
  readonly nodes: readonly RunningBroker[];
  readonly directory: string;
}

export interface Load {
  readonly name: string;
  readonly partitions: number;
  readonly codec: Job['codec'];
  readonly usesTls: boolean;
  readonly configs?: Readonly<Record<string, string>>;
}

export type Timing = Pick<Job, 'warmupMs' | 'durationMs'>;

export const usualLoad: Load = { name: '100 partitions', partitions: 100, codec: 'none', usesTls: false };
export const loads = {
  plain: usualLoad,
  '1-partition': { ...usualLoad, name: '1 partition', partitions: 1 },
  snappy: { ...usualLoad, name: 'snappy', codec: 'snappy' },
  lz4: { ...usualLoad, name: 'LZ4', codec: 'lz4' },
  zstd: { ...usualLoad, name: 'zstd', codec: 'zstd' },
  tls: { ...usualLoad, name: 'TLS', usesTls: true },
  '1000-partitions': { ...usualLoad, name: '1,000 partitions', partitions: 1000 },
} as const satisfies Record<string, Load>;

const RETAINED_BYTES = 32 * MIB;
/** Retention keeps several times as many, even if they are all in the partitions of one consumer. */
const MAX_UNREAD = RETAINED_BYTES / RECORD_BYTES;
const sustainedLoad: Load = {
  ...usualLoad,
  partitions: 8,
  configs: { 'retention.bytes': String(RETAINED_BYTES), 'segment.bytes': String(RETAINED_BYTES) },
};

/** Runs the load only at peak throughput. The consumers must keep up, or the CPU time would include records that do not count. */
export function runPeak(application: Application, brokers: Brokers, load: Load, timing: Timing): Promise<Record<string, number>> {
  return onNewTopic(brokers, load, timing, async (job) => {
    const { megabytes, processor, p50, p99 } = await measured(application, brokers, { ...job, maxUnread: MAX_UNREAD });
    return { megabytes, processor, p50, p99 };
  });
}

/** Runs at peak throughput while segments roll and retention deletes them, so that the page cache stops growing. */
export function runSustained(application: Application, brokers: Brokers, timing: Timing): Promise<Record<string, number>> {
  return onNewTopic(brokers, sustainedLoad, timing, async (job, admin) => {
    const { megabytes, processor, p50, p99 } = await measured(application, brokers, { ...job, maxUnread: MAX_UNREAD });
    return { megabytes, processor, p50, p99, deleted: ((await deletedRecords(admin, job.topic)) * RECORD_BYTES) / 1e6 };
  });
}

async function deletedRecords(admin: Admin, topic: string): Promise<number> {
  const partitions = Array.from({ length: sustainedLoad.partitions }, (_, partition) => ({ topic, partition, at: 'earliest' as const }));
  return (await admin.listOffsets(partitions)).reduce((sum, { offset }) => sum + offset, 0);
}

/** Runs the load at the fixed rate, and then at the highest. */
export function runLoad(application: Application, brokers: Brokers, load: Load, timing: Timing): Promise<Record<string, number>> {
  return onNewTopic(brokers, load, timing, async (job) => {
    const { acknowledged, processor, p50, p99 } = await measured(application, brokers, { ...job, rate: FIXED_RATE });
    const { megabytes } = await measured(application, brokers, { ...job, backlog: acknowledged });
    return { megabytes, processor, p50, p99 };
  });
}

/** One consumer reads a backlog that the page cache does not have. It needs GNU's `dd`. */
export function runCatchUp(application: Application, brokers: Brokers, timing: Timing): Promise<Record<string, number>> {
  return onNewTopic(brokers, usualLoad, timing, async (job) => {
    const { acknowledged } = await measured(application, brokers, { ...job, consumers: 0 });
    for (let partition = 0; partition < usualLoad.partitions; partition++) {
      const segment = join(brokers.directory, 'data', `${job.topic}-${partition}`, '00000000000000000000.log');
      execFileSync('dd', [`of=${segment}`, 'oflag=nocache', 'conv=nocreat,notrunc,fdatasync', 'count=0', 'status=none']);
    }
    const reading = { ...job, producers: 0, consumers: 1, warmupMs: 0, backlog: acknowledged };
    const { megabytes, processor } = await measured(application, brokers, reading);
    return { megabytes, processor };
  });
}

/** Adds the MB/s of values, and the microseconds of the brokers' processor time for each record. */
async function measured(
  application: Application,
  { nodes }: Brokers,
  job: Job,
): Promise<JobResult & { megabytes: number; processor: number }> {
  const edges: number[] = [];
  const result = await application.run(job, () => edges.push(nodes.reduce((sum, { pid }) => sum + (processorMs(pid) ?? NaN), 0)));
  const { records, elapsedMs } = result;
  return { ...result, megabytes: (records * RECORD_BYTES) / elapsedMs / 1000, processor: ((edges[1]! - edges[0]!) * 1000) / records };
}

function onNewTopic<T>(
  { nodes }: Brokers,
  { partitions, codec, usesTls, configs = {} }: Load,
  timing: Timing,
  run: (job: Job, admin: Admin) => Promise<T>,
): Promise<T> {
  const { address, tlsPort } = nodes[0]!;
  const destination = { bootstrapServers: addressText(address), properties: null };
  return onOwnTopic(destination, { partitions, replicationFactor: nodes.length, configs }, (topic, admin) => {
    const broker = addressText({ host: address.host, port: usesTls ? tlsPort! : address.port });
    const clients = { producers: CLIENTS, consumers: Math.min(CLIENTS, partitions), maxUnread: Number.MAX_SAFE_INTEGER };
    return run({ ...timing, ...clients, broker, topic, codec, truststore: usesTls ? truststore : '', rate: 0, backlog: 0 }, admin);
  });
}
