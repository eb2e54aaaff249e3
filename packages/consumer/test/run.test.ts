import { expect, test } from 'vitest';
import type { Consumer, ConsumerOptions, DeadLetterRecord, RunOptions } from '../src/index.js';
import { GroupWorld } from './group-world.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';

expectLoggedErrors(/^a record could not be processed.* \(topic=t /);

const numbers = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, index) => from + index);

/** Runs a consumer of topic `t` until `story` ends, then closes it. */
async function running(
  world: GroupWorld,
  run: RunOptions,
  story: (consumer: Consumer, run: Promise<void>) => Promise<void>,
  options: Partial<ConsumerOptions> = {},
): Promise<void> {
  const consumer = world.consumer({ heartbeatIntervalMs: 20, autoCommitIntervalMs: 100, ...options });
  consumer.subscribe('t');
  await world.run(async () => {
    const ended = consumer.run(run);
    ended.catch(() => {}); // the story looks at it
    await story(consumer, ended);
    await consumer.close();
  });
}

async function until(world: GroupWorld, isSo: () => boolean): Promise<void> {
  for (let rounds = 0; !isSo(); rounds++) {
    if (rounds === 20_000) throw new Error('it never happened');
    await world.wait(10);
  }
}

const lastCommit = (world: GroupWorld, partition = 0): number =>
  world.commits.findLast((commit) => commit.partition === partition)?.offset ?? -1;

test('processes each record of a partition in order and commits what was processed', async () => {
  const world = new GroupWorld(1, 2);
  const seen: number[][] = [[], []];
  await running(
    world,
    {
      eachMessage: async ({ partition, message }) => {
        await world.wait(1);
        seen[partition]!.push(message.offset);
      },
    },
    async (consumer, ended) => {
      await until(world, () => seen.flat().length === 200);
      await consumer.stop();
      await ended;
      expect([lastCommit(world, 0), lastCommit(world, 1)]).toEqual([100, 100]);
    },
  );
  expect(seen).toEqual([numbers(0, 100), numbers(0, 100)]);
});

test('with autoCommitIntervalMs=0 a commit is at most about a second behind', async () => {
  const world = new GroupWorld(18, 1);
  let processed = 0;
  const behind: number[] = [];
  const eachMessage = async (): Promise<void> => {
    await world.wait(100);
    behind.push(++processed - Math.max(0, lastCommit(world)));
  };
  await running(world, { eachMessage }, () => until(world, () => processed === 100), { autoCommitIntervalMs: 0 });
  expect(Math.max(...behind)).toBeLessThanOrEqual(12);
});

test('commits only up to the record in progress, also on close', async () => {
  const world = new GroupWorld(2, 1);
  let processed = -1;
  await running(
    world,
    {
      eachMessage: async ({ message }) => {
        await world.wait(200);
        processed = message.offset;
      },
    },
    async () => {
      await until(world, () => processed === 7);
      expect(lastCommit(world)).toBeLessThanOrEqual(8);
    },
  );
  expect(processed).toBe(8); // close waited for the record in progress
  expect(lastCommit(world)).toBe(9);
});

test('processes as many partitions at the same time as allowed, and one record of each', async () => {
  const world = new GroupWorld(3, 5);
  const busy = new Set<number>();
  const violations: number[] = [];
  let processed = 0;
  let most = 0;
  await running(
    world,
    {
      partitionsConcurrentlyProcessed: 3,
      eachMessage: async ({ partition }) => {
        if (busy.has(partition)) violations.push(partition);
        busy.add(partition);
        most = Math.max(most, busy.size);
        await world.wait(2);
        busy.delete(partition);
        processed++;
      },
    },
    () => until(world, () => processed === 500),
  );
  expect(most).toBe(3);
  expect(violations).toEqual([]);
});

test('repeats a failed record after a wait, while other partitions go on', async () => {
  const world = new GroupWorld(4, 2);
  const seen: number[][] = [[], []];
  const attemptsMs: number[] = [];
  let othersDone = 0;
  await running(
    world,
    {
      partitionsConcurrentlyProcessed: 2,
      eachMessage: ({ partition, message }) => {
        if (partition === 0 && message.offset === 5) {
          attemptsMs.push(world.simulation.timeMs);
          if (attemptsMs.length < 4) throw new Error('not yet');
          othersDone = seen[1]!.length;
        }
        seen[partition]!.push(message.offset);
      },
    },
    () => until(world, () => seen.flat().length === 200),
  );
  expect(seen[0]).toEqual(numbers(0, 100));
  expect(othersDone).toBe(100);
  const waits = attemptsMs.slice(1).map((timeMs, index) => timeMs - attemptsMs[index]!);
  expect(waits[0]).toBeGreaterThan(200);
  expect(waits[2]).toBeGreaterThan(2 * waits[0]!);
});

