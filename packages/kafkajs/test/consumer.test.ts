/** The consumer, compared with that of kafkajs. */
import { connect } from 'node:net';
import theirs from 'kafkajs';
import { expect, onTestFinished, test, vi } from 'vitest';
import ours from '../src/index.js';
import { compare, gate, nextEvent, outcome, range, read, shapeOf, startWorld, until } from './compare.js';

const offsetsOf = (batch) => batch.messages.map(({ offset }) => Number(offset));

test('emits the same events in the same order', async () => {
  const { events } = await compare(async (world) => {
    await world.topic('orders', 1, 3);
    const consumer = await world.consumer('orders');
    const events = [];
    const repeated = {};
    const plain = (payload) =>
      payload &&
      Object.fromEntries(
        Object.entries(payload).map(([name, value]) => [name, /^(memberId|leaderId|duration)$/.test(name) ? typeof value : value]),
      );
    for (const type of Object.values(consumer.events).filter((name) => !name.includes('network')))
      consumer.on(type, ({ payload }) =>
        /fetch|heartbeat/.test(type) ? (repeated[type] = plain(payload)) : events.push([type, plain(payload)]),
      );
    await consumer.run({ autoCommitThreshold: 2, eachMessage: async () => {} });
    await until(() => events.length === 6 && Object.keys(repeated).length === 3);
    await consumer.disconnect();
    return { events: [...events], repeated };
  });
  expect(events.map(([type]) => type.slice('consumer.'.length))).toEqual([
    'connect',
    'group_join',
    'start_batch_process',
    'commit_offsets',
    'end_batch_process',
    'commit_offsets',
    'stop',
    'disconnect',
  ]);
});

test('gives eachBatch the same helpers, and repeats what is not resolved', async () => {
  const seen = await compare(async (world) => {
    await world.topic('orders', 1, 5);
    const consumer = await world.consumer('orders');
    const seen = [];
    await consumer.run({
      eachBatchAutoResolve: false,
      autoCommit: false,
      async eachBatch({ batch, resolveOffset, uncommittedOffsets, commitOffsetsIfNecessary, heartbeat, isRunning, isStale }) {
        const before = uncommittedOffsets();
        resolveOffset(batch.messages.slice(0, 2).at(-1).offset);
        await heartbeat();
        await commitOffsetsIfNecessary();
        const lags = [
          batch.firstOffset(),
          batch.lastOffset(),
          batch.offsetLag(),
          batch.offsetLagLow(),
          batch.highWatermark,
          batch.isEmpty(),
        ];
        const after = uncommittedOffsets();
        if (seen.length === 1) await commitOffsetsIfNecessary(after);
        seen.push({
          offsets: offsetsOf(batch),
          before,
          after,
          lags,
          flags: [isRunning(), isStale()],
          committed: await world.committed('orders'),
        });
      },
    });
    await until(() => seen.length === 3);
    await consumer.stop();
    return [...seen, { committed: await world.committed('orders') }];
  });
  expect(seen).toMatchObject([
    { offsets: [0, 1, 2, 3, 4], committed: ['-1'] },
    { offsets: [2, 3, 4], committed: ['4'] },
    { offsets: [4] },
    { committed: ['4'] },
  ]);
});

test('passes over markers and aborted messages', async () => {
  const seen = await compare(async (world) => {
    await world.topic('orders');
    const producer = await world.producer({ transactionalId: 'one' });
    for (const end of ['abort', 'commit', 'abort']) {
      const transaction = await producer.transaction();
      await transaction.send({ topic: 'orders', messages: [{ value: end }] });
      await transaction[end]();
    }
    await until(async () => (await world.admin.fetchTopicOffsets('orders'))[0].high === '6');
    const consumer = await world.consumer('orders');
    const batches = [];
    const committed = nextEvent(consumer, 'COMMIT_OFFSETS');
    const eachBatch = async ({ batch, resolveOffset }) => {
      batches.push([offsetsOf(batch), batch.firstOffset(), batch.lastOffset(), batch.offsetLag()]);
      resolveOffset('2');
    };
    await consumer.run({ eachBatchAutoResolve: false, eachBatch });
    await committed;
    return [batches, await world.committed('orders')];
  });
  expect(seen).toEqual([[[[2], '0', '5', '0']], ['6']]);
});

