/** A transaction as the application sees it: records and consumer offsets that become visible together, or not at all. */
import { checkedNumber, valueText } from '@millrace/config/options';
import { checkOffsets, partitionKey, type OffsetToCommit, type SignalOptions } from '@millrace/network-client';
import { abortable, signalOf } from '@millrace/network-client';
import type { AsMember, OpenTransaction } from './open-transaction.js';
import type { Data, ProducerRecord, RecordMetadata, TopicRecord } from './producer-record.js';
import type { ScheduledRecord, ScheduleOptions } from './schedule-requests.js';
import type { ConsumerGroupMetadata } from './transaction-requests.js';

/** What `sendOffsets` needs of a consumer. The consumer of `@millrace/consumer` has it. */
export interface OffsetSource {
  groupMetadata(): Omit<ConsumerGroupMetadata, 'groupId'> & { readonly groupId: string | null };
  /** The positions after all processed records. */
  consumedOffsets(): readonly OffsetToCommit[];
  /** Binds offsets from a handler of `run` to the assignment of its records. Null for other callers. */
  asHandlerMember?(offsets: readonly OffsetToCommit[]): AsMember | null;
  /** @internal Binds offsets to the IDs of their topics, and leaves out those of a topic that was created again. */
  withTopicIds?(offsets: readonly OffsetToCommit[]): readonly OffsetToCommit[];
}

/** How the transaction hands records to its producer. */
export interface RecordPort<K, V> {
  send(record: ProducerRecord<K, V>, options?: SignalOptions): Promise<RecordMetadata>;
  sendBatch(topic: string, records: readonly TopicRecord<K, V>[], options?: SignalOptions): Promise<RecordMetadata[]>;
  schedule(record: ProducerRecord<K, V>, options: ScheduleOptions): Promise<ScheduledRecord>;
  cancelScheduled(topic: string, id: string, options?: SignalOptions): Promise<void>;
}

export class Transaction<K = Data, V = Data> {
  readonly #open: OpenTransaction;
  readonly #records: RecordPort<K, V>;

  /** Call `producer.beginTransaction()` instead. */
  constructor(open: OpenTransaction, records: RecordPort<K, V>) {
    this.#open = open;
    this.#records = records;
  }

  /** The producer's `transactionTimeoutMs`. It counts from the first record or offset. */
  get timeoutMs(): number {
    return this.#open.timeoutMs;
  }

  /** False after `commit` or `abort`, and after an error that is fatal. */
  get isOpen(): boolean {
    return !this.#open.hasEnded;
  }

  /**
   * Sends a record, as `producer.send` does. Resolves when the record is written; consumers with `read_committed` see it after `commit`.
   * There is no need to await it: `commit` rejects if a record failed.
   */
  send(record: ProducerRecord<K, V>, options?: SignalOptions): Promise<RecordMetadata> {
    return this.#records.send(record, options);
  }

  /** Sends several records of one topic, as `producer.sendBatch` does. */
  sendBatch(topic: string, records: readonly TopicRecord<K, V>[], options?: SignalOptions): Promise<RecordMetadata[]> {
    return this.#records.sendBatch(topic, records, options);
  }

  /** Schedules a record, as `producer.schedule` does, if this transaction commits. */
  schedule(record: ProducerRecord<K, V>, options: ScheduleOptions): Promise<ScheduledRecord> {
    return this.#records.schedule(record, options);
  }

  /** Cancels a scheduled record, as `producer.cancelScheduled` does, if this transaction commits. */
  cancelScheduled(topic: string, id: string, options?: SignalOptions): Promise<void> {
    return this.#records.cancelScheduled(topic, id, options);
  }

  /**
   * Commits the offsets of a consumer with this transaction: by default the positions after all records that it has polled. Pass `offsets`
   * if only some of them are processed. For another client, pass its group with member ID and generation.
   * @throws TransactionError, such as ILLEGAL_GENERATION after the consumer has lost its partitions
   */
  sendOffsets(consumer: OffsetSource | ConsumerGroupMetadata, offsets?: readonly OffsetToCommit[], options?: SignalOptions): Promise<void> {
    const sent = withSignal('sendOffsets', options, () => this.#sendOffsets(consumer, offsets));
    // Offsets that are missing must prevent the commit, also if nobody awaits them.
    sent.catch((error: Error) => this.#open.fail(error));
    return sent;
  }

  /**
   * Makes all records and offsets visible. A signal ends only the wait: call `commit` again for the outcome.
   * @throws TransactionError: abort the transaction, unless the error is fatal
   */
  commit(options?: SignalOptions): Promise<void> {
    return withSignal('commit', options, () => this.#open.commit());
  }

  /** Discards all records and offsets. Records without an outcome reject. @throws TransactionError */
  abort(options?: SignalOptions): Promise<void> {
    return withSignal('abort', options, () => this.#open.abort());
  }

  /** @internal For `consumer.run`, which continues after a transaction has expired, and needs to know why one has failed. */
  supervise(): Pick<OpenTransaction, 'failure' | 'wasUnanswered'> {
    this.#open.abortAfterExpiry();
    return this.#open;
  }

  /** Aborts the transaction if it is neither committed nor aborted. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#open.abandon();
  }

  async #sendOffsets(consumer: OffsetSource | ConsumerGroupMetadata, given?: readonly OffsetToCommit[]): Promise<void> {
    if (typeof consumer !== 'object' || consumer === null || 'consumerGroupId' in consumer)
      throw new TypeError(`sendOffsets: expected a consumer or { groupId, memberId, generation }, but got ${valueText(consumer)}`);
    const isConsumer = 'groupMetadata' in consumer;
    const { groupId, ...member } = isConsumer ? consumer.groupMetadata() : consumer;
    if (typeof groupId !== 'string' || groupId === '')
      throw new TypeError(`sendOffsets: groupId: expected the name of a group, but got ${valueText(groupId)}`);
    for (const name of ['memberId', 'groupInstanceId'] as const)
      if (typeof (member[name] ?? '') !== 'string')
        throw new TypeError(`sendOffsets: ${name}: expected a string, but got ${valueText(member[name])}`);
    checkedNumber('sendOffsets: generation', member.generation ?? -1, -1);
    const offsets = given ?? (isConsumer ? consumer.consumedOffsets() : undefined);
    if (!Array.isArray(offsets))
      throw new TypeError(`sendOffsets: offsets: expected a list such as [{ topic, partition, offset }], but got ${valueText(offsets)}`);
    checkOffsets('sendOffsets', offsets);
    const seen = new Set<string>();
    for (const { topic, partition } of offsets as readonly OffsetToCommit[]) {
      const key = partitionKey(topic, partition);
      if (seen.has(key)) throw new TypeError(`sendOffsets: partition ${partition} of topic '${topic}' has two offsets`);
      seen.add(key);
    }
    if (offsets.length === 0) return;
    const checked = offsets as readonly OffsetToCommit[];
    const asMember = isConsumer ? (consumer.asHandlerMember?.(checked) ?? null) : null;
    const current = isConsumer && asMember === null ? (consumer.withTopicIds?.(checked) ?? checked) : checked;
    if (current.length > 0) await this.#open.sendOffsets({ groupId, ...member }, current, asMember);
  }
}

/** Starts `work` unless the signal is aborted, and waits for it until then. */
async function withSignal<T>(caller: string, options: SignalOptions | undefined, work: () => Promise<T>): Promise<T> {
  return abortable(signalOf(caller, options), work());
}
