/** CreateTopics (KIP-4, KIP-464, KIP-525): creates topics, and returns their settings. */
import { configSourceCodes, describeTopic } from '@millrace/config';
import type { Controller, Decision } from '@millrace/controller';
import { sleep } from '@millrace/platform/waiting';
import { AclOperation, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
import { createTopicsApi, type CreateTopicsRequest, type CreateTopicsResponse } from '@millrace/protocol/messages/create-topics';
import { split } from '../access/guard.js';
import type { DynamicConfig } from '../dynamic-config/dynamic-config.js';
import { createdTopics } from '../events/requested-changes.js';
import { CLUSTER_METADATA_TOPIC } from '../internal-topics.js';
import type { RequestDetails } from '../metadata/controller-requests.js';
import { withinRoom } from '../metadata/partition-room.js';
import type { RequestContext } from './handler.js';
import type { NodeServices } from './services.js';
import { type ControllerHandler, controllerHandler, unchanged } from './shared/controller.js';

const RETRY_MS = 200;
/** Of the request's timeout. The client must get the reason before it gives up. */
const WAIT_SHARE = 0.9;

export const createTopics: ControllerHandler = controllerHandler(createTopicsApi, {
  permission(access, request) {
    const mayCreateAll = access.allowsOnCluster(AclOperation.CREATE, false);
    const { allowed, denied: refused } = split(
      request.topics,
      ({ name }) => mayCreateAll || access.allows(AclOperation.CREATE, AclResourceType.TOPIC, name),
    );
    const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    const withoutSettings = { configs: [], numPartitions: -1, replicationFactor: -1, topicConfigErrorCode: errorCode };
    return {
      request: allowed.length === 0 ? null : { ...request, topics: allowed },
      complete: (response) => ({
        throttleTimeMs: 0,
        ...response,
        topics: [
          ...(response?.topics ?? []).map((topic) =>
            topic.errorCode !== ErrorCode.NONE || access.allows(AclOperation.DESCRIBE_CONFIGS, AclResourceType.TOPIC, topic.name, false)
              ? topic
              : { ...topic, ...withoutSettings },
          ),
          ...refused.map(({ name }) => ({ name, errorCode, errorMessage: 'Authorization failed.' })),
        ],
      }),
    };
  },
  strictMutationsSince: 6,
  handle: (node, request, context, toController) =>
    withinRoom(node, 'topics', request, (part) =>
      node.settings.listenerKind(context.listenerName) === 'controller'
        ? toController(part)
        : whenBrokersRegistered(node, part, context, toController),
    ),
  decide: decideCreateTopics,
  refuse,
  changes: createdTopics,
});

/**
 * Repeats the creation of topics that wait for a broker to register, because most clients would not. It must not wait in the controller,
 * where it would delay the other requests of the broker that has sent it.
 */
async function whenBrokersRegistered(
  { platform: { clock, timers } }: NodeServices,
  request: CreateTopicsRequest,
  { connection }: RequestContext,
  toController: (part: CreateTopicsRequest) => Promise<CreateTopicsResponse>,
): Promise<CreateTopicsResponse> {
  const endMs = clock.monotonic() + WAIT_SHARE * (request.timeoutMs ?? 0) - RETRY_MS;
  let response = await toController(request);
  for (;;) {
    const waiting = new Set(response.topics.flatMap(({ name, errorCode }) => (errorCode === ErrorCode.LEADER_NOT_AVAILABLE ? [name] : [])));
    if (waiting.size === 0) return response;
    const isOver = clock.monotonic() >= endMs;
    if (!isOver) await sleep(timers, RETRY_MS);
    if (isOver || connection.isClosed) {
      const topics = response.topics.map((topic) =>
        waiting.has(topic.name) ? { ...topic, errorCode: ErrorCode.REQUEST_TIMED_OUT } : topic,
      );
      return { ...response, topics };
    }
    const later = await toController({ ...request, topics: request.topics.filter(({ name }) => waiting.has(name)) });
    // A client would repeat the whole request after this error, and find the other topics created.
    if (later.topics.some(({ errorCode }) => errorCode === ErrorCode.NOT_CONTROLLER)) continue;
    const results = new Map(later.topics.map((topic) => [topic.name, topic]));
    response = { ...later, topics: response.topics.map((topic) => results.get(topic.name) ?? topic) };
  }
}

function refuse(errorCode: number, { topics }: CreateTopicsRequest): CreateTopicsResponse {
  return { throttleTimeMs: 0, topics: topics.map(({ name }) => ({ name, errorCode, errorMessage: null })) };
}

function decideCreateTopics(controller: Controller, request: CreateTopicsRequest, details: RequestDetails): Decision<CreateTopicsResponse> {
  if (request.timeoutMs !== undefined && request.timeoutMs <= 0) return unchanged(createTopicsOutOfTime(request));
  const topics = request.topics.filter((topic) => topic.name !== CLUSTER_METADATA_TOPIC);
  const decision = controller.createTopics({ ...request, topics }, details);
  const prohibited = request.topics
    .filter((topic) => topic.name === CLUSTER_METADATA_TOPIC)
    .map(({ name }) => ({
      name,
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage: `Creation of internal topic ${name} is prohibited.`,
    }));
  const response = { ...decision.response, topics: [...decision.response.topics, ...prohibited] };
  if (details.apiVersion >= 5) addSettings(response, request, details.dynamicConfig);
  return { ...decision, response };
}

// Since version 5 the response lists the settings in effect (KIP-525).
function addSettings(response: CreateTopicsResponse, request: CreateTopicsRequest, { broker }: DynamicConfig): void {
  const requested = new Map(request.topics.map((topic) => [topic.name, topic.configs]));
  for (const topic of response.topics) {
    topic.configs = [];
    if (topic.errorCode !== ErrorCode.NONE) continue;
    const overrides = (requested.get(topic.name) ?? []).flatMap(({ name, value }) => (value === null ? [] : [[name, value] as const]));
    topic.configs = describeTopic(Object.fromEntries(overrides), broker).map((setting) => ({
      name: setting.name,
      value: setting.value,
      readOnly: setting.readOnly,
      configSource: configSourceCodes[setting.source],
      isSensitive: setting.isSensitive,
    }));
  }
}

// Kafka reports duplicate names only if the request has no other names. Otherwise it reports the timeout.
function createTopicsOutOfTime({ topics }: CreateTopicsRequest): CreateTopicsResponse {
  const counts = new Map<string, number>();
  for (const { name } of topics) counts.set(name, (counts.get(name) ?? 0) + 1);
  if ([...counts.values()].some((count) => count === 1)) return refuse(ErrorCode.REQUEST_TIMED_OUT, { topics });
  const duplicate = { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'Duplicate topic name.' };
  return { throttleTimeMs: 0, topics: Array.from(counts.keys(), (name) => ({ name, ...duplicate })) };
}
