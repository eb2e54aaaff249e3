/** A consumer begins work only while its group cannot have removed it. */
import { heartbeatApi } from '@millrace/protocol/messages/heartbeat';
import { describe, expect, test } from 'vitest';
import type { Consumer, ConsumerOptions } from '../src/index.js';
import { GroupWorld } from './group-world.js';

type Work = (given?: unknown) => Promise<void>;

const ways: Record<string, (consumer: Consumer, work: Work) => Promise<void>> = {
  eachMessage: (consumer, work) => consumer.run({ eachMessage: work }),
  eachBatch: (consumer, work) => consumer.run({ eachBatch: work }),
  'a run by key': (consumer, work) => consumer.run({ eachMessage: work, recordsConcurrentlyProcessed: 2 }),
  retries: (consumer, work) =>
    consumer.run({
      retries: 1_000,
      retryBackoffMs: 10,
      retryBackoffMaxMs: 10,
      eachMessage: () => work().then(() => Promise.reject(new Error('down'))),
    }),
  async 'for await'(consumer, work) {
    for await (const record of consumer) await work(record);
  },
  async poll(consumer, work) {
    for (;;) {
      const records = await consumer.poll({ maxRecords: 1 }).catch(() => null);
      if (records === null) return;
      for (const record of records) await work(record);
    }
  },
};

interface Stage {
  readonly world: GroupWorld;
  readonly consumer: Consumer;
  /** The number of calls that begin in this time. */
  callsIn(ms: number): Promise<number>;
  /** Closes the client's connections and refuses new ones, or ends that. */
  cut(isCut: boolean): void;
}

/** Tells the story of a consumer with a backlog, whose calls take 100 ms. */
async function tell(way: string, options: Partial<ConsumerOptions>, story: (stage: Stage) => Promise<void>): Promise<void> {
  const world = new GroupWorld(1, 1);
  world.end = 100_000;
  const { network } = world.simulation;
  const consumer = world.consumer({ enableAutoCommit: false, ...options });
  consumer.subscribe('t');
  let calls = 0;
  const callsIn = async (ms: number): Promise<number> => {
    const before = calls;
    await world.wait(ms);
    return calls - before;
  };
  const cut = (isCut: boolean): void => {
    network.reject('client', 'broker', isCut);
    if (isCut) network.reset('client', 'broker');
  };
  await world.run(async () => {
    const reading = ways[way]!(consumer, () => (calls++, world.wait(100)));
    expect(await callsIn(550)).toBeGreaterThan(0);
    await story({ world, consumer, callsIn, cut });
    await Promise.all([consumer.close({ timeoutMs: 1_000 }), reading]);
  });
}

const refuseHeartbeats = (world: GroupWorld, errorCode: number): void =>
  world.broker.handle(heartbeatApi, () => ({ throttleTimeMs: 0, errorCode }));

describe.each(Object.keys(ways))('%s', (way) => {
  test('waits from the close of the connection until a heartbeat succeeds, without a rebalance', () =>
    tell(way, {}, async ({ world, callsIn, cut }) => {
      cut(true);
      await world.wait(10);
      expect(await callsIn(4_000)).toBe(0);
      cut(false);
      expect(await callsIn(2_500)).toBeGreaterThan(0);
      expect(world.generation).toBe(1);
    }));

  test('waits after a whole session without a confirmation', () =>
    tell(way, { sessionTimeoutMs: 6_000 }, async ({ world, callsIn }) => {
      refuseHeartbeats(world, 14);
      await world.wait(4_500);
      expect(await callsIn(500)).toBeGreaterThan(0);
      await world.wait(500);
      expect(await callsIn(5_000)).toBe(0);
      refuseHeartbeats(world, 0);
      expect(await callsIn(3_500)).toBeGreaterThan(0);
    }));
});

test.each([{ groupInstanceId: 'a' }, { sessionTimeoutMs: 45_000 }])('a member with %j goes on after its connection has closed', (options) =>
  tell('retries', options, async ({ world, callsIn, cut }) => {
    cut(true);
    await world.wait(3_000);
    expect(await callsIn(1_000)).toBeGreaterThan(0);
    cut(false);
  }),
);

test('a cooperative member goes on during a join that takes longer than its session', () =>
  tell('eachMessage', { sessionTimeoutMs: 6_000 }, async ({ world, callsIn }) => {
    world.beforeJoinResponse = () => world.wait(30_000);
    world.isRebalancing = true;
    for (let second = 0; second < 25; second++) expect(await callsIn(1_000)).toBeGreaterThan(5);
    expect(world.generation).toBe(1);
  }));

test('a frozen process begins no call with what it knew before', () =>
  tell('eachMessage', {}, async ({ world, callsIn }) => {
    refuseHeartbeats(world, 14);
    world.simulation.node('client').pause(50_000);
    await world.wait(200);
    expect(await callsIn(55_000)).toBe(0);
  }));

test('a stop does not wait for the confirmation', () =>
  tell('eachMessage', {}, async ({ world, consumer, cut }) => {
    cut(true);
    await world.wait(1_000);
    let hasStopped = false;
    void consumer.stop().then(() => (hasStopped = true));
    await world.wait(100);
    expect(hasStopped).toBe(true);
  }));

test('a long wait is logged, and health reports it until it ends', () =>
  tell('eachMessage', {}, async ({ world, consumer, cut }) => {
    const linesWith = (text: string): string[] => world.simulation.node('client').logger.lines.filter((line) => line.includes(text));
    refuseHeartbeats(world, 14);
    cut(true);
    cut(false);
    await world.wait(3_000);
    expect([(await consumer.health()).problemCodes, linesWith('processing is paused')]).toEqual([[], []]);
    await world.wait(10_000);
    expect(await consumer.health()).toMatchObject({
      problemCodes: ['NOT_IN_GROUP'],
      problems: [expect.stringContaining("for the coordinator of group 'g' to confirm its membership")],
    });
    refuseHeartbeats(world, 0);
    await world.wait(1_500);
    expect((await consumer.health()).problemCodes).toEqual([]);
    expect([linesWith('processing is paused').length, linesWith('processing continues').length]).toEqual([1, 1]);
  }));
