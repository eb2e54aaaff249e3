import { Duplex, PassThrough, Readable, Writable } from 'node:stream';
import { EventEmitter } from 'node:events';
import { pipeline } from 'node:stream/promises';
import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { RecordBatchBuilder, type Decoded } from '@millrace/protocol';
import { shareRulesTag } from '@millrace/protocol/internal';
import { shareAcknowledgeApi, type ShareAcknowledgeRequest } from '@millrace/protocol/messages/share-acknowledge';
import { shareFetchApi, type ShareFetchRequest } from '@millrace/protocol/messages/share-fetch';
import { shareGroupHeartbeatApi, type ShareGroupHeartbeatRequest } from '@millrace/protocol/messages/share-group-heartbeat';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { pollProcessed } from '@millrace/tests/settings/poll-processed.js';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Consumer, ShareConsumer, type AcknowledgementResult, type ConsumerRecord, type ShareConsumerOptions } from '../src/index.js';
import { findCoordinator, TOPIC_ID } from './group-world.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';

const text = new TextEncoder();

type Request = Decoded<ShareFetchRequest> | Decoded<ShareAcknowledgeRequest>;

/** A broker with one share group and numbered records in each partition. It keeps the state of each record as Kafka does. */
class ShareWorld {
  readonly simulation: Simulation;
  readonly broker: FakeBroker;
  readonly partitions: { state: 'available' | 'acquired' | 'accepted' | 'rejected'; count: number }[][];
  assigned: number[];
  assignedTopicId: string = TOPIC_ID;
  readonly heartbeats: Decoded<ShareGroupHeartbeatRequest>[] = [];
  readonly requests: Request[] = [];
  /** Returns the error code of the next fetch. */
  fate: () => number = () => 0;
  /** The error code of acknowledgements. */
  acknowledgeError = 0;
  /** Partitions whose second batch is damaged. */
  readonly damaged: Set<number> = new Set();
  renewals = 0;
  #epoch = 0;
  #session = new Set<number>();

