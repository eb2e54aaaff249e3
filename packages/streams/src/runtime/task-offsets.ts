/** The offsets that a worker's tasks have committed, and what follows from a commit. */
import type { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import type { Consumer, TopicPartition } from '@millrace/consumer';
import { isRetriableFailure, partitionKey, type CommittedOffset, type OffsetToCommit } from '@millrace/network-client';
import { warn } from '@millrace/platform/warnings';
import { changelogName, topicName } from '../task/stream-task.js';
import { TIME_LIMIT_ENTRY } from '../task/time-limit.js';
import { inputSource } from './accepted-gaps.js';
import { encodeLaneMarks, encodeOffsetMetadata } from './offset-metadata.js';
import type { TaskInstance } from './task-instance.js';
import { offsetLookup } from './topic-records.js';
import type { WorkerOptions } from './worker-options.js';

export class TaskOffsets {
  readonly #options: WorkerOptions;
  readonly #consumer: Consumer;
  readonly #committed = new Map<string, number>();
  /** Where the tasks began, for those that must begin again before their first commit. */
  readonly #firstOffsets = new Map<string, number>();
  /** What the group had in the input topics when the tasks began. */
  readonly #found = new Map<string, number>();
  /** The partitions of input topics in which the group has no offset yet. */
  readonly #fresh = new Set<string>();

  constructor(options: WorkerOptions, consumer: Consumer) {
    this.#options = options;
    this.#consumer = consumer;
  }

  /** Fetches the group's offsets for a task that begins. */
  async read(partitions: readonly TopicPartition[]): Promise<CommittedOffset[]> {
    const offsets = await this.#consumer.committed(partitions);
    // The task can have left meanwhile, and another instance can commit there.
    const assigned = new Set(this.#consumer.assignment().map(({ topic, partition }) => partitionKey(topic, partition)));
    for (const { topic, partition } of partitions) {
      const key = partitionKey(topic, partition);
      if (!assigned.has(key) || inputSource(this.#options.topology, topic) === undefined) continue;
      const found = offsetLookup(offsets)({ topic, partition });
      if (found === undefined) this.#fresh.add(key);
      else {
        this.#fresh.delete(key);
        this.#found.set(key, found);
      }
    }
    return offsets;
  }

  /** Transaction markers and aborted records move a position without a record. Without a commit, their deletion would look like a gap. */
  haveMoved(tasks: readonly TaskInstance[]): boolean {
    const positionOf = offsetLookup(this.#consumer.consumedOffsets());
    return tasks.some(({ task, partitions }) =>
      partitions.some((place) => {
        const key = partitionKey(place.topic, place.partition);
        const position = task.queues.nextOffset(place.topic) ?? positionOf(place) ?? 0;
        return this.#found.has(key) && position > (this.#committed.get(key) ?? this.#found.get(key)!);
      }),
    );
  }

  get hasFreshPartitions(): boolean {
    return this.#fresh.size > 0;
  }

  /** Commits where new partitions begin, or a gap there would look like a first start. Without metadata, the offsets stand for no state. */
  async commitStarts(running: readonly TaskInstance[]): Promise<void> {
    const positionOf = offsetLookup(this.#consumer.consumedOffsets());
    const starts = running
      .flatMap(({ partitions }) => partitions)
      .flatMap(({ topic, partition }) => {
        const key = partitionKey(topic, partition);
        const offset = this.#firstOffsets.get(key) ?? positionOf({ topic, partition });
        return offset === undefined || !this.#fresh.has(key) ? [] : [{ topic, partition, offset }];
      });
    if (starts.length === 0) return;
    try {
      await this.#consumer.commit(starts);
      this.#noteStarts(starts);
    } catch (error) {
      // No work is lost, and the next turn tries again.
      this.#options.platform.logger.debug('cannot commit the first offsets of new partitions', { error: (error as Error).message });
    }
  }

  #noteStarts(offsets: readonly OffsetToCommit[]): void {
    for (const { topic, partition, offset } of offsets)
      if (this.#fresh.delete(partitionKey(topic, partition))) this.#found.set(partitionKey(topic, partition), offset);
  }

  onPolled({ topic, partition }: TopicPartition, offset: number): void {
    const key = partitionKey(topic, partition);
    if (!this.#firstOffsets.has(key)) this.#firstOffsets.set(key, offset);
  }

  /** The offset that this worker has committed last, or 0. */
  of({ topic, partition }: TopicPartition): number {
    return this.#committed.get(partitionKey(topic, partition)) ?? 0;
  }

  async onCommitted(tasks: readonly TaskInstance[], offsets: readonly OffsetToCommit[]): Promise<void> {
    for (const { topic, partition, offset } of offsets) this.#committed.set(partitionKey(topic, partition), offset);
    this.#noteStarts(offsets);
    for (const { task } of tasks) task.truncations.onCommitted();
    for (const task of tasks) await this.#advanceState(task);
  }

  /** Lets the consumer read again what the task has not committed. */
  rewind({ partitions }: TaskInstance): void {
    for (const place of partitions) {
      const key = partitionKey(place.topic, place.partition);
      const offset = this.#committed.get(key) ?? this.#firstOffsets.get(key);
      if (offset !== undefined) this.#consumer.seek(place, offset);
    }
  }

  forget({ partitions }: TaskInstance): void {
    for (const { topic, partition } of partitions) {
      this.#committed.delete(partitionKey(topic, partition));
      this.#firstOffsets.delete(partitionKey(topic, partition));
      this.#found.delete(partitionKey(topic, partition));
      this.#fresh.delete(partitionKey(topic, partition));
    }
  }

  /** After a commit: the state has all changes up to the ends of its changelogs. */
  async #advanceState({ task, state, partitions }: TaskInstance): Promise<void> {
    if (state === null) return;
    const { topology, settings } = this.#options;
    state.advance(await task.changelogOffsets());
    for (const store of task.stores.keys()) {
      if (!topology.sourceChangelogs.has(store)) continue;
      const offset = this.#committed.get(partitionKey(changelogName(topology, settings.applicationId, store), partitions[0]!.partition));
      if (offset !== undefined) state.advance([[store, offset]]);
    }
    // A timer of a processor can have changed a store during the commit, and that change belongs to the next transaction.
    if (state.isWriteDue && (task.isSettled || !settings.isExactlyOnce)) await state.write();
  }

  /**
   * For a transaction whose output has no new input, such as that of a punctuator. Only an offset lets the group refuse the transaction of an
   * instance that it has replaced, so one is committed again.
   */
  async forFencing(task: TaskInstance): Promise<OffsetToCommit[]> {
    // A punctuator can run before the consumer has a position.
    await this.#consumer.position(task.partitions[0]!);
    return this.uncommitted([task], true);
  }

  /** The offsets after the processed records that are not committed yet. */
  uncommitted(tasks: readonly TaskInstance[], includesUnchanged = false): OffsetToCommit[] {
    const positions = new Map(
      this.#consumer.consumedOffsets().map((position) => [partitionKey(position.topic, position.partition), position]),
    );
    return tasks.flatMap(({ task, input, partitions, marks }) => {
      const { timeLimit, queues } = task;
      const times = new Map([...task.closedMs, ...timeLimit.sharedTimes]);
      // Without the entry, the limit is the highest time of the partitions.
      if (timeLimit.hasWatermark) times.set(TIME_LIMIT_ENTRY, timeLimit.watermarkMs);
      else if (times.size + task.stores.size > 0 && timeLimit.ms > queues.streamTimeMs) times.set(TIME_LIMIT_ENTRY, timeLimit.ms);
      return partitions.flatMap(({ topic, partition }): OffsetToCommit[] => {
        const key = partitionKey(topic, partition);
        const entries = task.truncations.entriesOf(topic, times);
        const next = input.nextOffset(topic);
        const offset = next === null ? positions.get(key) : { topic, partition, offset: next };
        // Final results can come after the last record, and must not be repeated.
        const isSame = offset?.offset === this.#committed.get(key) && entries.size === 0 && marks.isEmpty;
        if (offset === undefined || (isSame && !includesUnchanged)) return [];
        const lanes = encodeLaneMarks(offset.offset, input.marks(topic, offset.offset));
        return [{ ...offset, metadata: encodeOffsetMetadata(queues.timeOf(topic), entries, marks.current(task.times.stores), lanes) }];
      });
    });
  }

  /** Deletes the records of repartition topics that were processed: nobody else reads them. */
  async purge(running: readonly TaskInstance[], admin: Admin): Promise<void> {
    const { topology, settings, platform } = this.#options;
    const internal = new Set([...topology.internalTopics.keys()].map((topic) => topicName(topology, settings.applicationId, topic)));
    const processed = running.flatMap(({ partitions }) =>
      partitions.flatMap((place) => {
        const beforeOffset = this.#committed.get(partitionKey(place.topic, place.partition));
        return internal.has(place.topic) && beforeOffset !== undefined ? [{ ...place, beforeOffset }] : [];
      }),
    );
    if (processed.length === 0) return;
    for (const { topic, error } of await resultsOf(admin.deleteRecords(processed))) {
      // The next purge makes up for one that an outage has prevented.
      if (error === null || isRetriableFailure(error)) continue;
      warn(
        platform.logger,
        'MLR_PURGE_REFUSED',
        'cannot delete the processed records of a repartition topic, so it grows without limit. Allow the application to Delete on it',
        { fields: { topic, error: error.message }, oncePer: settings, name: topic },
      );
    }
  }
}
