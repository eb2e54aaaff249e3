/** Runs the whole benchmark. */
import { rmSync, writeFileSync } from 'node:fs';
import { addressText } from '@millrace/text/address';
import { measureBesideLibrdkafka } from './applications/librdkafka.js';
import { loadsOf, measureApplications } from './applications/measure-applications.js';
import { type Address, ArgumentError, type BenchOptions } from './arguments.js';
import { countsTable, measureCounts } from './counts/measure-counts.js';
import { measureLimits } from './limits/measure-limits.js';
import { LoadGenerator } from './load/load-generator.js';
import { describeMachine, machineLine } from './machine.js';
import { respondsToApiVersions } from './macro/broker-calls.js';
import { measureBrokers } from './macro/measure-brokers.js';
import { brokerCommand } from './macro/millrace-process.js';
import { measureMicro } from './micro/measure-micro.js';
import { planOf } from './plan.js';
import { compared, full, type Profile, quick } from './profile.js';
import { brokersTable, failures, ratios, limitsTable, microTable, type Results } from './report.js';
import { summaryTable } from './summary.js';
import { workDirectory } from './work-directory.js';
import { runOverview, runSizing } from './workloads/overview.js';

const NOTE = `Medians of the rounds, lowest–highest in brackets. MB is 10^6 bytes of record batches. "of limit" is the result divided by
the limit in its row. Absolute numbers vary between machines and from minute
to minute, by a factor of two on shared ones: trust ratios of one run.`;

/** Returns the exit code: 1 if something failed. */
export async function runBench(options: BenchOptions, print: (line: string) => void, status: (text: string) => void): Promise<number> {
  const profile = profileOf(options);
  if (options.isOnlySizing) return runSizing(options, profile);
  const isOnlyOverview = options.only.every((part) => part === 'overview');
  const machine = describeMachine();
  await ensureAnswering('--broker', options.broker);
  await ensureAnswering('--compare', options.compare);
  // These parts start brokers of their own, so they would not measure the one that the user has named.
  const leftOut =
    options.broker !== null
      ? ['applications', 'librdkafka', 'counts', 'start', 'tls', 'overview']
      : options.compare !== null
        ? ['applications', 'librdkafka', 'counts', 'overview']
        : [];
  if (options.only.every((part) => leftOut.includes(part)))
    throw new ArgumentError(`--only ${options.only.join()} starts its own brokers: leave out --broker and --compare`);
  if (isOnlyOverview) return runOverview(options, profile);
  const parts = options.only.filter((part) => !leftOut.includes(part));
  // `--only counts` is also a way to get the sizing estimate.
  if (parts.includes('counts') && !parts.includes('overview')) parts.push('overview');
  // The tables need the limits, whatever `--only` says.
  const planned = [...new Set(['limits' as const, ...parts])];
  const plan = planOf(planned, profile, options.compare === null ? 1 : 2, loadsOf({ options }).length);
  const seconds = Math.ceil(plan.reduce((sum, { estimatedMs }) => sum + estimatedMs, 0) / 1000);
  print(`Machine: ${machineLine(machine)}${options.warmPages ? ', with warm pages' : ''}`);
  print(`Plan, about ${seconds} s: ${plan.map(({ part, what }) => `${part} (${what})`).join('; ')}\n`);
  const startMs = performance.now();
  const progress = (text: string): void => status(`[${Math.round((performance.now() - startMs) / 1000)} s of about ${seconds}] ${text}`);
  const directory = workDirectory(options.directory);
  const generator = new LoadGenerator();
  try {
    progress('limits of this machine');
    const limits = await measureLimits(generator, directory, profile);
    print(`${limitsTable(limits)}\n`);
    const command = brokerCommand(options.source);
    const run = { options, parts, profile, limits, generator, directory, command, progress };
    const applications = parts.includes('applications') ? await measureApplications(run) : null;
    if (applications !== null) print(`${brokersTable(applications.targets, applications.rows)}\n${applications.guarantees}\n`);
    if (parts.includes('micro')) progress('codec and batches');
    const micro = parts.includes('micro') ? measureMicro(profile.microMs) : [];
    if (micro.length > 0) print(`${microTable(micro)}\n`);
    const { targets, rows, guarantees } = await measureBrokers(run);
    if (rows.length > 0) print(`${brokersTable(targets, rows)}\n${guarantees}\n\n${NOTE}`);
    const librdkafka = parts.includes('librdkafka') ? await measureBesideLibrdkafka(run) : null;
    if (librdkafka !== null) print(`\n${brokersTable(librdkafka.targets, librdkafka.rows)}\nThe broker runs without syncs.`);
    const counts = parts.includes('counts') ? await measureCounts(run) : [];
    if (counts.length > 0) print(`\n${countsTable(counts)}`);
    const summary = summaryTable(rows, limits);
    if (summary !== null) print(`\n${summary}`);
    const failed = [applications, { targets, rows }, librdkafka].flatMap((table) =>
      table === null ? [] : failures(table.targets, table.rows),
    );
    for (const line of failed) print(`failed: ${line}`);
    const broker = options.broker === null ? command.from : addressText(options.broker);
    const results: Results = {
      takenAt: new Date().toISOString(),
      machine,
      broker,
      profile: options.quick ? 'quick' : 'full',
      warmPages: options.warmPages,
      targets,
      guarantees,
      limits,
      applications,
      librdkafka,
      counts,
      micro,
      rows,
    };
    if (options.json !== null) writeFileSync(options.json, `${JSON.stringify(results, null, 2)}\n`);
    if (options.chart !== null) {
      // Its library is large, and is installed only for this flag.
      const { ratioChart } = await import('./chart.js');
      writeFileSync(options.chart, ratioChart('Millrace relative to the other broker (times and memory inverted)', ratios(rows)));
    }
    const code = parts.includes('overview') ? await runOverview(options, profile) : 0;
    return failed.length > 0 ? 1 : code;
  } finally {
    await generator.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

function profileOf({ quick: isQuick, compare, rounds, durationMs }: BenchOptions): Profile {
  return {
    ...(isQuick ? quick : compare === null ? full : compared),
    ...(rounds !== null && { rounds, latencyRounds: rounds }),
    ...(durationMs !== null && { durationMs, applicationMs: durationMs, overviewMs: durationMs, sizingMs: durationMs }),
  };
}

async function ensureAnswering(flag: string, address: Address | null): Promise<void> {
  if (address === null || (await respondsToApiVersions(address))) return;
  throw new ArgumentError(`${flag}: no broker responds at ${addressText(address)}`);
}
