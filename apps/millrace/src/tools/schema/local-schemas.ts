/** Schemas in files, with their imports resolved from the files around them instead of a registry. */
import { basename, dirname, isAbsolute, join, normalize, posix, relative } from 'node:path';
import { parseSchema, type AnySchema, type SchemaType } from '@millrace/schema';
import { builtInImports } from '@millrace/schema/internal';
import { readJson, shellWord, writeJson, type Json } from '@millrace/text';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import { chosenType, readIdl } from './avro-idl.js';
import { inlined, namesIn, simpleName, type Definition } from './avro-names.js';
import type { SchemaFlags } from './schema-call.js';
import { readWithinLimits, SchemaSizeError, startOfJson } from './schema-size.js';
import { evidentSchemaType, readSchemaText, schemaFileName } from './schema-type.js';

export interface LocalSchema {
  /** Relative to the directory, with forward slashes. */
  readonly file: string;
  /** The file, and the type if the file has several. */
  readonly label: string;
  readonly parsed: AnySchema;
  /** What a registry gets, together with a reference for each of `imports`. */
  readonly text: string;
  /** By the names of their references. */
  readonly imports: () => ReadonlyMap<string, LocalSchema>;
  /** Another schema uses it, and so its changes are checked with that one. */
  readonly isPart: boolean;
  /** Whether the file stands for this schema, and not for another of its types. */
  readonly isWholeFile: boolean;
}

/** A cycle of symbolic links would otherwise never end. */
const MAX_DEPTH = 32;

/**
 * The schema of a file, or all schemas in and below a directory. With `onInvalid`, an invalid file of a directory is reported to it, and
 * the others are still read.
 *
 * @throws ToolError that names the file
 */
export function localSchemas(
  io: ToolIo,
  path: string,
  flags: Pick<SchemaFlags, 'type' | 'record' | 'exclude'>,
  onInvalid?: (file: string, error: ToolError) => void,
): LocalSchema[] {
  if (!io.exists(path)) throw new ToolError(`${path}: no such file or directory`);
  if (io.list(path) === null) {
    const beside = new SchemaDirectory(io, dirname(path), flags.type);
    return beside.withParts(beside.schemasOf(normalize(path), flags.record));
  }
  if (flags.record !== undefined) throw new ToolError(`--record selects a type of one file, but ${path} is a directory`);
  const directory = new SchemaDirectory(io, path, flags.type);
  const excluded = (flags.exclude ?? []).map(pathPattern);
  const schemas: LocalSchema[] = [];
  let hasInvalid = false;
  for (const file of directory.files()) {
    const name = relative(path, file).replaceAll('\\', '/');
    if (excluded.some((pattern) => pattern.test(name))) continue;
    try {
      if (directory.isSchema(file)) schemas.push(...directory.schemasOf(file, undefined));
    } catch (failure) {
      if (!(failure instanceof ToolError)) throw failure;
      // Settings and samples are kept in .json files too, and not all of them can be told from an invalid schema.
      const remedy = `If ${name} is not a schema, skip it with --exclude ${shellWord(name)}`;
      const error = /\.json$/i.test(file) ? new ToolError(`${failure.message.replace(/\.$/, '')}. ${remedy}`) : failure;
      if (onInvalid === undefined) throw error;
      hasInvalid = true;
      onInvalid(name, error);
    }
  }
  if (schemas.length === 0 && !hasInvalid)
    throw new ToolError(`${path}: expected .avsc, .avdl, .proto or .json files with schemas, but found none`);
  return directory.withParts(schemas);
}

/** Matches a file, or the files below a directory. `*` stands for a part of a name, and `**` for any number of directories. */
function pathPattern(glob: string): RegExp {
  const wildcards: Readonly<Record<string, string>> = { '**/': '(?:.*/)?', '**': '.*', '*': '[^/]*' };
  const source = glob.replaceAll(/^\.\/|\/$/g, '').replaceAll(/\*\*\/?|[*$()+.?[\\\]^{|}]/g, (part) => wildcards[part] ?? `\\${part}`);
  return new RegExp(`^${source}(?:/|$)`);
}

