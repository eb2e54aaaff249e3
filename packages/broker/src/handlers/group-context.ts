/** Adds the client's data to the context of a group request. */
import type { GroupContext } from '@millrace/coordinator';
import { AclOperation, AclResourceType } from '@millrace/protocol';
import type { RequestContext } from './handler.js';

export function groupContext(context: RequestContext, given: Pick<GroupContext, 'now' | 'random' | 'token'>): GroupContext {
  const { access, apiVersion, clientId, clientHost } = context;
  const client = { ...given, clientId, clientHost: `/${clientHost}`, apiVersion };
  if (access.isUnlimited) return client;
  return { ...client, mayDescribe: (topic) => access.allows(AclOperation.DESCRIBE, AclResourceType.TOPIC, topic, false) };
}
