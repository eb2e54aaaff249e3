import { expect, test } from 'vitest';
import { connectorClientOptions } from '../src/worker/client-options.js';

const jaas = (password: string) => `org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="${password}";`;

test.each(['producer', 'consumer', 'admin'] as const)("other brokers do not get the worker's %s credentials", (kind) => {
  const config = {
    'bootstrap.servers': 'own:9092',
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'PLAIN',
    [`${kind}.sasl.jaas.config`]: jaas('secret'),
  };
  const loginOf = (connector) => connectorClientOptions(kind, {}, connector, { config, client: {} as never }).sasl;
  const servers = `${kind}.override.bootstrap.servers`;
  expect(() => loginOf({ [servers]: 'other:9092' })).toThrow(`Set ${kind}.override.sasl.jaas.config`);
  expect(() => loginOf({ [servers]: 'own:9092,other:9092' })).toThrow(`Set ${kind}.override.sasl.jaas.config`);
  expect(loginOf({ [servers]: 'own:9092' })).toMatchObject({ password: 'secret' });
  expect(loginOf({ [servers]: 'other:9092', [`${kind}.override.sasl.jaas.config`]: jaas('other') })).toMatchObject({ password: 'other' });
});

test("a connector's own proxy does not get the worker's OAuth secret", () => {
  const secret = 'sasl.oauthbearer.client.credentials.client.secret';
  const withProxy = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required proxy.host="proxy" proxy.port="3128";';
  const config = {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'OAUTHBEARER',
    'sasl.jaas.config': withProxy,
    'sasl.oauthbearer.token.endpoint.url': 'https://provider/token',
    'sasl.oauthbearer.client.credentials.client.id': 'worker',
    [secret]: 'of worker',
  };
  const loginOf = (connector) => connectorClientOptions('producer', {}, connector, { config, client: {} as never }).sasl;
  const override = { 'producer.override.sasl.jaas.config': withProxy };
  expect(loginOf({})).toMatchObject({ proxy: 'http://proxy:3128', clientSecret: 'of worker' });
  expect(() => loginOf(override)).toThrow(`Set producer.override.${secret}`);
  expect(loginOf({ ...override, [`producer.override.${secret}`]: 'own' })).toMatchObject({ clientSecret: 'own' });
});
