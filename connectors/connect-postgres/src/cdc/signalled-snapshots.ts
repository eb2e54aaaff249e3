/** PostgreSQL's part of signals and incremental snapshots. */
import { fullName, SignalledSnapshots, type LockedSource, type SnapshotJob } from '@millrace/connect-sql/internal';
import { endOfLog, type Table } from './catalog.js';
import type { Moment } from './envelope.js';
import { describeLocked, lockTable } from './locked-table.js';
import { trackMigrations } from './migrations.js';
import type { Tuple } from './pgoutput.js';
import { isOutage, readRows, selectRows } from './rows.js';
import { Selection } from './selection.js';
import type { Session } from './session.js';
import { areVisible } from './visibility.js';

/** More transactions than a server has connections cannot wait for their standby. */
const MAX_RECENT = 10_000;
const POLL_MS = 20;

export class PostgresSnapshots extends SignalledSnapshots<Session, Moment> {
  protected readonly logsDdl = false;
  protected readonly isOutage: typeof isOutage = isOutage;
  /** Transactions whose changes are passed on, and which queries may not see yet. */
  #recent: number[] = [];

  onTransaction(xid: number): void {
    if (this.#recent.push(xid) === 2 * MAX_RECENT) this.#recent.splice(0, MAX_RECENT);
  }

  /** A signal can name a table that is newer than the last look at the catalog. */
  async receive(signal: Tuple): Promise<void> {
    if (signal[1] === 'execute-snapshot') this.session.selection = await Selection.read(this.session.client, this.session.setup);
    this.onSignal(signal);
  }

  protected capturedTables(): string[] {
    return Array.from(this.session.selection.captured, fullName);
  }

  protected planBlocking(table: string, query: string | null): void {
    const { progress } = this.session;
    const { oid } = this.#find(table)!;
    // A snapshot that waits already reads all rows, and a query must not narrow it.
    if (progress.tables.of(oid) === 'pending') return;
    if (query !== null) progress.snapshot = { ...progress.snapshot, queries: { ...progress.snapshot.queries, [oid]: query } };
    progress.tables.set(oid, 'pending');
  }

  protected async seesChanges(): Promise<boolean> {
    if (await areVisible(this.session.client, this.#recent)) this.#recent = [];
    else await this.session.context.sleep(POLL_MS);
    return this.#recent.length === 0;
  }

  protected async lock(job: SnapshotJob): Promise<LockedSource<Moment> | null> {
    const { client, progress, setup } = this.session;
    const source = this.#find(job.table);
    const isRepair = setup.truncatesTopics && job.mayBlock === true;
    // A table that is not published is read again when it returns.
    if (source === undefined || (isRepair && progress.tables.of(source.oid) === 'ignored')) return null;
    await lockTable(client, source);
    // A chunk must not be the first to show a new key.
    if (isRepair) await trackMigrations(this.session, [source]);
    const described = await describeLocked(this.session, client, source);
    const { table, keys, condition } = described;
    return {
      ...described,
      indexes: [keys.identity, keys.primary],
      hasKey: keys.primary.length + keys.identity.length > 0 || setup.filters.choosesKey(source),
      query: (range) =>
        readRows(client, setup.options, selectRows(source, table.columns, { ...range, conditions: [condition, job.filter] })),
    };
  }

  protected async watermark(): Promise<() => boolean> {
    const end = await endOfLog(this.session.client);
    return () => this.session.progress.position.lsn >= end;
  }

  protected moment(): Moment {
    const { position, lastCommit } = this.session.progress;
    const committedMicros = this.session.nowMicros;
    return { lsn: position.lsn, lastCommit, xid: null, committedMicros, snapshot: 'incremental', origin: null, counts: null };
  }

  #find(name: string): Table | undefined {
    return [...this.session.selection.captured].find((table) => fullName(table) === name);
  }
}
