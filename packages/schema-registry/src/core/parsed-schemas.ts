/** Parses schemas and caches the results, because most requests concern schemas that were seen before. */
import { parseSchema, SchemaError, type AnySchema, type ReferencedSchema } from '@millrace/schema';
import { allSchemaTypes, referenceText, resolverWithin } from '@millrace/schema/internal';
import { MAX_SCHEMA_PARTS, schemaPartsOf } from '@millrace/text';
import { anything, type MayRead } from './find-version.js';
import { KnownGuids } from './known-guids.js';
import { invalidSchema, RegistryError } from './registry-error.js';
import type { RegistryState } from './registry-state.js';
import { SchemaCache } from './schema-cache.js';
import { LATEST_VERSION, type SchemaDraft } from './schema-request.js';
import type { SchemaContent, StoredVersion } from './stored-version.js';

export interface ParseOptions {
  /** References without a context are looked up in the context of this subject. */
  readonly subject: string;
  /** New schemas are checked more strictly than stored ones. */
  readonly isNew: boolean;
}

const schemaTypes: ReadonlySet<string> = new Set(allSchemaTypes);

export class ParsedSchemas {
  readonly guids: KnownGuids;
  readonly #state: RegistryState;
  readonly #cache: SchemaCache;
  /** The stored schemas whose text is known to be in canonical form. */
  readonly #canonical: WeakSet<SchemaContent>;
  readonly #mayRead: MayRead;

  /** @param source how many schemas the cache keeps, or the instance whose caches this one shares */
  constructor(state: RegistryState, source: number | ParsedSchemas, mayRead: MayRead = anything) {
    this.guids = typeof source === 'number' ? new KnownGuids(state) : source.guids;
    this.#state = state;
    this.#cache = typeof source === 'number' ? new SchemaCache(state, source) : source.#cache;
    this.#canonical = typeof source === 'number' ? new WeakSet() : source.#canonical;
    this.#mayRead = mayRead;
  }

  /** Parsing then fails with error 403 if a reference leads, directly or not, to a subject that the caller may not read. */
  restrictedTo(mayRead: MayRead): ParsedSchemas {
    return new ParsedSchemas(this.#state, this, mayRead);
  }

  /** Parses a schema from a request. @throws RegistryError 42201 */
  ofDraft(draft: SchemaDraft, options: ParseOptions): AnySchema {
    if (draft.schema.length > MAX_SCHEMA_PARTS && schemaPartsOf(draft.schema) > MAX_SCHEMA_PARTS)
      throw invalidSchema(`The schema has more than ${MAX_SCHEMA_PARTS} brackets and separators. Split it with references`);
    return this.#ofAnySize(draft, options);
  }

  #ofAnySize(draft: SchemaDraft, options: ParseOptions): AnySchema {
    if (!schemaTypes.has(draft.schemaType)) throw invalidSchema(`Invalid schema type ${draft.schemaType}${spellingHint(draft.schemaType)}`);
    try {
      return this.#parse(draft, options, options.isNew ? 'new' : 'old');
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error;
      throw invalidSchema(
        `Invalid schema ${draftText(draft, options.subject)} with refs [${draft.references.map(referenceText).join(', ')}] of type ${draft.schemaType}, details: ${error.message}${typeHint(draft)}`,
        error,
      );
    }
  }

  /** Parses a stored schema. @throws RegistryError 42201 */
  ofStored({ subject, content }: StoredVersion): AnySchema {
    return this.#ofAnySize(content, { subject, isNew: false });
  }

  /**
   * Each new schema is compared with all versions of its subject, which need not fit into the cache. So a version is parsed for this only
   * once, unless it has references, which may lead to another schema later. @throws RegistryError 42201
   */
  canonicalTextOf(stored: StoredVersion): string {
    const { content } = stored;
    if (this.#canonical.has(content)) return content.schema;
    const { canonicalString } = this.ofStored(stored);
    if (canonicalString === content.schema && content.references.length === 0) this.#canonical.add(content);
    return canonicalString;
  }

  #parse(draft: SchemaDraft, { subject, isNew }: ParseOptions, kind: string): AnySchema {
    const parse = (): AnySchema =>
      parseSchema(draft.schemaType, {
        schema: draft.schema,
        references: draft.references,
        resolve: resolverWithin(subject, (target, version) => this.#referenced(target, version, isNew)),
        isNew,
        metadata: draft.metadata,
        ruleSet: draft.ruleSet,
      });
    // References may lead to another schema later, so only schemas without references are cached.
    if (draft.references.length > 0) return parse();
    return this.#cache.get(JSON.stringify([kind, draft.schemaType, draft.metadata ?? null, draft.ruleSet ?? null]) + draft.schema, parse);
  }

  /** A new schema cannot refer to a soft-deleted version, but stored schemas keep their references to one. */
  #referenced(target: string, version: number, isNew: boolean): ReferencedSchema | undefined {
    if (!this.#mayRead(target)) throw new RegistryError(403, `The schema refers to the subject ${target}, and you may not read it`);
    const stored = version === LATEST_VERSION ? this.#state.latest(target) : this.#state.version(target, version);
    if (stored === undefined || (isNew && stored.deleted)) return undefined;
    return { schema: stored.content.schema, references: stored.content.references, version: stored.version };
  }
}

/** These choose only the hint for a schema that is invalid anyway. */
const signsOfTypes = Object.entries({
  PROTOBUF: /^[^{"]*\b(?:syntax|edition|package|import|message)\b/,
  AVRO: /"type"\s*:\s*"(?:record|enum|fixed|map)"/,
  JSON: /"(?:\$schema|\$ref|properties|oneOf|anyOf|allOf)"\s*:|"type"\s*:\s*"(?:object|integer|number)"/,
});

const signsOfMistakes: readonly (readonly [sign: RegExp, hint: string])[] = [
  [/^\uFEFF\s*["[{]/, 'The schema starts with a byte order mark: save the file without one, or send it with `millrace schema register`'],
  [/^\s*(?:"(?:[[{]|syntax\b)|\{\\["nr])/, 'The schema looks like JSON that was encoded twice: encode it as a string only once'],
  [
    /(?:^|[;)])[ \t]*(?:protocol|record) \w+\s*\{/m,
    'The schema looks like Avro IDL: `millrace schema register <subject> <file>.avdl` converts it',
  ],
];

function typeHint({ schema, schemaType }: SchemaDraft): string {
  const mistake = signsOfMistakes.find(([sign]) => sign.test(schema.slice(0, 4096)));
  if (mistake !== undefined) return `. ${mistake[1]}`;
  const type = signsOfTypes.find(([, sign]) => sign.test(schema))?.[0] ?? schemaType;
  return type === schemaType ? '' : `. The schema was read as ${schemaType}, but looks like ${type}: send it with "schemaType": "${type}"`;
}

function spellingHint(given: string): string {
  const type = allSchemaTypes.find((name) => given.toUpperCase().startsWith(name.slice(0, 4)));
  return type === undefined ? '' : `. Write "schemaType": "${type}"`;
}

/** The form in which Confluent's messages show a schema. */
function draftText({ schema, schemaType, references }: SchemaDraft, subject: string): string {
  return `{subject=${subject},version=0,id=-1,schemaType=${schemaType},references=[${references.map(referenceText).join(', ')}],metadata=null,ruleSet=null,schema=${schema}}`;
}

export function isRegistryError(error: unknown): error is RegistryError {
  return error instanceof RegistryError;
}
