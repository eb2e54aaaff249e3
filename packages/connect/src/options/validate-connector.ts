/**
 * Checks the settings of a connector, of its converters, transformations and predicates, and of its clients, and reports everything that is
 * wrong at once. The result is the response of `PUT /connector-plugins/{class}/config/validate`.
 */
import { adminTable, consumerTable, producerTable, type SettingsTable } from '@millrace/config';
import { similarOption } from '@millrace/config/options';
import type { Logger } from '@millrace/platform';
import { linearPattern } from '../transforms/topics.js';
import type { Connector, SourceConnector } from '../connector.js';
import { RequestError } from '../errors.js';
import type { Plugins } from '../plugins.js';
import { simpleHeaderConverter } from '../converters/simple-header-converter.js';
import { connectorOptions, sinkOptions, sourceOptions } from './connector-options.js';
import {
  checkOption,
  configWithPrefix,
  givenText,
  isAuto,
  listOf,
  readOptions,
  type Config,
  type OptionResult,
  type OptionRow,
  type OptionTable,
} from './option.js';
import { refusedOptions, ruleOf, type OptionRules } from './option-rules.js';
import { classAdvice } from './class-advice.js';
import { clientProblems } from './client-policy.js';

/** The description of an option in the REST API. */
export interface OptionDefinition {
  readonly name: string;
  readonly type: string;
  readonly required: boolean;
  readonly default_value: string | null;
  readonly importance: string;
  readonly documentation: string;
  readonly group: string | null;
  readonly width: string;
  readonly display_name: string;
  readonly dependents: readonly string[];
  readonly order_in_group: number;
}

interface ValidatedOption {
  readonly definition: OptionDefinition | null;
  readonly value: {
    readonly name: string;
    readonly value: string | null;
    readonly recommended_values: readonly string[];
    readonly errors: readonly string[];
    readonly visible: boolean;
  };
}

export interface ValidationResult {
  readonly name: string;
  readonly error_count: number;
  readonly groups: readonly string[];
  readonly configs: readonly ValidatedOption[];
}

/** A form must take `auto` as text. One that read it as a boolean would send `false` back. */
function shownRow(row: OptionRow): OptionRow {
  if (row.hasAuto !== true) return row;
  const choices = row.type === 'BOOLEAN' ? ['true', 'false'] : row.recommended;
  return {
    ...row,
    type: row.type === 'LIST' ? 'LIST' : 'STRING',
    default: 'auto',
    recommended: choices === undefined ? [] : ['auto', ...choices],
  };
}

export function definitionOf(name: string, declared: OptionRow): OptionDefinition {
  const row = shownRow(declared);
  const isRequired = row.default === undefined;
  return {
    name,
    type: row.type,
    required: isRequired,
    default_value: row.default === undefined || row.default === null ? null : String(row.default),
    importance: row.importance ?? 'MEDIUM',
    documentation: row.doc,
    group: row.group ?? null,
    width: row.width ?? 'NONE',
    display_name: row.displayName ?? name,
    dependents: [],
    order_in_group: row.order ?? -1,
  };
}

/** @throws RequestError if there is no such connector */
export function validateConnector(plugins: Plugins, config: Readonly<Record<string, string | null>>, worker: Config): ValidationResult {
  const className = config['connector.class'] ?? null;
  if (className === null) throw new RequestError(400, 'Connector config contains no connector type');
  const connector = findConnector(plugins, className);
  const given = Object.fromEntries(Object.entries(config).filter((entry): entry is [string, string] => entry[1] !== null));
  const rows = new Rows(given);
  rows.add({ ...(connector.kind === 'source' ? sourceOptions : sinkOptions), ...installedOptions(plugins, connector, given, worker) });
  rows.addAliases('transforms', 'Transforms', 'Transformation', plugins.transformations);
  rows.addAliases('predicates', 'Predicates', 'Predicate', plugins.predicates);
  for (const side of ['header', 'key', 'value']) rows.checkConverter(`${side}.converter`, plugins, side === 'header');
  if (connector.kind === 'sink') rows.checkTopics();
  else rows.checkExactlyOnce(connector, hasTransactions(worker));
  for (const [name, value] of Object.entries(config))
    if (value === null) rows.addError(name, 'Null value can not be supplied as the configuration value.');
  rows.add(connector.options);
  rows.applyRules(connector, given, '', 'connector.class');
  for (const side of ['header', 'key', 'value']) rows.addConverterOptions(`${side}.converter`, plugins, side);
  rows.addOverrides(connector);
  for (const { name, message } of clientProblems(given, worker)) rows.addError(name, message);
  return rows.result(className);
}

