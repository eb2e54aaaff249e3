/** What notes and errors tell a user to do. Each remedy must end with a right copy if it is followed word for word. */
import type { CaptureOptions } from './options.js';
import type { CaptureSetup } from './setup.js';
import { signalTopicOf } from './signal-topic.js';

type Setup = CaptureSetup<CaptureOptions>;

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
  if (setup.keepsCopiesEqual) {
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
  if (setup.isOnlyOutbox)
    return `${first}${repeats} To lose the events of the gap instead, stop the connector, set snapshot.mode=no_data, and ${restart}`;
  const readsAllTables = options['snapshot.include.collection.list'].length === 0 && setup.queries.size === 0;
  // Copies that were emptied would stay so.
  if (!setup.takesSnapshots || options['snapshot.mode'].endsWith('recovery') || !readsAllTables)
    return `${first} If no consumer keeps a copy, you can instead stop the connector and ${restart}${repeats}`;
  return `${first} Or stop the connector, empty the copies when they have caught up, and ${restart}${repeats}`;
}

/** A signal takes patterns, in which double quotes have a meaning of their own. */
function patternOf(table: string): string {
  return table.replaceAll(/[$()*+,?[\\\]^{|}]/g, '\\$&').replaceAll('"', '\\x22');
}
