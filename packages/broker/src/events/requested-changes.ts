/** What a request of a client has changed, or tried to change: one row for each API that changes something other than records. */
import { brokerTable } from '@millrace/config';
import { isSecretSetting } from '@millrace/config/secrets';
import { ConfigResourceType } from '@millrace/metadata';
import type { LogFields } from '@millrace/platform';
import { aclName, AclOperation, AclPatternType, AclPermission, AclResourceType, ErrorCode } from '@millrace/protocol';
import type { AlterClientQuotasRequest, AlterClientQuotasResponse } from '@millrace/protocol/messages/alter-client-quotas';
import type { AlterConfigsRequest, AlterConfigsResponse } from '@millrace/protocol/messages/alter-configs';
import type {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from '@millrace/protocol/messages/alter-partition-reassignments';
import type { AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse } from '@millrace/protocol/messages/alter-replica-log-dirs';
import type { AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse } from '@millrace/protocol/messages/alter-share-group-offsets';
import type {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
} from '@millrace/protocol/messages/alter-user-scram-credentials';
import type { CreateAclsRequest, CreateAclsResponse } from '@millrace/protocol/messages/create-acls';
import type { CreateDelegationTokenResponse } from '@millrace/protocol/messages/create-delegation-token';
import type { CreatePartitionsRequest, CreatePartitionsResponse } from '@millrace/protocol/messages/create-partitions';
import type { CreateTopicsRequest, CreateTopicsResponse } from '@millrace/protocol/messages/create-topics';
import type { DeleteAclsRequest, DeleteAclsResponse } from '@millrace/protocol/messages/delete-acls';
import type { DeleteGroupsResponse } from '@millrace/protocol/messages/delete-groups';
import type { DeleteRecordsRequest, DeleteRecordsResponse } from '@millrace/protocol/messages/delete-records';
import type { DeleteShareGroupOffsetsResponse } from '@millrace/protocol/messages/delete-share-group-offsets';
import type { DeleteTopicsResponse } from '@millrace/protocol/messages/delete-topics';
import type { ElectLeadersRequest, ElectLeadersResponse } from '@millrace/protocol/messages/elect-leaders';
import type { ExpireDelegationTokenResponse } from '@millrace/protocol/messages/expire-delegation-token';
import type { IncrementalAlterConfigsRequest } from '@millrace/protocol/messages/incremental-alter-configs';
import type { LeaveGroupRequest, LeaveGroupResponse } from '@millrace/protocol/messages/leave-group';
import type { OffsetCommitRequest, OffsetCommitResponse } from '@millrace/protocol/messages/offset-commit';
import type { OffsetDeleteRequest, OffsetDeleteResponse } from '@millrace/protocol/messages/offset-delete';
import type { UpdateFeaturesRequest, UpdateFeaturesResponse } from '@millrace/protocol/messages/update-features';
import type { WriteTxnMarkersRequest, WriteTxnMarkersResponse } from '@millrace/protocol/messages/write-txn-markers';

export interface Change {
  /** Such as `delete topic`. */
  readonly action: string;
  readonly fields: LogFields;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

interface Result {
  readonly errorCode?: number | undefined;
  readonly errorMessage?: string | null | undefined;
}

export type Describe = (request: never, response: never) => Change[];

export const CREATE_TOPICS = 19;
export const OFFSET_COMMIT = 8;
const LEAVE_GROUP = 13;
const WRITE_TXN_MARKERS = 27;
const BROKER_LOGGER = 8;
const resourceNames: Readonly<Record<number, string>> = { 2: 'topic', 4: 'broker', 8: 'broker-logger', 16: 'client-metrics', 32: 'group' };
const operationNames = ['set', 'delete', 'append', 'subtract'];

/** By API key. */
export const changesOf: Readonly<Record<number, Describe>> = {
  [OFFSET_COMMIT]: ({ groupId, topics }: OffsetCommitRequest, response: OffsetCommitResponse) => {
    const nameOf = ({ name, topicId }: { name?: string | undefined; topicId?: string | undefined }): string => name || (topicId ?? '');
    const requested = byKey(topics, nameOf);
    return response.topics.flatMap((topic) => {
      const offsets = byKey((requested.get(nameOf(topic)) ?? requested.get(topic.topicId ?? ''))?.partitions ?? [], indexOf);
      return byError(
        'set offsets',
        { groupId, topic: nameOf(topic) },
        topic.partitions,
        'offsets',
        (index) => offsets.get(index)?.committedOffset,
      );
    });
  },
  [LEAVE_GROUP]: ({ groupId }: LeaveGroupRequest, response: LeaveGroupResponse) =>
    unlessRefused('remove member', response, { groupId }, () =>
      (response.members ?? []).map((result) =>
        change('remove member', result, { groupId, memberId: result.memberId || null, instanceId: result.groupInstanceId }),
      ),
    ),
  [CREATE_TOPICS]: (request: CreateTopicsRequest, { topics }: CreateTopicsResponse) => {
    const requested = byKey(request.topics, ({ name }) => name);
    return topics.map((result) => {
      const wanted = requested.get(result.name);
      const known = (...counts: (number | undefined)[]): number | undefined => counts.find((count = -1) => count > 0);
      return change('create topic', result, {
        topic: result.name,
        partitionCount: known(result.numPartitions, wanted?.numPartitions),
        replicationFactor: known(result.replicationFactor, wanted?.replicationFactor),
        set: settings(ConfigResourceType.TOPIC, wanted?.configs ?? []),
      });
    });
  },
  20: (_: unknown, { responses }: DeleteTopicsResponse) =>
    responses.map((result) => change('delete topic', result, { topic: result.name ?? result.topicId })),
  21: (request: DeleteRecordsRequest, { topics }: DeleteRecordsResponse) => {
    const requested = byKey(request.topics, ({ name }) => name);
    return topics.flatMap(({ name, partitions }) => {
      const [wanted, results] = [byKey(requested.get(name)?.partitions ?? [], indexOf), byKey(partitions, indexOf)];
      const offsetOf = (index: number) => Math.max(results.get(index)!.lowWatermark, wanted.get(index)?.offset ?? -1);
      return byError('delete records', { topic: name }, partitions, 'beforeOffsets', offsetOf);
    });
  },
  [WRITE_TXN_MARKERS]: (request: WriteTxnMarkersRequest, { markers }: WriteTxnMarkersResponse) => {
    const aborted = new Set(request.markers.filter((marker) => !marker.transactionResult).map(({ producerId }) => producerId));
    return markers.flatMap(({ producerId, topics }) => {
      const action = aborted.has(producerId) ? 'abort transaction' : 'commit transaction';
      return topics.flatMap(({ name, partitions }) => byError(action, { producerId, topic: name }, partitions));
    });
  },
  30: ({ creations }: CreateAclsRequest, { results }: CreateAclsResponse) =>
    creations.map((acl, index) => change('create ACL', results[index] ?? {}, aclFields(acl, acl.resourcePatternType))),
  31: ({ filters }: DeleteAclsRequest, { filterResults }: DeleteAclsResponse) =>
    filterResults.flatMap((result, index) =>
      result.errorCode === ErrorCode.NONE
        ? result.matchingAcls.map((acl) => change('delete ACL', acl, aclFields(acl, acl.patternType)))
        : change('delete ACL', result, { resourceName: filters[index]?.resourceNameFilter, aclPrincipal: filters[index]?.principalFilter }),
    ),
  33: (request: AlterConfigsRequest, response: AlterConfigsResponse) => configChanges('replace settings', request, response),
  34: ({ dirs }: AlterReplicaLogDirsRequest, { results }: AlterReplicaLogDirsResponse) => {
    const paths = new Map(
      dirs.flatMap(({ path, topics }) =>
        topics.flatMap(({ name, partitions }) => partitions.map((index) => [`${name}-${index}`, path] as const)),
      ),
    );
    return results.flatMap(({ topicName: topic, partitions }) =>
      byError('move replicas', { topic }, partitions, 'directories', (index) => paths.get(`${topic}-${index}`)),
    );
  },
  37: ({ topics }: CreatePartitionsRequest, { results }: CreatePartitionsResponse) => {
    const requested = byKey(topics, ({ name }) => name);
    return results.map((result) =>
      change('add partitions', result, { topic: result.name, partitionCount: requested.get(result.name)?.count }),
    );
  },
  38: (_: unknown, result: CreateDelegationTokenResponse) => [
    change('create delegation token', result, { tokenId: result.tokenId, owner: `${result.principalType}:${result.principalName}` }),
  ],
  // The HMAC that names the token is its password.
  39: (_: unknown, result: ExpireDelegationTokenResponse) => [
    change('renew delegation token', result, { expiryMs: result.expiryTimestampMs }),
  ],
  40: (_: unknown, result: ExpireDelegationTokenResponse) => [
    change('expire delegation token', result, { expiryMs: result.expiryTimestampMs }),
  ],
  42: (_: unknown, { results }: DeleteGroupsResponse) =>
    results.map((result) => change('delete group', result, { groupId: result.groupId })),
  43: ({ electionType }: ElectLeadersRequest, response: ElectLeadersResponse) => {
    const election = electionType === 1 ? 'unclean' : 'preferred';
    return unlessRefused('elect leaders', response, { election }, () =>
      response.replicaElectionResults.flatMap(({ topic, partitionResult }) => {
        const needed = partitionResult.filter(({ errorCode }) => errorCode !== ErrorCode.ELECTION_NOT_NEEDED);
        return byError(
          'elect leaders',
          { election, topic },
          needed.map((result) => ({ ...result, partitionIndex: result.partitionId })),
        );
      }),
    );
  },
  44: (request: IncrementalAlterConfigsRequest, response: AlterConfigsResponse) => configChanges('change settings', request, response),
  45: ({ topics }: AlterPartitionReassignmentsRequest, response: AlterPartitionReassignmentsResponse) => {
    const requested = byKey(topics, ({ name }) => name);
    return unlessRefused('reassign partitions', response, { topics: [...requested.keys()] }, () =>
      response.responses.flatMap(({ name, partitions }) => {
        const wanted = byKey(requested.get(name)?.partitions ?? [], indexOf);
        return byError('reassign partitions', { topic: name }, partitions, 'replicas', (index) => wanted.get(index)?.replicas ?? 'cancel');
      }),
    );
  },
  47: ({ groupId }: OffsetDeleteRequest, response: OffsetDeleteResponse) =>
    unlessRefused('delete offsets', response, { groupId }, () =>
      response.topics.flatMap(({ name, partitions }) => byError('delete offsets', { groupId, topic: name }, partitions)),
    ),
  49: (request: AlterClientQuotasRequest, { entries }: AlterClientQuotasResponse) => {
    const nameOf = ({ entity }: Pick<AlterClientQuotasRequest['entries'][number], 'entity'>): string =>
      entity
        .map(({ entityType, entityName }) => `${entityType}:${entityName ?? '<default>'}`)
        .toSorted()
        .join();
    const requested = byKey(request.entries, nameOf);
    return entries.map((result) => {
      const quotas = (requested.get(nameOf(result))?.ops ?? []).map(({ key, value, remove }) => [key, remove ? null : value]);
      return change('change quotas', result, { entity: nameOf(result), quotas: Object.fromEntries(quotas) });
    });
  },
  51: ({ deletions, upsertions }: AlterUserScramCredentialsRequest, response: AlterUserScramCredentialsResponse) => {
    const results = byKey(response.results, ({ user }) => user);
    const of = (action: string, credentials: typeof deletions): Change[] =>
      credentials.map(({ name, mechanism }) =>
        change(action, results.get(name) ?? {}, { user: name, mechanism: ['SCRAM-SHA-256', 'SCRAM-SHA-512'][mechanism - 1] }),
      );
    return [...of('delete credential', deletions), ...of('set credential', upsertions)];
  },
  57: ({ featureUpdates }: UpdateFeaturesRequest, response: UpdateFeaturesResponse) => {
    const results = byKey(response.results ?? [], ({ feature }) => feature);
    const resultOf = (feature: string): Result => (response.errorCode === ErrorCode.NONE ? (results.get(feature) ?? {}) : response);
    return featureUpdates.map(({ feature, maxVersionLevel }) =>
      change('set feature', resultOf(feature), { feature, featureLevel: maxVersionLevel }),
    );
  },
  64: ({ brokerId }: { brokerId: number }, result: Result) => [change('unregister broker', result, { brokerId })],
  80: ({ voterId }: { voterId: number }, result: Result) => [change('add voter', result, { voterId })],
  81: ({ voterId }: { voterId: number }, result: Result) => [change('remove voter', result, { voterId })],
  91: ({ groupId, topics }: AlterShareGroupOffsetsRequest, response: AlterShareGroupOffsetsResponse) => {
    const requested = byKey(topics, ({ topicName }) => topicName);
    return unlessRefused('set offsets', response, { groupId }, () =>
      response.responses.flatMap(({ topicName: topic, partitions }) => {
        const wanted = byKey(requested.get(topic)?.partitions ?? [], indexOf);
        return byError('set offsets', { groupId, topic }, partitions, 'offsets', (index) => wanted.get(index)?.startOffset);
      }),
    );
  },
  92: ({ groupId }: { groupId: string }, response: DeleteShareGroupOffsetsResponse) =>
    unlessRefused('delete offsets', response, { groupId }, () =>
      response.responses.map((result) => change('delete offsets', result, { groupId, topic: result.topicName })),
    ),
  94: ({ controllerId }: { controllerId: number }, result: Result) => [change('unregister controller', result, { controllerId })],
};

/** Administrators use the same requests as a member that leaves, and as a coordinator that ends a transaction. */
export function isRoutine(apiKey: number, request: unknown, clientId: string): boolean {
  if (claimsToCoordinate(apiKey, clientId)) return (request as WriteTxnMarkersRequest).markers.every((marker) => marker.transactionResult);
  if (apiKey !== LEAVE_GROUP) return false;
  const { members = [] } = request as LeaveGroupRequest;
  return members.length <= 1 && members.every(({ memberId, reason }) => memberId !== '' && reason?.includes('by an admin') !== true);
}

/** Any client can choose the ID of a coordinator, so this must never hide an abort. */
export function claimsToCoordinate(apiKey: number, clientId: string): boolean {
  return apiKey === WRITE_TXN_MARKERS && /^broker-\d+(?:-txn-marker-sender)?$/.test(clientId);
}

function change(action: string, { errorCode = ErrorCode.NONE, errorMessage = null }: Result, fields: LogFields): Change {
  return { action, fields, errorCode, errorMessage };
}

function unlessRefused(action: string, response: Result, fields: LogFields, items: () => Change[]): Change[] {
  return (response.errorCode ?? ErrorCode.NONE) === ErrorCode.NONE ? items() : [change(action, response, fields)];
}

function byKey<Item, Key>(items: readonly Item[], keyOf: (item: Item) => Key): Map<Key, Item> {
  return new Map(items.map((item) => [keyOf(item), item]));
}

function indexOf({ partitionIndex }: { readonly partitionIndex: number }): number {
  return partitionIndex;
}

/** One change for the partitions of a topic that have the same result. It lists them, or has a value for each. */
function byError(
  action: string,
  fields: LogFields,
  results: readonly (Result & { readonly partitionIndex: number })[],
  name: string = 'partitions',
  valueOf?: (partition: number) => unknown,
): Change[] {
  return Array.from(byKey(results, ({ errorCode }) => errorCode).values(), (result) => {
    const partitions = results.filter(({ errorCode }) => errorCode === result.errorCode).map(indexOf);
    const values = valueOf === undefined ? partitions : Object.fromEntries(partitions.map((index) => [index, valueOf(index)]));
    return change(action, result, { ...fields, [name]: values });
  });
}

interface Setting {
  readonly name: string;
  readonly value: string | null;
  readonly configOperation?: number;
}

interface Resource {
  readonly resourceType: number;
  readonly resourceName: string;
}

function configChanges(
  action: string,
  { resources }: { readonly resources: readonly (Resource & { readonly configs: readonly Setting[] })[] },
  { responses }: AlterConfigsResponse,
): Change[] {
  const nameOf = ({ resourceType, resourceName }: Resource): string =>
    `${resourceNames[resourceType] ?? resourceType}:${resourceName || '<default>'}`;
  const requested = byKey(resources, nameOf);
  return responses.map((result) => {
    const all = requested.get(nameOf(result))?.configs ?? [];
    const operations = operationNames.map((name, code) => {
      const some = all.filter(({ configOperation = 0 }) => configOperation === code);
      return [name, name === 'delete' && some.length > 0 ? some.map((setting) => setting.name) : settings(result.resourceType, some)];
    });
    // The message of a refusal can quote a value.
    const shown = all.some(({ name }) => isHidden(result.resourceType, name)) ? { errorCode: result.errorCode } : result;
    return change(action, shown, { resource: nameOf(result), ...Object.fromEntries(operations) });
  });
}

function settings(resourceType: number, given: readonly Setting[]): Record<string, string | null> | undefined {
  if (given.length === 0) return undefined;
  return Object.fromEntries(given.map(({ name, value }) => [name, isHidden(resourceType, name) ? '[hidden]' : value]));
}

/** As in Kafka, an unknown setting of a broker counts as a secret. */
function isHidden(resourceType: number, name: string): boolean {
  if (resourceType === BROKER_LOGGER) return false;
  if (resourceType !== ConfigResourceType.BROKER || name.endsWith('.throttled.rate')) return isSecretSetting(name);
  return isSecretSetting(name) || (brokerTable.get(name.replace(/^listener\.name\.[^.]+\./, ''))?.type ?? 'PASSWORD') === 'PASSWORD';
}

function aclFields(
  acl: Omit<CreateAclsRequest['creations'][number], 'resourcePatternType'>,
  patternType: number = AclPatternType.LITERAL,
): LogFields {
  return {
    resource: `${aclName(AclResourceType, acl.resourceType)}:${aclName(AclPatternType, patternType)}:${acl.resourceName}`,
    permission: aclName(AclPermission, acl.permissionType),
    operation: aclName(AclOperation, acl.operation),
    aclPrincipal: acl.principal,
    aclHost: acl.host,
  };
}
