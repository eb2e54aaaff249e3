/** What the sink remembers of each column. With it, a task can tell after a restart whether a migration has changed a field. */
import { RetriableError, type SinkNotes, type SourcePosition, type TaskContext, type OptionTable } from '@millrace/connect';
import type { Cutoff } from '@millrace/connect/internal';

/** This is stored data: a later release must read it. */
export type ColumnNote = {
  /** If the column has another type now, its owner has chosen that, and the note begins again. */
  readonly columnType: string;
  /** The type of the first field that was written to the column. */
  readonly fieldType: string;
  /** Whether the column has rounded a value of that first field. */
  readonly hasRounded: boolean;
  /** Whether the field was ever required, or in the primary key. */
  readonly wasRequired: boolean;
};

/** The key of the records that a topic writes to a table. This is stored data too. */
export type KeyNote = {
  readonly signature: string;
  readonly fields: readonly string[];
  /** The fields that only earlier keys had. */
  readonly former: readonly string[];
};

/** Where the records of a topic that count for a table begin. It is pending until the table is emptied. This is stored data too. */
export type CutoffNote = Cutoff & { readonly isPending: boolean };

const MAX_ENTRIES = 100_000;
/** These are stored data too. */
const KEYLESS_PREFIX = 'keyless:';
const KEY_PREFIX = 'key:';
const CUTOFF_PREFIX = 'cutoff:';
const CREATED_PREFIX = 'created:';
const TOPIC_PREFIX = 'topic:';
const WRITTEN_PREFIX = 'written:';

export class ColumnNotes {
  readonly #store: SinkNotes | undefined;
  readonly #logger: TaskContext<OptionTable>['logger'];
  /** Without a store, they stay here. */
  readonly #unsaved = new Map<string, SourcePosition>();
  readonly #warned = new Set<string>();
  #hasNews = false;

  constructor(store: SinkNotes | undefined, logger: TaskContext<OptionTable>['logger']) {
    this.#store = store;
    this.#logger = logger;
  }

  of(table: string, column: string): ColumnNote | null {
    return this.#get(`${table}.${column}`) as ColumnNote | null;
  }

  set(table: string, column: string, note: ColumnNote): void {
    this.#set(`${table}.${column}`, note);
  }

  keyOf(table: string, topic: string): KeyNote | null {
    const stored = this.#get(`${KEY_PREFIX}${topic}:${table}`);
    return stored === null ? null : (JSON.parse(String(stored['key'])) as KeyNote);
  }

  /** The members of an offset must be flat. */
  setKey(table: string, topic: string, note: KeyNote): void {
    this.#set(`${KEY_PREFIX}${topic}:${table}`, { key: JSON.stringify(note) });
  }

  cutoffOf(table: string, topic: string): CutoffNote | null {
    const stored = this.#get(`${CUTOFF_PREFIX}${topic}:${table}`);
    return stored === null ? null : (JSON.parse(String(stored['cutoff'])) as CutoffNote | null);
  }

