/** The HTTP client in a browser, which chooses certificates and proxies itself. */
import { NetworkError } from '../network.js';
import { limitedClient, reasonOfFetch, type HttpClient, type HttpClientOptions, type HttpTransport } from './http-client.js';

/** @throws TypeError for an option that a browser cannot support */
export function httpClient(options: HttpClientOptions = {}): HttpClient {
  if (options.tls !== undefined)
    throw new TypeError("TLS options do not work in a browser. Add the certificates to the browser's own store");
  if (options.proxy !== undefined) throw new TypeError("proxy: this option does not work in a browser. Use the browser's own settings");
  if (options.connectTimeoutMs !== undefined || options.readTimeoutMs !== undefined)
    throw new TypeError('connectTimeoutMs and readTimeoutMs do not work in a browser. Use timeoutMs');
  const transport: HttpTransport = {
    send: (url, request) => (options.fetch ?? fetch)(url, request as RequestInit),
    failure: (_url, error) =>
      error instanceof NetworkError ? error : new NetworkError('ECONNREFUSED', reasonOfFetch(error).message, error),
  };
  return limitedClient(transport, options);
}
