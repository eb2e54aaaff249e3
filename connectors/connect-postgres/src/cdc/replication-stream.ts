/** Reads a logical replication slot, and confirms to the server only what the caller has stored. */
import { Inbox, quoted } from '@millrace/connect-sql/internal';
import type { Platform, Timer } from '@millrace/platform';
import type { Client, Connection } from 'pg';
import { literal } from '../connection.js';
import type { CdcOptions } from './options.js';
import { MS_FROM_1970_TO_2000, parseMessage, type Message } from './pgoutput.js';
import { lsnText } from './progress.js';

export interface Received {
  readonly message: Message;
  /** The place of a change, the end of a commit or of a message, or how far the server has read its log. */
  readonly lsn: bigint;
}

/** The driver has this method for its extensions, such as pg-copy-streams. */
interface CopyConnection extends Connection {
  sendCopyFromChunk(chunk: Buffer): void;
}

const X_LOG_DATA = 0x77;
const KEEP_ALIVE = 0x6b;
const X_LOG_HEADER = 25;

interface StreamOptions {
  readonly options: CdcOptions;
  readonly platform: Platform;
  readonly slot: string;
  readonly publications: readonly string[];
  readonly from: bigint;
  readonly hasMessages: boolean;
  /** Returns up to where all changes are stored: the server forgets them. */
  flushed(): bigint;
}

export class ReplicationStream {
  readonly #client: Client;
  readonly #given: StreamOptions;
  readonly #inbox: Inbox<Received>;
  #isStarted = false;
  #timer: Timer | null = null;

  /** @param client a connection for replication, which the stream closes */
  constructor(client: Client, given: StreamOptions) {
    const { options, slot, from, hasMessages } = given;
    this.#client = client;
    this.#given = given;
    this.#inbox = new Inbox(options, client.connection.stream);
    client.connection.on('copyData', ({ chunk }: { readonly chunk: Buffer }) => this.#receive(chunk));
    client.connection.on('replicationStart', () => {
      this.#isStarted = true;
      this.#tick();
    });
    const parameters = ["proto_version '1'", `publication_names ${literal(given.publications.map((name) => quoted(name)).join())}`];
    if (hasMessages) parameters.push("messages 'true'");
    if (options['slot.stream.params'] === 'origin=none') parameters.push("origin 'none'");
    client.query(`START_REPLICATION SLOT ${quoted(slot)} LOGICAL ${lsnText(from)} (${parameters.join(', ')})`).then(
      () => this.#end(new Error('Connection terminated')),
      (error: Error) => this.#end(explained(error, slot)),
    );
  }

  /** @throws Error when the connection has ended */
  next(): Promise<readonly Received[]> {
    return this.#inbox.take();
  }

  /** Sends a standby status update. By default it requests a response that says how far the server has read its log. */
  sendStatus(wantsResponse: boolean = true): void {
    if (!this.#isStarted) return;
    const lsn = this.#given.flushed();
    const status = Buffer.alloc(34);
    status.writeUInt8(0x72, 0);
    for (const at of [1, 9, 17]) status.writeBigUInt64BE(lsn, at);
    status.writeBigInt64BE(BigInt(Math.round(this.#given.platform.clock.now() - MS_FROM_1970_TO_2000)) * 1_000n, 25);
    status.writeUInt8(Number(wantsResponse), 33);
    (this.#client.connection as CopyConnection).sendCopyFromChunk(status);
  }

  async stop(): Promise<void> {
    this.sendStatus(false);
    this.#end(null);
    await this.#client.end().catch(() => {});
  }

  #receive(chunk: Buffer): void {
    try {
      const message: Message = chunk[0] === X_LOG_DATA ? parseMessage(chunk.subarray(X_LOG_HEADER)) : { tag: 'keepalive' };
      this.#inbox.add({ message, lsn: chunk.readBigUInt64BE(1) }, chunk.length);
      if (chunk[0] === KEEP_ALIVE && chunk[17] === 1) this.sendStatus(false);
    } catch (error) {
      this.#end(error as Error);
    }
  }

  #end(error: Error | null): void {
    this.#isStarted = false;
    this.#timer?.cancel();
    this.#inbox.end(error);
  }

  /** The responses also wake the caller for its periodic work. */
  #tick(): void {
    const { options, platform } = this.#given;
    this.sendStatus();
    this.#timer = platform.timers.schedule(
      Math.min(options['status.update.interval.ms'], options['heartbeat.interval.ms'] || Infinity),
      () => this.#tick(),
    );
  }
}

function explained(error: Error & { readonly code?: string }, slot: string): Error {
  if (error.code !== '42704' || error.message.includes('slot "')) return error;
  const remedy = `Return to the earlier publication.name. If that publication was dropped, as by a restore, run \`SELECT pg_drop_replication_slot('${slot}')\` and set snapshot.mode=when_needed`;
  return new Error(`${error.message}: a slot cannot read changes that are older than its publication. ${remedy}.`, { cause: error });
}
