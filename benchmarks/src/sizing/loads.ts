/** The loads to which the model is fitted, and those on which it is checked. All have the target's readers and codec. */
import { RECORD_BYTES } from '../applications/application.js';
import type { Codec } from '../arguments.js';
import type { Workload } from '../workloads/workloads.js';
import {
  BATCH_BYTES,
  BATCH_HEADER_BYTES,
  type CostKind,
  RECORD_OVERHEAD_BYTES,
  recordsInFullBatch,
  type Target,
  trafficOf,
} from './model.js';

/** Five batches of a partition can be in flight. A few more keep the brokers busy, and many more only delay the end of a round. */
const QUEUED_BATCHES = 8;
/** With fewer, a load of small batches would be one of small requests too. */
const MANY_PARTITIONS = 100;
/** More producers would take the machine's CPU time from the brokers. */
const MAX_PRODUCERS = 32;
const MAX_UNACKNOWLEDGED = 32_000;

export interface SizingLoads {
  /** Each runs at peak throughput, and is dominated by its kind of cost. */
  readonly fitted: Readonly<Record<CostKind, Workload>>;
  /** Both run at peak throughput. */
  readonly targetBatches: Workload;
  readonly fewPartitions: Workload;
  /** It runs at the target's rate, which this machine may not reach. */
  readonly target: Workload;
}

export function sizingLoads(target: Target, codec: Codec): SizingLoads {
  const { partitions, readers } = target;
  const common = { codec, hasKeys: true, groups: readers };
  const peak = (name: string, shape: Pick<Workload, 'partitions' | 'producers' | 'recordBytes'>, recordsPerBatch: number): Workload => ({
    ...common,
    ...shape,
    name,
    consumers: Math.min(2, shape.partitions),
    rate: 0,
    lingerMs: 5,
    batchBytes: BATCH_HEADER_BYTES + recordsPerBatch * (shape.recordBytes + RECORD_OVERHEAD_BYTES),
    maxUnacknowledged: QUEUED_BATCHES * shape.partitions * recordsPerBatch,
  });
  const { recordBytes } = target;
  const smallBytes = Math.min(recordBytes, RECORD_BYTES);
  const records = (target.megabytes * 1e6) / recordBytes;
  const full = recordsInFullBatch(recordBytes);
  // Batches of one small record would repeat a fitted load, and check nothing.
  const inTargetBatch = Math.min(full, Math.max(2, Math.round(records / trafficOf(target, target.machines).batches)));
  // Each producer must send several records in a short round.
  const producers = Math.min(target.producers, MAX_PRODUCERS, Math.ceil(records / 10));
  return {
    fitted: {
      requests: peak('small requests', { partitions: 3, producers: 4, recordBytes: smallBytes }, 1),
      batches: peak('small batches', { partitions: Math.max(partitions, MANY_PARTITIONS), producers: 2, recordBytes: smallBytes }, 1),
      bytes: peak('full batches', { partitions: 48, producers: 2, recordBytes }, full),
    },
    targetBatches: peak("the target's batches", { partitions, producers: 3, recordBytes }, inTargetBatch),
    fewPartitions: peak('12 partitions', { partitions: 12, producers: 6, recordBytes }, Math.ceil(full / 3)),
    target: {
      ...common,
      name: 'the target',
      partitions,
      producers,
      consumers: Math.min(2, partitions),
      recordBytes,
      rate: Math.round(records),
      lingerMs: target.lingerMs,
      batchBytes: BATCH_BYTES,
      maxUnacknowledged: Math.ceil(MAX_UNACKNOWLEDGED / producers),
    },
  };
}
