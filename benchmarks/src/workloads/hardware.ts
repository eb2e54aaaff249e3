/** What this machine's disk and network can do, and how busy its cores are. */
import { existsSync, readFileSync, statfsSync } from 'node:fs';
import { cpus } from 'node:os';
import { dirname } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { measureSyncedWrite } from '../limits/file-writes.js';
import { NullBroker } from '../limits/null-broker.js';
import { LoadGenerator } from '../load/load-generator.js';
import { KIB, MIB } from '../profile.js';

const TMPFS = 0x01021994;
/** A cluster leaves its syncs to the system, so its sizing needs the bandwidth of the disk, and not the latency of a sync. */
const SYNCED_BYTES = 32 * MIB;
const IDLE_MS = 1000;

export interface Hardware {
  readonly directory: string;
  readonly isInMemory: boolean;
  /** Both in bytes a second. */
  readonly disk: number;
  readonly loopback: number;
}

/** `directory` is the temporary one of the run. */
export async function measureHardware(directory: string, durationMs: number): Promise<Hardware> {
  const disk = measureSyncedWrite(directory, SYNCED_BYTES, durationMs);
  const sink = await NullBroker.start(directory);
  const generator = new LoadGenerator();
  try {
    const stream = { kind: 'stream', host: '127.0.0.1', port: sink.ports.sinkPort, connections: 1, chunkBytes: 256 * KIB } as const;
    const { bytes, elapsedMs } = await generator.run({ ...stream, warmupMs: 150, durationMs });
    return { directory: dirname(directory), isInMemory: statfsSync(directory).type === TMPFS, disk, loopback: (1000 * bytes) / elapsedMs };
  } finally {
    await Promise.all([generator.stop(), sink.stop()]);
  }
}

/** The CPU time of all programs since the machine started. */
export function machineCpuMs(): number {
  return cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, otherKindsMs());
}

/** The share of all cores that is in use while the benchmark does nothing. */
export async function measureIdleShare(): Promise<number> {
  const before = { cpuMs: machineCpuMs(), atMs: performance.now() };
  await setTimeout(IDLE_MS);
  return Math.min(1, (machineCpuMs() - before.cpuMs) / (performance.now() - before.atMs) / cpus().length);
}

/** Node.js leaves out the time of soft interrupts, and the time that a hypervisor gave to other machines. */
function otherKindsMs(): number {
  if (!existsSync('/proc/stat')) return 0;
  const [softInterrupts = 0, stolen = 0] = readFileSync('/proc/stat', 'latin1').split(/\s+/, 9).slice(7).map(Number);
  return 10 * (softInterrupts + stolen);
}
