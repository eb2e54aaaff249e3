/** OffsetCommit (KIP-211, KIP-848, KIP-516): topics by name, from version 10 on by ID. */
import type { Decoded } from '@millrace/protocol';
import { offsetCommitApi, type OffsetCommitRequest, type OffsetCommitResponse } from '@millrace/protocol/messages/offset-commit';
import { byError, byKey, indexOf } from '../events/requested-changes.js';
import type { BrokerServices } from './services.js';
import { groupContext } from './shared/groups.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';
import { mayCommit, refusedCommit, splitTopic } from './shared/offset-commits.js';

const FIRST_VERSION_WITH_TOPIC_IDS = 10;

export const offsetCommit: AnyHandler = handler(offsetCommitApi, {
  permission: mayCommit,
  async handle(node, request, context): Promise<OffsetCommitResponse> {
    const checked = request.topics.map((requested) => splitTopic(node, requested, context.apiVersion >= FIRST_VERSION_WITH_TOPIC_IDS));
    const known = checked.flatMap(({ topic }) => (topic.partitions.length > 0 ? [topic] : []));
    const committed = known.length === 0 ? { topics: [] } : await commitKnown(node, { ...request, topics: known }, context);
    // The coordinator returns its topics in the given order. Add the partitions that were refused here.
    const inOrder = committed.topics[Symbol.iterator]();
    const topics = checked.flatMap(({ topic, refused }) => {
      const response = topic.partitions.length > 0 ? inOrder.next().value : undefined;
      const partitions = [...(response?.partitions ?? []), ...refused];
      return partitions.length === 0 ? [] : [{ name: topic.name, topicId: topic.topicId, partitions }];
    });
    return { throttleTimeMs: 0, topics };
  },
  changes({ groupId, topics }, response) {
    const nameOf = ({ name, topicId }: { name?: string | undefined; topicId?: string | undefined }): string => name || (topicId ?? '');
    const requested = byKey(topics, nameOf);
    return response.topics.flatMap((topic) => {
      const offsets = byKey((requested.get(nameOf(topic)) ?? requested.get(topic.topicId ?? ''))?.partitions ?? [], indexOf);
      return byError(
        'set offsets',
        { groupId, topic: nameOf(topic) },
        topic.partitions,
        'offsets',
        (index) => offsets.get(index)?.committedOffset,
      );
    });
  },
});

function commitKnown(node: BrokerServices, request: Decoded<OffsetCommitRequest>, context: RequestContext): Promise<OffsetCommitResponse> {
  return node.groups.handle<OffsetCommitResponse>(
    request.groupId,
    (core, given) => core.offsetCommit(request, groupContext(context, given)),
    (errorCode) => refusedCommit(errorCode, request),
  );
}
