/** Counts the round trips before a client's first record. A simulated connection takes half a round trip less to open than one of TCP. */
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { expect, test } from 'vitest';
import { BROKER_HOST } from './broker-host.js';
import { bootstrapServers, withBroker } from './recipes/deployment.js';

const ROUND_TRIP_MS = 400;

test('a producer needs four round trips, and a consumer twelve, or ten with the consumer protocol', () =>
  withBroker(1, async (simulation) => {
    const optionsOf = (host) => {
      const { platform } = simulation.node(host);
      if (host === 'near') return { bootstrapServers, platform };
      simulation.network.setDistance(host, BROKER_HOST, ROUND_TRIP_MS / 2);
      const connect = (options) =>
        new Promise((resolve) => simulation.after(ROUND_TRIP_MS / 2, resolve)).then(() => platform.network.connect(options));
      return { bootstrapServers, platform: { ...platform, network: { ...platform.network, connect } } };
    };
    const roundTrips = async (story) => {
      const begunMs = simulation.timeMs;
      await story();
      return Math.floor((simulation.timeMs - begunMs) / ROUND_TRIP_MS);
    };
    const write = (host) => roundTrips(() => new Producer(optionsOf(host)).send({ topic: 't', value: 'a' }));
    const read = (host, options) => {
      const consumer = new Consumer({ ...optionsOf(host), groupId: host, autoOffsetReset: 'earliest', ...options });
      consumer.subscribe('t');
      return roundTrips(() => new Promise((eachMessage, reject) => void consumer.run({ eachMessage }).catch(reject)));
    };
    await write('near');
    await read('near');
    expect([await write('producer'), await read('classic'), await read('modern', { groupProtocol: 'consumer' })]).toEqual([4, 12, 10]);
  }));
