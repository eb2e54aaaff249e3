/** Parses and checks values against a table, and offers them through getters by type. */
import { parseValue, type ParsedValue } from './parse-value.js';
import type { ConfigProblem } from './problem.js';
import { isSecretSetting } from './secrets.js';
import type { Setting, SettingsTable, SettingValue } from './setting.js';

/** A value that is not parsed yet. */
export interface Given {
  text: string;
  /** See `ConfigProblem.origin`. */
  origin: string | null;
}

/** Getters throw a TypeError for an unknown name or another type, which is a bug and not bad input. */
export interface Settings {
  readonly table: SettingsTable;
  /** Whether a value was given, even if it equals the default. */
  isGiven(name: string): boolean;
  boolean(name: string): boolean;
  /** For INT and SHORT. */
  int(name: string): number;
  intOrNull(name: string): number | null;
  /** For LONG, rounded to the nearest number: the maximum becomes 2^63. */
  long(name: string): number;
  longOrNull(name: string): number | null;
  double(name: string): number;
  /** For STRING, CLASS and PASSWORD. */
  string(name: string): string;
  stringOrNull(name: string): string | null;
  list(name: string): readonly string[];
  listOrNull(name: string): readonly string[] | null;
  /** The value as Kafka prints it. Exact for LONG. */
  text(name: string): string | null;
}

export interface ReadSettings {
  settings: Settings;
  problems: ConfigProblem[];
  /** Names that are not in the table. */
  unknown: string[];
}

const noValue: ParsedValue = { value: null, text: null };

/** Bad values are returned as problems and ignored. */
export function readSettings(table: SettingsTable, given: ReadonlyMap<string, Given>): ReadSettings {
  const values = new Map<string, ParsedValue>();
  const problems: ConfigProblem[] = [];
  const isGiven = new Set<string>();
  for (const setting of table.values()) {
    const entry = given.get(setting.name);
    if (entry === undefined && setting.required === true) problems.push(missing(setting));
    if (entry === undefined) continue;
    const result = parseValue(setting, entry.text);
    if (result.ok) {
      values.set(setting.name, result.parsed);
      isGiven.add(setting.name);
      continue;
    }
    values.set(setting.name, noValue);
    const value = setting.type === 'PASSWORD' ? '[hidden]' : entry.text;
    problems.push({ name: setting.name, value, reason: result.reason, allowed: result.allowed, origin: entry.origin });
  }
  return { settings: settingsOf(table, values, isGiven), problems, unknown: [...given.keys()].filter((name) => !table.has(name)) };
}

/** Settings by their Kafka names, as programs pass them. */
export type SettingValues = Readonly<Record<string, string | number | boolean>>;

/** The option `properties`: an object or a Map. */
export type SettingsInput = SettingValues | ReadonlyMap<string, string | number | boolean>;

/** The values as text. @throws TypeError for a value of another type, which JavaScript callers can pass */
export function settingTexts(values: SettingsInput): Record<string, string> {
  const texts: Record<string, string> = {};
  // `instanceof` would miss a Map from Jest's sandbox.
  const isMap = Object.prototype.toString.call(values) === '[object Map]';
  const entries: Iterable<[unknown, unknown]> = isMap ? (values as ReadonlyMap<unknown, unknown>) : Object.entries(values);
  for (const [name, value] of entries) {
    if (typeof name !== 'string') throw new TypeError(`${String(name)} in properties: expected a string as the name of a setting`);
    if (typeof value !== 'string' && typeof value !== 'number' && typeof value !== 'boolean')
      throw new TypeError(
        `${name}=${isSecretSetting(name) ? '[hidden]' : String(value)} in properties: expected a string, a number or a boolean`,
      );
    texts[name] = String(value);
  }
  return texts;
}

/** Values of a plain record, for `readSettings`. */
export function givenRecord(record: Readonly<Record<string, string>>, origin: string | null = null): Map<string, Given> {
  return new Map(Object.entries(record).map(([name, text]) => [name, { text, origin }]));
}

function missing(setting: Setting): ConfigProblem {
  return {
    name: setting.name,
    value: null,
    reason: `Missing required configuration "${setting.name}" which has no default value.`,
    allowed: null,
    origin: null,
  };
}

function settingsOf(table: SettingsTable, values: Map<string, ParsedValue>, given: ReadonlySet<string>): Settings {
  // A start needs only some of the defaults, so each is parsed when it is read.
  const parsed = (name: string): ParsedValue | undefined => {
    const known = values.get(name);
    const setting = known === undefined ? table.get(name) : undefined;
    if (setting === undefined) return known;
    const result = parseValue(setting, setting.default);
    if (!result.ok) throw new TypeError(`the default of ${name} is invalid: ${result.reason}`);
    values.set(name, result.parsed);
    return result.parsed;
  };
  const find = (name: string): SettingValue => {
    if (!table.has(name)) throw new TypeError(`${name} is not a setting of this table`);
    return parsed(name)?.value ?? null;
  };
  const number = (name: string): number => numberOf(name, find(name));
  const numberOrNull = (name: string): number | null => (find(name) === null ? null : number(name));
  const string = (name: string): string => stringOf(name, find(name));
  const list = (name: string): readonly string[] => listOf(name, find(name));
  return {
    table,
    isGiven: (name) => given.has(name),
    boolean: (name) => booleanOf(name, find(name)),
    int: number,
    intOrNull: numberOrNull,
    long: number,
    longOrNull: numberOrNull,
    double: number,
    string,
    stringOrNull: (name) => (find(name) === null ? null : string(name)),
    list,
    listOrNull: (name) => (find(name) === null ? null : list(name)),
    text: (name) => parsed(name)?.text ?? null,
  };
}

function booleanOf(name: string, value: SettingValue): boolean {
  if (typeof value !== 'boolean') throw new TypeError(`${name} is not a boolean`);
  return value;
}

function numberOf(name: string, value: SettingValue): number {
  if (typeof value !== 'number') throw new TypeError(`${name} is not a number`);
  return value;
}

function stringOf(name: string, value: SettingValue): string {
  if (typeof value !== 'string') throw new TypeError(`${name} is not a string`);
  return value;
}

function listOf(name: string, value: SettingValue): readonly string[] {
  if (value === null || typeof value !== 'object') throw new TypeError(`${name} is not a list`);
  return value;
}
