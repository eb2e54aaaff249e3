import { startBroker } from '@millrace/broker';
import { nodePlatform } from '@millrace/platform';
import { startRegistry } from '@millrace/schema-registry';
import { expect, test, vi } from 'vitest';

test('the records of an embedded registry do not decide the exit code of its program', async () => {
  await using broker = await startBroker({ logLevel: 'silent' });
  const check = vi.fn(() => () => {});
  const platform = { ...nodePlatform({ log: { level: 'silent' } }), exit: { check } };
  await using registry = await startRegistry({ bootstrapServers: broker.bootstrapServers, platform });
  const response = await fetch(`${registry.url}/subjects/names-value/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"string"' }),
  });
  expect([response.status, check.mock.calls.length]).toEqual([200, 0]);
});