  constructor(seed: number, partitions: number, records: number) {
    this.simulation = new Simulation(seed);
    this.partitions = Array.from({ length: partitions }, () =>
      Array.from({ length: records }, () => ({ state: 'available' as const, count: 0 })),
    );
    this.assigned = this.partitions.map((_, partition) => partition);
    const broker = new FakeBroker(this.simulation.node('broker').platform, 'broker');
    this.broker = broker;
    broker.topics.set('t', { topicId: TOPIC_ID, leaderEpochs: this.partitions.map(() => 0) });
    broker.handle(findCoordinator, ({ coordinatorKeys }) => ({
      throttleTimeMs: 0,
      coordinators: coordinatorKeys.map((key) => ({ key, nodeId: 1, host: 'broker', port: broker.port, errorCode: 0, errorMessage: null })),
    }));
    broker.handle(shareGroupHeartbeatApi, (request) => {
      this.heartbeats.push(request);
      return {
        throttleTimeMs: 0,
        errorCode: 0,
        memberId: request.memberId,
        memberEpoch: Math.max(1, request.memberEpoch),
        heartbeatIntervalMs: 500,
        assignment: { topicPartitions: [{ topicId: this.assignedTopicId, partitions: this.assigned }] },
        unknownTags: [shareRulesTag({ deliveryLimit: 5, lossReason: null, skipsByDefault: false })],
      };
    });
    broker.handle(shareFetchApi, async (request) => {
      this.requests.push(request);
      const plain = { throttleTimeMs: 0, acquisitionLockTimeoutMs: 30_000, responses: [], nodeEndpoints: [] };
      const errorCode = this.fate() || this.#advance(request.shareSessionEpoch);
      if (errorCode !== 0) return { ...plain, errorCode };
      const partitionsOf = (topics: readonly { partitions: unknown[] }[]): unknown[] => topics.flatMap(({ partitions: list }) => list);
      for (const partition of partitionsOf(request.forgottenTopicsData)) this.#session.delete(partition as number);
      for (const { partitions: list } of request.topics) for (const { partitionIndex } of list) this.#session.add(partitionIndex);
      const refused = this.#acknowledge(request);
      const responses = [...this.#session].map((partitionIndex) => ({
        partitionIndex,
        errorCode: 0,
        acknowledgeErrorCode: refused.has(partitionIndex) ? this.acknowledgeError : 0,
        currentLeader: { leaderId: -1, leaderEpoch: -1 },
        ...this.#acquire(partitionIndex, request.maxRecords),
      }));
      if (responses.every(({ acquiredRecords }) => acquiredRecords.length === 0)) await this.wait(request.maxWaitMs);
      return { ...plain, errorCode: 0, responses: [{ topicId: TOPIC_ID, partitions: responses }] };
    });
    broker.handle(shareAcknowledgeApi, (request) => {
      this.requests.push(request);
      const plain = { throttleTimeMs: 0, responses: [], nodeEndpoints: [] };
      const errorCode = request.shareSessionEpoch === 0 ? 123 : this.#advance(request.shareSessionEpoch);
      if (errorCode !== 0) return { ...plain, errorCode };
      const refused = this.#acknowledge(request);
      if (request.shareSessionEpoch === -1) this.dropSession();
      const partitions2 = [...refused].map((partitionIndex) => ({
        partitionIndex,
        errorCode: this.acknowledgeError,
        currentLeader: { leaderId: -1, leaderEpoch: -1 },
      }));
      return { ...plain, errorCode: 0, responses: [{ topicId: TOPIC_ID, partitions: partitions2 }] };
    });
  }

  /** The broker forgets the session and releases its records. */
  dropSession(): void {
    this.#epoch = 0;
    this.#session.clear();
    for (const record of this.partitions.flat()) if (record.state === 'acquired') record.state = 'available';
  }

  consumer(options: Partial<ShareConsumerOptions> = {}): ShareConsumer {
    const { platform } = this.simulation.node('client');
    const made = new ShareConsumer({ bootstrapServers: 'broker:9092', platform, groupId: 'g', retryBackoffMs: 10, ...options });
    made.subscribe('t');
    return made;
  }

  run<T>(story: () => Promise<T>): Promise<T> {
    return this.simulation.complete(this.broker.listen().then(story));
  }

  wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.simulation.after(delayMs, resolve));
  }

  count(state: string): number {
    return this.partitions.flat().filter((record) => record.state === state).length;
  }

  #advance(epoch: number): number {
    if (epoch === 0) this.dropSession();
    else if (this.#epoch === 0) return 122;
    else if (epoch > 0 && epoch !== this.#epoch) return 123;
    this.#epoch++;
    return 0;
  }

  /** Returns the partitions with acknowledgements, if they are refused. */
  #acknowledge({ topics }: Request): Set<number> {
    const refused = new Set<number>();
    for (const { partitionIndex, acknowledgementBatches } of topics.flatMap(({ partitions }) => partitions)) {
      for (const { firstOffset, lastOffset, acknowledgeTypes: types } of acknowledgementBatches) {
        if (this.acknowledgeError !== 0) refused.add(partitionIndex);
        for (let offset = firstOffset; offset <= lastOffset; offset++) {
          const record = this.partitions[partitionIndex]![offset]!;
          if (record.state !== 'acquired') throw new Error(`${partitionIndex}/${offset} is ${record.state}`);
          const type = types[types.length === 1 ? 0 : offset - firstOffset]!;
          if (type === 4) this.renewals++;
          else record.state = type === 2 ? 'available' : type === 3 ? 'rejected' : 'accepted';
        }
      }
    }
    return refused;
  }

  #acquire(partition: number, maxRecords: number) {
    const records = this.partitions[partition]!;
    const first = records.findIndex(({ state }) => state === 'available');
    if (first < 0) return { records: new Uint8Array(0), acquiredRecords: [] };
    const acquiredRecords: { firstOffset: number; lastOffset: number; deliveryCount: number }[] = [];
    const batches: Uint8Array[] = [];
    const start = first - (first % 5);
    for (let base = start; base < Math.min(records.length, start + maxRecords); base += 5) {
      const builder = new RecordBatchBuilder({ baseOffset: base });
      for (let offset = base; offset < base + 5; offset++) {
        builder.append(1, null, text.encode(`${partition}/${offset}`));
        const record = records[offset]!;
        if (record.state !== 'available') continue;
        record.state = 'acquired';
        const deliveryCount = ++record.count;
        const last = acquiredRecords.at(-1);
        if (last?.lastOffset === offset - 1 && last.deliveryCount === deliveryCount) last.lastOffset = offset;
        else acquiredRecords.push({ firstOffset: offset, lastOffset: offset, deliveryCount });
      }
      const bytes = builder.build().slice();
      if (this.damaged.has(partition) && base === 5) bytes[bytes.length - 1]! ^= 1;
      batches.push(bytes);
    }
    return { records: Buffer.concat(batches), acquiredRecords };
  }
}

