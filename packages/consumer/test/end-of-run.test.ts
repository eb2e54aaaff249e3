/** How long a consumer stays in its group after its run, and what a late commit does. */
import { expect, test } from 'vitest';
import type { Consumer, ConsumerOptions } from '../src/index.js';
import { GroupWorld } from './group-world.js';

const manual = { enableAutoCommit: false };
const at = { topic: 't', partition: 0 };

/** Handles the three records of the topic and stops. Then `story` goes on. */
function afterRun(
  options: Partial<ConsumerOptions>,
  runOptions: { commitWaitMs?: number },
  story: (world: GroupWorld, consumer: Consumer, warnings: string[]) => Promise<void>,
): Promise<void> {
  const world = new GroupWorld(1, 1);
  world.end = 3;
  world.keepsCommits = true;
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (message: string) => void warnings.push(message) };
  const consumer = world.consumer({ maxPollIntervalMs: 60_000, logger, ...options });
  consumer.subscribe('t');
  return world.run(async () => {
    await runFor(world, consumer, runOptions);
    await story(world, consumer, warnings);
    await consumer.close();
  });
}

async function runFor(world: GroupWorld, consumer: Consumer, runOptions = {}): Promise<number[]> {
  const seen: number[] = [];
  const run = consumer.run({ eachMessage: ({ message }) => void seen.push(message.offset), ...runOptions });
  await world.wait(1_000);
  await consumer.stop();
  await run;
  return seen;
}

test.each<[string, Partial<ConsumerOptions>, { commitWaitMs?: number }, number, number]>([
  ['a second with automatic commits', {}, {}, 500, 1_500],
  ['until maxPollIntervalMs for a manual commit', manual, {}, 55_000, 63_000],
  ['until commitWaitMs for a manual commit', manual, { commitWaitMs: 20_000 }, 19_000, 23_000],
  ['less than the usual delay if commitWaitMs says so', manual, { commitWaitMs: 100 }, 0, 500],
])('stays %s', (_, options, runOptions, stillMs, goneMs) =>
  afterRun(options, runOptions, async (world) => {
    await world.wait(stillMs);
    expect(world.members.size).toBe(1);
    await world.wait(goneMs - stillMs);
    expect(world.members.size).toBe(0);
  }),
);

test('warns once while it waits, commits as a member, and then leaves', () =>
  afterRun(manual, {}, async (world, consumer, warnings) => {
    await world.wait(30_000);
    await consumer.commit();
    expect(world.commits).toEqual([{ partition: 0, offset: 3, generation: 1 }]);
    expect(warnings).toEqual([expect.stringContaining('the run has ended with uncommitted records')]);
    await world.wait(3_000);
    expect(world.members.size).toBe(0);
  }));

test("leaves when the application's own transaction has committed the offsets", () =>
  afterRun(manual, {}, async (world) => {
    await world.wait(10_000);
    world.commits.push({ partition: 0, offset: 3, generation: 1 });
    await world.wait(3_000);
    expect(world.members.size).toBe(0);
  }));

test('waits only for stopTimeoutMs once the group rebalances', () =>
  afterRun(manual, {}, async (world) => {
    world.isRebalancing = true;
    await world.wait(15_000);
    expect(world.members.size).toBe(1);
    await world.wait(10_000);
    expect(world.members.size).toBe(0);
  }));

test('commits without a member after it has left, and only what has changed', () =>
  afterRun(manual, { commitWaitMs: 0 }, async (world, consumer) => {
    await world.wait(1_000);
    await consumer.commit();
    await consumer.commit();
    await consumer.commit([{ topic: 't', partition: 0, offset: 1 }]);
    expect(world.commits).toEqual([3, 1].map((offset) => ({ partition: 0, offset, generation: -1 })));
  }));

test('says why a group with other members refuses a commit after it has left', () =>
  afterRun(manual, { commitWaitMs: 0 }, async (world, consumer) => {
    await world.wait(1_000);
    world.fate = () => 25;
    await expect(consumer.commit()).rejects.toThrow("this consumer left group 'g' when its run ended");
    world.fate = () => 30;
    await expect(consumer.commit()).rejects.toMatchObject({
      name: 'GROUP_AUTHORIZATION_FAILED',
      message: expect.not.stringContaining('left group'),
    });
  }));

test.each<[string, number | null, number[]]>([
  ['its position', null, [3, 4]],
  ['its position after a commit that lags behind', 1, [3, 4]],
  ['a commit beyond its position', 4, [4]],
])('a run during the wait goes on at %s', (_, offset, expected) =>
  afterRun(manual, {}, async (world, consumer) => {
    await world.wait(10_000);
    if (offset !== null) await consumer.commit([{ topic: 't', partition: 0, offset }]);
    world.end = 5;
    expect(await runFor(world, consumer)).toEqual(expected);
  }),
);

