import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { AclOperation, AclPermission, AclPatternType, AclResourceType } from '@millrace/protocol/internal';
import fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { type AccessControlEntry, MetadataDelta, MetadataImage, metadataRecord } from '../../src/index.js';
import { hostAddress, parseSuperUsers, StandardAuthorizer, whyHostNeverMatches } from '../../src/authorizer/index.js';
import { hostPattern } from '../../src/authorizer/host-pattern.js';

type AclRow = [
  resourceType: number,
  resourceName: string,
  patternType: number,
  principal: string,
  host: string,
  operation: number,
  permission: number,
];
type QuestionRow = [principal: string, address: string, operation: number, resourceType: number, resourceName: string, isAllowed: number];

interface Case {
  readonly superUsers: string;
  readonly allowsEveryone: boolean;
  readonly acls: readonly AclRow[];
  readonly questions: readonly QuestionRow[];
}

const uuid = (index: number): string => Buffer.from(`acl${index}`.padEnd(16)).toString('base64url');

function entryOf(
  [resourceType, resourceName, patternType, principal, host, operation, permissionType]: AclRow,
  index: number,
): AccessControlEntry {
  return { id: uuid(index), resourceType, resourceName, patternType, principal, host, operation, permissionType };
}

test("decides like Apache Kafka's StandardAuthorizer", () => {
  const lines = gunzipSync(readFileSync(new URL('apache-cases.jsonl.gz', import.meta.url)))
    .toString()
    .trimEnd()
    .split('\n');
  const different: unknown[] = [];
  const counts = [0, 0];
  for (const { superUsers, allowsEveryone, acls, questions } of lines.map((line) => JSON.parse(line) as Case)) {
    const authorizer = new StandardAuthorizer({ superUsers: parseSuperUsers(superUsers), allowEveryoneIfNoAclFound: allowsEveryone });
    const delta = new MetadataDelta(MetadataImage.empty);
    acls.map(entryOf).forEach((entry, offset) => delta.replay(metadataRecord('AccessControlEntryRecord', 0, entry), offset, 1));
    const image = delta.apply();
    authorizer.update(image.acls, delta.changes(image).acls);
    for (const question of questions) {
      const [principal, address, operation, resourceType, resourceName, isAllowed] = question;
      const client = { principal, host: hostAddress(address) };
      const result =
        resourceName === ''
          ? authorizer.authorizeByResourceType(client, operation, resourceType)
          : authorizer.authorize(client, operation, resourceType, resourceName).isAllowed;
      counts[isAllowed]!++;
      if (result !== (isAllowed === 1)) different.push({ superUsers, allowsEveryone, question, acls });
    }
  }
  expect(different.slice(0, 1)).toEqual([]);
  expect(Math.min(...counts)).toBeGreaterThan(1000);
});

test('follows the changes of the metadata image', () => {
  const authorizer = new StandardAuthorizer({ superUsers: new Set(), allowEveryoneIfNoAclFound: false });
  const alice = { principal: 'User:alice', host: '10.0.0.1' };
  const mayRead = (): boolean => authorizer.authorize(alice, AclOperation.READ, AclResourceType.TOPIC, 'orders').isAllowed;
  const entry = (index: number, permission: number): AccessControlEntry =>
    entryOf([AclResourceType.TOPIC, 'orders', AclPatternType.LITERAL, 'User:alice', '*', AclOperation.READ, permission], index);
  let image = MetadataImage.empty;
  const replay = (...records: Parameters<MetadataDelta['replay']>[0][]): void => {
    const delta = new MetadataDelta(image);
    for (const record of records) delta.replay(record, image.offset + 1, 1);
    image = delta.apply();
    authorizer.update(image.acls, delta.changes(image).acls);
  };
  const add = (index: number, permission: number) => metadataRecord('AccessControlEntryRecord', 0, entry(index, permission));
  const remove = (index: number) => metadataRecord('RemoveAccessControlEntryRecord', 0, { id: uuid(index) });
  expect(mayRead()).toBe(false);
  replay(add(1, AclPermission.ALLOW));
  expect(mayRead()).toBe(true);
  replay(add(2, AclPermission.DENY), add(3, AclPermission.ALLOW));
  expect(mayRead()).toBe(false);
  replay(remove(2), remove(1));
  expect(mayRead()).toBe(true);
  replay(remove(3));
  expect(mayRead()).toBe(false);
});

test('names addresses like Java', () => {
  expect(['::1', '::ffff:10.0.0.1', 'fe80::1%eth0', '10.0.0.1', '2001:DB8::a'].map(hostAddress)).toEqual([
    '0:0:0:0:0:0:0:1',
    '10.0.0.1',
    'fe80:0:0:0:0:0:0:1%eth0',
    '10.0.0.1',
    '2001:db8:0:0:0:0:0:a',
  ]);
});

test('a host either matches the client that it names, or has advice that does', () => {
  const spellings = [(ip) => ip, (ip) => ip.toUpperCase(), (ip) => `[${ip}]`, hostAddress];
  const property = fc.property(fc.oneof(fc.ipV4(), fc.ipV6()), fc.constantFrom(...spellings), (ip, spell) => {
    const host = spell(ip);
    const reason = whyHostNeverMatches(host);
    expect(hostPattern(host)(hostAddress(ip))).toBe(reason === undefined);
    const advised = reason?.split(' ').at(-1) ?? host;
    expect(hostPattern(advised)(hostAddress(ip))).toBe(true);
  });
  fc.assert(property, { seed: 1, numRuns: 500 });
  expect(['*', '::1/128', 'localhost', '10.1', '::ffff:10.0.0.1'].map(whyHostNeverMatches)).toEqual([
    undefined,
    undefined,
    'a host matches only as an IP address',
    'a host matches only as an IP address',
    'this address matches only if it is written as 10.0.0.1',
  ]);
});

test('separates super users by semicolons', () => {
  expect([...parseSuperUsers('User:CN=a,O=b; User:admin ;')]).toEqual(['User:CN=a,O=b', 'User:admin']);
  expect(() => parseSuperUsers('admin')).toThrow('expected a string in format principalType:principalName but got admin');
});

test('tries no longer prefixes of a name than the ACLs have', () => {
  const authorizer = new StandardAuthorizer({ superUsers: new Set(), allowEveryoneIfNoAclFound: false });
  const entry = entryOf([AclResourceType.GROUP, 'ggg', AclPatternType.PREFIXED, 'User:*', '*', AclOperation.READ, AclPermission.ALLOW], 0);
  const delta = new MetadataDelta(MetadataImage.empty);
  delta.replay(metadataRecord('AccessControlEntryRecord', 0, entry), 0, 1);
  authorizer.update(delta.apply().acls, [entry.id]);
  const slice = vi.spyOn(String.prototype, 'slice');
  const { isAllowed } = authorizer.authorize(
    { principal: 'User:a', host: '' },
    AclOperation.READ,
    AclResourceType.GROUP,
    'g'.repeat(32_000),
  );
  const prefixes = slice.mock.calls.length;
  slice.mockRestore();
  expect(isAllowed).toBe(true);
  expect(prefixes).toBeLessThanOrEqual(3);
});
