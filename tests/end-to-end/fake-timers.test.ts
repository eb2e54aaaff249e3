/** The embedded broker assigns partitions while a test has stopped the clock. */
/// <reference lib="esnext.disposable" />
import { mock } from 'node:test';
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { expect, onTestFinished, test, vi } from 'vitest';

const NOW_MS = 1_700_000_000_000;
const runners = [
  { name: 'Vitest', enable: () => vi.useFakeTimers({ now: NOW_MS }), reset: () => vi.useRealTimers() },
  { name: 'node:test', enable: () => mock.timers.enable({ now: NOW_MS }), reset: () => mock.timers.reset() },
];
const properties = Object.fromEntries(
  ['share', 'consumer'].flatMap((type) =>
    ['assignment.interval.ms', 'heartbeat.interval.ms', 'min.heartbeat.interval.ms'].map((name) => [`group.${type}.${name}`, 50]),
  ),
);

test.each(runners)('a share consumer and a consumer get a new topic under the fake timers of $name', async ({ enable, reset }) => {
  enable();
  onTestFinished(() => void reset());
  await using broker = await startBroker({ properties });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, logLevel: 'error' });
  await using producer = kafka.producer();
  await using consumer = kafka.consumer({ groupId: 'billing', groupProtocol: 'consumer' });
  await using worker = kafka.shareConsumer({ groupId: 'workers' });
  const receive = async (member, topic: string): Promise<number[]> => {
    const timestamps = [];
    member.subscribe([topic]);
    await producer.send({ topic, value: 'lamp' });
    await member.run({
      eachMessage({ message }) {
        timestamps.push(message.timestamp);
        void member.stop();
      },
    });
    return timestamps;
  };
  expect(await receive(worker, 'jobs')).toEqual([NOW_MS]);
  expect(await receive(consumer, 'orders')).toEqual([NOW_MS]);
  // The group has an assignment already, so this topic needs a second one.
  expect(await receive(consumer, 'refunds')).toEqual([NOW_MS]);
});
