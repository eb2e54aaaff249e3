/** Reads segments straight from a simulated disk, and continues after damaged bytes. */
import type { SimulatedDisk } from '@millrace/platform/simulated';
import { BATCH_HEADER_BYTES, BATCH_LOG_OVERHEAD, batchDamage, RecordReader } from '@millrace/protocol/internal';
import type { Log } from '@millrace/storage';
import { contentOf } from '../disk-image.js';

export interface SeenRecord {
  readonly offset: number;
  readonly key: string | null;
  readonly value: string | null;
}

export interface StoredBatch {
  readonly path: string;
  readonly position: number;
  readonly bytes: Buffer;
  readonly baseOffset: number;
}

type RawRecord = { readonly offset: number; readonly key: Uint8Array | null; readonly value: Uint8Array | null };

const MAGIC_POSITION = 16;

export function seenRecord({ offset, key, value }: RawRecord): SeenRecord {
  const text = (bytes: Uint8Array | null): string | null => bytes && Buffer.from(bytes).toString('latin1');
  return { offset, key: text(key), value: text(value) };
}

/** The intact batches of the segments that may have offsets from `from` on. */
export function storedBatches(disk: SimulatedDisk, log: Log, from = 0): StoredBatch[] {
  const { all } = log.segments;
  return all.flatMap((segment, index) => ((all[index + 1]?.baseOffset ?? Infinity) > from ? batchesIn(disk, segment.pathOf('.log')) : []));
}

export function batchesIn(disk: SimulatedDisk, path: string): StoredBatch[] {
  const file = Buffer.from(contentOf(disk.tree.find('read', path)).buffer);
  const batches: StoredBatch[] = [];
  for (let position = 0; position + BATCH_HEADER_BYTES <= file.length;) {
    const size = BATCH_LOG_OVERHEAD + file.readUInt32BE(position + 8);
    const bytes = file.subarray(position, position + size);
    const isIntact = size >= BATCH_HEADER_BYTES && bytes.length === size && bytes[MAGIC_POSITION] === 2 && batchDamage(bytes, 0) === '';
    if (isIntact) batches.push({ path, position, bytes, baseOffset: Number(bytes.readBigInt64BE(0)) });
    position += isIntact ? size : 1;
  }
  return batches;
}

export interface ReplayedRecord extends SeenRecord {
  readonly timestamp: number;
  readonly producerId: number;
  outcome: 'committed' | 'aborted' | 'open';
}

/** Gives records the outcome that the markers behind them say, whatever the indexes of the broker say. */
export class Replay {
  readonly records: ReplayedRecord[] = [];
  endOffset = 0;
  readonly #open = new Map<number, ReplayedRecord[]>();

  get hasOpenTransaction(): boolean {
    return this.#open.size > 0;
  }

  add({ bytes }: StoredBatch): void {
    const reader = new RecordReader(bytes, { checkCrcs: false });
    reader.nextBatch();
    const { producerId, isControl, isTransactional } = reader;
    this.endOffset = reader.lastOffset + 1;
    for (let raw = reader.nextRecord(); raw !== undefined; raw = reader.nextRecord()) {
      const open = this.#open.get(producerId) ?? [];
      if (isControl) {
        // The key of a marker is an int16 version and an int16 type; type 1 is COMMIT.
        for (const record of open) record.outcome = raw.key?.[3] === 1 ? 'committed' : 'aborted';
        this.#open.delete(producerId);
        continue;
      }
      const record: ReplayedRecord = {
        ...seenRecord(raw),
        timestamp: raw.timestamp,
        producerId,
        outcome: isTransactional ? 'open' : 'committed',
      };
      this.records.push(record);
      if (isTransactional) this.#open.set(producerId, [...open, record]);
    }
  }
}
