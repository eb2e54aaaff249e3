/** Limits on the number, the rate and the idle time of connections. */
import { describe, expect, test } from 'vitest';
import { BrokerConnection, requestFrame } from '@millrace/network-client';
import { apiVersions, describeConfigs, fetch, incrementalAlterConfigs, metadata } from '../apis.js';
import { batch, joined, withBroker, type Story } from '../story.js';

/** Resolves when the broker has responded on this connection. */
const served = async (connection: BrokerConnection): Promise<void> => void (await connection.sendVersion(metadata, { topics: [] }, 12));

/** Whether the connection gets a response, is closed, or waits. */
async function fate(story: Story, connection: BrokerConnection, ms = 200): Promise<'served' | 'closed' | 'waits'> {
  let result: 'served' | 'closed' | 'waits' = 'waits';
  served(connection).then(
    () => (result = 'served'),
    () => (result = 'closed'),
  );
  await story.wait(ms);
  return result;
}

describe('max.connections', () => {
  test('lets further connections wait until another one closes', () =>
    withBroker({ 'max.connections': '2' }, async (story) => {
      const [first, second, third] = [await story.connect(), await story.connect(), await story.connect()];
      expect(await fate(story, first)).toBe('served');
      expect(await fate(story, second)).toBe('served');
      let result = false;
      const waiting = served(third).then(() => (result = true));
      await story.wait(1000);
      expect(result).toBe(false);
      first.close();
      await waiting;
      second.close();
      third.close();
    }));

  test('applies a change at once', () =>
    withBroker({ 'max.connections': '2' }, async (story) => {
      const [first, second] = [await story.connect(), await story.connect()];
      await Promise.all([served(first), served(second)]);
      const configs = [{ name: 'max.connections', configOperation: 0, value: '3' }];
      await second.sendVersion(
        incrementalAlterConfigs,
        { resources: [{ resourceType: 4, resourceName: '1', configs }], validateOnly: false },
        1,
      );
      const third = await story.connect();
      expect(await fate(story, third)).toBe('served');
      for (const connection of [first, second, third]) connection.close();
    }));
});

describe('max.connections.per.ip', () => {
  test('refuses further connections of an address, except with an override', () =>
    withBroker({ 'max.connections.per.ip': '1' }, async (story) => {
      const [first, second] = [await story.connect(), await story.connect()];
      expect([await fate(story, first), await fate(story, second)]).toEqual(['served', 'closed']);
      first.close();
      await story.wait(10);
      expect(await fate(story, await story.connect())).toBe('served');
      await story.restart({ 'max.connections.per.ip.overrides': 'client:2' });
      const three = [await story.connect(), await story.connect(), await story.connect()];
      const fates: string[] = [];
      for (const connection of three) fates.push(await fate(story, connection));
      expect(fates).toEqual(['served', 'served', 'closed']);
      for (const connection of three) connection.close();
    }));
});

describe('max.connection.creation.rate', () => {
  test('limits the number of new connections per second', () =>
    withBroker({ 'max.connection.creation.rate': '2' }, async (story) => {
      const before = story.nowMs;
      const connections = await Promise.all([0, 1, 2, 3, 4].map(() => story.connect()));
      const times = await Promise.all(
        connections.map(async (connection) => {
          await served(connection);
          return story.nowMs - before;
        }),
      );
      const halfSeconds = times.toSorted((a, b) => a - b).map((time) => Math.floor((time + 50) / 500));
      expect(halfSeconds).toEqual([0, 0, 1, 2, 3]);
      for (const connection of connections) connection.close();
    }));
});

