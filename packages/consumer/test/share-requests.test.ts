/** What each way of reading a share group sends to the broker. */
import { ErrorCode } from '@millrace/protocol';
import { findCoordinatorApi } from '@millrace/protocol/messages/find-coordinator';
import { pollProcessed } from '@millrace/tests/settings/poll-processed.js';
import { expect, test } from 'vitest';
import type { ShareConsumer, ShareConsumerOptions } from '../src/index.js';
import { ScriptedShareGroup } from './scripted-share-group.js';

const explicit = { shareAcknowledgementMode: 'explicit' } as const;

test.each<[string, Partial<ShareConsumerOptions>, (worker: ShareConsumer) => Promise<unknown>, string[]]>([
  ['commit accepts the last poll', {}, (worker) => worker.poll().then(() => worker.commit()), ['accept 0', 'accept 1']],
  [
    'commit accepts nothing in the explicit mode',
    explicit,
    (worker) => worker.poll().then(() => worker.commit()),
    ['release 0', 'release 1'],
  ],
  [
    'unsubscribe releases what is unfinished or unread',
    {},
    async (worker) => {
      await worker.poll({ maxRecords: 1 });
      await worker.unsubscribe();
      await worker.commit();
    },
    ['release 0', 'release 1'],
  ],
  [
    'a loop accepts the records before its break',
    {},
    async (worker) => {
      for await (const { offset } of worker) if (offset === 1) break;
    },
    ['accept 0', 'release 1'],
  ],
  ['close releases an array', {}, async (worker) => (await worker.poll()).records, ['release 0', 'release 1']],
  [
    'the next poll accepts what is processed',
    {},
    async (worker) => [worker.processed(await worker.poll()), await worker.poll({ timeoutMs: 0 })],
    ['accept 0', 'accept 1'],
  ],
  ['close releases collected records', {}, async (worker) => [...(await worker.poll())], ['release 0', 'release 1']],
  [
    'close accepts only the records that are processed',
    {},
    async (worker) => worker.processed((await worker.poll()).records.slice(1)),
    ['release 0', 'accept 1'],
  ],
  [
    'processed leaves out a rewound record',
    {},
    async (worker) => {
      const polled = await worker.poll();
      worker.rewind(polled.records.slice(1));
      worker.processed(polled);
    },
    ['accept 0', 'release 1'],
  ],
  [
    'processed is refused in the explicit mode',
    explicit,
    async (worker) => expect(() => worker.processed([])).toThrow('call acknowledge'),
    [],
  ],
  [
    'commit in a loop leaves out the records that it has not reached',
    {},
    async (worker) => {
      for (const _ of await worker.poll()) return await worker.commit();
    },
    ['accept 0', 'release 1'],
  ],
  [
    'a loop does not accept a rewound record',
    {},
    async (worker) => {
      for await (const record of worker) {
        if (record.offset === 1) return await worker.commit();
        worker.rewind([record]);
      }
    },
    ['accept 1', 'release 0'],
  ],
  [
    'a loop keeps explicit acknowledgements',
    explicit,
    async (worker) => {
      for await (const record of worker) {
        worker.acknowledge(record, 'reject');
        if (record.offset === 1) break;
      }
    },
    ['reject 0', 'reject 1'],
  ],
])('%s', async (_, options, story, expected) => {
  const group = new ScriptedShareGroup(options).offer([1, 1]);
  await group.tell(story);
  expect(group.acknowledged).toEqual(expected);
});