test.each([true, false])('seeks before and in a handler, with autoCommit %s', async (autoCommit) => {
  const seen = await compare(async (world) => {
    await world.topic('orders', 1, 6);
    const consumer = await world.consumer('orders');
    const seen = [];
    const running = consumer.run({
      autoCommit,
      async eachMessage({ message: { offset } }) {
        if (seen.push(offset) === 2) consumer.seek({ topic: 'orders', partition: 0, offset: '1' });
      },
    });
    consumer.seek({ topic: 'orders', partition: 0, offset: '3' });
    await running;
    await until(() => seen.includes('5'));
    await consumer.stop();
    return [seen.join(''), await world.committed('orders')];
  });
  expect(seen).toEqual(['3412345', [autoCommit ? '6' : '-1']]);
});

test('pauses and resumes', async () => {
  const seen = await compare(async (world) => {
    await world.topic('orders', 2, 3);
    const consumer = await world.consumer('orders');
    const seen = [];
    let resume;
    const running = consumer.run({
      async eachMessage({ partition, message, pause }) {
        if (seen.push(`${partition}:${message.offset}`) === 1) resume = pause();
      },
    });
    consumer.pause([{ topic: 'orders', partitions: [0, 1] }]);
    await running;
    const states = [consumer.paused()];
    consumer.resume([{ topic: 'orders', partitions: [1] }]);
    await nextEvent(consumer, 'COMMIT_OFFSETS');
    states.push(consumer.paused(), await world.committed('orders'));
    resume();
    await until(() => seen.length === 3);
    states.push(consumer.paused());
    consumer.resume([{ topic: 'orders' }]);
    await until(() => seen.length === 6);
    return [seen.join(' '), states];
  });
  expect(seen[0]).toBe('1:0 1:1 1:2 0:0 0:1 0:2');
});

test.each([
  [undefined, [], 'argument', '-1', true],
  [undefined, [], 'consumer', '-1', true],
  [undefined, ['1'], 'consumer', '2', true],
  [true, ['1'], 'argument', '2', true],
  [undefined, ['1'], 'nobody', '5', false],
  [undefined, ['1'], 'outsider', '5', false],
  [undefined, ['4', '2'], 'argument', '5', false],
  [true, [], 'argument', '5', false],
  [false, ['1'], 'argument', '2', false],
])(
  'with eachBatchAutoResolve %s, a batch with the resolved offsets %j and a pause by the %s has offset %s committed, and crashes: %s',
  async (eachBatchAutoResolve, offsets, pauser, expected, crashes) => {
    await using world = await startWorld(ours);
    await world.topic('orders', 1, 5);
    const consumer = await world.consumer('orders');
    const crashed = [];
    consumer.on(consumer.events.CRASH, ({ payload }) => crashed.push([payload.restart, payload.error.message]));
    const [entered, released, returned] = [gate(), gate(), gate()];
    await consumer.run({
      eachBatchAutoResolve,
      async eachBatch({ resolveOffset, pause }) {
        entered.open();
        await released;
        for (const offset of offsets) resolveOffset(offset);
        if (pauser === 'argument') pause();
        if (pauser === 'consumer') consumer.pause([{ topic: 'orders' }]);
        returned.open();
      },
    });
    await entered;
    // The handler's own pause must count also if the partition is paused already.
    if (pauser === 'outsider' || pauser === 'consumer') consumer.pause([{ topic: 'orders' }]);
    released.open();
    await returned;
    if (crashes) await until(() => crashed.length > 0);
    await consumer.stop();
    expect(await world.committed('orders')).toEqual([expected]);
    expect(crashed).toEqual(crashes ? [[false, expect.stringContaining('pass eachBatchAutoResolve: false to run')]] : []);
  },
);

