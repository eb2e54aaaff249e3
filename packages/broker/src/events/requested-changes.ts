/** What a request of a client has changed, or tried to change. Each API that changes more than records describes that with these functions. */
import { brokerTable } from '@millrace/config';
import { isSecretSetting } from '@millrace/config/secrets';
import { ConfigResourceType } from '@millrace/metadata';
import type { LogFields } from '@millrace/platform';
import { aclName, AclOperation, AclPatternType, AclPermission, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
import type { AlterConfigsResponse } from '@millrace/protocol/messages/alter-configs';
import type { CreateAclsRequest } from '@millrace/protocol/messages/create-acls';
import type { CreateTopicsRequest, CreateTopicsResponse } from '@millrace/protocol/messages/create-topics';
import type { LeaveGroupRequest } from '@millrace/protocol/messages/leave-group';
import type { WriteTxnMarkersRequest } from '@millrace/protocol/messages/write-txn-markers';

export interface Change {
  /** Such as `delete topic`. */
  readonly action: string;
  readonly fields: LogFields;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export interface ItemResult {
  readonly errorCode?: number | undefined;
  readonly errorMessage?: string | null | undefined;
}
export const OFFSET_COMMIT = 8;
const LEAVE_GROUP = 13;
const WRITE_TXN_MARKERS = 27;
const BROKER_LOGGER = 8;
const resourceNames: Readonly<Record<number, string>> = { 2: 'topic', 4: 'broker', 8: 'broker-logger', 16: 'client-metrics', 32: 'group' };
const operationNames = ['set', 'delete', 'append', 'subtract'];

/** For CreateTopics, and for topics that are created on demand. */
export function createdTopics(request: CreateTopicsRequest, { topics }: CreateTopicsResponse): Change[] {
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
}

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

export function change(action: string, { errorCode = ErrorCode.NONE, errorMessage = null }: ItemResult, fields: LogFields): Change {
  return { action, fields, errorCode, errorMessage };
}

export function unlessRefused(action: string, response: ItemResult, fields: LogFields, items: () => Change[]): Change[] {
  return (response.errorCode ?? ErrorCode.NONE) === ErrorCode.NONE ? items() : [change(action, response, fields)];
}

export function byKey<Item, Key>(items: readonly Item[], keyOf: (item: Item) => Key): Map<Key, Item> {
  return new Map(items.map((item) => [keyOf(item), item]));
}

export function indexOf({ partitionIndex }: { readonly partitionIndex: number }): number {
  return partitionIndex;
}

/** One change for the partitions of a topic that have the same result. It lists them, or has a value for each. */
export function byError(
  action: string,
  fields: LogFields,
  results: readonly (ItemResult & { readonly partitionIndex: number })[],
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

export function configChanges(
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

export function aclFields(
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
