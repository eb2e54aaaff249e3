/** ApiVersions (KIP-35, KIP-511, KIP-584, KIP-1242): the APIs of this listener, and the features of the cluster. */
import { ErrorCode, type Decoded } from '@millrace/protocol/internal';
import { KRAFT_VERSION_FEATURE, supportedFeatures } from '@millrace/metadata';
import { apiVersionsApi, type ApiVersionsRequest, type ApiVersionsResponse } from '@millrace/protocol/messages/api-versions';
import { everybody } from '../access/guard.js';
import type { ListenerKind } from '../dynamic-config/node-settings.js';
import type { NodeServices } from './services.js';
import { type NodeHandler, nodeHandler, type RequestContext } from './handler.js';

const PRODUCE = 0;
/** Clients use these APIs only if they are announced. */
const telemetryApis: ReadonlySet<string> = new Set(['GetTelemetrySubscriptions', 'PushTelemetry']);
/** The name and the version become labels of a metric. */
const MAX_SOFTWARE_LENGTH = 256;
const clientSoftware = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/;

export const apiVersions: NodeHandler = nodeHandler(apiVersionsApi, {
  permission: everybody,
  handle(node, request, context): ApiVersionsResponse {
    const kind = node.settings.listenerKind(context.listenerName);
    const errorCode = check(node, request, context, kind);
    if (errorCode !== ErrorCode.NONE) return { errorCode, apiKeys: [], throttleTimeMs: 0 };
    if (context.apiVersion >= 3) context.connection.identify(request.clientSoftwareName, request.clientSoftwareVersion);
    // The level of kraft.version is in the quorum's log, not in the image.
    const finalized = [...node.image.features, [KRAFT_VERSION_FEATURE, node.quorum.kraftVersion] as const].filter(([, level]) => level > 0);
    return {
      errorCode,
      apiKeys: [...context.servedApis.values()]
        .filter(({ name }) => node.telemetry !== null || !telemetryApis.has(name))
        .map((api) => ({ apiKey: api.key, minVersion: listedMinVersion(api.key, api.minVersion, kind), maxVersion: api.maxVersion })),
      throttleTimeMs: 0,
      // Old clients misread a range that starts at 0 (KAFKA-17011).
      supportedFeatures: supportedFeatures
        .filter((feature) => context.apiVersion >= 4 || feature.minSupportedVersion > 0)
        .map((feature) => ({ name: feature.name, minVersion: feature.minSupportedVersion, maxVersion: feature.maxSupportedVersion })),
      finalizedFeaturesEpoch: node.image.offset,
      finalizedFeatures: finalized.map(([name, level]) => ({ name, minVersionLevel: level, maxVersionLevel: level })),
    };
  },
});

// Old librdkafka enables compression only if Produce v0 is listed (KAFKA-18659). Versions 0 to 2 are refused nevertheless.
function listedMinVersion(apiKey: number, minVersion: number, kind: ListenerKind): number {
  return apiKey === PRODUCE && kind === 'broker' ? 0 : minVersion;
}

function check(node: NodeServices, request: Decoded<ApiVersionsRequest>, context: RequestContext, kind: ListenerKind): number {
  if (context.apiVersion >= 3 && !(isName(request.clientSoftwareName) && isName(request.clientSoftwareVersion))) {
    return ErrorCode.INVALID_REQUEST;
  }
  if (context.apiVersion < 5 || kind === 'controller') return ErrorCode.NONE;
  const { clusterId, nodeId } = request;
  if ((clusterId === null) !== (nodeId === -1)) return ErrorCode.INVALID_REQUEST;
  if (clusterId !== null && (clusterId !== node.clusterId || nodeId !== node.nodeId)) return ErrorCode.REBOOTSTRAP_REQUIRED;
  return ErrorCode.NONE;
}

function isName(text: string): boolean {
  return text.length <= MAX_SOFTWARE_LENGTH && clientSoftware.test(text);
}