test('goes on after a handler that commits its whole batch itself, and pauses', async () => {
  await using world = await startWorld(ours);
  await world.topic('orders', 1, 2);
  const consumer = await world.consumer('orders');
  const seen = [];
  await consumer.run({
    autoCommit: false,
    async eachBatch({ batch, pause }) {
      await consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: String(Number(batch.lastOffset()) + 1) }]);
      seen.push(...batch.messages.map(({ offset }) => offset));
      pause()();
    },
  });
  await expect.poll(() => seen).toEqual(['0', '1']);
  await (await world.producer()).send({ topic: 'orders', messages: [{ value: 'a' }] });
  await expect.poll(() => seen).toEqual(['0', '1', '2']);
});

test('with eachBatchAutoResolve false, repeats a batch at whose first message a handler pauses', async () => {
  await using world = await startWorld(ours);
  await world.topic('orders', 1, 2);
  const consumer = await world.consumer('orders');
  const seen = [];
  let isBusy = true;
  await consumer.run({
    eachBatchAutoResolve: false,
    async eachBatch({ batch, resolveOffset, pause }) {
      for (const { offset } of batch.messages) {
        if (isBusy) {
          isBusy = false;
          return pause()();
        }
        seen.push(offset);
        resolveOffset(offset);
      }
    },
  });
  await expect.poll(() => seen).toEqual(['0', '1']);
});

test.each([
  [true, ['4', '4']],
  [false, ['-1', '-1']],
])('begins a new group at the end, and with autoCommit %s has the offsets %j, without an event', async (autoCommit, expected) => {
  await using world = await startWorld(ours);
  await world.topic('orders', 2, 4);
  const consumer = await world.consumer([]);
  await consumer.subscribe({ topic: 'orders' });
  const seen = [];
  consumer.on(consumer.events.COMMIT_OFFSETS, (event) => seen.push(event));
  await consumer.run({ autoCommit, eachMessage: async ({ message }) => void seen.push(message) });
  await expect.poll(() => world.committed('orders')).toEqual(expected);
  await consumer.stop();
  expect([await world.committed('orders'), seen]).toEqual([expected, []]);
});

test('commits by hand, with metadata', async () => {
  const [, [{ partitions }]] = await compare(async (world) => {
    await world.topic('orders', 1, 3);
    const consumer = await world.consumer('orders');
    await consumer.run({ autoCommit: false, eachMessage: async () => {} });
    const commit = (metadata) => outcome(() => consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: '2', metadata }]));
    return [[await commit('mine'), await commit('x'.repeat(5000))], await world.admin.fetchOffsets({ groupId: 'billing' })];
  });
  expect(partitions).toEqual([{ partition: 0, offset: '2', metadata: 'mine' }]);
});

test('subscribes by pattern, and begins each topic where its subscription says', async () => {
  const seen = await compare(async (world) => {
    for (const topic of ['old-a', 'old-b', 'new', 'other']) await world.topic(topic, 1, 1);
    const consumer = await world.consumer(/^old/, { allowAutoTopicCreation: false });
    await consumer.subscribe({ topic: 'new' });
    const missing = await outcome(() => world.consumer('missing', { allowAutoTopicCreation: false }));
    const seen: string[] = [];
    await consumer.run({ eachMessage: async ({ topic, message }) => void seen.push(`${topic} ${message.value}`) });
    const producer = await world.producer();
    await until(() => producer.send({ topic: 'new', messages: [{ value: 'late' }] }).then(() => new Set(seen).size >= 3));
    return [[...new Set(seen)].toSorted(), missing, await outcome(() => consumer.subscribe({ topic: 'other' }))];
  });
  expect(seen[0]).toEqual(['new late', 'old-a 0', 'old-b 0']);
});

