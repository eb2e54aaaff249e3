/**
 * The table of requests that a controller handles, each with its decision. Requests come from the controller listener or from the broker in
 * the same process. `ControllerChannel` finds the active controller.
 */
import { configSourceCodes, describeTopic } from '@millrace/config';
import type { Controller, Decision, DecisionContext } from '@millrace/controller';
import { api, type Api } from '@millrace/network-client';
import { ErrorCode } from '@millrace/protocol';
import {
  allocateProducerIdsRequest,
  allocateProducerIdsResponse,
  type AllocateProducerIdsRequest,
  type AllocateProducerIdsResponse,
} from '@millrace/protocol/messages/allocate-producer-ids';
import {
  alterClientQuotasRequest,
  alterClientQuotasResponse,
  type AlterClientQuotasRequest,
  type AlterClientQuotasResponse,
} from '@millrace/protocol/messages/alter-client-quotas';
import {
  alterConfigsRequest,
  alterConfigsResponse,
  type AlterConfigsRequest,
  type AlterConfigsResponse,
} from '@millrace/protocol/messages/alter-configs';
import {
  alterPartitionRequest,
  alterPartitionResponse,
  type AlterPartitionRequest,
  type AlterPartitionResponse,
} from '@millrace/protocol/messages/alter-partition';
import {
  alterPartitionReassignmentsRequest,
  alterPartitionReassignmentsResponse,
  type AlterPartitionReassignmentsRequest,
  type AlterPartitionReassignmentsResponse,
} from '@millrace/protocol/messages/alter-partition-reassignments';
import {
  assignReplicasToDirsRequest,
  assignReplicasToDirsResponse,
  type AssignReplicasToDirsRequest,
  type AssignReplicasToDirsResponse,
} from '@millrace/protocol/messages/assign-replicas-to-dirs';
import {
  brokerHeartbeatRequest,
  brokerHeartbeatResponse,
  type BrokerHeartbeatRequest,
  type BrokerHeartbeatResponse,
} from '@millrace/protocol/messages/broker-heartbeat';
import {
  brokerRegistrationRequest,
  brokerRegistrationResponse,
  type BrokerRegistrationRequest,
  type BrokerRegistrationResponse,
} from '@millrace/protocol/messages/broker-registration';
import {
  controllerRegistrationRequest,
  controllerRegistrationResponse,
  type ControllerRegistrationRequest,
  type ControllerRegistrationResponse,
} from '@millrace/protocol/messages/controller-registration';
import {
  createPartitionsRequest,
  createPartitionsResponse,
  type CreatePartitionsRequest,
  type CreatePartitionsResponse,
} from '@millrace/protocol/messages/create-partitions';
import {
  createTopicsRequest,
  createTopicsResponse,
  type CreateTopicsRequest,
  type CreateTopicsResponse,
} from '@millrace/protocol/messages/create-topics';
import {
  deleteTopicsRequest,
  deleteTopicsResponse,
  type DeleteTopicsRequest,
  type DeleteTopicsResponse,
} from '@millrace/protocol/messages/delete-topics';
import {
  describeQuorumRequest,
  describeQuorumResponse,
  type DescribeQuorumRequest,
  type DescribeQuorumResponse,
} from '@millrace/protocol/messages/describe-quorum';
import {
  electLeadersRequest,
  electLeadersResponse,
  type ElectLeadersRequest,
  type ElectLeadersResponse,
} from '@millrace/protocol/messages/elect-leaders';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
  type IncrementalAlterConfigsRequest,
  type IncrementalAlterConfigsResponse,
} from '@millrace/protocol/messages/incremental-alter-configs';
import {
  listPartitionReassignmentsRequest,
  listPartitionReassignmentsResponse,
  type ListPartitionReassignmentsRequest,
  type ListPartitionReassignmentsResponse,
} from '@millrace/protocol/messages/list-partition-reassignments';
import {
  unregisterBrokerRequest,
  unregisterBrokerResponse,
  type UnregisterBrokerRequest,
  type UnregisterBrokerResponse,
} from '@millrace/protocol/messages/unregister-broker';
import {
  unregisterControllerRequest,
  unregisterControllerResponse,
  type UnregisterControllerRequest,
  type UnregisterControllerResponse,
} from '@millrace/protocol/messages/unregister-controller';
import {
  createAclsRequest,
  createAclsResponse,
  type CreateAclsRequest,
  type CreateAclsResponse,
} from '@millrace/protocol/messages/create-acls';
import {
  deleteAclsRequest,
  deleteAclsResponse,
  type DeleteAclsRequest,
  type DeleteAclsResponse,
} from '@millrace/protocol/messages/delete-acls';
import {
  alterUserScramCredentialsRequest,
  alterUserScramCredentialsResponse,
  type AlterUserScramCredentialsRequest,
  type AlterUserScramCredentialsResponse,
} from '@millrace/protocol/messages/alter-user-scram-credentials';
import {
  createDelegationTokenRequest,
  createDelegationTokenResponse,
  type CreateDelegationTokenRequest,
  type CreateDelegationTokenResponse,
} from '@millrace/protocol/messages/create-delegation-token';
import {
  expireDelegationTokenRequest,
  expireDelegationTokenResponse,
  type ExpireDelegationTokenRequest,
  type ExpireDelegationTokenResponse,
} from '@millrace/protocol/messages/expire-delegation-token';
import {
  renewDelegationTokenRequest,
  renewDelegationTokenResponse,
  type RenewDelegationTokenRequest,
  type RenewDelegationTokenResponse,
} from '@millrace/protocol/messages/renew-delegation-token';
import {
  updateFeaturesRequest,
  updateFeaturesResponse,
  type UpdateFeaturesRequest,
  type UpdateFeaturesResponse,
} from '@millrace/protocol/messages/update-features';
import type { DynamicConfig } from '../dynamic-config/dynamic-config.js';
import type { VoterChangeMessage } from '@millrace/raft';
import { CLUSTER_METADATA_TOPIC } from './internal-topics.js';
import { addRaftVoter, addVoterFromWire, removeRaftVoter, removeVoterFromWire } from './raft-wire.js';

