/** The settings of internal topics that exist already. They can be from a topology with other windows, or from an operator. */
import type { Admin, NewTopic } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import { ErrorCode } from '@millrace/network-client';
import type { Logger } from '@millrace/platform';
import { DEFAULT_MAX_AGE_MS } from '../state/task-state.js';

export type TopicSettings = Readonly<Record<string, string | undefined>>;

const limitOf = (value: string): number => (Number(value) < 0 ? Infinity : Number(value));
const isShorter = (present: string, needed: string): boolean => limitOf(present) < limitOf(needed);

/** By setting: whether the present value loses records or timestamps that the topology needs. */
const losesData: Readonly<Record<string, (present: string, needed: string) => boolean>> = {
  'retention.ms': isShorter,
  'retention.bytes': isShorter,
  'delete.retention.ms': isShorter,
  'min.compaction.lag.ms': isShorter,
  'cleanup.policy': (present, needed) => present.split(',').some((policy) => !needed.includes(policy.trim())),
  'message.timestamp.type': (present, needed) => present !== needed,
};

/** Leaves out the topics whose settings cannot be read: an application does not need the permission DescribeConfigs. */
export async function describeSettings(admin: Admin, topics: readonly string[], logger?: Logger): Promise<Map<string, TopicSettings>> {
  const settings = new Map<string, TopicSettings>();
  if (topics.length === 0) return settings;
  for (const { name, configs, error } of await admin.describeConfigs(
    [...new Set(topics)].map((topic) => ({ type: 'topic', name: topic })),
  )) {
    if (error === null) settings.set(name, Object.fromEntries(configs.map((config) => [config.name, config.value ?? undefined])));
    // Another instance may have created the topic a moment ago.
    else if (error.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      logger?.warn('cannot check whether an internal topic keeps its records long enough', { topic: name, error: error.message });
  }
  return settings;
}

/** How long local state can be continued from a changelog with these settings. */
export function maxAgeMsOf(settings: TopicSettings | undefined): number {
  return Number(settings?.['delete.retention.ms'] ?? DEFAULT_MAX_AGE_MS);
}

/** Changes the settings that would lose data, and only those: an operator or an instance with longer windows may need the others. */
export async function updateSettings(admin: Admin, planned: readonly NewTopic[], logger: Logger): Promise<void> {
  const described = await describeSettings(
    admin,
    planned.map(({ topic }) => topic),
    logger,
  );
  for (const { topic, configs = {} } of planned) {
    const present = described.get(topic);
    if (present === undefined) continue;
    const retentionBytes = present['retention.bytes'] ?? '-1';
    if (retentionBytes !== '-1' && !('retention.bytes' in configs) && String(configs['cleanup.policy']).includes('delete'))
      logger.warn('an internal topic has retention.bytes, and can lose records that are still needed', { topic, retentionBytes });
    const changes = Object.entries(configs)
      .map(([name, value]) => ({ name, value: String(value) }))
      .filter(({ name, value }) => losesData[name]?.(present[name] ?? value, value));
    if (changes.length === 0) continue;
    const fields = {
      topic,
      found: changes.map(({ name }) => `${name}=${present[name]}`).join(' '),
      needed: changes.map(({ name, value }) => `${name}=${value}`).join(' '),
    };
    const { error } = (await resultsOf(admin.alterConfigs([{ type: 'topic', name: topic, changes }])))[0]!;
    if (error === null) logger.info('changed the settings of an internal topic', fields);
    else
      logger.warn('an internal topic can lose state: give it the needed settings, or allow AlterConfigs', {
        ...fields,
        error: error.message,
      });
  }
}
