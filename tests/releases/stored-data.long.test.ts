import { expect, onTestFinished, test } from 'vitest';
import { archiveNames } from './archive.js';
import { clusterContents } from './contents.js';
import { startStreams } from './installation.js';
import { DAY_MS, openArchive, packages } from './opened-archive.js';
import { checkConnect, checkRegistry, expectToOpenWhole } from './stored-data.js';

test.each(archiveNames(/-(node-killed|cluster|processes)/))('%s opens whole, and takes new records', (archive) =>
  expectToOpenWhole(archive),
);

test.each(archiveNames(/^(?!0\.1-).*-node-stopped/))('%s has all that does not expire after five years', async (archive) => {
  const { stored, directory, nodes, servers } = await openArchive(archive, 5 * 365 * DAY_MS);
  // The changelog of windows is the only topic with a retention time.
  const lasting = ({ topics: { 'sums-counts-changelog': _windows, ...topics }, ...rest }) => ({ topics, ...rest });
  expect(lasting(await clusterContents(packages, servers, true))).toEqual(lasting(stored.cluster));
  await Promise.all([checkRegistry(stored, servers), checkConnect(stored, servers)]);
  const restoredFrom: number[] = [];
  const { app, contents } = await startStreams(packages, servers, directory, restoredFrom);
  onTestFinished(() => app.close());
  await expect.poll(() => contents().sums).toEqual(stored.streams.sums);
  expect(restoredFrom).toContain(0);
  expect(nodes.flatMap(({ errors }) => errors)).toEqual([]);
});
