/**
 * Programs that read in loops of their own. They collect, fail, rewind, pause, return early and close at any record. No committed offset may
 * pass a record that the program has not finished, and only a program that reads on without settling its records may get an error.
 */
import { Consumer, ShareConsumer, type ConsumerRecord, type ConsumerRecords } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { scenePartitions, type Scene, sceneTopics } from './scene.js';

const RECORDS = 60;
const failure = new Error('the database is busy');

function chooseProgram(scene: Scene) {
  const kind = scene.choose('kind', ['automatic commits', 'automatic commits', 'manual commits', 'share group']);
  const way = scene.choose('way', ['for await', 'poll', 'poll', 'array', 'collected', 'concurrent']);
  const isLoop = way === 'for await' || way === 'poll';
  // With manual commits a program may collect polls, so the consumer cannot refuse to read on after a list.
  const mistakes = isLoop || kind !== 'manual commits' ? (['read on'] as const) : [];
  const reaction = scene.choose('reaction', ['close', 'rewind and break', 'rewind and go on', 'return early', ...mistakes]);
  const settles = kind === 'manual commits' ? 'commit' : scene.choose('settles', ['processed', 'each record', 'commit']);
  const mayRepeat = kind === 'manual commits' || !isLoop || (way === 'poll' && repeatsAfter(reaction, settles));
  return { kind, way, reaction, settles, mayRepeat };
}

/** Whether a loop over a poll has processed records that it rewinds, or that it has not settled when it ends. */
function repeatsAfter(reaction: string, settles: string): boolean {
  return reaction === 'rewind and go on' || ((reaction === 'close' || reaction === 'read on') && settles !== 'each record');
}

type Program = ReturnType<typeof chooseProgram>;

export async function loops(scene: Scene): Promise<number> {
  const program = chooseProgram(scene);
  const isShared = program.kind === 'share group';
  if (isShared)
    await scene.admin.alterConfigs([{ type: 'group', name: 'g', changes: [{ name: 'share.auto.offset.reset', value: 'earliest' }] }]);
  const producer = new Producer(scene.observer);
  const written = await Promise.all(
    Array.from({ length: RECORDS }, (_, value) => producer.send({ ...scene.oneOf(scenePartitions), value: String(value) })),
  );
  const processed: { value: number }[] = [];
  const failed = new Set<number>();
  const isDone = (): boolean => new Set(processed.map(({ value }) => value)).size === RECORDS;

  /** A share group has no such offsets. A record that it accepts too early is never processed, which fails the wait for all records. */
  async function checkCommits(): Promise<void> {
    if (isShared) return;
    for (const { topic, partition, offset } of await scene.admin.listConsumerGroupOffsets('g'))
      for (const [value, place] of written.entries())
        scene.demand(
          place.topic !== topic || place.partition !== partition || place.offset >= offset || processed.some((one) => one.value === value),
          `loss: ${topic}-${partition} has offset ${offset} committed, but offset ${place.offset} is not processed`,
        );
  }

  for (const isSteady of [false, false, true]) {
    if (isDone()) break;
    const service = new Service(scene, program, processed, isSteady ? null : failed);
    let outcome: Error | null | undefined;
    void scene.track('read', service.read()).then((error) => (outcome = error));
    const isOver = (): boolean => outcome !== undefined || isDone();
    const waiting = scene.track('the group', scene.until('loss: the group processes all records', isOver));
    // A record that is committed too early may still be processed later, so the end alone would not show it.
    while ((await Promise.race([waiting, scene.wait(150)])) === undefined) await checkCommits();
    scene.demand(isOver(), (await waiting)?.message ?? '');
    service.ending.abort();
    await scene.until('the loop ends', () => outcome !== undefined);
    scene.demand(outcome === null, `rejected: ${outcome?.message}`);
    await (isShared ? service.consumer.close() : scene.close(() => service.consumer.close({ timeoutMs: 8_000 })));
    await checkCommits();
  }
  if (scene.isCalm && !program.mayRepeat) scene.demandNoDuplicates(processed);
  return processed.length;
}

/** One start of the program. */
class Service {
  readonly consumer: Consumer | ShareConsumer;
  readonly ending = new AbortController();
  readonly #scene: Scene;
  readonly #program: Program;
  readonly #processed: { value: number }[];
  /** The values at which the program has failed or returned. Null if it does neither any more. */
  #failed: Set<number> | null;

