/** Parses listeners and addresses: `NAME://host:port`, `host:port`, `id@host:port`. */
import { addressOf } from '@millrace/text/address';

/** In the order of Kafka's numbers for them, which begin at 0. */
export const securityProtocols: readonly string[] = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'];

export interface Endpoint {
  /** In capitals. */
  listenerName: string;
  /** Empty means all interfaces. In an advertised listener it means the name of this machine. */
  host: string;
  port: number;
  securityProtocol: string;
}

export interface Address {
  host: string;
  port: number;
}

export interface Voter extends Address {
  id: number;
}

/** A listener or address that cannot be parsed. */
export class ListenerError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'ListenerError';
  }
}

/** @param distinctPorts listeners need different ports; advertised listeners may share one */
export function parseListeners(
  entries: readonly string[],
  protocols: ReadonlyMap<string, string>,
  { distinctPorts }: { distinctPorts: boolean },
): Endpoint[] {
  const endpoints = entries.map((entry) => parseListener(entry, protocols));
  const names = new Set(endpoints.map((endpoint) => endpoint.listenerName));
  if (names.size < endpoints.length) throw new ListenerError('Each listener must have a different name');
  if (distinctPorts) requireDistinctPorts(endpoints);
  return endpoints;
}

/** What Kafka allows in a host. */
const hostCharacters = /^[\w:%.-]*$/;

/** The name before `://`, in capitals. */
export function listenerNameOf(entry: string): string {
  return entry.slice(0, Math.max(entry.indexOf('://'), 0)).toUpperCase();
}

function parseListener(entry: string, protocols: ReadonlyMap<string, string>): Endpoint {
  const [, name = '', host = '', portText = ''] = /^([^:/]+):\/\/(.*):(-?\d+)$/.exec(entry) ?? [];
  const address = addressOf(`${host}:0`);
  if (name === '' || address === null || !hostCharacters.test(address.host)) throw new ListenerError(`${entry}: expected NAME://host:port`);
  const listenerName = name.toUpperCase();
  const port = Number(portText);
  if (port < 0 || port > 65535) throw new ListenerError(`${entry}: expected a port from 0 to 65535`);
  const securityProtocol = protocols.get(listenerName);
  if (securityProtocol === undefined)
    throw new ListenerError(`No security protocol defined for listener ${listenerName}: add it to listener.security.protocol.map`);
  return { listenerName, host: address.host, port, securityProtocol };
}

/** Two listeners may share a port if one has an IPv4 and the other an IPv6 address. */
function requireDistinctPorts(endpoints: readonly Endpoint[]): void {
  const seen = new Map<number, Endpoint>();
  for (const endpoint of endpoints) {
    if (endpoint.port === 0) continue;
    const other = seen.get(endpoint.port);
    if (other !== undefined && !isPairOfFamilies(other.host, endpoint.host))
      throw new ListenerError(`Each listener must have a different port, but two use ${endpoint.port}`);
    seen.set(endpoint.port, endpoint);
  }
}

function isPairOfFamilies(a: string, b: string): boolean {
  const isV4 = (host: string): boolean => /^\d+\.\d+\.\d+\.\d+$/.test(host);
  return (isV4(a) && b.includes(':')) || (isV4(b) && a.includes(':'));
}

/** `NAME:PROTOCOL,…` */
export function parseProtocolMap(text: string): Map<string, string> {
  const protocols = new Map<string, string>();
  for (const entry of text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '')) {
    const [name = '', protocol = '', ...more] = entry.split(':').map((part) => part.trim().toUpperCase());
    if (name === '' || more.length > 0 || !securityProtocols.includes(protocol))
      throw new ListenerError(`${entry}: expected NAME:PROTOCOL with one of ${securityProtocols.join(', ')}`);
    protocols.set(name, protocol);
  }
  return protocols;
}

export function parseAddress(text: string): Address {
  const address = addressOf(text.trim());
  if (address === null || address.host === '' || !hostCharacters.test(address.host)) throw new ListenerError(`${text}: expected host:port`);
  return address;
}

export function parseVoter(text: string): Voter {
  const match = /^(\d{1,10})@(.+)$/.exec(text.trim());
  if (match === null) throw new ListenerError(`${text}: expected id@host:port`);
  return { id: Number(match[1]), ...parseAddress(match[2] ?? '') };
}

/** Parses `max.connections.per.ip.overrides`: `host:count,…`. */
export function parseConnectionOverrides(text: string): Map<string, number> {
  const overrides = new Map<string, number>();
  for (const entry of text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '')) {
    const split = entry.lastIndexOf(':');
    const count = entry.slice(split + 1).trim();
    if (split <= 0 || !/^\d{1,10}$/.test(count)) throw new ListenerError(`${entry}: expected host:count`);
    overrides.set(entry.slice(0, split).trim(), Number(count));
  }
  return overrides;
}
