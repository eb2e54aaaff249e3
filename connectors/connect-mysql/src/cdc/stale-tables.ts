/**
 * The captured tables whose rows a foreign key may have changed. With `cascade.snapshot.max.rows`, they wait in the offset until
 * they are read again. Otherwise the status only names them.
 */
import { fullName, refillRemedy, report, type TableName, VALUES_CHECK } from '@millrace/connect-sql/internal';
import { quoted } from '../wire/client.js';
import { ServerError } from '../wire/packets.js';
import type { ForeignKey } from './foreign-keys.js';
import { isFollowed } from './migrations.js';
import type { StaleTable } from './progress.js';
import type { Session } from './session.js';

/** Between two reads of a table, so that its copies are complete most of the time, however often the application deletes. */
const PAUSE_MS = 5_000;
const PAUSE_PER_ROW_MS = 1;
const LIMIT = 'cascade.snapshot.max.rows';
const NOTES = 'cascade.notes.enabled';
/** For a database and for a table. */
const missing = [1049, 1146];

export class StaleTables {
  readonly #session: Session;
  /** The tables that the status names although they are not read again, each with its problem. */
  readonly #warned = new Map<string, string>();
  /** When each table that was read a short time ago can be read again. */
  readonly #pausedUntilMs = new Map<string, number>();

  constructor(session: Session) {
    this.#session = session;
  }