test.each([
  ['poll', 'commit', 'accept 1'],
  ['poll', 'rewind', 'release 1'],
  ['for await', 'commit', 'accept 1'],
  ['for await', 'rewind', 'release 1'],
])('after a loop over %s has ended early, reading on is refused until %s, and returns the other records', async (way, remedy, outcome) => {
  const group = new ScriptedShareGroup().offer([1, 1, 1, 1, 1]);
  await group.tell(async (worker) => {
    let last;
    for await (last of way === 'poll' ? await worker.poll() : worker) if (last.offset === 1) break;
    const refusal = way === 'poll' ? /not settled, beginning at offset 0 of t-0/ : /not finished offset 1 of t-0.*commit\(\).*rewind\(/;
    for (const read of [() => worker.poll(), () => worker.records().next(), () => worker.run({ eachMessage() {} })])
      await expect(read()).rejects.toThrow(refusal);
    expect((await worker.health()).problemCodes).toEqual(['RECORD_STUCK']);
    if (remedy === 'rewind') worker.rewind([last]);
    await worker.commit();
    expect(Array.from(await pollProcessed(worker, { maxRecords: 2 }), ({ offset }) => offset)).toEqual([2, 3]);
  });
  // The end of the session releases a record that no read has returned.
  const expected = ['accept 0', outcome, 'accept 2', 'accept 3', ...(way === 'poll' ? ['release 4'] : [])];
  expect(group.acknowledged.toSorted()).toEqual(expected.toSorted());
});

test.each<[Partial<ShareConsumerOptions>, number[], number]>([
  [{}, [1, 4], 1],
  [{ maxPollRecords: 2 }, [1, 2], 1],
  [{ shareAcquireMode: 'record_limit' }, [500, 500], 1],
  [{ shareAcquireMode: 'batch_optimized' }, [500, 500], 0],
])('with %j, run requests %j records before and after three quick calls', async (options, counts, shareAcquireMode) => {
  const group = new ScriptedShareGroup(options).offer([1, 1, 1, 2]);
  await group.tell((worker) => Promise.race([worker.run({ eachMessage() {} }), group.wait(400)]));
  expect(group.fetches).toMatchObject(counts.map((maxRecords) => ({ maxRecords, shareAcquireMode, maxWaitMs: 500 })));
});

test('sends its rack when it joins, and its topics only when they change', async () => {
  const group = new ScriptedShareGroup({ clientRack: 'r' });
  await group.tell(async (worker) => {
    await worker.poll();
    await group.wait(5_000);
    worker.subscribe(['u', 't']);
    await group.wait(100);
  });
  expect(group.heartbeats.map((each) => [each.memberEpoch, each.rackId, each.subscribedTopicNames])).toEqual([
    [0, 'r', ['t']],
    [1, null, null],
    [1, null, ['t', 'u']],
    [-1, null, null],
  ]);
});

test.each([
  [false, ['RUN_ENDED'], -1],
  [true, [], 1],
])('leaves five seconds after a run, unless it polls again: %s', async (polls, codes, epoch) => {
  const group = new ScriptedShareGroup();
  await group.tell(async (worker) => {
    await Promise.all([worker.run({ eachMessage() {} }), group.wait(500).then(() => worker.stop())]);
    if (polls) await worker.poll({ timeoutMs: 0 });
    expect((await worker.health()).problemCodes).toEqual(codes);
    await group.wait(6_000);
    expect(group.heartbeats.at(-1)!.memberEpoch).toBe(epoch);
  });
});

test('renews a short lock four times in its duration, also during a stop, and a commit accepts no record in progress', async () => {
  const group = new ScriptedShareGroup().offer([1]);
  group.lockTimeoutMs = 1_000;
  await group.tell(async (worker) => {
    void worker.run({ eachMessage: () => group.wait(4_000) });
    await group.wait(2_000);
    expect(await worker.commit()).toEqual([]);
  });
  expect(group.renewals).toBeGreaterThanOrEqual(14);
  expect(group.acknowledged).toEqual(['accept 0']);
});

test('poll retries after a change of the leader, and throws other errors of a partition once', async () => {
  const group = new ScriptedShareGroup();
  group.responses.push({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }, { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED });
  await group.offer([3]).tell(async (worker) => {
    await expect(worker.poll()).rejects.toMatchObject({ name: 'TOPIC_AUTHORIZATION_FAILED' });
    expect((await worker.poll()).records.map(({ deliveryCount }) => deliveryCount)).toEqual([3]);
  });
});

test('an empty poll ends at its timeout, or at wakeup', async () => {
  const group = new ScriptedShareGroup();
  await group.tell(async (worker) => {
    await worker.poll({ timeoutMs: 200 });
    expect(group.simulation.timeMs).toBeCloseTo(200, -2);
    await Promise.all([worker.poll(), group.wait(100).then(() => worker.wakeup())]);
    expect(group.simulation.timeMs).toBeCloseTo(300, -2);
  });
});

test('does not blame the version of the broker for a missing permission', async () => {
  const group = new ScriptedShareGroup();
  const refusal = { key: 'g', nodeId: -1, host: '', port: -1, errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED, errorMessage: null };
  group.broker.handle(findCoordinatorApi, () => ({ throttleTimeMs: 0, coordinators: [refusal] }));
  const expected = { name: 'GROUP_AUTHORIZATION_FAILED', message: expect.not.stringContaining('Share groups require') };
  await group.tell((worker) => expect(worker.poll()).rejects.toMatchObject(expected));
});
