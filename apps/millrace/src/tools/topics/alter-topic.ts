/** `millrace topics alter`, which does the jobs of `topics --alter` and `configs --alter` for one topic. */
import type { Admin, ConfigEntry } from '@millrace/admin';
import { inheritedValue } from '@millrace/admin/internal/data-loss';
import type { ClusterPlan, Goal } from '@millrace/balancer';
import { describedConfigs, describedTopics, succeeded, withoutQuotaRetry } from '../../cli/admin-results.js';
import { withAdmin } from '../../cli/cluster.js';
import { keyValues, refuseFlags, type CommonOptions } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError } from '../../cli/tool.js';
import { changeLine } from '../apply/change-line.js';
import type { Change } from '../apply/section.js';
import { FEWER_COPIES, partitionsChange, settingChanges } from '../apply/topic-settings.js';
import { moveFlagNames, type MoveFlags } from '../balance/move-flags.js';
import type { ConfigChange } from '../configs/config-changes.js';

export interface AlterFlags extends CommonOptions, MoveFlags {
  partitions?: number;
  replicationFactor?: number;
  config?: string[];
  deleteConfig?: string[];
}

/** A change that has passed all checks. */
interface Alteration {
  readonly topic: string;
  readonly settings: readonly ConfigChange[];
  /** The changes of the settings and of the partition count. */
  readonly shown: readonly Change[];
  readonly move: Move | null;
}

interface Move {
  readonly goal: Goal;
  readonly plan: ClusterPlan;
  /** Null unless a partition loses replicas. */
  readonly loss: Change | null;
  /** A lower min.insync.replicas must be set before replicas are removed, and a higher one needs its replicas first. */
  readonly lowersMinimumFirst: boolean;
}

const MINIMUM = 'min.insync.replicas';

export async function alterTopic(flags: AlterFlags, io: ToolIo, [topic = '']: readonly string[]): Promise<number> {
  const changes = configChanges(flags);
  if (flags.replicationFactor === undefined) {
    const [, moveFlag] = Object.entries(moveFlagNames).find(([name]) => name !== 'dryRun' && name in flags) ?? [];
    if (moveFlag !== undefined) throw new ToolError(`${moveFlag} needs --replication-factor`);
    if (flags.partitions === undefined && changes.length === 0)
      throw new ToolError(`${io.command} alter: expected --partitions, --replication-factor, --config or --delete-config`);
  }
  const others = { partitions: '--partitions', config: '--config', deleteConfig: '--delete-config' };
  if (flags.cancel) refuseFlags({ ...flags }, others, '--cancel');
  await withAdmin(flags, io, async (admin) => {
    if (flags.cancel) return cancelMove(topic, flags, admin, io);
    // The checks come first, so that a mistake in one flag does not leave the others applied.
    const alteration = await checked(topic, changes, flags, admin, io);
    // A dry run has the marks in its plan, except for the move, whose plan is a table.
    for (const change of [...(flags.dryRun ? [] : alteration.shown), alteration.move?.loss])
      if (change?.dataLoss !== undefined) io.err(`Warning: ${changeLine(change, io, 'err')}`);
    return flags.dryRun ? printAlteration(alteration, flags, io) : carryOut(alteration, flags, admin, io);
  });
  return 0;
}

function configChanges({ config, deleteConfig = [] }: AlterFlags): ConfigChange[] {
  const added = keyValues(config);
  const both = deleteConfig.find((name) => Object.hasOwn(added, name));
  if (both !== undefined) throw new ToolError(`${both} is in both --config and --delete-config`);
  const deleted = [...new Set(deleteConfig)].map((name) => ({ name, value: null }));
  return [...Object.entries(added).map(([name, value]) => ({ name, value })), ...deleted];
}

async function cancelMove(topic: string, flags: AlterFlags, admin: Admin, io: ToolIo): Promise<void> {
  await describedTopics(admin, [topic]);
  const { runGoal } = await import('../balance/run-goal.js');
  await runGoal({ type: 'replication-factor', topics: [topic], replicationFactor: flags.replicationFactor! }, flags, admin, io);
}

/** Changes nothing. */
async function checked(topic: string, settings: readonly ConfigChange[], flags: AlterFlags, admin: Admin, io: ToolIo): Promise<Alteration> {
  const { partitions, deleteConfig } = flags;
  const [described] = await describedTopics(admin, [topic]);
  const current = settings.length === 0 ? null : await currentSettings(topic, flags, admin, io);
  // Brokers accept the deletion of any name.
  const unknown = deleteConfig?.find((name) => current?.has(name) !== true);
  if (unknown !== undefined) throw new ToolError(`--delete-config ${unknown}: topic ${topic} has no such setting`);
  await Promise.all([changeSettings(topic, settings, admin, true), addPartitions(topic, partitions, admin, true)]);
  const effective = settings.filter(({ name, value }) => value !== null || current?.get(name)?.source === 'DYNAMIC_TOPIC_CONFIG');
  const shown =
    current === null
      ? settings.map(({ name, value }): Change => ({ action: 'update', resource: `topic ${topic}`, detail: `${name} -> ${value}` }))
      : (await settingChanges(admin, [{ topic, configs: [...current.values()], changes: effective }], io.nowMs())).get(topic)!;
  if (partitions !== undefined) shown.push(partitionsChange(`topic ${topic}`, described!.partitions.length, partitions));
  return { topic, settings, shown, move: await checkedMove(topic, settings, current?.get(MINIMUM), flags, admin) };
}