describe('limits of one listener', () => {
  const [BETWEEN_BROKERS, OUTSIDE, CONTROLLER] = [9092, 9094, 9093];
  const MAX_OUTSIDE = 'listener.name.outside.max.connections';
  const RATE_OUTSIDE = 'listener.name.outside.max.connection.creation.rate';
  const listeners = {
    listeners: 'PLAINTEXT://broker:9092,OUTSIDE://broker:9094,CONTROLLER://broker:9093',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT',
  };

  async function connectTo({ host: { platform } }: Story, port: number): Promise<BrokerConnection> {
    const limits = { requestTimeoutMs: 600_000, connectTimeoutMs: 10_000, maxInFlightRequests: 100, maxResponseBytes: 2 ** 20 };
    const address = { host: 'broker', port };
    return new BrokerConnection(address, { platform, clientId: 'c', ...limits }, await platform.network.connect(address));
  }

  /** Opens connections at once. Returns a function that counts the served ones after some more time. */
  async function open(story: Story, port: number, count: number): Promise<(ms?: number) => Promise<number>> {
    let responses = 0;
    for (const connection of await Promise.all(Array.from({ length: count }, () => connectTo(story, port))))
      connection.sendVersion(apiVersions, {}, 0).then(
        () => responses++,
        () => {},
      );
    return (ms = 200) => story.wait(ms).then(() => responses);
  }

  async function alter(story: Story, resourceName: string, name: string, value: string | null): Promise<string | null> {
    const resources = [{ resourceType: 4, resourceName, configs: [{ name, configOperation: value === null ? 1 : 0, value }] }];
    return (await story.request(incrementalAlterConfigs, { resources, validateOnly: false })).responses[0]!.errorMessage;
  }

  test('max.connections delays only this listener, and a change starts connections that wait', () =>
    withBroker({ ...listeners, [MAX_OUTSIDE]: '1' }, async (story) => {
      const outside = await open(story, OUTSIDE, 5);
      expect([await outside(), await (await open(story, BETWEEN_BROKERS, 3))()]).toEqual([1, 3]);
      await alter(story, '', MAX_OUTSIDE, '2');
      expect(await outside()).toBe(2);
      await alter(story, '1', MAX_OUTSIDE, '4');
      expect(await outside()).toBe(4);
      const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: [MAX_OUTSIDE] }];
      const { results } = await story.request(describeConfigs, { resources, includeSynonyms: true });
      expect(results[0]!.configs).toMatchObject([
        { value: '4', configSource: 2, synonyms: [{ value: '4' }, { value: '2' }, { value: '1' }] },
      ]);
    }));

  test('max.connection.creation.rate delays only this listener, and can change', () =>
    withBroker({ ...listeners, [RATE_OUTSIDE]: '2' }, async (story) => {
      const outside = await open(story, OUTSIDE, 10);
      expect([await outside(), await outside(500), await (await open(story, BETWEEN_BROKERS, 5))(100)]).toEqual([2, 3, 5]);
      await alter(story, '1', RATE_OUTSIDE, '1000');
      expect(await outside(50)).toBe(10);
    }));

  test('the limits of the broker apply too, but not to the listener between brokers or to the controller', () =>
    withBroker({ ...listeners, 'max.connection.creation.rate': '2', [RATE_OUTSIDE]: '100' }, async (story) => {
      const opened = await Promise.all([OUTSIDE, BETWEEN_BROKERS, CONTROLLER].map((port) => open(story, port, 3)));
      // Without a limit of its own, a listener has the value of the broker.
      expect(await Promise.all(opened.map((count) => count()))).toEqual([2, 2, 2]);
    }));

  test('a connection between brokers replaces the least recently used one of a client', () =>
    withBroker({ ...listeners, 'max.connections': '2' }, async (story) => {
      const [first, second] = [await connectTo(story, OUTSIDE), await connectTo(story, OUTSIDE)];
      for (const connection of [second, first]) await served(connection);
      expect(await (await open(story, CONTROLLER, 1))()).toBe(1);
      expect([first.isOpen, second.isOpen]).toEqual([true, true]);
      expect(await fate(story, await connectTo(story, BETWEEN_BROKERS))).toBe('served');
      expect([first.isOpen, second.isOpen]).toEqual([true, false]);
      expect(await fate(story, await connectTo(story, OUTSIDE))).toBe('waits');
    }));

  test('a listener that is removed closes the connections that wait', () =>
    withBroker({ ...listeners, [MAX_OUTSIDE]: '0' }, async (story) => {
      const waiting = await connectTo(story, OUTSIDE);
      expect(await fate(story, waiting)).toBe('waits');
      await alter(story, '1', 'listeners', listeners.listeners.replace(',OUTSIDE://broker:9094', ''));
      await story.wait(200);
      expect(waiting.isOpen).toBe(false);
    }));

  test('values that are invalid or would have no effect are refused', () =>
    withBroker(listeners, async (story) => {
      expect(await alter(story, '1', MAX_OUTSIDE, 'many')).toContain(`Invalid value many for configuration ${MAX_OUTSIDE}`);
      expect(await alter(story, '', RATE_OUTSIDE, '0')).toContain(`Invalid value 0 for configuration ${RATE_OUTSIDE}`);
      expect(await alter(story, '1', 'listener.name.OUTSIDE.max.connections', '5')).toContain(`write it as ${MAX_OUTSIDE}`);
      expect(await alter(story, '', 'listener.name.controller.max.connections', '5')).toContain('server.properties');
    }));
});

describe('connections.max.idle.ms', () => {
  test('closes idle connections, but not those with traffic or an outstanding response', () =>
    withBroker({ 'connections.max.idle.ms': '1000' }, async (story) => {
      await story.createTopic('t');
      const [silent, talking, waiting] = [await story.connect(), await story.connect(), await story.connect()];
      const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }];
      const fetched = waiting.sendVersion(fetch, { maxWaitMs: 5000, minBytes: 1, topics }, 12);
      for (let count = 0; count < 10; count++) {
        await served(talking);
        await story.wait(450);
      }
      expect([silent.isOpen, talking.isOpen, waiting.isOpen]).toEqual([false, true, true]);
      expect((await fetched).errorCode).toBe(0);
      talking.close();
      waiting.close();
    }));

  test('closes connections whose client does not read its responses', () =>
    withBroker({ 'connections.max.idle.ms': '1000' }, async (story) => {
      await story.createTopic('t');
      for (let count = 0; count < 8; count++) await story.produceTo('t', 0, batch(['x'.repeat(1_000_000)]));
      const connection = await story.rawConnection();
      let received = 0;
      let closed = false;
      connection.start({ onBytes: (view) => (received += view.length), onDrain: () => {}, onClose: () => (closed = true) });
      const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 2 ** 25 }] }];
      connection.write(joined(...requestFrame(fetch.request, { maxWaitMs: 0, minBytes: 0, maxBytes: 2 ** 25, topics }, 12, 1, 'reader')));
      connection.pause();
      await story.wait(10_000);
      connection.resume();
      await story.wait(1000);
      expect(closed).toBe(true);
      expect(received).toBeLessThan(7_000_000);
    }));
});

describe('socket.request.max.bytes', () => {
  test('closes the connection for a larger request', () =>
    withBroker({ 'socket.request.max.bytes': '1000' }, async (story) => {
      const connection = await story.rawConnection();
      let closed = false;
      connection.start({ onBytes: () => {}, onDrain: () => {}, onClose: () => (closed = true) });
      connection.write(Uint8Array.of(0, 0, 3, 233));
      await story.wait(100);
      expect(closed).toBe(true);
    }));
});
