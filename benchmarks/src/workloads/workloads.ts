/** The workloads of reports. All have idempotent producers with acks=all. */
import { RECORD_BYTES } from '../applications/application.js';
import { FIXED_RATE, usualLoad } from '../applications/loads.js';
import { type NodeSettings, usualBatching } from '../applications/node-processes.js';
import type { BenchOptions, Codec, WorkloadName } from '../arguments.js';
import { KIB } from '../profile.js';

export interface Workload
  extends
    Pick<NodeSettings, 'hasKeys' | 'recordBytes' | 'lingerMs' | 'batchBytes'>,
    Partial<Pick<NodeSettings, 'groups' | 'maxUnacknowledged'>> {
  readonly name: string;
  readonly codec: Codec;
  readonly partitions: number;
  readonly producers: number;
  readonly consumers: number;
  /** Records a second; 0 for peak throughput. */
  readonly rate: number;
}

const usual = { ...usualBatching, codec: 'none', partitions: usualLoad.partitions, producers: 2, consumers: 2, rate: 0 } as const;
const openMessaging = { hasKeys: false, recordBytes: RECORD_BYTES, codec: 'none', lingerMs: 1, batchBytes: 128 * KIB } as const;

export const namedWorkloads: Readonly<Record<WorkloadName, Workload>> = {
  'omb-16': { ...openMessaging, name: 'omb-16', partitions: 16, producers: 1, consumers: 1, rate: 50_000 },
  'omb-100': { ...openMessaging, name: 'omb-100', partitions: 100, producers: 4, consumers: 4, rate: 200_000 },
  keys: { ...usual, name: 'keys', rate: 50_000 },
};

export const onOneNode: readonly Workload[] = [
  { ...usual, name: '1 node, peak' },
  { ...usual, name: '1 node, steady rate', rate: FIXED_RATE },
];

/** The size of the batches decides what a byte costs a broker, so these have the producer's default size and the smallest one. */
export const withThreeReplicas: readonly Workload[] = [
  { ...usual, name: '3 nodes, 16 KiB batches', batchBytes: 16 * KIB },
  { ...usual, name: '3 nodes, 1 KiB batches', batchBytes: KIB },
];

/** Applies the user's flags. Larger records lower the workload's rate, so that a size alone does not multiply what a round writes. */
export function fittedTo(options: Pick<BenchOptions, 'rate' | 'recordBytes' | 'partitions' | 'compression'>, workload: Workload): Workload {
  const recordBytes = options.recordBytes ?? workload.recordBytes;
  return {
    ...workload,
    recordBytes,
    rate: options.rate ?? Math.ceil(workload.rate * Math.min(1, workload.recordBytes / recordBytes)),
    partitions: options.partitions ?? workload.partitions,
    codec: options.compression ?? workload.codec,
  };
}

/** Adds producers and consumers until each process has a client. The rate stays the same. */
export function spreadOver(workload: Workload, processes: number): Workload {
  const consumers = Math.min(workload.partitions, Math.max(workload.consumers, Math.floor(processes / 2)));
  return { ...workload, consumers, producers: Math.max(workload.producers, processes - consumers) };
}
