/** The migrations that concern how rows are identified: join tables, primary keys, replica identities, cascades and swapped tables. */
import type { Application, Column, Table } from './application.js';

export const keyMigrations: ((app: Application, table: Table) => void)[] = [
  (app) => createJoinTable(app),
  (app, table) => moveKey(app, app.tables.find(({ key }) => key.length === 0) ?? table),
  moveKey,
  moveKey,
  dropKey,
  renameKeyColumn,
  replaceKeyByText,
  switchIdentity,
  switchIdentity,
  cascade,
  swap,
];

/** Rails' has no index, Prisma's a unique one, and Django's an `id` too. */
export function createJoinTable(app: Application): void {
  const style = app.pick(['rails', 'rails', 'prisma', 'django']);
  const pair = [app.newIdentifier('serial'), app.newIdentifier('reference')];
  const key = style === 'django' ? [app.newIdentifier('serial')] : [];
  const table = app.createTable([...pair, ...key], key);
  if (style !== 'rails') {
    const index = app.newName('index');
    app.run(`CREATE UNIQUE INDEX ${index} ON ${table.name} (${namesOf(pair)})`);
  }
  if (key.length > 0) return;
  app.rekeyed.add(table);
  // PostgreSQL refuses this for a published table even if it finds no row.
  app.run(`DELETE FROM ${table.name} WHERE ${pair[0].name} = 0`);
  setFullIdentity(app, table, true);
  app.awaitPublication(table.name);
}

export function moveKey(app: Application, table: Table): void {
  const style = app.pick(['serial', 'serial', 'backfilled', 'existing', 'composite']);
  const identifiers = table.columns.filter(({ role }) => role !== undefined);
  const former = table.key;
  if (style === 'serial') addSerialKey(app, table);
  else if (style === 'existing')
    setKey(app, table, former.length === 1 && identifiers.length > 1 ? [table.columns[0]] : identifiers.slice(0, 2));
  else setKey(app, table, [...(style === 'composite' ? [table.columns[0]] : []), addBackfilled(app, table, 'serial')]);
  if (former.length === 0 && app.pick([true, false])) setFullIdentity(app, table, false);
  const unused = former.find((column) => column !== table.columns[0] && !table.key.includes(column));
  if (unused === undefined || app.pick([true, false])) return;
  app.alter(table, `DROP COLUMN ${unused.name}`);
  table.columns.splice(table.columns.indexOf(unused), 1);
}

/** The database numbers the rows without logging them. */
export function addSerialKey(app: Application, table: Table): void {
  const column = app.newIdentifier('serial');
  const isMysql = app.dialect === 'mysql';
  const numbered = `ADD COLUMN ${column.name} ${isMysql ? 'bigint NOT NULL AUTO_INCREMENT' : 'bigserial'}`;
  table.columns.push(column);
  setKey(app, table, [column], [numbered]);
  if (isMysql) app.alter(table, `MODIFY ${app.definition(column)}`);
}

function addBackfilled(app: Application, table: Table, role: 'serial' | 'token'): Column {
  const column = app.newIdentifier(role);
  const { name } = table.columns[0];
  app.alter(table, `ADD COLUMN ${app.definition({ ...column, isRequired: false })}`);
  app.run(`UPDATE ${table.name} SET ${column.name} = ${role === 'token' ? `CONCAT('u', ${name})` : `${name} + 1000`}`);
  app.alter(table, app.dialect === 'mysql' ? `MODIFY ${app.definition(column)}` : `ALTER COLUMN ${column.name} SET NOT NULL`);
  table.columns.push(column);
  return column;
}

/** Rails drops the old key in a statement of its own. */
function setKey(app: Application, table: Table, key: Column[], additions: string[] = []): void {
  const drops = table.key.length === 0 ? [] : [app.dialect === 'mysql' ? 'DROP PRIMARY KEY' : `DROP CONSTRAINT ${table.constraint}`];
  table.key = key;
  table.constraint = app.newName('primary');
  app.rekeyed.add(table);
  const clauses = key.length === 0 ? [] : [...additions, `ADD CONSTRAINT ${table.constraint} PRIMARY KEY (${namesOf(key)})`];
  for (const statement of app.pick([[[...drops, ...clauses]], [drops, clauses]]))
    if (statement.length > 0) app.alter(table, statement.join(', '));
}

