/** MirrorMaker with 100 topics and groups, in a simulation where both clusters are far away. */
import { Admin } from '@millrace/admin';
import { startNode } from '@millrace/broker';
import { embeddedDefaults, formatIfNew } from '@millrace/broker/internal';
import { loadBrokerConfig } from '@millrace/config';
import { testSource } from '@millrace/connect/testing';
import { Simulation } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import { warmUp } from '@millrace/tests/simulation/warm-up.js';
import { expect, test } from 'vitest';
import { mirrorCheckpoint, mirrorSource } from '../src/index.js';

/** Everything else is so much faster that the simulated time gives the round trips. */
const ROUND_TRIP_MS = 400;
const numbers = Array.from({ length: 100 }, (_, index) => index);

test('copies 100 topics and syncs 100 groups without a round trip for each', async () => {
  await warmUp();
  const simulation = new Simulation(1);
  const { platform } = simulation.node('mirror');
  const near = simulation.node('near').platform;
  const config = {
    'source.cluster.alias': 'primary',
    'source.cluster.bootstrap.servers': 'primary:9092',
    'target.cluster.bootstrap.servers': 'backup:9092',
    'key.converter': 'ByteArrayConverter',
    'value.converter': 'ByteArrayConverter',
  };
  const source = await testSource(mirrorSource, config, { platform });
  const checkpoints = await testSource(mirrorCheckpoint, { ...config, 'sync.group.offsets.enabled': true }, { platform });
  const tripsOf = async (work: () => Promise<unknown>): Promise<number> => {
    const startMs = simulation.timeMs;
    await work();
    return Math.round((simulation.timeMs - startMs) / ROUND_TRIP_MS);
  };
  const story = async () => {
    for (const host of ['primary', 'backup']) {
      const node = simulation.node(host).platform;
      const { config: settings } = loadBrokerConfig({ properties: embeddedDefaults({ directory: '/data', host, port: 9092 }) });
      formatIfNew(node, settings);
      await startNode(node, settings, { preloadHandlers: true });
      simulation.network.setDistance('mirror', host, ROUND_TRIP_MS / 2);
    }
    await using producer = new Producer({ bootstrapServers: 'primary:9092', platform: near });
    await using primary = new Admin({ bootstrapServers: 'primary:9092', platform: near });
    await using backup = new Admin({ bootstrapServers: 'backup:9092', platform: near });
    for (const number of numbers) {
      await producer.send({ topic: `t${number}`, value: 'v' });
      await primary.alterConsumerGroupOffsets(`g${number}`, [{ topic: `t${number}`, partition: 0, offset: 1 }]);
    }
    const copying = await tripsOf(() => source.take(100));
    await source.stop();
    await checkpoints.take(100);
    // The task commits when it is asked for its next record.
    const next = checkpoints.take(1).catch(() => {});
    const syncing = await tripsOf(async () => {
      while ((await backup.listConsumerGroups()).length < 100) await new Promise<void>((resolve) => simulation.after(100, resolve));
    });
    await checkpoints.stop();
    await next;
    return { copying, syncing };
  };
  const trips = await simulation.complete(story(), { maxTimeMs: 600_000 });
  expect(trips.copying).toBeLessThanOrEqual(50);
  expect(trips.syncing).toBeLessThanOrEqual(35);
});
