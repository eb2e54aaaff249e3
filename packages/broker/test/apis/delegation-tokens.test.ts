import { type BrokerConnection, openConnection, type SaslOptions } from '@millrace/network-client';
import { nodePlatform } from '@millrace/platform';
import { AclOperation, AclPatternType, AclPermission, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
import { createAclsApi } from '@millrace/protocol/messages/create-acls';
import { createDelegationTokenApi } from '@millrace/protocol/messages/create-delegation-token';
import { expireDelegationTokenApi } from '@millrace/protocol/messages/expire-delegation-token';
import { renewDelegationTokenApi } from '@millrace/protocol/messages/renew-delegation-token';
import { expect, test } from 'vitest';
import { startBroker } from '../../src/index.js';
import { describeDelegationToken, metadata } from '../apis.js';
import { type Story, withBroker } from '../story.js';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const withTokens = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': `${PLAIN} username="node" password="n" user_node="n" user_alice="a" user_bob="b";`,
  'delegation.token.secret.key': 'secret',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:node;User:ANONYMOUS',
};
const logIn = (story: Story, username: string): Promise<BrokerConnection> =>
  story.logIn({ mechanism: 'PLAIN', username, password: username.charAt(0) });
const own = { ownerPrincipalType: null, ownerPrincipalName: null, renewers: [], maxLifetimeMs: -1 };

// Deriving the keys of SCRAM takes real time, so this is no simulation.
test('clients log in with a delegation token instead of a password, until it expires', async () => {
  const broker = await startBroker({ properties: withTokens, logLevel: 'silent' });
  const platform = nodePlatform({ log: { level: 'silent' } });
  const limits = { requestTimeoutMs: 60_000, connectTimeoutMs: 60_000, maxInFlightRequests: 5, maxResponseBytes: 1 << 20 };
  const connect = (sasl: SaslOptions) => openConnection(broker, { platform, clientId: 'test', ...limits, sasl });
  const alice = await connect({ mechanism: 'PLAIN', username: 'alice', password: 'a' });
  const created = await alice.send(createDelegationTokenApi, own);
  expect(created).toMatchObject({ errorCode: 0, principalName: 'alice', tokenRequesterPrincipalName: 'alice' });
  const { hmac, tokenId: username } = created;
  const login = { username, password: Buffer.from(hmac).toString('base64'), tokenAuth: true };
  for (const mechanism of ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const) {
    const worker = await connect({ mechanism, ...login });
    expect((await worker.send(metadata, { topics: null })).brokers).toHaveLength(1);
    // A token must not lead to further ones.
    const { errorCode } = await worker.send(createDelegationTokenApi, own);
    expect(errorCode).toBe(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
    worker.close();
    await expect(connect({ mechanism, ...login, tokenAuth: false })).rejects.toThrow('invalid credentials');
    await expect(connect({ mechanism, ...login, password: 'x' })).rejects.toThrow('invalid credentials');
  }
  expect(await alice.send(renewDelegationTokenApi, { hmac, renewPeriodMs: 60_000 })).toMatchObject({ errorCode: 0 });
  expect(await alice.send(expireDelegationTokenApi, { hmac, expiryTimePeriodMs: 0 })).toMatchObject({ errorCode: 0 });
  alice.close();
  await expect(connect({ mechanism: 'SCRAM-SHA-256', ...login })).rejects.toThrow('invalid credentials');
  await broker.stop();
});

test('clients see and create only the tokens that concern them', () =>
  withBroker(withTokens, async (story) => {
    const [alice, bob, node] = [await logIn(story, 'alice'), await logIn(story, 'bob'), await logIn(story, 'node')];
    const renewers = [{ principalType: 'User', principalName: 'bob' }];
    await alice.send(createDelegationTokenApi, { ...own, renewers });
    await alice.send(createDelegationTokenApi, own);
    const forBob = { ...own, ownerPrincipalType: 'User', ownerPrincipalName: 'bob' };
    const denied = await alice.send(createDelegationTokenApi, forBob);
    expect(denied).toMatchObject({ errorCode: ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED, principalName: 'bob' });
    expect(await node.send(createDelegationTokenApi, forBob)).toMatchObject({ errorCode: 0, principalName: 'bob' });
    const ownersSeenBy = async (client: BrokerConnection, owners: { principalType: string; principalName: string }[] | null = null) =>
      (await client.send(describeDelegationToken, { owners })).tokens.map(({ principalName }) => principalName).toSorted();
    expect(await ownersSeenBy(alice)).toEqual(['alice', 'alice']);
    expect(await ownersSeenBy(bob)).toEqual(['alice', 'bob']);
    expect(await ownersSeenBy(node)).toEqual(['alice', 'alice', 'bob']);
    expect(await ownersSeenBy(node, renewers)).toEqual(['alice', 'bob']);
    expect(await ownersSeenBy(node, [])).toEqual([]);
    const creations = [
      {
        resourceType: AclResourceType.USER,
        resourceName: 'User:bob',
        resourcePatternType: AclPatternType.LITERAL,
        principal: 'User:alice',
        host: '*',
        operation: AclOperation.CREATE_TOKENS,
        permissionType: AclPermission.ALLOW,
      },
    ];
    await node.send(createAclsApi, { creations });
    expect(await alice.send(createDelegationTokenApi, forBob)).toMatchObject({ errorCode: 0, principalName: 'bob' });
    // Who has asked for a token may see it.
    expect(await ownersSeenBy(alice)).toEqual(['alice', 'alice', 'bob']);
  }));

test('older clients get tokens too', () =>
  withBroker(withTokens, async (story) => {
    const alice = await logIn(story, 'alice');
    for (const version of [1, 2]) {
      const created = await alice.sendVersion(createDelegationTokenApi, { renewers: [], maxLifetimeMs: -1 }, version);
      expect(created).toMatchObject({ errorCode: 0, principalName: 'alice' });
      expect((await alice.sendVersion(describeDelegationToken, { owners: null }, version)).tokens).toHaveLength(version);
    }
  }));

test('clients without a login get no tokens', () =>
  withBroker({ 'delegation.token.secret.key': 'secret' }, async (story) => {
    const errorCode = ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
    expect(await story.request(createDelegationTokenApi, own)).toMatchObject({ errorCode, principalName: 'ANONYMOUS' });
    expect(await story.request(renewDelegationTokenApi, { hmac: new Uint8Array(1), renewPeriodMs: 1 })).toMatchObject({ errorCode });
    expect(await story.request(describeDelegationToken, { owners: null })).toMatchObject({ errorCode, tokens: [] });
  }));
