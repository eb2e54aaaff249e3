/** `millrace log-damage`: the damaged offsets that brokers know of, and the way to give up those that no replica has. */
import { setTimeout } from 'node:timers/promises';
import type { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal/results-of';
import {
  formatOffsetRange,
  hasFullList,
  MAX_LISTED,
  type PartitionOffsets,
  parseOffsetRange,
  reportedDamage,
  reportedUnwritable,
  SKIP_ABORT_SETTING,
  SKIP_COMMIT_SETTING,
  SKIP_DAMAGED_SETTING,
  UNDECIDED_TRANSACTIONS_ENTRY,
} from '@millrace/config/offset-ranges';
import type { Command } from 'commander';
import { describedConfigs, describedTopics } from '../cli/admin-results.js';
import { withAdmin } from '../cli/cluster.js';
import { type CommonOptions, parseFlags, toolCommand, withBootstrap, withJson } from '../cli/command.js';
import type { ToolIo } from '../cli/io.js';
import { printJson } from '../cli/output.js';
import { type Tool, ToolError } from '../cli/tool.js';

interface LogDamageOptions extends CommonOptions {
  skip?: string;
  commit?: string;
  abort?: string;
  force?: boolean;
}

/** The transactions that the operator has decided, each as the range of its intact records. */
interface Decisions {
  readonly commit: readonly string[];
  readonly abort: readonly string[];
}

type Entries = Awaited<ReturnType<typeof describedConfigs>>;

interface Damage extends PartitionOffsets {
  readonly broker: number;
  readonly isUnrepairable: boolean;
}

const CHECK_MS = 250;
/** Five minutes, because a broker writes the whole segment again. */
const MAX_CHECKS = 1200;

export const logDamageTool: Tool = {
  async run(args, io) {
    const options = parseFlags<LogDamageOptions>(logDamageCommand(io), args);
    const ranges = options.skip === undefined ? undefined : rangesOf('--skip', options.skip);
    for (const flag of ['force', 'commit', 'abort'] as const)
      if (ranges === undefined && options[flag] !== undefined) throw new ToolError(`--${flag} requires --skip`);
    const decisions = decisionsOf(options);
    await withAdmin(options, io, async (admin) => {
      const reports = ranges === undefined ? await reportsOf(admin) : [];
      const damage = ranges === undefined ? damageIn(reports) : await skip(admin, ranges, decisions, options.force === true);
      for (const { broker } of reports.filter(({ entries }) => hasFullList(entries)))
        io.err(`WARN: Broker ${broker} lists only its first ${MAX_LISTED} ranges or replicas of each kind, and may have more.`);
      if (options.json) return printJson(io, damage);
      if (damage.length === 0) io.out('No running broker knows of damage.');
      for (const one of damage) {
        const state = ranges !== undefined ? 'skipped' : one.isUnrepairable ? 'no intact copy' : 'being repaired';
        io.out(`${formatOffsetRange(one)} on broker ${one.broker}: ${state}`);
      }
      for (const { broker, entries } of reports)
        for (const name of reportedUnwritable(entries)) io.out(`${name} on broker ${broker}: cannot append, the disk is full`);
    });
    return 0;
  },
  commands: (io) => ({ '': logDamageCommand(io) }),
};

function logDamageCommand(io: ToolIo): Command {
  return withJson(withBootstrap(toolCommand('List corrupt offset ranges, or skip those that no replica has intact.', io)))
    .option('--skip <topic-partition:first-last,…>', 'permanently discard the unrepairable records in these ranges')
    .option('--commit <topic-partition:first-last,…>', 'commit these transactions, if --skip says that it cannot decide them')
    .option('--abort <topic-partition:first-last,…>', 'abort these transactions, if --skip says that it cannot decide them')
    .option('--force', 'skip even if a replica that may have the records is down');
}

function rangesOf(flag: string, list: string | undefined): PartitionOffsets[] {
  return (list?.split(',') ?? []).map((text) => {
    const range = parseOffsetRange(text.trim());
    if (range === null) throw new ToolError(`${flag} contains ${text}: expected topic-partition:first-last, such as orders-0:120-139`);
    return range;
  });
}

function decisionsOf(options: LogDamageOptions): Decisions {
  const commit = rangesOf('--commit', options.commit).map(formatOffsetRange);
  const abort = rangesOf('--abort', options.abort).map(formatOffsetRange);
  const both = commit.find((name) => abort.includes(name));
  if (both !== undefined) throw new ToolError(`${both} is in both --commit and --abort`);
  return { commit, abort };
}

async function runningBrokers(admin: Admin): Promise<number[]> {
  return (await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId).toSorted((left, right) => left - right);
}

/** The settings of each running broker, among which it reports its damage. */
async function reportsOf(admin: Admin): Promise<{ broker: number; entries: Entries }[]> {
  const brokers = await runningBrokers(admin);
  return Promise.all(
    brokers.map(async (broker) => ({ broker, entries: await describedConfigs(admin, { type: 'broker', name: String(broker) }) })),
  );
}

function damageIn(reports: readonly { broker: number; entries: Entries }[]): Damage[] {
  return reports.flatMap(({ broker, entries }) => reportedDamage(entries).map((range) => ({ broker, ...range })));
}

/** Returns what was skipped. */
async function skip(admin: Admin, ranges: readonly PartitionOffsets[], decisions: Decisions, isForced: boolean): Promise<Damage[]> {
  const named = damageIn(await reportsOf(admin)).filter((one) => ranges.some((range) => covers(range, one)));
  const lost = named.filter(({ isUnrepairable }) => isUnrepairable);
  const running = await runningBrokers(admin);
  for (const range of ranges) {
    const name = formatOffsetRange(range);
    if (!named.some((one) => covers(range, one)))
      throw new ToolError(`${name} includes no whole range without an intact copy. Run millrace log-damage to list the ranges`);
    if (!lost.some((one) => covers(range, one)))
      throw new ToolError(`the brokers are still looking for a copy of ${name}. Try again when millrace log-damage says "no intact copy"`);
    const [topic] = await describedTopics(admin, [range.topic]);
    const down = topic?.partitions.find(({ partition }) => partition === range.partition)?.replicas.find((id) => !running.includes(id));
    if (down !== undefined && !isForced) throw new ToolError(`broker ${down} is down and may have ${name}. Start it, or add --force`);
  }
  const value = [...new Set(lost.map(formatOffsetRange))].join(',');
  await setSkipped(admin, value, decisions);
  try {
    for (let checks = 0; !(await isSkipped(admin, lost, decisions)); checks++) {
      if (checks === MAX_CHECKS)
        throw new ToolError(
          `the brokers have not skipped ${value}. Name all listed ranges of the partition, and see the logs of the brokers`,
        );
      await setTimeout(CHECK_MS);
    }
  } finally {
    // The permission must not apply to a later topic with the same name.
    await setSkipped(admin, '', { commit: [], abort: [] });
  }
  return lost;
}

/** @throws ToolError if a broker waits for a decision that the operator has not made */
async function isSkipped(admin: Admin, lost: readonly Damage[], { commit, abort }: Decisions): Promise<boolean> {
  const reports = await reportsOf(admin);
  const names = reports.flatMap(
    ({ entries }) => entries.find(({ name }) => name === UNDECIDED_TRANSACTIONS_ENTRY)?.value?.split(',') ?? [],
  );
  const undecided = [...new Set(names)].filter(
    (name) =>
      lost.some(({ topic, partition }) => name.startsWith(`${topic}-${partition}:`)) && !commit.includes(name) && !abort.includes(name),
  );
  if (undecided.length > 0)
    throw new ToolError(
      `the damaged offsets may include the markers of the transactions with the records ${undecided.join(',')}, and nothing says how they ended. ` +
        'Run the command again, and name each of these ranges in --commit or --abort',
    );
  return !damageIn(reports).some((one) => lost.some((range) => covers(one, range)));
}

async function setSkipped(admin: Admin, ranges: string, { commit, abort }: Decisions): Promise<void> {
  const values = { [SKIP_DAMAGED_SETTING]: ranges, [SKIP_COMMIT_SETTING]: commit.join(','), [SKIP_ABORT_SETTING]: abort.join(',') };
  const changes = Object.entries(values).map(([name, value]) => ({ name, value: value === '' ? null : value }));
  const [result] = await resultsOf(admin.alterConfigs([{ type: 'broker', name: '', changes }]));
  if (result?.error) throw new ToolError(`cannot change ${SKIP_DAMAGED_SETTING}: ${result.error.message}`);
}

function covers(outer: PartitionOffsets, inner: PartitionOffsets): boolean {
  if (outer.topic !== inner.topic || outer.partition !== inner.partition) return false;
  return outer.firstOffset <= inner.firstOffset && inner.lastOffset <= outer.lastOffset;
}
