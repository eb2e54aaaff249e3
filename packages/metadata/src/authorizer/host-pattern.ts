/** Compares client addresses with the hosts of ACLs: `*`, one address, or a range such as `192.168.0.0/24` (KIP-1276). */
import { ACL_WILDCARD } from '@millrace/protocol/internal';
import ipaddr from 'ipaddr.js';

/** Whether the host of an ACL includes an address that `hostAddress` returned. */
export type HostPattern = (address: string) => boolean;

/** Parses the host of an ACL. A range that cannot be parsed includes no address, as in Kafka. */
export function hostPattern(text: string): HostPattern {
  if (text === ACL_WILDCARD) return () => true;
  if (!text.includes('/')) return (address) => address === text;
  if (!isHostRange(text)) return () => false;
  const range = ipaddr.parseCIDR(text);
  return (address) => {
    if (!ipaddr.isValid(address)) return false;
    const parsed = ipaddr.parse(address);
    return parsed.kind() === range[0].kind() && parsed.match(range);
  };
}

/** Whether this is a range of addresses in CIDR notation. */
export function isHostRange(text: string): boolean {
  return ipaddr.IPv4.isValidCIDRFourPartDecimal(text) || ipaddr.IPv6.isValidCIDR(text);
}

/**
 * The address in Java's form, in which ACLs name it: IPv6 without `::`, and an IPv4 address that came over IPv6 as IPv4. Other texts are
 * returned as they are.
 */
export function hostAddress(host: string): string {
  return host.includes(':') && ipaddr.isValid(host) ? ipaddr.process(host).toNormalizedString() : host;
}

/** Kafka accepts any host in an ACL, and compares it as a string with what `hostAddress` returns. Undefined if a client can match it. */
export function whyHostNeverMatches(host: string): string | undefined {
  if (host === ACL_WILDCARD || isHostRange(host)) return undefined;
  const address = host.replace(/^\[(.*)\]$/, '$1');
  if (!ipaddr.IPv4.isValidFourPartDecimal(address) && !ipaddr.IPv6.isValid(address)) return 'a host matches only as an IP address';
  const compared = hostAddress(address);
  return compared === host ? undefined : `this address matches only if it is written as ${compared}`;
}
