/** Compares the client libraries in the programs that users write. */
import type { Address } from '../arguments.js';
import { ChildModule } from '../load/child-process.js';
import { createTopic, deleteTopic } from '../macro/broker-calls.js';
import { inTurns, type Outcome } from '../macro/target.js';
import { ratioWithRange, type Spread } from '../percentiles.js';
import { formatNumber, formatTable } from '../table.js';
import type { Library } from './client-process.js';
import { packedService } from './packed-project.js';
import type { ServiceFigures, ServiceJob } from './service-process.js';

interface ServiceRow {
  readonly name: string;
  readonly work: ServiceJob['work'];
  readonly figure: keyof ServiceFigures;
  /** Default: `PARTITIONS`. */
  readonly partitions?: number;
  /** The mode of all producers but `@millrace`. It is missing if the job only consumes. */
  readonly isIdempotent?: boolean;
}

export interface ServiceResult extends ServiceRow {
  /** In the order of the libraries. */
  readonly outcomes: readonly Outcome[];
}

const PARTITIONS = 12;

const consumerWorks: ReadonlySet<ServiceJob['work']> = new Set(['join', 'backlog', 'tail']);
const backlogWorks: ReadonlySet<ServiceJob['work']> = new Set(['join', 'backlog', 'relay']);

const onePartition: ServiceRow = {
  name: 'bulk sends to one partition, records per second',
  work: 'batches',
  figure: 'perSecond',
  partitions: 1,
};

const nearRows: readonly ServiceRow[] = [
  { name: 'sequential sends per second', work: 'serial', figure: 'perSecond' },
  { name: 'a handler that awaits a send, records per second', work: 'relay', figure: 'perSecond' },
  { name: '100 concurrent callers, sends per second', work: 'callers', figure: 'perSecond' },
  { name: 'time to the first record, ms', work: 'first', figure: 'ms' },
  onePartition,
  { name: 'bulk sends, µs of CPU', work: 'batches', figure: 'cpuMicroseconds' },
  { name: '2,000 single sends per second, µs of CPU', work: 'steady', figure: 'cpuMicroseconds' },
  { name: 'eachMessage on a backlog, µs of CPU', work: 'backlog', figure: 'cpuMicroseconds' },
  { name: 'eachMessage on live records, µs of CPU', work: 'tail', figure: 'cpuMicroseconds' },
];

/** With high latency, round trips are the limit and not the CPU. Not all libraries reach the steady rate of 2,000 sends there. */
const distantRows: readonly ServiceRow[] = [
  ...nearRows.filter(({ work }) => ['serial', 'callers', 'first'].includes(work)),
  { name: 'bulk sends, records per second', work: 'batches', figure: 'perSecond' },
  onePartition,
  { name: 'time to the first record of a new group, ms', work: 'join', figure: 'ms' },
  { name: 'eachMessage on a backlog, records per second', work: 'backlog', figure: 'perSecond' },
  { name: 'eachMessage on a backlog of one partition, records per second', work: 'backlog', figure: 'perSecond', partitions: 1 },
];

/** Idempotence is off by default in the other libraries, and can slow them down. So each job with a producer runs in both modes. */
export function serviceRows(isDistant: boolean): ServiceRow[] {
  return (isDistant ? distantRows : nearRows).flatMap((row) =>
    consumerWorks.has(row.work) ? [row] : [false, true].map((isIdempotent) => ({ ...row, isIdempotent })),
  );
}

export interface ServiceOptions {
  /** The address for the clients. */
  readonly broker: string;
  readonly rounds: number;
  readonly isQuick: boolean;
  readonly rows: readonly ServiceRow[];
}

export async function measureServices(
  address: Address,
  libraries: readonly Library[],
  { broker, rounds, isQuick, rows }: ServiceOptions,
): Promise<ServiceResult[]> {
  const program = packedService();
  const common = { broker, isIdempotent: true, seconds: isQuick ? 0.5 : 2, records: isQuick ? 50_000 : 500_000 };
  const run = async (job: ServiceJob): Promise<ServiceFigures> => (await new ChildModule(program).request(job)) as ServiceFigures;

  async function measure(library: Library, row: ServiceRow, backlog: string, fresh: string): Promise<ServiceFigures> {
    const { work, isIdempotent = true } = row;
    if (work !== 'tail') return run({ ...common, library, work, isIdempotent, input: backlog, output: fresh });
    const job = { ...common, input: fresh, output: fresh };
    const feeder = new ChildModule(program);
    try {
      const feeding = feeder.request({ ...job, library: '@millrace', work: 'feed' }) as Promise<never>;
      return await Promise.race([run({ ...job, library, work }), feeding]);
    } finally {
      feeder.kill();
    }
  }

  const targets = libraries.map((name) => ({ name }));
  async function compare(row: ServiceRow, backlog: string): Promise<Outcome[]> {
    if (backlogWorks.has(row.work)) await run({ ...common, library: '@millrace', work: 'fill', input: backlog, output: backlog });
    return inTurns(targets, rounds, ({ name }) => withTopic(address, (fresh) => measure(name, row, backlog, fresh), row.partitions));
  }

  const results: ServiceResult[] = [];
  for (const row of rows) {
    console.error(row.isIdempotent === undefined ? row.name : `${row.name}, idempotence ${modeText(row)}`);
    results.push({ ...row, outcomes: await withTopic(address, (backlog) => compare(row, backlog), row.partitions) });
  }
  return results;
}

export async function withTopic<T>(address: Address, use: (topic: string) => Promise<T>, partitions: number = PARTITIONS): Promise<T> {
  const topic = `bench-${crypto.randomUUID()}`;
  await createTopic(address, topic, partitions);
  try {
    return await use(topic);
  } finally {
    await deleteTopic(address, topic);
  }
}

/** The speedup is above 1 if `@millrace` is better than both kafkajs and Platformatic's client. */
export function serviceTable(libraries: readonly Library[], results: readonly ServiceResult[]): string {
  const lines = results.map((result) => {
    const { name, figure, outcomes } = result;
    const spreads = outcomes.map((outcome) => ('failed' in outcome ? undefined : outcome.values[figure]));
    const of = (library: Library): Spread | undefined => spreads[libraries.indexOf(library)];
    const peers = [of('kafkajs'), of('@platformatic/kafka')].filter((spread) => spread !== undefined);
    const cells = spreads.map((spread) => (spread === undefined ? 'failed' : formatNumber(spread.median)));
    return [name, modeText(result), ...cells, speedupText(of('@millrace'), peers, figure === 'perSecond')];
  });
  return formatTable(['', "others' idempotence", ...libraries, 'speedup of @millrace'], lines);
}

function modeText({ isIdempotent }: ServiceRow): string {
  if (isIdempotent === undefined) return '';
  return isIdempotent ? 'on' : 'off';
}

function speedupText(ours: Spread | undefined, peers: readonly Spread[], isHigherBetter: boolean): string {
  const best = peers.toSorted((left, right) => left.median - right.median).at(isHigherBetter ? -1 : 0);
  if (ours === undefined || best === undefined) return '';
  return isHigherBetter ? ratioWithRange(ours.byRound!, best.byRound!) : ratioWithRange(best.byRound!, ours.byRound!);
}
