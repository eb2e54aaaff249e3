/** The members of a share group, and the partitions whose state the share coordinator must begin. */
import { expect, test } from 'vitest';
import type { ShareGroupHeartbeatResult } from '../src/index.js';
import { Driver, topicsOf } from './driver.js';
import { GROUP, TOPIC_ID } from './requests.js';

const BY_SETTINGS = -1;

function driverWithTopic(partitionCount: number): Driver {
  const driver = new Driver();
  driver.topics = topicsOf({ id: TOPIC_ID, name: 'orders', partitionCount });
  return driver;
}

function beat(driver: Driver, memberEpoch: number): ShareGroupHeartbeatResult {
  const subscribedTopicNames = memberEpoch === 0 ? ['orders'] : null;
  const request = { groupId: GROUP, memberId: 'a', memberEpoch, rackId: null, subscribedTopicNames, unknownTags: undefined };
  return driver.response(driver.request((coordinator, context) => coordinator.shareGroupHeartbeat(request, context)));
}

/** The share coordinator has begun these partitions. */
function begun(driver: Driver, { initialize }: ShareGroupHeartbeatResult): void {
  const initialized = initialize.map(({ topicId, partition }) => ({ topicId, partition, isSuccessful: true }));
  driver.request((coordinator, context) => coordinator.shareStateInitialized(GROUP, initialized, context));
}

const startOffsets = ({ initialize }: ShareGroupHeartbeatResult): number[] => initialize.map(({ startOffset }) => startOffset);

test('begins partitions that are added later at their first record', () => {
  const driver = driverWithTopic(2);
  const joined = beat(driver, 0);
  expect(startOffsets(joined)).toEqual([BY_SETTINGS, BY_SETTINGS]);
  begun(driver, joined);
  driver.topics = topicsOf({ id: TOPIC_ID, name: 'orders', partitionCount: 3 });
  expect(beat(driver, joined.response.memberEpoch!).initialize).toMatchObject([{ partition: 2, startOffset: 0 }]);
});

test('begins a topic that is created while a member waits for it at its first record', () => {
  const driver = new Driver();
  driver.topics = topicsOf();
  const { response } = beat(driver, 0);
  driver.topics = topicsOf({ id: TOPIC_ID, name: 'orders', partitionCount: 2 });
  expect(startOffsets(beat(driver, response.memberEpoch!))).toEqual([0, 0]);
});

test('begins a topic where the settings say, also if the first attempt got no answer', () => {
  const driver = driverWithTopic(2);
  const { response } = beat(driver, 0);
  driver.failOver();
  expect(startOffsets(beat(driver, response.memberEpoch!))).toEqual([BY_SETTINGS, BY_SETTINGS]);
});

test('writes nothing for heartbeats after a topic was deleted, also if the coordinator was not told', () => {
  const driver = driverWithTopic(1);
  const joined = beat(driver, 0);
  begun(driver, joined);
  let epoch = beat(driver, joined.response.memberEpoch!).response.memberEpoch!;
  driver.topics = topicsOf();
  for (let round = 0; round < 3; round++) {
    driver.pass(5_000);
    epoch = beat(driver, epoch).response.memberEpoch!;
  }
  expect(driver.written).toEqual([]);
});
