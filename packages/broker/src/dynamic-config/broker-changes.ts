/**
 * The controller's check of new dynamic settings of brokers. A request can come directly from a client (KIP-919), without the check of a
 * broker. The controller has only its own file. Of other nodes it knows the dynamic settings and the registered listeners.
 */
import {
  type BrokerConfig,
  dynamicChangeProblem,
  dynamicProtectionProblem,
  dynamicSaslProblem,
  dynamicValueProblem,
  groupSettingProblem,
  isListenerLimit,
  ListenerError,
  listenerNameOf,
  listenerSettings,
  parseList,
  parseListeners,
  parseProtocolMap,
  problemMessage,
  securityProtocols,
} from '@millrace/config';
import { ConfigResourceType, type MetadataImage } from '@millrace/metadata';

const PROTOCOL_MAP = 'listener.security.protocol.map';

/**
 * Returns the message for the client, or null if the settings may be stored.
 * @param name a node ID, or empty for all brokers
 * @param own the settings of the controller's node
 */
export function brokerChangeProblem(
  name: string,
  settings: ReadonlyMap<string, string>,
  image: MetadataImage,
  own: BrokerConfig,
): string | null {
  const before = image.configValues(ConfigResourceType.BROKER, name);
  // A cluster that comes from Apache Kafka can have a setting that is refused here. It must not prevent other changes.
  const changed = [...new Set([...settings.keys(), ...before.keys()])].filter((key) => settings.get(key) !== before.get(key));
  for (const [key, text] of settings) {
    const problem = changed.includes(key) ? settingProblem(name, key, text, own) : null;
    if (problem !== null) return problem;
  }
  if (name === '') {
    const layers = { dynamicBroker: new Map(), dynamicDefault: settings, static: own.isBroker ? own.layers.static : new Map() };
    const others = changed.filter((key) => !listenerSettings.includes(key));
    return dynamicChangeProblem(layers, others, own.isBroker);
  }
  const isOwn = Number(name) === own.nodeId;
  const dynamicDefault = image.configValues(ConfigResourceType.BROKER, '');
  const layers = { dynamicBroker: settings, dynamicDefault, static: isOwn ? own.layers.static : new Map() };
  const setsListeners = changed.some((key) => listenerSettings.includes(key) && settings.has(key));
  return dynamicChangeProblem(layers, changed, isOwn) ?? (setsListeners ? listenersProblem(Number(name), settings, image) : null);
}

function settingProblem(name: string, key: string, text: string, own: BrokerConfig): string | null {
  const problem = dynamicValueProblem(key, text);
  if (problem !== null) return problemMessage(problem);
  if (name === '' && listenerSettings.includes(key))
    return `Cannot update these configs at default cluster level, broker id must be specified: [${key}]`;
  if (name !== '' && key === 'min.insync.replicas') return `${key} can be set for all brokers only`;
  if (isListenerLimit(key) && own.controllerListenerNames.some((one) => key.startsWith(`listener.name.${one.toLowerCase()}.`)))
    return `Cannot update these configs dynamically: [${key}]. Set the limits of a controller listener in server.properties`;
  return groupSettingProblem(key) ?? dynamicSaslProblem(key, text) ?? dynamicProtectionProblem(key, text);
}

/** Compares new listeners with the registered ones. Those have the advertised addresses, so only names and protocols can be compared. */
function listenersProblem(nodeId: number, settings: ReadonlyMap<string, string>, image: MetadataImage): string | null {
  const ofBroker = image.brokers.get(nodeId)?.listeners;
  const ofController = image.controllers.get(nodeId)?.listeners;
  if (ofBroker === undefined)
    return ofController === undefined ? null : `node ${nodeId} is only a controller, whose listeners cannot change while it runs`;
  const [listeners, map] = [settings.get('listeners'), settings.get(PROTOCOL_MAP)];
  const syntax = syntaxProblem(listeners, map);
  if (syntax !== null) return syntax;
  if (listeners !== undefined) {
    const names = parseList(listeners).map(listenerNameOf);
    const missing = ofController?.find(({ name }) => !names.includes(name));
    if (missing !== undefined) return `listeners: expected the controller listener ${missing.name} of node ${nodeId}`;
    if (!ofBroker.some(({ name }) => names.includes(name)))
      return `listeners: expected the listener between brokers, which is one of ${ofBroker.map(({ name }) => name).join(', ')}`;
  }
  if (map === undefined) return null;
  const protocols = parseProtocolMap(map);
  // If dynamic listeners are deleted or replaced, some of the registered ones may go away.
  const allStay = listeners === undefined && !image.configValues(ConfigResourceType.BROKER, String(nodeId)).has('listeners');
  for (const { name, securityProtocol } of [...ofBroker, ...(ofController ?? [])]) {
    const protocol = protocols.get(name);
    if (protocol === undefined && allStay) return `No security protocol defined for listener ${name}: add it to ${PROTOCOL_MAP}`;
    if (protocol !== undefined && protocol !== securityProtocols[securityProtocol])
      return `${PROTOCOL_MAP}: Security protocol cannot be updated for existing listener ${name}`;
  }
  return null;
}

function syntaxProblem(listeners: string | undefined, map: string | undefined): string | null {
  const entries = parseList(listeners ?? '');
  if (listeners !== undefined && entries.length === 0) return 'listeners: expected at least one listener';
  let setting = PROTOCOL_MAP;
  try {
    // The map in the file of the broker may have any name.
    const protocols = map === undefined ? new Map(entries.map((entry) => [listenerNameOf(entry), 'PLAINTEXT'])) : parseProtocolMap(map);
    setting = 'listeners';
    parseListeners(entries, protocols, { distinctPorts: true });
    return null;
  } catch (error) {
    if (error instanceof ListenerError) return `${setting}: ${error.message}`;
    throw error;
  }
}
