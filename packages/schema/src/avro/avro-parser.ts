import { doubleText } from '@millrace/text/java-numbers';
import { isJsonArray, isJsonObject, JsonNumber, type JsonObject, type JsonValue } from '../json/json-value.js';
import { parseJson } from '../json/json-parser.js';
import { MAX_NESTING_DEPTH } from '../limits.js';
import { SchemaError } from '../schema-error.js';
import { isValidDefault } from './avro-default.js';
import { avroDefinitionText, avroText } from './avro-text.js';
import {
  type AvroField,
  type AvroName,
  avroName,
  type AvroNamedType,
  type AvroPrimitiveKind,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  branchName,
  isNamed,
  primitiveKinds,
} from './avro-type.js';

const typeAttributes: ReadonlySet<string> = new Set([
  'doc',
  'fields',
  'items',
  'name',
  'namespace',
  'size',
  'symbols',
  'values',
  'type',
  'aliases',
]);
const enumAttributes: ReadonlySet<string> = new Set([...typeAttributes, 'default']);
const fieldAttributes: ReadonlySet<string> = new Set(['default', 'doc', 'name', 'order', 'type', 'aliases']);

export interface AvroParserOptions {
  /** Apply all rules for new schemas: names are ASCII, namespaces are valid, defaults fit their types. */
  readonly strict: boolean;
}

/**
 * Parses Avro schemas (specification 1.12). A schema may use the names that earlier schemas defined.
 *
 * @throws SchemaError with a JSON path
 */
export class AvroParser {
  readonly #names = new Map<string, AvroNamedType>();
  readonly #rule: NameRule;
  readonly #strict: boolean;
  /** Records whose fields are being parsed. */
  readonly #enclosing = new Set<AvroNamedType>();
  /** Names that are used before their definition. They are resolved at the end. */
  #forward: { name: AvroName; place: string; assign: (type: AvroType) => void }[] = [];
  /** Names that are defined twice, which is allowed if both definitions are equal. */
  #again: { known: AvroNamedType; type: AvroNamedType; place: string }[] = [];
  #unions: { union: AvroUnion; place: string }[] = [];
  #defaults: { field: AvroField; place: string }[] = [];

  constructor(options: AvroParserOptions) {
    this.#strict = options.strict;
    this.#rule = options.strict ? 'ascii' : 'unicode';
  }

  parse(text: string): AvroType {
    const json = parseJson(text, { takesComments: true });
    let root: AvroType | undefined;
    this.#type(json, '$', undefined, 0, (type) => (root = type));
    for (const { name, place, assign } of this.#forward) assign(this.#defined(name, place));
    for (const { union, place } of this.#unions) checkBranches(union, place);
    const texts = new Map<AvroNamedType, string>();
    for (const { known, type, place } of this.#again) {
      const text = texts.get(known) ?? avroDefinitionText(known);
      texts.set(known, text);
      if (text !== avroDefinitionText(type)) throw new SchemaError('INVALID_SCHEMA', place, `Can't redefine: ${type.name.full}`);
    }
    if (this.#strict) this.#checkDefaults();
    this.#forward = [];
    this.#again = [];
    this.#unions = [];
    this.#defaults = [];
    if (root === undefined) throw new SchemaError('INVALID_SCHEMA', '$', 'Cannot parse <null> schema');
    return root;
  }

  #type(json: JsonValue | undefined, place: string, namespace: string | undefined, depth: number, assign: (type: AvroType) => void): void {
    if (depth > MAX_NESTING_DEPTH) throw new SchemaError('LIMIT_EXCEEDED', place, `Types are nested deeper than ${MAX_NESTING_DEPTH}`);
    if (typeof json === 'string') this.#reference(json, place, namespace, assign);
    else if (isJsonArray(json)) assign(this.#union(json, place, namespace, depth));
    else if (isJsonObject(json)) this.#object(json, place, namespace, depth, assign);
    else throw new SchemaError('INVALID_SCHEMA', place, 'Expected a type: a name, an object or an array of types');
  }

  #reference(text: string, place: string, namespace: string | undefined, assign: (type: AvroType) => void): void {
    if (primitiveKinds.has(text)) return assign({ kind: text as AvroPrimitiveKind, props: new Map() });
    const name = avroName(text, namespace);
    const known = this.#names.get(name.full) ?? this.#withoutNamespace(text);
    if (known !== undefined) return assign(known);
    this.#forward.push({ name: text.includes('.') ? name : { ...name, name: text }, place, assign });
  }

  /**
   * Avro also tries a name without the namespace it stands in, but only among types whose definition is complete. The parser is
   * lenient about that with stored schemas, which must stay readable.
   */
  #withoutNamespace(text: string): AvroNamedType | undefined {
    const type = this.#names.get(text);
    return this.#strict && type !== undefined && this.#enclosing.has(type) ? undefined : type;
  }

  #defined(name: AvroName, place: string): AvroNamedType {
    const type = this.#names.get(name.full) ?? (this.#strict ? undefined : this.#names.get(name.name));
    if (type === undefined) throw new SchemaError('INVALID_REFERENCE', place, `"${name.full}" is not a defined name`);
    return type;
  }

