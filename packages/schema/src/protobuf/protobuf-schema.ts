import type { Metadata, RuleSet } from '../data-contract.js';
import type { ParsedSchema } from '../parsed-schema.js';
import { SchemaError, withinReference } from '../schema-error.js';
import { normalizedReferences, type ResolvedReferences, type SchemaReference } from '../schema-reference.js';
import { builtInFile } from './built-in-imports.js';
import { fileOfDescriptorText, isDescriptorText } from './descriptor-text.js';
import { fileDescriptor, serializedDescriptor } from './file-descriptor.js';
import { withoutExtensions } from './ignore-extensions.js';
import { messageNames } from './message-indexes.js';
import { normalizedFile } from './normalize-file.js';
import type { ProtoFile } from './proto-file.js';
import { parseProto } from './proto-parser.js';
import { protoText } from './proto-text.js';
import { TypeTable } from './type-table.js';
import { validateFile } from './validate-file.js';

/** Confluent's name for the file in descriptors, because schemas have no file name. */
export const SCHEMA_FILE_NAME = 'default';

export interface ProtobufSchema extends ParsedSchema {
  readonly schemaType: 'PROTOBUF';
  readonly file: ProtoFile;
  /** Referenced and built-in imports by name. Each file comes after the files that it imports. */
  readonly imported: ReadonlyMap<string, ProtoFile>;
  readonly table: TypeTable;
  /** The file that message indexes refer to, if `file` only passes it on with `import public`. */
  readonly messageFile?: ProtoFile;
}

export interface ProtobufSchemaInput {
  /** A `.proto` file, or a `FileDescriptorProto` in base64. */
  readonly schema: string;
  readonly resolved: ResolvedReferences;
  /** The schema is being registered, so names must be defined and numbers valid. */
  readonly isNew: boolean;
  readonly metadata?: Metadata;
  readonly ruleSet?: RuleSet;
}

type Carried = Pick<ProtobufSchemaInput, 'metadata' | 'ruleSet'> & { readonly resolved: ResolvedReferences };

/** @throws SchemaError with line and column */
export function parseProtobuf(input: ProtobufSchemaInput): ProtobufSchema {
  const referenced = new Map<string, ProtoFile>();
  for (const [name, text] of input.resolved.texts) referenced.set(name, referencedFile(name, text, referenced));
  const file = fileOf(input.schema, referenced);
  ensureWritable(file);
  const imported = importedFiles(file, referenced);
  const schema = protobufSchema(file, imported, input.resolved.references, input);
  if (input.isNew) checkNewSchema(schema);
  return schema;
}

export function fileOf(text: string, referenced: ReadonlyMap<string, ProtoFile>): ProtoFile {
  if (!isDescriptorText(text)) return parseProto(text);
  const known = [builtInFile('confluent/meta.proto'), ...referenced.values()];
  return fileOfDescriptorText(
    text,
    known.flatMap((file) => (file === undefined ? [] : [{ file, origin: undefined }])),
  );
}

/** The registry stores the printed text, so parsing it must give the same schema. */
function ensureWritable(file: ProtoFile): void {
  const text = protoText(file);
  try {
    if (protoText(parseProto(text)) === text) return;
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
    throw new SchemaError(error.code, '1:1', `The schema cannot be written as a .proto file: ${error.message}`);
  }
  throw new SchemaError('INVALID_SCHEMA', '1:1', 'The schema cannot be written as a .proto file');
}

function referencedFile(name: string, text: string, before: ReadonlyMap<string, ProtoFile>): ProtoFile {
  try {
    return fileOf(text, before);
  } catch (error) {
    throw withinReference(error, name);
  }
}

/** The imports of a file, depth first. Skips imports without a reference that are not built in. */
function importedFiles(file: ProtoFile, referenced: ReadonlyMap<string, ProtoFile>): Map<string, ProtoFile> {
  const found = new Map<string, ProtoFile>();
  const visited = new Set<string>();
  const add = (name: string) => {
    const imported = referenced.get(name) ?? builtInFile(name);
    if (imported === undefined || visited.has(name)) return;
    visited.add(name);
    importsOf(imported).forEach(add);
    found.set(name, imported);
  };
  importsOf(file).forEach(add);
  // Confluent also resolves names in references that are not imported.
  for (const name of referenced.keys()) add(name);
  return found;
}

