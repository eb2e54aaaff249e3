/**
 * Random topologies with skipping and async functions. A program becomes JavaScript, and that text is both run and printed. It uses only what
 * the last release has.
 */
import type { Random } from '@millrace/platform';
import type { Libraries } from '../earlier-release.js';
import { pick, withoutEach } from './comparison.js';

type Kind = 'stream' | 'table';

export interface Step {
  readonly name: string;
  readonly operator: keyof typeof operators;
  readonly inputs: readonly string[];
  /** Its function throws if a number has the remainder 1 with this divisor. Without one, it throws only for null. */
  readonly failsEvery: number | null;
  /** Null for a plain function. */
  readonly concurrency: number | null;
}

export interface StreamsProgram {
  readonly skipping: 'none' | 'onFailedRecord' | 'deadLetterTopic';
  readonly hasCache: boolean;
  readonly steps: readonly Step[];
  readonly records: readonly { topic: string; key: string; value: { n: number } | null; timestamp: number }[];
}

export interface StreamsResult {
  /** Key, value and timestamp of each record, by topic. */
  outputs: Record<string, unknown[]>;
  /** The rows of the table that is read from the topic `rows`. */
  rows: unknown[];
  stores: Record<string, unknown[]>;
  /** The handler's calls. With a dead-letter topic, the errors of its records: timing decides how many branches fail before a rollback. */
  failures: string[];
  deadLetters: { key: string | null; value: string | null; headers: string[] }[];
  /** The index of the record that has stopped the program. */
  stoppedAt: number | null;
}

/** The pieces of text from which an operator makes its expression. */
interface Parts {
  readonly name: string;
  readonly from: string;
  readonly other: string;
  /** An expression for a number that may throw instead. */
  checked(number: string): string;
  /** A function, which may be async, and its options. */
  call(parameters: string, body: string): string;
}

interface Operator {
  readonly takes: readonly Kind[];
  readonly gives: Kind;
  readonly hasStore?: boolean;
  code(parts: Parts): string;
}

const onStream = (code: Operator['code']): Operator => ({ takes: ['stream'], gives: 'stream', code });
const joiner = ({ checked }: Parts): string => `(left, right) => ({ n: ${checked('left.n + (right?.n ?? 0)')} })`;
const processor = ({ from, name }: Parts, body: string, buffers = false): string =>
  `(builder.addStateStore(streams.keyValueStore({ name: '${name}', key: streams.text(), value: streams.json() })),
  ${from}.process((context) => ({ process(record) { const store = context.getStateStore('${name}'); ${body} } }), { stores: ['${name}'], buffers: ${buffers} }))`;
/** Only one function changes the account, and all its calls have one key, so their order is defined. */
const spend = ({ call, checked }: Parts): string => `mapValues(${call('{ account, n }', `({ n: ${checked('n')} + account.n++ })`)})`;

