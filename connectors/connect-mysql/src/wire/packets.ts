/**
 * The packets of one connection: three bytes of length, a sequence number, and the payload. The socket is read only when the caller needs
 * the next packet, so the server waits for a slow task and nothing piles up in memory.
 */
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { connect as connectTls, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { Cursor, uintBytes } from './cursor.js';

const HEADER_BYTES = 4;
/** A payload of this size continues in the next packet. */
const FULL_PACKET_BYTES = 0xff_ffff;
/** The highest `max_allowed_packet`, and room for the header of an event. */
export const MAX_PAYLOAD_BYTES: number = 2 ** 30 + 1_024;
const ERROR = 0xff;

/** An error that the server has sent. */
export class ServerError extends Error {
  readonly errno: number;

  constructor(packet: Buffer) {
    super(packet.toString('utf8', packet[3] === 0x23 ? 9 : 3));
    this.errno = new Cursor(packet, 1).uint(2);
  }
}

export class Packets {
  /** How long the server may be silent while a packet is needed. 0: no limit. */
  timeoutMs: number = 0;
  #socket: Socket;
  #buffer: Buffer = Buffer.alloc(0);
  #at = 0;
  #sequence = 0;
  #parts: Buffer[] = [];
  #failure: Error | null = null;
  #wake: () => void = () => {};

  constructor(socket: Socket) {
    this.#socket = this.#watch(socket);
  }

  async startTls(options: ConnectionOptions): Promise<void> {
    if (this.#at < this.#buffer.length) throw new Error('the server has sent data before the TLS handshake');
    const plain = this.#socket.removeAllListeners('readable');
    const socket: TLSSocket = connectTls({ ...options, socket: plain });
    this.#socket = this.#watch(socket).setTimeout(this.timeoutMs);
    const closed = once(socket, 'close').then(() => Promise.reject(this.#failure ?? lost('closed')));
    await Promise.race([once(socket, 'secureConnect'), closed]);
  }

  /** @param isCommand whether it begins a new exchange */
  send(payload: Buffer, isCommand: boolean = false): void {
    if (isCommand) this.#sequence = 0;
    for (let at = 0; at <= payload.length; at += FULL_PACKET_BYTES) {
      const part = payload.subarray(at, at + FULL_PACKET_BYTES);
      this.#socket.write(Buffer.concat([uintBytes(part.length, 3), Buffer.of(this.#sequence++ & 0xff), part]));
    }
  }

  /** Returns the next payload if it has arrived. @throws ServerError */
  poll(): Buffer | null {
    while (this.#missing <= 0) {
      const start = this.#at + HEADER_BYTES;
      const size = this.#buffer.readUIntLE(this.#at, 3);
      this.#sequence = this.#buffer[start - 1]! + 1;
      let payload = this.#buffer.subarray(start, (this.#at = start + size));
      if (size === FULL_PACKET_BYTES) {
        if (this.#parts.push(payload) * size > MAX_PAYLOAD_BYTES) throw new Error(`the server has sent a packet of more than 1 GiB`);
        continue;
      }
      if (this.#parts.length > 0) payload = Buffer.concat([...this.#parts.splice(0), payload]);
      if (payload[0] === ERROR) throw new ServerError(payload);
      return payload;
    }
    return null;
  }

  async next(): Promise<Buffer> {
    for (;;) {
      const payload = this.poll();
      if (payload !== null) return payload;
      const chunks = [this.#buffer.subarray(this.#at)];
      for (let missing = this.#missing; missing > 0; missing -= chunks.at(-1)!.length) chunks.push(await this.#read());
      [this.#buffer, this.#at] = [chunks.length === 2 && chunks[0]!.length === 0 ? chunks[1]! : Buffer.concat(chunks), 0];
    }
  }

  close(): void {
    this.#socket.destroy();
  }

  get #missing(): number {
    const missing = this.#at + HEADER_BYTES - this.#buffer.length;
    return missing > 0 ? missing : missing + this.#buffer.readUIntLE(this.#at, 3);
  }

  async #read(): Promise<Buffer> {
    for (;;) {
      const chunk = this.#socket.read() as Buffer | null;
      if (chunk !== null) return chunk;
      if (this.#failure !== null) throw this.#failure;
      this.#socket.setTimeout(this.timeoutMs);
      await new Promise<void>((resolve) => void (this.#wake = resolve));
      this.#socket.setTimeout(0);
    }
  }

  #watch(socket: Socket): Socket {
    const fail = (error: Error): void => {
      this.#failure ??= error;
      this.#wake();
    };
    return socket
      .on('readable', () => this.#wake())
      .on('error', fail)
      .on('close', () => fail(lost('closed')))
      .on('timeout', () => socket.destroy(lost(`silent for ${this.timeoutMs} ms`)));
  }
}

function lost(reason: string): Error {
  return Object.assign(new Error(`the connection to the server is ${reason}`), { code: 'ECONNRESET' });
}
