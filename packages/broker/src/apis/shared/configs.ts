/**
 * AlterConfigs and IncrementalAlterConfigs. The controller decides, except about what only this node knows: its log levels (KIP-412), and
 * whether new settings fit the settings in its file.
 */
import { type BrokerConfig, dynamicChangeProblem, listenerSettings, parseList } from '@millrace/config';
import { ConfigResourceType } from '@millrace/metadata';
import { ErrorCode } from '@millrace/protocol/internal';
import type { AlterConfigsResponse } from '@millrace/protocol/messages/alter-configs';
import { kafkaLogLevels, loggerNames, ROOT_LOGGER } from '../../dynamic-config/log-levels.js';
import type { NodeServices } from '../services.js';
import type { RequestContext } from '../handler.js';

/** AlterConfigs has no operations. It replaces all settings of a resource. */
interface Change {
  readonly name: string;
  readonly value: string | null;
  readonly configOperation?: number;
}

interface Resource {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly configs: readonly Change[];
}

export interface ConfigsRequest {
  readonly resources: readonly Resource[];
  readonly validateOnly: boolean;
}

interface Result {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

const operations = ['SET', 'DELETE', 'APPEND', 'SUBTRACT'] as const;

export async function alterOnThisNode<Request extends ConfigsRequest>(
  node: NodeServices,
  request: Request,
  { listenerName }: RequestContext,
  isIncremental: boolean,
  toController: (rest: Request) => Promise<AlterConfigsResponse>,
): Promise<AlterConfigsResponse> {
  const isOnBroker = node.settings.listenerKind(listenerName) === 'broker';
  const resultOf = (resource: Resource): Result | null => {
    if (resource.resourceType === ConfigResourceType.BROKER_LOGGER && isIncremental)
      return alterLoggers(node, resource, request.validateOnly);
    if (resource.resourceType !== ConfigResourceType.BROKER) return null;
    return isOnBroker ? brokerRefusal(node, resource, isIncremental) : controllerRefusal(node, resource);
  };
  const results = request.resources.map(resultOf);
  const own = request.resources.flatMap(({ resourceType, resourceName }, index) => {
    const result = results[index]!;
    return result === null ? [] : [{ ...result, resourceType, resourceName }];
  });
  const resources = request.resources
    .filter((_, index) => results[index] === null)
    .map((resource) => (isOnBroker ? withWholeListeners(node, resource) : resource));
  // Log levels are needed most while the cluster has no controller.
  if (resources.length === 0) return { throttleTimeMs: 0, responses: own };
  const response = await toController({ ...request, resources });
  return { ...response, responses: [...response.responses, ...own] };
}

/** As in Kafka, a broker accepts only changes of its own settings and of those of all brokers. */
function brokerRefusal(node: NodeServices, { resourceName, configs }: Resource, isIncremental: boolean): Result | null {
  if (!/^\d*$/.test(resourceName)) return null;
  const isForAll = resourceName === '';
  if (!isForAll && Number(resourceName) !== node.nodeId)
    return invalidRequest(`Unexpected broker id, expected ${node.nodeId}, but received ${resourceName}`);
  const { broker } = node.dynamicConfig;
  const layer = isForAll ? 'dynamicDefault' : 'dynamicBroker';
  const after = new Map(isIncremental ? broker.layers[layer] : []);
  for (const change of configs) {
    const value = valueAfter(change, broker);
    if (value === null) after.delete(change.name);
    else after.set(change.name, value);
  }
  // The controller refuses listeners for all brokers, with Kafka's message.
  const changed = configs.map(({ name }) => name).filter((name) => !isForAll || !listenerSettings.includes(name));
  const problem = dynamicChangeProblem({ ...broker.layers, [layer]: after }, changed, true);
  return problem === null ? null : invalidRequest(problem);
}

/** Without dynamic listeners, the controller would append to those in its own file, or subtract from them. */
function controllerRefusal({ image, nodeId }: NodeServices, { resourceName, configs }: Resource): Result | null {
  if (!/^\d+$/.test(resourceName) || Number(resourceName) === nodeId || !configs.some(editsListeners)) return null;
  if (image.configValues(ConfigResourceType.BROKER, resourceName).has('listeners')) return null;
  return invalidRequest(
    `The controller does not know the listeners of broker ${resourceName}. Send the change to that broker, or set all listeners`,
  );
}

function editsListeners({ name, value, configOperation = 0 }: Change): boolean {
  const operation = operations[configOperation];
  return name === 'listeners' && value !== null && (operation === 'APPEND' || operation === 'SUBTRACT');
}

/** The controller does not know the file of this broker. It would append to the listeners in its own file, or subtract from them. */
function withWholeListeners({ dynamicConfig }: NodeServices, resource: Resource): Resource {
  if (resource.resourceType !== ConfigResourceType.BROKER || resource.resourceName === '') return resource;
  const configs = resource.configs.map((change) => {
    if (!editsListeners(change)) return change;
    return { ...change, configOperation: operations.indexOf('SET'), value: valueAfter(change, dynamicConfig.broker) };
  });
  return { ...resource, configs };
}

function valueAfter({ name, value, configOperation = 0 }: Change, broker: BrokerConfig): string | null {
  const operation = operations[configOperation];
  if (operation !== 'APPEND' && operation !== 'SUBTRACT') return operation === 'SET' ? value : null;
  const named = parseList(value ?? '');
  const isNamed = new Set(named);
  const others = parseList(broker.layers.dynamicBroker.get(name) ?? broker.text(name) ?? '').filter((entry) => !isNamed.has(entry));
  return (operation === 'APPEND' ? [...others, ...named] : others).join(',');
}

function alterLoggers({ nodeId, logLevels, platform }: NodeServices, { resourceName, configs }: Resource, validateOnly: boolean): Result {
  if (!/^[+-]?\d{1,10}$/.test(resourceName)) return invalidRequest(`Node id must be an integer, but it is: ${resourceName}`);
  if (Number(resourceName) !== nodeId) return invalidRequest(`Unexpected node id. Expected ${nodeId}, but received ${resourceName}`);
  const refusal = configs.map(loggerRefusal).find((result) => result !== null);
  if (refusal !== undefined) return refusal;
  for (const { name, value, configOperation } of validateOnly ? [] : configs) {
    const level = operations[configOperation!] === 'SET' ? value : null;
    // Before the change, which may hide this line.
    platform.logger.warn(level === null ? `unsetting the log level of ${name}` : `setting the log level of ${name} to ${level}`);
    logLevels.set(name, level);
  }
  return { errorCode: ErrorCode.NONE, errorMessage: null };
}

function loggerRefusal({ name, value, configOperation }: Change): Result | null {
  const operation = operations[configOperation!];
  if (operation !== 'SET' && operation !== 'DELETE')
    return invalidRequest(`${operation ?? configOperation} operation is not allowed for the BROKER_LOGGER resource`);
  const errorCode = ErrorCode.INVALID_CONFIG;
  if (!loggerNames.includes(name)) return { errorCode, errorMessage: `Logger ${name} does not exist!` };
  if (operation === 'DELETE')
    return name === ROOT_LOGGER ? invalidRequest('Removing the log level of the root logger is not allowed') : null;
  if (kafkaLogLevels.has(value ?? '')) return null;
  const valid = `Valid log levels are ${[...kafkaLogLevels.keys()].join(', ')}`;
  return { errorCode, errorMessage: `Cannot set the log level of ${name} to ${value} as it is not a supported log level. ${valid}` };
}

function invalidRequest(errorMessage: string): Result {
  return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage };
}
