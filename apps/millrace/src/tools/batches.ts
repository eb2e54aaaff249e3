/** Requests about many items, so that a tool at a distance does not take a round trip for each. */
import type { Admin, ConfigDescription, ConfigResource } from '@millrace/admin';
import { mapConcurrently } from '@millrace/platform/map-concurrently';

/** A group needs several requests in turn. This many keep the connections of an admin client busy meanwhile. */
export const GROUPS_AT_ONCE = 50;
/** The response has about 600 kB. */
const CONFIGS_PER_REQUEST = 200;
const CONFIG_REQUESTS_AT_ONCE = 4;

export function inBatches<Item>(items: readonly Item[], size: number): Item[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, index) => items.slice(index * size, (index + 1) * size));
}

/** Passes the settings of each resource, with their synonyms, or its error to `use`, in the order of the names. */
export async function describeEachConfig(
  admin: Admin,
  type: ConfigResource['type'],
  names: readonly string[],
  use: (described: ConfigDescription) => void,
): Promise<void> {
  // A broker that does not respond fails the whole call, which would hide the brokers before it.
  const batches = inBatches(names, type === 'broker' || type === 'broker-logger' ? 1 : CONFIGS_PER_REQUEST);
  const describe = async (batch: readonly string[]): Promise<ConfigDescription[]> => {
    const resources = batch.map((name) => ({ type, name }));
    const found = new Map((await admin.describeConfigs(resources, { includeSynonyms: true })).map((one) => [one.name, one]));
    return resources.map((resource) => found.get(resource.name) ?? { ...resource, configs: [], error: null });
  };
  await mapConcurrently(batches, describe, { concurrency: CONFIG_REQUESTS_AT_ONCE, onResult: (found) => found.forEach(use) });
}
