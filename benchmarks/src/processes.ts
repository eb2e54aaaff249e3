/** `millrace-broker --processes 2` against a single node, on loads that one event loop limits, and what a further process costs. Needs Linux. */
import { readdirSync, readFileSync, readlinkSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Admin } from '@millrace/admin';
import { addressText } from '@millrace/text/address';
import type { Address } from './arguments.js';
import type { ProduceJob } from './load/jobs.js';
import { LoadGenerator } from './load/load-generator.js';
import { describeMachine, machineLine } from './machine.js';
import { respondsToApiVersions } from './macro/broker-calls.js';
import { brokerCommand, type RunningBroker, startMillrace } from './macro/millrace-process.js';
import { processorMs, residentBytes } from './macro/resident-memory.js';
import { formatNumber, formatTable } from './table.js';
import { workDirectory } from './work-directory.js';

const PORT_STEP = 100;
const CONNECTIONS = 4;
const WARMUP_MS = 500;
const IDLE_MS = 3000;
const MIB = 1024 * 1024;

type Load = Pick<ProduceJob, 'requestBytes' | 'inFlight' | 'codec'>;

const loads: Readonly<Record<string, Load>> = {
  'produce 200 bytes': { requestBytes: 200, inFlight: 64 },
  'produce 1 KiB': { requestBytes: 1024, inFlight: 16 },
  'produce 16 KiB of JSON with zstd': { requestBytes: 16 * 1024, inFlight: 16, codec: 'zstd' },
};

interface Setup {
  readonly running: RunningBroker;
  readonly brokers: readonly { readonly nodeId: number; readonly address: Address; readonly pid: number }[];
}

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '5' }, seconds: { type: 'string', default: '2' } } });
const [rounds, durationMs] = [Number(values.rounds), Number(values.seconds) * 1000];
if (!Number.isInteger(rounds) || rounds < 1 || !(durationMs > 0)) throw new Error('--rounds and --seconds: expected numbers above 0');

const directory = workDirectory(null);
// Both setups get the same load: two generators with a topic each.
const generators = [new LoadGenerator(), new LoadGenerator()];
const started: RunningBroker[] = [];
let topics = 0;

try {
  const setups = [await start(1), await start(2)] as const;
  console.log(`${machineLine(describeMachine())}; millrace-broker: ${brokerCommand(false).from}\n`);
  await sleep(IDLE_MS);
  printCosts('idle', ...setups);
  const lines: string[][] = [];
  for (const [name, load] of Object.entries(loads)) lines.push([name, ...(await compare(load, ...setups))]);
  console.log(`${formatTable(['load', 'one, req/s', 'cores', 'two, req/s', 'cores', 'ratio', 'lowest', 'highest'], lines)}\n`);
  printCosts('after the loads', ...setups);
} finally {
  await Promise.all([...generators, ...started].map((one) => one.stop()));
  rmSync(directory, { recursive: true, force: true });
}

async function start(count: 1 | 2): Promise<Setup> {
  const { from, nodeArguments } = brokerCommand(false);
  const flags = count === 1 ? [] : ['--processes=2', `--process-port-step=${PORT_STEP}`];
  const command = { from, nodeArguments: [...nodeArguments, ...flags] };
  const running = await startMillrace(command, join(directory, String(count)), ['log.segment.delete.delay.ms=0']);
  started.push(running);
  const { address, pid } = running;
  if (count === 1) return { running, brokers: [{ nodeId: 1, address, pid }] };
  const addresses = [address, { ...address, port: address.port + PORT_STEP }];
  for (let attempts = 0; !(await respondsToApiVersions(addresses[1]!)); attempts++) {
    if (attempts === 600) throw new Error('the second process did not start');
    await sleep(100);
  }
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'latin1').trim().split(' ').map(Number);
  const pidOf = (nodeId: number): number =>
    children.find((child) => readFileSync(`/proc/${child}/cmdline`, 'latin1').includes(`node.id=${nodeId}\0`))!;
  return { running, brokers: [1, 1001].map((nodeId, at) => ({ nodeId, address: addresses[at]!, pid: pidOf(nodeId) })) };
}

