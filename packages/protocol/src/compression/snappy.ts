import { ProtocolError } from '../protocol-error.js';
import type { Codec } from './codec.js';
import { OutputBuffer } from './output-buffer.js';
import { compressSnappyBlock, decompressSnappyBlock, maxSnappyBlockLength, SNAPPY_BLOCK_BYTES } from './snappy-block.js';

/**
 * Snappy with the framing of the Java client (xerial): a header of 16 bytes, then blocks of up to 32 KiB, each with an int32
 * length. Some clients send a single raw block without framing, so that is accepted too.
 */

const xerialMagic: readonly number[] = [0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0];
const xerialHeader: readonly number[] = [...xerialMagic, 0, 0, 0, 1, 0, 0, 0, 1];

/** Writes xerial framing. Reads snappy with or without it. */
export const snappy: Codec = {
  id: 2,
  name: 'snappy',
  compress(bytes) {
    const blocks = Math.ceil(bytes.length / SNAPPY_BLOCK_BYTES);
    const output = new Uint8Array(xerialHeader.length + maxSnappyBlockLength(bytes.length) + blocks * 40);
    output.set(xerialHeader);
    let out = xerialHeader.length;
    for (let at = 0; at < bytes.length; at += SNAPPY_BLOCK_BYTES) {
      const end = compressSnappyBlock(bytes, at, Math.min(bytes.length, at + SNAPPY_BLOCK_BYTES), output, out + 4);
      const length = end - out - 4;
      output[out] = length >>> 24;
      output[out + 1] = length >>> 16;
      output[out + 2] = length >>> 8;
      output[out + 3] = length;
      out = end;
    }
    return output.subarray(0, out);
  },
  decompress(bytes, maxBytes, memory) {
    if (bytes.length === 0) throw new ProtocolError('malformed', 'snappy stream is empty', 0);
    const output = new OutputBuffer(Math.min(bytes.length * 4, 65_536), maxBytes, memory);
    if (!xerialMagic.every((byte, at) => bytes[at] === byte)) decompressSnappyBlock(bytes, 0, bytes.length, output);
    else readXerialBlocks(bytes, output);
    return output.result();
  },
};

function readXerialBlocks(bytes: Uint8Array, output: OutputBuffer): void {
  let at = xerialHeader.length;
  if (bytes.length < at) throw new ProtocolError('malformed', 'snappy header is incomplete', bytes.length);
  while (at < bytes.length) {
    if (at + 4 > bytes.length) throw new ProtocolError('malformed', 'snappy block length is incomplete', at);
    const length = ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>> 0;
    at += 4;
    if (at + length > bytes.length) throw new ProtocolError('malformed', `snappy block of ${length} bytes is incomplete`, at);
    decompressSnappyBlock(bytes, at, at + length, output);
    at += length;
  }
}
