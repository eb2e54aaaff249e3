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
import {
  BROKER_USERS_ENTRY,
  DAMAGED_OFFSETS_ENTRY,
  DENIED_NODES_ENTRY,
  formatOffsetRange,
  LOGIN_PROBLEMS_ENTRY,
  LOGIN_REPORT_ENTRY,
  NODE_USERS_ENTRY,
  RESPONDING_BROKERS_ENTRY,
  STOP_REASONS_PREFIX,
  UNDECIDED_TRANSACTIONS_ENTRY,
  UNREACHABLE_CONTROLLERS_ENTRY,
  UNREPAIRABLE_OFFSETS_ENTRY,
  UNWRITABLE_PARTITIONS_ENTRY,
} from '@millrace/config/internal';
import { checkTopicName } from '@millrace/controller';
import { ConfigResourceType, machinesByBroker } from '@millrace/metadata';
import { AclOperation, ErrorCode, type Decoded } from '@millrace/protocol';
import {
  describeConfigsApi,
  type DescribeConfigsRequest,
  type DescribeConfigsRequestDescribeConfigsResource,
  type DescribeConfigsResponse,
  type DescribeConfigsResponseDescribeConfigsResourceResult,
  type DescribeConfigsResponseDescribeConfigsResult,
} from '@millrace/protocol/messages/describe-configs';
import { loggerNames } from '../dynamic-config/log-levels.js';
import { respondingBrokers } from '../metadata/responding-brokers.js';
import { offsetsOf } from '../replication/replica-repairs.js';
import { isBroker, type NodeServices } from './services.js';
import { type NodeHandler, nodeHandler } from './handler.js';
import { checkResources } from './shared/config-refusals.js';
import { brokerUsers, loginReports, ownLoginReport } from './shared/login-reports.js';
import { withinLimit } from './shared/request-limits.js';
import { answerOf, ownAnswer } from './shared/stop-reasons.js';
import { unreachableControllers } from './shared/unreachable-controllers.js';

/** Any name of a group or a subscription has settings, so their response is a thousand times as large as the request. */
const MAX_DESCRIBED_RESOURCES = 10_000;
/** How often DescribeConfigs may name one resource with different keys. */
const MAX_RESOURCE_REPEATS = 100;
/** Old versions of the response limit a value to 32 KiB. */
const MAX_REPORTED_RANGES = 100;
/** `describeMachines` of @millrace/balancer reads it. It is not a setting, so a response has it only on request. */
const MACHINES_ENTRY = 'millrace.machines';

/** The fields of an entry that reports a state. */
const report = { source: 'DEFAULT_CONFIG', readOnly: true, isSensitive: false, synonyms: [], doc: null } as const;

type Resource = Decoded<DescribeConfigsRequestDescribeConfigsResource>;

export const describeConfigs: NodeHandler = nodeHandler(describeConfigsApi, {
  permission(access, request) {
    // Whoever can change users and ACLs must be able to tell which of them the nodes need.
    const isGranted = (resource: DescribeConfigsRequestDescribeConfigsResource): boolean =>
      asksOnlyForMachines(resource) ||
      (asksOnlyForRespondingBrokers(resource) && access.allowsOnCluster(AclOperation.DESCRIBE, false)) ||
      ((askedStopId(resource) !== null || asksOnlyFor(LOGIN_REPORT_ENTRY, resource)) &&
        [AclOperation.DESCRIBE, AclOperation.CLUSTER_ACTION].some((one) => access.allowsOnCluster(one, false))) ||
      (asksOnlyForLogins(resource) && access.allowsOnCluster(AclOperation.ALTER, false));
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
    return freshEntry(node, request.resources, listenerName)?.then(respond) ?? respond(null);
  },
  problem({ resources }) {
    if (resources.filter(({ resourceType }) => resourceType !== ConfigResourceType.TOPIC).length > MAX_DESCRIBED_RESOURCES)
      return `the request names more than ${MAX_DESCRIBED_RESOURCES} resources that are not topics`;
    const isKept = withinLimit(MAX_RESOURCE_REPEATS);
    const isFine = resources.every(({ resourceType, resourceName }) => isKept(`${resourceType} ${resourceName}`));
    return isFine ? null : `the request names one resource more than ${MAX_RESOURCE_REPEATS} times`;
  },
});

/** The entry has nothing but the IDs of brokers, which every client may see. Commands with other permissions depend on it. */
function asksOnlyForMachines(resource: DescribeConfigsRequestDescribeConfigsResource): boolean {
  return asksOnlyFor(MACHINES_ENTRY, resource);
}

/** `millrace health --can-stop` may reach only one broker, so that one asks the others. */
function asksOnlyForRespondingBrokers(resource: DescribeConfigsRequestDescribeConfigsResource): boolean {
  return resource.resourceName === '' && asksOnlyFor(RESPONDING_BROKERS_ENTRY, resource);
}

function asksOnlyFor(key: string, { resourceType, configurationKeys: keys }: DescribeConfigsRequestDescribeConfigsResource): boolean {
  return resourceType === ConfigResourceType.BROKER && keys?.length === 1 && keys[0] === key;
}

/** The node whose reasons against a stop are all that the resource asks for. */
function askedStopId({ resourceType, configurationKeys: keys }: DescribeConfigsRequestDescribeConfigsResource): number | null {
  if (resourceType !== ConfigResourceType.BROKER || keys?.length !== 1 || !keys[0]!.startsWith(STOP_REASONS_PREFIX)) return null;
  const id = keys[0]!.slice(STOP_REASONS_PREFIX.length);
  return isInteger(id) ? Number(id) : null;
}

