import { encodeResponseFrame } from '@millrace/protocol/internal';
import { fetchResponse } from '@millrace/protocol/messages/fetch';
import { produceResponse } from '@millrace/protocol/messages/produce';
import { describe, expect, test } from 'vitest';
import { FetchResponses } from '../src/load/fetch-responses.js';
import { FrameCounter, HEAD_BYTES } from '../src/load/frame-counter.js';
import { ProduceResponses } from '../src/load/produce-responses.js';
import { encodeBatch, FETCH_VERSION, PRODUCE_VERSION } from '../src/load/request-frames.js';

const TOPIC = 'a-topic-of-some-length';
const batch = encodeBatch(1024, 0);

function produced(correlationId: number, errorCode = 0): Buffer {
  const partitionResponses = [{ index: 0, errorCode, baseOffset: 12 }];
  return joined(encodeResponseFrame(correlationId, produceResponse, { responses: [{ name: TOPIC, partitionResponses }] }, PRODUCE_VERSION));
}

function fetched(correlationId: number, records: Uint8Array | null, errorCode = 0): Buffer {
  const partition = {
    partitionIndex: 0,
    errorCode,
    highWatermark: 5,
    lastStableOffset: 5,
    logStartOffset: 0,
    abortedTransactions: null,
    records,
  };
  const message = { throttleTimeMs: 0, responses: [{ topic: TOPIC, partitions: [partition] }] };
  return joined(encodeResponseFrame(correlationId, fetchResponse, message, FETCH_VERSION));
}

function joined(pieces: readonly unknown[]): Buffer {
  return Buffer.concat(pieces.filter((piece) => piece instanceof Uint8Array));
}

/** What a counter reports for bytes that arrive in pieces of this size. */
function count(bytes: Buffer, pieceBytes: number): { correlationId: number; headBytes: number; frameBytes: number }[] {
  const seen: { correlationId: number; headBytes: number; frameBytes: number }[] = [];
  const counter = new FrameCounter((head, headBytes, frameBytes) => seen.push({ correlationId: head.getInt32(4), headBytes, frameBytes }));
  for (let at = 0; at < bytes.length; at += pieceBytes) counter.feed(bytes.subarray(at, at + pieceBytes));
  return seen;
}

describe('FrameCounter', () => {
  test.each([1, 3, 64, 1000, 100_000])('splits a stream that arrives in pieces of %i bytes', (pieceBytes) => {
    const large = fetched(2, new Uint8Array(5000));
    const stream = Buffer.concat([produced(1), large, produced(3)]);
    expect(count(stream, pieceBytes)).toEqual([
      { correlationId: 1, headBytes: produced(1).length, frameBytes: produced(1).length },
      { correlationId: 2, headBytes: HEAD_BYTES, frameBytes: large.length },
      { correlationId: 3, headBytes: produced(3).length, frameBytes: produced(3).length },
    ]);
  });

  test('ignores an incomplete frame', () => {
    const stream = fetched(1, new Uint8Array(5000));
    expect(count(stream.subarray(0, stream.length - 1), 700)).toEqual([]);
  });

  test.each([-1, 3, 0x7fff_ffff])('refuses a size of %i', (size) => {
    const bytes = Buffer.alloc(8);
    bytes.writeInt32BE(size);
    expect(() => count(bytes, 8)).toThrow(`impossible response size of ${size} bytes`);
  });
});

describe('ProduceResponses', () => {
  test('checks the order of correlation IDs', () => {
    const responses = new ProduceResponses(TOPIC, 2);
    for (const id of [0, 1, 0]) responses.check(view(produced(id)));
    expect(() => responses.check(view(produced(0)))).toThrow('received a response to request 0, expected 1');
  });

  test("reports the partition's error code", () => {
    expect(() => new ProduceResponses(TOPIC, 2).check(view(produced(0, 87)))).toThrow(`Produce to ${TOPIC} returned error code 87`);
  });
});

describe('FetchResponses', () => {
  const read = (bytes: Buffer): [records: number, wholeBytes: number] => {
    const responses = new FetchResponses(TOPIC, batch);
    return [responses.read(view(bytes), bytes.length, 4), responses.wholeBytes];
  };

  test('counts complete batches only', () => {
    const records = new Uint8Array(batch.bytes.length * 20 + batch.bytes.length - 1);
    expect(read(fetched(4, records))).toEqual([20 * batch.records, 20 * batch.bytes.length]);
    expect(read(fetched(4, new Uint8Array(batch.bytes.length)))).toEqual([batch.records, batch.bytes.length]);
  });

  test('returns 0 for an empty response', () => {
    expect(read(fetched(4, new Uint8Array(0)))).toEqual([0, 0]);
    expect(read(fetched(4, null))).toEqual([0, 0]);
  });

  test('reports the error codes of the partition and of the response', () => {
    expect(() => read(fetched(4, null, 3))).toThrow(`Fetch of ${TOPIC} returned error code 3`);
    const refused = joined(encodeResponseFrame(4, fetchResponse, { throttleTimeMs: 0, errorCode: 70, responses: [] }, FETCH_VERSION));
    expect(() => read(refused)).toThrow('Fetch returned error code 70');
  });

  test('checks the correlation ID', () => {
    expect(() => read(fetched(5, null))).toThrow('received a response to request 5, expected 4');
  });
});

function view(bytes: Buffer): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