/** Whether sources write in transactions. Standalone workers do not have the setting. */
function hasTransactions(worker: Config): boolean {
  return worker['group.id'] !== undefined && worker['exactly.once.source.support']?.trim().toLowerCase() === 'enabled';
}

export function findConnector(plugins: Plugins, className: string): Connector {
  const connector = plugins.connectors.find(className);
  if (connector !== null) return connector;
  if (plugins.disabled.find(className) !== null)
    throw new RequestError(400, `${className} is turned off by connectors.disabled of this worker`);
  const available = plugins.connectors.all.map(({ name }) => name).join(', ');
  const advice = classAdvice(className, plugins.connectors.all);
  throw new RequestError(
    400,
    `Failed to find any class that implements Connector and which name matches ${className}, available connectors are: ${available}${advice === null ? '' : `. ${advice}`}`,
  );
}

/**
 * Checks the settings of a connector that is about to be stored. Kafka accepts unknown settings and variables without a value, so these
 * are only logged, except for variables in passwords and misspelt protections. @throws RequestError with all errors
 */
export function acceptConnector(plugins: Plugins, resolved: Config, worker: Config, logger: Logger): void {
  const result = validateConnector(plugins, resolved, worker);
  requireValid(result);
  const known = Object.fromEntries(result.configs.map(({ value }) => [value.name, {}]));
  const fields = { connector: resolved['name'] };
  for (const [name, value] of Object.entries(resolved)) {
    const provider = /\$\{(\w+):[^}]*\}/.exec(value)?.[1];
    if (provider !== undefined) {
      const problem = `${name} has a variable that is not replaced: config.providers of the worker lacks '${provider}', or that provider has no such value`;
      // The text of the variable would be the password, for example that of a webhook.
      if (result.configs.some(({ definition }) => definition?.name === name && definition.type === 'PASSWORD'))
        throw new RequestError(400, problem);
      logger.warn(problem, fields);
    }
    const rule = ruleOf(findConnector(plugins, resolved['connector.class'] ?? ''), name);
    if (rule?.isLeftover === true)
      logger.warn(`the setting ${name} has no effect. ${'noEffect' in rule ? rule.noEffect : 'Remove it.'}`, fields);
    if (Object.hasOwn(known, name) || openPrefixes.test(name) || isListed(plugins, resolved, name)) continue;
    const similar = similarOption(name, known);
    const unknown = `the setting ${name} is unknown and has no effect${similar === undefined ? '' : `. Did you mean ${similar}?`}`;
    if (similar !== undefined && protections.test(similar) && !Object.hasOwn(resolved, similar)) throw new RequestError(400, unknown);
    logger.warn(unknown, fields);
  }
}

/** Whether the plugin that a setting belongs to knows it, although its table of options does not. */
function isListed(plugins: Plugins, config: Config, name: string): boolean {
  const connector = findConnector(plugins, config['connector.class'] ?? '');
  if (connector.otherSettings?.test(name) === true || ruleOf(connector, name) !== undefined) return true;
  return listOf(config['transforms']).some((alias) => {
    const prefix = `transforms.${alias}.`;
    const plugin = plugins.transformations.find(config[`${prefix}type`]?.trim() ?? '');
    return plugin !== null && name.startsWith(prefix) && ruleOf(plugin, name.slice(prefix.length)) !== undefined;
  });
}

/** Without one of these, a connector runs and exposes data, so nobody would look for the warning. */
const protections = /(?:^|\.)(?:secret|(?:in|ex)clude(?:\.list)?|whitelist|blacklist)$/;

/** Validation does not list all settings below these. */
const openPrefixes = /^(?:(?:key|value|header)\.converter|topic\.creation|(?:producer|consumer|admin)\.override)\./;

