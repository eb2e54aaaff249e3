/** Errors reach logs, the status topic and everybody who may read the state of a connector, so they must not quote secrets. */
import type { Config } from './option.js';

export const HIDDEN = '[hidden]';

const secretName = /(?:password|passphrase|secret|secret[._-]access[._-]key|token|authorization|user\.info|jaas\.config|api[._-]?key)$/i;
/** The login of a URL, and its parameters. A password may contain a slash that its author did not escape. */
const urlSecrets = /(?<=:\/\/).*(?=@)|(?<=[?;]|(?:password|pwd) ?=).+/gis;
/** In connection strings that are not URLs: `host=db password=…`, `user:password@db` and `jdbc:oracle:thin:user/password@db`. */
const innerSecrets = /(?<=(?:password|passwd|pwd|secret|token) ?=).+|(?<=^[^:@]{1,200}:).+(?=@)/gis;
/** Shorter texts occur in messages by accident. */
const MIN_SECRET_CHARS = 4;

/** The value of a setting as an error may quote it. */
export function quotedValue(value: string): string {
  return value.replaceAll(value.includes('://') ? urlSecrets : innerSecrets, HIDDEN);
}

/** The passwords in settings: the values of those with the usual names, and the passwords in URLs. */
export function passwordsOf(config: Config): string[] {
  return Object.entries(config).flatMap(([name, value]) =>
    secretName.test(name)
      ? [value]
      : Array.from(value.matchAll(/:\/\/[^:/@]*:([^@]+)@|[?&;]password=([^&;]+)/gi), ([, login, parameter]) => login ?? parameter ?? ''),
  );
}

/** Replaces each secret that stands in the text as a whole word. A part of a setting's name, as in `client.secret`, stays. */
export function textWithout(secrets: readonly string[], text: string): string {
  const patterns = secrets
    .filter((secret) => secret.length >= MIN_SECRET_CHARS)
    .toSorted((left, right) => right.length - left.length)
    .map((secret) => secret.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  return patterns.length === 0 ? text : text.replaceAll(new RegExp(`(?<!\\w\\.?)(?:${patterns.join('|')})(?!\\w)`, 'g'), HIDDEN);
}