/** The first version of CreateDelegationToken and DescribeDelegationToken that names who asked for a token (KIP-373). */
export const FIRST_VERSION_WITH_REQUESTER = 3;

/** The context of a decision. */
export interface RequestDetails extends DecisionContext {
  readonly apiVersion: number;
  /** The client; empty for requests of brokers. */
  readonly user: string;
  readonly dynamicConfig: DynamicConfig;
  readonly deleteTopicEnabled: boolean;
  readonly hasAuthorizer: boolean;
}

export interface ControllerRequest<Request, Response> {
  readonly api: Api<Request, Response>;
  /** Whether brokers forward such requests of clients to the controller, in an Envelope (KIP-590). */
  readonly isForwarded: boolean;
  decide(controller: Controller, request: Request, details: RequestDetails): Decision<Response>;
  /** For requests that the quorum decides on, not the controller. */
  readonly voterChange?: (request: Request) => VoterChangeMessage;
  /** Builds the response for a request that failed as a whole, for example because no controller can be reached. */
  refuse(request: Request, errorCode: number, apiVersion: number): Response;
}

/** Requests of brokers and controllers. */
export const brokerRegistration: Api<BrokerRegistrationRequest, BrokerRegistrationResponse> = api(
  brokerRegistrationRequest,
  brokerRegistrationResponse,
  { keepsBytes: false },
);
export const brokerHeartbeat: Api<BrokerHeartbeatRequest, BrokerHeartbeatResponse> = api(brokerHeartbeatRequest, brokerHeartbeatResponse, {
  keepsBytes: false,
});
export const controllerRegistration: Api<ControllerRegistrationRequest, ControllerRegistrationResponse> = api(
  controllerRegistrationRequest,
  controllerRegistrationResponse,
  { keepsBytes: false },
);
export const alterPartition: Api<AlterPartitionRequest, AlterPartitionResponse> = api(alterPartitionRequest, alterPartitionResponse, {
  keepsBytes: false,
});
export const allocateProducerIds: Api<AllocateProducerIdsRequest, AllocateProducerIdsResponse> = api(
  allocateProducerIdsRequest,
  allocateProducerIdsResponse,
  { keepsBytes: false },
);
export const assignReplicasToDirs: Api<AssignReplicasToDirsRequest, AssignReplicasToDirsResponse> = api(
  assignReplicasToDirsRequest,
  assignReplicasToDirsResponse,
  { keepsBytes: false },
);
/** Requests of clients. */
export const createTopics: Api<CreateTopicsRequest, CreateTopicsResponse> = api(createTopicsRequest, createTopicsResponse, {
  keepsBytes: false,
});
export const deleteTopics: Api<DeleteTopicsRequest, DeleteTopicsResponse> = api(deleteTopicsRequest, deleteTopicsResponse, {
  keepsBytes: false,
});
export const createPartitions: Api<CreatePartitionsRequest, CreatePartitionsResponse> = api(
  createPartitionsRequest,
  createPartitionsResponse,
  { keepsBytes: false },
);
export const alterClientQuotas: Api<AlterClientQuotasRequest, AlterClientQuotasResponse> = api(
  alterClientQuotasRequest,
  alterClientQuotasResponse,
  { keepsBytes: false },
);
export const alterConfigs: Api<AlterConfigsRequest, AlterConfigsResponse> = api(alterConfigsRequest, alterConfigsResponse, {
  keepsBytes: false,
});
export const incrementalAlterConfigs: Api<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse> = api(
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
  { keepsBytes: false },
);
export const createAcls: Api<CreateAclsRequest, CreateAclsResponse> = api(createAclsRequest, createAclsResponse, { keepsBytes: false });
export const deleteAcls: Api<DeleteAclsRequest, DeleteAclsResponse> = api(deleteAclsRequest, deleteAclsResponse, { keepsBytes: false });
export const alterUserScramCredentials: Api<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse> = api(
  alterUserScramCredentialsRequest,
  alterUserScramCredentialsResponse,
  { keepsBytes: false },
);
export const updateFeatures: Api<UpdateFeaturesRequest, UpdateFeaturesResponse> = api(updateFeaturesRequest, updateFeaturesResponse, {
  keepsBytes: false,
});
export const unregisterBroker: Api<UnregisterBrokerRequest, UnregisterBrokerResponse> = api(
  unregisterBrokerRequest,
  unregisterBrokerResponse,
  { keepsBytes: false },
);
export const unregisterController: Api<UnregisterControllerRequest, UnregisterControllerResponse> = api(
  unregisterControllerRequest,
  unregisterControllerResponse,
  { keepsBytes: false },
);
export const createDelegationToken: Api<CreateDelegationTokenRequest, CreateDelegationTokenResponse> = api(
  createDelegationTokenRequest,
  createDelegationTokenResponse,
);
export const renewDelegationToken: Api<RenewDelegationTokenRequest, RenewDelegationTokenResponse> = api(
  renewDelegationTokenRequest,
  renewDelegationTokenResponse,
);
export const expireDelegationToken: Api<ExpireDelegationTokenRequest, ExpireDelegationTokenResponse> = api(
  expireDelegationTokenRequest,
  expireDelegationTokenResponse,
);
export const electLeaders: Api<ElectLeadersRequest, ElectLeadersResponse> = api(electLeadersRequest, electLeadersResponse, {
  keepsBytes: false,
});
export const alterPartitionReassignments: Api<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse> = api(
  alterPartitionReassignmentsRequest,
  alterPartitionReassignmentsResponse,
  { keepsBytes: false },
);
export const listPartitionReassignments: Api<ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse> = api(
  listPartitionReassignmentsRequest,
  listPartitionReassignmentsResponse,
  { keepsBytes: false },
);
/** The leader of the quorum responds to it without a decision, so it is not in the table. */
export const describeQuorum: Api<DescribeQuorumRequest, DescribeQuorumResponse> = api(describeQuorumRequest, describeQuorumResponse);

