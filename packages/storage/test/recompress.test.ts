import { batchDamage, updateCrc } from '@millrace/protocol/internal';
import { expect, test } from 'vitest';
// @boundaries-ignore The checksum is not a part of the codec's public interface.
import { xxhash32 } from '../../protocol/src/compression/xxhash32.js';
import { withRecords } from '../src/log/recompress.js';
import { asClient, batchOf, bytesAt, newLog, valuesFrom } from './world.js';

const LZ4 = 3;
const INDEPENDENT = 0x60;
const LINKED = 0x40;
const VALUE = 'x'.repeat(30);

/** One block that has 8 bytes of the value as a match, and then `lastLiterals` bytes. */
function lz4Batch(flags: number, lastLiterals: number) {
  const plain = batchOf([VALUE]);
  const records = [...plain.subarray(61)];
  const first = records.length - 8 - lastLiterals;
  const block = [0xf4, first - 15, ...records.slice(0, first), 1, 0, lastLiterals << 4, ...records.slice(first + 8)];
  const checksum = (xxhash32(Uint8Array.of(flags, 0x40), 0, 2) >>> 8) & 0xff;
  const batch = withRecords(
    plain,
    LZ4,
    Uint8Array.of(0x04, 0x22, 0x4d, 0x18, flags, 0x40, checksum, block.length, 0, 0, 0, ...block, 0, 0, 0, 0),
  );
  updateCrc(batch, 0);
  return batch;
}

test.each([
  ['keeps an LZ4 frame that Java can read', INDEPENDENT, 5, 0],
  ['compresses linked LZ4 blocks again', LINKED, 5, 1],
  ['compresses an LZ4 block again that ends too soon after a match', INDEPENDENT, 4, 1],
])('%s', async (_, flags, lastLiterals, warnings) => {
  const log = await newLog();
  const sent = lz4Batch(flags, lastLiterals);
  log.append(sent.slice(), asClient);
  log.append(sent.slice(), { ...asClient, checked: await log.checkAhead(sent, asClient) });
  log.compressionRatio = Infinity;
  log.append(sent.slice(), { ...asClient, checked: await log.checkAhead(sent, asClient) });
  expect(await valuesFrom(log, 0)).toEqual([VALUE, VALUE, VALUE]);
  expect(log.environment.logger.lines.filter((line) => line.includes('Java consumers'))).toHaveLength(warnings);
  const other = await newLog();
  for (const offset of [0, 1, 2]) {
    const stored = await bytesAt(log, offset, 1);
    expect([batchDamage(stored, 0), stored[22] & 7, stored[65]]).toEqual(['', LZ4, INDEPENDENT]);
    expect(Buffer.from(stored.subarray(61)).equals(sent.subarray(61))).toBe(warnings === 0);
    other.append(stored.with(7, 0), asClient);
  }
  expect([other.logEndOffset, other.environment.logger.lines.join()]).toEqual([3, '']);
});