/** An entry that costs requests to other nodes, so a request gets only one. A request that names a node is never passed on. */
function freshEntry(node: NodeServices, resources: readonly Resource[], listenerName: string): Promise<ConfigDescription> | null {
  const [resource] = resources;
  if (resource === undefined || resources.length > 1) return null;
  if (isBroker(node) && asksOnlyForRespondingBrokers(resource))
    return respondingBrokers(node).then((ids) => jsonEntry(RESPONDING_BROKERS_ENTRY, ids));
  if (asksOnlyFor(LOGIN_REPORT_ENTRY, resource)) {
    if (resource.resourceName === '') return loginReports(node).then((reports) => jsonEntry(LOGIN_REPORT_ENTRY, reports));
    return resource.resourceName === String(node.nodeId) ? ownLoginReport(node).then((own) => jsonEntry(LOGIN_REPORT_ENTRY, [own])) : null;
  }
  if (asksOnlyFor(BROKER_USERS_ENTRY, resource))
    return brokerUsers(node, listenerName).then((users) => jsonEntry(BROKER_USERS_ENTRY, users));
  if (asksOnlyFor(UNREACHABLE_CONTROLLERS_ENTRY, resource))
    return unreachableControllers(node).then((ids) => jsonEntry(UNREACHABLE_CONTROLLERS_ENTRY, ids));
  const id = askedStopId(resource);
  if (id === null) return null;
  const entryOf = (answer: object): ConfigDescription => jsonEntry(`${STOP_REASONS_PREFIX}${id}`, answer);
  if (resource.resourceName === '' && isBroker(node)) return answerOf(node, id).then(entryOf);
  return id === node.nodeId && resource.resourceName === String(id) ? ownAnswer(node).then(entryOf) : null;
}

function asksOnlyForLogins({ resourceType, configurationKeys: keys }: DescribeConfigsRequestDescribeConfigsResource): boolean {
  if (resourceType !== ConfigResourceType.BROKER || !keys?.length) return false;
  return keys.every((key) => key === NODE_USERS_ENTRY || key === BROKER_USERS_ENTRY || key === LOGIN_PROBLEMS_ENTRY);
}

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
      if (Number(resourceName) === node.nodeId)
        return {
          settings: [
            ...describeBroker(broker),
            ...damageEntries(node),
            ...machineEntries(node, configurationKeys),
            ...loginEntries(node, configurationKeys),
          ],
        };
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

function machineEntries({ image }: NodeServices, keys: readonly string[] | null): ConfigDescription[] {
  if (keys?.includes(MACHINES_ENTRY) !== true) return [];
  return [jsonEntry(MACHINES_ENTRY, [...new Set(machinesByBroker(image.brokers.values()).values())])];
}

function loginEntries({ logins, authorizer }: NodeServices, keys: readonly string[] | null): ConfigDescription[] {
  const entries = {
    [LOGIN_PROBLEMS_ENTRY]: logins.problems,
    [DENIED_NODES_ENTRY]: authorizer?.deniedNodes ?? [],
    [NODE_USERS_ENTRY]: keys?.includes(NODE_USERS_ENTRY) ? logins.users : [],
  };
  return Object.entries(entries)
    .filter(([, items]) => items.length > 0)
    .map(([name, items]) => jsonEntry(name, items));
}

/** A client cannot address a fenced broker by its ID, so the broker that happens to get the request says who it is. */
function ownLoginEntries(node: NodeServices, keys: readonly string[] | null): ConfigDescription[] {
  if (keys?.includes(LOGIN_PROBLEMS_ENTRY) !== true) return [];
  return [...describeBroker(node.dynamicConfig.broker).filter(({ name }) => name === 'node.id'), ...loginEntries(node, keys)];
}

function jsonEntry(name: string, value: object): ConfigDescription {
  return { ...report, typeCode: configTypeCodes.STRING, name, value: JSON.stringify(value) };
}

/** Kafka's protocol has no field for the health of replicas, so a broker reports it as read-only entries that every admin client can show. */
function damageEntries({ partitions }: NodeServices): ConfigDescription[] {
  const damaged = [...partitions.all()].filter(({ log }) => log.damage.needsRepair);
  const entries = {
    [DAMAGED_OFFSETS_ENTRY]: damaged.flatMap((partition) =>
      partition.log.damage.ranges.flatMap((range) => (partition.hasLost(range) ? [] : formatOffsetRange(offsetsOf(partition, range)))),
    ),
    [UNREPAIRABLE_OFFSETS_ENTRY]: damaged.flatMap((partition) =>
      partition.lostOffsets.map((range) => formatOffsetRange(offsetsOf(partition, range))),
    ),
    [UNWRITABLE_PARTITIONS_ENTRY]: [...partitions.all()].filter(({ isUnwritable }) => isUnwritable).map(({ name }) => name),
    [UNDECIDED_TRANSACTIONS_ENTRY]: damaged.flatMap((partition) =>
      partition.undecidedTransactions.map((range) => formatOffsetRange(offsetsOf(partition, range))),
    ),
  };
  const common = { ...report, typeCode: configTypeCodes.LIST };
  return Object.entries(entries)
    .filter(([, items]) => items.length > 0)
    .map(([name, items]) => ({ ...common, name, value: items.slice(0, MAX_REPORTED_RANGES).join(',') }));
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
