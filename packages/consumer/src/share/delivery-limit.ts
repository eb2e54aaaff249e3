/** How often the broker delivers a record of a share group before it discards it. Fetch responses do not say, so this reads the group's config. */
import type { NetworkClient } from '@millrace/network-client';
import { describeConfigsApi } from '@millrace/protocol/messages/describe-configs';

/** Kafka's default. It is assumed if the config cannot be read, for example without the permission DescribeConfigs. */
export const DEFAULT_LIMIT = 5;
const GROUP_RESOURCE = 32;
const TIMEOUT_MS = 2_000;

export async function deliveryLimit(client: NetworkClient, groupId: string): Promise<number> {
  const resources = [{ resourceType: GROUP_RESOURCE, resourceName: groupId, configurationKeys: ['share.delivery.count.limit'] }];
  try {
    const { results } = await client.sendToAny(describeConfigsApi, { resources }, { timeoutMs: TIMEOUT_MS });
    return Number(results[0]?.configs[0]?.value ?? DEFAULT_LIMIT);
  } catch (error) {
    client.platform.logger.debug('the delivery limit could not be read', { group: groupId, error: (error as Error).message });
    return DEFAULT_LIMIT;
  }
}
