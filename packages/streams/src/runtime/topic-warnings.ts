/** Warns about topics that an earlier topology has left behind, and about a dead-letter topic that is an input. */
import { warn } from '@millrace/platform/warnings';
import { changelogName } from '../task/stream-task.js';
import { sinkTopics, sourceTopics } from './internal-topics.js';
import { offsetRanges, type TopicCheck } from './topic-records.js';

const changelogSuffix = /-changelog$/;
const repartitionSuffix = /-repartition$|-subscription-(registration|response)(-\d+)?-topic$/i;

/** A store that has got another name begins empty, and nothing else shows that. */
export async function warnOfUnusedChangelogs(check: TopicCheck): Promise<void> {
  const filled = (await offsetRanges(check.admin, await unusedChangelogs(check))).filter(({ start, end }) => start < end);
  for (const topic of new Set(filled.map((range) => range.topic)))
    warn(
      check.logger,
      'MLR_UNUSED_CHANGELOG',
      'the topology does not use a changelog of this application, so its store was removed or begins empty under another name. To keep the state, give the store this name. Otherwise delete the topic when you need no rollback',
      { fields: { topic, store: storeOfChangelog(check.applicationId, topic) } },
    );
}

export function unusedChangelogs(check: TopicCheck): Promise<string[]> {
  return unusedTopics(check, changelogSuffix);
}

export function unusedRepartitions(check: TopicCheck): Promise<string[]> {
  return unusedTopics(check, repartitionSuffix);
}

export function storeOfChangelog(applicationId: string, topic: string): string {
  return topic.slice(applicationId.length + 1).replace(changelogSuffix, '');
}

/** It is no error, because a topology can report its own dead letters, or try them again. */
export function warnOfDeadLetterInput({ topology, applicationId, logger }: TopicCheck, topic: string): void {
  const inputs = topology.subtopologies().flatMap((subtopology) => sourceTopics(topology, applicationId, subtopology));
  if (!inputs.includes(topic)) return;
  warn(
    logger,
    'MLR_DEAD_LETTER_INPUT',
    'the deadLetterTopic is an input of the topology, so a record that always fails there comes back for ever. Choose another topic',
    { fields: { topic } },
  );
}

async function unusedTopics({ admin, topology, applicationId }: TopicCheck, suffix: RegExp): Promise<string[]> {
  const used = new Set([...topology.stores.keys()].map((store) => changelogName(topology, applicationId, store)));
  for (const subtopology of topology.subtopologies()) {
    for (const topic of sourceTopics(topology, applicationId, subtopology)) used.add(topic);
    for (const topic of sinkTopics(topology, applicationId, subtopology)) used.add(topic);
  }
  const prefix = `${applicationId}-`;
  const present = (await admin.listTopics()).map(({ topic }) => topic);
  const unused = present.filter((topic) => topic.startsWith(prefix) && suffix.test(topic) && !used.has(topic));
  if (unused.length === 0) return [];
  // The topics of the application 'orders-eu' also begin with 'orders-'.
  const others = (await admin.listGroups()).map(({ groupId }) => groupId).filter((groupId) => groupId.startsWith(prefix));
  return unused.filter((topic) => !others.some((other) => topic.startsWith(`${other}-`)));
}
