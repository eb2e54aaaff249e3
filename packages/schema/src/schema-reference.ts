import { MAX_REFERENCED_SCHEMAS } from './limits.js';
import { compareTexts } from './compare-texts.js';
import { qualifiedWithin } from './qualified-subject.js';
import { SchemaError } from './schema-error.js';

/** `name` appears in the schema's text: as a full name in Avro, a `$ref` in JSON Schema, an import in Protobuf. */
export interface SchemaReference {
  readonly name: string;
  readonly subject: string;
  /** −1 means the latest version. Parsing the schema replaces it with the version's number. */
  readonly version: number;
}

/** The target of a reference. */
export interface ReferencedSchema {
  readonly schema: string;
  readonly references?: readonly SchemaReference[];
  /** The actual version, if the reference had −1. */
  readonly version?: number;
}

/** Returns the target of a reference; undefined if the subject or version does not exist. */
export type ResolveReference = (reference: SchemaReference) => ReferencedSchema | undefined;

/** The references of a schema of `subject`, each with the context that it belongs to. */
export function referencesWithin(subject: string, references: readonly SchemaReference[] = []): SchemaReference[] {
  return references.map((reference) => ({ ...reference, subject: qualifiedWithin(subject, reference.subject) }));
}

/**
 * Resolves the references of a schema of `subject`. The registry and its clients must agree on this, or a client decodes data with
 * another type than the registry has checked. The references of a target are relative to the target's own context.
 */
export function resolverWithin(
  subject: string,
  find: (subject: string, version: number) => (ReferencedSchema & { readonly subject?: string }) | undefined,
): ResolveReference {
  return (reference) => {
    const target = qualifiedWithin(subject, reference.subject);
    const found = find(target, reference.version);
    return found?.references === undefined ? found : { ...found, references: referencesWithin(found.subject ?? target, found.references) };
  };
}

export interface ResolvedReferences {
  /** The schema's own references, with version numbers instead of −1. */
  readonly references: readonly SchemaReference[];
  /** The texts by the name of the reference. Each schema comes after those that it refers to. */
  readonly texts: ReadonlyMap<string, string>;
}

/**
 * Resolves references and the references of their targets. Each name is resolved once, so a cycle ends.
 *
 * @throws SchemaError `INVALID_REFERENCE` for a malformed reference or one without a target
 */
export function resolveReferences(references: readonly SchemaReference[], resolve: ResolveReference): ResolvedReferences {
  const texts = new Map<string, string>();
  const visited = new Set<string>();
  const follow = (list: readonly SchemaReference[], place: string): SchemaReference[] =>
    list.map((reference, index) => followOne(reference, `${place}[${index}]`));
  const followOne = (reference: SchemaReference, place: string): SchemaReference => {
    if (!isReference(reference)) throw new SchemaError('INVALID_REFERENCE', place, `Invalid reference: ${referenceText(reference)}`);
    const found = resolve(reference);
    if (found === undefined) {
      throw new SchemaError(
        'INVALID_REFERENCE',
        place,
        `No schema reference found for subject "${reference.subject}" and version ${reference.version}`,
      );
    }
    const pinned = { ...reference, version: reference.version === -1 ? (found.version ?? -1) : reference.version };
    if (visited.has(reference.name)) return pinned;
    visited.add(reference.name);
    if (visited.size > MAX_REFERENCED_SCHEMAS)
      throw new SchemaError('LIMIT_EXCEEDED', place, `The schema refers to more than ${MAX_REFERENCED_SCHEMAS} schemas`);
    follow(found.references ?? [], `${place}.references`);
    texts.set(reference.name, found.schema);
    return pinned;
  };
  return { references: follow(references, 'references'), texts };
}

/** The references of a normalized schema: sorted by name, subject and version, without duplicates. */
export function normalizedReferences(references: readonly SchemaReference[]): SchemaReference[] {
  const byText = new Map(
    references.map((reference) => [JSON.stringify([reference.name, reference.subject, reference.version]), reference]),
  );
  return [...byText.values()].toSorted(
    (a, b) => compareTexts(a.name, b.name) || compareTexts(a.subject, b.subject) || a.version - b.version,
  );
}

/** A reference in the form of Confluent's messages. Members that a request left out show as null. */
export function referenceText({ name, subject, version }: Partial<SchemaReference>): string {
  return `{name='${name ?? null}', subject='${subject ?? null}', version=${version ?? null}}`;
}

function isReference(reference: SchemaReference): boolean {
  return typeof reference.name === 'string' && typeof reference.subject === 'string' && Number.isInteger(reference.version);
}
