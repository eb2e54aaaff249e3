/** The jobs of a share worker between their attempts, and which of its releases count as deliveries. */
import { ErrorCode, KafkaError, RecordBatchBuilder } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { resultsOf } from '../src/share/acknowledgement-results.js';
import { topicsOf } from '../src/share/acknowledgement-topics.js';
import { ScriptedShareGroup } from './scripted-share-group.js';

const down = new RangeError('down');
const fail = () => Promise.reject(down);
const firstDeliveries = (count) => new ScriptedShareGroup().offer(Array(count).fill(1));

/** Returns the health of the worker at the end of the time. */
function runFor(group, timeMs, options) {
  return group.tell(async (worker) => {
    await Promise.race([worker.run(options), group.wait(timeMs)]);
    return worker.health();
  });
}

test('due retries and new jobs alternate in one slot, and the handler gets the attempt', async () => {
  const group = new ScriptedShareGroup({ shareAcquireMode: 'record_limit' }).offer([1, 1, 1, 1, 1]);
  const calls = [];
  const eachMessage = async ({ message: { offset }, attempt }) => {
    calls.push(`${offset}.${attempt}`);
    await group.wait(10_000);
    if (offset < 2) throw down;
  };
  await runFor(group, 95_000, { eachMessage, stopTimeoutMs: 0 });
  expect(calls.join(' ')).toBe('0.1 1.1 0.2 2.1 1.2 3.1 0.3 4.1 1.3 0.4');
});

test.each([
  [{ maxWaitingRecords: 3 }, 'maxWaitingRecords=3'],
  [{ maxWaitingBytes: 300 }, 'maxWaitingBytes=300'],
])('begins no new job at the limit %j of waiting ones, and reports that', async (limit, name) => {
  const begun = new Set();
  const eachMessage = ({ message }) => begun.add(message.offset) && fail();
  const health = await runFor(firstDeliveries(10), 4_000, { ...limit, retryBackoffMs: 10_000, eachMessage });
  expect([...begun]).toEqual([0, 1, 2]);
  expect(health.problems).toEqual([`the worker begins no new records, because 3 failed ones wait for a retry (${name})`]);
});

test.each(['CreateTime', 'LogAppendTime'])('a waiting job with a %s is the same record, without the rest of its batch', async (type) => {
  const group = new ScriptedShareGroup();
  const builder = new RecordBatchBuilder({ baseOffset: 7, partitionLeaderEpoch: 3, timestampType: type, maxTimestamp: 5_000 });
  builder.append(1_000, null, new Uint8Array(100_000));
  builder.append(2_000, Buffer.from('key'), null, [{ key: 'größe', value: Buffer.from('1') }]);
  group.responses.push({ records: builder.build(), acquiredRecords: [{ firstOffset: 8, lastOffset: 8, deliveryCount: 2 }] });
  const messages = [];
  await runFor(group, 5_000, { eachMessage: ({ message }) => messages.push(message) === 1 && fail() });
  const [first, second] = messages.map((message) => {
    const { leaderEpoch, deliveryCount, exactTimestamp, timestampType } = message;
    return { ...message.toJSON(), leaderEpoch, deliveryCount, exactTimestamp, timestampType };
  });
  expect(second).toEqual(first);
  expect(messages.map(({ key }) => key.buffer.byteLength > 200)).toEqual([true, false]);
});

test('logs ten retries in ten seconds, and counts the others', async () => {
  const group = firstDeliveries(100);
  await runFor(group, 9_000, { eachMessage: fail });
  expect(group.logged).toHaveLength(10);
});

test('sends the error of the last attempt with the rejection', async () => {
  const group = firstDeliveries(1);
  await runFor(group, 3_000, { retries: 1, eachMessage: fail });
  const stack = expect.stringContaining('RangeError: down');
  expect(group.failures).toEqual([{ offset: 0, attempts: 2, exception: 'RangeError', message: 'down', stack }]);
});

test('a stop gives back the jobs that wait, hang or fail during it', async () => {
  const group = firstDeliveries(3);
  const eachMessage = ({ message }) => [fail, () => new Promise(() => {}), () => group.wait(2_000).then(fail)][message.offset]();
  await runFor(group, 1_000, { recordsConcurrentlyProcessed: 3, eachMessage });
  expect([group.acknowledged.toSorted(), group.uncounted.toSorted((one, other) => one - other)]).toEqual([
    ['release 0', 'release 1', 'release 2'],
    [0, 1, 2],
  ]);
});

test('only the job that fails a run uses up a delivery', async () => {
  const group = firstDeliveries(3);
  const fatal = Object.assign(new KafkaError(ErrorCode.PRODUCER_FENCED), { isFatal: true });
  const eachMessage = ({ message }) => (message.offset === 0 ? fail() : Promise.reject(fatal));
  await expect(runFor(group, 1_000, { recordsConcurrentlyProcessed: 3, eachMessage })).rejects.toBe(fatal);
  expect([group.acknowledged, group.uncounted]).toEqual([
    ['release 0', 'release 1', 'release 2'],
    [0, 2],
  ]);
});

