/** Measures the limits of this machine, to compare the broker's results with them. */
import { crc32c } from '@millrace/protocol';
import type { Latency } from '../load/jobs.js';
import type { LoadGenerator } from '../load/load-generator.js';
import {
  connectionCounts,
  fetchSizes,
  IN_FLIGHT,
  KIB,
  LATENCY_REQUEST_BYTES,
  MIB,
  PAST_BATCH_BYTES,
  produceSizes,
  type Profile,
} from '../profile.js';
import { type BareNode, measureBareNode } from './bare-node.js';
import { measureSyncedWrite, measureSyncs, measureWrite } from './file-writes.js';
import { LIMIT_TOPIC } from './limit-topic.js';
import { NullBroker } from './null-broker.js';

/** All values are bytes per second, except for the syncs. Maps are keyed by size, those over TCP by {@link loadKey}. */
export interface MachineLimits {
  memoryCopy: number;
  loopback: number;
  write: Record<number, number>;
  syncedWrite: Record<number, number>;
  syncsPerSecond: number;
  checksum: Record<number, number>;
  /** The same load on a broker that does nothing. */
  nullProduce: Record<string, number>;
  nullFetch: Record<string, number>;
  /** By requests per second. */
  nullLatency: Record<number, Latency>;
  bareNode: BareNode;
}

export function loadKey(bytes: number, connections: number): string {
  return `${bytes}/${connections}`;
}

export async function measureLimits(generator: LoadGenerator, directory: string, profile: Profile): Promise<MachineLimits> {
  const { limitMs } = profile;
  const bySize = (sizes: readonly number[], measure: (size: number) => number): Record<number, number> =>
    Object.fromEntries(sizes.map((size) => [size, measure(size)]));
  const local = {
    memoryCopy: measureMemoryCopy(limitMs),
    write: bySize(produceSizes, (size) => measureWrite(directory, size, limitMs)),
    syncedWrite: bySize([64 * KIB, MIB], (size) => measureSyncedWrite(directory, size, limitMs)),
    syncsPerSecond: measureSyncs(directory, limitMs),
    checksum: bySize(produceSizes, (size) => measureChecksum(size, limitMs)),
    bareNode: await measureBareNode(),
  };
  const nullBroker = await NullBroker.start(directory);
  try {
    return { ...local, ...(await overLoopback(generator, nullBroker, profile)) };
  } finally {
    await nullBroker.stop();
  }
}

type LoopbackLimits = Pick<MachineLimits, 'loopback' | 'nullProduce' | 'nullFetch' | 'nullLatency'>;

async function overLoopback(generator: LoadGenerator, nullBroker: NullBroker, profile: Profile): Promise<LoopbackLimits> {
  const { framePort, sinkPort } = nullBroker.ports;
  const timing = { host: '127.0.0.1', warmupMs: 150, durationMs: profile.limitMs };
  const stream = await generator.run({ ...timing, kind: 'stream', port: sinkPort, connections: 1, chunkBytes: 256 * KIB });
  const load = { ...timing, port: framePort, topic: LIMIT_TOPIC };
  const nullProduce: Record<string, number> = {};
  const nullFetch: Record<string, number> = {};
  for (const connections of connectionCounts) {
    for (const requestBytes of produceSizes) {
      const produced = await generator.run({ ...load, kind: 'produce', connections, requestBytes, acks: 1, inFlight: IN_FLIGHT });
      nullProduce[loadKey(requestBytes, connections)] = rateOf(produced);
    }
    for (const fetchBytes of fetchSizes) {
      const past = { from: 'past', batchBytes: PAST_BATCH_BYTES, endOffset: 1 } as const;
      const fetched = await generator.run({ ...load, ...past, kind: 'fetch', connections, fetchBytes });
      nullFetch[loadKey(fetchBytes, connections)] = rateOf(fetched);
    }
  }
  const nullLatency: Record<number, Latency> = {};
  for (const ratePerSecond of profile.rates) {
    const job = { kind: 'rate', connections: 1, requestBytes: LATENCY_REQUEST_BYTES, acks: -1, ratePerSecond } as const;
    const { latency } = await generator.run({ ...load, ...job, durationMs: profile.latencyMs / 2 });
    if (latency !== undefined) nullLatency[ratePerSecond] = latency;
  }
  return { loopback: rateOf(stream), nullProduce, nullFetch, nullLatency };
}

function rateOf({ bytes, elapsedMs }: { bytes: number; elapsedMs: number }): number {
  return (bytes / elapsedMs) * 1000;
}

/** Returns bytes per second. Uses several buffers in turn, so that small ones do not stay in the fastest cache. */
export function measureChecksum(pieceBytes: number, durationMs: number): number {
  const bytes = new Uint8Array(Math.max(4 * 1024 * 1024, pieceBytes)).fill(0x77);
  const pieces = Math.floor(bytes.length / pieceBytes);
  let done = 0;
  let sum = 0;
  const startedAt = performance.now();
  let elapsedMs = 0;
  while (elapsedMs < durationMs) {
    for (let i = 0; i < pieces; i++) sum ^= crc32c(bytes, i * pieceBytes, (i + 1) * pieceBytes);
    done += pieces * pieceBytes;
    elapsedMs = performance.now() - startedAt;
  }
  // Use the result, so that the compiler cannot drop the computation.
  return sum === -1 ? 0 : (done / elapsedMs) * 1000;
}

/** The speed of copying memory, which no broker can exceed. */
const BYTES = 32 * 1024 * 1024;

/** Returns bytes per second for blocks that are much larger than the caches. */
export function measureMemoryCopy(durationMs: number): number {
  const from = new Uint8Array(BYTES).fill(1);
  const to = new Uint8Array(BYTES).fill(2);
  let copied = 0;
  const startedAt = performance.now();
  let elapsedMs = 0;
  while (elapsedMs < durationMs) {
    to.set(from);
    copied += BYTES;
    elapsedMs = performance.now() - startedAt;
  }
  return (copied / elapsedMs) * 1000;
}
