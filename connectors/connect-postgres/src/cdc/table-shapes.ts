/**
 * PostgreSQL logs no DDL, so a migration shows only as a difference between two looks at the catalog. Offsets keep the last look, which
 * also reveals the migrations that ran while the connector was stopped.
 */
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { VacatedNames, type Cause, type VacatedName } from '@millrace/connect-sql/internal';

export interface ColumnShape {
  /** Null for a column that was dropped before anybody saw it. */
  readonly name: string | null;
  /** Null for a dropped column. */
  readonly type: string | null;
  readonly labels?: readonly string[];
  readonly isGenerated?: boolean;
  /** The OID of the expression of a virtual column, which changes values without rewriting rows. */
  readonly expression?: number;
  /** Whether older rows got a default without being rewritten. */
  readonly isFilled?: boolean;
}

export interface Shape {
  readonly name: string;
  /** Changes when the rows are rewritten. VACUUM FULL does that too, but it changes no column. */
  readonly files: string;
  /** Changes with the definition of any column. */
  readonly version: string;
  /** In the order of their numbers, which PostgreSQL never reuses. */
  readonly columns: readonly ColumnShape[];
  /** The names under which a copy may still have the values of another column. */
  readonly former: readonly string[];
  /** The numbers of the columns in the keys of records. Absent until the catalog has been read. */
  readonly key?: readonly number[];
  /** Changes with the definition of a column that identifies rows. */
  readonly keyVersion?: string;
  /** The files and the OIDs of its partitions, if it is partitioned. */
  readonly partitions?: readonly number[];
  readonly leaves?: readonly number[];
  /** For each of `leaves`, a number that changes when it is attached again. */
  readonly links?: readonly number[];
  /** A place in the log after all partitions got new files. Only the log up to there shows whether TRUNCATE was the cause. */
  readonly rewrittenAt?: string;
  /** Whether it has had a replica identity since it was published. */
  readonly hadIdentity?: boolean;
  /** Whether its generated columns are read from the table. */
  readonly readsGenerated?: boolean;
  /** The keys of changes that may still wait in the slot, oldest first. */
  readonly formerKeys?: readonly FormerKey[];
}

export interface FormerKey {
  readonly columns: readonly number[];
  /** The transaction that has replaced it. */
  readonly xid: number;
  /** A place in the log after that transaction. It ends the comparison of transaction IDs, which wrap around. */
  readonly lsn: string;
}

interface Stored {
  readonly shapes?: readonly [oid: number, shape: Shape][];
  readonly vacated?: readonly VacatedName[];
}

/** An offset must fit into a record. */
const MAX_STORED_BYTES = 192 << 10;
const MAX_FORMER_NAMES = 1_600;
const numbers = /^(?:smallint|integer|bigint|numeric[(\d,)-]*)$/;
const widening = /^(?:smallint|integer) to (?:integer|bigint)$|^character varying[(\d)]* to text$/;

export class TableShapes {
  readonly #byOid: Map<number, Shape>;
  readonly #vacated: VacatedNames;
  #stored: string | null;

  constructor(stored: string | null) {
    const { shapes, vacated }: Stored = stored ? JSON.parse(inflateRawSync(Buffer.from(stored, 'base64')).toString()) : {};
    this.#byOid = new Map(shapes);
    this.#vacated = new VacatedNames(vacated);
    this.#stored = stored;
  }