/** PostgreSQL refuses to change the rows of a published table without a replica identity, whoever reads the publication. */
export function dropKey(app: Application, table: Table): void {
  setFullIdentity(app, table, true);
  setKey(app, table, []);
}

export function renameKeyColumn(app: Application, table: Table): void {
  rename(app, table, app.pick(table.columns.filter(({ role }) => role !== undefined)), app.newIdentifier('serial').name);
  app.rekeyed.add(table);
}

/** Rails' move to UUIDs ends with other values under the name of the key. */
function replaceKeyByText(app: Application, table: Table): void {
  const [former] = table.key;
  if (table.key.length !== 1 || former.role === 'token') return;
  const { name } = former;
  const column = addBackfilled(app, table, 'token');
  setKey(app, table, [column]);
  rename(app, table, former, app.newIdentifier('serial').name);
  rename(app, table, column, name);
}

function rename(app: Application, table: Table, column: Column, name: string): void {
  app.alter(table, `RENAME COLUMN ${column.name} TO ${name}`);
  column.name = name;
}

export function switchIdentity(app: Application, table: Table): void {
  if (table.key.length > 0) setFullIdentity(app, table, !table.isFull);
}

export function setFullIdentity(app: Application, table: Table, isFull: boolean): void {
  table.isFull = isFull;
  if (app.dialect === 'postgres') app.alter(table, `REPLICA IDENTITY ${isFull ? 'FULL' : 'DEFAULT'}`);
}

/** For MySQL and MariaDB, see `useForeignKeys`. */
function cascade(app: Application, parent: Table): void {
  const [id] = parent.key;
  if (app.dialect !== 'postgres' || parent.key.length !== 1 || id.role === 'token') return;
  const key = [app.newIdentifier('serial'), app.newIdentifier('reference')];
  const child = app.createTable(key, key, 0);
  const constraint = app.newName('foreign');
  const actions = 'ON UPDATE CASCADE ON DELETE CASCADE';
  app.alter(child, `ADD CONSTRAINT ${constraint} FOREIGN KEY (${key[1].name}) REFERENCES ${parent.name} (${id.name}) ${actions}`);
  app.run(`INSERT INTO ${child.name} SELECT ${parent.columns[0].name}, ${id.name} FROM ${parent.name}`);
  app.awaitPublication(child.name);
  app.run(`UPDATE ${parent.name} SET ${id.name} = ${id.name} + 1000 WHERE ${id.name} % 2 = 0`);
  app.run(`DELETE FROM ${parent.name} WHERE ${id.name} % 3 = 0`);
  app.alter(child, `DROP CONSTRAINT ${constraint}`);
}

/** An online schema change fills a shadow table, which then takes over the name. */
function swap(app: Application, table: Table): void {
  if (table.key.length === 0) return;
  const { name } = table;
  const [shadow, old] = [`_${name}_new`, `_${name}_old`];
  const columns = namesOf(table.columns);
  table.constraint = app.newName('primary');
  table.isFull = false;
  app.run(app.creation({ ...table, name: shadow }));
  app.run(`INSERT INTO ${shadow} (${columns}) SELECT ${columns} FROM ${name}`);
  app.awaitPublication(shadow);
  if (app.dialect === 'mysql') app.run(`RENAME TABLE ${name} TO ${old}, ${shadow} TO ${name}`);
  else app.run(`ALTER TABLE ${name} RENAME TO ${old}; ALTER TABLE ${shadow} RENAME TO ${name}`);
  app.run(`DROP TABLE ${old}`);
}

function namesOf(columns: readonly Column[]): string {
  return columns.map(({ name }) => name).join(', ');
}
