/**
 * The story of batch handlers that resolve a part, throw, pause and return early, in both APIs. No commit may pass a record that the handler
 * has not finished, and only a program that leaves a batch in doubt may get an error.
 */
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { scenePartitions, type Scene, sceneTopics } from './scene.js';

interface Habits {
  readonly autoResolve: boolean | undefined;
  /** `some`: every third record. `backwards`: all at the end, the last one first, as concurrent work can. */
  readonly resolves: 'never' | 'each' | 'some' | 'backwards';
  /** How a call ends before its last record. */
  readonly leaves: 'never' | 'throws' | 'pauses and throws' | 'pauses and returns' | 'returns';
  /** A call pauses after it has finished its batch. */
  readonly slowsDown: boolean;
}

/** A program that is right keeps what it has declared, and its calls show how far they got. */
function isRight({ autoResolve, resolves, leaves, slowsDown }: Habits, api: Scene['api']): boolean {
  if (autoResolve === false) return true;
  if (leaves === 'returns' || leaves === 'pauses and returns') return false;
  if (resolves === 'some') return !slowsDown && (autoResolve === true || api === 'kafkajs');
  return resolves !== 'never' || !slowsDown || autoResolve === true;
}

function habitsOf(scene: Scene): Habits {
  const autoResolve = scene.choose('autoResolve', [undefined, undefined, true, false]);
  const resolves = scene.choose('resolves', autoResolve === false ? ['each'] : ['never', 'each', 'some', 'backwards']);
  // Without a pause or the option, no consumer can see that a call has returned before it has resolved anything. `true` denies it.
  const returns = autoResolve === true ? [] : (['pauses and returns'] as const);
  const mayReturn = autoResolve === false || (autoResolve === undefined && resolves === 'each' && scene.api === 'millrace');
  const leaves = scene.choose('leaves', ['never', 'throws', 'pauses and throws', ...returns, ...(mayReturn ? (['returns'] as const) : [])]);
  return { autoResolve, resolves, leaves, slowsDown: scene.choose('slowsDown', [true, false]) };
}

export async function batches(scene: Scene): Promise<number> {
  const producer = new Producer(scene.observer);
  const log = await Promise.all(
    Array.from({ length: 60 }, async (_, value) => {
      const { topic, partition } = scene.oneOf(scenePartitions);
      return { topic, partition, value, offset: (await producer.send({ topic, partition, value: String(value) })).offset };
    }),
  );
  const habits = habitsOf(scene);
  const finished = new Set<number>();
  const interrupted = new Set<number>();
  let failure: Error | null = null;
  let pauseAll: () => () => void;

  const eachBatch = async ({ batch, messages = batch.messages, resolveOffset, pause }): Promise<void> => {
    const pauseAWhile = (): void => void scene.simulation.after(scene.below(200), scene.oneOf([pause, pauseAll])());
    for (const [index, message] of messages.entries()) {
      const value = Number(String(message.value));
      const canLeave = habits.leaves !== 'never' && (habits.leaves !== 'returns' || index > 0 || habits.autoResolve === false);
      // The retries of a handler that resolves nothing are for its whole batch.
      if (canLeave && interrupted.size < 3 && !interrupted.has(value) && scene.below(8) === 0) {
        interrupted.add(value);
        if (habits.leaves.startsWith('pauses')) pauseAWhile();
        if (habits.leaves.endsWith('returns')) return;
        throw new Error(`record ${value} fails`);
      }
      await scene.wait(scene.below(4));
      finished.add(value);
      if (habits.resolves === 'each' || (habits.resolves === 'some' && index % 3 === 0)) resolveOffset(message.offset);
    }
    if (habits.resolves === 'backwards') for (const { offset } of messages.toReversed()) resolveOffset(offset);
    if (habits.slowsDown) pauseAWhile();
  };

  const run = { eachBatch, eachBatchAutoResolve: habits.autoResolve };
  let close: () => Promise<void>;
  if (scene.api === 'millrace') {
    const consumer = new Consumer({ ...scene.options, groupId: 'g', maxPollRecords: scene.oneOf([7, 500]) });
    consumer.subscribe(sceneTopics);
    pauseAll = () => {
      consumer.pause(consumer.assignment());
      return () => consumer.resume(consumer.paused());
    };
    consumer.run({ ...run, partitionsConcurrentlyProcessed: scene.oneOf([1, 3]) }).catch((error) => (failure = error));
    close = () => consumer.close();
  } else {
    const { kafka, options } = scene.kafkajs();
    const consumer = kafka.consumer({ ...options, groupId: 'g', maxWaitTimeInMs: 500 });
    let isRunning = true;
    consumer.on(consumer.events.STOP, () => (isRunning = false));
    consumer.on(consumer.events.CRASH, ({ payload }) => (failure = payload.error));
    pauseAll = () => {
      const topics = sceneTopics.map((topic) => ({ topic }));
      consumer.pause(topics);
      return () => (isRunning ? consumer.resume(topics) : undefined);
    };
    await consumer.subscribe({ topics: sceneTopics, fromBeginning: true });
    await consumer.run({ ...run, partitionsConsumedConcurrently: scene.oneOf([1, 3]) });
    close = () => consumer.disconnect();
  }

  // Pauses that no call has made must not count against the calls in progress.
  const pausesFromOutside = scene.choose('pauses from outside', [true, false]);
  const endsAfter = scene.oneOf([log.length, 1 + scene.below(log.length)]);
  for (let rounds = 0; finished.size < endsAfter && failure === null; rounds++) {
    scene.demand(rounds < 3_000, `hang: ${finished.size} of ${log.length} records are finished`);
    if (pausesFromOutside && finished.size > 0 && rounds % 5 === 0) pauseAll()();
    await scene.wait(10);
  }
  await close();
  await scene.wait(300);
  const message = (failure as Error | null)?.message;
  if (message !== undefined)
    scene.demand(!isRight(habits, scene.api) && message.includes('without resolving its last offset'), `rejected: run: ${message}`);
  const offsets = await scene.admin.listConsumerGroupOffsets('g');
  for (const { topic, partition, offset, value } of log) {
    const committed = offsets.find((one) => one.topic === topic && one.partition === partition)?.offset ?? 0;
    scene.demand(
      offset >= committed || finished.has(value),
      `loss: offset ${offset} of ${topic}-${partition} is committed, but not finished`,
    );
  }
  return finished.size;
}
