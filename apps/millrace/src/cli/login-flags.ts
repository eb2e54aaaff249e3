/** `--tls`, `--sasl-mechanism` and `--sasl-user`, which stand for Kafka's client properties. No flag takes the password. */
import { InvalidArgumentError, type Command } from 'commander';
import type { ToolIo } from './io.js';
import { ToolError } from './tool.js';

export interface LoginFlags {
  tls?: true;
  saslMechanism?: string;
  saslUser?: string;
}

type Properties = Readonly<Record<string, string>>;

export const loginFlags: readonly string[] = ['--tls', '--sasl-mechanism', '--sasl-user'];

const PASSWORD_VARIABLE = 'MILLRACE_SASL_PASSWORD';
const JAAS = 'sasl.jaas.config';
const mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'];
const passwordModule = /org\.apache\.kafka\.common\.security\.(?:plain\.Plain|scram\.Scram)LoginModule/;

export function withLoginFlags(command: Command): Command {
  return command
    .option('--tls', 'connect with TLS')
    .option('--sasl-mechanism <name>', mechanisms.join(', '), (text) => {
      if (mechanisms.includes(text.toUpperCase())) return text.toUpperCase();
      throw new InvalidArgumentError(`Expected ${mechanisms.join(', ')}. Other mechanisms need --command-config.`);
    })
    .option('--sasl-user <name>', `the user; the password comes from ${PASSWORD_VARIABLE} or a prompt`, (name) => {
      if (name === '') throw new InvalidArgumentError('Expected a name.');
      return name;
    });
}

/**
 * Returns the properties that the flags change in `given`. They only add protection, so `--sasl-user` keeps the TLS of a file.
 * @param servers the address that gets the password, for the prompt
 */
export async function loginProperties(flags: LoginFlags, given: Properties, servers: string, io: ToolIo): Promise<Properties> {
  const { tls, saslMechanism, saslUser } = flags;
  const asksForSasl = saslMechanism !== undefined || saslUser !== undefined;
  if (!tls && !asksForSasl) return {};
  const protocol = given['security.protocol']?.trim().toUpperCase() ?? 'PLAINTEXT';
  // A mistyped SASL_SSL must not become a login without TLS.
  if (!/^(SASL_)?(PLAINTEXT|SSL)$/.test(protocol))
    throw new ToolError(`security.protocol=${protocol}: expected PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL`);
  const transport = tls || protocol.endsWith('SSL') ? 'SSL' : 'PLAINTEXT';
  const secured = { 'security.protocol': asksForSasl || protocol.startsWith('SASL_') ? `SASL_${transport}` : transport };
  if (!asksForSasl) return secured;
  const mechanism = saslMechanism ?? given['sasl.mechanism']?.trim().toUpperCase() ?? '';
  if (!mechanisms.includes(mechanism)) throw new ToolError(`--sasl-user needs --sasl-mechanism with one of ${mechanisms.join(', ')}`);
  const loginModule = `org.apache.kafka.common.security.${mechanism === 'PLAIN' ? 'plain.Plain' : 'scram.Scram'}LoginModule`;
  const jaas =
    saslUser === undefined
      ? given[JAAS]?.replace(passwordModule, loginModule)
      : await jaasOf(loginModule, saslUser, await passwordFor(servers, io));
  if (jaas === undefined) throw new ToolError('--sasl-mechanism needs --sasl-user');
  return { ...secured, 'sasl.mechanism': mechanism, [JAAS]: jaas };
}

async function passwordFor(servers: string, io: ToolIo): Promise<string> {
  const password = io.environment[PASSWORD_VARIABLE] || (await io.askSecret(`SASL password for ${servers}: `));
  if (password === null) throw new ToolError(`--sasl-user needs a password. Set ${PASSWORD_VARIABLE}, or run the command on a terminal.`);
  if (password === '') throw new ToolError('The password is empty.');
  return password;
}

async function jaasOf(loginModule: string, username: string, password: string): Promise<string> {
  const { jaasText } = await import('@millrace/config');
  const options = new Map(Object.entries({ username, password }));
  // In a profile, a config provider would replace `${…}` in the password. The octal escape of JAAS hides the dollar sign from it.
  return jaasText({ loginModule, options }).replaceAll('${', '\\44{');
}
