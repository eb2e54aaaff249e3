/** The command line of the benchmarks. */
import { parseArgs, type ParseArgsConfig } from 'node:util';
import { remoteAddressOf } from '@millrace/text/address';
import { STAMP_BYTES } from './applications/stamps.js';
import type { Target } from './sizing/model.js';
import { defaultTarget, targetProblem } from './sizing/target.js';

export const allParts = [
  'limits',
  'applications',
  'micro',
  'produce',
  'fetch',
  'tls',
  'latency',
  'start',
  'memory',
  'librdkafka',
  'counts',
  'overview',
] as const;
export type Part = (typeof allParts)[number];
export const allLoads = [
  'plain',
  'syncs',
  '1-partition',
  'snappy',
  'lz4',
  'zstd',
  'tls',
  'go',
  'sustained',
  '1000-partitions',
  'catch-up',
  'three-nodes',
] as const;
export type LoadName = (typeof allLoads)[number];
export const clusterParts = ['replication', 'catch-up', 'reassignment', 'controller', 'failover'] as const;
export type ClusterPart = (typeof clusterParts)[number];
export const allWorkloads = ['omb-16', 'omb-100', 'keys'] as const;
export type WorkloadName = (typeof allWorkloads)[number];

const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;
export type Codec = (typeof codecs)[number];

const MAX_CLIENT_PROCESSES = 256;
/** A larger record would exceed the default limits of producers and brokers. */
const MAX_RECORD_BYTES = 1_000_000;

export interface Address {
  host: string;
  port: number;
}

export interface BenchOptions {
  quick: boolean;
  help: boolean;
  /** What to measure, in the order of {@link PARTS}. */
  only: readonly Part[];
  /** What to measure of clusters, in the order of {@link CLUSTER_PARTS}. Null to measure one broker instead. */
  cluster: readonly ClusterPart[] | null;
  /** How often each load is measured. Null for the usual number. */
  rounds: number | null;
  /** The measured time of a round. Null for the usual time. */
  durationMs: number | null;
  /** The loads of the part `applications`. Null for the usual ones. */
  loads: readonly LoadName[] | null;
  /** File for the results as JSON. */
  json: string | null;
  /** File for the ratios of the two brokers as SVG. */
  chart: string | null;
  /** Another broker that gets the same load. */
  compare: Address | null;
  /** Its process on this machine, to measure its memory. */
  comparePid: number | null;
  /** Measures a running broker instead of starting one. */
  broker: Address | null;
  brokerPid: number | null;
  /** Directory for the files of the broker and of the write limits. null: a new temporary directory. */
  directory: string | null;
  /** Runs the broker from its TypeScript sources even if it is built. */
  source: boolean;
  /** Whether pages of memory are used and freed before each round that writes: see `warmPages`. */
  warmPages: boolean;
  /** The user's cluster, as addresses with commas between them. */
  bootstrapServer: string | null;
  commandConfig: string | null;
  workloads: readonly WorkloadName[] | null;
  /** Records a second, or 0 for peak throughput. Null for the rate of each workload. */
  rate: number | null;
  replicationFactor: number | null;
  /** The most that a round writes to the user's cluster, replicas included. */
  maxGigabytes: number | null;
  /** These three replace the values of each workload. */
  recordBytes: number | null;
  partitions: number | null;
  compression: Codec | null;
  /** The load for the sizing estimate. */
  target: Target;
  isOnlySizing: boolean;
  clientProcesses: number | null;
  /** Directory for report.json and report.html. */
  report: string | null;
}

/** Wrong arguments. The message is one line for the user. */
export class ArgumentError extends Error {
  override readonly name = 'ArgumentError';
}

