/** Reports who logged in, who changed something, and who read records. The brokers see only the console's own login. */
import type { Clock } from '@millrace/platform';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Role } from './api.js';
import { isChange } from './guard.js';
import type { ConsoleUser } from './login.js';
import { OPENID_CALLBACK } from './routes/login-routes.js';

export interface AuditEvent {
  readonly time: string;
  /** Null without a login, and if the login failed. */
  readonly user: string | null;
  readonly role: Role | null;
  readonly address: string;
  readonly method: string;
  /** Without the query, which can have searched values or the code of a login. */
  readonly path: string;
  /** What a change refers to, if the path does not say it. It never has records, passwords or the values of settings. */
  readonly details?: string;
  /** Null for a read of records, which is reported when it begins. */
  readonly status: number | null;
}

const MAX_DETAILS_LENGTH = 4_096;
const readsRecords = /^\/api\/topics\/:topic\/(records|export)\b|\/dead-letters$/;
const hasNoSecrets = /^\/api\/(acls|quotas|reassignments|elections)$|\/(offsets|partitions|copies|actions|replay)$/;

export function addAudit(server: FastifyInstance, clock: Clock, onAudit: (event: AuditEvent) => void): void {
  const addresses = new WeakMap<FastifyRequest, string>();
  const report = (request: FastifyRequest, status: number | null): void => {
    const user = request.user as ConsoleUser | undefined;
    const details = detailsOf(request)?.slice(0, MAX_DETAILS_LENGTH);
    onAudit({
      time: new Date(clock.now()).toISOString(),
      user: user?.name ?? null,
      role: user?.role ?? null,
      address: addresses.get(request) ?? request.ip,
      method: request.method,
      path: request.url.replace(/\?.*/s, ''),
      ...(details !== undefined && { details }),
      status,
    });
  };
  server.addHook('preHandler', async (request) => {
    // A socket that closes during a change forgets its address.
    addresses.set(request, request.ip);
    if (!isChange(request) && readsRecords.test(request.routeOptions.url ?? '')) report(request, null);
  });
  // Unlike `onResponse`, this hook also runs if the client has gone.
  server.addHook('onSend', async (request, { statusCode }) => {
    const isWrongPassword = statusCode === 401 && request.headers.authorization !== undefined;
    if (isChange(request) || isWrongPassword || request.routeOptions.url === OPENID_CALLBACK) report(request, statusCode);
  });
}

function detailsOf({ routeOptions: { url = '' }, body }: FastifyRequest): string | undefined {
  if (url === '/api/topics') return JSON.stringify(body, ['name']);
  return hasNoSecrets.test(url) ? JSON.stringify(body) : undefined;
}
