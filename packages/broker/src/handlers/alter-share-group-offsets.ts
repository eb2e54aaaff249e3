/** AlterShareGroupOffsets (KIP-932): an empty share group continues at other offsets. */
import type { ShareOffsetsRefusal, ShareStateInitialization } from '@millrace/coordinator';
import { type Decoded, ErrorCode, errorMessage, ZERO_UUID } from '@millrace/protocol';
import {
  alterShareGroupOffsetsRequest,
  type AlterShareGroupOffsetsRequest,
  alterShareGroupOffsetsResponse,
  type AlterShareGroupOffsetsResponse,
} from '@millrace/protocol/messages/alter-share-group-offsets';
import type { BrokerServices } from '../node/broker-services.js';
import { beginShareStates, ownContext } from '../share-groups/share-group-states.js';
import { supportsShareGroups } from '../share-groups/share-groups.js';
import { type AnyHandler, handler } from './handler.js';

export const alterShareGroupOffsets: AnyHandler = handler({
  request: alterShareGroupOffsetsRequest,
  response: alterShareGroupOffsetsResponse,
  next: 'after-response',
  async handle(node: BrokerServices, request: Decoded<AlterShareGroupOffsetsRequest>): Promise<AlterShareGroupOffsetsResponse> {
    const { groupId, topics } = request;
    if (!supportsShareGroups(node)) return failure(ErrorCode.UNSUPPORTED_VERSION);
    if (groupId === '') return failure(ErrorCode.INVALID_GROUP_ID);
    const offsets = topics.flatMap(({ topicName, partitions }) => {
      const topic = node.image.topicByName(topicName);
      return partitions
        .filter(({ partitionIndex }) => topic?.partitions[partitionIndex] !== undefined)
        .map(({ partitionIndex, startOffset }) => ({ topicId: topic!.id, partition: partitionIndex, startOffset }));
    });
    const decided = await node.groups.handle<ShareStateInitialization[] | ShareOffsetsRefusal>(
      groupId,
      (core, given) => core.alterShareOffsets(groupId, offsets, ownContext(given)),
      (errorCode) => ({ errorCode, errorMessage: errorMessage(errorCode) }),
    );
    if ('errorCode' in decided) return failure(decided.errorCode, decided.errorMessage);
    const results = new Map((await beginShareStates(node, groupId, decided)).map((one) => [`${one.topicId}:${one.partition}`, one]));
    const responses = topics.map(({ topicName, partitions }) => {
      const topicId = node.image.topicByName(topicName)?.id ?? ZERO_UUID;
      return {
        topicName,
        topicId,
        partitions: partitions.map(({ partitionIndex }) => {
          const { errorCode, errorMessage: text } = results.get(`${topicId}:${partitionIndex}`) ?? unknownPartition;
          return { partitionIndex, errorCode, errorMessage: text };
        }),
      };
    });
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, responses };
  },
});

const unknownPartition = {
  errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorMessage: errorMessage(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION),
};

function failure(errorCode: number, text: string | null = errorMessage(errorCode)): AlterShareGroupOffsetsResponse {
  return { throttleTimeMs: 0, errorCode, errorMessage: text, responses: [] };
}
