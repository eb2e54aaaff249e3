/**
 * The options of a connector, converter or transformation: rows of a table, from which the types, the validation, the docs and the
 * responses of the REST API come.
 */
import { parseValue, problemMessage, type Importance, type Setting, type SettingType, type SettingValue } from '@millrace/config';
import { ConfigError } from '../errors.js';
import { HIDDEN, quotedValue } from './secrets.js';

export interface OptionRow {
  readonly type: SettingType;
  /** What it does, in one sentence. */
  readonly doc: string;
  /** Null: the option may be left out. Undefined: a value is required. */
  readonly default?: string | number | boolean | null;
  /** Derives the value from other settings if the option is not set, for example from a name that it had earlier. */
  readonly fallback?: (config: Config) => string | undefined;
  /** @internal Leaving the option out is a mode of its own. Users can write that mode as `auto`, and see this as the default. */
  readonly hasAuto?: boolean;
  /** The allowed values in Kafka's notation: `[1,...]`, `[a, b]`, `non-empty string`. */
  readonly check?: string;
  /** Another check. Returns what is wrong, or null. */
  readonly validate?: (value: SettingValue) => string | null;
  /** Default MEDIUM. */
  readonly importance?: Importance;
  /** Where a form shows the option, and how. */
  readonly group?: string;
  readonly order?: number;
  readonly width?: 'NONE' | 'SHORT' | 'MEDIUM' | 'LONG';
  readonly displayName?: string;
  /** Values that a form suggests. */
  readonly recommended?: readonly string[];
  readonly isHidden?: boolean;
}

export type OptionTable = Readonly<Record<string, OptionRow>>;

/** The declared type of a table that several files use: the options that they read, by type. */
export type Rows<Types extends Readonly<Record<string, SettingType>>> = OptionTable & {
  readonly [Name in keyof Types]: OptionRow & { readonly type: Types[Name]; readonly default?: string | number | boolean };
};

interface Types {
  BOOLEAN: boolean;
  INT: number;
  SHORT: number;
  LONG: number;
  DOUBLE: number;
  STRING: string;
  CLASS: string;
  PASSWORD: string;
  LIST: readonly string[];
}

/** The parsed options of a table. An option with the default null can be null. */
export type OptionsOf<Table extends OptionTable> = {
  readonly [Name in keyof Table]: Types[Table[Name]['type']] | (Table[Name] extends { readonly default: null } ? null : never);
};

/** The value of one option after validation. */
export interface OptionResult {
  readonly name: string;
  readonly value: SettingValue;
  /** The value as Kafka prints it. */
  readonly text: string | null;
  readonly errors: string[];
}

export type Config = Readonly<Record<string, string>>;

/** Whether an option with `hasAuto` is in that mode. */
export function isAuto(text: string | null | undefined): boolean {
  return (text ?? 'auto').trim().toLowerCase() === 'auto';
}

/** The text that decides an option. Undefined if its default applies. */
export function givenText(name: string, row: OptionRow, config: Config): string | undefined {
  const written = row.hasAuto === true && isAuto(config[name]) ? undefined : config[name];
  return written ?? row.fallback?.(config);
}

/** Checks one option and returns everything that is wrong with it. */
export function checkOption(name: string, row: OptionRow, given: string | null | undefined): OptionResult {
  if (given === undefined && row.default === undefined)
    return { name, value: null, text: null, errors: [`Missing required configuration "${name}" which has no default value.`] };
  const setting = settingOf(name, row);
  const result = parseValue(setting, given === undefined ? setting.default : given);
  const invalid = (value: string | null, reason: string): OptionResult => {
    const shown = row.type === 'PASSWORD' ? HIDDEN : quotedValue(value ?? 'null');
    const message = problemMessage({ name, value: shown, reason, allowed: null, origin: null });
    return { name, value: null, text: null, errors: [message] };
  };
  if (!result.ok) {
    // As Kafka does, a value that was parsed stays in the response beside its error, and a missing one fails the check too.
    const { check, ...unchecked } = setting;
    const parsed = parseValue(unchecked, given ?? setting.default);
    const failed = invalid(given ?? setting.default, result.reason);
    if (parsed.ok) return { ...failed, value: parsed.parsed.value, text: parsed.parsed.text };
    return check === undefined
      ? failed
      : { ...failed, errors: [...failed.errors, `Invalid value null for configuration ${name}: Value must be non-null`] };
  }
  const { value, text } = result.parsed;
  const reason = row.validate?.(value) ?? null;
  if (reason !== null) return { ...invalid(text, reason), value, text };
  return { name, value, text: row.type === 'PASSWORD' && text !== null ? HIDDEN : text, errors: [] };
}

/** @throws ConfigError that names each wrong option */
export function readOptions<const Table extends OptionTable>(table: Table, config: Config): OptionsOf<Table> {
  const results = Object.entries(table).map(([name, row]) => checkOption(name, row, givenText(name, row, config)));
  const errors = results.flatMap((result) => result.errors);
  if (errors.length > 0) throw new ConfigError(errors.join('\n'));
  return Object.fromEntries(results.map(({ name, value }) => [name, value])) as OptionsOf<Table>;
}

/** The settings that begin with `prefix`, without it. */
export function configWithPrefix(config: Config, prefix: string): Config {
  return Object.fromEntries(
    Object.entries(config).flatMap(([name, value]) => (name.startsWith(prefix) ? [[name.slice(prefix.length), value]] : [])),
  );
}

function settingOf(name: string, row: OptionRow): Setting {
  return {
    name,
    type: row.type,
    default: row.default === undefined || row.default === null ? null : String(row.default),
    importance: row.importance ?? 'MEDIUM',
    doc: row.doc,
    ...(row.check !== undefined && { check: row.check }),
  };
}

export function listOf(text: string | undefined): string[] {
  const trimmed = text?.trim() ?? '';
  return trimmed === '' ? [] : trimmed.split(/\s*,\s*/);
}