test.each([
  ['an Error', () => new Error('no stock'), true, '0111' + '12'],
  ['an Error, without a restart', () => new Error('no stock'), false, '0111'],
  ['a TypeError', () => new TypeError('bug'), true, '01'],
  ['an error that is not retriable', (library) => new library.KafkaJSNonRetriableError('stop'), true, '01'],
])('retries, crashes and restarts after %s', async (_name, errorOf, allowsRestart, expected) => {
  const result = await compare(async (world) => {
    await world.topic('orders', 1, 3);
    // The group's coordinator is loaded first, because two retries would not last until then.
    await read(await world.consumer('orders', { groupId: 'first' }), 3);
    const asked = [];
    const sockets = [];
    const socketFactory = ({ host, port, onConnect }) => sockets[sockets.push(connect({ host, port }, onConnect)) - 1];
    const restartOnFailure = async (error) => {
      asked.push(error.name);
      // kafkajs crashes again if an old socket ends after it has connected again.
      await until(() => sockets.every(({ destroyed }) => destroyed));
      return allowsRestart;
    };
    const consumer = await world.consumer(
      'orders',
      { retry: { retries: 2, initialRetryTime: 5, restartOnFailure } },
      world.kafka({ socketFactory }),
    );
    const events = [];
    for (const name of ['STOP', 'DISCONNECT', 'CRASH']) consumer.on(consumer.events[name], () => events.push(name));
    const crashed = nextEvent(consumer, 'CRASH');
    let seen = '';
    await consumer.run({
      async eachMessage({ message: { offset } }) {
        seen += offset;
        if (offset === '1' && !events.includes('CRASH')) throw errorOf(world.library);
      },
    });
    const { error, restart, groupId } = await crashed;
    if (restart) await until(async () => (await world.committed('orders'))[0] === '3');
    return {
      seen,
      asked,
      events: [...events],
      error: shapeOf(error),
      message: error.message,
      restart,
      groupId,
      committed: await world.committed('orders'),
    };
  });
  expect(result).toMatchObject({ seen: expected, committed: [result.restart ? '3' : '1'] });
});

test('processes as many partitions at once as it is told', async () => {
  const most = await compare(async (world) => {
    await world.topic('orders', 4, 2);
    const consumer = await world.consumer('orders');
    const running = new Set();
    const both = gate();
    let [most, done] = [0, 0];
    await consumer.run({
      partitionsConsumedConcurrently: 2,
      async eachMessage({ partition }) {
        most = Math.max(most, running.add(partition).size);
        if (most === 2) both.open();
        await both;
        running.delete(partition);
        done++;
      },
    });
    await until(() => done === 8);
    return most;
  });
  expect(most).toBe(2);
});

test.each([
  ['one partition at a time', {}, 1],
  ['all partitions at once', {}, 3],
  ['a memory smaller than one response', { maxBytes: 50_000 }, 3],
  ['minBytes', { minBytes: 1000 }, 1],
])('reads a backlog of 8 MB next to an idle partition, with %s', async (_name, options, partitionsConsumedConcurrently) => {
  await using world = await startWorld(ours);
  await world.topic('orders', 3);
  const producer = await world.producer();
  const messages = range(1000).map((index) => ({ partition: index % 2, value: Buffer.alloc(1000) }));
  for (let sent = 0; sent < 8; sent++) await producer.send({ topic: 'orders', messages });
  // A fetch that waits for the idle partition would outlast the test.
  const consumer = await world.consumer('orders', { ...options, maxWaitTimeInMs: 600_000 });
  const seen: number[][] = [[], []];
  await consumer.run({
    partitionsConsumedConcurrently,
    eachBatch: async ({ batch }) => void seen[batch.partition].push(...offsetsOf(batch)),
  });
  await until(async () => (await world.committed('orders')).join() === '4000,4000,-1');
  expect(seen).toEqual([range(4000), range(4000)]);
});

