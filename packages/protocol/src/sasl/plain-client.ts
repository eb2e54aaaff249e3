import { messageBytes, type SaslClient } from './exchange.js';

/** PLAIN (RFC 4616). */
export class PlainClient implements SaslClient {
  readonly mechanism = 'PLAIN';
  readonly #username: string;
  readonly #password: string;

  constructor(username: string, password: string) {
    this.#username = username;
    this.#password = password;
  }

  start(): Uint8Array {
    return messageBytes(`\0${this.#username}\0${this.#password}`);
  }

  respond(): Promise<null> {
    return Promise.resolve(null);
  }
}
