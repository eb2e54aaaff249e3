/**
 * Schema resolution (Avro 1.12): compiles a pair of types into a function that reads data of the writer's type as values of the
 * reader's type. To read data with its own schema, pass the same type twice.
 */
import type { AvroField, AvroRecord, AvroTypeNode } from '@millrace/schema';
import { logicalTypeOf, takesNoBytes } from '@millrace/schema/internal';
import { AvroInput } from './avro-bytes.js';
import { defaultBytes } from './avro-default.js';
import type { AvroTypeOptions } from './avro-options.js';
import type { AvroBase } from './logical-types/logical-types.js';
import { logicalValueOf, losslessValue, StoredValue } from './logical-values.js';
import { matchingBranches } from './matching-branches.js';
import { conversionOf } from './logical-types/conversions.js';
import { recordReader, type Read, type ReadMember } from './record-functions.js';
import { branchName, UnionBranches } from './union-branches.js';

/** Limit for the pairs of types that one resolution may compare. Real schemas need far fewer. */
const MAX_PAIRS = 200_000;

/** Data of one type cannot be read as another. */
class ResolutionError extends TypeError {}

/** @throws TypeError if the reader's type cannot read the writer's */
export function avroReader(reader: AvroTypeNode, writer: AvroTypeNode, options: AvroTypeOptions): Read {
  return new ReaderCompiler(options).reader(reader, writer);
}

class ReaderCompiler {
  readonly #options: AvroTypeOptions;
  /** Results by reader and writer. Pairs that are still being compiled end recursion; failures are not tried again. */
  readonly #records = new Map<AvroTypeNode, Map<AvroTypeNode, Read | ResolutionError>>();
  readonly #empty = new Map<AvroTypeNode, boolean>();
  #pairs = 0;
  #skipping: ReaderCompiler | undefined;

  constructor(options: AvroTypeOptions) {
    this.#options = options;
  }

