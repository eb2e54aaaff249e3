import { expect, test } from 'vitest';
import { aclDoubts } from '../src/acl-doubts.js';
import type { AclRow } from '../src/api.js';

const acl: AclRow = {
  principal: 'User:bob',
  permission: 'allow',
  operation: 'read',
  resourceType: 'topic',
  resourceName: '*',
  patternType: 'literal',
  host: '*',
};

test.each<[Partial<AclRow>, string[]]>([
  [{}, []],
  [{ principal: 'Group:users', resourceType: 'group', resourceName: 'my group' }, []],
  [{ resourceType: 'user', resourceName: 'User:CN=a,O=b' }, []],
  [{ patternType: 'prefixed' }, ['For all names']],
  [{ resourceName: 'orders-*' }, ['enter orders-.']],
  [{ resourceName: 'orders,pay', principal: 'user:bob' }, ['letter case', 'A comma']],
  [{ resourceName: 'my orders' }, ['No topic']],
])('has doubts about %j: %j', (changes, doubts) => {
  expect(aclDoubts({ ...acl, ...changes })).toEqual(doubts.map((text) => expect.stringContaining(text)));
});
