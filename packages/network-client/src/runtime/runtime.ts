/** What clients do differently in Node.js and in a browser. The import `#runtime` in package.json selects the implementation. */
import type { readTls } from '@millrace/key-stores';
import type { Clock, Logger, LogLevel, Platform } from '@millrace/platform';
import type { pbkdf2 } from '@millrace/protocol/internal/sasl-clients';
import type * as Jose from 'jose';

/** The part of a channel of `node:diagnostics_channel` that clients use. */
export interface DiagnosticsChannel {
  readonly hasSubscribers: boolean;
  publish(event: unknown): void;
  runStores<T>(context: object, run: () => T): T;
}

/** The part of `AsyncLocalStorage` that clients use. */
export interface AsyncContext<T> {
  run<Result, Given extends unknown[]>(store: T, work: (...given: Given) => Result, ...given: Given): Result;
  getStore(): T | undefined;
  disable(): void;
}

export interface Runtime {
  /** False if connections need a gateway. */
  readonly hasTcp: boolean;
  platform(): Platform;
  /** The logger of a client without the option `logger`. */
  logger(clock: Clock, level: LogLevel): Logger;
  channel(name: string): DiagnosticsChannel;
  asyncContext<T>(): AsyncContext<T>;
  /** In Node.js, runs `work` at the end of this turn of the real event loop. It is only for work that changes no behaviour. */
  afterTurn(work: () => void): void;
  /** Runs `work` once if the process has nothing left to do, and lets it finish. The result cancels that. */
  beforeExit(work: () => void): () => void;
  /** The result writes a text as UTF-8 to the start of `memory`, which must be large enough, and returns the number of bytes. */
  textWriter(memory: Uint8Array): (text: string) => number;
  pathOfUrl(fileUrl: string): string;
  /** Salts a password for SCRAM. In Node.js it uses no other thread, which a simulation would not wait for. */
  readonly pbkdf2: typeof pbkdf2;
  loadKeyStores(): Promise<{ readonly readTls: typeof readTls }>;
  /** Signs the token that `describe` has filled in, with a private key in PEM. */
  signJwt(payload: Jose.JWTPayload, describe: (jwt: Jose.SignJWT) => void, key: { key: string; passphrase: string }): Promise<string>;
}
