/** Replaces variables such as `${file:/etc/secrets.properties:password}` in settings, so that secrets are not in the log of configs. */
import { configProviders, type ReplaceVariables } from '@millrace/config/config-providers';
import type { Files } from '@millrace/platform';
import { decodeText, type TextKind } from '@millrace/text/decode-text';
import { ConfigError } from '../errors.js';
import type { Config } from './option.js';
import { passwordsOf, textWithout } from './secrets.js';

export class ConfigProviders {
  readonly #replace: ReplaceVariables;

  /** @throws ConfigError for a provider that does not exist */
  constructor(worker: Config, files: Files, environment: Readonly<Record<string, string | undefined>>) {
    const readText = (path: string, kind?: TextKind): string => decodeText(files.readAll(path), path, kind);
    this.#replace = withConfigError(() => configProviders(worker, { readText, environment }, 'keep'));
  }

  /** Variables of other providers stay as they are. @throws ConfigError if a file is missing */
  resolve(config: Config): Config {
    const resolved = withConfigError(() => textEntries(config).map(([name, value]) => [name, this.#replace(value)] as const));
    return { ...config, ...Object.fromEntries(resolved) };
  }

  /** Removes from a text what the providers put into these settings, and their passwords. Drivers and plugins quote both in errors. */
  hide(config: Config, text: string): string {
    const texts = Object.fromEntries(textEntries(config));
    const variables = Object.values(texts).flatMap((value) => value.match(/\$\{[^}]*\}/g) ?? []);
    const provided = variables.flatMap((variable) => {
      const value = this.#valueOf(variable);
      // An error about a list quotes one of its items.
      return value === variable ? [] : [value, ...value.split(/[,\n]/).map((item) => item.trim()), ...passwordsOf({ variable: value })];
    });
    const passwords = passwordsOf(texts).filter((password) => !password.includes('${'));
    return textWithout([...provided, ...passwords], text);
  }

  /** Returns the same error, with `hide` applied to its message and its stack. */
  hideIn(config: Config, error: Error): Error {
    // Connectors can throw anything.
    for (const member of error instanceof Error ? (['stack', 'message'] as const) : []) {
      const hidden = this.hide(config, error[member] ?? '');
      if (hidden !== error[member]) Reflect.defineProperty(error, member, { value: hidden, configurable: true, writable: true });
    }
    return error;
  }

  /** Calls `use` with the resolved settings. Its error has no secrets. */
  with<T>(config: Config, use: (resolved: Config) => T): T {
    try {
      return use(this.resolve(config));
    } catch (error) {
      throw this.hideIn(config, error as Error);
    }
  }

  /** A file that cannot be read has no value to hide. */
  #valueOf(variable: string): string {
    try {
      return this.#replace(variable);
    } catch {
      return variable;
    }
  }
}

/** The config of a request can have nulls, which validation reports after the variables are resolved. */
function textEntries(config: Config): [string, string][] {
  return Object.entries(config).filter(([, value]) => value !== null);
}

function withConfigError<T>(run: () => T): T {
  try {
    return run();
  } catch (error) {
    throw new ConfigError((error as Error).message, { cause: error });
  }
}
