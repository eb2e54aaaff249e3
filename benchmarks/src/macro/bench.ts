/** What every measurement of brokers needs. */
import { randomBytes } from 'node:crypto';
import { warmPages } from '../limits/file-writes.js';
import type { MachineLimits } from '../limits/measure-limits.js';
import type { LoadGenerator } from '../load/load-generator.js';
import { MIB, type Profile } from '../profile.js';
import { createTopic, deleteTopic } from './broker-calls.js';
import type { Target } from './target.js';

export interface Bench {
  targets: readonly Target[];
  generator: LoadGenerator;
  limits: MachineLimits;
  profile: Profile;
  /** For files, on the disk of the brokers. */
  directory: string;
  /** `--warm-pages` */
  warmsPages: boolean;
  /** Shows what is being measured. */
  progress(text: string): void;
}

/** More than a round writes on two cores. */
const MAX_ROUND_BYTES = 3072 * MIB;
const MAX_ROUND_REQUESTS = 500_000;

/** Call it before each round that writes requests of this size. */
export function beforeWrites({ warmsPages, directory }: Bench, requestBytes: number): void {
  if (warmsPages) warmPages(directory, Math.min(MAX_ROUND_BYTES, requestBytes * MAX_ROUND_REQUESTS));
}

const run = randomBytes(4).toString('hex');
let topics = 0;

/** Runs a load on a new topic and deletes it afterwards, so that disk and caches stay the same. */
export async function onNewTopic<T>({ address }: Target, partitions: number, work: (topic: string) => Promise<T>): Promise<T> {
  const topic = `millrace-bench-${run}-${topics++}`;
  await createTopic(address, topic, partitions);
  try {
    return await work(topic);
  } finally {
    await deleteTopic(address, topic);
  }
}

/** The result of a load: megabytes (10^6 bytes) of records and requests per second. */
export function ratesOf({ requests, bytes, elapsedMs }: { requests: number; bytes: number; elapsedMs: number }): Record<string, number> {
  return { megabytes: bytes / elapsedMs / 1000, requests: (requests / elapsedMs) * 1000 };
}

export function connectionsName(connections: number): string {
  return connections === 1 ? '1 connection' : `${connections} connections`;
}
