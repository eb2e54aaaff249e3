/** DescribeConfigs (KIP-133, KIP-226, KIP-569): settings with their source, synonyms, type and documentation. */
import {
  clientMetricsTable,
  type ConfigDescription,
  configSourceCodes,
  configTypeCodes,
  describeBroker,
  describeClusterDefaults,
  describeGroup,
  describeTopic,
} from '@millrace/config';
import { LOGIN_PROBLEMS_ENTRY } from '@millrace/config';
import { checkTopicName } from '@millrace/controller';
import { ConfigResourceType } from '@millrace/metadata';
import { AclOperation, ErrorCode, type Decoded } from '@millrace/protocol/internal';
import {
  describeConfigsApi,
  type DescribeConfigsRequest,
  type DescribeConfigsRequestDescribeConfigsResource,
  type DescribeConfigsResponse,
  type DescribeConfigsResponseDescribeConfigsResourceResult,
  type DescribeConfigsResponseDescribeConfigsResult,
} from '@millrace/protocol/messages/describe-configs';
import { loggerNames } from '../dynamic-config/log-levels.js';
import { defaultReplicationFactor } from '../dynamic-config/replication-defaults.js';
import type { NodeServices } from './services.js';
import { type NodeHandler, nodeHandler } from './handler.js';
import { checkResources } from './shared/config-refusals.js';
import { checkEntry, isGrantedReport, stateEntries } from './shared/reports.js';
import { withinLimit } from './shared/request-limits.js';

/** Any name of a group or a subscription has settings, so their response is a thousand times as large as the request. */
const MAX_DESCRIBED_RESOURCES = 10_000;
/** How often DescribeConfigs may name one resource with different keys. */
const MAX_RESOURCE_REPEATS = 100;

type Resource = Decoded<DescribeConfigsRequestDescribeConfigsResource>;

export const describeConfigs: NodeHandler = nodeHandler(describeConfigsApi, {
  permission(access, request) {
    const isGranted = (resource: DescribeConfigsRequestDescribeConfigsResource): boolean => isGrantedReport(access, resource);
    const { allowed, results } = checkResources(access, AclOperation.DESCRIBE_CONFIGS, request.resources, isGranted);
    if (results.length === 0) return null;
    return {
      request: allowed.length === 0 ? null : { ...request, resources: allowed },
      complete: (response) => ({
        throttleTimeMs: 0,
        results: [...(response?.results ?? []), ...results.map((result) => ({ ...result, configs: [] }))],
      }),
    };
  },
  handle(node, request, { listenerName }): DescribeConfigsResponse | Promise<DescribeConfigsResponse> {
    const respond = (fresh: ConfigDescription | null): DescribeConfigsResponse => ({
      throttleTimeMs: 0,
      results: request.resources.map((resource) => describe(node, resource, request, fresh)),
    });
    return checkEntry(node, request.resources, listenerName)?.then(respond) ?? respond(null);
  },
  problem({ resources }) {
    if (resources.filter(({ resourceType }) => resourceType !== ConfigResourceType.TOPIC).length > MAX_DESCRIBED_RESOURCES)
      return `the request names more than ${MAX_DESCRIBED_RESOURCES} resources that are not topics`;
    const isKept = withinLimit(MAX_RESOURCE_REPEATS);
    const isFine = resources.every(({ resourceType, resourceName }) => isKept(`${resourceType} ${resourceName}`));
    return isFine ? null : `the request names one resource more than ${MAX_RESOURCE_REPEATS} times`;
  },
});

function describe(
  node: NodeServices,
  resource: Resource,
  request: Decoded<DescribeConfigsRequest>,
  fresh: ConfigDescription | null,
): DescribeConfigsResponseDescribeConfigsResult {
  const { resourceType, resourceName, configurationKeys } = resource;
  const found = fresh === null ? settingsOf(node, resource) : { settings: [fresh] };
  if ('errorCode' in found) return { ...found, resourceType, resourceName, configs: [] };
  // No keys means all keys.
  const wanted = configurationKeys === null || configurationKeys.length === 0 ? null : new Set(configurationKeys);
  const configs = found.settings.filter((setting) => wanted === null || wanted.has(setting.name)).map((setting) => entry(setting, request));
  return { errorCode: ErrorCode.NONE, errorMessage: '', resourceType, resourceName, configs };
}

type Found = { settings: ConfigDescription[] } | { errorCode: number; errorMessage: string };

