/** The HTTP client in Node.js, Bun and Deno. */
import { NetworkError } from '../network.js';
import { limitedClient, type HttpClient, type HttpClientOptions, type HttpTransport } from './http-client.js';
import { httpFailure } from './http-failures.js';
import { proxyUrl, proxyVariable } from './proxies.js';

/** Opens no connection, and needs no `close`. @throws TypeError for an invalid `proxy` */
export function httpClient(options: HttpClientOptions = {}): HttpClient {
  const { tls, proxy = '', connectTimeoutMs, readTimeoutMs } = options;
  const given = proxy === '' || proxy === false ? null : proxyUrl('proxy', proxy);
  const proxyOf = (url: URL): URL | null => (proxy === '' ? proxyOfEnvironment(url) : given);
  const suitsFetch = tls === undefined && proxy === '' && connectTimeoutMs === undefined && readTimeoutMs === undefined;
  const settings = { tls, proxyOf, connectTimeoutMs, readTimeoutMs };
  let requests: Promise<Pick<HttpTransport, 'send'>> | null = null;
  const transport: HttpTransport = {
    async send(url, request) {
      if (suitsFetch && request.rawPath === undefined && proxyOf(new URL(url)) === null) return (options.fetch ?? fetch)(url, request);
      requests ??= import('./node-requests.js').then(({ nodeRequests }) => nodeRequests(settings));
      return (await requests).send(url, request);
    },
    failure(url, error) {
      const { code, message } = httpFailure(error);
      return new NetworkError(code, message + (proxy === '' ? unusedProxyHint(url) : ''), error);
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
