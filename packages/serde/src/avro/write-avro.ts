/** Compiles an Avro type into a function that writes its values. */
import type { AvroTypeNode } from '@millrace/schema';
import { takesNoBytes } from '@millrace/schema/internal';
import { hasMembers } from '@millrace/serialization';
import { fitsFloat, mismatch, ValueError } from '../serde-error.js';
import { defaultBytes } from './avro-default.js';
import type { AvroTypeOptions } from './avro-options.js';
import { baseOf, logicalValueOf, StoredValue } from './logical-values.js';
import { recordWriter, type Write } from './record-functions.js';
import { UnionBranches } from './union-branches.js';

/** The returned function throws a ValueError with the place of the wrong value. */
export function avroWriter(type: AvroTypeNode, options: AvroTypeOptions): Write {
  return new WriterCompiler(options).writer(type);
}

class WriterCompiler {
  readonly #options: AvroTypeOptions;
  /** By type, so that a record may contain itself. */
  readonly #records = new Map<AvroTypeNode, Write>();
  readonly #empty = new Map<AvroTypeNode, boolean>();

  constructor(options: AvroTypeOptions) {
    this.#options = options;
  }

  writer(type: AvroTypeNode): Write {
    const logical = logicalValueOf(type, this.#options);
    if (logical === undefined) return this.#plain(type);
    const write = type.kind === 'long' ? writeLong : this.#plain(type);
    return (output, value) => write(output, baseOf(logical, value));
  }

  #plain(type: AvroTypeNode): Write {
    switch (type.kind) {
      case 'null':
        return (_output, value) => {
          if (value !== null) throw mismatch('null', value);
        };
      case 'boolean':
        return (output, value) => {
          if (typeof value !== 'boolean') throw mismatch('boolean', value);
          output.byte(value ? 1 : 0);
        };
      case 'int':
        return (output, value) => {
          if (typeof value !== 'number' || value !== (value | 0)) throw mismatch('int', value);
          output.long(value);
        };
      case 'long':
        return this.#long();
      case 'float':
        return (output, value) => {
          if (typeof value !== 'number' || !fitsFloat(value)) throw mismatch('float', value);
          output.float(value);
        };
      case 'double':
        return (output, value) => {
          if (typeof value !== 'number') throw mismatch('double', value);
          output.double(value);
        };
      case 'string':
        return (output, value) => {
          if (typeof value !== 'string') throw mismatch('string', value);
          output.text(value);
        };
      case 'bytes':
        return (output, value) => {
          if (!(value instanceof Uint8Array)) throw mismatch('bytes', value);
          output.long(value.length);
          output.bytes(value);
        };
      case 'fixed':
        return (output, value) => {
          if (!(value instanceof Uint8Array) || value.length !== type.size)
            throw mismatch(`${type.size} bytes of fixed ${type.name.full}`, value);
          output.bytes(value);
        };
      case 'enum':
        return enumWriter(type.name.full, type.symbols);
      case 'array':
        return this.#array(this.writer(type.items), takesNoBytes(type.items, this.#empty));
      case 'map':
        return this.#map(this.writer(type.values));
      case 'union':
        return this.#union(type.branches);
      case 'record':
        return this.#record(type);
    }
  }

  #long(): Write {
    const { long } = this.#options;
    return (output, value) => {
      if (long !== 'bigint' && typeof value === 'number' && Number.isSafeInteger(value)) output.long(value);
      else if (long !== 'number' && typeof value === 'bigint' && BigInt.asIntN(64, value) === value) output.bigLong(value);
      else if (value instanceof StoredValue) writeLong(output, value.base);
      else throw mismatch(long === 'bigint' ? 'a bigint of 64 bits for long' : 'long', value);
    };
  }

  #array(write: Write, hasEmptyItems: boolean): Write {
    return (output, value) => {
      if (!Array.isArray(value)) throw mismatch('array', value);
      if (hasEmptyItems) output.countEmptyItems(value.length);
      let index = 0;
      if (value.length > 0) output.long(value.length);
      try {
        for (; index < value.length; index++) write(output, value[index]);
      } catch (error) {
        throw error instanceof ValueError ? error.within(index) : error;
      }
      output.long(0);
    };
  }

  #map(write: Write): Write {
    return (output, value) => {
      if (!hasMembers(value)) throw mismatch('map (a plain object)', value);
      const names = Object.keys(value);
      let at = '';
      if (names.length > 0) output.long(names.length);
      try {
        for (at of names) {
          output.text(at);
          write(output, value[at]);
        }
      } catch (error) {
        throw error instanceof ValueError ? error.within(at) : error;
      }
      output.long(0);
    };
  }

  #union(types: readonly AvroTypeNode[]): Write {
    const branches = new UnionBranches(types, this.#options);
    const writes = types.map((branch) => this.writer(branch));
    return (output, value) => {
      const index = branches.indexOf(value);
      const write = writes[index];
      if (write === undefined) throw mismatch(branches.expected, value);
      output.long(index);
      if (!branches.areNamed || value === null) return write(output, value);
      const name = branches.nameAt(index);
      try {
        write(output, (value as Readonly<Record<string, unknown>>)[name]);
      } catch (error) {
        throw error instanceof ValueError ? error.within(name) : error;
      }
    };
  }

  #record(type: Extract<AvroTypeNode, { kind: 'record' }>): Write {
    const known = this.#records.get(type);
    if (known !== undefined) return known;
    let compiled: Write | undefined;
    this.#records.set(type, (output, value) => compiled?.(output, value));
    const fields = type.fields.map((field) => ({ name: field.name, write: this.writer(field.type), defaultBytes: defaultBytes(field) }));
    compiled = recordWriter(`record ${type.name.full}`, fields);
    this.#records.set(type, compiled);
    return compiled;
  }
}

/** For logical types, which return a number or a bigint. */
const writeLong: Write = (output, value) => {
  if (typeof value === 'bigint' && BigInt.asIntN(64, value) === value) output.bigLong(value);
  else if (Number.isSafeInteger(value)) output.long(value as number);
  else throw mismatch('a long of 64 bits', value);
};

function enumWriter(name: string, symbols: readonly string[]): Write {
  const indexes = new Map(symbols.map((symbol, index) => [symbol, index]));
  return (output, value) => {
    const index = indexes.get(value as string);
    if (index === undefined) throw mismatch(`a symbol of enum ${name}`, value);
    output.long(index);
  };
}