async function read(consumer: ShareConsumer, count: number): Promise<ConsumerRecord[]> {
  const records: ConsumerRecord[] = [];
  while (records.length < count) records.push(...(await consumer.poll()));
  return records;
}

test('fetches from a recreated topic only once the group has assigned it', async () => {
  const newTopicId = 'CCCCCCCCCCCCCCCCCCCCCA';
  const world = new ShareWorld(1, 1, 5);
  const consumer = world.consumer({ metadataMaxAgeMs: 100 });
  const requestedIds = (): string[] => world.requests.flatMap(({ topics }) => topics.map(({ topicId }) => topicId));
  await world.run(async () => {
    await read(consumer, 5);
    await consumer.commit();
    world.broker.topics.set('t', { topicId: newTopicId, leaderEpochs: [0] });
    await consumer.poll({ timeoutMs: 3000 });
    expect(requestedIds()).not.toContain(newTopicId);
    world.assignedTopicId = newTopicId;
    await consumer.poll({ timeoutMs: 3000 });
    expect(requestedIds()).toContain(newTopicId);
    await consumer.close();
  });
});

test('refreshes its metadata if the group assigns a recreated topic first', async () => {
  const newTopicId = 'CCCCCCCCCCCCCCCCCCCCCA';
  const world = new ShareWorld(1, 1, 5);
  const consumer = world.consumer();
  await world.run(async () => {
    await read(consumer, 5);
    await consumer.commit();
    world.broker.topics.set('t', { topicId: newTopicId, leaderEpochs: [0] });
    world.assignedTopicId = newTopicId;
    await consumer.poll({ timeoutMs: 3000 });
    expect(world.requests.flatMap(({ topics }) => topics.map(({ topicId }) => topicId))).toContain(newTopicId);
    await consumer.close();
  });
});

test('opens a session with all partitions, and the next fetch takes along the acknowledgements', async () => {
  const world = new ShareWorld(1, 2, 10);
  const consumer = world.consumer({ maxPollRecords: 5 });
  await world.run(async () => {
    let polled = 0;
    while (polled < 20) polled += (await pollProcessed(consumer, { maxRecords: 100 })).count;
    expect(world.count('acquired')).toBe(10);
    await consumer.commit();
    expect(world.count('accepted')).toBe(20);
    const [first, second] = world.requests as Decoded<ShareFetchRequest>[];
    expect(first).toMatchObject({ shareSessionEpoch: 0, maxRecords: 5, batchSize: 5, shareAcquireMode: 1 });
    expect(first?.topics[0]?.partitions).toHaveLength(2);
    const accepted = { firstOffset: 0, lastOffset: 4, acknowledgeTypes: [1] };
    expect(second).toMatchObject({
      shareSessionEpoch: 1,
      topics: [{ partitions: [{ partitionIndex: 0, acknowledgementBatches: [accepted] }, { acknowledgementBatches: [accepted] }] }],
    });
    world.assigned = [1];
    while (consumer.assignment().length === 2) await consumer.poll({ timeoutMs: 100 });
    await consumer.poll({ timeoutMs: 1_000 });
    const forgotten = world.requests.flatMap((request) => ('forgottenTopicsData' in request ? request.forgottenTopicsData : []));
    expect(forgotten).toMatchObject([{ topicId: TOPIC_ID, partitions: [0] }]);
    await consumer.close();
    expect(world.requests.at(-1)?.shareSessionEpoch).toBe(-1);
    expect(world.heartbeats.at(-1)?.memberEpoch).toBe(-1);
    expect(world.heartbeats.filter(({ subscribedTopicNames }) => subscribedTopicNames !== null)).toHaveLength(1);
  });
});

