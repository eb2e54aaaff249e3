/** The offsets that a worker's tasks have committed, and what follows from a commit. */
import type { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import type { Consumer, TopicPartition } from '@millrace/consumer';
import { isRetriableFailure, partitionKey, type OffsetToCommit } from '@millrace/network-client';
import { warn } from '@millrace/platform/warnings';
import { changelogName, topicName } from '../task/stream-task.js';
import { TIME_LIMIT_ENTRY } from '../task/time-limit.js';
import { encodeOffsetMetadata } from './offset-metadata.js';
import type { TaskInstance } from './task-instance.js';
import type { WorkerOptions } from './worker-options.js';

export class TaskOffsets {
  readonly #options: WorkerOptions;
  readonly #consumer: Consumer;
  readonly #committed = new Map<string, number>();
  /** Where the tasks began, for those that must begin again before their first commit. */
  readonly #firstOffsets = new Map<string, number>();

  constructor(options: WorkerOptions, consumer: Consumer) {
    this.#options = options;
    this.#consumer = consumer;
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
    return tasks.flatMap(({ task, partitions, marks }) => {
      const { timeLimit, queues } = task;
      const times = new Map(task.closedMs);
      // Without the entry, the limit is the highest time of the partitions.
      if (timeLimit.isWatermark || (times.size + task.stores.size > 0 && timeLimit.ms > queues.streamTimeMs))
        times.set(TIME_LIMIT_ENTRY, timeLimit.ms);
      return partitions.flatMap(({ topic, partition }): OffsetToCommit[] => {
        const key = partitionKey(topic, partition);
        const metadata = encodeOffsetMetadata(task.queues.timeOf(topic), times, marks.current(task.times.stores));
        const next = task.queues.nextOffset(topic);
        const offset = next === null ? positions.get(key) : { topic, partition, offset: next };
        // Final results can come after the last record, and must not be repeated.
        const isSame = offset?.offset === this.#committed.get(key) && times.size === 0 && marks.isEmpty;
        return offset === undefined || (isSame && !includesUnchanged) ? [] : [{ ...offset, metadata }];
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
