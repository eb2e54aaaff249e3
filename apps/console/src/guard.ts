/**
 * Checks the role of the user, and refuses requests that other sites send from the same browser. Without this, such a site could send
 * changes. With a host name of its own that resolves to 127.0.0.1 it could also read the responses (DNS rebinding).
 */
import { refusedHost } from '@millrace/platform/node';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Role } from './api.js';
import { ConsoleError } from './errors.js';
import type { ConsoleUser, Logins } from './login.js';
import { OPENID_CALLBACK } from './routes/login-routes.js';
import { nameOf } from './segments.js';

declare module 'fastify' {
  interface FastifyRequest {
    user: ConsoleUser;
  }
}

/** These change nothing. They use POST because their parameters are too long for a URL. */
const harmless: ReadonlySet<string | undefined> = new Set([
  '/api/losses',
  '/api/groups/:group/preview',
  '/api/subjects/:subject/compatibility',
]);
/** The routes of the pages themselves, which contain nothing of the cluster. */
const pages: ReadonlySet<string | undefined> = new Set(['/*', '/assets/:name']);
/** Changes that affect the whole cluster and all its users. */
const administration = /^\/api\/(acls|quotas|users|brokers|reassignments|elections|transactions)\b/;

export function addGuard(
  server: FastifyInstance,
  { isReadOnly, allowedHosts, logins }: { isReadOnly: boolean; allowedHosts: readonly string[]; logins: Logins },
): void {
  // A form of another site can send text without asking first, but not JSON.
  server.removeContentTypeParser('text/plain');
  server.decorateRequest('user');
  server.addHook('onRequest', async (request, reply) => {
    reply.headers({
      'content-security-policy':
        "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; frame-ancestors 'none'; base-uri 'none'",
      'x-content-type-options': 'nosniff',
      'referrer-policy': 'same-origin',
    });
    checkHost(request, allowedHosts);
    // The route decides, not the text of the URL: the router also finds /api/topics for /%61pi/topics.
    if (pages.has(request.routeOptions.url)) return;
    // The provider is another site. The state in the cookie proves that this browser began the login.
    if (request.routeOptions.url === OPENID_CALLBACK) return;
    checkOrigin(request);
    if (request.routeOptions.url === '/api/login' || request.routeOptions.url === '/api/login/openid') return;
    const user = await logins.userOf(request);
    if (user === null) throw new ConsoleError(401, 'LOGIN_REQUIRED', 'Log in to use the console.');
    request.user = user;
    if (isChange(request)) checkRole(request, user, isReadOnly);
    readDotNames(request);
  });
}

function checkHost(request: FastifyRequest, allowedHosts: readonly string[]): void {
  const name = refusedHost(request.raw, { allowedHosts });
  if (name !== null)
    throw new ConsoleError(403, 'HOST_NOT_ALLOWED', `The console does not serve the name '${name}'. Allow it with --allowed-host ${name}.`);
}

function checkOrigin(request: FastifyRequest): void {
  const { host, origin, 'sec-fetch-site': site } = request.headers;
  const isForeign =
    (origin !== undefined && !/^https?:\/\//.test(origin)) || (origin !== undefined && origin.replace(/^https?:\/\//, '') !== host);
  if (isForeign || site === 'cross-site' || site === 'same-site')
    throw new ConsoleError(
      403,
      'OTHER_SITE',
      `The console refuses requests from other sites${origin === undefined ? '' : `, such as ${origin}`}.`,
    );
}

export function isChange({ method, routeOptions: { url } }: FastifyRequest): boolean {
  return method !== 'GET' && method !== 'HEAD' && !(method === 'POST' && harmless.has(url));
}

/** A validation needs the role of a change, because a connector can connect to other systems for it. */
export function changesCluster(request: FastifyRequest): boolean {
  return isChange(request) && !/^\/api\/(login|connector-plugins)\b/.test(request.routeOptions.url ?? '');
}

function checkRole({ routeOptions: { url } }: FastifyRequest, { name, role }: ConsoleUser, isReadOnly: boolean): void {
  if (isReadOnly) throw new ConsoleError(403, 'READ_ONLY', 'The console is in read-only mode and changes nothing.');
  const needed: Role = administration.test(url ?? '') ? 'admin' : 'editor';
  if (role !== 'admin' && role !== needed)
    throw new ConsoleError(403, 'NOT_ALLOWED', `This needs the role ${needed}, and user ${name} has the role ${role}.`);
}

/** Gives the routes the names `.`, `..` and the empty one; see `segmentOf`. */
function readDotNames(request: FastifyRequest): void {
  const segments = request.url.replace(/\?.*/s, '').split('/');
  for (const [index, pattern] of (request.routeOptions.url ?? '').split('/').entries()) {
    if (!pattern.startsWith(':')) continue;
    const name = nameOf(segments[index] ?? '');
    if (!/^\.{0,2}$/.test(name)) continue;
    // These names go on into the address of another service, where they would select another resource.
    if ([':subject', ':connector', ':plugin'].includes(pattern))
      throw new ConsoleError(400, 'WRONG_REQUEST', `The ${pattern.slice(1)} '${name}' cannot be used, because no URL can have this name.`);
    (request.params as Record<string, string>)[pattern.slice(1)] = name;
  }
}
