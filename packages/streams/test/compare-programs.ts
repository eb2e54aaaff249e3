/** Compares what a program does here and in Apache Kafka Streams. */
import type { ApacheDriver } from '../scripts/apache-driver.js';
import type { Program, ProgramResult, WrittenRecord } from './programs.js';
import { runWithJoinsOfJava } from './run-program.js';

const javaFailures = [
  // Java's search for sliding windows gets the deletions that are in its cache.
  'Cannot invoke "org.apache.kafka.streams.state.ValueAndTimestamp.value()" because "next.value" is null',
  'Found a null keyChangingChild node for OptimizableRepartitionNode',
];

export interface Comparison {
  readonly verdict:
    | 'equal'
    | 'equal if Java keeps closed windows'
    | 'optimized otherwise after a merge'
    | 'refused by both'
    | 'known failure of Java'
    | 'different';
  /** The number of records that the program has written here. */
  readonly records: number;
  readonly difference: string | null;
}

export async function compare(apache: ApacheDriver, program: Program): Promise<Comparison> {
  const pending = apache.run(program);
  const ours = runWithJoinsOfJava(program);
  const theirs = await pending;
  const records = Object.values(ours.topics ?? {}).reduce((sum, { length }) => sum + length, 0);
  if (ours.error !== undefined && theirs.error !== undefined)
    return { verdict: 'refused by both', records, difference: `${ours.error} / ${theirs.error}` };
  if (ours.error === undefined && theirs.error !== undefined && isKnownFailure(program, theirs.error))
    return { verdict: 'known failure of Java', records, difference: null };
  if (differenceOf(ours, theirs) === null) return { verdict: 'equal', records, difference: null };
  const difference = differenceOf(ours, await apache.run({ ...program, keepsWindows: true }));
  const optimizesMerge = program.optimization === 'all' && program.steps.some(([operator]) => operator === 'merge');
  if (optimizesMerge && difference?.startsWith('topology') === true) {
    const { verdict } = await compare(apache, { ...program, optimization: 'none' });
    if (verdict.startsWith('equal')) return { verdict: 'optimized otherwise after a merge', records, difference };
  }
  return { verdict: difference === null ? 'equal if Java keeps closed windows' : 'different', records, difference };
}

/** Each is listed in docs/internals/streams.md. */
function isKnownFailure({ steps, optimization }: Program, error: string): boolean {
  if (error.includes('suppress() is only supported for non-versioned')) return steps.some(([operator]) => operator === 'cogroup');
  // A repartition topic that has moved before a branch gives the other branch the classes of its serde.
  if (error.includes('IntNode cannot be cast to class java.lang.Long')) return optimization === 'all';
  return javaFailures.some((start) => error.startsWith(start));
}

/** The first line of the topology that differs, or the first such record of each topic. */
function differenceOf(ours: ProgramResult, theirs: ProgramResult): string | null {
  if (ours.error !== undefined) return `fails only here: ${ours.error}`;
  if (theirs.error !== undefined) return `fails only in Java: ${theirs.error}`;
  const inTopology = firstDifference('topology', linesOf(ours.topology!), linesOf(theirs.topology!));
  if (inTopology !== null) return inTopology;
  const [here, there] = [inKeyOrder(ours).topics!, inKeyOrder(theirs).topics!];
  const differences = Object.keys({ ...here, ...there }).flatMap((topic) => firstDifference(topic, here[topic], there[topic]) ?? []);
  return differences.length === 0 ? null : differences.join('\n');
}

/** The order of the children and stores of a node is not compared. */
function linesOf(topology: string): string[] {
  return topology
    .split('\n')
    .map((line) => line.replace(/(?<=--> |<-- |stores: \[)[^\]]*/, (list) => list.split(', ').toSorted().join(', ')));
}

function firstDifference(place: string, ours: readonly unknown[] = [], theirs: readonly unknown[] = []): string | null {
  for (let index = 0; index < Math.max(ours.length, theirs.length); index++) {
    const [here, there] = [JSON.stringify(ours[index]), JSON.stringify(theirs[index])];
    if (here !== there) return `${place}[${index}]: here ${here}, in Java ${there}`;
  }
  return null;
}

/** When several keys leave the buffer of `suppress` together, their changelog has them in the order of a Java HashMap. */
export function inKeyOrder(result: ProgramResult): ProgramResult {
  const keyOf = ([key]: WrittenRecord): string => key ?? '';
  const topics = Object.entries(result.topics ?? {}).map(([topic, records]): [string, WrittenRecord[]] => {
    const isBuffer = /(SUPPRESS.*|-final-store)-changelog$/.test(topic);
    return [
      topic,
      isBuffer ? records.toSorted((left, right) => (keyOf(left) < keyOf(right) ? -1 : keyOf(left) > keyOf(right) ? 1 : 0)) : records,
    ];
  });
  return { ...result, ...(result.topics === undefined ? {} : { topics: Object.fromEntries(topics) }) };
}