test('reports acknowledgements that the broker refuses, and those of a lost session', async () => {
  const world = new ShareWorld(2, 1, 20);
  const results: AcknowledgementResult[] = [];
  const consumer = world.consumer({
    shareAcknowledgementMode: 'explicit',
    maxPollRecords: 5,
    acknowledgementCommitCallback: (outcome) => void results.push(...outcome),
  });
  await world.run(async () => {
    world.acknowledgeError = 121;
    for (const record of await read(consumer, 5)) consumer.acknowledge(record);
    expect(await consumer.commit()).toMatchObject([
      { topic: 't', partition: 0, offsets: [{ firstOffset: 0, lastOffset: 4 }], error: { name: 'INVALID_RECORD_STATE' } },
    ]);
    world.acknowledgeError = 0;
    const records = await read(consumer, 5);
    for (const record of records.slice(0, 2)) consumer.acknowledge(record);
    world.dropSession();
    expect(await consumer.commit()).toMatchObject([{ error: { name: 'SHARE_SESSION_NOT_FOUND' } }]);
    for (const record of records.slice(2)) consumer.acknowledge(record, 'reject');
    const again = await read(consumer, 5);
    expect(results.map(({ error }) => error?.name)).toEqual(['INVALID_RECORD_STATE', 'SHARE_SESSION_NOT_FOUND', 'SHARE_SESSION_NOT_FOUND']);
    expect(again.map(({ offset, deliveryCount }) => [offset, deliveryCount])).toEqual([5, 6, 7, 8, 9].map((offset) => [offset, 2]));
    expect(world.count('rejected')).toBe(0);
    await consumer.close();
  });
});

test('poll refuses to go on before each record is acknowledged, and returns renewed records again', async () => {
  const world = new ShareWorld(3, 1, 10);
  const consumer = world.consumer({ shareAcknowledgementMode: 'explicit', maxPollRecords: 5 });
  await world.run(async () => {
    const records = await read(consumer, 5);
    await expect(consumer.poll()).rejects.toThrow('5 records of the last poll are not acknowledged');
    for (const [index, record] of records.entries()) consumer.acknowledge(record, index < 2 ? 'renew' : 'accept');
    const renewed = await consumer.poll();
    expect(renewed.records.map(({ offset }) => offset)).toEqual([0, 1]);
    expect([world.renewals, world.count('accepted')]).toEqual([2, 3]);
    await expect(consumer.poll()).rejects.toThrow('2 records');
    for (const record of renewed) consumer.acknowledge(record);
    expect(() => consumer.acknowledge(records[4]!)).toThrow(
      'acknowledge: t-0, offset 4: not a record of the last poll, or acknowledged already',
    );
    expect((await read(consumer, 5))[0]?.offset).toBe(5);
    await consumer.close();
    expect([world.count('accepted'), world.count('available')]).toEqual([5, 5]);
  });
});

test('rejects the records of a damaged batch, and returns those around it', async () => {
  const world = new ShareWorld(4, 1, 15);
  world.damaged.add(0);
  const consumer = world.consumer();
  await world.run(async () => {
    expect((await read(consumer, 5)).map(({ offset }) => offset)).toEqual([0, 1, 2, 3, 4]);
    await consumer.commit();
    await expect(consumer.poll()).rejects.toThrow(/records of t-0 from offset 5: .*They are rejected/);
    expect((await read(consumer, 5)).map(({ offset }) => offset)).toEqual([10, 11, 12, 13, 14]);
    await consumer.commit();
    expect([world.count('accepted'), world.count('rejected')]).toEqual([10, 5]);
    await consumer.close();
  });
});

test('run renews the locks of records that are processed for long, and of those that wait', async () => {
  const world = new ShareWorld(5, 1, 5);
  const consumer = world.consumer({ logLevel: 'silent', shareAcquireMode: 'batch_optimized' });
  await world.run(async () => {
    const seen: number[] = [];
    const running = consumer.run({
      eachMessage: async ({ message }) => {
        seen.push(message.offset);
        await world.wait(20_000);
        if (message.offset === 3) return 'reject';
        if (seen.length === 5) throw new Error('again');
        return undefined;
      },
    });
    await world.wait(130_000);
    await consumer.stop();
    await running;
    expect(seen).toEqual([0, 1, 2, 3, 4, 4]);
    expect(world.renewals).toBeGreaterThan(10);
    expect([world.count('accepted'), world.count('rejected')]).toEqual([4, 1]);
    await consumer.close();
  });
});

