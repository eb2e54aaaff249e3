/** How topics are named in the target cluster, and which topics are MirrorMaker's own. */
import { ConfigError } from '@millrace/connect';

export interface ReplicationPolicy {
  remoteTopic(source: string, topic: string): string;
  /** The cluster that a topic was copied from; null if it is not a copy. */
  sourceOf(topic: string): string | null;
  /** The name in the cluster that the topic was copied from. */
  upstreamTopic(topic: string): string;
  offsetSyncsTopic(cluster: string): string;
  checkpointsTopic(cluster: string): string;
  isInternal(topic: string): boolean;
  isHeartbeats(topic: string): boolean;
}

export const HEARTBEATS_TOPIC = 'heartbeats';

/** @throws ConfigError for another class than the two of Kafka */
export function replicationPolicy(options: {
  readonly 'source.cluster.alias': string;
  readonly 'replication.policy.class': string;
  readonly 'replication.policy.separator': string;
  readonly 'replication.policy.internal.topic.separator.enabled': boolean;
}): ReplicationPolicy {
  const name = options['replication.policy.class'].split('.').at(-1);
  if (name !== 'DefaultReplicationPolicy' && name !== 'IdentityReplicationPolicy')
    throw new ConfigError(
      `replication.policy.class=${options['replication.policy.class']}: expected DefaultReplicationPolicy or IdentityReplicationPolicy`,
    );
  const separator = options['replication.policy.separator'];
  const inner = options['replication.policy.internal.topic.separator.enabled'] ? separator : '.';
  const prefixOf = (topic: string): string | null =>
    separator !== '' && topic.includes(separator) ? topic.slice(0, topic.indexOf(separator)) : null;
  const withoutPrefix = (topic: string): string => topic.slice(topic.indexOf(separator) + separator.length);
  const isHeartbeats = (topic: string): boolean =>
    topic === HEARTBEATS_TOPIC || (separator !== '' && topic.endsWith(separator + HEARTBEATS_TOPIC));
  /** With the identity policy only heartbeats are renamed, so that they say where they come from. */
  const isRenamed = (topic: string): boolean => name === 'DefaultReplicationPolicy' || isHeartbeats(topic);
  return {
    remoteTopic: (source, topic) => (isRenamed(topic) ? source + separator + topic : topic),
    sourceOf: (topic) => (isRenamed(topic) ? prefixOf(topic) : options['source.cluster.alias']),
    upstreamTopic: (topic) => (isRenamed(topic) && prefixOf(topic) !== null ? withoutPrefix(topic) : topic),
    offsetSyncsTopic: (cluster) => `mm2-offset-syncs${inner}${cluster}${inner}internal`,
    checkpointsTopic: (cluster) => `${cluster}${inner}checkpoints${inner}internal`,
    // Other topics that end in `internal` belong to users (KIP-1074).
    isInternal: (topic) =>
      /^(?:__|\.)/.test(topic) ||
      [inner, '.'].some((mark) => topic.endsWith(topic.startsWith('mm2') ? `${mark}internal` : `${mark}checkpoints${mark}internal`)),
    isHeartbeats,
  };
}
