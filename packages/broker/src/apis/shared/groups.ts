/** What the APIs of all types of groups share. */
import type { GroupContext } from '@millrace/coordinator';
import { AclOperation, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
import type { Access } from '../../access/node-authorizer.js';
import type { RequestContext } from '../handler.js';

export const OPERATIONS_NOT_REQUESTED: number = -2147483648;
export const ALL_GROUP_OPERATIONS: number = 3400;

/** Adds the client's data to the context of a group request. */
export function groupContext(context: RequestContext, given: Pick<GroupContext, 'now' | 'random' | 'token'>): GroupContext {
  const { access, apiVersion, clientId, clientHost } = context;
  const client = { ...given, clientId, clientHost: `/${clientHost}`, apiVersion };
  if (access.isUnlimited) return client;
  return { ...client, mayDescribe: (topic) => access.allows(AclOperation.DESCRIBE, AclResourceType.TOPIC, topic, false) };
}

export function withOperations<Group extends { errorCode: number; groupId: string }>(
  access: Access,
  group: Group,
  isRequested: boolean,
): Group {
  if (group.errorCode !== ErrorCode.NONE) return group;
  return { ...group, authorizedOperations: access.operationsOn(AclResourceType.GROUP, group.groupId, isRequested) };
}