const operators = {
  mapValues: onStream(({ from, call, checked }) => `${from}.mapValues(${call('value', `({ n: ${checked('value.n')} + 1 })`)})`),
  map: onStream(({ from, call, checked }) => `${from}.map(${call('key, value', `['abc'[${checked('value.n')} % 3], value]`)})`),
  filter: onStream(({ from, call, checked }) => `${from}.filter(${call('key, value', `${checked('value.n')} % 4 > 0`)})`),
  peek: onStream(({ from, call, checked }) => `${from}.peek(${call('key, value', checked('value.n'))})`),
  flatMapValues: onStream(
    ({ from, call, checked }) => `${from}.flatMapValues(${call('value', `[value, { n: ${checked('value.n')} + 1 }]`)})`,
  ),
  flatMap: onStream(({ from, call }) => `${from}.flatMap(${call('key, value', `[0, 1, 2].map((i) => ['abc'[i], { n: value.n + i }])`)})`),
  sharedByMembers: onStream(
    (parts) =>
      `${parts.from}.flatMapValues(({ n }) => [0, 1, 2].map(((account) => (i) => ({ account, n: n + i }))({ n }))).${spend(parts)}`,
  ),
  sharedByRecords: onStream(
    (parts) =>
      `${parts.from}.mapValues(((accounts) => ({ n }, key) => ({ account: (accounts[key] ??= { n: 0 }), n }))({})).${spend(parts)}`,
  ),
  repartition: onStream(({ from, name }) => `${from}.repartition({ name: '${name}' })`),
  runningSum: {
    ...onStream((parts) =>
      processor(
        parts,
        `const n = (store.get(record.key) ?? 0) + record.value.n; store.put(record.key, n); context.forward({ ...record, value: { n: ${parts.checked('n')} } });`,
      ),
    ),
    hasStore: true,
  },
  distinct: {
    ...onStream((parts) =>
      processor(
        parts,
        `const id = 'id' + (${parts.checked('record.value.n')} % 8); if (store.get(id)) return; store.put(id, 1); context.forward(record);`,
      ),
    ),
    hasStore: true,
  },
  windowedCount: onStream(
    ({ from }) =>
      `${from}.groupByKey().windowedBy(streams.TimeWindows.ofSize(20).withGrace(1000)).count().toStream().map(({ key }, n) => [key, { n }])`,
  ),
  pairs: {
    ...onStream((parts) =>
      processor(
        parts,
        `const held = store.get(record.key); if (!held) return store.put(record.key, record.value); store.delete(record.key); for (const value of [held, record.value]) context.forward({ ...record, value });`,
        true,
      ),
    ),
    hasStore: true,
  },
  finalCount: onStream(
    ({ from }) =>
      `${from}.groupByKey().windowedBy(streams.TimeWindows.ofSize(20).withGrace(0)).count().suppress(streams.Suppressed.untilWindowCloses()).toStream().map(({ key }, n) => [key, { n }])`,
  ),
  joinStreams: {
    takes: ['stream', 'stream'],
    gives: 'stream',
    code: (parts) => `${parts.from}.join(${parts.other}, ${joiner(parts)}, streams.JoinWindows.ofTimeDifference(20).withGrace(1000))`,
  },
  joinTables: { takes: ['table', 'table'], gives: 'table', code: (parts) => `${parts.from}.leftJoin(${parts.other}, ${joiner(parts)})` },
  merge: { takes: ['stream', 'stream'], gives: 'stream', code: ({ from, other }) => `${from}.merge(${other})` },
  join: { takes: ['stream', 'table'], gives: 'stream', code: (parts) => `${parts.from}.join(${parts.other}, ${joiner(parts)})` },
  leftJoin: { takes: ['stream', 'table'], gives: 'stream', code: (parts) => `${parts.from}.leftJoin(${parts.other}, ${joiner(parts)})` },
  reduce: {
    takes: ['stream'],
    gives: 'table',
    hasStore: true,
    code: (parts) => `${parts.from}.groupByKey().reduce(${joiner(parts)}, { store: '${parts.name}' })`,
  },
  toStream: { takes: ['table'], gives: 'stream', code: ({ from }) => `${from}.toStream()` },
  filterTable: { takes: ['table'], gives: 'table', code: ({ from }) => `${from}.filter((key, value) => value.n % 3 > 0)` },
} satisfies Record<string, Operator>;

export function generateStreams(random: Random): StreamsProgram {
  const names: Record<Kind, string[]> = { stream: ['events'], table: ['rows'] };
  const steps: Step[] = [];
  for (let left = 1 + random.below(5); left > 0; left--) {
    const choices = Object.keys(operators) as Step['operator'][];
    // Otherwise few programs would read the changes of a table.
    const operator = steps.length === 0 && random.below(4) === 0 ? 'toStream' : pick(random, choices);
    const { takes, gives }: Operator = operators[operator];
    // Most steps continue the latest flow, and the others make branches.
    const inputs = takes.map((kind, index) => (index === 0 && random.below(3) > 0 ? names[kind].at(-1)! : pick(random, names[kind])));
    if (inputs[0] === inputs[1]) continue;
    const name = `step${steps.length + 1}`;
    steps.push({ name, operator, inputs, failsEvery: pick(random, [null, null, 3, 7]), concurrency: pick(random, [null, null, 1, 10]) });
    names[gives].push(name);
  }
  const records = Array.from({ length: 12 }, (_, index) => {
    const topic = pick(random, ['events', 'events', 'rows']);
    const isTombstone = random.below(topic === 'rows' ? 4 : 20) === 0;
    return { topic, key: pick(random, ['a', 'b', 'c']), value: isTombstone ? null : { n: random.below(20) }, timestamp: index * 7 };
  });
  const skipping = pick(random, ['none', 'onFailedRecord', 'deadLetterTopic'] as const);
  // If such a joiner fails twice for a row, the last release goes on with wrong tables. Today it stops, as regrouped-tables.test.ts checks.
  const passesOnOldValues = ({ name, operator }: Step): boolean =>
    operator === 'joinTables' && steps.some((next) => operators[next.operator].gives === 'table' && next.inputs.includes(name));
  const mayFail = skipping !== 'none' || random.below(4) === 0;
  return {
    skipping,
    hasCache: random.below(2) === 0,
    steps: steps.map((step) => (mayFail && !passesOnOldValues(step) ? step : { ...step, failsEvery: null })),
    records,
  };
}

