/**
 * Streams deletes the records of its repartition topics once it has processed them, and a scheduler those of its schedule topic. Their effect
 * is then in other topics, so a backup needs only the records from the application's saved position on.
 */
import { isScheduleTopic } from '@millrace/config/schedule-topics';
import { partitionKey } from '@millrace/network-client';
import { isRepartitionTopicOf } from '@millrace/rules/reset-plan';
import type { Position } from './manifest.js';

/** Returns the first offset that a restore needs of each such partition, by `partitionKey`. */
export function neededOffsets(positions: readonly Position[]): ReadonlyMap<string, number> {
  return new Map(positions.filter(isOfOwnTopic).map(({ topic, partition, offset }) => [partitionKey(topic, partition), offset]));
}

function isOfOwnTopic({ group, topic }: Position): boolean {
  return topic === group ? isScheduleTopic(topic) : isRepartitionTopicOf(group, topic);
}
