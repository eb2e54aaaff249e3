/** Runs the program of a seed in the test driver and in the model of the rules, with functions that wait, fail or have an outage. */
import { isDeepStrictEqual } from 'node:util';
import type { Random } from '@millrace/platform';
import { seededRandom } from '@millrace/platform/simulated';
import { json, keyValueStore, StreamsBuilder, text, TopologyTestDriver } from '../../src/index.js';
import { Outage } from './application.js';
import { BATCH_SIZE, failsFor, mapped, membersOf, Model, type Input, type Kind, type Operator, type Outcome } from './rules-model.js';

// oxlint-disable-next-line no-explicit-any -- these programs are written as in JavaScript
type Loose = any;

const RECORDS = 16;
const kinds: Kind[] = ['map', 'map', 'map', 'split', 'spend', 'sum', 'table', 'debit', 'batch', 'reuse'];

export async function compareWithModel(seed: number): Promise<string[]> {
  const random = seededRandom(seed + 2_000_000);
  const operators = randomOperators(random, 'n', 3);
  const hasDeadLetters = random.below(3) > 0;
  const input = Array.from({ length: RECORDS }, (): Input => [`k${random.below(3)}`, random.below(8) === 0 ? null : random.below(1_000)]);
  const model = new Model(hasDeadLetters);
  for (const record of input) model.process(operators, record);
  const expected = comparable(model.outcome, hasDeadLetters);
  const program = new Program(operators, random);
  const got = await program.run(input, hasDeadLetters).then(
    (outcome) => comparable(outcome, hasDeadLetters),
    (error: Error) => ({ outputs: error.message }) as Loose,
  );
  const part = (Object.keys(expected) as (keyof Outcome)[]).find((name) => !isDeepStrictEqual(got[name], expected[name]));
  if (part === undefined) return [];
  const what = `${hasDeadLetters ? 'dead letters' : 'a handler'}, ${describe(operators)}`;
  return [`seed ${seed}, the model (${what}): ${part} ${JSON.stringify(got[part])} instead of ${JSON.stringify(expected[part])}`];
}

/** Branches fail in any order, and a record that is rolled back can fail on several of them. */
function comparable(outcome: Outcome, hasDeadLetters: boolean): Outcome {
  return { ...outcome, deadLetters: outcome.deadLetters.toSorted(), failures: hasDeadLetters ? 0 : outcome.failures };
}

function randomOperators(random: Random, prefix: string, depth: number): Operator[] {
  return Array.from({ length: depth === 0 ? 1 : 1 + random.below(2) }, (_, index) => {
    const name = `${prefix}${index}`;
    const kind = depth === 0 || random.below(6) === 0 ? 'sink' : kinds[random.below(kinds.length)]!;
    const children = kind === 'sink' ? [] : randomOperators(random, name, depth - 1);
    return { kind, name, divisor: 3 + random.below(9), isCached: random.below(3) === 0, children };
  });
}

function describe(operators: readonly Operator[]): string {
  const one = ({ kind, isCached, children }: Operator) => `${kind}${isCached ? '*' : ''}[${describe(children)}]`;
  return operators.map(one).join(' ').replaceAll('[]', '');
}

function allOf(operators: readonly Operator[]): Operator[] {
  return operators.flatMap((operator) => [operator, ...allOf(operator.children)]);
}

class Program {
  readonly #builder: Loose = new StreamsBuilder();
  readonly #operators: readonly Operator[];
  readonly #random: Random;
  readonly #hasOutages: boolean;

  constructor(operators: readonly Operator[], random: Random) {
    this.#operators = operators;
    this.#random = random;
    this.#hasOutages = random.below(3) === 0;
    // Timing decides whether a record reaches a buffer before it fails on another branch, so only functions after the buffer wait.
    const canWait = !allOf(operators).some(({ kind }) => kind === 'batch');
    const [first] = operators;
    if (operators.length > 1 || first!.kind !== 'table') this.#add(this.#builder.stream('in'), operators, canWait);
    else this.#add(this.#builder.table('in', { store: first!.name, caching: first!.isCached }).toStream(), first!.children, canWait);
  }

