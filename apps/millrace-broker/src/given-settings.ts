/** The settings from the file, the environment and the command line, while the start still adds to them. */
import { brokerConfig, type BrokerConfig, type Given } from '@millrace/config';

export type GivenSettings = Map<string, Given>;

/** Sets a setting that is not given. */
export function supply(given: GivenSettings, name: string, text: string, origin: string | null): void {
  if (!given.has(name)) given.set(name, { text, origin });
}

/** Problems are reported later, when the settings are complete. */
export function configSoFar(given: GivenSettings): BrokerConfig {
  return brokerConfig({ dynamicBroker: new Map(), dynamicDefault: new Map(), static: given }).config;
}

/** The listeners with logins that the node binds or connects to. */
export function saslListeners({ listeners, controllerListenerNames, listenerProtocols }: BrokerConfig): string[] {
  const names = new Set([...listeners.map(({ listenerName }) => listenerName), ...controllerListenerNames]);
  return [...names].filter((name) => listenerProtocols.get(name)?.startsWith('SASL_') === true);
}

export function jaasSetting(listenerName: string, mechanism: string): string {
  return `listener.name.${listenerName}.${mechanism}.sasl.jaas.config`.toLowerCase();
}
