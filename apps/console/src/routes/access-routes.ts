/** Who may use the cluster, and how much: ACLs, SCRAM users and quotas. */
import { isDeepStrictEqual } from 'node:util';
import { type Acl, Admin, type ScramMechanism } from '@millrace/client';
import { Lockouts } from '@millrace/doctor/lockouts';
import { whyHostNeverMatches } from '@millrace/metadata/authorizer';
import type { FastifyInstance } from 'fastify';
import type { QuotaRequest, QuotaRow, UserRow } from '../api.js';
import { ConsoleError, refuseStraySpaces } from '../errors.js';
import type { Services } from '../services.js';

interface Forced {
  Querystring: { allowLockout?: string; create?: string };
}

interface OfUser extends Forced {
  Params: { user: string; mechanism: ScramMechanism };
}

export function addAccessRoutes(server: FastifyInstance, services: Services): void {
  const { admin, changes } = services;
  server.get('/api/acls', (): Promise<Acl[]> => admin.describeAcls());

  server.post<Forced & { Body: readonly Acl[] }>('/api/acls', async ({ body, query }) => {
    // The client reports a body that is not a list of ACLs.
    for (const acl of [body].flat() as (Partial<Acl> | null | undefined)[]) {
      refuseStraySpaces('name of the principal', typeof acl?.principal === 'string' && acl.principal.replace(/^\w+:/, ''));
      refuseStraySpaces('name of the resource', acl?.resourceName);
      const reason = typeof acl?.host === 'string' ? whyHostNeverMatches(acl.host) : undefined;
      if (reason !== undefined)
        throw new ConsoleError(400, 'WRONG_REQUEST', `An ACL for the host ${acl?.host} would have no effect: ${reason}.`);
    }
    if (query.allowLockout !== 'true') await checkAcls(changes, (before) => before.concat(body));
    await changes.createAcls(body);
    return {};
  });

  server.delete<Forced & { Body: Acl }>('/api/acls', async ({ body, query }) => {
    const without = async (before: readonly Acl[]): Promise<Acl[]> => {
      const removed = await changes.describeAcls(body);
      return before.filter((acl) => !removed.some((other) => isDeepStrictEqual(acl, other)));
    };
    if (query.allowLockout !== 'true') await checkAcls(changes, without);
    await changes.deleteAcls([body]);
    return {};
  });

  server.get('/api/quotas', async (): Promise<QuotaRow[]> => {
    const described = await admin.describeClientQuotas([]);
    return described.map(({ entity, quotas }) => ({ entity, quotas: Object.fromEntries(quotas) }));
  });

  server.post<{ Body: QuotaRequest }>('/api/quotas', async ({ body }) => {
    for (const [type, name] of Object.entries(body.entity)) refuseStraySpaces(type, name);
    if ((await changes.describeClientQuotas([])).some(({ entity }) => isDeepStrictEqual({ ...entity }, { ...body.entity })))
      throw new ConsoleError(409, 'ALREADY_EXISTS', 'These clients already have a quota. To change it, open it in the list.');
    await changes.alterClientQuotas([body]);
    return {};
  });

  server.patch<{ Body: QuotaRequest }>('/api/quotas', async ({ body }) => {
    await changes.alterClientQuotas([body]);
    return {};
  });

  server.get('/api/users', async (): Promise<UserRow[]> => {
    const described = await admin.describeUserScramCredentials(null);
    return described.filter(({ error }) => error === null).map(({ user, credentials }) => ({ user, credentials }));
  });

  server.post<OfUser & { Body: { password: string } }>('/api/users/:user/:mechanism', async ({ params: { user, mechanism }, body }) => {
    refuseStraySpaces('user', user);
    if (await hasPassword(changes, { user, mechanism }))
      throw new ConsoleError(
        409,
        'ALREADY_EXISTS',
        `${user} already has a password for ${mechanism}. To replace it, use Password in the list.`,
      );
    await changes.alterUserScramCredentials([{ user, mechanism, password: body.password }]);
    return {};
  });

  server.put<OfUser & { Body: { password: string; iterations?: number } }>(
    '/api/users/:user/:mechanism',
    async ({ params, body, query }) => {
      if (query.create === 'false' && !(await hasPassword(changes, params)))
        throw new ConsoleError(404, 'RESOURCE_NOT_FOUND', `Nothing was changed: ${params.user} has been deleted for ${params.mechanism}.`);
      if (query.allowLockout !== 'true') await checkCredential(services, params, body.password);
      await changes.alterUserScramCredentials([{ ...params, password: body.password, iterations: body.iterations }]);
      return {};
    },
  );

  server.delete<OfUser>('/api/users/:user/:mechanism', async ({ params, query }) => {
    if (query.allowLockout !== 'true') await checkCredential(services, params, null);
    await changes.alterUserScramCredentials([{ ...params }]);
    return {};
  });
}

async function hasPassword(admin: Admin, { user, mechanism }: OfUser['Params']): Promise<boolean> {
  const existing = (await admin.describeUserScramCredentials(null)).find((one) => one.user === user);
  return existing?.credentials.some((credential) => credential.mechanism === mechanism) === true;
}

async function checkAcls(admin: Admin, change: (before: readonly Acl[]) => Acl[] | Promise<Acl[]>): Promise<void> {
  const lockouts = await Lockouts.of(admin);
  if (!lockouts.dependOnAcls) return;
  const before = await admin.describeAcls({ resourceType: 'cluster' });
  const reason = lockouts.ofAcls(before, await change(before));
  if (reason !== null) throw refusal(reason, 'acls');
}

/** @param password null for a deletion */
async function checkCredential(services: Services, { user, mechanism }: OfUser['Params'], password: string | null): Promise<void> {
  const { bootstrapServers, client, changes } = services;
  const reason = (await Lockouts.of(changes)).ofCredential(user, mechanism);
  if (reason === null) return;
  if (password !== null && client.sasl) {
    // Only a login shows whether the password stays the same.
    await using asUser = new Admin({
      ...client,
      bootstrapServers,
      sasl: { mechanism, username: user, password },
      bootstrapTimeoutMs: 3_000,
    });
    const cluster = await asUser.describeCluster().catch(() => null);
    if (cluster !== null) return;
  }
  throw refusal(reason, 'configs');
}

function refusal(reason: string, tool: string): ConsoleError {
  return new ConsoleError(409, 'LOCKOUT', `Nothing was changed: ${reason}. If you mean that, use millrace ${tool} with --allow-lockout.`);
}
