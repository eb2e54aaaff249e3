/**
 * Apache Kafka's cleaner and ours clean copies of the same log. Afterwards both logs must have the same batches with the same records. Each
 * round adds more records to both copies, so that the tombstones, markers and empty batches of the earlier rounds are cleaned again.
 */
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Admin } from '@millrace/admin';
import { nodePlatform, type Random } from '@millrace/platform';
import { seededRandom } from '@millrace/platform/simulated';
import {
  batchBaseSequence,
  buildEndTransactionMarker,
  hasDeleteHorizon,
  RecordBatchBuilder,
  RecordReader,
} from '@millrace/protocol/internal';
import { defaultLogConfig, type Log, LogManager, readMetaProperties } from '@millrace/storage';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startApacheKafka } from './apache-kafka.js';
import { javaClients, titled } from './foreign-programs.js';

const { missing } = javaClients();
const PORT = 22_200;
const ROUNDS = 4;
const BATCHES_PER_ROUND = 400;
const WAIT_LIMIT_MS = 300_000;
const TOPIC = 'compacted';
const text = new TextEncoder();
const platform = nodePlatform({ log: { level: 'error' } });

describe.skipIf(missing !== null)(titled('cleaned by Apache Kafka and by Millrace', missing), () => {
  let directory: string;
  let theirs: string;
  let ours: string;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'millrace-cleaner-'));
    [theirs, ours] = [join(directory, 'apache'), join(directory, 'ours')];
    const kafka = await startApacheKafka({ port: PORT, directory: theirs, settings: { 'log.cleaner.enable': 'false' } });
    const admin = new Admin({ bootstrapServers: kafka!.bootstrapServers });
    const configs = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0', 'delete.retention.ms': '0' };
    const [created] = await admin.createTopics([{ topic: TOPIC, partitions: 1, replicationFactor: 1, configs }]);
    expect(created?.error).toBeNull();
    await admin.close();
    await kafka!.stop();
    cpSync(theirs, ours, { recursive: true });
    // The properties of the first start switched the cleaner off.
    rmSync(join(theirs, 'server.properties'));
  });

  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  test.each([1, 2])('a log has the same batches (seed %i)', async (seed) => {
    const history = new History(seed * 10);
    const compared: Batch[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      const nowMs = Date.now();
      for (const data of [theirs, ours]) {
        const next = history.copy();
        await withLog(join(data, 'data'), async (log) => next.write(log, seededRandom(seed * 100 + round), nowMs));
        if (data === ours) history.take(next);
      }
      let cleanedOffset = 0;
      await withLog(join(ours, 'data'), async (log, manager) => {
        log.updateHighWatermark(log.logEndOffset);
        await manager.cleaner.cleanNow();
        cleanedOffset = log.cleanedOffset;
      });
      expect(cleanedOffset).toBeGreaterThan(0);
      await cleanWithApache(theirs, cleanedOffset);
      const batches = batchesIn(join(theirs, 'data'));
      expect(batchesIn(join(ours, 'data'))).toEqual(batches);
      compared.push(...batches);
    }
    // The comparison is worth something only if all of these occur.
    for (const occurs of [isEmpty, hasGaps, isMarkerWithHorizon, isDataWithHorizon]) expect(compared.filter(occurs)).not.toEqual([]);
  });
});

/** Small segments, so that there are many to clean. */
async function withLog(directory: string, run: (log: Log, manager: LogManager) => Promise<void>): Promise<void> {
  const { clusterId, nodeId } = readMetaProperties(platform.files, directory)!;
  const compacted = { ...defaultLogConfig, cleanupCompact: true, cleanupDelete: false, segmentBytes: 20_000 };
  const config = { ...compacted, minCleanableDirtyRatio: 0, deleteRetentionMs: 0 };
  const configOf = (name: string): typeof config => (name === TOPIC ? config : { ...defaultLogConfig, retentionMs: -1 });
  const manager = await LogManager.open({ platform, directories: [directory], clusterId, nodeId, configOf });
  try {
    await run(manager.get(TOPIC, 0)!, manager);
  } finally {
    await manager.shutdown(-1);
  }
}

async function cleanWithApache(directory: string, cleanedOffset: number): Promise<void> {
  const settings = { 'log.cleaner.backoff.ms': '200', 'log.retention.ms': '-1' };
  const kafka = await startApacheKafka({ port: PORT, directory, keepsData: true, settings });
  const checkpoint = join(directory, 'data/cleaner-offset-checkpoint');
  const deadlineMs = performance.now() + WAIT_LIMIT_MS;
  try {
    while (!existsSync(checkpoint) || !readFileSync(checkpoint, 'utf8').includes(`${TOPIC} 0 ${cleanedOffset}\n`)) {
      if (performance.now() > deadlineMs) throw new Error(`Apache's cleaner did not reach offset ${cleanedOffset}`);
      await sleep(100);
    }
  } finally {
    await kafka!.stop();
  }
}

