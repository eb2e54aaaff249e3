import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { startBroker, startCluster } from '../src/index.js';

const stores = join(import.meta.dirname, '../../key-stores/test/stores');
const properties = {
  'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
  'inter.broker.listener.name': 'PLAINTEXT',
  'ssl.keystore.location': join(stores, 'server.pem'),
  'ssl.truststore.location': join(stores, 'ca.pem'),
};

async function isTrusted({ host, port }) {
  const socket = connect({ host, port, ca: readFileSync(join(stores, 'ca.pem')) });
  await once(socket, 'secureConnect');
  socket.destroy();
  return socket.authorized;
}

function newDirectory() {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-settings-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

test('a broker in memory reads its stores from the disk', async () => {
  await using broker = await startBroker({ properties, logLevel: 'error' });
  expect(await isTrusted(broker)).toBe(true);
});

test('a cluster reads its stores from the disk, also after a kill', async () => {
  await using cluster = await startCluster({ nodes: 1, properties });
  const [node] = cluster.nodes;
  expect(await isTrusted(node)).toBe(true);
  node.kill();
  await node.start();
  expect(await isTrusted(node)).toBe(true);
});

test('a broker in memory reads the keys that verify tokens from the disk, and names a missing file', async () => {
  const path = join(newDirectory(), 'keys.json');
  const oauth = {
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,TOKENS:SASL_PLAINTEXT',
    listeners: 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0,TOKENS://127.0.0.1:0',
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'listener.name.tokens.oauthbearer.sasl.jaas.config': 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;',
    'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(path).href,
    'sasl.oauthbearer.expected.issuer': 'issuer',
    'sasl.oauthbearer.expected.audience': 'kafka',
  };
  await expect(startBroker({ properties: oauth })).rejects.toThrow(path);
  writeFileSync(path, JSON.stringify({ keys: [generateKeyPairSync('ed25519').publicKey.export({ format: 'jwk' })] }));
  await using broker = await startBroker({ properties: oauth });
  expect(broker.running.listeners).toHaveLength(2);
});

test('a broker in memory reads no data from the disk', async () => {
  const directory = newDirectory();
  writeFileSync(join(directory, 'meta.properties'), 'version=1\ncluster.id=other\nnode.id=7\n');
  await using broker = await startBroker({ properties: { 'metadata.log.dir': directory } });
  expect(broker.clusterId).not.toBe('other');
});
