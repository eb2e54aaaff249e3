/** The consumers of both APIs behind one interface, and the story of a group whose members come and go. */
import { resultsOf } from '@millrace/admin/internal';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { scenePartitions, type Scene, sceneTopics } from './scene.js';

interface Plan {
  readonly groupProtocol: 'classic' | 'consumer';
  readonly way: 'each message' | 'each batch' | 'own commits' | 'concurrent';
  readonly fromBeginning: boolean;
  /** Handlers fail for some records, and pause their partitions for a while. */
  readonly isUnsteady: boolean;
  /** With it, some calls of unsteady handlers hang. Only our own API has the option. */
  readonly handlerTimeoutMs: number | undefined;
  handle(value: number, call: Call): Promise<void>;
}

interface Call {
  readonly pause: () => () => void;
  readonly signal: AbortSignal;
  /** Tries to mark the records of the call as processed. */
  claim(): Promise<void>;
}

/** Ends only after the run has given the call up. An attempt that has timed out must then be unable to mark its records. */
async function hang(scene: Scene, timeoutMs: number, { signal, claim }: Call, problems: string[]): Promise<never> {
  await scene.wait(timeoutMs + 1);
  if (!signal.aborted) problems.push('the signal of a call that hangs is not aborted');
  await scene.wait(scene.below(60));
  if (signal.reason?.name === 'TimeoutError') {
    const error = await scene.track('a late commit', claim());
    if (!/handlerTimeoutMs|is closed/.test(String(error?.message))) problems.push(`an attempt that has timed out is not fenced: ${error}`);
  }
  throw new Error('too late');
}

/** Starts a member, and returns the function that closes it. */
async function join(scene: Scene, plan: Plan, pattern?: RegExp): Promise<() => Promise<void>> {
  const { groupProtocol, way, fromBeginning, isUnsteady, handlerTimeoutMs, handle } = plan;
  const autoCommit = way !== 'own commits';
  const groupId = pattern === undefined ? 'g' : 'other';
  const handlers = (commit: (topic: string, partition: number, offset: number) => Promise<void>) =>
    way === 'each batch'
      ? {
          // An unsteady handler returns early.
          ...(isUnsteady && { eachBatchAutoResolve: false }),
          async eachBatch({ batch, messages = batch.messages, topic, partition, resolveOffset, pause, signal }) {
            const claim = (): Promise<void> => {
              resolveOffset(messages.at(-1).offset);
              return commit(topic, partition, messages.at(-1).offset + 1);
            };
            for (const { value, offset } of messages) {
              await handle(Number(String(value)), { pause, signal, claim });
              if (isUnsteady) resolveOffset(offset);
              if (isUnsteady && scene.below(20) === 0) return void scene.simulation.after(scene.below(200), pause());
            }
          },
        }
      : {
          async eachMessage({ topic, partition, message, pause, signal }) {
            const claim = (): Promise<void> => commit(topic, partition, Number(message.offset) + 1);
            await handle(Number(String(message.value)), { pause, signal, claim });
            if (!autoCommit) void scene.track('commit', claim());
          },
        };
  scene.note('join');
  if (scene.api === 'millrace') {
    const consumer = new Consumer({
      ...scene.options,
      ...(groupProtocol === 'classic' && { sessionTimeoutMs: 3_000, heartbeatIntervalMs: 400, partitionAssignors: ['range'] }),
      groupId,
      groupProtocol,
      maxPollIntervalMs: 8_000,
      maxPollRecords: scene.oneOf([7, 500]),
      enableAutoCommit: autoCommit,
      autoOffsetReset: fromBeginning ? 'earliest' : 'latest',
    });
    consumer.subscribe(pattern === undefined ? sceneTopics : { pattern });
    const running = consumer.run({
      ...handlers((topic, partition, offset) => consumer.commit([{ topic, partition, offset }])),
      ...(way === 'concurrent' && { recordsConcurrentlyProcessed: 6, stopTimeoutMs: 200 }),
      handlerTimeoutMs,
      retryBackoffMs: 30,
    });
    void scene.track('run', running).then((error) => scene.demand(error === null, `rejected: run: ${error?.message}`));
    return () => consumer.close({ timeoutMs: 8_000 });
  }
  const { kafka, options } = scene.kafkajs();
  const session = groupProtocol === 'classic' && { sessionTimeout: 3_000, heartbeatInterval: 400 };
  const consumer = kafka.consumer({ ...options, ...session, groupId, groupProtocol, rebalanceTimeout: 8_000, maxWaitTimeInMs: 500 });
  consumer.on(consumer.events.CRASH, ({ payload }) => scene.note(`crash, restart=${payload.restart}: ${payload.error.message}`));
  while (await scene.track('subscribe', consumer.subscribe({ topics: pattern === undefined ? sceneTopics : [pattern], fromBeginning })))
    await scene.recover();
  let hasBegun = false;
  const running = consumer.run({
    ...handlers((topic, partition, offset) => consumer.commitOffsets([{ topic, partition, offset: String(offset) }])),
    autoCommit,
    autoCommitThreshold: scene.oneOf([null, 10]),
    partitionsConsumedConcurrently: way === 'concurrent' ? 3 : 1,
  });
  void scene.track('run', running).then(() => (hasBegun = true));
  if (pattern !== undefined) await scene.until('run resolves', () => hasBegun, 10_000);
  return () => consumer.disconnect();
}

