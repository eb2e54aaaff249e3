/**
 * A broker that does nothing. It splits the stream into frames and sends a prepared response to each. The same load on it
 * shows the limit of the loopback and the load generator. A second port discards everything it receives. A third one also appends
 * what it receives to a file in the directory of its first argument, unchecked, before it responds. The second argument is how many
 * milliseconds the file outlives its connection.
 */
import { closeSync, openSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { nodePlatform, type Connection } from '@millrace/platform';
import { encodeResponseFrame, Reader } from '@millrace/protocol/internal';
import { decodeRequestHeader } from '@millrace/protocol/internal/apis';
import { fetchRequest, fetchResponse } from '@millrace/protocol/messages/fetch';
import { produceResponse } from '@millrace/protocol/messages/produce';
import { FrameCounter } from '../load/frame-counter.js';
import { FETCH_VERSION, PRODUCE_VERSION } from '../load/request-frames.js';
import { LIMIT_TOPIC } from './limit-topic.js';

const PRODUCE = 0;
/** Only this part of a prepared response is copied, to insert the correlation ID. The rest is shared. */
const COPIED_BYTES = 64;

const produceResponseFrame = madeProduceResponse();
const fetchResponses = new Map<number, Uint8Array>();

function madeProduceResponse(): Uint8Array {
  const partitionResponses = [{ index: 0, errorCode: 0, baseOffset: 0 }];
  const message = { responses: [{ name: LIMIT_TOPIC, partitionResponses }] };
  return joined(encodeResponseFrame(0, produceResponse, message, PRODUCE_VERSION));
}

function fetchResponseFrame(size: number): Uint8Array {
  let made = fetchResponses.get(size);
  if (made === undefined) {
    const partition = { partitionIndex: 0, errorCode: 0, highWatermark: 0, lastStableOffset: 0, logStartOffset: 0 };
    const partitions = [{ ...partition, abortedTransactions: [], records: new Uint8Array(size) }];
    const message = { throttleTimeMs: 0, responses: [{ topic: LIMIT_TOPIC, partitions }] };
    made = joined(encodeResponseFrame(0, fetchResponse, message, FETCH_VERSION));
    fetchResponses.set(size, made);
  }
  return made;
}

function joined(pieces: readonly unknown[]): Uint8Array {
  return Buffer.concat(pieces.filter((piece) => piece instanceof Uint8Array));
}

function maxBytesOf(head: DataView, headBytes: number): number {
  const reader = new Reader(new Uint8Array(head.buffer, head.byteOffset, headBytes), 4);
  decodeRequestHeader(reader);
  return fetchRequest.decode(reader, FETCH_VERSION).topics[0]?.partitions[0]?.partitionMaxBytes ?? 0;
}

function serve(connection: Connection, store?: (bytes: Uint8Array) => void, onClose: () => void = () => undefined): void {
  const responses: Uint8Array[] = [];
  const frames = new FrameCounter((head, headBytes) => {
    const isProduce = head.getInt16(4) === PRODUCE;
    const whole = isProduce ? produceResponseFrame : fetchResponseFrame(maxBytesOf(head, headBytes));
    const start = Buffer.from(whole.subarray(0, COPIED_BYTES));
    start.writeInt32BE(head.getInt32(8), 4);
    responses.push(start);
    if (whole.length > COPIED_BYTES) responses.push(whole.subarray(COPIED_BYTES));
  });
  const onBytes = (bytes: Uint8Array): void => {
    store?.(bytes);
    frames.feed(bytes);
    if (responses.length > 0) connection.writeAll(responses.splice(0));
  };
  connection.start({ onBytes, onDrain: () => undefined, onClose });
}

/** Each connection has a file without a name. */
function serveAndWrite(connection: Connection): void {
  const path = join(process.argv[2]!, 'null-broker.log');
  const file = openSync(path, 'w');
  rmSync(path);
  serve(
    connection,
    (bytes) => writeSync(file, bytes),
    () => setTimeout(() => closeSync(file), Number(process.argv[3])),
  );
}

function swallow(connection: Connection): void {
  connection.start({ onBytes: () => undefined, onDrain: () => undefined, onClose: () => undefined });
}

const { network } = nodePlatform();
const frameListener = await network.listen({ host: '127.0.0.1', port: 0 }, (connection) => serve(connection));
const writingListener = await network.listen({ host: '127.0.0.1', port: 0 }, serveAndWrite);
const sinkListener = await network.listen({ host: '127.0.0.1', port: 0 }, swallow);
process.send?.({ framePort: frameListener.port, writingPort: writingListener.port, sinkPort: sinkListener.port });
process.once('disconnect', () => process.exit(0));
