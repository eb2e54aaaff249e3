/** CreateAcls: adds ACLs to the metadata log. An ACL that exists already is not added again. */
import { type AccessControlEntry, metadataRecord, type MetadataRecord, metadataVersionName, supportsHostRanges } from '@millrace/metadata';
import { isHostRange } from '@millrace/metadata/authorizer';
import {
  aclName,
  AclOperation,
  AclPatternType,
  AclPermission,
  AclResourceType,
  CLUSTER_RESOURCE,
  ErrorCode,
} from '@millrace/protocol/internal';
import type { CreateAclsRequest, CreateAclsRequestAclCreation, CreateAclsResponse } from '@millrace/protocol/messages/create-acls';
import type { ControllerState } from './controller-state.js';
import type { Decision, DecisionContext } from './decision.js';
import { type Refused, refused } from './refused.js';

const MAX_RECORDS = 10_000;
const FIRST_VERSION_WITH_RANGES = 32;

export function createAcls(
  state: ControllerState,
  request: CreateAclsRequest,
  { random }: Pick<DecisionContext, 'random'>,
): Decision<CreateAclsResponse> {
  const records: MetadataRecord[] = [];
  const existing = new Set(Array.from(state.image.acls.values(), keyOf));
  const results = request.creations.map((creation): Refused => {
    const {
      resourceType,
      resourceName,
      resourcePatternType = AclPatternType.LITERAL,
      principal,
      host,
      operation,
      permissionType,
    } = creation;
    const entry = { resourceType, resourceName, patternType: resourcePatternType, principal, host, operation, permissionType };
    const problem = problemOf(creation, resourcePatternType);
    if (problem !== null) return refused(ErrorCode.INVALID_REQUEST, problem);
    if (host.includes('/') && !supportsHostRanges(state.image.metadataVersion)) {
      const needed = metadataVersionName(FIRST_VERSION_WITH_RANGES);
      return refused(ErrorCode.UNSUPPORTED_VERSION, `CIDR-based ACL host patterns require metadata version ${needed} or higher.`);
    }
    if (existing.has(keyOf(entry))) return refused(ErrorCode.NONE, null);
    if (records.length >= MAX_RECORDS) return refused(ErrorCode.POLICY_VIOLATION, 'Unable to perform excessively large batch operation.');
    existing.add(keyOf(entry));
    records.push(metadataRecord('AccessControlEntryRecord', 0, { id: random.uuid(), ...entry }));
    return refused(ErrorCode.NONE, null);
  });
  return { records, events: [], response: { throttleTimeMs: 0, results } };
}

function keyOf(entry: Omit<AccessControlEntry, 'id'>): string {
  const { resourceType, resourceName, patternType, principal, host, operation, permissionType } = entry;
  return JSON.stringify([resourceType, resourceName, patternType, principal, host, operation, permissionType]);
}

function problemOf(creation: CreateAclsRequestAclCreation, patternType: number): string | null {
  const { resourceType, resourceName, principal, host, operation, permissionType } = creation;
  const [typeName, operationName] = [aclName(AclResourceType, resourceType), aclName(AclOperation, operation)];
  if (resourceType === AclResourceType.CLUSTER && resourceName !== CLUSTER_RESOURCE) {
    return `The only valid name for the CLUSTER resource is ${CLUSTER_RESOURCE}`;
  }
  if (resourceName === '') return 'Invalid empty resource name';
  if (typeName === 'UNKNOWN' || typeName === 'ANY') return `Invalid resourceType ${typeName}`;
  if (patternType !== AclPatternType.LITERAL && patternType !== AclPatternType.PREFIXED) {
    return `Invalid patternType ${aclName(AclPatternType, patternType)}`;
  }
  if (operationName === 'UNKNOWN' || operationName === 'ANY') return `Invalid operation ${operationName}`;
  if (permissionType !== AclPermission.DENY && permissionType !== AclPermission.ALLOW) {
    return `Invalid permissionType ${aclName(AclPermission, permissionType)}`;
  }
  if (!principal.includes(':')) {
    return `Could not parse principal from \`${principal}\` (no colon is present separating the principal type from the principal name)`;
  }
  if (host === '') return 'Host pattern cannot be null or empty';
  if (host.includes('/') && !isHostRange(host)) {
    return `Invalid CIDR notation '${host}': expected an address and the length of a prefix, such as 10.0.0.0/24`;
  }
  return null;
}
