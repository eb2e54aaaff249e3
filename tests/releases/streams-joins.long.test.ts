/** An application whose join waits for a repartition rolls from the last release to this one, and back by the steps of the manual. */
import { setTimeout } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { patiently, streamsSetup, upTo } from '../end-to-end/streams-setup.js';
import { librariesOf, missingRelease, type Version } from './earlier-release.js';

const PARTITIONS = 4;
const missing = missingRelease();
const { admin, bootstrapServers, producer, read, scene } = await streamsSetup();

test.skipIf(missing !== null)(titled('each record is joined once, in an upgrade and in a rollback', missing), async () => {
  const { input, output, applicationId } = await scene({ partitions: PARTITIONS });
  await admin.createTopics([{ topic: 'customers', partitions: PARTITIONS }]);
  await Promise.all(upTo(8).map((n) => producer.send({ topic: 'customers', key: `c${n}`, value: '"Oslo"', timestamp: 1 })));
  const errors: Error[] = [];
  const start = async (version: Version, own = {}) => {
    const { KafkaStreams, StreamsBuilder } = (await librariesOf(version)).streams;
    const builder = new StreamsBuilder();
    builder
      .stream<string, number>(input)
      .selectKey((_key, number) => `c${number % 7}`)
      .join(builder.table('customers'), (number) => number)
      .to(output);
    const onError = (error: Error) => void errors.push(error);
    const options = { applicationId, bootstrapServers, consumer: { heartbeatIntervalMs: 50 }, logLevel: 'silent', onError } as const;
    const app = new KafkaStreams(builder.build(), { ...options, ...own });
    onTestFinished(() => app.close());
    await app.start();
    return app;
  };
  let [sent, isFeeding] = [0, true];
  const feed = async () => {
    while (isFeeding) {
      // The partitions have different delays, so that records overtake each other.
      const timed = upTo(PARTITIONS).map((partition) => ({ partition, timestamp: Date.now() - 1_000 * partition }));
      await Promise.all(timed.map((place) => producer.send({ topic: input, ...place, key: 'k', value: String(sent++) })));
      await setTimeout(20);
    }
  };
  const untilCaughtUp = async () => {
    const before = sent;
    await expect.poll(async () => (await read(output)).length, { ...patiently, interval: 200 }).toBeGreaterThan(before + 40);
  };
  let app = await start('earlier');
  const feeding = feed();
  onTestFinished(() => void (isFeeding = false));
  for (const [version, own] of [['today'], ['today', { waitForRepartitions: false }], ['earlier']] as const) {
    await untilCaughtUp();
    const next = await start(version, own);
    await untilCaughtUp();
    await app.close();
    app = next;
  }
  await untilCaughtUp();
  isFeeding = false;
  await feeding;
  await expect.poll(async () => (await read(output)).length, patiently).toBeGreaterThanOrEqual(sent);
  await app.close();
  const results = await read(output);
  expect(results.map(({ valueText }) => Number(valueText)).toSorted((left, right) => left - right)).toEqual(upTo(sent));
  expect([results.flatMap(({ headers }) => headers), errors]).toEqual([[], []]);
});
