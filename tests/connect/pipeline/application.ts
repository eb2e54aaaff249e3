/** A seeded application: its writes, and its migrations in the statements that Django, Rails and Prisma generate. Nothing here runs them. */
import { seededRandom } from '@millrace/platform/simulated';
import { useForeignKeys } from './foreign-keys.js';
import { useGeneratedFields } from './generated-fields.js';
import { createJoinTable, keyMigrations } from './key-migrations.js';
import { useLogTable } from './log-table.js';
import { usePartitionedTable } from './partitioned-table.js';
import { createAgain, renumber, tableMigrations, truncate } from './table-migrations.js';

export type Dialect = 'postgres' | 'mysql';

export interface Column {
  name: string;
  type: keyof typeof types;
  isRequired: boolean;
  /** Set if it can be part of a key. A `serial` is unique in its last three digits, a `token` is unique text, and a `reference` repeats. */
  role?: 'serial' | 'token' | 'reference';
  /** Set if it is generated. */
  expression?: string;
  /** Only an enum has these two. */
  typeName?: string;
  labels?: string[];
}

export interface Table {
  name: string;
  /** The first one is a `serial`. */
  columns: Column[];
  key: Column[];
  /** The name of the primary key. */
  constraint: string;
  /** Whether it has `REPLICA IDENTITY FULL`. */
  isFull: boolean;
}

export type Step =
  | { readonly sql: string }
  | { readonly action: 'stop source' | 'resume source' | 'restart sink' }
  /** PostgreSQL logs the deletes of a table only from then on. */
  | { readonly published: string }
  /** PostgreSQL cannot publish this table. The status must name it, and the other tables must go on, however long that lasts. */
  | { readonly unpublished: string }
  /** The copy must become equal to these tables. */
  | { readonly tables: readonly Table[] };

export interface Story {
  readonly setup: readonly string[];
  readonly steps: readonly Step[];
  /** Every name that a copied table ever has. */
  readonly tableNames: readonly string[];
  /** The names of the tables whose key is ever missing or changed. */
  readonly rekeyedNames: readonly string[];
  readonly columnNames: readonly string[];
  /** Whether a column gets a type that Avro cannot read its older values with. */
  readonly breaksAvro: boolean;
  /** Whether keys can go in a way that neither the log nor the catalog proves. */
  readonly hidesDeletes: boolean;
}

const digits = (random, length) => Array.from({ length }, () => 1 + random.below(9)).join('');
/** PostgreSQL stores it out of line, and does not log it with updates of other columns. */
const largeText = (random) => Buffer.from(random.bytes(3_000)).toString('base64');

const types = {
  int: { postgres: 'integer', mysql: 'integer', draw: (random) => digits(random, 3) },
  bigint: { postgres: 'bigint', mysql: 'bigint', draw: (random) => `9${digits(random, 16)}` },
  price: { postgres: 'numeric(6, 2)', mysql: 'numeric(6, 2)', draw: (random) => `${digits(random, 3)}.${digits(random, 2)}` },
  rate: { postgres: 'numeric(10, 4)', mysql: 'numeric(10, 4)', draw: (random) => `${digits(random, 3)}.${digits(random, 4)}` },
  real: { postgres: 'real', mysql: 'float', draw: (random) => `${digits(random, 3)}.${digits(random, 1)}` },
  double: { postgres: 'double precision', mysql: 'double precision', draw: (random) => `${digits(random, 7)}.${digits(random, 5)}` },
  date: { postgres: 'date', mysql: 'date', draw: (random) => `'2024-03-1${digits(random, 1)}'` },
  time: { postgres: 'timestamp(6)', mysql: 'datetime(6)', draw: (random) => `'2024-03-01 12:30:00.${digits(random, 6)}'` },
  flag: { postgres: 'boolean', mysql: 'bool', draw: (random) => (random.below(2) === 0 ? 'true' : 'false') },
  name: { postgres: 'varchar(20)', mysql: 'varchar(20)', draw: (random) => `'é${digits(random, 5)}'` },
  text: { postgres: 'text', mysql: 'longtext', draw: (random) => `'${random.below(3) === 0 ? digits(random, 40) : largeText(random)}'` },
  enum: { postgres: '', mysql: '', draw: (random, { labels }) => `'${labels[random.below(labels.length)]}'` },
};
const successors = { int: ['bigint', 'rate', 'name'], price: ['rate'], rate: ['price'], real: ['double'], date: ['time'], name: ['text'] };
const avroPromotions = ['int bigint', 'real double', 'name text'];