/** `orders-value` for `shop/orders-value.avsc`. */
export function stemOf(file: string): string {
  return basename(file)
    .replace(schemaFileName, '')
    .replace(/\.schema$/, '');
}

export function isOfTopic({ file, isWholeFile }: LocalSchema): boolean {
  return isWholeFile && /-(?:key|value)$/.test(stemOf(file));
}

/** The subjects that a schema may belong to. */
export function subjectNames(schema: LocalSchema): string[] {
  const { file, parsed, isWholeFile } = schema;
  const stem = stemOf(file);
  const byFile = isWholeFile ? [stem, ...(isOfTopic(schema) ? [] : [`${stem}-value`]), file] : [];
  return [...new Set([...byFile, ...(parsed.name === undefined ? [] : [parsed.name])])];
}

/** The remedy for an incompatible file that only shares a name such as `events` with its subject, as files of other teams may do. */
export function mismatchAdvice(schema: LocalSchema, subject: string): string | undefined {
  if (/-(?:key|value)$/.test(subject) || subject === schema.parsed.name) return undefined;
  return `If subject ${subject} belongs to another schema than ${schema.label}, rename the file. Or skip it with --exclude, and give it a subject of its own with \`schema register <subject> <file>\`.`;
}

class SchemaDirectory {
  readonly #io: ToolIo;
  readonly #root: string;
  readonly #type: SchemaType | undefined;
  readonly #imported = new Set<string>();
  /** The outermost type of each file. Using only an inner one does not make the file a part of another schema. */
  readonly #tops = new Map<string, Definition>();
  #index: Map<string, { file: string; definition: Definition }[]> | undefined;

  constructor(io: ToolIo, root: string, type: string | undefined) {
    this.#io = io;
    this.#root = root;
    this.#type = type as SchemaType | undefined;
  }

  files(path: string = this.#root, depth: number = 0): string[] {
    const names = this.#io.list(path);
    if (names === null) return schemaFileName.test(path) ? [path] : [];
    if (depth > MAX_DEPTH) throw new ToolError(`${path}: directories are nested more than ${MAX_DEPTH} deep`);
    const visible = names.filter((name) => !name.startsWith('.') && name !== 'node_modules');
    return visible.toSorted().flatMap((name) => this.files(join(path, name), depth + 1));
  }

