/** Guards of the APIs that administer the cluster, its topics and settings. */
import { ConfigResourceType, type MetadataImage } from '@millrace/metadata';
import { AclOperation, AclResourceType, ErrorCode, errorMessage, ZERO_UUID } from '@millrace/protocol';
import type { AlterConfigsRequest, AlterConfigsResponse } from '@millrace/protocol/messages/alter-configs';
import type { AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse } from '@millrace/protocol/messages/alter-replica-log-dirs';
import type { CreatePartitionsRequest, CreatePartitionsResponse } from '@millrace/protocol/messages/create-partitions';
import type { CreateTopicsRequest, CreateTopicsResponse } from '@millrace/protocol/messages/create-topics';
import type { DeleteTopicsRequest, DeleteTopicsResponse } from '@millrace/protocol/messages/delete-topics';
import type { DescribeConfigsRequest, DescribeConfigsResponse } from '@millrace/protocol/messages/describe-configs';
import type { WriteTxnMarkersRequest, WriteTxnMarkersResponse } from '@millrace/protocol/messages/write-txn-markers';
import { type ControllerRequest, controllerRequest } from '../metadata/controller-requests.js';
import { type AnyGuard, checkTopics, denied, guard, onCluster, split } from './guard.js';
import type { Access } from './node-authorizer.js';

const { ALTER, ALTER_CONFIGS, CLUSTER_ACTION, CREATE, DELETE, DESCRIBE, DESCRIBE_CONFIGS } = AclOperation;
const { GROUP, TOPIC } = AclResourceType;

/** For a request that the controller decides on, and that needs one permission for the cluster. */
export function decidedOnCluster(apiKey: number, operation: number): AnyGuard {
  return onCluster<unknown, unknown>(operation, (request, errorCode, { apiVersion }) => {
    return (controllerRequest(apiKey) as unknown as ControllerRequest<unknown, unknown>).refuse(request, errorCode, apiVersion);
  });
}

export const createTopicsGuard: AnyGuard = guard<CreateTopicsRequest, CreateTopicsResponse>((access, request) => {
  const mayCreateAll = access.allowsOnCluster(CREATE, false);
  const { allowed, denied: refused } = split(request.topics, ({ name }) => mayCreateAll || access.allows(CREATE, TOPIC, name));
  const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  const withoutSettings = { configs: [], numPartitions: -1, replicationFactor: -1, topicConfigErrorCode: errorCode };
  return {
    request: allowed.length === 0 ? null : { ...request, topics: allowed },
    complete: (response) => ({
      throttleTimeMs: 0,
      ...response,
      topics: [
        ...(response?.topics ?? []).map((topic) =>
          topic.errorCode !== ErrorCode.NONE || access.allows(DESCRIBE_CONFIGS, TOPIC, topic.name, false)
            ? topic
            : { ...topic, ...withoutSettings },
        ),
        ...refused.map(({ name }) => ({ name, errorCode, errorMessage: 'Authorization failed.' })),
      ],
    }),
  };
});

