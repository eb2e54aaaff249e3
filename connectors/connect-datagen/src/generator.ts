/**
 * Random values for an Avro schema. The rules are in the property `arg.properties` of a type, with the names of Confluent's Avro random generator:
 * `{"type": "string", "arg.properties": {"regex": "User_[1-9]"}}`.
 */
import { ConfigError, type Data, decimalSchema, type Schema, schemaOf, type SchemaType, timestampSchema } from '@millrace/connect';
import { JsonData, replaceLongFractions, requireDecimal, withScale } from '@millrace/connect/internal';
import { plainText } from '@millrace/text/decimal';

export type AvroJson = string | readonly AvroJson[] | { readonly type: AvroJson; readonly [property: string]: unknown };

export interface GeneratorContext {
  /** Returns a number from 0 up to 1. */
  readonly random: () => number;
  /** The number of the record, from 0. */
  readonly iteration: number;
  readonly nowMs: number;
}

export interface Generator {
  readonly schema: Schema;
  next(context: GeneratorContext): Data;
}

interface Range {
  readonly min?: number;
  readonly max?: number;
}

interface Rules {
  readonly options?: readonly Data[];
  readonly range?: { readonly min?: number | bigint; readonly max?: number | bigint };
  readonly iteration?: {
    readonly start?: number | bigint;
    readonly step?: number | bigint;
    readonly restart?: number | bigint;
    readonly initial?: number | bigint;
  };
  /** The current time. */
  readonly now?: boolean;
  readonly regex?: string;
  readonly length?: number | Range;
  readonly prefix?: string;
  readonly suffix?: string;
  /** How often a boolean is true, from 0 to 1. */
  readonly odds?: number;
}

const ruleNames: ReadonlySet<string> = new Set(['options', 'range', 'iteration', 'now', 'regex', 'length', 'prefix', 'suffix', 'odds']);
const types: Readonly<Record<string, SchemaType>> = {
  boolean: 'boolean',
  bytes: 'bytes',
  double: 'float64',
  enum: 'string',
  float: 'float32',
  int: 'int32',
  long: 'int64',
  string: 'string',
};
const defaultLength: Range = { min: 1, max: 10 };

/** @throws ConfigError */
export function generatorOf(avro: AvroJson): Generator {
  if (typeof avro === 'string') return scalar(avro, {}, []);
  if ('type' in avro) return typed(avro);
  const [only, ...more] = (avro as readonly AvroJson[]).filter((branch) => branch !== 'null');
  if (only === undefined || more.length > 0) throw new ConfigError('The generator supports unions of null and one other type only');
  const { schema, next } = generatorOf(only);
  const canBeNull = avro.length > 1;
  return { schema: { ...schema, isOptional: canBeNull }, next: (context) => (canBeNull && context.random() < 0.5 ? null : next(context)) };
}

type AvroObject = Extract<AvroJson, { readonly type: AvroJson }>;

function typed(avro: AvroObject): Generator {
  const rules = (avro['arg.properties'] ?? {}) as Rules;
  const unknown = Object.keys(rules).find((name) => !ruleNames.has(name));
  if (unknown !== undefined)
    throw new ConfigError(`arg.properties.${unknown}: the generator has no such rule, only ${[...ruleNames].join(', ')}`);
  const { options } = rules;
  if (options !== undefined && !(Array.isArray(options) && options.length > 0))
    throw new ConfigError('arg.properties.options: expected a list with at least one value');
  const generator = avro['logicalType'] === 'decimal' ? decimal(avro, rules) : byType(avro, replaceLongFractions(rules, Number) as Rules);
  const { schema } = generator;
  if (options === undefined || !(['struct', 'array', 'map'].includes(schema.type) || avro['logicalType'] === 'decimal')) return generator;
  const json = new JsonData({ isNumeric: true, usesDefaults: false });
  return { schema, next: nextScalar(schema.type, { options: options.map((option) => json.fromJson(schema, option)) }) };
}

