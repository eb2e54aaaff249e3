import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import type { Consumer, ConsumerOptions, RunOptions } from '../src/index.js';
import { GroupWorld, offsetCommit } from './group-world.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';

expectLoggedErrors(/^a record could not be processed.* \(topic=t /);

const numbers = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, index) => from + index);
const sorted = (list: number[]): number[] => list.toSorted((left, right) => left - right);
const first = { topic: 't', partition: 0 };

class KeyWorld extends GroupWorld {
  override keepsCommits = true;
  /** Ten keys that are all the same invalid text in UTF-8. */
  override keyOf = (offset: number): Uint8Array | null => Uint8Array.of(0x80 + (offset % 10));

  committed(partition = 0): number {
    return this.commits.findLast((commit) => commit.partition === partition)?.offset ?? 0;
  }

  async running(
    run: RunOptions,
    story: (consumer: Consumer, ended: Promise<void>) => Promise<void>,
    options: Partial<ConsumerOptions> = {},
  ) {
    const consumer = this.consumer({ heartbeatIntervalMs: 200, autoCommitIntervalMs: 0, ...options });
    consumer.subscribe('t');
    await this.run(async () => {
      const ended = consumer.run({ recordsConcurrentlyProcessed: 4, ...run });
      ended.catch(() => {}); // the story looks at it
      await story(consumer, ended);
      await consumer.close();
    });
  }

  async until(isSo: () => boolean): Promise<void> {
    for (let rounds = 0; !isSo(); rounds++) {
      if (rounds === 10_000) throw new Error('it never happened');
      await this.wait(10);
    }
  }
}

test('a slow record holds up its key and the commits, but no other key of later polls', async () => {
  const world = new KeyWorld(1, 1);
  const done: number[] = [];
  const eachMessage = ({ message: { offset } }) => world.wait(offset === 3 ? 5_000 : 1).then(() => done.push(offset));
  await world.running({ eachMessage }, async () => {
    await world.wait(4_000);
    expect(sorted(done)).toEqual(numbers(0, 100).filter((offset) => offset % 10 !== 3));
    expect(world.committed()).toBe(3);
    await world.until(() => world.committed() === 100);
  });
  expect(done.slice(90)).toEqual([3, 13, 23, 33, 43, 53, 63, 73, 83, 93]);
});

test.each([
  ['without a key', null, 25],
  ['with the empty key', new Uint8Array(0), 2],
])('counts the calls of both partitions together: records %s', async (_, key, expected) => {
  const world = new KeyWorld(2, 2);
  world.keyOf = () => key;
  let [busy, most] = [0, 0];
  const eachMessage = async () => {
    most = Math.max(most, ++busy);
    await world.wait(100);
    busy--;
  };
  await world.running({ eachMessage, recordsConcurrentlyProcessed: 25 }, () =>
    world.until(() => world.committed(0) + world.committed(1) === 200),
  );
  expect(most).toBe(expected);
});

test.each([
  ['readAheadBytes', { readAheadBytes: 4_000 }, {}],
  ['fetchMaxBytes', {}, { fetchMaxBytes: 4_000 }],
])('stops reading behind a slow record at %s, and goes on afterwards', async (_, run, options) => {
  const world = new KeyWorld(3, 1);
  const eachMessage = ({ message }) => world.wait(message.offset === 0 ? 5_000 : 1);
  const story = async (consumer: Consumer) => {
    await world.wait(4_000);
    // A poll has ten records, which count about 1,400 bytes.
    expect(await consumer.position(first)).toBe(30);
    await world.until(() => world.committed() === 100);
  };
  await world.running({ eachMessage, ...run }, story, options);
});

test('a stop processes the records that were overtaken, so that the commit has all that are done', async () => {
  const world = new KeyWorld(4, 1);
  const done: number[] = [];
  const eachMessage = ({ message: { offset } }) => world.wait(offset % 10 === 0 ? 500 : 20).then(() => done.push(offset));
  await world.running({ eachMessage }, () => world.until(() => done.length >= 40));
  expect(sorted(done)).toEqual(numbers(0, world.committed()));
  expect(world.committed()).toBeLessThan(60);
});

test.each([
  [400, 20, []],
  [5_000, 0, [0]],
])('a stop begins no record after half of stopTimeoutMs, and abandons calls at its end: calls of %i ms', async (ms, commit, expected) => {
  const world = new KeyWorld(5, 1);
  const signals = new Map<number, AbortSignal>();
  const eachMessage = ({ message: { offset }, signal }) => (signals.set(offset, signal), world.wait(offset % 10 === 0 ? ms : 0));
  await world.running({ eachMessage, stopTimeoutMs: 1_000 }, () => world.until(() => signals.has(99)));
  expect(world.committed()).toBe(commit);
  expect([...signals.keys()].filter((offset) => signals.get(offset)!.aborted)).toEqual(expected);
});

