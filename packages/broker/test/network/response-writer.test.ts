import { Traffic } from '@millrace/network-client';
import { type Connection, nodeClock } from '@millrace/platform';
import { seededRandom } from '@millrace/platform/simulated';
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
  const writer = new ResponseWriter(socket, new BufferPool(), nodeClock(), new Traffic(nodeClock()).open(null), () => {});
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
    const writer = new ResponseWriter(socket, pool, nodeClock(), new Traffic(nodeClock()).open(null), () => {});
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
  const clock = { now: () => 0, monotonic: () => events.length };
  const writer = new ResponseWriter(socket, new BufferPool(), clock, new Traffic(clock).open(null), () => {});
  const times = { sending: (ms: number) => events.push(`sending at ${ms}`), sent: (ms: number) => events.push(`sent at ${ms}`) };
  for (const slot of [writer.reserve(), writer.reserve()]) writer.complete(slot, [new Uint8Array(10)], times);
  writer.reserve();
  writer.flush();
  expect(events).toEqual(['sending at 0', 'sending at 0', 'write 2', 'sent at 3', 'sent at 3']);
  expect([writer.pendingResponses, writer.pendingBytes]).toEqual([1, 0]);
});

/** A range whose bytes all have one value. */
function rangeOf(value: number, byteLength: number, isCold = false): ReadableRange {
  const readInto: ReadableRange['readInto'] = (target, targetOffset, _from, length) => {
    const read = (): number => target.subarray(targetOffset, targetOffset + length).fill(value).length;
    return isCold ? Promise.resolve().then(read) : read();
  };
  return { kind: 'external', byteLength, readInto, release: () => {} };
}

test('sends the ranges of many partitions and the bytes after them in one write', () => {
  const writes: number[][] = [];
  const socket = { bufferedBytes: 0, writeAll: (buffers: Uint8Array[]) => writes.push([...Buffer.concat(buffers)]) > 0 };
  const writer = new ResponseWriter(
    socket as unknown as Connection,
    new BufferPool(),
    nodeClock(),
    new Traffic(nodeClock()).open(null),
    () => {},
  );
  writer.complete(writer.reserve(), [Uint8Array.of(1), rangeOf(2, 2), Uint8Array.of(3), rangeOf(4, 3), Uint8Array.of(5)]);
  writer.flush();
  expect(writes).toEqual([[1, 2, 2, 3, 4, 4, 4, 5]]);
});

test('sends a large range without a copy, copies only while the socket is full, and ends with a write', () => {
  const calls: string[] = [];
  const room = [100_000, 0, 2_000_000, 2_000_000, 2_000_000];
  const lengthsOf = (buffers: readonly Uint8Array[]): string => `[${buffers.map(({ length }) => length).join()}]`;
  const socket = { bufferedBytes: 0, writeAll: (buffers: Uint8Array[]) => calls.push(`write ${lengthsOf(buffers)}`) > 0 };
  const sendTo: ReadableRange['sendTo'] = (_connection, before, from, length) => {
    calls.push(`send ${lengthsOf(before)} and ${length} from ${from}`);
    return Math.min(length, room.shift()!);
  };
  const traffic = new Traffic(nodeClock()).open(null);
  const writer = new ResponseWriter(socket as unknown as Connection, new BufferPool(), nodeClock(), traffic, () => {});
  writer.complete(writer.reserve(), [new Uint8Array(8), { ...rangeOf(1, 30_000), sendTo }, { ...rangeOf(2, 1_500_000), sendTo }]);
  writer.flush();
  expect(calls).toEqual([
    'send [30008] and 1048576 from 0',
    'send [] and 1048576 from 100000',
    'write [262144]',
    'send [] and 1048576 from 362144',
    'send [] and 89280 from 1410720',
    'write []',
  ]);
});

test.each([1, 2, 3, 4, 5])(
  'connections that share buffers get their own bytes, with slow reads and slow clients (seed %i)',
  async (seed) => {
    const random = seededRandom(seed);
    const pool = new BufferPool();
    const clients = Array.from({ length: 4 }, () => {
      const unread: Uint8Array[] = [];
      const read: Uint8Array[] = [];
      const expected: Uint8Array[] = [];
      const socket = {
        get bufferedBytes() {
          return unread.length;
        },
        writeAll: (buffers: Uint8Array[]) => {
          unread.push(...buffers);
          if (random.below(2) === 0) take();
          return unread.length === 0 || random.below(2) === 0;
        },
      };
      const take = (): void => void read.push(Buffer.concat(unread.splice(0)));
      const sending =
        (value: number): NonNullable<ReadableRange['sendTo']> =>
        (_connection, before, _from, length) => {
          if (unread.length > 0 || random.below(4) === 0) return null;
          socket.writeAll([...before]);
          const count = unread.length > 0 ? 0 : [0, random.below(length), length][random.below(3)]!;
          read.push(new Uint8Array(count).fill(value));
          return count;
        };
      const writer = new ResponseWriter(socket as unknown as Connection, pool, nodeClock(), new Traffic(nodeClock()).open(null), () => {});
      for (let response = 0; response < 5; response++) {
        const pieces = Array.from({ length: 8 }, () => {
          const [value, length] = [random.below(256), 1 + random.below(2 ** random.below(22))];
          expected.push(new Uint8Array(length).fill(value));
          return random.below(3) === 0 ? expected.at(-1)! : { ...rangeOf(value, length, random.below(2) === 0), sendTo: sending(value) };
        });
        writer.complete(writer.reserve(), pieces);
      }
      return { writer, take, isRight: () => Buffer.concat(read).equals(Buffer.concat(expected)) };
    });
    while (clients.some(({ writer }) => writer.pendingResponses > 0)) {
      const { writer, take } = clients[random.below(clients.length)]!;
      if (writer.isBlocked) {
        take();
        writer.drained();
      } else writer.flush();
      await Promise.resolve();
    }
    for (const { take } of clients) take();
    expect(clients.map(({ isRight }) => isRight())).toEqual([true, true, true, true]);
  },
);