/** Counts in units of the last digit, so that each value has exactly the scale. */
function decimal(avro: AvroObject, { range }: Rules): Generator {
  const { scale = 0, precision = 9 } = avro as { readonly scale?: number; readonly precision?: number };
  const schema = decimalSchema(scale);
  const unitsOf = (value: number | bigint): bigint => {
    const tenths = withScale(requireDecimal(String(value)), scale + 1).unscaled;
    return (tenths + (tenths < 0n ? -4n : 5n)) / 10n;
  };
  const [min, max] = [unitsOf(range?.min ?? 0), range?.max === undefined ? 10n ** BigInt(precision) : unitsOf(range.max)];
  return {
    schema,
    next(context) {
      return plainText({ unscaled: wideBetween(min, max, context), scale });
    },
  };
}

function byType(avro: AvroObject, rules: Rules): Generator {
  switch (avro.type) {
    case 'record': {
      const fields = (avro['fields'] as readonly { readonly name: string; readonly type: AvroJson }[]).map((field) => ({
        name: field.name,
        ...generatorOf(field.type),
      }));
      return {
        schema: schemaOf('struct', { name: avro['name'] as string, fields: fields.map(({ name, schema }) => ({ name, schema })) }),
        next: (context) => Object.fromEntries(fields.map(({ name, next }) => [name, next(context)])),
      };
    }
    case 'array': {
      const { schema, next } = generatorOf(avro['items'] as AvroJson);
      return {
        schema: schemaOf('array', { valueSchema: schema }),
        next: (context) => Array.from({ length: lengthOf(rules, context) }, () => next(context)),
      };
    }
    case 'map': {
      const { schema, next } = generatorOf(avro['values'] as AvroJson);
      return {
        schema: schemaOf('map', { keySchema: schemaOf('string'), valueSchema: schema }),
        next: (context) => Object.fromEntries(Array.from({ length: lengthOf(rules, context) }, () => [letters(8, context), next(context)])),
      };
    }
    default: {
      if (typeof avro.type !== 'string') return generatorOf(avro.type);
      const generator = scalar(avro.type, rules, (avro['symbols'] ?? []) as readonly string[]);
      if (avro['logicalType'] !== 'timestamp-millis') return generator;
      const isRuled = Object.keys(rules).length > 0;
      return { schema: timestampSchema(), next: (context) => new Date(isRuled ? Number(generator.next(context)) : context.nowMs) };
    }
  }
}

function scalar(name: string, rules: Rules, symbols: readonly string[]): Generator {
  const type = types[name];
  if (type === undefined)
    throw new ConfigError(`The generator has no type ${name}, only record, array, map, ${Object.keys(types).join(', ')}`);
  return { schema: schemaOf(type), next: nextScalar(type, name === 'enum' ? { options: symbols, ...rules } : rules) };
}

function nextScalar(type: SchemaType, rules: Rules): (context: GeneratorContext) => Data {
  const { options, range, iteration, now, regex, odds = 0.5, prefix = '', suffix = '' } = rules;
  const asType = (value: Data): Data => (type === 'string' && typeof value !== 'object' ? `${prefix}${value}${suffix}` : value);
  if (options !== undefined) return ({ random }) => asType(options[Math.floor(random() * options.length)] ?? null);
  if (now === true) return ({ nowMs }) => asType(nowMs);
  if (iteration !== undefined) {
    const { start = 0, restart, step = 1, initial = start } = iteration;
    if (type === 'boolean') return (context) => Boolean(start) === (context.iteration % 2 === 0);
    const isWhole = [start, step, initial, restart ?? 0].every((one) => Number.isInteger(Number(one)));
    const stepsTo = (end: number | bigint): number =>
      Math.ceil((isWhole ? Number(BigInt(end) - BigInt(start)) : Number(end) - Number(start)) / Number(step)) || 0;
    const [skipped, count] = [stepsTo(initial), restart === undefined ? Infinity : stepsTo(restart)];
    if (count < 1 || !Number.isFinite(skipped)) throw new ConfigError('arg.properties.iteration: step must lead from start to restart');
    return (context) => {
      const steps = (skipped + context.iteration) % count;
      return asType(isWhole ? narrow(BigInt(start) + BigInt(step) * BigInt(steps)) : Number(start) + Number(step) * steps);
    };
  }
  switch (type) {
    case 'boolean':
      return ({ random }) => random() < odds;
    case 'string': {
      const parts = regex === undefined ? null : partsOf(regex);
      return (context) => prefix + (parts === null ? letters(lengthOf(rules, context), context) : textOf(parts, context)) + suffix;
    }
    case 'bytes':
      return (context) => Uint8Array.from({ length: lengthOf(rules, context) }, () => between({ min: 0, max: 256 }, context));
    case 'float32':
    case 'float64': {
      const { min = 0, max = 1 } = range ?? {};
      return ({ random }) => Number(min) + random() * (Number(max) - Number(min));
    }
    default: {
      const { min = 0, max = 2 ** 31 } = range ?? {};
      if (typeof min === 'number' && typeof max === 'number') return (context) => between({ min, max }, context);
      return (context) => narrow(wideBetween(BigInt(min), BigInt(max), context));
    }
  }
}

