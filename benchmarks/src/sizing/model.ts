/**
 * The sizing model: a target makes Produce requests, batches and bytes, and each of the three costs the brokers a fixed CPU time.
 * The costs are those of busy brokers. A broker with spare time serves more and smaller fetches, so its CPU time says little about its limit.
 */

/** The default of `batchSize`. */
export const BATCH_BYTES = 16_384;
export const BATCH_HEADER_BYTES = 61;
/** The key and the framing of a record. */
export const RECORD_OVERHEAD_BYTES = 24;
/** The share of its core that the busiest process may use while a machine is down. The rest is for peaks and for the model's error. */
export const MAX_BUSY_SHARE = 0.7;
/** The limit of `millrace-broker --processes`. */
const MAX_PROCESSES = 64;
/** Each step shrinks the error by a large factor, because each load is dominated by its own cost. */
const FIT_STEPS = 100;

export interface Target {
  /** MB/s of values, before compression. */
  readonly megabytes: number;
  readonly recordBytes: number;
  readonly partitions: number;
  readonly replicas: number;
  /** Consumer groups, of which each reads all records. */
  readonly readers: number;
  readonly producers: number;
  readonly lingerMs: number;
  readonly machines: number;
}

export const costKinds = ['requests', 'batches', 'bytes'] as const;
export type CostKind = (typeof costKinds)[number];

/** What the producers send in each second. */
export type Traffic = Readonly<Record<CostKind, number>>;
/** Seconds of CPU time of all brokers for one of each, including its replication and its readers. */
export type Costs = Readonly<Record<CostKind, number>>;

export interface Observation {
  readonly traffic: Traffic;
  readonly cores: number;
}

/** What the busiest machine needs. Disk and network are in bytes per second. */
export interface Demand {
  readonly cores: number;
  readonly disk: number;
  readonly received: number;
  readonly sent: number;
}

/** Assumes that records arrive at random times, and that their keys spread them evenly over the partitions. */
export function trafficOf({ megabytes, recordBytes, partitions, producers, lingerMs }: Target, processes: number): Traffic {
  const bytes = megabytes * 1e6;
  const records = bytes / recordBytes;
  const leaders = Math.min(processes, partitions);
  const partitionsEach = partitions / leaders;
  // The first record for a leader starts the linger, and the request takes all that arrive for this leader meanwhile.
  const recordsPerRequest = 1 + ((records / producers / leaders) * lingerMs) / 1000;
  const batchesPerRequest = partitionsEach * (1 - (1 - 1 / partitionsEach) ** recordsPerRequest);
  const lingered = records / recordsPerRequest;
  const batches = Math.max(lingered * batchesPerRequest, records / recordsInFullBatch(recordBytes));
  // A request has at most one batch for each partition.
  return { requests: Math.max(lingered, batches / partitionsEach), batches, bytes };
}

export function recordsInFullBatch(recordBytes: number): number {
  return Math.max(1, Math.floor((BATCH_BYTES - BATCH_HEADER_BYTES) / (recordBytes + RECORD_OVERHEAD_BYTES)));
}

export function coresOf(traffic: Traffic, costs: Costs): number {
  return costKinds.reduce((cores, kind) => cores + traffic[kind] * costs[kind], 0);
}

/** Finds the costs that explain one load for each kind. Noise can make a cost negative, which then counts as 0. */
export function fitCosts(loads: Readonly<Record<CostKind, Observation>>): Costs {
  const costs = { requests: 0, batches: 0, bytes: 0 };
  for (let step = 0; step < FIT_STEPS; step++) {
    for (const kind of costKinds) {
      const { traffic, cores } = loads[kind];
      costs[kind] = Math.max(0, costs[kind] + (cores - coresOf(traffic, costs)) / traffic[kind]);
    }
  }
  return costs;
}

/** Without replicas, the partitions of a failed machine are offline, so the other machines get no further load. */
export function machinesAfterFailure({ machines, replicas }: Target): number {
  return replicas > 1 ? machines - 1 : machines;
}

/** The fewest processes for each machine that carry the target after a failure. Null if no number of processes does. */
export function processesFor(target: Target, costs: Costs): number | null {
  for (let processes = 1; processes <= MAX_PROCESSES; processes++) {
    const running = processes * machinesAfterFailure(target);
    const busiest = coresOf(trafficOf(target, running), costs) * largestShare(target.partitions, running);
    if (busiest <= MAX_BUSY_SHARE) return processes;
  }
  return null;
}

/** `running` machines have `processes` each. `storedRatio` is the bytes of the batches over the bytes of the values. */
export function demandOf(target: Target, costs: Costs, storedRatio: number, processes: number, running: number): Demand {
  const { partitions, replicas, readers, machines } = target;
  const traffic = trafficOf(target, processes * running);
  const stored = traffic.bytes * storedRatio;
  const led = largestShare(partitions, running);
  // A failure moves leaders, but no replicas.
  const disk = stored * replicas * largestShare(partitions * replicas, machines);
  const followers = Math.min(replicas, running) - 1;
  return { cores: coresOf(traffic, costs) * led, disk, received: disk, sent: stored * led * (followers + readers) };
}

/** A partition cannot be divided, so with few partitions, one holder gets much more than the average. */
function largestShare(partitions: number, holders: number): number {
  return Math.ceil(partitions / holders) / partitions;
}
