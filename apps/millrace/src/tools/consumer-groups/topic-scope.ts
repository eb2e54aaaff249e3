/** `--topic name` means all partitions of a topic, `--topic name:0,2` some of them. */
import type { Admin, TopicPartition } from '@millrace/admin';
import { describedTopics } from '../../cli/admin-results.js';
import { ToolError } from '../../cli/tool.js';

/** @throws Error if a named partition does not exist */
export async function partitionsOfTopics(scopes: readonly string[], admin: Admin): Promise<TopicPartition[]> {
  const { named, whole } = splitScopes(scopes);
  await requirePartitions(named, admin);
  return [...named, ...(await partitionsOfWholeTopics(whole, admin))];
}

/** Separates named partitions from whole topics. */
export function splitScopes(scopes: readonly string[]): { named: TopicPartition[]; whole: string[] } {
  return {
    named: scopes.filter((scope) => scope.includes(':')).flatMap(namedPartitions),
    whole: scopes.filter((scope) => !scope.includes(':')),
  };
}

export async function partitionsOfWholeTopics(topics: readonly string[], admin: Admin): Promise<TopicPartition[]> {
  const described = topics.length === 0 ? [] : await describedTopics(admin, topics);
  return described.flatMap(({ topic, partitions }) => partitions.map(({ partition }) => ({ topic, partition })));
}

/** Without this check, looking up an offset would wait for a partition that does not exist. */
export async function requirePartitions(partitions: readonly TopicPartition[], admin: Admin): Promise<void> {
  if (partitions.length === 0) return;
  const described = await describedTopics(admin, [...new Set(partitions.map(({ topic }) => topic))]);
  const counts = new Map(described.map(({ topic, partitions: all }) => [topic, all.length]));
  const missing = partitions.filter(({ topic, partition }) => partition >= (counts.get(topic) ?? 0));
  if (missing.length > 0)
    throw new Error(`The partitions ${missing.map(({ topic, partition }) => `"${topic}-${partition}"`).join(', ')} do not exist`);
}

function namedPartitions(scope: string): TopicPartition[] {
  const split = scope.lastIndexOf(':');
  const partitions = scope
    .slice(split + 1)
    .split(',')
    .map((text) => {
      if (!/^\d{1,10}$/.test(text.trim())) throw new ToolError(`${scope}: '${text}' is not a partition`);
      return Number(text);
    });
  return [...new Set(partitions)].map((partition) => ({ topic: scope.slice(0, split), partition }));
}
