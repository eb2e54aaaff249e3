/** `group.consumer.migration.policy`: which changes between the protocols a group with members may make. */
import type { HeartbeatResponse } from '@millrace/protocol/messages/heartbeat';
import type { JoinGroupResponse } from '@millrace/protocol/messages/join-group';
import type { OffsetCommitResponse } from '@millrace/protocol/messages/offset-commit';
import { expect, test } from 'vitest';
import type { MigrationPolicy } from '../../src/index.js';
import { Driver } from '../driver.js';
import { joinWithId, rejoin } from '../group.js';
import { beat as classicBeat, commit, join } from '../requests.js';
import { beat, describeGroup, twoTopics, written } from './requests.js';

const GROUP_ID_NOT_FOUND = 69;
const INCONSISTENT_GROUP_PROTOCOL = 23;

function driverWith(migrationPolicy: MigrationPolicy): Driver {
  const driver = new Driver({ migrationPolicy });
  driver.topics = twoTopics();
  return driver;
}

test.each([
  ['bidirectional', 0],
  ['upgrade', 0],
  ['downgrade', GROUP_ID_NOT_FOUND],
  ['disabled', GROUP_ID_NOT_FOUND],
] as const)('%s: a member with the new protocol joins a classic group with error %i', (policy, errorCode) => {
  const driver = driverWith(policy);
  const { memberId } = joinWithId(driver);
  driver.pass(driver.config.initialRebalanceDelayMs * 2);
  expect(beat(driver, 'new').errorCode).toBe(errorCode);
  if (errorCode === 0)
    expect(
      describeGroup(driver)
        .members.map((member) => member.memberId)
        .toSorted(),
    ).toEqual([memberId, 'new'].toSorted());
});

test.each([
  ['bidirectional', true],
  ['upgrade', false],
  ['downgrade', true],
] as const)('%s: a group becomes classic when the last member with the new protocol leaves: %s', (policy, isClassic) => {
  const driver = driverWith(policy);
  beat(driver, 'new');
  expect(driver.response<JoinGroupResponse>(joinWithId(driver).token).errorCode).toBe(0);
  beat(driver, 'new', -1);
  expect(written(driver).includes('group-metadata')).toBe(isClassic);
  expect(describeGroup(driver).errorCode).toBe(isClassic ? GROUP_ID_NOT_FOUND : 0);
});

test('disabled: a classic member cannot join a consumer group', () => {
  const driver = driverWith('disabled');
  beat(driver, 'new');
  const token = driver.request((coordinator, context) => coordinator.joinGroup(join(), context));
  expect(driver.response<JoinGroupResponse>(token).errorCode).toBe(INCONSISTENT_GROUP_PROTOCOL);
});

test('a classic member that is behind when the group becomes classic keeps its partitions until it joins again', () => {
  const ILLEGAL_GENERATION = 22;
  const REBALANCE_IN_PROGRESS = 27;
  const driver = driverWith('bidirectional');
  beat(driver, 'new');
  const early = joinWithId(driver);
  const { generationId = -1 } = driver.response<JoinGroupResponse>(early.token);
  const late = joinWithId(driver);
  expect(describeGroup(driver).groupEpoch).toBeGreaterThan(generationId);
  beat(driver, 'new', -1);

  const heartbeat = (memberId: string, generation: number): number =>
    driver.response<HeartbeatResponse>(
      driver.request((coordinator, context) => coordinator.heartbeat(classicBeat({ memberId, generationId: generation }), context)),
    ).errorCode;
  const commitError = (): number => {
    const request = commit({ orders: { 0: 7 } }, { memberId: early.memberId, generationIdOrMemberEpoch: generationId });
    const token = driver.request((coordinator, context) => coordinator.offsetCommit(request, context));
    return driver.response<OffsetCommitResponse>(token).topics[0]!.partitions[0]!.errorCode;
  };
  expect([heartbeat(early.memberId, generationId), commitError()]).toEqual([REBALANCE_IN_PROGRESS, 0]);
  expect(heartbeat(early.memberId, generationId - 1)).toBe(ILLEGAL_GENERATION);

  rejoin(driver, early.memberId);
  const rejoined = driver.response<JoinGroupResponse>(rejoin(driver, late.memberId));
  expect(rejoined.generationId).toBeGreaterThan(generationId + 1);
  expect([heartbeat(early.memberId, generationId), commitError()]).toEqual([ILLEGAL_GENERATION, ILLEGAL_GENERATION]);
});

test.each([
  ['was removed', true],
  ['has not used its ID for a session', false],
])('a classic member that %s must get a new ID, which tells it that its partitions are lost', (_, hasJoined) => {
  const UNKNOWN_MEMBER_ID = 25;
  const driver = driverWith('bidirectional');
  beat(driver, 'new');
  const fields = { sessionTimeoutMs: 6_000 };
  const { memberId } = driver.response(driver.request((coordinator, context) => coordinator.joinGroup(join(fields), context)));
  if (hasJoined) expect(driver.response(rejoin(driver, memberId, fields)).errorCode).toBe(0);
  driver.pass(7_000);
  expect(driver.response(rejoin(driver, memberId, fields)).errorCode).toBe(UNKNOWN_MEMBER_ID);
  expect(driver.response(joinWithId(driver, fields).token).errorCode).toBe(0);
  expect(describeGroup(driver).members).toHaveLength(2);
});
