/**
 * Avro's JSON encoding, which Confluent's console tools print and read: `{"total":{"double":1.5},"raw":"\u00FF"}`. Values of a union name
 * their branch, and bytes are text with one character per byte. When reading, the name of the branch may be left out.
 */
import type { AvroTypeNode } from '@millrace/schema';
import { JsonNumber, plainJson, type Json } from '@millrace/text';
import { doubleText, floatText } from '@millrace/text/java-numbers';
import type { AvroBase } from '../avro/logical-types/logical-types.js';
import { ValueError } from '../serde-error.js';
import {
  checkTypedString,
  fitsReadable,
  logicalBase,
  logicalJson,
  logicalOf,
  type LogicalForm,
  type LogicalReading,
} from './logical-json.js';
import { floatingOf, integerOf, within } from './numbers.js';

const notFinite: ReadonlySet<Json> = new Set(['NaN', 'Infinity', '-Infinity']);

/** A value of the Avro deserializer with `logicalTypes: 'none'`, `long: 'auto'` and `unions: 'named'`. */
export function toAvroJson(type: AvroTypeNode, value: unknown, form: LogicalForm): string {
  const logical = logicalOf(type);
  const converted = logical && logicalJson(logical, value as AvroBase, form);
  if (converted !== undefined) return converted;
  switch (type.kind) {
    case 'null':
      return 'null';
    case 'boolean':
    case 'int':
    case 'long':
      return String(value);
    case 'float':
    case 'double':
      if (!Number.isFinite(value)) return JSON.stringify(String(value));
      return type.kind === 'float' ? floatText(value as number) : doubleText(value as number);
    case 'bytes':
    case 'fixed':
      return JSON.stringify(Buffer.from(value as Uint8Array).toString('latin1'));
    case 'string':
    case 'enum':
      return JSON.stringify(value);
    case 'array':
      return `[${(value as unknown[]).map((item) => toAvroJson(type.items, item, form)).join(',')}]`;
    case 'map':
      return object(Object.entries(value as object).map(([key, member]) => [key, toAvroJson(type.values, member, form)]));
    case 'record':
      return object(type.fields.map((field) => [field.name, toAvroJson(field.type, (value as Record<string, unknown>)[field.name], form)]));
    case 'union': {
      if (value === null) return 'null';
      const [[name, member] = ['', null]] = Object.entries(value as object);
      const branch = type.branches.find((candidate) => branchName(candidate) === name);
      if (branch === undefined) throw new ValueError([], `the schema has no branch ${name} in this union`);
      return object([[name, toAvroJson(branch, member, form)]]);
    }
  }
}

function object(members: readonly (readonly [name: string, json: string])[]): string {
  return `{${members.map(([name, json]) => `${JSON.stringify(name)}:${json}`).join(',')}}`;
}

/** A value for the Avro serializer with the same options. What does not fit the type stays as it is, for the serializer to refuse. */
export function fromAvroJson(type: AvroTypeNode, json: Json, reading: LogicalReading): unknown {
  const logical = logicalOf(type);
  const base = logical && logicalBase(logical, json, reading);
  if (base !== undefined) return base;
  switch (type.kind) {
    case 'int':
    case 'long':
      if (type.kind === 'long' && typeof json === 'string' && /^-?\d{1,19}$/.test(json)) return BigInt(json);
      return json instanceof JsonNumber ? wholeNumber(json, type.kind) : plainJson(json);
    case 'float':
    case 'double':
      if (json instanceof JsonNumber) return floatingOf(json, type.kind);
      return notFinite.has(json) ? Number(json) : plainJson(json);
    case 'bytes':
    case 'fixed':
      return typeof json === 'string' ? bytesOf(json) : plainJson(json);
    case 'string':
      checkTypedString(type, json, reading);
      return plainJson(json);
    case 'array':
      return Array.isArray(json)
        ? json.map((item, index) => within(index, () => fromAvroJson(type.items, item, reading)))
        : plainJson(json);
    case 'map':
      return json instanceof Map ? members(json, reading, () => type.values) : plainJson(json);
    case 'record': {
      if (!(json instanceof Map)) return plainJson(json);
      const known = new Map(type.fields.map((field) => [field.name, field.type]));
      const unknown = [...json.keys()].filter((name) => !known.has(name));
      if (unknown.length > 0)
        throw new ValueError([], `${type.name.full} has no field ${unknown.join(', ')}: it has ${[...known.keys()].join(', ')}`);
      return members(json, reading, (name) => known.get(name)!);
    }
    case 'union':
      return fromUnion(type.branches, json, reading);
    default:
      return plainJson(json);
  }
}

