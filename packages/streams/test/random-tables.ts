/** Makes tables that are computed from each other in any way, each with a model of its rows. */
import type { Random } from '@millrace/platform';
import { StreamsBuilder, Suppressed, type KTable } from '../src/index.js';

type Row = number | null;

interface ModelledTable {
  readonly name: string;
  readonly table: KTable<string, number>;
  /** `input` has the last value of each topic and key. */
  readonly rowOf: (key: string, input: Map<string, Row>) => Row;
}

export const keys = ['0', '1', '2'];

export function pick<T>(random: Random, choices: readonly T[]): T {
  return choices[random.below(choices.length)]!;
}

/** Without a remainder, it never returns null. */
function combining(remainder: Row) {
  return (left: Row, right: Row) => without(remainder, ((7 * (left ?? 0) + (right ?? 0)) % 101) + 1) as number;
}

function without(remainder: Row, value: Row): Row {
  return value !== null && value % 3 === remainder ? null : value;
}

export function randomTables(random: Random) {
  const builder = new StreamsBuilder();
  const topics = ['a', 'b', 'c'].slice(0, 1 + random.below(3));
  const cachings = pick(random, [[true], [true, false]]);
  const steps: string[] = [];
  const tables: ModelledTable[] = [];
  const add = (step: string, make: (options: object) => ModelledTable['table'], rowOf: ModelledTable['rowOf']) => {
    const name = `t${tables.length}`;
    const options = random.below(3) === 0 ? { store: name, caching: pick(random, cachings) } : {};
    steps.push(`${name} = ${step} ${JSON.stringify(options)}`);
    tables.push({ name, table: make(options), rowOf });
  };
  for (const topic of topics)
    add(
      topic,
      (options) => builder.table(topic, options),
      (key, input) => input.get(topic + key) ?? null,
    );
  for (let left = 1 + random.below(6); left > 0; left--) {
    const own = random.below(2) === 0 ? tables.at(-1)! : pick(random, tables);
    const other = pick(random, tables);
    const remainder = pick(random, [null, null, 0, 1, 2]);
    const combine = combining(remainder);
    const kind = pick(random, ['join', 'join', 'leftJoin', 'outerJoin'] as const);
    const joined = (row: Row, partner: Row, how = kind) => {
      const isPresent = { join: row !== null && partner !== null, leftJoin: row !== null, outerJoin: row !== null || partner !== null };
      return isPresent[how] ? combine(row, partner) : null;
    };
    const kept: ModelledTable['rowOf'] = (key, input) => without(remainder, own.rowOf(key, input));
    const operator = pick(random, ['join', 'join', 'join', 'join', 'filter', 'filter', 'mapValues', 'foreign key', 'suppress', 'toTable']);
    const step = `${own.name}.${operator}(${kind}, ${other.name}, ${remainder})`;
    if (operator === 'filter') add(step, (options) => own.table.filter((_key, value) => without(remainder, value) !== null, options), kept);
    if (operator === 'mapValues') add(step, (options) => own.table.mapValues((value) => without(remainder, value), options), kept);
    if (operator === 'suppress') add(step, () => own.table.suppress(Suppressed.untilTimeLimit(0)), own.rowOf);
    if (operator === 'toTable') add(step, (options) => own.table.toStream().toTable(options), own.rowOf);
    if (operator === 'join')
      add(
        step,
        (options) => own.table[kind as 'outerJoin'](other.table, combine, options),
        (key, input) => joined(own.rowOf(key, input), other.rowOf(key, input)),
      );
    if (operator !== 'foreign key') continue;
    const how = kind === 'join' ? 'join' : 'leftJoin';
    add(
      step,
      (options) => own.table[how as 'leftJoin'](other.table, (value) => `${value % 2}`, combine, options),
      (key, input) => {
        const row = own.rowOf(key, input);
        return row === null ? null : joined(row, other.rowOf(`${row % 2}`, input), how);
      },
    );
  }
  return { builder, tables, topics, steps };
}
