/** Seeded tables with all types and odd names, changes of their rows, and changes of their definitions. */
import { seededRandom } from '@millrace/platform/simulated';
import type { Flavor } from '@millrace/tests/connect/binlog-server.js';
import { literalOf, sampleTypes } from './sample-types.js';

const COLUMNS = 12;

/** @param isWanted gets a type and a literal, `NOT NULL` or `DEFAULT` */
export function randomTables(seed: number, flavor: Flavor, isWanted = (_type: string, _value: string) => true) {
  const random = seededRandom(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[random.below(items.length)]!;
  const types = Object.entries(sampleTypes[flavor])
    .map(([type, samples]) => ({ type, values: samples.map(literalOf).filter((value) => isWanted(type, value)) }))
    .filter(({ values }) => values.length > 0);
  let [names, ids] = [0, 0];
  const newName = (hint: string) => `\`${hint.replaceAll(/\W+/g, '_').slice(0, 24)}${pick(['_', ' é', '-', '_'])}${++names}\``;
  const newColumn = ({ type, values } = pick(types)) => {
    const isRequired = random.below(3) === 0 && isWanted(type, 'NOT NULL') && !/point|geometry|polygon|json|vector/.test(type);
    const constants = values.filter((value) => /^(?:-?\d|b?'[ -~]*'$)/.test(value) && !/-00|-31'|other/.test(value));
    const hasDefault = random.below(3) === 0 && constants.length > 0 && !/text|blob|json|uuid|inet/.test(type) && isWanted(type, 'DEFAULT');
    const definition = `${type} ${isRequired ? 'NOT NULL' : 'NULL'}${hasDefault ? ` DEFAULT ${pick(constants)}` : ''}`;
    // For a zero date in a required column, Debezium writes the default if there is one.
    return {
      name: newName(type),
      definition,
      values: isRequired ? values.filter((value) => !hasDefault || !value.startsWith("'0000-")) : [...values, 'NULL'],
    };
  };
  const shuffled = types.map((type) => [random.float(), type] as const).toSorted(([left], [right]) => left - right);
  const tables = Array.from({ length: Math.ceil(types.length / COLUMNS) }, (_, index) => ({
    name: `t${index}`,
    columns: shuffled.slice(index * COLUMNS, (index + 1) * COLUMNS).map(([, type]) => newColumn(type)),
  }));
  const insert = ({ name, columns }) => {
    const rows = Array.from({ length: 3 }, () => `(${++ids}, ${columns.map(({ values }) => pick(values)).join(', ')})`);
    return `INSERT INTO ${name} (id, ${columns.map((column) => column.name).join(', ')}) VALUES ${rows.join(', ')}`;
  };
  const change = () => {
    const table = pick(tables);
    const [column, where] = [pick(table.columns), `WHERE id % 3 = ${random.below(3)}`];
    return pick([
      () => insert(table),
      () => insert(table),
      () => `UPDATE ${table.name} SET ${column.name} = ${pick<string>(column.values)} ${where}`,
      () => `UPDATE ${table.name} SET id = -id - 1000 ${where} AND id > 0`,
      () => `DELETE FROM ${table.name} ${where}`,
    ])();
  };
  const alteration = () => {
    const table = pick(tables);
    const { columns } = table;
    const [column, added, alter] = [pick(columns), newColumn(), `ALTER TABLE ${table.name}`];
    const other = pick(columns.filter((one) => one !== column));
    const place = pick(['', 'FIRST', `AFTER ${other.name}`]);
    const drop = () => `DROP COLUMN ${columns.splice(columns.indexOf(column), 1)[0]!.name}`;
    // The rows that exist get no odd value in a new column.
    const add = () => {
      columns.push(added);
      return `ADD ${added.name} ${added.definition} ${place}; UPDATE ${table.name} SET ${added.name} = ${added.values[0]}`;
    };
    const kinds = [
      () => `${alter} ${add()}`,
      () => `${alter} ${drop()}, ${add()}`,
      () => `${alter} MODIFY ${column.name} ${column.definition} COMMENT 'a, (b' ${place}`,
      () => `${alter} CHANGE ${column.name} ${(column.name = newName(column.definition))} ${column.definition} ${place}`,
      () => `${alter} RENAME COLUMN ${column.name} TO ${(column.name = newName(column.definition))}`,
      () => `/* moved */ RENAME TABLE ${table.name} TO shop.${(table.name = `t${++names}`)}`,
      () => `CREATE TABLE t${++names} LIKE ${table.name}; DROP TABLE ${table.name}; ${insert(Object.assign(table, { name: `t${names}` }))}`,
    ];
    return pick(kinds.slice(added.definition.includes('NOT NULL') && !isWanted('', 'ADD NOT NULL') ? 2 : 0))();
  };
  return {
    definitions: tables
      .map(
        (table) =>
          `CREATE TABLE ${table.name} (id int PRIMARY KEY, ${table.columns.map((one) => `${one.name} ${one.definition}`).join(', ')}); ${insert(table)}`,
      )
      .join('; '),
    transaction: () => `BEGIN; ${Array.from({ length: 1 + random.below(4) }, change).join('; ')}; COMMIT`,
    alteration,
  };
}
