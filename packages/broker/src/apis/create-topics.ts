/** CreateTopics (KIP-4, KIP-464, KIP-525): creates topics, and returns their settings. */
import { configSourceCodes, describeTopic } from '@millrace/config';
import type { Controller, Decision } from '@millrace/controller';
import { AclOperation, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
import { createTopicsApi, type CreateTopicsRequest, type CreateTopicsResponse } from '@millrace/protocol/messages/create-topics';
import { split } from '../access/guard.js';
import type { DynamicConfig } from '../dynamic-config/dynamic-config.js';
import { createdTopics } from '../events/requested-changes.js';
import { CLUSTER_METADATA_TOPIC } from '../internal-topics.js';
import type { RequestDetails } from '../metadata/controller-requests.js';
import { withinRoom } from '../metadata/partition-room.js';
import { type ControllerHandler, controllerHandler, unchanged } from './shared/controller.js';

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
  handle: (node, request, _, toController) => withinRoom(node, 'topics', request, toController),
  decide: decideCreateTopics,
  refuse,
  changes: createdTopics,
});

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
