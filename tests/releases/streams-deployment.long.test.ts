/** A rolling deployment replaces instances of the last release by instances of this one. Both leave the guarantee to their default. */
import { setTimeout } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { patiently, streamsSetup, upTo } from '../end-to-end/streams-setup.js';
import { librariesOf, missingRelease, type Version } from './earlier-release.js';

const missing = missingRelease();
const { bootstrapServers, faults, producer, read, scene } = await streamsSetup({
  'group.streams.heartbeat.interval.ms': 100,
  'group.streams.min.heartbeat.interval.ms': 100,
  'group.streams.initial.rebalance.delay.ms': 0,
});

test.skipIf(missing !== null).each([
  ['classic', { heartbeatIntervalMs: 50 }],
  ['streams', {}],
] as const)(titled('a %s group counts each record once, although transactions are aborted', missing), async (groupProtocol, consumer) => {
  const { input, output, applicationId } = await scene({ partitions: 4 });
  const errors: Error[] = [];
  const start = async (version: Version) => {
    const { KafkaStreams, StreamsBuilder, json } = (await librariesOf(version)).streams;
    const builder = new StreamsBuilder();
    builder
      .stream<string, number>(input)
      .groupBy((_key, number) => `group${number % 8}`, { name: 'grouped' })
      .count({ store: 'counts' })
      .toStream()
      .to(output, { value: json() });
    const onError = (error: Error) => void errors.push(error);
    const options = { applicationId, bootstrapServers, groupProtocol, consumer, logLevel: 'silent', onError } as const;
    const app = new KafkaStreams(builder.build(), options);
    onTestFinished(() => app.close());
    await app.start();
    return app;
  };
  let [sent, isFeeding] = [0, true];
  const feed = async () => {
    while (isFeeding) {
      await Promise.all(upTo(4).map((partition) => producer.send({ topic: input, partition, key: 'k', value: String(sent++) })));
      await setTimeout(20);
    }
  };
  const old = [await start('earlier'), await start('earlier')];
  const feeding = feed();
  onTestFinished(() => void (isFeeding = false));
  const aborts = faults.inject({ api: 'TxnOffsetCommit', groupId: applicationId, error: 'ILLEGAL_GENERATION', times: 2 });
  const current = [];
  for (const replaced of old) {
    current.push(await start('today'));
    const before = sent;
    await expect.poll(() => sent, patiently).toBeGreaterThan(before + 200);
    await replaced.close();
  }
  await expect.poll(() => aborts.count, patiently).toBe(2);
  isFeeding = false;
  await feeding;
  const counted = async () => {
    const last = new Map((await read(output)).map(({ keyText, valueText }) => [keyText, Number(valueText)]));
    return [...last.values()].reduce((sum, count) => sum + count, 0);
  };
  await expect.poll(counted, patiently).toBeGreaterThanOrEqual(sent);
  await Promise.all(current.map((app) => app.close()));
  expect([await counted(), errors]).toEqual([sent, []]);
});
