/** Seeded tables, changes and changes of their definitions, as statements. Together, the tables of a seed have every type. */
import { seededRandom } from '@millrace/platform/simulated';
import { OWN_TYPES, sampleTypes } from './sample-types.js';

const oddNames = ['plain', 'Order Details', 'aufträge', 'a-b', 'UPPER', 'x$y', 'under_score'];
const LARGE = "(SELECT string_agg(md5(i::text), '') FROM generate_series(1, 300) i)";
const largeValues: Record<string, string> = {
  text: LARGE,
  bytea: `${LARGE}::bytea`,
  jsonb: `to_jsonb(${LARGE})`,
  'text[]': `ARRAY[${LARGE}]`,
  'int[]': 'array(SELECT hashint4(i) FROM generate_series(1, 2000) i)',
  'uuid[]': 'array(SELECT md5(i::text)::uuid FROM generate_series(1, 500) i)',
};
const literal = (text: string) => `'${text.replaceAll("'", "''")}'`;

/** @param isUsable leaves out values of types. It is also called with `NOT NULL` and `LARGE`. */
export function randomTables(seed: number, isUsable: (type: string, value: string) => boolean) {
  const random = seededRandom(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[random.below(items.length)]!;
  const samplesOf = (type: string) => sampleTypes[type.replace('[]', '')]!.filter((value) => isUsable(type, value));
  const types = Object.keys(sampleTypes)
    .flatMap((type) => [type, `${type}[]`])
    .filter((type) => samplesOf(type).length > 0);
  let serial = 0;
  const columnOf = (type: string, mayBeRequired: boolean) => {
    const name = `"${pick([...oddNames, '1st'])} ${type.replaceAll('"', '').replace('[]', 's').replaceAll(/\W/g, '')} ${++serial}"`;
    const isRequired = mayBeRequired && random.below(4) === 0 && isUsable(type, 'NOT NULL');
    const fallback = random.below(4) === 0 && !type.endsWith('[]') ? `DEFAULT ${literal(samplesOf(type)[0]!)}` : '';
    return { name, type, isRequired, definition: `${name} ${type} ${isRequired ? 'NOT NULL' : ''} ${fallback}` };
  };
  const valueOf = ({ type, isRequired }: ReturnType<typeof columnOf>): string => {
    if (!isRequired && random.below(8) === 0) return 'NULL';
    const one = () =>
      literal(pick(samplesOf(type).filter((value) => !isRequired || isUsable(`${type}[]`, value) || value === samplesOf(type)[0])));
    if (!type.endsWith('[]')) return one();
    return `ARRAY[${Array.from({ length: random.below(4) }, () => (random.below(5) === 0 ? 'NULL' : one())).join()}]::${type}`;
  };
  const kinds = ['simple', 'composite', 'full', 'keyless', 'partitioned'];
  const tables = kinds.map((kind, index) => ({
    kind,
    name: `"t${index} ${pick(oddNames)}"`,
    columns: [columnOf('int', false)],
    ids: [] as number[],
  }));
  for (const type of types) pick(tables).columns.push(columnOf(type, true));
  type Table = (typeof tables)[number];

  const create = ({ kind, name, columns }: Table) => {
    const key = kind === 'keyless' ? '' : `, PRIMARY KEY (${kind === 'composite' ? 'region, id' : 'id'})`;
    const table = `CREATE TABLE ${name} (id serial, region text DEFAULT 'eu', ${columns.map(({ definition }) => definition).join()} ${key})`;
    if (kind === 'partitioned')
      return `${table} PARTITION BY RANGE (id); CREATE TABLE u1 PARTITION OF ${name} FOR VALUES FROM (0) TO (1000); CREATE TABLE u2 PARTITION OF ${name} DEFAULT`;
    return kind === 'full' || kind === 'keyless' ? `${table}; ALTER TABLE ${name} REPLICA IDENTITY FULL` : table;
  };
  const insert = ({ name, columns, ids }: Table) => {
    ids.push(++serial);
    return `INSERT INTO ${name} (id, ${columns.map((column) => column.name).join()}) VALUES (${serial}, ${columns.map(valueOf).join()})`;
  };
  const change = (table: Table) => {
    const { name, columns, ids } = table;
    const kind = random.below(6);
    if (kind < 2 || ids.length === 0) return insert(table);
    const column = pick(columns);
    if (kind < 4) return `UPDATE ${name} SET ${column.name} = ${valueOf(column)} WHERE id = ${pick(ids)}`;
    const [id] = ids.splice(random.below(ids.length), 1);
    if (kind === 4) return `DELETE FROM ${name} WHERE id = ${id}`;
    ids.push(++serial + 1000);
    return `UPDATE ${name} SET id = ${ids.at(-1)} WHERE id = ${id}`;
  };
  const alter = ({ name, columns }: Table) => {
    const kind = random.below(4);
    if (kind === 0) return `ALTER TABLE ${name} DROP COLUMN ${columns.pop()!.name}`;
    if (kind === 1) return `ALTER TABLE ${name} RENAME ${columns[1]!.name} TO ${(columns[1]!.name = `${columns[1]!.name.slice(0, -1)}x"`)}`;
    if (kind === 2) return `ALTER TABLE ${name} ALTER ${columns[0]!.name} TYPE ${(columns[0]!.type = 'bigint')}`;
    columns.push(columnOf(pick(types), false));
    return `ALTER TABLE ${name} ADD ${columns.at(-1)!.definition}`;
  };
  const largeTypes = Object.keys(largeValues).filter((type) => isUsable(type, 'LARGE'));
  const large = `CREATE TABLE large (id int PRIMARY KEY, n int, made timestamptz NOT NULL DEFAULT now(), ${largeTypes.map((type, index) => `v${index} ${type}`).join()});
    INSERT INTO large VALUES (1, 0, DEFAULT, ${largeTypes.map((type) => largeValues[type]).join()})`;
  return {
    definitions: [OWN_TYPES, large, ...tables.flatMap((table) => [create(table), insert(table), insert(table), insert(table)])].join(';\n'),
    transaction: () => Array.from({ length: 1 + random.below(6) }, () => change(pick(tables))).join(';\n'),
    alteration: () =>
      [...tables.map(alter), 'UPDATE large SET n = n + 1', `ALTER TABLE large REPLICA IDENTITY ${pick(['FULL', 'DEFAULT'])}`].join(';\n'),
  };
}
