/** Runs a task of a sink: a consumer in the group `connect-<name>` reads records, and converters and transformations prepare them. */
import { wholeJavaPattern } from '@millrace/config/patterns';
import { Consumer, type ConsumerOptions, type ConsumerRecord } from '@millrace/consumer';
import { consumerOptionTable } from '@millrace/consumer/internal';
import { clientOptionTable, partitionKey, type ClientOptions, type OffsetToCommit, type TopicPartition } from '@millrace/network-client';
import { TimeSlice } from '@millrace/network-client';
import type { Logger } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { sleep } from '@millrace/platform/waiting';
import type { SinkConnector, SinkRecord, SinkTask as OpenedSink } from '../connector.js';
import { explainTruncation } from '../cutoff.js';
import { isRetriable, RetriableError } from '../errors.js';
import { watchCall } from '../long-call.js';
import { sinkOptions } from '../options/connector-options.js';
import { readOptions, type Config, type OptionsOf } from '../options/option.js';
import { sinkNotes } from '../store/sink-notes.js';
import { connectorClientOptions } from './client-options.js';
import { Conversion } from './conversion.js';
import { DeadLetters } from './dead-letters.js';
import { deletedOffsets, type DeletedOffsets } from './deleted-offsets.js';
import { IncompleteTables } from './incomplete-tables.js';
import { RecordErrors } from './record-errors.js';
import { errorSettings, waitOutOutage, type Task, type TaskId, type TaskServices } from './task.js';
import { TopicLookup } from './topic-lookup.js';
import { enforceRules } from '../options/option-rules.js';

const LONGEST_POLL_MS = 1_000;
/** A crash repeats the records of this time. */
const FLUSH_INTERVAL_MS = 5_000;
/** A sink with `topics.regex` finds a new topic within this time. */
const TOPIC_SEARCH_MS = 5_000;
/** The wait before a sink gets the same records again. */
const REDELIVERY_MS = 1_000;
const ALL_TOPICS = 'all topics';

export class SinkTask implements Task {
  readonly ended: Promise<void>;
  readonly #connector: SinkConnector;
  readonly #config: Config;
  readonly #id: TaskId;
  readonly #services: TaskServices;
  readonly #logger: Logger;
  readonly #options: OptionsOf<typeof sinkOptions>;
  readonly #conversion: Conversion;
  readonly #errors: RecordErrors<ConsumerRecord>;
  readonly #deadLetters: DeadLetters | null;
  readonly #consumer: Consumer;
  readonly #slice: TimeSlice;
  readonly #stopping = new AbortController();
  readonly #cancelling = new AbortController();
  readonly #topics = new Set<string>();
  /** The offsets after all records that were read, by partition. They are taken once the sink has the waiting records. */
  readonly #read = new Map<string, OffsetToCommit>();
  /** The offsets after the records that the sink has taken, by partition. */
  readonly #taken = new Map<string, OffsetToCommit>();
  /** The offsets that this task has committed, by partition. */
  readonly #committed = new Map<string, number>();
  /** The user has set `auto.offset.reset`, and so has said where the sink goes on behind deleted records. */
  readonly #acceptsGaps: boolean;
  readonly #tables: IncompleteTables;
  /** The `missedOffsets` of the consumer at the last check. */
  #missedOffsets = 0;
  /** The records as they were read, for the dead-letter topic. */
  readonly #originals = new WeakMap<SinkRecord, ConsumerRecord>();
  #hasLeftGroup = false;
  /** The number of records that were read and not committed, by partition. */
  readonly #active = new Map<string, number>();
  readonly #skipped = new WeakMap<ConsumerRecord, Error>();
  /** The records that were read since the sink last took some. */
  #polled: ConsumerRecord[] = [];
  #sink: OpenedSink | null = null;
  #lookup: TopicLookup | null = null;
  /** Records that the sink could not take yet. */
  #waiting: SinkRecord[] = [];
  #isPaused = false;

