/** The network of these registries is simulated, and has no broker. */
import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { startRegistry } from '../src/index.js';

test.each<[Record<string, string>, string]>([
  [{ listeners: '' }, 'listeners is empty'],
  [{ listeners: 'https://127.0.0.1:0' }, 'an https listener needs ssl.keystore.location'],
  [{ 'authentication.method': 'BEARER', 'oauthbearer.jwks.endpoint.url': 'keys' }, 'oauthbearer.'],
  [{ 'kafkastore.init.timeout.ms': '100' }, 'kafkastore.bootstrap.servers broker:9092: '],
  [{}, 'the start was cancelled'],
])('a start with %j that is aborted after a second fails with: %s', async (given, message) => {
  const simulation = new Simulation(1);
  const abort = new AbortController();
  const properties = { 'kafkastore.bootstrap.servers': 'broker:9092', ...given };
  const starting = startRegistry({ properties, platform: simulation.node('registry').platform, signal: abort.signal });
  simulation.after(1_000, () => abort.abort());
  await Promise.all([expect(starting).rejects.toThrow(message), simulation.run({ maxTimeMs: 5_000 })]);
});

test('a start that was aborted beforehand does not wait for a broker', async () => {
  const simulation = new Simulation(1);
  const { platform } = simulation.node('registry');
  const starting = startRegistry({ bootstrapServers: 'broker:9092', platform, signal: AbortSignal.abort() });
  await expect(simulation.complete(starting)).rejects.toThrow('the start was cancelled');
  expect(simulation.timeMs).toBeLessThan(1_000);
});