export async function group(scene: Scene): Promise<number> {
  const producer = new Producer(scene.observer);
  const log: { topic: string; partition: number; offset: number; key: string; value: number }[] = [];
  const write = async (count: number, partitions = scenePartitions): Promise<void> => {
    const sent = Array.from({ length: count }, async () => {
      const { topic, partition } = scene.oneOf(partitions);
      const key = `${topic}-${partition}/${scene.oneOf([0, scene.below(20)])}`;
      const record = { topic, partition, key, value: log.length, offset: Infinity };
      log.push(record);
      record.offset = (await producer.send({ topic, partition, key, value: String(record.value) })).offset;
    });
    await Promise.all(sent);
  };
  const processed: typeof log = [];
  const isDone = (): boolean => new Set(processed).size === log.length;
  const way = scene.choose('way', ['each message', 'each batch', 'own commits', 'concurrent']);
  const callMs = way === 'concurrent' ? 80 : scene.choose('call', [3, 25]);
  const failures = new Map<number, number>();
  const problems: string[] = [];
  const plan: Plan = {
    way,
    groupProtocol: scene.choose('protocol', ['classic', 'consumer']),
    fromBeginning: scene.choose('fromBeginning', [true, false]),
    isUnsteady: scene.choose('unsteady', [true, false]),
    // The longer limit leaves room for a whole batch.
    handlerTimeoutMs:
      scene.api === 'millrace' ? scene.choose('handlerTimeoutMs', [undefined, way === 'each batch' ? 2_500 : 300]) : undefined,
    async handle(value, call) {
      const { pause } = call;
      if (plan.handlerTimeoutMs !== undefined && plan.isUnsteady && !failures.has(value) && scene.below(30) === 0) {
        failures.set(value, 0);
        await hang(scene, plan.handlerTimeoutMs, call, problems);
      }
      if (plan.isUnsteady && scene.below(25) === 0) scene.simulation.after(scene.below(200), pause());
      await scene.wait(scene.below(callMs));
      // Four failures use up the retries of an impatient kafkajs consumer, which then crashes and starts again.
      const left = failures.get(value) ?? (plan.isUnsteady && scene.below(20) === 0 ? scene.oneOf([1, 1, 4]) : 0);
      failures.set(value, left - 1);
      if (left > 0) throw new Error(`record ${value} fails`);
      processed.push(log[value]!);
      scene.disturb(60);
    },
  };
  const checkCommits = async (isComplete: boolean): Promise<void> => {
    const offsets = await scene.admin.listConsumerGroupOffsets('g');
    for (const record of log) {
      const { offset = 0 } = offsets.find(({ topic, partition }) => topic === record.topic && partition === record.partition) ?? {};
      const place = `offset ${record.offset} of ${record.topic}-${record.partition}`;
      if (record.offset < offset) scene.demand(processed.includes(record), `loss: ${place} is committed, but not processed`);
      else scene.demand(!isComplete, `commits: ${place} is processed, but not committed`);
    }
  };

  if (!plan.fromBeginning && scene.isCalm && way !== 'own commits') {
    // The first deployment gets no record, so its successor depends on the commit of its start positions.
    const closeFirst = await join(scene, plan);
    await scene.wait(3_000);
    await scene.close(closeFirst);
  } else if (!plan.fromBeginning)
    await scene.admin.alterConsumerGroupOffsets(
      'g',
      scenePartitions.map((one) => ({ ...one, offset: 0 })),
    );
  if (scene.below(8) === 0) await scene.close(await join(scene, plan, /^none/));
  await write(70);
  let close = await join(scene, plan);
  for (let left = scene.below(3); left > 0; left--) {
    scene.disturb(3);
    await scene.wait(scene.below(1_200));
    await write(15);
    const next = scene.below(2) === 0 ? await join(scene, plan) : null;
    if (next !== null) await scene.wait(scene.below(1_000));
    await scene.close(close);
    await checkCommits(false);
    close = next ?? (await join(scene, plan));
  }
  await scene.until('the group processes all records', isDone);
  if (scene.isCalm && scene.options.metadataMaxAgeMs! < 1_000 && scene.choose('adds a partition', [true, false])) {
    await write(3);
    await scene.until('the last member processes records', isDone);
    await resultsOf(scene.admin.createPartitions([{ topic: 'b', totalCount: 2 }]));
    await write(3, [{ topic: 'b', partition: 1 }]);
    await scene.until('the group processes the records of an added partition', isDone, 10_000);
  }
  await scene.close(close);
  await scene.settled(3_000);
  await checkCommits(scene.isCalm);
  scene.demand(problems.length === 0, problems.join('; '));
  scene.demandOrder(processed);
  if (scene.isCalm) scene.demandNoDuplicates(processed);
  return processed.length;
}
