/** Estimates the machines for a load from the CPU time of saturated brokers. sizing-check.ts tests the model. */
import { sizeName } from './profile.js';
import { lowestLimit } from './rows.js';
import { formatMegabytes } from './table.js';
import { bytesPerSecond, type Measurement, sum } from './workloads/measure-workload.js';

/** Requests get smaller as a cluster grows, so three nodes say little about a large one. */
const MAX_MACHINES = 12;
const PLANNED_SHARE = 0.5;
const GIGABIT = 125e6;
const linksGbit = [10, 1];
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
  const { replicas } = saturated[0]!;
  return {
    introduction: `How many machines like this one? With ${replicas} replicas, one consumer group, and one broker process on each:`,
    header: ['batches, network', 'per machine', 'limit', ...loadsMegabytes.map((load) => `for ${load} MB/s`)],
    lines: saturated.flatMap((one) => linksGbit.map((gbit) => lineOf(one, disk, gbit))),
    notes: `Take 1 KiB batches if your services send a record for each request, and the first row if a few producers send in bulk.
"Per machine" is half of what the limiting resource allows, which leaves room for peaks and a failed machine.
For another load, divide its MB/s by that figure, and take at least ${replicas} machines. TLS needs more, and the network is assumed.
Only ${replicas} nodes were measured, and larger clusters are less efficient. Start with the number shown, and add machines
until this keeps up (for 50 MB/s): npm run bench -- --bootstrap-server HOST:PORT --workload keys --rate 50000`,
  };
}

function lineOf(saturated: Measurement, disk: number, gbit: number): string[] {
  const { replicas, workload } = saturated;
  // With one consumer group, a cluster receives, writes and sends each produced byte once for each replica.
  const limit = lowestLimit([
    // The check does not confirm that a second process doubles this.
    { name: 'CPU', value: bytesPerCore(saturated) },
    { name: 'disk', value: disk / replicas },
    { name: 'network', value: (gbit * GIGABIT) / replicas },
  ]);
  const planned = PLANNED_SHARE * limit.value;
  // Rounding errors must not add a machine.
  const machines = loadsMegabytes.map((load) => Math.max(replicas, Math.ceil((load * 1e6) / planned - 1e-9)));
  return [
    `${sizeName(workload.batchBytes)}, ${gbit} Gbit/s`,
    formatMegabytes(planned),
    limit.name,
    ...machines.map((count) => machinesText(count, replicas)),
  ];
}

/** In the check, six brokers did less with a core than three. So a larger cluster than the measured one gets only a lower bound. */
function machinesText(count: number, measured: number): string {
  if (count > MAX_MACHINES) return `over ${MAX_MACHINES}`;
  return count > measured ? `${count} or more` : `${count} machines`;
}
