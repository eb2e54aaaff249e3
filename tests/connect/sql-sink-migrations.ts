/** Draws the history of a source table with migrations, writes it through the SQL sink, and compares the copy value by value. */
import { type Data, decimalSchema, type Schema, schemaOf } from '@millrace/connect';
import { primitiveOf } from '@millrace/connect/internal';
import { defineDebeziumJdbcSink } from '@millrace/connect-sql';
import { seededRandom } from '@millrace/platform/simulated';
import { expect } from 'vitest';
import { openSink, type OpenedSink } from './opened-sink.js';
import { sql, typedRecord, type Database } from './sql-database.js';

interface Type {
  readonly schema: Schema;
  /** The type of a copy in PostgreSQL, MySQL and SQLite. */
  readonly declared: readonly [string, string, string];
  /** Values with their text. The first one fits into every narrower type of its family. */
  readonly values: readonly (readonly [Data, string])[];
  /** The types that a migration turns it into without loss, besides text. */
  readonly wider: readonly string[];
}

const plain = (...values: (boolean | number | bigint | string)[]) => values.map((value) => [value, String(value)] as const);
const time = (type, name: string) => schemaOf(type, { name: `io.debezium.time.${name}` });
const decimal = (precision: number, scale: number) => ({
  ...decimalSchema(scale),
  parameters: { scale: String(scale), 'connect.decimal.precision': String(precision) },
});
const variable = (text: string, scale: number) => [{ scale, value: primitiveOf(decimalSchema(scale), text)!.value }, text] as const;
const DAY = 20_454;
const MS = DAY * 86_400_000;
const UUID = '0b8e7a52-3c1d-4f6a-9d2e-5a7c1b3e9f40';

const types: Record<string, Type> = {
  boolean: { schema: schemaOf('boolean'), declared: ['boolean', 'boolean', 'BOOLEAN'], values: plain(true, false), wider: ['int'] },
  smallint: {
    schema: schemaOf('int16'),
    declared: ['smallint', 'smallint', 'INT'],
    values: plain(3, -32_768),
    wider: ['int', 'real', 'cents'],
  },
  int: {
    schema: schemaOf('int32'),
    declared: ['int', 'int', 'INT'],
    values: plain(3, 2_147_483_647),
    wider: ['bigint', 'double', 'cents'],
  },
  bigint: {
    schema: schemaOf('int64'),
    declared: ['bigint', 'bigint', 'INT'],
    values: plain(3, 2n ** 62n + 1n),
    wider: ['rate', 'numeric'],
  },
  cents: {
    schema: decimal(12, 2),
    declared: ['numeric(12,2)', 'decimal(12,2)', 'NUMERIC'],
    values: plain('3.00', '2.50', '-9999999999.99'),
    wider: ['rate', 'numeric'],
  },
  rate: {
    schema: decimal(24, 4),
    declared: ['numeric(24,4)', 'decimal(24,4)', 'TEXT'],
    values: plain('3.0000', '0.0049', '12345678901234567890.1234'),
    wider: ['numeric'],
  },
  numeric: {
    schema: schemaOf('struct', { name: 'io.debezium.data.VariableScaleDecimal' }),
    declared: ['numeric', 'decimal(65,30)', 'TEXT'],
    values: [variable('3.0', 1), variable('0.12345678901234567891', 20)],
    wider: [],
  },
  real: { schema: schemaOf('float32'), declared: ['real', 'float', 'REAL'], values: plain(3, 1.125), wider: ['double', 'rate'] },
  double: { schema: schemaOf('float64'), declared: ['float8', 'double', 'REAL'], values: plain(3, 1_234_567.891), wider: ['numeric'] },
  date: {
    schema: time('int32', 'Date'),
    declared: ['date', 'date', 'TEXT'],
    values: [[DAY, '2026-01-01']],
    wider: ['ms', 'micros', 'zoned'],
  },
  ms: {
    schema: time('int64', 'Timestamp'),
    declared: ['timestamp(3)', 'datetime(3)', 'TEXT'],
    values: [
      [MS, '2026-01-01'],
      [MS + 37_800_123, '2026-01-01 10:30:00.123'],
    ],
    wider: ['micros', 'zoned'],
  },
  micros: {
    schema: time('int64', 'MicroTimestamp'),
    declared: ['timestamp', 'datetime(6)', 'TEXT'],
    values: [
      [MS * 1_000, '2026-01-01'],
      [MS * 1_000 + 999_999, '2026-01-01 00:00:00.999999'],
    ],
    wider: ['zoned'],
  },
  zoned: {
    schema: time('string', 'ZonedTimestamp'),
    declared: ['timestamptz', 'datetime(6)', 'TEXT'],
    values: plain('2026-01-01T00:00:00Z', '2026-01-01T10:30:00.000001Z'),
    wider: [],
  },
  time: {
    schema: time('int32', 'Time'),
    declared: ['time(3)', 'time(3)', 'TEXT'],
    values: [
      [1_000, '00:00:01'],
      [1, '00:00:00.001'],
    ],
    wider: ['microTime'],
  },
  microTime: {
    schema: time('int64', 'MicroTime'),
    declared: ['time', 'time(6)', 'TEXT'],
    values: [
      [1e6, '00:00:01'],
      [1, '00:00:00.000001'],
    ],
    wider: [],
  },
  uuid: {
    schema: schemaOf('string', { name: 'io.debezium.data.Uuid' }),
    declared: ['uuid', 'char(36)', 'TEXT'],
    values: plain(UUID),
    wider: [],
  },
  json: {
    schema: schemaOf('string', { name: 'io.debezium.data.Json' }),
    declared: ['jsonb', 'json', 'TEXT'],
    values: plain('[1]', '["a"]'),
    wider: [],
  },
  text: { schema: schemaOf('string'), declared: ['text', 'text', 'TEXT'], values: plain('3', '007', 'word ', '2026-1-1'), wider: [] },
};

