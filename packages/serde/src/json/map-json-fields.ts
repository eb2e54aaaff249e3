/** Applies field rules to a copy of a parsed JSON value. Finds the schemas that apply to each member, because they contain its tags. */
import type { JsonObject, JsonSchema, JsonValue } from '@millrace/schema';
import { patternFinds, schemaDocuments, type SchemaDocument, type SchemaDocuments } from '@millrace/schema/internal';
import type { FieldType, FieldVisitor, PlacedField, SchemaField, SchemaRecord } from '../rules/field-visitor.js';
import { isKept } from './exact-numbers.js';

/** A schema and its document, which its references are resolved against. */
interface Schema {
  readonly json: JsonObject;
  readonly document: SchemaDocument;
}

const referenceKeywords = ['$ref', '$dynamicRef', '$recursiveRef'];
const lists = ['allOf', 'anyOf', 'oneOf'];
const branches = ['then', 'else'];
const byName = ['dependentSchemas', 'dependencies'];
/** The tags in the metadata depend on the path, so a shared definition counts once for each path. Recursive ones need this limit. */
const MAX_PATHS = 1_000;

export class JsonFields {
  readonly #documents: SchemaDocuments;
  readonly #root: readonly Schema[];

  constructor(schema: JsonSchema) {
    const { documents, main } = schemaDocuments(schema.root, schema.referenced);
    this.#documents = documents;
    this.#root = schemasAt(main.root, main);
  }

