/** The HTTP client in Node.js, Bun and Deno. */
import { NetworkError } from '../network.js';
import { networkFailure } from '../node/failures.js';
import { limitedClient, reasonOfFetch, type HttpClient, type HttpClientOptions, type HttpTransport } from './http-client.js';
import type { NodeRequests } from './node-requests.js';
import { proxyUrl, proxyVariable } from './proxies.js';

/** Opens no connection, and needs no `close`. @throws TypeError for an invalid `proxy` */
export function httpClient(options: HttpClientOptions = {}): HttpClient {
  const given = options.proxy === undefined || options.proxy === '' ? null : proxyUrl('proxy', options.proxy);
  const proxyOf = (url: URL): URL | null => given ?? proxyOfEnvironment(url);
  let requests: Promise<NodeRequests> | null = null;
  const transport: HttpTransport = {
    async send(url, request) {
      if (options.tls === undefined && proxyOf(new URL(url)) === null) return (options.fetch ?? fetch)(url, request);
      // Most processes never need node:http and node:https.
      requests ??= import('./node-requests.js').then(({ NodeRequests }) => new NodeRequests(options.tls ?? {}, proxyOf));
      return (await requests).send(new URL(url), request);
    },
    failure(url, error) {
      const reason = networkFailure(reasonOfFetch(error));
      const code = reason instanceof NetworkError ? reason.code : 'ECONNREFUSED';
      return new NetworkError(code, reason.message + (given === null ? unusedProxyHint(url) : ''), error);
    },
  };
  return limitedClient(transport, options);
}

function usesEnvironment(): boolean {
  return process.env['NODE_USE_ENV_PROXY'] === '1';
}

function proxyOfEnvironment(url: URL): URL | null {
  const name = usesEnvironment() ? proxyVariable(url, process.env) : null;
  return name === null ? null : proxyUrl(name, process.env[name]!);
}

function unusedProxyHint(url: string): string {
  const name = usesEnvironment() || !URL.canParse(url) ? null : proxyVariable(new URL(url), process.env);
  return name === null ? '' : `. To use the proxy in ${name}, set NODE_USE_ENV_PROXY=1`;
}
