/** DeleteTopics (KIP-4, KIP-516): deletes topics by name, from version 6 on also by ID. */
import type { Controller, Decision } from '@millrace/controller';
import type { MetadataImage } from '@millrace/metadata';
import { AclOperation, AclResourceType, ErrorCode, errorMessage, ZERO_UUID } from '@millrace/protocol/internal';
import { deleteTopicsApi, type DeleteTopicsRequest, type DeleteTopicsResponse } from '@millrace/protocol/messages/delete-topics';
import type { Access } from '../access/node-authorizer.js';
import { change } from '../events/requested-changes.js';
import type { RequestDetails } from '../metadata/controller-requests.js';
import { type ControllerHandler, controllerHandler, unchanged } from './shared/controller.js';

export const deleteTopics: ControllerHandler = controllerHandler(deleteTopicsApi, {
  permission(access, request, { node: { image } }) {
    if (access.allowsOnCluster(AclOperation.DELETE, false)) return null;
    const refused: DeleteTopicsResponse['responses'] = [];
    const isAllowed = (name: string | null, topicId: string): boolean => {
      const errorCode = deletionError(access, image, name, topicId);
      if (errorCode === null) return true;
      const known = image.topicById(topicId)?.name;
      const visibleName = known !== undefined && access.allows(AclOperation.DESCRIBE, AclResourceType.TOPIC, known, false) ? known : null;
      refused.push({ name: name ?? visibleName, topicId, errorCode, errorMessage: errorMessage(errorCode) });
      return false;
    };
    const topicNames = request.topicNames.filter((name) => isAllowed(name, ZERO_UUID));
    const topics = request.topics.filter(({ name, topicId }) => isAllowed(name, topicId));
    if (refused.length === 0) return null;
    return {
      request: topicNames.length + topics.length === 0 ? null : { ...request, topicNames, topics },
      complete: (response) => ({ throttleTimeMs: 0, ...response, responses: [...(response?.responses ?? []), ...refused] }),
    };
  },
  strictMutationsSince: 5,
  decide: decideDeleteTopics,
  refuse: (errorCode, request, apiVersion) => refusedDeletion(request, apiVersion, errorCode, null),
  changes: (_, { responses }) => responses.map((result) => change('delete topic', result, { topic: result.name ?? result.topicId })),
});

/**
 * Null if the controller may get the entry. An unknown topic needs the permission too, because it may exist when the controller decides. Only
 * clients that may describe a topic learn whether it exists.
 */
function deletionError(access: Access, image: MetadataImage, name: string | null, topicId: string): ErrorCode | null {
  // The controller refuses entries with both a name and an ID, or with neither.
  if ((name === null) === (topicId === ZERO_UUID)) return null;
  if (name !== null && !access.allows(AclOperation.DESCRIBE, AclResourceType.TOPIC, name)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  const topic = name === null ? image.topicById(topicId) : image.topicByName(name);
  if (topic !== undefined)
    return access.allows(AclOperation.DELETE, AclResourceType.TOPIC, topic.name) ? null : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  if (name === null) return ErrorCode.UNKNOWN_TOPIC_ID;
  return access.allows(AclOperation.DELETE, AclResourceType.TOPIC, name, false) ? null : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

function decideDeleteTopics(controller: Controller, request: DeleteTopicsRequest, details: RequestDetails): Decision<DeleteTopicsResponse> {
  const { apiVersion } = details;
  if (!details.deleteTopicEnabled) {
    // Clients before version 3 do not know the error for this (KIP-322).
    const errorCode = apiVersion < 3 ? ErrorCode.INVALID_REQUEST : ErrorCode.TOPIC_DELETION_DISABLED;
    return unchanged(refusedDeletion(request, apiVersion, errorCode, 'Topic deletion is disabled.'));
  }
  const decision = controller.deleteTopics(request, details);
  if (request.timeoutMs === undefined || request.timeoutMs > 0) return decision;
  // As in Kafka, a request without time left changes nothing. If all names are invalid, it reports that instead of the timeout.
  const isWrong = decision.response.responses.every(({ errorCode }) => errorCode === ErrorCode.INVALID_REQUEST);
  return unchanged(isWrong ? decision.response : refusedDeletion(request, apiVersion, ErrorCode.REQUEST_TIMED_OUT, null));
}

function refusedDeletion(
  request: DeleteTopicsRequest,
  apiVersion: number,
  errorCode: number,
  errorMessage: string | null,
): DeleteTopicsResponse {
  const topics: readonly { name?: string | null | undefined; topicId?: string | undefined }[] =
    apiVersion >= 6 ? (request.topics ?? []) : (request.topicNames ?? []).map((name) => ({ name }));
  return {
    throttleTimeMs: 0,
    responses: topics.map(({ name = null, topicId }) => ({ name, ...(topicId !== undefined && { topicId }), errorCode, errorMessage })),
  };
}
