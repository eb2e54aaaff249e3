import type { DelegationToken } from '@millrace/admin';
import { expect, test } from 'vitest';
import { delegationTokensOptions, runDelegationTokens } from '../src/tools/delegation-tokens.js';
import { fakeIo } from './fake-io.js';
import { brokerWith } from './test-cluster.js';

const minute = (text: string): number => new Date(`${text}:00`).getTime();
const token: DelegationToken = {
  tokenId: 'AbC',
  hmac: 'c2VjcmV0',
  owner: 'User:alice',
  requester: 'User:admin',
  renewers: ['User:bob', 'User:carol'],
  issueTimestamp: minute('2027-01-02T03:04'),
  expiryTimestamp: minute('2027-01-03T03:04'),
  maxTimestamp: minute('2027-01-09T03:04'),
};

async function tokens(args: string) {
  const io = fakeIo();
  const responses = {
    createDelegationToken: token,
    describeDelegationTokens: [token],
    renewDelegationToken: token.expiryTimestamp,
    expireDelegationToken: token.issueTimestamp,
  };
  const options = delegationTokensOptions(args.split(' '), io);
  const admin = await brokerWith({ responses });
  await runDelegationTokens(options, admin, io);
  return { printed: io.printed(), calls: admin.calls };
}

const TABLE =
  '\nTOKENID         HMAC                           OWNER           REQUESTER       RENEWERS                  ISSUEDATE       EXPIRYDATE      MAXDATE        \n' +
  '\nAbC             c2VjcmV0                       User:alice      User:admin      [User:bob, User:carol]    2027-01-02T03:04 2027-01-03T03:04 2027-01-09T03:04\n';

test('creates and describes tokens', async () => {
  const created = await tokens('--create --max-life-time-period -1 --owner-principal User:alice --renewer-principal User:bob');
  expect(created.printed).toBe(
    `Calling create token operation with renewers :[User:bob] , max-life-time-period :-1\nCreated delegation token with tokenId : AbC\n${TABLE}`,
  );
  expect(created.calls).toEqual([['createDelegationToken', { owner: 'User:alice', renewers: ['User:bob'], maxLifetimeMs: -1 }]]);
  const described = await tokens('--describe');
  expect(described.printed).toBe(`Calling describe token operation for current user.\nTotal number of tokens : 1${TABLE}`);
  expect(described.calls).toEqual([['describeDelegationTokens', null]]);
  expect(JSON.parse((await tokens('--describe --json')).printed)).toEqual([token]);
});

test('renews and ends tokens', async () => {
  const renewed = await tokens('--renew --hmac c2VjcmV0 --renew-time-period 1000');
  expect(renewed.printed).toBe(
    'Calling renew token operation with hmac :c2VjcmV0 , renew-time-period :1000\nCompleted renew operation. New expiry date : 2027-01-03T03:04\n',
  );
  expect(renewed.calls).toEqual([['renewDelegationToken', 'c2VjcmV0', 1000]]);
  const ended = await tokens('--expire --hmac c2VjcmV0 --expiry-time-period -1');
  expect(ended.printed).toBe(
    'Calling expire token operation with hmac :c2VjcmV0 , expire-time-period :-1\nCompleted expire operation. New expiry date : 2027-01-02T03:04\n',
  );
});

test.each([
  ['--create', 'Missing required argument "[max-life-time-period]"'],
  ['--renew --hmac x', 'Missing required argument "[renew-time-period]"'],
  ['--describe --hmac x', "Option --hmac can't be used with option --describe"],
  ['--describe --owner-principal alice', 'expected a principal such as User:alice, but got alice'],
  ['--create --expire', 'Command must include exactly one action: --create, --renew, --expire or --describe'],
])('refuses %s', async (args, message) => {
  await expect(tokens(args)).rejects.toThrow(message);
});
