/** A program polls, and commits in its own transaction, while its topic is deleted and created again. */
import { Kafka } from '@millrace/client';
import { expect, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { pollProcessed } from '../settings/poll-processed.js';
import { bootstrapServers, withBroker } from './recipes/deployment.js';
import { numbers } from './run-scene.js';

const records = (name, count) => numbers(0, count).map((number) => ({ value: `${name} ${number}` }));

test.each(seeds({ short: 24, full: 400 }))('sendOffsets fails, and no record of the new topic is skipped: seed %i', (seed) =>
  withBroker(seed, async (simulation) => {
    const { random } = simulation;
    const [app, other] = ['app', 'other'].map((name) => new Kafka({ bootstrapServers, platform: simulation.node(name).platform }));
    const fill = async (name, count) => {
      await other.admin().createTopics([{ topic: 't', partitions: 1 }]);
      await using producer = other.producer();
      await producer.sendBatch('t', records(name, count));
    };
    await fill('old', 5);
    const groupProtocol = ['classic', 'consumer'][random.below(2)];
    const consumer = app.consumer({ groupId: 'g', groupProtocol, enableAutoCommit: false });
    consumer.subscribe('t');
    let polled = [];
    while (polled.length === 0) polled = (await consumer.poll()).records;

    await other.admin().deleteTopics(['t']);
    await fill('new', 10);
    await new Promise((resolve) => simulation.after([0, 1_000, 20_000][random.below(3)], resolve));
    const offsets = random.below(2) === 0 ? undefined : [{ topic: 't', partition: 0, offset: polled.at(-1).offset + 1 }];
    const committing = app.producer({ transactionalId: 'app' }).transaction((transaction) => transaction.sendOffsets(consumer, offsets));
    await expect(committing).rejects.toThrow("TxnOffsetCommit for group 'g'");

    // The program either retries its records, or ends and leaves them to a successor.
    const retries = random.below(2) === 0;
    if (retries) consumer.rewind(polled);
    else await consumer.close();
    const reader = retries ? consumer : other.consumer({ groupId: 'g', groupProtocol });
    if (!retries) reader.subscribe('t');
    const read = [];
    while (read.at(-1)?.value !== 'new 9') for (const { valueText } of await pollProcessed(reader)) read.push({ value: valueText });
    expect(read).toEqual(records('new', 10));
    await reader.close();
  }),
);