test.each([undefined, { topic: 'dead', producer: () => Promise.reject(new Error('no')) }])(
  'a record that fails for good ends the run, and the commit names it: deadLetter %j',
  async (deadLetter) => {
    const world = new KeyWorld(6, 1);
    const begun: number[] = [];
    const eachMessage = async ({ message: { offset } }) => {
      begun.push(offset);
      await world.wait(offset % 10 === 0 ? 500 : 1);
      if (offset === 35) throw new Error('no');
    };
    await world.running({ eachMessage, retries: 1, deadLetter }, (_, ended) => expect(ended).rejects.toThrow('no'));
    expect(world.committed()).toBe(35);
    expect(begun.filter((offset) => offset % 10 === 5)).toEqual([5, 15, 25, 35, 35]);
  },
);

test('a pause begins no record, and repeats none after the resume', async () => {
  const world = new KeyWorld(7, 1);
  const begun: number[] = [];
  const eachMessage = async ({ message: { offset }, pause }) => {
    begun.push(offset);
    if (offset === 35) pause();
    await world.wait(offset === 0 ? 500 : 1);
  };
  await world.running({ eachMessage }, async (consumer) => {
    await world.wait(3_000);
    expect([begun.at(-1), world.committed()]).toEqual([35, 10]);
    consumer.resume([first]);
    await world.until(() => world.committed() === 100);
  });
  expect(sorted(begun)).toEqual(numbers(0, 100));
});

test.each([1, 4])('a commit in the first call has no record of another partition of the same poll: %i at once', async (count) => {
  const world = new KeyWorld(8, 2);
  let commit = () => Promise.resolve();
  const eachMessage = () => commit().then(() => world.wait(5_000));
  await world.running({ eachMessage, recordsConcurrentlyProcessed: count }, async (consumer) => {
    commit = () => consumer.commit();
    await world.wait(2_000);
    expect(new Set(world.commits.map(({ offset }) => offset))).toEqual(new Set([0]));
  });
});

test.each([
  [{ recordsConcurrentlyProcessed: 0 }, 'recordsConcurrentlyProcessed=0: expected a whole number of at least 1'],
  [{ recordsConcurrentlyProcessed: 2, partitionsConcurrentlyProcessed: 2 }, 'leave out partitionsConcurrentlyProcessed'],
  [{ recordsConcurrentlyProcessed: 2, eachMessage: undefined, eachBatch() {} }, 'needs eachMessage'],
  [{ readAheadBytes: 1 }, 'readAheadBytes needs recordsConcurrentlyProcessed'],
])('refuses %j', async (options, text) => {
  await expect(new KeyWorld(9, 1).consumer().run({ eachMessage() {}, ...options })).rejects.toThrow(text);
});

