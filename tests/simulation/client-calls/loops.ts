/** Programs that read in loops of their own. They fail, break, read on and close at any record, and the group must still process them all. */
import { Consumer, ShareConsumer, type ConsumerRecord } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { scenePartitions, type Scene, sceneTopics } from './scene.js';

const RECORDS = 60;

export async function loops(scene: Scene): Promise<number> {
  const kind = scene.choose('kind', ['automatic commits', 'automatic commits', 'manual commits', 'share group']);
  const way = scene.choose('way', ['for await', 'poll', 'poll', 'array']);
  // The next poll would count the array of a failed loop as processed.
  const reaction = scene.choose('reaction', way === 'array' ? ['close'] : ['close', 'rewind', 'read on', 'commit and break']);
  const isShared = kind === 'share group';
  if (isShared)
    await scene.admin.alterConfigs([{ type: 'group', name: 'g', changes: [{ name: 'share.auto.offset.reset', value: 'earliest' }] }]);
  const producer = new Producer(scene.observer);
  await Promise.all(
    Array.from({ length: RECORDS }, (_, value) => producer.send({ ...scene.oneOf(scenePartitions), value: String(value) })),
  );
  const processed: { value: number }[] = [];
  const failed = new Set<number>();
  const isDone = (): boolean => new Set(processed.map(({ value }) => value)).size === RECORDS;
  const failure = new Error('the database is busy');

  async function serve(isSteady: boolean): Promise<void> {
    const options = { ...scene.options, groupId: 'g', maxPollRecords: scene.oneOf([7, 500]) };
    const group = { sessionTimeoutMs: 3_000, heartbeatIntervalMs: 400, autoCommitIntervalMs: 100, autoOffsetReset: 'earliest' } as const;
    const consumer = isShared
      ? new ShareConsumer(options)
      : new Consumer({ ...options, ...group, enableAutoCommit: kind === 'automatic commits' });
    consumer.subscribe(sceneTopics);
    const ending = new AbortController();
    const { signal } = ending;
    const commit = (): Promise<unknown> => scene.track('commit', consumer.commit());
    let last: ConsumerRecord;
    /** Returns true if the loop is to break. */
    const handle = async (record: ConsumerRecord): Promise<boolean> => {
      const value = Number((last = record).valueText);
      await scene.wait(scene.below(10));
      const isSpecial = !isSteady && !failed.has(value) && scene.below(10) === 0;
      if (isSpecial) failed.add(value);
      if (isSpecial && reaction !== 'commit and break') throw failure;
      processed.push({ value });
      // An outage uses up deliveries of a share group.
      if (!isShared) scene.disturb(100);
      if (isSpecial) await commit();
      return isSpecial;
    };
    const readOnce = async (): Promise<void> => {
      const polled = way === 'for await' ? null : await consumer.poll({ timeoutMs: 300, signal });
      for await (const record of polled === null ? consumer.records({ signal }) : way === 'array' ? polled.records : polled)
        if (await handle(record)) break;
      if (kind === 'manual commits') await commit();
    };
    const read = async (): Promise<void> => {
      for (;;) {
        const error = await scene.track('a loop', readOnce());
        if (error === null) continue;
        if (signal.aborted || (error === failure && reaction === 'close')) return;
        if (error instanceof TypeError && reaction === 'read on' && /commit.*rewind/.test(error.message)) return;
        if (error !== failure) throw error;
        if (reaction === 'rewind') consumer.rewind([last]);
      }
    };
    let outcome: Error | null | undefined;
    void scene.track('read', read()).then((error) => (outcome = error));
    await scene.until('loss: the group processes all records', () => outcome !== undefined || isDone());
    ending.abort();
    await scene.until('the loop ends', () => outcome !== undefined);
    scene.demand(outcome === null, `rejected: ${outcome?.message}`);
    await (isShared ? consumer.close() : scene.close(() => consumer.close({ timeoutMs: 8_000 })));
  }

  for (const isSteady of [false, false, true]) if (!isDone()) await serve(isSteady);
  if (scene.isCalm && way !== 'array' && kind !== 'manual commits') scene.demandNoDuplicates(processed);
  return processed.length;
}