/** The medians of the rounds, which the setups run in turns. The first round only warms up. */
async function compare(load: Load, one: Setup, two: Setup): Promise<string[]> {
  const results: { one: Rate; two: Rate }[] = [];
  for (let round = 0; round <= rounds; round++) results.push({ one: await measure(one, load), two: await measure(two, load) });
  const sorted = (of: (result: (typeof results)[number]) => number): number[] =>
    results
      .slice(1)
      .map(of)
      .sort((a, b) => a - b);
  const median = (of: Parameters<typeof sorted>[0]): number => sorted(of)[Math.floor(rounds / 2)]!;
  const ratios = sorted((result) => result.two.requests / result.one.requests);
  const rates = (['one', 'two'] as const).flatMap((side) => [
    median((result) => result[side].requests),
    median((result) => result[side].cores),
  ]);
  return [...rates, ratios[Math.floor(rounds / 2)]!, ratios[0]!, ratios.at(-1)!].map(formatNumber);
}

interface Rate {
  readonly requests: number;
  /** The processor time of the brokers. */
  readonly cores: number;
}

async function measure({ running: { address }, brokers }: Setup, load: Load): Promise<Rate> {
  const admin = new Admin({ bootstrapServers: addressText(address) });
  const targets = generators.map((generator, at) => ({ generator, topic: `load-${topics++}`, ...brokers[at % brokers.length]! }));
  try {
    const created = await admin.createTopics(
      targets.map(({ topic, nodeId }) => ({ topic, assignments: Array.from({ length: CONNECTIONS }, () => [nodeId]) })),
    );
    for (const { error } of created) if (error !== null) throw error;
    // The generator does not retry, so each broker must have its partitions first.
    await sleep(200);
    const usedMs = (): number => brokers.reduce((sum, { pid }) => sum + processorMs(pid)!, 0);
    const [beforeMs, startMs] = [usedMs(), performance.now()];
    const job = { kind: 'produce', connections: CONNECTIONS, acks: 1, warmupMs: WARMUP_MS, durationMs, ...load } as const;
    const results = await Promise.all(targets.map((target) => target.generator.run({ ...job, ...target.address, topic: target.topic })));
    const cores = (usedMs() - beforeMs) / (performance.now() - startMs);
    await admin.deleteTopics(targets.map(({ topic }) => topic));
    await sleep(200);
    return { requests: results.reduce((sum, { requests, elapsedMs }) => sum + (1000 * requests) / elapsedMs, 0), cores };
  } finally {
    await admin.close();
  }
}

function printCosts(when: string, one: Setup, two: Setup): void {
  const processes = [
    ['single node', one.running.pid],
    ['supervisor', two.running.pid],
    ['first process', two.brokers[0]!.pid],
    ['further process', two.brokers[1]!.pid],
  ] as const;
  const lines = processes.map(([name, pid]) => [
    name,
    ...[residentBytes(pid), privateBytes(pid)].map((bytes) => formatNumber(bytes / MIB)),
    String(connectionsOf(pid)),
  ]);
  console.log(`${formatTable([when, 'resident MiB', 'not shared', 'TCP connections'], lines)}\n`);
}

/** Leaves out the pages of Node.js itself, which all processes share. */
function privateBytes(pid: number): number {
  const sizes = readFileSync(`/proc/${pid}/smaps_rollup`, 'latin1').matchAll(/^Private_\w+: +(\d+) kB/gm);
  return [...sizes].reduce((sum, [, kibibytes]) => sum + Number(kibibytes) * 1024, 0);
}

function connectionsOf(pid: number): number {
  const open = new Set(readdirSync(`/proc/${pid}/fd`).map((name) => readlinkSync(`/proc/${pid}/fd/${name}`)));
  const sockets = readFileSync(`/proc/${pid}/net/tcp`, 'latin1')
    .split('\n')
    .map((line) => line.trim().split(/\s+/));
  // The fourth column is the state, where 01 is "established", and the tenth is the inode.
  return sockets.filter((columns) => columns[3] === '01' && open.has(`socket:[${columns[9]}]`)).length;
}
