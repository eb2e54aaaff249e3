/** A registry on a broker with TLS, logins and ACLs. Its user has only the permissions that docs/security.md names. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { type RunningBroker, startBroker } from '@millrace/broker';
import { startRegistry } from '@millrace/schema-registry';
import { afterAll, beforeAll, expect, test } from 'vitest';

const store = (name: string): string => join(import.meta.dirname, '../../packages/key-stores/test/stores', name);
const PASSWORD_LOGIN = 'username="registry" password="registry-secret"';
let broker: RunningBroker;

beforeAll(async () => {
  broker = await startBroker({
    logLevel: 'silent',
    properties: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT',
      'ssl.keystore.key': readFileSync(store('server.key'), 'utf8'),
      'ssl.keystore.certificate.chain': readFileSync(store('server.crt'), 'utf8'),
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512,OAUTHBEARER',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config':
        'PlainLoginModule required username="admin" password="a" user_admin="a" user_registry="registry-secret";',
      'listener.name.plaintext.oauthbearer.sasl.jaas.config': 'OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="node";',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin;User:ANONYMOUS',
    },
  });
  await using admin = new Admin({
    bootstrapServers: broker.bootstrapServers,
    securityProtocol: 'SASL_SSL',
    ssl: { truststoreLocation: store('ca.pem') },
    sasl: { mechanism: 'PLAIN', username: 'admin', password: 'a' },
  });
  await admin.alterUserScramCredentials([{ user: 'registry', mechanism: 'SCRAM-SHA-512', password: 'registry-secret' }]);
  const allowed = { principal: 'User:registry', host: '*', patternType: 'literal', permission: 'allow' } as const;
  await admin.createAcls([
    ...(['create', 'read', 'write', 'describe-configs'] as const).map(
      (operation) => ({ ...allowed, operation, resourceType: 'topic', resourceName: '_schemas' }) as const,
    ),
    { ...allowed, operation: 'read', resourceType: 'group', resourceName: 'schema-registry' },
  ]);
});

afterAll(() => broker?.stop());

const start = (mechanism: string, options: string) =>
  startRegistry({
    bootstrapServers: `SASL_SSL://${broker.bootstrapServers}`,
    properties: {
      'kafkastore.timeout.ms': 60_000,
      'kafkastore.security.protocol': 'SASL_SSL',
      'kafkastore.ssl.truststore.location': store('ca.pem'),
      'kafkastore.sasl.mechanism': mechanism,
      'kafkastore.sasl.jaas.config': `LoginModule required ${options};`,
      'millrace.log.level': 'error',
    },
  });

test.each([
  ['PLAIN', PASSWORD_LOGIN],
  ['SCRAM-SHA-512', PASSWORD_LOGIN],
  ['OAUTHBEARER', 'unsecuredLoginStringClaim_sub="registry"'],
])('stores a schema after a login with %s', async (mechanism, options) => {
  const registry = await start(mechanism, options);
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ schema: '"int"' }) };
  await expect.poll(async () => (await fetch(`${registry.url}/subjects/${mechanism}/versions`, request)).json()).toMatchObject({ id: 1 });
  await registry.stop();
});

test('does not start with a wrong password', async () => {
  await expect(start('PLAIN', 'username="registry" password="guess"')).rejects.toThrow(
    /^kafkastore.bootstrap.servers .*Invalid username or password/,
  );
});