test('sends a record that fails for good to the dead-letter topic, with its headers and the reason', async () => {
  const world = new GroupWorld(5, 1);
  const letters: DeadLetterRecord[] = [];
  const errors: unknown[] = [];
  const logger = { debug() {}, info() {}, warn() {}, error: (...line: unknown[]) => void errors.push(line) };
  let processed = 0;
  await running(
    world,
    {
      retries: 2,
      retryBackoffMs: 1,
      deadLetter: { topic: 't.dead', producer: { send: async (letter) => letters.push(letter) } },
      eachMessage: ({ message }) => {
        if (message.offset === 3) throw new RangeError('no such customer');
        processed++;
      },
    },
    () => until(world, () => processed === 99),
    { logger },
  );
  expect(errors).toEqual([
    [
      'a record could not be processed, writing it to the dead-letter topic',
      expect.objectContaining({ offset: 3, deadLetterTopic: 't.dead' }),
    ],
  ]);
  expect(letters).toHaveLength(1);
  const { topic, value, headers } = letters[0]!;
  const texts = Object.fromEntries(
    headers.map((header) => [header.key, header.value === null ? null : new TextDecoder().decode(header.value)]),
  );
  expect([topic, new TextDecoder().decode(value!)]).toEqual(['t.dead', '3']);
  expect(texts).toMatchObject({
    trace: 'abc',
    '__consumer.errors.topic': 't',
    '__consumer.errors.partition': '0',
    '__consumer.errors.offset': '3',
    '__consumer.errors.group': 'g',
    '__consumer.errors.exception': 'RangeError',
    '__consumer.errors.message': 'no such customer',
  });
  expect(lastCommit(world)).toBe(100);
});

test('shortens the text of an error, so that the dead letter is not much larger than the record', async () => {
  const world = new GroupWorld(5, 1);
  const letters: DeadLetterRecord[] = [];
  await running(
    world,
    {
      retries: 0,
      deadLetter: { topic: 't.dead', producer: async (letter) => letters.push(letter) },
      eachMessage: ({ message }) => {
        if (message.offset === 0) throw new Error(`not an order: ${'x'.repeat(600_000)}`);
      },
    },
    () => until(world, () => letters.length === 1),
  );
  const [message, stack] = letters[0]!.headers.slice(-2).map(({ value }) => new TextDecoder().decode(value!));
  expect(message!.length + stack!.length).toBeLessThan(10_000);
  expect(message).toMatch(/^not an order: x+…x+$/);
  expect(stack).toContain('run.test.ts');
});

test('does not write a record back to the dead-letter topic that it came from', async () => {
  const world = new GroupWorld(5, 1);
  const letters: DeadLetterRecord[] = [];
  const deadLetter = { topic: 't', producer: async (letter: DeadLetterRecord) => letters.push(letter) };
  await running(world, { retries: 0, deadLetter, eachMessage: () => Promise.reject(new Error('no')) }, (_, ended) =>
    expect(ended).rejects.toThrow('no'),
  );
  expect(letters).toEqual([]);
});

test('without a dead-letter topic, run rejects with the error and the record is not committed', async () => {
  const world = new GroupWorld(6, 1);
  let calls = 0;
  await running(
    world,
    {
      retries: 1,
      retryBackoffMs: 1,
      eachMessage: ({ message }) => {
        if (message.offset !== 42) return;
        calls++;
        throw new Error('no such customer');
      },
    },
    async (consumer, ended) => {
      await expect(ended).rejects.toThrow('no such customer');
      expect([calls, lastCommit(world)]).toEqual([2, 42]);
      // The consumer is still usable, and continues with the record that failed.
      expect((await consumer.poll()).records[0]?.offset).toBe(42);
    },
  );
});

test('an error that says that it is not retriable sends its record to the dead-letter topic at once', async () => {
  const world = new GroupWorld(15, 1);
  const letters: DeadLetterRecord[] = [];
  const calls: number[] = [];
  await running(
    world,
    {
      deadLetter: { topic: 't.dead', producer: async (letter) => letters.push(letter) },
      eachMessage: ({ message }) => {
        calls.push(message.offset);
        if (message.offset === 3) throw Object.assign(new Error('damaged'), { retriable: false });
      },
    },
    () => until(world, () => calls.includes(99)),
  );
  expect(letters).toHaveLength(1);
  expect(calls.filter((offset) => offset === 3)).toHaveLength(1);
});

