/**
 * DDL can change the values of a table without logging a row. On request, it is then read again. That snapshot is incremental if the table has a
 * key, because the next statement of the migration would wait for a long lock, and the application behind it. A snapshot removes no rows, so
 * a truncate event comes first if the key has other columns. No other loss of keys can be known, so `wantsTruncate` leaves it to the user.
 */
import type { DamageOptions, OptionTable, SourceContext } from '@millrace/connect';
import { isAuto, reportDamageTo } from '@millrace/connect/internal';
import type { IncrementalSnapshot } from './incremental-snapshot.js';
import { hasOlderCopyMode, type CaptureOptions } from './options.js';
import type { CaptureSetup } from './setup.js';

/** For damage that matters only to users who keep a copy. */
export const ofCopies: DamageOptions = { option: 'snapshot.altered.tables' };
/** A copy that lags would get the old rows again. */
export const OLD_ROWS_REMEDY = 'When the copies have caught up, empty them and signal a snapshot';

export interface Refresh {
  /** `schema.table` */
  readonly table: string;
  /** What the DDL did, such as `the column a was renamed to b`. */
  readonly causes: readonly string[];
  readonly hasKey: boolean;
  /** Whether keys are known or declared to be gone. It counts only with `keep.copies.equal=true`. */
  readonly truncates?: boolean;
}

/** Plans the snapshot. If the table cannot have one, the copy mode throws, and any other task reports the table. */
export function refreshTable(reporter: Reporter, refresh: Refresh): void {
  const { setup, progress } = reporter;
  const { table, causes } = refresh;
  if (causes.length === 0) return;
  const problem = `${table}: ${causes.join(', ')}, and the log has no rows for that`;
  const truncates = setup.keepsCopiesEqual && refresh.truncates === true;
  let obstacle = obstacleOf(setup, refresh);
  if (obstacle === null && !progress.incremental.restart(table, truncates)) obstacle = 'too many snapshots wait';
  if (truncates && obstacle === null) reportDamage(reporter, `old keys in ${table}`, null);
  const snapshot = refresh.hasKey ? 'a snapshot' : 'a blocking snapshot';
  if (obstacle === null)
    return setup.logger?.info(`${problem}. A snapshot reads the table again${truncates ? ', after a truncate event' : ''}.`);
  if (setup.keepsCopiesEqual)
    throw new Error(
      `${problem}. No snapshot can start, because ${obstacle}. Remedy: change that, or set keep.copies.equal=false to go on with copies that are out of date.`,
    );
  const message = `${problem}. Copies are out of date until you signal ${snapshot}. None starts by itself, because ${obstacle}.`;
  reportStaleValues(reporter, table, message);
}

/** A snapshot that begins later removes this note. One that is under way has sent some rows with their old values. */
export function reportStaleValues(reporter: Reporter, table: string, reason: string): void {
  reporter.setup.wholeSnapshots.delete(table);
  reportDamage(reporter, `values in ${table}`, reason, ofCopies);
}

/** Only the copy mode sends truncate events, so any other task stores this note. A snapshot removes neither old keys nor the note. */
export function reportOldKeys(reporter: Reporter, table: string, causes: readonly string[]): void {
  if (reporter.setup.keepsCopiesEqual || causes.length === 0) return;
  const problem = `${table} may have lost keys, and no record removes them: ${causes.join(', ')}`;
  const otherwise = 'If no consumer keeps a copy, set snapshot.altered.tables=false';
  void reportDamageTo(reporter.context, `old keys in ${table}`, `${problem}. ${OLD_ROWS_REMEDY}. ${otherwise}.`, ofCopies);
}

/**
 * Whether the copy mode sends a truncate event for a table that may have lost keys. It reports the table if the user has not decided.
 * @param isImplied whether another option asks for the event, as the mode's older name does
 */
export function wantsTruncate(
  reporter: Reporter,
  table: string,
  causes: readonly string[],
  isImplied: boolean = hasOlderCopyMode(reporter.context.config),
): boolean {
  const { setup, progress } = reporter;
  reportOldKeys(reporter, table, causes);
  if (!setup.keepsCopiesEqual || causes.length === 0) return false;
  const declared = setup.options['truncate.rewritten.tables'];
  if (declared !== null) return declared;
  if (isImplied || setup.isOlderCopy || progress.incremental.awaitsTruncate(table)) return true;
  const problem = `${table} may have lost keys, and gets no truncate event: ${causes.join(', ')}`;
  const remedy = `${OLD_ROWS_REMEDY}, or delete their rows that the table lacks`;
  const message = `${problem}. ${remedy}. Set truncate.rewritten.tables=true to empty and refill copies in later cases, or false to clear this message.`;
  reportDamage(reporter, `old keys in ${table}`, message, { option: 'truncate.rewritten.tables' });
  return false;
}

