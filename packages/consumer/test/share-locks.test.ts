/** How `poll` and `for await` keep the locks of records that wait, and what a share consumer logs when it loses them. */
import { ErrorCode } from '@millrace/protocol';
import { pollProcessed } from '@millrace/tests/settings/poll-processed.js';
import { expect, test } from 'vitest';
import { ScriptedShareGroup } from './scripted-share-group.js';

const EXPIRED = expect.stringMatching(/^the locks of records expired .* raise share\.record\.lock\.duration\.ms of the group$/);
const FAILED = expect.stringMatching(/^acknowledgements failed, .* set acknowledgementCommitCallback$/);

const offering = (count, options = {}) => new ScriptedShareGroup({ maxPollRecords: 1, ...options }).offer(Array(count).fill(1));

/** Each reads one record for each duration, and returns the renewals that the broker had seen when each job began. */
const readers = {
  async poll(group, durationsMs) {
    const seen = [];
    for (const durationMs of durationsMs) {
      expect((await pollProcessed(group.worker, { timeoutMs: 5_000 })).records).toHaveLength(1);
      seen.push(group.renewals);
      await group.wait(durationMs);
    }
    await group.worker.commit();
    return seen;
  },
  async 'for await'(group, durationsMs) {
    const seen = [];
    for await (const { offset } of group.worker) {
      seen.push(group.renewals);
      await group.wait(durationsMs[offset]);
      if (seen.length === durationsMs.length) break;
    }
    await group.worker.commit();
    return seen;
  },
};

test.each(Object.keys(readers))('%s renews the waiting records before it returns the next one after a long job', async (name) => {
  const group = offering(4);
  expect(await group.tell(() => readers[name](group, [25_000, 25_000, 25_000, 25_000]))).toEqual([0, 3, 5, 6]);
  expect([group.acknowledged, group.logged]).toEqual([['accept 0', 'accept 1', 'accept 2', 'accept 3'], []]);
  expect(group.fetches.map(({ shareAcquireMode }) => shareAcquireMode)).toEqual([1]);
});

test.each(Object.keys(readers))('%s renews nothing for quick jobs, or while the application does not read', async (name) => {
  const group = offering(9);
  await group.tell(() => readers[name](group, [100, 100, 100, 100_000]));
  expect([group.renewals, group.logged]).toEqual([0, [EXPIRED]]);
});

test('sends the acknowledgements along with the next fetch if no record waits', async () => {
  const group = offering(1).offer([1], 1);
  await group.tell(() => readers.poll(group, [10_000, 0]));
  expect(group.fetches[1].topics[0].partitions[0].acknowledgementBatches).toEqual([
    { firstOffset: 0, lastOffset: 0, acknowledgeTypes: [1] },
  ]);
});

test('stops renewing records after a refusal, and logs nothing while their locks last', async () => {
  const group = offering(4);
  group.renewalError = ErrorCode.INVALID_RECORD_STATE;
  await group.tell(() => readers.poll(group, [5_000, 5_000, 5_000, 5_000]));
  expect([group.renewals, group.acknowledged.length, group.logged]).toEqual([3, 4, []]);
});

test('renews the waiting records while polls return only a record that the application renews', async () => {
  const group = offering(2, { shareAcknowledgementMode: 'explicit' });
  const offsets = [];
  await group.tell(async (worker) => {
    for (const type of ['renew', 'renew', 'renew', 'accept', 'accept']) {
      const [record] = await worker.poll({ timeoutMs: 5_000 });
      offsets.push(record.offset);
      await group.wait(20_000);
      worker.acknowledge(record, type);
    }
  });
  // Three of the renewals are the application's. Its polls renew both records three times, and then the second one.
  expect([offsets, group.renewals, group.logged]).toEqual([[0, 0, 0, 0, 1], 3 + 3 * 2 + 1, []]);
});

test('poll waits for a renewal only until its timeout', async () => {
  const group = offering(2);
  await group.tell(async (worker) => {
    await pollProcessed(worker, { timeoutMs: 5_000 });
    await group.wait(10_000);
    group.acknowledgeDelayMs = 5_000;
    const beganMs = group.simulation.timeMs;
    expect((await worker.poll({ timeoutMs: 200 })).records).toHaveLength(1);
    expect(group.simulation.timeMs - beganMs).toBeCloseTo(200, -1);
  });
});

test('warns of expired locks once a minute, also if the broker reports success', async () => {
  const group = offering(4);
  await group.tell(() => readers.poll(group, [31_000, 31_000, 31_000, 31_000]));
  expect(group.logged).toEqual([EXPIRED, EXPIRED]);
});

test.each([
  ['INVALID_RECORD_STATE', EXPIRED],
  ['NOT_LEADER_OR_FOLLOWER', FAILED],
])('warns if the broker refuses the acknowledgements of run with %s', async (code, warning) => {
  const group = offering(1);
  group.acknowledgeError = ErrorCode[code];
  await group.tell((worker) => worker.run({ eachMessage: () => void worker.stop() }));
  expect(group.logged).toEqual([warning]);
});

test('does not advise run to use run, and names the partition whose locks it cannot extend', async () => {
  const lines = [];
  const log = (message, fields) => void lines.push({ message, ...fields });
  const group = offering(1, { logger: { debug() {}, info() {}, warn: log, error: log } });
  group.renewalError = group.acknowledgeError = ErrorCode.INVALID_RECORD_STATE;
  await group.tell((worker) => worker.run({ eachMessage: () => group.wait(9_000).then(() => void worker.stop()) }));
  expect(lines[0]).toMatchObject({ message: 'the locks of records could not be extended', topic: 't', partition: 0 });
  expect(lines.at(-1).message).toContain('move that work to a worker thread');
});

test('leaves expired locks and refusals to acknowledgementCommitCallback', async () => {
  const codes = [];
  const group = offering(1, { acknowledgementCommitCallback: ([{ error }]) => codes.push(error.code) });
  group.acknowledgeError = ErrorCode.INVALID_RECORD_STATE;
  await group.tell(() => readers.poll(group, [31_000]));
  expect([codes, group.logged]).toEqual([[ErrorCode.INVALID_RECORD_STATE], []]);
});
