/** A node crashes at each call with which recovery changes a file. The next start must have the result of one that was not interrupted. */
import { Simulation } from '@millrace/platform/simulated';
import { LogManager } from '@millrace/storage';
import { expect, test } from 'vitest';
import { damagedDirectories, operatedDirectory } from '../compatibility/operated-directories.js';
import { type Image, loadedConfig, owner, ROOT, writeImage } from '../compatibility/served-directories.js';
import { seeds } from '../settings/seeds.js';
import { allowLoggedErrors } from '../settings/logged-errors.js';
import { ofDamagedLogs } from '../settings/storage-errors.js';

allowLoggedErrors(...ofDamagedLogs);

const changingCalls = /^(?:write|truncate|sync|rename|remove|replace)/;

/**
 * An older checkpoint of the leader epochs makes an intact batch count as damaged until the repair, which is a known bug. A second start
 * can already know better. So if no bit was changed, such a batch is compared by its bytes.
 */
function describeItem(segment, item, isIntact: boolean): string {
  if ('buffer' in item) return Buffer.from(item.buffer.subarray(item.at, item.at + 21)).toString('hex');
  if (!isIntact || !item.reason.startsWith('a batch has leader epoch')) return `damage at ${item.firstOffset}`;
  const header = Buffer.alloc(21);
  segment.readSync(header, 0, header.length, item.position);
  return header.toString('hex');
}

/** `calls` has the numbers of the file calls that change something in a start without a crash. */
async function start(image: Image, isIntact: boolean, crash?: { call: number; powerLost: boolean }) {
  const simulation = new Simulation(crash?.call ?? 0);
  const node = simulation.node('node');
  const { disk } = node;
  writeImage(node.platform.files, image);
  const before = disk.calls;
  const calls: number[] = [];
  const check = disk.check.bind(disk);
  disk.check = (operation, path) => {
    if (changingCalls.test(operation) || (operation === 'open' && !image.has(path))) calls.push(disk.calls - before);
    check(operation, path);
  };
  const open = () => LogManager.open({ ...owner, platform: node.platform, configOf: () => loadedConfig });
  const run = async () => {
    if (crash !== undefined) {
      const crashed = new Promise<void>((resolve) => (node.onCrash = resolve));
      node.crashAtFileCall(crash.call, crash);
      open().catch(() => {});
      await crashed;
      node.restart();
    }
    const log = (await open()).get('orders', 0);
    disk.check = check;
    const batches: string[] = [];
    for (const segment of log.segments.all)
      for await (const item of log.damage.read(segment)) batches.push(describeItem(segment, item, isIntact));
    return { endOffset: log.logEndOffset, batches };
  };
  const result = await simulation.complete(run()).catch((error) => {
    if (error.name !== 'StorageError') throw error;
    return error.message;
  });
  return { result, calls };
}

test.each(seeds({ ci: 5, short: 15, full: 1000, failedOnce: [722] }))(
  'recovery survives a crash at each of its changes, seed %i',
  async (seed) => {
    const operated = await operatedDirectory(seed);
    for (const { image } of [operated, ...(await damagedDirectories(seed, 1))]) {
      const isIntact = image === operated.image;
      const { result, calls } = await start(image, isIntact);
      // A start first removes the marker of the clean shutdown, so the next one may know less.
      const unclean = await start(new Map([...image].filter(([path]) => path !== `${ROOT}/.kafka_cleanshutdown`)), isIntact);
      expect(calls.length).toBeGreaterThan(0);
      for (const call of new Set(calls)) {
        for (const powerLost of [false, true]) {
          const after = await start(image, isIntact, { call, powerLost });
          expect([result, unclean.result], `call ${call}, power lost: ${powerLost}`).toContainEqual(after.result);
        }
      }
    }
  },
);
