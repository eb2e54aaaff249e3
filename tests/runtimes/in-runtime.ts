/** The program that Bun and Deno run, with a directory for data as its argument. It fails at the first thing that does not work. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { startBroker, startCluster } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { httpClient } from '@millrace/platform';
import { startRegistry } from '@millrace/schema-registry';
import { avroDeserializer, avroSerializer, defineTopic, SchemaRegistryClient } from '@millrace/serde';
import { pem, quickGroups, scramLogin, securedClient, startSecuredBroker } from './secured-broker.ts';
import { expectedUse, useClients } from './use-clients.ts';

const directory = process.argv[2]!;

const secured = await startSecuredBroker();
assert.deepEqual(await useClients({ ...securedClient(secured), sasl: scramLogin }, 'secured'), expectedUse);
const stranger = new Kafka({ ...securedClient(secured), ssl: {}, sasl: scramLogin, logLevel: 'silent' }).admin();
await assert.rejects(stranger.listTopics(), /not trusted/);
await stranger.close();
await secured.stop();
console.log('TLS and SASL');

const first = await startBroker({ directory, properties: quickGroups });
assert.deepEqual(await useClients({ bootstrapServers: first.bootstrapServers }, 'on-disk'), expectedUse);
await assert.rejects(startBroker({ directory, logLevel: 'silent' }), /lock|in use/);
await first.stop();
const second = await startBroker({ directory });
const reader = new Kafka({ bootstrapServers: second.bootstrapServers }).consumer();
assert.equal((await reader.endOffsets([{ topic: 'on-disk', partition: 0 }]))[0]?.offset, 7);
await reader.close();
console.log('data on disk');

const server = await startRegistry({
  bootstrapServers: second.bootstrapServers,
  properties: { 'kafkastore.timeout.ms': '100000', 'millrace.log.level': 'silent' },
});
const options = { registry: new SchemaRegistryClient({ urls: server.url }), schema: { type: 'array', items: 'string' } } as const;
const words = defineTopic('words', { value: { serializer: avroSerializer(options), deserializer: avroDeserializer(options) } });
assert.deepEqual((await words.decode(await words.encode({ value: ['käse'] }))).value, ['käse']);
await server.stop();
await second.stop();
console.log('schema registry');

const service = createServer({ key: pem('server.key'), cert: pem('server.crt') }, (_request, response) => response.end('private'));
await once(service.listen(0, '127.0.0.1'), 'listening');
const serviceUrl = `https://127.0.0.1:${(service.address() as AddressInfo).port}`;
assert.equal(await (await httpClient({ tls: { ca: pem('ca.pem') } }).fetch(serviceUrl)).text(), 'private');
await assert.rejects(httpClient({ tls: {} }).fetch(serviceUrl), /not trusted/);
service.close();
console.log('HTTP with a private CA');

const breaking = createServer({ key: pem('server.key'), cert: pem('server.crt') }, (request, response) => {
  response.writeHead(200, { 'content-length': 100 }).write('part', () => request.url === '/cut' && request.socket.destroy());
});
await once(breaking.listen(0, '127.0.0.1'), 'listening');
for (const [path, limits] of Object.entries({ cut: {}, silent: { readTimeoutMs: 500 }, late: { timeoutMs: 500 } })) {
  const client = httpClient({ tls: { ca: pem('ca.pem') }, timeoutMs: Infinity, ...limits });
  await assert.rejects(client.fetch(`https://127.0.0.1:${(breaking.address() as AddressInfo).port}/${path}`), { name: 'NetworkError' });
}
breaking.closeAllConnections();
breaking.close();
console.log('HTTP responses that break off');

const cluster = await startCluster({ logLevel: 'error' });
const producer = new Kafka({ bootstrapServers: cluster.bootstrapServers }).producer({ acks: -1 });
await producer.send({ topic: 'replicated', value: 'one' });
await producer.close();
await cluster.stop();
console.log('cluster');
