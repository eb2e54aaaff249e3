/** Loads the settings of a node from a file, the environment and the command line. */
import { brokerConfig, type BrokerConfig } from './broker-config.js';
import { checkBrokerConfig } from './broker-checks.js';
import { configProviders, hasVariable, type ProviderSources } from './config-providers.js';
import { settingsOfEnvironment } from './environment.js';
import type { ConfigProblem } from './problem.js';
import { propertiesWarnings, parseProperties, PropertiesError } from './properties.js';
import { missingProtection } from './protection.js';
import { groupSettingProblem } from './resource-config.js';
import { isSecretSetting } from './secrets.js';
import type { Given } from './settings.js';
import { brokerTable } from './tables/broker.js';
import { brokerSettingEffect, withoutListenerPrefix } from './tables/effects.js';

/** The sources in their order. Later ones win. */
export interface BrokerConfigSources {
  /** Defaults of the program that starts the node. They cause no warnings, and a synonym in another source replaces them. */
  defaults?: Readonly<Record<string, string>>;
  /** The text of a properties file. */
  text?: string;
  /** The name of the file, for errors. */
  file?: string;
  properties?: Readonly<Record<string, string>>;
  /** The environment of the process. Only names that start with KAFKA_ are used. */
  environment?: Readonly<Record<string, string | undefined>>;
  /** Entries of the form `key=value`. */
  overrides?: readonly string[];
  /** For `config.providers`. Without them, no variable is replaced. */
  providers?: ProviderSources;
  /** Adds settings that follow from the given ones, such as passwords from files. What it throws stops the start. */
  complete?: (given: Map<string, Given>) => void;
}

export interface LoadedBrokerConfig {
  config: BrokerConfig;
  /** To log once at the start. */
  warnings: string[];
  /** Any of them stops the start. */
  errors: ConfigProblem[];
}

export function loadBrokerConfig(sources: BrokerConfigSources): LoadedBrokerConfig {
  const errors: ConfigProblem[] = [];
  const given = gather(sources, errors);
  // The settings of a source that cannot be parsed are missing, so other errors could be false.
  const syntaxErrors = [...errors];
  errors.push(...replaceVariables(given, sources.providers));
  if (errors.length === 0) sources.complete?.(given);
  const withDefaults = new Map([...applicableDefaults(given, sources.defaults ?? {}), ...given]);
  const { config, problems, unknown } = brokerConfig({ dynamicBroker: new Map(), dynamicDefault: new Map(), static: withDefaults });
  errors.push(...problems);
  // Rules between settings need settings that are valid on their own.
  if (errors.length === 0) errors.push(...checkBrokerConfig(config));
  errors.push(...missingProtection(config), ...groupSettingsIn(given, sources));
  const unknownToAll = unknown.filter((name) => !isOfTieredStorage(name, config));
  // A listener for clients and nodes is checked in both uses.
  const distinctErrors = [
    ...new Map(errors.map((problem) => [`${problem.name} ${problem.reason.split('. Expected')[0]}`, problem])).values(),
  ];
  return {
    config,
    warnings: [...propertiesWarnings(sources.text ?? '', sources.file ?? 'properties'), ...warningsOf(given, unknownToAll)],
    errors: syntaxErrors.length > 0 ? syntaxErrors : distinctErrors,
  };
}

function groupSettingsIn(given: ReadonlyMap<string, Given>, { environment = {} }: BrokerConfigSources): ConfigProblem[] {
  const ofEnvironment = new Map(settingsOfEnvironment(environment));
  return [...given].flatMap(([name, { origin }]) => {
    // A variable such as KAFKA_CONSUMER_SESSION_TIMEOUT_MS can be meant for an application in the same shell, so it only causes a warning.
    const mayBeOfClient = ofEnvironment.has(name) && /^(consumer|streams)\./.test(name);
    const reason = mayBeOfClient ? null : groupSettingProblem(name);
    return reason === null ? [] : [{ name, value: null, reason, allowed: null, origin }];
  });
}

