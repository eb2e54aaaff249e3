/** `millrace topics alter`, which does the jobs of `topics --alter` and `configs --alter` for one topic. */
import type { Admin } from '@millrace/admin';
import { describedConfigs, describedTopics, succeeded, withoutQuotaRetry } from '../../cli/admin-results.js';
import { withAdmin } from '../../cli/cluster.js';
import { keyValues, refuseFlags, type CommonOptions } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import { moveFlagNames, type MoveFlags } from '../balance/move-flags.js';
import type { ConfigChange } from '../configs/config-changes.js';

export interface AlterFlags extends CommonOptions, MoveFlags {
  partitions?: number;
  replicationFactor?: number;
  config?: string[];
  deleteConfig?: string[];
}

export async function alterTopic(flags: AlterFlags, io: ToolIo, [topic = '']: readonly string[]): Promise<number> {
  const changes = configChanges(flags);
  if (flags.replicationFactor === undefined) {
    const [, moveFlag] = Object.entries(moveFlagNames).find(([name]) => name in flags) ?? [];
    if (moveFlag !== undefined) throw new ToolError(`${moveFlag} needs --replication-factor`);
    if (flags.partitions === undefined && changes.length === 0)
      throw new ToolError(`${io.command} alter: expected --partitions, --replication-factor, --config or --delete-config`);
  }
  const others = { partitions: '--partitions', config: '--config', deleteConfig: '--delete-config' };
  if (flags.dryRun || flags.cancel) refuseFlags({ ...flags }, others, flags.dryRun ? '--dry-run' : '--cancel');
  await withAdmin(flags, io, (admin) => applyChanges(topic, changes, flags, admin, io));
  return 0;
}

function configChanges({ config, deleteConfig = [] }: AlterFlags): ConfigChange[] {
  const added = keyValues(config);
  const both = deleteConfig.find((name) => Object.hasOwn(added, name));
  if (both !== undefined) throw new ToolError(`${both} is in both --config and --delete-config`);
  const deleted = [...new Set(deleteConfig)].map((name) => ({ name, value: null }));
  return [...Object.entries(added).map(([name, value]) => ({ name, value })), ...deleted];
}

async function applyChanges(topic: string, changes: readonly ConfigChange[], flags: AlterFlags, admin: Admin, io: ToolIo): Promise<void> {
  const { partitions, replicationFactor, deleteConfig } = flags;
  const resource = { type: 'topic', name: topic } as const;
  const changeSettings = async (validateOnly: boolean): Promise<void> => {
    if (changes.length === 0) return;
    succeeded(await admin.alterConfigs([{ ...resource, changes }], { validateOnly }));
    if (!validateOnly) io.out(`Completed updating config for topic ${topic}.`);
  };
  const addPartitions = async (validateOnly: boolean): Promise<void> => {
    if (partitions === undefined) return;
    succeeded(await admin.createPartitions([{ topic, totalCount: partitions }], { ...withoutQuotaRetry, validateOnly }));
    if (!validateOnly) io.out(`Topic ${topic} has ${partitions} partitions now.`);
  };
  const moveReplicas = async (): Promise<void> => {
    if (replicationFactor === undefined) return;
    const { runGoal } = await import('../balance/run-goal.js');
    await runGoal({ type: 'replication-factor', topics: [topic], replicationFactor }, flags, admin, io);
  };
  // The checks come first, so that a mistake in one flag does not leave the others applied.
  const [[described], known] = await Promise.all([
    describedTopics(admin, [topic]),
    deleteConfig === undefined ? [] : describedConfigs(admin, resource),
  ]);
  // Brokers accept the deletion of any name.
  const unknown = deleteConfig?.find((name) => !known.some((entry) => entry.name === name));
  if (unknown !== undefined) throw new ToolError(`--delete-config ${unknown}: topic ${topic} has no such setting`);
  await Promise.all([changeSettings(true), addPartitions(true)]);
  // A higher min.insync.replicas needs its replicas first, and a lower one must come before they are removed.
  const losesReplicas = (replicationFactor ?? Infinity) < (described?.partitions[0]?.replicas.length ?? 0);
  const early = changes.filter(({ name }) => losesReplicas && name === 'min.insync.replicas');
  if (early.length > 0) succeeded(await admin.alterConfigs([{ ...resource, changes: early }]));
  // The move can still be refused, so it comes before the other settings.
  await moveReplicas();
  await changeSettings(false);
  // New partitions get the replication factor of the existing ones.
  await addPartitions(false);
}
