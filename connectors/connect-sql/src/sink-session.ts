/** One connection of the sink, with what it knows of the tables. */
import { ConfigError, type SinkRecord } from '@millrace/connect';
import { cutoffOf } from '@millrace/connect/internal';
import { checkOrigins } from './captured-targets.js';
import { topicOf, withoutUnread, type Step } from './key-changes.js';
import type { OffsetsTable } from './offsets-table.js';
import { changeOf, eventOf, hasKeyInValue, lacksKey, otherKeyOf, type RowChange } from './row-changes.js';
import { statementsOf, type Statement, type TableChange } from './statements.js';
import { checkTopic } from './table-topics.js';
import { isInterruption, tableOf, TargetTable, type Target } from './target-table.js';

const MAX_KNOWN_TABLES = 1_000;
const KEPT_REASON =
  'pk.mode=record_value skips them. Set delete.enabled=true to apply later ones, and delete the earlier rows yourself. Or set it to false to keep the rows.';
export const SKIPPED_REASON = 'keyless.skip.topics leaves out its records until the source table has a primary key. Remove the entry then.';

export type Outcome =
  | { readonly failure: Error }
  /** `count` steps are done. It is 0 if the steps have to be chosen again, because another task has emptied a table. */
  | { readonly failure: null; readonly count: number; readonly tables: readonly string[]; readonly repeated: number };

/** The steps that one transaction can write. */
interface Batch {
  readonly changes: readonly (readonly TableChange[])[];
  /** The topics that have records below the cutoff of a table. */
  readonly excluded: ReadonlyMap<TargetTable, ReadonlySet<string>>;
}

export class SinkSession {
  readonly #target: Target;
  readonly #offsets: OffsetsTable | null;
  readonly #tables = new Map<string, TargetTable>();
  /** Whether the last write had any. If its step has none now, a truncate event has excluded it since. */
  #hadChanges = false;
  readonly #missedSteps = new WeakSet<Step>();

  constructor(target: Target, offsets: OffsetsTable | null) {
    this.#target = target;
    this.#offsets = offsets;
  }

  /** Whether the next write relies on columns that were read earlier. */
  get mayBeOutdated(): boolean {
    return this.#tables.size > 0;
  }

  get isClosed(): boolean {
    return this.#target.connection.isClosed();
  }

