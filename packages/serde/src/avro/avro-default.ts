/** Defaults of fields, encoded once. Each use decodes them again, so that values never share an array or object. */
import { JsonNumber, type AvroField, type AvroTypeNode, type JsonValue } from '@millrace/schema';
import { isValidDefault } from '@millrace/schema/internal';
import { AvroOutput } from './avro-bytes.js';

/**
 * Undefined if the field has no default, or one that does not fit its type. Stored schemas may have such defaults; they matter only
 * if the field is missing.
 */
export function defaultBytes({ type, defaultValue }: Pick<AvroField, 'type' | 'defaultValue'>): Uint8Array | undefined {
  if (defaultValue === undefined || !isValidDefault(type, defaultValue)) return undefined;
  const output = new AvroOutput(64);
  output.start(0);
  return write(output, type, defaultValue) ? output.finish(0) : undefined;
}

/** Returns false for a symbol that the enum lacks and for a fixed of the wrong length. */
function write(output: AvroOutput, type: AvroTypeNode, value: JsonValue): boolean {
  switch (type.kind) {
    case 'null':
      return true;
    case 'boolean':
      output.byte(value === true ? 1 : 0);
      return true;
    case 'int':
    case 'long':
      output.bigLong(BigInt((value as JsonNumber).text));
      return true;
    case 'float':
      output.float(numberOf(value));
      return true;
    case 'double':
      output.double(numberOf(value));
      return true;
    case 'string':
      output.text(value as string);
      return true;
    case 'bytes':
    case 'fixed': {
      // Each character stands for one byte.
      const bytes = Buffer.from(value as string, 'latin1');
      if (type.kind === 'fixed' && bytes.length !== type.size) return false;
      if (type.kind === 'bytes') output.long(bytes.length);
      output.bytes(bytes);
      return true;
    }
    case 'enum': {
      const index = type.symbols.indexOf(value as string);
      if (index >= 0) output.long(index);
      return index >= 0;
    }
    case 'array': {
      const items = value as readonly JsonValue[];
      return writeBlock(output, items, (item) => write(output, type.items, item));
    }
    case 'map':
      return writeBlock(output, [...(value as ReadonlyMap<string, JsonValue>)], ([name, member]) => {
        output.text(name);
        return write(output, type.values, member);
      });
    case 'union': {
      const index = type.branches.findIndex((branch) => isValidDefault(branch, value));
      output.long(index);
      const branch = type.branches[index];
      return branch !== undefined && write(output, branch, value);
    }
    case 'record':
      return type.fields.every((field) => {
        const members = value as ReadonlyMap<string, JsonValue>;
        const member = members.has(field.name) ? members.get(field.name) : field.defaultValue;
        return member !== undefined && write(output, field.type, member);
      });
  }
}

function writeBlock<T>(output: AvroOutput, items: readonly T[], writeItem: (item: T) => boolean): boolean {
  if (items.length > 0) output.long(items.length);
  const isWritten = items.every(writeItem);
  output.long(0);
  return isWritten;
}

/** NaN and the infinities are strings in JSON. */
function numberOf(value: JsonValue): number {
  return value instanceof JsonNumber ? value.value : Number(value);
}
