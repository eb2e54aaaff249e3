/** Runs all measurements of brokers, the least disturbing ones first. */
import { join } from 'node:path';
import { addressText } from '@millrace/text/address';
import type { BenchOptions, Part } from '../arguments.js';
import { apacheProgram } from '../cluster/three-nodes.js';
import type { MachineLimits } from '../limits/measure-limits.js';
import type { LoadGenerator } from '../load/load-generator.js';
import { IN_FLIGHT, KIB, type Profile } from '../profile.js';
import type { Row } from '../rows.js';
import { type Bench, onNewTopic } from './bench.js';
import { measureFetch } from './fetch.js';
import { measureLatency } from './latency.js';
import { idleMemory, loadedMemory } from './memory.js';
import { type BrokerCommand, startMillrace, startSingleNode } from './millrace-process.js';
import { measureProduce } from './produce.js';
import { measureStart } from './start.js';
import { syncsAt, syncsNote, WITH_SYNCS } from './syncs.js';
import { inTurns, type Target } from './target.js';
import { measureTls } from './tls.js';

export interface BrokersRun {
  options: BenchOptions;
  parts: readonly Part[];
  profile: Profile;
  limits: MachineLimits;
  generator: LoadGenerator;
  directory: string;
  command: BrokerCommand;
  progress(text: string): void;
}

/** As in the start script of Apache Kafka. */
const APACHE_HEAP = '1g';
const loads: readonly Part[] = ['produce', 'fetch', 'tls', 'latency', 'memory'];

export interface BrokersTable {
  targets: string[];
  rows: Row[];
  /** Which of the brokers sync before they acknowledge. */
  guarantees: string;
}

export async function measureBrokers(run: BrokersRun): Promise<BrokersTable> {
  const { options, parts, directory } = run;
  // Both brokers need the same certificate, so this part starts Apache's broker itself.
  const isOnlyTls = options.compare === null && parts.includes('tls') && parts.every((part) => part === 'tls' || part === 'limits');
  const apache = isOnlyTls ? apacheProgram(APACHE_HEAP, ['--standalone']) : null;
  if (apache === null) return measureWith(run, comparedTarget(options));
  const broker = await startSingleNode((file, port) => apache.start(file, port), join(directory, 'apache'), [], true);
  try {
    return await measureWith(run, [{ ...broker, name: apache.name }]);
  } finally {
    await broker.kill();
  }
}

async function measureWith(run: BrokersRun, compared: readonly Target[]): Promise<BrokersTable> {
  const { options, parts, profile, limits, directory, command, progress } = run;
  const targets = ['Millrace', ...compared.map(({ name }) => name)];
  const others = await Promise.all(compared.map(async ({ name, address }) => ({ name, syncs: await syncsAt(address) })));
  // The broker that the benchmark starts gives the same guarantee as the other one.
  const syncs = options.broker === null ? others[0]?.syncs === true : await syncsAt(options.broker);
  const guarantees = syncsNote([{ name: 'Millrace', syncs }, ...others]);
  const rows: Row[] = [];
  if (parts.includes('start')) {
    progress('start');
    rows.push(await measureStart(command, directory, profile, limits, compared.length));
  }
  if (!parts.some((part) => loads.includes(part))) return { targets, guarantees, rows };
  if (options.broker !== null) {
    const target = { name: 'Millrace', address: options.broker, pid: options.brokerPid };
    return { targets, guarantees, rows: [...rows, ...(await underLoad(run, [target, ...compared]))] };
  }
  // The pages of a deleted topic can then serve the next round.
  const settings = [...(options.warmPages ? ['log.segment.delete.delay.ms=1000'] : []), ...(syncs === true ? [WITH_SYNCS] : [])];
  const broker = await startMillrace(command, join(directory, 'broker'), settings, { hasTls: parts.includes('tls') });
  try {
    const target = { ...broker, name: 'Millrace' };
    return { targets, guarantees, rows: [...rows, ...(await underLoad(run, [target, ...compared]))] };
  } finally {
    await broker.stop();
  }
}

function comparedTarget({ compare, comparePid }: BenchOptions): Target[] {
  return compare === null ? [] : [{ name: addressText(compare), address: compare, pid: comparePid }];
}

async function underLoad(run: BrokersRun, targets: readonly Target[]): Promise<Row[]> {
  const { parts } = run;
  const bench: Bench = { ...run, targets, warmsPages: run.options.warmPages };
  const rows: Row[] = [];
  if (parts.includes('memory')) rows.push(idleMemory(bench));
  await warmUp(bench);
  if (parts.includes('produce')) rows.push(...(await measureProduce(bench)));
  if (parts.includes('fetch')) rows.push(...(await measureFetch(bench)));
  if (parts.includes('tls')) rows.push(...(await measureTls(bench)));
  if (parts.includes('latency')) rows.push(...(await measureLatency(bench)));
  if (parts.includes('memory')) rows.push(await loadedMemory(bench));
  return rows;
}

/** Warm-up load. Errors are ignored here, because they occur again when the result counts. */
async function warmUp({ targets, generator, profile, progress }: Bench): Promise<void> {
  progress('warm-up');
  const load = {
    kind: 'produce',
    connections: 4,
    requestBytes: 4 * KIB,
    acks: -1,
    inFlight: IN_FLIGHT,
    warmupMs: 0,
    durationMs: profile.brokerWarmupMs,
  } as const;
  await inTurns(targets, 1, async (target) => {
    await onNewTopic(target, 4, (topic) => generator.run({ ...load, ...target.address, topic }));
    return {};
  });
}
