/** Starts a leader and a follower with a combination of security settings, and finds out what each caller may do on each of them. */
import { generateKeyPairSync, sign } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import https from 'node:https';
import { pathToFileURL } from 'node:url';
import { startBroker, type RunningBroker } from '@millrace/broker';
import type { RunningRegistry, startRegistry } from '@millrace/schema-registry';
import { expect } from 'vitest';
import { Certificates, type Certificate } from './certificates.js';
import type { Access, AccessSetup, Caller, Role } from './schema-registry-access-model.js';

export interface Pair extends AsyncDisposable {
  readonly leader: RunningRegistry;
  readonly follower: RunningRegistry;
}

export interface PairOptions {
  readonly startLeader: typeof startRegistry;
  readonly startFollower: typeof startRegistry;
}

/** With a version, only the leader follows the reference, so the response shows the permissions that the leader sees. */
const referring = { schema: '"int"', version: 1, references: [{ name: 'Other', subject: 'other', version: 1 }] };
const accessByStatuses: Readonly<Record<string, Access>> = {
  '401 401': 'unauthorized',
  '403 403': 'nothing',
  '200 403': 'own subjects',
  '200 422': 'everything',
};

export class AccessBench {
  readonly #broker: RunningBroker;
  readonly #files = new Certificates();
  readonly #authority = this.#files.make('authority');
  readonly #instance = this.#files.make('instance', { issuer: this.#authority, names: ['IP:127.0.0.1'] });
  readonly #provider = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  readonly #agents = new Map<Role | null, https.Agent>();
  #pairs = 0;

  private constructor(broker: RunningBroker) {
    this.#broker = broker;
    this.#agents.set(null, this.#agentOf(null));
    for (const role of ['admins', 'team', 'guests'] as const)
      this.#agents.set(role, this.#agentOf(this.#files.make(role, { issuer: this.#authority })));
    writeFileSync(this.#files.path('users'), 'user-admins: right, admins\nuser-team: right, team\nuser-guests: right, guests\n');
    const keys = [{ ...this.#provider.publicKey.export({ format: 'jwk' }), kid: 'k' }];
    writeFileSync(this.#files.path('keys'), JSON.stringify({ keys }));
  }

  static async start(): Promise<AccessBench> {
    return new AccessBench(await startBroker({ logLevel: 'error', properties: { 'group.initial.rebalance.delay.ms': 0 } }));
  }

  async stop(): Promise<void> {
    await this.#broker.stop();
    this.#files.remove();
  }

  async pair(setup: AccessSetup, { startLeader, startFollower }: PairOptions): Promise<Pair> {
    const { bootstrapServers } = this.#broker;
    const properties = this.#propertiesOf(setup);
    const leader = await startLeader({ bootstrapServers, properties });
    const follower = await startFollower({ bootstrapServers, properties: { ...properties, 'leader.eligibility': false } });
    await expect.poll(() => [leader.node.leadership.kind, follower.node.leadership.kind]).toEqual(['self', 'other']);
    const stop = async (): Promise<void> => {
      for (const agent of this.#agents.values()) agent.destroy();
      await Promise.all([follower.stop(), leader.stop()]);
    };
    return { leader, follower, [Symbol.asyncDispose]: stop };
  }

  /** Returns the statuses themselves if they fit no kind of access. */
  async access({ url }: RunningRegistry, caller: Caller, more: Readonly<Record<string, string>> = {}): Promise<string> {
    const agent = this.#agents.get(caller.certificate)!;
    const headers = { 'content-type': 'application/json', ...this.#authorization(caller), ...more };
    const own = await statusOf(`${url}/config/team-a`, { method: 'PUT', agent, headers }, { compatibility: 'NONE' });
    if (own === null) return 'no connection';
    const other = await statusOf(`${url}/subjects/team-b/versions`, { method: 'POST', agent, headers }, referring);
    return accessByStatuses[`${own} ${other}`] ?? `${own} ${other}`;
  }

  #propertiesOf(setup: AccessSetup): Record<string, string | number | boolean> {
    const name = `access-${this.#pairs++}`;
    return {
      'kafkastore.topic': name,
      'kafkastore.timeout.ms': 30_000,
      'schema.registry.group.id': name,
      'kafkagroup.heartbeat.interval.ms': 100,
      'millrace.log.level': 'error',
      listeners: setup.interInstanceProtocol === 'http' ? 'https://127.0.0.1:0,http://127.0.0.1:0' : 'https://127.0.0.1:0',
      'inter.instance.protocol': setup.interInstanceProtocol,
      // Even an operator who lets these headers pass must not enable a client to claim an identity.
      'inter.instance.headers.whitelist': 'millrace-caller,millrace-caller-roles',
      'ssl.keystore.location': this.#instance.pem,
      'ssl.truststore.location': this.#authority.certificate,
      'ssl.client.authentication': setup.clientAuthentication,
      'authentication.method': setup.method,
      'millrace.authentication.users.file': this.#files.path('users'),
      ...(setup.hasRoles && { 'authentication.roles': 'admins,team' }),
      ...(setup.hasGrants && { 'millrace.authorization.grants': 'admins:admin,team:write:team-' }),
      ...(setup.certificateIdentity !== null && { 'millrace.authentication.certificate.identity': setup.certificateIdentity }),
      ...(setup.hasTokens && {
        'oauthbearer.jwks.endpoint.url': pathToFileURL(this.#files.path('keys')).href,
        'oauthbearer.expected.issuer': 'provider',
        'oauthbearer.expected.audience': 'registry',
      }),
    };
  }

  #authorization({ login }: Caller): Record<string, string> {
    if (login === null) return {};
    if (login.kind === 'password') return { authorization: `Basic ${btoa(`user-${login.role}:${login.isValid ? 'right' : 'wrong'}`)}` };
    const iat = Math.floor(Date.now() / 1000);
    const claims = { iss: 'provider', aud: login.isValid ? 'registry' : 'other', sub: 'app', iat, exp: iat + 3600, groups: [login.role] };
    const text = [{ alg: 'ES256', kid: 'k' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
    const signature = sign('sha256', Buffer.from(text), { key: this.#provider.privateKey, dsaEncoding: 'ieee-p1363' });
    return { authorization: `Bearer ${text}.${signature.toString('base64url')}` };
  }

  #agentOf(own: Certificate | null): https.Agent {
    const shown = own === null ? {} : { key: readFileSync(own.key), cert: readFileSync(own.certificate) };
    return new https.Agent({ keepAlive: true, ca: readFileSync(this.#authority.certificate), ...shown });
  }
}

/** Returns null if the server refuses the connection. */
function statusOf(url: string, options: https.RequestOptions, body: object): Promise<number | null> {
  return new Promise((resolve) => {
    const request = https.request(url, options, (response) => response.resume().on('end', () => resolve(response.statusCode!)));
    request.on('error', () => resolve(null)).end(JSON.stringify(body));
  });
}
