/** Consumers that close at any moment of their join leave nobody behind for whom the group would wait a whole session. */
import { Kafka } from '@millrace/client';
import { describe, expect, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { pollProcessed } from '../settings/poll-processed.js';
import { bootstrapServers, protocols, withBroker } from './recipes/deployment.js';

const SESSION_MS = 45_000;

describe.each(Object.entries(protocols))('with the %s protocol', (name, protocol) => {
  test.each(seeds({ short: 12, full: 300 }))('the successor of closed consumers gets their partitions at once: seed %i', (seed) =>
    withBroker(seed, async (simulation) => {
      const { random } = simulation;
      const kafka = new Kafka({ bootstrapServers, platform: simulation.node('client').platform });
      const wait = (delayMs: number) => new Promise<void>((resolve) => simulation.after(delayMs, resolve));
      const start = () => {
        const session = protocol.groupProtocol === 'consumer' ? {} : { sessionTimeoutMs: SESSION_MS };
        const consumer = kafka.consumer({ groupId: 'g', ...protocol, ...session });
        consumer.subscribe('t');
        return consumer;
      };
      const liveBriefly = async () => {
        for (let life = 0; life < 6; life++) {
          const consumer = start();
          const polled = pollProcessed(consumer, { timeoutMs: 10_000 }).catch(() => {});
          await wait(random.below(2 ** (1 + random.below(10))));
          await consumer.close();
          await polled;
        }
      };
      await kafka.admin().createTopics([{ topic: 't', partitions: 3 }]);
      const first = start();
      while (first.assignment().length === 0) await pollProcessed(first, { timeoutMs: 100 });
      await Promise.all([liveBriefly(), liveBriefly(), wait(random.below(500)).then(() => first.close())]);
      const closedMs = simulation.timeMs;
      const successor = start();
      while (successor.assignment().length < 3) await pollProcessed(successor, { timeoutMs: 100 });
      expect(simulation.timeMs - closedMs, name).toBeLessThan(SESSION_MS / 4);
      await successor.close();
    }),
  );
});