export const usage = `npm run bench -- [options]

  --quick                 the overview, in under two minutes: throughput, latency, limits and the hardware for a load;
                          with --only, --json, --loads, --compare, --broker or --warm-pages: one short round of each table
  --only a,b              all, or of ${allParts.join(', ')}
  --cluster               measure clusters of three nodes instead, of Millrace and of Apache Kafka if its jars are in
                          MILLRACE_KAFKA_JARS or tests/.cache/kafka; --only is then
                          of ${clusterParts.join(', ')}
  --rounds N              measure each load N times
  --seconds S             the measured time of a round of throughput; the sustained load takes six times as long
  --loads a,b             for applications, of ${allLoads.join(', ')}
  --json FILE             write the tables as JSON too
  --chart FILE            with --compare: draw the ratios as SVG
  --compare HOST:PORT     run the same load on another broker, in turns
  --compare-pid PID       its process, when it is on this machine, for its memory
  --broker HOST:PORT      measure this running broker in place of starting one
  --broker-pid PID        its process, for its memory
  --directory DIR         for the files of broker and limits; put it on the disk that matters
  --warm-pages            use and free memory before each round that writes; for virtual machines that return free memory to their host
  --source                run the broker from sources even if it is built
  --help                  this text

Your own cluster, of Millrace or any other Kafka:
  --bootstrap-server HOST:PORT   run a workload on a new topic, for --seconds (default 60, with --quick 10), and delete the topic
  --command-config FILE          client properties for TLS and authentication
  --workload a,b                 omb-16 (default): 16 partitions, 50,000 records/s; omb-100: 100 partitions, 200,000 records/s;
                                 keys: 100 partitions, 50,000 records/s with keys
  --rate N                       records/s in place of the workload's, or max for peak throughput
  --replication-factor N         default 3, or the number of brokers if there are fewer
  --max-gigabytes N              end a round when it has written about N GB, replicas included; default with --rate max: 50

The hardware for a load (npm run bench -- sizing, or the end of the overview):
  --throughput MB                the MB/s of values to size for; default ${defaultTarget.megabytes}; without --quick and --only, it runs only the sizing
  --replication-factor N         up to 3; default ${defaultTarget.replicas}
  --readers N                    consumer groups that each read all records; default ${defaultTarget.readers}
  --producers N                  the producers that share the load; default ${defaultTarget.producers}
  --linger-ms MS                 their linger; default ${defaultTarget.lingerMs}
  --machines N                   the machines of the brokers; default ${defaultTarget.machines}

For the sizing, the overview and your own cluster:
  --record-size BYTES            the size of a value, from ${STAMP_BYTES} to ${MAX_RECORD_BYTES}; default 1024
  --partitions N                 the partitions of the topic, in place of the workload's; ${defaultTarget.partitions} for the sizing
  --compression CODEC            one of ${codecs.join(', ')}; default none
  --client-processes N           spread the producers and consumers over N processes
  --report DIR                   for report.html and report.json; default: a new directory in benchmarks/reports
`;

