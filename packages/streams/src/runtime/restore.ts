/** Fills the state stores of a task from their changelogs, after what they have on disk. */
import type { Admin } from '@millrace/admin';
import { Consumer, type ConsumerOptions, type ConsumerRecord, type TopicPartition } from '@millrace/consumer';
import type { TimeSlice } from '@millrace/network-client';
import type { TaskState } from '../state/disk-state.js';
import type { StateStore } from '../state/state-store.js';
import type { RestoredTruncations } from './restored-truncations.js';
import type { SkipCheck } from './skipped-rows.js';
import type { RestoreProgress } from './streams-options.js';
import { describeSettings, maxAgeMsOf, type TopicSettings } from './topic-settings.js';

const POLLED_RECORDS = 10_000;
/** Reading the clock takes about as long as restoring a record. */
const STEP_RECORDS = 32;
const noHeaders: readonly never[] = [];

export interface Changelog extends TopicPartition {
  readonly store: StateStore;
  /** Where to stop; undefined for the end of the changelog. Input topics are only restored as far as they were processed. */
  readonly endOffset?: number | undefined;
  /** For an input topic: finds the records that are left out. */
  readonly skips?: SkipCheck | null;
  /** For an input topic. */
  readonly truncations?: RestoredTruncations;
  /** Stands in for the topic's settings if they cannot be read. */
  readonly logConfig?: TopicSettings;
  /** The committed `restoreMarkMs` of the store. */
  readonly markMs?: number | undefined;
  /** The committed time up to which the store's final results were sent. */
  readonly closedMs?: number | undefined;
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
    await this.#begin(changelogs, signal);
    await this.#options.state?.beginUnlogged(signal);
    const unfinished = new Set([...this.#restoring.values()].filter(({ offset, endOffset }) => offset < endOffset));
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
    const { state } = this.#options;
    if (!signal.aborted && state?.isRestoring === true) await state.write();
  }

  /** Keeps the stores of a standby task up to date until the abort. */
  async follow(changelogs: readonly Changelog[], signal: AbortSignal): Promise<void> {
    await this.#begin(changelogs, signal);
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
        const polled = await consumer.poll({ maxRecords: POLLED_RECORDS });
        const kept = all.some(({ skips = null }) => skips !== null) ? await this.#withoutSkipped(polled, signal) : polled;
        if (signal.aborted) return;
        const records = kept[Symbol.iterator]();
        for (let stop = this.#restoreSome(records); stop !== 'end'; stop = this.#restoreSome(records)) {
          if (stop !== 'pause') await this.#restoring.get(stop.topic)!.truncations!.apply(stop, signal);
          if (slice.isOver) await slice.next();
        }
        for (const { topic, offset } of consumer.consumedOffsets()) {
          const restoring = this.#restoring.get(topic)!;
          restoring.offset = Math.max(restoring.offset, Math.min(offset, restoring.endOffset));
          restoring.lag = consumer.lag(restoring) ?? restoring.lag;
        }
        state?.advance(all.map(({ store, offset }) => [store.name, offset] as const));
        const isFollowing = all.every(({ endOffset, lag }) => endOffset === Infinity && lag < POLLED_RECORDS);
        if (!isFollowing) await state?.makeRoom();
        else if (state?.isWriteDue === true) await state.write();
        goesOn = onBatch();
      }
    } finally {
      signal.removeEventListener('abort', wake);
      await consumer.close();
    }
  }

  async #withoutSkipped(records: Iterable<ConsumerRecord>, signal: AbortSignal): Promise<ConsumerRecord[]> {
    const { slice } = this.#options;
    const kept: ConsumerRecord[] = [];
    for (const record of records) {
      const { skips, endOffset } = this.#restoring.get(record.topic)!;
      if (record.offset < endOffset && (await skips?.(record, signal)) !== true) kept.push(record);
      if (slice.isOver) await slice.next();
    }
    return kept;
  }

  /** Stops early at a record that can be a truncate event, and returns it. */
  #restoreSome(records: Iterator<ConsumerRecord>): ConsumerRecord | 'pause' | 'end' {
    for (let left = STEP_RECORDS; left > 0; left--) {
      const next = records.next();
      if (next.done === true) return 'end';
      const { topic, offset, key, value, timestamp } = next.value;
      const { store, endOffset, truncations } = this.#restoring.get(topic)!;
      if (key === null && offset < endOffset && truncations !== undefined) return next.value;
      if (key === null || offset >= endOffset) continue;
      if (store.restoresPlainly === true) store.restore(key, value, timestamp, noHeaders);
      // Copies, because the store would hold on to the whole response.
      else store.restore(Buffer.from(key), value === null ? null : Buffer.from(value), timestamp, next.value.headers);
    }
    return 'pause';
  }

  async #begin(changelogs: readonly Changelog[], signal: AbortSignal): Promise<void> {
    if (changelogs.length === 0) return;
    const { admin, state } = this.#options;
    const topics = changelogs.map(({ topic }) => topic);
    const offsetsAt = async (at: 'earliest' | 'latest'): Promise<Map<string, number>> => {
      const found = await admin.listOffsets(changelogs.map(({ topic, partition }) => ({ topic, partition, at })));
      return new Map(found.map(({ topic, offset }) => [topic, offset]));
    };
    // Transactions that are still open count too: their records can belong to offsets that are committed already.
    const ends = await offsetsAt('latest');
    const starts = state === null ? null : await offsetsAt('earliest');
    const topicIds = new Map((state === null ? [] : await admin.describeTopics(topics)).map(({ topic, topicId }) => [topic, topicId]));
    const settings = await describeSettings(admin, state !== null || changelogs.some(({ markMs = 0 }) => markMs > 0) ? topics : []);
    for (const changelog of changelogs) {
      const { topic, store, logConfig, closedMs } = changelog;
      if (closedMs !== undefined) store.keepUnsent?.(closedMs);
      const endOffset = Math.min(ends.get(topic)!, changelog.endOffset ?? Infinity);
      const present = this.#restoring.get(topic);
      if (present !== undefined) {
        present.startOffset = present.offset;
        present.endOffset = endOffset;
        continue;
      }
      const options = {
        startOffset: starts?.get(topic) ?? 0,
        maxAgeMs: maxAgeMsOf(settings.get(topic) ?? logConfig),
        isReplayable: store.restoresPlainly === true,
        signal,
      };
      let startOffset = (await state?.begin(store.name, topicIds.get(topic)!, endOffset, options)) ?? 0;
      if (startOffset === 0 && settings.get(topic)?.['message.timestamp.type'] === 'CreateTime')
        startOffset = await this.#firstLive(changelog, endOffset);
      this.#restoring.set(topic, { ...changelog, startOffset, endOffset, offset: startOffset, lag: endOffset - startOffset });
    }
  }

  /** The offset before which all records have expired. */
  async #firstLive({ topic, partition, markMs = 0 }: Changelog, endOffset: number): Promise<number> {
    if (markMs <= 0) return 0;
    const { offset } = (await this.#options.admin.listOffsets([{ topic, partition, at: { timestamp: markMs } }]))[0]!;
    return offset > 0 && offset < endOffset ? offset : 0;
  }

  #report({ topic, partition, store, startOffset, offset, endOffset }: Restoring, state: RestoreProgress['state']): void {
    this.#options.onProgress({ topic, partition, store: store.name, state, startOffset, offset, endOffset });
  }
}
