/** Finds the groups that would get a record which is written to a topic again. */
import { ErrorCode, KafkaError } from '@millrace/admin';
import type { Session } from './read-to-end.js';

const GROUPS_AT_ONCE = 20;

/** Returns the topics of each group, or null if the user may not see all groups. */
export async function topicsOfGroups(session: Session): Promise<Map<string, Set<string>> | null> {
  const { admin, options } = session;
  try {
    // ListGroups silently leaves out groups unless the user may describe the cluster. This request fails in that case.
    await admin.describeAcls({ resourceType: 'cluster' }, options).catch((error: unknown) => {
      if (!hasCode(error, ErrorCode.SECURITY_DISABLED, ErrorCode.UNSUPPORTED_VERSION)) throw error;
    });
    const groups = (await admin.listGroups(options)).values();
    const topics = new Map<string, Set<string>>();
    const readNext = async (): Promise<void> => {
      for (const { groupId, type } of groups) topics.set(groupId, await topicsOf(session, groupId, type.toLowerCase()));
    };
    await Promise.all(Array.from({ length: GROUPS_AT_ONCE }, readNext));
    return topics;
  } catch (error) {
    if (hasCode(error, ErrorCode.CLUSTER_AUTHORIZATION_FAILED, ErrorCode.GROUP_AUTHORIZATION_FAILED)) return null;
    throw error;
  }
}

async function topicsOf({ admin, options }: Session, groupId: string, type: string): Promise<Set<string>> {
  if (type === 'share') return new Set((await admin.listShareGroupOffsets(groupId, null, options)).map(({ topic }) => topic));
  const committed = await admin.listConsumerGroupOffsets(groupId, null, options);
  // A member that has just joined, or never commits, has no offsets.
  const described = type === 'streams' ? [] : await admin.describeConsumerGroups([groupId], options);
  const assigned = described.flatMap(({ members }) => members).flatMap(({ assignment }) => assignment);
  return new Set([...committed, ...assigned].map(({ topic }) => topic));
}

function hasCode(error: unknown, ...codes: number[]): boolean {
  return error instanceof KafkaError && codes.includes(error.code);
}
