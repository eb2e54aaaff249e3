/** Compares Streams with itself: the program of a seed runs plainly, and in each of the ways that must not change its results. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodePlatform, type Random } from '@millrace/platform';
import { seededRandom } from '@millrace/platform/simulated';
import { TopologyError, type Topology } from '../../src/index.js';
import { StateDirectory } from '../../src/state/disk-state.js';
import { randomPrograms } from '../random-programs.js';
import { topologyOf } from '../run-program.js';
import { Application, type Sent, type Settings } from './application.js';
import { RandomTopology, type Flaw, type Style } from './random-topology.js';
import { doomed, statelessTopics, trappedTopics, withTraps } from './traps.js';

const RECORDS = 30;
const NEVER_FULL = 10_000_000;
/** Opening a database takes as long as the rest of a seed. */
const SEEDS_PER_DISK = 5;
const SEEDS_PER_DSL_PROGRAM = 4;

interface Run extends Settings {
  readonly build: (style: Style) => Topology;
  /** A commit follows each list. */
  readonly input: readonly Sent[][];
  readonly isAsync?: boolean;
  readonly hasOutages?: boolean;
  readonly restarts?: boolean;
  readonly isOnDisk?: boolean;
}

/** The lines of a run that must stay the same. */
type View = (application: Application) => string[];

export interface Comparison {
  readonly differences: string[];
  /** The number of results of the plain run. */
  readonly records: number;
}

