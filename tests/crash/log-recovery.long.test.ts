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

/** `calls` has the numbers of the file calls that change something in a start without a crash. */
async function start(image: Image, crash?: { call: number; powerLost: boolean }) {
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
      for await (const item of log.damage.read(segment))
        batches.push(
          'buffer' in item ? Buffer.from(item.buffer.subarray(item.at, item.at + 21)).toString('hex') : `damage at ${item.firstOffset}`,
        );
    return { endOffset: log.logEndOffset, batches };
  };
  const result = await simulation.complete(run()).catch((error) => {
    if (error.name !== 'StorageError') throw error;
    return error.message;
  });
  return { result, calls };
}

test.each(seeds({ ci: 5, short: 15, full: 1000 }))('recovery survives a crash at each of its changes, seed %i', async (seed) => {
  for (const { image } of [await operatedDirectory(seed), ...(await damagedDirectories(seed, 1))]) {
    const { result, calls } = await start(image);
    // A start first removes the marker of the clean shutdown, so the next one may know less.
    const unclean = await start(new Map([...image].filter(([path]) => path !== `${ROOT}/.kafka_cleanshutdown`)));
    expect(calls.length).toBeGreaterThan(0);
    for (const call of new Set(calls)) {
      for (const powerLost of [false, true]) {
        const after = await start(image, { call, powerLost });
        expect([result, unclean.result], `call ${call}, power lost: ${powerLost}`).toContainEqual(after.result);
      }
    }
  }
});
