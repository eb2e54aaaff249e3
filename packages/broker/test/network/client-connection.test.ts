/** How a connection treats a client that does not read, or that is idle. Socket and requests are test doubles. */
import { Traffic } from '@millrace/network-client';
import type { Connection, ConnectionHandler, Timer, Timers } from '@millrace/platform';
import { memoryLogger } from '@millrace/platform/memory';
import { nodeClock } from '@millrace/platform';
import { describe, expect, test } from 'vitest';
import { FramePool } from '../../src/network/frame-pool.js';
import { RequestMemory } from '../../src/network/request-memory.js';
import { BufferPool } from '../../src/network/response-writer.js';
import { ClientConnection, type RequestRunner, type Respond } from '../../src/network/client-connection.js';

const MAX_IDLE_MS = 1000;

/** A socket whose client reads `room` bytes and then stops. */
class Peer implements Connection {
  readonly remoteHost = 'peer';
  readonly remotePort = 1;
  readonly localHost = 'here';
  readonly localPort = 2;
  received = 0;
  bufferedBytes = 0;
  isPaused = false;
  isDestroyed = false;
  readonly #room: number;

  constructor(room: number) {
    this.#room = room;
  }

  start(_handler: ConnectionHandler): void {}

  write(bytes: Uint8Array): boolean {
    const taken = Math.min(bytes.length, this.#room - this.received);
    this.received += taken;
    this.bufferedBytes += bytes.length - taken;
    return this.bufferedBytes === 0;
  }

  writeAll(buffers: readonly Uint8Array[]): boolean {
    return buffers.map((bytes) => this.write(bytes)).every(Boolean);
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
  }

  end(): void {}

  destroy(): void {
    this.isDestroyed = true;
  }
}

/** Timers that a test moves by hand. */
class HandTimers {
  #now = 0;
  #due: { atMs: number; run: () => void }[] = [];