export interface Reporter {
  readonly context: SourceContext<OptionTable>;
  readonly setup: CaptureSetup<CaptureOptions>;
  readonly progress: { readonly incremental: IncrementalSnapshot };
}

/** Shows a reason in the status of the task, or removes it if it is null. A context without a status gets a warning. */
export function reportUndelivered({ context, setup }: Omit<Reporter, 'progress'>, subject: string, reason: string | null): void {
  if (context.reportUndelivered !== undefined) context.reportUndelivered(subject, reason);
  else if (reason !== null) setup.warn(reason);
}

/** Stores a note, or removes it if the reason is null. The log also gets the reasons that an option or an earlier note keeps out. */
export function reportDamage(
  { context, setup }: Omit<Reporter, 'progress'>,
  subject: string,
  reason: string | null,
  options?: DamageOptions,
): void {
  if (reason !== null) setup.warn(reason);
  void reportDamageTo(context, subject, reason, options);
}

/** A user who sets `skipped.operations` has decided about truncations, and gets only the warning. */
export function reportSkippedTruncate({ context, setup }: Omit<Reporter, 'progress'>, table: string): void {
  const problem = `${table} was truncated, and no record says so`;
  setup.warn(`${problem}. See skipped.operations.`);
  if (!isAuto(context.config['skipped.operations'])) return;
  const prevention =
    'Set skipped.operations to none to send truncate events, which a SQL sink applies with truncate.enabled=true, or to t to get no such note';
  void reportDamageTo(context, `deletes in ${table}`, `${problem}. ${OLD_ROWS_REMEDY}. ${prevention}.`, ofCopies);
}

/** No record removes the rows of a table that is dropped or renamed, so a later table of that name shares its topic with them. */
export function handleReusedName(reporter: Reporter, table: string): void {
  if (reporter.setup.keepsCopiesEqual) {
    const causes = ['it has taken over a topic that may have other rows'];
    refreshTable(reporter, { table, causes, hasKey: true, truncates: wantsTruncate(reporter, table, causes) });
    return;
  }
  const problem = `${table} has the name of an earlier table, whose rows no record removes from the topic`;
  const prevention = 'With keep.copies.equal=true and truncate.rewritten.tables=true, the task repairs the next such case itself';
  reportDamage(reporter, `deletes in ${table}`, `${problem}. ${OLD_ROWS_REMEDY}. ${prevention}.`, ofCopies);
}

/** What to do if changes are lost for good. A connector without offsets cannot know that copies have rows, so it sends no truncate event. */
export function gapRemedyOf(setup: CaptureSetup<CaptureOptions>): string {
  if (setup.keepsCopiesEqual)
    return 'Set snapshot.mode=when_needed to send all rows again, and truncate.rewritten.tables=true to empty copies first.';
  return 'Stop the connector and delete its offsets to begin with a new snapshot, or set snapshot.mode=when_needed.';
}

/** The snapshot after a gap does not remove the rows that were deleted meanwhile. */
export function truncateAfterGap(reporter: Reporter, tables: readonly string[]): void {
  if (!reporter.setup.keepsCopiesEqual) {
    const reason = `No record shows the rows that were deleted during a gap in the log. ${OLD_ROWS_REMEDY}.`;
    void reportDamageTo(reporter.context, 'deletes in all tables', reason, ofCopies);
    return;
  }
  const causes = ['it may have changed in a gap'];
  for (const table of tables)
    if (wantsTruncate(reporter, table, causes)) refreshTable(reporter, { table, causes, hasKey: true, truncates: true });
}

function obstacleOf(setup: CaptureSetup<CaptureOptions>, { table }: Refresh): string | null {
  if (setup.options['snapshot.altered.tables'] === false) return 'snapshot.altered.tables is false';
  const mode: string = setup.options['snapshot.mode'];
  if (!setup.takesSnapshots || mode.endsWith('recovery')) return `snapshot.mode is ${mode}`;
  if (!setup.isInSnapshots(table)) return 'snapshot.include.collection.list leaves the table out';
  // Chunks would publish the rows that this query leaves out.
  if (setup.queries.has(table)) return 'the table is in snapshot.select.statement.overrides';
  if (setup.options['snapshot.altered.tables'] === true) return null;
  if (setup.keepsCopiesEqual) return 'EventRouter would send old events again (snapshot.altered.tables=true allows that)';
  return 'consumers would get all rows again. To allow that after later migrations, set keep.copies.equal=true or snapshot.altered.tables=true. If no consumer keeps a copy, set snapshot.altered.tables=false';
}
