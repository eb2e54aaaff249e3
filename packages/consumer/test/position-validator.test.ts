import { FakeBroker } from '@millrace/network-client/fake-broker';
import { memoryLogger } from '@millrace/platform/memory';
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode, RecordBatchBuilder } from '@millrace/protocol';
import { fetchApi } from '@millrace/protocol/messages/fetch';
import { listOffsetsApi } from '@millrace/protocol/messages/list-offsets';
import { offsetForLeaderEpochApi } from '@millrace/protocol/messages/offset-for-leader-epoch';
import { expect, test } from 'vitest';
import { Consumer, type ConsumerOptions } from '../src/index.js';

const at = { topic: 't', partition: 0 };
const LEADER_EPOCH_POSITION = 12;

/** One partition, whose log is the leader epoch of each offset. */
class EpochWorld {
  readonly simulation = new Simulation(1);
  readonly broker = new FakeBroker(this.simulation.node('broker').platform, 'broker');
  readonly topic = { topicId: 'BBBBBBBBBBBBBBBBBBBBBA', leaderEpochs: [1] };
  readonly logger = memoryLogger(this.simulation.node('client').platform.clock);
  readonly consumer: Consumer;
  log = [0, 0, 1, 1];
  onQuestion: () => object | void = () => {};

  constructor(options: Partial<ConsumerOptions> = {}) {
    const { broker, topic } = this;
    broker.topics.set('t', topic);
    broker.handle(fetchApi, async ({ topics: [asked] }) => {
      const { fetchOffset, currentLeaderEpoch } = asked!.partitions[0]!;
      const errorCode = asked!.topicId === topic.topicId ? this.#fence(currentLeaderEpoch) : ErrorCode.UNKNOWN_TOPIC_ID;
      const records = errorCode === 0 ? this.#read(fetchOffset) : new Uint8Array(0);
      const partition = { partitionIndex: 0, errorCode, highWatermark: this.log.length, abortedTransactions: null, records };
      if (records.length === 0) await new Promise<void>((resolve) => this.simulation.after(100, resolve));
      return { throttleTimeMs: 0, errorCode: 0, sessionId: 0, responses: [{ topicId: asked!.topicId, partitions: [partition] }] };
    });
    broker.handle(offsetForLeaderEpochApi, ({ topics }) => {
      const { leaderEpoch: asked, currentLeaderEpoch } = topics[0]!.partitions[0]!;
      const endOffset = this.log.filter((epoch) => epoch <= asked).length;
      const end = { partition: 0, errorCode: this.#fence(currentLeaderEpoch!), leaderEpoch: this.log[endOffset - 1] ?? asked, endOffset };
      return { throttleTimeMs: 0, topics: [{ topic: 't', partitions: [{ ...end, ...this.onQuestion() }] }] };
    });
    broker.handle(listOffsetsApi, () => ({
      throttleTimeMs: 0,
      topics: [{ name: 't', partitions: [{ partitionIndex: 0, errorCode: 0, timestamp: -1, offset: 0, leaderEpoch: 0 }] }],
    }));
    const { platform } = this.simulation.node('client');
    this.consumer = new Consumer({
      bootstrapServers: 'broker:9092',
      platform,
      logger: this.logger,
      ...options,
    });
    this.consumer.assign([at]);
    this.consumer.seek(at, 0);
  }

  /** Reads the whole log, lets a leader with another one take over, and goes on with the story. */
  afterElection(log: number[], story: () => Promise<void>): Promise<void> {
    return this.simulation.complete(
      this.broker.listen().then(async () => {
        expect(await this.read()).toEqual(['0/0', '1/0', '2/1', '3/1']);
        expect(this.broker.seen.get('OffsetForLeaderEpoch')).toBeUndefined();
        this.log = log;
        this.topic.leaderEpochs = [2];
        await story();
      }),
    );
  }

  /** Offsets and epochs. */
  async read(): Promise<string[]> {
    const { records } = await this.consumer.poll({ timeoutMs: 5_000 });
    return records.length === 0 ? [] : [...records.map(({ offset, leaderEpoch }) => `${offset}/${leaderEpoch}`), ...(await this.read())];
  }

  #fence(epoch: number): number {
    return epoch === this.topic.leaderEpochs[0] ? 0 : ErrorCode.FENCED_LEADER_EPOCH;
  }

  #read(offset: number): Uint8Array {
    if (offset >= this.log.length) return new Uint8Array(0);
    const builder = new RecordBatchBuilder({ baseOffset: offset });
    builder.append(1, null, null);
    const bytes = builder.build().slice();
    new DataView(bytes.buffer).setInt32(LEADER_EPOCH_POSITION, this.log[offset]!);
    return bytes;
  }
}

