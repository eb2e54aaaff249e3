/** Loads the registry's settings from a file, the environment and the command line. Later sources win. */
import {
  propertiesWarnings,
  parseProperties,
  PropertiesError,
  readSettings,
  replaceVariables,
  schemaRegistryTable,
  settingTexts,
  type ConfigProblem,
  type Given,
  type SettingsInput,
} from '@millrace/config';
import type { SchemaRegistrySettings } from '@millrace/config';
import { nodeFiles, type Files } from '@millrace/platform';
import { decodeText, type TextKind } from '@millrace/text/decode-text';
import { httpListenerOf } from '@millrace/text/address';

export interface SettingsSources {
  /** The text of a properties file. Default: none. */
  readonly text?: string;
  /** The name of that file, for error messages. Default: none. */
  readonly file?: string;
  /** Registry settings, such as `{ 'kafkastore.timeout.ms': 500 }`. Default: none. */
  readonly properties?: SettingsInput;
  /**
   * Environment variables, of which those that start with `SCHEMA_REGISTRY_` are settings. Default: none, but `config.providers` read
   * `process.env`.
   */
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** Settings as `key=value` strings, which override all others. Default: none. */
  readonly overrides?: readonly string[];
}

export interface LoadedSettings {
  readonly settings: SchemaRegistrySettings;
  /** `kafkastore.topic.config.*` */
  readonly topicConfigs: Readonly<Record<string, string>>;
  /** The lists as they were written, because a quoted role may contain commas and spaces. */
  readonly roleLists: { readonly roles: string; readonly grants: string };
  /** Logged once at start. */
  readonly warnings: readonly string[];
  /** Any error prevents the start. */
  readonly errors: readonly ConfigProblem[];
}

const ENVIRONMENT_PREFIX = 'SCHEMA_REGISTRY_';
const TOPIC_CONFIG_PREFIX = 'kafkastore.topic.config.';
/** Variables that Confluent's container image and scripts use for themselves. */
const notSettings = /^SCHEMA_REGISTRY_(?:OPTS|.+_OPTS|LOG4J_.+|CUB_.+|JMX_.+|CLASSPATH|HOME|LOGS)$/;
const olderNames: Readonly<Record<string, string>> = {
  'avro.compatibility.level': 'schema.compatibility.level',
  'master.eligibility': 'leader.eligibility',
};

/** @throws TypeError for a value in `properties` that is not text, a number or a boolean */
export function loadSettings(sources: SettingsSources, files: Files = nodeFiles()): LoadedSettings {
  const errors: ConfigProblem[] = [];
  const given = gather(sources, errors);
  // The settings of a source that cannot be parsed are missing, so other errors could be false.
  const syntaxErrors = [...errors];
  const readText = (path: string, kind?: TextKind): string => decodeText(files.readAll(path), path, kind);
  errors.push(...replaceVariables(given, { readText, environment: sources.environment ?? process.env }));
  for (const name of given.keys()) if (/^config\.providers($|\.)/.test(name)) given.delete(name);
  const topicConfigs: Record<string, string> = {};
  for (const [name, { text }] of given) {
    if (!name.startsWith(TOPIC_CONFIG_PREFIX)) continue;
    topicConfigs[name.slice(TOPIC_CONFIG_PREFIX.length)] = text;
    given.delete(name);
  }
  const { settings, problems, unknown } = readSettings(schemaRegistryTable, given);
  errors.push(...problems, ...unprotected(settings, given, unknown));
  const warnings = unknown.length === 0 ? [] : [`Unknown settings, ignored: ${unknown.join(', ')}`];
  warnings.push(...propertiesWarnings(sources.text ?? '', sources.file ?? 'properties'));
  if (asksForMetadataEncryption(settings))
    warnings.push(
      'metadata.encoder.secret is not supported. The registry refuses schemas with sensitive metadata, which it would store in clear text.',
    );
  const roleLists = {
    roles: given.get('authentication.roles')?.text ?? '*',
    grants: given.get('millrace.authorization.grants')?.text ?? '',
  };
  return { settings, topicConfigs, roleLists, warnings, errors: syntaxErrors.length > 0 ? syntaxErrors : errors };
}

export function asksForMetadataEncryption(settings: SchemaRegistrySettings): boolean {
  return Boolean(settings.stringOrNull('metadata.encoder.secret'));
}

/** Converts `SCHEMA_REGISTRY_HOST_NAME` to `host.name`. Two underscores stand for one, three for a hyphen. */
export function settingOfEnvironmentName(name: string): string {
  return name.slice(ENVIRONMENT_PREFIX.length).toLowerCase().replaceAll('_', '.').replaceAll('...', '-').replaceAll('..', '_');
}