export async function compareRuns(seed: number): Promise<Comparison> {
  const random = seededRandom(seed + 1_000_000);
  const own = seed % SEEDS_PER_DSL_PROGRAM === 0 ? null : new RandomTopology(seed, {});
  const fails = own !== null && random.below(3) === 0;
  const program =
    own === null
      ? dslProgram(seed)
      : { build: (style: Style) => new RandomTopology(seed, { ...style, fails }).topology, input: inputOf(own.inputs, random) };
  const task = { emitIntervalMs: pick(random, [0, 0, 0, 1_000]) };
  const plain: Run = {
    ...program,
    input: committed(program.input, random),
    cacheMaxBytes: pick(random, [0, 0, NEVER_FULL]),
    skips: fails,
    rollsBack: !fails || random.below(3) > 0,
    task,
  };
  const expected = await run(plain, random);
  const differences: string[] = [];
  const check = async (way: string, changes: Partial<Run>, view: View, reference = expected): Promise<void> => {
    const [wanted, got] = [view(reference), await run({ ...plain, ...changes }, random).then(view, (error: Error) => [`${error.stack}`])];
    const at = (wanted.length > got.length ? wanted : got).findIndex((_, index) => wanted[index] !== got[index]);
    if (at >= 0) differences.push(`seed ${seed}, ${way} (${own?.operators.join(', ') ?? 'DSL'}): ${got[at]} instead of ${wanted[at]}`);
  };
  const results: View = (application) => lines(application, (topic) => topic.startsWith('out'));
  const written = (application: Application, isCompared = (_topic: string) => true) => [
    ...lines(application, (topic) => isCompared(topic) && !topic.startsWith('app-own')),
    // Concurrent calls write their keys in any order.
    ...lastValues(application, (topic) => topic.startsWith('app-own')),
  ];
  // Separate branches fail in any order.
  const everything: View = (application) => [...written(application), ...application.failures.toSorted()];
  const topology = plain.build({});
  const stateless = statelessTopics(topology);
  const statefulResults: View = (application) => lines(application, (topic) => topic.startsWith('out') && !stateless.includes(topic));
  // The changelogs of buffers contain offsets, which an added record shifts.
  const effects: View = (application) =>
    written(application, (topic) => /^(out|app-)/.test(topic) && !/suppress|buffer/i.test(topic) && !stateless.includes(topic));

  const sliced = { ...task, stepsAtOnce: pick(random, [0, 1, 32]) };
  const skips = fails || random.below(2) === 0;
  await check('async', { isAsync: true, skips, hasOutages: skips && random.below(2) === 0, task: sliced }, everything);
  // When a search for closed windows is due depends on the clock, which a restart changes.
  const unthrottled = task.emitIntervalMs === 0 ? expected : await run({ ...plain, task: {} }, random);
  const isOnDisk = seed % SEEDS_PER_DISK === 0;
  await check(isOnDisk ? 'restarts on disk' : 'restarts', { restarts: true, isOnDisk, task: {} }, results, unthrottled);
  if (own !== null) {
    const promised = (what: string) => (topic: string) => own.outputs.get(topic)?.withCache === what;
    const view: View = (application) => [...lines(application, promised('all')), ...lastValues(application, promised('last values'))];
    const other = { skips, cacheMaxBytes: pick(random, [1, 200, 600, NEVER_FULL - plain.cacheMaxBytes]), isAsync: random.below(3) === 0 };
    if (!fails) await check('another cache', other, view);
    else {
      // A failure after a table rolls that table back only if it has no cache. All other sizes must agree wherever functions fail.
      const build = (style: Style) => plain.build({ ...style, failsBeforeCaches: true });
      await check('another cache', { ...other, build }, view, await run({ ...plain, build }, random));
    }
    // The cache decides what a join finds, and so whether its record fails and is rolled back.
    if (fails && !own.operators.includes('lookup')) {
      const cached = await run({ ...plain, cacheMaxBytes: NEVER_FULL }, random);
      await check('a smaller cache', { ...other, cacheMaxBytes: pick(random, [1, 200, 600]) }, view, cached);
    }
  }
  if (own !== null && !fails) {
    // In a cache, a stored bad value replaces the good one before it.
    const flaw = pick<Flaw>(random, ['everywhere', 'serializers', ...(plain.cacheMaxBytes === 0 ? (['functions'] as const) : [])]);
    let latestMs = 0;
    const input = plain.input.map((records) =>
      records.flatMap((record) => withBadRecord(record, flaw, (latestMs = Math.max(latestMs, record.timestamp)), random)),
    );
    const isPromised = (topic: string) => own.outputs.has(topic) && !(flaw === 'functions' && own.outputs.get(topic)!.seesStored);
    await check(`records that fail in ${flaw}`, { input, skips: true }, (application) => lines(application, isPromised));
  }
  if (!fails) {
    const isAsync = random.below(2) === 0;
    // A record counts for the stream time while it is in progress, and concurrent calls share the retention of their store.
    const leadsMs = isAsync && own?.readsStreamTime === true ? [0] : [0, 3, 50, isAsync ? 200_000 : 9_000_000];
    const topics = trappedTopics(topology);
    const withDoomed = (record: Sent): Sent[] => {
      if (!topics.includes(record.topic) || random.below(4) > 0) return [record];
      const { key, value } = pick(
        random,
        program.input.filter(({ topic }) => topic === record.topic),
      );
      return [record, doomed({ ...record, key, value, timestamp: record.timestamp + pick(random, leadsMs) })];
    };
    const input = plain.input.map((records) => records.flatMap(withDoomed));
    const restarts = task.emitIntervalMs === 0 && random.below(4) === 0;
    const added = input.flat().length - program.input.length;
    await check(
      'records that fail anywhere',
      {
        input,
        isAsync,
        restarts,
        skips: true,
        task: isAsync ? sliced : task,
        build: (style) => withTraps(plain.build(style), random, style),
      },
      (application) => [
        ...(restarts ? statefulResults : effects)(application),
        `${application === expected ? added : application.failures.length} dead letters`,
      ],
    );
    // A pair of a join and a change from `suppress` are units of their own, although their dead letter can have the input's bytes.
  } else if (!['join of streams', 'join', 'suppress', 'suppressed'].some((operator) => own.operators.includes(operator))) {
    const offsets = new Map<string, number>();
    const isKept = ({ topic }: Sent) =>
      !expected.replayable.has(`${topic} ${offsets.set(topic, (offsets.get(topic) ?? -1) + 1).get(topic)}`);
    await check('without the skipped records', { input: plain.input.map((records) => records.filter(isKept)) }, effects);
  }
  return { differences, records: results(expected).length };
}

