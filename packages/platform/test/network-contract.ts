/** Tests that every implementation of `Network` must pass. */
import { describe, expect, test } from 'vitest';
import type { Connection, Network } from '../src/index.js';

/** Records what a connection receives. */
export interface Ear {
  received: Buffer[];
  drains: number;
  drained: Promise<void>;
  ends: number;
  closed: Promise<Error | null>;
  /** Resolves once this many bytes have arrived. */
  has(bytes: number): Promise<Buffer>;
}

export function listenOn(connection: Connection, onProgress?: () => void): Ear {
  const waiting: { bytes: number; resolve: (all: Buffer) => void }[] = [];
  let close: (error: Error | null) => void;
  let drain: () => void;
  const receiver: Ear = {
    received: [],
    drains: 0,
    drained: new Promise((resolve) => (drain = resolve)),
    ends: 0,
    closed: new Promise((resolve) => (close = resolve)),
    has: (bytes) =>
      new Promise((resolve) => {
        waiting.push({ bytes, resolve });
        check();
      }),
  };
  let length = 0;
  const check = (): void => {
    for (const wait of waiting) if (length >= wait.bytes) wait.resolve(Buffer.concat(receiver.received));
  };
  connection.start({
    onBytes: (view) => {
      receiver.received.push(Buffer.from(view));
      length += view.length;
      check();
    },
    onDrain: () => {
      receiver.drains++;
      drain();
    },
    onProgress,
    onEnd: () => receiver.ends++,
    onClose: (error) => close(error),
  });
  return receiver;
}

export interface Hosts {
  server: Network;
  client: Network;
  host: string;
}