export function importsOf(file: ProtoFile): readonly string[] {
  return [...file.imports, ...file.publicImports, ...file.weakImports];
}

function protobufSchema(
  file: ProtoFile,
  imported: ReadonlyMap<string, ProtoFile>,
  references: readonly SchemaReference[],
  carried: Carried,
): ProtobufSchema {
  const origins = new Map(references.map((reference) => [reference.name, `${reference.subject} ${reference.version}`]));
  const sources = [...imported].map(([name, importedFile]) => ({ file: importedFile, origin: origins.get(name) }));
  const table = new TypeTable([...sources, { file, origin: '' }]);
  const canonicalString = protoText(file);
  const messageFile = passedOnFile(file, imported);
  return {
    schemaType: 'PROTOBUF',
    file,
    imported,
    table,
    ...(messageFile === undefined ? {} : { messageFile }),
    name: messageNames(messageFile ?? file)[0],
    canonicalString,
    references,
    referenced: carried.resolved.texts,
    ...(carried.metadata === undefined ? {} : { metadata: carried.metadata }),
    ...(carried.ruleSet === undefined ? {} : { ruleSet: carried.ruleSet }),
    normalize: () => protobufSchema(normalizedFile(file, table), imported, normalizedReferences(references), carried),
    formattedString: (format) => {
      if (format === 'ignore_extensions') return protoText(withoutExtensions(file));
      return format === 'serialized' ? serializedDescriptor(SCHEMA_FILE_NAME, file, table) : canonicalString;
    },
  };
}

/** When types move to another file, the old one often remains with only an `import public`. Confluent then uses the imported file. */
function passedOnFile(file: ProtoFile, imported: ReadonlyMap<string, ProtoFile>): ProtoFile | undefined {
  let current: ProtoFile | undefined = file;
  // The imports of a stored schema may form a cycle.
  for (let step = 0; step <= imported.size && current?.types.length === 0; step++)
    current = current.publicImports.length === 1 ? imported.get(current.publicImports[0] ?? '') : undefined;
  return current === file ? undefined : current;
}

/** As in Confluent's registry, an import needs a reference only for its types. Files are often imported just for their options. */
function checkNewSchema({ file, imported, table }: ProtobufSchema): void {
  const missing = firstMissingImport(file, imported);
  validateFile(file);
  try {
    // A schema without a valid descriptor is invalid.
    fileDescriptor(SCHEMA_FILE_NAME, file, table);
    if (missing !== undefined) for (const [name, other] of imported) fileDescriptor(name, other, table);
  } catch (error) {
    if (missing === undefined || !(error instanceof SchemaError) || error.code !== 'INVALID_REFERENCE') throw error;
    throw new SchemaError('INVALID_REFERENCE', missing.place, `No dependency found for import "${missing.name}". ${error.message}`);
  }
}

/**
 * The first import, direct or not, that is neither a reference nor built in.
 *
 * @throws SchemaError `INVALID_REFERENCE` with line and column of an import that leads to a cycle
 */
function firstMissingImport(file: ProtoFile, imported: ReadonlyMap<string, ProtoFile>): { name: string; place: string } | undefined {
  const done = new Set<string>();
  let missing: { name: string; place: string } | undefined;
  const check = (of: ProtoFile, path: readonly string[], place: string | undefined) => {
    for (const name of [...of.imports, ...of.publicImports, ...of.weakImports]) {
      const at = place ?? of.importPlaces.get(name) ?? '1:1';
      if (path.includes(name)) throw new SchemaError('INVALID_REFERENCE', at, `Imports form a cycle: ${[...path, name].join(' -> ')}`);
      if (done.has(name)) continue;
      const target = imported.get(name);
      if (target === undefined) missing ??= { name, place: at };
      else check(target, [...path, name], at);
      done.add(name);
    }
  };
  check(file, [], undefined);
  return missing;
}
