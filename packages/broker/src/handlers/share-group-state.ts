/** The APIs of the share coordinator (KIP-932). Other brokers use them: the leaders of partitions and the group coordinators. */
import type { Decoded } from '@millrace/protocol';
import {
  decideShareState,
  deleteShareState,
  initializeShareState,
  readShareState,
  readShareStateSummary,
  type ShareStateOperation,
  type ShareStateRequest,
  type ShareStateResponse,
  writeShareState,
} from '../coordinators/share-state.js';
import type { BrokerServices } from '../node/broker-services.js';
import { type AnyHandler, handler } from './handler.js';

export const initializeShareGroupState: AnyHandler = stateHandler(initializeShareState);
export const readShareGroupState: AnyHandler = stateHandler(readShareState);
export const writeShareGroupState: AnyHandler = stateHandler(writeShareState);
export const deleteShareGroupState: AnyHandler = stateHandler(deleteShareState);
export const readShareGroupStateSummary: AnyHandler = stateHandler(readShareStateSummary);

function stateHandler<Data extends { partition: number }, Result extends { partition: number }>(
  operation: ShareStateOperation<Data, Result>,
): AnyHandler {
  const { request, response } = operation.api;
  return handler<ShareStateRequest<Data>, ShareStateResponse<Result>>({
    request,
    response,
    next: 'after-response',
    async handle(node: BrokerServices, message: Decoded<ShareStateRequest<Data>>): Promise<ShareStateResponse<Result>> {
      const { groupId, topics } = message as { groupId: string; topics: { topicId: string; partitions: Decoded<Data>[] }[] };
      // As in Kafka, an incomplete request gets an empty response.
      if (groupId === '' || topics.some(({ partitions }) => partitions.length === 0)) return { results: [] };
      const results = topics.map(async ({ topicId, partitions }) => {
        const keyOf = (data: Decoded<Data>) => ({ groupId, topicId, partition: (data as { partition: number }).partition });
        return { topicId, partitions: await Promise.all(partitions.map((data) => decideShareState(node, operation, keyOf(data), data))) };
      });
      return { results: await Promise.all(results) };
    },
  });
}