/** Leaves out defaults whose synonym was given, such as `log.dirs` if there is a `log.dir`. */
function* applicableDefaults(given: ReadonlyMap<string, Given>, defaults: Readonly<Record<string, string>>): Generator<[string, Given]> {
  for (const [name, text] of Object.entries(defaults)) {
    const synonyms = name === 'log.dirs' ? ['log.dir'] : name === 'node.id' ? ['broker.id'] : (brokerTable.get(name)?.synonyms ?? []);
    if (!synonyms.some((synonym) => given.has(synonym))) yield [name, { text, origin: null }];
  }
}

function gather(sources: BrokerConfigSources, errors: ConfigProblem[]): Map<string, Given> {
  const given = new Map<string, Given>();
  const file = sources.file ?? 'properties';
  try {
    for (const { key, value, line } of parseProperties(sources.text ?? '')) given.set(key, { text: value, origin: `${file}:${line}` });
  } catch (error) {
    if (!(error instanceof PropertiesError)) throw error;
    errors.push({ name: file, value: null, reason: error.reason, allowed: null, origin: `${file}:${error.line}` });
  }
  for (const [name, text] of Object.entries(sources.properties ?? {})) given.set(name, { text, origin: null });
  for (const [name, entry] of settingsOfEnvironment(sources.environment ?? {})) given.set(name, entry);
  for (const override of sources.overrides ?? []) {
    const split = override.indexOf('=');
    if (split > 0) given.set(override.slice(0, split).trim(), { text: override.slice(split + 1), origin: '--override' });
    else
      errors.push({
        name: '--override',
        value: null,
        reason: `--override ${override}: expected key=value`,
        allowed: null,
        origin: null,
      });
  }
  return given;
}

/**
 * Replaces the variables of `config.providers` in `given` (KIP-421), and returns the problems. A variable that stayed in a secret would be
 * a password that everybody can guess, so it is one of them.
 */
export function replaceVariables(given: Map<string, Given>, sources: ProviderSources | undefined): ConfigProblem[] {
  const problems: ConfigProblem[] = [];
  const texts = Object.fromEntries([...given].map(([name, { text }]) => [name, text]));
  for (const [name, { text, origin }] of given) {
    if (!hasVariable(text)) continue;
    try {
      const replaced = sources === undefined ? text : configProviders(texts, sources, 'throw')(text);
      const advice = sources === undefined ? 'this program has no config providers' : 'add its provider to config.providers';
      if (isSecretSetting(name) && hasVariable(replaced)) throw new Error(`a variable was not replaced: ${advice}`);
      given.set(name, { text: replaced, origin });
    } catch (error) {
      problems.push({ name, value: null, reason: `${name}: ${(error as Error).message}`, allowed: null, origin });
    }
  }
  return problems;
}

/** They are not in Kafka's table, because the authorizer reads them itself. */
const ofAuthorizer: ReadonlySet<string> = new Set(['super.users', 'allow.everyone.if.no.acl.found']);

/** Tiered storage checks the settings of its store and of its metadata itself. */
function isOfTieredStorage(name: string, config: BrokerConfig): boolean {
  const prefixes = ['remote.log.storage.manager.impl.prefix', 'remote.log.metadata.manager.impl.prefix'] as const;
  return config.boolean('remote.log.storage.system.enable') && prefixes.some((prefix) => name.startsWith(config.string(prefix)));
}

function warningsOf(given: ReadonlyMap<string, Given>, unknown: readonly string[]): string[] {
  const warnings: string[] = [];
  const hasAuthorizer = (given.get('authorizer.class.name')?.text.trim() ?? '') !== '';
  const unknownNames = unknown.filter(
    (name) =>
      given.has(name) &&
      !name.startsWith('config.providers.') &&
      !(hasAuthorizer && ofAuthorizer.has(name)) &&
      !brokerTable.has(withoutListenerPrefix(name)) &&
      brokerSettingEffect(name) !== 'protects',
  );
  if (unknownNames.length > 0) warnings.push(`Ignored unknown settings: ${unknownNames.join(', ')}`);
  const idle = [...given.keys()].filter((name) => brokerTable.has(withoutListenerPrefix(name)) && brokerSettingEffect(name) === 'ignored');
  if (idle.length > 0) warnings.push(`These settings have no effect here: ${idle.join(', ')}. docs/configuration.md gives the reasons`);
  return warnings;
}
