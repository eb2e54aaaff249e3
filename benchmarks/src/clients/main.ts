/** `npm run bench -- clients`: compares our producer and consumer with other client libraries, in turns and on the same broker. */
import { rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { addressText, remoteAddressOf } from '@millrace/text/address';
import type { Address } from '../arguments.js';
import { ratioChart } from '../chart.js';
import { ChildModule } from '../load/child-process.js';
import { describeMachine, machineLine } from '../machine.js';
import { createTopic } from '../macro/broker-calls.js';
import { brokerCommand, freePorts, HOST, startMillrace } from '../macro/millrace-process.js';
import { inTurns, type Outcome } from '../macro/target.js';
import { formatNumber, formatTable } from '../table.js';
import { workDirectory } from '../work-directory.js';
import type { ClientJob, Library, Rates } from './client-process.js';
import { openDistantLink, type DistantLink } from './distant-link.js';
import { measureServices, serviceRows, serviceTable } from './services.js';

const USAGE = `npm run bench -- clients [options]

  --broker HOST:PORT      use this running broker in place of starting one
  --round-trip MS         put this delay between the clients and the broker, and run the jobs that latency affects
  --rounds N              how often each job is measured (default: 5)
  --quick                 one round with a tenth of the records
  --kafkajs               only kafkajs and @millrace/kafkajs
  --only PART             only 'services' (typical programs, with and without idempotence) or 'throughput' (tuned batches)
  --job TEXT              only the typical programs whose name contains this text; can be repeated
  --json FILE             write the results as JSON too
  --chart FILE            draw them as SVG
`;

const processFile = fileURLToPath(new URL('client-process.ts', import.meta.url));
/** Otherwise a round of ours with small records would last half a second, much of it before V8 has compiled the code. The others take 2 to 15 s. */
const MORE_SMALL_RECORDS = 4;
/** Beyond it, the connection timeout of kafkajs ends its jobs. */
const MAX_ROUND_TRIP_MS = 500;
// The consumers read what the producers wrote, so the order matters.
const jobs = [
  { work: 'produce', valueBytes: 100, records: 500_000 },
  { work: 'produce', valueBytes: 1024, records: 200_000 },
  { work: 'one at a time', valueBytes: 1024, records: 3_000 },
  { work: 'consume', valueBytes: 100, records: 500_000 },
  { work: 'consume', valueBytes: 1024, records: 200_000 },
] as const;

const { values } = parseArgs({
  options: {
    broker: { type: 'string' },
    'round-trip': { type: 'string' },
    rounds: { type: 'string', default: '5' },
    quick: { type: 'boolean', default: false },
    kafkajs: { type: 'boolean', default: false },
    only: { type: 'string' },
    job: { type: 'string', multiple: true },
    json: { type: 'string' },
    chart: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
});
const names: readonly Library[] = [
  ...(values.kafkajs ? [] : (['@millrace', '@platformatic/kafka'] as const)),
  'kafkajs',
  '@millrace/kafkajs',
];
const rounds = values.quick ? 1 : Number(values.rounds);
if (values.kafkajs && values.chart !== undefined) throw new TypeError('--chart draws the rates of @millrace, which --kafkajs leaves out');
if (values.only !== undefined && !['services', 'throughput'].includes(values.only))
  throw new RangeError(`--only ${values.only}: expected services or throughput`);
if (values.only === 'services' && (values.kafkajs || values.chart !== undefined))
  throw new TypeError('--kafkajs and --chart apply to the throughput, which --only services leaves out');
if (!Number.isSafeInteger(rounds) || rounds < 1) throw new RangeError(`--rounds: ${values.rounds} is not a number from 1`);
const roundTripMs = values['round-trip'] === undefined ? null : Number(values['round-trip']);
if (roundTripMs !== null && (!/^\d+$/.test(values['round-trip']!) || roundTripMs > MAX_ROUND_TRIP_MS))
  throw new RangeError(`--round-trip ${values['round-trip']}: expected whole milliseconds from 0 to ${MAX_ROUND_TRIP_MS}`);
if (roundTripMs !== null && values.broker !== undefined)
  throw new TypeError('--round-trip needs a broker that announces the delayed address, so it cannot be combined with --broker');
const rows = serviceRows(roundTripMs !== null).filter(({ name }) => values.job?.some((text) => name.includes(text)) ?? true);
const unknownJob = values.job?.find((text) => !rows.some(({ name }) => name.includes(text)));
if (unknownJob !== undefined) throw new RangeError(`--job ${unknownJob}: no job has this text in its name`);
/** With high latency, the other libraries need minutes for the throughput's records, so that part runs only on request. */
const hasThroughput =
  values.only === 'throughput' || values.kafkajs || values.chart !== undefined || (values.only === undefined && roundTripMs === null);

async function measure(job: ClientJob): Promise<Rates> {
  const child = new ChildModule(processFile, [], { source: false });
  return (await child.request(job)) as Rates;
}

const rateOf = (outcome: Outcome, kind: keyof Rates): number => ('failed' in outcome ? NaN : outcome.values[kind]!.median);

function textOf(outcome: Outcome): string {
  if ('failed' in outcome) return 'failed';
  const { median, min, max } = outcome.values['rate']!;
  return `${formatNumber(median)} (${formatNumber(min)}–${formatNumber(max)})`;
}

interface ThroughputResult {
  readonly name: string;
  readonly outcomes: Outcome[];
  readonly ratio: number;
  readonly aliasRatio: number;
  readonly aliasProcessorRatio: number;
}

/** @param near the broker's address without the delay, for creating topics */
async function run(broker: string, near: string = broker): Promise<void> {
  const machine = describeMachine();
  const distance = roundTripMs === null ? '' : ` with a round trip of ${roundTripMs} ms`;
  console.log(
    `Machine: ${machineLine(machine)}\nOn ${broker}${values.broker === undefined ? ' without syncs' : ''}${distance}, medians of ${rounds} round(s), lowest–highest in brackets.\n`,
  );
  const address = remoteAddressOf(near);
  if (address === null) throw new Error(`${broker} is not an address (host:port)`);
  const hasServices = values.only !== 'throughput' && !values.kafkajs;
  const services = hasServices ? await measureServices(address, names, { broker, rounds, isQuick: values.quick, rows }) : [];
  if (hasServices) console.log(`${serviceTable(names, services)}\n`);
  const results = hasThroughput ? await compareThroughput(broker, address) : [];
  const report = { takenAt: new Date().toISOString(), machine, rounds, roundTripMs, results, services };
  if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(report, null, 2)}\n`);
  if (values.chart !== undefined)
    writeFileSync(values.chart, ratioChart('Throughput of @millrace relative to the faster of the other two', results));
}

async function compareThroughput(broker: string, address: Address): Promise<ThroughputResult[]> {
  const suffix = Date.now().toString(36);
  for (const bytes of [100, 1024]) await createTopic(address, `bench-${bytes}-${suffix}`, 1);
  const results: ThroughputResult[] = [];
  for (const { work, valueBytes, records } of jobs) {
    const name = `${work}, ${valueBytes} bytes`;
    console.error(name);
    const job = { work, valueBytes, broker, topic: `bench-${valueBytes}-${suffix}`, records: values.quick ? records / 10 : records };
    const ownRecords = job.records * (valueBytes === 100 ? MORE_SMALL_RECORDS : 1);
    const outcomes = await inTurns(
      names.map((library) => ({ name: library })),
      rounds,
      (target) => measure({ ...job, library: target.name, records: target.name === '@millrace' ? ownRecords : job.records }),
    );
    const rate = (library: Library, kind: keyof Rates = 'rate'): number =>
      names.includes(library) ? rateOf(outcomes[names.indexOf(library)]!, kind) : NaN;
    const others = [rate('@platformatic/kafka'), rate('kafkajs')].filter((one) => !Number.isNaN(one));
    results.push({
      name,
      outcomes,
      ratio: rate('@millrace') / Math.max(...others),
      aliasRatio: rate('@millrace/kafkajs') / rate('kafkajs'),
      aliasProcessorRatio: rate('@millrace/kafkajs', 'processorRate') / rate('kafkajs', 'processorRate'),
    });
  }
  const unlessAlias = (cell: string): string[] => (values.kafkajs ? [] : [cell]);
  const lines = results.map(({ name, outcomes, ratio, aliasRatio, aliasProcessorRatio }) => [
    name,
    ...outcomes.map(textOf),
    ...unlessAlias(ratio.toFixed(2)),
    aliasRatio.toFixed(2),
    aliasProcessorRatio.toFixed(2),
  ]);
  console.log(
    formatTable(
      ['records per second', ...names, ...unlessAlias('speedup of @millrace'), '@millrace/kafkajs to kafkajs', 'by CPU time'],
      lines,
    ),
  );
  return results;
}

if (values.help) console.log(USAGE);
else if (values.broker !== undefined) await run(values.broker);
else {
  const directory = workDirectory(null);
  const distant = { host: HOST, port: (await freePorts(1))[0]! };
  const settings = roundTripMs === null ? [] : [`advertised.listeners=PLAINTEXT://${addressText(distant)}`];
  const broker = await startMillrace(brokerCommand(false), directory, settings);
  let link: DistantLink | null = null;
  try {
    if (roundTripMs !== null) link = await openDistantLink(distant, broker.address, roundTripMs);
    await run(addressText(link === null ? broker.address : distant), addressText(broker.address));
  } finally {
    link?.close();
    await broker.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}
