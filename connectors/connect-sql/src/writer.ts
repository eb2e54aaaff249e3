/** The task of a sink. It tells the failures of records from those of the database, and a refused record does not hold up the others. */
import {
  RetriableError,
  TableError,
  type OptionTable,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
  type TopicLayout,
} from '@millrace/connect';
import { ColumnNotes } from './column-notes.js';
import { connect, reasonOf } from './connection.js';
import type { Dialect } from './dialect.js';
import { joinKeyChanges, placeOf, type Step } from './key-changes.js';
import { OffsetsTable } from './offsets-table.js';
import type { SinkSettings } from './sink-options.js';
import { SinkSession, SKIPPED_REASON } from './sink-session.js';
import { isInterruption, tableOf, type Target } from './target-table.js';
import type { WatchedConnection } from './watched-connection.js';

type Context = Omit<SinkContext<OptionTable>, 'options'>;
type Place = Pick<SinkRecord, 'topic' | 'originalTopic' | 'partition' | 'offset'>;

/** How long the deletion of a changed key waits for its insert, which may be in the partition of another task. */
const KEY_CHANGE_WAIT_MS = 5_000;
const MAX_FAILING_TABLES = 1_000;

export class Writer implements SinkTask {
  readonly #dialect: Dialect;
  readonly #settings: SinkSettings;
  readonly #context: Context;
  readonly #offsets: OffsetsTable | null;
  readonly #notes: ColumnNotes;
  /** The worker repeats all records after an interruption. These are committed or skipped already. */
  readonly #done = new WeakSet<SinkRecord>();
  /** Since when each table refuses records for a reason that is not in them. */
  readonly #failingSinceMs = new Map<string, number>();
  /** Up to two records of each partition, with the time at which they came. */
  #held = new Map<SinkRecord, number>();
  /** Shrinks after each interruption, because a statement that is too large would time out every time. */
  #maxSteps = Infinity;
  #allowsTransactions = true;
  #session: SinkSession | null = null;