  /** @throws ConfigError */
  constructor(connector: SinkConnector, config: Config, id: TaskId, services: TaskServices) {
    const { platform, plugins } = services;
    this.#connector = connector;
    this.#config = config;
    this.#id = id;
    this.#services = services;
    this.#logger = platform.logger.child({ ...id });
    this.#slice = new TimeSlice(platform);
    enforceRules(connector, config);
    this.#options = readOptions(sinkOptions, config);
    this.#conversion = new Conversion(plugins, config, services.config, services.metrics.beans, platform);
    this.#deadLetters = DeadLetters.open(this.#options, config, id, services, this.#stopping.signal);
    this.#errors = new RecordErrors<ConsumerRecord>({
      settings: errorSettings(this.#options),
      platform,
      counts: services.metrics.errors,
      task: id,
      signal: this.#stopping.signal,
      undelivered: services.undelivered,
      onSkipped: (record, error) => this.#skipped.set(record, error),
      originOf: ({ topic, partition, offset }) => ({ topic, partition, offset }),
      deadLetter: this.#deadLetters === null ? undefined : (record, error, progress) => this.#deadLetters!.write(record, error, progress),
    });
    const client = connectorClientOptions<ConsumerOptions>('consumer', consumerOptionTable, config, services);
    const usefulRecords = connector.maxPollRecords?.(readOptions(connector.options, config)) ?? Infinity;
    this.#acceptsGaps = client.autoOffsetReset !== undefined;
    this.#consumer = new Consumer({
      clientId: `connector-consumer-${id.connector}-${id.task}`,
      groupId: groupOf(id.connector),
      // These are the defaults of Apache's worker, which stored connectors rely on.
      autoOffsetReset: 'earliest',
      allowAutoCreateTopics: true,
      ...(this.#options['topics.regex'] !== '' && { metadataMaxAgeMs: TOPIC_SEARCH_MS }),
      ...client,
      maxPollRecords: Math.min(usefulRecords, client.maxPollRecords ?? Number(consumerOptionTable['maxPollRecords']!.default)),
      enableAutoCommit: false,
      rebalanceListener: {
        onRevoked: (partitions) => this.#onRevoked(partitions),
        onLost: (partitions) => this.#forget(partitions),
      },
    });
    this.#tables = new IncompleteTables(
      this.#consumer,
      connectorClientOptions<ClientOptions>('consumer', clientOptionTable, config, services),
    );
    services.metrics.addSink(connector, {
      active: () => this.#activeCount(),
      partitions: () => this.#consumer.assignment().length,
      maxLag: () => [...this.#active.values()].reduce((max, count) => Math.max(max, count), 0),
    });
    this.ended = this.#run();
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    this.#consumer.wakeup();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#consumer.wakeup();
    const overdue = this.#services.platform.timers.schedule(this.#services.stopTimeoutMs, () => this.#cancel(), { keepAlive: false });
    await this.ended.catch(() => {});
    overdue.cancel();
  }

  /** A worker that shuts down has nothing else to do, so its sinks may finish their batches. */
  #cancel(): void {
    const { stopDeadline, stopTimeoutMs } = this.#services;
    if (stopDeadline.isStopping) return;
    this.#cancelling.abort(new RetriableError(`the task has not stopped within task.shutdown.graceful.timeout.ms=${stopTimeoutMs}`));
  }

  async #run(): Promise<void> {
    const { platform } = this.#services;
    const flushIntervalMs = this.#services.flushIntervalMs ?? FLUSH_INTERVAL_MS;
    const { signal } = this.#stopping;
    // A sink cannot tell an outage of Kafka from other errors, so its calls wait.
    const patiently = <Result>(call: () => Promise<Result>): Promise<Result> =>
      waitOutOutage(this.#services, signal, 'requests to Kafka', call);
    const notes = sinkNotes(this.#services.offsets, this.#id.connector);
    try {
      this.#services.damage.clearAccepted();
      const opening = this.#connector.open({
        options: readOptions(this.#connector.options, this.#config),
        config: this.#config,
        signal,
        cancelSignal: this.#cancelling.signal,
        platform,
        logger: this.#services.levels.logger(this.#connector.name).child({ connector: this.#id.connector, task: this.#id.task }),
        sleep: (ms) => sleep(platform.timers, ms, { signal }),
        reportUndelivered: (table, reason) => this.#services.undelivered.report(table, reason),
        reportDamage: this.#services.damage.report,
        notes: { ...notes, refresh: () => patiently(() => notes.refresh()), set: (given) => patiently(() => notes.set(given)) },
        skip: (record, error) => this.#skip(record, error),
        endOffsetOf: async (topic, partition) => (await patiently(() => this.#consumer.endOffsets([{ topic, partition }])))[0]!.offset,
        layoutOf: (topic) => {
          this.#lookup ??= new TopicLookup('consumer', this.#config, this.#services, signal);
          return this.#lookup.layoutOf(topic);
        },
      });
      this.#sink = await this.#watch('open', opening);
      this.#subscribe();
      for (let nextFlushMs = platform.clock.monotonic() + flushIntervalMs; !signal.aborted;) {
        await this.#step();
        await this.#putNothing();
        if (platform.clock.monotonic() < nextFlushMs || !this.#consumer.permit.isHeld) continue;
        nextFlushMs = platform.clock.monotonic() + flushIntervalMs;
        this.#takePositions();
        await this.#commit(this.#committable());
      }
      this.#takePositions();
    } finally {
      await this.#close();
    }
  }

  #watch<Result>(method: string, outcome: Result | Promise<Result>): Promise<Result> {
    const { platform, undelivered } = this.#services;
    const show = (text: string | null): void => undelivered.showWait(method, text);
    return watchCall(`the sink's ${method}`, outcome, { platform, logger: this.#logger, show });
  }

  #subscribe(): void {
    const { topics, 'topics.regex': regex } = this.#options;
    if (regex === '') this.#consumer.subscribe(topics.filter((topic) => topic !== ''));
    else this.#consumer.subscribe({ pattern: wholeJavaPattern(regex) });
  }

  /** Polls once, also while the task is paused or its sink is away: the group needs the polls. */
  async #step(): Promise<void> {
    const isHeld = this.#isPaused || this.#waiting.length > 0;
    if (isHeld) this.#consumer.pause(this.#consumer.assignment());
    else if (this.#consumer.paused().length > 0) this.#consumer.resume(this.#consumer.paused());
    const records = await this.#consumer.poll({ timeoutMs: this.#waiting.length > 0 ? REDELIVERY_MS : LONGEST_POLL_MS });
    if (this.#mayHaveGap) await this.#checkGaps();
    if (!this.#acceptsGaps && this.#tables.hasNewPartitions) await this.#whenAvailable(() => this.#tables.addPartitions());
    for (const record of records) {
      if (this.#slice.isOver) await this.#slice.next();
      const converted = await this.#convert(record);
      this.#polled.push(record);
      if (converted !== null) this.#waiting.push(converted);
      const { topic, partition, offset } = record;
      const key = partitionKey(topic, partition);
      this.#read.set(key, { topic, partition, offset: offset + 1 });
      this.#active.set(key, (this.#active.get(key) ?? 0) + 1);
    }
    await this.#checkTables();
    if (!records.isEmpty) this.#services.metrics.received.record(records.count);
    this.#services.metrics.active.record(this.#activeCount());
    if (this.#mayCallSink) await this.#deliver();
    if (this.#waiting.length === 0) this.#services.undelivered.report(ALL_TOPICS, null);
  }

  /** A task that its group may have removed would overwrite the newer rows of its successor with a retry. */
  get #mayCallSink(): boolean {
    return !this.#isPaused && this.#consumer.permit.isHeld;
  }

  get #mayHaveGap(): boolean {
    return !this.#acceptsGaps && this.#consumer.missedOffsets > this.#missedOffsets;
  }

  /** @throws Error if records were deleted before the sink got them, unless it tolerates errors */
  async #checkGaps(): Promise<void> {
    this.#missedOffsets = this.#consumer.missedOffsets;
    const gaps = await this.#whenAvailable(async () => {
      const committed = await this.#consumer.committed(this.#consumer.assignment());
      const positions = committed.map((one) => [partitionKey(one.topic, one.partition), one] as const);
      return deletedOffsets(this.#consumer, [...new Map([...positions, ...this.#taken, ...this.#read]).values()]);
    });
    this.#refuseGaps(gaps, 'Send these records again, or compare the target with the origin of the topic');
  }

  /** @throws Error if the sink would get only a part of a table, unless it tolerates errors */
  async #checkTables(): Promise<void> {
    const { suspects } = this.#tables;
    if (suspects.length === 0) return;
    const gaps = await this.#whenAvailable(() => this.#tables.gapsOf(suspects));
    this.#refuseGaps(
      gaps,
      'The target lacks the rows of deleted change events until you send the signal execute-snapshot for their tables',
    );
    this.#tables.accept([...suspects, ...gaps]);
  }

  #refuseGaps(gaps: readonly DeletedOffsets[], remedy: string): void {
    if (gaps.length === 0) return;
    if (this.#options['errors.tolerance'] === 'all') {
      for (const { topic, text } of gaps)
        void this.#services.damage.report(`deleted records of ${topic}`, `Kafka deleted ${text} before the sink read them. ${remedy}.`);
      return;
    }
    // A committed offset accepts only this gap. Without one, a sink of change events would fail again.
    const offsets = gaps.map(({ topic, partition, start }) => ({
      partition: { kafka_topic: topic, kafka_partition: partition },
      offset: { kafka_offset: start },
    }));
    throw new Error(
      `Kafka deleted ${gaps.map(({ text }) => text).join(', ')} before the sink read them. To go on without them, stop the connector, ` +
        `send PATCH /connectors/${encodeURIComponent(this.#id.connector)}/offsets with ${JSON.stringify({ offsets })}, and resume it. ` +
        `${remedy}. To skip deleted records every time, set consumer.override.auto.offset.reset=earliest.`,
    );
  }

  #whenAvailable<Result>(call: () => Promise<Result>): Promise<Result> {
    return waitOutOutage(this.#services, this.#stopping.signal, 'deleted records', call);
  }

  /**
   * The consumer's positions also pass transaction markers and aborted records, whose deletion would otherwise look like a gap. They
   * include partitions without records, where a gap would otherwise look like a first start.
   */
  #takePositions(): void {
    if (this.#read.size > 0 || this.#mayHaveGap) return;
    for (const { topic, partition, offset } of this.#consumer.consumedOffsets()) {
      const key = partitionKey(topic, partition);
      if (offset !== this.#committed.get(key)) this.#taken.set(key, { topic, partition, offset });
    }
  }

  #activeCount(): number {
    return [...this.#active.values()].reduce((sum, count) => sum + count, 0);
  }

  async #skip(record: SinkRecord, error: Error): Promise<void> {
    Object.assign(this.#errors.progress, { stage: 'TASK_PUT', className: this.#connector.name });
    await this.#errors.skip(this.#originals.get(record)!, explainTruncation(error, record.headers));
  }

  async #convert(record: ConsumerRecord): Promise<SinkRecord | null> {
    if (!this.#topics.has(record.topic)) {
      this.#topics.add(record.topic);
      this.#services.onTopic(record.topic);
    }
    const outcome = this.#errors.run(record, () => {
      const decoded = this.#conversion.decode(record, this.#errors.progress);
      this.#tables.observe(decoded);
      return this.#conversion.transformForSink(decoded, this.#errors.progress);
    });
    const converted = outcome instanceof Promise ? await outcome : outcome;
    if (converted !== null) this.#originals.set(converted, record);
    else if (this.#skipped.has(record)) this.#sink?.onUnreadable?.(record, this.#skipped.get(record)!);
    return converted;
  }

  async #deliver(): Promise<void> {
    if (this.#read.size === 0 && this.#waiting.length === 0) return;
    const { platform, metrics } = this.#services;
    const startMs = platform.clock.monotonic();
    try {
      if (this.#waiting.length > 0) await this.#watch('put', this.#sink?.put(this.#waiting));
    } catch (error) {
      if (!isRetriable(error)) throw error;
      // A stop aborts the sink's requests, which says nothing about its target. The records stay uncommitted.
      if (this.#stopping.signal.aborted) return;
      platform.logger.warn('a sink is not available, trying again', {
        connector: this.#id.connector,
        error: (error as Error).message,
      });
      this.#services.undelivered.report(ALL_TOPICS, `trying again after: ${(error as Error).message}`);
      return;
    }
    metrics.batchMs.record(platform.clock.monotonic() - startMs);
    metrics.passed.record(this.#waiting.length);
    this.#countOutcomes();
    this.#waiting = [];
    for (const [key, offset] of this.#read) this.#taken.set(key, offset);
    this.#read.clear();
  }

  /** The converter and the sink skip at different times, so the outcomes are counted afterwards, in the order of the records. */
  #countOutcomes(): void {
    const { undelivered } = this.#services;
    for (const record of this.#polled) {
      const error = this.#skipped.get(record);
      if (error === undefined) undelivered.onDelivered(record.topic);
      else undelivered.onSkipped(record.topic, error);
    }
    this.#polled = [];
  }

  /** Lets a sink store the records that it keeps, also while its topics are quiet. */
  async #putNothing(): Promise<void> {
    if (this.#sink?.preCommit === undefined || !this.#mayCallSink || this.#waiting.length > 0) return;
    try {
      await this.#watch('put', this.#sink.put([]));
    } catch (error) {
      if (!isRetriable(error)) throw error;
      const { logger } = this.#services.platform;
      logger.warn('a sink cannot store its records, trying again', { connector: this.#id.connector, error: (error as Error).message });
    }
  }

  #committable(): OffsetToCommit[] {
    return Array.from(this.#taken.values(), ({ topic, partition, offset }) => {
      return this.#tables.marked({ topic, partition, offset: this.#sink?.preCommit?.(topic, partition, offset) ?? offset });
    });
  }

  /** Stores the progress. After a failure, the next commit includes it. */
  async #commit(offsets: readonly OffsetToCommit[]): Promise<void> {
    if (offsets.length === 0) return;
    try {
      await this.#services.metrics.commit(async () => {
        await this.#watch('flush', this.#sink?.flush?.());
        await this.#deadLetters?.flush();
        await this.#services.damage.flush();
        if (this.#hasLeftGroup) throw new Error('the task has left its group, because its last flush took too long');
        const changed = offsets.filter(({ topic, partition, offset }) => offset !== this.#committed.get(partitionKey(topic, partition)));
        if (changed.length > 0) await this.#services.stopDeadline.limit(this.#consumer.commit(changed));
      });
      for (const { topic, partition, offset } of offsets) {
        const key = partitionKey(topic, partition);
        this.#committed.set(key, offset);
        if (this.#taken.get(key)?.offset === offset) this.#taken.delete(key);
        this.#active.set(key, ((this.#read.get(key) ?? this.#taken.get(key))?.offset ?? offset) - offset);
      }
    } catch (error) {
      logFailure(this.#services.platform.logger, 'warn', 'cannot commit the offsets of a sink', error, { connector: this.#id.connector });
    }
  }

  async #onRevoked(partitions: readonly TopicPartition[]): Promise<void> {
    const keys = new Set(partitions.map(({ topic, partition }) => partitionKey(topic, partition)));
    await this.#commit(this.#committable().filter(({ topic, partition }) => keys.has(partitionKey(topic, partition))));
    this.#forget(partitions);
  }

  /** The next owner of these partitions reads the records that were not committed. */
  #forget(partitions: readonly TopicPartition[]): void {
    const keys = new Set(partitions.map(({ topic, partition }) => partitionKey(topic, partition)));
    for (const key of keys) {
      this.#taken.delete(key);
      this.#read.delete(key);
      this.#active.delete(key);
      this.#committed.delete(key);
    }
    this.#tables.forget(partitions);
    this.#waiting = this.#waiting.filter((one) => !keys.has(partitionKey(one.originalTopic ?? one.topic, one.partition)));
    this.#polled = this.#polled.filter(({ topic, partition }) => !keys.has(partitionKey(topic, partition)));
    for (const { topic, partition } of partitions) this.#sink?.discard?.(topic, partition);
  }

  async #close(): Promise<void> {
    this.#stopping.abort();
    // Leaving the group revokes the partitions, which commits.
    const { stopDeadline, stopTimeoutMs } = this.#services;
    await stopDeadline.close((signal) => this.#consumer.close({ timeoutMs: stopTimeoutMs, signal }));
    this.#hasLeftGroup = true;
    await this.#watch('stop', this.#sink?.stop?.());
    await this.#deadLetters?.close();
  }
}

/** The consumer group of a sink. */
export function groupOf(connector: string): string {
  return `connect-${connector}`;
}
