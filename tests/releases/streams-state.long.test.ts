/** The current release continues on the state of an earlier one, and must give the results that the earlier one gave. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { nodePlatform } from '@millrace/platform';
import { Producer } from '@millrace/producer';
import { archiveNames } from './archive.js';
import { DAY_MS, openArchive, packages } from './opened-archive.js';
import { startStores, STORE_EVENTS, storeEvent } from './processor-stores.js';
import { events, EVENTS_IN_HALF, startOperators } from './stateful-operators.js';

describe.each(archiveNames(/-streams-/))('%s', (archive) => {
  test('continues from the stores on disk', async () => {
    expect(await continueOn(archive, {})).toEqual([]);
  });

  test('rebuilds stores that are too old from their changelogs', async () => {
    // Only the application's clock is ahead, so that the broker keeps the changelogs of windows.
    const platform = nodePlatform({ log: { write: () => {} } });
    const clock = { ...platform.clock, now: () => Date.now() + 40 * DAY_MS };
    const rebuilt = await continueOn(archive, { platform: { ...platform, clock } });
    expect(rebuilt).toEqual(expect.arrayContaining(['totals', 'hopping', 'sliding', 'sessions', 'prices', 'foreign']));
  });
});

test.each(archiveNames(/-stores-/))('%s has the stores of a processor, with and without changelogs', async (archive) => {
  const { stored, servers, directory } = await openArchive(archive);
  const { app, contents, restoredFrom } = await startStores(packages, servers, directory);
  onTestFinished(() => app.close());
  await expect.poll(contents).toEqual(stored.contents);
  expect(restoredFrom).not.toContain(0);
  await using writer = new Producer({ bootstrapServers: servers, logLevel: 'silent' });
  await writer.send({ topic: 'events', ...storeEvent(STORE_EVENTS, stored.endMs) });
  await expect.poll(contents).toEqual(stored.atEnd);
});

/** Returns the stores that were read from the start of their changelogs. */
async function continueOn(archive: string, options: object): Promise<string[]> {
  const { stored, servers, directory } = await openArchive(archive);
  const { app, stores, results, rebuilt } = await startOperators(packages, servers, directory, options);
  onTestFinished(() => app.close());
  await expect.poll(stores).toEqual(stored.halfway);
  await using writer = new Producer({ bootstrapServers: servers, logLevel: 'silent' });
  await writer.sendBatch('events', events(1, stored.startMs));
  const { outer, ...ordered } = stored.atEnd.results;
  await expect.poll(() => ({ ...results(), outer: undefined })).toEqual(ordered);
  await expect.poll(stores).toEqual(stored.atEnd.stores);

  // An outer join looks for unmatched records only once a second, at an event. So their order varies, and further events flush them.
  const ofFirstHalf = (joined) =>
    joined
      .filter(([, pair]) => pair.some((number) => number !== null && number < EVENTS_IN_HALF))
      .map((result) => JSON.stringify(result))
      .toSorted();
  const flushed = () => writer.sendBatch('events', events(1, stored.startMs).slice(-1)).then(() => ofFirstHalf(results().outer));
  expect(ofFirstHalf(outer).join()).toContain('null');
  await expect.poll(flushed, { interval: 500 }).toEqual(ofFirstHalf(outer));
  return [...rebuilt];
}
