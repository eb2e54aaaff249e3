/** Counts what three nodes do for each produced batch. Unlike times, the counts hardly depend on the machine. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compiled } from '../applications/compiled.js';
import { millraceProgram, NODES, startCluster } from '../cluster/three-nodes.js';
import type { BrokersRun } from '../macro/measure-brokers.js';
import { KIB, sizeName } from '../profile.js';
import { formatNumber, formatTable } from '../table.js';
import { inLockStep, type Shape } from './lock-step.js';
import { combine, type NodeCounts, readCounts } from './node-counts.js';

export interface CountedLoad extends Shape {
  /** Whether it is the first load after the start, for which V8 has not compiled anything yet. */
  readonly isFirst: boolean;
  /** Of all nodes together. */
  readonly perBatch: NodeCounts;
}

const small: Shape = { replicas: NODES, batches: 1, batchBytes: KIB };
const large: Shape = { replicas: NODES, batches: 8, batchBytes: 64 * KIB };
/** Each with its share of `Profile.countedRequests`. */
const loads: readonly { shape: Shape; share: number }[] = [
  { shape: small, share: 1 },
  { shape: { ...small, batches: 10 }, share: 1 / 4 },
  { shape: small, share: 1 / 2 },
  { shape: large, share: 1 / 25 },
  { shape: { ...large, replicas: 1 }, share: 1 / 25 },
  // Full batches of a producer with the default `batchSize`.
  { shape: { ...large, batchBytes: 16 * KIB }, share: 1 / 10 },
];
/** Enough to write to each partition once, which creates its files. */
const OPENING_BATCHES = 100;

/** Returns nothing on a system that lacks the counters of Linux. */
export async function measureCounts({
  command,
  directory,
  profile,
  progress,
}: Pick<BrokersRun, 'command' | 'directory' | 'profile' | 'progress'>): Promise<CountedLoad[]> {
  if (!existsSync('/proc/self/io') || !existsSync('/proc/self/schedstat')) {
    progress('leaving out the counts and the sizing estimate, because they need /proc');
    return [];
  }
  const probe = pathToFileURL(compiled('../counts/probe', directory)).href;
  const program = millraceProgram({ ...command, nodeArguments: ['--import', probe, ...command.nodeArguments] });
  const cluster = await startCluster(program, join(directory, 'counts'));
  const pids = Array.from({ length: NODES }, (_, index) => cluster.node(index + 1).pid);
  const counted: CountedLoad[] = [];
  try {
    for (const { shape, share } of loads) {
      progress(`counts: ${shapeName(shape)}`);
      const requests = Math.ceil(share * profile.countedRequests);
      const perBatch = await inLockStep(cluster, shape, async (send) => {
        await send(Math.ceil(OPENING_BATCHES / shape.batches) + NODES);
        const before = await readCounts(pids, directory);
        await send(requests);
        const after = await readCounts(pids, directory);
        return combine(after, before, (end, start) => (end - start) / (requests * shape.batches));
      });
      counted.push({ ...shape, isFirst: counted.length === 0, perBatch });
    }
    return counted;
  } finally {
    await cluster.stop();
  }
}

export function countsTable(counted: readonly CountedLoad[]): string {
  const header = ['all nodes, for each batch', 'follower fetches', 'reads', 'writes', 'wake-ups', 'copies: system', 'own', 'allocated'];
  const lines = counted.map(({ perBatch, isFirst, ...shape }) => [
    `${shapeName(shape)}${isFirst ? ', after the start' : ''}`,
    ...[perBatch.followerFetches, perBatch.reads, perBatch.writes, perBatch.wakeUps].map(formatNumber),
    ...[perBatch.systemBytes, perBatch.copiedBytes].map((bytes) => formatNumber(bytes / shape.batchBytes)),
    `${formatNumber(perBatch.allocatedBytes / KIB)} KiB`,
    ...[perBatch.mainThreadMicros, perBatch.allThreadsMicros].map((micros) => `${formatNumber(micros)} µs`),
  ]);
  return formatTable([...header, 'event loop', 'all threads'], lines);
}

function shapeName({ batches, batchBytes, replicas }: Shape): string {
  return `${batches} × ${sizeName(batchBytes)}, ${replicasName(replicas)}`;
}

function replicasName(replicas: number): string {
  return replicas === 1 ? '1 replica' : `${replicas} replicas`;
}
