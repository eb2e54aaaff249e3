/** `npm run soak` runs the whole stack under mixed load and random faults. See tests/README.md. */
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { Admin } from '@millrace/admin';
import { serveMetrics } from '@millrace/metrics';
import { nodePlatform, shareMetrics } from '@millrace/platform';
import { seededRandom } from '@millrace/platform/simulated';
import { Faults } from './faults.js';
import { Figures } from './figures.js';
import { Journal, PATIENCE_MS, until } from './journal.js';
import { DEFAULT_RATE, Load } from './load.js';
import { reportText, type Report } from './report.js';
import { CLIENTS, nodeNames, Stack } from './stack.js';

const USAGE = 'usage: npm run soak -- [--minutes 60] [--seed N] [--rate RECORDS_PER_SECOND] [--out DIRECTORY]';
/** In a shorter run, memory and disk are still warming up. */
const MIN_JUDGED_MINUTES = 20;

const { out, ...options } = readOptions();
const durationMs = options.minutes * 60_000;
const sampleMs = within(1_000, durationMs / 60, 10_000);
mkdirSync(out, { recursive: true });
const dataDirectory = mkdtempSync(join(tmpdir(), 'millrace-soak-'));
const journal = new Journal();
const stack = new Stack(
  {
    dataDirectory,
    logDirectory: out,
    // A reader that stalls for longer loses records. The shortest runs delete nothing, so they do not depend on the speed of the machine.
    retentionMs: options.minutes < 2 ? 4 * PATIENCE_MS : within(60_000, durationMs / 12, PATIENCE_MS),
    sessionMs: within(4_000, durationMs / 60, 9_000),
    scrapeMs: within(2_000, durationMs / 30, 15_000),
  },
  journal,
);
const figures = new Figures(stack);
const faults: Report['faults'][number][] = [];
let load: Load | null = null;
let startMs: number | null = null;
const elapsedMs = (): number => (startMs === null ? 0 : performance.now() - startMs);

process.on('exit', () => stack.remove());
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP']) process.on(signal, () => end(true));
process.on('uncaughtException', (error) => {
  journal.fail(`the soak has crashed: ${error.stack}`);
  end(false);
});
console.log(`seed ${options.seed}; logs and report.json are in ${out}`);
await soak().catch((error) => journal.fail(String(error)));
end(false);

async function soak(): Promise<void> {
  await stack.startNodes();
  const metrics = { setting: 'the metrics of the soak', host: '127.0.0.1', port: stack.port(`${CLIENTS} metrics`) };
  await serveMetrics({ ...nodePlatform(), metrics: shareMetrics() }, metrics);
  load = new Load(stack, journal, options.rate);
  const { admin, ledgers } = load;
  await load.createTopics();
  await stack.startServices();
  await load.start();
  await until('the first record of each reader', () => ledgers.every(({ read }) => read > 0));

  startMs = performance.now();
  const sampling = new AbortController();
  const sampled = journal.repeat('sampling', sampleMs, sampling.signal, async (round) => {
    await journal.retry('sampling', () => figures.sample(elapsedMs() / 1_000, ledgers));
    // Even after kill -9 there is a report.
    if (round % 6 === 0) writeReport('running');
  });
  await injectFaults(admin);
  sampling.abort();
  await Promise.all([sampled, load.finish(), until('Prometheus to scrape all processes', () => stack.isAllScraped())]);
}