  #union(json: readonly JsonValue[], place: string, namespace: string | undefined, depth: number): AvroUnion {
    const union: AvroUnion = { kind: 'union', branches: [] };
    json.forEach((branch, index) =>
      this.#type(branch, `${place}[${index}]`, namespace, depth + 1, (type) => (union.branches[index] = type)),
    );
    this.#unions.push({ union, place });
    return union;
  }

  #object(json: JsonObject, place: string, namespace: string | undefined, depth: number, assign: (type: AvroType) => void): void {
    const word = json.get('type');
    if (typeof word !== 'string') throw new SchemaError('INVALID_SCHEMA', place, 'No type');
    switch (word) {
      case 'record':
      case 'error':
        return this.#record(json, place, namespace, depth, word === 'error', assign);
      case 'enum':
        return assign(this.#enum(json, place, namespace));
      case 'fixed':
        return assign(this.#fixed(json, place, namespace));
      case 'array':
        return this.#array(json, place, namespace, depth, assign);
      case 'map':
        return this.#map(json, place, namespace, depth, assign);
      default:
        if (primitiveKinds.has(word)) return assign({ kind: word as AvroPrimitiveKind, props: attributes(json, typeAttributes) });
        return this.#reference(word, `${place}.type`, namespace, assign);
    }
  }

  #array(json: JsonObject, place: string, namespace: string | undefined, depth: number, assign: (type: AvroType) => void): void {
    if (!json.has('items')) throw new SchemaError('INVALID_SCHEMA', place, 'Array has no items type');
    this.#type(json.get('items'), `${place}.items`, namespace, depth + 1, (first) => {
      const array = { kind: 'array' as const, items: first, props: attributes(json, typeAttributes) };
      assign(array);
    });
  }

  #map(json: JsonObject, place: string, namespace: string | undefined, depth: number, assign: (type: AvroType) => void): void {
    if (!json.has('values')) throw new SchemaError('INVALID_SCHEMA', place, 'Map has no values type');
    this.#type(json.get('values'), `${place}.values`, namespace, depth + 1, (values) => {
      assign({ kind: 'map', values, props: attributes(json, typeAttributes) });
    });
  }

  #record(
    json: JsonObject,
    place: string,
    namespace: string | undefined,
    depth: number,
    isError: boolean,
    assign: (type: AvroType) => void,
  ): void {
    const name = this.#name(json, place, namespace);
    const fields = json.get('fields');
    if (!isJsonArray(fields)) throw new SchemaError('INVALID_SCHEMA', `${place}.fields`, 'Record has no fields');
    const record: AvroRecord = {
      kind: 'record',
      isError,
      name,
      doc: optionalText(json, 'doc'),
      aliases: this.#aliases(json, place, name),
      fields: [],
      props: attributes(json, typeAttributes),
    };
    this.#define(record, place);
    assign(record);
    const seen = new Set<string>();
    this.#enclosing.add(record);
    fields.forEach((field, index) => this.#field(field, `${place}.fields[${index}]`, record, seen, depth + 1));
    this.#enclosing.delete(record);
  }

  #field(json: JsonValue, place: string, record: AvroRecord, seen: Set<string>, depth: number): void {
    const name = isJsonObject(json) ? json.get('name') : undefined;
    if (!isJsonObject(json) || typeof name !== 'string') throw new SchemaError('INVALID_SCHEMA', place, 'No field name');
    checkName(name, this.#rule, `${place}.name`);
    if (seen.has(name)) throw new SchemaError('INVALID_SCHEMA', `${place}.name`, `Duplicate field ${name} in record ${record.name.full}`);
    seen.add(name);
    if (!json.has('type')) throw new SchemaError('INVALID_SCHEMA', place, 'No field type');
    const index = record.fields.length;
    const aliases = aliasTexts(json, place);
    const order = fieldOrder(json, place);
    // The type of a name that is not defined yet is set later.
    const field: { -readonly [Key in keyof AvroField]: AvroField[Key] } = {
      name,
      type: { kind: 'null', props: new Map() },
      doc: optionalText(json, 'doc'),
      defaultValue: json.get('default'),
      order,
      aliases,
      props: attributes(json, fieldAttributes),
    };
    record.fields[index] = field;
    this.#type(json.get('type'), `${place}.type`, record.name.namespace, depth, (type) => {
      field.type = type;
      field.defaultValue = numericDefault(field.defaultValue, type);
    });
    if (field.defaultValue !== undefined) this.#defaults.push({ field, place: `${place}.default` });
  }

  #enum(json: JsonObject, place: string, namespace: string | undefined): AvroNamedType {
    const name = this.#name(json, place, namespace);
    const symbols = json.get('symbols');
    if (!isJsonArray(symbols)) throw new SchemaError('INVALID_SCHEMA', `${place}.symbols`, 'Enum has no symbols');
    const seen = new Set<string>();
    symbols.forEach((symbol, index) => {
      const at = `${place}.symbols[${index}]`;
      checkName(typeof symbol === 'string' ? symbol : null, this.#rule, at);
      if (seen.has(symbol as string)) throw new SchemaError('INVALID_SCHEMA', at, `Duplicate enum symbol: ${symbol as string}`);
      seen.add(symbol as string);
    });
    const defaultSymbol = optionalText(json, 'default');
    if (defaultSymbol !== undefined && !seen.has(defaultSymbol)) {
      throw new SchemaError(
        'INVALID_SCHEMA',
        `${place}.default`,
        `The Enum Default: ${defaultSymbol} is not in the enum symbol set: [${[...seen].join(', ')}]`,
      );
    }
    return this.#define(
      {
        kind: 'enum',
        name,
        doc: optionalText(json, 'doc'),
        aliases: this.#aliases(json, place, name),
        symbols: [...seen],
        defaultSymbol,
        props: attributes(json, enumAttributes),
      },
      place,
    );
  }

  #fixed(json: JsonObject, place: string, namespace: string | undefined): AvroNamedType {
    const name = this.#name(json, place, namespace);
    const size = json.get('size');
    if (!(size instanceof JsonNumber) || !size.isInteger || size.value > 0x7fffffff)
      throw new SchemaError('INVALID_SCHEMA', `${place}.size`, 'Invalid or no size');
    if (size.value < 0) throw new SchemaError('INVALID_SCHEMA', `${place}.size`, `Malformed data. Length is negative: ${size.text}`);
    return this.#define(
      {
        kind: 'fixed',
        name,
        doc: optionalText(json, 'doc'),
        aliases: this.#aliases(json, place, name),
        size: size.value,
        props: attributes(json, typeAttributes),
      },
      place,
    );
  }

  #name(json: JsonObject, place: string, namespace: string | undefined): AvroName {
    const text = json.get('name');
    if (typeof text !== 'string') throw new SchemaError('INVALID_SCHEMA', place, 'No name in schema');
    const name = avroName(text, optionalText(json, 'namespace') ?? namespace);
    checkName(name.name, this.#rule, `${place}.name`);
    if (this.#strict)
      for (const part of name.namespace?.split('.') ?? [])
        checkName(part, 'ascii', `${place}.${text.includes('.') ? 'name' : 'namespace'}`);
    if (primitiveKinds.has(name.full))
      throw new SchemaError('INVALID_SCHEMA', `${place}.name`, `Schemas may not be named after primitives: ${name.full}`);
    return name;
  }

  #aliases(json: JsonObject, place: string, name: AvroName): AvroName[] {
    const aliases = aliasTexts(json, place).map((text) => avroName(text, name.namespace));
    if (this.#strict) aliases.forEach((alias, index) => checkName(alias.name, 'ascii', `${place}.aliases[${index}]`));
    return [...new Map(aliases.map((alias) => [alias.full, alias])).values()];
  }

  #define<T extends AvroNamedType>(type: T, place: string): T {
    const known = this.#names.get(type.name.full);
    if (known === undefined) this.#names.set(type.name.full, type);
    else this.#again.push({ known, type, place: `${place}.name` });
    return type;
  }

  #checkDefaults(): void {
    for (const { field, place } of this.#defaults) {
      if (field.defaultValue === undefined || isValidDefault(field.type, field.defaultValue)) continue;
      throw new SchemaError('INVALID_SCHEMA', place, `Invalid default for field ${field.name}: not a ${avroText(field.type)}`);
    }
  }
}

