import { loadBrokerConfig } from '@millrace/config';
import { Simulation } from '@millrace/platform/simulated';
import { expect, test, vi } from 'vitest';
import { embeddedDefaults } from '../../src/internal.js';
import { loginRules } from '../../src/node/login-rules.js';

const MECHANISMS = 'listener.name.plaintext.sasl.enabled.mechanisms';
const JAAS = 'listener.name.plaintext.plain.sasl.jaas.config';
const jaasOf = (password: string): string => `PlainLoginModule required username="node" password="a" user_node="${password}";`;

test.each([
  [MECHANISMS, 'SCRAM-SHA-256', ['PLAIN', 'SCRAM-SHA-256'], 'nodes authenticate with PLAIN, which would not be enabled'],
  [JAAS, jaasOf('b'), ['PLAIN', 'SCRAM-SHA-256'], 'nodes authenticate as node, whose password would change'],
  [MECHANISMS, 'PLAIN', ['PLAIN'], null],
])('nodes can still authenticate to each other after the dynamic setting %s=%s', async (name, text, mechanisms, warning) => {
  const { platform } = new Simulation(1).node('broker');
  const warn = vi.spyOn(platform.logger, 'warn');
  const { config: fixed, errors } = loadBrokerConfig({
    properties: {
      ...embeddedDefaults({ directory: '/data', host: 'broker', port: 9092 }),
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      [JAAS]: jaasOf('a'),
    },
  });
  expect(errors).toEqual([]);
  const changed = { ...fixed, layers: { ...fixed.layers, dynamicBroker: new Map([[name, text]]) } };
  const rules = await loginRules(platform, 'PLAINTEXT', fixed, () => changed);
  expect(rules()).toMatchObject({ mechanisms, passwords: new Map([['node', 'a']]) });
  expect(warn.mock.calls.map(([message]) => message)).toEqual(warning === null ? [] : [expect.stringContaining(warning)]);
});
