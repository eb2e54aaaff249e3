/** The task of a source. It continues after each interruption of the connection, and a table that fails does not stop the others. */
import { ConfigError, RetriableError, type OptionTable, type SourceContext, type SourceRecord } from '@millrace/connect';
import { backoffMs } from '@millrace/platform/waiting';
import { connect, reasonOf } from './connection.js';
import type { Connection, Dialect } from './dialect.js';
import { findOrigins, type Origin } from './origins.js';
import { RowReader } from './row-reader.js';
import type { SourceSettings } from './source-options.js';
import type { WatchedConnection } from './watched-connection.js';

type Context = Omit<SourceContext<OptionTable>, 'options'>;

const FIRST_RETRY_MS = 100;
const ALL_TABLES = 'all tables';

export class Poller {
  readonly #dialect: Dialect;
  readonly #settings: SourceSettings;
  readonly #context: Context;
  /** The number of polls in a row that have failed. */
  readonly #failures = new WeakMap<RowReader, number>();
  /** They outlive connections, because their positions are ahead of the stored offsets. Null before the first search. */
  #readers: Map<string, RowReader> | null = null;
  #nextSearchMs = -Infinity;
  #connection: WatchedConnection | null = null;

  constructor(dialect: Dialect, settings: SourceSettings, context: Context) {
    this.#dialect = dialect;
    this.#settings = settings;
    this.#context = context;
  }

  async *read(): AsyncGenerator<readonly SourceRecord[]> {
    const { signal, sleep, logger } = this.#context;
    for (let failures = 0; !signal.aborted; failures++) {
      const afterMs = (): number => backoffMs(failures + 1, FIRST_RETRY_MS, this.#settings['connection.backoff.ms']);
      try {
        for (; !signal.aborted; failures = 0) yield* this.#poll();
      } catch (error) {
        if (!this.#passes(error)) throw error;
        const database = this.#database;
        logger.warn('cannot read from the database, trying again', { database, error: reasonOf(error), afterMs: afterMs() });
        this.#nextSearchMs = -Infinity;
      } finally {
        await this.#disconnect();
      }
      if (!signal.aborted) await sleep(afterMs());
    }
  }

  async *#poll(): AsyncGenerator<readonly SourceRecord[]> {
    const { sleep, logger } = this.#context;
    const readers = await this.#currentReaders().catch((error: unknown) => {
      if (this.#dialect.isTemporary(error)) this.#context.reportUndelivered?.(ALL_TABLES, this.#describe(error));
      throw error;
    });
    this.#context.reportUndelivered?.(ALL_TABLES, null);
    const errors: unknown[] = [];
    for (const reader of readers) {
      const connection = await this.#connect();
      try {
        for await (const records of reader.poll(connection)) {
          yield records;
          // A synchronous driver would block the worker for many batches.
          await sleep(0);
        }
        this.#failures.delete(reader);
        this.#context.reportUndelivered?.(reader.origin.label, reader.longWait);
      } catch (error) {
        const named = new Error(`Cannot read ${reader.origin.label}: ${reasonOf(error)}`, { cause: error });
        const failures = this.#failures.get(reader) ?? 0;
        if (failures === this.#settings['query.retry.attempts']) throw named;
        this.#failures.set(reader, failures + 1);
        errors.push(this.#passes(error) ? error : named);
        if (readers.length > 1) logger.error(`${named.message}. The next poll tries again`);
        const isMissing = this.#dialect.isMissingTable(error);
        if (isMissing) this.#nextSearchMs = -Infinity;
        // A dropped table has nothing to deliver.
        this.#context.reportUndelivered?.(reader.origin.label, isMissing ? null : this.#describe(error));
        // The session may be lost, or in the middle of a result.
        await this.#disconnect();
      }
    }
    if (errors.length > 0 && errors.length === readers.length) throw errors.find((error) => this.#passes(error)) ?? errors[0];
    if (!readers.some(({ isBehind }) => isBehind)) await sleep(this.#settings['poll.interval.ms']);
  }

  async #currentReaders(): Promise<RowReader[]> {
    const { platform, logger } = this.#context;
    if (this.#readers === null || platform.clock.monotonic() >= this.#nextSearchMs) {
      const { origins, problem } = await findOrigins(this.#dialect, await this.#connect(), this.#settings);
      // At the start, a missing table is probably a typing error. Later it is probably a migration. Confluent's source always waits.
      if (problem !== null && this.#readers === null && !this.#settings.isJdbc) throw new ConfigError(problem);
      if (problem !== null) logger.warn(problem);
      this.#readers = new Map(
        this.#withOwnTopic(origins).map((origin) => [origin.label, this.#readers?.get(origin.label) ?? this.#readerOf(origin)]),
      );
      this.#nextSearchMs = platform.clock.monotonic() + this.#settings['table.poll.interval.ms'];
    }
    return [...this.#readers.values()];
  }

  /** A table that is being read keeps its topic. @throws ConfigError if two tables have the same topic at the start */
  #withOwnTopic(origins: readonly Origin[]): Origin[] {
    const owners = new Map(origins.filter(({ label }) => this.#readers?.has(label)).map(({ topic, label }) => [topic, label]));
    return origins.filter(({ topic, label }) => {
      if (!owners.has(topic)) owners.set(topic, label);
      if (owners.get(topic) === label) return true;
      const problem = `The topic ${topic} would get both ${owners.get(topic)} and ${label}. Put one of them into table.blacklist`;
      if (this.#readers === null) throw new ConfigError(problem);
      this.#context.logger.error(problem);
      this.#context.reportUndelivered?.(label, problem);
      return false;
    });
  }

  #readerOf(origin: Origin): RowReader {
    const { offsetOf } = this.#context;
    const partition = origin.knownAs.find((one) => offsetOf(one) !== null) ?? origin.partition;
    return new RowReader({ ...origin, partition }, this.#dialect, this.#settings, offsetOf(partition));
  }

  /** Whether the error ends by itself, or with the next search for tables. */
  #passes(error: unknown): boolean {
    if (error instanceof RetriableError) return true;
    return this.#dialect.isTemporary(error) || (this.#settings.query === '' && this.#dialect.isMissingTable(error));
  }

  get #database(): string {
    return this.#dialect.locate(this.#settings['connection.url']);
  }

  /** The errors of a lost connection do not name the host. */
  #describe(error: unknown): string {
    return this.#dialect.isTemporary(error) ? `the database ${this.#database} is not available: ${reasonOf(error)}` : reasonOf(error);
  }

  async #connect(): Promise<Connection> {
    const { platform, logger } = this.#context;
    // A connection that has ended between two polls says nothing about the database, which may be back.
    if (this.#connection?.isClosed() === true) await this.#disconnect();
    return (this.#connection ??= await connect(this.#dialect, this.#settings, true, { timers: platform.timers, logger }));
  }

  async #disconnect(): Promise<void> {
    await this.#connection?.close();
    this.#connection = null;
  }
}
