/** The broker's side of SCRAM. */
import { fromBase64, toBase64 } from '../base64.js';
import { messageBytes, messageText, SaslError, type SaslServer, type SaslServerStep } from './exchange.js';
import { attribute, MIN_SCRAM_ITERATIONS, validBase64, validNonce, xor } from './scram.js';
import type { ScramMechanism } from './scram-mechanisms.js';
import { hash, hmac, isEqual, type ScramCredentialKeys } from './scram-keys.js';

/** The credential of a user or of a delegation token. */
export interface ScramAccount {
  readonly keys: ScramCredentialKeys;
  /** The owner of a token, otherwise the name itself. */
  readonly user: string;
  readonly expiresAtMs: number | null;
}

export interface ScramServerOptions {
  readonly mechanism: ScramMechanism;
  /** Returns null for an unknown name. */
  readonly accountOf: (name: string, isToken: boolean) => ScramAccount | null | Promise<ScramAccount | null>;
  /** Random, of printable characters without commas. */
  readonly nonce: string;
}

interface Begun {
  readonly account: ScramAccount;
  readonly isToken: boolean;
  readonly nonce: string;
  /** The first messages of both sides, which the proofs include. */
  readonly exchange: string;
}

export class ScramServer implements SaslServer {
  readonly mechanism: ScramMechanism;
  readonly #options: ScramServerOptions;
  #begun: Begun | null = null;

  constructor(options: ScramServerOptions) {
    this.mechanism = options.mechanism;
    this.#options = options;
  }

  async respond(message: Uint8Array): Promise<SaslServerStep> {
    const text = messageText(message);
    const begun = this.#begun;
    // A second final message has to begin with a new exchange, so a proof can be tried only once.
    this.#begun = null;
    return begun === null ? this.#begin(text) : this.#finish(text, begun);
  }

  async #begin(text: string): Promise<SaslServerStep> {
    const { authorizationId, bare, username, nonce: clientNonce, isToken } = parseClientFirst(text);
    const account = await this.#options.accountOf(username, isToken);
    if (account === null) throw new SaslError(`Invalid user credentials: there is no ${isToken ? 'token' : 'user'} ${username}`);
    if (authorizationId !== '' && authorizationId !== username) {
      const reason = 'Authentication failed: Client requested an authorization id that is different from username';
      throw new SaslError(reason, { isPublic: true });
    }
    const { salt, iterations } = account.keys;
    if (iterations < MIN_SCRAM_ITERATIONS) {
      throw new SaslError(`Iterations ${iterations} is less than the minimum ${MIN_SCRAM_ITERATIONS} for ${this.mechanism}`);
    }
    const nonce = clientNonce + this.#options.nonce;
    const serverFirst = `r=${nonce},s=${toBase64(salt)},i=${iterations}`;
    this.#begun = { account, isToken, nonce, exchange: `${bare},${serverFirst}` };
    return { challenge: messageBytes(serverFirst), identity: null };
  }

  #finish(text: string, { account, isToken, nonce, exchange }: Begun): SaslServerStep {
    const { mechanism } = this;
    const { storedKey, serverKey } = account.keys;
    const split = text.lastIndexOf(',p=');
    const withoutProof = text.slice(0, Math.max(0, split));
    const [binding, givenNonce] = withoutProof.split(',', 2);
    const proofText = text.slice(split + 3);
    if (split < 0 || !validBase64.test(attribute(binding, 'c') ?? '?') || !validBase64.test(proofText)) {
      throw new SaslError('Invalid SCRAM client final message format');
    }
    if (attribute(givenNonce, 'r') !== nonce) throw new SaslError('Invalid client nonce in the final client message.');
    const proof = fromBase64(proofText);
    const signature = hmac(mechanism, storedKey, `${exchange},${withoutProof}`);
    if (proof.length !== signature.length || !isEqual(hash(mechanism, xor(signature, proof)), storedKey)) {
      throw new SaslError(`Invalid client credentials for user ${account.user}`);
    }
    const serverSignature = hmac(mechanism, serverKey, `${exchange},${withoutProof}`);
    const identity = { user: account.user, expiresAtMs: account.expiresAtMs, isToken };
    return { challenge: messageBytes(`v=${toBase64(serverSignature)}`), identity };
  }
}

interface ClientFirst {
  readonly authorizationId: string;
  /** The message without its first two parts. */
  readonly bare: string;
  readonly username: string;
  readonly nonce: string;
  readonly isToken: boolean;
}

/** `n,[a=authorization-id],n=username,r=nonce[,extension=value]…` */
function parseClientFirst(text: string): ClientFirst {
  const [binding, authorization = '?', name, nonceText, ...extensions] = text.split(',');
  const authorizationId = authorization === '' ? '' : attribute(authorization, 'a');
  const username = unescapeName(attribute(name, 'n'));
  const nonce = attribute(nonceText, 'r');
  if (binding !== 'n' || authorizationId === null || username === null || nonce === null || !validNonce.test(nonce)) {
    throw new SaslError('Invalid SCRAM client first message format');
  }
  const bare = text.slice(text.indexOf(',', 2) + 1);
  const isToken = extensions.some((extension) => attribute(extension, 'tokenauth')?.toLowerCase() === 'true');
  return { authorizationId, bare, username, nonce, isToken };
}

/** As in Kafka, names have only ASCII characters. */
function unescapeName(text: string | null): string | null {
  // oxlint-disable-next-line no-control-regex
  if (text === null || !/^(?:[\x01-\x3c\x3e-\x7f]|=2C|=3D)+$/.test(text)) return null;
  return text.replaceAll('=2C', ',').replaceAll('=3D', '=');
}
