/**
 * The bytes of the journal, which docs/internals/log-format.md describes. The file is a ring of sectors, and each sector has its own checksum. A power
 * failure leaves a sector either old or new, so a torn block has only valid sectors, and an invalid sector is damage.
 */
import { crc32c } from '@millrace/protocol/internal';

export const JOURNAL_FILE = 'sync-journal';
export const SECTOR_BYTES = 512;
/** A sector begins with its CRC-32C (4 bytes), the sequence number of its block (6) and its index in that block (2). */
const SECTOR_HEADER_BYTES = 12;
const PAYLOAD_BYTES = SECTOR_BYTES - SECTOR_HEADER_BYTES;
/** A block begins with its length (4), the version (2), the oldest sequence number in use (6) and the sectors of the file (4). */
export const BLOCK_HEADER_BYTES = 16;
const FILE_SECTORS_AT = 12;
export const JOURNAL_VERSION = 0;

/** The start of a batch, with its base offset, length, leader epoch, magic and CRC. */
export const BATCH_START_BYTES = 21;
const TOPIC_ID_BYTES = 22;
const POSITION_AT = 6;
const LENGTH_AT = 10;
const TOPIC_ID_AT = 14;
const PREVIOUS_AT = TOPIC_ID_AT + TOPIC_ID_BYTES;
export const ENTRY_HEADER_BYTES: number = PREVIOUS_AT + BATCH_START_BYTES;

/** One write to a segment. */
export interface JournalEntry {
  readonly tag: number;
  readonly topicId: string;
  readonly position: number;
  /** The start of the batch that ends at `position`. */
  readonly previous: Uint8Array;
  readonly batches: Uint8Array;
}

export interface BlockHeader {
  readonly sequence: number;
  /** The entries of earlier blocks are synced in their segments. */
  readonly oldestSequence: number;
  /** How many sectors of the file were synced before this block. */
  readonly fileSectors: number;
}

export interface Block extends Omit<BlockHeader, 'fileSectors'> {
  readonly version: number;
  readonly entries: Buffer;
}

export function sectorsFor(blockBytes: number): number {
  return Math.ceil(blockBytes / PAYLOAD_BYTES);
}

/** The header that a log uses for all its entries. */
export class EntryHeader {
  readonly bytes: Buffer = Buffer.alloc(ENTRY_HEADER_BYTES);

  constructor(topicId: string) {
    this.bytes.write(topicId, TOPIC_ID_AT, TOPIC_ID_BYTES, 'latin1');
  }

  setWrite(tag: number, position: number, length: number): void {
    this.bytes.writeUIntBE(tag, 0, 6);
    this.bytes.writeUInt32BE(position, POSITION_AT);
    this.bytes.writeUInt32BE(length, LENGTH_AT);
  }

  setPrevious(batch: Uint8Array): void {
    for (let at = 0; at < BATCH_START_BYTES; at++) this.bytes[PREVIOUS_AT + at] = batch[at]!;
  }
}

/** Spreads the first `length` bytes over sectors, in place. They begin with room for the header of the block. Returns the sectors. */
export function sealBlock(buffer: Buffer, length: number, { sequence, oldestSequence, fileSectors }: BlockHeader): Buffer {
  buffer.writeUInt32BE(length, 0);
  buffer.writeUInt16BE(JOURNAL_VERSION, 4);
  buffer.writeUIntBE(oldestSequence, 6, 6);
  buffer.writeUInt32BE(fileSectors, FILE_SECTORS_AT);
  const sectors = sectorsFor(length);
  buffer.fill(0, length, sectors * PAYLOAD_BYTES);
  for (let index = sectors - 1; index >= 0; index--) {
    const at = index * SECTOR_BYTES;
    buffer.copyWithin(at + SECTOR_HEADER_BYTES, index * PAYLOAD_BYTES, (index + 1) * PAYLOAD_BYTES);
    buffer.writeUIntBE(sequence, at + 4, 6);
    buffer.writeUInt16BE(index, at + 10);
    buffer.writeUInt32BE(checksumAt(buffer, at), at);
  }
  return buffer.subarray(0, sectors * SECTOR_BYTES);
}

