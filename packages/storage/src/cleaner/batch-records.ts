/**
 * Gives the cleaner the records of a batch. A small batch is decompressed and cleaned on the event loop, in steps. A large one would
 * block it for up to a second, so its records are only ever touched in a task of `Compute`.
 */
import { MAX_STORED_RECORD_BYTES } from '../log/log-config.js';
import {
  batchCodec,
  batchMagic,
  batchSizeInBytes,
  decompressBatch,
  ensureCodec,
  ProtocolError,
  RecordReader,
} from '@millrace/protocol/internal';
import { isLegacy } from '../segment/batch-fields.js';

/** Decompressing or compressing this much takes 1 to 3 ms with the slowest codec. A task in another thread takes 0.2 ms more. */
const MAX_BYTES_IN_PLACE = 131_072;
/** A compressed batch of more than this is expected to have more than `MAX_BYTES_IN_PLACE`. */
const maxCompressedInPlace = MAX_BYTES_IN_PLACE / 4;
const LEGACY_ATTRIBUTES_AT = 17;
const CODEC_BITS = 0x07;

/** A batch of the current format, and its decompressed records. */
export interface OpenBatch {
  readonly buffer: Uint8Array;
  readonly at: number;
  readonly records: Uint8Array;
}

/** Returns null for a large batch, and for a damaged one: the task will report it. */
export function openSmallBatch(source: Uint8Array, position: number): OpenBatch | null {
  const codec = isLegacy(source, position) ? source[position + LEGACY_ATTRIBUTES_AT]! & CODEC_BITS : batchCodec(source, position);
  if (codec === 0) return openBatch(source, position);
  if (batchSizeInBytes(source, position) > maxCompressedInPlace) return null;
  try {
    return openBatch(source, position, MAX_BYTES_IN_PLACE);
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}

function openBatch(source: Uint8Array, position: number, maxDecompressedBytes = MAX_STORED_RECORD_BYTES): OpenBatch {
  if (!isLegacy(source, position))
    return { buffer: source, at: position, records: decompressBatch(source, position, maxDecompressedBytes) };
  // Only the current format can have a delete horizon.
  const reader = new RecordReader(source.subarray(position), {
    checkCrcs: false,
    maxDecompressedBytes,
  });
  reader.nextBatch();
  return { buffer: reader.buffer, at: reader.position, records: decompressBatch(reader.buffer, reader.position) };
}

/** For tasks: opens a batch of any size and runs all steps at once. */
export async function withOpenBatch<T>(batch: Uint8Array, steps: (open: OpenBatch) => Generator<undefined, T, unknown>): Promise<T> {
  if (batchMagic(batch, 0) === 2) await ensureCodec(batchCodec(batch, 0));
  const run = steps(openBatch(batch, 0));
  for (;;) {
    const step = run.next();
    if (step.done === true) return step.value;
  }
}

export function damagedRecord(baseOffset: number, damage: string): ProtocolError {
  return new ProtocolError('malformed', `a record of the batch at offset ${baseOffset} is damaged: ${damage}`);
}
