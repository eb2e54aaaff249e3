/** Estimates the broker processes for a load from the CPU time of saturated brokers. sizing-check.ts tests the model. */
import { RECORD_BYTES } from './applications/application.js';
import { sizeName } from './profile.js';
import { formatMegabytes, formatNumber } from './table.js';
import { bytesPerSecond, type Measurement, sum } from './workloads/measure-workload.js';

/** Requests get smaller as a cluster grows, so three nodes say little about a large one. */
const MAX_PROCESSES = 12;
const PLANNED_SHARE = 0.5;
const GIGABIT = 125e6;
const loadsMegabytes = [10, 50, 100, 250];

export interface Sizing {
  readonly introduction: string;
  readonly header: readonly string[];
  readonly lines: readonly (readonly string[])[];
  readonly notes: string;
}

/** The produced bytes that one second of the brokers' CPU time takes in, replicates and serves. */
export function bytesPerCore(saturated: Measurement): number {
  return bytesPerSecond(saturated) / sum(saturated.cores.brokers);
}

/** `disk` is in bytes a second. Returns null without a replicated workload at peak throughput. */
export function sizingOf(measurements: readonly Measurement[], disk: number): Sizing | null {
  const saturated = measurements.filter((one) => one.replicas > 1 && one.workload.rate === 0 && bytesPerCore(one) > 0);
  if (saturated.length === 0) return null;
  const { replicas, workload } = saturated[0]!;
  // Small batches compress less, and the totals must hold for each row.
  const storedRatio = Math.max(...saturated.map((one) => one.storedRatio));
  // With one consumer group, a cluster receives, writes and sends each produced byte once for each replica.
  const replicated = loadsMegabytes.map((load) => load * 1e6 * replicas * storedRatio);
  const sizeFlag = workload.recordBytes === RECORD_BYTES ? '' : ` --record-size ${workload.recordBytes}`;
  const codecFlag = workload.codec === 'none' ? '' : ` --compression ${workload.codec}`;
  const check = `--workload keys --rate ${Math.ceil(50e6 / workload.recordBytes)}${sizeFlag}${codecFlag}`;
  return {
    introduction: `How many broker processes, each with a core like this machine's? With ${replicas} replicas and one consumer group:`,
    header: ['', 'per process', ...loadsMegabytes.map((load) => `for ${load} MB/s`)],
    lines: [
      ...saturated.map(processesLine),
      ['disk writes, in total', '', ...replicated.map(formatMegabytes)],
      ['network each way, in total', '', ...replicated.map((bytes) => `${formatNumber(bytes / GIGABIT)} Gbit/s`)],
    ],
    notes: `Take the second row if your services send a record for each request, and the first if a few producers send in bulk.
"Per process" is half of what a core allows, which leaves room for peaks and a failed machine. TLS needs more CPU time.
Use at least ${replicas} machines, whose disks and links together have twice these totals. This disk writes ${formatMegabytes(disk)}.
Only ${replicas} processes were measured, and larger clusters are less efficient. Start with the number shown, and add processes
until this keeps up (for 50 MB/s): npm run bench -- --bootstrap-server HOST:PORT ${check}`,
  };
}

function processesLine(saturated: Measurement): string[] {
  const { replicas, workload } = saturated;
  const planned = PLANNED_SHARE * bytesPerCore(saturated);
  // Rounding errors must not add a process.
  const processes = loadsMegabytes.map((load) => Math.max(replicas, Math.ceil((load * 1e6) / planned - 1e-9)));
  return [
    `processes, ${sizeName(Math.max(workload.batchBytes, workload.recordBytes))} batches`,
    formatMegabytes(planned),
    ...processes.map((count) => processesText(count, replicas)),
  ];
}

/** In the check, six brokers did less with a core than three. So a larger cluster than the measured one gets only a lower bound. */
function processesText(count: number, measured: number): string {
  if (count > MAX_PROCESSES) return `over ${MAX_PROCESSES}`;
  return count > measured ? `${count} or more` : String(count);
}