export function storyOf(seed: number, dialect: Dialect, isPlain = false): Story {
  const application = new Application(seed, dialect);
  return isPlain ? application.plainStory() : application.story();
}

export class Application {
  readonly rekeyed = new Set<Table>();
  hidesDeletes = false;
  readonly #random;
  readonly dialect: Dialect;
  readonly #steps: Step[] = [];
  readonly tables: Table[] = [];
  readonly #tableNames = new Map<string, Table>();
  readonly #columnNames = ['id'];
  /** The columns whose names a table has given up. */
  readonly #former = new Map<Table, Column[]>();
  #count = 0;
  #isStopped = false;
  #breaksAvro = false;

  constructor(seed: number, dialect: Dialect) {
    this.#random = seededRandom(seed);
    this.dialect = dialect;
  }

  story(): Story {
    this.#createModel();
    if (this.#random.below(3) === 0) createJoinTable(this);
    const setup = this.#steps.splice(0).flatMap(({ sql }) => sql ?? []);
    this.#compare();
    for (let round = 0; round < 7; round++) {
      this.disturb();
      if (this.#random.below(5) < 2) this.pick(keyMigrations)(this, this.pick(this.tables));
      else this.pick(this.#migrations)(this.pick(this.tables));
      if (this.#random.below(4) === 0) this.pick(tableMigrations)(this, this.pick(this.tables));
      for (let writes = this.#random.below(4); writes > 0; writes--) this.write(this.pick(this.tables));
    }
    this.#compare();
    const [model] = this.tables;
    if (this.dialect === 'mysql' && this.#random.below(2) === 0) useForeignKeys(this);
    this.#backfill(model);
    if (this.#random.below(2) === 0) useGeneratedFields(this);
    if (this.#random.below(3) === 0) useLogTable(this);
    this.#disturbOneTable();
    return this.#storyAfter(setup);
  }

  /** Routine work on one table: a backup and a wider key in PostgreSQL, and the loss of a partition in the others. */
  #disturbOneTable(): void {
    if (this.dialect === 'mysql') {
      if (this.#random.below(2) === 0) return;
      this.hidesDeletes = true;
      return usePartitionedTable(this);
    }
    const id: Column = { name: 'id', type: 'int', isRequired: true, role: 'serial' };
    const table = this.createTable([id], [id]);
    const backup = this.newName('backup');
    this.run(`CREATE TABLE ${backup} AS SELECT * FROM ${table.name}`);
    this.compareAsIs([table]);
    this.#steps.push({ unpublished: backup });
    this.#widenKey(table);
    this.insert(table);
    this.compareAsIs([table]);
  }

  #storyAfter(setup: readonly string[]): Story {
    const tableNames = [...this.#tableNames.keys()];
    const rekeyedNames = tableNames.filter((name) => this.rekeyed.has(this.#tableNames.get(name)));
    return {
      setup,
      steps: this.#steps,
      tableNames,
      rekeyedNames,
      columnNames: this.#columnNames,
      breaksAvro: this.#breaksAvro,
      hidesDeletes: this.hidesDeletes,
    };
  }

  /** The migrations that a source without the copy mode can follow with its notes: those of columns, and those that remove keys. */
  plainStory(): Story {
    this.#createModel();
    const setup = this.#steps.splice(0).flatMap(({ sql }) => sql ?? []);
    this.#compare();
    for (let round = 0; round < 7; round++) {
      this.disturb();
      this.pick(this.#migrations)(this.pick(this.tables));
      if (this.#random.below(3) === 0) this.pick([createAgain, truncate, renumber])(this, this.pick(this.tables));
      for (let writes = this.#random.below(4); writes > 0; writes--) this.write(this.pick(this.tables));
    }
    this.#compare();
    this.#backfill(this.tables[0]);
    if (this.#random.below(2) === 0) usePartitionedTable(this);
    return this.#storyAfter(setup);
  }

  readonly #migrations = [
    (table) => this.#addField(table, 'django'),
    (table) => this.#addField(table, this.pick(['django', 'rails', 'prisma'])),
    (table) => this.#addField(table, 'nullable'),
    (table) => this.#renameField(table),
    (table) => this.#renameField(table),
    (table) => this.#removeField(table),
    (table) => this.#changeType(table),
    (table) => this.#changeType(table),
    (table) => this.#changeNull(table),
    (table) => this.#changeEnum(table),
    (table) => this.#widenKey(table),
    (table) => this.renameTable(table),
    (table) => this.run(`CREATE INDEX ${this.newName('index')} ON ${table.name} (${table.columns[0].name})`),
    () => this.#createModel(),
    () => this.#createUncopiedTable(),
  ];

  disturb(): void {
    const choice = this.#random.below(6);
    if (choice === 0) this.#steps.push({ action: 'restart sink' });
    if (choice === 1) this.#compare();
    if (choice === 2 || choice === 3) this.setStopped(!this.#isStopped);
  }

  setStopped(isStopped: boolean): void {
    if (isStopped !== this.#isStopped) this.#steps.push({ action: isStopped ? 'stop source' : 'resume source' });
    this.#isStopped = isStopped;
  }

  /** The new rows show that the pipeline has come this far. */
  #compare(): void {
    this.setStopped(false);
    for (const table of this.tables) this.insert(table);
    this.#steps.push({ tables: structuredClone(this.tables) });
  }

  compareAsIs(tables: readonly Table[]): void {
    this.setStopped(false);
    this.#steps.push({ tables: structuredClone(tables) });
  }

  awaitPublication(name: string): void {
    if (this.dialect !== 'postgres') return;
    this.setStopped(false);
    this.#steps.push({ published: name });
  }

  /** A data migration updates all rows right before DDL, so the catalog is ahead of the log. */
  #backfill(table: Table): void {
    const field = this.pick(fieldsOf(table));
    if (field === undefined) return;
    for (let row = 0; row < 10; row++) this.insert(table);
    this.setStopped(this.pick([true, false]));
    this.run(`UPDATE ${table.name} SET ${field.name} = ${this.#value(field)}`);
    if (this.pick([true, false])) this.#renameField(table);
    else this.#addField(table, 'django');
    this.compareAsIs([table]);
  }

  write(table: Table): void {
    const { name } = table.columns[0];
    const field = this.pick(fieldsOf(table));
    const number = this.pick(table.columns.filter(({ role }) => role === 'serial' || role === 'reference')).name;
    const some = `WHERE ${name} % 3 = ${this.#random.below(3)}`;
    const choice = this.#random.below(6);
    if (choice === 0) this.insert(table);
    else if (choice === 1) this.run(`DELETE FROM ${table.name} WHERE ${name} % 5 = ${this.#random.below(5)}`);
    else if (choice === 2 || field === undefined) this.run(`UPDATE ${table.name} SET ${number} = ${number} + 1000 ${some}`);
    else this.run(`UPDATE ${table.name} SET ${field.name} = ${this.#value(field)} ${some}`);
  }

  insert({ name, columns: all }: Table): void {
    const columns = all.filter(({ expression }) => expression === undefined);
    const serial = ++this.#count;
    const identifiers = { serial, token: `'v${serial}'`, reference: serial % 2 };
    const values = columns.map((column) => identifiers[column.role] ?? this.#value(column));
    this.run(`INSERT INTO ${name} (${columns.map((column) => column.name).join(', ')}) VALUES (${values.join(', ')})`);
  }

  #createModel(): void {
    const kinds = ['text', ...Array.from({ length: 4 }, () => this.pick(Object.keys(types)))];
    const fields = kinds.map((type) => this.#newColumn(type, this.#random.below(2) === 0));
    const id: Column = { name: 'id', type: 'int', isRequired: true, role: 'serial' };
    this.createTable([id, ...fields], [id]);
  }

  createTable(columns: Column[], key: Column[], rows = 5, partitioning = ''): Table {
    const table = { name: '', columns: [...columns], key, constraint: this.newName('primary'), isFull: false };
    this.#nameTable(table);
    this.run(`${this.creation(table)} ${partitioning}`);
    this.tables.push(table);
    this.#former.set(table, []);
    for (let row = 0; row < rows; row++) this.insert(table);
    return table;
  }

  creation({ name, columns, key, constraint }: Table): string {
    const parts = columns.map((column) => this.definition(column));
    if (key.length > 0) parts.push(`CONSTRAINT ${constraint} PRIMARY KEY (${key.map((column) => column.name).join(', ')})`);
    return `CREATE TABLE ${name} (${parts.join(', ')})`;
  }

  newIdentifier(role: Column['role']): Column {
    const name = this.newName('key');
    this.#columnNames.push(name);
    return { name, type: role === 'token' ? 'name' : 'bigint', isRequired: true, role };
  }

  /** Rails' `create_join_table` has no key, and nobody gives this one a replica identity. A restart follows, as one will some day. */
  #createUncopiedTable(): void {
    const name = this.newName('links');
    this.run(`CREATE TABLE ${name} (left_id bigint NOT NULL, right_id bigint NOT NULL)`);
    this.run(`INSERT INTO ${name} VALUES (1, 1), (1, 2)`);
    this.run(`DELETE FROM ${name} WHERE right_id = 1`);
    this.setStopped(true);
    this.#compare();
    this.run(`DELETE FROM ${name}`);
  }

  #addField(table: Table, style: 'django' | 'rails' | 'prisma' | 'nullable'): void {
    const former = style === 'nullable' ? this.#former.get(table).pop() : undefined;
    const type = this.pick(Object.keys(types).filter((one) => one !== 'text'));
    const column = former === undefined ? this.#newColumn(type, style === 'django' || style === 'rails') : { ...former, isRequired: false };
    const initial = column.isRequired ? ` DEFAULT ${this.#value(column)}` : '';
    this.alter(table, `ADD COLUMN ${this.definition(column)}${initial}`);
    table.columns.push(column);
    if (style === 'django') this.alter(table, `ALTER COLUMN ${column.name} DROP DEFAULT`);
    if (style === 'prisma') this.#setRequired(table, column, true);
  }

  #renameField(table: Table): void {
    const column = this.pick(fieldsOf(table));
    if (column === undefined) return;
    this.#former.get(table).push({ ...column });
    const name = this.newColumnName();
    this.alter(table, `RENAME COLUMN ${column.name} TO ${name}`);
    column.name = name;
    this.#reuseName(table);
  }

  #removeField(table: Table): void {
    const column = this.pick(fieldsOf(table));
    if (column === undefined) return;
    table.columns.splice(table.columns.indexOf(column), 1);
    this.alter(table, `DROP COLUMN ${column.name}`);
    this.#former.get(table).push(column);
    this.#reuseName(table);
  }

  /** The copy still has the values of the old column under that name. */
  #reuseName(table: Table): void {
    if (this.#random.below(3) === 0) this.#addField(table, 'nullable');
  }

  #changeType(table: Table): void {
    const column = this.pick(fieldsOf(table).filter(({ type }) => type in successors));
    if (column === undefined) return;
    const type = this.pick(successors[column.type]);
    this.#breaksAvro ||= !avroPromotions.includes(`${column.type} ${type}`);
    column.type = type;
    this.#retype(table, column);
  }

  /** Django's move to `BigAutoField`. */
  #widenKey(table: Table): void {
    table.columns[0].type = 'bigint';
    this.#retype(table, table.columns[0]);
  }

  #retype(table: Table, column: Column): void {
    if (this.dialect === 'mysql') return this.alter(table, `MODIFY ${this.definition(column)}`);
    const type = this.#typeOf(column);
    this.alter(table, `ALTER COLUMN ${column.name} DROP DEFAULT`);
    this.alter(table, `ALTER COLUMN ${column.name} TYPE ${type} USING ${column.name}${column.type === 'enum' ? '::text' : ''}::${type}`);
  }

  #changeNull(table: Table): void {
    const column = this.pick(fieldsOf(table));
    if (column !== undefined) this.#setRequired(table, column, !column.isRequired);
  }

  #setRequired(table: Table, column: Column, isRequired: boolean): void {
    column.isRequired = isRequired;
    if (isRequired) this.run(`UPDATE ${table.name} SET ${column.name} = ${this.#value(column)} WHERE ${column.name} IS NULL`);
    if (this.dialect === 'mysql') this.alter(table, `MODIFY ${this.definition(column)}`);
    else this.alter(table, `ALTER COLUMN ${column.name} ${isRequired ? 'SET' : 'DROP'} NOT NULL`);
  }

  /** In PostgreSQL, Rails renames a label, and Prisma replaces the whole type. */
  #changeEnum(table: Table): void {
    const column = table.columns.find(({ type }) => type === 'enum');
    if (column === undefined) return this.#addField(table, 'rails');
    const label = this.newName('label');
    if (this.dialect === 'postgres' && this.#random.below(2) === 0) {
      this.run(`ALTER TYPE ${column.typeName} RENAME VALUE '${column.labels[0]}' TO '${label}'`);
      column.labels[0] = label;
      return;
    }
    const replaced = column.typeName;
    const isShared = [...table.columns, ...this.#former.get(table)].some((other) => other !== column && other.typeName === replaced);
    column.labels = [...column.labels, label];
    this.#createEnum(column);
    this.#retype(table, column);
    if (this.dialect === 'postgres' && !isShared) this.run(`DROP TYPE ${replaced}`);
  }

  renameTable(table: Table): void {
    const { name } = table;
    this.#nameTable(table);
    this.run(this.dialect === 'mysql' ? `RENAME TABLE ${name} TO ${table.name}` : `ALTER TABLE ${name} RENAME TO ${table.name}`);
  }

  #newColumn(type: Column['type'], isRequired: boolean): Column {
    const column: Column = { name: this.newColumnName(), type, isRequired };
    if (type !== 'enum') return column;
    column.labels = ['draft', 'paid'];
    this.#createEnum(column);
    return column;
  }

  #createEnum(column: Column): void {
    column.typeName = this.newName('kind');
    if (this.dialect === 'postgres') this.run(`CREATE TYPE ${column.typeName} AS ENUM ('${column.labels.join("', '")}')`);
  }

  definition(column: Column): string {
    if (column.expression !== undefined) return `${column.name} ${this.#typeOf(column)} GENERATED ALWAYS AS ${column.expression}`;
    return `${column.name} ${this.#typeOf(column)} ${column.isRequired ? 'NOT NULL' : 'NULL'}`;
  }

  #typeOf({ type, typeName, labels }: Column): string {
    if (type !== 'enum') return types[type][this.dialect];
    return this.dialect === 'postgres' ? typeName : `enum('${labels.join("', '")}')`;
  }

  #value(column: Column): string {
    return !column.isRequired && this.#random.below(5) === 0 ? 'NULL' : types[column.type].draw(this.#random, column);
  }

  #nameTable(table: Table): void {
    table.name = this.newName('table');
    this.#tableNames.set(table.name, table);
  }

  newColumnName(): string {
    this.#columnNames.push(this.newName('field'));
    return this.#columnNames.at(-1);
  }

  newName(kind: string): string {
    return `${kind}_${++this.#count}`;
  }

  alter({ name }: Table, clause: string): void {
    this.run(`ALTER TABLE ${name} ${clause}`);
  }

  run(sql: string): void {
    this.#steps.push({ sql });
  }

  pick(choices) {
    return choices.length === 0 ? undefined : choices[this.#random.below(choices.length)];
  }
}

function fieldsOf({ columns }: Table): Column[] {
  return columns.filter(({ role, expression }) => role === undefined && expression === undefined);
}