export const deleteTopicsGuard: AnyGuard = guard<DeleteTopicsRequest, DeleteTopicsResponse>((access, request, { node: { image } }) => {
  if (access.allowsOnCluster(DELETE, false)) return null;
  const refused: DeleteTopicsResponse['responses'] = [];
  const isAllowed = (name: string | null, topicId: string): boolean => {
    const errorCode = deletionError(access, image, name, topicId);
    if (errorCode === null) return true;
    const known = image.topicById(topicId)?.name;
    const visibleName = known !== undefined && access.allows(DESCRIBE, TOPIC, known, false) ? known : null;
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
});

/**
 * Null if the controller may get the entry. An unknown topic needs the permission too, because it may exist when the controller decides. Only
 * clients that may describe a topic learn whether it exists.
 */
function deletionError(access: Access, image: MetadataImage, name: string | null, topicId: string): ErrorCode | null {
  // The controller refuses entries with both a name and an ID, or with neither.
  if ((name === null) === (topicId === ZERO_UUID)) return null;
  if (name !== null && !access.allows(DESCRIBE, TOPIC, name)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  const topic = name === null ? image.topicById(topicId) : image.topicByName(name);
  if (topic !== undefined) return access.allows(DELETE, TOPIC, topic.name) ? null : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  if (name === null) return ErrorCode.UNKNOWN_TOPIC_ID;
  return access.allows(DELETE, TOPIC, name, false) ? null : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

export const createPartitionsGuard: AnyGuard = guard<CreatePartitionsRequest, CreatePartitionsResponse>((access, request, context) =>
  checkTopics(
    {
      operation: ALTER,
      topicsOf: ({ topics }) => topics,
      nameOf: ({ name }) => name,
      withTopics: (all, topics) => ({ ...all, topics }),
      refuse: ({ name }, errorCode) => ({ name, errorCode }),
      add: (response: CreatePartitionsResponse | null, refused) => ({
        throttleTimeMs: 0,
        ...response,
        results: [...(response?.results ?? []), ...refused],
      }),
    },
    access,
    request,
    context,
  ),
);

interface ConfigResource {
  readonly resourceType: number;
  readonly resourceName: string;
}

/** Null if the client may do this to the settings of a resource. */
function configError(access: Access, operation: number, { resourceType, resourceName }: ConfigResource): ErrorCode | null {
  if (resourceType === ConfigResourceType.TOPIC) {
    return access.allows(operation, TOPIC, resourceName) ? null : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  }
  if (resourceType === ConfigResourceType.GROUP) {
    return access.allows(operation, GROUP, resourceName) ? null : ErrorCode.GROUP_AUTHORIZATION_FAILED;
  }
  return access.allowsOnCluster(operation) ? null : ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
}

function refuseConfigs<Resource extends ConfigResource>(access: Access, operation: number, resources: readonly Resource[]) {
  const errors = new Map(resources.map((resource) => [resource, configError(access, operation, resource)]));
  const { allowed, denied: refused } = split(resources, (resource) => errors.get(resource) === null);
  const results = refused.map((resource) => {
    const errorCode = errors.get(resource) ?? ErrorCode.NONE;
    return { errorCode, errorMessage: errorMessage(errorCode), resourceType: resource.resourceType, resourceName: resource.resourceName };
  });
  return { allowed, results };
}

/** AlterConfigs and IncrementalAlterConfigs. */
export const alterConfigsGuard: AnyGuard = guard<AlterConfigsRequest, AlterConfigsResponse>((access, request) => {
  const { allowed, results } = refuseConfigs(access, ALTER_CONFIGS, request.resources);
  if (results.length === 0) return null;
  return {
    request: allowed.length === 0 ? null : { ...request, resources: allowed },
    complete: (response) => ({ throttleTimeMs: 0, responses: [...(response?.responses ?? []), ...results] }),
  };
});

export const describeConfigsGuard: AnyGuard = guard<DescribeConfigsRequest, DescribeConfigsResponse>((access, request) => {
  const { allowed, results } = refuseConfigs(access, DESCRIBE_CONFIGS, request.resources);
  if (results.length === 0) return null;
  return {
    request: allowed.length === 0 ? null : { ...request, resources: allowed },
    complete: (response) => ({
      throttleTimeMs: 0,
      results: [...(response?.results ?? []), ...results.map((result) => ({ ...result, configs: [] }))],
    }),
  };
});

export const alterReplicaLogDirsGuard: AnyGuard = onCluster<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse>(
  ALTER,
  ({ dirs }, errorCode) => ({
    throttleTimeMs: 0,
    results: dirs.flatMap(({ topics }) =>
      topics.map(({ name, partitions }) => ({
        topicName: name,
        partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode })),
      })),
    ),
  }),
);

/** Coordinators end transactions, and administrators those that hang. */
export const writeTxnMarkersGuard: AnyGuard = guard<WriteTxnMarkersRequest, WriteTxnMarkersResponse>((access, { markers }) => {
  if (access.allowsOnCluster(ALTER, false) || access.allowsOnCluster(CLUSTER_ACTION)) return null;
  const errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
  return denied({
    markers: markers.map(({ producerId, topics }) => ({
      producerId,
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode })),
      })),
    })),
  });
});
