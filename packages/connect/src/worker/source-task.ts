/**
 * Runs a task of a source: its records go through transformations and converters to Kafka, and their offsets to the offset store. With
 * exactly-once support, records and offsets are written together in transactions.
 */
import { isRetriableFailure } from '@millrace/network-client';
import { TimeSlice } from '@millrace/network-client';
import type { Timer } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { sleep } from '@millrace/platform/waiting';
import { Producer, type ProducerOptions, type ProducerRecord } from '@millrace/producer';
import { producerOptionTable } from '@millrace/producer/internal';
import { jsonText } from '@millrace/text';
import type { SourceConnector, SourcePosition, SourceRecord } from '../connector.js';
import type { Data } from '../data/schema.js';
import { ConfigError } from '../errors.js';
import { sourceOptions } from '../options/connector-options.js';
import { readOptions, type Config } from '../options/option.js';
import { ConnectorOffsets } from '../store/connector-offsets.js';
import { explainTruncation } from '../cutoff.js';
import { connectorClientOptions } from './client-options.js';
import { connectRecordOf, Conversion, type EncodedRecord } from './conversion.js';
import { RecordErrors } from './record-errors.js';
import { RecordPositions } from './record-positions.js';
import { RecordRouting } from './record-routing.js';
import { boundaryOf, SourceTransactions, type Converted } from './source-transactions.js';
import { SubmittedOffsets, type Settle } from './submitted-offsets.js';
import { errorSettings, Gate, RETRY_AFTER_MS, type ExactlyOnce, type Task, type TaskId, type TaskServices } from './task.js';
import { TopicCreation } from './topic-creation.js';
import { TopicLookup } from './topic-lookup.js';
import { enforceRules } from '../options/option-rules.js';

/** Records that may wait for Kafka before the source has to pause. */
const MAX_PENDING = 10_000;
const MAX_PENDING_BYTES = 64 << 20;
/** A crash repeats the records of this time. */
const FLUSH_INTERVAL_MS = 1_000;
const FOREVER_MS = 2_147_483_647;
/** How often a task tries to take over from older ones, with a second in between. An outage of Kafka does not count. */
const MAX_ATTEMPTS = 60;
/** How long a transaction may stay open after its interval. */
const TRANSACTION_TIMEOUT_MS = 60_000;

/** `routingKey` is the key after the transformations, if it decides the partition. */
type Outgoing = EncodedRecord & { readonly routingKey?: Data };

export class SourceTask implements Task {
  readonly ended: Promise<void>;
  readonly #connector: SourceConnector;
  readonly #config: Config;
  readonly #id: TaskId;
  readonly #services: TaskServices;
  readonly #conversion: Conversion;
  readonly #errors: RecordErrors<SourceRecord>;
  readonly #producer: Producer;
  readonly #topics: TopicCreation;
  readonly #offsets: ConnectorOffsets;
  readonly #positions: RecordPositions;
  readonly #transactions: SourceTransactions | null;
  readonly #submitted = new SubmittedOffsets();
  readonly #slice: TimeSlice;
  readonly #stopping = new AbortController();
  readonly #flow = new Gate();
  #routing: RecordRouting | null = null;
  #flushTimer: Timer | null = null;
  #flushing: Promise<void> = Promise.resolve();
  /** What the source wants to know about written records. */
  #listener: ((record: SourceRecord, offset: number) => void) | null = null;
  #onEnd: (() => Promise<void>) | undefined;
  /** Ends the wait for the next batch. */
  #onStop: () => void = () => {};
  /** Records of the current batch that have passed the transformations. */
  #passed = 0;
  /** The keys and values that the producer has not written yet. */
  #pendingBytes = 0;
  #failure: Error | null = null;
  /** Called after each acknowledgement while the source waits for some. */
  #onWritten: (() => void) | null = null;

