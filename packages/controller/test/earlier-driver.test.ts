import { expect, test } from 'vitest';
import { bootstrapRecords, Controller } from '../src/index.js';
import { optionsWith } from './cluster.js';

test('a controller runs with the options and methods of the first release', () => {
  const { nodeId, clusterId, defaultReplicationFactor, defaultNumPartitions, sessionTimeoutMs, configs, kraftVersion, features } =
    optionsWith();
  const controller = new Controller({
    nodeId,
    clusterId,
    defaultReplicationFactor,
    defaultNumPartitions,
    sessionTimeoutMs,
    configs,
    kraftVersion,
    features,
  });
  const before = controller.image;
  const { records, events } = controller.activate(bootstrapRecords({ features: new Map() }));
  controller.replay(records, 0, 1);
  for (const event of events) controller.advance(event, 0);
  expect(controller.nextDeadline()).toBe(Infinity);
  expect(controller.fenceStaleBroker({ now: 0 })).toMatchObject({ records: [], response: null });
  expect(controller.image).not.toBe(before);
  controller.takeBack();
  expect(controller.image).toBe(before);
});