type AnyRequest = ControllerRequest<never, unknown>;

const NO_AUTHORIZER = 'No Authorizer is configured.';

const refusedCreation = ({ creations }: CreateAclsRequest, errorCode: number, errorMessage: string | null): CreateAclsResponse => ({
  throttleTimeMs: 0,
  results: creations.map(() => ({ errorCode, errorMessage })),
});

const refusedAclDeletion = ({ filters }: DeleteAclsRequest, errorCode: number, errorMessage: string | null): DeleteAclsResponse => ({
  throttleTimeMs: 0,
  filterResults: filters.map(() => ({ errorCode, errorMessage, matchingAcls: [] })),
});

const refusedExpiry = <Request>(_: Request, errorCode: number) => ({ errorCode, expiryTimestampMs: -1, throttleTimeMs: 0 });

/** Clients of KIP-853 know NOT_LEADER_OR_FOLLOWER, and then find the leader. */
const refusedVoterChange = (_: unknown, errorCode: number) => ({
  throttleTimeMs: 0,
  errorCode: errorCode === ErrorCode.NOT_CONTROLLER ? ErrorCode.NOT_LEADER_OR_FOLLOWER : errorCode,
  errorMessage: null,
});

function changesVoters<Request, Response>(of: Api<Request, Response>, voterChange: (request: Request) => VoterChangeMessage): AnyRequest {
  const decide = (): never => {
    throw new Error(`${of.name} is decided by the quorum`);
  };
  return { api: of, isForwarded: true, voterChange, decide, refuse: refusedVoterChange } as unknown as AnyRequest;
}

