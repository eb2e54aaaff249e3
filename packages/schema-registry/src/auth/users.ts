/**
 * Users for basic authentication, in the format of Jetty's property files: `name: password, role, …`. A password is plain text,
 * `MD5:<hex>`, or `SCRYPT:<salt as hex>:<hash as hex>` with 32 bytes and Node's default parameters. Prefer SCRYPT.
 */
import { createHash, scrypt, timingSafeEqual } from 'node:crypto';
import { parseProperties } from '@millrace/config';
import { RegistryError } from '../core/registry-error.js';
import { parseRoles } from './role-lists.js';

interface User {
  readonly password: string;
  readonly roles: ReadonlySet<string>;
}

/** Successful logins are cached as hashes, because scrypt is too slow to run for every request. */
const MAX_CACHED_LOGINS = 1_000;
/** Anybody can send a password, and checking it takes a thread for a twentieth of a second. */
const MAX_PENDING_LOGINS = 200;

export class Users {
  readonly #users: ReadonlyMap<string, User>;
  readonly #known = new Map<string, ReadonlySet<string>>();
  /** The clients of one service start together, and share one check. */
  readonly #pending = new Map<string, Promise<ReadonlySet<string> | null>>();

  private constructor(users: ReadonlyMap<string, User>) {
    this.#users = users;
  }

  /** @throws PropertiesError, TypeError naming the wrong line */
  static parse(text: string): Users {
    const users = parseProperties(text).map(({ key, value, line }): [string, User] => {
      const [first = '', ...rest] = value.split(',');
      const password = first.trim();
      if (password === '') throw new TypeError(`line ${line}: user ${key} has no password; expected name: password, role, …`);
      // Taken for plain text, the hash itself would be the password.
      if (/^(CRYPT|OBF):/.test(password)) throw new TypeError(`line ${line}: user ${key}: CRYPT and OBF are not supported; use SCRYPT`);
      return [key, { password, roles: new Set(parseRoles(rest.join(','))) }];
    });
    return new Users(new Map(users));
  }

  /** Returns the roles for an Authorization header, or null if it is not valid. @throws RegistryError 503 */
  async login(authorization: string | undefined): Promise<ReadonlySet<string> | null> {
    const encoded = /^basic +([a-z0-9+/=_-]+) *$/i.exec(authorization ?? '')?.[1];
    if (encoded === undefined) return null;
    const digest = createHash('sha256').update(encoded).digest('base64');
    const known = this.#known.get(digest);
    if (known !== undefined) return known;
    let pending = this.#pending.get(digest);
    if (pending === undefined) {
      if (this.#pending.size >= MAX_PENDING_LOGINS)
        throw new RegistryError(503, 'Too many logins are waiting. Send the request again later');
      pending = this.#check(encoded, digest).finally(() => this.#pending.delete(digest));
      this.#pending.set(digest, pending);
    }
    return pending;
  }

  async #check(encoded: string, digest: string): Promise<ReadonlySet<string> | null> {
    const text = Buffer.from(encoded, 'base64').toString('utf8');
    const colon = text.indexOf(':');
    const user = this.#users.get(text.slice(0, Math.max(colon, 0)));
    // Unknown users take as long as known ones, so that response times do not reveal names.
    const isRight = await passwordMatches(user?.password ?? 'SCRYPT:00:00', text.slice(colon + 1));
    if (user === undefined || colon < 0 || !isRight) return null;
    if (this.#known.size >= MAX_CACHED_LOGINS) this.#known.clear();
    this.#known.set(digest, user.roles);
    return user.roles;
  }

  /** Returns the roles of a user who was authenticated by a certificate. */
  rolesOf(name: string): ReadonlySet<string> {
    return this.#users.get(name)?.roles ?? new Set([name]);
  }
}

const SCRYPT_BYTES = 32;

async function passwordMatches(stored: string, given: string): Promise<boolean> {
  const [kind, ...rest] = stored.split(':');
  if (kind === 'SCRYPT') {
    const hash = await scrypted(given, Buffer.from(rest[0] ?? '', 'hex'));
    return isEqual(hash, Buffer.from(rest[1] ?? '', 'hex'));
  }
  if (kind === 'MD5') return isEqual(createHash('md5').update(given).digest(), Buffer.from(rest[0] ?? '', 'hex'));
  return isEqual(createHash('sha256').update(given).digest(), createHash('sha256').update(stored).digest());
}

/** The form of a password for a users file. `salt` must be random. */
export async function hashPassword(password: string, salt: Uint8Array): Promise<string> {
  const hash = await scrypted(password, Buffer.from(salt));
  return `SCRYPT:${Buffer.from(salt).toString('hex')}:${hash.toString('hex')}`;
}

function scrypted(password: string, salt: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    scrypt(password, salt, SCRYPT_BYTES, (error, hash) => (error === null ? resolve(hash) : reject(error)));
  });
}

function isEqual(a: Buffer, b: Buffer): boolean {
  return a.length === b.length && timingSafeEqual(a, b);
}
