/** Requests between workers are signed with a key from `connect-configs` (KIP-507), so that only workers can write configs of tasks. */
import { createHmac, timingSafeEqual } from 'node:crypto';
import type { Platform, Timer } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { ConfigError, RequestError } from '../errors.js';
import { sessionKeyRecord, type SessionKey } from '../herder/config-state.js';
import type { Herder } from '../herder/herder.js';
import type { WorkerConfig } from '../settings/worker-settings.js';

export const SIGNATURE_HEADER = 'x-connect-authorization';
export const ALGORITHM_HEADER = 'x-connect-request-signature-algorithm';

/** The sizes of the keys that Java generates. */
const keyBits: Readonly<Record<string, number>> = { HmacSHA1: 512, HmacSHA224: 224, HmacSHA256: 256, HmacSHA384: 384, HmacSHA512: 512 };
const MIN_KEY_BITS = 40;
const MAX_KEY_BITS = 65_536;
const RETRY_MS = 1_000;

export class SessionKeys {
  readonly #platform: Platform;
  readonly #ttlMs: number;
  readonly #keyAlgorithm: string;
  readonly #keyBytes: number;
  readonly #signing: string;
  readonly #accepted: readonly string[];
  #timer: Timer | null = null;
  #isStopped = false;

  /** Reads `inter.worker.*` of a distributed worker. @throws ConfigError */
  constructor(settings: WorkerConfig, platform: Platform) {
    const known = (name: string, algorithm: string = settings.string(name)): string => {
      if (Object.hasOwn(keyBits, algorithm)) return algorithm;
      throw new ConfigError(`${name}=${algorithm}: expected one of ${Object.keys(keyBits).join(', ')}`);
    };
    const verification = 'inter.worker.verification.algorithms';
    this.#platform = platform;
    this.#ttlMs = settings.int('inter.worker.key.ttl.ms') || Infinity;
    this.#keyAlgorithm = known('inter.worker.key.generation.algorithm');
    this.#signing = known('inter.worker.signature.algorithm');
    this.#accepted = settings.list(verification).map((algorithm) => known(verification, algorithm));
    if (!this.#accepted.includes(this.#signing))
      throw new ConfigError(
        `${verification}=${this.#accepted.join()}: expected to have ${this.#signing}, the inter.worker.signature.algorithm`,
      );
    const bits = settings.intOrNull('inter.worker.key.size') ?? keyBits[this.#keyAlgorithm]!;
    if (bits < MIN_KEY_BITS || bits > MAX_KEY_BITS)
      throw new ConfigError(`inter.worker.key.size=${bits}: expected ${MIN_KEY_BITS} to ${MAX_KEY_BITS} bits`);
    this.#keyBytes = Math.ceil(bits / 8);
  }

  /** Replaces the key whenever it expires, for as long as this worker is the leader. */
  async rotate(herder: Herder): Promise<void> {
    const { random, clock, logger, timers } = this.#platform;
    if (this.#isStopped || !herder.membership.isLeader) return;
    if (this.#leftMs(herder.configs.sessionKey) <= 0) {
      const key = Buffer.from(random.bytes(this.#keyBytes)).toString('base64');
      await herder
        .append([sessionKeyRecord({ key, algorithm: this.#keyAlgorithm, createdMs: clock.now() })])
        .catch((error: Error) => logFailure(logger, 'warn', 'cannot write a session key', error));
    }
    const waitMs = Math.max(RETRY_MS, this.#leftMs(herder.configs.sessionKey));
    this.#timer?.cancel();
    if (!this.#isStopped && waitMs < Infinity) this.#timer = timers.schedule(waitMs, () => void this.rotate(herder), { keepAlive: false });
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** The headers for a body. */
  sign(body: string, key: SessionKey): Record<string, string> {
    return { [SIGNATURE_HEADER]: macOf(this.#signing, body, key).toString('base64'), [ALGORITHM_HEADER]: this.#signing };
  }

  /** @throws RequestError */
  verify(body: string, headers: Readonly<Record<string, unknown>>, key: SessionKey | null): void {
    const [signature, algorithm] = [headers[SIGNATURE_HEADER], headers[ALGORITHM_HEADER]];
    if (typeof signature !== 'string' || typeof algorithm !== 'string')
      throw new RequestError(400, 'Internal request missing required signature');
    if (!this.#accepted.includes(algorithm))
      throw new RequestError(
        400,
        `The request is signed with ${algorithm}, which inter.worker.verification.algorithms of this worker lacks`,
      );
    if (key === null)
      throw new RequestError(503, 'This worker is still starting up and has not been able to read a session key from the config topic yet');
    const given = Buffer.from(signature, 'base64');
    const expected = macOf(algorithm, body, key);
    if (given.length !== expected.length || !timingSafeEqual(given, expected))
      throw new RequestError(403, 'Internal request contained invalid signature.');
  }

  /** A key that was made with other settings has expired. */
  #leftMs(key: SessionKey | null): number {
    if (key?.algorithm !== this.#keyAlgorithm || Buffer.byteLength(key.key, 'base64') !== this.#keyBytes) return 0;
    return key.createdMs + this.#ttlMs - this.#platform.clock.now();
  }
}

function macOf(algorithm: string, body: string, { key }: SessionKey): Buffer {
  return createHmac(algorithm.slice('Hmac'.length), Buffer.from(key, 'base64')).update(body).digest();
}
