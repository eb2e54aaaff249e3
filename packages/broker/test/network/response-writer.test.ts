import { Traffic } from '@millrace/network-client';
import { type Connection, nodeClock } from '@millrace/platform';
import { expect, test } from 'vitest';
import { BufferPool, type ReadableRange, ResponseWriter, STEP_BYTES } from '../../src/network/response-writer.js';

test('reuses one buffer for all steps of a range while the socket accepts them at once', () => {
  const buffers = new Set<Uint8Array>();
  let released = false;
  const range: ReadableRange = {
    kind: 'external',
    byteLength: 20 * STEP_BYTES,
    readInto: (target, _targetOffset, _from, length) => {
      buffers.add(target);
      return length;
    },
    release: () => {
      released = true;
    },
  };
  let sent = 0;
  const socket = {
    bufferedBytes: 0,
    writeAll: ([bytes]: Uint8Array[]) => {
      sent += bytes!.length;
      return true;
    },
  } as unknown as Connection; // The writer uses nothing else.
  const writer = new ResponseWriter(socket, new BufferPool(), new Traffic(nodeClock()).open(null), () => {});
  writer.complete(writer.reserve(), [range]);
  writer.flush();
  expect([sent, released]).toEqual([range.byteLength, true]);
  expect(buffers.size).toBe(1);
});

test('gives large buffers to 16 clients that do not read, small ones to further clients, and large ones again after a close', () => {
  const pool = new BufferPool();
  const steps: number[] = [];
  const stall = (): ResponseWriter => {
    const socket = { bufferedBytes: 1, writeAll: ([bytes]: Uint8Array[]) => steps.push(bytes!.length) < 0 } as unknown as Connection;
    const writer = new ResponseWriter(socket, pool, new Traffic(nodeClock()).open(null), () => {});
    const range: ReadableRange = {
      kind: 'external',
      byteLength: 20 * STEP_BYTES,
      readInto: (_target, _targetOffset, _from, length) => length,
      release: () => {},
    };
    writer.complete(writer.reserve(), [range]);
    writer.flush();
    return writer;
  };
  Array.from({ length: 17 }, stall)[0]!.close();
  stall();
  expect(steps.map((bytes) => bytes / STEP_BYTES)).toEqual([...Array.from({ length: 16 }, () => 4), 1, 4]);
});

test('sends finished responses in one write, and counts them as sent after it', () => {
  const events: string[] = [];
  const socket = { writeAll: (buffers: Uint8Array[]) => events.push(`write ${buffers.length}`) > 0 } as unknown as Connection;
  const writer = new ResponseWriter(socket, new BufferPool(), new Traffic(nodeClock()).open(null), () => {});
  const times = { sending: () => events.push('sending'), sent: () => events.push('sent') };
  for (const slot of [writer.reserve(), writer.reserve()]) writer.complete(slot, [new Uint8Array(10)], times);
  writer.reserve();
  writer.flush();
  expect(events).toEqual(['sending', 'sending', 'write 2', 'sent', 'sent']);
  expect([writer.pendingResponses, writer.pendingBytes]).toEqual([1, 0]);
});