  /** Writes the first steps, or none and returns the reason. @throws Error if the database is not available */
  async write(steps: readonly Step[]): Promise<Outcome> {
    const { connection, dialect, notes, isShared } = this.#target;
    if (this.#tables.size > MAX_KNOWN_TABLES) this.#tables.clear();
    try {
      const { changes, excluded } = this.#batchOf(steps);
      this.#hadChanges = changes.some((own) => own.length > 0);
      await notes.save();
      for (const [table, topics] of excluded) for (const topic of topics) await table.cutoffs.forgetIfRecreated(topic);
      if ([...excluded.keys()].some((table) => table.cutoffs.isStale)) return this.#again();
      const all = changes.flat();
      const tables = [...new Set(all.map(({ table }) => table))];
      const written = { failure: null, count: changes.length, tables: tables.map(({ name }) => name) };
      await checkOrigins(all, this.#target);
      for (const table of tables) {
        const topics = new Set(all.filter((change) => change.table === table).map(({ origin }) => topicOf(origin)));
        for (const topic of topics) await checkTopic(table, topic, this.#target);
      }
      for (const change of all.filter(isTruncation)) {
        if (!(await this.#truncateInOrder(change))) continue;
        this.#tables.delete(change.table.name);
        return { ...written, repeated: 0 };
      }
      // Before the transaction, because MySQL commits when a table is created or altered.
      for (const table of tables) await table.prepare(all.filter((change) => change.table === table));
      const repeated = await this.#commit(steps.slice(0, changes.length), changes, tables);
      return repeated === null ? this.#again() : { ...written, repeated };
    } catch (error) {
      if (error instanceof ConfigError || isInterruption(error, dialect)) throw error;
      await connection.query('ROLLBACK');
      // Another task may have emptied the table and given it another key.
      if (isShared) await notes.refreshOrRetry();
      if ([...this.#tables.values()].some((table) => table.cutoffs.isStale)) return this.#again();
      this.#tables.clear();
      return { failure: error as Error };
    }
  }

  /** Names the column that has refused a step. Null if the step must be tried again: that column was changed, or the table was emptied or dropped. */
  async explain(step: Step, failure: Error): Promise<Error | null> {
    try {
      const change = this.#changesOf(step).at(-1);
      if (change === undefined) return this.#hadChanges ? null : failure;
      const explained = await change.table.explain(change, failure);
      if (this.#target.isShared) await this.#target.notes.refreshOrRetry();
      const lacksColumn = [...(change.row?.keys() ?? [])].some((field) => change.table.columnOf(field) === undefined);
      const isMissing = lacksColumn || !change.table.exists || this.#target.dialect.isMissingTable(failure);
      if (isMissing && this.#isFirstMiss(step)) return null;
      return change.table.cutoffs.isStale ? null : explained;
    } catch (error) {
      if (isInterruption(error, this.#target.dialect)) throw error;
      // The record is no row, or the table cannot be read. The failure says so already.
      return failure;
    } finally {
      this.#tables.clear();
    }
  }

  close(): Promise<void> {
    return this.#target.connection.close();
  }

  /** A table or column can be dropped right after its lookup. A second miss has another cause, such as a trigger or an option. */
  #isFirstMiss(step: Step): boolean {
    if (this.#missedSteps.has(step)) return false;
    this.#missedSteps.add(step);
    return true;
  }

  #again(): Outcome {
    this.#tables.clear();
    return { failure: null, count: 0, tables: [], repeated: 0 };
  }

  /** A truncate event with a cutoff is a batch by itself, and a new key starts a batch. */
  #batchOf(steps: readonly Step[]): Batch {
    const changes: TableChange[][] = [];
    const excluded = new Map<TargetTable, Set<string>>();
    const latest = new Map<TargetTable, TableChange>();
    const onExcluded = (table: TargetTable, topic: string): void => {
      excluded.set(table, (excluded.get(table) ?? new Set<string>()).add(topic));
    };
    for (const step of steps) {
      const own = this.#changesOf(step, onExcluded);
      const isAlone = own.some((change) => isTruncation(change) && cutoffOf(change.origin.headers) !== null);
      const hasNewKey = own.some((change) => latest.has(change.table) && change.table.key?.separates(latest.get(change.table)!, change));
      if (changes.length > 0 && (isAlone || hasNewKey)) break;
      changes.push(own);
      if (isAlone) break;
      for (const change of own) if (change.row !== null || !latest.has(change.table)) latest.set(change.table, change);
    }
    return { changes, excluded };
  }

  /** False if the event has no cutoff for its topic, so that it is an ordinary DELETE at its place in its partition. */
  async #truncateInOrder({ table, origin }: TableChange): Promise<boolean> {
    const { connection, dialect, isShared } = this.#target;
    const topic = topicOf(origin);
    const cutoff = cutoffOf(origin.headers);
    const { topicId, partitionCount } = await this.#target.layoutOf(topic);
    if (cutoff?.topicId === topicId) {
      if (isShared && dialect.evolution === undefined)
        throw table.errorOf({ problem: 'this database has no lock for emptying it from several tasks', remedy: 'set tasks.max=1' }, true);
      if ((await this.#offsets?.covers(connection, origin)) !== true) await table.cutoffs.truncate(origin, cutoff);
      return true;
    }
    await table.cutoffs.checkCascades(origin);
    if (partitionCount === 1) return false;
    const problem = `a truncate event does not say which records of the other partitions of ${topic} precede it`;
    if (cutoff !== null) {
      const remedy = "read the topic that the source writes, or set truncate.enabled=false and delete the table's old rows yourself";
      throw table.errorOf({ problem: `${problem}, because it was copied from another topic`, remedy }, true);
    }
    const remedy = 'Set ordered.partitions=true in the source, or use one partition. Then copy the table again';
    await this.#target.reportDamage(`truncation of ${table.name}`, `${problem}, so the table may have lost or kept wrong rows. ${remedy}.`);
    return false;
  }

  /** Returns the number of records that the table of offsets covers already. Null if another task has emptied a table meanwhile. */
  async #commit(steps: readonly Step[], changes: Batch['changes'], tables: readonly TargetTable[]): Promise<number | null> {
    const { connection, notes, isShared, avoidsAutocommit } = this.#target;
    let statements = statementsOf(changes.flat(), this.#target);
    // One statement is a transaction by itself. Each further round trip waits for a turn of all other tasks of the worker.
    const isTransaction = statements.length > (avoidsAutocommit ? 0 : 1) || this.#offsets !== null || isShared;
    const opening = (isTransaction ? ['BEGIN', connection.limitTransaction] : []).flatMap((sql) =>
      sql === undefined ? [] : [{ sql, parameters: [] }],
    );
    if (this.#offsets !== null) await this.#run(opening.splice(0));
    const repeated = (await this.#offsets?.advance(connection, steps.flat())) ?? new Set();
    if (repeated.size > 0) {
      const rest = steps.flatMap((step) =>
        step.some((one) => repeated.has(one)) ? step.filter((one) => !repeated.has(one)).map((one) => [one]) : [step],
      );
      statements = statementsOf(
        rest.flatMap((step) => this.#changesOf(step)),
        this.#target,
      );
    }
    await this.#run([...opening, ...statements]);
    if (isShared) await notes.refreshOrRetry();
    const isStale = isShared && tables.some((table) => table.cutoffs.isStale);
    if (isTransaction) await (isStale ? connection.query('ROLLBACK') : connection.commit());
    if (isStale) return null;
    this.#offsets?.onCommitted();
    return repeated.size;
  }

  async #run(statements: readonly Statement[]): Promise<void> {
    const { connection } = this.#target;
    const sent: Promise<unknown>[] = [];
    for (const [index, { sql, parameters, next }] of statements.entries()) {
      const result = connection.query(sql, parameters);
      sent.push(result);
      if (connection.isPipelined === true && next === undefined && index < statements.length - 1) continue;
      // The first error is the cause of the later ones.
      for (const outcome of await Promise.allSettled(sent.splice(0))) if (outcome.status === 'rejected') throw outcome.reason;
      if (next !== undefined) await this.#run(next((await result).rows.length > 0));
    }
  }

  #changeOf(record: SinkRecord): RowChange | null {
    const { notes, settings } = this.#target;
    if (settings['keyless.skip.topics'].includes(record.topic)) {
      const isSkipped = lacksKey(record);
      this.#target.report(`rows of ${record.topic}`, isSkipped ? SKIPPED_REASON : null);
      if (isSkipped) return null;
    }
    const event = hasKeyInValue(settings) ? eventOf(record) : null;
    if (event === null) return changeOf(record, settings, false);
    // The event of a TRUNCATE never has a key.
    if (settings.deletesByValue && record.key === null && ['r', 'c', 'u', 'd'].includes(event['op'] as string))
      notes.setKeyless(record.topic);
    const wasKeyless = notes.wasKeyless(record.topic);
    const otherKey = wasKeyless && settings['delete.enabled'] ? otherKeyOf(record, settings) : null;
    if (otherKey !== null) notes.warnOfNewKey(record.topic, otherKey);
    const change = changeOf(record, settings, wasKeyless);
    if (change !== null || event['op'] !== 'd' || !settings['delete.enabled']) return change;
    if (record.key === null) void this.#target.reportDamage(`deletes in ${record.topic}`, KEPT_REASON, { option: 'delete.enabled' });
    else notes.warnOfSkippedDelete(record.topic);
    return null;
  }

  #changesOf(step: Step, onExcluded?: (table: TargetTable, topic: string) => void): TableChange[] {
    const { dialect, settings } = this.#target;
    const changes = step.flatMap((record) => {
      const change = this.#changeOf(record);
      const name = change === null ? null : tableOf(record, dialect, settings);
      if (change === null || name === null) return [];
      if (!this.#tables.has(name)) this.#tables.set(name, new TargetTable(name, this.#target));
      const table = this.#tables.get(name)!;
      if (!table.cutoffs.excludes(record)) return [{ ...change, table, origin: step[0]! }];
      onExcluded?.(table, topicOf(record));
      return [];
    });
    const [first, last] = [changes[0], changes.at(-1)!];
    if (first?.row !== null || last.row === null || first.table !== last.table) return changes;
    return [...last.key.keys()].every((name) => first.key.has(name))
      ? [{ ...withoutUnread(last, step.at(-1)!), formerKey: first.key }]
      : changes;
  }
}

function isTruncation({ key, row }: RowChange): boolean {
  return row === null && key.size === 0;
}
