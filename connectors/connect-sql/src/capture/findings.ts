/**
 * Carries out what `copy-rules.ts` decides about a table. A snapshot is incremental if the table has a key, because the next statement of
 * a migration would wait for a long lock, and the application behind it.
 */
import type { DamageOptions, OptionTable, SourceContext } from '@millrace/connect';
import { isAuto } from '@millrace/connect/internal';
import { gapNote, noteOf, obstacleOf, obstacleText, questionText, snapshotText, TOO_MANY, truncationNote, type Note } from './advice.js';
import { decide, type Fact } from './copy-rules.js';
import type { IncrementalSnapshot } from './incremental-snapshot.js';
import type { CaptureOptions } from './options.js';
import type { CaptureSetup } from './setup.js';

/** For damage that matters only to users who keep a copy. */
const ofCopies: DamageOptions = { option: 'snapshot.altered.tables' };

/** What DDL did to a table. */
export interface Cause {
  readonly text: string;
  /** False if the values may be the same as before, as after most changes of a type. */
  readonly isCertain: boolean;
}

export interface Finding {
  readonly fact: Fact;
  /** `schema.table` */
  readonly table: string;
  /** What has happened, such as `the column a was renamed to b`. Without any, there is nothing to do. */
  readonly causes: readonly string[];
  /** Whether one of the causes is known to have changed values. */
  readonly isCertain?: boolean;
  /** Whether the table is known to have the key that an incremental snapshot needs. */
  readonly hasKey?: boolean;
}

export interface Reporter {
  readonly context: SourceContext<OptionTable>;
  readonly setup: CaptureSetup<CaptureOptions>;
  readonly progress: { readonly incremental: IncrementalSnapshot };
}

/** Returns whether a snapshot of the table will follow. @throws Error if the copy mode cannot repair the table */
export function report(reporter: Reporter, finding: Finding): boolean {
  const { setup, progress } = reporter;
  const { fact, table, causes } = finding;
  if (causes.length === 0) return false;
  let obstacle = obstacleOf(setup, table);
  const choices = {
    sendsTruncates: !setup.options['skipped.operations'].includes('t'),
    truncatesRewritten: setup.options['truncate.rewritten.tables'] ?? (progress.incremental.awaitsTruncate(table) || null),
  };
  const action = decide(fact, setup.mode, { ...choices, readsAltered: obstacle === null });
  if (action === 'snapshot' || action === 'truncate') {
    if (obstacle === null && progress.incremental.restart(table, action === 'truncate')) {
      if (action === 'truncate') reportDamage(reporter, `old keys in ${table}`, null);
      setup.logger?.info(snapshotText(finding, action === 'truncate'));
      return true;
    }
    obstacle ??= TOO_MANY;
  }
  switch (decide(fact, setup.mode, { ...choices, readsAltered: false })) {
    case 'ask':
      throw new Error(questionText(finding));
    case 'snapshot':
    case 'truncate':
      throw new Error(obstacleText(finding, obstacle!));
    case 'note':
    case 'warn':
      storeNote(reporter, fact, noteOf(setup, finding, obstacle));
      return false;
    default:
      return false;
  }
}

/** Stores a note about damage that only a copy can have, or logs its problem if the mode has no notes for the fact. */
export function storeNote({ context, setup }: Omit<Reporter, 'progress'>, fact: Fact, note: Note): void {
  const { subject, problem, advice, staleTable, isQuiet } = note;
  // A snapshot that is under way has sent some rows with their old values, so it must not remove the note.
  if (staleTable !== undefined) setup.wholeSnapshots.delete(staleTable);
  if (setup.ruleOf(fact) === 'warn') return setup.warn(`${problem}.`);
  if (isQuiet !== true) setup.warn(`${problem}. ${advice}`);
  void context.reportDamage?.(subject, `${problem}. ${advice}`, ofCopies);
}

/** Stores a note, or removes it if the reason is null. The log also gets the reasons that an earlier note keeps out. */
export function reportDamage({ context, setup }: Omit<Reporter, 'progress'>, subject: string, reason: string | null): void {
  if (reason !== null) setup.warn(reason);
  void context.reportDamage?.(subject, reason);
}

/** A user who sets `skipped.operations` has decided about truncations, and gets only the warning. */
export function reportSkippedTruncate(reporter: Reporter, table: string): void {
  const { context, setup } = reporter;
  const rule = setup.ruleOf('truncation skipped');
  if (rule === 'ignore') return;
  const note = truncationNote(setup, table);
  setup.warn(`${note.problem}. See skipped.operations.`);
  if (rule === 'note' && isAuto(context.config['skipped.operations'])) storeNote(reporter, 'truncation skipped', note);
}

/** The snapshot after a gap does not remove the rows that were deleted meanwhile. */
export function reportGap(reporter: Reporter, tables: readonly string[]): void {
  const fact = 'gap in the log';
  if (reporter.setup.ruleOf(fact) === 'note') return storeNote(reporter, fact, gapNote(reporter.setup));
  for (const table of tables) report(reporter, { fact, table, causes: ['it may have changed in a gap'], hasKey: true });
}