test.each(seeds({ short: 5, full: 50 }))(
  'seed %i: keeps the order of keys and commits only what is done, whatever happens',
  async (seed) => {
    const world = new KeyWorld(seed, 3);
    const { random } = world.simulation;
    const all = world.assignment;
    const keys = numbers(0, world.end).map(() => random.below(1 + random.below(12)));
    world.keyOf = (offset) => Uint8Array.of(keys[offset]!);
    // Without failures, pauses and seeks, no record may come twice.
    const isCalm = seed % 3 === 0;
    const done = all.map(() => new Set<number>());
    const firstOpen = (partition: number) => numbers(0, world.end + 1).find((offset) => !done[partition]!.has(offset))!;
    const busy = new Set<string>();
    const sought = new Map<number, number>();
    const problems: string[] = [];
    const limit = 2 + random.below(10);
    world.onCommit = (partition, offset) => {
      if (offset > firstOpen(partition)) problems.push(`${partition}@${offset} is committed before ${firstOpen(partition)} is done`);
    };
    const run: RunOptions = {
      recordsConcurrentlyProcessed: limit,
      readAheadBytes: 1 + random.below(10_000),
      retries: 1,
      retryBackoffMs: 50,
      deadLetter: {
        topic: 'dead',
        producer: async ({ headers }) => {
          await world.wait(random.below(100));
          const number = (name: string) => Number(Buffer.from(headers.find(({ key }) => key.endsWith(name))!.value!));
          done[number('.partition')]!.add(number('.offset'));
        },
      },
      eachMessage: async ({ partition, message: { offset } }) => {
        const key = `${partition} ${keys[offset]}`;
        const check = (isWrong: boolean, text: string) => isWrong && problems.push(`${partition}@${offset} ${text}`);
        const before = keys.slice(0, offset).lastIndexOf(keys[offset]!);
        check(before >= 0 && !done[partition]!.has(before), `overtakes ${before}`);
        check(busy.has(key), 'runs together with another record of its key');
        check(busy.add(key).size > limit, 'is one call too many');
        check(isCalm && done[partition]!.has(offset), 'comes twice');
        check((sought.get(partition) ?? offset) !== offset, 'is not the offset of the seek');
        sought.delete(partition);
        await world.wait(random.below(random.below(10) === 0 ? 600 : 100));
        busy.delete(key);
        if (!isCalm && random.below(5) === 0) throw new Error('no');
        done[partition]!.add(offset);
      },
    };
    const rebalance = (assignment: typeof all) => Object.assign(world, { assignment, isRebalancing: true });
    const story = async (consumer: Consumer) => {
      for (let round = 0; round < 15; round++) {
        await world.wait(random.below(500));
        const one = consumer.assignment()[random.below(3)];
        const choice = random.below(isCalm ? 2 : 5);
        if (choice === 0) rebalance(all.filter(() => random.below(3) > 0));
        else if (choice === 1) await consumer.stop().then(() => void consumer.run(run));
        else if (choice === 2 || one === undefined) consumer.resume(consumer.paused());
        else if (choice === 3) consumer.pause([one]);
        else {
          sought.set(one.partition, Math.max(0, firstOpen(one.partition) - random.below(15)));
          consumer.seek(one, sought.get(one.partition)!);
        }
      }
      rebalance(all);
      consumer.resume(consumer.paused());
      await world.until(() => all.every(({ partition }) => world.committed(partition) === world.end));
    };
    await world.running(run, story, {
      maxPollRecords: 1 + random.below(30),
      fetchMaxBytes: seed % 2 === 0 ? 1 + random.below(3_000) : 1_000_000,
      rebalanceListener: { onRevoked: (gone) => gone.forEach(({ partition }) => sought.delete(partition)) },
    });
    expect(problems).toEqual([]);
  },
);

test.each(['key', 'partition', 'key after a seek'])(
  'after a stop that leaves gaps, only a run by key skips the finished records: %s',
  async (next) => {
    const world = new KeyWorld(9, 1);
    const [before, after]: number[][] = [[], []];
    const eachMessage = ({ message: { offset } }) => world.wait(offset % 10 === 0 ? 400 : 1).then(() => before.push(offset));
    await world.running({ eachMessage, stopTimeoutMs: 1_000 }, async (consumer) => {
      await world.until(() => before.includes(99));
      // A broker with a low offset.metadata.max.bytes must still get the offset.
      const usual = world.handlers.get(offsetCommit.key)!;
      world.broker.handle(offsetCommit, (request) => {
        world.fate = () => (request.topics[0].partitions[0].committedMetadata === '' ? 0 : ErrorCode.OFFSET_METADATA_TOO_LARGE);
        return usual(request);
      });
      await consumer.stop();
      expect(world.committed()).toBe(20);
      if (next === 'key after a seek') consumer.seek(first, 20);
      void consumer.run({
        recordsConcurrentlyProcessed: next === 'partition' ? 1 : 4,
        eachMessage: ({ message }) => after.push(message.offset),
      });
      await world.until(() => world.committed() === 100);
    });
    expect(sorted(after)).toEqual(numbers(20, 100).filter((offset) => next !== 'key' || offset % 10 === 0));
  },
);

test('reads 20,000 offsets beyond a blocked key, and a stop there repeats no record', async () => {
  const world = new KeyWorld(10, 1);
  world.end = 20_100;
  const done: number[] = [];
  let isBlocked = true;
  const eachMessage = async ({ message: { offset } }) => {
    if (isBlocked && offset === 0) throw new Error('down');
    done.push(offset);
  };
  await world.running(
    { eachMessage, retries: 1_000 },
    async (consumer) => {
      while (done.length < 18_000) await world.wait(1_000);
      await world.wait(5_000);
      expect(await consumer.position(first)).toBe(20_010);
      await consumer.stop();
      isBlocked = false;
      void consumer.run({ eachMessage, recordsConcurrentlyProcessed: 4 });
      await world.until(() => world.committed() === world.end);
    },
    { autoCommitIntervalMs: 5_000 },
  );
  expect(sorted(done)).toEqual(numbers(0, world.end));
});
