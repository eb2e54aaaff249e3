/**
 * Generates the functions that read and write records. Generated code gives all objects of a schema the same shape and each field its
 * own call site; a loop over the fields takes several times as long. Names enter the code only as JSON strings, so a schema cannot
 * inject code.
 */
import { hasMembers } from '@millrace/serialization';
import { mismatch, ValueError } from '../serde-error.js';
import type { AvroInput, AvroOutput } from './avro-bytes.js';

export type Read = (input: AvroInput) => unknown;
export type Write = (output: AvroOutput, value: unknown) => void;

/** A field of the returned record. `source` is the index of the value among those read, or a function that returns the default. */
export interface ReadMember {
  readonly name: string;
  readonly source: number | (() => unknown);
}

/** Calls all `reads` in order, because each of them must consume its bytes. Results that no member uses are dropped. */
export function recordReader(reads: readonly Read[], members: readonly ReadMember[]): Read {
  const defaults = members.map(({ source }) => source);
  const body = `
    const [${list('r', reads)}] = reads;
    const [${list('d', members)}] = defaults;
    return (input) => {
      input.enterRecord();
      ${reads.map((_, index) => `const v${index} = r${index}(input);`).join('\n')}
      input.leaveRecord();
      return { ${members.map(({ name, source }, index) => `${key(name)}: ${typeof source === 'number' ? `v${source}` : `d${index}()`}`).join(', ')} };
    };`;
  // oxlint-disable-next-line typescript/no-implied-eval -- see above
  return new Function('reads', 'defaults', body)(reads, defaults) as Read;
}

export interface WriteField {
  readonly name: string;
  readonly write: Write;
  /** Written if the value does not have the field; undefined if the field is required. */
  readonly defaultBytes: Uint8Array | undefined;
}

export function recordWriter(label: string, fields: readonly WriteField[]): Write {
  const writes = fields.map(({ write }) => write);
  const defaults = fields.map(({ defaultBytes }) => defaultBytes);
  const body = `
    const [${list('w', fields)}] = writes;
    const [${list('d', fields)}] = defaults;
    return (output, value) => {
      if (typeof value !== 'object' || value === null || value.constructor !== Object) checkObject(value);
      let at = 0;
      let usesDefault = false;
      output.enterRecord();
      try {
        ${fields.map((field, index) => fieldCode(field, index)).join('\n')}
      } catch (error) {
        throw within(error, at);
      }
      if (usesDefault) checkMembers(value);
      output.leaveRecord();
    };`;
  const names = new Set(fields.map(({ name }) => name));
  const within = (error: unknown, at: number) => (error instanceof ValueError ? error.within(fields[at]?.name ?? '') : error);
  const checkMembers = (value: object) => {
    const unknown = Object.keys(value).find((name) => !names.has(name));
    if (unknown === undefined) return;
    const missing = fields.filter(({ name }) => memberOf(value, name) === undefined).map(({ name }) => name);
    throw new ValueError([unknown], `${label} has no field ${unknown}, and ${missing.join(', ')} is missing`);
  };
  const checkObject = (value: unknown) => {
    if (!hasMembers(value) && !hasGetterFor(value, fields)) throw mismatch(label, value);
  };
  // oxlint-disable-next-line typescript/no-implied-eval -- see above
  const compile = new Function('writes', 'defaults', 'within', 'checkObject', 'checkMembers', 'ownMember', body);
  return compile(writes, defaults, within, checkObject, checkMembers, ownMember) as Write;
}

/** Reads a field as the generated code does. */
export function memberOf(value: object, name: string): unknown {
  return name in Object.prototype ? ownMember(value, name) : (value as Readonly<Record<string, unknown>>)[name];
}

/** An instance of a class may have its fields as getters. The `size` of a Map and the `length` of an array are not fields. */
function hasGetterFor(value: unknown, fields: readonly WriteField[]): boolean {
  if (typeof value !== 'object' || value === null || Symbol.iterator in value || 'then' in value) return false;
  return fields.some(({ name }) => memberOf(value, name) !== undefined);
}

function fieldCode({ name, defaultBytes }: WriteField, index: number): string {
  // Every object inherits members such as `constructor`: they are not the value's own.
  const member = name in Object.prototype ? `ownMember(value, ${JSON.stringify(name)})` : `value[${JSON.stringify(name)}]`;
  if (defaultBytes === undefined) return `at = ${index}; w${index}(output, ${member});`;
  return `at = ${index}; const v${index} = ${member};
    if (v${index} === undefined) { usesDefault = true; output.bytes(d${index}); } else w${index}(output, v${index});`;
}

function ownMember(value: object, name: string): unknown {
  return Object.hasOwn(value, name) ? (value as Readonly<Record<string, unknown>>)[name] : undefined;
}

function list(prefix: string, items: readonly unknown[]): string {
  return items.map((_, index) => `${prefix}${index}`).join(', ');
}

/** `__proto__: value` would set the prototype; a computed name is a member like any other. */
function key(name: string): string {
  return name === '__proto__' ? `[${JSON.stringify(name)}]` : JSON.stringify(name);
}