interface ConfigResource {
  readonly resourceType: number;
  readonly resourceName: string;
}

type Decide<Request, Response> = ControllerRequest<Request, Response>['decide'];
type Refuse<Request, Response> = ControllerRequest<Request, Response>['refuse'];

const own = <Request, Response>(
  of: Api<Request, Response>,
  refuse: Refuse<Request, Response>,
  decide: Decide<Request, Response>,
): AnyRequest => ({ api: of, isForwarded: false, decide, refuse }) as unknown as AnyRequest;
const forwarded = <Request, Response>(
  of: Api<Request, Response>,
  refuse: Refuse<Request, Response>,
  decide: Decide<Request, Response>,
): AnyRequest => ({ api: of, isForwarded: true, decide, refuse }) as unknown as AnyRequest;

const refusedConfigs = (resources: readonly ConfigResource[], errorCode: number): AlterConfigsResponse => ({
  throttleTimeMs: 0,
  responses: resources.map(({ resourceType, resourceName }) => ({ errorCode, errorMessage: null, resourceType, resourceName })),
});

const table: readonly AnyRequest[] = [
  own(
    brokerRegistration,
    (_, errorCode) => ({ throttleTimeMs: 0, errorCode }),
    (controller, request, details) => controller.registerBroker(request, details),
  ),
  own(
    brokerHeartbeat,
    (_, errorCode) => ({ throttleTimeMs: 0, errorCode, shouldShutDown: false }),
    (controller, request, details) => controller.brokerHeartbeat(request, details),
  ),
  own(
    controllerRegistration,
    (_, errorCode) => ({ throttleTimeMs: 0, errorCode, errorMessage: null }),
    (controller, request) => controller.registerController(request),
  ),
  own(
    alterPartition,
    (_, errorCode) => ({ throttleTimeMs: 0, errorCode, topics: [] }),
    (controller, request) => controller.alterPartition(request),
  ),
  own(
    allocateProducerIds,
    (_, errorCode) => ({ throttleTimeMs: 0, errorCode, producerIdStart: -1, producerIdLen: 0 }),
    (controller, request) => controller.allocateProducerIds(request),
  ),
  own(
    assignReplicasToDirs,
    (_, errorCode) => ({ throttleTimeMs: 0, errorCode, directories: [] }),
    (controller, request) => controller.assignReplicasToDirs(request),
  ),
  forwarded(
    createTopics,
    ({ topics }, errorCode) => ({ throttleTimeMs: 0, topics: topics.map(({ name }) => ({ name, errorCode, errorMessage: null })) }),
    decideCreateTopics,
  ),
  forwarded(deleteTopics, (request, errorCode, apiVersion) => refusedDeletion(request, apiVersion, errorCode, null), decideDeleteTopics),
  forwarded(
    createPartitions,
    ({ topics }, errorCode) => ({ throttleTimeMs: 0, results: topics.map(({ name }) => ({ name, errorCode })) }),
    (controller, request, details) => {
      // As in Kafka, a request without time left changes nothing.
      if (request.timeoutMs > 0) return controller.createPartitions(request, details);
      const results = request.topics.map(({ name }) => ({ name, errorCode: ErrorCode.REQUEST_TIMED_OUT }));
      return unchanged({ throttleTimeMs: 0, results });
    },
  ),
  forwarded(
    alterClientQuotas,
    ({ entries }, errorCode) => ({ throttleTimeMs: 0, entries: entries.map(({ entity }) => ({ errorCode, errorMessage: null, entity })) }),
    (controller, request) => controller.alterClientQuotas(request),
  ),
  forwarded(
    alterConfigs,
    ({ resources }, errorCode) => refusedConfigs(resources, errorCode),
    (controller, request) => controller.alterConfigs(request),
  ),
  forwarded(
    incrementalAlterConfigs,
    ({ resources }, errorCode) => refusedConfigs(resources, errorCode),
    (controller, request) => controller.incrementalAlterConfigs(request),
  ),
  forwarded(
    createAcls,
    (request, errorCode) => refusedCreation(request, errorCode, null),
    (controller, request, details) =>
      details.hasAuthorizer
        ? controller.createAcls(request, details)
        : unchanged(refusedCreation(request, ErrorCode.SECURITY_DISABLED, NO_AUTHORIZER)),
  ),
  forwarded(
    deleteAcls,
    (request, errorCode) => refusedAclDeletion(request, errorCode, null),
    (controller, request, { hasAuthorizer }) =>
      hasAuthorizer ? controller.deleteAcls(request) : unchanged(refusedAclDeletion(request, ErrorCode.SECURITY_DISABLED, NO_AUTHORIZER)),
  ),
  forwarded(
    alterUserScramCredentials,
    ({ deletions, upsertions }, errorCode) => {
      const users = new Set([...deletions, ...upsertions].map(({ name }) => name));
      return { throttleTimeMs: 0, results: Array.from(users, (user) => ({ user, errorCode, errorMessage: null })) };
    },
    (controller, request) => controller.alterUserScramCredentials(request),
  ),
  forwarded(
    createDelegationToken,
    ({ ownerPrincipalType, ownerPrincipalName }, errorCode) => ({
      errorCode,
      principalType: ownerPrincipalType ?? '',
      principalName: ownerPrincipalName ?? '',
      tokenRequesterPrincipalType: '',
      tokenRequesterPrincipalName: '',
      issueTimestampMs: -1,
      expiryTimestampMs: -1,
      maxTimestampMs: -1,
      tokenId: '',
      hmac: new Uint8Array(0),
      throttleTimeMs: 0,
    }),
    (controller, request, details) => {
      const decision = controller.createDelegationToken(request, details);
      if (details.apiVersion >= FIRST_VERSION_WITH_REQUESTER) return decision;
      return { ...decision, response: { ...decision.response, tokenRequesterPrincipalType: '', tokenRequesterPrincipalName: '' } };
    },
  ),
  forwarded(renewDelegationToken, refusedExpiry, (controller, request, details) => controller.renewDelegationToken(request, details)),
  forwarded(expireDelegationToken, refusedExpiry, (controller, request, details) => controller.expireDelegationToken(request, details)),
  forwarded(
    updateFeatures,
    (_, errorCode) => ({ throttleTimeMs: 0, errorCode, errorMessage: null, results: [] }),
    (controller, request, { apiVersion }) => controller.updateFeatures(request, apiVersion),
  ),
  forwarded(
    unregisterBroker,
    (_, errorCode) => ({ throttleTimeMs: 0, errorCode, errorMessage: null }),
    (controller, request) => controller.unregisterBroker(request),
  ),
  changesVoters(addRaftVoter, addVoterFromWire),
  changesVoters(removeRaftVoter, removeVoterFromWire),
  forwarded(
    unregisterController,
    (_, errorCode) => ({ throttleTimeMs: 0, errorCode, errorMessage: null }),
    (controller, request) => controller.unregisterController(request),
  ),
  forwarded(
    electLeaders,
    ({ topicPartitions }, errorCode, apiVersion) => ({
      throttleTimeMs: 0,
      // Version 0 has errors only for partitions.
      errorCode: apiVersion >= 1 ? errorCode : ErrorCode.NONE,
      replicaElectionResults: (topicPartitions ?? []).map(({ topic, partitions }) => ({
        topic,
        partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode, errorMessage: null })),
      })),
    }),
    (controller, request) => controller.electLeaders(request),
  ),
  forwarded(
    alterPartitionReassignments,
    ({ topics }, errorCode) => ({
      throttleTimeMs: 0,
      errorCode,
      errorMessage: null,
      responses: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode, errorMessage: null })),
      })),
    }),
    (controller, request) => controller.alterPartitionReassignments(request),
  ),
  forwarded(
    listPartitionReassignments,
    (_, errorCode) => ({ throttleTimeMs: 0, errorCode, errorMessage: null, topics: [] }),
    (controller, request) => controller.listPartitionReassignments(request),
  ),
];

const byKey: ReadonlyMap<number, AnyRequest> = new Map(table.map((one) => [one.api.key, one]));

/** Returns undefined for an API that controllers do not handle. */
export function controllerRequest(apiKey: number): AnyRequest | undefined {
  return byKey.get(apiKey);
}

function unchanged<R>(response: R): Decision<R> {
  return { records: [], events: [], response };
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
  if ([...counts.values()].some((count) => count === 1)) {
    return { throttleTimeMs: 0, topics: topics.map(({ name }) => ({ name, errorCode: ErrorCode.REQUEST_TIMED_OUT, errorMessage: null })) };
  }
  const duplicate = { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'Duplicate topic name.' };
  return { throttleTimeMs: 0, topics: Array.from(counts.keys(), (name) => ({ name, ...duplicate })) };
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