/** @throws ArgumentError */
export function parseArguments(argv: readonly string[]): BenchOptions {
  const isNamedSizing = argv[0] === 'sizing';
  const given = flagsOf(argv.slice(isNamedSizing ? 1 : 0));
  const flags = [...given.keys()];
  const text = (flag: string): string | null => given.get(flag) ?? null;
  const parsed = <T>(flag: string, parse: (flag: string, text: string) => T): T | null =>
    given.has(flag) ? parse(flag, given.get(flag)!) : null;
  const options: BenchOptions = {
    quick: given.has('--quick'),
    help: given.has('--help'),
    only: allParts,
    cluster: given.has('--cluster') ? clusterParts : null,
    rounds: parsed('--rounds', parseCount),
    durationMs: parsed('--seconds', (_, seconds) => parseSeconds(seconds)),
    loads: parsed('--loads', (flag, names) => parseParts(names, allLoads, flag)),
    json: text('--json'),
    chart: text('--chart'),
    compare: parsed('--compare', parseAddress),
    comparePid: parsed('--compare-pid', parsePid),
    broker: parsed('--broker', parseAddress),
    brokerPid: parsed('--broker-pid', parsePid),
    directory: text('--directory'),
    source: given.has('--source'),
    warmPages: given.has('--warm-pages'),
    bootstrapServer: parsed('--bootstrap-server', parseServers),
    commandConfig: text('--command-config'),
    workloads: parsed('--workload', (flag, names) => parseParts(names, allWorkloads, flag)),
    rate: parsed('--rate', parseRate),
    replicationFactor: parsed('--replication-factor', parseCount),
    maxGigabytes: parsed('--max-gigabytes', parsePositive),
    recordBytes: parsed('--record-size', parseRecordSize),
    partitions: parsed('--partitions', parseCount),
    compression: parsed('--compression', parseCodec),
    target: {
      megabytes: parsed('--throughput', parsePositive) ?? defaultTarget.megabytes,
      recordBytes: parsed('--record-size', parseRecordSize) ?? defaultTarget.recordBytes,
      partitions: parsed('--partitions', parseCount) ?? defaultTarget.partitions,
      replicas: parsed('--replication-factor', parseCount) ?? defaultTarget.replicas,
      readers: parsed('--readers', parseCount) ?? defaultTarget.readers,
      producers: parsed('--producers', parseCount) ?? defaultTarget.producers,
      lingerMs: parsed('--linger-ms', parseLinger) ?? defaultTarget.lingerMs,
      machines: parsed('--machines', parseCount) ?? defaultTarget.machines,
    },
    isOnlySizing: isNamedSizing || (given.has('--throughput') && !given.has('--quick') && !given.has('--only')),
    clientProcesses: parsed('--client-processes', parseCount),
    report: text('--report'),
  };
  const only = text('--only');
  if (options.isOnlySizing) {
    const other = flags.find((flag) => [...forTables, '--bootstrap-server'].includes(flag));
    if (other !== undefined)
      throw new ArgumentError(`${other} cannot be used with sizing, which starts its own brokers and writes a report`);
    options.only = ['overview'];
  }
  if (options.quick && !flags.some((flag) => forTables.includes(flag))) options.only = ['overview'];
  if (only !== null && options.cluster === null) options.only = parseParts(only, allParts);
  if (only !== null && options.cluster !== null) options.cluster = parseParts(only, clusterParts);
  if (options.cluster !== null && (options.compare ?? options.broker) !== null)
    throw new ArgumentError('--cluster starts its own brokers: leave out --broker and --compare');
  if (options.warmPages && options.cluster !== null) throw new ArgumentError('--warm-pages cannot be used with --cluster');
  if (options.durationMs !== null && options.cluster !== null) throw new ArgumentError('--seconds cannot be used with --cluster');
  if (options.loads !== null && (!options.only.includes('applications') || (options.cluster ?? options.compare ?? options.broker) !== null))
    throw new ArgumentError('--loads needs the part applications, without --cluster, --compare and --broker');
  if (options.chart !== null && options.compare === null) throw new ArgumentError('--chart needs --compare');
  if (options.comparePid !== null && options.compare === null) throw new ArgumentError('--compare-pid needs --compare');
  if (options.brokerPid !== null && options.broker === null) throw new ArgumentError('--broker-pid needs --broker');
  if (options.broker !== null && options.source) throw new ArgumentError('--source cannot be used with --broker');
  checkWorkloadFlags(options, flags);
  return options;
}

const forTables = ['--only', '--cluster', '--json', '--loads', '--compare', '--broker', '--warm-pages'];
const forUsersCluster = ['--bootstrap-server', '--command-config', '--workload', '--rate', '--max-gigabytes'];
const forTarget = ['--throughput', '--readers', '--producers', '--linger-ms', '--machines'];
const forLoad = ['--record-size', '--partitions', '--compression', '--replication-factor'];
const forReports = ['--client-processes', '--report'];

function checkWorkloadFlags(options: BenchOptions, flags: readonly string[]): void {
  const refuse = (names: readonly string[], reason: string): void => {
    const flag = flags.find((name) => names.includes(name));
    if (flag !== undefined) throw new ArgumentError(`${flag} ${reason}`);
  };
  const isOnlyOverview = options.only.every((part) => part === 'overview');
  const hasOverview = options.only.includes('overview') && (options.cluster ?? options.compare ?? options.broker) === null;
  if (isOnlyOverview || options.bootstrapServer !== null)
    refuse(['--json'], 'is for the tables: this run writes report.json to --report DIR');
  if (options.bootstrapServer === null) refuse(forUsersCluster, 'needs --bootstrap-server');
  else refuse([...forTables, ...forTarget, '--directory', '--source'], 'cannot be used with --bootstrap-server');
  if (isOnlyOverview) refuse(['--warm-pages'], 'does not apply to the overview');
  if (!isOnlyOverview && options.bootstrapServer === null) refuse(forLoad, 'needs sizing, --quick, --only overview or --bootstrap-server');
  if (!isOnlyOverview) refuse(forTarget, 'needs sizing, --quick or --only overview');
  if (!hasOverview) refuse(forReports, 'needs the part overview or --bootstrap-server');
  if ((options.clientProcesses ?? 0) > MAX_CLIENT_PROCESSES) refuse(['--client-processes'], `can be at most ${MAX_CLIENT_PROCESSES}`);
  const problem = options.bootstrapServer === null ? targetProblem(options.target) : null;
  if (problem !== null) throw new ArgumentError(problem);
}

