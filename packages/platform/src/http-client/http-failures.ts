import { NetworkError } from '../network.js';
import { networkFailure } from '../node/failures.js';
import { reasonOfFetch, type HttpOptions } from './http-client.js';

export interface Route {
  readonly url: URL;
  readonly proxy: URL | null;
}

/** Gives an error of `fetch`, of undici or of a socket one of the system's codes. */
export function httpFailure(error: Error): NetworkError {
  const reason = networkFailure(reasonOfFetch(error));
  if (!(reason instanceof NetworkError)) return new NetworkError('ECONNREFUSED', reason.message, error);
  if (reason.code !== 'UND_ERR_SOCKET') return reason;
  // For a running request, undici has no other use for these words.
  const message = reason.message === 'bad response' ? 'the server sent a 100 Continue that the request did not ask for' : reason.message;
  return new NetworkError('ECONNRESET', message, error);
}

/** Adds what the errors of undici leave out: the limit that has passed, and the proxy. */
export function requestFailure(error: Error, timeouts: Omit<HttpOptions, 'proxy'>, route: Route | null): NetworkError {
  const { code, message } = timeoutOf(error, timeouts) ?? httpFailure(causeOfProxyError(error));
  if (route === null || route.proxy === null) return new NetworkError(code, message, error);
  // undici has the status of a proxy only in its messages.
  const [, status] = /^Proxy (?:response|Authentication Required) \((\d+)\)/.exec(message) ?? [];
  if (status !== undefined) return proxyRefusal(route.proxy, route.url, Number(status));
  return new NetworkError(code, `through the proxy ${route.proxy.host}: ${message}`, error);
}

export function proxyRefusal(proxy: URL, url: URL, status: number): NetworkError {
  return new NetworkError('ECONNREFUSED', `proxy ${proxy.host} refused the connection to ${url.host} with status ${status}`);
}

function timeoutOf({ name }: Error, { readTimeoutMs, connectTimeoutMs = readTimeoutMs }: Omit<HttpOptions, 'proxy'>): NetworkError | null {
  if (name === 'ConnectTimeoutError') return new NetworkError('ETIMEDOUT', `no connection within ${connectTimeoutMs} ms`);
  const isSilent = name === 'HeadersTimeoutError' || name === 'BodyTimeoutError';
  return isSilent ? new NetworkError('ETIMEDOUT', `no response within ${readTimeoutMs} ms`) : null;
}

function causeOfProxyError(error: Error): Error {
  return error.name.endsWith('ProxyConnectionError') ? (error.cause as Error) : error;
}
