/** Compresses and decompresses JSON. The inputs take turns, because a CPU learns the branches for a single one. */
import { codecByName } from '@millrace/protocol/internal';
import { eventText } from '../applications/application.js';
import { KIB, sizeName } from '../profile.js';
import type { MicroTask } from './timing.js';

const INPUTS = 16;

export function compressionTasks(): MicroTask[] {
  const bytes = 16 * KIB;
  const plain = Array.from({ length: INPUTS }, () => Buffer.from(eventText(bytes)));
  return ['snappy', 'lz4', 'zstd', 'gzip'].flatMap((name) => {
    const codec = codecByName(name)!;
    const packed = plain.map((one) => codec.compress(one));
    let turn = 0;
    return [
      { name: `${name}: compress ${sizeName(bytes)}`, bytes, run: () => codec.compress(plain[turn++ % INPUTS]!).length },
      { name: `${name}: decompress ${sizeName(bytes)}`, bytes, run: () => codec.decompress(packed[turn++ % INPUTS]!, bytes).length },
    ];
  });
}
