/** A client with another security protocol than its listener. */
import { clientSettings, NetworkClient } from '@millrace/network-client';
import { expect, test } from 'vitest';
import { withBroker } from '../story.js';

const withLogins = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': 'PlainLoginModule required username="a" password="b";',
};

test('a client without a login warns once that it may need one', () =>
  withBroker(withLogins, async (story) => {
    const { platform, logger } = story.simulation.node('anonymous');
    const client = new NetworkClient(clientSettings({ bootstrapServers: 'broker:9092', platform }, 'test'));
    for (let attempt = 0; attempt < 5; attempt++) await expect(client.metadata.refresh()).rejects.toThrow();
    client.close();
    expect(logger.lines.filter((line) => line.includes('If its listener requires authentication'))).toHaveLength(1);
  }));

test('the broker logs that a client uses TLS on a listener without it', () =>
  withBroker({}, async (story) => {
    const socket = await story.rawConnection();
    await new Promise<unknown>((resolve) => {
      socket.start({ onBytes: () => {}, onDrain: () => {}, onClose: resolve });
      socket.write(Uint8Array.of(0x16, 3, 1, 2, 0));
    });
    expect(story.host.logger.lines.join()).toContain('the client uses TLS, but this listener does not');
  }));
