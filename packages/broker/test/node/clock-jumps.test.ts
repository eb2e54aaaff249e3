/** The wall clock jumps by an hour, forward and back. Durations must not be affected. */
import { describe, expect, test } from 'vitest';
import { ErrorCode } from '@millrace/protocol';
import {
  createTopics,
  describeGroups,
  findCoordinator,
  heartbeat,
  joinGroup,
  listOffsets,
  offsetCommit,
  offsetFetch,
  syncGroup,
} from '../apis.js';
import { batch, withBroker, valuesIn, type Story } from '../story.js';

const HOUR_MS = 3_600_000;
/** For tests that wait for hours. Nearly all their CPU time would go into heartbeats and empty metadata records. */
const quiet = { 'metadata.max.idle.interval.ms': '0', 'broker.heartbeat.interval.ms': '60000', 'broker.session.timeout.ms': '300000' };
const bytes = (text: string) => new TextEncoder().encode(text);

async function coordinator(story: Story): Promise<void> {
  await story.createTopic('t');
  expect(await story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['g'] })).toMatchObject({ coordinators: [{ errorCode: 0 }] });
}

async function member(story: Story): Promise<string> {
  const message = {
    groupId: 'g',
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 5_000,
    groupInstanceId: null,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: bytes('subscription') }],
    reason: null,
  };
  const { memberId } = await story.request(joinGroup, { ...message, memberId: '' });
  expect(await story.request(joinGroup, { ...message, memberId })).toMatchObject({ errorCode: 0, generationId: 1 });
  const assignments = [{ memberId, assignment: bytes('all') }];
  await story.request(syncGroup, {
    groupId: 'g',
    generationId: 1,
    memberId,
    groupInstanceId: null,
    protocolType: 'consumer',
    protocolName: 'range',
    assignments,
  });
  return memberId;
}

async function stateOf(story: Story): Promise<string> {
  const { groups } = await story.request(describeGroups, { groups: ['g'], includeAuthorizedOperations: false });
  return groups[0]!.groupState;
}

describe.each([
  ['forth', HOUR_MS],
  ['back', -HOUR_MS],
])('a clock set %s by an hour', (_way, jumpMs) => {
  test('expires the sessions of silent members only', () =>
    withBroker({}, async (story) => {
      await coordinator(story);
      const memberId = await member(story);
      await story.wait(3_000);
      story.host.clockOffsetMs += jumpMs;
      for (let count = 0; count < 5; count++) {
        await story.wait(6_000);
        expect(await story.request(heartbeat, { groupId: 'g', generationId: 1, memberId, groupInstanceId: null })).toMatchObject({
          errorCode: 0,
        });
      }
      expect(await stateOf(story)).toBe('Stable');
      story.host.clockOffsetMs -= jumpMs;
      await story.wait(9_000);
      expect(await stateOf(story)).toBe('Stable');
      await story.wait(2_000);
      expect(await stateOf(story)).toBe('Empty');
    }));

  test('does not stop the broker or disorder offsets', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t', { 'message.timestamp.type': 'LogAppendTime' });
      for (let count = 0; count < 6; count++) {
        story.host.clockOffsetMs += count % 2 === 0 ? jumpMs : -jumpMs;
        const beforeMs = story.nowMs;
        const response = await story.produceTo('t', 0, batch([`v${count}`]));
        expect(response).toMatchObject({ errorCode: 0, baseOffset: count });
        expect(response.logAppendTimeMs).toBeGreaterThanOrEqual(beforeMs);
        expect(response.logAppendTimeMs).toBeLessThanOrEqual(story.nowMs);
        await story.wait(60_000);
      }
      expect(valuesIn((await story.fetchFrom('t', 0, 0)).records)).toEqual([0, 1, 2, 3, 4, 5].map((n) => `${n}:v${n}`));
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, timestamp: -3, currentLeaderEpoch: -1 }] }];
      const latest = (await story.request(listOffsets, { replicaId: -1, isolationLevel: 0, topics, timeoutMs: 1_000 })).topics[0]!
        .partitions[0]!;
      // The largest timestamp. A clock that was set back does not reach it.
      expect(latest.offset).toBe(jumpMs > 0 ? 4 : 5);
      const { topics: made } = await story.request(createTopics, {
        topics: [{ name: 'u', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }],
        timeoutMs: 1_000,
      });
      expect(made[0]!.errorCode).toBe(0);
      await story.killAndStart();
      expect(valuesIn((await story.fetchFrom('t', 0, 0)).records)).toHaveLength(6);
    }));

  test('expires only offsets whose retention is over by the clock', () =>
    withBroker({ ...quiet, 'offsets.retention.minutes': '120', 'offsets.retention.check.interval.ms': '60000' }, async (story) => {
      await coordinator(story);
      const topics = [
        { name: 't', partitions: [{ partitionIndex: 0, committedOffset: 5, committedLeaderEpoch: -1, committedMetadata: '' }] },
      ];
      expect(
        (await story.request(offsetCommit, { groupId: 'g', generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null, topics }, 9))
          .topics[0]!.partitions[0]!.errorCode,
      ).toBe(0);
      const known = async () =>
        (
          await story.request(
            offsetFetch,
            { groups: [{ groupId: 'g', memberId: null, memberEpoch: -1, topics: null }], requireStable: true },
            9,
          )
        ).groups[0]!.topics!.length;
      story.host.clockOffsetMs += jumpMs;
      await story.wait(30 * 60_000);
      expect(await known()).toBe(1);
      story.host.clockOffsetMs -= jumpMs;
      await story.wait(80 * 60_000);
      expect(await known()).toBe(1);
      await story.wait(12 * 60_000);
      expect(await known()).toBe(0);
    }));

  test('retention deletes only records that are old enough by the clock', () =>
    withBroker({ ...quiet, 'log.retention.check.interval.ms': '60000' }, async (story) => {
      await story.createTopic('t', {
        'retention.ms': String(2 * HOUR_MS),
        'segment.ms': '600000',
        'message.timestamp.after.max.ms': '9223372036854775807',
      });
      for (let count = 0; count < 12; count++) {
        if (count % 3 === 1) story.host.clockOffsetMs += count % 2 === 0 ? -jumpMs : jumpMs;
        const response = await story.produceTo('t', 0, batch([{ value: `v${count}`, timestamp: story.nowMs }]));
        expect(response).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: count });
        await story.wait(60_000);
      }
      expect((await story.produceTo('t', 0, batch(['x']))).logStartOffset).toBe(0);
      story.host.clockOffsetMs = 0;
      await story.wait(5 * HOUR_MS);
      const { logStartOffset } = await story.produceTo('t', 0, batch([{ value: 'y', timestamp: story.nowMs }]));
      expect(logStartOffset).toBeGreaterThan(0);
    }));
});