function gather(sources: SettingsSources, errors: ConfigProblem[]): Map<string, Given> {
  const given = new Map<string, Given>();
  const set = (name: string, entry: Given): void => void given.set(olderNames[name] ?? name, entry);
  const file = sources.file ?? 'properties';
  try {
    for (const { key, value, line } of parseProperties(sources.text ?? '')) set(key, { text: value, origin: `${file}:${line}` });
  } catch (error) {
    if (!(error instanceof PropertiesError)) throw error;
    errors.push({ name: file, value: null, reason: error.reason, allowed: null, origin: `${file}:${error.line}` });
  }
  for (const [name, text] of Object.entries(settingTexts(sources.properties ?? {}))) set(name, { text, origin: null });
  for (const [name, text] of Object.entries(sources.environment ?? {})) {
    if (name.startsWith(ENVIRONMENT_PREFIX) && !notSettings.test(name) && text !== undefined)
      set(settingOfEnvironmentName(name), { text, origin: name });
  }
  for (const override of sources.overrides ?? []) {
    const split = override.indexOf('=');
    if (split > 0) set(override.slice(0, split).trim(), { text: override.slice(split + 1), origin: '--override' });
    else
      errors.push({
        name: '--override',
        value: null,
        reason: `--override ${override} must have the form key=value`,
        allowed: null,
        origin: null,
      });
  }
  return given;
}

/** Settings of Confluent's commercial security plugin. */
const protectionSettings = /^confluent\.schema\.registry\.auth|^ssl\.spire\.|^kafkastore\.(ssl\.(provider|engine)|sasl\..*\.class$)/;
const extensionClass = /^(?:schema\.registry\.)?resource\.extension\.class$/;

/** A registry must never start without protection if the settings ask for it. */
function unprotected(settings: SchemaRegistrySettings, given: ReadonlyMap<string, Given>, unknown: readonly string[]): ConfigProblem[] {
  const problem = (name: string, reason: string): ConfigProblem => ({
    name,
    value: settings.text(name),
    reason,
    allowed: null,
    origin: null,
  });
  const problems = unknown
    .filter((name) => protectionSettings.test(name) || (extensionClass.test(name) && /security/i.test(given.get(name)?.text ?? '')))
    .map((name): ConfigProblem => ({
      name,
      value: null,
      reason: `${name} is not supported, and the registry does not start without the protection it stands for`,
      allowed: null,
      origin: given.get(name)?.origin ?? null,
    }));
  const protocol = settings.stringOrNull('kafkastore.security.protocol')?.toUpperCase();
  const named = (settings.listOrNull('kafkastore.bootstrap.servers') ?? []).flatMap(
    (server) => /^(SSL|SASL_\w+):\/\//.exec(server)?.[1] ?? [],
  );
  // With SASL_PLAINTEXT instead of SASL_SSL, the registry could send its password in clear text.
  if (protocol !== undefined && named.length > 0 && !named.includes(protocol))
    problems.push(problem('kafkastore.security.protocol', `expected ${named[0]}, as in kafkastore.bootstrap.servers`));
  if (settings.stringOrNull('authentication.method') === 'BASIC' && !settings.isGiven('millrace.authentication.users.file')) {
    problems.push(problem('authentication.method', 'BASIC needs millrace.authentication.users.file'));
  }
  if (settings.text('millrace.authentication.users.file') && !given.has('authentication.method'))
    problems.push(
      problem('millrace.authentication.users.file', 'expected authentication.method=BASIC too, or no request needs a password'),
    );
  const handlers = settings.text('rest.servlet.initializor.classes') ?? '';
  const hasOtherMethod =
    settings.stringOrNull('authentication.method') === 'BASIC' ||
    settings.stringOrNull('ssl.client.authentication') === 'REQUIRED' ||
    settings.text('ssl.client.auth') === 'true';
  const forTokens = [
    ...(settings.stringOrNull('authentication.method') === 'BEARER' ? ['authentication.method'] : []),
    ...(!hasOtherMethod && /(?:Authentication|Security)Handler/.test(handlers) ? ['rest.servlet.initializor.classes'] : []),
    ...['oauthbearer.expected.issuer', 'oauthbearer.expected.audience'].filter((name) => !hasOtherMethod && given.get(name)?.text),
  ];
  if (!settings.text('oauthbearer.jwks.endpoint.url'))
    problems.push(...forTokens.map((name) => problem(name, 'bearer tokens need oauthbearer.jwks.endpoint.url')));
  return problems;
}

/** An address to listen on: `http://host:port`. */
export interface HttpListener {
  readonly scheme: 'http' | 'https';
  readonly host: string;
  readonly port: number;
}

/** @throws TypeError */
export function parseListener(text: string): HttpListener {
  const listener = httpListenerOf(text);
  if (listener === null) throw new TypeError(`listeners: ${text} must have the form http://host:port or https://host:port`);
  return listener;
}

/** Removes the optional protocol in front of each address. */
export function parseBootstrapServers(servers: readonly string[]): string[] {
  return servers.map((server) => server.replace(/^[A-Z_]+:\/\//, ''));
}