test.each(seeds({ short: 40, full: 400 }))(
  'seed %i: no call during run accepts an unfinished record or lets its lock expire',
  async (seed) => {
    const world = new ShareWorld(seed, 1, 10);
    const { random } = world.simulation;
    const consumer = world.consumer({ logLevel: 'silent', shareAcknowledgementMode: random.below(2) === 0 ? 'implicit' : 'explicit' });
    const calls: (() => unknown)[] = [
      () => consumer.commit(),
      () => consumer.unsubscribe(),
      () => consumer.subscribe('t'),
      () => consumer.wakeup(),
      () => consumer.stop(),
    ];
    const processed: number[] = [];
    const expired: number[] = [];
    await world.run(async () => {
      const running = consumer.run({
        recordsConcurrentlyProcessed: 1 + random.below(4),
        stopTimeoutMs: 100_000,
        eachMessage: async ({ message: { offset } }) => {
          const { renewals } = world;
          await world.wait(consumer.acquisitionLockTimeoutMs!);
          if (world.renewals === renewals) expired.push(offset);
          if (random.below(2) === 0) throw new Error('failed');
          processed.push(offset);
        },
      });
      for (let step = 0; step < 4; step++) {
        await world.wait(random.below(20_000));
        await calls[random.below(calls.length)]!();
      }
      await consumer.close({ timeoutMs: 100_000 });
      await running;
    });
    const accepted = world.partitions[0]!.flatMap(({ state }, offset) => (state === 'accepted' ? [offset] : []));
    expect(accepted).toEqual(processed.toSorted((one, other) => one - other));
    expect(expired).toEqual([]);
    expect(world.heartbeats.filter(({ subscribedTopicNames }) => subscribedTopicNames?.length === 0)).toEqual([]);
  },
);

test('stays in its group while its polls return only renewed records', async () => {
  const world = new ShareWorld(8, 1, 5);
  const consumer = world.consumer({ shareAcknowledgementMode: 'explicit', maxPollIntervalMs: 5_000 });
  await world.run(async () => {
    for (let round = 0; round < 10; round++) {
      for (const record of await read(consumer, 5)) consumer.acknowledge(record, 'renew');
      await world.wait(1_000);
    }
    expect(world.heartbeats.filter(({ memberEpoch }) => memberEpoch < 0)).toEqual([]);
    await consumer.close();
  });
});

test('logs a callback that throws, and commit still returns its results', async () => {
  expectLoggedErrors('acknowledgementCommitCallback failed');
  const world = new ShareWorld(9, 1, 5);
  const consumer = world.consumer({
    acknowledgementCommitCallback: () => {
      throw new Error('a bug in the callback');
    },
  });
  await world.run(async () => {
    world.acknowledgeError = 121;
    await read(consumer, 5);
    expect(await consumer.commit()).toMatchObject([{ error: { name: 'INVALID_RECORD_STATE' } }]);
    await consumer.close();
  });
  expect(world.simulation.node('client').logger.lines.join('\n')).toContain('acknowledgementCommitCallback failed');
});

test('stop releases records whose processing does not end', async () => {
  const world = new ShareWorld(6, 1, 5);
  const consumer = world.consumer({ logLevel: 'silent' });
  await world.run(async () => {
    let isAborted = false;
    const running = consumer.run({
      stopTimeoutMs: 1_000,
      eachMessage: ({ signal }) =>
        new Promise<void>(() => {
          signal.addEventListener('abort', () => {
            isAborted = true;
          });
        }),
    });
    await world.wait(3_000);
    await consumer.close();
    await running;
    expect([isAborted, world.count('available')]).toEqual([true, 5]);
  });
});

test('poll throws when the group may not be read, and says which brokers know share groups', async () => {
  const world = new ShareWorld(7, 1, 5);
  const consumer = world.consumer();
  const simulation = new Simulation(7);
  const old = new FakeBroker(simulation.node('broker').platform, 'broker');
  old.handle(findCoordinator, () => ({
    throttleTimeMs: 0,
    coordinators: [{ key: 'g', nodeId: 1, host: 'broker', port: 9092, errorCode: 0, errorMessage: null }],
  }));
  const onOld = new ShareConsumer({ bootstrapServers: 'broker:9092', platform: simulation.node('client').platform, groupId: 'g' });
  await world.run(async () => {
    world.fate = () => 30;
    await expect(read(consumer, 1)).rejects.toMatchObject({ name: 'GROUP_AUTHORIZATION_FAILED' });
    await consumer.close();
  });
  await simulation.complete(
    old.listen().then(async () => {
      onOld.subscribe('t');
      await expect(read(onOld, 1)).rejects.toThrow(/does not support ShareGroupHeartbeat\. Share groups require Apache Kafka 4\.1/);
      await onOld.close();
    }),
  );
});