/** Null if they cannot be read and only the warnings need them. An ACL can allow a user to change settings, and deny reading them. */
async function currentSettings(topic: string, flags: AlterFlags, admin: Admin, io: ToolIo): Promise<Map<string, ConfigEntry> | null> {
  try {
    return new Map((await describedConfigs(admin, { type: 'topic', name: topic })).map((entry) => [entry.name, entry]));
  } catch (error) {
    if (flags.deleteConfig !== undefined) throw error;
    io.err(`Warning: cannot read the settings of topic ${topic}, so the change is not checked for data loss: ${oneLine(error)}`);
    return null;
  }
}

/** @param minimum today's min.insync.replicas */
async function checkedMove(
  topic: string,
  settings: readonly ConfigChange[],
  minimum: ConfigEntry | undefined,
  flags: AlterFlags,
  admin: Admin,
): Promise<Move | null> {
  const { replicationFactor } = flags;
  if (replicationFactor === undefined) return null;
  const [{ describePlan }, { moveOptions }] = await Promise.all([import('@millrace/balancer'), import('../balance/run-goal.js')]);
  const change = settings.find(({ name }) => name === MINIMUM);
  const planned = change === undefined ? undefined : Number(change.value ?? inheritedValue(minimum) ?? 1);
  const goal: Goal = { type: 'replication-factor', topics: [topic], replicationFactor };
  const plan = await describePlan(admin, goal, { ...moveOptions(flags), ...(planned !== undefined && { minInSyncReplicas: planned }) });
  if (plan.problems.length > 0) throw new ToolError(plan.problems.join(' '));
  const shrinking = plan.moves.find(({ from, to }) => to.length < from.length);
  if (shrinking === undefined) return { goal, plan, loss: null, lowersMinimumFirst: false };
  const detail = `replication factor ${shrinking.from.length} -> ${replicationFactor}`;
  const loss: Change = { action: 'update', resource: `topic ${topic}`, detail, dataLoss: FEWER_COPIES };
  return { goal, plan, loss, lowersMinimumFirst: planned !== undefined && planned < Number(minimum?.value ?? Infinity) };
}

async function printAlteration({ shown, move }: Alteration, flags: AlterFlags, io: ToolIo): Promise<void> {
  if (move !== null) (await import('../balance/run-goal.js')).printPlan(move.plan, flags, io);
  for (const change of shown) io.out(changeLine(change, io));
  if (move === null && shown.length === 0) io.out('There is nothing to change.');
  io.err('This was a dry run, so nothing was changed.');
}

async function carryOut({ topic, settings, move }: Alteration, flags: AlterFlags, admin: Admin, io: ToolIo): Promise<void> {
  // The move can take hours and be interrupted, so it comes before the other settings.
  if (move !== null) {
    const { runGoal } = await import('../balance/run-goal.js');
    const early = settings.filter(({ name }) => move.lowersMinimumFirst && name === MINIMUM);
    await changeSettings(topic, early, admin, false);
    await runGoal(move.goal, flags, admin, io).catch((error: unknown) => {
      // Some partitions may have lost their replicas already, and would refuse writes with the former minimum.
      if (early.length > 0) io.err(`Warning: ${MINIMUM} of topic ${topic} was lowered before the move, and keeps its new value.`);
      throw error;
    });
  }
  await changeSettings(topic, settings, admin, false);
  if (settings.length > 0) io.out(`Completed updating config for topic ${topic}.`);
  // New partitions get the replication factor of the existing ones.
  await addPartitions(topic, flags.partitions, admin, false);
  if (flags.partitions !== undefined) io.out(`Topic ${topic} has ${flags.partitions} partitions now.`);
}

async function changeSettings(name: string, changes: readonly ConfigChange[], admin: Admin, validateOnly: boolean): Promise<void> {
  if (changes.length > 0) succeeded(await admin.alterConfigs([{ type: 'topic', name, changes }], { validateOnly }));
}

async function addPartitions(topic: string, totalCount: number | undefined, admin: Admin, validateOnly: boolean): Promise<void> {
  if (totalCount !== undefined) succeeded(await admin.createPartitions([{ topic, totalCount }], { ...withoutQuotaRetry, validateOnly }));
}
