/** StreamsGroupHeartbeat (KIP-1071): a member joins a streams group, gets its tasks, and leaves. The broker creates missing internal topics. */
import { checkTopicName } from '@millrace/controller';
import { type StreamsGroupHeartbeatResult, StreamsStatusCode } from '@millrace/coordinator';
import { AclOperation, AclResourceType, type Decoded, ErrorCode } from '@millrace/protocol';
import {
  streamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatRequest,
  streamsGroupHeartbeatResponse,
  type StreamsGroupHeartbeatResponse,
} from '@millrace/protocol/messages/streams-group-heartbeat';
import { refusedHeartbeat, topicsOfTopology } from '../access/streams-guards.js';
import { isInternalTopic } from '../metadata/internal-topics.js';
import type { BrokerServices } from '../node/broker-services.js';
import { groupContext } from './group-context.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

export const streamsGroupHeartbeat: AnyHandler = handler({
  request: streamsGroupHeartbeatRequest,
  response: streamsGroupHeartbeatResponse,
  next: 'after-response',
  async handle(
    node: BrokerServices,
    request: Decoded<StreamsGroupHeartbeatRequest>,
    context: RequestContext,
  ): Promise<StreamsGroupHeartbeatResponse> {
    if (!supportsStreamsGroups(node)) return refusedHeartbeat(ErrorCode.UNSUPPORTED_VERSION);
    const problem = request.topology === null ? null : problemOf(topicsOfTopology(request.topology));
    if (problem !== null) return refusedHeartbeat(ErrorCode.STREAMS_INVALID_TOPOLOGY, problem);
    const { response, topicsToCreate } = await node.groups.handle<StreamsGroupHeartbeatResult>(
      request.groupId,
      (core, given) => core.streamsGroupHeartbeat(request, groupContext(context, given)),
      (errorCode) => ({ response: refusedHeartbeat(errorCode), topicsToCreate: [] }),
    );
    return topicsToCreate.length === 0 ? response : withDetail(response, createTopics(node, topicsToCreate, response, context));
  },
});

/** Older clusters have the feature only after `millrace features upgrade`. */
export function supportsStreamsGroups(node: BrokerServices): boolean {
  return node.settings.groupProtocols.has('streams') && node.image.featureLevel('streams.version') >= 1;
}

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
