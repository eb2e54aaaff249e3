/**
 * Lets a follower prove to the leader whose certificate a forwarded request came with. The follower signs the name with a key that lives
 * as long as its process, and the election hands its public key to the leader. So only members of the group can name a caller.
 */
import { createPublicKey, generateKeyPairSync, sign, verify, type KeyObject } from 'node:crypto';
import { TLSSocket } from 'node:tls';
import type { FastifyRequest } from 'fastify';

/** Has the form `name=…&signature=…`. The name is empty for a caller without a certificate. */
export const CALLER_HEADER = 'millrace-caller';

/**
 * Marks a request that comes with the certificate of a forwarding instance. A leader that cannot verify the caller's name then gives it no
 * role, so the caller never gains the instance's permissions. It can only remove permissions, so it needs no protection against forgery.
 * Leaders of release 0.9 and older obey only a header of this name, and look for `role=` in its value.
 */
export const NO_ROLES_HEADER = 'millrace-caller-roles';

export class InstanceKeys {
  readonly #own = generateKeyPairSync('ed25519');
  #trusted: readonly KeyObject[] = [];

  get publicKey(): string {
    return this.#own.publicKey.export({ format: 'jwk' }).x!;
  }

  /** Replaces the keys of the group's members. An unreadable key is left out, so that one member cannot stop the election. */
  trust(publicKeys: readonly string[]): void {
    this.#trusted = publicKeys
      .filter((x) => /^[\w-]{43}$/.test(x))
      .map((x) => createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' }));
  }

  /** Returns the header with which this request is forwarded. */
  callerHeader(request: FastifyRequest): string {
    const name = certificateName(request) ?? '';
    const signature = sign(null, signedBytes(request, name), this.#own.privateKey).toString('base64url');
    return new URLSearchParams({ name, signature }).toString();
  }

  /** Returns null unless a member of the group has signed the header for this request. */
  forwardedCaller(request: FastifyRequest): { readonly name: string | undefined } | null {
    const header = request.headers[CALLER_HEADER];
    if (typeof header !== 'string') return null;
    const parts = new URLSearchParams(header);
    const name = parts.get('name') ?? '';
    const signature = Buffer.from(parts.get('signature') ?? '', 'base64url');
    const signed = signedBytes(request, name);
    if (!this.#trusted.some((key) => verify(null, signed, key, signature))) return null;
    return { name: name === '' ? undefined : name };
  }
}

/** Returns the common name of the connection's client certificate, if that is trusted. */
export function certificateName({ raw: { socket } }: FastifyRequest): string | undefined {
  if (!(socket instanceof TLSSocket) || !socket.authorized) return undefined;
  const name = socket.getPeerCertificate().subject?.CN;
  return Array.isArray(name) ? name[0] : name;
}

function signedBytes({ method, originalUrl }: FastifyRequest, name: string): Buffer {
  return Buffer.from(JSON.stringify([name, method, originalUrl]));
}
