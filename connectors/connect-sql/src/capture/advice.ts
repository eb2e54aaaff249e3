/** What notes and errors tell a user to do. Each remedy must end with a right copy if it is followed word for word. */
import type { Finding } from './findings.js';
import type { CaptureOptions } from './options.js';
import type { CaptureSetup } from './setup.js';
import { signalTopicOf } from './signal-topic.js';

type Setup = CaptureSetup<CaptureOptions>;

export interface Note {
  readonly subject: string;
  readonly problem: string;
  readonly advice: string;
  /** The table whose next snapshot removes the note. */
  readonly staleTable?: string;
  /** Whether only the worker logs it, when it stores the note. */
  readonly isQuiet?: boolean;
}

/** A note is cut at 2,000 characters, and must keep its advice. */
const MAX_CAUSES_LENGTH = 600;
export const TOO_MANY = 'too many snapshots wait';

/** A copy that lags would get the old rows again. The note goes before the snapshot, so that later damage gets a new one. */
const EMPTYING = 'have caught up, empty them, dismiss this note and signal a snapshot';

/**
 * How to begin with a new snapshot, whatever the options are. An emptied copy would stay empty in a mode without snapshots, and the
 * offsets include the position in the signal topic.
 */
export const START_OVER =
  'stop the connector, and set snapshot.mode=initial. When they have caught up, empty the copies of the tables that its snapshots read whole. Then delete its offsets and the records of any signal topic, and resume it. An outbox repeats the events that are still in its table';

/** Only the first note about a matter is kept, so a user must look at the data, and not at the one migration that the note names. */
export const VALUES_CHECK = 'To tell, compare a copy with the table, and dismiss this note if they are equal';
const ROWS_CHECK = 'To tell, compare each copy with its table, and dismiss this note if no copy has rows that the table lacks';

/** @param obstacle why no snapshot starts */
export function noteOf(setup: Setup, finding: Finding, obstacle: string | null): Note {
  const { fact, table, causes, isCertain, hasKey } = finding;
  const values = { subject: `values in ${table}`, problem: problemOf(finding), staleTable: table };
  const deletes = `deletes in ${table}`;
  switch (fact) {
    case 'keys gone':
    case 'key retyped':
    case 'keys may be gone': {
      const state = fact === 'keys gone' ? 'has other keys now' : 'may have lost keys';
      // A SQL copy can have the right rows even under a new key.
      const newKey = fact === 'keys gone' ? 'Give each copy the new key. ' : '';
      return {
        subject: `old keys in ${table}`,
        problem: `${table} ${state}, and no record removes the old ones: ${textOf(causes)}`,
        advice: `${newKey}Copies may have old rows. ${oldRowsRemedy(setup, table, false)} That snapshot also removes a note about the values of this table. If no consumer keeps a copy, set snapshot.altered.tables=false.`,
        isQuiet: true,
      };
    }
    case 'name reused':
      return {
        subject: deletes,
        problem: `${table} has the name of an earlier table, whose rows no record removes from the topic`,
        advice: `Copies may have rows that the new table lacks. ${oldRowsRemedy(setup, table, false)} With keep.copies.equal=true, the task repairs the next such case itself.`,
      };
    case 'table unpublished':
    case 'table returned':
      return {
        subject: deletes,
        problem: `No record shows the rows of ${table} that were deleted while ${textOf(causes)}`,
        advice: missedDeletesAdvice(setup, table),
      };
    case 'partition attached':
      return { ...values, advice: `Copies lack them until you signal a snapshot. ${signalAdvice(setup, table, hasKey)}` };
    default: {
      const remedy =
        isCertain === true
          ? 'Copies are out of date until you signal'
          : `Copies may be out of date, if a migration has changed values. ${VALUES_CHECK}. Otherwise signal`;
      const signal = `a ${hasKey === true ? '' : 'blocking '}snapshot. ${signalAdvice(setup, table, hasKey)}`;
      return { ...values, advice: `${remedy} ${signal} No snapshot starts by itself, because ${obstacle}.` };
    }
  }
}

export function truncationNote(setup: Setup, table: string): Note {
  const prevention =
    'Set skipped.operations to none to send truncate events, which a SQL sink applies with truncate.enabled=true, or to t to get no such note';
  const advice = `${oldRowsRemedy(setup, table, true)} ${prevention}.`;
  return { subject: `deletes in ${table}`, problem: `${table} was truncated, and no record says so`, advice, isQuiet: true };
}

export function gapNote(setup: Setup): Note {
  const problem = 'No record shows the rows that were deleted during a gap in the log';
  return { subject: 'deletes in all tables', problem, advice: missedDeletesAdvice(setup, null), isQuiet: true };
}

export function gapWarning(setup: Setup, gap: string): string {
  const limit = setup.ruleOf('gap in the log') === 'note' ? ', which does not show the rows that were deleted meanwhile' : '';
  return `${gap}. A new snapshot begins${limit}.`;
}

export function snapshotText(finding: Finding, truncates: boolean): string {
  return `${problemOf(finding)}. A snapshot reads the table again${truncates ? ', after a truncate event' : ''}.`;
}

export function questionText({ table, causes }: Finding): string {
  return `${table} may have lost keys, and the log does not show which: ${textOf(causes)}. Remedy: set truncate.rewritten.tables=true to empty and refill its copies, or truncate.rewritten.tables=false if they may keep all their rows.`;
}

export function obstacleText(finding: Finding, obstacle: string): string {
  return `${problemOf(finding)}. No snapshot can start, because ${obstacle}. Remedy: change that, or set keep.copies.equal=false to go on with copies that are out of date.`;
}

