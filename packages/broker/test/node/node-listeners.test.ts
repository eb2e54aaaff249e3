/** Dynamic settings add and remove the listeners of a running broker. */
import { readFileSync } from 'node:fs';
import { openConnection, type SaslOptions } from '@millrace/network-client';
import { ErrorCode } from '@millrace/protocol';
import { expect, test, vi } from 'vitest';
import { incrementalAlterConfigs, metadata } from '../apis.js';
import { tellCluster } from '../cluster-story.js';
import { type Properties, type Story, withBroker } from '../story.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';

// Loading a module takes real time, during which the simulation would continue.
await import('../../src/node/node-security.js');

const AT_START = 'PLAINTEXT://broker:9092,CONTROLLER://127.0.0.1:0';
const [SET, DELETE, APPEND] = [0, 1, 2];
const withOutside = (protocol: string): Properties => ({
  listeners: `${AT_START},OUTSIDE://broker:9094`,
  'listener.security.protocol.map': `PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,OUTSIDE:${protocol}`,
});

async function alter(story: Story, settings: Properties, configOperation = SET, resourceName = '1') {
  const configs = Object.entries(settings).map(([name, value]) => ({ name, configOperation, value }));
  const request = { resources: [{ resourceType: 4, resourceName, configs }], validateOnly: false };
  const { responses } = await story.request(incrementalAlterConfigs, request);
  await story.wait(100);
  return responses[0]!;
}

/** The port that a client of the new listener is sent to, or its error. */
async function portOutside(story: Story, sasl: SaslOptions | null = null): Promise<number | string> {
  const limits = { requestTimeoutMs: 5000, connectTimeoutMs: 5000, maxInFlightRequests: 1, maxResponseBytes: 2 ** 20 };
  try {
    const connection = await openConnection(
      { host: 'broker', port: 9094 },
      { platform: story.host.platform, clientId: 'c', sasl, ...limits },
    );
    const { brokers } = await connection.send(metadata, { topics: [] });
    connection.close();
    return brokers[0]!.port;
  } catch (error) {
    return String((error as { code: unknown }).code);
  }
}

test('a new listener is advertised, is opened again after a restart, and can be removed', () =>
  withBroker({}, async (story) => {
    const registration = () => story.node.node.image.brokers.get(1)!;
    const { epoch } = registration();
    const { listeners: _, ...protocols } = withOutside('PLAINTEXT');
    await alter(story, protocols);
    expect(await alter(story, { listeners: 'OUTSIDE://broker:9094' }, APPEND)).toMatchObject({ errorCode: 0 });
    expect(await portOutside(story)).toBe(9094);
    expect(registration()).toMatchObject({ epoch, fenced: false });
    await story.restart();
    await story.wait(100);
    expect(await portOutside(story)).toBe(9094);
    await alter(story, { listeners: '' }, DELETE);
    expect(await portOutside(story)).toBe('ECONNREFUSED');
    expect(registration().listeners.map(({ name }) => name)).toEqual(['PLAINTEXT']);
  }));

test('APPEND adds to the listeners of the broker, not to those of the controller', () =>
  tellCluster(3, { 'listener.security.protocol.map': withOutside('PLAINTEXT')['listener.security.protocol.map']! }, async (story) => {
    for (const id of [1, 2, 3]) {
      const configs = [{ name: 'listeners', configOperation: APPEND, value: `OUTSIDE://n${id}:9094` }];
      const resources = [{ resourceType: 4, resourceName: String(id), configs }];
      await story.ask(id, incrementalAlterConfigs, { resources, validateOnly: false });
      await story.wait(1_000);
      const { listeners } = story.node(id).node.image.brokers.get(id)!;
      expect(listeners.map(({ host, port }) => `${host}:${port}`)).toEqual([`n${id}:9092`, `n${id}:9094`]);
    }
  }));