test('logs and retries an error of a handler that JSON cannot represent', async () => {
  await using world = await startWorld(ours);
  await world.topic('orders', 1, 1);
  const logged = vi.spyOn(console, 'error').mockImplementation(() => {});
  onTestFinished(() => logged.mockRestore());
  const consumer = await world.consumer('orders', {}, world.kafka({ logLevel: ours.logLevel.ERROR }));
  const circular = new Error('no connection');
  const errors = [Object.assign(circular, { request: { error: circular } }), Object.assign(new Error('no stock'), { id: 7n })];
  const ended = Promise.race([nextEvent(consumer, 'CRASH'), nextEvent(consumer, 'COMMIT_OFFSETS')]);
  await consumer.run({ eachMessage: () => (errors.length > 0 ? Promise.reject(errors.shift()) : Promise.resolve()) });
  expect(await ended).toMatchObject({ topics: [{ partitions: [{ offset: '1' }] }] });
  expect(logged.mock.calls.map(([line]) => JSON.parse(line))).toMatchObject([
    { message: '[Consumer] eachMessage failed: no connection', offset: '0' },
    { message: '[Consumer] eachMessage failed: no stock', error: expect.stringContaining('id: 7n') },
  ]);
});

test('warns if run has no handler', async () => {
  await using world = await startWorld(ours);
  await world.topic('orders');
  const lines: string[] = [];
  const logCreator = () => (entry) => lines.push(entry.log.message);
  const consumer = await world.consumer('orders', {}, world.kafka({ logLevel: ours.logLevel.WARN, logCreator }));
  await consumer.run({ eachmessage: async () => {} });
  expect(lines).toContain('run has neither eachMessage nor eachBatch, so the consumer processes no messages');
});

test('runs an assigner of the program, and reports topics that it has not subscribed to', async () => {
  await compare(async (world) => {
    const { MemberAssignment, MemberMetadata } = world.library.AssignerProtocol;
    await world.topic('orders', 3);
    const seen = [];
    const assigner = ({ cluster, groupId }) => ({
      name: 'Mine',
      version: 4,
      protocol: ({ topics }) => ({ name: 'Mine', metadata: MemberMetadata.encode({ version: 4, topics, userData: Buffer.from(groupId) }) }),
      async assign({ members: [{ memberId, memberMetadata }], topics }) {
        seen.push(
          topics,
          MemberMetadata.decode(memberMetadata),
          cluster.findTopicPartitionMetadata('orders'),
          cluster.findLeaderForPartitions('orders', [0, 2]),
          cluster.getNodeIds(),
        );
        seen.push(await cluster.fetchTopicsOffset([{ topic: 'orders', partitions: [{ partition: 1 }], fromBeginning: false }]));
        return [{ memberId, memberAssignment: MemberAssignment.encode({ version: 4, assignment: { orders: [2], other: [0] } }) }];
      },
    });
    const consumer = await world.consumer('orders', { partitionAssigners: [assigner] });
    const events = Promise.all([nextEvent(consumer, 'GROUP_JOIN'), nextEvent(consumer, 'RECEIVED_UNSUBSCRIBED_TOPICS')]);
    await consumer.run({ eachMessage: async () => {} });
    return [seen, (await events).map(({ memberId, leaderId, duration, ...rest }) => rest)];
  });
});

test.each([
  ['kafkajs', theirs, ours],
  ['this package', ours, theirs],
])('shares a group with kafkajs during a rolling deployment that %s leads', async (_name, leading, joining) => {
  await using world = await startWorld(ours);
  await world.topic('orders', 4);
  const producer = await world.producer();
  const seen: string[] = [];
  const start = async (library) => {
    const consumer = await world.consumer('orders', {}, world.kafka({}, library));
    const member = { consumer, partitions: [], count: 0 };
    consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => (member.partitions = payload.memberAssignment.orders));
    await consumer.run({
      eachMessage: async ({ partition, message }) => void (member.count++, seen.push(`${partition}:${message.offset}`)),
    });
    return member;
  };
  let rounds = 0;
  const sendAndCommit = async () => {
    await producer.send({ topic: 'orders', messages: range(4).map((partition) => ({ partition, value: '' })) });
    rounds++;
    await until(async () => (await world.committed('orders')).every((offset) => offset === `${rounds}`));
  };
  const first = await start(leading);
  await sendAndCommit();
  const second = await start(joining);
  await until(() => first.partitions.length === 2 && second.partitions.length === 2);
  await sendAndCommit();
  await first.consumer.disconnect();
  await sendAndCommit();
  expect([first.count, second.count]).toEqual([6, 6]);
  expect(seen.toSorted()).toEqual(range(4).flatMap((partition) => range(3).map((offset) => `${partition}:${offset}`)));
});

