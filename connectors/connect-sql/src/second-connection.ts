/** A short connection to the IP address of one that waits. The host name may lead to another server by now. */
import { Socket } from 'node:net';
import type { Findings } from './silence.js';

/** Other errors of a socket are refusals, or local problems that say nothing against the server. */
const unreachableCodes = /^E(?:TIMEDOUT|HOSTUNREACH|HOSTDOWN|NETUNREACH|NETDOWN)$/;

export interface Closable {
  close(): Promise<void>;
}

/** Opens a connection through the sockets that it is given. */
export type LogIn<Connection = Closable> = (createSocket: () => Socket) => Promise<Connection>;

export class SecondConnection<Connection extends Closable = Closable> implements Findings {
  isSessionIdle = false;
  readonly #logIn: LogIn<Connection>;
  readonly #address: string;
  #socket: Socket | null = null;
  #hasResponded = false;
  #isBusy = false;
  #isClosed = false;

  constructor(logIn: LogIn<Connection>, address: string) {
    this.#logIn = logIn;
    this.#address = address;
  }

  /** The login need not succeed. A pooler, for example, responds to it and then has no free server for a query. */
  get hasResponded(): boolean {
    return (this.#hasResponded ||= (this.#socket?.bytesRead ?? 0) > 0);
  }

  /** Connects unless an attempt is running or has got a response. It is a full login, because MySQL blocks hosts that abandon many. */
  check(isIdle?: (other: Connection) => Promise<boolean>): void {
    if (this.#isBusy || this.hasResponded) return;
    void this.run(async (connection) => {
      this.isSessionIdle = (await isIdle?.(connection)) === true;
    });
  }

  /** Never rejects. */
  async run(work: (connection: Connection) => Promise<void>): Promise<void> {
    this.#isBusy = true;
    try {
      const connection = await this.#logIn(() => this.#createSocket());
      await work(connection).catch(() => {});
      await connection.close();
    } catch {
      // The events of the socket show whether the server has responded.
    } finally {
      this.#socket?.destroy();
      this.#isBusy = false;
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#socket?.destroy();
  }

  #createSocket(): Socket {
    if (this.#isClosed) throw new Error('the connection is closed');
    // A driver opens a second socket if the server has refused TLS on the first.
    this.#hasResponded = this.hasResponded;
    this.#socket?.destroy();
    this.#socket = new PinnedSocket(this.#address)
      .on('end', () => (this.#hasResponded = true))
      .on('error', ({ code }: NodeJS.ErrnoException) => (this.#hasResponded ||= code !== undefined && !unreachableCodes.test(code)));
    return this.#socket;
  }
}

/** Ignores the host that the driver connects to. The driver keeps that name for TLS. */
class PinnedSocket extends Socket {
  readonly #address: string;

  constructor(address: string) {
    super();
    this.#address = address;
  }

  override connect(port: unknown): this {
    return super.connect(Number(port), this.#address);
  }
}
