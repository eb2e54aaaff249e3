/** Runs the tasks of a topology as an application with exactly-once does, on topics in memory. The test decides when promises settle. */
import type { Random } from '@millrace/platform';
import type { StateStore, Subtopology, Topology } from '../../src/index.js';
import { encodeOffsetMetadata, readOffsetMetadata } from '../../src/runtime/offset-metadata.js';
import type { StateDirectory, TaskState } from '../../src/state/disk-state.js';
import { RecordCache } from '../../src/state/record-cache.js';
import type { FailurePolicy } from '../../src/failures/failed-record.js';
import type { RawRecord } from '../../src/task/record-queues.js';
import { changelogName, StreamTask, topicName, type TaskOptions } from '../../src/task/stream-task.js';

export type Sent = Omit<RawRecord, 'partition' | 'offset'>;

/** A call that fails with this is retried. */
export class Outage extends Error {}

export interface Settings {
  readonly cacheMaxBytes: number;
  readonly skips: boolean;
  /** False for an application that skips without a dead-letter topic. */
  readonly rollsBack?: boolean;
  readonly directory?: StateDirectory | undefined;
  readonly task?: Partial<TaskOptions>;
}

interface Running {
  readonly task: StreamTask;
  readonly state: TaskState | null;
  readonly topics: readonly string[];
}

export class Application {
  readonly topics = new Map<string, RawRecord[]>();
  readonly failures: string[] = [];
  /** The records whose dead letter can be replayed, as `topic offset`. */
  readonly replayable = new Set<string>();
  readonly #random: Random;
  readonly #delayed: (() => void)[] = [];
  readonly #committed = new Map<string, { offset: number; metadata: string }>();
  #tasks: Running[] = [];
  #topology!: Topology;

  constructor(random: Random) {
    this.#random = random;
  }

  readonly delay = (): Promise<void> => new Promise((resolve) => void this.#delayed.push(resolve));

  async start(topology: Topology, settings: Settings): Promise<void> {
    this.#topology = topology;
    const [cache, globalStores] = [new RecordCache(settings.cacheMaxBytes, 2), new Map<string, StateStore>()];
    for (const part of topology.subtopologies().toSorted((left, right) => Number(right.isGlobal) - Number(left.isGlobal))) {
      const running = await this.#open(part, settings, { cache, globalStores });
      if (part.isGlobal) for (const [name, store] of running.task.stores) globalStores.set(name, store);
      this.#tasks.push(running);
    }
    // Global tables are read from their beginning.
    await this.pipe([]);
  }

  /** Processes and commits the records, and all that they write to repartition topics. */
  async pipe(input: readonly Sent[]): Promise<void> {
    let given = input.map((record) => this.#append(record));
    for (let hasWorked = true; hasWorked; given = []) {
      hasWorked = false;
      for (const { task, topics } of this.#tasks) {
        const unread = topics.flatMap((topic) => this.#log(topic).slice(this.#committed.get(topic)?.offset ?? 0));
        if (unread.length === 0) continue;
        hasWorked = true;
        const ends = topics.map((topic) => [topic, this.#log(topic).length] as const);
        await this.#process(task, [...new Set([...given.filter(({ topic }) => topics.includes(topic)), ...unread])]);
        for (const [topic, offset] of ends)
          this.#committed.set(topic, { offset, metadata: encodeOffsetMetadata(task.queues.timeOf(topic), task.closedMs) });
      }
    }
  }

  /** After a crash, the disk has the state of an earlier commit. */
  async stop(isCrash: boolean): Promise<void> {
    for (const { task, state } of this.#tasks.splice(0)) {
      task.close();
      state?.advance([...task.stores.keys()].map((store) => [store, this.#changelog(store).length]));
      if (!isCrash) await state?.write();
      await state?.close();
    }
  }

  async #open(
    { id, nodes, isGlobal }: Subtopology,
    settings: Settings,
    shared: Pick<TaskOptions, 'cache' | 'globalStores'>,
  ): Promise<Running> {
    const topology = this.#topology;
    const hasState = !isGlobal && nodes.some((node) => node.kind === 'processor' && node.stores.size > 0);
    const state = hasState ? (settings.directory?.task(`${id}_0`, topology.stores.size) ?? null) : null;
    const task = new StreamTask({
      ...shared,
      applicationId: 'app',
      taskId: `${id}_0`,
      partition: 0,
      topology,
      nodes,
      collector: { send: (record) => (this.#append(record), null), partitionCount: () => 1 },
      openEntries: state === null ? null : (store) => state.entries(store),
      systemTimeMs: () => 0,
      emitIntervalMs: 0,
      failures: settings.skips ? this.#policy(settings) : null,
      warn: () => {},
      ...settings.task,
    });
    const topics = nodes.flatMap((node) => (node.kind === 'source' ? node.topics.map((topic) => topicName(topology, 'app', topic)) : []));
    if (isGlobal) for (const topic of topics) this.#committed.delete(topic);
    else
      for (const store of task.stores.values()) {
        const log = this.#changelog(store.name);
        for (const { key, value, timestamp, headers } of log.slice(await state?.begin(store.name, 'id', log.length)))
          if (key !== null) store.restore(key, value, timestamp, headers);
      }
    for (const topic of topics)
      task.queues.restoreTime(topic, readOffsetMetadata(this.#committed.get(topic)?.metadata ?? '', task.closedMs));
    await state?.beginUnlogged();
    task.start();
    return { task, state, topics };
  }

  /** The task gets one record at a time, so that the order between its topics is the same in each run. */
  async #process(task: StreamTask, records: RawRecord[]): Promise<void> {
    for (let waits = 0; ;) {
      task.punctuateStreamTime();
      if (task.step()) waits = 0;
      else if (records.length > 0 && task.canTake) {
        task.queues.add(records.shift()!);
        task.process();
      } else if (records.length === 0 && task.canFlush) task.flushOne();
      else if (!task.isIdle) {
        if (this.#delayed.length === 0 && ++waits > 10) throw new Error('the task waits, although all promises have settled');
        this.#delayed.splice(this.#random.below(Math.max(1, this.#delayed.length)), 1)[0]?.();
        for (let ticks = 1 + this.#random.below(6); ticks > 0; ticks--) await Promise.resolve();
      } else if (task.hasDeferred) task.runDeferred();
      else return task.flush();
    }
  }

  #policy({ rollsBack = true }: Settings): FailurePolicy {
    return {
      rollsBack,
      decide: ({ error }) => (error instanceof Outage ? 'retry' : 'continue'),
      backOff: this.delay,
      onSkipped: ({ processor, topic, offset, isReplayable }) => {
        this.failures.push(`${processor} ${topic} ${offset}`);
        if (isReplayable) this.replayable.add(`${topic} ${offset}`);
      },
    };
  }

  #changelog(store: string): RawRecord[] {
    return this.#log(changelogName(this.#topology, 'app', store));
  }

  #log(topic: string): RawRecord[] {
    return this.topics.get(topic) ?? [];
  }

  #append({ topic, key, value, timestamp, headers }: Sent): RawRecord {
    const log = this.#log(topic);
    this.topics.set(topic, log);
    log.push({ topic, partition: 0, offset: log.length, key, value, timestamp, headers });
    return log.at(-1)!;
  }
}
