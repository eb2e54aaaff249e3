/** Our clients on Apache Kafka's broker. Skipped without its jars. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { describe, expect, test } from 'vitest';
import { pollProcessed } from '../settings/poll-processed.js';
import { startApacheKafka, type ApacheKafka } from './apache-kafka.js';
import { javaClients, titled } from './foreign-programs.js';
import { testNewGroups } from './new-groups-suite.js';
import { testOurClients, type BrokerOfSuite } from './our-clients-suite.js';
import { streamsGroupSettings, testStreamsGroups } from './streams-group-suite.js';
import { testTransactions } from './transactions-suite.js';

// Below the range from which the system picks ports for outgoing connections.
const PORT = 22_270;
const { missing } = javaClients();

/** Groups and the time-outs of transactions react within a second. */
const settings = {
  ...streamsGroupSettings,
  'group.consumer.min.heartbeat.interval.ms': '100',
  'group.consumer.heartbeat.interval.ms': '500',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '200',
};

async function start(directory: string, keepsData = false): Promise<ApacheKafka> {
  const kafka = await startApacheKafka({ port: PORT, directory, keepsData, settings });
  if (kafka === null) throw new Error("Kafka's jars are missing");
  return kafka;
}

async function startNew(): Promise<BrokerOfSuite> {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-apache-'));
  const kafka = await start(directory);
  return {
    bootstrapServers: kafka.bootstrapServers,
    stop: async () => {
      await kafka.stop();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

describe.skipIf(missing !== null)(titled('our clients on Apache Kafka', missing), () => {
  testOurClients(startNew);
});

describe.skipIf(missing !== null)(titled('new groups on Apache Kafka', missing), () => {
  testNewGroups(startNew, true);
});

describe.skipIf(missing !== null)(titled('streams groups on Apache Kafka', missing), () => {
  testStreamsGroups(startNew);
});

describe.skipIf(missing !== null)(titled('transactions on Apache Kafka', missing), () => {
  testTransactions(startNew);
});

describe.skipIf(missing !== null)(titled('an Apache Kafka broker that restarts', missing), () => {
  test('loses and duplicates nothing while a producer and a group are running', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'millrace-apache-'));
    let kafka = await start(directory);
    const { bootstrapServers } = kafka;
    const writer = new Producer({ bootstrapServers, lingerMs: 0, batchSize: 500, requestTimeoutMs: 5_000 });
    const reader = new Consumer({
      bootstrapServers,
      groupId: 'restart',
      autoOffsetReset: 'earliest',
      heartbeatIntervalMs: 200,
      autoCommitIntervalMs: 100,
    });
    try {
      const sent: Promise<unknown>[] = [];
      const send = (from: number): void => {
        for (let index = from; index < from + 1_000; index++) sent.push(writer.send({ topic: 'restart', value: String(index) }));
      };
      const values: number[] = [];
      const reading = (async () => {
        reader.subscribe('restart');
        while (values.length < 3_000) for (const record of await pollProcessed(reader)) values.push(Number(record.valueText));
      })();
      send(0);
      await sent[500];
      const stopped = kafka.stop();
      send(1_000);
      await stopped;
      kafka = await start(directory, true);
      send(2_000);
      await Promise.all(sent);
      await reading;
      expect(values).toEqual(Array.from({ length: 3_000 }, (_, index) => index));
      expect(await reader.endOffsets([{ topic: 'restart', partition: 0 }])).toMatchObject([{ offset: 3_000 }]);
    } finally {
      await Promise.all([writer.close({ timeoutMs: 1_000 }), reader.close()]);
      await kafka.stop();
      rmSync(directory, { recursive: true, force: true });
    }
  });
});
