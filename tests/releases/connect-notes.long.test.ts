/** A worker of 0.6 starts on the notes of today's, does not take them for offsets, and leaves them for the next upgrade. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { startWorker } from '@millrace/connect';
import { expect, onTestFinished, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { damagingConfigs, damagingConnectors } from '../connect/damaging-connectors.js';
import { request } from '../connect/requests.js';
import { workerProperties } from '../connect/worker-properties.js';
import { comparedReleases, connectOf, missingCommit } from './earlier-release.js';

const missing = missingCommit(comparedReleases.find(({ version }) => version === '0.6')!);
const call = async (worker, method, path, body?) => JSON.parse((await request(worker, method, `/connectors/${path}`, body)) || '{}');

test.skipIf(missing !== null).each(['standalone', 'distributed', 'exactly-once'])(
  titled('notes survive a rollback: %s', missing),
  async (mode) => {
    const { connect: earlier } = await connectOf('0.6');
    const directory = mkdtempSync(join(tmpdir(), 'millrace-notes-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    await using broker = await startBroker({ properties: { 'group.initial.rebalance.delay.ms': '0' } });
    const distributed = { ...workerProperties(broker.bootstrapServers), 'scheduled.rebalance.max.delay.ms': '0' };
    const common = Object.entries(distributed).filter(([name]) => !/storage|group|rebalance/.test(name));
    const properties = {
      standalone: { ...Object.fromEntries(common), 'offset.storage.file.filename': join(directory, 'offsets') },
      distributed,
      'exactly-once': { ...distributed, 'exactly.once.source.support': 'enabled' },
    }[mode];
    const names = Object.keys(damagingConfigs);
    const optionsWith = (more = {}) => ({
      properties,
      connectors: damagingConnectors,
      start: names.map((name) => ({ name, ...damagingConfigs[name], ...more })),
    });

    await using first = await startWorker(optionsWith({ damage: 'stale' }));
    const offsets = {};
    for (const name of names) {
      await expect.poll(async () => (await call(first, 'GET', `${name}/offsets`)).offsets).toHaveLength(1);
      offsets[name] = await call(first, 'GET', `${name}/offsets`);
    }
    await first.stop();

    await using second = await earlier.startWorker(optionsWith());
    for (const name of names) {
      const running = { state: 'RUNNING', worker_id: new URL(second.url).host };
      await expect.poll(() => call(second, 'GET', `${name}/status`)).toMatchObject({ tasks: [running] });
      expect(await call(second, 'GET', `${name}/offsets`)).toEqual(offsets[name]);
      await call(second, 'PUT', `${name}/stop`);
      await expect.poll(async () => (await call(second, 'DELETE', `${name}/offsets`)).message).toContain('have been reset');
    }
    await second.stop();

    await using third = await startWorker(optionsWith());
    for (const name of names) expect(await call(third, 'GET', `${name}/notes`)).toMatchObject({ notes: [{ reason: 'stale' }] });
    if (mode === 'standalone') return;
    await using other = await startWorker(optionsWith());
    await call(other, 'DELETE', 'source/notes');
    await expect.poll(() => call(third, 'GET', 'source/notes')).toEqual({ notes: [] });
    expect((await call(other, 'GET', 'sink/notes')).notes).toHaveLength(1);
  },
);
