import type { File } from './files.js';
import type { Logger } from './logger.js';

/** TCP connections. Every failure is a `NetworkError`. */
export interface Network {
  /** Port 0 picks a free port. `accept` is called for each connection and must call its `start`. */
  listen(options: ListenOptions, accept: (connection: Connection) => void): Promise<Listener>;
  connect(options: ConnectOptions): Promise<Connection>;
  /**
   * The certificate of a TLS listener, followed by those of its issuers. Unlike `connect`, it accepts expired and untrusted ones, so it
   * sends nothing after the handshake. Of `tls`, it uses only the key and the certificate. Networks without TLS lack it.
   */
  certificateChain?(options: ConnectOptions & { timeoutMs: number }): Promise<PresentedCertificate[]>;
}

export interface PresentedCertificate {
  /** The common name, or else the serial number. */
  readonly name: string;
  /** SHA-256, as hexadecimal bytes with colons. */
  readonly fingerprint: string;
  readonly validFromMs: number;
  readonly validToMs: number;
}

export interface ListenOptions {
  /** '' listens on all addresses, IPv4 and IPv6. */
  host: string;
  port: number;
  backlog?: number;
  /** Accepts only TLS. Simulated networks ignore it. */
  tls?: ListenerTls;
  /** Whether it still accepts connections when file descriptors are too short for other listeners. */
  isPreferred?: boolean;
  /** Gets refusals and errors of accepting a connection, which close only that connection. */
  logger?: Logger;
}

export interface ListenerTls {
  /** Called for each connection, so that new certificates apply without a restart. Return the same object while nothing changes. */
  current(): Tls;
  /** Called when a handshake has failed. `client` is the address and port. */
  onRefused(client: string, reason: string): void;
  /** @internal Whether to close new connections before their handshake. After it, clients would suspect their certificates. */
  isRefusing?(): boolean;
}

/** The keys and certificates of one side, in PEM, and what it expects of the other. `readTls` of `@millrace/key-stores` creates it. */
export interface Tls {
  readonly key?: string;
  /** The certificate of the key, followed by those of its issuers. */
  readonly cert?: string;
  /** The trusted certificates. Default: the authorities that Node.js knows. */
  readonly ca?: readonly string[];
  readonly minVersion?: 'TLSv1' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3';
  readonly maxVersion?: 'TLSv1' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3';
  /** Names of OpenSSL, separated by colons. */
  readonly ciphers?: string;
  /** Whether clients of a listener must show a certificate. If they show one, it must be trusted. */
  readonly clientCertificates: 'required' | 'requested' | 'none';
  /** Whether the certificate of a server must have the host name that was connected to. */
  readonly verifiesHostName: boolean;
}

export interface ConnectOptions {
  host: string;
  port: number;
  /** Fails with ETIMEDOUT if not connected after this time. */
  timeoutMs?: number;
  /** Ends the attempt, which then fails. It has no effect on a connection that is open. */
  signal?: AbortSignal;
  /** Connects with TLS. Simulated networks ignore it. */
  tls?: Tls;
  /** The name that TLS requests and checks, if a tunnel leads to the server. Default: `host`. */
  serverName?: string;
}

export interface Listener {
  readonly host: string;
  readonly port: number;
  /** Stops accepting connections and frees the port. Open connections stay open. */
  close(): Promise<void>;
}

export interface ConnectionHandler {
  /** `view` is valid only until this function returns. */
  onBytes(view: Uint8Array): void;
  /**
   * Returns the memory that the next bytes belong in, or null for any. It must not be empty. A connection may read into it, and then passes
   * a view of its start to `onBytes`, which saves a copy.
   */
  nextMemory?(): Uint8Array | null;
  /** Called after `write` returned false, when the buffer has room again. */
  onDrain(): void;
  /** Called when `bufferedBytes` has fallen during a large write. It costs a real connection some speed, so leave it out if possible. */
  onProgress?: (() => void) | undefined;
  /** The last call, made exactly once. `error` is null after an orderly close. */
  onClose(error: Error | null): void;
  /**
   * The peer will send no more. Our side also closes, after it has sent what was written. A real connection also calls this when it fails,
   * because `onClose` comes only after the other work of that turn of the event loop.
   */
  onEnd?(): void;
}

export interface Connection {
  readonly remoteHost: string;
  readonly remotePort: number;
  readonly localHost: string;
  readonly localPort: number;
  /** The certificate of the peer in DER, if the connection uses TLS and the peer has shown one. It is trusted. */
  readonly peerCertificate?: Uint8Array;
  /** Starts reading. Must be called once. */
  start(handler: ConnectionHandler): void;
  /** Sends the bytes, which must not change until they are sent. Returns false if the buffer is full; then wait for `onDrain`. */
  write(bytes: Uint8Array): boolean;
  /** Writes several buffers, in one system call where possible. */
  writeAll(buffers: readonly Uint8Array[]): boolean;
  /**
   * Writes `before`, and then as many bytes of the file as the system takes at once, without copying them. A change of the file can still
   * change these bytes until the peer has read them. Their end may be held back until the next `writeAll`, which can be empty.
   * Returns their number, which is also 0 after an error: the caller finds it when it reads and writes the rest.
   * Returns null, and writes nothing, if this file or connection does not allow it now.
   */
  sendFile?(before: readonly Uint8Array[], file: File, position: number, length: number): number | null;
  /** Bytes that were written but not yet passed to the system. */
  readonly bufferedBytes: number;
  /** Stops the calls of `onBytes` until `resume`. */
  pause(): void;
  resume(): void;
  /** Closes our side after everything written was sent. */
  end(): void;
  /** Closes immediately. `onClose` gets the error. */
  destroy(error?: Error): void;
}

/** `write` returns false while more bytes than this are buffered. */
export const WRITE_HIGH_WATER_BYTES = 262_144;

/** The code of errors that another attempt will not change: a certificate or the other side's TLS settings are wrong. */
export const TLS_FAILED = 'ERR_TLS';

/** A failed connection or listener. The code is 'ECONNREFUSED', 'EADDRINUSE', 'ETIMEDOUT', 'ECONNRESET', … */
export class NetworkError extends Error {
  override readonly name = 'NetworkError';
  readonly code: string;

  constructor(code: string, message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
  }
}
