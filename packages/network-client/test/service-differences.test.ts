/** What managed services do differently from Kafka, in virtual time. */
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { saslAuthenticateApi } from '@millrace/protocol/messages/sasl-authenticate';
import { saslHandshakeApi } from '@millrace/protocol/messages/sasl-handshake';
import { expect, test } from 'vitest';
import { FakeBroker } from '../src/fake-broker.js';
import { clientSettings, metadataApi, NetworkClient } from '../src/index.js';

const password = { mechanism: 'PLAIN', username: 'shop', password: 'made-up' };
const token = { mechanism: 'OAUTHBEARER', oauthBearerProvider: async () => ({ value: 'made-up' }) };

async function world(options = {}) {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('b').platform, 'b');
  const { platform } = simulation.node('client');
  await simulation.complete(broker.listen());
  return { simulation, broker, client: new NetworkClient(clientSettings({ bootstrapServers: 'b:9092', platform, ...options }, 'test')) };
}

test.each([
  // The reason, the login, whether one has succeeded before, for how long the broker refuses, and the outcome.
  ['Too many connects', password, false, 50_000, 'connected'],
  ['Session too short', token, false, 5000, 'connected'],
  ['Access denied', token, true, 20_000, 'connected'],
  ['Access denied', token, true, 40_000, 'SASL_AUTHENTICATION_FAILED'],
  ['Access denied', token, false, 500, 'SASL_AUTHENTICATION_FAILED'],
  ['Access denied', password, true, 500, 'SASL_AUTHENTICATION_FAILED'],
])('%s for %j (has worked: %s) during %i ms: %s', async (reason, sasl, hasWorked, refusedMs, outcome) => {
  const { simulation, broker, client } = await world({ sasl });
  let untilMs = 0;
  let refusals = 0;
  broker.handle(saslHandshakeApi, () => ({ errorCode: 0, mechanisms: [sasl.mechanism] }));
  broker.handle(saslAuthenticateApi, () => {
    const isRefused = simulation.timeMs < untilMs;
    if (isRefused) refusals++;
    const errorCode = isRefused ? ErrorCode.SASL_AUTHENTICATION_FAILED : 0;
    return { errorCode, errorMessage: reason, authBytes: new Uint8Array(), sessionLifetimeMs: 0 };
  });
  const node = { nodeId: 1, host: 'b', port: 9092, rack: null };
  if (hasWorked) await simulation.complete(client.connection(node));
  untilMs = simulation.timeMs + refusedMs;
  const connected = client.retry('connecting', 60_000, () => client.connection(node, 'second')).then(() => 'connected');
  expect(await simulation.complete(connected.catch((error) => error.name))).toBe(outcome);
  expect(refusals).toBeLessThanOrEqual(Math.ceil(refusedMs / 1000));
});

test.each([
  [5, false],
  [6, true],
])('waits out the throttle time of Metadata v%i: %s', async (version, waits) => {
  const { simulation, broker, client } = await world();
  broker.maxVersions.set(metadataApi.key, version);
  broker.handle(metadataApi, () => ({ ...broker.metadata([]), throttleTimeMs: 5000 }));
  const connection = await simulation.complete(client.connection({ nodeId: 1, host: 'b', port: 9092, rack: null }));
  for (let count = 0; count < 2; count++)
    await simulation.complete(connection.send(metadataApi, { topics: [], allowAutoTopicCreation: true }));
  expect(simulation.timeMs >= 5000).toBe(waits);
});
