/**
 * DDL can change the values of a table without logging a row. The table is then read again. That snapshot is incremental, because the next
 * statement of the migration would wait for a long lock, and the application behind it.
 */
import type { IncrementalSnapshot } from './incremental-snapshot.js';
import type { CaptureOptions } from './options.js';
import type { CaptureSetup } from './setup.js';

export interface Refresh {
  /** `schema.table` */
  readonly table: string;
  /** What the DDL did, such as `the column a was renamed to b`. */
  readonly causes: readonly string[];
  readonly hasKey: boolean;
}

/** Plans the snapshot, or warns if the table cannot have one. */
export function refreshTable(setup: CaptureSetup<CaptureOptions>, incremental: IncrementalSnapshot, refresh: Refresh): void {
  const { table, causes } = refresh;
  if (causes.length === 0) return;
  const problem = `${table}: ${causes.join(', ')}, and the log has no rows for that`;
  let obstacle = obstacleOf(setup, refresh);
  if (obstacle === null && !incremental.restart(table)) obstacle = 'too many snapshots wait';
  const snapshot = refresh.hasKey ? 'a snapshot' : 'a blocking snapshot';
  if (obstacle === null) setup.logger?.info(`${problem}. An incremental snapshot reads the table again.`);
  else setup.warn(`${problem}. Its topic is out of date until you signal ${snapshot}. None starts by itself, because ${obstacle}.`);
}

function obstacleOf(setup: CaptureSetup<CaptureOptions>, { table, hasKey }: Refresh): string | null {
  if (!setup.options['snapshot.altered.tables']) return 'snapshot.altered.tables is false';
  const mode: string = setup.options['snapshot.mode'];
  if (!setup.takesSnapshots || mode.endsWith('recovery')) return `snapshot.mode is ${mode}`;
  if (setup.protectsOutbox) return 'EventRouter would send old events again (snapshot.altered.tables=true allows that)';
  if (!setup.isInSnapshots(table)) return 'snapshot.include.collection.list leaves the table out';
  // Chunks would publish the rows that this query leaves out.
  if (setup.queries.has(table)) return 'the table is in snapshot.select.statement.overrides';
  return hasKey ? null : 'the table has no key';
}
