/** Sends every batch of the vectors, valid or damaged, in a Produce request. The error code must be that of Apache Kafka. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { batchBaseOffset, batchMagic, ErrorCode, isTransactional, setBaseOffset } from '@millrace/protocol/internal';
import { withBroker } from '../story.js';

interface Vector {
  readonly case: string;
  readonly hex: string;
  readonly produce: { readonly error: keyof typeof ErrorCode };
}

const packed = readFileSync(new URL('../../../protocol/test/vectors/batches.jsonl.gz', import.meta.url));
const vectors = gunzipSync(packed)
  .toString()
  .trimEnd()
  .split('\n')
  .map((line) => JSON.parse(line) as Vector);
const { CORRUPT_MESSAGE, INVALID_RECORD, TRANSACTIONAL_ID_AUTHORIZATION_FAILED, UNKNOWN_SERVER_ERROR } = ErrorCode;

test(`accepts and refuses ${vectors.length} batches as Apache Kafka does`, () =>
  withBroker({}, async (story) => {
    // One partition per batch, so that their sequence numbers do not conflict.
    await story.createTopic(
      't',
      { 'message.timestamp.after.max.ms': '9223372036854775807', 'max.message.bytes': '10000000' },
      vectors.length,
    );
    const wrong: string[] = [];
    let taken = 0;
    for (const [partition, vector] of vectors.entries()) {
      const records = Uint8Array.from(Buffer.from(vector.hex, 'hex'));
      if (records.length >= 8 && batchBaseOffset(records, 0) > 0) setBaseOffset(records, 0, 0);
      const transactional = records.length >= 61 && batchMagic(records, 0) === 2 && isTransactional(records, 0);
      const expected = transactional ? TRANSACTIONAL_ID_AUTHORIZATION_FAILED : ErrorCode[vector.produce.error];
      const { errorCode, errorMessage } = await story.produceTo('t', partition, records);
      if (errorCode === 0) taken++;
      // Where Kafka fails with an unexpected exception, either of two specific errors is fine.
      const clear = expected === UNKNOWN_SERVER_ERROR && (errorCode === CORRUPT_MESSAGE || errorCode === INVALID_RECORD);
      if (errorCode !== expected && !clear) wrong.push(`${vector.case}: ${errorCode} (${errorMessage}), expected ${expected}`);
    }
    expect(wrong).toEqual([]);
    expect(taken).toBeGreaterThan(50);
  }));
