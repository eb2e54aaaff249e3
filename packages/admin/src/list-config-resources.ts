import { listConfigResourcesApi } from '@millrace/protocol/messages/list-config-resources';
import { sendToAny, throwIfError, type AdminContext } from './admin-context.js';
import { resourceTypeCode, resourceTypeName, type ConfigResource, type ConfigResourceType } from './config-resource.js';

/** Brokers that support only version 0 return client-metrics resources only (KIP-1142). */
export async function listConfigResources(context: AdminContext, types: readonly ConfigResourceType[] = []): Promise<ConfigResource[]> {
  const response = await sendToAny(context, listConfigResourcesApi, (version) =>
    version === 0 ? {} : { resourceTypes: types.map(resourceTypeCode) },
  );
  throwIfError(response.errorCode, 'ListConfigResources');
  return response.configResources.flatMap(({ resourceName: name, resourceType }) => {
    const type = resourceTypeName(resourceType);
    return type === undefined ? [] : [{ type, name }];
  });
}
