/** The REST API of Kafka Connect: paths, status codes and bodies are those of Apache's workers. */
import type { TlsOptions } from 'node:tls';
import { fastify, type FastifyInstance, type FastifyReply, type FastifyRequest, type HTTPMethods } from 'fastify';
import type { Admin } from '@millrace/admin';
import type { Logger, Platform } from '@millrace/platform';
import { addShutdown } from '@millrace/platform/node';
import { jsonText, parseJsonKeepingDigits } from '@millrace/text';
import { decodeText, TextFileError } from '@millrace/text/decode-text';
import { hasMoreJsonValues } from '@millrace/text';
import { replaceLongFractions } from '../data/long-fractions.js';
import { RequestError } from '../errors.js';
import type { Herder } from '../herder/herder.js';
import type { Runnable } from '../herder/status-state.js';
import type { LogLevels } from '../log-levels.js';
import type { Plugins } from '../plugins.js';
import type { SourceOffsets } from '../store/source-offsets.js';
import { CONNECT_VERSION } from '../version.js';
import type { ConfigProviders } from '../options/config-providers.js';
import type { Config } from '../options/option.js';
import type { SharedServices } from '../worker/task.js';
import type { CallWorker } from './call-worker.js';
import { connectorRoutes } from './connector-routes.js';
import { forward, ownerUrl, requireLeader } from './forward.js';
import type { CheckHost } from './host-check.js';
import { noteRoutes } from './note-routes.js';
import { offsetRoutes } from './offset-routes.js';
import { pluginRoutes } from './plugin-routes.js';
import type { Login } from './login.js';
import { ALLOW_ORIGIN, type SetHeaders } from './response-headers.js';
import type { SessionKeys } from './session-key.js';

export interface ApiContext {
  readonly platform: Platform;
  readonly herder: Herder;
  readonly levels: LogLevels;
  readonly plugins: Plugins;
  readonly providers: ConfigProviders;
  /** The settings of the worker. */
  readonly config: Config;
  readonly offsets: SourceOffsets;
  readonly stopDeadline: SharedServices['stopDeadline'];
  readonly client: SharedServices['client'];
  readonly admin: Admin;
  readonly callWorker: CallWorker;
  readonly login: Login | null;
  readonly setHeaders: SetHeaders;
  readonly checkHost: CheckHost;
  /** Null for a standalone worker. */
  readonly sessionKeys: SessionKeys | null;
  readonly clusterId: string;
  /** `topic.tracking.enable` and `topic.tracking.allow.reset` */
  readonly tracksTopics: boolean;
  readonly allowsTopicReset: boolean;
}

export interface Call {
  readonly params: Readonly<Record<string, string>>;
  readonly query: Readonly<Record<string, string | string[]>>;
  readonly body: unknown;
}

export interface Reply {
  /** Default 200, or 204 without a body. */
  readonly status?: number;
  readonly body?: unknown;
  readonly location?: string;
}

export interface Route {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  /** Only the leader can do it; other workers forward the request. */
  readonly isForLeader?: true;
  /** Only other workers call it. They sign their requests, and need no login. */
  readonly isInternal?: true;
  /** Only the worker that runs this can do it; other workers forward the request. */
  runnableOf?(call: Call): Runnable;
  handle(call: Call, context: ApiContext): Reply | Promise<Reply>;
}

const MAX_PARAMETER_LENGTH = 10_000;
const MAX_BODY_BYTES = 16 * 1_048_576;
const MAX_BODY_VALUES = 1_000_000;

const workerRoutes: readonly Route[] = [
  {
    method: 'GET',
    path: '/',
    handle: (_call, { clusterId }) => ({ body: { version: CONNECT_VERSION, commit: 'millrace', kafka_cluster_id: clusterId } }),
  },
  {
    method: 'GET',
    path: '/health',
    handle: () => ({ body: { status: 'healthy', message: 'Worker has completed startup and is ready to handle requests.' } }),
  },
];

/** All but those of `/admin`, which can have listeners of their own. */
export const apiRoutes: readonly Route[] = [...workerRoutes, ...connectorRoutes, ...offsetRoutes, ...noteRoutes, ...pluginRoutes];