export function smallerStreams(program: StreamsProgram): StreamsProgram[] {
  const { steps, records } = program;
  const isComplete = (some: Step[]): boolean =>
    some.every(({ inputs }) => inputs.every((input) => !input.startsWith('step') || some.some(({ name }) => name === input)));
  const simpler = (change: Partial<Step>, isChanged: (step: Step) => boolean): Step[][] =>
    steps.flatMap((step, index) => (isChanged(step) ? [steps.with(index, { ...step, ...change })] : []));
  const otherSteps = [
    ...withoutEach(steps).filter(isComplete),
    ...simpler({ concurrency: null }, (step) => step.concurrency !== null),
    ...simpler({ failsEvery: null }, (step) => step.failsEvery !== null),
  ];
  return [
    ...otherSteps.map((some) => ({ ...program, steps: some })),
    ...withoutEach(records).map((some) => ({ ...program, records: some })),
  ];
}

function expressionOf({ name, operator, inputs, failsEvery, concurrency }: Step): string {
  return operators[operator].code({
    name,
    from: inputs[0]!,
    other: inputs[1] ?? '',
    checked: (number) => (failsEvery === null ? `(${number})` : `failEvery(${failsEvery}, ${number})`),
    call: (parameters, body) =>
      concurrency === null
        ? `(${parameters}) => ${body}`
        : `async (${parameters}) => (await pause(), ${body}), { concurrency: ${concurrency} }`,
  });
}

/** Each flow that no step reads is written to a topic of its name. */
function topologyText({ steps }: StreamsProgram): string {
  const ends = steps.filter(({ name }) => !steps.some(({ inputs }) => inputs.includes(name)));
  return [
    "const events = builder.stream('events');",
    "const rows = builder.table('rows', { store: 'rows' });",
    ...steps.map((step) => `const ${step.name} = ${expressionOf(step)};`),
    ...ends.map(({ name, operator }) => `${name}${operators[operator].gives === 'table' ? '.toStream()' : ''}.to('${name}');`),
  ].join('\n');
}

export function printStreams(program: StreamsProgram): string {
  const records = program.records.map(({ topic, key, value, timestamp }) => `// ${topic} at ${timestamp}: ${key} ${JSON.stringify(value)}`);
  return [`// skipping: ${program.skipping}, cache: ${program.hasCache}`, topologyText(program), ...records].join('\n');
}

function failEvery(divisor: number, number: number): number {
  if (number % divisor === 1) throw new Error(`bad number ${number}`);
  return number;
}

const pause = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

export async function runStreams({ streams }: Libraries, program: StreamsProgram): Promise<StreamsResult> {
  const result: StreamsResult = { outputs: {}, rows: [], stores: {}, failures: [], deadLetters: [], stoppedAt: null };
  const calls: string[] = [];
  const builder = new streams.StreamsBuilder();
  // oxlint-disable-next-line no-implied-eval -- the text is generated above
  new Function('streams', 'builder', 'failEvery', 'pause', topologyText(program))(streams, builder, failEvery, pause);
  const driver = new streams.TopologyTestDriver(builder.build(), {
    ...(!program.hasCache && { cacheMaxBytes: 0 }),
    ...(program.skipping === 'deadLetterTopic' && { deadLetterTopic: 'dead' }),
    ...(program.skipping !== 'none' && {
      onFailedRecord({ phase, processor: name, topic, offset, error }) {
        // The last release reports tombstones, and skips them whatever the handler returns.
        if (error.name === 'IncompleteRecordError') return 'fail';
        if (program.skipping === 'onFailedRecord') calls.push(`${phase} in ${name}, ${topic} at ${offset}: ${error.message}`);
        return 'continue';
      },
    }),
  });
  const outputs = program.steps.map(({ name }) => ({ name, topic: driver.createOutputTopic(name) }));
  const dead = driver.createOutputTopic('dead', { value: streams.text() });
  for (const [index, { topic, key, value, timestamp }] of program.records.entries()) {
    try {
      await driver.createInputTopic(topic).pipeInput(key, value, timestamp);
    } catch {
      // An application commits nothing of the record that stops it.
      return { ...result, stoppedAt: index };
    }
    const letters = dead.readRecords().map(({ key, value, headers }) => {
      const texts = Object.fromEntries(headers.map((header) => [header.key.replace('__streams.errors.', ''), String(header.value)]));
      return { failure: `${texts.topic} at ${texts.offset}: ${texts.message} (${key}=${value})`, key, value, headers: Object.keys(texts) };
    });
    // The calls for one record fail in any order.
    result.failures.push(...calls.splice(0).sort());
    for (const { failure, ...letter } of letters.sort((one, other) => one.failure.localeCompare(other.failure, 'en'))) {
      result.failures.push(failure);
      result.deadLetters.push(letter);
    }
    for (const output of outputs)
      for (const record of output.topic.readRecords())
        (result.outputs[output.name] ??= []).push([record.key, record.value, record.timestamp]);
  }
  result.rows = [...driver.getKeyValueStore('rows').all()];
  for (const { name, operator } of program.steps)
    if ('hasStore' in operators[operator]) result.stores[name] = [...driver.getKeyValueStore(name).all()];
  driver.close();
  return result;
}
