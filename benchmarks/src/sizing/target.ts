/** The load for which the benchmark sizes the hardware. */
import type { Target } from './model.js';

export const defaultTarget: Target = {
  megabytes: 50,
  recordBytes: 1024,
  partitions: 100,
  replicas: 3,
  readers: 1,
  producers: 4,
  lingerMs: 5,
  machines: 3,
};

/** The benchmark's cluster has three nodes. */
const MAX_REPLICAS = 3;
/** Each reader and each partition takes memory and files on this machine. */
const MAX_READERS = 20;
const MAX_PARTITIONS = 10_000;
const MAX_MEGABYTES = 100_000;

/** Why the target cannot be sized, as one line for the user. Null if it can. */
export function targetProblem({ megabytes, recordBytes, partitions, replicas, readers, machines }: Target): string | null {
  if (megabytes > MAX_MEGABYTES) return `--throughput ${megabytes}: expected at most ${MAX_MEGABYTES}; the unit is MB/s`;
  if (megabytes * 1e6 < recordBytes) return `--throughput ${megabytes}: this is less than one record of ${recordBytes} bytes per second`;
  if (replicas > MAX_REPLICAS) return `--replication-factor ${replicas}: expected at most ${MAX_REPLICAS}, because sizing runs three nodes`;
  if (machines < replicas) return `--machines ${machines}: ${replicas} replicas need ${replicas} machines; or lower --replication-factor`;
  if (readers > MAX_READERS) return `--readers ${readers}: expected at most ${MAX_READERS}; count consumer groups, not their members`;
  if (partitions > MAX_PARTITIONS) return `--partitions ${partitions}: expected at most ${MAX_PARTITIONS}`;
  return null;
}
