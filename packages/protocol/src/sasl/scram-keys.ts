/** The keys of SCRAM (RFC 5802). Brokers store only keys, from which the password cannot be found. */
import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import { type ScramMechanism, scramMechanisms } from './scram-mechanisms.js';

/** What a broker knows of a password. */
export interface ScramCredentialKeys {
  readonly salt: Uint8Array;
  readonly storedKey: Uint8Array;
  readonly serverKey: Uint8Array;
  readonly iterations: number;
}

/** What to store for a salted password. */
export function scramCredentialKeys(
  mechanism: ScramMechanism,
  salted: Uint8Array,
  salt: Uint8Array,
  iterations: number,
): ScramCredentialKeys {
  const storedKey = hash(mechanism, hmac(mechanism, salted, 'Client Key'));
  return { salt, storedKey, serverKey: hmac(mechanism, salted, 'Server Key'), iterations };
}

/** The secret of a delegation token (KIP-48). In base64 it is the password of a login with that token. */
export function delegationTokenHmac(secretKey: string, tokenId: string): Uint8Array {
  return hmac('SCRAM-SHA-512', new TextEncoder().encode(secretKey), tokenId);
}

export function isDelegationTokenHmac(secretKey: string, tokenId: string, given: Uint8Array): boolean {
  return isEqual(given, delegationTokenHmac(secretKey, tokenId));
}

export function hmac(mechanism: ScramMechanism, key: Uint8Array, text: string): Uint8Array {
  return createHmac(scramMechanisms[mechanism].digest, key).update(text).digest();
}

export function hash(mechanism: ScramMechanism, bytes: Uint8Array): Uint8Array {
  return createHash(scramMechanisms[mechanism].digest).update(bytes).digest();
}

/** Takes the same time for all wrong bytes of the right length. */
export function isEqual(left: Uint8Array, right: Uint8Array): boolean {
  return left.length === right.length && timingSafeEqual(left, right);
}
