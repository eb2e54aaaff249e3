/** Recovery has the same result as in the last release, down to the bytes of each file. */
import { memoryFiles } from '@millrace/platform/memory';
import { crc32c } from '@millrace/protocol';
import { LogManager } from '@millrace/storage';
import { expect, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { damagedDirectories } from '../compatibility/operated-directories.js';
import { imageOf, loadedConfig, tieredConfig, withLog, writeImage } from '../compatibility/served-directories.js';
import { seeds } from '../settings/seeds.js';
import { bundled, missingRelease } from './earlier-release.js';

const missing = missingRelease();
// Each release needs its own files, because it recognizes their errors by class.
const EXPORTS = "export { LogManager } from '@millrace/storage'; export { memoryFiles } from '@millrace/platform/memory';";

async function stateOf(log, lines) {
  const { logStartOffset, logEndOffset, highWatermark, lastStableOffset, recoveryPoint, flushedOffset } = log;
  const complaints = lines.filter((line) => /WARN|ERROR/.test(line));
  return {
    offsets: { logStartOffset, logEndOffset, highWatermark, lastStableOffset, recoveryPoint, flushedOffset },
    damage: log.damage.ranges,
    epochs: [...log.leaderEpochs.entries],
    producers: log.activeProducers().sort((left, right) => left.producerId - right.producerId),
    aborted: log.collectAborted(log.localLogStartOffset, logEndOffset),
    complaints: complaints.map((line) => /(?:WARN|ERROR)[^=]*/.exec(line)[0]).sort(),
  };
}

/** The order of the producers in a snapshot is free. All else must be equal, also the order of their batches. */
function contentOf(path, bytes) {
  const isValidSnapshot = path.endsWith('.snapshot') && bytes.length % 46 === 10 && bytes.readUInt32BE(2) === crc32c(bytes, 6);
  if (!isValidSnapshot) return bytes.toString('base64');
  const entries = Array.from({ length: (bytes.length - 10) / 46 }, (_, index) => bytes.subarray(10 + 46 * index, 56 + 46 * index));
  entries.sort((left, right) => left.compare(right, 0, 8, 0, 8));
  return Buffer.concat([bytes.subarray(0, 2), bytes.subarray(6, 10), ...entries]).toString('base64');
}

async function resultOf(release, image, config) {
  const files = writeImage(release.memoryFiles(), image);
  const state = await withLog(files, stateOf, { Manager: release.LogManager, config }).catch((error) => {
    if (error.name !== 'StorageError') throw error;
    return error.message;
  });
  const contents = Array.from(imageOf(files), ([path, bytes]) => [path, contentOf(path, Buffer.from(bytes))]);
  return { state, files: Object.fromEntries(contents) };
}

test.skipIf(missing !== null).each(seeds({ short: 30, full: 1000 }))(
  titled('recovers ten directories like the last release, seed %i', missing),
  async (seed) => {
    const earlier = await bundled('storage', 'earlier', EXPORTS);
    const config = seed % 5 === 0 ? tieredConfig : loadedConfig;
    for (const { image, faults } of await damagedDirectories(seed, 10))
      expect(await resultOf({ LogManager, memoryFiles }, image, config), faults.join()).toEqual(await resultOf(earlier, image, config));
  },
);