function wideBetween(min: bigint, max: bigint, { random }: GeneratorContext): bigint {
  return max > min ? min + (((max - min) * BigInt(Math.floor(random() * 2 ** 53))) >> 53n) : min;
}

/** Connect has a bigint only beyond ±2^53. */
function narrow(value: bigint): number | bigint {
  return Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

/** A whole number from `min` up to `max`, without `max`. */
function between({ min = 0, max = min + 1 }: Range, { random }: GeneratorContext): number {
  return min + Math.floor(random() * Math.max(1, max - min));
}

function lengthOf({ length = defaultLength }: Rules, context: GeneratorContext): number {
  return typeof length === 'number' ? length : between(length, context);
}

function letters(length: number, context: GeneratorContext): string {
  return textOf([{ characters: LOWERCASE, min: length, max: length }], context);
}

/** Characters of which one is chosen for each repetition. */
interface Part {
  readonly characters: string;
  readonly min: number;
  readonly max: number;
}

const LOWERCASE = 'abcdefghijklmnopqrstuvwxyz';
const classes: Readonly<Record<string, string>> = {
  '\\d': '0123456789',
  '\\w': `${LOWERCASE}${LOWERCASE.toUpperCase()}0123456789_`,
  '.': LOWERCASE,
};
const MAX_REPETITIONS = 10;

/** Reads the part of regular expressions that makes sense for values: characters, classes and repetitions. */
function partsOf(regex: string): readonly Part[] {
  const parts: Part[] = [];
  const pattern = /(\\.|\[(?!\^)(?:\\.|[^\]])+\]|[^[\](){}*+?|^$])(?:\{(\d+)(?:(,)(\d*))?\}|([*+?]))?/gy;
  for (let match = pattern.exec(regex); match !== null; match = pattern.exec(regex)) {
    const [, atom = '', from, comma, to, sign] = match;
    const min = from === undefined ? (sign === '*' || sign === '?' ? 0 : 1) : Number(from);
    const open = sign === '*' || sign === '+' || (comma !== undefined && to === '');
    const max = open ? min + MAX_REPETITIONS : to !== undefined ? Number(to) : sign === '?' ? 1 : min;
    parts.push({ characters: charactersOf(atom), min, max });
    if (pattern.lastIndex === regex.length) return parts;
  }
  throw new ConfigError(`regex=${regex}: the generator supports characters, classes such as [a-z], and repetitions such as {1,3}`);
}

function charactersOf(atom: string): string {
  if (classes[atom] !== undefined) return classes[atom];
  if (!atom.startsWith('[')) return atom.replace(/^\\/, '');
  return atom
    .slice(1, -1)
    .replace(/(\\.|[^\\])-(\\.|[^\\])|\\[dw]|\\(.)/g, (found, first: string | undefined, last: string, single: string) => {
      if (classes[found] !== undefined) return classes[found];
      if (first === undefined) return single;
      const [start, end] = [first, last].map((character) => character.replace(/^\\/, '').codePointAt(0)!) as [number, number];
      return String.fromCodePoint(...Array.from({ length: Math.max(0, end - start + 1) }, (_, index) => start + index));
    });
}

function textOf(parts: readonly Part[], context: GeneratorContext): string {
  return parts
    .map(({ characters, min, max }) =>
      Array.from(
        { length: between({ min, max: max + 1 }, context) },
        () => characters[between({ min: 0, max: characters.length }, context)],
      ).join(''),
    )
    .join('');
}
