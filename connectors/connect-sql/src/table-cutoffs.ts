/**
 * Applies truncate events that come in every partition of a topic. The first task that reads one empties the table and notes its cutoff.
 * From then on all tasks leave out the records below the cutoff, which lag or are redelivered.
 */
import type { SinkRecord, TopicLayout } from '@millrace/connect';
import { type Cutoff, isDataObject } from '@millrace/connect/internal';
import type { CutoffNote } from './column-notes.js';
import { topicOf } from './key-changes.js';
import { eventOf } from './row-changes.js';
import type { Target, TargetTable } from './target-table.js';

export class TableCutoffs {
  readonly #table: TargetTable;
  readonly #target: Target;
  /** By topic: the notes by which records were chosen. */
  readonly #used = new Map<string, CutoffNote | null>();

  constructor(table: TargetTable, target: Target) {
    this.#table = table;
    this.#target = target;
  }

  /** Whether another task has noted a cutoff since the records were chosen. Refresh the notes first. */
  get isStale(): boolean {
    return [...this.#used].some(([topic, note]) => !isSame(note, this.#stored(topic)));
  }

  has(record: SinkRecord): boolean {
    return this.#noteOf(topicOf(record)) !== null;
  }

  excludes(record: SinkRecord): boolean {
    return precedes(record, this.#noteOf(topicOf(record)));
  }

  /** A topic that is created again starts at offset 0, so the old cutoff would exclude its records. */
  async forgetIfRecreated(topic: string): Promise<void> {
    const { topicId } = await this.#target.layoutOf(topic);
    await this.#target.notes.refreshOrRetry();
    const note = this.#stored(topic);
    if (note !== null && note.topicId !== topicId) await this.#target.notes.setCutoff(this.#table.name, topic, null);
  }

  /** Excludes the earlier records of a topic with one partition, and keeps the rows. */
  async startAt(record: SinkRecord, { topicId }: TopicLayout): Promise<void> {
    const note = { topicId, offsets: [record.offset], isPending: false };
    await this.#target.notes.setCutoff(this.#table.name, topicOf(record), note);
    this.#used.set(topicOf(record), note);
  }

  /**
   * No task writes a later row before the note says that the table was emptied, and none empties it after that. Another task that is
   * writing earlier rows either sees the pending note before it commits, or the DELETE waits for it.
   */
  async truncate(record: SinkRecord, cutoff: Cutoff): Promise<void> {
    const { dialect, notes, isShared } = this.#target;
    // If the lock expired while a note is on its way, that note could replace a later one, and the table would be emptied twice.
    const mayExpire = !isShared;
    const { name } = this.#table;
    const topic = topicOf(record);
    const isDue = async (): Promise<boolean> => {
      await notes.refreshOrRetry();
      const note = this.#stored(topic);
      if (note?.topicId !== cutoff.topicId) return true;
      return isSame(note, cutoff) ? note.isPending : !precedes(record, note);
    };
    try {
      await this.#table.underLock(async () => {
        if (!(await isDue())) return;
        await this.checkCascades(record);
        await notes.setCutoff(name, topic, { ...cutoff, isPending: true });
        await this.#deleteRows();
      }, mayExpire);
    } catch (error) {
      if (!dialect.isMissingTable(error)) throw error;
    }
    // Releasing the lock may be what commits the DELETE.
    await this.#table.underLock(async () => {
      if (await isDue()) await notes.setCutoff(name, topic, { ...cutoff, isPending: false });
    }, mayExpire);
  }

  async #deleteRows(): Promise<void> {
    const { connection, dialect, avoidsAutocommit } = this.#target;
    const { name } = this.#table;
    const needsTransaction = avoidsAutocommit && dialect.evolution?.lock(name).release !== 'COMMIT';
    const statements = [connection.limitTransaction, dialect.evolution?.waitForWriters?.(name), `DELETE FROM ${name}`];
    if (needsTransaction) await connection.query('BEGIN');
    try {
      for (const statement of statements) if (statement !== undefined) await connection.query(statement);
    } catch (error) {
      if (needsTransaction && !dialect.isTemporary(error)) await connection.query('ROLLBACK');
      throw error;
    }
    if (needsTransaction) await connection.commit();
  }

  /** A TRUNCATE statement has emptied the dependent tables in the source too. A snapshot may refill only its own table. @throws TableError */
  async checkCascades(truncation: SinkRecord): Promise<void> {
    const { connection, dialect } = this.#target;
    const source = eventOf(truncation)?.['source'];
    const query = dialect.evolution?.cascadingTables;
    if (query === undefined || !isDataObject(source) || source['snapshot'] !== 'incremental') return;
    for (const [name, access] of (await connection.query(query, [this.#table.name])).rows) {
      const child = String(name);
      if (access !== 'denied' && (await this.#isKnownEmpty(child))) continue;
      const problem = `emptying it for a snapshot would also delete or change the rows of ${child}`;
      const remedy = `drop the foreign key of ${child} to this table, and restart the task. Add it again when the copy has caught up`;
      throw this.#table.errorOf({ problem, remedy }, true);
    }
  }

  /** A cascade needs no permission on the other table, so the check for it must not need one either. */
  async #isKnownEmpty(table: string): Promise<boolean> {
    const { connection, dialect } = this.#target;
    try {
      return (await connection.query(`SELECT 1 FROM ${table} LIMIT 1`)).rows.length === 0;
    } catch (error) {
      if (dialect.isSystemFailure?.(error) === true) return false;
      throw error;
    }
  }

  #noteOf(topic: string): CutoffNote | null {
    if (!this.#used.has(topic)) this.#used.set(topic, this.#stored(topic));
    return this.#used.get(topic) ?? null;
  }

  #stored(topic: string): CutoffNote | null {
    return this.#target.notes.cutoffOf(this.#table.name, topic);
  }
}

function precedes({ partition, offset }: SinkRecord, cutoff: Cutoff | null): boolean {
  return offset < (cutoff?.offsets[partition] ?? 0);
}

function isSame(one: Cutoff | null, other: Cutoff | null): boolean {
  return one?.topicId === other?.topicId && one?.offsets.join() === other?.offsets.join();
}
