import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { Simulation } from '@millrace/platform/simulated';
import { heartbeatApi } from '@millrace/protocol/messages/heartbeat';
import { expect, test } from 'vitest';
import { clientSettings, NetworkClient, type ClientOptions } from '../src/index.js';
import { FakeBroker } from '../src/fake-broker.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';

const request = { groupId: 'g', generationId: 1, memberId: 'm' };

function world(options: ClientOptions = {}) {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  broker.handle(heartbeatApi, () => ({ throttleTimeMs: 70, errorCode: 0 }));
  const node = simulation.node('client');
  const client = new NetworkClient(clientSettings({ bootstrapServers: 'broker:9092', platform: node.platform, ...options }, 'test'));
  return { simulation, broker, client, logger: node.logger };
}

test('reports connections, requests and throttling to listeners and to diagnostics_channel', async () => {
  const { simulation, broker, client } = world();
  const seen: string[] = [];
  const published: unknown[] = [];
  const onMessage = (message: unknown): void => void published.push(message);
  subscribe('millrace:throttle', onMessage);
  client.events.on('connect', ({ broker: where, clientId }) => seen.push(`connect ${where} ${clientId}`));
  client.events.on('disconnect', ({ error }) => seen.push(`disconnect: ${error.message}`));
  client.events.on('request', ({ api: name, error, responseBytes }) => seen.push(`${name} ${responseBytes > 0} ${error?.message}`));
  const remove = client.events.on('throttle', ({ api: name, throttleTimeMs }) => seen.push(`throttle ${name} ${throttleTimeMs}`));
  await simulation.complete(broker.listen().then(() => client.sendToAny(heartbeatApi, request)));
  remove();
  await simulation.complete(client.sendToAny(heartbeatApi, request));
  client.close();
  unsubscribe('millrace:throttle', onMessage);
  expect(seen.filter((line) => !/^(ApiVersions|Metadata|connect )/.test(line))).toEqual([
    'Heartbeat true undefined',
    'throttle Heartbeat 70',
    'Heartbeat true undefined',
    expect.stringMatching(/^disconnect: /),
    expect.stringMatching(/^disconnect: /),
  ]);
  expect(seen).toContain('connect broker:9092 test');
  expect(published).toEqual(Array(2).fill({ broker: 'broker:9092', api: 'Heartbeat', throttleTimeMs: 70, clientId: 'test' }));
});

test('a listener that throws is logged and does not fail the request', async () => {
  expectLoggedErrors("a listener for 'request' failed");
  const { simulation, broker, client, logger } = world();
  client.events.on('request', () => {
    throw new Error('my own fault');
  });
  const response = await simulation.complete(broker.listen().then(() => client.sendToAny(heartbeatApi, request)));
  expect(response.errorCode).toBe(0);
  expect(logger.lines.join('\n')).toContain("a listener for 'request' failed");
});

test('refuses an unknown event by name', () => {
  const { client } = world();
  expect(() => client.events.on('conect' as 'connect', () => {})).toThrow("unknown event 'conect'. Known events: connect,");
});

test('warns at the first failed connection, and again only after the broker was reached', async () => {
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (message: string) => void warnings.push(message) };
  const { simulation, broker, client } = world({ logger });
  const send = (): Promise<unknown> => client.retry('Heartbeat', 20_000, () => client.sendToAny(heartbeatApi, request));
  await simulation.complete(send().catch(() => {}));
  expect(warnings).toEqual(['no connection to broker:9092, trying again']);
  await simulation.complete(broker.listen().then(send));
  simulation.node('broker').crash({ powerLost: false });
  await simulation.complete(send().catch(() => {}));
  expect(warnings).toHaveLength(2);
});

test('warns once of a failed authentication, also after an outage, and announces no retry', async () => {
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (message: string) => void warnings.push(message) };
  const { simulation, broker, client } = world({ logger, sasl: { mechanism: 'PLAIN', username: 'alice', password: 'a' } });
  const send = (): Promise<unknown> => client.sendToAny(heartbeatApi, request).catch(() => {});
  await simulation.complete(send());
  await simulation.complete(broker.listen().then(send).then(send));
  expect(warnings).toEqual([
    'no connection to broker:9092, trying again',
    'no connection to broker:9092: the handshake or authentication failed',
  ]);
});

test('with bootstrapTimeoutMs, calls fail soon if no broker was ever reached', async () => {
  const { simulation, client } = world({ bootstrapTimeoutMs: 3_000 });
  const failure = await simulation.complete(
    client.retry('Heartbeat', 60_000, () => client.sendToAny(heartbeatApi, request)).catch((error: Error) => error),
  );
  expect(failure).toMatchObject({ code: 'ETIMEDOUT', message: expect.stringContaining('no connection to broker:9092 within 3000 ms') });
  expect(simulation.timeMs).toBeLessThan(7_000);
});