  /** Other tasks rely on this note, so no row may be written without it. @throws RetriableError */
  async setCutoff(table: string, topic: string, note: CutoffNote | null): Promise<void> {
    const key = `${CUTOFF_PREFIX}${topic}:${table}`;
    const value = { cutoff: JSON.stringify(note) };
    if (this.#store === undefined) this.#set(key, value);
    else await this.#store.set(new Map([[key, value]])).catch(retryLater);
  }

  /** @throws RetriableError */
  async refreshOrRetry(): Promise<void> {
    await this.#store?.refresh().catch(retryLater);
  }

  firstTopicOf(table: string): string | null {
    const stored = this.#get(TOPIC_PREFIX + table);
    return stored === null ? null : String(stored['firstTopic']);
  }

  setFirstTopic(table: string, topic: string): void {
    this.#set(TOPIC_PREFIX + table, { firstTopic: topic });
  }

  /** The last offset of a partition that was committed to this table of offsets, or -1. */
  writtenOffsetOf(table: string, place: string): number {
    return Number(this.#get(`${WRITTEN_PREFIX}${place}:${table}`)?.['lastOffset'] ?? -1);
  }

  setWrittenOffset(table: string, place: string, offset: number): void {
    if (offset !== this.writtenOffsetOf(table, place)) this.#set(`${WRITTEN_PREFIX}${place}:${table}`, { lastOffset: offset });
  }

  wasCreated(table: string): boolean {
    return this.#get(CREATED_PREFIX + table) !== null;
  }

  setCreated(table: string): void {
    this.#set(CREATED_PREFIX + table, { isCreated: true });
  }

  /** Whether the topic has had change events without a key while the sink applied their deletes. */
  wasKeyless(topic: string): boolean {
    return this.#get(KEYLESS_PREFIX + topic) !== null;
  }

  setKeyless(topic: string): void {
    if (!this.wasKeyless(topic)) this.#set(KEYLESS_PREFIX + topic, { isKeyless: true });
  }

  async refresh(): Promise<void> {
    await this.#store?.refresh().catch((error: Error) => this.#onFailure(error));
  }

  async save(): Promise<void> {
    if (!this.#hasNews || this.#store === undefined) return;
    this.#hasNews = false;
    try {
      await this.#store.set(new Map<string, SourcePosition>(this.#unsaved));
      this.#unsaved.clear();
    } catch (error) {
      this.#onFailure(error as Error);
    }
  }

  hasWarned(table: string, column: string): boolean {
    return this.#warned.has(`${table}.${column}`);
  }

  warnOfRounding(table: string, column: string, details: { readonly type: string; readonly remedy: string }): void {
    if (this.#warned.size >= MAX_ENTRIES) this.#warned.clear();
    this.#warned.add(`${table}.${column}`);
    this.#logger.warn('a column is narrower than its field, so the database rounds its values', { table, column, ...details });
  }

  warnOfSkippedDelete(topic: string): void {
    const remedy = 'set pk.mode=record_key to apply them, or delete.enabled=false to keep the rows';
    this.#warnOnce(topic, 'pk.mode=record_value skips the deletes of a table that has a key', { topic, remedy });
  }

  warnOfNewKey(topic: string, fields: readonly string[]): void {
    const remedy = `keep REPLICA IDENTITY FULL in PostgreSQL. Or, when the copy has caught up, make (${fields.join(', ')}) its primary key, set pk.mode=record_key and remove pk.fields`;
    this.#warnOnce(topic, 'a table has got a key, but its copy still finds rows by their old values in pk.fields', { topic, remedy });
  }

  warnOfUnindexedKey(table: string, fields: readonly string[]): void {
    const remedy = `create a unique index on (${fields.join(', ')})`;
    this.#warnOnce(table, 'the key of the records has no unique index, so the sink must search for each row', { table, remedy });
  }

  #warnOnce(subject: string, message: string, fields: Readonly<Record<string, string>>): void {
    const id = `${message}:${subject}`;
    if (this.#warned.has(id)) return;
    if (this.#warned.size >= MAX_ENTRIES) this.#warned.clear();
    this.#warned.add(id);
    this.#logger.warn(message, fields);
  }

  #get(key: string): SourcePosition | null {
    return this.#unsaved.get(key) ?? this.#store?.get(key) ?? null;
  }

  #set(key: string, note: SourcePosition): void {
    if (this.#unsaved.size >= MAX_ENTRIES) this.#unsaved.clear();
    this.#unsaved.set(key, note);
    this.#hasNews = true;
  }

  /** Rows can be written without notes. A migration then looks like a column that was always too narrow. */
  #onFailure(error: Error): void {
    this.#logger.warn('cannot keep the types of columns in the offset store', { error: error.message });
  }
}

function retryLater(error: Error): never {
  throw new RetriableError(`the offset store is not available: ${error.message}`, { cause: error });
}
