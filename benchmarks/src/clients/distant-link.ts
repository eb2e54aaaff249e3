/** A TCP proxy that delays bytes as distance does. It needs no root, but it has neither packet loss nor TCP's slow start. */
import net from 'node:net';
import { Transform } from 'node:stream';
import type { Address } from '../arguments.js';

/** The bytes that can be under way in one direction, as with Linux's largest default window. */
const WINDOW_BYTES = 4 * 1024 * 1024;

export interface DistantLink {
  close(): void;
}

/** Forwards connections from `near` to `far`. */
export async function openDistantLink(near: Address, far: Address, roundTripMs: number): Promise<DistantLink> {
  const sockets = new Set<net.Socket>();
  const server = net.createServer({ noDelay: true }, (client) => {
    const broker = net.connect({ ...far, noDelay: true });
    const ends = [client, broker];
    for (const socket of ends) {
      sockets.add(socket);
      socket.on('close', () => sockets.delete(socket));
      socket.on('error', () => ends.forEach((end) => end.destroy()));
    }
    // The system has accepted the connection at once, so its first bytes wait for the round trip of TCP's handshake.
    client.pipe(delayed(roundTripMs / 2, performance.now() + roundTripMs)).pipe(broker);
    broker.pipe(delayed(roundTripMs / 2, 0)).pipe(client);
  });
  await new Promise<void>((resolve, reject) => server.once('error', reject).listen(near.port, near.host, resolve));
  return {
    close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

/** Passes each chunk on `delayMs` after it came, or after `openMs` if that is later. */
function delayed(delayMs: number, openMs: number): Transform {
  let last: Promise<void> = Promise.resolve();
  let travellingBytes = 0;
  let resume: (() => void) | null = null;
  return new Transform({
    transform(chunk: Buffer, _encoding, next) {
      const dueMs = Math.max(performance.now(), openMs) + delayMs;
      travellingBytes += chunk.length;
      last = last.then(async () => {
        const leftMs = Math.round(dueMs - performance.now());
        if (leftMs > 0) await new Promise((resolve) => setTimeout(resolve, leftMs));
        travellingBytes -= chunk.length;
        this.push(chunk);
        const waiting = resume;
        resume = null;
        waiting?.();
      });
      if (travellingBytes < WINDOW_BYTES) next();
      else resume = next;
    },
    flush: (done) => void last.then(() => done()),
  });
}
