/** The number of processes for `--processes auto`. */
import { availableParallelism, totalmem } from 'node:os';
import type { Machine } from '../machine.js';
import { MAX_PROCESSES } from './process-flags.js';

const BYTES_OF_PROCESS = 1024 ** 3;
/** Up to here each core gets a process. A larger machine keeps half of its cores for the kernel, the disks and decompression. */
const FEW_CORES = 4;

export interface Capacity {
  readonly cores: number;
  readonly memoryBytes: number;
}

export function autoCount({ cores, memoryBytes }: Capacity): number {
  const byCores = Math.max(Math.min(cores, FEW_CORES), cores / 2);
  return Math.max(1, Math.floor(Math.min(byCores, memoryBytes / BYTES_OF_PROCESS, MAX_PROCESSES)));
}

/** What this process may use. In a container, Node.js 20 counts the cores of the host. */
export function capacityOf(machine: Machine): Capacity {
  return {
    cores: Math.min(availableParallelism(), coresOfQuota(machine)),
    // Without a limit it is 0 or undefined.
    memoryBytes: Math.min(totalmem(), process.constrainedMemory() || Infinity),
  };
}

/** The quota of the control group, in version 2 or 1. Infinity without one. */
export function coresOfQuota(machine: Pick<Machine, 'exists' | 'readText'>): number {
  const read = (name: string): string => (machine.exists(`/sys/fs/cgroup/${name}`) ? machine.readText(`/sys/fs/cgroup/${name}`) : '');
  const text = read('cpu.max') || `${read('cpu/cpu.cfs_quota_us')} ${read('cpu/cpu.cfs_period_us')}`;
  const [quota = 0, period = 0] = text.trim().split(/\s+/).map(Number);
  return quota > 0 && period > 0 ? quota / period : Infinity;
}
