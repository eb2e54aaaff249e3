/** Which credential decides, and who may log in. */
import type { FastifyRequest } from 'fastify';
import { expect, test } from 'vitest';
import { Authenticator, type AuthenticatorOptions } from '../src/auth/authenticator.js';
import { TestServer } from './test-server.js';

/** The text of a token is its only role. */
const tokens = async (token: string): Promise<Set<string>> => new Set([token]);
const users = { login: async (header?: string) => (header === 'Basic good' ? new Set(['staff']) : null) } as never;

test.each<[string, Partial<AuthenticatorOptions>, string | undefined, string]>([
  ['nothing where nothing is needed', {}, undefined, 'admitted'],
  ['nothing where a token is needed', { tokens }, undefined, 'unknown'],
  ['a token with the role', { tokens }, 'bearer staff', 'admitted'],
  ['a token without the role', { tokens }, 'Bearer guest', '403'],
  ['a token without the role where any will do', { tokens, roles: ['*'] }, 'Bearer guest', 'admitted'],
  ['a password where tokens are accepted too', { tokens, users }, 'Basic good', 'admitted'],
  ['a wrong password where tokens are accepted too', { tokens, users }, 'Basic bad', 'unknown'],
  ['a token where only passwords are accepted', { users }, 'Bearer staff', 'unknown'],
])('decides on a caller with %s', async (_, options, authorization, expected) => {
  const authenticator = new Authenticator({ users: null, usesCertificates: false, roles: ['staff'], grants: [], realm: 'r', ...options });
  const outcome = await Promise.resolve(authenticator.permissions({ headers: { authorization } } as FastifyRequest)).then(
    (permissions) => (permissions === null ? 'unknown' : 'admitted'),
    (error: { code: number }) => String(error.code),
  );
  expect(outcome).toBe(expected);
});

test('only a response with the status 401 names the schemes', async ({ onTestFinished }) => {
  const server = await TestServer.start({ authenticator: { tokens, users, roles: ['staff'] } });
  onTestFinished(() => server.stop());
  const answer = async (authorization: string): Promise<unknown[]> => {
    const { status, headers } = await server.request('GET', '/subjects', undefined, { authorization });
    return [status, headers['www-authenticate']];
  };
  expect(await answer('Basic bad')).toEqual([401, 'basic realm="test", Bearer realm="test"']);
  expect(await answer('Bearer guest')).toEqual([403, undefined]);
  expect(await answer('Bearer staff')).toEqual([200, undefined]);
});
