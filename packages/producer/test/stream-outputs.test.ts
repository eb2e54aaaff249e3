/** A consumer's stream commits a record only when the producer's stream reports that all chunks made from it are written. */
import { finished } from 'node:stream/promises';
import { recordOutputs } from '@millrace/network-client';
import { expect, test } from 'vitest';
import { producerStream } from '../src/node-streams.js';

test('counts the unwritten chunks of a consumed record, which is complete at the next record or the end', async () => {
  const records = [0, 1, 2].map((offset) => ({ offset, leaderEpoch: 0, key: null, value: 'read', headers: [] }));
  const outputs = (): unknown[] => records.map((record) => recordOutputs.get(record));
  const stream = producerStream({ send: async () => ({ topic: 't', partition: 0, offset: 0, timestamp: 0 }) }, { topic: 't' });
  stream.write(records[0]);
  stream.write({ value: 'a', source: records[1] });
  stream.write({ value: 'b', source: records[1] });
  expect(outputs()).toMatchObject([undefined, { unwritten: 2, isComplete: false }, undefined]);
  stream.end({ value: 'c', source: records[2] });
  expect(outputs()).toMatchObject([undefined, { unwritten: 2, isComplete: true }, { unwritten: 1, isComplete: false }]);
  await finished(stream);
  expect(outputs()).toMatchObject([undefined, { unwritten: 0, isComplete: true }, { unwritten: 0, isComplete: true }]);
});