export function createServer(
  context: ApiContext,
  routes: readonly Route[],
  { host, tls }: { readonly host: string; readonly tls: TlsOptions | null },
): FastifyInstance {
  const { logger } = context.platform;
  const server = fastify({
    logger: false,
    ...(tls === null ? {} : { https: tls }),
    bodyLimit: MAX_BODY_BYTES,
    forceCloseConnections: true,
    routerOptions: { maxParamLength: MAX_PARAMETER_LENGTH, ignoreTrailingSlash: true },
    frameworkErrors: (error, _request, reply) => sendError(reply, error, logger),
  });
  addShutdown(server);
  // A hook would miss the responses to malformed URLs.
  server.server.prependListener('request', context.setHeaders);
  server.addHook('onRequest', async ({ method, headers, routeOptions, raw }, reply) => {
    // A page under a foreign name has no credentials, and its TLS handshake fails.
    if (context.login === null && tls === null) context.checkHost(raw, host);
    // Browsers send no login when they ask whether a page may call.
    if (method === 'OPTIONS' && reply.raw.hasHeader(ALLOW_ORIGIN)) return reply.code(204).send();
    if (routes.some((route) => route.isInternal === true && route.method === method && route.path === routeOptions.url)) return undefined;
    if (context.login === null || (await context.login(headers.authorization))) return undefined;
    reply.header('www-authenticate', 'Basic realm="Kafka Connect", charset="UTF-8"');
    throw new RequestError(401, 'User cannot access the resource.');
  });
  // Bodies are parsed only when they are used: signatures need their text as it came.
  server.removeAllContentTypeParsers();
  server.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, body, done) => done(null, body));
  server.setErrorHandler((error, _request, reply) => sendError(reply, error as Error, logger));
  server.setNotFoundHandler((_request, reply) => sendError(reply, new RequestError(404, 'HTTP 404 Not Found'), logger));
  for (const route of routes)
    server.route({ method: route.method, url: route.path, handler: (request, reply) => answer(route, request, reply, context) });
  refuseOtherMethods(server, routes);
  return server;
}

async function answer(route: Route, request: FastifyRequest, reply: FastifyReply, context: ApiContext): Promise<FastifyReply> {
  if (!context.herder.isStarted) throw new RequestError(503, 'Worker is still starting up.');
  // A page of any site can make a browser send a POST here without asking first, but not one with JSON.
  if (
    request.method === 'POST' &&
    request.headers.origin !== undefined &&
    !/^application\/json/i.test(request.headers['content-type'] ?? '')
  )
    throw new RequestError(415, 'HTTP 415 Unsupported Media Type');
  const bodyText = request.body instanceof Uint8Array ? decodedBody(request.body) : '';
  if (route.isInternal === true) {
    if (context.sessionKeys === null) throw new RequestError(400, 'A standalone worker takes no requests from other workers.');
    context.sessionKeys.verify(bodyText, request.headers, context.herder.configs.sessionKey);
  }
  const call: Call = {
    params: request.params as Record<string, string>,
    query: request.query as Record<string, string | string[]>,
    body: bodyText === '' ? null : parseBody(bodyText),
  };
  const otherUrl = route.isForLeader === true ? await requireLeader(call, context) : ownerUrl(route.runnableOf?.(call), call, context);
  const { status, body, location } =
    otherUrl === null ? await route.handle(call, context) : await forward(request, bodyText, otherUrl, context);
  reply.code(status ?? (body === undefined ? 204 : 200));
  if (location !== undefined)
    reply.header('location', location.startsWith('/') ? `${request.protocol}://${request.host}${location}` : location);
  if (body === undefined) return reply.send();
  return reply.header('content-type', 'application/json').send(jsonText(body));
}

/** Workers sign and forward UTF-8 without a byte order mark, which this leaves unchanged. @throws RequestError */
function decodedBody(bytes: Uint8Array): string {
  try {
    return decodeText(bytes, 'The request body', 'verbatim');
  } catch (error) {
    throw error instanceof TextFileError ? new RequestError(400, error.message) : error;
  }
}

/** @throws RequestError */
function parseBody(text: string): unknown {
  if (hasMoreJsonValues(Buffer.from(text), MAX_BODY_VALUES))
    throw new RequestError(413, `The request body has more than ${MAX_BODY_VALUES} values`);
  try {
    // Configs and offsets have no decimals, so only text can keep the digits.
    return replaceLongFractions(parseJsonKeepingDigits(text), String);
  } catch (error) {
    throw new RequestError(500, (error as Error).message);
  }
}

function sendError(reply: FastifyReply, error: Error & { readonly statusCode?: number }, logger: Logger): void {
  const status = error instanceof RequestError ? error.status : (error.statusCode ?? 500);
  if (!(error instanceof RequestError) && status >= 500) logger.error('a request has failed', { error: error.message });
  void reply
    .code(status)
    .header('content-type', 'application/json')
    .send(JSON.stringify({ error_code: status, message: error.message }));
}

/** A path that exists under another method gets 405, as with Apache's workers. */
function refuseOtherMethods(server: FastifyInstance, routes: readonly Route[]): void {
  const methods: readonly HTTPMethods[] = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'];
  for (const path of new Set(routes.map((route) => route.path))) {
    const own = new Set<HTTPMethods>(routes.flatMap((route) => (route.path === path ? [route.method] : [])));
    server.route({
      method: methods.filter((method) => !own.has(method)),
      url: path,
      handler: () => {
        throw new RequestError(405, 'HTTP 405 Method Not Allowed');
      },
    });
  }
}
