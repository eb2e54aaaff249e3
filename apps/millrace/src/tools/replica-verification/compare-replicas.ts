/** Compares the record batches that the replicas of one partition returned. */
import { batchCrc, crc32c, ensureCodec, RecordReader, ZSTD } from '@millrace/protocol/internal';

export interface FetchedReplica {
  nodeId: number;
  error: Error | null;
  highWatermark: number;
  records: Uint8Array;
}

interface Batch {
  nodeId: number;
  /** The offset of its last record. */
  offset: number;
  checksum: number;
}

export interface Comparison {
  /** Everything before this offset was compared. */
  nextOffset: number;
  /** The highest one of the replicas. */
  highWatermark: number;
  differences: { offset: number; checksums: { nodeId: number; checksum: number }[] }[];
  /** Two batches that should be the same but end at different offsets. */
  misplaced: readonly [Batch, Batch] | null;
}

/** Compares up to the lowest high watermark. Beyond it replicas may still differ. `replicaCount` counts those that did not respond too. */
export function compareReplicas(replicas: readonly FetchedReplica[], offset: number, replicaCount: number): Comparison {
  const highWatermark = replicas.reduce((highest, replica) => Math.max(highest, replica.highWatermark), offset);
  const result: Comparison = { nextOffset: offset, highWatermark, differences: [], misplaced: null };
  if (replicas.length < replicaCount) return result;
  const limit = Math.min(...replicas.map((replica) => replica.highWatermark));
  const readers = replicas.map(({ nodeId, records }) => ({ nodeId, reader: new RecordReader(records, { checkCrcs: false }) }));
  for (;;) {
    const batches = readers.flatMap(({ nodeId, reader }) => (reader.nextBatch() ? [batchOf(nodeId, reader)] : []));
    const [first] = batches;
    if (first === undefined || batches.length < replicas.length || batches.some((batch) => batch.offset >= limit)) return result;
    const other = batches.find((batch) => batch.offset !== first.offset);
    if (other !== undefined) return { ...result, misplaced: [first, other] };
    if (batches.some(({ checksum }) => checksum !== first.checksum))
      result.differences.push({ offset: first.offset, checksums: batches.map(({ nodeId, checksum }) => ({ nodeId, checksum })) });
    result.nextOffset = first.offset + 1;
  }
}

/**
 * Each replica compacts by itself, so its batches and gaps differ from those of the others. Compares the records that several replicas have
 * at the same offset. @throws ProtocolError if a batch is malformed
 */
export async function compareCompactedReplicas(
  replicas: readonly FetchedReplica[],
  offset: number,
  replicaCount: number,
): Promise<Comparison> {
  const highWatermark = replicas.reduce((highest, replica) => Math.max(highest, replica.highWatermark), offset);
  if (replicas.length < replicaCount) return { nextOffset: offset, highWatermark, differences: [], misplaced: null };
  await ensureCodec(ZSTD);
  const byOffset = new Map<number, { nodeId: number; checksum: number }[]>();
  let nextOffset = highWatermark;
  for (const { nodeId, records, highWatermark: committedOffset } of replicas) {
    const reader = new RecordReader(records, { checkCrcs: false });
    let fetchedOffset = offset;
    while (reader.nextBatch()) {
      fetchedOffset = reader.lastOffset + 1;
      for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord()) {
        const checksums = byOffset.get(record.offset) ?? [];
        checksums.push({ nodeId, checksum: checksumOf(record.key, record.value) });
        byOffset.set(record.offset, checksums);
      }
    }
    nextOffset = Math.max(offset, Math.min(nextOffset, fetchedOffset, committedOffset));
  }
  const differences = Array.from(byOffset, ([at, checksums]) => ({ offset: at, checksums }))
    .filter((one) => one.offset >= offset && one.offset < nextOffset)
    .filter(({ checksums }) => checksums.some(({ checksum }) => checksum !== checksums[0]?.checksum));
  return { nextOffset, highWatermark, differences, misplaced: null };
}

function checksumOf(key: Uint8Array | null, value: Uint8Array | null): number {
  const ofKey = key === null ? 0 : crc32c(key);
  return value === null ? ofKey : crc32c(value, 0, value.length, ofKey);
}

function batchOf(nodeId: number, reader: RecordReader): Batch {
  return { nodeId, offset: reader.lastOffset, checksum: batchCrc(reader.buffer, reader.position) };
}
