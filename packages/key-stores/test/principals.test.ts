import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { distinguishedName, principalMapper } from '@millrace/key-stores';

const text = (name: string): string => readFileSync(new URL(`stores/${name}`, import.meta.url), 'utf8');

test('writes the names in certificates as Java does', () => {
  const certificates = text('names.pem').match(/-----BEGIN.*?END CERTIFICATE-----/gs)!;
  const names = certificates.map((certificate) => distinguishedName(new X509Certificate(certificate).raw));
  expect(names).toEqual(text('names.txt').trimEnd().split('\n'));
  expect(names).toHaveLength(4);
});

describe('ssl.principal.mapping.rules', () => {
  // The examples of Kafka's documentation.
  const documented = [
    'RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/',
    'RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L',
    'RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/L',
    'DEFAULT',
  ].join(',');

  test.each([
    [documented, 'CN=serviceuser,OU=ServiceUsers,O=Unknown,L=Unknown,ST=Unknown,C=Unknown', 'serviceuser'],
    [documented, 'CN=adminUser,OU=Admin,O=Unknown,L=Unknown,ST=Unknown,C=Unknown', 'adminuser@admin'],
    [documented, 'cN=Duke,O=Sun Microsystems', 'duke'],
    [documented, 'OU=JavaSoft,C=US', 'OU=JavaSoft,C=US'],
    ['DEFAULT', 'CN=a', 'CN=a'],
    ['RULE:^cn=(.*?),ou=(.*?),dc=(.*?),dc=(.*?)$/$1@$2/U', 'cn=duke,ou=sme,dc=mycp,dc=com', 'DUKE@SME'],
    ['RULE:^CN=((\\\\, *|\\w)+)(,.*|$)/$1/,DEFAULT', 'CN=Tkac\\, Adam,OU=ITZ', 'Tkac\\, Adam'],
    ['RULE:^CN=([^,ADEFLTU,]+)(,.*|$)/$1/', 'CN=x,O=y', 'x'],
    [' ,, RULE:^CN=(.*)$/$1\\/$2$12/ ,,', 'CN=x', 'x/$2x2'],
    ['RULE:^CN=a$/b/', 'CN=c', null],
    ['', 'CN=c', null],
    ['RULE:^CN=(\\p{Alnum}+),.*$/$1/,DEFAULT', 'CN=alice,O=x', 'alice'],
    ['RULE:(?i)\\Acn=([a-z&&[^x]]+),\\QO=x\\E\\z/$1/,DEFAULT', 'CN=alice,O=x', 'alice'],
    ['RULE:^CN=(?<user>\\w+),O=(\\w+)$/${user}@$2/', 'CN=alice,O=x', 'alice@x'],
    ['RULE:^CN=(?!admin)(\\w+),O=\\1$/$1/', 'CN=x,O=x', 'x'],
  ])('%s maps %s to %s', (rules, name, expected) => expect(principalMapper(rules)(name)).toBe(expected));

  test.each([
    'default',
    'DEFAUL',
    'DEFAULT/L',
    'RULE:CN=(.*?),OU=ServiceUsers.*/$1',
    'rule:^CN=(.*?),OU=ServiceUsers.*$/$1/',
    'RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/L/U',
    'RULE:^CN=(.*?),OU=ServiceUsers.*$/L',
    'RULE:^CN=(.*?),OU=ServiceUsers.*$/LU',
    'DEFAULT, RULE:(/$1/',
    'RULE:^CN=(.*)$/${user}/',
    'RULE:^CN=(.*)$/$x/',
    'RULE:^CN=(.*+)$/$1/',
  ])('refuses %s', (rules) => expect(() => principalMapper(rules)).toThrow('ssl.principal.mapping.rules: '));
});