/** One fault at a time: with two of three nodes gone, Kafka promises no progress. */
async function injectFaults(admin: Admin): Promise<void> {
  const deck = new Faults(seededRandom(options.seed), within(2_000, durationMs / 24, 20_000));
  const isInSync = async (): Promise<boolean> => {
    const topics = await admin.describeTopics(['events', 'payments', '__consumer_offsets', '__transaction_state']);
    return topics.every(({ error, partitions }) => !error && partitions.every((one) => one.inSyncReplicas.length === nodeNames.length));
  };
  for (;;) {
    const fault = deck.next((ms) => (elapsedMs() + ms) / durationMs);
    const { target, signal, afterMs, forMs } = fault;
    if (faults.length > 0 && elapsedMs() + afterMs + forMs > durationMs) return sleep(Math.max(0, durationMs - elapsedMs()));
    await sleep(afterMs);
    faults.push({ at: new Date().toISOString(), ...fault });
    console.log(`${faults.at(-1)!.at} minute ${(elapsedMs() / 60_000).toFixed(1)}: ${signal} to ${target} for ${forMs} ms`);
    const service = stack.services.get(target)!;
    if (signal === 'SIGSTOP') service.signal(signal);
    else await service.end(signal);
    await sleep(forMs);
    service.signal('SIGCONT');
    // This includes processes that have ended by themselves.
    await Promise.all([...stack.services.values()].filter(({ pid }) => pid === null).map((one) => one.start()));
    await until(`all replicas to be in sync after ${signal} to ${target}`, isInSync);
  }
}

function writeReport(verdict: Report['verdict']): Report {
  const report: Report = {
    verdict,
    options,
    seconds: Math.round(elapsedMs() / 1_000),
    failures: journal.failures.entries,
    errors: journal.errors.entries,
    alerts: [...figures.alerts],
    processorSeconds: figures.processorSeconds,
    readers: (load?.ledgers ?? []).map(({ name, guarantee, acknowledged, read, repeated, lag }) => {
      return { name, guarantee, acknowledged, read, repeated, lag };
    }),
    activities: journal.activities,
    faults,
    figures: figures.list(isJudged()),
  };
  writeFileSync(join(out, 'report.json'), JSON.stringify(report));
  return report;
}

function isJudged(): boolean {
  return Math.min(durationMs, elapsedMs()) >= MIN_JUDGED_MINUTES * 60_000;
}

function end(isInterrupted: boolean): never {
  for (const { kind, of, verdict, medians, limit } of figures.list(isJudged()))
    if (verdict === 'GROWS')
      journal.fail(`${kind} of ${of} grows from ${medians[0]} to ${medians[2]}: expected at most ${limit?.toFixed(1)}`);
  const hasFailed = journal.failures.entries.length > 0;
  const report = writeReport(hasFailed ? 'failed' : isInterrupted ? 'interrupted' : 'passed');
  writeFileSync(join(out, 'report.md'), `${reportText(report)}\n`);
  console.log(`\n${reportText(report)}`);
  stack.remove();
  if (hasFailed) console.log(`The data of the processes stays in ${dataDirectory}`);
  else rmSync(dataDirectory, { recursive: true, force: true, maxRetries: 10 });
  process.exit(report.verdict === 'passed' ? 0 : 1);
}

function readOptions(): Report['options'] & { readonly out: string } {
  try {
    const type = 'string';
    const { values } = parseArgs({ options: { minutes: { type }, seed: { type }, rate: { type }, out: { type } } });
    const number = (name: 'minutes' | 'seed' | 'rate', fallback: number, pattern: RegExp, expected: string): number => {
      const text = values[name] ?? String(fallback);
      if (!pattern.test(text)) throw new Error(`--${name} ${text}: expected ${expected}`);
      return Number(text);
    };
    const time = new Date().toISOString().slice(0, 19).replaceAll(':', '-');
    const read = {
      minutes: number('minutes', 60, /^(?=.*[1-9])\d{1,4}(\.\d+)?$/, 'a number above 0 and below 10000'),
      seed: number('seed', randomInt(1_000_000), /^\d{1,9}$/, 'a whole number of at most 9 digits'),
      rate: number('rate', DEFAULT_RATE, /^[1-9]\d{1,5}$/, 'a whole number from 10 to 999999'),
      out: resolve(values.out ?? join(import.meta.dirname, '../.cache/soak', time)),
    };
    if (process.platform !== 'linux') throw new Error('the soak needs Linux, because it reads /proc');
    if (spawnSync('prometheus', ['--version']).status !== 0) throw new Error('prometheus is not in the PATH: install it');
    return read;
  } catch (error) {
    console.error(`${(error as Error).message}\n${USAGE}`);
    process.exit(2);
  }
}

function within(least: number, value: number, most: number): number {
  return Math.round(Math.min(most, Math.max(least, value)));
}