test('resolves only after a close that nobody awaits has committed', async () => {
  const world = new GroupWorld(16, 1);
  const eachMessage: RunOptions['eachMessage'] = ({ message }) => {
    if (message.offset === 99) void consumer.close();
  };
  const consumer = world.consumer({ autoCommitIntervalMs: 60_000 });
  consumer.subscribe('t');
  await world.run(() => consumer.run({ eachMessage }));
  expect(lastCommit(world)).toBe(100);
});

test('a for await loop ends only after a close that nobody awaits has committed', async () => {
  const world = new GroupWorld(17, 1);
  const consumer = world.consumer({ autoCommitIntervalMs: 60_000 });
  consumer.subscribe('t');
  await world.run(async () => {
    for await (const record of consumer) if (record.offset === 99) void consumer.close();
  });
  expect(lastCommit(world)).toBe(100);
});

test('a failed dead-letter record ends the run and is not committed', async () => {
  const world = new GroupWorld(7, 1);
  const producer = (): Promise<never> => Promise.reject(new Error('the topic is read-only'));
  const eachMessage = (): void => {
    throw new Error('always');
  };
  await running(world, { retries: 0, deadLetter: { topic: 'd', producer }, eachMessage }, async (_consumer, ended) => {
    await expect(ended).rejects.toThrow('the topic is read-only');
  });
  expect(Math.max(0, lastCommit(world))).toBe(0);
});

test('a partition is given up only when its record in progress is processed and committed', async () => {
  const world = new GroupWorld(8, 2);
  const seen: number[] = [];
  let isBusy = false;
  const eachMessage: RunOptions['eachMessage'] = async ({ partition, message }) => {
    if (partition === 0) return;
    isBusy = true;
    await world.wait(500);
    isBusy = false;
    seen.push(message.offset);
  };
  await running(
    world,
    { eachMessage, partitionsConcurrentlyProcessed: 2 },
    async (consumer) => {
      await until(world, () => seen.length === 2 && isBusy);
      world.assignment = world.assignment.slice(0, 1);
      world.isRebalancing = true;
      await until(world, () => consumer.assignment().length === 1);
      expect(isBusy).toBe(false);
      expect(lastCommit(world, 1)).toBe(seen.at(-1)! + 1);
      const count = seen.length;
      await world.wait(3_000);
      expect(seen).toHaveLength(count);
    },
    { rebalanceListener: { onRevoked: () => expect(isBusy).toBe(false) } },
  );
});

test('abandons a call that does not end within stopTimeoutMs and aborts its signal', async () => {
  const world = new GroupWorld(9, 1);
  let signal: AbortSignal | undefined;
  await running(
    world,
    {
      stopTimeoutMs: 2_000,
      eachMessage: async (processing) => {
        if (processing.message.offset < 5) return;
        ({ signal } = processing);
        await new Promise(() => {});
      },
    },
    async (consumer, ended) => {
      await until(world, () => signal !== undefined);
      expect(signal!.aborted).toBe(false);
      const startedMs = world.simulation.timeMs;
      await consumer.stop();
      await ended;
      expect(world.simulation.timeMs - startedMs).toBeLessThan(2_500);
      expect(signal!.aborted).toBe(true);
      expect(lastCommit(world)).toBe(5);
    },
  );
});

test('a record that takes longer than maxPollIntervalMs does not cost the membership', async () => {
  const world = new GroupWorld(10, 1);
  const seen: number[] = [];
  const eachMessage: RunOptions['eachMessage'] = async ({ message }) => {
    if (message.offset === 3) await world.wait(10_000);
    seen.push(message.offset);
  };
  await running(world, { eachMessage }, () => until(world, () => seen.length === 100), {
    maxPollIntervalMs: 2_000,
    sessionTimeoutMs: 3_000,
  });
  expect(seen).toEqual(numbers(0, 100));
  expect(world.generation).toBe(1);
});

test('a partition paused in eachMessage continues behind that record when it is resumed', async () => {
  const world = new GroupWorld(11, 1);
  const seen: number[] = [];
  let resume = (): void => {};
  const eachMessage: RunOptions['eachMessage'] = ({ message, pause }) => {
    seen.push(message.offset);
    if (message.offset === 12) resume = pause();
  };
  await running(world, { eachMessage }, async (consumer) => {
    await until(world, () => consumer.paused().length === 1);
    await world.wait(5_000);
    expect(seen).toEqual(numbers(0, 13));
    resume();
    await until(world, () => seen.length === 100);
  });
  expect(seen).toEqual(numbers(0, 100));
});