function checkBranches(union: AvroUnion, place: string): void {
  const seen = new Set<string>();
  union.branches.forEach((branch, index) => {
    const at = `${place}[${index}]`;
    if (branch.kind === 'union') throw new SchemaError('INVALID_SCHEMA', at, 'Nested union');
    const name = branchName(branch);
    if (seen.has(name)) throw new SchemaError('INVALID_SCHEMA', at, `Duplicate in union: ${isNamed(branch) ? name : branch.kind}`);
    seen.add(name);
  });
}

function attributes(json: JsonObject, without: ReadonlySet<string>): JsonObject {
  return new Map([...json].filter(([key]) => !without.has(key)));
}

function optionalText(json: JsonObject, key: string): string | undefined {
  const value = json.get(key);
  return typeof value === 'string' ? value : undefined;
}

function aliasTexts(json: JsonObject, place: string): string[] {
  const aliases = json.get('aliases');
  if (aliases === undefined) return [];
  if (!isJsonArray(aliases)) throw new SchemaError('INVALID_SCHEMA', `${place}.aliases`, 'aliases not an array');
  const wrong = aliases.findIndex((alias) => typeof alias !== 'string');
  if (wrong >= 0) throw new SchemaError('INVALID_SCHEMA', `${place}.aliases[${wrong}]`, 'alias not a string');
  return [...new Set(aliases as readonly string[])];
}

