/** A journal grows and goes round its ring. Wherever it is then cut or has zeros, its reader has all blocks in use or reports damage. */
import { memoryFiles } from '@millrace/platform/memory';
import { seededRandom } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { JournalFile } from '../src/journal/journal-file.js';
import { BLOCK_HEADER_BYTES, readBlocks, SECTOR_BYTES, sectorsFor } from '../src/journal/journal-format.js';
import { environmentOver } from './world.js';

const JOURNAL = '/sync-journal';

function read(bytes) {
  const steps = readBlocks(bytes);
  for (;;) {
    const { done, value } = steps.next();
    if (done) return { sequences: value.blocks.map(({ sequence }) => sequence), damage: value.damage };
  }
}

test.each(seeds({ short: 8, full: 500 }))('no damage hides a block in use: seed %i', async (seed) => {
  const random = seededRandom(seed);
  const environment = environmentOver(memoryFiles());
  const file = new JournalFile(environment, { hasRoomFor: () => random.below(8) > 0 }, JOURNAL, 600 * SECTOR_BYTES);
  const hidden = [];
  let sectors = 0;
  // The ends that the file has had. Blocks and damage often meet them, because a block that grows the file is the hardest case.
  const ends = [0];
  let head = 0;
  for (let step = 0; step < 30; step++) {
    const count = random.below(3) === 0 && head < sectors ? sectors - head : 1 + random.below(40);
    const length = step === 0 ? BLOCK_HEADER_BYTES : count * (SECTOR_BYTES - 12);
    if (!(await file.commit(Buffer.alloc(count * SECTOR_BYTES), length))) {
      file.release(file.prefix());
      continue;
    }
    const bytes = Buffer.from(environment.files.readAll(JOURNAL));
    if (bytes.length > sectors * SECTOR_BYTES) ends.push((sectors = bytes.length / SECTOR_BYTES));
    head = (head + sectorsFor(length)) % sectors;
    const intact = read(bytes);
    expect(intact.damage).toBeNull();
    for (const sector of [...ends.flatMap((end) => [end - 1, end, end + 1]), head - 1, random.below(sectors)]) {
      if (sector < 0 || sector >= sectors) continue;
      const at = sector * SECTOR_BYTES;
      const damaged = { cut: bytes.subarray(0, at), zeros: Buffer.from(bytes).fill(0, at, at + SECTOR_BYTES) };
      for (const [kind, content] of Object.entries(damaged)) {
        const { sequences, damage } = read(content);
        if (damage === null && !intact.sequences.every((one) => sequences.includes(one))) hidden.push({ step, kind, sector });
      }
    }
    if (random.below(4) === 0) file.release(file.prefix());
  }
  expect(hidden).toEqual([]);
  expect(ends.length).toBeGreaterThan(1);
});
