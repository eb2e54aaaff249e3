/** A table that joins the capture has rows that the log lacks. Offsets keep the lists of tables, so that the next task finds such tables. */
import type { Config, SourcePosition } from '@millrace/connect';
import { Filters, fullName } from '@millrace/connect-sql/internal';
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
  if (typeof lists !== 'string' || !setup.takesSnapshots || !setup.options['snapshot.added.tables']) return;
  const earlier = new Filters(JSON.parse(lists) as Config, 'database');
  const added = [...catalog.names, ...undescribed.values()].filter((name) => isFollowed(session, name) && !earlier.hasTable(name));
  const tables = new Map(progress.work.tables);
  for (const table of added.map(fullName)) if (setup.isInSnapshots(table)) tables.set(table, null);
  progress.setWork({ tables: [...tables] });
}
