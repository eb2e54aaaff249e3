import { expect, test, vi } from 'vitest';
import { connectorClientOptions } from '../src/worker/client-options.js';

const jaas = (password: string) => `org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="${password}";`;

test.each(['producer', 'consumer', 'admin'] as const)("warns if other brokers get the worker's %s credentials", (kind) => {
  const config = {
    'bootstrap.servers': 'own:9092',
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'PLAIN',
    [`${kind}.sasl.jaas.config`]: jaas('secret'),
  };
  const warningsOf = (connector: Record<string, string>): string => {
    const warn = vi.fn();
    connectorClientOptions(kind, {}, connector, { config, client: { platform: { logger: { warn } } } as never });
    return warn.mock.calls.map((call) => JSON.stringify(call)).join();
  };
  const servers = `${kind}.override.bootstrap.servers`;
  expect(warningsOf({ [servers]: 'other:9092' })).toContain(`${kind}.sasl.jaas.config`);
  expect(warningsOf({ [servers]: 'other:9092' })).not.toContain('secret');
  expect(warningsOf({ [servers]: 'own:9092' })).toBe('');
  expect(warningsOf({ [servers]: 'other:9092', [`${kind}.override.sasl.jaas.config`]: jaas('other') })).toBe('');
});
