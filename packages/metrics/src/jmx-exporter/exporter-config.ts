/** Reads the YAML file of the Prometheus JMX exporter. */
import { JavaReplacement } from '@millrace/config/patterns';
import { parse } from 'yaml';
import { JavaPattern } from './java-pattern.js';
import { ObjectNamePattern, parseObjectName } from './object-name.js';

export interface ExporterConfig {
  readonly lowercaseOutputName: boolean;
  readonly lowercaseOutputLabelNames: boolean;
  /** Null: all MBeans. */
  readonly include: readonly ObjectNamePattern[] | null;
  readonly exclude: readonly ObjectNamePattern[];
  /** Attributes to leave out, by `canonicalName`. */
  readonly excludedAttributes: ReadonlyMap<string, ReadonlySet<string>>;
  readonly rules: readonly Rule[];
}

export interface Rule {
  /** Null matches everything. */
  readonly pattern: JavaPattern | null;
  /** Null builds the name from the MBean's. */
  readonly name: JavaReplacement | null;
  readonly type: 'counter' | 'gauge' | 'untyped';
  readonly help: JavaReplacement | null;
  readonly labels: readonly { readonly name: JavaReplacement; readonly value: JavaReplacement }[];
  /** Null takes the attribute's value. */
  readonly value: JavaReplacement | null;
  readonly valueFactor: number;
  readonly attrNameSnakeCase: boolean;
  /** `cache: true` hides the value from the pattern. */
  readonly hidesValue: boolean;
}

/** An error in the file, in one sentence that names the setting. */
export class ExporterConfigError extends Error {
  override readonly name = 'ExporterConfigError';
}

type YamlMap = Readonly<Record<string, unknown>>;

/** @throws ExporterConfigError */
export function readExporterConfig(text: string): ExporterConfig {
  const file = mapOf(parseYaml(text) ?? {}, 'the file');
  refuse(file);
  const names = (...keys: string[]): ObjectNamePattern[] | null => {
    const key = keys.find((one) => one in file);
    if (key === undefined) return null;
    return listOf(file[key], key).map((name, at) => checked(`${key}[${at}]`, () => new ObjectNamePattern(textOf(name, `${key}[${at}]`))));
  };
  return {
    lowercaseOutputName: flagOf(file, 'lowercaseOutputName'),
    lowercaseOutputLabelNames: flagOf(file, 'lowercaseOutputLabelNames'),
    include: names('includeObjectNames', 'whitelistObjectNames'),
    exclude: names('excludeObjectNames', 'blacklistObjectNames') ?? [],
    excludedAttributes: new Map(
      Object.entries(mapOf(file['excludeObjectNameAttributes'] ?? {}, 'excludeObjectNameAttributes')).map(([name, attributes]) => {
        const place = `excludeObjectNameAttributes.${name}`;
        return [canonicalName(name), new Set(listOf(attributes, place).map((attribute) => textOf(attribute, place)))] as const;
      }),
    ),
    rules:
      'rules' in file
        ? listOf(file['rules'], 'rules').map((rule, at) => readRule(mapOf(rule, `rules[${at}]`), `rules[${at}]`))
        : [readRule({}, '')],
  };
}

/** The same for names that differ only in the order of their properties. */
export function canonicalName(name: string): string {
  const { domain, properties } = parseObjectName(name);
  return `${domain}:${[...properties]
    .map(([key, value]) => `${key}=${value}`)
    .toSorted()
    .join(',')}`;
}

function parseYaml(text: string): unknown {
  try {
    // The Java agent reads YAML 1.1, and the last of equal keys counts.
    return parse(text, { version: '1.1', uniqueKeys: false, logLevel: 'error' });
  } catch (error) {
    throw new ExporterConfigError((error as Error).message.split('\n')[0]!.replace(/:$/, ''), { cause: error });
  }
}

/** Settings that ask for something else than serving the metrics of this process to everybody. */
function refuse(file: YamlMap): void {
  for (const key of ['jmxUrl', 'hostPort'])
    if (key in file) throw new ExporterConfigError(`${key}: the metrics of another process cannot be read. Remove the line`);
  const server = mapOf(file['httpServer'] ?? {}, 'httpServer');
  for (const key of ['authentication', 'ssl'])
    if (key in server) throw new ExporterConfigError(`httpServer.${key} is not supported. Remove it, and protect the port in another way`);
}

function readRule(rule: YamlMap, place: string): Rule {
  const pattern =
    rule['pattern'] === undefined ? null : checked(`${place}.pattern`, () => new JavaPattern(textOf(rule['pattern'], `${place}.pattern`)));
  const replacement = (value: unknown, key: string): JavaReplacement => {
    if (pattern === null) throw new ExporterConfigError(`${place} has ${key}, but no pattern`);
    return checked(`${place}.${key}`, () => new JavaReplacement(textOf(value, `${place}.${key}`), pattern));
  };
  const optional = (key: string): JavaReplacement | null => ((rule[key] ?? '') === '' ? null : replacement(rule[key], key));
  const labels = Object.entries(mapOf(rule['labels'] ?? {}, `${place}.labels`));
  const name = 'name' in rule ? replacement(rule['name'], 'name') : null;
  if (name === null && ('labels' in rule || 'help' in rule)) throw new ExporterConfigError(`${place} has labels or help, but no name`);
  return {
    pattern,
    name,
    type: rule['type'] === 'COUNTER' ? 'counter' : rule['type'] === 'GAUGE' ? 'gauge' : 'untyped',
    help: 'help' in rule ? replacement(rule['help'], 'help') : null,
    labels: labels.map(([key, value]) => ({ name: replacement(key, 'labels'), value: replacement(value, `labels.${key}`) })),
    value: optional('value'),
    valueFactor: factorOf(rule['valueFactor']),
    attrNameSnakeCase: flagOf(rule, 'attrNameSnakeCase', place),
    hidesValue: flagOf(rule, 'cache', place),
  };
}

/** The Java agent ignores a factor that is not a number. */
function factorOf(value: unknown): number {
  const factor = Number(value ?? 1);
  return Number.isNaN(factor) ? 1 : factor;
}

function checked<T>(place: string, run: () => T): T {
  try {
    return run();
  } catch (error) {
    if (error instanceof ExporterConfigError) throw error;
    throw new ExporterConfigError(`${place}: ${(error as Error).message}`, { cause: error });
  }
}

function mapOf(value: unknown, place: string): YamlMap {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as YamlMap;
  throw new ExporterConfigError(`${place}: expected keys with values`);
}

function listOf(value: unknown, place: string): readonly unknown[] {
  if (Array.isArray(value)) return value as unknown[];
  throw new ExporterConfigError(`${place}: expected a list`);
}

function textOf(value: unknown, place: string): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  throw new ExporterConfigError(`${place}: expected a string`);
}

function flagOf(map: YamlMap, key: string, place = ''): boolean {
  const value = map[key] ?? false;
  if (typeof value === 'boolean') return value;
  throw new ExporterConfigError(`${place === '' ? '' : `${place}.`}${key}: expected true or false`);
}