function fieldOrder(json: JsonObject, place: string): AvroField['order'] {
  const order = json.get('order');
  if (order === undefined) return 'ascending';
  const word = typeof order === 'string' ? order.toLowerCase() : '';
  if (word !== 'ascending' && word !== 'descending' && word !== 'ignore') {
    throw new SchemaError('INVALID_SCHEMA', `${place}.order`, 'order is none of ascending, descending and ignore');
  }
  return word;
}

/** The syntax of Java's `Double.valueOf`, without hexadecimal numbers. */
const javaDouble = /^([+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)[fFdD]?$/;

/** Avro accepts a string as the default of a float or double and stores the number. NaN and the infinities remain strings. */
function numericDefault(value: JsonValue | undefined, type: AvroType): JsonValue | undefined {
  if ((type.kind !== 'float' && type.kind !== 'double') || typeof value !== 'string') return value;
  const text = javaDouble.exec(value.trim())?.[1];
  return text === undefined ? value : new JsonNumber(doubleText(Number(text)));
}

/** `ascii` is the rule of the specification, for new schemas. `unicode` is what Confluent accepts in stored schemas. */
type NameRule = 'ascii' | 'unicode';

const rules: Record<NameRule, { first: RegExp; rest: RegExp }> = {
  ascii: { first: /^[A-Za-z_]/, rest: /^[A-Za-z0-9_]*$/ },
  unicode: { first: /^[\p{L}_]/u, rest: /^[\p{L}\p{Nd}_]*$/u },
};

/** @throws SchemaError with the message of Avro's name validator */
function checkName(name: string | null, rule: NameRule, place: string): void {
  const { first, rest } = rules[rule];
  if (name === null) throw new SchemaError('INVALID_SCHEMA', place, 'Null name');
  if (name === '') throw new SchemaError('INVALID_SCHEMA', place, 'Empty name');
  if (!first.test(name)) throw new SchemaError('INVALID_SCHEMA', place, `Illegal initial character: ${name}`);
  if (!rest.test(name)) throw new SchemaError('INVALID_SCHEMA', place, `Illegal character in: ${name}`);
}
