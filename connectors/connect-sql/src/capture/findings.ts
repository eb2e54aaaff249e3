/**
 * Carries out what `copy-rules.ts` decides about a table. A snapshot is incremental if the table has a key, because the next statement of
 * a migration would wait for a long lock, and the application behind it. A repair that needs the user is held in the offset and shown
 * in a note, so that the changes of all tables go on.
 */
import type { DamageOptions, OptionTable, SourceContext } from '@millrace/connect';
import { isAuto } from '@millrace/connect/internal';
import {
  gapNote,
  noteOf,
  obstacleOf,
  obstacleText,
  questionText,
  snapshotText,
  textOf,
  TOO_MANY,
  truncationNote,
  type Note,
} from './advice.js';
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

/** The connector may not read all rows or columns of a table. The message has the remedy. */
export class Unreadable extends Error {}

/** Returns whether a snapshot of the table will follow. @throws Error if the task cannot go on */
export function report(reporter: Reporter, finding: Finding): boolean {
  if (finding.causes.length === 0) return false;
  const held = reporter.progress.incremental.takeHeld(finding.table);
  return held.length === 0 ? act(reporter, finding) : reconsider(reporter, finding.table, [...held, finding]);
}

/** Call it at the start of a session, because the options or the privileges may have changed. */
export function resumeHeld(reporter: Reporter, captured: readonly string[]): void {
  const { incremental } = reporter.progress;
  for (const table of incremental.heldTables) {
    const held = incremental.takeHeld(table);
    // A table that returns to the capture gets a truncate event then.
    reconsider(reporter, table, captured.includes(table) ? held : []);
  }
}

function reconsider(reporter: Reporter, table: string, findings: readonly Finding[]): boolean {
  const isPlanned = findings.map((finding) => act(reporter, finding)).at(-1) === true;
  if (!reporter.progress.incremental.heldTables.includes(table)) clearHoldNotes(reporter, table);
  return isPlanned;
}

function act(reporter: Reporter, finding: Finding): boolean {
  const { setup, progress } = reporter;
  const { fact, table } = finding;
  const choices = {
    sendsTruncates: !setup.options['skipped.operations'].includes('t'),
    truncatesRewritten: setup.options['truncate.rewritten.tables'] ?? (progress.incremental.awaitsTruncate(table) || null),
  };
  let obstacle = obstacleOf(setup, table);
  const action = decide(fact, setup.mode, { ...choices, readsAltered: obstacle === null });
  // The note is stored before the offset, so it can be there although nothing is held.
  if (fact === 'keys may be gone' && (action === 'ignore' || action === 'truncate')) reportDamage(reporter, `keys of ${table}`, null);
  if (action === 'snapshot' && progress.incremental.heldTables.includes(table)) {
    hold(reporter, finding);
    return false;
  }
  if (action === 'snapshot' || action === 'truncate') {
    if (obstacle === null && plan(reporter, finding, action === 'truncate')) return true;
    obstacle ??= TOO_MANY;
  }
  switch (decide(fact, setup.mode, { ...choices, readsAltered: false })) {
    case 'fail':
      throw new Error(questionText(finding));
    case 'ask':
      hold(reporter, finding);
      reportDamage(reporter, `keys of ${table}`, `${questionText(finding)} Until then, its changes go on, and its snapshot waits.`);
      return false;
    case 'snapshot':
    case 'truncate':
      if (obstacle === TOO_MANY) throw new Error(obstacleText(finding, obstacle));
      hold(reporter, finding);
      reportDamage(reporter, `repair of ${table}`, obstacleText(finding, obstacle!));
      return false;
    case 'note':
    case 'warn':
      storeNote(reporter, fact, noteOf(setup, finding, obstacle));
      return false;
    default:
      return false;
  }
}

/** Returns false if too many snapshots wait. */
function plan(reporter: Reporter, finding: Finding, truncates: boolean): boolean {
  const { incremental } = reporter.progress;
  const { table } = finding;
  if (!incremental.restart(table, truncates)) return false;
  reporter.setup.logger?.info(snapshotText(finding, truncates));
  if (!truncates) return true;
  // An emptied copy has no earlier damage.
  incremental.takeHeld(table);
  clearHoldNotes(reporter, table);
  reportDamage(reporter, `old keys in ${table}`, null);
  return true;
}

/** @throws Error if the offset has no room */
function hold({ progress }: Reporter, finding: Finding): void {
  if (!progress.incremental.hold({ ...finding, causes: [textOf(finding.causes)] })) throw new Error(obstacleText(finding, TOO_MANY));
}

function clearHoldNotes(reporter: Reporter, table: string): void {
  for (const subject of [`keys of ${table}`, `repair of ${table}`]) reportDamage(reporter, subject, null);
}

/** No truncate event may empty a copy that the snapshot cannot refill. @param check throws `Unreadable` */
export async function guardTruncate(reporter: Reporter, table: string, check: () => Promise<void>): Promise<void> {
  if (!reporter.progress.incremental.awaitsTruncate(table)) return;
  try {
    await check();
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error;
    holdTruncate(reporter, table, error);
  }
}

/** Takes back the planned truncate event and snapshot of a table, until the next session. */
export function holdTruncate(reporter: Reporter, table: string, { message }: Error): void {
  reporter.progress.incremental.stop((job) => job.table === table && job.truncates === true);
  hold(reporter, { fact: 'keys gone', table, causes: ['its copies may have old keys'] });
  const problem = `Copies of ${table} are out of date, and its truncate event and snapshot wait until the task is restarted and can read it`;
  reportDamage(reporter, `repair of ${table}`, `${problem}: ${message}`);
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
