/** Tables that are tied by foreign keys with actions, as Prisma and Rails write them. MariaDB does not log the rows that these change. */
import type { Application, Column, Table } from './application.js';

interface Relation {
  readonly child: Table;
  readonly parent: Table;
  /** Null once the constraint is dropped. */
  constraint: string | null;
}

const ROWS = 8;
const CASCADE = 'ON DELETE CASCADE ON UPDATE CASCADE';
const required = [CASCADE, 'ON DELETE CASCADE', 'ON DELETE RESTRICT ON UPDATE CASCADE'];
const optional = ['ON DELETE SET NULL ON UPDATE CASCADE', 'ON DELETE SET NULL', 'ON DELETE CASCADE ON UPDATE SET NULL'];

/** The other migrations and writes must leave its tables alone, because they do not respect foreign keys. */
export function useForeignKeys(app: Application): void {
  const family = new Family(app);
  const root = family.addModel([]);
  family.addModel([root], CASCADE);
  for (let count = 0; count < 4; count++) app.pick(family.additions)();
  app.compareAsIs(family.copied);
  app.run(`DELETE IGNORE FROM ${root.name} WHERE ${root.columns[0].name} <= 2`);
  for (let round = 0; round < 2; round++) {
    for (let count = 0; count < 3; count++) {
      app.pick(family.changes)(app.pick(family.parents));
      app.setStopped(app.pick([true, false, false]));
    }
    app.compareAsIs(family.copied);
  }
}

class Family {
  readonly copied: Table[] = [];
  /** The tables whose first column is their key. The source leaves out those that are named `hidden`. */
  readonly parents: Table[] = [];
  readonly #app: Application;
  readonly #relations: Relation[] = [];
  #lastId = 100;

  constructor(app: Application) {
    this.#app = app;
  }

  readonly additions = [
    () => this.addModel([this.#app.pick(this.parents)]),
    () => this.addModel([this.#app.pick(this.parents), this.#app.pick(this.parents)]),
    () => this.addModel([this.addModel([this.#app.pick(this.parents)], CASCADE, true)]),
    () => this.addModel([this.addModel([], undefined, true)]),
    () => this.#addTree(),
    () => this.#addProfile(),
    () => this.#addJoinTable(),
  ];

  /** `IGNORE` leaves out the rows that a key without an action protects. */
  readonly changes: ((table: Table) => void)[] = [
    (table) => this.#app.run(`DELETE IGNORE FROM ${table.name} WHERE ${this.#some(table)}`),
    (table) => this.#app.run(`DELETE IGNORE FROM ${table.name} WHERE ${this.#some(table)}`),
    (table) => this.#renumber(table),
    (table) => this.#renumber(table),
    (table) => this.#insert(table),
    (table) => this.#afterDelete(table, () => this.#dropConstraint(table)),
    (table) => this.#afterDelete(table, () => this.#rename(table)),
  ];

  addModel(parents: readonly Table[], actions?: string, isHidden = false): Table {
    const id = this.#app.newIdentifier('serial');
    const references = parents.map(() => this.#newReference(actions !== undefined || this.#app.pick([true, false])));
    const table = this.#create([id, ...references], [id], isHidden);
    for (const [index, parent] of parents.entries()) this.#relate(table, references[index], parent, actions);
    this.parents.push(table);
    return table;
  }

  #addTree(): void {
    const id = this.#app.newIdentifier('serial');
    const reference = this.#newReference(false);
    const table = this.#create([id, reference], [id]);
    this.#relate(table, reference, table);
    this.parents.push(table);
  }

  /** Its key is that of its parent, so an update passes through it. */
  #addProfile(): void {
    const id = this.#app.newIdentifier('serial');
    const table = this.#create([id], [id]);
    this.#relate(table, id, this.#app.pick(this.parents), CASCADE);
    this.parents.push(table);
  }

  /** Prisma's has a unique index, and Rails' has none. */
  #addJoinTable(): void {
    const app = this.#app;
    const pair = [app.newIdentifier('serial'), this.#newReference(true)];
    const table = this.#create(pair, []);
    if (app.pick([true, false])) app.run(`CREATE UNIQUE INDEX ${app.newName('index')} ON ${table.name} (${pair[0].name}, ${pair[1].name})`);
    for (const column of pair) this.#relate(table, column, app.pick(this.parents), CASCADE);
  }

  #newReference(isRequired: boolean): Column {
    return { ...this.#app.newIdentifier('reference'), isRequired };
  }

  #create(columns: Column[], key: Column[], isHidden = false): Table {
    const app = this.#app;
    const table = isHidden
      ? { name: app.newName('hidden'), columns, key, constraint: app.newName('primary'), isFull: false }
      : app.createTable(columns, key, 0);
    if (isHidden) app.run(app.creation(table));
    else this.copied.push(table);
    const ids = Array.from({ length: ROWS }, (_, index) => index + 1);
    const rows = ids.map((id) => `(${columns.map(({ role }) => (role === 'serial' ? id : app.pick(ids))).join(', ')})`);
    app.run(`INSERT INTO ${table.name} VALUES ${rows.join(', ')}`);
    // The task may stop at such a table, if it has no key or too many rows.
    app.rekeyed.add(table);
    return table;
  }

  #relate(child: Table, column: Column, parent: Table, actions = this.#app.pick(column.isRequired ? required : optional)): void {
    const constraint = this.#app.newName('foreign');
    const target = `${parent.name} (${parent.columns[0].name})`;
    this.#app.alter(child, `ADD CONSTRAINT ${constraint} FOREIGN KEY (${column.name}) REFERENCES ${target} ${actions}`);
    this.#relations.push({ child, parent, constraint });
  }

  #some({ columns }: Table): string {
    return `${columns[0].name} % 4 = ${this.#app.pick([0, 1, 2, 3])}`;
  }

  #renumber(table: Table): void {
    const { name } = table.columns[0];
    this.#app.run(`UPDATE IGNORE ${table.name} SET ${name} = ${name} + 1000 WHERE ${this.#some(table)}`);
  }

  #insert(table: Table): void {
    const values = table.columns.slice(1).map(() => this.#app.pick([3, 4, 5, 6]));
    this.#app.run(`INSERT IGNORE INTO ${table.name} VALUES (${[++this.#lastId, ...values].join(', ')})`);
  }

  /** A source that lags finds other foreign keys in the server than the delete has met. */
  #afterDelete(table: Table, migrate: () => void): void {
    const isLagging = this.#app.pick([true, true, false]);
    if (isLagging) this.#app.setStopped(true);
    this.#app.run(`DELETE IGNORE FROM ${table.name} WHERE ${this.#some(table)}`);
    migrate();
  }

  #dropConstraint(parent: Table): void {
    const relation = this.#app.pick(this.#relations.filter((one) => one.parent === parent && one.constraint !== null));
    if (relation === undefined) return;
    this.#app.alter(relation.child, `DROP FOREIGN KEY ${relation.constraint}`);
    relation.constraint = null;
  }

  #rename(table: Table): void {
    if (this.copied.includes(table)) return this.#app.renameTable(table);
    const name = this.#app.newName('hidden');
    this.#app.alter(table, `RENAME TO ${name}`);
    table.name = name;
  }
}
