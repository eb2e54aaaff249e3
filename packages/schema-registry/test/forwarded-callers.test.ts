/** A write that a follower forwards has the permissions of its caller, not those of the follower's certificate. */
import { TLSSocket } from 'node:tls';
import type { FastifyRequest } from 'fastify';
import { expect, test } from 'vitest';
import { Authenticator } from '../src/auth/authenticator.js';
import { CALLER_HEADER, InstanceKeys, NO_ROLES_HEADER } from '../src/auth/instance-keys.js';
import { parseGrant } from '../src/auth/permissions.js';

const instanceKeys = new InstanceKeys();
instanceKeys.trust([instanceKeys.publicKey]);
const grants = ['follower:admin', 'orders:write:orders', 'bills:write:bills'].map(parseGrant);
const authenticator = new Authenticator({ users: null, usesCertificates: true, instanceKeys, roles: ['*'], grants, realm: 'r' });

function from(name: string, headers = {}, authorized = true): FastifyRequest {
  const socket = Object.assign(Object.create(TLSSocket.prototype), { authorized, getPeerCertificate: () => ({ subject: { CN: name } }) });
  return { method: 'POST', originalUrl: '/', headers, raw: { socket } } as FastifyRequest;
}

const signed = (caller: FastifyRequest, keys = instanceKeys) => ({ [CALLER_HEADER]: keys.callerHeader(caller) });

test.each<[string, string[], FastifyRequest]>([
  ['a trusted certificate', ['orders'], from('orders')],
  ['an untrusted certificate', [], from('orders', {}, false)],
  ['a follower itself', ['orders', 'bills'], from('follower')],
  ['a follower that names roles without a signature', [], from('follower', { [NO_ROLES_HEADER]: 'role=bills' })],
  ['a follower whose key is unknown', [], from('follower', { ...signed(from('bills'), new InstanceKeys()), [NO_ROLES_HEADER]: 'none' })],
  ['a client that names roles beyond its own', [], from('orders', { [NO_ROLES_HEADER]: 'role=follower' })],
  ['a signed caller', ['bills'], from('follower', { ...signed(from('bills')), [NO_ROLES_HEADER]: 'none' })],
  ['a signed caller from release 0.9', ['bills'], from('follower', { ...signed(from('bills')), [NO_ROLES_HEADER]: 'role=bills' })],
  ['a signed caller without a certificate', [], from('follower', signed(from('', {}, false)))],
])('%s may write %j', async (_, expected, request) => {
  const permissions = await authenticator.permissions(request);
  expect(['orders', 'bills'].filter((subject) => permissions!.mayWrite(subject))).toEqual(expected);
});
