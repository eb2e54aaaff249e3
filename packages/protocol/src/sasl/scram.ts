/**
 * SCRAM-SHA-256 and SCRAM-SHA-512 (RFC 5802). Both sides prove that they know the password, and it is never sent. With the extension
 * `tokenauth=true` name and password are those of a delegation token (KIP-48). This is the client's side. It uses Web Crypto, so
 * that it runs in browsers too.
 */
import { fromBase64, toBase64 } from '../base64.js';
import { messageBytes, messageText, type SaslClient, SaslError } from './exchange.js';
import { type ScramMechanism, scramMechanisms } from './scram-mechanisms.js';

export const MIN_SCRAM_ITERATIONS = 4096;
/** For stored credentials. */
export const MAX_SCRAM_ITERATIONS = 16_384;
/** A client calculates no more than this, or a false broker could keep it busy for hours. */
const MAX_CALCULATED_ITERATIONS = 1_000_000;

export const validBase64: RegExp = /^(?:[a-zA-Z0-9/+]{4})*(?:[a-zA-Z0-9/+]{3}=|[a-zA-Z0-9/+]{2}==)?$/;
/** Printable characters without the comma. */
export const validNonce: RegExp = /^[!-+\--~]+$/;
const NO_CHANNEL_BINDING = 'n,,';

export interface ScramClientOptions {
  readonly mechanism: ScramMechanism;
  readonly username: string;
  readonly password: string;
  /** Whether name and password are the ID and the HMAC of a delegation token. */
  readonly isToken?: boolean;
  /** Random, of printable characters without commas. */
  readonly nonce: string;
}

export class ScramClient implements SaslClient {
  readonly mechanism: ScramMechanism;
  readonly #options: ScramClientOptions;
  readonly #first: string;
  /** What the server must prove, after the client has sent its own proof. */
  #expectedSignature: Uint8Array | null = null;

  constructor(options: ScramClientOptions) {
    this.mechanism = options.mechanism;
    this.#options = options;
    this.#first = `n=${escapeName(options.username)},r=${options.nonce}${options.isToken === true ? ',tokenauth=true' : ''}`;
  }

  start(): Uint8Array {
    return messageBytes(NO_CHANNEL_BINDING + this.#first);
  }

  async respond(challenge: Uint8Array): Promise<Uint8Array | null> {
    const text = messageText(challenge);
    if (this.#expectedSignature === null) return this.#prove(text);
    this.#verify(text, this.#expectedSignature);
    return null;
  }

  async #prove(serverFirst: string): Promise<Uint8Array> {
    const { mechanism, password, nonce } = this.#options;
    const [fullNonce, salt, iterations] = ['r', 's', 'i'].map((name, index) => attribute(serverFirst.split(',', 3)[index], name));
    if (fullNonce === null || salt === null || iterations === null || !validBase64.test(salt!) || !/^\d{1,10}$/.test(iterations!)) {
      throw new SaslError('Invalid SCRAM server first message format');
    }
    if (!fullNonce!.startsWith(nonce) || !validNonce.test(fullNonce!)) {
      throw new SaslError('Invalid server nonce: does not start with client nonce');
    }
    const salted = await saltedPassword(mechanism, password, fromBase64(salt!), Number(iterations));
    const withoutProof = `c=${toBase64(messageBytes(NO_CHANNEL_BINDING))},r=${fullNonce}`;
    const exchange = `${this.#first},${serverFirst},${withoutProof}`;
    const clientKey = await hmac(mechanism, salted, 'Client Key');
    const storedKey = new Uint8Array(await subtle().digest(hashName(mechanism), clientKey));
    const proof = xor(clientKey, await hmac(mechanism, storedKey, exchange));
    this.#expectedSignature = await hmac(mechanism, await hmac(mechanism, salted, 'Server Key'), exchange);
    return messageBytes(`${withoutProof},p=${toBase64(proof)}`);
  }

  #verify(serverFinal: string, expected: Uint8Array): void {
    const [first] = serverFinal.split(',', 1);
    const error = attribute(first, 'e');
    if (error !== null) throw new SaslError(`Sasl authentication using ${this.mechanism} failed with error: ${error}`);
    const signature = attribute(first, 'v');
    if (signature === null || !validBase64.test(signature)) throw new SaslError('Invalid SCRAM server final message format');
    // The time of this comparison reveals nothing of use: each exchange has another signature, and only one attempt.
    if (toBase64(fromBase64(signature)) !== toBase64(expected)) throw new SaslError('Invalid server signature in server final message');
  }
}

export function scramMechanismOf(code: number): ScramMechanism | undefined {
  return (Object.keys(scramMechanisms) as ScramMechanism[]).find((mechanism) => scramMechanisms[mechanism].code === code);
}

/** Derives the key of a password in another thread, because it takes milliseconds. @throws SaslError for a wrong number of iterations */
export async function saltedPassword(
  mechanism: ScramMechanism,
  password: string,
  salt: Uint8Array,
  iterations: number,
): Promise<Uint8Array> {
  if (iterations < MIN_SCRAM_ITERATIONS) {
    throw new SaslError(`Requested iterations ${iterations} is less than the minimum ${MIN_SCRAM_ITERATIONS} for ${mechanism}`);
  }
  if (iterations > MAX_CALCULATED_ITERATIONS) {
    throw new SaslError(`Requested iterations ${iterations} is more than the maximum ${MAX_CALCULATED_ITERATIONS}`);
  }
  return pbkdf2(mechanism, password, salt, iterations);
}

/** `saltedPassword` without the limits for the iterations. */
export async function pbkdf2(
  mechanism: ScramMechanism,
  password: string | Uint8Array,
  salt: Uint8Array,
  iterations: number,
): Promise<Uint8Array> {
  const key = await subtle().importKey('raw', typeof password === 'string' ? messageBytes(password) : password, 'PBKDF2', false, [
    'deriveBits',
  ]);
  const algorithm = { name: 'PBKDF2', hash: hashName(mechanism), salt, iterations };
  return new Uint8Array(await subtle().deriveBits(algorithm, key, scramMechanisms[mechanism].keyBytes * 8));
}

/** Both must have the same length. */
export function xor(left: Uint8Array, right: Uint8Array): Uint8Array {
  return left.map((byte, index) => byte ^ right[index]!);
}

/** The value of `name=value`, or null if this is another attribute or empty. */
export function attribute(text: string | undefined, name: string): string | null {
  return text?.startsWith(`${name}=`) === true && text.length > name.length + 1 ? text.slice(name.length + 1) : null;
}

function escapeName(name: string): string {
  return name.replaceAll('=', '=3D').replaceAll(',', '=2C');
}

async function hmac(mechanism: ScramMechanism, secret: Uint8Array, text: string): Promise<Uint8Array> {
  const key = await subtle().importKey('raw', secret, { name: 'HMAC', hash: hashName(mechanism) }, false, ['sign']);
  return new Uint8Array(await subtle().sign('HMAC', key, messageBytes(text)));
}

function hashName(mechanism: ScramMechanism): string {
  return mechanism.slice('SCRAM-'.length);
}

function subtle(): typeof crypto.subtle {
  if (crypto.subtle === undefined) throw new SaslError('SCRAM needs Web Crypto, which browsers have only on pages from HTTPS or localhost');
  return crypto.subtle;
}
