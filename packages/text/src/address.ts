/** Writes and reads `host:port`. An IPv6 address has colons of its own, so it stands in brackets there, and nowhere else. */

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface HttpListener extends Address {
  readonly scheme: 'http' | 'https';
}

const MAX_PORT = 65_535;

/** The host as it stands in front of a port or in a URL. The caller may have written the brackets already. */
export function bracketed(host: string): string {
  return host.includes(':') && !host.startsWith('[') ? `[${host}]` : host;
}

/** The host as a socket takes it. */
export function withoutBrackets(host: string): string {
  return host.startsWith('[') && host.endsWith(']') ? host.slice(1, -1) : host;
}

export function addressText({ host, port }: Address): string {
  return `${bracketed(host)}:${port}`;
}

/** Null if the text is not `host:port`. The host may be empty and the port 0, as in a listener. */
export function addressOf(text: string): Address | null {
  const match = /^(\[[^[\]/\s]*\]|[^:[\]/\s]*):(\d{1,5})$/.exec(text);
  if (match === null) return null;
  const port = Number(match[2]);
  return port > MAX_PORT ? null : { host: withoutBrackets(match[1]!), port };
}

/** Null if the text is not an address to which a client could connect. */
export function remoteAddressOf(text: string): Address | null {
  const address = addressOf(text);
  return address === null || address.host === '' || address.port === 0 ? null : address;
}

/** Null if the text is not `http://host:port` or `https://host:port`. An empty host stands for all addresses. */
export function httpListenerOf(text: string): HttpListener | null {
  const match = /^(https?):\/\/(.*?)\/?$/i.exec(text.trim());
  const address = match === null ? null : addressOf(match[2]!);
  if (match === null || address === null) return null;
  return { scheme: match[1]!.toLowerCase() === 'https' ? 'https' : 'http', host: address.host || '0.0.0.0', port: address.port };
}
