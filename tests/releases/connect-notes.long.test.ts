/** Connect's notes about missing data survive an upgrade and a rollback. */
import { startBroker } from '@millrace/broker';
import { expect, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { request } from '../connect/requests.js';
import { testDirectory } from '../connect/worker-process.js';
import { archiveNames } from './archive.js';
import { connectOf, missingRelease } from './earlier-release.js';
import { notesAndOffsets, notingConnectors, startNotingWorker, workerModes } from './noting-worker.js';
import { openArchive, packages } from './opened-archive.js';

const call = async (worker, method, path, body?) => JSON.parse((await request(worker, method, `/connectors/${path}`, body)) || '{}');

test.each(archiveNames(/-notes-/))('%s has the same notes, which can be dismissed', async (archive) => {
  const { stored, servers, directory } = await openArchive(archive);
  expect(stored.connectors.map(({ notes }) => notes.map(({ reason }) => reason))).toEqual([['größer als erlaubt'], ['größer als erlaubt']]);
  await using worker = await startNotingWorker(packages, stored.mode, { servers, directory });
  await expect.poll(() => notesAndOffsets(worker.url)).toEqual(stored.connectors);
  await call(worker, 'DELETE', 'source/notes');
  expect(await notesAndOffsets(worker.url)).toEqual([{ ...stored.connectors[0], notes: [] }, stored.connectors[1]]);
});

const missing = missingRelease();

test.skipIf(missing !== null).each(workerModes)(titled('notes survive a rollback: %s', missing), async (mode) => {
  const earlier = await connectOf('earlier');
  await using broker = await startBroker({ properties: { 'group.initial.rebalance.delay.ms': '0' } });
  const place = { servers: broker.bootstrapServers, directory: testDirectory() };

  await using first = await startNotingWorker(packages, mode, place, 'stale');
  const [offsets, notes] = [{}, {}];
  for (const name of notingConnectors) {
    await expect.poll(async () => (await call(first, 'GET', `${name}/offsets`)).offsets).toHaveLength(1);
    offsets[name] = await call(first, 'GET', `${name}/offsets`);
    await expect.poll(async () => (await call(first, 'GET', `${name}/notes`)).notes).toHaveLength(1);
    notes[name] = await call(first, 'GET', `${name}/notes`);
  }
  await first.stop();

  await using second = await startNotingWorker(earlier, mode, place);
  for (const name of notingConnectors) {
    const running = { state: 'RUNNING', worker_id: new URL(second.url).host };
    await expect.poll(() => call(second, 'GET', `${name}/status`)).toMatchObject({ tasks: [running] });
    expect(await call(second, 'GET', `${name}/offsets`)).toEqual(offsets[name]);
    expect(await call(second, 'GET', `${name}/notes`)).toEqual(notes[name]);
    await call(second, 'PUT', `${name}/stop`);
    await expect.poll(async () => (await call(second, 'DELETE', `${name}/offsets`)).message).toContain('have been reset');
  }
  await second.stop();

  await using third = await startNotingWorker(packages, mode, place);
  for (const name of notingConnectors) expect(await call(third, 'GET', `${name}/notes`)).toMatchObject({ notes: [{ reason: 'stale' }] });
  if (mode === 'standalone') return;
  await using other = await startNotingWorker(packages, mode, place);
  await call(other, 'DELETE', 'source/notes');
  await expect.poll(() => call(third, 'GET', 'source/notes')).toEqual({ notes: [] });
  expect((await call(other, 'GET', 'sink/notes')).notes).toHaveLength(1);
});
