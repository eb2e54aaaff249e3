/** A table that joins the capture has rows that the log lacks. Offsets keep the lists of tables, so that the next task finds such tables. */
import type { Config, SourcePosition } from '@millrace/connect';
import { Filters, fullName, report, VacatedNames } from '@millrace/connect-sql/internal';
import { isFollowed } from './migrations.js';
import type { Session } from './session.js';

export function tableListsOf(config: Config): SourcePosition {
  const lists = Object.entries(config).filter(([name]) => /^(?:database|table)\.(?:include\.|exclude\.|white|black)list$/.test(name));
  return { table_lists: JSON.stringify(Object.fromEntries(lists)) };
}

/** An offset without the lists does not show which tables are new, so none is read again. */
export function planAddedTables(session: Session, offset: SourcePosition): void {
  const { setup, catalog, undescribed, progress } = session;
  const lists = offset['table_lists'];
  if (typeof lists !== 'string') return;
  const earlier = new Filters(JSON.parse(lists) as Config, 'database');
  const removed = new VacatedNames(progress.work.removed);
  const tables = new Map(progress.work.tables);
  const takesSnapshots = setup.takesSnapshots && setup.options['snapshot.added.tables'];
  for (const name of [...catalog.names, ...undescribed.values()]) {
    const table = fullName(name);
    if (earlier.hasTable(name) && !setup.filters.hasTable(name)) removed.add(table, null);
    if (earlier.hasTable(name) || !isFollowed(session, name)) continue;
    const returns = removed.has(table);
    removed.delete(table);
    // A snapshot does not remove the rows that were deleted while the table was out of the capture.
    if (returns && report(session, { fact: 'table returned', table, causes: ['it was not captured'] })) continue;
    if (takesSnapshots && setup.isInSnapshots(table)) tables.set(table, null);
  }
  progress.setWork({ tables: [...tables], removed: removed.all });
}
