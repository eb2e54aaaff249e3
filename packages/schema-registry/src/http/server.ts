/** The HTTP server: Fastify with all routes, limits and error responses. */
import type { ServerOptions as TlsOptions } from 'node:https';
import type { TLSSocket } from 'node:tls';
import { fastify, type FastifyInstance, type FastifyReply, type FastifyRequest, type HTTPMethods } from 'fastify';
import type { Logger, Platform } from '@millrace/platform';
import { addShutdown, type HostRules, refusedHost } from '@millrace/platform/node';
import { RegistryError } from '../core/registry-error.js';
import type { Authenticator } from '../auth/authenticator.js';
import type { RegistryNode } from '../registry-node.js';
import { ResponseCache } from './response-cache.js';
import type { ServiceSettings } from './call.js';
import { addCompression } from './compression.js';
import { addDocumentation, documentationOf } from './documentation.js';
import { registryErrorOf, httpError } from './errors.js';
import { HttpMetrics } from './http-metrics.js';
import { DEFAULT_TYPE, negotiatedType, requestId } from './headers.js';
import { addParsers } from './body-parsers.js';
import { addOperations } from './operations-routes.js';
import { rewriteContexts } from './rewrite-contexts.js';
import { bytesOf, routeHandlers, type Service } from './route-handler.js';
import type { Method, Route } from './route.js';
import { associationRoutes } from './routes/associations.js';
import { routes } from './routes/table.js';

export interface ServerSettings {
  readonly service: ServiceSettings;
  /** `max.request.body.size` */
  readonly maxBodyBytes: number;
  /** `request.timeout.ms` */
  readonly requestTimeoutMs: number;
  /** `access.control.allow.origin` and `.methods`; null if other sites must not call. */
  readonly cors: { readonly origin: string; readonly methods: string } | null;
  readonly tls: TlsOptions | null;
  /** The listener's host and `host.name`. */
  readonly hosts: HostRules;
  /** `associations.enable` */
  readonly hasAssociations: boolean;
  /** `compression.enable` */
  readonly compresses: boolean;
}

/** Subjects can be long, and percent-encoding makes them longer. */
const MAX_PARAMETER_LENGTH = 10_000;
const methods: readonly Method[] = ['GET', 'POST', 'PUT', 'DELETE'];
/** Requests with an invalid context name are routed to this path, which does not exist. */
const BAD_CONTEXT = '/bad-context';

export async function createServer(
  node: RegistryNode,
  authenticator: Authenticator,
  settings: ServerSettings,
  { logger }: Pick<Platform, 'logger'>,
): Promise<FastifyInstance> {
  const server = fastify({
    logger: false,
    requestTimeout: settings.requestTimeoutMs,
    routerOptions: { maxParamLength: MAX_PARAMETER_LENGTH, ignoreTrailingSlash: true },
    genReqId: (request) => requestId(request.headers['x-request-id']),
    // A base URL that ends with a slash gives paths that begin with two.
    rewriteUrl: (request) => rewriteContexts((request.url ?? '/').replace(/^\/{2,}/, '/')) ?? BAD_CONTEXT,
    frameworkErrors: (error, request, reply) => sendError(reply, request, registryErrorOf(error, logger)),
    // Fastify's own 503 response has no error_code: see refuseWhileClosing.
    return503OnClosing: false,
    forceCloseConnections: true,
    ...(settings.tls === null ? {} : { https: settings.tls }),
  }) as FastifyInstance; // the type for TLS differs only in the raw server
  // Handlers build valid responses and check bodies themselves, with Confluent's messages.
  server.setValidatorCompiler(() => () => true);
  server.setSerializerCompiler(() => JSON.stringify);
  // A page under a foreign name has no credentials, and its TLS handshake fails.
  if (!authenticator.requiresCredentials && settings.tls === null) refuseOtherHosts(server, settings.hosts, settings.cors?.origin ?? '');
  refuseOtherSites(server, settings.cors?.origin ?? '');
  addParsers(server, settings.maxBodyBytes);
  refuseWhileClosing(server);
  if (settings.cors !== null) addCors(server, settings.cors);
  if (settings.compresses) addCompression(server);
  if (settings.tls !== null) watchHandshakes(server, logger);
  const metrics = new HttpMetrics(node);
  // These hooks use callbacks because a promise in each would slow reads down noticeably.
  server.addHook('onRequest', (request, reply, done) => {
    reply.header('x-request-id', request.id);
    done();
  });
  server.addHook('onResponse', (request, reply, done) => {
    metrics.observe(request.method, request.routeOptions.url ?? 'none', reply.statusCode, reply.elapsedTime / 1_000);
    done();
  });
  addErrors(server, logger);
  await addDocumentation(server, settings.service.version);
  addOperations(server, node, metrics);
  const service: Service = { node, authenticator, settings: settings.service, cache: new ResponseCache() };
  const served = settings.hasAssociations ? routes : routes.filter((route) => !associationRoutes.includes(route));
  for (const route of served)
    server.route({ method: route.method, url: route.path, schema: documentationOf(route), ...routeHandlers(route, service) });
  addOtherMethods(server, served);
  return server;
}

