import { startBroker } from '@millrace/broker';
import { nodePlatform } from '@millrace/platform';
import { startRegistry } from '@millrace/schema-registry';
import { expect, test, vi } from 'vitest';

test('every connection of the registry has the timeout and the idle limit of kafkastore.*', async () => {
  await using broker = await startBroker();
  const platform = nodePlatform({ log: { level: 'silent' } });
  using connect = vi.spyOn(platform.network, 'connect');
  using schedule = vi.spyOn(platform.timers, 'schedule');
  const properties = { 'kafkastore.connections.max.idle.ms': 123_456, 'kafkastore.socket.connection.setup.timeout.ms': 65_432 };
  const registry = await startRegistry({ bootstrapServers: broker.bootstrapServers, platform, properties });
  await registry.stop();
  expect(new Set(connect.mock.calls.map(([{ timeoutMs }]) => timeoutMs))).toEqual(new Set([65_432]));
  const delays = schedule.mock.calls.map(([ms]) => ms);
  expect(delays).toContain(123_456);
  expect(delays).not.toContain(540_000);
});