test.each<[string, number[], string[], string | null]>([
  ['has all records', [0, 0, 1, 1, 2], ['4/2'], null],
  ['lacks the last record', [0, 0, 1, 2, 2], ['3/2', '4/2'], 'truncated to offset 3, before the position 4'],
  ['has fewer records', [0, 2], ['1/2'], 'truncated to offset 1'],
  ['has more records of an earlier epoch', [0, 0, 0, 0, 0, 2], ['2/0', '3/0', '4/0', '5/2'], 'truncated to offset 2'],
])('reads every new record of a leader that %s', async (_, log, expected, warning) => {
  const world = new EpochWorld();
  await world.afterElection(log, async () => expect(await world.read()).toEqual(expected));
  expect(world.logger.lines).toEqual(warning === null ? [] : [expect.stringContaining(warning)]);
});

test("throws after a truncation with autoOffsetReset 'none', until the application seeks", async () => {
  const world = new EpochWorld({ autoOffsetReset: 'none' });
  await world.afterElection([0, 0, 1, 2, 2], async () => {
    for (let count = 0; count < 2; count++) await expect(world.read()).rejects.toThrow('the log was truncated to offset 3');
    world.consumer.seek(at, 3);
    expect(await world.read()).toEqual(['3/2', '4/2']);
  });
});

test.each([{ leaderEpoch: -1 }, { endOffset: -1 }])('follows autoOffsetReset if the leader responds with %o', async (end) => {
  const plain = new EpochWorld();
  plain.onQuestion = () => end;
  await plain.afterElection([2], () => expect(plain.read()).rejects.toThrow(/does not know epoch 1 of offset 4: .* set autoOffsetReset/));
  const world = new EpochWorld({ autoOffsetReset: 'earliest' });
  world.onQuestion = () => end;
  await world.afterElection([2], async () => expect(await world.read()).toEqual(['0/2']));
  const strict = new EpochWorld({ autoOffsetReset: 'none' });
  strict.onQuestion = () => end;
  await strict.afterElection([2], () => expect(strict.read()).rejects.toThrow('the leader does not know epoch 1 of offset 4'));
});

test('keeps the position of a seek while the question is in flight', async () => {
  const world = new EpochWorld();
  world.onQuestion = () => world.consumer.seek(at, 4 + 1);
  await world.afterElection([0, 2, 2, 2, 2, 2], async () => expect(await world.read()).toEqual(['5/2']));
});

test('asks again if yet another leader takes over meanwhile', async () => {
  const world = new EpochWorld();
  world.onQuestion = () => {
    world.log = [0, 0, 1, 3, 3];
    world.topic.leaderEpochs = [3];
  };
  await world.afterElection([0, 0, 1, 1, 2], async () => expect(await world.read()).toEqual(['3/3', '4/3']));
});

test('goes on without the question if the broker is too old for it', async () => {
  const world = new EpochWorld();
  world.broker.maxVersions.set(offsetForLeaderEpochApi.key, 2);
  await world.afterElection([0, 0, 1, 1, 2], async () => expect(await world.read()).toEqual(['4/2']));
  expect(world.broker.seen.get('OffsetForLeaderEpoch')).toBeUndefined();
});

test('reads a topic that was created again from its beginning', async () => {
  const world = new EpochWorld({ autoOffsetReset: 'latest' });
  await world.afterElection([0, 0, 1, 1, 1], async () => {
    Object.assign(world.topic, { topicId: 'CCCCCCCCCCCCCCCCCCCCCA', leaderEpochs: [1] });
    expect(await world.read()).toEqual(['0/0', '1/0', '2/1', '3/1', '4/1']);
  });
  expect(world.logger.lines).toEqual([expect.stringContaining('deleted and created again')]);
});

test('run by key processes the records that replace truncated ones, after the call in progress', async () => {
  const world = new EpochWorld();
  const done: string[] = [];
  const eachMessage = async ({ message: { offset, leaderEpoch } }) => {
    if (offset === 3 && leaderEpoch === 1) {
      world.log = [0, 0, 2, 2, 2];
      world.topic.leaderEpochs = [2];
      await new Promise<void>((resolve) => world.simulation.after(5_000, resolve));
    }
    done.push(`${offset}/${leaderEpoch}`);
    if (offset === 4) void world.consumer.stop();
  };
  await world.simulation.complete(world.broker.listen().then(() => world.consumer.run({ eachMessage, recordsConcurrentlyProcessed: 4 })));
  expect(done).toEqual(['0/0', '1/0', '2/1', '3/1', '2/2', '3/2', '4/2']);
});

test('ignores the end of an epoch that arrives after a seek', () => {
  const world = new EpochWorld({ autoOffsetReset: 'none' });
  world.onQuestion = () => world.consumer.seek(at, 4);
  return world.afterElection([0, 0, 1, 2, 2], async () => expect(await world.read()).toEqual(['4/2']));
});