  constructor(scene: Scene, program: Program, processed: { value: number }[], failed: Set<number> | null) {
    this.#scene = scene;
    this.#program = program;
    this.#processed = processed;
    this.#failed = failed;
    const options = { ...scene.options, groupId: 'g', maxPollRecords: scene.oneOf([7, 500]) };
    const group = { sessionTimeoutMs: 3_000, heartbeatIntervalMs: 400, autoCommitIntervalMs: 100, autoOffsetReset: 'earliest' } as const;
    this.consumer =
      program.kind === 'share group'
        ? new ShareConsumer(options)
        : new Consumer({ ...options, ...group, enableAutoCommit: program.kind === 'automatic commits' });
    this.consumer.subscribe(sceneTopics);
  }

  async read(): Promise<void> {
    const { way, reaction } = this.#program;
    for (let hasFailed = false; ;) {
      const error = await this.#scene.track('a loop', way === 'for await' ? this.#iterate() : this.#poll());
      if (error === null) continue;
      if (this.ending.signal.aborted && (error === failure || error.name === 'AbortError')) return;
      if (hasFailed && error instanceof TypeError && /commit.*rewind/s.test(error.message)) return;
      if (error !== failure) throw error;
      if (reaction === 'close') return;
      hasFailed = true;
    }
  }

  async #iterate(): Promise<void> {
    for await (const record of this.consumer.records({ signal: this.ending.signal })) {
      if (!(await this.#handle(record))) continue;
      if (this.#program.settles !== 'commit') this.consumer.processed([record]);
      break;
    }
    if (this.#program.settles === 'commit') await this.#commit();
  }

  async #poll(): Promise<void> {
    const { way, kind, settles } = this.#program;
    const next = (): Promise<ConsumerRecords> => this.consumer.poll({ timeoutMs: 300, signal: this.ending.signal });
    const polled = await next();
    if (way === 'poll') {
      for (const record of polled) if (await this.#handle(record)) break;
    } else if (way === 'concurrent') {
      const outcomes = await Promise.allSettled(polled.records.map((record) => this.#handle(record)));
      for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
    } else if (way === 'array') await this.#handleList(polled.records);
    else await this.#handleList([...polled, ...(kind === 'manual commits' ? await next() : [])]);
    if (settles === 'commit') await this.#commit();
    else if (settles === 'processed') this.consumer.processed(polled);
  }

  /** The consumer cannot see where a loop over a list ends, so the program gives the rest back, in any order. */
  async #handleList(records: readonly ConsumerRecord[]): Promise<void> {
    for (const [index, record] of records.entries()) {
      if (!(await this.#handle(record))) continue;
      this.consumer.rewind(records.slice(index + 1).toReversed());
      // Each such rewind can use up a delivery of all records that are left.
      if (this.consumer instanceof ShareConsumer) this.#failed = null;
      return;
    }
  }

  /** Returns true if the loop is to end. */
  async #handle(record: ConsumerRecord): Promise<boolean> {
    const scene = this.#scene;
    const { reaction, settles, way } = this.#program;
    const value = Number(record.valueText);
    await scene.wait(scene.below(10));
    const isSpecial = this.#failed?.has(value) === false && scene.below(10) === 0;
    if (isSpecial) this.#failed!.add(value);
    if (isSpecial && reaction !== 'return early') {
      if (reaction === 'close' || reaction === 'read on') throw failure;
      this.consumer.rewind([record]);
      return reaction === 'rewind and break';
    }
    this.#processed.push({ value });
    if (settles === 'each record' && way !== 'for await') this.consumer.processed([record]);
    // A share consumer cannot pause, and an outage uses up its deliveries.
    if (this.consumer instanceof Consumer) {
      scene.disturb(100);
      if (scene.below(20) === 0) this.#pause(this.consumer);
    }
    return isSpecial;
  }

  #pause(consumer: Consumer): void {
    consumer.pause(consumer.assignment().filter(() => this.#scene.below(2) === 0));
    this.#scene.simulation.after(this.#scene.below(400), () => consumer.resume(consumer.paused()));
  }

  /** A rebalance or an outage can refuse it. */
  #commit(): Promise<unknown> {
    return this.#scene.track('commit', this.consumer.commit());
  }
}