async function run(
  { build, input, isAsync, hasOutages = false, restarts, isOnDisk, ...settings }: Run,
  random: Random,
): Promise<Application> {
  const application = new Application(random);
  const style = isAsync === true ? { async: { random, delay: application.delay }, hasOutages } : {};
  const path = isOnDisk === true ? mkdtempSync(join(tmpdir(), 'millrace-invariance-')) : null;
  const directory = path === null ? undefined : await StateDirectory.open(path, nodePlatform());
  let retention: number | undefined;
  try {
    await application.start(build(style), { ...settings, directory });
    for (const [index, records] of input.entries()) {
      if (restarts === true && index > 0 && random.below(2) === 0) {
        await application.stop(random.below(3) === 0);
        if (random.below(3) > 0) retention = (retention ?? 0) + 300_000;
        await application.start(build({ ...style, retention }), { ...settings, directory: random.below(5) === 0 ? undefined : directory });
      }
      await application.pipe(records);
    }
  } finally {
    await application.stop(true);
    directory?.close();
    if (path !== null) rmSync(path, { recursive: true });
  }
  return application;
}

/** The programs that are compared with Java have more operators, null keys and tombstones, but no function that waits or fails. */
function dslProgram(seed: number): { build: () => Topology; input: Sent[] } {
  const [program] = randomPrograms(seed);
  try {
    topologyOf(program);
  } catch (error) {
    // Java refuses the same few graphs.
    if (error instanceof TopologyError) return dslProgram(seed + 1);
    throw error;
  }
  const input = program.input.flatMap((one) => (one.length === 1 || one.length === 2 ? [] : [sent(one[0], one[1], one[2], one[3])]));
  return { build: () => topologyOf(program), input };
}

function inputOf(topics: readonly string[], random: Random): Sent[] {
  let timeMs = pick(random, [100, 5_999_950, 5_999_950, 5_999_950]);
  const jumpAt = random.below(4 * RECORDS);
  return Array.from({ length: RECORDS }, (_, index) => {
    timeMs += index === jumpAt ? 200_000 : random.below(12);
    return sent(
      pick(random, topics),
      `k${random.below(4)}`,
      { n: random.below(1_000) },
      timeMs - random.below(pick(random, [1, 1, 15, 90])),
    );
  });
}

/** A value that can be stored has not failed yet, so its time counts. It gets the time of the record before it. Others are never late, or no function would see them. */
function withBadRecord(record: Sent, flaw: Flaw, latestMs: number, random: Random): Sent[] {
  if (random.below(5) > 0) return [record];
  const timestamp = flaw === 'functions' ? record.timestamp : latestMs + pick(random, [0, 3, 50, 9_000_000]);
  return [
    record,
    { ...record, timestamp, value: Buffer.from(random.below(8) === 0 ? '{' : JSON.stringify({ n: random.below(1e6), flaw })) },
  ];
}

function committed(records: readonly Sent[], random: Random): Sent[][] {
  const lists: Sent[][] = [];
  for (const record of records) {
    if (lists.length === 0 || random.below(7) === 0) lists.push([]);
    lists.at(-1)!.push(record);
  }
  return lists;
}

function sent(topic: string, key: string | null, value: unknown, timestamp: number): Sent {
  return {
    topic,
    key: key === null ? null : Buffer.from(key),
    value: value === null ? null : Buffer.from(JSON.stringify(value)),
    timestamp,
    headers: [],
  };
}

function recordsOf({ topics }: Application, isCompared: (topic: string) => boolean): Sent[] {
  return [...topics.keys()]
    .filter(isCompared)
    .sort()
    .flatMap((topic) => topics.get(topic)!);
}

function lines(application: Application, isCompared: (topic: string) => boolean): string[] {
  return recordsOf(application, isCompared).map(
    ({ topic, key, value, timestamp }) => `${topic} ${text(key)}=${text(value)} at ${timestamp}`,
  );
}

function lastValues(application: Application, isCompared: (topic: string) => boolean): string[] {
  const last = new Map(recordsOf(application, isCompared).map(({ topic, key, value }) => [`${topic} ${text(key)}`, value]));
  return [...last].flatMap(([key, value]) => (value === null ? [] : [`${key}=${text(value)}`])).sort();
}

function text(bytes: Uint8Array | null): string {
  return bytes === null ? 'null' : Buffer.from(bytes).toString('latin1');
}

function pick<T>(random: Random, choices: readonly T[]): T {
  return choices[random.below(choices.length)]!;
}