/** @throws RequestError with all errors */
export function requireValid(result: ValidationResult): void {
  if (result.error_count === 0) return;
  // As in Kafka, the errors of a converter name its option without the prefix that the user has to write.
  const placed = (name: string, error: string): string =>
    /^\w+\.converter\./.test(name) && !error.includes(name) ? `${error} (${name})` : error;
  const messages = result.configs.flatMap(({ value }) => value.errors.map((error) => placed(value.name, error)));
  throw new RequestError(
    400,
    [
      `Connector configuration is invalid and contains the following ${result.error_count} error(s):`,
      ...messages,
      'You can also find the above list of errors at the endpoint `/connector-plugins/{connectorType}/config/validate`',
    ].join('\n'),
  );
}

/** The options whose defaults and suggestions depend on what is installed. */
function installedOptions(plugins: Plugins, connector: Connector, given: Config, worker: Config): OptionTable {
  const versions = (found: { readonly version: string } | null): Partial<OptionRow> =>
    found === null ? { isHidden: true } : { default: found.version, recommended: [found.version] };
  const converters = (['key', 'value', 'header'] as const).flatMap((side): [string, OptionRow][] => {
    const name = `${side}.converter` as const;
    const fitting = plugins.converters.all.filter(({ isForHeaders, isForRecords }) => (side === 'header' ? isForHeaders : isForRecords));
    const fallback = worker[name] ?? (side === 'header' ? simpleHeaderConverter.name : null);
    const found = plugins.converters.find((given[name] ?? fallback ?? '').trim());
    return [
      [name, { ...connectorOptions[name]!, default: fallback, recommended: fitting.map((one) => one.name).toSorted() }],
      [`${name}.plugin.version`, { ...connectorOptions[`${name}.plugin.version`]!, ...versions(found) }],
    ];
  });
  return {
    'connector.plugin.version': { ...connectorOptions['connector.plugin.version']!, ...versions(connector) },
    ...Object.fromEntries(converters),
  };
}

/** The order in which Kafka numbers the options of a plugin. */
function byImportance([leftName, left]: readonly [string, OptionRow], [rightName, right]: readonly [string, OptionRow]): number {
  const rank = ({ default: fallback, importance = 'MEDIUM' }: OptionRow): number =>
    fallback === undefined ? 0 : 1 + ['HIGH', 'MEDIUM', 'LOW'].indexOf(importance);
  return rank(left) - rank(right) || (leftName < rightName ? -1 : 1);
}

interface Found extends OptionRules {
  readonly name: string;
  readonly version: string;
  create(config: Config): unknown;
}

class Rows {
  readonly #given: Config;
  readonly #rows = new Map<
    string,
    { readonly row: OptionRow | null; readonly definition: OptionDefinition | null; result: OptionResult }
  >();
  readonly #groups = new Set<string>();

  constructor(given: Config) {
    this.#given = given;
  }

