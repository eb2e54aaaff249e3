/** Guards of the APIs that read and write topics. */
import { AclOperation, AclResourceType, ErrorCode, errorMessage, ZERO_UUID } from '@millrace/protocol';
import type { DeleteRecordsRequest, DeleteRecordsResponse } from '@millrace/protocol/messages/delete-records';
import type { DescribeProducersRequest, DescribeProducersResponse } from '@millrace/protocol/messages/describe-producers';
import type { ListOffsetsRequest, ListOffsetsResponse } from '@millrace/protocol/messages/list-offsets';
import type { OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse } from '@millrace/protocol/messages/offset-for-leader-epoch';
import type { ProduceRequest, ProduceResponse } from '@millrace/protocol/messages/produce';
import { CloseConnection } from '../handlers/handler.js';
import { hasTransactional } from '../handlers/transactional-batches.js';
import { type AnyGuard, checkTopics, denied, guard, type GuardContext } from './guard.js';

const { DELETE, DESCRIBE, READ, WRITE, CLUSTER_ACTION } = AclOperation;

/** The name of a topic that a request names by its ID from some version on. Undefined if there is no such topic. */
export function topicName(topic: { name: string; topicId: string }, { node }: GuardContext): string | undefined {
  return topic.topicId === ZERO_UUID ? topic.name : node.image.topicById(topic.topicId)?.name;
}

export const produceGuard: AnyGuard = guard<ProduceRequest, ProduceResponse>((access, request, context) => {
  const { transactionalId, acks } = request;
  const refuse = (topic: (typeof request.topicData)[number], errorCode: ErrorCode) => ({
    name: topic.name,
    topicId: topic.topicId,
    partitionResponses: topic.partitionData.map(({ index }) => ({ index, errorCode, baseOffset: -1 })),
  });
  // Without a response, a closed connection is the only sign of an error.
  const refused = (response: ProduceResponse): ProduceResponse => {
    if (acks === 0) throw new CloseConnection('acks=0 and the client may not write to all topics of the request');
    return response;
  };
  const mayWriteId = (): boolean => transactionalId !== null && access.allows(WRITE, AclResourceType.TRANSACTIONAL_ID, transactionalId);
  if (hasTransactional(request) && !mayWriteId()) {
    return denied(refused({ responses: request.topicData.map((topic) => refuse(topic, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)) }));
  }
  return checkTopics<ProduceRequest, ProduceResponse, (typeof request.topicData)[number], ReturnType<typeof refuse>>(
    {
      operation: WRITE,
      topicsOf: ({ topicData }) => topicData,
      nameOf: topicName,
      referencesOf: ({ partitionData }) => partitionData.length,
      withTopics: (all, topicData) => ({ ...all, topicData }),
      refuse,
      add: (response, topics) => refused({ ...response, responses: [...(response?.responses ?? []), ...topics] }),
    },
    access,
    request,
    context,
  );
});

export const listOffsetsGuard: AnyGuard = guard<ListOffsetsRequest, ListOffsetsResponse>((access, request, context) =>
  checkTopics(
    {
      operation: DESCRIBE,
      topicsOf: ({ topics }) => topics,
      nameOf: ({ name }) => name,
      withTopics: (all, topics) => ({ ...all, topics }),
      refuse: ({ name, partitions }, errorCode) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
      }),
      add: (response: ListOffsetsResponse | null, refused) => ({ ...response, topics: [...(response?.topics ?? []), ...refused] }),
    },
    access,
    request,
    context,
  ),
);

export const deleteRecordsGuard: AnyGuard = guard<DeleteRecordsRequest, DeleteRecordsResponse>((access, request, context) =>
  checkTopics(
    {
      operation: DELETE,
      topicsOf: ({ topics }) => topics,
      nameOf: ({ name }) => name,
      withTopics: (all, topics) => ({ ...all, topics }),
      refuse: ({ name, partitions }, errorCode) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, lowWatermark: -1, errorCode })),
      }),
      add: (response: DeleteRecordsResponse | null, refused) => ({ throttleTimeMs: 0, topics: [...(response?.topics ?? []), ...refused] }),
    },
    access,
    request,
    context,
  ),
);

export const offsetForLeaderEpochGuard: AnyGuard = guard<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse>(
  (access, request, context) => {
    if (access.allowsOnCluster(CLUSTER_ACTION, false)) return null;
    return checkTopics(
      {
        operation: DESCRIBE,
        topicsOf: ({ topics }) => topics,
        nameOf: ({ topic }) => topic,
        withTopics: (all, topics) => ({ ...all, topics }),
        refuse: ({ topic, partitions }, errorCode) => ({
          topic,
          partitions: partitions.map(({ partition }) => ({ partition, errorCode })),
        }),
        add: (response: OffsetForLeaderEpochResponse | null, refused) => ({
          throttleTimeMs: 0,
          topics: [...(response?.topics ?? []), ...refused],
        }),
      },
      access,
      request,
      context,
    );
  },
);

export const describeProducersGuard: AnyGuard = guard<DescribeProducersRequest, DescribeProducersResponse>((access, request, context) =>
  checkTopics(
    {
      operation: READ,
      topicsOf: ({ topics }) => topics,
      nameOf: ({ name }) => name,
      withTopics: (all, topics) => ({ ...all, topics }),
      refuse: ({ name, partitionIndexes }, errorCode) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({
          partitionIndex,
          errorCode,
          errorMessage: errorMessage(errorCode),
          activeProducers: [],
        })),
      }),
      add: (response: DescribeProducersResponse | null, refused) => ({
        throttleTimeMs: 0,
        topics: [...(response?.topics ?? []), ...refused],
      }),
    },
    access,
    request,
    context,
  ),
);