function settingsOf(node: NodeServices, { resourceType, resourceName, configurationKeys }: Resource): Found {
  const { broker } = node.dynamicConfig;
  switch (resourceType) {
    case ConfigResourceType.TOPIC: {
      const problem = checkTopicName(resourceName);
      if (problem !== null) return { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, errorMessage: problem };
      if (node.image.topicByName(resourceName) === undefined) {
        return { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage: `The topic ${resourceName} does not exist.` };
      }
      return { settings: describeTopic(node.dynamicConfig.topicOverrides(node.image, resourceName), broker) };
    }
    case ConfigResourceType.BROKER:
      if (resourceName === '') return { settings: [...describeClusterDefaults(broker), ...ownLoginEntries(node, configurationKeys)] };
      if (!isInteger(resourceName))
        return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: `Broker id must be an integer, but it is: ${resourceName}` };
      if (Number(resourceName) === node.nodeId) return { settings: [...brokerSettings(node), ...stateEntries(node, configurationKeys)] };
      return {
        errorCode: ErrorCode.INVALID_REQUEST,
        errorMessage: `Unexpected broker id, expected ${node.nodeId} or empty string, but received ${resourceName}`,
      };
    case ConfigResourceType.BROKER_LOGGER:
      return loggers(node, resourceName);
    case ConfigResourceType.GROUP:
      if (resourceName === '') return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'Group name must not be empty' };
      return { settings: describeGroup(Object.fromEntries(node.image.configValues(ConfigResourceType.GROUP, resourceName)), broker) };
    case ConfigResourceType.CLIENT_METRICS:
      if (resourceName === '')
        return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'Client metrics subscription name must not be empty' };
      return { settings: clientMetrics(node, resourceName) };
    default:
      return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: `Unsupported resource type ${resourceType}` };
  }
}

/** Tools read `default.replication.factor` and send it with their new topics, so it must be a factor that the cluster can give. */
function brokerSettings({ dynamicConfig: { broker }, image }: NodeServices): ConfigDescription[] {
  const value = String(defaultReplicationFactor(broker, image));
  return describeBroker(broker).map((setting) =>
    setting.name === 'default.replication.factor' && setting.source === 'DEFAULT_CONFIG'
      ? { ...setting, value, synonyms: setting.synonyms.map((synonym) => ({ ...synonym, value })) }
      : setting,
  );
}

/** A client cannot address a fenced broker by its ID, so the broker that happens to get the request says who it is. */
function ownLoginEntries(node: NodeServices, keys: readonly string[] | null): ConfigDescription[] {
  if (keys?.includes(LOGIN_PROBLEMS_ENTRY) !== true) return [];
  return [...describeBroker(node.dynamicConfig.broker).filter(({ name }) => name === 'node.id'), ...stateEntries(node, keys)];
}

/** Kafka parses IDs as integers, so `01` is valid. */
function isInteger(text: string): boolean {
  return /^[+-]?\d{1,10}$/.test(text);
}

function loggers({ nodeId, logLevels }: NodeServices, id: string): Found {
  const errorCode = ErrorCode.INVALID_REQUEST;
  if (id === '') return { errorCode, errorMessage: 'Broker id must not be empty' };
  if (!isInteger(id)) return { errorCode, errorMessage: `Broker id must be an integer, but it is: ${id}` };
  if (Number(id) !== nodeId) return { errorCode, errorMessage: `Unexpected broker id, expected ${nodeId} but received ${id}` };
  const common = {
    source: 'DYNAMIC_BROKER_LOGGER_CONFIG',
    readOnly: false,
    isSensitive: false,
    synonyms: [],
    typeCode: 0,
    doc: null,
  } as const;
  return { settings: loggerNames.map((name) => ({ ...common, name, value: logLevels.levelOf(name) })) };
}

function clientMetrics(node: NodeServices, name: string): ConfigDescription[] {
  const values = node.image.configValues(ConfigResourceType.CLIENT_METRICS, name);
  return [...clientMetricsTable.values()].map((setting) => {
    const own = values.get(setting.name);
    const source = own === undefined ? ('DEFAULT_CONFIG' as const) : ('CLIENT_METRICS_CONFIG' as const);
    const value = own ?? setting.default;
    const synonyms = own === undefined ? [] : [{ name: setting.name, value, source }];
    return {
      name: setting.name,
      value,
      source,
      readOnly: false,
      isSensitive: false,
      synonyms,
      typeCode: configTypeCodes[setting.type],
      doc: setting.doc,
    };
  });
}

function entry(setting: ConfigDescription, request: Decoded<DescribeConfigsRequest>): DescribeConfigsResponseDescribeConfigsResourceResult {
  const synonyms = request.includeSynonyms ? setting.synonyms : [];
  return {
    name: setting.name,
    value: setting.value,
    readOnly: setting.readOnly,
    configSource: configSourceCodes[setting.source],
    isSensitive: setting.isSensitive,
    synonyms: synonyms.map(({ name, value, source }) => ({ name, value, source: configSourceCodes[source] })),
    configType: setting.typeCode,
    documentation: request.includeDocumentation ? setting.doc : null,
  };
}