  constructor(dialect: Dialect, settings: SinkSettings, context: Context) {
    this.#dialect = dialect;
    this.#settings = settings;
    this.#context = context;
    this.#notes = new ColumnNotes(context.notes, context.logger);
    const table = settings['offsets.table'];
    this.#offsets =
      table === ''
        ? null
        : new OffsetsTable(table, context.config['name'] ?? '', dialect, this.#notes, (...loss) => this.#noteLoss(...loss));
    // A quiet table may send no record after a restart, and its copy is still missing.
    for (const topic of settings['keyless.skip.topics']) context.reportUndelivered?.(`rows of ${topic}`, SKIPPED_REASON);
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const { steps, held } = this.#stepsOf([...this.#held.keys(), ...records].filter((record) => !this.#done.has(record)));
    this.#offsets?.note(records);
    // A connection that has ended between two writes says nothing about the database, which may be back.
    if (this.#session?.isClosed === true) await this.stop();
    try {
      for (let start = 0; start < steps.length; start += this.#maxSteps)
        await this.#write(this.#session ?? (await this.#connect()), steps.slice(start, start + this.#maxSteps));
    } catch (error) {
      if (!isInterruption(error, this.#dialect)) throw error;
      if (this.#dialect.forbidsTransactions?.(error) === true) this.#avoidTransactions();
      if (this.#session !== null && !(error instanceof RetriableError))
        this.#maxSteps = Math.ceil(Math.min(this.#maxSteps, steps.length * 2) / 2);
      await this.stop();
      if (error instanceof RetriableError) throw error;
      throw new RetriableError(
        `the database ${this.#dialect.locate(this.#settings['connection.url'])} is not available: ${reasonOf(error)}`,
      );
    }
    this.#held = held;
    this.#maxSteps *= 2;
  }

  async flush(): Promise<void> {
    await this.#offsets?.saveWritten();
  }

  preCommit(topic: string, partition: number, offset: number): number {
    return Math.min(offset, ...this.#heldIn(topic, partition).map((record) => record.offset));
  }

  discard(topic: string, partition: number): void {
    for (const record of this.#heldIn(topic, partition)) this.#held.delete(record);
    this.#offsets?.forget(placeOf({ topic, partition }));
  }

  onUnreadable(place: Place, error: Error): void {
    void this.#noteSkip('unreadable records', place, error);
  }

  async stop(): Promise<void> {
    const session = this.#session;
    this.#session = null;
    await session?.close();
  }

  #heldIn(topic: string, partition: number): SinkRecord[] {
    return [...this.#held.keys()].filter((record) => placeOf(record) === placeOf({ topic, partition }));
  }

  #stepsOf(records: readonly SinkRecord[]): { steps: Step[]; held: Map<SinkRecord, number> } {
    const held = new Map<SinkRecord, number>();
    if (this.#settings['insert.mode'] !== 'upsert' || !this.#settings['delete.enabled'])
      return { steps: records.map((one) => [one]), held };
    const { steps, open } = joinKeyChanges(records);
    const nowMs = this.#context.platform.clock.now();
    for (const step of open) {
      const sinceMs = this.#held.get(step[0]!) ?? nowMs;
      if (nowMs - sinceMs >= KEY_CHANGE_WAIT_MS) steps.push(step);
      else for (const record of step) held.set(record, sinceMs);
    }
    return { steps, held };
  }

  async #connect(): Promise<SinkSession> {
    const { platform, logger, cancelSignal } = this.#context;
    const connection = await connect(this.#dialect, this.#settings, false, { timers: platform.timers, logger, cancelSignal });
    const session = new SinkSession(this.#targetOf(connection), this.#offsets);
    this.#session = session;
    await this.#offsets?.create(connection);
    await this.#offsets?.checkWritten(connection);
    // The partitions may come from a task on another worker.
    await this.#notes.refresh();
    return session;
  }

  #avoidTransactions(): void {
    if (!this.#allowsTransactions) return;
    this.#allowsTransactions = false;
    this.#context.logger.warn('the pooler allows no transactions, so a write that the sink gives up may still commit', {
      remedy: 'set pool_mode=transaction in the pooler',
    });
  }

  #targetOf(connection: WatchedConnection): Target {
    const context = this.#context;
    return {
      dialect: this.#dialect,
      connection,
      settings: this.#settings,
      notes: this.#notes,
      isShared: this.#settings['truncate.enabled'] === true && Number(context.config['tasks.max'] ?? 1) > 1,
      avoidsAutocommit: connection.canGiveUp && this.#allowsTransactions,
      layoutOf: (topic) => this.#layoutOf(topic),
      report: (subject, reason) => context.reportUndelivered?.(subject, reason),
      reportDamage: async (subject, reason, options) => context.reportDamage?.(subject, reason, options),
      onDefined: (statement) => context.logger.info('changed the definition of a table', { statement }),
    };
  }

  /** A failed lookup must not count as a failure of the record that needed it. */
  async #layoutOf(topic: string): Promise<TopicLayout> {
    try {
      return (await this.#context.layoutOf?.(topic)) ?? { topicId: '', partitionCount: 1 };
    } catch (error) {
      throw new RetriableError(`cannot describe the topic ${topic}: ${(error as Error).message}`, { cause: error });
    }
  }

  async #write(session: SinkSession, steps: readonly Step[]): Promise<void> {
    for (let rest = steps; rest.length > 0;) {
      const { mayBeOutdated } = session;
      const outcome = await session.write(rest);
      if (outcome.failure !== null) return this.#narrow(session, rest, outcome.failure, mayBeOutdated);
      for (const table of outcome.tables) this.#failingSinceMs.delete(table);
      if (outcome.repeated > 0)
        this.#context.logger.warn('left out records that offsets.table shows as written', { records: outcome.repeated });
      for (const step of rest.slice(0, outcome.count)) for (const record of step) this.#done.add(record);
      rest = rest.slice(outcome.count);
    }
  }

  /** Tries halves of the records until it has found those that the database refuses. */
  async #narrow(session: SinkSession, steps: readonly Step[], refusal: Error, mayBeOutdated: boolean): Promise<void> {
    // A synchronous driver would block the worker during the whole search.
    await this.#context.sleep(0);
    const middle = steps.length >> 1;
    if (middle > 0) {
      await this.#write(session, steps.slice(0, middle));
      return this.#write(session, steps.slice(middle));
    }
    // Somebody else may have changed the table, which is not the fault of the record.
    if (mayBeOutdated) return this.#write(session, steps);
    const failure = await session.explain(steps[0]!, refusal);
    if (failure === null) return this.#write(session, steps);
    for (const record of steps[0]!) await this.#refuse(record, failure);
    for (const record of steps[0]!) this.#done.add(record);
  }

  async #refuse(record: SinkRecord, failure: Error): Promise<void> {
    const { config, platform } = this.#context;
    const table = this.#tableOf(record);
    const mayBeRepeated =
      this.#offsets === null && !(failure instanceof TableError) && /unique|duplicate entry|foreign key/i.test(failure.message);
    const advice = mayBeRepeated ? '. If the record was written before a restart, offsets.table prevents this' : '';
    const message = `Cannot write offset ${record.offset} of ${record.topic}-${record.partition} to the table ${table}: ${failure.message}${advice}`;
    if (this.#dialect.isSystemFailure?.(failure) === true) {
      if (this.#failingSinceMs.size > MAX_FAILING_TABLES) this.#failingSinceMs.clear();
      if (!this.#failingSinceMs.has(table)) this.#failingSinceMs.set(table, platform.clock.now());
      const timeoutMs = Number(config['errors.retry.timeout'] ?? 0);
      const waitMs = timeoutMs < 0 ? Infinity : Math.max(timeoutMs, this.#settings['max.retries'] * this.#settings['retry.backoff.ms']);
      if (platform.clock.now() - this.#failingSinceMs.get(table)! < waitMs) {
        // This also closes the session, because MySQL applies some new rights only to new ones.
        throw new RetriableError(message);
      }
      // The record is valid, so it may only be passed over if a dead letter keeps it.
      if (!config['errors.deadletterqueue.topic.name']) throw new Error(message, { cause: failure });
    }
    // The worker tolerates no error that a TableError has caused.
    await this.#context.skip(record, new Error(message, { cause: failure }));
    // A tombstone that names no table would have written nothing.
    if (record.value === null && table.includes('${')) return;
    // The next write can move `offsets.table` past this record.
    await this.#noteSkip(`records for ${table}`, record, failure);
  }

  /** Each partition has its own note, because each needs its own offset for the remedy. */
  async #noteSkip(subject: string, place: Place, failure: Error): Promise<void> {
    const { config } = this.#context;
    if (config['errors.deadletterqueue.topic.name']) return;
    const problem = `The sink has skipped records, the first at offset ${place.offset} of ${placeOf(place)}`;
    const stored = this.#offsets === null ? '' : ", delete the partition's row in offsets.table";
    const remedy = `To write them, stop the sink, remove the cause${stored}, rewind the partition to the lowest offset in its notes with ${this.#rewindRequest}, dismiss this note, and resume`;
    await this.#context.reportDamage?.(`${subject} from ${placeOf(place)}`, `${problem}. ${remedy}. The cause: ${failure.message}`);
  }

  async #noteLoss(place: string, first: number, last: number): Promise<void> {
    const problem = `The database has lost the writes of offsets ${first} to ${last} of ${place}, as after a failover or a restore from a backup`;
    const remedy = `To write them again, stop the sink, delete the partition's row in offsets.table, rewind the partition to offset ${first} with ${this.#rewindRequest}, dismiss this note, and resume`;
    await this.#context.reportDamage?.(`lost writes from ${place}`, `${problem}. ${remedy}.`);
  }

  get #rewindRequest(): string {
    return `PATCH /connectors/${encodeURIComponent(this.#context.config['name'] ?? '')}/offsets`;
  }

  #tableOf(record: SinkRecord): string {
    const format = this.#settings['table.name.format'];
    try {
      return tableOf(record, this.#dialect, this.#settings) ?? format;
    } catch {
      // The failure of the record says why it has no table.
      return format;
    }
  }
}
