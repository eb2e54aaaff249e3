import { ProtocolError } from '../protocol-error.js';
import type { Codec } from './codec.js';
import { Decoding, forValidation } from './decoding.js';
import { atOnce, encode, hashBitsFor } from './encoding.js';
import { BAD_END, BLOCK, MAX_HASH_BITS } from './kernels/layout.js';
import type { OutputBuffer } from './output-buffer.js';
import { Workspace } from './workspace.js';
import { xxhash32 } from './xxhash32.js';

/**
 * The LZ4 frame format. Writes what Kafka writes: independent blocks of 64 KiB without checksums or content size. Reads
 * everything that the format allows except dictionaries.
 */

const MAGIC = 0x184d2204;
const BLOCK_BYTES = 65_536;
/** The magic number, the flags, the size of the blocks, and the checksum of those two. */
const frameHeader = Uint8Array.of(0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82);
const HASH_BITS = 13;
const STORED = 0x8000_0000;
const DEFAULT_LEVEL = 9;
const MAX_LEVEL = 17;

/** Validation sets it for a frame that Kafka's decoder in Java refuses: one with linked blocks, or with a block that ends too soon after a match. */
export const validatedLz4: { isUnreadableInJava: boolean } = { isUnreadableInJava: false };

/** LZ4 frames. As in Kafka, the default level 9 is the fast compressor. The others, from 1 to 17, search longer the higher they are. */
export const lz4: Codec = {
  id: 3,
  name: 'lz4',
  compress: (bytes, level) => atOnce(encode(lz4Encoder, bytes, level)),
  decompress(bytes, maxBytes, memory) {
    const frame = readFrameHeader(bytes);
    const output = new Decoding('lz4', Math.min(bytes.length, frame.maxBlockBytes), maxBytes);
    const isValidated = memory === forValidation;
    if (isValidated && !frame.independent) validatedLz4.isUnreadableInJava = true;
    readBlocks(bytes, frame, output, isValidated);
    return output.result(memory);
  },
};

export function* lz4Encoder(bytes: Uint8Array, output: OutputBuffer, level: number = DEFAULT_LEVEL): Generator<void, void, void> {
  const searches = level !== DEFAULT_LEVEL && level >= 1 && level <= MAX_LEVEL;
  output.append(frameHeader);
  for (let at = 0; at < bytes.length; at += BLOCK_BYTES) {
    if (at > 0) yield;
    const plain = bytes.subarray(at, at + BLOCK_BYTES);
    const workspace = Workspace.shared();
    const { encodeLz4, findBestMatches, findMatches } = workspace.kernels;
    workspace.setWindow(plain);
    const sequencesEnd = searches
      ? findBestMatches(0, plain.length, hashBitsFor(plain.length, MAX_HASH_BITS), Math.ceil(2 ** (level / 2)), 0)
      : findMatches(0, plain.length, hashBitsFor(plain.length, HASH_BITS));
    const size = encodeLz4(plain.length, sequencesEnd) - BLOCK;
    output.appendLittleEndian(size < plain.length ? size : plain.length | STORED, 4);
    output.append(size < plain.length ? workspace.bytes.subarray(BLOCK, BLOCK + size) : plain);
  }
  output.appendLittleEndian(0, 4);
}

interface FrameHeader {
  readonly end: number;
  readonly independent: boolean;
  readonly blockChecksums: boolean;
  readonly contentChecksum: boolean;
  readonly contentSize: number;
  readonly maxBlockBytes: number;
}

function readFrameHeader(bytes: Uint8Array): FrameHeader {
  if (bytes.length < 7) throw new ProtocolError('malformed', 'lz4 frame header is incomplete', bytes.length);
  if (word32(bytes, 0) !== MAGIC) throw new ProtocolError('malformed', 'not an lz4 frame', 0);
  const flags = bytes[4]!;
  const maxBlockId = (bytes[5]! >>> 4) & 7;
  const hasContentSize = (flags & 8) !== 0;
  const end = hasContentSize ? 15 : 7;
  if (flags >>> 6 !== 1 || (flags & 3) !== 0 || maxBlockId < 4 || (bytes[5]! & 0x8f) !== 0) {
    throw new ProtocolError('malformed', 'lz4 frame header has unsupported flags', 4);
  }
  if (bytes.length < end) throw new ProtocolError('malformed', 'lz4 frame header is incomplete', bytes.length);
  if (((xxhash32(bytes, 4, end - 1) >>> 8) & 0xff) !== bytes[end - 1]) {
    throw new ProtocolError('malformed', 'lz4 header checksum does not match', end - 1);
  }
  return {
    end,
    independent: (flags & 0x20) !== 0,
    blockChecksums: (flags & 0x10) !== 0,
    contentChecksum: (flags & 4) !== 0,
    contentSize: hasContentSize ? word32(bytes, 6) + word32(bytes, 10) * 0x1_0000_0000 : -1,
    maxBlockBytes: 1 << (8 + 2 * maxBlockId),
  };
}

function readBlocks(bytes: Uint8Array, frame: FrameHeader, output: Decoding, isValidated: boolean): void {
  const { kernels } = output;
  let at = frame.end;
  for (;;) {
    const word = checkedWord(bytes, at);
    at += 4;
    if (word === 0) break;
    const stored = word >= STORED;
    const length = stored ? word - STORED : word;
    if (length > frame.maxBlockBytes) throw new ProtocolError('malformed', `lz4 block of ${length} bytes is too large`, at);
    if (at + length > bytes.length) throw new ProtocolError('malformed', `lz4 block of ${length} bytes is incomplete`, at);
    const blockEnd = output.setBlock(bytes, at, at + length);
    const first = frame.independent ? output.end : output.start;
    if (stored) output.append(bytes.subarray(at, at + length));
    else output.advance(decodeBlock(output, blockEnd, first, output.allow(frame.maxBlockBytes), isValidated), at);
    at += length;
    if (frame.blockChecksums) {
      if (checkedWord(bytes, at) !== kernels.xxhash32(BLOCK, blockEnd) >>> 0)
        throw new ProtocolError('malformed', 'lz4 block checksum does not match', at);
      at += 4;
    }
  }
  if (frame.contentChecksum && checkedWord(bytes, at) !== kernels.xxhash32(output.start, output.end) >>> 0) {
    throw new ProtocolError('malformed', 'lz4 content checksum does not match', at);
  }
  if (frame.contentSize >= 0 && frame.contentSize !== output.end - output.start) {
    throw new ProtocolError('malformed', `lz4 frame declares ${frame.contentSize} bytes but has ${output.end - output.start}`, 6);
  }
}

function decodeBlock({ kernels, end }: Decoding, blockEnd: number, first: number, limit: number, isValidated: boolean): number {
  const result = kernels.decodeLz4(blockEnd, first, end, limit, Number(isValidated));
  if (result !== BAD_END) return result;
  validatedLz4.isUnreadableInJava = true;
  return kernels.decodeLz4(blockEnd, first, end, limit, 0);
}

function checkedWord(bytes: Uint8Array, at: number): number {
  if (at + 4 > bytes.length) throw new ProtocolError('malformed', 'lz4 frame is incomplete', at);
  return word32(bytes, at);
}

function word32(bytes: Uint8Array, at: number): number {
  return (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0;
}
