/** The stored secrets of a connector never leave the console. A form gets placeholders, and sends them back to keep the secrets. */
import { HIDDEN } from './api.js';
import type { ConnectWorker } from './connect-worker.js';
import { ConsoleError } from './errors.js';
import { parameterWithoutValue, settingWithoutSecrets, traceWithoutSecrets, urlParts } from './secrets.js';

export type Config = Readonly<Record<string, string>>;

export class ConnectorSecrets {
  readonly #stored: Config;
  readonly #passwords: readonly string[];

  constructor(stored: Config, passwords: readonly string[]) {
    this.#stored = stored;
    this.#passwords = passwords;
  }

  /** Asks the plugin which of its settings are passwords, because a name such as `connection.uri` does not show it. */
  static async of(worker: ConnectWorker, stored: Config): Promise<ConnectorSecrets> {
    const plugin = stored['connector.class'];
    if (plugin === undefined) return new ConnectorSecrets(stored, []);
    const definitions = await worker
      .call<{ name: string; type: string }[]>('GET', `/connector-plugins/${encodeURIComponent(plugin)}/config`)
      .catch((error: unknown) => {
        // The plugin is not installed, or the worker is older than Kafka 3.2. The usual names of secrets still apply.
        if (error instanceof ConsoleError && error.status === 404) return [];
        throw error;
      });
    return new ConnectorSecrets(
      stored,
      definitions.filter(({ type }) => type === 'PASSWORD').map(({ name }) => name),
    );
  }

  /** For settings that a form has sent. Null if they have no placeholder. */
  static async behind(worker: ConnectWorker, connector: string, sent: Config): Promise<ConnectorSecrets | null> {
    if (!Object.values(sent).some(hasPlaceholder)) return null;
    const stored = await worker.call<Config>('GET', `/connectors/${encodeURIComponent(connector)}/config`).catch((error: unknown) => {
      if (error instanceof ConsoleError && error.status === 404) return {};
      throw error;
    });
    return ConnectorSecrets.of(worker, stored);
  }

  get shown(): Config {
    const entries = Object.entries(this.#stored).map(([name, value]) => [name, settingWithoutSecrets(name, value, this.#passwords)]);
    return Object.fromEntries(entries) as Config;
  }

  /** Replaces each value that is still as it was shown with the stored one. */
  restore(sent: Config): Config {
    const { shown } = this;
    const restored = (name: string, value: string): string =>
      value === shown[name] ? this.#stored[name]! : withStoredParameters(value, shown[name] ?? '', this.#stored[name] ?? '');
    return Object.fromEntries(Object.entries(sent).map(([name, value]) => [name, restored(name, value)]));
  }

  /** For a trace, a note or an error. */
  hide(text: string): string {
    return traceWithoutSecrets(text, this.#stored, this.#passwords);
  }
}

/** Keeps the hidden parameters of a URL in which others were edited. Another address must not get them. */
function withStoredParameters(sent: string, shown: string, stored: string): string {
  const edited = urlParts(sent);
  const before = urlParts(stored);
  if (edited === null || before === null || edited.base !== urlParts(shown)?.base) return sent;
  const parameters = edited.parameters.map((parameter) => {
    const matching = before.parameters.filter((one) => parameterWithoutValue(one) === parameter);
    return matching.length === 1 ? matching[0] : parameter;
  });
  return `${before.base}?${parameters.join('&')}`;
}

/** Null unless the value has a placeholder, which would be saved as the password. */
export function placeholderError(name: string, value: string | undefined): string | null {
  return hasPlaceholder(value) ? `${name} has ${HIDDEN} in place of a secret. To change this setting, enter its whole value.` : null;
}

function hasPlaceholder(value: unknown): boolean {
  // Backspace removes only a part of it.
  return typeof value === 'string' && (value.includes(HIDDEN) || /^•|:\/\/•|•@|[?&][\w.[\]-]*=?•/.test(value));
}