/** Writes transactions, idempotent and plain batches with random keys. */
class History {
  #sequences = new Map<number, number>();
  #open = new Set<number>();
  readonly #firstProducerId: number;

  constructor(firstProducerId: number) {
    this.#firstProducerId = firstProducerId;
  }

  copy(): History {
    const copy = new History(this.#firstProducerId);
    copy.take(this);
    return copy;
  }

  take(other: History): void {
    this.#sequences = new Map(other.#sequences);
    this.#open = new Set(other.#open);
  }

  write(log: Log, random: Random, nowMs: number): Promise<void> {
    for (let count = 0; count < BATCHES_PER_ROUND; count++) {
      if (random.below(5) === 0) this.#endTransaction(log, random, nowMs);
      else this.#writeBatch(log, random, nowMs);
    }
    // Nothing is cleaned from an open transaction on.
    while (this.#open.size > 0) this.#endTransaction(log, random, nowMs);
    log.roll();
    this.#writeBatch(log, random, nowMs);
    while (this.#open.size > 0) this.#endTransaction(log, random, nowMs);
    return log.flush();
  }

  #writeBatch(log: Log, random: Random, nowMs: number): void {
    const kind = random.below(5);
    const producerId = this.#firstProducerId + kind;
    const baseSequence = this.#sequences.get(producerId) ?? 0;
    const isTransactional = kind > 2;
    const builder = new RecordBatchBuilder({
      codec: random.below(4),
      ...(kind === 0 ? {} : { producerId, producerEpoch: 0, baseSequence, transactional: isTransactional }),
    });
    const count = 1 + random.below(8);
    for (let index = 0; index < count; index++) {
      const key = `key-${random.below(300)}`;
      const value = random.below(4) === 0 ? null : text.encode(`${count}:${'x'.repeat(random.below(200))}`);
      builder.append(nowMs - random.below(1000), text.encode(key), value, [{ key: 'h', value: text.encode(key) }]);
    }
    expect(log.append(builder.build().slice(), { leaderEpoch: 0, origin: 'client', now: nowMs }).errorMessage).toBeNull();
    this.#sequences.set(producerId, baseSequence + count);
    if (isTransactional) this.#open.add(producerId);
  }

  #endTransaction(log: Log, random: Random, nowMs: number): void {
    const [producerId] = this.#open;
    if (producerId === undefined) return;
    this.#open.delete(producerId);
    const type = random.below(2) === 0 ? 'ABORT' : 'COMMIT';
    const marker = buildEndTransactionMarker({ type, producerId, producerEpoch: 0, coordinatorEpoch: 0, timestamp: nowMs });
    expect(log.append(marker.slice(), { leaderEpoch: 0, origin: 'coordinator', now: nowMs }).errorCode).toBe(0);
  }
}

interface Batch {
  baseOffset: number;
  lastOffset: number;
  producerId: number;
  producerEpoch: number;
  sequence: number;
  flags: { isControl: boolean; isTransactional: boolean; hasHorizon: boolean };
  records: unknown[];
}

const isEmpty = ({ records }: Batch): boolean => records.length === 0;
const hasGaps = ({ records, baseOffset, lastOffset }: Batch): boolean => records.length > 0 && records.length <= lastOffset - baseOffset;
const isMarkerWithHorizon = ({ flags }: Batch): boolean => flags.isControl && flags.hasHorizon;
const isDataWithHorizon = ({ flags }: Batch): boolean => !flags.isControl && flags.hasHorizon;

/** Everything in the log, except how it is divided into segments and the time of the delete horizon. */
function batchesIn(data: string): Batch[] {
  const directory = join(data, `${TOPIC}-0`);
  const segments = readdirSync(directory).filter((name) => name.endsWith('.log'));
  return segments.toSorted().flatMap((name) => {
    const batches: Batch[] = [];
    const reader = new RecordReader(new Uint8Array(readFileSync(join(directory, name))));
    while (reader.nextBatch()) {
      const records: unknown[] = [];
      for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord()) {
        const { offset, timestamp, key, value, headers } = record;
        records.push([offset, timestamp, String(key), String(value), headers.map((header) => [header.key, String(header.value)])]);
      }
      const { baseOffset, lastOffset, isControl, isTransactional, producerId, producerEpoch, buffer, position } = reader;
      const flags = { isControl, isTransactional, hasHorizon: hasDeleteHorizon(buffer, position) };
      batches.push({ baseOffset, lastOffset, producerId, producerEpoch, sequence: batchBaseSequence(buffer, position), flags, records });
    }
    return batches;
  });
}
