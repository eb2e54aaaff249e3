import { generateKeyPairSync, sign } from 'node:crypto';
import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { tokenRoles } from '../src/auth/bearer-tokens.js';
import { loadSettings } from '../src/settings/load-settings.js';

const { publicKey, privateKey } = generateKeyPairSync('ed25519');
const json = (value: object): Buffer => Buffer.from(JSON.stringify(value));
const simulated = new Simulation(1).node('registry').platform;
const platform = { ...simulated, files: { readAll: () => json({ keys: [publicKey.export({ format: 'jwk' })] }) } as never };

test.each<[string, object, string[]]>([
  ['groups', {}, []],
  ['groups', { groups: ['staff', 5, '@root'] }, ['staff']],
  ['groups', { groups: 'former admins' }, ['former admins']],
  ['scope', { scope: 'read write' }, ['read', 'write']],
  ['scp', { scp: 'read write' }, ['read', 'write']],
  ['realm.roles', { realm: { roles: ['staff'] } }, ['staff']],
  ['realm.roles', { 'realm.roles': ['staff'] }, ['staff']],
])('the claim %s of a token with %j gives the roles %j', async (name, claims, roles) => {
  const properties = {
    'oauthbearer.jwks.endpoint.url': 'file:///C:/keys.json',
    'oauthbearer.expected.issuer': 'issuer',
    'oauthbearer.expected.audience': 'registry',
    'oauthbearer.groups.claim.name': name,
  };
  const payload = { sub: 'app', iss: 'issuer', aud: 'registry', iat: 0, exp: platform.clock.now() / 1000 + 60, ...claims };
  const text = [{ alg: 'EdDSA' }, payload].map((part) => json(part).toString('base64url')).join('.');
  const token = `${text}.${sign(null, Buffer.from(text), privateKey).toString('base64url')}`;
  expect(await tokenRoles(loadSettings({ properties }).settings, platform)(token)).toEqual(new Set(['@app', ...roles]));
});
