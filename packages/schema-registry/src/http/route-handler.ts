/**
 * Serves a route with Fastify: checks the Accept header and permissions, calls the handler and sends the response. Reads run without
 * promises, which would cost more than the read itself.
 */
import type { FastifyReply, FastifyRequest, onRequestHookHandler, RouteHandlerMethod } from 'fastify';
import { contextOf, GLOBAL_CONTEXT, normalizedSubject } from '../core/qualified-subject.js';
import { RegistryError } from '../core/registry-error.js';
import type { Authenticator } from '../auth/authenticator.js';
import { allPermissions, type Permissions } from '../auth/permissions.js';
import type { RegistryNode } from '../registry-node.js';
import type { ResponseCache } from './response-cache.js';
import { Call, type ServiceSettings } from './call.js';
import { httpError, unauthorized } from './errors.js';
import { negotiatedType } from './headers.js';
import { StatusResponse, RawText, type Route } from './route.js';

export interface Service {
  readonly node: RegistryNode;
  readonly authenticator: Authenticator;
  readonly settings: ServiceSettings;
  readonly cache: ResponseCache;
}

const SCHEMA_NOT_FOUND = 40403;

/** The login is checked before the body is read, so that only users can make the registry hold one. */
export function routeHandlers(route: Route, service: Service): { onRequest: onRequestHookHandler[]; handler: RouteHandlerMethod } {
  const { authenticator } = service;
  const needsLogin = route.access !== 'none' && !authenticator.isOpen;
  const granted = new WeakMap<FastifyRequest, Permissions>();
  const logIn = async (request: FastifyRequest, reply: FastifyReply): Promise<void> => {
    try {
      const permissions = await authenticator.permissions(request);
      if (permissions === null) throw unauthorized();
      granted.set(request, permissions);
    } catch (error) {
      if (error instanceof RegistryError && error.httpStatus === 401) reply.header('www-authenticate', authenticator.challenge);
      throw error;
    }
  };
  const handler: RouteHandlerMethod = (request, reply) => {
    const type = negotiatedType(request.headers.accept);
    if (type === undefined) throw httpError(406);
    const permissions = needsLogin ? granted.get(request)! : route.access === 'none' ? null : allPermissions;
    const result = handleUpToDate(route, service, permissions, request);
    if (result instanceof Promise) result.then((late) => send(reply, type, late)).catch((error: Error) => void reply.send(error));
    else send(reply, type, result);
  };
  return { onRequest: needsLogin ? [logIn] : [], handler };
}

/** Readers skip a record whose ID is unknown. So an instance denies an ID only after it has read what another one may just have written. */
function handleUpToDate(route: Route, service: Service, permissions: Permissions | null, request: FastifyRequest): unknown {
  try {
    return handle(route, service, permissions, request);
  } catch (error) {
    if (!(error instanceof RegistryError && error.code === SCHEMA_NOT_FOUND && route.path.startsWith('/schemas/'))) throw error;
    return service.node.store.catchUp().then(() => handle(route, service, permissions, request));
  }
}

function handle(route: Route, { node, settings, cache }: Service, permissions: Permissions | null, request: FastifyRequest): unknown {
  const isCached = route.isCached === true && permissions === allPermissions;
  const cached = isCached ? cache.get(request.url, node.registry.state) : undefined;
  if (cached !== undefined) return cached;
  const call = new Call(node, settings, request, permissions);
  checkAccess(route, call);
  const result = route.handle(call);
  if (!isCached) return result;
  const bytes = bytesOf(result);
  cache.set(request.url, bytes);
  return bytes;
}

function checkAccess({ access }: Route, call: Call): void {
  const { permissions } = call;
  if (permissions === null || access === 'none' || access === 'read-all') return;
  if (access === 'administer') {
    if (!permissions.mayAdminister) throw httpError(403);
    return;
  }
  const named = call.param('subject');
  // A list without a subject shows only what the caller may read. A write without a subject needs an administrator.
  if (named === '') {
    if (access === 'write' && !permissions.mayAdminister) throw httpError(403);
    return;
  }
  const own = normalizedSubject(named);
  // `:.:` and `:.__GLOBAL:` are further names for the settings of all subjects.
  if (access === 'write' && (own === '' || contextOf(own) === GLOBAL_CONTEXT) && !permissions.mayAdminister) throw httpError(403);
  for (const subject of new Set([own, call.subject()])) {
    if (!(access === 'write' ? permissions.mayWrite(subject) : permissions.mayRead(subject))) throw httpError(403);
  }
}

function send(reply: FastifyReply, type: string, result: unknown): void {
  reply.header('content-type', type);
  if (!(result instanceof StatusResponse)) return void reply.send(bytesOf(result));
  reply.code(result.status);
  if (result.body === undefined) reply.removeHeader('content-type').send();
  else reply.send(bytesOf(result.body));
}

/** Sends bytes, because Fastify adds a charset to the content type of texts and Confluent's registry sends none. */
export function bytesOf(result: unknown): Buffer {
  if (Buffer.isBuffer(result)) return result;
  return Buffer.from(result instanceof RawText ? result.text : JSON.stringify(result));
}
