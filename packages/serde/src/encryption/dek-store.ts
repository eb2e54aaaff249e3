/** Fetches data keys from the registry, decrypts them with a KMS and keeps them. Creates keys that do not exist yet. */
import { nodeClock, type Clock } from '@millrace/platform';
import { DAY_MS } from '@millrace/text/time-units';
import { BoundedCache } from '../registry/bounded-cache.js';
import type { Dek, DekAlgorithm, DekName, DekRegistry, Kek } from '../registry/dek-registry.js';
import { RuleUnavailable } from '../rules/rule-failures.js';
import { randomKey, unwrapKey, wrapKey } from './aes.js';
import type { Kms } from './kms.js';

export interface DataKey {
  readonly version: number;
  readonly key: Uint8Array;
}

export interface DekStoreOptions {
  readonly registry: DekRegistry;
  readonly kms: readonly Kms[];
  readonly clock?: Clock;
  /** Number of decrypted data keys to keep. Default: 1000. */
  readonly cacheSize?: number;
}

export interface DekRequest {
  readonly kekName: string;
  readonly subject: string;
  readonly algorithm: DekAlgorithm;
  readonly kmsType: string | undefined;
  readonly kmsKeyId: string | undefined;
  /** 0 means that the key never expires. */
  readonly expiryDays: number;
}

export class DekStore {
  readonly #registry: DekRegistry;
  readonly #kms: ReadonlyMap<string, Kms>;
  readonly #clock: Clock;
  readonly #open: BoundedCache<Uint8Array>;

  constructor({ registry, kms, clock = nodeClock(), cacheSize = 1_000 }: DekStoreOptions) {
    this.#registry = registry;
    this.#kms = new Map(kms.map((one) => [one.type, one]));
    this.#clock = clock;
    this.#open = new BoundedCache({ size: cacheSize, clock });
  }

  /** The key to write with: the first version, or the newest one if keys expire. */
  async toWrite(request: DekRequest): Promise<DataKey> {
    const kek = await this.#kekToWrite(request);
    const wanted = request.expiryDays > 0 ? -1 : 1;
    let dek = await this.#registry.dek(request, wanted);
    if (dek === undefined) dek = await this.#create(request, kek, 1);
    else if (this.#isExpired(dek, request.expiryDays)) dek = await this.#create(request, kek, dek.version + 1);
    return this.#opened(request, kek, dek);
  }

  /** The key of a version, even if it was deleted. */
  async toRead(request: DekRequest, version: number): Promise<DataKey> {
    const kek = await this.#registry.kek(request.kekName);
    if (kek === undefined) throw new RuleUnavailable(`the registry has no key encryption key ${request.kekName}`);
    const dek = await this.#registry.dek(request, version, { deleted: true });
    if (dek === undefined)
      throw new Error(`the registry has no data key for subject ${request.subject} in version ${version} of key ${request.kekName}`);
    return this.#opened(request, kek, dek);
  }

  async #kekToWrite({ kekName, kmsType, kmsKeyId }: DekRequest): Promise<Kek> {
    let kek = await this.#registry.kek(kekName);
    if (kek === undefined) {
      if (kmsType === undefined || kmsKeyId === undefined)
        throw new RuleUnavailable(
          `the registry has no key encryption key ${kekName}; to create it, set encrypt.kms.type and encrypt.kms.key.id`,
        );
      kek = await this.#registry.createKek({ name: kekName, kmsType, kmsKeyId });
    }
    if (kek === undefined) throw new RuleUnavailable(`the registry did not create the key encryption key ${kekName}`);
    if (kmsType !== undefined && kek.kmsType !== kmsType)
      throw new RuleUnavailable(`key ${kekName} belongs to the KMS ${kek.kmsType}, but encrypt.kms.type is ${kmsType}`);
    if (kmsKeyId !== undefined && kek.kmsKeyId !== kmsKeyId)
      throw new RuleUnavailable(`key ${kekName} has the KMS key ID ${kek.kmsKeyId}, but encrypt.kms.key.id is ${kmsKeyId}`);
    return kek;
  }

  async #create(request: DekRequest, kek: Kek, version: number): Promise<Dek> {
    let material: string | undefined;
    if (kek.shared !== true) {
      const wrapped = wrapKey(request.algorithm, randomKey(request.algorithm));
      material = toBase64(await this.#withKms(kek, (kms, keyId) => kms.encrypt(keyId, wrapped)));
    }
    const dek = await this.#registry.createDek(nameOf(request), version, material);
    if (dek === undefined)
      throw new RuleUnavailable(`the registry did not create a data key for subject ${request.subject} with key ${request.kekName}`);
    return dek;
  }

  async #opened(request: DekRequest, kek: Kek, dek: Dek): Promise<DataKey> {
    const key = await this.#open.get(
      JSON.stringify([request.kekName, request.subject, request.algorithm, dek.version, dek.encryptedKeyMaterial]),
      async () => {
        if (dek.keyMaterial !== undefined) return unwrapKey(request.algorithm, fromBase64(dek.keyMaterial));
        const { encryptedKeyMaterial } = dek;
        if (encryptedKeyMaterial === undefined)
          throw new RuleUnavailable(
            `the registry returned a data key without material for subject ${request.subject} and key ${request.kekName}`,
          );
        return unwrapKey(request.algorithm, await this.#withKms(kek, (kms, keyId) => kms.decrypt(keyId, fromBase64(encryptedKeyMaterial))));
      },
    );
    return { version: dek.version, key };
  }

  /** Tries the key's ID first, then the alternate IDs in its properties. */
  async #withKms<T>(kek: Kek, use: (kms: Kms, keyId: string) => Promise<T>): Promise<T> {
    const kms = this.#kms.get(kek.kmsType);
    if (kms === undefined) throw new RuleUnavailable(`key ${kek.name} needs the KMS ${kek.kmsType}; pass it to fieldEncryption({ kms })`);
    const others = kek.kmsProps?.['encrypt.alternate.kms.key.ids']?.split(',') ?? [];
    let failure: unknown;
    for (const keyId of [kek.kmsKeyId, ...others.map((id) => id.trim())]) {
      try {
        return await use(kms, keyId);
      } catch (error) {
        failure = error;
      }
    }
    throw new RuleUnavailable(
      `${kek.kmsType} cannot use the key ${kek.kmsKeyId}: ${failure instanceof Error ? failure.message : String(failure)}`,
      {
        cause: failure,
      },
    );
  }

  #isExpired(dek: Dek, expiryDays: number): boolean {
    return expiryDays > 0 && dek.ts !== undefined && this.#clock.now() - dek.ts >= expiryDays * DAY_MS;
  }
}

function nameOf({ kekName, subject, algorithm }: DekRequest): DekName {
  return { kekName, subject, algorithm };
}

export function toBase64(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64');
}

export function fromBase64(text: string): Uint8Array {
  return Buffer.from(text, 'base64');
}
