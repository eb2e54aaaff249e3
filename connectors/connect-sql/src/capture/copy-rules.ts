/**
 * What a source does about changes that the log lacks. A database reports a fact, and this table gives the action for the mode of the task.
 * `findings.ts` carries the action out, and `advice.ts` has the texts.
 */

/** `copy`: `keep.copies.equal=true`. `outbox`: all records become events, so no consumer can keep a copy. `events`: any other source. */
export type CaptureMode = 'copy' | 'events' | 'outbox';

/**
 * `truncate` sends a truncate event before the snapshot, which removes no rows by itself. With `ask`, both wait for
 * `truncate.rewritten.tables`, while the changes of all tables go on. `refuse` fails the first start, and later names the table.
 */
export type Action = 'snapshot' | 'truncate' | 'ask' | 'refuse' | 'fail' | 'note' | 'warn' | 'read' | 'ignore';

/** `replace` is `truncate`, unless the user has chosen that copies keep their rows. `demand` is `ask` for a task that cannot go on meanwhile. */
type Rule = Action | 'replace' | 'demand';

/** Each row has the rules for `copy`, `events` and `outbox`. */
const table = {
  /** DDL has changed values, or may have. */
  'values changed': ['snapshot', 'note', 'warn'],
  /** Records lack values that no snapshot of the task would bring by itself. */
  'values missing': ['note', 'note', 'warn'],
  'partition attached': ['snapshot', 'note', 'warn'],
  /** A statement has moved rows into or out of the table. */
  'rows moved': ['snapshot', 'warn', 'warn'],
  /** An excluded table has got a captured name. Its rows are published only on request. */
  'excluded table renamed': ['snapshot', 'ignore', 'ignore'],
  'keys gone': ['truncate', 'note', 'ignore'],
  /** A table often loses its key for only one statement of a migration. */
  'key dropped': ['truncate', 'ignore', 'ignore'],
  /** A key of numbers has got another type. No later record has the key of an earlier one, and a copy cannot hold both kinds. */
  'key retyped': ['replace', 'note', 'ignore'],
  /** Neither the log nor the catalog shows whether the topic has keys that the table lacks. */
  'keys may be gone': ['ask', 'note', 'ignore'],
  /** The topic has the rows of an earlier table with this name. */
  'name reused': ['replace', 'note', 'warn'],
  /** A shadow table nearly always has the rows of the table that it replaces. */
  'shadow table swapped': ['replace', 'ignore', 'ignore'],
  /** Changes have gone to the topic of another name. The topic of today may also be new. */
  'name missed': ['replace', 'ignore', 'ignore'],
  /** The copy mode acts when the table returns. An outbox can have lost events. */
  'table unpublished': ['ignore', 'note', 'note'],
  'table returned': ['replace', 'note', 'warn'],
  /** The copy mode skips a truncation only on request, or if it sends the table again. */
  'truncation skipped': ['ignore', 'note', 'warn'],
  'gap in the log': ['demand', 'note', 'note'],
  /** A foreign key changes rows without logging them. */
  cascade: ['snapshot', 'note', 'warn'],
  'deferrable key': ['refuse', 'warn', 'warn'],
  /** The log has other columns than the key for a deleted row. */
  'key not logged': ['refuse', 'note', 'ignore'],
  /** A table without a key is in the publication for inserts. */
  'only inserts published': ['refuse', 'ignore', 'ignore'],
  /** The log lacks a generated column, or a large value under a new key. */
  'value not logged': ['read', 'warn', 'warn'],
} as const;

export type Fact = keyof typeof table;

/** The options that narrow a rule. */
export interface Choices {
  /** False if `skipped.operations` has `t`. */
  readonly sendsTruncates: boolean;
  /** `truncate.rewritten.tables` */
  readonly truncatesRewritten: boolean | null;
  /** Whether `snapshot.altered.tables` is true, and the table can have a snapshot. */
  readonly readsAltered: boolean;
}

export function ruleOf(fact: Fact, mode: CaptureMode): Rule {
  const [copy, events, outbox] = table[fact];
  return { copy, events, outbox }[mode];
}

export function decide(fact: Fact, mode: CaptureMode, { sendsTruncates, truncatesRewritten, readsAltered }: Choices): Action {
  if (fact === 'values changed' && readsAltered) return 'snapshot';
  const rule = ruleOf(fact, mode);
  switch (rule) {
    case 'truncate':
      return sendsTruncates ? 'truncate' : 'snapshot';
    case 'replace':
      return sendsTruncates && truncatesRewritten !== false ? 'truncate' : 'snapshot';
    case 'ask':
    case 'demand':
      if (!sendsTruncates || truncatesRewritten === false) return 'ignore';
      if (truncatesRewritten === true) return 'truncate';
      return rule === 'ask' ? 'ask' : 'fail';
    default:
      return rule;
  }
}
