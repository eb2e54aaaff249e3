/**
 * The defence of our HTTP servers against DNS rebinding. A site can point its own host name at 127.0.0.1, and the browser then lets its
 * pages read and change whatever listens there. Only the Host header shows that.
 */
import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { withoutBrackets } from '@millrace/text/address';

export interface HostRules {
  /** The names that are served besides `localhost` and IP addresses. */
  readonly allowedHosts: readonly string[];
  /**
   * The host that the server listens on, for an API that programs call too. Only browsers are then checked, and only on a loopback
   * listener, because proxies and containers use names that the server cannot know. Without it, every request is checked.
   */
  readonly listenerHost?: string;
}

/** Returns the host name of a request that must be refused, or null. */
export function refusedHost(request: IncomingMessage, { allowedHosts, listenerHost }: HostRules): string | null {
  if (listenerHost !== undefined && !(isFromBrowser(request) && isOnLoopbackListener(request, listenerHost))) return null;
  const name = withoutBrackets((request.headers.host ?? '').replace(/:\d+$/, '')).toLowerCase();
  const isAllowed = (host: string | undefined): boolean => host?.toLowerCase() === name;
  return name === 'localhost' || isIP(name) !== 0 || isAllowed(listenerHost) || allowedHosts.some(isAllowed) ? null : name;
}

/**
 * A browser sends no Origin with a GET to the page's own host, and Firefox lets a page choose the user agent. But a page can neither remove
 * Accept-Language, nor add the Sec-Fetch-Mode that the `fetch` of Node.js sends with it, and that a browser leaves out over plain HTTP.
 */
function isFromBrowser({ headers }: IncomingMessage): boolean {
  const isLikeBrowser = headers['accept-language'] !== undefined && headers['sec-fetch-mode'] === undefined;
  return isLikeBrowser || headers.origin !== undefined || headers['user-agent']?.startsWith('Mozilla/') === true;
}

/** The socket has the address, because the listener may be given as a name. */
function isOnLoopbackListener({ socket }: IncomingMessage, listenerHost: string): boolean {
  const isEverywhere = /^[0.:]*$/.test(listenerHost);
  return !isEverywhere && /^(?:(?:::ffff:)?127\.|::1$)/.test(socket.localAddress ?? '');
}
