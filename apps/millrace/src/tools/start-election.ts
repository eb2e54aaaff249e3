/** Lets the schema registry of `millrace start` lead at once, also after a kill. */
import { Admin } from '@millrace/admin';

export const REGISTRY_GROUP = 'schema-registry';
const TIMEOUT_MS = 5_000;

/**
 * A registry that was killed with its broker stays in the group, and the next election waits ten seconds for it.
 * A registry of another process that is still alive joins again.
 */
export async function removeEarlierRegistries(bootstrapServers: string, timeoutMs: number = TIMEOUT_MS): Promise<void> {
  await using admin = new Admin({ bootstrapServers, defaultApiTimeoutMs: timeoutMs, logLevel: 'silent' });
  try {
    await admin.removeMembersFromConsumerGroup(REGISTRY_GROUP, 'all');
  } catch {
    // A new cluster has no such group. After any other error the election only takes longer.
  }
}
