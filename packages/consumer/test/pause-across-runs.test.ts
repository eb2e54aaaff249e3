/** A pause survives the end of a run, so the application must be able to end it at any time until the partition is back. */
import { expect, test } from 'vitest';
import type { Consumer, RunOptions } from '../src/index.js';
import { GroupWorld } from './group-world.js';

const at = { topic: 't', partition: 0 };

function threeRecords(): GroupWorld {
  const world = new GroupWorld(1, 1);
  world.end = 3;
  world.keepsCommits = true;
  return world;
}

async function rebalance(world: GroupWorld, assignment: GroupWorld['assignment']): Promise<void> {
  world.assignment = assignment;
  world.isRebalancing = true;
  await world.wait(10_000);
}

const moments = ['stays', 'releases', 'has left', 'has an empty assignment', 'has left without partitions', 'has the partition again'];
const ways: [string, (consumer: Consumer, resume: () => void) => void][] = [
  ['the result of pause()', (_, resume) => resume()],
  ['resume([partition])', (consumer) => consumer.resume([at])],
  ['resume(paused())', (consumer) => consumer.resume(consumer.paused())],
];

test.each(ways.flatMap(([way, end]) => moments.map((moment) => [way, moment, end] as const)))(
  '%s ends a pause while the consumer %s',
  async (_, moment, end) => {
    const world = threeRecords();
    const seen: number[] = [];
    let resume = (): void => {};
    const eachMessage: RunOptions['eachMessage'] = ({ message, pause }) => {
      seen.push(message.offset);
      if (message.offset === 0) resume = pause();
    };
    let seenBeforeResume: number[] = [];
    const reach = (reached: string): void => {
      if (reached !== moment) return;
      seenBeforeResume = [...seen];
      end(consumer, resume);
    };
    const consumer = world.consumer({ rebalanceListener: { onLost: () => reach('releases') } });
    consumer.subscribe('t');
    await world.run(async () => {
      let run = consumer.run({ eachMessage });
      await world.wait(1_000);
      await Promise.all([consumer.stop(), run]);
      reach('stays');
      // Lost partitions are dropped before the listener runs. UNKNOWN_MEMBER_ID makes the member lose them.
      if (moment === 'releases') {
        world.members.clear();
        world.fate = () => 25;
        await expect(consumer.commit([{ ...at, offset: 1 }])).rejects.toThrow();
        world.fate = () => 0;
      }
      await world.wait(5_000);
      expect(world.members.size).toBe(0);
      reach('has left');

      world.assignment = [];
      run = consumer.run({ eachMessage });
      await world.wait(1_000);
      expect(consumer.assignment()).toEqual([]);
      reach('has an empty assignment');
      await Promise.all([consumer.stop(), run]);
      await world.wait(5_000);
      reach('has left without partitions');

      run = consumer.run({ eachMessage });
      await world.wait(1_000);
      await rebalance(world, [at]);
      reach('has the partition again');
      await world.wait(1_000);
      expect([seenBeforeResume, seen, consumer.paused()]).toEqual([[0], [0, 1, 2], []]);
      await Promise.all([consumer.close(), run]);
    });
  },
);

test('a handler that pauses after its partition was revoked and assigned again can resume it', async () => {
  const world = threeRecords();
  const consumer = world.consumer();
  consumer.subscribe('t');
  const pauses: (() => () => void)[] = [];
  await world.run(async () => {
    const run = consumer.run({ eachMessage: ({ pause }) => void pauses.push(pause) });
    await world.wait(1_000);
    const oldResume = pauses[0]!();
    await rebalance(world, []);
    await rebalance(world, [at]);
    const resume = pauses[0]!();
    // The revocation has ended the first pause, so its function must not end the second.
    oldResume();
    expect(consumer.paused()).toEqual([at]);
    resume();
    expect(consumer.paused()).toEqual([]);
    await Promise.all([consumer.close(), run]);
  });
});
