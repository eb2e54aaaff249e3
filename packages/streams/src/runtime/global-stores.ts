/** Keeps the stores of global tables up to date. Every instance reads their topics as a whole. */
import { Admin } from '@millrace/admin';
import { Consumer, type TopicPartition } from '@millrace/consumer';
import { isRetriableFailure, TimeSlice, type ClientOptions } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { RecordCache } from '../state/record-cache.js';
import type { StateStore } from '../state/state-store.js';
import { StreamTask } from '../task/stream-task.js';
import type { Topology } from '../topology/topology.js';
import type { TopicLayout } from '../truncation/refusals.js';
import { deletionFailure } from './accepted-gaps.js';
import { RecordFailures } from './record-failures.js';
import { layoutOf } from './restored-truncations.js';
import type { StreamsSettings } from './streams-options.js';

export class GlobalStores {
  readonly #task: StreamTask;
  readonly #slice: TimeSlice;
  readonly #topics: readonly string[];
  readonly #consumer: Consumer;
  readonly #failures: RecordFailures;
  readonly #admin: Admin;
  /** The partitions whose rows a truncate event has deleted, although they follow it. */
  readonly #toReadAgain: TopicPartition[] = [];
  readonly #closing = new AbortController();
  #gap: Error | null = null;
  #reading: Promise<void> = Promise.resolve();

  constructor(topology: Topology, settings: StreamsSettings, options: ClientOptions, platform: Platform, onDropped: () => void) {
    // Every instance reads these records at every start, so they do not go to the dead-letter topic.
    this.#failures = new RecordFailures(settings, platform, () => null);
    const policy = this.#failures.policy(onDropped);
    this.#slice = new TimeSlice(platform);
    const nodes = topology.subtopologies().flatMap((subtopology) => (subtopology.isGlobal ? subtopology.nodes : []));
    this.#topics = nodes.flatMap((node) => (node.kind === 'source' ? node.topics : []));
    this.#task = new StreamTask({
      applicationId: settings.applicationId,
      taskId: 'global',
      partition: 0,
      topology,
      nodes,
      globalStores: new Map(),
      // Global stores have no changelog, and nothing comes after them.
      collector: { send: () => null, partitionCount: () => 0 },
      cache: new RecordCache(0),
      openEntries: null,
      systemTimeMs: () => platform.clock.now(),
      emitIntervalMs: 0,
      layoutOf: (topic) => this.#layoutOf(topic),
      readAgain: (topic, partitions) => this.#toReadAgain.push(...partitions.map((partition) => ({ topic, partition }))),
      failures: policy === null ? null : { ...policy, rollsBack: false },
      requireCompleteRecords: settings.requireCompleteRecords,
      onDropped,
      backOff: (error, attempts, signal) => this.#failures.backOff(error, attempts, signal),
      onMistake: (message, fields) => platform.logger.warn(message, fields),
      warn: (message, fields) => platform.logger.warn(message, fields),
    });
    this.#task.start();
    this.#admin = new Admin(options);
    this.#consumer = new Consumer({ ...options, ...settings.reader });
    this.#consumer.onMissedOffsets((gap) => (this.#gap ??= deletionFailure(topology, settings, gap)));
  }

  get stores(): ReadonlyMap<string, StateStore> {
    return this.#task.stores;
  }

  /** Resolves when the stores have all records that the topics have now. `onError` is called if they cannot be read any more. */
  async start(admin: Admin, onError: (error: Error) => void): Promise<void> {
    if (this.#topics.length === 0) return;
    const partitions = (await Promise.all(this.#topics.map((topic) => this.#consumer.partitionsFor(topic)))).flat();
    const ends = new Map(
      (await admin.listOffsets(partitions.map((place) => ({ ...place, at: 'latest' as const })))).map((found) => [
        `${found.topic}-${found.partition}`,
        found.offset,
      ]),
    );
    this.#consumer.assign(partitions);
    const isBehind = (): boolean => {
      const reached = new Map(this.#consumer.consumedOffsets().map(({ topic, partition, offset }) => [`${topic}-${partition}`, offset]));
      return [...ends].some(([place, end]) => (reached.get(place) ?? 0) < end);
    };
    while (!this.#isClosed && isBehind()) await this.#readOnce();
    this.#reading = this.#readOn().catch((error: Error) => onError(error));
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#task.abort();
    this.#consumer.wakeup();
    await this.#reading;
    await this.#admin.close();
    // It has nothing to commit.
    await this.#consumer.close({ timeoutMs: 0 });
  }

  get #isClosed(): boolean {
    return this.#closing.signal.aborted;
  }

  /** Unlike other tasks, this one cannot begin again, so it waits for the brokers, as its consumer does. */
  async #layoutOf(topic: string): Promise<TopicLayout> {
    for (let attempts = 0; ; attempts++) {
      try {
        return await layoutOf(this.#admin, topic);
      } catch (error) {
        if (this.#isClosed || !isRetriableFailure(error)) throw error;
        await this.#failures.backOff(error as Error, attempts, this.#closing.signal);
      }
    }
  }

  async #readOn(): Promise<void> {
    while (!this.#isClosed) await this.#readOnce();
  }

  async #readOnce(): Promise<void> {
    const task = this.#task;
    const records = await this.#consumer.poll();
    if (this.#gap !== null) throw this.#gap;
    for (const record of records) task.queues.add(record);
    while (!this.#isClosed && (task.queues.size > 0 || !task.isIdle)) {
      if (this.#slice.isOver) await this.#slice.next();
      else if (!task.step() && !(task.canTake && task.process() !== null)) await task.progress();
    }
    if (this.#toReadAgain.length > 0) this.#consumer.seekToBeginning(this.#toReadAgain.splice(0));
  }
}
