/** ListConfigResources (KIP-1142): resources that can have settings. Version 0 lists only client metrics subscriptions. */
import { ConfigResourceType } from '@millrace/metadata';
import { AclOperation, ErrorCode } from '@millrace/protocol/internal';
import { listConfigResourcesApi, type ListConfigResourcesResponse } from '@millrace/protocol/messages/list-config-resources';
import { onCluster } from '../access/guard.js';
import type { BrokerServices } from './services.js';
import { type AnyHandler, handler } from './handler.js';

const { TOPIC, BROKER, BROKER_LOGGER, CLIENT_METRICS, GROUP } = ConfigResourceType;
const listable: readonly number[] = [TOPIC, BROKER, BROKER_LOGGER, CLIENT_METRICS, GROUP];

export const listConfigResources: AnyHandler = handler(listConfigResourcesApi, {
  permission: onCluster(AclOperation.DESCRIBE_CONFIGS, refuse),
  handle(node, request, context): ListConfigResourcesResponse {
    const requested = context.apiVersion === 0 ? [CLIENT_METRICS] : request.resourceTypes.length === 0 ? listable : request.resourceTypes;
    if (requested.some((type) => !listable.includes(type))) {
      return refuse(ErrorCode.UNSUPPORTED_VERSION);
    }
    const configResources = [...new Set(requested)].flatMap((resourceType) =>
      namesOf(node, resourceType).map((resourceName) => ({ resourceName, resourceType })),
    );
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, configResources };
  },
});

function refuse(errorCode: number): ListConfigResourcesResponse {
  return { throttleTimeMs: 0, errorCode, configResources: [] };
}

function namesOf(node: BrokerServices, type: number): string[] {
  if (type === TOPIC) return [...node.image.topics.idByName.keys()];
  if (type === BROKER || type === BROKER_LOGGER) return [...node.image.brokers.keys()].map(String);
  return [...node.image.configs.values()].filter((resource) => resource.type === type).map((resource) => resource.name);
}