  /** @throws ConfigError */
  constructor(
    connector: SourceConnector,
    config: Config,
    id: TaskId,
    services: TaskServices,
    onCommit?: (transactionTimeoutMs: number) => void,
  ) {
    enforceRules(connector, config);
    const options = readOptions(sourceOptions, config);
    const { platform, plugins, client, exactlyOnce } = services;
    const producer = connectorClientOptions<ProducerOptions>('producer', producerOptionTable, config, services);
    if (exactlyOnce !== null && [producer.bootstrapServers].flat().join() !== [client.bootstrapServers].flat().join())
      throw new ConfigError(
        `producer.override.bootstrap.servers=${[producer.bootstrapServers].flat().join()}: with exactly.once.source.support=enabled, a source can only write to the cluster of its worker`,
      );
    this.#connector = connector;
    this.#config = config;
    this.#id = id;
    this.#services = services;
    this.#slice = new TimeSlice(platform);
    this.#conversion = new Conversion(plugins, config, services.config, services.metrics.beans, platform);
    this.#errors = new RecordErrors<SourceRecord>({
      settings: errorSettings(options),
      platform,
      counts: services.metrics.errors,
      task: id,
      signal: this.#stopping.signal,
      undelivered: services.undelivered,
      onSkipped: ({ topic }, error) => services.undelivered.onSkipped(topic, error),
      originOf: ({ topic }) => ({ topic }),
    });
    const boundary = boundaryOf(config, services.flushIntervalMs ?? FLUSH_INTERVAL_MS);
    const transactionTimeoutMs = producer.transactionTimeoutMs ?? boundary.intervalMs + TRANSACTION_TIMEOUT_MS;
    this.#producer = new Producer({
      clientId: `connector-producer-${id.connector}-${id.task}`,
      // The records of a source are kept until they are written, however long Kafka is away.
      deliveryTimeoutMs: FOREVER_MS,
      maxBlockMs: FOREVER_MS,
      // Sources give many records at once, often with their schemas. Small batches would wait for each other.
      batchSize: 256 << 10,
      // Kafka's `linger.ms` is a fixed wait, also where it is not set.
      lingerMs: 5,
      ...producer,
      ...(exactlyOnce !== null && { transactionalId: exactlyOnce.transactionalId, transactionTimeoutMs }),
    });
    this.#offsets = new ConnectorOffsets(id.connector, config, services);
    this.#positions = new RecordPositions(platform.logger.child({ connector: id.connector, task: id.task }));
    this.#transactions =
      exactlyOnce &&
      new SourceTransactions({
        boundary,
        services,
        producer: this.#producer,
        offsets: this.#offsets,
        positions: this.#positions,
        offsetsTopic: this.#offsets.topic ?? exactlyOnce.offsetsTopic,
        isWatched: (record) => this.#listener !== null || record.onDone !== undefined,
        onDone: (record, offset) => this.#onDone(record, offset),
        onCommit: () => onCommit?.(transactionTimeoutMs),
        onFailure: (error) => this.#fail(error),
      });
    this.#topics = new TopicCreation(config, services, this.#stopping.signal);
    services.metrics.addSource(connector, () => this.#transactions?.size ?? this.#submitted.pending);
    this.ended = this.#run();
  }

  setPaused(isPaused: boolean): void {
    if (isPaused) this.#flow.close();
    else this.#flow.open();
  }

  async stop(): Promise<void> {
    const { platform, stopTimeoutMs, exactlyOnce } = this.#services;
    this.#end();
    // A transaction waits for Kafka without an end.
    const overdue =
      exactlyOnce === null ? null : platform.timers.schedule(stopTimeoutMs, () => void this.#producer.close({ timeoutMs: 0 }));
    await this.ended.catch(() => {});
    overdue?.cancel();
  }

  #end(): void {
    this.#stopping.abort();
    this.#flow.open();
    this.#onStop();
    this.#wake();
  }

  async #run(): Promise<void> {
    const { exactlyOnce, platform, metrics, stopDeadline } = this.#services;
    let batches: AsyncIterator<readonly SourceRecord[]> | null = null;
    try {
      await this.#takeOver(exactlyOnce);
      this.#services.damage.clearAccepted();
      if (exactlyOnce === null) this.#scheduleFlush();
      // Only now, because the source may ask for its offsets at once.
      batches = this.#read();
      while (!this.#stopping.signal.aborted) {
        // A source without I/O, or one whose records are all dropped, never has to wait for anything.
        if (this.#slice.isOver) await this.#slice.next();
        await this.#flow.isOpen;
        const startMs = platform.clock.monotonic();
        const batch = await this.#nextBatch(batches);
        if (batch.length === 0) continue;
        if (this.#services.damage.isPending && !(await this.#storeNotes())) break;
        metrics.batchMs.record(platform.clock.monotonic() - startMs);
        const count = batch.reduce((sum, record) => sum + Number(record.isOffsetOnly !== true), 0);
        metrics.received.record(count);
        metrics.active.record(this.#submitted.pending + count);
        this.#passed = 0;
        await (this.#transactions === null ? this.#sendAll(batch) : stopDeadline.limit(this.#sendTogether(batch, this.#transactions)));
        metrics.passed.record(this.#passed);
        await (batch.at(-1)!.flushesOffsets === true ? this.#flushOffsets() : this.#waitForRoom());
      }
      if (this.#failure !== null) throw this.#failure;
    } catch (error) {
      // The first failure ends the task, and that may cut others short.
      throw this.#failure ?? error;
    } finally {
      await this.#close(batches);
    }
  }

  /** False if the task has to stop first. The next task then reads the batch again, and finds the same damage. */
  async #storeNotes(): Promise<boolean> {
    const { damage, platform } = this.#services;
    const { signal } = this.#stopping;
    while (damage.isPending && !signal.aborted) {
      try {
        await new Promise<void>((resolve, reject) => {
          this.#onStop = resolve;
          damage.flush().then(resolve, reject);
        });
      } catch (error) {
        logFailure(platform.logger, 'warn', 'a source waits for its notes, trying again', error, { ...this.#id });
        await sleep(platform.timers, RETRY_AFTER_MS, { signal });
      }
    }
    return !signal.aborted;
  }

  /** Returns early if the task has to stop: Kafka or the leader may be away. */
  async #takeOver(exactlyOnce: ExactlyOnce | null): Promise<void> {
    const { signal } = this.#stopping;
    const stopped = new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));
    if (exactlyOnce !== null && !signal.aborted) await Promise.race([stopped, this.#fenceEarlier(exactlyOnce)]);
    if (!signal.aborted) await Promise.race([stopped, this.#insist(() => this.#offsets.load())]);
  }

  /** Resolves when no earlier task can write any more. */
  async #fenceEarlier(exactlyOnce: ExactlyOnce): Promise<void> {
    await this.#insist(() => exactlyOnce.fenceOlderTasks());
    // A task that was stopped, or whose worker was frozen or cut off, must not fence its successor.
    if (!(await this.#confirm(exactlyOnce))) return;
    // The first transaction fences the last producer with the same ID, and ends what that has left open.
    const first = await this.#producer.beginTransaction();
    await first.abort();
    // Tasks of a later config fence this producer from now on. If there are some already, this task waits until the worker stops it.
    await this.#confirm(exactlyOnce);
  }

  /** Resolves with true when this task is the one to run, and with false when it is stopped. During a rebalance, that can take a while. */
  async #confirm(exactlyOnce: ExactlyOnce): Promise<boolean> {
    const { signal } = this.#stopping;
    while (!signal.aborted && !(await this.#insist(() => exactlyOnce.isCurrent())))
      await sleep(this.#services.platform.timers, RETRY_AFTER_MS, { signal });
    return !signal.aborted;
  }

  /** Tries again after a failure: the leader may be changing, or Kafka be away. */
  async #insist<Result>(run: () => Promise<Result>): Promise<Result> {
    const { platform } = this.#services;
    const { signal } = this.#stopping;
    for (let attempts = 0; ;) {
      try {
        return await run();
      } catch (error) {
        if (!isRetriableFailure(error)) attempts++;
        if (attempts === MAX_ATTEMPTS || signal.aborted || error instanceof ConfigError) throw error;
        const { connector, task } = this.#id;
        logFailure(platform.logger, 'warn', 'a task cannot take over from older ones, trying again', error, { connector, task });
        await sleep(platform.timers, RETRY_AFTER_MS, { signal });
      }
    }
  }

  /** If this fails, the task ends, and the next one reads the records of the transaction again. */
  async #sendTogether(batch: readonly SourceRecord[], transactions: SourceTransactions): Promise<void> {
    const converted: Converted[] = [];
    for (const original of batch) {
      if (this.#slice.isOver) await this.#slice.next();
      const isForAll = original.routing === 'all';
      if (isForAll && this.#stopping.signal.aborted) return;
      if (isForAll) await transactions.writeStart(converted.splice(0));
      for (const record of isForAll ? await this.#copiesOf(original) : [original]) {
        const outcome = this.#encode(record);
        const one = outcome instanceof Promise ? await outcome : outcome;
        if (one !== null && !this.#isReady(one)) await this.#prepare(one);
        if (one !== null) this.#services.undelivered.onDelivered(record.topic);
        converted.push([record, one === null ? null : this.#producerRecordOf(one)]);
      }
    }
    // After a stop, the next task reads the batch again.
    if (!this.#stopping.signal.aborted) await transactions.write(converted);
  }

  #onDone(record: SourceRecord, offset: number | null): void {
    if (offset !== null) this.#listener?.(record, offset);
    record.onDone?.(offset !== null);
  }

  #fail(error: Error): void {
    this.#failure ??= error;
    this.#end();
  }

  #read(): AsyncIterator<readonly SourceRecord[]> {
    const { platform } = this.#services;
    const { signal } = this.#stopping;
    const context = {
      options: readOptions(this.#connector.options, this.#config),
      config: this.#config,
      signal,
      platform,
      logger: this.#services.levels.logger(this.#connector.name).child({ connector: this.#id.connector, task: this.#id.task }),
      sleep: (ms: number) => sleep(platform.timers, ms, { signal }),
      reportUndelivered: (table: string, reason: string | null) => this.#services.undelivered.report(table, reason),
      reportDamage: this.#services.damage.report,
      sinksOf: this.#services.sinksOf,
      offsetOf: (partition: SourcePosition) => this.#offsets.of(partition),
      storedOffsets: () => this.#offsets.all(),
      keptOf: (partition: SourcePosition) => this.#offsets.keptOf(partition),
      onWritten: (listener: (record: SourceRecord, offset: number) => void, onEnd?: () => Promise<void>) => {
        this.#onEnd = onEnd;
        this.#listener = listener;
      },
    };
    return this.#connector.read(context)[Symbol.asyncIterator]();
  }

  /** Waits for the next batch. It is empty when the task has to end. */
  #nextBatch(batches: AsyncIterator<readonly SourceRecord[]>): Promise<readonly SourceRecord[]> {
    return new Promise((resolve, reject) => {
      this.#onStop = () => resolve([]);
      if (this.#stopping.signal.aborted) return this.#onStop();
      // A source that has nothing more to read stays until it is stopped.
      batches.next().then((next) => next.done !== true && resolve(next.value), reject);
    });
  }

  async #sendAll(batch: readonly SourceRecord[]): Promise<void> {
    for (const record of batch) {
      if (this.#slice.isOver) await this.#slice.next();
      const waiting = record.routing === 'all' ? this.#sendToAll(record) : this.#send(record);
      if (waiting !== undefined) await waiting;
    }
  }

  async #sendToAll(record: SourceRecord): Promise<void> {
    // Earlier records must be below the cutoff, and a restart should not repeat them above it.
    await this.#flushOffsets();
    const copies = await this.#copiesOf(record);
    for (const copy of copies.slice(0, -1)) await this.#send(copy);
    // The offset of the last copy may only be stored when all partitions have theirs.
    await this.#waitForRoom(0);
    this.#stopping.signal.throwIfAborted();
    await this.#send(copies.at(-1)!);
  }

  async #copiesOf(record: SourceRecord): Promise<SourceRecord[]> {
    this.#stopping.signal.throwIfAborted();
    const topic = this.#topicOf(record);
    if (topic === null) return [record];
    await this.#topics.ensure(topic);
    return this.#router.copiesOf(record, topic);
  }

  /** Null if a transformation drops the record or fails. Sending it then does the same, and reports it. */
  #topicOf(record: SourceRecord): string | null {
    try {
      return this.#conversion.transform(connectRecordOf(record), this.#errors.progress)?.topic ?? null;
    } catch {
      return null;
    }
  }

  get #router(): RecordRouting {
    this.#routing ??= new RecordRouting(new TopicLookup('producer', this.#config, this.#services, this.#stopping.signal));
    return this.#routing;
  }

  #isReady({ topic, routingKey }: Outgoing): boolean {
    return this.#topics.isKnown(topic) && (routingKey === undefined || this.#router.isKnown(topic));
  }

  async #prepare({ topic, routingKey }: Outgoing): Promise<void> {
    await this.#topics.ensure(topic);
    if (routingKey !== undefined && !this.#router.isKnown(topic)) await this.#router.load(topic);
  }

  #producerRecordOf({ topic, partition, routingKey, key, value, timestamp, headers }: Outgoing): ProducerRecord {
    const chosen = routingKey === undefined ? partition : this.#router.partitionOf(topic, routingKey);
    return { topic, key, value, headers, partition: chosen ?? undefined, timestamp: timestamp ?? undefined };
  }

  /** Returns a promise only if the record has to wait, because awaiting each record would take longer than converting it. */
  #send(record: SourceRecord): void | Promise<void> {
    const { partition, offset } = this.#positions.of(record);
    const settle = this.#submitted.submit(partition, offset);
    const outcome = this.#encode(record);
    if (outcome === null) return this.#drop(record, settle);
    if (!(outcome instanceof Promise) && this.#isReady(outcome)) return this.#produce(record, outcome, settle);
    return this.#sendLater(record, outcome, settle);
  }

  /** Null if the record is dropped or skipped. */
  #encode(record: SourceRecord): Outgoing | null | Promise<Outgoing | null> {
    if (record.isOffsetOnly === true) return null;
    return this.#errors.run(record, () => {
      const transformed = this.#conversion.transform(connectRecordOf(record), this.#errors.progress);
      if (transformed === null) return null;
      const encoded = this.#conversion.encode(transformed, this.#errors.progress);
      this.#passed++;
      if (record.routing !== 'key' || encoded.partition !== null) return encoded;
      // V8 is slow to add a property to a spread object.
      const { topic, key, value, timestamp, headers } = encoded;
      return { topic, partition: null, key, value, timestamp, headers, routingKey: transformed.key };
    });
  }

  async #sendLater(record: SourceRecord, outcome: Outgoing | Promise<Outgoing | null>, settle: Settle): Promise<void> {
    const encoded = await outcome;
    if (encoded === null) return this.#drop(record, settle);
    await this.#prepare(encoded);
    this.#produce(record, encoded, settle);
  }

  /** The promises of records that waited for metadata resolve after those of later records, so sources are notified through `Settle`. */
  #notifier(record: SourceRecord, offset: number | null): (() => void) | undefined {
    return this.#listener === null && record.onDone === undefined ? undefined : () => this.#onDone(record, offset);
  }

  #drop(record: SourceRecord, settle: Settle): void {
    settle(this.#notifier(record, null));
  }

  #produce(record: SourceRecord, encoded: Outgoing, settle: Settle): void {
    const bytes = (encoded.key?.length ?? 0) + (encoded.value?.length ?? 0);
    this.#pendingBytes += bytes;
    const { skipCount } = this.#services.undelivered;
    // Each further step of this chain would cost a promise for every record.
    this.#producer.send(this.#producerRecordOf(encoded)).then(
      ({ offset }) => {
        this.#services.undelivered.onDelivered(record.topic, skipCount);
        try {
          settle(this.#notifier(record, offset));
        } catch (error) {
          this.#fail(error as Error);
        }
        this.#release(bytes);
      },
      (error: Error) => this.#onRejected(record, error, settle).finally(() => this.#release(bytes)),
    );
  }

  async #onRejected(record: SourceRecord, error: Error, settle: Settle): Promise<void> {
    try {
      if (this.#stopping.signal.aborted) throw error;
      this.#errors.progress.stage = 'KAFKA_PRODUCE';
      this.#errors.progress.className = 'Producer';
      await this.#errors.skip(record, explainTruncation(error, record.headers));
      this.#drop(record, settle);
    } catch (failure) {
      this.#fail(failure as Error);
    }
  }

  #release(bytes: number): void {
    this.#pendingBytes -= bytes;
    this.#wake();
  }

  /** Resolving a promise a second time is slow, because Node.js tracks that. */
  #wake(): void {
    this.#onWritten?.();
    this.#onWritten = null;
  }

  async #flushOffsets(): Promise<void> {
    await this.#waitForRoom(0);
    if (this.#stopping.signal.aborted) return;
    // A stop must not wait for this write, because Kafka may be away.
    await new Promise<void>((resolve) => {
      this.#onStop = resolve;
      this.#flushing = this.#flushing.then(() => this.#storeOffsets()).then(resolve);
    });
  }

  async #waitForRoom(maxPending: number = MAX_PENDING): Promise<void> {
    while ((this.#submitted.pending > maxPending || this.#pendingBytes > MAX_PENDING_BYTES) && !this.#stopping.signal.aborted)
      await new Promise<void>((resolve) => {
        this.#onWritten = resolve;
      });
  }

  #scheduleFlush(): void {
    const { platform, flushIntervalMs } = this.#services;
    this.#flushTimer = platform.timers.schedule(flushIntervalMs ?? FLUSH_INTERVAL_MS, () => {
      this.#flushing = this.#flushing
        .then(() => this.#storeOffsets())
        .then(() => {
          if (!this.#stopping.signal.aborted) this.#scheduleFlush();
        });
    });
  }

  async #storeOffsets(): Promise<void> {
    const offsets = this.#submitted.take().filter(({ partition, offset }) => jsonText(offset) !== jsonText(this.#offsets.of(partition)));
    if (offsets.length === 0) return;
    await this.#services.metrics
      .commit(() => this.#offsets.store(offsets))
      .catch((error: Error) => {
        // A source that has gone quiet would not submit them again.
        this.#submitted.putBack(offsets);
        logFailure(this.#services.platform.logger, 'warn', 'cannot store the offsets of a source', error, {
          connector: this.#id.connector,
        });
      });
  }

  async #close(batches: AsyncIterator<readonly SourceRecord[]> | null): Promise<void> {
    this.#end();
    this.#flushTimer?.cancel();
    // A source that does not react to its signal is left behind.
    const returned = batches?.return?.();
    const written = this.#services.stopDeadline.limit(this.#transactions?.close() ?? this.#producer.flush());
    await this.#endsInTime(Promise.allSettled([returned, written]));
    // If Kafka is away, the write would hold up the stop for minutes.
    if (!(await this.#endsInTime(this.#flushing.then(() => this.#storeOffsets())))) {
      const { platform, stopTimeoutMs } = this.#services;
      platform.logger.warn('a source stops before its offsets are stored, so its next start may repeat records', {
        connector: this.#id.connector,
        'task.shutdown.graceful.timeout.ms': stopTimeoutMs,
      });
    }
    await this.#producer.close({ timeoutMs: 0 });
    if (this.#onEnd !== undefined) await this.#endsInTime(Promise.allSettled([this.#onEnd()]));
    await this.#offsets.close();
  }

  /** Waits for `work`, but at most `task.shutdown.graceful.timeout.ms`. */
  async #endsInTime(work: Promise<unknown>): Promise<boolean> {
    const { platform, stopTimeoutMs } = this.#services;
    const timeout = new AbortController();
    try {
      return await Promise.race([
        sleep(platform.timers, stopTimeoutMs, { signal: timeout.signal }).then(() => false),
        work.then(() => true),
      ]);
    } finally {
      timeout.abort();
    }
  }
}
