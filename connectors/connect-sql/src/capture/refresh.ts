/**
 * DDL can change the values of a table without logging a row. On request, it is then read again. That snapshot is incremental if the table has a
 * key, because the next statement of the migration would wait for a long lock, and the application behind it. A snapshot removes no rows, so
 * a truncate event comes first if the table or its key was replaced. No other loss of keys can be known, so `wantsTruncate` leaves it to the user.
 */
import type { DamageOptions, OptionTable, SourceContext } from '@millrace/connect';
import { isAuto } from '@millrace/connect/internal';
import { oldRowsRemedy, signalAdvice, VALUES_CHECK } from './advice.js';
import type { IncrementalSnapshot } from './incremental-snapshot.js';
import type { CaptureOptions } from './options.js';
import type { CaptureSetup } from './setup.js';

/** For damage that matters only to users who keep a copy. */
export const ofCopies: DamageOptions = { option: 'snapshot.altered.tables' };
/** A note is cut at 2,000 characters, and must keep its advice. */
const MAX_CAUSES_LENGTH = 600;

/** What DDL did to a table. */
export interface Cause {
  readonly text: string;
  /** False if the values may be the same as before, as after most changes of a type. */
  readonly isCertain: boolean;
}

export interface Refresh {
  /** `schema.table` */
  readonly table: string;
  /** What the DDL did, such as `the column a was renamed to b`. */
  readonly causes: readonly string[];
  /** Whether one of the causes is known to have changed values. */
  readonly isCertain?: boolean;
  readonly hasKey: boolean;
  /** Whether keys are known or declared to be gone. It counts only with `keep.copies.equal=true`. */
  readonly truncates?: boolean;
}

/** Plans the snapshot. If the table cannot have one, the copy mode throws, and any other task reports the table. */
export function refreshTable(reporter: Reporter, refresh: Refresh): void {
  const { setup, progress } = reporter;
  const { table, causes } = refresh;
  if (causes.length === 0) return;
  const problem = `${table}: ${textOf(causes)}, and the log has no rows for that`;
  const truncates = sendsTruncates(setup) && refresh.truncates === true;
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
  const remedy =
    refresh.isCertain === true
      ? `Copies are out of date until you signal ${snapshot}`
      : `Copies may be out of date, if a migration has changed values. ${VALUES_CHECK}. Otherwise signal ${snapshot}`;
  reportStaleValues(
    reporter,
    table,
    problem,
    `${remedy}. ${signalAdvice(setup, table, refresh.hasKey)} No snapshot starts by itself, because ${obstacle}.`,
  );
}

/** A snapshot that begins later removes this note. One that is under way has sent some rows with their old values. */
export function reportStaleValues(reporter: Reporter, table: string, problem: string, advice: string): void {
  reporter.setup.wholeSnapshots.delete(table);
  reportToCopies(reporter, `values in ${table}`, problem, advice);
}

/** Stores a note about damage that only a copy can have. An outbox has none, and a snapshot would repeat its events, so it gets a warning. */
export function reportToCopies(reporter: Omit<Reporter, 'progress'>, subject: string, problem: string, advice: string): void {
  if (reporter.setup.isOnlyOutbox) reporter.setup.warn(`${problem}.`);
  else reportDamage(reporter, subject, `${problem}. ${advice}`, ofCopies);
}

/** Only the copy mode sends truncate events, so any other task stores this note. A snapshot removes neither old keys nor the note. */
export function reportOldKeys(reporter: Reporter, table: string, causes: readonly string[], isCertain: boolean = true): void {
  const { context, setup } = reporter;
  if (setup.keepsCopiesEqual || setup.isOnlyOutbox || causes.length === 0) return;
  const problem = `${table} ${isCertain ? 'has other keys now' : 'may have lost keys'}, and no record removes the old ones: ${textOf(causes)}`;
  const otherwise = 'If no consumer keeps a copy, set snapshot.altered.tables=false';
  const newKey = isCertain ? 'Give each copy the new key. ' : '';
  // A SQL copy can have the right rows even under a new key.
  const remedy = `${newKey}Copies may have old rows. ${oldRowsRemedy(setup, table, false)} That snapshot also removes a note about the values of this table.`;
  void context.reportDamage?.(`old keys in ${table}`, `${problem}. ${remedy} ${otherwise}.`, ofCopies);
}

