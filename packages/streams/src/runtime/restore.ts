/** Fills the state stores of a task from their changelogs, after what they have on disk. */
import type { Admin } from '@millrace/admin';
import { Consumer, type ConsumerOptions, type TopicPartition } from '@millrace/consumer';
import type { TimeSlice } from '@millrace/network-client/internal';
import type { TaskState } from '../state/disk-state.js';
import type { StateStore } from '../state/state-store.js';
import type { RestoreProgress } from './streams-options.js';

export interface Changelog extends TopicPartition {
  readonly store: StateStore;
  /** Where to stop; undefined for the end of the changelog. Input topics are only restored as far as they were processed. */
  readonly endOffset?: number | undefined;
}

/** Sums over all changelogs of a task. */
export interface ChangelogPosition {
  readonly offset: number;
  /** Null if it is not known yet. */
  readonly endOffset: number | null;
}

export interface RestorationOptions {
  readonly admin: Admin;
  readonly consumer: ConsumerOptions;
  /** Null if the stores are in memory. */
  readonly state: TaskState | null;
  readonly slice: TimeSlice;
  readonly onProgress: (progress: RestoreProgress) => void;
}

interface Restoring extends Changelog {
  startOffset: number;
  endOffset: number;
  offset: number;
  /** The number of offsets that were left at the last fetch. */
  lag: number;
}

export class Restoration {
  readonly #options: RestorationOptions;
  /** By topic. They stay when a standby task becomes active. */
  readonly #restoring = new Map<string, Restoring>();

  constructor(options: RestorationOptions) {
    this.#options = options;
  }

  get position(): ChangelogPosition {
    const all = [...this.#restoring.values()];
    const offset = all.reduce((sum, one) => sum + one.offset, 0);
    return { offset, endOffset: all.length === 0 ? null : all.reduce((sum, { lag }) => sum + lag, offset) };
  }

  /** Resolves when the stores have all that is in the changelogs now, or soon after an abort. */
  async run(changelogs: readonly Changelog[], signal: AbortSignal): Promise<void> {
    await this.#begin(changelogs);
    const unfinished = new Set([...this.#restoring.values()].filter(({ offset, endOffset }) => offset < endOffset));
    if (unfinished.size === 0) return;
    for (const restoring of unfinished) this.#report(restoring, 'started');
    await this.#read([...unfinished], signal, () => {
      for (const restoring of unfinished) {
        const isFinished = restoring.offset >= restoring.endOffset;
        if (isFinished) unfinished.delete(restoring);
        this.#report(restoring, isFinished ? 'finished' : 'restoring');
      }
      return unfinished.size > 0;
    });
    for (const restoring of unfinished) this.#report(restoring, 'suspended');
  }

  /** Keeps the stores of a standby task up to date until the abort. */
  async follow(changelogs: readonly Changelog[], signal: AbortSignal): Promise<void> {
    await this.#begin(changelogs);
    for (const restoring of this.#restoring.values()) restoring.endOffset = Infinity;
    await this.#read([...this.#restoring.values()], signal, () => true);
  }

  /** `onBatch` returns false at the end. */
  async #read(all: readonly Restoring[], signal: AbortSignal, onBatch: () => boolean): Promise<void> {
    if (all.length === 0 || signal.aborted) return;
    const { consumer: options, state, slice } = this.#options;
    const consumer = new Consumer(options);
    const wake = (): void => consumer.wakeup();
    signal.addEventListener('abort', wake);
    try {
      consumer.assign(all.map(({ topic, partition }) => ({ topic, partition })));
      for (const restoring of all) if (restoring.offset > 0) consumer.seek(restoring, restoring.offset);
      for (let goesOn = true; goesOn && !signal.aborted;) {
        for (const { topic, offset, key, value, timestamp, headers } of await consumer.poll({ maxRecords: 10_000 })) {
          if (slice.isOver) await slice.next();
          const { store, endOffset } = this.#restoring.get(topic)!;
          // Copies, because the store would hold on to the whole response.
          if (key !== null && offset < endOffset)
            store.restore(Buffer.from(key), value === null ? null : Buffer.from(value), timestamp, headers);
        }
        for (const { topic, offset } of consumer.consumedOffsets()) {
          const restoring = this.#restoring.get(topic)!;
          restoring.offset = Math.max(restoring.offset, Math.min(offset, restoring.endOffset));
          restoring.lag = consumer.lag(restoring) ?? restoring.lag;
        }
        state?.advance(all.map(({ store, offset }) => [store.name, offset] as const));
        if (state?.isRestoredWriteDue === true) await state.write();
        goesOn = onBatch();
      }
    } finally {
      signal.removeEventListener('abort', wake);
      await consumer.close();
    }
  }

  async #begin(changelogs: readonly Changelog[]): Promise<void> {
    if (changelogs.length === 0) return;
    const { admin, state } = this.#options;
    // Transactions that are still open count too: their records can belong to offsets that are committed already.
    const latest = changelogs.map(({ topic, partition }) => ({ topic, partition, at: 'latest' as const }));
    const ends = new Map((await admin.listOffsets(latest)).map(({ topic, offset }) => [topic, offset]));
    const described = state === null ? [] : await admin.describeTopics(changelogs.map(({ topic }) => topic));
    const topicIds = new Map(described.map(({ topic, topicId }) => [topic, topicId]));
    for (const changelog of changelogs) {
      const endOffset = Math.min(ends.get(changelog.topic)!, changelog.endOffset ?? Infinity);
      const present = this.#restoring.get(changelog.topic);
      if (present !== undefined) {
        present.startOffset = present.offset;
        present.endOffset = endOffset;
        continue;
      }
      const startOffset = state === null ? 0 : await state.begin(changelog.store.name, topicIds.get(changelog.topic)!, endOffset);
      this.#restoring.set(changelog.topic, { ...changelog, startOffset, endOffset, offset: startOffset, lag: endOffset - startOffset });
    }
  }

  #report({ topic, partition, store, startOffset, offset, endOffset }: Restoring, state: RestoreProgress['state']): void {
    this.#options.onProgress({ topic, partition, store: store.name, state, startOffset, offset, endOffset });
  }
}
