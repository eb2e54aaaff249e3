import { incrementalAlterConfigsApi } from '@millrace/protocol/messages/incremental-alter-configs';
import { itemError, type AdminContext, type ItemResult } from './admin-context.js';
import { sendForResources, resourceTypeCode, resourceTypeName, type ConfigResource } from './config-resource.js';
import { isUnsupported, replaceTopicConfigs } from './replace-topic-configs.js';

const operations = { set: 0, delete: 1, append: 2, subtract: 3 } as const;

/** One config to change. `append` and `subtract` are for lists. */
export interface ConfigChange {
  readonly name: string;
  /** Default: 'set', or 'delete' without a value, which restores the default. */
  readonly operation?: keyof typeof operations | undefined;
  readonly value?: string | null | undefined;
}

export type ConfigChanges = ConfigResource & { readonly changes: readonly ConfigChange[] };

/** The broker applies all changes of a resource or none (KIP-339). */
export async function alterConfigs(
  context: AdminContext,
  resources: readonly ConfigChanges[],
  options: { validateOnly?: boolean } = {},
): Promise<(ConfigResource & ItemResult)[]> {
  const validateOnly = options.validateOnly === true;
  try {
    return await alterIncrementally(context, resources, validateOnly);
  } catch (error) {
    // Brokers have passwords among their configs, which cannot be read and written back.
    if (!isUnsupported(error) || resources.some(({ type }) => type !== 'topic')) throw error;
  }
  const results: (ConfigResource & ItemResult)[] = [];
  for (const topic of resources)
    results.push({ type: 'topic', name: topic.name, error: await replaceTopicConfigs(context, topic, validateOnly) });
  return results;
}

async function alterIncrementally(
  context: AdminContext,
  resources: readonly ConfigChanges[],
  validateOnly: boolean,
): Promise<(ConfigResource & ItemResult)[]> {
  const all = await sendForResources(context, resources, incrementalAlterConfigsApi, (list) => ({
    resources: list.map(({ type, name, changes }) => ({
      resourceType: resourceTypeCode(type),
      resourceName: name,
      configs: changes.map(({ name: key, operation, value }) => ({
        name: key,
        value: value ?? null,
        configOperation: operations[operation ?? (value === undefined || value === null ? 'delete' : 'set')],
      })),
    })),
    validateOnly,
  }));
  return all
    .flatMap((response) => response.responses)
    .map(({ resourceType, resourceName: name, errorCode, errorMessage }) => {
      const type = resourceTypeName(resourceType) ?? 'topic';
      return { type, name, error: itemError(errorCode, `configs of ${type} '${name}'`, errorMessage) };
    });
}