  /** Applications delete rows, but seldom change a key. So only the actions for deletes get a warning before they run. */
  onKeys(keys: readonly ForeignKey[]): void {
    if (this.#session.setup.repairsCascades) return;
    const children = new Set(keys.map(({ child }) => fullName(child)));
    for (const table of this.#warned.keys()) {
      if (children.has(table)) continue;
      this.#warned.delete(table);
      this.#report(table, null);
    }
    for (const key of keys) if (key.actions.DELETE !== undefined) this.#warn(key, key.actions.DELETE);
  }

  onAction(key: ForeignKey, action: string): void {
    const { child, columns } = key;
    if (!isFollowed(this.#session, child)) return;
    const cause = causeOf(columns, action);
    if (this.#session.setup.repairsCascades)
      return this.#add({ name: child, cause, truncates: action === 'ON DELETE CASCADE' || this.#mayIdentify(child, columns) });
    this.#warn(key, action);
    this.#noteDamage(fullName(child), cause);
  }

  /** The rows stay wrong when the foreign key is dropped, and when a later task repairs only what it sees itself. */
  #noteDamage(table: string, cause: string): void {
    const { setup, context } = this.#session;
    if (setup.ruleOf('cascade') === 'warn') return;
    const problem = `${table}: ${cause} may have changed rows, which the server does not log`;
    const remedy = refillRemedy(setup, table, VALUES_CHECK);
    const reason = `${problem}. ${remedy} If the copies have the same foreign key, or there are none, set ${NOTES}=false.`;
    void context.reportDamage?.(`cascaded rows in ${table}`, reason, { option: NOTES });
  }

  #warn({ child, columns }: ForeignKey, action: string): void {
    if (!isFollowed(this.#session, child) || this.#warned.has(fullName(child))) return;
    const problem = `${fullName(child)} has ${causeOf(columns, action)}. The server does not log the rows that this changes, so no record shows them`;
    this.#warned.set(fullName(child), problem);
    const remedy = `Give the copy the same foreign key. Or set keep.copies.equal=true and ${LIMIT}, to read the table again after each such change`;
    this.#report(fullName(child), `${problem}. ${remedy}.`);
  }

  /** Reading the table again by default would empty its copies at each delete. @throws Error if the status names a table */
  refuse(): void {
    const [problem] = this.#warned.values();
    if (problem === undefined) return;
    throw new Error(
      `${problem}. Remedy: set ${LIMIT}=100000 to read the table again after each such change. If the copies have the same foreign key, or there are none, set ${NOTES}=false.`,
    );
  }

  /** Nobody knows the actions of this key. */
  onDroppedKey(name: TableName, key: string): void {
    if (isFollowed(this.#session, name)) this.#add({ name, cause: `the dropped constraint ${key}`, truncates: true, isOnce: true });
  }

  /** Starts the snapshots that are due. */
  async refresh(): Promise<void> {
    const { progress, context } = this.#session;
    const nowMs = context.platform.clock.monotonic();
    for (const [table, untilMs] of this.#pausedUntilMs) if (untilMs <= nowMs) this.#pausedUntilMs.delete(table);
    for (const stale of progress.work.stale ?? []) {
      const table = fullName(stale.name);
      if (this.#pausedUntilMs.get(table) === Infinity) continue;
      const reason = `${table}: ${stale.cause} may have changed rows. Its copies may be out of date or incomplete until a snapshot has read it.`;
      this.#report(table, reason);
      if (!this.#session.setup.repairsCascades) this.#noteDamage(table, stale.cause);
      // A snapshot that started again for each delete would never end.
      if (!this.#session.setup.repairsCascades || this.#isBeingRead(table)) continue;
      if (stale.isPlanned) {
        this.#replace(stale, null);
        this.#report(table, null);
      } else if (!this.#pausedUntilMs.has(table) && (await this.#start(stale, nowMs))) {
        this.#replace(stale, { ...stale, isPlanned: true });
      }
    }
    if (!this.#session.setup.repairsCascades && progress.work.stale !== undefined) progress.setWork({ stale: [] });
  }

  /** False if the table is too large. It stays in the offset for a task with a higher limit. */
  async #start({ name, cause, truncates, isOnce }: StaleTable, nowMs: number): Promise<boolean> {
    const { setup } = this.#session;
    const table = fullName(name);
    const rows = setup.captures(name) ? await this.#countRows(name) : null;
    if (rows === null) return true;
    const causes = [`${cause} may have changed rows`];
    if (isOnce !== true && rows > setup.options[LIMIT]!) {
      const message = `${table}: ${causes[0]}, which the server does not log. Its copies may be out of date, because ${rows} rows are too many to read each time. Remedy: set ${LIMIT}=${2 * rows} to read it again. To end these snapshots, let the application change the rows, or use MySQL 9.6 or later.`;
      setup.warn(message);
      this.#report(table, message);
      this.#pausedUntilMs.set(table, Infinity);
      return false;
    }
    report(this.#session, { fact: truncates ? 'keys gone' : 'cascade', table, causes });
    this.#pausedUntilMs.set(table, nowMs + PAUSE_MS + rows * PAUSE_PER_ROW_MS);
    return true;
  }

  /** Null if the table is gone. If it was renamed, that DDL gives it a snapshot. */
  async #countRows({ schema, table }: TableName): Promise<number | null> {
    try {
      return Number(await this.#session.client.value(`SELECT COUNT(*) FROM ${quoted(schema, table)}`));
    } catch (error) {
      if (error instanceof ServerError && missing.includes(error.errno)) return null;
      throw error;
    }
  }

  #add(stale: Omit<StaleTable, 'isPlanned'>): void {
    const { name, truncates } = stale;
    const known = this.#session.progress.work.stale?.find((one) => fullName(one.name) === fullName(name));
    const isCovered = known !== undefined && !known.isPlanned && (known.truncates || !truncates);
    if (!isCovered) this.#replace(known, { ...stale, isPlanned: false });
  }

  #replace(old: StaleTable | undefined, next: StaleTable | null): void {
    const { progress } = this.#session;
    const others = progress.work.stale?.filter((one) => one !== old) ?? [];
    progress.setWork({ stale: next === null ? others : [...others, next] });
  }

  /** Whether new values in these columns may make a row another one, which does not replace the old row in a copy. */
  #mayIdentify(name: TableName, columns: readonly string[]): boolean {
    const key = this.#keyOf(name);
    const known = this.#columnsOf(name);
    return key.length === 0 || columns.some((column) => key.includes(column) || !known.includes(column));
  }

  #keyOf(name: TableName): readonly string[] {
    const { setup, catalog } = this.#session;
    return setup.filters.keyOf(name, this.#columnsOf(name)) ?? catalog.tableOf(name)?.primaryKeyColumnNames ?? [];
  }

  #columnsOf(name: TableName): string[] {
    return this.#session.catalog.tableOf(name)?.columns.map((column) => column.name) ?? [];
  }

  #isBeingRead(table: string): boolean {
    const { incremental, work } = this.#session.progress;
    return incremental.has(table) || work.tables?.some(([waiting]) => waiting === table) === true;
  }

  #report(table: string, reason: string | null): void {
    this.#session.context.reportUndelivered?.(`cascades in ${table}`, reason);
  }
}

function causeOf(columns: readonly string[], action: string): string {
  return `a foreign key with ${action} on (${columns.join(', ')})`;
}
