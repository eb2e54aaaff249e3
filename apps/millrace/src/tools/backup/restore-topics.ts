/** Creates the topics of a backup, so that they accept its records unchanged. */
import type { Admin } from '@millrace/admin';
import { defaultReplicas, registeredBrokers, resultsOf } from '@millrace/admin/internal';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { ToolError } from '../../cli/tool.js';
import { describeEachConfig } from '../batches.js';
import { SCHEMAS_TOPIC, type SavedTopic } from './manifest.js';
import type { Target } from './restore-partition.js';
import type { PlannedTopic } from './restore-plan.js';
import { requireAll, type Transfer } from './transfer.js';

/** These settings would refuse old records or replace their timestamps, so topics get them after their records. */
export const lateSetting: RegExp = /^(?:message\.timestamp\.|confluent\.)/;

const LONG_MAX = '9223372036854775807';
/** These stand in for a topic's late settings. The defaults of the brokers can be stricter than the topic was. */
const whileRestoring = Object.entries({
  'message.timestamp.type': 'CreateTime',
  'message.timestamp.before.max.ms': LONG_MAX,
  'message.timestamp.after.max.ms': LONG_MAX,
});

/** Creates missing topics and partitions. Existing topics keep their settings. */
export async function createTopics({ admin, io }: Transfer, topics: readonly PlannedTopic[], replicas: number | undefined): Promise<void> {
  let target: TargetReplicas | undefined;
  // The topics are created in turn, so that a setting that the cluster refuses leaves the later ones to the next run.
  for (const { topic, partitions, configs, replicationFactor: before, existing } of topics) {
    if (existing !== null) {
      if (existing.partitions.length < partitions.length)
        requireAll(await resultsOf(admin.createPartitions([{ topic, totalCount: partitions.length }])), () => `add partitions to ${topic}`);
      continue;
    }
    const replicationFactor = replicas ?? restoredReplicas(before, (target ??= await targetReplicas(admin, topic)));
    if (replicationFactor < (replicas ?? before))
      io.err(`${topic} had ${before} replicas and gets ${replicationFactor}, one for each broker.`);
    const early = Object.fromEntries([
      ...Object.entries(configs).filter(([name]) => !lateSetting.test(name)),
      ...whileRestoring.filter(([name]) => name in configs),
    ]);
    const [created] = await resultsOf(admin.createTopics([{ topic, partitions: partitions.length, replicationFactor, configs: early }]));
    // A registry that is starting creates its topic too.
    if (topic === SCHEMAS_TOPIC && created?.error?.code === ErrorCode.TOPIC_ALREADY_EXISTS) continue;
    if (created?.error)
      throw new ToolError(
        `Cannot create ${topic}: ${created.error.message} Change it with --config or --replication-factor, or leave it out with --include.`,
      );
  }
}

interface TargetReplicas {
  readonly byDefault: number;
  readonly brokers: number;
}

async function targetReplicas(admin: Admin, topic: string): Promise<TargetReplicas> {
  const byDefault = await defaultReplicas(admin, topic).catch((error: unknown) => {
    if (!(error instanceof KafkaError)) throw error;
    throw new ToolError(`${error.message} To restore without waiting, add --replication-factor.`);
  });
  return { byDefault: byDefault ?? 1, brokers: await registeredBrokers(admin) };
}

/** The backup of a single node must not leave one copy in a cluster of three. */
function restoredReplicas(saved: number, { byDefault, brokers }: TargetReplicas): number {
  return Math.max(byDefault, Math.min(saved, brokers));
}

/** @throws ToolError if a topic would replace the timestamps of its records */
export async function checkTimestampTypes({ admin }: Transfer, targets: readonly Target[]): Promise<void> {
  await describeEachConfig(admin, 'topic', [...new Set(targets.map(({ topic }) => topic))], ({ name: topic, configs }) => {
    if (configs.some(({ name, value }) => name === 'message.timestamp.type' && value === 'LogAppendTime'))
      throw new ToolError(
        `${topic} would replace the timestamps of the backup. First run \`millrace topics alter ${topic} --config message.timestamp.type=CreateTime\`.`,
      );
  });
}

export async function applyLateSettings({ admin }: Transfer, topics: readonly SavedTopic[]): Promise<void> {
  await mapConcurrently(topics, async ({ topic, configs }) => {
    const changes = Object.entries(configs).flatMap(([name, value]) => (lateSetting.test(name) ? [{ name, value }] : []));
    if (changes.length > 0)
      requireAll(await resultsOf(admin.alterConfigs([{ type: 'topic', name: topic, changes }])), () => `change the settings of ${topic}`);
  });
}