  /** Empty if there are too many columns for an offset. */
  get stored(): string {
    if (this.#stored !== null) return this.#stored;
    const text = deflateRawSync(JSON.stringify({ shapes: [...this.#byOid], vacated: this.#vacated.all })).toString('base64');
    this.#stored = text.length > MAX_STORED_BYTES ? '' : text;
    return this.#stored;
  }

  get oids(): number[] {
    return [...this.#byOid.keys()];
  }

  of(oid: number): Shape | undefined {
    return this.#byOid.get(oid);
  }

  set(oid: number, shape: Shape): void {
    if (JSON.stringify(shape) === JSON.stringify(this.of(oid))) return;
    this.#byOid.set(oid, shape);
    this.#stored = null;
  }

  delete(oid: number): void {
    if (this.#byOid.delete(oid)) this.#stored = null;
  }

  get vacated(): VacatedName[] {
    return this.#vacated.all;
  }

  isVacated(name: string): boolean {
    return this.#vacated.has(name);
  }

  vacate(name: string, successor: string | null): void {
    this.#vacated.add(name, successor);
    this.#stored = null;
  }

  occupy(name: string): void {
    this.#vacated.delete(name);
    this.#stored = null;
  }
}

/** The shape of today with the names that only the earlier one knows. */
export function successorOf(earlier: Shape, today: Shape): Shape {
  const columns = today.columns.map((column, index) => ({ ...column, name: column.name ?? earlier.columns[index]?.name ?? null }));
  const lost = earlier.columns.flatMap(({ name }, index) => (name === null || name === today.columns[index]?.name ? [] : name));
  return withFormerNames({ ...today, columns, former: earlier.former }, lost);
}

export function withFormerNames(shape: Shape, names: readonly string[]): Shape {
  return { ...shape, former: [...new Set([...shape.former, ...names])].slice(-MAX_FORMER_NAMES) };
}

/** Says which values may differ from those that the log has shown. @param today a result of `successorOf` */
export function unloggedChanges(earlier: Shape, today: Shape, isCaptured: (column: string) => boolean): Cause[] {
  const isRewritten = wasRewritten(earlier, today);
  const causes: Cause[] = [];
  const know = (text: string): number => causes.push({ text, isCertain: true });
  // The catalog has neither the expression of USING, nor the values that rows use.
  const suspect = (text: string): number => causes.push({ text, isCertain: false });
  let hasUnknownName = false;
  for (const [index, { name, type, labels = [], isFilled, isGenerated }] of today.columns.entries()) {
    const old = earlier.columns[index];
    hasUnknownName ||= old === undefined && name === null;
    if (name === null || type === null || !isCaptured(name)) continue;
    if (old === undefined) {
      if (isFilled === true) know(`the column ${name} was added with values`);
      else if (isRewritten) suspect(`the column ${name} was added, and may have values`);
      else if (today.former.includes(name) || hasUnknownName) suspect(`the column ${name} was added in place of another one`);
    } else if (old.name !== name) know(`the column ${old.name} was renamed to ${name}`);
    else if (isRewritten && old.type !== type) suspect(`the column ${name} was converted from ${old.type} to ${type}`);
    else if (old.isGenerated === true && isGenerated !== true) suspect(`the column ${name} has stopped being generated`);
    else if (old.labels?.some((label) => !labels.includes(label)) === true)
      suspect(`a label of the column ${name} was ${isRewritten ? 'removed or renamed' : 'renamed'}`);
  }
  if (isRewritten && causes.length === 0) suspect('ALTER TABLE has rewritten its rows');
  return causes;
}

/** The generated columns that DDL has added to existing rows. */
export function addedGenerated(earlier: Shape, today: Shape): string[] {
  const added = wasRewritten(earlier, today) ? today.columns.slice(earlier.columns.length) : [];
  return added.flatMap(({ name, isGenerated }) => (isGenerated === true ? name! : []));
}

function wasRewritten(earlier: Shape, today: Shape): boolean {
  return today.files !== earlier.files && today.version !== earlier.version;
}

/** Says which generated values the topic lacks, although no row was rewritten. */
export function unreadGenerated(earlier: Shape, today: Shape, isCaptured: (column: string) => boolean): string[] {
  if (today.readsGenerated !== true) return [];
  const isNew = ({ expression }: ColumnShape, index: number): boolean =>
    earlier.readsGenerated !== true || expression !== earlier.columns[index]?.expression;
  return today.columns
    .filter((column, index) => column.isGenerated === true && isCaptured(column.name!) && isNew(column, index))
    .map(({ name }) => `the generated column ${name} has values that the topic lacks`);
}

/** Says which values of the columns that identify rows may have changed, so that the topic has keys which the table lacks. */
export function unloggedKeyChanges(earlier: Shape, today: Shape, identifiers: readonly string[]): string[] {
  // A wider type explains the new version of the key.
  const isWidened = hasWiderKey(earlier, today, identifiers);
  const forKey = (shape: Shape): Shape => ({ ...shape, version: isWidened ? '' : (shape.keyVersion ?? '') });
  return unloggedChanges(forKey(earlier), forKey(today), (column) => identifiers.includes(column)).map(({ text }) => text);
}

/** Whether columns that identify rows have new types, and each holds all values of its old one. */
export function hasWiderKey(earlier: Shape, today: Shape, identifiers: readonly string[]): boolean {
  const changes = today.columns.flatMap(({ name, type }, index) => {
    const old = earlier.columns[index]?.type;
    return type !== null && type !== old && identifiers.includes(name!) ? `${old} to ${type}` : [];
  });
  return changes.length > 0 && changes.every((change) => widening.test(change));
}

/** Whether a column that identifies rows had numbers, and has another type today. */
export function hasRetypedKey(earlier: Shape, today: Shape, identifiers: readonly string[]): boolean {
  return today.columns.some(
    ({ name, type }, index) =>
      type !== null && identifiers.includes(name!) && numbers.test(earlier.columns[index]?.type ?? '') && !numbers.test(type),
  );
}

export function keyNamesOf({ columns }: Pick<Shape, 'columns'>, key: readonly number[]): string[] {
  return key.map((number) => columns[number - 1]?.name ?? '');
}

/** Returns a logged name that the column in its place does not have today. Its values have then gone to a name that is out of date. */
export function misnamedColumn({ columns }: Shape, logged: readonly string[], isPublished: (column: string) => boolean): string | null {
  let found = 0;
  for (const { name, type, isGenerated } of columns) {
    if (name === logged[found]) found++;
    else if (type !== null && isGenerated !== true && isPublished(name!)) break;
  }
  return logged[found] ?? null;
}