function members(json: ReadonlyMap<string, Json>, reading: LogicalReading, typeOf: (name: string) => AvroTypeNode): object {
  return Object.fromEntries(Array.from(json, ([name, member]) => [name, within(name, () => fromAvroJson(typeOf(name), member, reading))]));
}

function wholeNumber(json: JsonNumber, kind: 'int' | 'long'): number | bigint {
  const integer = integerIn(json, kind);
  if (integer === null) throw new ValueError([], `expected ${kind}, got ${json.text}`);
  return Number.isSafeInteger(Number(integer)) ? Number(integer) : integer;
}

function integerIn(json: JsonNumber, kind: 'int' | 'long'): bigint | null {
  const integer = integerOf(json);
  return integer !== null && BigInt.asIntN(kind === 'int' ? 32 : 64, integer) === integer ? integer : null;
}

function bytesOf(text: string): Uint8Array {
  const wide = /[\u0100-\u{10FFFF}]/u.exec(text);
  if (wide !== null) throw new ValueError([], `expected bytes as characters from \\u0000 to \\u00FF, got ${JSON.stringify(wide[0])}`);
  return Buffer.from(text, 'latin1');
}

function fromUnion(branches: readonly AvroTypeNode[], json: Json, reading: LogicalReading): unknown {
  if (json === null) return null;
  if (json instanceof Map && json.size === 1) {
    const named = branches.find((branch) => json.has(branchName(branch)));
    if (named !== undefined) return members(json, reading, () => named);
  }
  const bare = bareBranch(
    branches.filter(({ kind }) => kind !== 'null'),
    json,
  );
  return bare === undefined ? plainJson(json) : { [branchName(bare)]: fromAvroJson(bare, json, reading) };
}

function bareBranch(branches: readonly AvroTypeNode[], json: Json): AvroTypeNode | undefined {
  if (branches.length === 1) return branches[0];
  const readable = branches.filter((branch) => {
    const logical = logicalOf(branch);
    return logical !== undefined && fitsReadable(logical, json);
  });
  const possible = branches.filter((branch) => mayBe(branch, json));
  // Any word could be the bytes of a decimal, so a branch that takes it as it is written comes first.
  const isWord = typeof json === 'string' && !/\p{Cc}/u.test(json);
  const fitting = possible.filter((branch) => !isWord || logicalOf(branch) === undefined || readable.includes(branch));
  const best = fitting.find((branch) => isLossless(branch, json)) ?? fitting.find(({ kind }) => kind === 'double');
  return best ?? fitting[0] ?? readable[0] ?? possible[0];
}

/** Whether JSON without the name of a branch can be meant as this one. */
function mayBe(type: AvroTypeNode, json: Json): boolean {
  switch (type.kind) {
    case 'boolean':
      return typeof json === 'boolean';
    case 'int':
    case 'long':
      return json instanceof JsonNumber && integerIn(json, type.kind) !== null;
    case 'float':
    case 'double':
      return json instanceof JsonNumber || notFinite.has(json);
    case 'enum':
      return typeof json === 'string' && type.symbols.includes(json);
    case 'fixed':
      return typeof json === 'string' && json.length === type.size;
    case 'string':
    case 'bytes':
      return typeof json === 'string';
    case 'array':
      return Array.isArray(json);
    case 'map':
      return json instanceof Map;
    case 'record':
      return json instanceof Map && [...json.keys()].every((name) => type.fields.some((field) => field.name === name));
    default:
      return false;
  }
}

/** Floating-point branches round, so any other branch that fits is better. */
function isLossless({ kind }: AvroTypeNode, json: Json): boolean {
  return kind !== 'float' && kind !== 'double' && (!(json instanceof JsonNumber) || json.isInteger);
}

export function branchName(type: AvroTypeNode): string {
  return 'name' in type ? type.name.full : type.kind;
}