test.each([1, 2, 3, 4, 5, 6, 7, 8])('seed %i: every record is accepted through lost connections and sessions', async (seed) => {
  const world = new ShareWorld(seed, 3, 100);
  const { random, network } = world.simulation;
  const isExplicit = random.float() < 0.5;
  const consumer = world.consumer({
    shareAcknowledgementMode: isExplicit ? 'explicit' : 'implicit',
    shareAcquireMode: random.float() < 0.5 ? 'record_limit' : 'batch_optimized',
    maxPollRecords: 10,
  });
  network.faults.resetRate = 0.01;
  world.fate = () => {
    const roll = random.float();
    if (roll < 0.03) world.dropSession();
    return roll < 0.95 ? 0 : 133;
  };
  const delivered = new Set<string>();
  await world.run(async () => {
    for (let round = 0; world.count('accepted') < 300 && round < 2_000; round++) {
      for (const record of await consumer.poll({ timeoutMs: 200 })) {
        delivered.add(record.valueText!);
        if (isExplicit) consumer.acknowledge(record, random.float() < 0.9 ? 'accept' : random.float() < 0.5 ? 'release' : 'renew');
        else consumer.processed([record]);
      }
      if (random.float() < 0.1) await consumer.commit();
    }
    network.faults.resetRate = 0;
    await consumer.close();
  });
  expect(world.count('accepted')).toBe(300);
  expect(delivered.size).toBe(300);
});

test.each<[Record<string, unknown>, string]>([
  [{ groupId: undefined }, 'groupId=undefined: expected the name of a share group'],
  [{ shareAcquireMode: 'all' }, "shareAcquireMode='all': expected 'batch_optimized' or 'record_limit'"],
  [{ shareAcknowledgementMode: 1 }, "shareAcknowledgementMode=1: expected 'implicit' or 'explicit'"],
  [{ autoOffsetReset: 'earliest' }, 'autoOffsetReset: cannot be set for a share group. Set share.auto.offset.reset of the group'],
  [{ groupInstanceId: 'i' }, 'groupInstanceId: cannot be set for a share group'],
  [{ acknowledgementCommitCallback: 1 }, 'acknowledgementCommitCallback: expected a function, got 1'],
  [{ maxPolRecords: 1 }, "unknown option 'maxPolRecords'. Did you mean 'maxPollRecords'?"],
])('refuses the options %j by name', (options, message) => {
  expect(() => new ShareWorld(1, 1, 5).consumer(options as Partial<ShareConsumerOptions>)).toThrow(message);
});

test.each<[string, (consumer: ShareConsumer) => unknown, string]>([
  ['subscribe to a pattern', (consumer) => consumer.subscribe({ pattern: /t/ } as unknown as string), 'share groups have no patterns'],
  ['acknowledge in implicit mode', (consumer) => consumer.acknowledge({ topic: 't', partition: 0, offset: 0 }), "'explicit'"],
  [
    'run without a function',
    (consumer) => consumer.run({} as { eachMessage: () => void }),
    'run: eachMessage: expected a function, got undefined',
  ],
  [
    'run with half a deadLetter',
    (consumer) => consumer.run({ eachMessage() {}, deadLetter: { topic: 'd' } }),
    'run: deadLetter.producer: expected',
  ],
  ['run without time', (consumer) => consumer.run({ eachMessage() {}, handlerTimeoutMs: 0 }), 'handlerTimeoutMs=0: expected'],
  ['poll 1.5 records', (consumer) => consumer.poll({ maxRecords: 1.5 }), 'poll: maxRecords=1.5'],
  [
    'close at a number',
    (consumer) => consumer.close(5000 as never),
    'close: expected an object of options such as { timeoutMs: 5000 }, got 5000',
  ],
])('refuses to %s', async (_what, call, message) => {
  const consumer = new ShareWorld(1, 1, 5).consumer();
  await expect((async () => call(consumer))()).rejects.toThrow(message);
});

test('refuses to acknowledge a value that is not a record', () => {
  const consumer = new ShareWorld(1, 1, 5).consumer({ shareAcknowledgementMode: 'explicit' });
  expect(() => consumer.acknowledge(undefined as never)).toThrow('acknowledge: expected { topic, partition }, but got undefined');
});