test('a seek in eachMessage moves the processing there', async () => {
  const world = new GroupWorld(12, 1);
  const seen: number[] = [];
  let calls = 0;
  const consumers: Consumer[] = [];
  let mostCalls = 0;
  const eachMessage: RunOptions['eachMessage'] = async ({ message }) => {
    mostCalls = Math.max(mostCalls, ++calls);
    if (message.offset === 4) consumers[0]!.seek({ topic: 't', partition: 0 }, 90);
    await world.wait(50);
    seen.push(message.offset);
    calls--;
  };
  await running(world, { eachMessage }, async (consumer) => {
    consumers.push(consumer);
    await until(world, () => seen.includes(99));
  });
  expect(mostCalls).toBe(1);
  expect(seen).toEqual([...numbers(0, 5), ...numbers(90, 100)]);
  expect(lastCommit(world)).toBe(100);
});

test('a call that fails during a stop is no dead letter, although it has no retry left', async () => {
  const world = new GroupWorld(1, 1);
  const letters: DeadLetterRecord[] = [];
  let isBusy = false;
  const eachMessage: RunOptions['eachMessage'] = async ({ message }) => {
    if (message.offset < 3) return;
    isBusy = true;
    await world.wait(1_000);
    throw new Error('the shutdown has closed the database');
  };
  const deadLetter = { topic: 'dead', producer: { send: async (letter: DeadLetterRecord) => void letters.push(letter) } };
  await running(world, { eachMessage, retries: 0, deadLetter }, async (consumer, run) => {
    await until(world, () => isBusy);
    await Promise.all([consumer.stop(), run]);
  });
  expect([letters, lastCommit(world)]).toEqual([[], 3]);
});

test('eachBatch is repeated from the first record that was not resolved', async () => {
  const world = new GroupWorld(13, 1);
  const first: number[] = [];
  let processed = 0;
  const eachBatch: RunOptions['eachBatch'] = ({ messages, resolveOffset }) => {
    first.push(messages[0]!.offset);
    if (first.length === 1) {
      resolveOffset(6);
      throw new Error('half way');
    }
    processed = messages.at(-1)!.offset;
  };
  await running(world, { eachBatch }, () => until(world, () => processed === 99));
  expect(first.slice(0, 2)).toEqual([0, 7]);
  expect(lastCommit(world)).toBe(100);
});

test.each(numbers(1, 13))('seed %i: nothing is lost or out of order through rebalances, failures and stops', async (seed) => {
  const world = new GroupWorld(seed, 4);
  world.keepsCommits = true;
  const all = world.assignment;
  const { random } = world.simulation;
  // An assertion inside eachMessage would only be a failure to repeat.
  const violations: string[] = [];
  /** The offsets processed, by partition. */
  const done: Set<number>[] = all.map(() => new Set());
  const busy = new Set<number>();
  const run: RunOptions = {
    partitionsConcurrentlyProcessed: 1 + random.below(4),
    retryBackoffMs: 5,
    retries: 1_000,
    eachMessage: async ({ partition, message, signal }) => {
      expect(busy.has(partition)).toBe(false);
      busy.add(partition);
      await world.wait(random.below(10) === 0 ? 200 * random.float() : random.float());
      busy.delete(partition);
      if (random.below(20) === 0) throw new Error('by chance');
      expect(signal.aborted).toBe(false);
      // At least once: whatever is behind a processed record was processed before it.
      if (message.offset > 0) expect(done[partition]!.has(message.offset - 1)).toBe(true);
      done[partition]!.add(message.offset);
    },
  };
  const consumer = world.consumer({ heartbeatIntervalMs: 20, autoCommitIntervalMs: random.below(200) });
  consumer.subscribe('t');
  await world.run(async () => {
    let ended = consumer.run(run);
    for (let round = 0; round < 15; round++) {
      await world.wait(200 * random.float());
      const tooFar = world.commits.filter(({ partition, offset }) => !numbers(0, offset).every((one) => done[partition]!.has(one)));
      expect(tooFar).toEqual([]);
      if (random.below(3) === 0) {
        await consumer.stop();
        await ended;
        ended = consumer.run(run);
      } else {
        world.assignment = all.filter(() => random.below(3) > 0);
        world.isRebalancing = true;
      }
    }
    world.assignment = all;
    world.isRebalancing = true;
    await until(world, () => done.every((offsets) => offsets.size === 100));
    await consumer.close();
    await ended;
  });
  expect(violations).toEqual([]);
  expect(all.map(({ partition }) => lastCommit(world, partition))).toEqual([100, 100, 100, 100]);
});

