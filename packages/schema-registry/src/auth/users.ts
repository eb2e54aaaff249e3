/** Users for basic authentication, in the format of Jetty's property files: `name: password, role, …`. */
import { parseProperties } from '@millrace/config';
import { BasicAuthentication, storedPassword, TooManyLoginsError } from '@millrace/key-stores/basic-authentication';
import { RegistryError } from '../core/registry-error.js';
import { parseRoles } from './role-lists.js';

export { hashPassword } from '@millrace/key-stores/basic-authentication';

interface User {
  readonly password: string;
  readonly roles: ReadonlySet<string>;
}

export class Users {
  readonly #users: ReadonlyMap<string, User>;
  readonly #authentication: BasicAuthentication;

  private constructor(users: ReadonlyMap<string, User>) {
    this.#users = users;
    // As in RFC 7617, the first colon ends the name. A name that has one gives roles to a certificate, and its password may be a placeholder.
    const withPassword = [...users].filter(([name]) => !name.includes(':'));
    this.#authentication = new BasicAuthentication(new Map(withPassword.map(([name, user]) => [name, storedPassword(user.password)])));
  }

  /** @throws PropertiesError, TypeError naming the wrong line */
  static parse(text: string, warn?: (message: string) => void): Users {
    const users = parseProperties(text).map(({ key, value, line }): [string, User] => {
      const [first = '', ...rest] = value.split(',');
      const password = first.trim();
      if (password === '') throw new TypeError(`line ${line}: user ${key} has no password; expected name: password, role, …`);
      // Taken for plain text, the hash itself would be the password.
      if (/^(CRYPT|OBF):/.test(password)) throw new TypeError(`line ${line}: user ${key}: CRYPT and OBF are not supported; use SCRYPT`);
      if (/^(["']).*\1/.test(value))
        warn?.(`line ${line}: user ${key}: quotes are a part of the password. If you did not mean that, write name: password, role, …`);
      return [key, { password, roles: new Set(parseRoles(rest.join(','))) }];
    });
    return new Users(new Map(users));
  }

  /** Returns the roles for an Authorization header, or null if it is not valid. @throws RegistryError 503 */
  async login(authorization: string | undefined): Promise<ReadonlySet<string> | null> {
    try {
      const name = await this.#authentication.userOf(authorization);
      return name === null ? null : this.rolesOf(name);
    } catch (error) {
      throw error instanceof TooManyLoginsError ? new RegistryError(503, error.message) : error;
    }
  }

  /** Returns the roles of a user who was authenticated by a certificate. */
  rolesOf(name: string): ReadonlySet<string> {
    return this.#users.get(name)?.roles ?? new Set([name]);
  }
}
