/** Derives the schema from generated code. Imported files are registered first, each under its own subject. */
import { toBinary, type DescFile } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import { parseSchema, type ProtobufSchema, type SchemaReference } from '@millrace/schema';
import { builtInImports, qualifiedWithin } from '@millrace/schema/internal';
import { toBase64 } from '../encryption/dek-store.js';
import { findSchema } from '../find-schema.js';
import type { FindOptions, OwnSchema } from '../own-schema.js';
import type { SchemaRegistry } from '../registry/registry-api.js';
import type { SchemaContract } from '../serde-options.js';
import type { ReferenceNameStrategy } from '../subject-name.js';

export interface OwnProtobufOptions extends Pick<FindOptions, 'isRegistering' | 'normalize'> {
  readonly registry: SchemaRegistry;
  readonly referenceName: ReferenceNameStrategy;
}

/** @param versions the versions of the imported files that were found so far, by subject and name */
export function schemaOfFile(
  file: DescFile,
  { metadata, ruleSet }: SchemaContract,
  options: OwnProtobufOptions,
  versions: Map<string, number> = new Map(),
): OwnSchema {
  const parsed = parsedFile(file);
  const referenceTo = async (imported: DescFile, parent: string): Promise<SchemaReference> => {
    const name = nameOf(imported);
    const subject = options.referenceName(name);
    const qualified = qualifiedWithin(parent, subject);
    let version = versions.get(`${qualified} ${name}`);
    if (version === undefined) {
      const own = schemaOfFile(imported, {}, options, versions);
      const found = await findSchema(options.registry, qualified, own, options);
      // Registries before 8.0 respond to a registration with only the ID.
      version = found.version ?? (await findSchema(options.registry, qualified, own, { ...options, isRegistering: false })).version ?? -1;
      versions.set(`${qualified} ${name}`, version);
    }
    return { name, subject, version };
  };
  return {
    parsed,
    recordName: parsed.name,
    isPrinted: true,
    toRegister: async (subject) => {
      const references: SchemaReference[] = [];
      for (const imported of importsOf(file)) references.push(await referenceTo(imported, subject));
      // Send text instead of a descriptor: every registry accepts it, and people can read it.
      const schema = parsed.canonicalString;
      return {
        schema,
        schemaType: 'PROTOBUF',
        ...(references.length > 0 && { references }),
        ...(metadata && { metadata }),
        ...(ruleSet && { ruleSet }),
      };
    },
  };
}

const parsedFiles = new WeakMap<DescFile, ProtobufSchema>();

/** Generated code contains its imports, so this needs no registry. */
function parsedFile(file: DescFile): ProtobufSchema {
  const known = parsedFiles.get(file);
  if (known !== undefined) return known;
  const files = new Map<string, DescFile>();
  const sourceOf = (one: DescFile): { schema: string; references: SchemaReference[] } => ({
    schema: toBase64(toBinary(FileDescriptorProtoSchema, one.proto)),
    references: importsOf(one).map((imported) => {
      files.set(nameOf(imported), imported);
      return { name: nameOf(imported), subject: nameOf(imported), version: 0 };
    }),
  });
  const parsed = parseSchema('PROTOBUF', { ...sourceOf(file), resolve: ({ name }) => sourceOf(files.get(name) as DescFile) });
  parsedFiles.set(file, parsed);
  return parsed;
}

function importsOf(file: DescFile): DescFile[] {
  return file.dependencies.filter((imported) => !builtInImports.includes(nameOf(imported)));
}

function nameOf(file: DescFile): string {
  return `${file.name}.proto`;
}
