/** Translates Kafka's client properties into options, for the tools, Connect and the registry. The clients themselves never load this. */
import { clientLogin, type Settings } from '@millrace/config';
import { dotted, type OptionRow } from '@millrace/config/options';
import type { ClientOptions, SecurityProtocol } from './client-options.js';
import { sslOptionsOf } from './ssl-options.js';

export type SecurityOptions = Pick<ClientOptions, 'securityProtocol' | 'ssl' | 'sasl'>;

const scalar = /^(?:number|boolean|string|'.*)$/;

/** The numbers, switches and texts of a client's table. `textOf` gets Kafka's name of each, and returns null to leave the option out. */
export function scalarOptions<Row extends Pick<OptionRow, 'type' | 'kafka'>>(
  table: Readonly<Record<string, Row>>,
  textOf: (setting: string, row: Row) => string | null,
): Record<string, string | number | boolean> {
  const entries = Object.entries(table).flatMap(([name, row]) => {
    const text = scalar.test(row.type) ? textOf(row.kafka ?? dotted(name), row) : null;
    return text === null ? [] : [[name, valueOf(row.type, text.trim())] as const];
  });
  return Object.fromEntries(entries);
}

/**
 * TLS and the login. `prefix` begins the names of all settings, such as `kafkastore.`. `login` replaces that of the settings.
 * @throws Error that names the setting and never has the password
 */
export function securityOptions(settings: Settings, prefix: string = '', login?: ClientOptions['sasl']): SecurityOptions {
  // The tables allow only these names, also in small letters.
  const securityProtocol = settings.string(`${prefix}security.protocol`).toUpperCase() as SecurityProtocol;
  const sasl = login ?? clientLogin(settings, prefix);
  const textOf = (name: string): string | null => (settings.isGiven(prefix + name) ? settings.text(prefix + name) : null);
  return { securityProtocol, ...(securityProtocol.endsWith('SSL') && { ssl: sslOptionsOf(textOf) }), ...(sasl !== null && { sasl }) };
}

function valueOf(type: string, text: string): string | number | boolean {
  if (type === 'boolean') return text.toLowerCase() === 'true';
  // acks may be a number or a word.
  return type === 'string' || !/^-?\d+$/.test(text) ? text : Number(text);
}

export { readStores } from './ssl-options.js';
