/** Finds the topics that `--include` leaves out, although the saved records or queues need them. */
import { progressTopicOf } from '@millrace/client/internal';
import { DEAD_LETTER_TOPIC_SETTING, defaultDeadLetterTopic } from '@millrace/protocol/internal/dead-letter-names';
import { named } from '@millrace/rules';
import { SCHEMAS_TOPIC, type SavedShareGroup, type SavedTopic } from './manifest.js';
import type { Transfer } from './transfer.js';

/** The topics with the progress of replays, which belongs to a dead-letter topic as the offsets of its groups do. */
export async function progressTopicsOf({ admin }: Transfer, included: readonly string[], all: readonly string[]): Promise<string[]> {
  const leftOut = new Set(all);
  for (const name of included) leftOut.delete(name);
  const candidates = included.map(progressTopicOf).filter((name) => leftOut.has(name));
  if (candidates.length === 0) return [];
  // The topic of a replay is compacted, which sets it apart from most other topics with such a name.
  const described = await admin.describeConfigs(candidates.map((name) => ({ type: 'topic', name, names: ['cleanup.policy'] })));
  return described.filter(({ configs }) => configs[0]?.value === 'compact').map(({ name }) => name);
}

/** Returns a sentence for each topic of the cluster that the backup should have. */
export function omissionsOf(saved: readonly SavedTopic[], groups: readonly SavedShareGroup[], all: readonly string[]): string[] {
  const leftOut = new Set(all);
  for (const { topic } of saved) leftOut.delete(topic);
  const omissions = groups.flatMap(({ group, configs }) => {
    const topic = configs?.[DEAD_LETTER_TOPIC_SETTING] ?? defaultDeadLetterTopic('', group);
    return leftOut.has(topic)
      ? [`The backup lacks the dead letters of share group ${group}. To save them, add ${topic} to --include.`]
      : [];
  });
  const withSchemas = saved.filter(({ partitions }) => partitions.some(({ hasSchemaIds }) => hasSchemaIds)).map(({ topic }) => topic);
  if (withSchemas.length > 0 && leftOut.has(SCHEMAS_TOPIC))
    omissions.push(
      `The backup lacks the schemas for the records of ${named(withSchemas)}. To save them, add ${SCHEMAS_TOPIC} to --include.`,
    );
  return omissions;
}