test('releases the records whose acceptance is not sent when a reader that buffers fails', async () => {
  const world = new ShareWorld(1, 1, 5);
  const consumer = world.consumer();
  await world.run(async () => {
    const loop = consumer[Symbol.asyncIterator]();
    for (let count = 0; count < 3; count++) await loop.next();
    await expect(loop.throw(new Error('down'))).rejects.toThrow('down');
    await consumer.close();
  });
  expect([world.count('accepted'), world.count('available')]).toEqual([0, 5]);
});

const stuckWritable = () => new Writable({ objectMode: true, write() {} });

async function* passOn(records) {
  for await (const record of records) yield record;
}

const streamReaders = {
  pipeline: (consumer) => pipeline(consumer, stuckWritable()),
  'pipeline with records()': (consumer) => pipeline(consumer.records(), stuckWritable()),
  'pipeline with a generator': (consumer) => pipeline(consumer, passOn, stuckWritable()),
  'Readable.from': (consumer) => Readable.from(consumer).toArray(),
  'Readable.from with map': (consumer) => Readable.from(consumer).map(String).toArray(),
  'Duplex.from': (consumer) => Duplex.from(consumer).toArray(),
  'ReadableStream.from': (consumer) => ReadableStream.from(consumer).getReader().read(),
};

const loopReaders = {
  'that an event of a stream begins': (consumer) =>
    new Promise((resolve) => new PassThrough().on('data', () => resolve(passOn(consumer).next())).end('go')),
  'that is the last stage of a pipeline': (consumer) => pipeline(consumer, (records) => passOn(records).next()),
  'in a method named next that Node.js calls': (consumer) =>
    new Promise((resolve) => {
      const next = function () {
        resolve(passOn(consumer).next());
      };
      new EventEmitter().on('job', next).emit('job');
    }),
};

/** No record arrives, because the simulation does not run. */
async function errorAtStart(Kind, options, read) {
  const { platform } = new Simulation(1).node('client');
  const consumer = new Kind({ bootstrapServers: 'broker:9092', platform, groupId: 'g', ...options });
  consumer.subscribe('t');
  const reading = Promise.resolve(read(consumer)).catch((error) => error);
  const outcome = await Promise.race([reading, new Promise((resolve) => setImmediate(resolve))]);
  return outcome instanceof Error ? outcome : null;
}

describe.each([
  ['a share consumer', ShareConsumer, { shareAcknowledgementMode: 'explicit' }],
  ['a consumer', Consumer, { enableAutoCommit: false }],
])('%s', (_, Kind, byHand) => {
  test.each(Object.keys(streamReaders))('refuses %s before the first record, unless the program commits', async (name) => {
    expect(String(await errorAtStart(Kind, {}, streamReaders[name]))).toMatch(/^TypeError: .*read ahead.*; use (run|consumerStream)/);
    expect(await errorAtStart(Kind, byHand, streamReaders[name])).toBeNull();
  });

  test('refuses a stream also if errors have no stack', async () => {
    const limit = Error.stackTraceLimit;
    onTestFinished(() => void (Error.stackTraceLimit = limit));
    Error.stackTraceLimit = 0;
    expect(await errorAtStart(Kind, {}, streamReaders.pipeline)).toBeInstanceOf(TypeError);
    expect(Error.stackTraceLimit).toBe(0);
  });

  test.each(Object.keys(loopReaders))('allows a loop %s', async (name) => {
    expect(await errorAtStart(Kind, {}, loopReaders[name])).toBeNull();
  });
});

test('accepts no record that a stream has only read ahead', async () => {
  const world = new ShareWorld(1, 1, 5);
  const consumer = world.consumer();
  await world.run(async () => {
    await expect(streamReaders.pipeline(consumer)).rejects.toThrow('use run');
    await world.wait(5_000);
    await consumer.close();
  });
  expect(world.count('accepted')).toBe(0);
});

test.each([true, false])('close warns of the last poll unless it is committed: %s', async (commits) => {
  const world = new ShareWorld(1, 1, 5);
  const consumer = world.consumer();
  await world.run(async () => {
    expect((await consumer.poll({ timeoutMs: 10_000 })).records).toHaveLength(5);
    if (commits) await consumer.commit();
    await consumer.close();
  });
  const hasWarned = world.simulation.node('client').logger.lines.join('\n').includes('the last poll is not settled');
  expect([world.count('accepted'), hasWarned]).toEqual(commits ? [5, false] : [0, true]);
});
