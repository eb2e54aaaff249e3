/** Finds the defaults that an input lacks in the schema's JSON Schema. The output does not show their names if a transformation renames them. */
import { hasMembers } from '@millrace/serialization';
import type { FieldChange } from './field-changes.js';
import { isPlainObject, MAX_DEPTH, type Path } from '../output-differences.js';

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
    // A trial would not show that a default is of another branch, if the input's own branch strips it.
    const branches = [anyOf, oneOf].flat().filter((branch) => this.#mayBeBranchOf(branch, input));
    const changes = [this.#resolved($ref), allOf, branches].flat().flatMap((part) => this.#missing(part, input, path, depth + 1));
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

  /** Judges by the required members and by those with a constant, such as a discriminator. */
  #mayBeBranchOf(branch: unknown, input: unknown): boolean {
    const schema = hasMembers(branch) ? (this.#resolved(branch['$ref']) ?? branch) : undefined;
    if (!hasMembers(schema) || !isPlainObject(input)) return true;
    const { properties, required } = schema;
    if (Array.isArray(required) && required.some((name: string) => input[name] === undefined)) return false;
    return Object.entries(hasMembers(properties) ? properties : {}).every(
      ([name, property]) =>
        !hasMembers(property) || !('const' in property) || input[name] === undefined || input[name] === property['const'],
    );
  }

  #resolved(reference: unknown): unknown {
    if (typeof reference !== 'string') return undefined;
    const steps = reference.split('/').slice(1);
    return steps.reduce((part: unknown, step) => (hasMembers(part) ? part[step] : undefined), this.#schema);
  }
}