test.each(numbers(1, 21))('seed %i: close commits no record that the for await loop has not yielded', async (seed) => {
  const world = new GroupWorld(seed, 1);
  const consumer = world.consumer({ autoCommitIntervalMs: 60_000 });
  consumer.subscribe('t');
  let yielded = -1;
  await world.run(async () => {
    world.simulation.after(5 + 30 * world.simulation.random.float(), () => void consumer.close());
    for await (const record of consumer) {
      yielded = record.offset;
      await world.wait(world.simulation.random.float());
    }
    await consumer.close();
  });
  expect(lastCommit(world)).toBeLessThanOrEqual(yielded + 1);
});

test.each<[unknown, string]>([
  [undefined, 'run: expected { eachMessage } or { eachBatch }, got undefined'],
  [{}, 'run: expected either eachMessage or eachBatch'],
  [{ eachMessage() {}, eachBatch() {} }, 'run: expected either eachMessage or eachBatch'],
  [{ eachMessage: 'log' }, "run: eachMessage: expected a function, got 'log'"],
  [{ eachMessage() {}, retrys: 3 }, "run: unknown option 'retrys'. Did you mean 'retries'?"],
  [{ eachMessage() {}, deadLetter: 'dead' }, 'run: deadLetter: expected { topic, producer }'],
  [{ eachMessage() {}, deadLetter: { topic: 'dead' } }, 'run: deadLetter.producer: expected a Producer or a function, got undefined'],
  [{ eachBatch() {}, deadLetter: { topic: 'dead', producer() {} } }, 'run: deadLetter needs eachMessage'],
])('refuses the options %j', async (options, message) => {
  const consumer = new GroupWorld(1, 1).consumer();
  consumer.subscribe('t');
  await expect(consumer.run(options as RunOptions)).rejects.toThrow(message);
});

test('poll and a second run are refused while run is active', async () => {
  const world = new GroupWorld(14, 1);
  await running(world, { eachMessage() {} }, async (consumer) => {
    await expect(consumer.poll()).rejects.toThrow('poll: this consumer processes records with run');
    await expect(consumer.run({ eachMessage() {} })).rejects.toThrow('run: this consumer is running already');
  });
});

const deadLetter = { topic: 'dead', producer: () => Promise.resolve() };
const retry = { topic: 'retry', delayMs: 1 };

test.each<[object, string]>([
  [{ retryTopics: [retry] }, 'run: retryTopics needs deadLetter'],
  [{ deadLetter, retryTopics: retry }, 'run: retryTopics: expected a list'],
  [{ deadLetter, retryTopics: ['retry'] }, 'run: retryTopics[0]: expected an object'],
  [{ deadLetter, retryTopics: [{ delayMs: 1 }] }, 'run: retryTopics[0].topic: undefined is not a topic name'],
  [{ deadLetter, retryTopics: [{ topic: 'retry' }] }, 'run: retryTopics[0].delayMs=undefined'],
  [{ deadLetter, retryTopics: [{ topic: 'retry', delay: 1 }] }, "run: retryTopics[0]: unknown option 'delay'"],
  [{ deadLetter, retryTopics: [retry, retry] }, "run: retryTopics[1]: topic 'retry' is used twice"],
  [{ deadLetter, retryTopics: [{ topic: 'dead', delayMs: 1 }] }, "run: retryTopics[0]: topic 'dead' is used twice"],
  [{ deadLetter, retryTopics: [{ topic: 't', delayMs: 1 }] }, "run: topic 't' is subscribed to"],
  [{ deadLetter: { ...deadLetter, topic: 't' }, retryTopics: [retry] }, "run: topic 't' is subscribed to"],
])('refuses the retry topics of %j', async (options, message) => {
  const consumer = new GroupWorld(1, 1).consumer();
  consumer.subscribe('t');
  await expect(consumer.run({ eachMessage: () => {}, ...options })).rejects.toThrow(message);
});

test('refuses retry topics with partitions that are assigned by hand', async () => {
  const consumer = new GroupWorld(1, 1).consumer();
  consumer.assign([{ topic: 't', partition: 0 }]);
  await expect(consumer.run({ eachMessage: () => {}, deadLetter, retryTopics: [retry] })).rejects.toThrow(
    'needs subscribe with topics by name',
  );
});
