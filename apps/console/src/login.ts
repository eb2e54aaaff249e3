/** Who uses the console, and what they may do. */
import type { Clock, Random } from '@millrace/platform';
import type { Users } from '@millrace/schema-registry/internal/users';
import type { FastifyRequest } from 'fastify';
import { roles, type Role } from './api.js';
import { cookieOf } from './cookies.js';
import { ConsoleError } from './errors.js';

export interface ConsoleUser {
  /** Null if the console has no login. */
  readonly name: string | null;
  readonly role: Role;
}

interface Session {
  readonly user: ConsoleUser;
  lastUseMs: number;
  readonly endMs: number;
}

/** Of one user from one address. */
interface Attempts {
  /** How many passwords were wrong before `endMs`. */
  failures: number;
  readonly endMs: number;
  /** One attempt follows the other. Otherwise, parallel ones would pass the limit. */
  last: Promise<unknown>;
}

const MAX_IDLE_MS = 12 * 3_600_000;
/** After this time the provider decides again, so that a user whom it has removed loses the console too. */
const MAX_PROVIDER_SESSION_MS = 8 * 3_600_000;
const MAX_SESSIONS = 1_000;
/** The limit on wrong passwords for one user from one address within `FAILURE_WINDOW_MS`. */
const MAX_FAILURES = 10;
const FAILURE_WINDOW_MS = 60_000;
const MAX_ATTEMPTS_KEPT = 10_000;

interface LoginOptions {
  readonly users: Users | null;
  readonly hasOpenId: boolean;
  readonly clock: Clock;
  readonly random: Random;
  readonly isReadOnly: boolean;
}

export class Logins {
  readonly #users: Users | null;
  readonly #hasLogin: boolean;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #isReadOnly: boolean;
  /** In the order of their last use. */
  readonly #sessions = new Map<string, Session>();
  readonly #attempts = new Map<string, Attempts>();

  constructor({ users, hasOpenId, clock, random, isReadOnly }: LoginOptions) {
    this.#hasLogin = users !== null || hasOpenId;
    this.#users = users;
    this.#clock = clock;
    this.#random = random;
    this.#isReadOnly = isReadOnly;
  }

  /** By the cookie of a session, or by basic authentication for scripts. Null: the request needs a login. */
  async userOf(request: FastifyRequest): Promise<ConsoleUser | null> {
    if (!this.#hasLogin) return { name: null, role: this.#isReadOnly ? 'viewer' : 'admin' };
    const { authorization } = request.headers;
    if (authorization !== undefined) return this.#check(nameOf(authorization), authorization, request.ip);
    return this.userOfSession(cookieOf(request, 'session'));
  }

  userOfSession(token: string): ConsoleUser | null {
    const session = this.#sessions.get(token);
    if (session === undefined) return null;
    this.#sessions.delete(token);
    const nowMs = this.#clock.monotonic();
    if (nowMs - session.lastUseMs > MAX_IDLE_MS || nowMs > session.endMs) return null;
    session.lastUseMs = nowMs;
    this.#sessions.set(token, session);
    return session.user;
  }

  get hasPasswords(): boolean {
    return this.#users !== null;
  }

  /** Returns the token of a new session. @throws ConsoleError */
  async withPassword(name: string, password: string, address: string): Promise<string> {
    const authorization = `Basic ${Buffer.from(`${name}:${password}`).toString('base64')}`;
    // With a colon, a part of the password could be in the name, which has its own limit of attempts.
    const user = name.includes(':') ? null : await this.#check(name, authorization, address);
    if (user === null) throw new ConsoleError(401, 'WRONG_PASSWORD', 'The name or the password is wrong.');
    return this.#begin(user, Infinity);
  }

  /** Returns the token of a new session for a user whom the OpenID provider has confirmed. */
  ofProvider({ name, role }: ConsoleUser): string {
    return this.#begin({ name, role: this.#isReadOnly ? 'viewer' : role }, MAX_PROVIDER_SESSION_MS);
  }

  end(token: string): void {
    this.#sessions.delete(token);
  }

  #begin(user: ConsoleUser, maxAgeMs: number): string {
    const token = Buffer.from(this.#random.bytes(32)).toString('base64url');
    const [oldest] = this.#sessions.keys();
    if (this.#sessions.size >= MAX_SESSIONS && oldest !== undefined) this.#sessions.delete(oldest);
    const nowMs = this.#clock.monotonic();
    this.#sessions.set(token, { user, lastUseMs: nowMs, endMs: nowMs + maxAgeMs });
    return token;
  }

  /** @throws ConsoleError after too many wrong passwords, and for users that have no role of the console */
  #check(name: string, authorization: string, address: string): Promise<ConsoleUser | null> {
    const key = `${address} ${name}`;
    const nowMs = this.#clock.monotonic();
    let attempts = this.#attempts.get(key);
    if (attempts === undefined || nowMs >= attempts.endMs)
      attempts = { failures: 0, endMs: nowMs + FAILURE_WINDOW_MS, last: Promise.resolve() };
    if (this.#attempts.size >= MAX_ATTEMPTS_KEPT) this.#attempts.clear();
    this.#attempts.set(key, attempts);
    const known = attempts;
    const attempt = known.last.then(() => this.#login(name, authorization, known));
    known.last = attempt.catch(() => {});
    return attempt;
  }

  async #login(name: string, authorization: string, attempts: Attempts): Promise<ConsoleUser | null> {
    if (attempts.failures >= MAX_FAILURES)
      throw new ConsoleError(429, 'TOO_MANY_ATTEMPTS', `Too many wrong passwords for ${name}. Try again in a minute.`);
    const found = await this.#users?.login(authorization);
    if (found === undefined || found === null) {
      attempts.failures++;
      return null;
    }
    const role = roles.find((one) => found.has(one));
    if (role === undefined)
      throw new ConsoleError(403, 'NO_ROLE', `User ${name} has none of the roles ${roles.join(', ')} in the users file of the console.`);
    return { name, role: this.#isReadOnly ? 'viewer' : role };
  }
}

function nameOf(authorization: string): string {
  return Buffer.from(authorization.replace(/^basic +/i, ''), 'base64')
    .toString('utf8')
    .replace(/:.*$/s, '');
}
