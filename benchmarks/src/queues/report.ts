/** The table of the queue benchmark. */
import { ratioWithRange, type Spread } from '../percentiles.js';
import { formatNumber, formatTable } from '../table.js';

/** Jobs per second in a queue that is mostly idle, as most are. */
export const LOW_RATE = 50;

const titles = {
  jobsPerSecond: 'full load: jobs per second',
  fullCpu: 'full load: CPU time per job, µs',
  fullProducerCpu: '  producer',
  fullWorkerCpu: '  worker',
  fullServerCpu: '  server',
  lowCpu: `${LOW_RATE} per second: CPU time per job, µs`,
  lowProducerCpu: '  producer',
  lowWorkerCpu: '  worker',
  lowServerCpu: '  server',
  medianLatencyMs: `${LOW_RATE} per second: median latency, ms`,
  p99LatencyMs: `${LOW_RATE} per second: p99 latency, ms`,
} as const;

export type Figures = Record<keyof typeof titles, number>;

/** The ratios are taken round by round. Above 1, Millrace is better. */
export function queueTable(millrace: Readonly<Record<string, Spread>>, bullmq: Readonly<Record<string, Spread>>): string {
  const lines = Object.entries(titles).map(([figure, title]) => {
    const [ours, theirs] = [millrace[figure]!, bullmq[figure]!];
    const [dividend, divisor] = figure === 'jobsPerSecond' ? [ours, theirs] : [theirs, ours];
    const ratio = Number.isNaN(ours.median) ? 'unknown' : ratioWithRange(dividend.byRound!, divisor.byRound!);
    return [title, formatNumber(ours.median), formatNumber(theirs.median), ratio];
  });
  return formatTable(['', 'Millrace', 'BullMQ', "Millrace's advantage"], lines);
}
