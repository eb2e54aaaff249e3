/** Obeys signals, and reads the chunks of incremental snapshots. The end of the log is the watermark, so nothing is written to the database. */
import type { SourceRecord } from '@millrace/connect';
import type { CapturedTable } from './captured-table.js';
import { ChunkReader, emptyChunk, type ChunkSource } from './chunks.js';
import type { SnapshotJob } from './incremental-snapshot.js';
import { holdTruncate, reportDamage } from './findings.js';
import { StartAgain, type CaptureSession } from './sessions.js';
import { parseSignal, type Signal } from './signals.js';

export type LockedSource<Moment> = ChunkSource & { readonly table: CapturedTable<Moment>; readonly hasKey: boolean };

/** Each database implements the abstract members. Tables have their full names. */
export abstract class SignalledSnapshots<Session extends CaptureSession, Moment> {
  protected readonly session: Session;
  readonly #chunks: ChunkReader;
  #open: { readonly table: CapturedTable<Moment> | undefined; readonly isDue: () => boolean; readonly rest: SnapshotJob | null } | null =
    null;
  /** The job that the last chunk has left. The log has been read past the DDL that started it. */
  #continued: SnapshotJob | null = null;

  /** False if the task learns of DDL from the catalog, while older changes are still in the log. */
  protected abstract readonly logsDdl: boolean;
  protected abstract readonly isOutage: (error: unknown) => boolean;
  protected abstract capturedTables(): string[];
  protected abstract planBlocking(table: string, query: string | null): void;
  /** Whether queries see all changes that were passed on. It may wait for that. */
  protected abstract seesChanges(): Promise<boolean>;
  /** Keeps the definition of the job's table until the transaction ends. Null if the table is gone or not captured. */
  protected abstract lock(job: SnapshotJob): Promise<LockedSource<Moment> | null>;
  /** Returns a test of whether the log has been read up to its present end. */
  protected abstract watermark(): Promise<() => boolean>;
  protected abstract moment(): Moment;

  constructor(session: Session) {
    this.session = session;
    this.#chunks = new ChunkReader(session.setup.options);
    session.progress.incremental.discard();
  }

  /** A wrong signal stays in the log for good, so it must not fail the task. */
  onSignal([id, type, data]: readonly (string | null | undefined)[]): void {
    try {
      const signal = parseSignal(type ?? '', data ?? '');
      if (signal !== null) this.#obey(signal);
    } catch (error) {
      this.session.context.logger.error('cannot process a signal', { id, error: (error as Error).message });
    }
  }

  #obey(signal: Signal): void {
    const { progress, context } = this.session;
    if (signal.type === 'log') return context.logger.info('got a signal', { message: signal.message });
    if (signal.type === 'stop-snapshot') return progress.incremental.stop(({ table }) => signal.tables(table));
    if (signal.type !== 'execute-snapshot') return progress.incremental.setPaused(signal.type === 'pause-snapshot');
    const tables = this.capturedTables().filter((table) => signal.tables(table));
    if (tables.length === 0) throw new Error('data-collections matches no captured table');
    const jobs = tables.map((table) => ({ table, filter: signal.filterOf(table), surrogateKey: signal.surrogateKey }));
    if (!signal.isBlocking) return progress.incremental.add(jobs);
    for (const { table, filter } of jobs) {
      this.planBlocking(table, filter);
      if (filter === null) this.#clearNotes(table);
    }
  }

  /** Returns the open chunk once the log is read up to its watermark. Call it between transactions. */
  closeChunk(): SourceRecord[] {
    const { incremental } = this.session.progress;
    if (!incremental.isOpen || !this.#open!.isDue()) return [];
    const { table, rest } = this.#open!;
    const changes = table === undefined ? [] : incremental.changes(table, this.moment());
    this.#continued = rest;
    return [...this.session.joinedRecords(changes, () => incremental.close()), this.session.checkpoint()];
  }

  async openChunk(job: SnapshotJob): Promise<void> {
    const { client } = this.session;
    if (!(await this.seesChanges())) return;
    await client.query('START TRANSACTION READ ONLY');
    try {
      await this.#read(job);
    } catch (error) {
      if (this.isOutage(error) || error instanceof StartAgain) throw error;
      this.#giveUp(job, error as Error);
    }
    await client.query('ROLLBACK');
  }

  #giveUp(job: SnapshotJob, error: Error): void {
    const { progress, setup, context } = this.session;
    if (job.truncates === true) return holdTruncate(this.session, job.table, error);
    context.logger.error('giving up an incremental snapshot', { table: job.table, error: error.message });
    // Copies may be empty by now. A blocking snapshot needs no key, and fails the task if it cannot read the table either.
    if (setup.ruleOf('values changed') === 'snapshot' && job.mayBlock === true) this.planBlocking(job.table, null);
    progress.incremental.stop((one) => one === job);
  }

  async #read(job: SnapshotJob): Promise<void> {
    const { progress, context, setup } = this.session;
    if (job.after === null) setup.wholeSnapshots.add(job.table);
    const source = await this.lock(job);
    if (progress.incremental.due !== job) return;
    if (source === null && job.mayBlock !== true) throw new Error('the table is not captured');
    // The note is stored before the offset, so a task can still have the job that an earlier one has held.
    if (job.truncates === true) reportDamage(this.session, `repair of ${job.table}`, null);
    const followsDdl = job.mayBlock === true && job.truncates !== true;
    if (followsDdl && source?.hasKey === false) {
      this.planBlocking(job.table, null);
      return progress.incremental.stop((one) => one === job);
    }
    // Changes from before DDL lack the values that it has written, so they must not replace rows of a chunk. An empty chunk waits for them.
    const mustCatchUp = followsDdl && !this.logsDdl && job !== this.#continued;
    // The log may still have changes of a table that is gone. They follow a truncate event only while the job waits.
    let chunk = emptyChunk(null);
    if (source !== null) chunk = mustCatchUp ? emptyChunk(job) : await this.#chunks.next(job, source);
    this.#open = { table: source?.table, isDue: await this.watermark(), rest: chunk.rest };
    progress.incremental.open(chunk);
    if (chunk.rest !== null) return;
    context.logger.info('an incremental snapshot has read its last chunk', { table: job.table });
    const isWhole = setup.wholeSnapshots.delete(job.table);
    if (isWhole && job.filter === null && source !== null) this.#clearNotes(job.table);
  }

  #clearNotes(table: string): void {
    reportDamage(this.session, `values in ${table}`, null);
    reportDamage(this.session, `snapshot of ${table}`, null);
  }
}
