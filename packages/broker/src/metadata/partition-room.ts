/**
 * Refuses new partitions for which the file descriptors of a broker would not be enough. Brokers do not know each other's limits, so the one
 * that gets the request applies its own to all.
 */
import { type MetadataImage, type PartitionRegistration, targetReplicationFactor } from '@millrace/metadata';
import type { Platform } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol/internal';
import type { CreatePartitionsRequest, CreatePartitionsResponse } from '@millrace/protocol/messages/create-partitions';
import type { CreateTopicsRequest, CreateTopicsResponse } from '@millrace/protocol/messages/create-topics';
import type { DynamicConfig } from '../dynamic-config/dynamic-config.js';
import { defaultReplicationFactor } from '../dynamic-config/replication-defaults.js';
import { isInternalTopic } from '../internal-topics.js';

/** The limit of the controller for one request. */
const MAX_NEW_PARTITIONS = 10_000;

export interface RoomParts {
  readonly platform: Platform;
  readonly image: MetadataImage;
  readonly dynamicConfig: DynamicConfig;
}

/** Sends the part of a request that has room, and adds the refusals of the rest to this list of its response. */
export function withinRoom<Request, Response>(
  node: RoomParts,
  list: 'topics' | 'results',
  request: Request,
  send: (request: Request) => Promise<Response>,
): Promise<Response> {
  const limit = node.dynamicConfig.broker.isBroker ? (node.platform.files.maxOpenFiles?.() ?? Infinity) : Infinity;
  if (limit === Infinity) return send(request);
  const topics: readonly Wanted[] = (request as CreateTopicsRequest | CreatePartitionsRequest).topics;
  const refused = beyondLimit(node, topics, limit);
  if (refused.size === 0) return send(request);
  const errorMessage = `A broker would have more than ${limit} partitions, which its limit of open files allows. Raise that limit (ulimit -n), or add brokers.`;
  const refusals = Array.from(refused, ({ name }) => ({ name, errorCode: ErrorCode.POLICY_VIOLATION, errorMessage }));
  node.platform.logger.warn(`refusing new partitions: the limit of open files allows ${limit} on a broker`);
  return send({ ...request, topics: topics.filter((topic) => !refused.has(topic)) }).then((response) => {
    return { ...response, [list]: [...(response as CreateTopicsResponse & CreatePartitionsResponse)[list], ...refusals] };
  });
}

type Wanted = CreateTopicsRequest['topics'][number] | CreatePartitionsRequest['topics'][number];

/** Replicas that the controller places count against the room of all brokers, so that adding a broker makes room. */
function beyondLimit(node: RoomParts, topics: readonly Wanted[], limit: number): Set<Wanted> {
  const { image } = node;
  const brokers = Math.max(1, image.brokers.size);
  let replicas = replicaCount(image);
  let held: Map<number, number> | undefined;
  const heldBy = (id: number): number => (held ??= countByBroker(replicaLists(image))).get(id) ?? 0;
  const refused = new Set<Wanted>();
  for (const topic of topics) {
    const added = newReplicas(node, topic, brokers);
    if (added === 0) continue;
    const assigned = countByBroker((topic.assignments ?? []).map(({ brokerIds }) => brokerIds));
    const after = Array.from(assigned, ([id, count]) => [id, heldBy(id) + count] as const);
    const isBeyond = replicas + added > limit * brokers || after.some(([, count]) => count > limit);
    // Groups and transactions must work also on a full cluster.
    if (isBeyond && !isInternalTopic(topic.name)) refused.add(topic);
    else {
      replicas += added;
      for (const [id, count] of after) held?.set(id, count);
    }
  }
  return refused;
}

function* replicaLists({ topics }: MetadataImage): Generator<readonly number[]> {
  for (const { partitions } of topics.byId.values()) for (const { replicas } of partitions) yield replicas;
}

function countByBroker(lists: Iterable<readonly number[]>): Map<number, number> {
  const counts = new Map<number, number>();
  for (const ids of lists) for (const id of ids) counts.set(id, (counts.get(id) ?? 0) + 1);
  return counts;
}

/** 0 for what the controller refuses for another reason. */
function newReplicas({ image, dynamicConfig }: RoomParts, topic: Wanted, brokers: number): number {
  const existing = image.topicByName(topic.name)?.partitions;
  const replicasOf = (partitions: number, factor: number): number =>
    factor > brokers || partitions > MAX_NEW_PARTITIONS ? 0 : Math.max(0, partitions) * factor;
  if ('count' in topic) return replicasOf(topic.count - (existing?.length ?? Infinity), factorOf(existing?.[0]));
  if (existing !== undefined) return 0;
  if (topic.assignments.length > 0) return topic.assignments.reduce((sum, { brokerIds }) => sum + brokerIds.length, 0);
  const { broker } = dynamicConfig;
  const factor = topic.replicationFactor === -1 ? defaultReplicationFactor(broker, image) : Math.max(0, topic.replicationFactor);
  return replicasOf(topic.numPartitions === -1 ? broker.int('num.partitions') : topic.numPartitions, factor);
}

function replicaCount({ topics }: MetadataImage): number {
  let count = 0;
  for (const { partitions } of topics.byId.values()) count += partitions.length * factorOf(partitions[0]);
  return count;
}

function factorOf(partition: PartitionRegistration | undefined): number {
  return partition === undefined ? 0 : targetReplicationFactor(partition);
}
