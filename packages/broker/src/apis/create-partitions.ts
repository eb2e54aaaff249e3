/** CreatePartitions (KIP-195): adds partitions to topics. */
import { AclOperation, ErrorCode } from '@millrace/protocol/internal';
import {
  createPartitionsApi,
  type CreatePartitionsRequest,
  type CreatePartitionsResponse,
} from '@millrace/protocol/messages/create-partitions';
import { checkTopics } from '../access/guard.js';
import { byKey, change } from '../events/requested-changes.js';
import { withinRoom } from '../metadata/partition-room.js';
import { type ControllerHandler, controllerHandler, unchanged } from './shared/controller.js';

export const createPartitions: ControllerHandler = controllerHandler(createPartitionsApi, {
  permission(access, request) {
    const { allowed, refused } = checkTopics(access, AclOperation.ALTER, request.topics, ({ name }) => name);
    if (refused.length === 0) return null;
    const results = refused.map(({ topic: { name }, errorCode }) => ({ name, errorCode }));
    return {
      request: allowed.length === 0 ? null : { ...request, topics: allowed },
      complete: (response) => ({ throttleTimeMs: 0, ...response, results: [...(response?.results ?? []), ...results] }),
    };
  },
  strictMutationsSince: 3,
  handle: (node, request, _, toController) => withinRoom(node, 'results', request, toController),
  decide(controller, request, details) {
    // As in Kafka, a request without time left changes nothing.
    if (request.timeoutMs > 0) return controller.createPartitions(request, details);
    return unchanged(refuse(ErrorCode.REQUEST_TIMED_OUT, request));
  },
  refuse,
  changes({ topics }, { results }) {
    const requested = byKey(topics, ({ name }) => name);
    return results.map((result) =>
      change('add partitions', result, { topic: result.name, partitionCount: requested.get(result.name)?.count }),
    );
  },
});

function refuse(errorCode: number, { topics }: CreatePartitionsRequest): CreatePartitionsResponse {
  return { throttleTimeMs: 0, results: topics.map(({ name }) => ({ name, errorCode })) };
}