  async run(input: readonly Input[], hasDeadLetters: boolean): Promise<Outcome> {
    const outcome: Outcome = { outputs: {}, rows: {}, deadLetters: [], failures: 0 };
    const onFailedRecord = ({ error }: Loose): Loose => {
      if (error instanceof Outage) return 'retry';
      outcome.failures++;
      return 'continue';
    };
    const driver = new TopologyTestDriver(this.#builder.build(), { onFailedRecord, deadLetterTopic: hasDeadLetters ? 'dead' : undefined });
    for (const [key, n] of input) await driver.createInputTopic('in').pipeInput(key, n === null ? null : { n });
    for (const { kind, name } of allOf(this.#operators)) {
      const written = driver.createOutputTopic<string, Loose>(name).readKeyValues();
      if (written.length > 0) outcome.outputs[name] = written.map(([, value]) => value?.n ?? null);
      if (['sum', 'table', 'debit'].includes(kind))
        for (const [key, { n }] of driver.getKeyValueStore<string, Loose>(name).all()) outcome.rows[`${name} ${key}`] = n;
    }
    for (const { key, value, headers } of driver.createOutputTopic<string, Loose>('dead').readRecords()) {
      const isReplayable = headers.find((header) => header.key === '__streams.errors.replayable')?.value;
      outcome.deadLetters.push(`${key}=${value?.n ?? null} ${String(isReplayable)}`);
    }
    return outcome;
  }

  #add(stream: Loose, operators: readonly Operator[], canWait: boolean): void {
    for (const operator of operators)
      if (operator.kind === 'sink') stream.to(operator.name, { value: json() });
      else this.#add(this.#then(stream, operator, canWait), operator.children, canWait || operator.kind === 'batch');
  }

  #then(stream: Loose, operator: Operator, canWait: boolean): Loose {
    const { kind, name, isCached } = operator;
    const waiting = (call: (value: Loose) => unknown) => (canWait ? this.#waiting(call) : [call]);
    const processing = (buffers: boolean, open: (context: Loose) => (n: number, emit: Loose, key: string) => void, stores: string[] = []) =>
      stream.processValues(
        (context: Loose) => {
          const process = open(context);
          return {
            process: (record: Loose) => process(record.value?.n ?? 0, (value: Loose) => context.forward({ ...record, value }), record.key),
          };
        },
        { buffers, stores },
      );
    if (kind === 'map')
      return stream.mapValues(
        ...waiting((value) => {
          if (failsFor(operator, value?.n ?? null)) throw new Error('a bad value');
          return { n: mapped(value.n) };
        }),
      );
    if (kind === 'split') return stream.flatMapValues(...waiting((value) => membersOf(value?.n ?? 0).map((n) => ({ n }))));
    if (kind === 'spend') {
      const withSharedCredit = (value: Loose) => {
        const credit = { left: 3 };
        return [1, 2, 3].map(() => ({ n: value?.n ?? 0, credit }));
      };
      return stream.flatMapValues(withSharedCredit).mapValues(...waiting(({ n, credit }) => ({ n: n + --credit.left })));
    }
    if (kind === 'table') return stream.toTable({ store: name, caching: isCached }).toStream();
    if (kind === 'sum') {
      const reused = { n: 0 };
      const add = (_key: string, value: Loose, sum: Loose) => Object.assign(reused, { n: sum.n + value.n });
      return stream
        .groupByKey()
        .aggregate(() => ({ n: 0 }), add, { store: name, caching: isCached })
        .toStream();
    }
    if (kind === 'reuse') {
      const reused = { n: 0 };
      const reusing = processing(false, () => (n, emit) => {
        for (const member of membersOf(n)) emit(Object.assign(reused, { n: member }));
        reused.n = -1;
      });
      // The forwarded object waits inside the result of a mapper.
      return reusing.mapValues((inner: Loose) => ({ inner })).mapValues(...waiting(({ inner }) => ({ n: inner.n })));
    }
    if (kind === 'debit') {
      this.#builder.addStateStore(keyValueStore({ name, key: text(), value: json() }));
      const open = (context: Loose) => (n: number, emit: Loose, key: string) => {
        const balance = { n: (context.getStateStore(name).get(key)?.n ?? 0) + n };
        context.getStateStore(name).put(key, balance);
        emit({ n });
        emit(balance);
      };
      return processing(false, open, [name]);
    }
    const batch: number[] = [];
    return processing(true, () => (n, emit) => {
      batch.push(n);
      if (batch.length === BATCH_SIZE) for (const member of batch.splice(0)) emit({ n: member });
    });
  }

  /** The function in one of its forms, and the options of its operator. */
  #waiting(call: (value: Loose) => unknown): [Loose, object?] {
    const random = this.#random;
    const attempt = (value: unknown) => {
      if (this.#hasOutages && random.below(6) === 0) throw new Outage();
      return call(value);
    };
    const delay = async () => {
      for (let ticks = random.below(8); ticks > 0; ticks--) await Promise.resolve();
    };
    const declared = async (value: unknown) => delay().then(() => attempt(value));
    const undeclared = (value: unknown) => {
      const result = attempt(value);
      return random.below(3) === 0 ? result : delay().then(() => result);
    };
    return [[attempt, declared, undeclared][random.below(3)], random.below(4) === 0 ? { concurrency: 5 } : {}];
  }
}