  map(value: unknown, visit: FieldVisitor): Promise<unknown> {
    // The whole value is not a field. Only encryption gets it, to refuse a tag that it cannot apply.
    return this.#map(
      this.#root,
      '$',
      value,
      { containing: value, fullName: '$', name: '', type: typeOf(value), tags: [], isWhole: true },
      visit,
    );
  }

  records(): SchemaRecord[] {
    const numbers = new Map<JsonObject, number>();
    const numberOf = ({ json }: Schema): number => numbers.get(json) ?? numbers.set(json, numbers.size).size - 1;
    let paths = 0;
    const recordAt = (path: string, schemas: readonly Schema[]): SchemaRecord => {
      const applied = this.#resolved(schemas, true);
      const objects = applied.filter(({ json }) => json.has('properties'));
      const fieldOf = (name: string, members: readonly Schema[]): SchemaField => {
        const [fullName, own] = [`${path}.${name}`, this.#resolved(members)];
        return { name, fullName, aliases: [], tags: tagsOf(own), records: () => [recordAt(fullName, own)] };
      };
      const membersOf = (name: string): Schema[] => applied.flatMap((schema) => memberSchemas(schema, name));
      // One field stands for all members that have no name of their own.
      const unnamed = applied.flatMap(unnamedSchemas);
      const isClosed = objects.length > 0 && objects.every(({ json }) => json.get('additionalProperties') === false);
      return {
        name: '',
        id: paths++ < MAX_PATHS ? path : applied.map(numberOf).join(),
        fields: () => [
          ...[...new Set(objects.flatMap(propertyNames))].map((name) => fieldOf(name, membersOf(name))),
          ...(unnamed.length === 0 ? [] : [fieldOf('*', unnamed)]),
        ],
        fieldLike: ({ name }) => {
          const members = name === '*' ? unnamed : membersOf(name);
          return isClosed && members.length === 0 && !objects.flatMap(propertyNames).includes(name) ? undefined : fieldOf(name, members);
        },
      };
    };
    return [recordAt('$', this.#root)];
  }

  /** @param schemas all schemas that apply to the value */
  async #map(schemas: readonly Schema[], path: string, value: unknown, enclosing: PlacedField, visit: FieldVisitor): Promise<unknown> {
    if (value === null || value === undefined) return value;
    const applied = this.#resolved(schemas);
    const field = { ...enclosing, nearbyTags: [...(enclosing.nearbyTags ?? []), ...tagsOf(applied)] };
    if (Array.isArray(value)) {
      const items: unknown[] = [];
      for (const [index, item] of value.entries())
        items.push(
          await this.#map(
            applied.flatMap((schema) => itemSchemas(schema, index)),
            path,
            item,
            field,
            visit,
          ),
        );
      return items;
    }
    if (typeof value === 'object' && !isKept(value)) return this.#object(applied, path, value, field, visit);
    return visit({ ...field, type: typeOf(value) }, value);
  }

  async #object(schemas: readonly Schema[], path: string, value: object, enclosing: PlacedField, visit: FieldVisitor): Promise<unknown> {
    const members: [string, unknown][] = [];
    for (const [name, member] of Object.entries(value)) {
      const own = this.#resolved(schemas.flatMap((schema) => memberSchemas(schema, name)));
      const fullName = `${path}.${name}`;
      const field = { containing: value, fullName, name, type: typeOf(member), tags: [...new Set(tagsOf(own))], enclosing };
      members.push([name, await this.#map(own, fullName, member, field, visit)]);
    }
    return Object.fromEntries(members);
  }

  /** The schemas with all their subschemas. Branches that do not match count too: it is safer to encrypt a field too often. */
  #resolved(schemas: readonly Schema[], withItems: boolean = false): Schema[] {
    const found = new Map(schemas.map((schema) => [schema.json, schema]));
    // The loop also visits schemas that are added to the map while it runs.
    for (const schema of found.values())
      for (const part of [...this.#parts(schema), ...(withItems ? allItemSchemas(schema) : [])])
        if (!found.has(part.json)) found.set(part.json, part);
    return [...found.values()];
  }

  #parts(schema: Schema): Schema[] {
    const { json, document } = schema;
    const references = referenceKeywords.flatMap((word) => {
      const reference = json.get(word);
      if (typeof reference !== 'string') return [];
      const target = this.#documents.find(reference, schema, word);
      return schemasAt(target.json, target.document);
    });
    const parts = [
      ...lists.flatMap((word) => json.get(word)),
      ...branches.map((word) => json.get(word)),
      ...byName.flatMap((word) => schemasAt(json.get(word), document).flatMap((map) => [...map.json.values()])),
    ];
    return [...references, ...parts.flatMap((part) => schemasAt(part, document))];
  }
}

/** The schemas for the name and for patterns that match it; if there are none, the schema for additional properties. */
function memberSchemas({ json, document }: Schema, name: string): Schema[] {
  const [properties] = schemasAt(json.get('properties'), document);
  const [patterns] = schemasAt(json.get('patternProperties'), document);
  const own = properties?.json.get(name);
  // A pattern that cannot be run in linear time is assumed to match.
  const matching = [...(patterns?.json ?? [])].filter(([pattern]) => patternFinds(pattern, name) !== false).map(([, schema]) => schema);
  const named = own === undefined ? matching : [own, ...matching];
  const others = json.get('additionalProperties') ?? json.get('unevaluatedProperties');
  return (named.length > 0 ? named : [others]).flatMap((schema) => schemasAt(schema, document));
}

function propertyNames({ json, document }: Schema): string[] {
  return schemasAt(json.get('properties'), document).flatMap((properties) => [...properties.json.keys()]);
}

function unnamedSchemas({ json, document }: Schema): Schema[] {
  const patterns = schemasAt(json.get('patternProperties'), document).flatMap((map) => [...map.json.values()]);
  return [...patterns, json.get('additionalProperties'), json.get('unevaluatedProperties')].flatMap((one) => schemasAt(one, document));
}

function allItemSchemas({ json, document }: Schema): Schema[] {
  const items = ['items', 'prefixItems', 'additionalItems', 'unevaluatedItems'].flatMap((word) => json.get(word));
  return items.flatMap((one) => schemasAt(one, document));
}

function itemSchemas({ json, document }: Schema, index: number): Schema[] {
  const [items, prefixItems] = [json.get('items'), json.get('prefixItems')];
  if (Array.isArray(prefixItems) && index < prefixItems.length) return schemasAt(prefixItems[index] as JsonValue, document);
  if (Array.isArray(items)) return schemasAt((items[index] as JsonValue | undefined) ?? json.get('additionalItems'), document);
  return schemasAt(items ?? json.get('unevaluatedItems'), document);
}

function schemasAt(value: JsonValue | undefined, document: SchemaDocument): Schema[] {
  return value instanceof Map ? [{ json: value as JsonObject, document }] : [];
}

function tagsOf(schemas: readonly Schema[]): string[] {
  return schemas.flatMap(({ json }) => stringsOf(json.get('confluent:tags')));
}

function stringsOf(value: JsonValue | undefined): string[] {
  return Array.isArray(value) ? value.filter((item): item is string => typeof item === 'string') : [];
}

function typeOf(value: unknown): FieldType {
  if (Array.isArray(value)) return 'ARRAY';
  if (isKept(value)) return typeof value === 'bigint' ? 'LONG' : 'DOUBLE';
  switch (typeof value) {
    case 'string':
      return 'STRING';
    case 'boolean':
      return 'BOOLEAN';
    case 'number':
      return Number.isSafeInteger(value) ? 'INT' : 'DOUBLE';
    default:
      return value === null || value === undefined ? 'NULL' : 'RECORD';
  }
}
