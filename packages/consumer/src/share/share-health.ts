/** What keeps the jobs of a share worker from being done, for `health`. */
import {
  abortable,
  listOffsets,
  offsetTimestamps,
  partitionText,
  type HealthProblem,
  type NetworkClient,
  type TopicPartition,
} from '@millrace/network-client';
import { stuckProblem } from '../run/lane.js';
import type { Job, ShareFetcher } from './share-fetcher.js';
import type { WaitingJobs } from './waiting-jobs.js';

const LOOKUP_TIMEOUT_MS = 5_000;

/** Thousands of jobs can wait, so each partition reports only the one that has failed most often. */
export function stuckJobs(waiting: WaitingJobs, running: readonly Job[]): HealthProblem[] {
  const worst = new Map<string, Job>();
  for (const job of [...running, ...waiting.jobs]) {
    const { key } = job.acquired;
    if (job.failures > (worst.get(key)?.failures ?? 0)) worst.set(key, job);
  }
  const problems = [waiting.problem, ...Array.from(worst.values(), ({ record, failures }) => stuckProblem(record, failures))];
  return problems.filter((problem) => problem !== null);
}

/**
 * The partitions that have records, but give the worker none because of the group's limit of locks. A Millrace broker reports them.
 * Others limit the distance from the oldest unfinished record, so only the worker that holds that record can know.
 * @param recordLocks the limit on other brokers, or null if it is unknown
 */
export async function fullPartitions(
  client: NetworkClient,
  fetcher: ShareFetcher,
  recordLocks: number | null,
  signal: AbortSignal,
): Promise<HealthProblem[]> {
  const starved = fetcher.starvedSources;
  const problems = starved
    .flatMap((source) => source.fullPartitions)
    .map((partition) => atLimit(partition, 'too many records are unfinished'));
  const oldest = starved.filter(({ hasExtensions }) => !hasExtensions).flatMap((source) => source.oldestHeld);
  if (recordLocks === null || oldest.length === 0) return problems;
  const wanted = oldest.map(({ topic, partition }) => ({ topic, partition, timestamp: offsetTimestamps.latest }));
  // The health check itself reports a broker that does not respond.
  const ends = await abortable(signal, listOffsets(client, wanted, { timeoutMs: LOOKUP_TIMEOUT_MS })).catch(() => []);
  for (const [index, { offset: end }] of ends.entries()) {
    const held = oldest[index]!;
    if (end > held.offset + recordLocks) problems.push(atLimit(held, `offset ${held.offset} is unfinished`));
  }
  return problems;
}

function atLimit(partition: TopicPartition, reason: string): HealthProblem {
  const text = `${partitionText(partition)} delivers no more records, because ${reason} (share.partition.max.record.locks)`;
  return { code: 'RECORD_STUCK', text };
}