test.each<[string, number | null, number[]]>([
  ['its position', null, [3, 4]],
  ['a seek', 1, [1, 2, 3, 4]],
])('a run after it has left goes on at %s', (_, offset, expected) =>
  afterRun({}, {}, async (world, consumer) => {
    await world.wait(10_000);
    if (offset !== null) consumer.seek({ topic: 't', partition: 0 }, offset);
    world.end = 5;
    expect(await runFor(world, consumer)).toEqual(expected);
  }),
);

test('close commits a seek that came after it had left', () =>
  afterRun({}, {}, async (world, consumer) => {
    await world.wait(10_000);
    consumer.seek({ topic: 't', partition: 0 }, 1);
    await consumer.close();
    expect(world.commits.at(-1)).toEqual({ partition: 0, offset: 1, generation: -1 });
  }));

test('close commits no seek if commits are manual', () =>
  afterRun(manual, { commitWaitMs: 0 }, async (world, consumer) => {
    await world.wait(1_000);
    consumer.seek(at, 1);
    await consumer.close();
    expect(world.commits).toEqual([]);
  }));

test.each<[string, number | null, number[]]>([
  ['a late commit that the coordinator does not return', null, [4]],
  ['a seek, despite a later commit', 1, [1, 2, 3, 4]],
])('a run during the wait goes on at %s', (_, sought, expected) =>
  afterRun(manual, {}, async (world, consumer) => {
    await world.wait(10_000);
    world.keepsCommits = false;
    if (sought !== null) consumer.seek(at, sought);
    await consumer.commit([{ ...at, offset: 4 }]);
    world.end = 5;
    expect(await runFor(world, consumer)).toEqual(expected);
  }),
);

test('a run after it has left does not go back to its own commit that lags behind', () =>
  afterRun(manual, { commitWaitMs: 0 }, async (world, consumer) => {
    await world.wait(1_000);
    await consumer.commit([{ ...at, offset: 1 }]);
    world.end = 5;
    expect(await runFor(world, consumer)).toEqual([3, 4]);
  }));

test('a run after it has left goes on at a seek from the wait, although another member has committed since', () =>
  afterRun(manual, { commitWaitMs: 5_000 }, async (world, consumer) => {
    consumer.seek(at, 1);
    await world.wait(10_000);
    world.commits.push({ partition: 0, offset: 3, generation: 2 });
    expect(await runFor(world, consumer)).toEqual([1, 2]);
  }));

test("a replay that stops and runs again does not skip to the group's old offset", async () => {
  const world = new GroupWorld(1, 1);
  world.end = 3;
  world.keepsCommits = true;
  world.commits.push({ partition: 0, offset: 4, generation: 0 });
  const consumer = world.consumer({ ...manual, rebalanceListener: { onAssigned: () => consumer.seek(at, 0) } });
  consumer.subscribe('t');
  await world.run(async () => {
    expect(await runFor(world, consumer)).toEqual([0, 1, 2]);
    await world.wait(100);
    world.end = 5;
    expect(await runFor(world, consumer)).toEqual([3, 4]);
    await consumer.close();
  });
});

test.each([
  ['subscribe', 'awaited'],
  ['subscribe', 'not awaited'],
  ['assign', 'awaited'],
])('with %s, close keeps a commit that skips a failed record and is %s', async (way, commit) => {
  const world = new GroupWorld(1, 1);
  const consumer = world.consumer({ logger: { debug() {}, info() {}, warn() {}, error() {} } });
  if (way === 'assign') consumer.assign([at]);
  else consumer.subscribe('t');
  await world.run(async () => {
    const eachMessage = ({ message }) => (message.offset === 7 ? Promise.reject(new Error('bad record')) : undefined);
    await expect(consumer.run({ eachMessage, retries: 0 })).rejects.toThrow('bad record');
    const committed = consumer.commit([{ ...at, offset: 8 }]);
    if (commit === 'awaited') await committed;
    await consumer.close();
  });
  expect(world.commits.at(-1)).toMatchObject({ offset: 8 });
});

test.each<[Partial<ConsumerOptions>, number, number[]]>([
  [{}, 4, [4]],
  [{}, 1, [1, 2, 3, 4]],
  [manual, 4, [4]],
  [manual, 1, [3, 4]],
])('with %j and a commit of offset %i right after a run, the next run gets %j', (options, offset, expected) =>
  afterRun(options, {}, async (world, consumer) => {
    world.end = 5;
    await consumer.commit([{ ...at, offset }]);
    expect(await runFor(world, consumer)).toEqual(expected);
  }),
);
