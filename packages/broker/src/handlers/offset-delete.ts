/** OffsetDelete (KIP-496): deletes offsets of topics that the group no longer reads. */
import { ErrorCode, type Decoded } from '@millrace/protocol';
import {
  offsetDeleteRequest,
  offsetDeleteResponse,
  type OffsetDeleteRequest,
  type OffsetDeleteResponse,
} from '@millrace/protocol/messages/offset-delete';
import type { BrokerServices } from '../node/broker-services.js';
import { groupContext } from './group-context.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

export const offsetDelete: AnyHandler = handler({
  request: offsetDeleteRequest,
  response: offsetDeleteResponse,
  next: 'after-response',
  async handle(node: BrokerServices, request: Decoded<OffsetDeleteRequest>, context: RequestContext): Promise<OffsetDeleteResponse> {
    const isKnown = (name: string, partition: number) => node.image.topicByName(name)?.partitions[partition] !== undefined;
    const split = request.topics.map((topic) => ({
      known: { ...topic, partitions: topic.partitions.filter(({ partitionIndex }) => isKnown(topic.name, partitionIndex)) },
      unknown: { ...topic, partitions: topic.partitions.filter(({ partitionIndex }) => !isKnown(topic.name, partitionIndex)) },
    }));
    const known = split.flatMap((topic) => (topic.known.partitions.length > 0 ? [topic.known] : []));
    const response = await node.groups.handle<OffsetDeleteResponse>(
      request.groupId,
      (core, given) => core.offsetDelete({ ...request, topics: known }, groupContext(context, given)),
      (errorCode) => ({ errorCode, throttleTimeMs: 0, topics: [] }),
    );
    if (response.errorCode !== ErrorCode.NONE) return response;
    return { ...response, topics: together([...(response.topics ?? []), ...split.map(({ unknown }) => refuse(unknown))]) };
  },
});

function refuse({ name, partitions }: Decoded<OffsetDeleteRequest>['topics'][number]) {
  const errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  return { name, partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })) };
}

/** Merges the entries of each topic, and drops empty ones. */
function together(entries: NonNullable<OffsetDeleteResponse['topics']>): NonNullable<OffsetDeleteResponse['topics']> {
  const topics = new Map<string, (typeof entries)[number]>();
  for (const { name, partitions } of entries) {
    if (partitions.length > 0 && !topics.has(name)) topics.set(name, { name, partitions: [] });
    for (const partition of partitions) topics.get(name)!.partitions.push(partition);
  }
  return [...topics.values()];
}
