/** Finds the defaults that an input lacks in the schema's JSON Schema. The output does not show their names if a transformation renames them. */
import { hasMembers } from '@millrace/serialization/internal';
import type { FieldChange } from './field-changes.js';
import { isPlainObject, MAX_DEPTH, type Path } from './output-differences.js';

type Converter = { readonly input: (options: { readonly target: string; readonly libraryOptions: object }) => unknown };

export class DeclaredDefaults {
  readonly #converter: Converter | undefined;
  /** Undefined until it is needed, and null if the library cannot print it. */
  #printed: unknown = undefined;

  constructor(standard: object) {
    this.#converter = (standard as { readonly jsonSchema?: Converter }).jsonSchema;
  }

  get areKnown(): boolean {
    return this.#schema !== null;
  }

  /** A default that a function computes, such as today's date, can have changed since the schema was printed. */
  refresh(): void {
    this.#printed = undefined;
  }

  missingIn(input: unknown): FieldChange[] {
    return this.#missing(this.#schema, input, [], 0);
  }

  get #schema(): unknown {
    if (this.#printed !== undefined) return this.#printed;
    try {
      this.#printed = this.#converter?.input({ target: 'draft-07', libraryOptions: { unrepresentable: 'any' } }) ?? null;
    } catch {
      this.#printed = null;
    }
    return this.#printed;
  }

  #missing(schema: unknown, input: unknown, path: Path, depth: number): FieldChange[] {
    if (!hasMembers(schema) || typeof input !== 'object' || depth > MAX_DEPTH) return [];
    const { properties, additionalProperties, items, $ref, allOf, anyOf, oneOf } = schema;
    const inner = (part: unknown, member: unknown, step: string | number): FieldChange[] =>
      this.#missing(part, member, [...path, step], depth + 1);
    // A trial shows whether the default of a union's branch applies.
    const changes = [this.#resolved($ref), allOf, anyOf, oneOf].flat().flatMap((part) => this.#missing(part, input, path, depth + 1));
    if (Array.isArray(input))
      return [...changes, ...input.flatMap((item, at) => inner(Array.isArray(items) ? items[at] : items, item, at))];
    if (!isPlainObject(input)) return changes;
    const declared = hasMembers(properties) ? properties : {};
    for (const [name, member] of Object.entries(input))
      changes.push(...inner(Object.hasOwn(declared, name) ? declared[name] : additionalProperties, member, name));
    for (const [name, property] of Object.entries(declared)) {
      const isGiven = Object.hasOwn(input, name) && input[name] !== undefined;
      if (!isGiven && hasMembers(property) && 'default' in property)
        changes.push({ path: [...path, name], output: property['default'], inner: () => [] });
    }
    return changes;
  }

  #resolved(reference: unknown): unknown {
    if (typeof reference !== 'string') return undefined;
    const steps = reference.split('/').slice(1);
    return steps.reduce((part: unknown, step) => (hasMembers(part) ? part[step] : undefined), this.#schema);
  }
}
