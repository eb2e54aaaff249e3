/** The listeners of a node, separated by role. */
import { addressOf } from '@millrace/text/address';
import type { BrokerConfig, ProblemCollector } from './broker-config.js';
import { listenerNameOf, parseListeners, parseProtocolMap, securityProtocols, type Endpoint } from './listeners.js';
import type { BrokerSettings } from './typed-settings.js';

export interface NodeListeners {
  /** The security protocol by listener name, including the automatic entry for controllers. */
  readonly listenerProtocols: ReadonlyMap<string, string>;
  /** All listeners that this node binds. */
  readonly listeners: readonly Endpoint[];
  /** Those for clients and other brokers. */
  readonly brokerListeners: readonly Endpoint[];
  /** Those for the quorum. Empty unless this node is a controller. */
  readonly controllerListeners: readonly Endpoint[];
  /** In the order of `controller.listener.names`. */
  readonly controllerListenerNames: readonly string[];
  readonly advertisedListeners: readonly Endpoint[];
  readonly advertisedControllerListeners: readonly Endpoint[];
  readonly interBrokerListenerName: string;
}

export function listenersOf(settings: BrokerSettings, isController: boolean, collect: ProblemCollector): NodeListeners {
  const controllerListenerNames = (settings.listOrNull('controller.listener.names') ?? []).map((name) => name.toUpperCase());
  const isOfController = (endpoint: Endpoint): boolean => controllerListenerNames.includes(endpoint.listenerName);
  const listenerProtocols = collect.attempt(
    'listener.security.protocol.map',
    () => protocolsOf(settings, controllerListenerNames),
    new Map<string, string>(),
  );
  const parse = (name: 'listeners' | 'advertised.listeners', distinctPorts: boolean): Endpoint[] =>
    collect.attempt(name, () => parseListeners(settings.listOrNull(name) ?? [], listenerProtocols, { distinctPorts }), []);
  const listeners = parse('listeners', true);
  const isAdvertised = settings.listOrNull('advertised.listeners') !== null;
  const advertised = isAdvertised ? parse('advertised.listeners', false) : listeners;
  const controllerListeners = isController ? listeners.filter(isOfController) : [];
  // As in Kafka, a controller may listen on 0.0.0.0 without advertising an address.
  const reachable = (bound: Endpoint): Endpoint => (bound.host === '0.0.0.0' ? { ...bound, host: ownVoterHost(settings) } : bound);
  return {
    listenerProtocols,
    listeners,
    brokerListeners: listeners.filter((endpoint) => !isOfController(endpoint)),
    controllerListeners,
    controllerListenerNames,
    advertisedListeners: advertised.filter((endpoint) => !isOfController(endpoint)),
    advertisedControllerListeners: controllerListeners.map(
      (bound) => (isAdvertised ? advertised : []).find(({ listenerName }) => listenerName === bound.listenerName) ?? reachable(bound),
    ),
    interBrokerListenerName: (
      settings.stringOrNull('inter.broker.listener.name') ??
      settings.stringOrNull('security.inter.broker.protocol') ??
      'PLAINTEXT'
    ).toUpperCase(),
  };
}

/** Empty without static voters. */
function ownVoterHost(settings: BrokerSettings): string {
  const own = settings.list('controller.quorum.voters').find((voter) => voter.startsWith(`${settings.intOrNull('node.id')}@`));
  return addressOf(own?.replace(/^\d+@/, '') ?? '')?.host ?? '';
}

/** The listeners that this node binds or connects to, and that use TLS. */
export function tlsListeners({ listeners, controllerListenerNames, interBrokerListenerName, listenerProtocols }: NodeListeners): string[] {
  const names = [...listeners.map(({ listenerName }) => listenerName), ...controllerListenerNames, interBrokerListenerName];
  return [...new Set(names)].filter((name) => listenerProtocols.get(name)?.endsWith('SSL') === true);
}

/** A connection limit of one listener. As in Kafka, a listener without its own value has that of the broker. */
export function listenerLimit(
  config: BrokerConfig,
  listenerName: string,
  name: 'max.connections' | 'max.connection.creation.rate',
): number {
  const own = `listener.name.${listenerName.toLowerCase()}.${name}`;
  const { dynamicBroker, dynamicDefault, static: fixed } = config.layers;
  return Number(dynamicBroker.get(own) ?? dynamicDefault.get(own) ?? fixed.get(own)?.text ?? config.int(name));
}

/** Without a map, controller listeners use PLAINTEXT, unless a listener is named after another protocol. */
function protocolsOf(settings: BrokerSettings, controllerListenerNames: readonly string[]): Map<string, string> {
  const protocols = parseProtocolMap(settings.string('listener.security.protocol.map'));
  if (settings.isGiven('listener.security.protocol.map')) return protocols;
  const used = [...controllerListenerNames, ...settings.list('listeners').map(listenerNameOf)];
  if (used.some((name) => name !== 'PLAINTEXT' && securityProtocols.includes(name))) return protocols;
  for (const name of controllerListenerNames) if (name !== 'PLAINTEXT') protocols.set(name, 'PLAINTEXT');
  return protocols;
}