function addErrors(server: FastifyInstance, logger: Logger): void {
  server.setErrorHandler((error, request, reply) => sendError(reply, request, registryErrorOf(error, logger)));
  // A hook instead of a handler, so that the body of a request without a login is not read.
  server.addHook('onRequest', (request, _reply, done) => {
    if (!request.is404) return done();
    done(request.url.startsWith(BAD_CONTEXT) ? new RegistryError(400, 'Context name cannot contain a colon') : httpError(404));
  });
}

function refuseOtherHosts(server: FastifyInstance, hosts: HostRules, allowedOrigins: string): void {
  const origins = originsOf(allowedOrigins);
  if (origins.includes('*')) return;
  const ofOrigins = origins.filter((origin) => URL.canParse(origin)).map((origin) => new URL(origin).hostname);
  const rules = { ...hosts, allowedHosts: [...hosts.allowedHosts, ...ofOrigins] };
  server.addHook('onRequest', (request, _reply, done) => {
    const name = refusedHost(request.raw, rules);
    if (name === null) return done();
    const advice = `Use localhost, or add http://${name} to access.control.allow.origin`;
    done(new RegistryError(403, `The registry does not serve browsers under the name '${name}'. ${advice}`));
  });
}

/** A page of any site can make a browser send a POST without a content type, and the browser does not ask the server first. */
function refuseOtherSites(server: FastifyInstance, allowedOrigins: string): void {
  const allowed = new Set(originsOf(allowedOrigins));
  server.addHook('onRequest', ({ method, headers: { origin, host, 'content-type': type = '' } }, _reply, done) => {
    if (method !== 'POST' || origin === undefined || /^application\/[\w.+-]*(?:json|octet-stream)/i.test(type)) return done();
    const isAllowed = allowed.has('*') || allowed.has(origin) || origin.replace(/^https?:\/\//, '') === host;
    done(isAllowed ? undefined : new RegistryError(403, 'A request from another site needs a content type such as application/json'));
  });
}

/** Clients retry after a 503, with another instance if they know one. */
function refuseWhileClosing(server: FastifyInstance): void {
  const shutdown = addShutdown(server);
  server.addHook('onRequest', (_request, _reply, done) => done(shutdown.hasBegun ? httpError(503) : undefined));
}

function sendError(reply: FastifyReply, request: FastifyRequest, error: RegistryError): void {
  reply.header('x-request-id', request.id);
  reply.code(error.httpStatus).header('content-type', negotiatedType(request.headers.accept) ?? DEFAULT_TYPE);
  void reply.send(bytesOf({ error_code: error.code, message: error.message }));
}

/** Responds with 405 instead of 404 if a path exists under another method. */
function addOtherMethods(server: FastifyInstance, all: readonly Route[]): void {
  const served = new Map<string, Set<Method>>();
  for (const { path, method } of all) served.set(path, (served.get(path) ?? new Set()).add(method));
  for (const [url, own] of served) {
    const others: HTTPMethods[] = [...methods.filter((method) => !own.has(method)), 'PATCH'];
    server.route({
      method: others,
      url,
      schema: { hide: true },
      // The hook responds before the body is read.
      onRequest: (_request, reply, done) => {
        reply.header('allow', [...own].join(', '));
        done(httpError(405));
      },
      handler: () => {},
    });
  }
}

function originsOf(setting: string): string[] {
  return setting.split(',').map((origin) => origin.trim());
}

function addCors(server: FastifyInstance, { origin, methods: allowed }: { readonly origin: string; readonly methods: string }): void {
  const origins = originsOf(origin);
  server.addHook('onRequest', async (request, reply) => {
    if (request.headers.origin === undefined) return;
    // Browsers reject a list in this header, and also any origin other than their own.
    const named = origins.find((one) => one === '*' || one === request.headers.origin) ?? origins[0];
    reply.header('access-control-allow-origin', named).header('vary', 'origin');
    if (request.method !== 'OPTIONS') return;
    reply.header('access-control-allow-methods', allowed).header('access-control-allow-headers', 'authorization, content-type, accept');
    await reply.code(204).send();
  });
  server.options('*', { schema: { hide: true } }, (_request, reply) => void reply.code(204).send());
}

function watchHandshakes({ server }: FastifyInstance, logger: Logger): void {
  server.on('tlsClientError', (error: Error & { code?: string }, socket: TLSSocket) => {
    logger.info('a TLS handshake failed', { client: socket.remoteAddress, error: error.message, code: error.code });
  });
  server.on('secureConnection', (socket: TLSSocket) => {
    // With REQUESTED, callers may come without a certificate. A certificate that is not trusted must still be refused, or its owner
    // would count as anonymous.
    const reason = socket.authorizationError as unknown as string | null;
    if (socket.authorized || reason === null || Object.keys(socket.getPeerCertificate()).length === 0) return;
    logger.info('a client certificate is not trusted', { client: socket.remoteAddress, reason });
    socket.destroy();
  });
}
