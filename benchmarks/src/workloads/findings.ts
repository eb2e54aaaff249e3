/** What the figures of a run mean: which resource was the limit, and whether they count. */
import type { Throttling } from '../applications/node-processes.js';
import { roundsOf } from '../sizing/measure-sizing.js';
import { formatCount, formatNumber, formatPercent } from '../table.js';
import type { Hardware } from './hardware.js';
import { type Measurement, medianRound, recordsPerSecond, sum } from './measure-workload.js';
import type { RunReport } from './run-report.js';

/** The kernel's own threads, which write the page cache to the disk, stay below this share of the cores. */
const BUSY_SHARE = 0.25;
const SATURATED = 0.8;
const RATE_REACHED = 0.95;

/** Of each resource, the share that was in use. Disk and network are unknown for the user's cluster. */
export function sharesOf(
  { workload, rates, replicas, cores, storedRatio }: Measurement,
  hardware: Hardware | null,
): { CPU: number; disk?: number; network?: number } {
  const CPU = Math.min(1, cores.used / cores.total);
  if (hardware === null) return { CPU };
  const storedBytes = workload.recordBytes * storedRatio;
  const written = rates.produced * replicas * storedBytes;
  return { CPU, disk: written / hardware.disk, network: (written + rates.consumed * storedBytes) / hardware.loopback };
}

export function limitOf(measurement: Measurement, hardware: Hardware | null): string {
  if (measurement.workload.rate > 0 && !isBehind(measurement)) return 'none: it kept the rate';
  const throttled = throttledSides(measurement.throttleMs);
  if (throttled !== null) return `a quota: the cluster throttled the ${throttled}`;
  const { CPU, disk = 0, network = 0 } = sharesOf(measurement, hardware);
  const { brokers, clients } = measurement.cores;
  if (disk > 1) return 'disk, once the page cache is full';
  const resources = [
    { name: 'CPU of this machine', share: CPU },
    { name: 'disk', share: disk },
    { name: 'network', share: network },
  ];
  // A process is limited to one core, which matters only while the machine has others to spare.
  if (CPU < SATURATED) {
    resources.push({ name: 'CPU of a broker process', share: Math.max(0, ...brokers) });
    resources.push({ name: 'CPU of a client process', share: Math.max(...clients) });
  }
  const { name, share } = resources.toSorted((one, other) => other.share - one.share)[0]!;
  if (share >= SATURATED) return name;
  return hardware === null ? 'the cluster, or the network to it' : `unclear; closest: ${name}`;
}

/** Null if no broker has throttled a client. */
export function throttledSides(throttleMs: Throttling): string | null {
  const sides = (['producers', 'consumers'] as const).filter((side) => throttleMs[side] > 0);
  return sides.length === 0 ? null : sides.join(' and ');
}

/** Null if other programs left the machine to the benchmark, before the run and in each round. */
function busyWarning(idleShare: number, rounds: readonly Measurement[]): string | null {
  const inRounds = rounds.map(({ cores }) => (cores.used - sum(cores.brokers) - sum(cores.clients)) / cores.total);
  const share = Math.min(1, Math.max(idleShare, ...inRounds));
  if (share <= BUSY_SHARE) return null;
  return `This machine was too busy for the figures to count: other programs used up to ${formatPercent(share)} of its CPU.`;
}

export function warningsOf({ idleShare, workloads, hardware, sizing, failure }: RunReport): string[] {
  const warnings: string[] = [];
  for (const round of workloads.map(medianRound))
    warnings.push(...roundWarnings(round, hardware).map((warning) => `${round.workload.name}: ${warning}`));
  if (hardware?.isInMemory)
    warnings.push(`${hardware.directory} is in memory, so no disk was measured. Pass --directory with a path on your data disk.`);
  const busy = busyWarning(idleShare, [...workloads.flat(), ...(sizing === null ? [] : roundsOf(sizing))]);
  if (busy !== null) warnings.push(`${busy}\nRun it again on an idle machine${hardware === null ? ' that runs none of the brokers' : ''}.`);
  if (failure !== null) warnings.push(`The run is incomplete: ${failure}`);
  return warnings;
}

function roundWarnings(round: Measurement, hardware: Hardware | null): string[] {
  const { workload, throttleMs, endedBy, elapsedMs } = round;
  const warnings: string[] = [];
  if (isBehind(round))
    warnings.push(`fell behind ${formatCount(workload.rate)} records/s, so its latency grows with the length of the run.`);
  const throttled = throttledSides(throttleMs);
  if (throttled !== null) {
    const longestMs = formatCount(Math.max(throttleMs.producers, throttleMs.consumers));
    warnings.push(`the cluster throttled the ${throttled} for up to ${longestMs} ms at a time. Raise its quota, or lower --rate.`);
  }
  const measured = `measured for only ${formatNumber(elapsedMs / 1000)} s`;
  if (endedBy === 'interruption') warnings.push(`${measured}. Records that were in flight at the end are not counted.`);
  if (endedBy === 'size' && hardware === null) warnings.push(`${measured}, because the round reached --max-gigabytes.`);
  return warnings;
}

export function isBehind(measurement: Measurement): boolean {
  return recordsPerSecond(measurement) < RATE_REACHED * measurement.workload.rate;
}