/** Sectors of no block. They have a checksum too, so that zeros count as damage. */
export function emptySectors(count: number): Buffer {
  const sector = Buffer.alloc(SECTOR_BYTES);
  sector.writeUInt32BE(checksumAt(sector, 0), 0);
  return Buffer.alloc(count * SECTOR_BYTES, sector);
}

function checksumAt(bytes: Uint8Array, at: number): number {
  return crc32c(bytes, at + 4, at + SECTOR_BYTES);
}

/** Returns the complete blocks that are still in use, oldest first, and a description of any damage. */
export function* readBlocks(file: Buffer): Generator<void, { blocks: Block[]; damage: string | null }, void> {
  const positions = new Map<number, number[]>();
  let firstInvalid = Math.floor(file.length / SECTOR_BYTES);
  let syncedSectors = 0;
  for (let sector = 0, at = 0; at + SECTOR_BYTES <= file.length; sector++, at += SECTOR_BYTES) {
    if (sector % 1024 === 0) yield;
    if (file.readUInt32BE(at) !== checksumAt(file, at)) {
      firstInvalid = Math.min(firstInvalid, sector);
      continue;
    }
    const sequence = file.readUIntBE(at + 4, 6);
    if (sequence === 0) continue;
    const known = positions.get(sequence) ?? [];
    const index = file.readUInt16BE(at + 10);
    known[index] = at + SECTOR_HEADER_BYTES;
    // The size is true even if the rest of its block is missing.
    if (index === 0) syncedSectors = Math.max(syncedSectors, file.readUInt32BE(at + SECTOR_HEADER_BYTES + FILE_SECTORS_AT));
    positions.set(sequence, known);
  }
  const blocks: Block[] = [];
  for (const sequence of [...positions.keys()].sort((left, right) => right - left)) {
    if (sequence < (blocks[0]?.oldestSequence ?? 0)) break;
    const block = joinBlock(file, sequence, positions.get(sequence)!);
    if (block !== null) blocks.push(block);
    yield;
  }
  if (blocks.length === 0) return { blocks, damage: 'it has no complete block' };
  // Later sectors belong to a growth that may never have been synced.
  const damage = firstInvalid < syncedSectors ? `the sector at position ${firstInvalid * SECTOR_BYTES} is invalid or missing` : null;
  return { blocks: blocks.reverse(), damage };
}

/** Returns null if a sector is missing. */
function joinBlock(file: Buffer, sequence: number, positions: readonly (number | undefined)[]): Block | null {
  if (positions.includes(undefined)) return null;
  const length = file.readUInt32BE(positions[0]);
  if (length < BLOCK_HEADER_BYTES || sectorsFor(length) !== positions.length) return null;
  const bytes = Buffer.concat(
    positions.map((at) => file.subarray(at, at! + PAYLOAD_BYTES)),
    length,
  );
  return {
    sequence,
    version: bytes.readUInt16BE(4),
    oldestSequence: bytes.readUIntBE(6, 6),
    entries: bytes.subarray(BLOCK_HEADER_BYTES),
  };
}

export function* entriesOf({ entries }: Block): Generator<JournalEntry, void, void> {
  for (let at = 0; at + ENTRY_HEADER_BYTES <= entries.length;) {
    const start = at + ENTRY_HEADER_BYTES;
    const end = start + entries.readUInt32BE(at + LENGTH_AT);
    yield {
      tag: entries.readUIntBE(at, 6),
      topicId: entries.toString('latin1', at + TOPIC_ID_AT, at + PREVIOUS_AT),
      position: entries.readUInt32BE(at + POSITION_AT),
      previous: entries.subarray(at + PREVIOUS_AT, start),
      batches: entries.subarray(start, end),
    };
    at = end;
  }
}