export function networkContract(name: string, make: () => Hosts, perform: (story: () => Promise<void>) => Promise<void>): void {
  const pair = async ({ server, client, host }: Hosts): Promise<{ near: Connection; far: Connection; stop: () => Promise<void> }> => {
    let taken!: (connection: Connection) => void;
    const accepted = new Promise<Connection>((resolve) => (taken = resolve));
    const listener = await server.listen({ host, port: 0 }, taken);
    expect(listener.port).toBeGreaterThan(0);
    const near = await client.connect({ host, port: listener.port });
    return { near, far: await accepted, stop: () => listener.close() };
  };

  describe(`network: ${name}`, () => {
    test('carries bytes both ways, in order', () =>
      perform(async () => {
        const { near, far, stop } = await pair(make());
        expect(near.remotePort).toBe(far.localPort);
        expect(near.localPort).toBe(far.remotePort);
        const nearEar = listenOn(near);
        const farEar = listenOn(far);
        near.write(Buffer.from('ping'));
        near.writeAll([Buffer.from(' one'), Buffer.from(''), Buffer.from(' two')]);
        expect((await farEar.has(12)).toString()).toBe('ping one two');
        far.write(Buffer.from('pong'));
        expect((await nearEar.has(4)).toString()).toBe('pong');
        near.end();
        expect(await nearEar.closed).toBeNull();
        expect(await farEar.closed).toBeNull();
        expect(farEar.ends).toBe(1);
        await stop();
      }));

    test('write returns false when the buffer is full, and onDrain follows', () =>
      perform(async () => {
        const { near, far, stop } = await pair(make());
        const nearEar = listenOn(near);
        const farEar = listenOn(far);
        far.pause();
        const block = new Uint8Array(1_000_000).map((_, index) => index % 253);
        let blocks = 0;
        let room = true;
        // The system's buffers take the first bytes. After that, write must return false.
        while (room && blocks < 100) {
          room = near.write(block);
          blocks++;
        }
        expect(room).toBe(false);
        expect(near.bufferedBytes).toBeGreaterThan(0);
        expect(farEar.received.length).toBe(0);
        far.resume();
        const all = await farEar.has(blocks * block.length);
        expect(all.length).toBe(blocks * block.length);
        expect(all.subarray(-block.length).equals(block)).toBe(true);
        // On Windows the other side may have all bytes before the write completes, and a socket that has ended reports no drain.
        await nearEar.drained;
        near.end();
        await nearEar.closed;
        expect(nearEar.drains).toBeGreaterThan(0);
        expect(near.bufferedBytes).toBe(0);
        await stop();
      }));

    test('continues a write of several buffers where the system has stopped it', () =>
      perform(async () => {
        const { near, far, stop } = await pair(make());
        const nearEar = listenOn(near);
        const farEar = listenOn(far);
        // More than the system's buffers take at once.
        const all = new Uint8Array(6_000_000).map((_, index) => index % 253);
        near.writeAll([all.subarray(0, 10), all.subarray(10, 5_000_000), all.subarray(5_000_000, -10)]);
        near.write(all.subarray(-10));
        expect((await farEar.has(all.length)).equals(all)).toBe(true);
        near.end();
        await nearEar.closed;
        await stop();
      }));

    test('reports the progress of a large write, and keeps the order of the writes behind it', () =>
      perform(async () => {
        const { near, far, stop } = await pair(make());
        const buffered: number[] = [];
        const nearEar = listenOn(near, () => buffered.push(near.bufferedBytes));
        const farEar = listenOn(far);
        const all = new Uint8Array(2_000_000).map((_, index) => index % 253);
        expect(near.writeAll([all.subarray(0, 10), all.subarray(10, 1_000_000)])).toBe(false);
        near.write(all.subarray(1_000_000, 1_000_010));
        await nearEar.drained;
        expect([near.bufferedBytes, nearEar.drains, buffered.at(-1)]).toEqual([0, 1, 0]);
        expect(new Set(buffered).size).toBeGreaterThan(2);
        near.write(all.subarray(1_000_010));
        near.end();
        expect((await farEar.has(all.length)).equals(all)).toBe(true);
        await nearEar.closed;
        await stop();
      }));

    test('can be paused inside onBytes', () =>
      perform(async () => {
        const { near, far, stop } = await pair(make());
        listenOn(near);
        let received = 0;
        let pieces = 0;
        const paused = new Promise<void>((resolve) => {
          far.start({
            onBytes: (view) => {
              received += view.length;
              pieces++;
              far.pause();
              resolve();
            },
            onDrain: () => {},
            onClose: () => {},
          });
        });
        const length = 2_000_000;
        near.write(new Uint8Array(length));
        await paused;
        expect(pieces).toBe(1);
        expect(received).toBeLessThan(length);
        far.destroy();
        near.destroy();
        await stop();
      }));

    test('loses and reorders nothing if it pauses again and again', () =>
      perform(async () => {
        const { near, far, stop } = await pair(make());
        const sent = Buffer.from(new Uint8Array(2_000_000).map((_, index) => index % 251));
        const pieces: Buffer[] = [];
        let isPaused = false;
        const quiet = { onDrain: () => {}, onClose: () => {} };
        // Each pause lasts for a round trip.
        const resume = (): void => {
          isPaused = false;
          far.resume();
        };
        near.start({ ...quiet, onBytes: resume });
        await new Promise<void>((resolve) => {
          let length = 0;
          const onBytes = (view: Uint8Array): void => {
            expect(isPaused).toBe(false);
            pieces.push(Buffer.from(view));
            length += view.length;
            if (length >= sent.length) return resolve();
            if (pieces.length % 3 > 0) return;
            isPaused = true;
            far.pause();
            far.write(new Uint8Array(1));
          };
          far.start({ ...quiet, onBytes });
          near.write(sent);
        });
        expect(Buffer.concat(pieces).equals(sent)).toBe(true);
        near.destroy();
        far.destroy();
        await stop();
      }));

    test('delivers bytes that arrived before start', () =>
      perform(async () => {
        const { near, far, stop } = await pair(make());
        const farEar = listenOn(far);
        far.write(Buffer.from('early'));
        far.end();
        near.end();
        await farEar.closed.then(
          () => {},
          () => {},
        );
        await stop();
        const nearEar = listenOn(near);
        expect((await nearEar.has(5)).toString()).toBe('early');
        expect(await nearEar.closed).toBeNull();
      }));

    test('destroy closes both sides', () =>
      perform(async () => {
        const { near, far, stop } = await pair(make());
        const nearEar = listenOn(near);
        const farEar = listenOn(far);
        const reason = new Error('enough');
        near.destroy(reason);
        expect(await nearEar.closed).toBe(reason);
        await farEar.closed;
        near.write(Buffer.from('nothing'));
        await stop();
      }));

    test('a signal ends an attempt to connect, but not an open connection', () =>
      perform(async () => {
        const { server, client, host } = make();
        const listener = await server.listen(
          { host, port: 0 },
          (connection) =>
            void listenOn(connection)
              .has(1)
              .then(
                () => connection.end(),
                () => {},
              ),
        );
        const [early, late] = [new AbortController(), new AbortController()];
        const aborted = client.connect({ host, port: listener.port, signal: early.signal });
        early.abort();
        await expect(aborted).rejects.toMatchObject({ name: 'NetworkError', code: 'ECONNABORTED' });
        const near = await client.connect({ host, port: listener.port, signal: late.signal });
        const ear = listenOn(near);
        late.abort();
        near.write(Buffer.from('x'));
        expect(await ear.closed).toBe(null);
        await listener.close();
      }));

    test('a closed listener refuses new connections and keeps open ones', () =>
      perform(async () => {
        const hosts = make();
        const { near, far, stop } = await pair(hosts);
        await stop();
        const farEar = listenOn(far);
        const nearEar = listenOn(near);
        near.write(Buffer.from('still here'));
        await farEar.has(10);
        await expect(hosts.client.connect({ host: hosts.host, port: far.localPort })).rejects.toMatchObject({
          name: 'NetworkError',
          code: 'ECONNREFUSED',
        });
        far.end();
        await nearEar.closed;
        const again = await hosts.server.listen({ host: hosts.host, port: far.localPort }, () => {});
        await again.close();
      }));

    test('refuses to listen on a port that is in use', () =>
      perform(async () => {
        const { server, host } = make();
        const listener = await server.listen({ host, port: 0 }, () => {});
        await expect(server.listen({ host, port: listener.port }, () => {})).rejects.toMatchObject({ code: 'EADDRINUSE' });
        await listener.close();
      }));
  });
}
