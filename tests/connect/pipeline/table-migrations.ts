/** The migrations after which a copy has rows that the table lacks, although the log has no deletes for them. */
import type { Application, Table } from './application.js';

export const tableMigrations: ((app: Application, table: Table) => void)[] = [createAgain, renameAndBack, rebuild, truncate, renumber];

/** A rollback drops a model, and the next deployment creates it. */
export function createAgain(app: Application, table: Table): void {
  app.hidesDeletes = true;
  app.run(`DROP TABLE ${table.name}`);
  app.tables.splice(app.tables.indexOf(table), 1);
  app.disturb();
  create(app, table, table.name);
  app.tables.push(table);
  app.insert(table);
}

export function truncate(app: Application, table: Table): void {
  app.run(`TRUNCATE TABLE ${table.name}`);
}

function renameAndBack(app: Application, table: Table): void {
  app.hidesDeletes = true;
  const { name } = table;
  app.renameTable(table);
  app.run(`DELETE FROM ${table.name} WHERE ${table.columns[0].name} % 2 = 0`);
  app.disturb();
  app.alter(table, `RENAME TO ${name}`);
  table.name = name;
}

/** The new table leaves rows out, as one with a new unique index does. The names are those of gh-ost, Django and Rails. */
function rebuild(app: Application, table: Table): void {
  app.hidesDeletes = true;
  const { name } = table;
  const shadow = app.pick([`_${name}_gho`, `new__${name}`, `altered_${name}`]);
  const columns = table.columns.map((column) => column.name).join(', ');
  create(app, table, shadow);
  app.run(`INSERT INTO ${shadow} (${columns}) SELECT ${columns} FROM ${name} WHERE ${table.columns[0].name} % 3 > 0`);
  app.disturb();
  if (app.dialect === 'mysql' && shadow.startsWith('_')) {
    app.run(`RENAME TABLE ${name} TO _${name}_del, ${shadow} TO ${name}`);
    app.run(`DROP TABLE _${name}_del`);
  } else app.run(`DROP TABLE ${name}; ALTER TABLE ${shadow} RENAME TO ${name}`);
}

/** The key keeps its name and stays a number. */
export function renumber(app: Application, table: Table): void {
  const [id] = table.columns;
  if (table.key.length !== 1 || table.key[0] !== id) return;
  const isMysql = app.dialect === 'mysql';
  if (!isMysql && app.pick([true, false])) {
    app.alter(table, `ALTER COLUMN ${id.name} TYPE ${id.type} USING ${id.name} + 1000`);
    app.hidesDeletes = true;
    return;
  }
  id.type = 'bigint';
  const key = `ADD CONSTRAINT ${table.constraint} PRIMARY KEY (${id.name})`;
  if (!isMysql) return app.alter(table, `DROP COLUMN ${id.name}, ADD COLUMN ${id.name} bigserial, ${key}`);
  // MariaDB refuses to drop and add a column of an index in one statement.
  const former = app.newIdentifier('serial').name;
  const numbered = `ADD COLUMN ${id.name} bigint NOT NULL AUTO_INCREMENT`;
  app.alter(table, `CHANGE COLUMN ${id.name} ${former} bigint NULL, DROP PRIMARY KEY, ${numbered}, ${key}`);
  app.alter(table, `DROP COLUMN ${former}, MODIFY ${app.definition(id)}`);
}

function create(app: Application, table: Table, name: string): void {
  table.constraint = app.newName('primary');
  app.run(app.creation({ ...table, name }));
  if (app.dialect === 'postgres' && table.isFull) app.alter({ ...table, name }, 'REPLICA IDENTITY FULL');
}
