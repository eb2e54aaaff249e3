/** The producer reuses memory for texts, and one object for all records of `sendBatch`. No record may get anything of another one. */
import { expect, test } from 'vitest';
import { ProducerWorld } from './producer-world.js';
import { RecordReader } from '@millrace/protocol';

const text = (bytes) => (bytes === null ? null : Buffer.from(bytes).toString());

function* recordsOf(batch) {
  const reader = new RecordReader(batch);
  reader.nextBatch();
  for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord()) {
    const headers = record.headers.map(({ key, value }) => [key, text(value)]);
    yield { key: text(record.key), value: text(record.value), headers, timestamp: record.timestamp };
  }
}

test.each(Array.from({ length: 24 }, (_, index) => index + 1))('each record is written where its result says, seed %d', async (seed) => {
  const world = new ProducerWorld(seed, 3);
  const { random } = world.simulation;
  const logs = [[], [], []];
  world.fault = (bytes, partition) => void logs[partition].push(...recordsOf(bytes));
  let id = 0;
  const someText = () => `${++id}${['', 'x', '€', '😀'][random.below(4)].repeat([1, 30, 300][random.below(3)])}`;
  const someRecord = () => ({
    key: someText(),
    value: someText(),
    headers: Array.from({ length: [0, 1, 3, 18][random.below(4)] }, (_, index) => [`h${index}`, someText()]),
    ...(random.below(3) === 0 ? { timestamp: id } : {}),
  });
  const traced = [];
  const instrumentation = {
    send(record) {
      traced.push(record);
      return { headers: [], end() {} };
    },
  };
  const partitioner = () => {
    if (random.below(2) === 0) void producer.send({ topic: 't', partition: random.below(3), ...someRecord() });
    return random.below(3);
  };
  const producer = world.producer({
    batchSize: 4_000,
    ...(seed % 2 === 0 ? { partitioner } : {}),
    ...(seed % 3 === 0 ? { instrumentation } : {}),
    ...(seed % 4 === 1 ? { bufferMemory: 12_000 } : {}),
  });
  await world.run(async () => {
    for (let call = 0; call < 3; call++) {
      const records = Array.from({ length: 1 + random.below(20) }, someRecord);
      const results = await producer.sendBatch('t', records);
      const expected = records.map((record, index) => ({ timestamp: results[index].timestamp, ...record }));
      expect(results.map(({ partition, offset }) => logs[partition][offset])).toEqual(expected);
      if (seed % 3 === 0) expect(traced.map(({ key }) => key)).toEqual(expect.arrayContaining(records.map(({ key }) => key)));
    }
    await producer.close();
  });
});
