/** Addresses of brokers: `host:port` lists from settings, nodes from metadata, and the map that leads through a tunnel. */
import { valueText } from '@millrace/config/options';
import type { ConnectOptions, Network, Platform } from '@millrace/platform';
import { addressText, remoteAddressOf } from '@millrace/text/address';

export interface BrokerAddress {
  readonly host: string;
  readonly port: number;
}

/** A broker of the cluster. A bootstrap address has a negative ID, because its real ID is not known yet. */
export interface BrokerNode extends BrokerAddress {
  readonly nodeId: number;
  readonly rack: string | null;
}

export { addressText };

function parseAddress(text: string, hasCredentials: boolean): BrokerAddress {
  const address = remoteAddressOf(text.replace(/^\w+:\/\//, ''));
  if (address !== null) return address;
  if (hasCredentials)
    throw new TypeError("bootstrapServers: expected host:port. A user and a password belong in the option sasl, not before '@'");
  const example = /::|:.*:.*:/.test(text) ? "with an IPv6 address in brackets, such as '[::1]:9092'" : "such as 'localhost:9092'";
  throw new TypeError(`bootstrap server '${text}': expected host:port, ${example}`);
}

/** Parses `'a:9092,b:9092'` or a list of addresses, without duplicates. @throws TypeError naming the wrong address */
export function parseBootstrapServers(servers: string | readonly string[]): BrokerAddress[] {
  const given: readonly unknown[] = Array.isArray(servers) ? servers : [servers];
  const parts = given
    .flatMap((text) => {
      if (typeof text === 'string') return text.split(',');
      throw new TypeError(`bootstrapServers: expected an address such as 'localhost:9092', but got ${valueText(text)}`);
    })
    .map((part) => part.trim())
    .filter((part) => part !== '');
  if (parts.length === 0) throw new TypeError("bootstrapServers: expected at least one address, such as 'localhost:9092'");
  // An error must not repeat a password, of which a comma can put a piece into any part.
  const hasCredentials = parts.some((part) => part.includes('@'));
  return [...new Set(parts)].map((part) => parseAddress(part, hasCredentials));
}

/** The platform with a network that follows `addressMap`. TLS still checks the announced name. @throws TypeError naming the wrong entry */
export function withAddressMap(platform: Platform, addressMap: Readonly<Record<string, string>> | undefined): Platform {
  if (addressMap === undefined) return platform;
  const routes = parseAddressMap(addressMap);
  const routed = <Options extends ConnectOptions>(options: Options): Options => {
    // A bootstrap address is often the near end of a tunnel, and the certificate behind it has the announced name too.
    const route = routes.find(({ from }) => isSame(from, options)) ?? routes.find(({ to }) => isSame(to, options));
    return route === undefined ? options : { ...options, ...route.to, serverName: route.from.host };
  };
  const { network } = platform;
  const mapped: Network = {
    listen: (options, accept) => network.listen(options, accept),
    connect: (options) => network.connect(routed(options)),
    ...(network.certificateChain !== undefined && { certificateChain: (options) => network.certificateChain!(routed(options)) }),
  };
  return { ...platform, network: mapped };
}

function parseAddressMap(addressMap: Readonly<Record<string, string>>): { from: BrokerAddress; to: BrokerAddress }[] {
  const example = "such as { 'kafka-0.kafka:9092': 'localhost:19092' }";
  // A Map has no properties, so it would map nothing.
  if (Object.prototype.toString.call(addressMap) !== '[object Object]')
    throw new TypeError(`addressMap: expected a plain object, ${example}`);
  return Object.entries(addressMap).map(([announced, reachable]) => {
    const from = remoteAddressOf(announced);
    const to = typeof reachable === 'string' ? remoteAddressOf(reachable) : null;
    if (from !== null && to !== null) return { from, to };
    throw new TypeError(`addressMap['${announced}']=${valueText(reachable)}: expected host:port on both sides, ${example}`);
  });
}

function isSame(one: BrokerAddress, other: BrokerAddress): boolean {
  return one.port === other.port && one.host.toLowerCase() === other.host.toLowerCase();
}
