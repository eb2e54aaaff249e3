/** The directories whose right result is known without Apache Kafka. */
import { FileError } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { seededRandom } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { copiesOf } from './operated-directories.js';
import { servedBy, withLog, writeImage } from './served-directories.js';

test.each(seeds({ short: 10, full: 2000, failedOnce: [12, 13, 18, 86, 137, 208, 480] }))(
  'a copy in several passes serves what its source does, seed %i',
  async (seed) => {
    const images = (await copiesOf(seed)).map(({ image }) => image);
    const source = await withLog(writeImage(memoryFiles(), images.at(-1)), servedBy);
    const files = memoryFiles();
    for (const image of images) writeImage(files, image);
    for (const start of ['first start', 'second start']) {
      await withLog(files, async (log) => {
        await log.damage.verify();
        expect(log.damage.ranges, start).toEqual([]);
        // Segments that retention had deleted are back, as in Apache Kafka.
        const served = await servedBy(log);
        const records = served.records.filter(({ offset }) => offset >= source.startOffset);
        const batches = served.batches.filter((offset) => offset >= source.startOffset);
        const stableOffset = Math.max(served.stableOffset, source.startOffset);
        expect({ ...served, stableOffset, records, batches, startOffset: source.startOffset }, start).toEqual(source);
      });
    }
  },
);

test.each(seeds({ short: 5, full: 500 }))('another owner and other file times change nothing, seed %i', async (seed) => {
  const { image } = (await copiesOf(seed)).at(-1);
  const source = await withLog(writeImage(memoryFiles(), image), servedBy);
  const files = writeImage(memoryFiles(), image);
  const random = seededRandom(seed);
  for (const path of image.keys()) files.setModified(path, random.below(5) * 1e12);
  files.setModified = (path) => {
    throw new FileError('EPERM', 'setModified', path);
  };
  const lines = await withLog(files, async (log, logged) => {
    log.summary.renew();
    expect(await servedBy(log)).toEqual(source);
    return logged;
  });
  expect(lines.filter((line) => line.includes('ERROR'))).toEqual([]);
});