/** Pairs of a field and the type of a column that rounds it on purpose. */
const roundings = [
  ['rate', 'cents'],
  ['double', 'real'],
  ['ms', 'date'],
  ['micros', 'ms'],
  ['microTime', 'time'],
] as const;

interface Field {
  name: string;
  type: string;
  isOptional: boolean;
  /** The type of its column, if the user made that narrower. */
  roundedAs?: string;
}

/** Removes what differs between two texts of one value: trailing zeros, midnight and UTC. */
function canonical(text: string): string {
  const shorter = text
    .replace(/^(\d{4}-\d\d-\d\d)[T ]([\d:.]+)(?:Z|\+00)?$/, '$1 $2')
    .replace(/(\.\d*?)0+$/, '$1')
    .replace(/\.$/, '')
    .replace(/ 00:00:00$/, '');
  return { true: '1', t: '1', false: '0', f: '0' }[shorter] ?? shorter;
}

export async function checkMigrations(database: Database, seed: number): Promise<void> {
  const random = seededRandom(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[random.below(items.length)]!;
  const engine = ['postgresql', 'mysql', 'sqlite'].indexOf(database.dialect.schemes![0]!);
  const table = `migrated_${seed}`;
  const origin = pick(['sink', 'debezium', 'user', 'user']);
  const evolves = origin !== 'user' || random.below(2) === 0;
  let names = 0;
  const newField = (): Field => ({ name: `c${names++}`, type: pick(Object.keys(types)), isOptional: random.below(2) === 0 });
  const fields = Array.from({ length: 4 }, newField);
  if (origin === 'user') {
    const [type, roundedAs] = pick(roundings);
    fields.push({ name: 'rounded', type, roundedAs, isOptional: true }, { name: 'twice', type: 'bigint', isOptional: true });
    const columns = fields
      .slice(0, -1)
      .map(
        ({ name, type, roundedAs, isOptional }) => `${name} ${types[roundedAs ?? type]!.declared[engine]}${isOptional ? '' : ' NOT NULL'}`,
      );
    const id = engine === 0 ? 'int GENERATED ALWAYS AS IDENTITY' : 'int';
    await sql(
      database,
      `CREATE TABLE ${table} (id ${id} PRIMARY KEY, ${columns.join()}, twice bigint GENERATED ALWAYS AS (id * 2) STORED)`,
    );
  }

  const own =
    origin === 'debezium'
      ? { 'schema.evolution': 'basic', 'insert.mode': 'upsert', 'primary.key.mode': 'record_key' }
      : { 'auto.evolve': String(evolves), 'rounding.enabled': String(origin === 'user') };
  const chosen = origin === 'debezium' ? defineDebeziumJdbcSink([database.dialect]) : database.sink;
  // As with errors.tolerance=none, the first refused record ends the task.
  const connector = { ...chosen, open: (context) => chosen.open({ ...context, skip: (_record, error) => Promise.reject(error) }) };
  const notes = new Map();
  const warnings: string[] = [];
  let sink: OpenedSink | undefined;
  const restart = async (): Promise<void> => {
    await sink?.task.stop?.();
    warnings.push(...(sink?.warnings ?? []));
    sink = await openSink(connector, { 'connection.url': database.url, 'table.name.format': table, ...own }, Infinity, notes);
  };
  await restart();

  const expected: Record<string, string>[] = [];
  let waiting: ReturnType<typeof typedRecord>[] = [];
  /** True after a change to a type of another family, which no wider column holds. */
  let needsOperator = false;
  const write = (): void => {
    const id = expected.length;
    const cells = fields.map(({ name, type, isOptional }) => {
      const [value, text] =
        name === 'twice'
          ? [id * 2, String(id * 2)]
          : isOptional && random.below(4) === 0
            ? [null, 'null']
            : pick(types[type]!.values.slice(0, name === 'rounded' ? 2 : undefined));
      return { name, schema: { ...types[type]!.schema, isOptional }, value, text };
    });
    expected.push(Object.fromEntries(cells.map(({ name, text }) => [name, text])));
    waiting.push(typedRecord(id, Object.fromEntries(cells.map(({ name, schema, value }) => [name, [schema, value]]))));
  };
  const deliver = async (): Promise<void> => {
    for (let attempt = 0; ; attempt++) {
      const failure = await Promise.resolve(sink!.task.put(waiting)).catch((error: Error) => error.message);
      if (failure === undefined) break;
      const [, remedy] =
        new RegExp(`table .${table}., column c\\d+: .*Remedy: run \`(.+)\` in the target database`, 's').exec(failure) ?? [];
      if (remedy === undefined || attempt > 30 || (evolves && !needsOperator)) throw new Error(`seed ${seed}: ${failure}`);
      await expect(sql(database, ...remedy.split('; ')).catch((error) => `${error.message}: ${failure}`)).resolves.toEqual([]);
      await restart();
    }
    waiting = [];
  };
  const migrate = (): void => {
    const field = pick(fields.filter(({ name }) => name.startsWith('c')));
    const change = pick(['widen', 'widen', 'widen', 'widen', 'optional', 'rename', 'add', 'replace']);
    if (change === 'widen') field.type = pick([...types[field.type]!.wider, ...types[field.type]!.wider, 'text']);
    if (change === 'optional') field.isOptional = true;
    if (change === 'rename') field.name = `c${names++}`;
    if (change === 'add') fields.push(newField());
    if (change === 'replace' && random.below(2) === 0) {
      field.type = pick(Object.keys(types));
      needsOperator = true;
    }
    write();
  };

  write();
  await deliver();
  for (let step = 0; step < 30; step++) await pick<() => void | Promise<void>>([write, write, migrate, migrate, deliver, restart])();
  await deliver();
  await restart();
  await sink!.task.stop?.();

  for (const name of new Set(expected.flatMap(Object.keys))) {
    const found = await sql(database, `SELECT CAST(${name} AS ${engine === 1 ? 'char' : 'text'}) FROM ${table} ORDER BY id`);
    const wanted = expected.map((row) => canonical(row[name] ?? 'null'));
    const isWarned = warnings.some((warning) => warning.includes(`"column":"${name}"`));
    if (name !== 'rounded') expect({ name, isWarned, values: found.map(canonical) }).toEqual({ name, isWarned: false, values: wanted });
    else expect({ name, isWarned }).toEqual({ name, isWarned: String(found.map(canonical)) !== String(wanted) });
  }
  await sql(database, `DROP TABLE ${table}`);
}
