import { aclName, AclOperation, AclPatternType, AclPermission, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
import { saltedPassword, ScramClient, ScramServer } from '@millrace/protocol/internal/sasl';
import { describe, expect, test } from 'vitest';
import { Cluster } from './cluster.js';

const { TOPIC, CLUSTER } = AclResourceType;
const acl = {
  resourceType: TOPIC as number,
  resourceName: 'orders',
  resourcePatternType: AclPatternType.LITERAL as number,
  principal: 'User:alice',
  host: '*',
  operation: AclOperation.READ as number,
  permissionType: AclPermission.ALLOW as number,
};
const everything = {
  resourceTypeFilter: AclResourceType.ANY,
  resourceNameFilter: null,
  patternTypeFilter: AclPatternType.ANY,
  principalFilter: null,
  hostFilter: null,
  operation: AclOperation.ANY,
  permissionType: AclPermission.ANY,
};

describe('CreateAcls', () => {
  test('adds each ACL once', () => {
    const cluster = new Cluster();
    const create = () =>
      cluster.apply(cluster.controller.createAcls({ creations: [acl, acl, { ...acl, host: '10.0.0.0/8' }] }, cluster.context));
    expect(create().records).toHaveLength(2);
    expect(create()).toMatchObject({ records: [], response: { results: [{ errorCode: 0 }, { errorCode: 0 }, { errorCode: 0 }] } });
    expect(Array.from(cluster.controller.image.acls.values(), ({ host }) => host)).toEqual(expect.arrayContaining(['*', '10.0.0.0/8']));
  });

  test.each([
    [{ resourceType: 99 }, 'Invalid resourceType UNKNOWN'],
    [{ resourceType: CLUSTER }, 'The only valid name for the CLUSTER resource is kafka-cluster'],
    [{ resourceName: '' }, 'Invalid empty resource name'],
    [{ resourcePatternType: AclPatternType.MATCH }, 'Invalid patternType MATCH'],
    [{ operation: AclOperation.ANY }, 'Invalid operation ANY'],
    [{ permissionType: AclPermission.ANY }, 'Invalid permissionType ANY'],
    [{ principal: 'alice' }, 'Could not parse principal from `alice`'],
    [{ host: '' }, 'Host pattern cannot be null or empty'],
    [{ host: '10.0.0.0/33' }, "Invalid CIDR notation '10.0.0.0/33'"],
  ])('refuses %j', (change, message) => {
    const cluster = new Cluster();
    const { records, response } = cluster.controller.createAcls({ creations: [{ ...acl, ...change }] }, cluster.context);
    expect(records).toEqual([]);
    expect(response.results[0]).toMatchObject({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage: expect.stringContaining(message) });
  });
});

describe('DeleteAcls', () => {
  const names = (cluster: Cluster) => Array.from(cluster.controller.image.acls.values(), ({ resourceName }) => resourceName).toSorted();
  const withAcls = (): Cluster => {
    const cluster = new Cluster();
    const prefixed = { ...acl, resourceName: 'ord', resourcePatternType: AclPatternType.PREFIXED };
    cluster.apply(
      cluster.controller.createAcls(
        { creations: [acl, prefixed, { ...acl, resourceName: '*' }, { ...acl, resourceName: 'o' }] },
        cluster.context,
      ),
    );
    return cluster;
  };

  test.each([
    [{}, []],
    [{ resourceNameFilter: 'orders' }, ['*', 'o', 'ord']],
    [{ resourceNameFilter: 'orders', patternTypeFilter: AclPatternType.MATCH }, ['o']],
    [{ patternTypeFilter: AclPatternType.PREFIXED }, ['*', 'o', 'orders']],
    [{ principalFilter: 'User:bob' }, ['*', 'o', 'ord', 'orders']],
    [{ operation: AclOperation.WRITE }, ['*', 'o', 'ord', 'orders']],
  ])('deletes what matches %j', (change, left) => {
    const cluster = withAcls();
    const filters = [{ ...everything, ...change }];
    const { response } = cluster.apply(cluster.controller.deleteAcls({ filters }));
    expect(names(cluster)).toEqual(left);
    expect(response.filterResults[0]?.matchingAcls).toHaveLength(4 - left.length);
  });

  test('refuses filters with unknown codes', () => {
    const { controller } = withAcls();
    const filters = [
      { ...everything, resourceTypeFilter: 99 },
      { ...everything, operation: 99 },
    ];
    const messages = controller.deleteAcls({ filters }).response.filterResults.map(({ errorMessage }) => errorMessage);
    expect(messages).toEqual(['Unknown patternFilter.', 'Unknown entryFilter.']);
    expect(aclName(AclOperation, 3)).toBe('READ');
  });
});

describe('AlterUserScramCredentials', () => {
  const salt = Buffer.from('salt');
  const upsertion = async (name: string, iterations = 4096) => ({
    name,
    mechanism: 1,
    iterations,
    salt,
    saltedPassword: await saltedPassword('SCRAM-SHA-256', 'secret', salt, 4096),
  });

  test('stores keys with which the user can log in, and deletes them', async () => {
    const cluster = new Cluster();
    cluster.apply(cluster.controller.alterUserScramCredentials({ deletions: [], upsertions: [await upsertion('alice')] }));
    const keys = cluster.controller.image.scram.get('1:alice')!;
    const mechanism = 'SCRAM-SHA-256';
    const server = new ScramServer({ mechanism, accountOf: () => ({ keys, user: 'alice', expiresAtMs: null }), nonce: 'server' });
    const client = new ScramClient({ mechanism, username: 'alice', password: 'secret', nonce: 'client' });
    const proof = await client.respond((await server.respond(client.start())).challenge);
    expect((await server.respond(proof!)).identity?.user).toBe('alice');
    cluster.apply(cluster.controller.alterUserScramCredentials({ deletions: [{ name: 'alice', mechanism: 1 }], upsertions: [] }));
    expect(cluster.controller.image.scram.size).toBe(0);
  });

  test('changes nothing of a user for whom something is wrong', async () => {
    const { controller } = new Cluster();
    const deletions = [
      { name: 'alice', mechanism: 1 },
      { name: 'bob', mechanism: 1 },
      { name: 'eve', mechanism: 9 },
    ];
    const upsertions = [await upsertion('alice'), await upsertion('', 4096), await upsertion('carl', 1), await upsertion('dave', 20_000)];
    const { records, response } = controller.alterUserScramCredentials({ deletions, upsertions });
    expect(records).toEqual([]);
    expect(response.results.map(({ user, errorCode }) => [user, errorCode])).toEqual([
      ['alice', ErrorCode.DUPLICATE_RESOURCE],
      ['bob', ErrorCode.RESOURCE_NOT_FOUND],
      ['eve', ErrorCode.UNSUPPORTED_SASL_MECHANISM],
      ['', ErrorCode.UNACCEPTABLE_CREDENTIAL],
      ['carl', ErrorCode.UNACCEPTABLE_CREDENTIAL],
      ['dave', ErrorCode.UNACCEPTABLE_CREDENTIAL],
    ]);
  });
});

describe('delegation tokens', () => {
  const secretKey = 'secret';
  const withTokens = (): Cluster =>
    new Cluster({ delegationTokens: { secretKey, maxLifetimeMs: 1000, expiryTimeMs: 500, checkIntervalMs: 100 } });
  const as = (cluster: Cluster, user: string) => ({ ...cluster.context, user });
  const bob = { principalType: 'User', principalName: 'bob' };
  const create = (cluster: Cluster, { maxLifetimeMs = -1, owner = null as string | null } = {}) => {
    const request = { ownerPrincipalType: 'User', ownerPrincipalName: owner, renewers: [bob], maxLifetimeMs };
    return cluster.apply(cluster.controller.createDelegationToken(request, as(cluster, 'alice'))).response;
  };
  const tokens = (cluster: Cluster) => [...cluster.controller.image.delegationTokens.values()];

  test('are created for the client or another user', () => {
    const cluster = withTokens();
    const { now } = cluster;
    const times = { issueTimestampMs: now, expiryTimestampMs: now + 500, maxTimestampMs: now + 1000 };
    const requester = { tokenRequesterPrincipalType: 'User', tokenRequesterPrincipalName: 'alice' };
    expect(create(cluster)).toMatchObject({ errorCode: 0, principalType: 'User', principalName: 'alice', ...requester, ...times });
    expect(create(cluster, { owner: 'carol', maxLifetimeMs: 100 })).toMatchObject({ principalName: 'carol', maxTimestampMs: now + 100 });
    expect(tokens(cluster)).toMatchObject([
      { owner: 'User:alice', requester: 'User:alice', renewers: ['User:bob'], expirationTimestamp: now + 500 },
      { owner: 'User:carol', requester: 'User:alice', expirationTimestamp: now + 100, maxTimestamp: now + 100 },
    ]);
    const request = {
      renewers: [{ ...bob, principalType: 'Group' }],
      maxLifetimeMs: -1,
      ownerPrincipalName: null,
      ownerPrincipalType: null,
    };
    expect(cluster.controller.createDelegationToken(request, as(cluster, 'alice')).response.errorCode).toBe(
      ErrorCode.INVALID_PRINCIPAL_TYPE,
    );
    expect(create(new Cluster()).errorCode).toBe(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
  });

  test('are renewed by their owner and renewers, up to their longest life', () => {
    const cluster = withTokens();
    const { hmac, maxTimestampMs } = create(cluster);
    const renew = (user: string, renewPeriodMs: number, secret: Uint8Array = hmac) =>
      cluster.apply(cluster.controller.renewDelegationToken({ hmac: secret, renewPeriodMs }, as(cluster, user))).response;
    cluster.now += 400;
    expect(renew('bob', 300)).toMatchObject({ errorCode: 0, expiryTimestampMs: cluster.now + 300 });
    expect(renew('alice', -1)).toMatchObject({ errorCode: 0, expiryTimestampMs: cluster.now + 500 });
    cluster.now += 500;
    expect(renew('alice', -1)).toMatchObject({ errorCode: 0, expiryTimestampMs: maxTimestampMs });
    expect(renew('carol', -1).errorCode).toBe(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
    expect(
      renew(
        'alice',
        -1,
        hmac.map((byte) => byte ^ 1),
      ).errorCode,
    ).toBe(ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
    cluster.now += 101;
    expect(renew('alice', -1).errorCode).toBe(ErrorCode.DELEGATION_TOKEN_EXPIRED);
  });

  test('expire when their owner says so', () => {
    const cluster = withTokens();
    const { hmac } = create(cluster);
    const expire = (user: string, expiryTimePeriodMs: number) =>
      cluster.apply(cluster.controller.expireDelegationToken({ hmac, expiryTimePeriodMs }, as(cluster, user))).response;
    expect(expire('carol', -1).errorCode).toBe(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
    expect(expire('alice', 50)).toMatchObject({ errorCode: 0, expiryTimestampMs: cluster.now + 50 });
    expect(expire('alice', -1)).toMatchObject({ errorCode: 0, expiryTimestampMs: cluster.now });
    expect(tokens(cluster)).toEqual([]);
  });

  test('are removed after their end', () => {
    const cluster = withTokens();
    create(cluster);
    create(cluster, { maxLifetimeMs: 10 });
    const runDue = () => cluster.apply(cluster.controller.runDueTask(cluster.context));
    runDue();
    expect(cluster.controller.nextDeadline()).toBe(cluster.now + 100);
    cluster.now += 100;
    expect(runDue().records).toMatchObject([{ type: 'RemoveDelegationTokenRecord' }]);
    expect(tokens(cluster)).toHaveLength(1);
    cluster.now += 401;
    runDue();
    expect(tokens(cluster)).toEqual([]);
  });
});
