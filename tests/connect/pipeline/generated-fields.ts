/** A model with Django's `GeneratedField` or Rails' virtual columns, and the migrations that such a table allows. */
import type { Application, Column, Table } from './application.js';
import { dropKey, moveKey, renameKeyColumn, switchIdentity } from './key-migrations.js';

export function useGeneratedFields(app: Application): void {
  const id: Column = { name: 'id', type: 'int', isRequired: true, role: 'serial' };
  const price: Column = { name: app.newColumnName(), type: 'price', isRequired: false };
  const text: Column = { name: app.newColumnName(), type: 'text', isRequired: true };
  const expressionOf = (type: Column['type']): string => {
    const factor = app.pick([2, 3, 5]);
    const storage = app.dialect === 'mysql' ? app.pick(['STORED', 'VIRTUAL']) : 'STORED';
    return `(${type === 'rate' ? `${price.name} * ${factor}` : `substr(${text.name}, ${factor})`}) ${storage}`;
  };
  const newField = (): Column => {
    const type = app.pick(['rate', 'text']);
    return { name: app.newColumnName(), type, isRequired: false, expression: expressionOf(type) };
  };
  const table = app.createTable([id, price, text, newField()], [id]);
  const add = (field: Column): void => {
    app.alter(table, `ADD COLUMN ${app.definition(field)}`);
    table.columns.push(field);
  };
  const migrations = [
    () => add(newField()),
    // Django changes an expression by removing the field and adding it again.
    (field: Column) => {
      drop(app, table, field);
      add({ ...field, expression: app.pick([expressionOf(field.type), undefined]) });
    },
    (field: Column) => drop(app, table, field),
    (field: Column) => rename(app, table, field),
    (field: Column) => dropExpression(app, table, field),
    () => app.renameTable(table),
    ...[dropKey, moveKey, renameKeyColumn, switchIdentity].map((migrate) => () => migrate(app, table)),
  ];
  for (let round = 0; round < 4; round++) {
    if (app.pick([true, false])) app.compareAsIs([table]);
    app.setStopped(app.pick([true, false, false]));
    app.write(table);
    const field = app.pick(table.columns.filter(({ expression }) => expression !== undefined));
    if (field === undefined) add(newField());
    else app.pick(migrations)(field);
    app.write(table);
  }
  app.compareAsIs([table]);
  // No snapshot follows these, so the changes themselves must have the values.
  app.insert(table);
  app.run(`UPDATE ${table.name} SET ${price.name} = ${price.name} + 1`);
  app.compareAsIs([table]);
}

function drop(app: Application, table: Table, field: Column): void {
  app.alter(table, `DROP COLUMN ${field.name}`);
  table.columns.splice(table.columns.indexOf(field), 1);
}

function rename(app: Application, table: Table, field: Column): void {
  const name = app.newColumnName();
  app.alter(table, `RENAME COLUMN ${field.name} TO ${name}`);
  field.name = name;
}

function dropExpression(app: Application, table: Table, field: Column): void {
  if (!field.expression.endsWith('STORED')) return;
  field.expression = undefined;
  app.alter(table, app.dialect === 'mysql' ? `MODIFY ${app.definition(field)}` : `ALTER COLUMN ${field.name} DROP EXPRESSION`);
}