function sendsTruncates(setup: CaptureSetup<CaptureOptions>): boolean {
  return setup.keepsCopiesEqual && !setup.options['skipped.operations'].includes('t');
}

/** Whether the copy mode sends a truncate event for a table that may have lost keys. @throws Error if the user has not decided */
export function wantsTruncate(reporter: Reporter, table: string, causes: readonly string[]): boolean {
  const { setup, progress } = reporter;
  reportOldKeys(reporter, table, causes, false);
  if (!sendsTruncates(setup) || causes.length === 0) return false;
  const declared = setup.options['truncate.rewritten.tables'];
  if (declared !== null) return declared;
  if (progress.incremental.awaitsTruncate(table)) return true;
  throw new Error(
    `${table} may have lost keys, and the log does not show which: ${textOf(causes)}. Remedy: set truncate.rewritten.tables=true to empty and refill its copies, or truncate.rewritten.tables=false if they may keep all their rows.`,
  );
}

export interface Reporter {
  readonly context: SourceContext<OptionTable>;
  readonly setup: CaptureSetup<CaptureOptions>;
  readonly progress: { readonly incremental: IncrementalSnapshot };
}

/** Stores a note, or removes it if the reason is null. The log also gets the reasons that an option or an earlier note keeps out. */
export function reportDamage(
  { context, setup }: Omit<Reporter, 'progress'>,
  subject: string,
  reason: string | null,
  options?: DamageOptions,
): void {
  if (reason !== null) setup.warn(reason);
  void context.reportDamage?.(subject, reason, options);
}

/** A user who sets `skipped.operations` has decided about truncations, and gets only the warning. */
export function reportSkippedTruncate({ context, setup }: Omit<Reporter, 'progress'>, table: string): void {
  const problem = `${table} was truncated, and no record says so`;
  setup.warn(`${problem}. See skipped.operations.`);
  if (setup.isOnlyOutbox || !isAuto(context.config['skipped.operations'])) return;
  const prevention =
    'Set skipped.operations to none to send truncate events, which a SQL sink applies with truncate.enabled=true, or to t to get no such note';
  void context.reportDamage?.(`deletes in ${table}`, `${problem}. ${oldRowsRemedy(setup, table, true)} ${prevention}.`, ofCopies);
}

/** No record removes the rows of a table that is dropped or renamed, so a later table of that name shares its topic with them. */
export function handleReusedName(reporter: Reporter, table: string): void {
  if (reporter.setup.keepsCopiesEqual) {
    const causes = ['it has taken over a topic that may have other rows'];
    refreshTable(reporter, { table, causes, hasKey: true, truncates: reporter.setup.options['truncate.rewritten.tables'] !== false });
    return;
  }
  const problem = `${table} has the name of an earlier table, whose rows no record removes from the topic`;
  const prevention = 'With keep.copies.equal=true, the task repairs the next such case itself';
  const advice = `Copies may have rows that the new table lacks. ${oldRowsRemedy(reporter.setup, table, false)} ${prevention}.`;
  reportToCopies(reporter, `deletes in ${table}`, problem, advice);
}

/** What follows if the source has not seen some deletes. An outbox can have lost events in that time, so it keeps its note. */
export function missedDeletesAdvice(setup: CaptureSetup<CaptureOptions>, table: string | null): string {
  if (setup.isOnlyOutbox) return 'Events that were both inserted and deleted in that time are lost.';
  return `Copies may still have such rows. ${oldRowsRemedy(setup, table, false)}`;
}

/** The snapshot after a gap does not remove the rows that were deleted meanwhile. */
export function truncateAfterGap(reporter: Reporter, tables: readonly string[]): void {
  if (!reporter.setup.keepsCopiesEqual) {
    const reason = `No record shows the rows that were deleted during a gap in the log. ${missedDeletesAdvice(reporter.setup, null)}`;
    void reporter.context.reportDamage?.('deletes in all tables', reason, ofCopies);
    return;
  }
  const causes = ['it may have changed in a gap'];
  for (const table of tables)
    if (wantsTruncate(reporter, table, causes)) refreshTable(reporter, { table, causes, hasKey: true, truncates: true });
}

function textOf(causes: readonly string[]): string {
  const text = causes.join(', ');
  return text.length > MAX_CAUSES_LENGTH ? `${text.slice(0, MAX_CAUSES_LENGTH)}…` : text;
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
