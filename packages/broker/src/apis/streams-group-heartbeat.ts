/** StreamsGroupHeartbeat (KIP-1071): a member joins a streams group, gets its tasks, and leaves. The broker creates missing internal topics. */
import { checkTopicName } from '@millrace/controller';
import { type StreamsGroupHeartbeatResult, StreamsStatusCode } from '@millrace/coordinator';
import { AclOperation, AclResourceType, ErrorCode, errorMessage } from '@millrace/protocol/internal';
import { streamsGroupHeartbeatApi, type StreamsGroupHeartbeatResponse } from '@millrace/protocol/messages/streams-group-heartbeat';
import { denied } from '../access/guard.js';
import { isInternalTopic } from '../internal-topics.js';
import type { BrokerServices } from './services.js';
import { groupContext } from './shared/groups.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';
import { supportsStreamsGroups, topicsOfTopology } from './shared/streams-groups.js';

export const streamsGroupHeartbeat: AnyHandler = handler(streamsGroupHeartbeatApi, {
  /** The handler checks who may create internal topics. */
  permission(access, { groupId, topology }) {
    if (!access.allows(AclOperation.READ, AclResourceType.GROUP, groupId))
      return denied(refusedHeartbeat(ErrorCode.GROUP_AUTHORIZATION_FAILED));
    const names = topology === null ? [] : topicsOfTopology(topology);
    return names.every((name) => access.allows(AclOperation.DESCRIBE, AclResourceType.TOPIC, name))
      ? null
      : denied(refusedHeartbeat(ErrorCode.TOPIC_AUTHORIZATION_FAILED));
  },
  async handle(node, request, context): Promise<StreamsGroupHeartbeatResponse> {
    if (!supportsStreamsGroups(node)) return refusedHeartbeat(ErrorCode.UNSUPPORTED_VERSION);
    const problem = request.topology === null ? null : problemOf(topicsOfTopology(request.topology));
    if (problem !== null) return refusedHeartbeat(ErrorCode.STREAMS_INVALID_TOPOLOGY, problem);
    const { response, topicsToCreate } = await node.groups.handleFromMember<StreamsGroupHeartbeatResult>(
      request,
      context.connection,
      (core, given) => core.streamsGroupHeartbeat(request, groupContext(context, given)),
      (errorCode) => ({ response: refusedHeartbeat(errorCode), topicsToCreate: [] }),
    );
    const detail = topicsToCreate.length === 0 ? null : createTopics(node, topicsToCreate, response, context);
    return node.groups.withNextHeartbeat('streams', request, withDetail(response, detail));
  },
});

function problemOf(topics: readonly string[]): string | null {
  const internal = topics.filter(isInternalTopic);
  if (internal.length > 0) return `A topology cannot use Kafka's internal topics: ${internal.join(', ')}.`;
  const invalid = topics.filter((name) => checkTopicName(name) !== null);
  return invalid.length > 0 ? `Invalid topic names: ${invalid.join(', ')}.` : null;
}

/** Returns why the topics cannot be created, or null. */
function createTopics(
  node: BrokerServices,
  topics: StreamsGroupHeartbeatResult['topicsToCreate'],
  { heartbeatIntervalMs }: StreamsGroupHeartbeatResponse,
  { access }: RequestContext,
): string | null {
  const mayCreateAll = access.allowsOnCluster(AclOperation.CREATE, false);
  const denied = topics.filter(({ name }) => !mayCreateAll && !access.allows(AclOperation.CREATE, AclResourceType.TOPIC, name));
  if (denied.length > 0) return `Unauthorized to CREATE on topics ${denied.map(({ name }) => name).join(', ')}.`;
  const failures = node.streamsTopics.create(node, topics, 2 * heartbeatIntervalMs);
  return failures.size === 0 ? null : `Creation failed: ${Array.from(failures, ([name, reason]) => `${name} (${reason})`).join(', ')}.`;
}

/** Adds the reason to the status that names the missing topics. */
function withDetail(response: StreamsGroupHeartbeatResponse, detail: string | null): StreamsGroupHeartbeatResponse {
  if (detail === null) return response;
  const status = (response.status ?? []).map((one) =>
    one.statusCode === StreamsStatusCode.MISSING_INTERNAL_TOPICS ? { ...one, statusDetail: `${one.statusDetail}; ${detail}` } : one,
  );
  return { ...response, status };
}

function refusedHeartbeat(errorCode: number, message: string | null = errorMessage(errorCode)): StreamsGroupHeartbeatResponse {
  return {
    throttleTimeMs: 0,
    errorCode,
    errorMessage: message,
    memberId: '',
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    acceptableRecoveryLagLegacy: 0,
    taskOffsetIntervalMs: 0,
    status: [],
    endpointInformationEpoch: 0,
  };
}