  /** Any object is a valid JSON Schema, so a package.json or a sample record would always be "compatible". */
  isSchema(file: string): boolean {
    if (!/\.json$/i.test(file)) return true;
    const whole = unlessTooLarge(() => readSchemaText(this.#io, file));
    const text = whole ?? startOfJson(this.#io, file);
    const json = whole === null ? jsonOrNull(text) : naming(file, () => readJson(text));
    const type = json instanceof Map ? [json.get('type')].flat()[0] : undefined;
    const hasKeyword = json instanceof Map && ['$id', '$defs', 'definitions', 'enum', 'const'].some((word) => json.has(word));
    if (hasKeyword || (typeof type === 'string' && /^(?:object|array|string|number|integer|boolean|null)$/.test(type))) return true;
    if (evidentSchemaType(file, text) !== undefined && (json instanceof Map || namesIn(json).defined.size > 0)) return true;
    this.#io.err(`Skipped ${file}: it is not a schema.`);
    return false;
  }

  schemasOf(path: string, record: string | undefined): LocalSchema[] {
    return naming(path, () => this.#schemasOf(path, record));
  }

  /** Marks the schemas that others import, which is known only after all have been read. */
  withParts(all: readonly LocalSchema[]): LocalSchema[] {
    return all.map((schema) => ({ ...schema, isPart: schema.isPart || this.#imported.has(join(this.#root, schema.file)) }));
  }

  #schemasOf(path: string, record: string | undefined): LocalSchema[] {
    const file = relative(this.#root, path).replaceAll('\\', '/');
    if (!/\.avdl$/i.test(path)) {
      if (record !== undefined) throw new TypeError('--record works only with Avro IDL (.avdl)');
      const text = readSchemaText(this.#io, path);
      const { parsed, files } = this.#parsed(path, text);
      const imports: LocalSchema['imports'] = () =>
        new Map(files.filter(([, other]) => other !== path).map(([name, other]) => [name, this.schemasOf(other, undefined)[0]!]));
      return [{ file, label: file, parsed, text, imports, isPart: false, isWholeFile: true }];
    }
    const { types, imports } = readIdl(this.#io, path);
    for (const imported of imports) this.#imported.add(imported);
    const chosen = record === undefined ? types : [{ ...chosenType(types, path, record), isMain: true }];
    return chosen.map(({ name, isMain, schema }) => {
      const isWholeFile = isMain && chosen.filter((type) => type.isMain).length === 1;
      return {
        file,
        label: isWholeFile ? file : `${file} (${name})`,
        parsed: this.#parsedIdl(path, schema),
        text: schema,
        imports: () => new Map(),
        isPart: !isMain,
        isWholeFile,
      };
    });
  }

  /** Java's IDL has names in any script, but a registry takes only ASCII for a new schema. */
  #parsedIdl(path: string, schema: string): AnySchema {
    try {
      return parseSchema('AVRO', { schema, isNew: true });
    } catch (error) {
      if (!/Illegal (?:initial )?character/.test((error as Error).message)) throw error;
      const parsed = parseSchema('AVRO', { schema });
      this.#io.err(`${path}: a registry would reject this schema: ${(error as Error).message}`);
      return parsed;
    }
  }

  #parsed(path: string, schema: string): { parsed: AnySchema; files: [name: string, file: string][] } {
    const type = this.#type ?? evidentSchemaType(path, schema) ?? 'JSON';
    if (type === 'AVRO') {
      const parsed = parseSchema(type, { schema: this.#withAvroTypes(path, schema), isNew: true });
      return { parsed, files: this.#avroImports(path, schema) };
    }
    const texts = new Map<string, string>();
    const seen = new Map<string, string>();
    const follow = (from: string, fromName: string, text: string): void => {
      for (const [name, file] of type === 'JSON' ? this.#jsonImports(from, fromName, text) : this.#protobufImports(from, text)) {
        if (seen.has(name)) continue;
        seen.set(name, file);
        if (file !== path) this.#imported.add(file);
        const imported = readSchemaText(this.#io, file);
        if (file !== path) naming(file, () => follow(file, name, imported));
        texts.set(name, imported);
      }
    };
    follow(path, '', schema);
    // Protobuf imports with the same subject and version are taken to be equal, and are not compared.
    const references = Array.from(texts.keys(), (name) => ({ name, subject: `${this.#root}\0${name}`, version: 1 }));
    const parsed = parseSchema(type, { schema, references, resolve: ({ name }) => ({ schema: texts.get(name)! }), isNew: true });
    // The name of a nested `$ref` depends on the outermost file, so that file needs references for all of them.
    return { parsed, files: type === 'JSON' ? [...seen] : this.#protobufImports(path, schema) };
  }

  /** A reference defines all types of its file, so each file has one name: that of its outermost type. */
  #avroImports(path: string, text: string): [name: string, file: string][] {
    const { defined, used } = namesIn(jsonOrNull(text));
    return [...used].flatMap((given): [string, string][] => {
      const name = [given, simpleName(given)].find((one) => defined.has(one) || this.#find(one, path) !== undefined);
      if (name === undefined || defined.has(name)) return [];
      const { file } = this.#find(name, path)!;
      const top = this.#tops.get(file)!;
      return [[([top.get('namespace'), top.get('name')] as string[]).filter(Boolean).join('.'), file]];
    });
  }

  #withAvroTypes(path: string, text: string): string {
    const json = jsonOrNull(text);
    const { defined, used } = namesIn(json);
    if ([...used].every((name) => defined.has(name))) return text;
    return writeJson(inlined(json, (name) => this.#find(name, path)?.definition));
  }

  /** protoc resolves imports from a root, which is one of the directories above the file. */
  #protobufImports(from: string, text: string): [name: string, file: string][] {
    const statements = text.matchAll(
      /\bimport\s*(?:public|weak)?\s*["']([^"'\n]+)["']|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|\/\/.*|\/\*[^]*?\*\//g,
    );
    const roots = [dirname(from)];
    while (dirname(roots.at(-1)!) !== roots.at(-1)) roots.push(dirname(roots.at(-1)!));
    return [...statements].flatMap(([, name]): [string, string][] => {
      if (name === undefined || builtInImports.includes(name)) return [];
      const file = [this.#root, ...roots].map((root) => join(root, name)).find((one) => this.#io.exists(one));
      if (file === undefined) throw new TypeError(`the import ${name} is neither in ${this.#root} nor in a directory above the file`);
      return [[name, file]];
    });
  }

  /** A `$ref` is the `$id` of a file, or a relative path. Nothing is downloaded, and the parser reports what is missing. */
  #jsonImports(from: string, fromName: string, text: string): [name: string, file: string][] {
    const json = jsonOrNull(text);
    const base = idOf(json) ?? fromName;
    return refsIn(json).flatMap((ref): [string, string][] => {
      const url = URL.canParse(ref) ? ref : URL.canParse(ref, base) ? new URL(ref, base).href : undefined;
      // Some tools write a relative path as a file URL.
      const path = decodeURI(ref).replace(/^file:(?:\/\/)?/, '');
      const beside = isAbsolute(path) && ref.startsWith('file:') ? path : join(dirname(from), path);
      const file = !URL.canParse(path) && this.#io.exists(beside) ? beside : this.#find(url ?? ref, from)?.file;
      return file === undefined ? [] : [[url ?? posix.join(posix.dirname(base), ref), file]];
    });
  }

  /** The other file that defines an Avro name or an `$id`. */
  #find(name: string, from: string): { file: string; definition: Definition } | undefined {
    this.#index ??= this.#indexed();
    const [found, ...others] = (this.#index.get(name) ?? []).filter(({ file }) => file !== from);
    if (found === undefined) return undefined;
    const other = others.find(({ definition }) => writeJson(definition) !== writeJson(found.definition));
    if (other !== undefined) throw new TypeError(`${name} has different definitions in ${found.file} and ${other.file}`);
    if (found.definition === this.#tops.get(found.file)) this.#imported.add(found.file);
    return found;
  }

  #indexed(): Map<string, { file: string; definition: Definition }[]> {
    const index = new Map<string, { file: string; definition: Definition }[]>();
    for (const file of this.files().filter((one) => /\.(?:avsc|json)$/i.test(one))) {
      const json = jsonOrNull(unlessTooLarge(() => readWithinLimits(this.#io, file)) ?? '');
      const id = idOf(json);
      const definitions = id === undefined ? definedIn(json) : new Map([[id, json as Definition]]);
      for (const [name, definition] of definitions) {
        index.set(name, [...(index.get(name) ?? []), { file, definition }]);
        this.#tops.set(file, definition);
      }
    }
    return index;
  }
}

function unlessTooLarge(read: () => string): string | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof SchemaSizeError) return null;
    throw error;
  }
}

/** An invalid file gets its own error when it is read, and must not fail the files that do not use it. */
function definedIn(json: Json): Map<string, Definition> {
  try {
    return namesIn(json).defined;
  } catch {
    return new Map();
  }
}

function refsIn(json: Json): string[] {
  if (Array.isArray(json)) return json.flatMap(refsIn);
  if (!(json instanceof Map)) return [];
  return [...json].flatMap(([name, member]) =>
    name === '$ref' && typeof member === 'string' ? member.split('#')[0] || [] : refsIn(member),
  );
}

function idOf(json: Json): string | undefined {
  const id = json instanceof Map ? json.get('$id') : undefined;
  return typeof id === 'string' ? id.replace(/#$/, '') : undefined;
}

/** The parser of schemas reports invalid JSON. It accepts comments, so they are skipped here too. */
function jsonOrNull(text: string): Json {
  try {
    return readJson(text.replaceAll(/("(?:[^"\\]|\\.)*")|\/\/.*|\/\*[^]*?\*\//g, '$1'));
  } catch {
    return null;
  }
}

function naming<Result>(file: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw error instanceof ToolError ? error : new ToolError(`${file}: ${(error as Error).message}`);
  }
}
