/** Forwards a request to the leader and returns the leader's response unchanged. */
import http from 'node:http';
import https from 'node:https';
import { sharedLookup } from '@millrace/platform/internal';
import type { FastifyRequest } from 'fastify';
import { CALLER_HEADER, type InstanceKeys } from '../auth/instance-keys.js';
import { CALLER_ROLES_HEADER, type Permissions } from '../auth/permissions.js';
import { forwardingFailed } from '../core/registry-error.js';
import type { Identity } from '../election/sr-protocol.js';
import type { RequestBody } from './call.js';
import { StatusResponse, RawText } from './route.js';
import { type RequestTimeouts, sendRequest } from './send-request.js';

export interface ForwardOptions extends RequestTimeouts {
  /** `inter.instance.headers.whitelist`: forwarded in addition to the standard headers. */
  readonly headers: readonly string[];
  /** Trusted certificates and this instance's own certificate. */
  readonly tls: https.AgentOptions;
  /** Only if certificates identify callers. */
  readonly instanceKeys?: InstanceKeys | undefined;
}

const standardHeaders: readonly string[] = [
  'content-type',
  'accept',
  'authorization',
  'x-request-id',
  'confluent-accept-unknown-properties',
];

/** Error responses of the leader are returned, not thrown. @throws RegistryError 50003 if the leader cannot be reached */
export async function forwardToLeader(
  leader: Identity,
  request: FastifyRequest,
  roles: Permissions['roles'],
  what: string,
  options: ForwardOptions,
): Promise<StatusResponse> {
  try {
    return await send(leader, request, roles, options);
  } catch (error) {
    throw forwardingFailed(what, error);
  }
}

async function send(
  { scheme, host, port }: Identity,
  request: FastifyRequest,
  roles: Permissions['roles'],
  options: ForwardOptions,
): Promise<StatusResponse> {
  const body = (request.body as RequestBody | undefined)?.bytes;
  const headers: http.OutgoingHttpHeaders = { 'x-forward': 'true', 'content-length': body?.length ?? 0 };
  for (const name of [...standardHeaders, ...options.headers])
    if (request.headers[name] !== undefined) headers[name] = request.headers[name];
  if (roles !== undefined)
    headers[CALLER_ROLES_HEADER] = new URLSearchParams(roles.map((role): [string, string] => ['role', role])).toString();
  if (options.instanceKeys !== undefined) headers[CALLER_HEADER] = options.instanceKeys.callerHeader(request);
  // Use the same request ID as this instance's response, so that the logs of both instances match.
  headers['x-request-id'] ??= request.id;
  const target = { host, port, method: request.method, path: request.originalUrl, headers, lookup: sharedLookup };
  const outgoing = scheme === 'https' ? https.request({ ...target, ...options.tls }) : http.request(target);
  const { status, text } = await sendRequest(outgoing, body, options);
  return new StatusResponse(status, new RawText(text));
}
