/** A share worker that gets no partitions says so, in virtual time. */
import { startBroker } from '@millrace/broker';
import { expect, test } from 'vitest';
import { properties } from './recipes/deployment.js';
import { inScene, type Scene, twenty } from './run-scene.js';

const FACTOR = 'share.coordinator.state.topic.replication.factor';
const reports = ({ log }: Scene): string[] => log.filter((line) => /WARN share group 'g' assigns no partitions/.test(line));

test('reports a group whose state cannot be stored, until the setting that the broker names is lowered', () =>
  inScene(
    {},
    async (scene) => {
      const { platform, logger } = scene.simulation.node('broker');
      const done: unknown[] = [];
      const worker = await scene.worker();
      void worker.run({ eachMessage: ({ message }) => void done.push(message.valueText) });
      await scene.wait(29_000);
      expect([reports(scene), (await worker.health()).problems]).toEqual([[], []]);
      await scene.wait(5_000);
      expect(reports(scene)).toEqual([expect.stringContaining('__share_group_state: see their logs')]);
      expect((await worker.health()).problemCodes).toEqual(['NOT_IN_GROUP']);
      expect(logger.lines.join('\n')).toContain(`start more brokers, or lower ${FACTOR}`);

      await scene.broker.stop();
      await startBroker({ platform, properties: { ...properties, [FACTOR]: 1 } });
      await scene.until(() => done.length === twenty.length);
      expect((await worker.health()).problems).toEqual([]);
    },
    { [FACTOR]: 3 },
  ));

test('does not report workers that outnumber the partitions, or that wait for their topic', () =>
  inScene({}, async (scene) => {
    const workers = [await scene.worker(), await scene.worker(), await scene.worker({}, 'missing')];
    for (const worker of workers) void worker.run({ eachMessage() {} });
    await scene.wait(35_000);
    expect(reports(scene)).toEqual([]);
  }));