/** Why a table that leaves the capture would not return with all its rows. Null if it would. */
export function returnObstacleOf(setup: Setup, table: string): string | null {
  if (setup.routesOutbox) return 'an outbox would lose events';
  if (setup.ruleOf('table returned') === 'replace') return obstacleOf(setup, table);
  return setup.options['snapshot.added.tables'] ? prohibitionOf(setup, table) : 'snapshot.added.tables is false';
}

function prohibitionOf(setup: Setup, table: string): string | null {
  if (setup.options['snapshot.altered.tables'] === false) return 'snapshot.altered.tables is false';
  const mode: string = setup.options['snapshot.mode'];
  if (!setup.takesSnapshots || mode.endsWith('recovery')) return `snapshot.mode is ${mode}`;
  if (!setup.isInSnapshots(table)) return 'snapshot.include.collection.list leaves the table out';
  // Chunks would publish the rows that this query leaves out.
  return setup.queries.has(table) ? 'the table is in snapshot.select.statement.overrides' : null;
}

/** Why the task may not read a table again after DDL. Null if it may. */
export function obstacleOf(setup: Setup, table: string): string | null {
  const prohibition = prohibitionOf(setup, table);
  if (prohibition !== null) return prohibition;
  if (setup.options['snapshot.altered.tables'] === true) return null;
  if (setup.ruleOf('values changed') === 'snapshot')
    return 'EventRouter would send old events again (snapshot.altered.tables=true allows that)';
  return 'consumers would get all rows again. To allow that after later migrations, set keep.copies.equal=true or snapshot.altered.tables=true. If no consumer keeps a copy, set snapshot.altered.tables=false';
}

/**
 * How to send the signal for a snapshot.
 * @param table null for all tables
 * @param hasKey whether the table is known to have the key that an incremental snapshot needs
 */
export function signalAdvice(setup: Setup, table: string | null, hasKey: boolean = false): string {
  const data = { 'data-collections': [table === null ? '.*' : patternOf(table)], type: hasKey ? 'incremental' : 'blocking' };
  const repeats = setup.routesOutbox ? ' A snapshot of an outbox table publishes its events again.' : '';
  if (setup.signalConsumer === null && setup.signalTable)
    return `To signal, insert a row into ${setup.signalTable} with a new ID, the type execute-snapshot and the data ${JSON.stringify(data)}.${repeats}`;
  const channels = setup.signalConsumer === null ? 'set signal.enabled.channels=kafka and signal.kafka.bootstrap.servers, and then ' : '';
  const record = `the key ${setup.options['topic.prefix']} and the value ${JSON.stringify({ type: 'execute-snapshot', data })}`;
  return `To signal, ${channels}send a record to the topic ${signalTopicOf(setup.options)} with ${record}.${repeats}`;
}

/** For rows that a copy has and its table lacks. No snapshot removes them. */
export function oldRowsRemedy(setup: Setup, table: string | null, isCertain: boolean): string {
  return refillRemedy(setup, table, isCertain ? null : ROWS_CHECK);
}

/** @param check how to tell whether the copies are wrong; null if the source knows that */
export function refillRemedy(setup: Setup, table: string | null, check: string | null): string {
  const copies = table === null ? 'the copies' : 'the copies of this table';
  return `${check === null ? 'When' : `${check}. Otherwise, when`} ${copies} ${EMPTYING}. ${signalAdvice(setup, table)}`;
}

/** What to do if changes are lost for good. A connector without offsets cannot know that copies have rows, so it stores no note. */
export function gapRemedyOf(setup: Setup): string {
  const repeats = setup.routesOutbox ? ' A new snapshot repeats the events that are still in the outbox table.' : '';
  const { options } = setup;
  if (setup.ruleOf('gap in the log') !== 'note') {
    const emptying =
      options['truncate.rewritten.tables'] === true
        ? ', after a truncate event'
        : ', and truncate.rewritten.tables=true to empty copies first, or false to keep their deleted rows';
    return `Set snapshot.mode=when_needed to send all rows again${emptying}.${repeats}`;
  }
  const first = 'Set snapshot.mode=when_needed to begin with a new snapshot.';
  // The offsets include the position in the signal topic.
  const signals =
    setup.signalConsumer === null
      ? ''
      : ` Before you resume it, delete the records of ${signalTopicOf(options)}, or old signals run again.`;
  const restart = `delete its offsets.${signals}`;
  if (setup.mode === 'outbox')
    return `${first}${repeats} To lose the events of the gap instead, stop the connector, set snapshot.mode=no_data, and ${restart}`;
  const readsAllTables = options['snapshot.include.collection.list'].length === 0 && setup.queries.size === 0;
  // Copies that were emptied would stay so.
  if (!setup.takesSnapshots || options['snapshot.mode'].endsWith('recovery') || !readsAllTables)
    return `${first} If no consumer keeps a copy, you can instead stop the connector and ${restart}${repeats}`;
  return `${first} Or stop the connector, empty the copies when they have caught up, and ${restart}${repeats}`;
}

/** An outbox can have lost events while the source has not seen its changes. */
function missedDeletesAdvice(setup: Setup, table: string | null): string {
  if (setup.mode === 'outbox') return 'Events that were both inserted and deleted in that time are lost.';
  return `Copies may still have such rows. ${oldRowsRemedy(setup, table, false)}`;
}

function problemOf({ table, causes }: Finding): string {
  return `${table}: ${textOf(causes)}, and the log has no rows for that`;
}

export function textOf(causes: readonly string[]): string {
  const text = causes.join(', ');
  return text.length > MAX_CAUSES_LENGTH ? `${text.slice(0, MAX_CAUSES_LENGTH)}…` : text;
}

/** A signal takes patterns, in which double quotes have a meaning of their own. */
function patternOf(table: string): string {
  return table.replaceAll(/[$()*+,?[\\\]^{|}]/g, '\\$&').replaceAll('"', '\\x22');
}
