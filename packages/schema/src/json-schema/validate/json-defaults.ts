/**
 * Adds the defaults of required properties to a value. The compatibility check accepts a new required property if it has a default,
 * so readers of older data must supply it. Optional properties stay absent, because the value is valid as it was written.
 */
import { jsonText } from '../../json/json-text.js';
import { isJsonArray, isJsonObject, type JsonObject, type JsonValue } from '../../json/json-value.js';
import { isModern } from '../dialect.js';
import type { JsonSchema } from '../json-schema.js';
import type { Target } from '../schema-documents.js';
import { JsonCompiler, type JsonCheckOptions } from './json-data.js';
import { MAX_VALIDATION_DEPTH, MAX_VALIDATION_STEPS, ValidationLimit, type Run } from './json-problem.js';

/** Returns a copy with the defaults. @throws Error if the value exceeds the limits of a validation */
export type FillDefaults = (value: unknown) => unknown;

/** The caller decides how values represent numbers that a double cannot hold. */
interface DefaultsOptions extends JsonCheckOptions {
  parse(text: string): unknown;
  toValidate(value: unknown): unknown;
}

/** Returns undefined if the schema has no defaults. */
export function jsonDefaults(schema: JsonSchema, options: DefaultsOptions): FillDefaults | undefined {
  if (![schema.canonicalString, ...schema.referenced.values()].some((text) => text.includes('"default"'))) return undefined;
  const compiler = new JsonCompiler(schema, options);
  return (value) => new Filling(compiler, options, false).filled(compiler.root, value);
}

/** As `jsonDefaults`, and the copy also lacks the properties that a closed object does not declare. */
export function jsonProjection(schema: JsonSchema, options: DefaultsOptions): FillDefaults {
  const compiler = new JsonCompiler(schema, options);
  return (value) => new Filling(compiler, options, true).filled(compiler.root, value);
}

type Apply = (schema: JsonValue | undefined, value: unknown) => unknown;

class Filling {
  readonly #compiler: JsonCompiler;
  readonly #options: DefaultsOptions;
  readonly #run: Run;
  readonly #dropsUndeclared: boolean;

  constructor(compiler: JsonCompiler, options: DefaultsOptions, dropsUndeclared: boolean) {
    this.#dropsUndeclared = dropsUndeclared;
    this.#compiler = compiler;
    this.#options = options;
    this.#run = compiler.newRun();
  }

  filled(target: Target, given: unknown): unknown {
    const { json, document } = target;
    if (!isJsonObject(json) || !(Array.isArray(given) || isPlain(given))) return given;
    if (++this.#run.steps > MAX_VALIDATION_STEPS || ++this.#run.depth > MAX_VALIDATION_DEPTH)
      throw new ValidationLimit('the value is too large or too deep to fill in the defaults of the schema');
    let value: unknown = given;
    for (const referenced of this.#compiler.referenced(json, target)) value = this.filled(referenced, value);
    if (!json.has('$ref') || isModern(document.dialect)) {
      const apply: Apply = (schema, inner) => (schema === undefined ? inner : this.filled({ json: schema, document }, inner));
      value = Array.isArray(value) ? filledItems(json, value, apply) : this.#members(json, target, value as object, apply);
      value = this.#combined(json, target, value, apply);
    }
    this.#run.depth--;
    return value;
  }

  #members(json: JsonObject, { document }: Target, value: object, apply: Apply): object {
    const [properties, patterns] = [mapOf(json.get('properties')), [...mapOf(json.get('patternProperties'))]];
    const members: [string, unknown][] = Object.entries(value);
    for (const name of listOf(json.get('required'))) {
      if (typeof name !== 'string' || Object.hasOwn(value, name)) continue;
      const found = this.#defaultOf({ json: properties.get(name) ?? true, document });
      if (found !== undefined) members.push([name, this.#options.parse(jsonText(found, ({ text }) => text))]);
    }
    // With subschemas, only a validation could tell which members are unevaluated.
    const hasSubschemas = ['$ref', 'allOf', 'anyOf', 'oneOf', 'if', 'dependentSchemas'].some((keyword) => json.has(keyword));
    const others = json.get('additionalProperties') ?? (hasSubschemas ? undefined : json.get('unevaluatedProperties'));
    for (const member of members) {
      if (typeof member[1] !== 'object') continue;
      const matching = patterns.filter(([pattern]) => this.#compiler.finds(pattern, member[0]) === true);
      member[1] = apply(properties.get(member[0]) ?? (matching.length === 0 ? others : undefined), member[1]);
      for (const [, schema] of matching) member[1] = apply(schema, member[1]);
    }
    if (!this.#dropsUndeclared || others !== false) return Object.fromEntries(members);
    const isDeclared = (name: string): boolean =>
      properties.has(name) || patterns.some(([pattern]) => this.#compiler.finds(pattern, name) !== false);
    return Object.fromEntries(members.filter(([name]) => isDeclared(name)));
  }

  #combined(json: JsonObject, { document }: Target, given: unknown, apply: Apply): unknown {
    const matches = (schema: JsonValue, candidate: unknown): boolean =>
      this.#compiler.check({ json: schema, document })(this.#options.toValidate(candidate), this.#run, undefined) === undefined;
    let value = given;
    for (const part of listOf(json.get('allOf'))) value = apply(part, value);
    for (const branches of [listOf(json.get('anyOf')), listOf(json.get('oneOf'))]) {
      // A value that matches a branch as it is must not get the defaults of another.
      if (branches.some((branch) => matches(branch, value))) continue;
      const candidates = branches.map((branch) => ({ branch, filled: apply(branch, value) }));
      // A smaller branch can match too, but only by dropping properties that the right one declares.
      if (this.#dropsUndeclared) candidates.sort((left, right) => keptParts(given, right.filled) - keptParts(given, left.filled));
      value = candidates.find(({ branch, filled }) => matches(branch, filled))?.filled ?? value;
    }
    for (const [name, schema] of [...mapOf(json.get('dependencies')), ...mapOf(json.get('dependentSchemas'))])
      if (Object.hasOwn(value as object, name)) value = apply(schema, value);
    const condition = json.get('if');
    return condition === undefined ? value : apply(json.get(matches(condition, value) ? 'then' : 'else'), value);
  }

  #defaultOf(property: Target): JsonValue | undefined {
    let target: Target | undefined = property;
    for (let depth = 0; target !== undefined && isJsonObject(target.json) && depth < MAX_VALIDATION_DEPTH; depth++) {
      if (target.json.has('default')) return target.json.get('default');
      target = this.#compiler.referenced(target.json, target)[0];
    }
    return undefined;
  }
}

function filledItems(json: JsonObject, value: readonly unknown[], apply: Apply): unknown[] {
  const items = json.get('items');
  const [tuple, rest] = isJsonArray(items) ? [items, json.get('additionalItems')] : [listOf(json.get('prefixItems')), items];
  return value.map((item, index) => apply(tuple[index] ?? rest, item));
}

function keptParts(given: unknown, copy: unknown): number {
  if (copy === undefined) return 0;
  if (!Array.isArray(given) && !isPlain(given)) return 1;
  return Object.entries(given as object).reduce((sum, [name, part]) => sum + keptParts(part, Reflect.get(Object(copy), name)), 1);
}

function isPlain(value: unknown): boolean {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null;
}

const noMembers: JsonObject = new Map();

function mapOf(value: JsonValue | undefined): JsonObject {
  return isJsonObject(value) ? value : noMembers;
}

function listOf(value: JsonValue | undefined): readonly JsonValue[] {
  return isJsonArray(value) ? value : [];
}