  /** @param siblings the branches of the writer's union, if the type is one of them */
  reader(reader: AvroTypeNode, writer: AvroTypeNode, siblings: readonly AvroTypeNode[] = []): Read {
    if (++this.#pairs > MAX_PAIRS) throw new TypeError(`the schemas need more than ${MAX_PAIRS} comparisons`);
    if (writer.kind === 'union') return this.#writerUnion(reader, writer.branches);
    if (reader.kind === 'union') return this.#readerUnion(reader.branches, writer, siblings);
    if (siblings.length > 0 && matchingBranches([reader], writer, siblings).length === 0)
      throw new ResolutionError(`${labelOf(writer)} cannot be read as ${labelOf(reader)}`);
    const convert = conversionOf(reader, writer);
    if (convert === undefined) return this.#logical(reader, writer);
    if (convert === 'impossible') throw new ResolutionError(`${logicalTypeOf(writer)} cannot be read as ${logicalTypeOf(reader)}`);
    // The types below the logical ones must match too.
    this.#plain(reader, writer);
    const read = this.#logical(reader, reader);
    return (input) => read(convert(input));
  }

  #logical(reader: AvroTypeNode, writer: AvroTypeNode): Read {
    const logical = logicalValueOf(reader, this.#options);
    if (logical === undefined) return this.#plain(reader, writer);
    const { type, place } = logical;
    const isWide = type.isWide === true && (writer.kind === 'int' || writer.kind === 'long');
    // Fails if the reader's type is narrower than the writer's.
    const readPlain = this.#plain(reader, writer);
    const isLong = reader.kind === 'long' && writer.kind === 'long';
    const read: Read = isWide ? (input) => input.bigLong() : isLong ? readExactLong : readPlain;
    if (this.#options.isLossless !== true) return (input) => type.fromAvro(read(input) as AvroBase, place);
    const readBase = isLong && !isWide ? readAnyLong : read;
    return (input) => losslessValue(logical, readBase(input) as AvroBase);
  }

  #plain(reader: AvroTypeNode, writer: AvroTypeNode): Read {
    if (reader.kind === 'record' && writer.kind === 'record') return this.#record(reader, writer);
    if (reader.kind === 'array' && writer.kind === 'array')
      return arrayReader(this.reader(reader.items, writer.items), takesNoBytes(writer.items, this.#empty));
    if (reader.kind === 'map' && writer.kind === 'map') return mapReader(this.reader(reader.values, writer.values));
    if (reader.kind === 'enum' && writer.kind === 'enum' && haveSameName(reader, writer)) return enumReader(reader, writer);
    if (reader.kind === 'fixed' && writer.kind === 'fixed' && haveSameName(reader, writer) && reader.size === writer.size)
      return (input) => Buffer.from(input.view(writer.size));
    const read = primitiveReader(reader.kind, writer.kind, this.#options);
    if (read === undefined) throw new ResolutionError(`${labelOf(writer)} cannot be read as ${labelOf(reader)}`);
    return read;
  }

  /** A branch that the reader cannot read fails only when the data has it, as in Java. */
  #writerUnion(reader: AvroTypeNode, branches: readonly AvroTypeNode[]): Read {
    const own = reader.kind === 'union' && reader.branches === branches ? new UnionBranches(branches, this.#options) : undefined;
    const failures: ResolutionError[] = [];
    const reads = branches.map((branch, index): Read => {
      const read = own === undefined ? this.#readerOrFailure(reader, branch, branches) : wrapped(this.reader(branch, branch), branch, own);
      if (!(read instanceof ResolutionError)) return read;
      failures.push(read);
      return () => {
        throw new RangeError(`branch ${index} of the union: ${read.message}`);
      };
    });
    const [failure] = failures;
    if (failure !== undefined && failures.length === branches.length) throw failure;
    return (input) => {
      const index = input.long();
      const read = reads[index];
      if (read === undefined) throw new RangeError(`the union has no branch ${index}, only ${reads.length} branches`);
      return read(input);
    };
  }

  #readerUnion(branches: readonly AvroTypeNode[], writer: AvroTypeNode, siblings: readonly AvroTypeNode[]): Read {
    const named = new UnionBranches(branches, this.#options);
    const readable: { readonly branch: AvroTypeNode; readonly read: Read }[] = [];
    let reason = '';
    for (const branch of matchingBranches(branches, writer, siblings)) {
      const read = this.#readerOrFailure(branch, writer);
      if (!(read instanceof ResolutionError)) readable.push({ branch, read });
      else if (branch.kind === writer.kind) reason = `: ${read.message}`;
    }
    const [first] = readable;
    if (first === undefined)
      throw new ResolutionError(`${labelOf(writer)} cannot be read as any of ${branches.map(labelOf).join(', ')}${reason}`);
    if (readable.length > 1 && 'name' in writer) {
      const labels = readable.map(({ branch }) => labelOf(branch)).join(' or ');
      throw new ResolutionError(`${labelOf(writer)} could be ${labels}; give one of them the alias ${writer.name.full}`);
    }
    return wrapped(first.read, first.branch, named);
  }

  #readerOrFailure(reader: AvroTypeNode, writer: AvroTypeNode, siblings?: readonly AvroTypeNode[]): Read | ResolutionError {
    try {
      return this.reader(reader, writer, siblings);
    } catch (error) {
      if (error instanceof ResolutionError) return error;
      throw error;
    }
  }

  #record(reader: AvroRecord, writer: AvroRecord): Read {
    const ofReader = this.#records.get(reader) ?? new Map<AvroTypeNode, Read | ResolutionError>();
    this.#records.set(reader, ofReader);
    const known = ofReader.get(writer);
    if (known instanceof ResolutionError) throw known;
    if (known !== undefined) return known;
    let compiled: Read | undefined;
    // A record inside of this one may keep the function even if this one turns out to be unreadable.
    ofReader.set(writer, (input) => {
      if (compiled === undefined) throw new RangeError(`${labelOf(writer)} cannot be read as ${labelOf(reader)}`);
      return compiled(input);
    });
    try {
      compiled = this.#compiledRecord(reader, writer);
      ofReader.set(writer, compiled);
      return compiled;
    } catch (error) {
      if (error instanceof ResolutionError) ofReader.set(writer, error);
      throw error;
    }
  }

  #compiledRecord(reader: AvroRecord, writer: AvroRecord): Read {
    if (!haveSameName(reader, writer)) throw new ResolutionError(`record ${writer.name.full} cannot be read as record ${reader.name.full}`);
    const written = new Map(writer.fields.map((field, index) => [field.name, index]));
    const reads: (Read | undefined)[] = writer.fields.map(() => undefined);
    const members = reader.fields.map((field): ReadMember => {
      const index = written.get(field.name) ?? aliasedIndex(field, written, reader);
      const source = index === undefined ? undefined : writer.fields[index];
      if (index === undefined || source === undefined) return { name: field.name, source: this.#default(field, reader) };
      reads[index] = this.reader(field.type, source.type);
      return { name: field.name, source: index };
    });
    return recordReader(
      reads.map((read, index) => read ?? this.#skipped((writer.fields[index] as AvroField).type)),
      members,
    );
  }

  #default(field: AvroField, record: AvroRecord): () => unknown {
    const bytes = defaultBytes(field);
    if (bytes === undefined) {
      const reason = field.defaultValue === undefined ? 'has no default' : 'its default does not fit its type';
      throw new ResolutionError(`the writer's schema lacks field ${field.name} of record ${record.name.full}, which ${reason}`);
    }
    const read = this.reader(field.type, field.type);
    const buffer = Buffer.from(bytes);
    return () => read(new AvroInput(buffer, 0));
  }

  /** Reads a field that the reader does not have. No logical types and longs of any size: a value that is dropped must not fail. */
  #skipped(type: AvroTypeNode): Read {
    this.#skipping ??= new ReaderCompiler({ long: 'auto', logicalTypes: {}, hasNamedUnions: false });
    return this.#skipping.reader(type, type);
  }
}

/** The writer's field that matches an alias, unless the reader has another field with that name. */
function aliasedIndex(field: AvroField, written: ReadonlyMap<string, number>, reader: AvroRecord): number | undefined {
  const alias = field.aliases.find((name) => written.has(name) && !reader.fields.some((other) => other.name === name));
  return alias === undefined ? undefined : written.get(alias);
}

function wrapped(read: Read, branch: AvroTypeNode, branches: UnionBranches): Read {
  if (!branches.areNamed || branch.kind === 'null') return read;
  const name = branchName(branch);
  return (input) => ({ [name]: read(input) });
}

/** Namespaces are not compared, as in Confluent's registry. */
function haveSameName(reader: Exclude<AvroTypeNode, { kind: 'union' }>, writer: Exclude<AvroTypeNode, { kind: 'union' }>): boolean {
  if (!('name' in reader) || !('name' in writer)) return true;
  return reader.name.name === writer.name.name || reader.aliases.some((alias) => alias.name === writer.name.name);
}

function labelOf(type: AvroTypeNode): string {
  return 'name' in type ? `${type.kind} ${type.name.full}` : type.kind;
}

function enumReader(reader: Extract<AvroTypeNode, { kind: 'enum' }>, writer: Extract<AvroTypeNode, { kind: 'enum' }>): Read {
  const known = new Set(reader.symbols);
  const symbols = writer.symbols.map((symbol) => (known.has(symbol) ? symbol : reader.defaultSymbol));
  return (input) => {
    const index = input.long();
    const symbol = symbols[index];
    if (symbol !== undefined) return symbol;
    throw new RangeError(
      writer.symbols[index] === undefined
        ? `enum ${writer.name.full} has no symbol ${index}, only ${symbols.length} symbols`
        : `enum ${reader.name.full} has neither the symbol ${writer.symbols[index]} nor a default`,
    );
  };
}

function arrayReader(read: Read, hasEmptyItems: boolean): Read {
  return (input) => {
    const items: unknown[] = [];
    for (let count = input.blockCount(hasEmptyItems); count > 0; count = input.blockCount(hasEmptyItems))
      for (let index = 0; index < count; index++) items.push(read(input));
    return items;
  };
}

function mapReader(read: Read): Read {
  return (input) => {
    const map: Record<string, unknown> = {};
    for (let count = input.blockCount(false); count > 0; count = input.blockCount(false)) {
      for (let index = 0; index < count; index++) {
        const name = input.text();
        // An assignment would set the prototype.
        if (name === '__proto__')
          Object.defineProperty(map, name, { value: read(input), enumerable: true, configurable: true, writable: true });
        else map[name] = read(input);
      }
    }
    return map;
  };
}

const readExactLong: Read = (input) => {
  const value = input.long();
  if (!Number.isSafeInteger(value)) throw new RangeError("a long is beyond 2^53; read it with long: 'bigint' or 'auto'");
  return value;
};

/** Returns a bigint only if a number would not be exact. */
const readAnyLong: Read = (input) => {
  const start = input.position;
  const value = input.long();
  if (Number.isSafeInteger(value)) return value;
  input.position = start;
  return input.bigLong();
};

const readLosslessLong: Read = (input) => {
  const value = readAnyLong(input);
  return typeof value === 'bigint' ? new StoredValue(value, 'number') : value;
};

function primitiveReader(
  reader: AvroTypeNode['kind'],
  writer: AvroTypeNode['kind'],
  { long, isLossless }: AvroTypeOptions,
): Read | undefined {
  switch (`${writer} as ${reader}`) {
    case 'null as null':
      return () => null;
    case 'boolean as boolean':
      return readBoolean;
    case 'int as int':
    case 'int as float':
    case 'int as double':
      return (input) => input.int();
    case 'int as long':
    case 'long as long':
      if (long === 'number') return isLossless === true ? readLosslessLong : readExactLong;
      return long === 'bigint' ? (input) => input.bigLong() : readAnyLong;
    case 'long as float':
    case 'long as double':
      return (input) => input.long();
    case 'float as float':
    case 'float as double':
      return (input) => input.float();
    case 'double as double':
      return (input) => input.double();
    case 'string as string':
    case 'bytes as string':
      return (input) => input.text();
    case 'bytes as bytes':
    case 'string as bytes':
      return (input) => Buffer.from(input.view(input.long()));
    default:
      return undefined;
  }
}

const readBoolean: Read = (input) => {
  const byte = input.byte();
  if (byte > 1) throw new RangeError(`a boolean is 0 or 1, not ${byte}`);
  return byte === 1;
};
