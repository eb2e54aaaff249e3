/** Batches as other clients have compressed them; client-batches/record.go makes them. Those of Java's client are among the vectors. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { batchCodec, BatchValidation, nextBatchSize, RecordReader, validateBatch } from '../src/internal.ts';

/** The values repeat after more than 64 KiB, which makes Go's snappy use offsets of four bytes. */
const valuesOf = (length: number) =>
  Array.from({ length }, (_, index) => `{"customer":${(index % 150) * 7919},"state":"paid"},`.repeat(20));

test.each(['franz-go', 'sarama', 'librdkafka'])('accepts and reads a small and a large batch of %s with each codec', (client) => {
  let log = readFileSync(new URL(`client-batches/${client}.batches`, import.meta.url));
  for (const codec of [1, 2, 3, 4]) {
    for (const count of [2, 300]) {
      expect([batchCodec(log, 0), validateBatch(log, 0, { fromClient: false }, new BatchValidation())]).toEqual([codec, true]);
      const reader = new RecordReader(log);
      reader.nextBatch();
      expect(Array.from({ length: count }, () => Buffer.from(reader.nextRecord()!.value!).toString())).toEqual(valuesOf(count));
      log = log.subarray(nextBatchSize(log, 0));
    }
  }
  expect(log).toHaveLength(0);
});
