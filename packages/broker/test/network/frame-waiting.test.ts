import { Traffic } from '@millrace/network-client';
import { nodeClock } from '@millrace/platform';
import { memoryLogger } from '@millrace/platform/memory';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ClientConnection } from '../../src/network/client-connection.js';
import { FramePool } from '../../src/network/frame-pool.js';
import { RequestMemory } from '../../src/network/request-memory.js';
import { BufferPool } from '../../src/network/response-writer.js';

const MIB = 1024 * 1024;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const timers = {
  schedule(ms: number, run: () => void) {
    const timer = setTimeout(run, ms);
    return { cancel: () => clearTimeout(timer) };
  },
  soon: (run: () => void) => setTimeout(run, 0),
};

/** Sends one Produce frame, as far as the connection reads. */
function sender(frames, size) {
  const stream = Buffer.alloc(size + 4, `a frame of ${size} bytes `);
  stream.writeInt32BE(size);
  stream.writeInt16BE(0, 4);
  const state = { sent: 0, isPaused: false, received: null };
  const socket = { pause: () => (state.isPaused = true), resume: () => (state.isPaused = false), bufferedBytes: 0 };
  const runner = {
    run(_connection, frame, _respond, memory) {
      state.received = { isWhole: stream.subarray(4).equals(frame), isPooled: memory !== null };
      return 'at-once';
    },
  };
  const connection = new ClientConnection(socket, runner, memoryLogger(nodeClock()), timers, {
    maxRequestBytes: 100 * MIB,
    maxIdleMs: -1,
    memory: new RequestMemory(0),
    pool: new BufferPool(),
    frames,
    clock: nodeClock(),
    traffic: new Traffic(nodeClock()).open(null),
    onClosed: () => {},
  });
  const send = () => {
    while (!state.isPaused && state.sent < stream.length) connection.onBytes(stream.subarray(state.sent, (state.sent += 65_536)));
    return state.received;
  };
  return { connection, state, send };
}

test('a large frame waits unread for room in a full arena', () => {
  const frames = new FramePool(timers);
  const [small, rest] = [frames.take(4 * MIB), frames.take(124 * MIB)];
  const { state, send } = sender(frames, 8 * MIB);
  expect(send()).toBe(null);
  small.release();
  vi.advanceTimersByTime(100);
  expect(send()).toBe(null);
  expect(state.sent).toBeLessThan(2 * MIB);
  rest.release();
  vi.advanceTimersByTime(1);
  expect(send()).toEqual({ isWhole: true, isPooled: true });
});

test('a client that holds the arena delays large frames once by half a second, and small ones never', () => {
  const frames = new FramePool(timers);
  frames.take(127 * MIB);
  const first = sender(frames, 8 * MIB);
  expect(first.send()).toBe(null);
  expect(sender(frames, 2 * MIB).send()).toEqual({ isWhole: true, isPooled: true });
  vi.advanceTimersByTime(500);
  expect(first.send()).toEqual({ isWhole: true, isPooled: false });
  expect(sender(frames, 8 * MIB).send()).toEqual({ isWhole: true, isPooled: false });
});

test('a connection that closes while it waits takes no memory', () => {
  const frames = new FramePool(timers);
  const all = frames.take(128 * MIB);
  const { connection, send } = sender(frames, 8 * MIB);
  expect(send()).toBe(null);
  connection.onClose(null);
  all.release();
  vi.advanceTimersByTime(1000);
  expect(frames.take(128 * MIB)?.bytes.byteOffset).toBe(0);
});
