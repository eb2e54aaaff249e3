/** What may be printed of a profile. Any setting may be a secret, so only known ones are shown. Variables of config providers stay variables. */
import { ADDRESS_MAP_SETTING, REGISTRY_SETTING } from '../../cli/profiles.js';

export interface ShownSettings {
  readonly settings: Record<string, string>;
  readonly saslUser: string | null;
  /** The number of settings whose names are unknown. A broken line of a password or a PEM key is read as such a name. */
  readonly otherSettings: number;
}

const HIDDEN = '[hidden]';
const harmless =
  /^(?:bootstrap\.servers|security\.protocol|sasl\.mechanism|(?:client|group)\.id|client\.rack|acks|compression\.type|auto\.offset\.reset|isolation\.level|config\.providers|ssl\.(?:key|trust)store\.(?:location|type)|ssl\.(?:protocol|enabled\.protocols|endpoint\.identification\.algorithm))$/;
const registryCredentials = ['basic.auth.user.info', 'schema.registry.basic.auth.user.info'];

export async function shownSettings(all: Readonly<Record<string, string>>): Promise<ShownSettings> {
  const { adminTable, consumerTable, parseJaasConfig, producerTable } = await import('@millrace/config');
  const shown = (name: string, value: string): string | undefined => {
    if (name === REGISTRY_SETTING) return shownRegistry(value);
    if (name === ADDRESS_MAP_SETTING) return value;
    // After a stray backslash, a value includes the next line, which may have a secret.
    const plain = value.includes('=') ? HIDDEN : value;
    if (harmless.test(name)) return plain;
    const type = (adminTable.get(name) ?? producerTable.get(name) ?? consumerTable.get(name))?.type;
    if (type === undefined) return registryCredentials.includes(name) ? HIDDEN : undefined;
    return ['BOOLEAN', 'SHORT', 'INT', 'LONG', 'DOUBLE'].includes(type) ? plain : HIDDEN;
  };
  const known = Object.entries(all).flatMap(([name, value]) => {
    const text = shown(name, value);
    return text === undefined ? [] : [[name, text] as const];
  });
  let saslUser: string | null = null;
  try {
    const { options } = parseJaasConfig(all['sasl.jaas.config'] ?? '');
    // With a missing quote, the name would include the password.
    if (options.has('password')) saslUser = /^[\w.@-]+$/.exec(options.get('username') ?? '')?.[0] ?? null;
  } catch {
    // The setting is missing, or it is a variable.
  }
  return { settings: Object.fromEntries(known), saslUser, otherSettings: Object.keys(all).length - known.length };
}

/** Credentials and parameters can be secret. */
export function shownRegistry(urls: string): string {
  return urls
    .split(/,\s*(?=https?:)/i)
    .map((url) => url.replace(/^(\w+:\/\/)?.*@/s, '$1').replace(/[?#=].*/s, ''))
    .join();
}
