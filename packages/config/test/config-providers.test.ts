import { expect, test } from 'vitest';
import { configProviders } from '../src/config-providers.js';
import { loadBrokerConfig, problemText } from '../src/index.js';

const node = [
  'process.roles=controller',
  'node.id=${env:NODE}',
  'listeners=CONTROLLER://localhost:9093',
  'controller.listener.names=CONTROLLER',
  'controller.quorum.bootstrap.servers=localhost:9093',
  'config.providers=file,env',
  'config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider',
  'config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider',
];

function readText(path: string): string {
  if (path !== '/secrets') throw new Error('no such file');
  return 'tokens=tuna';
}

const load = (secret: string) =>
  loadBrokerConfig({
    text: [`delegation.token.secret.key=${secret}`, ...node].join('\n'),
    providers: { readText, environment: { NODE: '7' } },
  });

test('reads allowlist.pattern as a pattern of Java', () => {
  const replace = (pattern: string) =>
    configProviders(
      {
        'config.providers': 'env',
        'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
        'config.providers.env.param.allowlist.pattern': pattern,
      },
      { readText: () => '', environment: { A: 'a', X: 'x' } },
    )('${env:A} ${env:X}');
  expect(replace('[\\p{Upper}&&[^X]]+')).toBe('a ${env:X}');
  expect(() => replace('A++')).toThrow('allowlist.pattern=A++: the possessive quantifier ++ is not supported');
});

test('a node takes values from files and from the environment', () => {
  const { config, errors, warnings } = load('${file:/secrets:tokens}');
  expect([errors, warnings]).toEqual([[], []]);
  expect([config.nodeId, config.string('delegation.token.secret.key')]).toEqual([7, 'tuna']);
});

test.each([
  ['${env:SECRET}', '${env:SECRET} has no value'],
  ['${file:/other:tokens}', 'config provider file: cannot read /other: no such file'],
  ['${vault:tokens}', 'a variable was not replaced: add its provider to config.providers'],
])('a node does not start with the secret %s', (secret, reason) => {
  expect(load(secret).errors.map(problemText)).toEqual([`properties:1: delegation.token.secret.key: ${reason}`]);
});
