/** A table without a key whose rows no columns identify: they repeat, and have nulls. It gets a key later, as the sink advises. */
import type { Application, Column } from './application.js';
import { addSerialKey, setFullIdentity } from './key-migrations.js';

export function useLogTable(app: Application): void {
  const types = ['time', 'int', ...Array.from({ length: app.pick([1, 5]) }, () => app.pick(['name', 'name', 'text']))];
  const columns: Column[] = types.map((type) => ({ name: app.newColumnName(), type, isRequired: false }));
  const table = app.createTable(columns, [], 0);
  const names = columns.map(({ name }) => name).join(', ');
  setFullIdentity(app, table, true);
  app.awaitPublication(table.name);
  for (let row = 0; row < 4; row++) app.insert(table);
  app.run(`INSERT INTO ${table.name} (${names}) SELECT ${names} FROM ${table.name}`);
  app.run(`INSERT INTO ${table.name} (${columns[1].name}) VALUES (1), (2)`);
  app.run(`DELETE FROM ${table.name} WHERE ${columns[1].name} = 2`);
  addSerialKey(app, table);
  table.columns.unshift(table.columns.pop());
  app.write(table);
  app.compareAsIs([table]);
}