test('a new listener with SASL requires a login', () =>
  withBroker({}, async (story) => {
    const response = await alter(story, {
      ...withOutside('SASL_PLAINTEXT'),
      'listener.name.outside.sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.outside.plain.sasl.jaas.config': 'org.apache.kafka.common.security.plain.PlainLoginModule required user_a="secret";',
    });
    expect(response).toMatchObject({ errorCode: 0 });
    expect(await portOutside(story)).toBe('ECONNRESET');
    expect(await portOutside(story, { mechanism: 'PLAIN', username: 'a', password: 'secret' })).toBe(9094);
  }));

test('a new listener with TLS stays closed until it has a key', () =>
  withBroker({}, async (story) => {
    expectLoggedErrors('listener OUTSIDE stays closed: Listener OUTSIDE needs a private key and its');
    const { files, network } = story.host.platform;
    const listen = vi.spyOn(network, 'listen');
    await alter(story, withOutside('SSL'));
    expect(listen).not.toHaveBeenCalled();
    expect(story.host.logger.lines.join()).toContain('listener OUTSIDE stays closed: Listener OUTSIDE needs a private key');
    files.replace('/server.pem', readFileSync(new URL('../../../key-stores/test/stores/server.pem', import.meta.url)));
    await alter(story, { 'listener.name.outside.ssl.keystore.location': '/server.pem' });
    expect(listen.mock.calls[0]![0].tls?.current().key).toBeDefined();
  }));

test('changes that would break the broker, or that it would ignore, are refused', () =>
  withBroker({}, async (story) => {
    const refused: [Properties, string][] = [
      [{ listeners: '' }, 'listeners'],
      [{ listeners: 'nonsense' }, 'listeners'],
      [{ listeners: `${AT_START},OUTSIDE://broker:9094` }, 'OUTSIDE'],
      [{ listeners: 'PLAINTEXT://broker:9092' }, 'controller.listener.names'],
      [{ ...withOutside('PLAINTEXT'), listeners: 'OUTSIDE://broker:9094,CONTROLLER://127.0.0.1:0' }, 'inter.broker.listener.name'],
      [{ listeners: AT_START.replace('9092', '9099') }, 'cannot move to broker:9099'],
      [{ 'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT' }, 'Security protocol cannot be updated'],
      [withOutside('SASL_PLAINTEXT'), 'GSSAPI is not supported'],
      [{ 'listener.name.OUTSIDE.ssl.client.auth': 'required' }, 'write it as listener.name.outside.ssl.client.auth'],
      [{ 'principal.builder.class': 'com.example.Builder' }, 'this protection is not supported'],
      [{ 'listener.name.outside.oauthbearer.sasl.oauthbearer.jwks.endpoint.url': 'https://a/keys' }, 'Cannot update'],
      [{ 'ssl.principal.mapping.rules': 'DEFAULT' }, 'Cannot update'],
      [{ 'listener.name.outside.ssl.principal.mapping.rules': 'DEFAULT' }, 'Set it in server.properties'],
      [{ 'listener.name.outside.ssl.allow.dn.changes': 'true' }, 'Cannot update'],
    ];
    for (const [settings, text] of refused) expect((await alter(story, settings)).errorMessage).toContain(text);
    expect(await alter(story, withOutside('PLAINTEXT'), SET, '')).toMatchObject({ errorCode: ErrorCode.INVALID_REQUEST });
    expect(story.node.node.dynamicConfig.broker.layers.dynamicBroker.size).toBe(0);
  }));

test('dynamic listeners that no longer fit the file are ignored', () =>
  withBroker({}, async (story) => {
    await alter(story, withOutside('PLAINTEXT'));
    await story.restart({ listeners: AT_START.replace(':0', ':9093') });
    await story.wait(100);
    expect(await portOutside(story)).toBe('ECONNREFUSED');
    expect(story.host.logger.lines.join()).toContain('keeping the earlier listeners');
    await story.createTopic('t');
  }));