const switches = ['--quick', '--help', '--cluster', '--source', '--warm-pages'];
const others = ['--rounds', '--seconds', '--chart', '--directory', '--compare-pid', '--broker-pid'];

/** The value of each given flag, by its name with the dashes. */
function flagsOf(argv: readonly string[]): Map<string, string> {
  const options: ParseArgsConfig['options'] = {};
  for (const flag of [...switches, ...others, ...forTables, ...forUsersCluster, ...forTarget, ...forLoad, ...forReports])
    options[flag.slice(2)] = { type: switches.includes(flag) ? 'boolean' : 'string' };
  try {
    const entries = Object.entries(parseArgs({ args: [...argv], options }).values);
    for (const [name, value] of entries) if (value === '') throw new Error(`--${name} needs a value`);
    return new Map(entries.map(([name, value]) => [`--${name}`, String(value)]));
  } catch (error) {
    throw new ArgumentError(`${(error as Error).message.split(/\.\s/)[0]}; --help lists the options`);
  }
}

function parseParts<P extends string>(text: string, parts: readonly P[], flag = '--only'): P[] {
  if (text === 'all') return [...parts];
  const named = new Set(text.split(','));
  for (const name of named) {
    if (!parts.some((part) => part === name)) throw new ArgumentError(`${flag}: ${JSON.stringify(name)} is not one of ${parts.join(', ')}`);
  }
  return parts.filter((part) => named.has(part));
}

function parseAddress(flag: string, text: string): Address {
  const address = remoteAddressOf(text);
  if (address === null) throw new ArgumentError(`${flag}: ${JSON.stringify(text)} is not an address (host:port)`);
  return address;
}

function parseServers(flag: string, text: string): string {
  for (const server of text.split(',')) parseAddress(flag, server.trim());
  return text;
}

function parseRate(flag: string, text: string): number {
  return text === 'max' ? 0 : parseCount(flag, text, 'a number of records per second, or max');
}

function parseLinger(flag: string, text: string): number {
  return text === '0' ? 0 : parseCount(flag, text, 'a whole number of milliseconds');
}

function parsePositive(flag: string, text: string): number {
  if (!(Number(text) > 0 && Number.isFinite(Number(text))))
    throw new ArgumentError(`${flag}: ${JSON.stringify(text)} is not a number above 0`);
  return Number(text);
}

function parseRecordSize(flag: string, text: string): number {
  const what = `a number of bytes from ${STAMP_BYTES} to ${MAX_RECORD_BYTES}`;
  const bytes = parseCount(flag, text, what);
  if (bytes < STAMP_BYTES || bytes > MAX_RECORD_BYTES) throw new ArgumentError(`${flag}: ${JSON.stringify(text)} is not ${what}`);
  return bytes;
}

function parseCodec(flag: string, text: string): Codec {
  const codec = codecs.find((name) => name === text);
  if (codec === undefined) throw new ArgumentError(`${flag}: ${JSON.stringify(text)} is not one of ${codecs.join(', ')}`);
  return codec;
}

function parseSeconds(text: string): number {
  if (!(Number(text) >= 0.1 && Number(text) <= 3600))
    throw new ArgumentError(`--seconds: ${JSON.stringify(text)} is not a number from 0.1 to 3600`);
  return Math.round(1000 * Number(text));
}

function parsePid(flag: string, text: string): number {
  return parseCount(flag, text, 'a process ID');
}

function parseCount(flag: string, text: string, what = 'a whole number from 1'): number {
  if (!/^\d{1,9}$/.test(text) || Number(text) === 0) throw new ArgumentError(`${flag}: ${JSON.stringify(text)} is not ${what}`);
  return Number(text);
}
