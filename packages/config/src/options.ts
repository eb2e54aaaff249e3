/** Tables of client options. Defaults and checks come from the same rows. The meaning of an option is its comment in the type. */
import { editDistance } from '@millrace/text/edit-distance';

export interface OptionRow {
  /** The type as TypeScript writes it. Values of 'number', 'boolean' and 'string' are checked. */
  readonly type: string;
  readonly default?: number | boolean | string;
  /** The smallest number allowed. */
  readonly min?: number;
  /** Kafka's name, if it is not the option's name in dotted form. */
  readonly kafka?: string;
}

export type OptionTable<Options> = { readonly [Name in keyof Options]-?: OptionRow };

/** The allowed names. `kafka` is another name that gets the option as a suggestion, and `typeOf` is what `typeof` must say of a value. */
export type OptionNames<Options> = {
  readonly [Name in keyof Options]-?: { readonly kafka?: string; readonly typeOf?: 'string' | 'number' | 'object' };
};

/** A whole number of at least `min`. @throws RangeError naming the option */
export function checkedNumber(name: string, value: number, min: number): number {
  if (!Number.isSafeInteger(value) || value < min)
    throw new RangeError(`${name}=${valueText(value)}: expected a whole number of at least ${min}`);
  return value;
}

/** The value given for a row of type 'number', or its default. @throws RangeError naming the option */
export function numberOption<Options>(table: OptionTable<Options>, options: Options, name: keyof Options & string): number {
  const { default: fallback, min = 0 } = table[name];
  return checkedNumber(name, (options[name] ?? fallback) as number, min);
}

/** The value given for a row of type 'boolean', or its default. @throws TypeError naming the option */
export function booleanOption<Options>(table: OptionTable<Options>, options: Options, name: keyof Options & string): boolean {
  const value: unknown = options[name] ?? table[name].default;
  if (typeof value !== 'boolean') throw new TypeError(`${name}=${valueText(value)}: expected true or false`);
  return value;
}

/**
 * Checks that `options` is an object and that the table has each of its names. Messages start with `caller`, for example `new Producer()`.
 * Options that ask for a login in a way that no client knows are refused as "not supported yet".
 * @throws TypeError naming the option, with a suggestion for a misspelt one
 */
export function checkOptions<Options>(caller: string, options: unknown, table: OptionTable<Options>): void {
  checkSupported(caller, options);
  for (const [name, value] of Object.entries(options as object)) {
    if (value === undefined || Object.hasOwn(table, name) || isSwitchedOff(name, value)) continue;
    throw unknownOption(caller, name, table);
  }
}

/**
 * `checkOptions` for what does not connect to a broker. `example` shows options that are right.
 * @throws TypeError naming the option, with a suggestion for a misspelt one
 */
export function checkOptionNames<Options>(caller: string, options: unknown, known: OptionNames<Options>, example: string): void {
  checkIsObject(caller, options, example);
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue;
    if (!Object.hasOwn(known, name)) throw unknownOption(caller, name, known);
    const { typeOf } = known[name as keyof Options];
    if (typeOf === undefined || (typeof value === typeOf && value !== null)) continue;
    const given = value === null ? 'null' : withArticle(typeof value);
    throw new TypeError(`${caller}: option '${name}' is ${given}, expected ${withArticle(typeOf)}`);
  }
}

/** Refuses the options of kafkajs that are keys of `replacements`. @throws TypeError that says what to use instead */
export function refuseKafkajsOptions(caller: string, options: unknown, replacements: Readonly<Record<string, string>>): void {
  if (typeof options !== 'object' || options === null) return;
  for (const name of Object.keys(options))
    if (Object.hasOwn(replacements, name))
      throw new TypeError(
        `${caller}: unknown option '${name}'. Coming from kafkajs, use ${replacements[name]}; see docs/porting-from-kafkajs.md`,
      );
}

/** The part of `checkOptions` that needs no table. @throws TypeError */
export function checkSupported(caller: string, options: unknown): void {
  checkIsObject(caller, options, "{ bootstrapServers: 'localhost:9092' }");
  for (const [name, value] of Object.entries(options)) {
    const reason = unsupported.find(({ names }) => names.test(plain(name)))?.reason;
    if (reason !== undefined && value !== undefined && !isSwitchedOff(name, value))
      throw new TypeError(`${caller}: option '${name}' is not supported yet: ${reason}`);
  }
}

function checkIsObject(caller: string, options: unknown, example: string): asserts options is object {
  // A signal in place of { signal } has no names of its own, and would be ignored.
  if (typeof options !== 'object' || options === null || Array.isArray(options) || 'throwIfAborted' in options)
    throw new TypeError(`${caller}: expected an object of options such as ${example}, got ${valueText(options)}`);
}

function unknownOption<Options>(caller: string, name: string, known: OptionNames<Options>): TypeError {
  const similar = similarOption(name, known as Readonly<Record<string, { readonly kafka?: string }>>);
  return new TypeError(
    similar === undefined
      ? `${caller}: unknown option '${name}'. Known options: ${Object.keys(known).toSorted().join(', ')}`
      : `${caller}: unknown option '${name}'. Did you mean '${similar}'?`,
  );
}

const unsupported: readonly { readonly names: RegExp; readonly reason: string }[] = [
  { names: /^(sasl.+|authentication)/, reason: 'use the option sasl: { mechanism, username, password }' },
];

/** Whether an unsupported option is switched off with `false` or `null`, so that ignoring it changes nothing. */
function isSwitchedOff(name: string, value: unknown): boolean {
  return unsupported.some(({ names }) => names.test(plain(name))) && (value === false || value === null);
}

/** Spelling without dots, dashes, underscores and capitals. */
function plain(name: string): string {
  return name.replace(/[._-]/g, '').toLowerCase();
}

/** The name that an option has in Kafka, unless its row gives another. */
export function dotted(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `.${letter.toLowerCase()}`);
}

/** The name in the table that `name` is probably a misspelling of. */
export function similarOption(name: string, table: Readonly<Record<string, { readonly kafka?: string }>>): string | undefined {
  const given = plain(name);
  let best: { option: string; distance: number } | undefined;
  for (const [option, { kafka = option }] of Object.entries(table)) {
    const distance = Math.min(editDistance(given, plain(option)), editDistance(given, plain(kafka)));
    if (distance <= Math.max(2, given.length / 4) && distance < (best?.distance ?? Infinity)) best = { option, distance };
  }
  return best?.option;
}

/** A value as errors show it: short, without the login of a URL, and with its type where that is the mistake. */
export function valueText(value: unknown): string {
  if (typeof value === 'string') {
    const text = value.replace(/:\/\/.*@/s, '://…@');
    return text.length > 60 ? `'${text.slice(0, 60)}…'` : `'${text}'`;
  }
  if (typeof value === 'function') return 'a function';
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) return value.length === 0 ? 'an empty list' : 'a list';
  const name = (value as { constructor?: { name?: unknown } }).constructor?.name;
  if (typeof name === 'string' && name !== 'Object' && name !== '') return withArticle(name);
  const members = Object.keys(value);
  return members.length === 0 ? '{}' : `{ ${members.slice(0, 5).join(', ')}${members.length > 5 ? ', …' : ''} }`;
}

function withArticle(noun: string): string {
  return `${/^[aeiou]/i.test(noun) ? 'an' : 'a'} ${noun}`;
}