  add(table: OptionTable, prefix: string = ''): void {
    const own = prefix === '' ? this.#given : configWithPrefix(this.#given, prefix);
    for (const [ownName, row] of Object.entries(table)) {
      const name = prefix + ownName;
      const result = checkOption(name, row, givenText(ownName, row, own));
      const text = row.hasAuto === true && isAuto(own[ownName]) ? 'auto' : result.text;
      const earlier = this.#rows.get(name);
      if (row.group !== undefined) this.#groups.add(row.group);
      // A connector may define an option again: both must hold.
      this.#rows.set(name, {
        row: shownRow(row),
        definition: definitionOf(name, { displayName: ownName, ...row }),
        result: { ...result, text, errors: [...(earlier?.result.errors ?? []), ...result.errors] },
      });
    }
  }

  /** Adds the options of each transformation or predicate that is named in `list`. */
  addAliases(
    list: 'transforms' | 'predicates',
    group: string,
    kind: string,
    plugins: { readonly all: readonly Found[]; find(name: string): Found | null },
  ): void {
    const aliases = new Set(listOf(this.#given[list]));
    for (const alias of aliases) {
      const prefix = `${list}.${alias}.`;
      const aliasGroup = `${group}: ${alias}`;
      const className = this.#given[`${prefix}type`];
      const plugin = className === undefined ? null : plugins.find(className.trim());
      const type: OptionRow = {
        type: 'CLASS',
        importance: 'HIGH',
        group: aliasGroup,
        order: 0,
        width: 'LONG',
        displayName: `${kind} type for ${alias}`,
        doc: `The class of the ${kind.toLowerCase()} ${alias}.`,
        recommended: plugins.all.map(({ name }) => name).toSorted(),
      };
      const version: OptionRow = {
        ...type,
        type: 'STRING',
        default: plugin?.version ?? null,
        order: 1,
        displayName: `${kind} version for ${alias}`,
        doc: 'No effect: the worker always uses the installed version of the plugin.',
        recommended: plugin === null ? [] : [plugin.version],
      };
      this.add({ [`${prefix}type`]: type, [`${prefix}plugin.version`]: version });
      if (className !== undefined && plugin === null) this.#setClassMissing(`${prefix}type`, className, plugins.all);
      if (plugin === null) continue;
      const implicit: OptionTable = {
        predicate: { type: 'STRING', default: null, doc: 'The name of a predicate: the transformation applies only where it is true.' },
        negate: { type: 'BOOLEAN', default: false, doc: 'Whether it applies where the predicate is false instead.' },
      };
      const own = Object.entries({ ...plugin.options, ...(list === 'transforms' && implicit) }).toSorted(byImportance);
      this.add(Object.fromEntries(own.map(([name, row], index) => [name, { ...row, group: aliasGroup, order: index + 2 }])), prefix);
      const { type: _type, predicate, negate, ...config } = configWithPrefix(this.#given, prefix);
      this.applyRules(plugin, config, prefix, `${prefix}type`, () => plugin.create(config));
      if (predicate !== undefined && this.#given[`predicates.${predicate.trim()}.type`] === undefined)
        this.addError(`${prefix}predicate`, `${prefix}predicate=${predicate}: predicates.${predicate.trim()}.type is not set`);
      if (negate !== undefined && predicate === undefined && list === 'transforms')
        this.addError(
          `${prefix}type`,
          `Config '${prefix}negate' was provided but there is no config '${prefix}predicate' defining a predicate to be negated.`,
        );
    }
  }

  checkConverter(name: string, plugins: Plugins, isForHeaders: boolean): void {
    const className = this.#given[name];
    if (className === undefined) return;
    const plugin = plugins.converters.find(className.trim());
    if (plugin === null) this.#setClassMissing(name, className, plugins.converters.all);
    else if (isForHeaders ? !plugin.isForHeaders : !plugin.isForRecords)
      this.addError(
        name,
        `Invalid value class ${plugin.name} for configuration ${name}: Not a ${isForHeaders ? 'HeaderConverter' : 'Converter'}`,
      );
  }

  addConverterOptions(name: string, plugins: Plugins, side: string): void {
    const plugin = plugins.converters.find((this.#given[name] ?? '').trim());
    if (plugin === null || this.#rows.get(name)?.result.errors.length !== 0) return;
    for (const [ownName, row] of Object.entries(plugin.options)) {
      const result = checkOption(ownName, row, this.#given[`${name}.${ownName}`] ?? (ownName === 'converter.type' ? side : undefined));
      if (row.group !== undefined) this.#groups.add(row.group);
      this.#rows.set(`${name}.${ownName}`, {
        row,
        definition: definitionOf(`${name}.${ownName}`, { displayName: ownName, ...row }),
        result,
      });
    }
    this.applyRules(plugin, { ...configWithPrefix(this.#given, `${name}.`), 'converter.type': side }, `${name}.`, name);
  }

  /** Call it after the plugin's options were added. What `check` or `create` throws is reported at the setting `place`. */
  applyRules(plugin: OptionRules, config: Config, prefix: string, place: string, create?: () => unknown): void {
    const refused = refusedOptions(plugin, config, prefix);
    for (const { name, message } of refused) this.addError(name, message);
    if (refused.length > 0 || Object.keys(plugin.options).some((name) => this.#rows.get(prefix + name)?.result.errors.length !== 0)) return;
    const owner = prefix === '' ? '' : `${prefix.slice(0, -1)}: `;
    try {
      const problems = plugin.check?.(readOptions(plugin.options, config), config) ?? [];
      for (const { name, message } of problems) this.addError(prefix + name, owner + message);
      if (problems.length === 0) create?.();
    } catch (error) {
      this.addError(place, owner + (error instanceof Error ? error.message : String(error)));
    }
  }

  checkTopics(): void {
    const topics = listOf(this.#given['topics']).filter((topic) => topic !== '');
    const regex = this.#given['topics.regex']?.trim() ?? '';
    const both = (message: string): void => ['topics', 'topics.regex'].forEach((name) => this.addError(name, message));
    if (topics.length > 0 && regex !== '') both('topics and topics.regex are mutually exclusive options, but both are set.');
    if (topics.length === 0 && regex === '') both('Must configure one of topics or topics.regex');
    const deadLetters = this.#given['errors.deadletterqueue.topic.name']?.trim() ?? '';
    if (deadLetters === '') return;
    if (topics.includes(deadLetters))
      this.addError(
        'topics',
        `The DLQ topic '${deadLetters}' may not be included in the list of topics ('topics=[${topics.join(', ')}]') consumed by the connector`,
      );
    if (regex !== '' && this.#rows.get('topics.regex')?.result.errors.length === 0 && linearPattern(regex).matches(deadLetters))
      this.addError(
        'topics.regex',
        `The DLQ topic '${deadLetters}' may not be matched by the regex for the topics ('topics.regex=${regex}') consumed by the connector`,
      );
  }

  /** What a source needs for transactions (KIP-618). */
  checkExactlyOnce({ isExactlyOnce, definesTransactions }: SourceConnector, isEnabled: boolean): void {
    const isSupported = typeof isExactlyOnce === 'function' ? isExactlyOnce(this.#given) : isExactlyOnce === true;
    const given = (name: string): string => this.#given[name]?.trim().toLowerCase() ?? '';
    if (given('exactly.once.support') === 'required') {
      if (!isEnabled) this.addError('exactly.once.support', 'This worker does not have exactly-once source support enabled.');
      if (!isSupported)
        this.addError('exactly.once.support', 'The connector does not support exactly-once semantics with the provided configuration.');
    }
    if (given('transaction.boundary') === 'connector' && definesTransactions !== true)
      this.addError(
        'transaction.boundary',
        'The connector does not support connector-defined transaction boundaries with the given configuration.',
      );
  }

  /** `producer.override.` and the like: settings of the connector's own clients. */
  addOverrides(connector: Connector): void {
    const hasDeadLetters = (this.#given['errors.deadletterqueue.topic.name']?.trim() ?? '') !== '';
    const createsTopics = Object.keys(this.#given).some((name) => name.startsWith('topic.creation.'));
    const isSource = connector.kind === 'source';
    if (isSource || hasDeadLetters) this.#addClient('producer.override.', producerTable);
    if (isSource ? createsTopics : hasDeadLetters) this.#addClient('admin.override.', adminTable);
    if (!isSource) this.#addClient('consumer.override.', consumerTable);
  }

  addError(name: string, message: string): void {
    const entry = this.#rows.get(name);
    if (entry === undefined)
      this.#rows.set(name, { row: null, definition: null, result: { name, value: null, text: null, errors: [message] } });
    else entry.result = { ...entry.result, errors: [...entry.result.errors, message] };
  }

  result(className: string): ValidationResult {
    const configs = [...this.#rows].map(([name, { row, definition, result }]): ValidatedOption => ({
      definition,
      value: {
        name,
        value: result.text,
        recommended_values: row?.recommended ?? [],
        errors: result.errors,
        visible: row?.isHidden !== true,
      },
    }));
    return {
      name: className,
      error_count: configs.reduce((sum, { value }) => sum + value.errors.length, 0),
      groups: [...this.#groups],
      configs,
    };
  }

  #addClient(prefix: string, table: SettingsTable): void {
    for (const [name, value] of Object.entries(configWithPrefix(this.#given, prefix))) {
      const setting = table.get(name);
      const { check: _check, required: _required, ...rest } = setting ?? { type: 'STRING', default: null, importance: 'LOW', doc: '' };
      const row: OptionRow = rest as OptionRow;
      const result = checkOption(prefix + name, row, value);
      this.#rows.set(prefix + name, { row, definition: setting === undefined ? null : definitionOf(prefix + name, row), result });
    }
  }

  #setClassMissing(name: string, className: string, installed: readonly Found[]): void {
    const advice = classAdvice(className, installed);
    const entry = this.#rows.get(name);
    if (entry !== undefined)
      entry.result = {
        ...entry.result,
        text: null,
        errors: [
          `Invalid value ${className} for configuration ${name}: Class ${className} could not be found.${advice === null ? '' : ` ${advice}`}`,
        ],
      };
  }
}