test("describes a group with groupProtocol 'consumer'", async () => {
  await using world = await startWorld(ours);
  await world.topic('orders', 2);
  const consumer = await world.consumer('orders', { groupProtocol: 'consumer' });
  await consumer.run({ eachMessage: async () => {} });
  await until(async () => (await consumer.describeGroup()).state === 'Stable');
  const { members } = await consumer.describeGroup();
  const { MemberMetadata, MemberAssignment } = ours.AssignerProtocol;
  expect(members).toMatchObject([{ clientId: 'shop' }]);
  expect(MemberMetadata.decode(members[0].memberMetadata).topics).toEqual(['orders']);
  expect(MemberAssignment.decode(members[0].memberAssignment).assignment).toEqual({ orders: [0, 1] });
  await expect(world.admin.resetOffsets({ groupId: 'billing', topic: 'orders' })).rejects.toThrow('Stop its consumers first');
});

test.each([
  [{ earliest: true }, ['0', '1', '2', '3']],
  [{}, ['3']],
])('after resetOffsets with %o, a consumer without fromBeginning reads the offsets %j', async (options, expected) => {
  await using world = await startWorld(ours);
  await world.topic('orders', 1, 3);
  await world.admin.resetOffsets({ groupId: 'billing', topic: 'orders', ...options });
  const consumer = await world.consumer([]);
  await consumer.subscribe({ topics: ['orders'] });
  const offsets = [];
  await consumer.run({ eachMessage: async ({ message }) => void offsets.push(message.offset) });
  await (await world.producer()).send({ topic: 'orders', messages: [{ value: 'new' }] });
  await until(() => offsets.includes('3'));
  expect(offsets).toEqual(expected);
});

test.each(['eachMessage', 'eachBatch'])('warns with a code if %s outlasts rebalanceTimeout, and goes on', async (name) => {
  await using world = await startWorld(ours);
  await world.topic('orders', 1, 1);
  const warned = gate();
  const logs = [];
  const logCreator =
    () =>
    ({ log }) =>
      log.code === 'MLR_SLOW_HANDLER' && logs.push(log) && warned.open();
  const consumer = await world.consumer('orders', { rebalanceTimeout: 400 }, world.kafka({ logLevel: ours.logLevel.WARN, logCreator }));
  await consumer.run({ [name]: () => warned });
  await until(async () => (await world.committed('orders'))[0] === '1');
  expect(logs[0]).toMatchObject({
    topic: 'orders',
    partition: 0,
    offset: 0,
    message: expect.stringContaining('after rebalanceTimeout=400'),
  });
});

// kafkajs commits no offset for a partition without new messages, so such a partition looks like one that was added later.
test.each([
  [false, ['1:3']],
  [true, ['1:0', '1:1', '1:2', '1:3']],
])('with fromBeginning %s, a partition that lacks an offset beside others gives %j', async (fromBeginning, expected) => {
  await using world = await startWorld(ours);
  await world.topic('orders', 2, 3);
  await world.admin.setOffsets({ groupId: 'billing', topic: 'orders', partitions: [{ partition: 0, offset: '3' }] });
  const consumer = world.kept(world.kafka().consumer({ groupId: 'billing', maxWaitTimeInMs: 50 }));
  await consumer.subscribe({ topic: 'orders', fromBeginning });
  const seen = [];
  await consumer.run({ eachMessage: async ({ partition, message }) => void seen.push(`${partition}:${message.offset}`) });
  await until(async () => (await world.committed('orders'))[1] === '3');
  await (await world.producer()).send({ topic: 'orders', messages: [{ partition: 1, value: 'new' }] });
  await until(() => seen.includes('1:3'));
  expect(seen).toEqual(expected);
});
