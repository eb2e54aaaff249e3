import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { FakeBroker } from '../src/fake-broker.js';
import { clientSettings, metadataApi, NetworkClient, type ClientOptions } from '../src/index.js';

const question = { topics: [], allowAutoTopicCreation: false, includeTopicAuthorizedOperations: false };

/** The broker listens on `tunnel:9092`, and announces `inside:9092`. Returns the outcome of a request to it. */
function requestWith(options: ClientOptions) {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('tunnel').platform, 'tunnel');
  broker.handle(metadataApi, () => ({ ...broker.metadata([]), brokers: [{ nodeId: 1, host: 'inside', port: 9092, rack: null }] }));
  const { platform } = simulation.node('client');
  const client = new NetworkClient(clientSettings({ bootstrapServers: 'tunnel:9092', platform, logLevel: 'silent', ...options }, 'test'));
  const story = async () => {
    await broker.listen();
    await client.metadata.refresh();
    await client.send(1, metadataApi, question);
    return 'responded';
  };
  return simulation.complete(story().catch((error: Error) => error.message));
}

test.each([
  { addressMap: { 'inside:9092': 'tunnel:9092' } },
  { addressMap: { 'INSIDE:9092': 'tunnel:9092' }, bootstrapServers: 'inside:9092' },
  { addressMap: { 'tunnel:9092': 'nowhere:1', 'inside:9092': 'tunnel:9092' }, bootstrapServers: 'inside:9092' },
])('reaches the broker with %j', async (options) => expect(await requestWith(options)).toBe('responded'));

test.each([{}, { addressMap: { 'inside:9093': 'tunnel:9092' } }])('names the announced address and the option with %j', async (options) => {
  expect(await requestWith(options)).toMatch(
    /The bootstrap server has responded, but inside:9092, which node 1 announces, does not.*addressMap/,
  );
});

test.each(['nowhere:9092', 'tunnel:9092,inside:9092'])(
  'does not suspect a tunnel if the user gave the address, in %s',
  async (bootstrapServers) => {
    expect(await requestWith({ bootstrapServers })).toMatch(/^(?!.*addressMap).*connecting to/);
  },
);

test.each([
  [{ addressMap: new Map([['a:1', 'b:2']]) }, 'addressMap: expected a plain object'],
  [{ addressMap: 'a:1=b:2' }, 'addressMap: expected a plain object'],
  [{ addressMap: { a: 'b:2' } }, "addressMap['a']='b:2': expected host:port on both sides"],
  [{ addressMap: { 'a:1': 2 } }, "addressMap['a:1']=2: expected host:port on both sides"],
  [{ addressMap: {}, gateway: 'ws://a', bootstrapServers: undefined }, 'gateway: the option addressMap has no effect'],
])('refuses %j', (options, message) => {
  expect(() => clientSettings({ bootstrapServers: 'a:1', ...options }, 'test')).toThrow(message);
});
