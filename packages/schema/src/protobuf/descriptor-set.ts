import { create, createFileRegistry, type FileRegistry } from '@bufbuild/protobuf';
import { type FileDescriptorProto, type FileDescriptorSet, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { builtInDescriptor } from './built-in-imports.js';
import { fileDescriptor } from './file-descriptor.js';
import { SchemaError } from '../schema-error.js';
import { importsOf, type ProtobufSchema, SCHEMA_FILE_NAME } from './protobuf-schema.js';
import type { ProtoFile } from './proto-file.js';

/**
 * The descriptors of a schema and its imports. Each file comes after the files that it imports.
 *
 * @throws SchemaError if a stored schema has a name without a definition
 */
export function descriptorSetOf(schema: ProtobufSchema): FileDescriptorSet {
  const { imported, table } = schema;
  const known = (names: readonly string[]): string[] => names.filter((name) => imported.has(name));
  // A set must have every file that it names, and an import needs no reference if it supplies no type.
  const described = (name: string, file: ProtoFile): FileDescriptorProto =>
    fileDescriptor(
      name,
      { ...file, imports: known(file.imports), publicImports: known(file.publicImports), weakImports: known(file.weakImports) },
      table,
    );
  return create(FileDescriptorSetSchema, {
    file: [
      ...neededImports(schema).map((name) => builtInDescriptor(name)?.proto ?? described(name, imported.get(name)!)),
      described(SCHEMA_FILE_NAME, schema.file),
    ],
  });
}

const registries = new WeakMap<ProtobufSchema, FileRegistry>();

/**
 * The registry that @bufbuild/protobuf needs to encode and decode: `registryOf(schema).getMessage(messageAt(schema.file, indexes))`.
 * Created once for each schema.
 *
 * @throws SchemaError as `descriptorSetOf`
 */
export function registryOf(schema: ProtobufSchema): FileRegistry {
  const known = registries.get(schema);
  if (known !== undefined) return known;
  const registry = builtRegistry(descriptorSetOf(schema));
  registries.set(schema, registry);
  return registry;
}

/** A stored schema may break rules that apply to new schemas. */
function builtRegistry(set: FileDescriptorSet): FileRegistry {
  try {
    return createFileRegistry(set);
  } catch (error) {
    throw new SchemaError(
      'INVALID_SCHEMA',
      '1:1',
      `Cannot create descriptors for the schema: ${error instanceof Error ? error.message : String(error)}`,
    );
  }
}

/** Each name comes after those that its file needs. */
function neededImports({ file, imported, referenced }: ProtobufSchema): string[] {
  const isIncomplete = [file, ...imported.values()].some((one) => importsOf(one).some((name) => !imported.has(name)));
  const seen = new Set<string>();
  const needed: string[] = [];
  const add = (name: string): void => {
    const other = imported.get(name);
    if (other === undefined || seen.has(name)) return;
    seen.add(name);
    importsOf(other).forEach(add);
    needed.push(name);
  };
  // The types of a missing import may be in a reference with another name.
  if (isIncomplete) [...referenced.keys()].forEach(add);
  importsOf(file).forEach(add);
  return needed;
}