  readonly timers: Timers = {
    schedule: (delayMs: number, run: () => void): Timer => {
      const entry = { atMs: this.#now + delayMs, run };
      this.#due.push(entry);
      return {
        cancel: () => {
          this.#due = this.#due.filter((other) => other !== entry);
        },
      } as Timer;
    },
  } as unknown as Timers; // A connection uses no other timers.

  pass(ms: number): void {
    this.#now += ms;
    const due = this.#due.filter(({ atMs }) => atMs <= this.#now);
    this.#due = this.#due.filter(({ atMs }) => atMs > this.#now);
    for (const { run } of due) run();
  }
}

type Next = ReturnType<RequestRunner['run']>;

function connectionWith(room: number, run: (respond: Respond) => void, next = (): Next => 'after-response') {
  const peer = new Peer(room);
  const time = new HandTimers();
  const runner: RequestRunner = {
    run: (_connection, _frame, respond) => {
      run(respond);
      return next();
    },
  };
  const countedSoftware: string[] = [];
  const options = {
    listenerName: 'PLAINTEXT',
    user: 'ANONYMOUS',
    maxRequestBytes: 1_000_000,
    maxIdleMs: MAX_IDLE_MS,
    memory: new RequestMemory(-1),
    pool: new BufferPool(),
    frames: new FramePool(time.timers),
    clock: nodeClock(),
    traffic: new Traffic(nodeClock()).open(null),
    countSoftware: (name: string, version: string) => {
      countedSoftware.push(`${name} ${version}`);
      return () => {};
    },
    onClosed: () => {},
  };
  const connection = new ClientConnection(peer, runner, memoryLogger(nodeClock()), time.timers, options);
  return { peer, time, connection, memory: options.memory, countedSoftware };
}

const request = Uint8Array.of(0, 0, 0, 1, 7);

describe('a client connection', () => {
  test('closes when the client is idle for connections.max.idle.ms', async () => {
    const { peer, time, connection } = connectionWith(1000, (respond) => respond([new Uint8Array(10)]));
    connection.onBytes(request);
    await Promise.resolve();
    time.pass(MAX_IDLE_MS);
    expect(peer.isDestroyed).toBe(false);
    time.pass(MAX_IDLE_MS);
    expect(peer.isDestroyed).toBe(true);
  });

  test('counts the software of its client anew only if the name or the version changes', () => {
    const { connection, countedSoftware } = connectionWith(1000, () => {});
    connection.identify('one', '1');
    connection.identify('one', '1');
    connection.identify('other', '1');
    connection.identify('other', '2');
    expect(countedSoftware).toEqual(['one 1', 'other 1', 'other 2']);
  });

  test('counts no software at a login if the client has named none, or has left', () => {
    const nameless = connectionWith(1000, () => {});
    const gone = connectionWith(1000, () => {});
    for (const { connection } of [nameless, gone]) connection.awaitLogin();
    gone.connection.identify('one', '1');
    gone.connection.onClose(null);
    for (const { connection } of [nameless, gone]) connection.loggedIn('alice', false, 1000);
    expect([nameless.countedSoftware, gone.countedSoftware]).toEqual([[], []]);
  });

  test('stays open while a response is outstanding', () => {
    const { peer, time, connection } = connectionWith(1000, () => {});
    connection.onBytes(request);
    for (let turn = 0; turn < 10; turn++) time.pass(MAX_IDLE_MS);
    expect(peer.isDestroyed).toBe(false);
  });

  test('starts no request while an earlier one runs, also if the response to a Produce before both is ready', () => {
    const running: Respond[] = [];
    const { connection } = connectionWith(
      1000,
      (respond) => running.push(respond),
      () => (running.length === 1 ? 'at-once' : 'after-response'),
    );
    for (let count = 0; count < 3; count++) connection.onBytes(request);
    running[0]!(null);
    expect(running).toHaveLength(2);
    running[1]!(null);
    expect(running).toHaveLength(3);
  });

  test.each([
    { heldBytes: 32 << 20, size: 200_000, earlier: 1, isPaused: true },
    { heldBytes: 31 << 20, size: 200_000, earlier: 1, isPaused: false },
    { heldBytes: 32 << 20, size: 100_000, earlier: 1, isPaused: false },
    { heldBytes: 32 << 20, size: 200_000, earlier: 0, isPaused: false },
  ])(
    'pauses within a request of $size bytes after $earlier others, while the broker holds $heldBytes: $isPaused',
    ({ heldBytes, size, earlier, isPaused }) => {
      const running: Respond[] = [];
      const { peer, connection, memory } = connectionWith(
        1000,
        (respond) => running.push(respond),
        () => 'at-once',
      );
      memory.reserve(heldBytes);
      if (earlier > 0) connection.onBytes(request);
      const large = new Uint8Array(4 + size);
      new DataView(large.buffer).setInt32(0, size);
      connection.onBytes(large.subarray(0, 1000));
      expect(peer.isPaused).toBe(isPaused);
      running.shift()?.(null);
      expect(peer.isPaused).toBe(false);
      connection.onBytes(large.subarray(1000));
      expect(running).toHaveLength(1);
    },
  );

  test('closes when the client does not read its responses', async () => {
    const { peer, time, connection } = connectionWith(15, (respond) => respond([new Uint8Array(10)]));
    for (let count = 0; count < 3; count++) {
      connection.onBytes(request);
      await Promise.resolve();
    }
    expect(peer.received).toBe(15);
    time.pass(MAX_IDLE_MS);
    time.pass(MAX_IDLE_MS);
    expect(peer.isDestroyed).toBe(true);
  });

  const range = { byteLength: 2 ** 20, readInto: () => new Promise(() => {}), release() {} };

  test.each([
    ['64 responses', 64, () => {}],
    ['16 MiB of a log', 16, (respond: Respond) => respond([range])],
  ])('stops running requests when %s wait', async (_name, expected, run) => {
    let requests = 0;
    const { peer, connection } = connectionWith(
      0,
      (respond) => (requests++, run(respond)),
      () => 'at-once',
    );
    for (let count = 0; count < 100; count++) {
      connection.onBytes(request);
      await Promise.resolve();
    }
    expect([requests, peer.isPaused]).toEqual([expected, true]);
  });

  test('stops running requests when more than 256 KiB of responses wait in memory', async () => {
    const responseBytes = 100_000;
    let responses = 0;
    const { peer, connection } = connectionWith(0, (respond) => {
      responses++;
      respond([new Uint8Array(responseBytes)]);
    });
    for (let count = 0; count < 1000 && !peer.isPaused; count++) {
      connection.onBytes(request);
      await Promise.resolve();
    }
    expect(peer.isPaused).toBe(true);
    expect(responses * responseBytes).toBeLessThan(1_000_000);
  });
});
