/**
 * Reads a logical replication slot. The service of pg-logical-replication confirms what it has received, and one byte more, so that a crash
 * can lose changes. Only its parser is used here, and the caller says what is stored.
 */
import type { EventEmitter } from 'node:events';
import type { Duplex } from 'node:stream';
import { quoted } from '@millrace/connect-sql';
import type { Platform, Timer } from '@millrace/platform';
import type { Client } from 'pg';
import type { Pgoutput } from 'pg-logical-replication';
import { connect, literal, type ConnectionOptions } from './connection.js';

export interface Received {
  /** Null if the server only says how far it has read its log. */
  readonly message: Pgoutput.Message | null;
  readonly lsn: bigint;
}

/** What the driver has inside, and pg-logical-replication uses too. */
interface CopyConnection extends EventEmitter {
  readonly stream: Duplex;
  sendCopyFromChunk(chunk: Buffer): void;
}

/** The server ends a connection that is silent for a minute. */
const STATUS_INTERVAL_MS = 5_000;
/** Messages that may wait here before the server has to. */
const MAX_QUEUED = 10_000;
const X_LOG_DATA = 0x77;
const KEEP_ALIVE = 0x6b;
const X_LOG_HEADER = 25;
const MS_FROM1970_TO2000 = 946_684_800_000;

interface StreamOptions {
  readonly slot: string;
  /** The `application_name` of the connection. */
  readonly reader: string;
  readonly publication: string;
  readonly platform: Platform;
  readonly signal: AbortSignal;
  /** Returns up to where all changes are stored: the server forgets them. */
  flushed(): bigint;
}

export class ReplicationStream {
  readonly #client: Client;
  readonly #connection: CopyConnection;
  readonly #platform: Platform;
  readonly #signal: AbortSignal;
  readonly #flushed: () => bigint;
  #queue: Received[] = [];
  #isPaused = false;
  #failure: Error | null = null;
  #isEnded = false;
  #resolve: () => void = () => {};
  readonly #wake = (): void => this.#resolve();
  #timer: Timer | null = null;

  static async start(options: ConnectionOptions, stream: StreamOptions): Promise<ReplicationStream> {
    // A bundle of this CommonJS module has no other export.
    const { default: replication } = await import('pg-logical-replication');
    const parser = new replication.PgoutputPlugin({ protoVersion: 1, publicationNames: [stream.publication] });
    const client = await connect(options, { replication: 'database', application_name: stream.reader });
    return new ReplicationStream(client, (data) => parser.parse(data), stream);
  }

  private constructor(client: Client, parse: (data: Buffer) => Pgoutput.Message, stream: StreamOptions) {
    const { slot, publication, platform, signal, flushed } = stream;
    this.#client = client;
    this.#connection = (client as unknown as { readonly connection: CopyConnection }).connection;
    this.#platform = platform;
    this.#signal = signal;
    this.#flushed = flushed;
    signal.addEventListener('abort', this.#wake);
    this.#connection.on('copyData', ({ chunk }: { readonly chunk: Buffer }) => this.#receive(chunk, parse));
    client.on('error', (error) => this.#end(error));
    client.on('end', () => this.#end(new Error('Connection terminated')));
    client
      .query(`START_REPLICATION SLOT ${quoted(slot)} LOGICAL 0/0 (proto_version '1', publication_names ${literal(quoted(publication))})`)
      .then(
        () => this.#end(new Error('Connection terminated')),
        (error: Error) => this.#end(error),
      );
    this.#sendLater();
  }

  /** Resolves with everything that has come since the last call, or with nothing when the signal is aborted. @throws Error */
  async next(): Promise<readonly Received[]> {
    if (this.#queue.length === 0 && this.#failure === null && !this.#signal.aborted)
      await new Promise<void>((resolve) => {
        this.#resolve = resolve;
      });
    const received = this.#queue;
    this.#queue = [];
    if (received.length === 0 && this.#failure !== null) throw this.#failure;
    if (this.#isPaused) this.#connection.stream.resume();
    this.#isPaused = false;
    return received;
  }

  async stop(): Promise<void> {
    if (this.#failure === null) this.#sendStatus();
    this.#isEnded = true;
    this.#timer?.cancel();
    this.#signal.removeEventListener('abort', this.#wake);
    // The server may send much before it reads the end, and would wait for a reader.
    this.#connection.stream.resume();
    await this.#client.end().catch(() => {});
  }

  #receive(chunk: Buffer, parse: (data: Buffer) => Pgoutput.Message): void {
    if (this.#isEnded) return;
    try {
      if (chunk[0] === X_LOG_DATA)
        this.#queue.push({ message: asText(parse(chunk.subarray(X_LOG_HEADER))), lsn: chunk.readBigUInt64BE(1) });
      if (chunk[0] === KEEP_ALIVE) {
        this.#queue.push({ message: null, lsn: chunk.readBigUInt64BE(1) });
        if (chunk[17] === 1) this.#sendStatus();
      }
    } catch (error) {
      this.#end(error as Error);
    }
    if (this.#queue.length >= MAX_QUEUED && !this.#isPaused) {
      this.#isPaused = true;
      this.#connection.stream.pause();
    }
    this.#wake();
  }

  #end(error: Error): void {
    this.#failure ??= error;
    this.#timer?.cancel();
    this.#wake();
  }

  #sendLater(): void {
    this.#timer = this.#platform.timers.schedule(STATUS_INTERVAL_MS, () => {
      if (this.#failure !== null || this.#isEnded) return;
      this.#sendStatus();
      this.#sendLater();
    });
  }

  /** Standby status update: written, flushed and applied up to the same place. */
  #sendStatus(): void {
    const lsn = this.#flushed();
    const status = Buffer.alloc(34);
    status.writeUInt8(0x72, 0);
    for (const at of [1, 9, 17]) status.writeBigUInt64BE(lsn, at);
    status.writeBigInt64BE(BigInt(Math.round(this.#platform.clock.now() - MS_FROM1970_TO2000)) * 1_000n, 25);
    this.#connection.sendCopyFromChunk(status);
  }
}

/** Keeps values as text: the parsers of the driver lose microseconds and large numbers. */
function asText(message: Pgoutput.Message): Pgoutput.Message {
  if (message.tag === 'relation') for (const column of message.columns) column.parser = (text: unknown) => text;
  return message;
}

/** `16/B374D848`, as PostgreSQL prints it. */
export function lsnText(lsn: bigint): string {
  return `${(lsn >> 32n).toString(16)}/${(lsn & 0xffff_ffffn).toString(16)}`.toUpperCase();
}

/** @throws SyntaxError */
export function parseLsn(text: string): bigint {
  const [high = '', low = ''] = text.split('/');
  return (BigInt(`0x${high}`) << 32n) | BigInt(`0x${low}`);
}
