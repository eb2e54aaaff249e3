/** MySQL's part of signals and incremental snapshots. */
import { fullName, type LockedSource, SignalledSnapshots, type SnapshotJob, type TableName } from '@millrace/connect-sql/internal';
import { kindOf } from '../ddl/table.js';
import { quoted } from '../wire/client.js';
import type { ServerError } from '../wire/packets.js';
import { describe, lookUp } from './definitions.js';
import { snapshotMoment, type Moment } from './envelope.js';
import { checkReadable, readRows } from './rows.js';
import { endOfLog } from './server.js';
import type { Session } from './session.js';
import { isOutage } from './snapshot.js';
import { awaitVisible, awaitXaCommits } from './visibility.js';

const MAX_RECENT_XIDS = 1_000;
/** An unknown database, and an unknown table. */
const missingErrors = new Set([1049, 1146]);

export class MysqlSnapshots extends SignalledSnapshots<Session, Moment> {
  protected readonly logsDdl = true;
  protected readonly isOutage: typeof isOutage = isOutage;
  readonly #recentXids: string[] = [];

  get #captured(): TableName[] {
    const { catalog, undescribed, setup } = this.session;
    const others = [...undescribed.values()].filter((name) => catalog.tableOf(name) === null);
    return [...catalog.names, ...others].filter((name) => setup.captures(name));
  }

  protected capturedTables(): string[] {
    return this.#captured.map(fullName);
  }

  protected planBlocking(table: string, query: string | null): void {
    const { progress } = this.session;
    const waiting = new Map(progress.work.tables);
    // Two different queries for one table are both served by all of its rows.
    waiting.set(table, waiting.has(table) && waiting.get(table) !== query ? null : query);
    progress.setWork({ tables: [...waiting] });
  }

  protected async seesChanges(): Promise<boolean> {
    await awaitVisible(this.session);
    const xids = this.#recentXids.splice(0);
    if (xids.length > 0) await awaitXaCommits(this.session, (xid) => xids.includes(xid));
    return true;
  }

  protected async lock(job: SnapshotJob): Promise<LockedSource<Moment> | null> {
    const { client, server } = this.session;
    const name = this.#captured.find((one) => fullName(one) === job.table);
    if (name === undefined) return null;
    try {
      await client.query(`SELECT 1 FROM ${quoted(name.schema, name.table)} LIMIT 0`);
    } catch (error) {
      if (missingErrors.has((error as ServerError).errno)) return null;
      throw error;
    }
    // The table may be ahead of the log, so its definition comes from the server.
    const described = describe(this.session, name, (await lookUp(this.session, name, true))!.table);
    if (job.truncates === true) await checkReadable(client, described);
    return {
      ...described,
      indexes: [described.definition.primaryKeyColumnNames],
      hasKey: described.key.length > 0,
      // MySQL's queries put spaces into JSON, so its text cannot identify a row in a change.
      unlogged: described.definition.columns.flatMap((column) => (kindOf(column) === 'json' ? column.name : [])),
      query: (range) => readRows(client, described, { condition: job.filter, isLocking: !server.hasGtids, ...range }, Infinity),
    };
  }

  protected async watermark(): Promise<() => boolean> {
    const end = await endOfLog(this.session.client, this.session.server);
    return () => this.session.progress.hasReached(end);
  }

  protected moment(): Moment {
    return snapshotMoment(this.session.progress.place, this.session.nowMicros, 'incremental');
  }

  onXaCommit(xid: string): void {
    if (this.session.server.isMariadb && this.#recentXids.push(xid) > MAX_RECENT_XIDS) this.#recentXids.shift();
  }
}
