/** Durations, repetitions and sizes of all measurements. */
import type { CodecName } from '@millrace/protocol';

export const KIB = 1024;
export const MIB = 1024 * 1024;

export const produceSizes = [1 * KIB, 16 * KIB, 64 * KIB, MIB] as const;
export const fetchSizes = [64 * KIB, MIB] as const;
export const connectionCounts = [1, 16] as const;
export const IN_FLIGHT = 5;

export const LATENCY_REQUEST_BYTES = KIB;
/** Batches in the topic with old records. */
export const PAST_BATCH_BYTES = 16 * KIB;

/** Loads on topics with one and with three replicas. */
export const clusterLoads = [
  { connections: 1, requestBytes: KIB, hasIdlePartitions: false },
  { connections: 1, requestBytes: KIB, hasIdlePartitions: true },
  { connections: 16, requestBytes: 64 * KIB, hasIdlePartitions: false },
] as const;
export const MOVED_PARTITIONS = 100;

export interface Producers {
  connections: number;
  /** One, or one for each connection. */
  partitions: number;
}

const partitionEach: readonly Producers[] = connectionCounts.map((connections) => ({ connections, partitions: connections }));

export interface Profile {
  rounds: number;
  ackModes: readonly number[];
  /** Who writes where. */
  producers: readonly Producers[];
  /** Each has a load of compressed batches. */
  codecs: readonly CodecName[];
  warmupMs: number;
  durationMs: number;
  /** The measured time of a round with real clients. */
  applicationMs: number;
  /** The same in the overview. */
  overviewMs: number;
  /** The same for each load of the sizing estimate. */
  sizingMs: number;
  /** Warm-up before anything counts, so that the code is compiled. */
  brokerWarmupMs: number;
  /** Requests per second of the latency measurements. */
  rates: readonly number[];
  latencyMs: number;
  latencyRounds: number;
  /** Duration of each limit. */
  limitMs: number;
  microMs: number;
  /** Size of the two topics with old records. */
  pastBytes: number;
  starts: number;
  memoryLoadMs: number;
  /** The Produce requests of the first load of the counts. */
  countedRequests: number;
  /** What a new follower copies. */
  catchUpBytes: number;
  /** Partitions that are replicated beside a busy one, but get no records. */
  idlePartitions: number;
  /** A multiple of 1000. */
  controllerPartitions: number;
}

export const full: Profile = {
  rounds: 3,
  ackModes: [1, -1],
  producers: partitionEach,
  codecs: ['lz4', 'snappy', 'zstd', 'gzip'],
  warmupMs: 400,
  durationMs: 1200,
  applicationMs: 2500,
  overviewMs: 10_000,
  sizingMs: 4000,
  brokerWarmupMs: 5000,
  rates: [500, 3000, 10_000],
  latencyMs: 4000,
  latencyRounds: 3,
  limitMs: 500,
  microMs: 250,
  pastBytes: 192 * MIB,
  starts: 5,
  memoryLoadMs: 5000,
  countedRequests: 10_000,
  catchUpBytes: 1024 * MIB,
  idlePartitions: 1000,
  controllerPartitions: 10_000,
};

/** Two brokers side by side: more rounds, a warm-up that is long enough for a JVM, and no loads that say little about the difference. */
export const compared: Profile = {
  ...full,
  rounds: 5,
  brokerWarmupMs: 30_000,
  ackModes: [1],
  producers: [
    { connections: 1, partitions: 1 },
    { connections: 16, partitions: 1 },
    { connections: 16, partitions: 16 },
  ],
  rates: [],
  latencyMs: 3000,
};

export const quick: Profile = {
  rounds: 1,
  ackModes: [1, -1],
  producers: partitionEach,
  codecs: ['lz4'],
  warmupMs: 200,
  durationMs: 600,
  applicationMs: 1000,
  overviewMs: 6000,
  sizingMs: 2000,
  brokerWarmupMs: 1500,
  rates: [500, 3000],
  latencyMs: 1500,
  latencyRounds: 1,
  limitMs: 150,
  microMs: 80,
  pastBytes: 64 * MIB,
  starts: 2,
  memoryLoadMs: 1500,
  countedRequests: 1000,
  catchUpBytes: 128 * MIB,
  idlePartitions: 100,
  controllerPartitions: 1000,
};

export function sizeName(bytes: number): string {
  if (bytes % KIB !== 0) return `${bytes} bytes`;
  return bytes >= MIB ? `${bytes / MIB} MiB` : `${bytes / KIB} KiB`;
}