test('a paused worker begins neither a job nor a retry, passes its fetched jobs on, and keeps the locks of the others', async () => {
  const group = firstDeliveries(2);
  const calls = [];
  await group.tell(async (worker) => {
    const eachMessage = ({ message, attempt }) => {
      calls.push(`${message.offset}.${attempt}`);
      if (attempt > 1) return;
      worker.pause();
      throw down;
    };
    void worker.run({ eachMessage });
    await group.wait(60_000);
    expect([calls, worker.isPaused, group.fetches.length, group.uncounted]).toEqual([['0.1'], true, 1, [1]]);
    expect(group.renewals).toBeGreaterThan(5);
    worker.resume();
    await group.wait(100);
    expect(calls).toEqual(['0.1', '0.2']);
    expect(() => worker.pause([{ topic: 't', partition: 0 }])).toThrow('pause: a share consumer pauses all its partitions');
  });
});

test('a paused poll returns and fetches nothing', async () => {
  const group = firstDeliveries(1);
  await group.tell(async (worker) => {
    worker.pause();
    expect([(await worker.poll({ timeoutMs: 3_000 })).count, group.fetches]).toEqual([0, []]);
    worker.resume();
    expect((await worker.poll()).count).toBe(1);
  });
});

test('a rewound job keeps its lock while others go on, and is released after the default retries', async () => {
  const group = firstDeliveries(2).offer([1], 2);
  const offsets = [];
  await group.tell(async (worker) => {
    for await (const record of worker) {
      offsets.push(record.offset);
      if (record.offset === 0) worker.rewind([record]);
      if (offsets.length === 21) break;
    }
    expect(group.simulation.timeMs).toBeGreaterThan(300_000);
  });
  expect(offsets).toEqual([0, 1, 2, ...Array(18).fill(0)]);
  expect([group.acknowledged, group.uncounted, group.logged]).toEqual([['accept 1', 'accept 2', 'release 0'], [], []]);
});

const endings = {
  'a loop that breaks': async (worker) => {
    for (const { offset } of await worker.poll()) if (offset === 1) break;
  },
  'a close inside a loop': async (worker) => {
    for (const { offset } of await worker.poll()) if (offset === 1) await worker.close();
  },
  'a list that is not settled': async (worker) => [...(await worker.poll())],
  'a rewind': async (worker) => worker.rewind(await worker.poll()),
};

test.each(
  ['implicit', 'explicit'].flatMap((mode) => [
    [mode, 'a loop that breaks', [0, 2]],
    [mode, 'a close inside a loop', [0, 1, 2]],
    [mode, 'a list that is not settled', []],
    [mode, 'a rewind', [0, 1, 2]],
  ]),
)('in the %s mode, close after %s uses up no delivery of %j', async (shareAcknowledgementMode, ending, uncounted) => {
  const group = new ScriptedShareGroup({ shareAcknowledgementMode }).offer([1, 1, 1]);
  await group.tell(endings[ending]);
  expect([group.acknowledged, group.uncounted]).toEqual([['release 0', 'release 1', 'release 2'], uncounted]);
});

test('poll locks at most maxRecords, and for await begins with one record', async () => {
  const group = firstDeliveries(1).offer([1], 1);
  await group.tell(async (worker) => {
    worker.processed(await worker.poll({ maxRecords: 7 }));
    await worker.records().next();
  });
  expect(group.fetches).toMatchObject([7, 1].map((maxRecords) => ({ maxRecords, shareAcquireMode: 1 })));
});

test('reports an error only for the records that the broker names', () => {
  const range = (firstOffset, lastOffset) => ({ firstOffset, lastOffset });
  const refusal = { code: ErrorCode.INVALID_RECORD_STATE, message: null, records: [range(0, 1), range(4, 5)] };
  expect(resultsOf({ topic: 't', partition: 0 }, [{ ...range(1, 9), acknowledgeTypes: [1] }], refusal)).toMatchObject([
    { offsets: [range(2, 3), range(6, 9)], error: null },
    { offsets: [range(1, 1), range(4, 5)], error: { name: 'INVALID_RECORD_STATE' } },
  ]);
});

test('acknowledges a record once if the worker holds two of its deliveries, and prefers the success', () => {
  const acquired = { topicId: 'id', partition: 0 };
  const [{ partitions }] = topicsOf(
    [],
    [
      { acquired, batches: [{ firstOffset: 0, lastOffset: 1, acknowledgeTypes: [2, 1] }] },
      { acquired, batches: [{ firstOffset: 1, lastOffset: 2, acknowledgeTypes: [2] }] },
    ],
  );
  expect(partitions[0].acknowledgementBatches.map(({ firstOffset, acknowledgeTypes }) => [firstOffset, ...acknowledgeTypes])).toEqual([
    [0, 2],
    [1, 1],
    [2, 2],
  ]);
});
