import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { fetchApi } from '@millrace/protocol/messages/fetch';
import { initProducerIdApi } from '@millrace/protocol/messages/init-producer-id';
import { listOffsetsApi } from '@millrace/protocol/messages/list-offsets';
import { produceApi } from '@millrace/protocol/messages/produce';
import { expect, test } from 'vitest';
import { KafkaSchemaLog } from '../src/store/kafka-schema-log.js';

const TOPIC_ID = 'BBBBBBBBBBBBBBBBBBBBBA';
const record = { key: 'k', value: 'v', writer: '1:me' };

/** The broker stores one batch, and responds to each write with `errorCode`. */
function withLog<T>(errorCode: number, story: (log: KafkaSchemaLog) => Promise<T>): Promise<T> {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  const partition = { partitionIndex: 0, errorCode: 0 };
  let records: Uint8Array | null = null;
  broker.topics.set('t', { topicId: TOPIC_ID, leaderEpochs: [0] });
  broker.handle(initProducerIdApi, () => ({ throttleTimeMs: 0, errorCode: 0, producerId: 1, producerEpoch: 0 }));
  broker.handle(produceApi, ({ topicData }) => {
    records = topicData[0]!.partitionData[0]!.records;
    return { responses: [{ topicId: TOPIC_ID, partitionResponses: [{ index: 0, errorCode, baseOffset: 0 }] }] };
  });
  broker.handle(listOffsetsApi, () => ({ throttleTimeMs: 0, topics: [{ name: 't', partitions: [{ ...partition, offset: 0 }] }] }));
  broker.handle(fetchApi, () => ({
    throttleTimeMs: 0,
    errorCode: 0,
    sessionId: 0,
    responses: [{ topicId: TOPIC_ID, partitions: [{ ...partition, highWatermark: 2, abortedTransactions: null, records }] }],
  }));
  const client = { bootstrapServers: 'broker:9092', platform: simulation.node('registry').platform };
  const log = new KafkaSchemaLog({ client, topic: 't', maxRequestSize: 1_000 });
  return simulation.complete(
    broker.listen().then(async () => {
      try {
        return await story(log);
      } finally {
        await log.close();
      }
    }),
  );
}

test('writes the records of a change in one batch, and reads them with their writer and the next offset', () =>
  withLog(ErrorCode.NONE, async (log) => {
    const records = [record, { ...record, value: null }];
    const written = await log.append(records, 500);
    const read = await new Promise((resolve) => log.read({ onEntries: (entries, next) => resolve({ entries, next }), onRestart() {} }));
    expect(read).toEqual({
      entries: records.map((each, offset) => ({ ...each, offset, timestampMs: written[offset]!.timestampMs })),
      next: 2,
    });
  }));

test.each<[keyof typeof ErrorCode, string]>([
  ['MESSAGE_TOO_LARGE', 'RecordTooLargeError'],
  ['RECORD_LIST_TOO_LARGE', 'RecordTooLargeError'],
  ['NOT_ENOUGH_REPLICAS', 'LogTimeoutError'],
  ['TOPIC_AUTHORIZATION_FAILED', 'TOPIC_AUTHORIZATION_FAILED'],
])('a write that gets %s fails with %s', async (code, name) => {
  await expect(withLog(ErrorCode[code], (log) => log.append([record], 500))).rejects.toMatchObject({ name });
});
