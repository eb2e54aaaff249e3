import type { Admin } from '@millrace/admin';
import { expect } from 'vitest';

/** Waits until these topics and those of the coordinators have three in-sync replicas, so that the next node can stop. */
export async function untilInSync(admin: Admin, topics: readonly string[]): Promise<void> {
  const inSyncCounts = async () =>
    (await admin.describeTopics([...topics, '__consumer_offsets', '__transaction_state'])).flatMap((topic) =>
      topic.partitions.map(({ inSyncReplicas }) => inSyncReplicas.length),
    );
  await expect.poll(async () => new Set(await inSyncCounts()), { interval: 500 }).toEqual(new Set([3]));
}
