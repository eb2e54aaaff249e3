import { getTextEncoding } from '@bufbuild/protobuf/wire';
import { isUtf8 } from '../../data/byte-reader.js';
import type { DataCheck, DataProblem } from '../../data/data-problem.js';
import { isJsonObject, type JsonObject, type JsonValue } from '../../json/json-value.js';
import { MAX_PATTERN_MATCHING } from '../../limits.js';
import { isModern } from '../dialect.js';
import type { JsonSchema } from '../json-schema.js';
import { schemaDocuments } from '../load-schema.js';
import { patternFinds, patternFindsNatively, patternSteps, untranslatedPatternFinds } from '../pattern-match.js';
import type { SchemaDocuments, Target } from '../schema-documents.js';
import { arrayChecks, unevaluatedItemsCheck } from './array-checks.js';
import { combinedChecks, passedOn } from './combined-checks.js';
import {
  asWritten,
  type Check,
  dataProblem,
  Evaluated,
  MAX_VALIDATION_DEPTH,
  MAX_VALIDATION_STEPS,
  type PatternFinder,
  problem,
  type Run,
  ValidationLimit,
} from './json-problem.js';
import { objectChecks, unevaluatedPropertiesCheck } from './object-checks.js';
import { scalarChecks } from './scalar-checks.js';

/** Checks a value that was parsed, or that `JSON.stringify` will write; returns undefined if it is valid. */
export type JsonCheck = (value: unknown) => DataProblem | undefined;

export interface JsonCheckOptions {
  /**
   * Patterns run on RE2, in linear time. RE2 has no look-around and no back references: `linear` skips such patterns, `native` runs
   * them as RegExp, which may take exponential time. Default: linear.
   */
  readonly patterns?: 'linear' | 'native' | undefined;
  /** Called once for each pattern that is skipped, when the first value reaches it. */
  readonly onSkippedPattern?: ((pattern: string) => void) | undefined;
}

/** Patterns such as `^.{1,1000}$` are common, and use few of their steps at once. So only further steps count. */
const USUAL_PATTERN_STEPS = 2_100;

/**
 * Compiles a JSON Schema into a check that runs in bounded time. `format` is checked in drafts 4 to 7, and `$dynamicRef` is
 * resolved like `$ref`.
 */
export function jsonValueCheck(schema: JsonSchema, options: JsonCheckOptions = {}): JsonCheck {
  return valueCheckOf(new JsonCompiler(schema, options));
}

/** The check that serializers up to version 0.3 apply: patterns have RE2's meaning, and are skipped if RE2 rejects their text. */
export function untranslatedValueCheck(schema: JsonSchema, options: JsonCheckOptions): JsonCheck {
  return valueCheckOf(new JsonCompiler(schema, options, untranslatedPatternFinds));
}

/** The check of Confluent's Python and JavaScript clients, to which `format` is only an annotation. */
export function formatlessValueCheck(schema: JsonSchema, options: JsonCheckOptions): JsonCheck {
  return valueCheckOf(new JsonCompiler(schema, options, patternFinds, false));
}

function valueCheckOf(compiler: JsonCompiler): JsonCheck {
  const check = compiler.check(compiler.root);
  return (value) => {
    try {
      const found = check(value, compiler.newRun(), undefined);
      return found === undefined ? undefined : dataProblem(found);
    } catch (error) {
      if (error instanceof ValidationLimit) return { detail: error.message, place: '$' };
      throw error;
    }
  };
}

/** The same check for bytes, which must be one JSON text in UTF-8. */
export function jsonDataCheck(schema: JsonSchema, options: JsonCheckOptions = {}): DataCheck {
  const check = jsonValueCheck(schema, options);
  return (bytes) => {
    if (!isUtf8(bytes, 0, bytes.length)) return { detail: 'the text is not UTF-8', place: '$' };
    let value: unknown;
    try {
      value = JSON.parse(getTextEncoding().decodeUtf8(bytes));
    } catch (error) {
      return { detail: `the text is not JSON: ${error instanceof Error ? error.message : String(error)}`, place: '$' };
    }
    return check(value);
  };
}

export class JsonCompiler {
  readonly root: Target;
  readonly finds: PatternFinder;
  readonly #documents: SchemaDocuments;
  readonly #checks = new Map<JsonObject, Check>();
  /** Whether a schema needs to know which members were checked. */
  readonly #tracks: boolean;
  readonly #checksFormats: boolean;
  #patternWork = 0;

  constructor(
    schema: JsonSchema,
    { patterns = 'linear', onSkippedPattern }: JsonCheckOptions,
    finds: PatternFinder = patternFinds,
    checksFormats: boolean = true,
  ) {
    this.#checksFormats = checksFormats;
    const { documents, main } = schemaDocuments(schema.root, schema.referenced);
    this.#documents = documents;
    this.root = { json: main.root, document: main };
    const skipped = new Set<string>();
    this.finds = (pattern, text) => {
      const isFound =
        patterns === 'native' ? (finds(pattern, text) ?? patternFindsNatively(pattern, text)) : this.#findsInTime(finds, pattern, text);
      if (isFound === undefined && !skipped.has(pattern)) {
        onSkippedPattern?.(pattern);
        skipped.add(pattern);
      }
      return isFound;
    };
    this.#tracks = [schema.canonicalString, ...schema.referenced.values()].some((text) => text.includes('"unevaluated'));
  }

  /** Resets the limits for the next value. */
  newRun(): Run {
    this.#patternWork = 0;
    return { steps: 0, depth: 0 };
  }

  #findsInTime(finds: PatternFinder, pattern: string, text: string): boolean | undefined {
    this.#patternWork += Math.max(0, patternSteps(pattern) - USUAL_PATTERN_STEPS) * (text.length + 1);
    if (this.#patternWork > MAX_PATTERN_MATCHING) throw new ValidationLimit('a pattern of the schema is too large for this value');
    return finds(pattern, text);
  }

  check(target: Target): Check {
    const { json } = target;
    if (!isJsonObject(json)) return json === false ? () => problem('the schema allows no value here') : () => undefined;
    const known = this.#checks.get(json);
    if (known !== undefined) return known;
    if (isLeaf(json)) return this.#leaf(json, target);
    let compiled: readonly Check[] | undefined;
    // Compiled on first use: a schema may contain itself.
    const check: Check = (value, run, evaluated) => {
      compiled ??= this.#compiled(json, target);
      const written = asWritten(value);
      return applied(compiled, written, run, this.#tracks ? (evaluated ?? new Evaluated()) : undefined);
    };
    this.#checks.set(json, check);
    return check;
  }

  /** Most schemas only constrain the value itself, and need no count of steps. */
  #leaf(json: JsonObject, { document }: Target): Check {
    const checks = scalarChecks(
      { json, finds: this.finds, checksFormats: this.#checksFormats, child: () => () => undefined },
      document.dialect,
    );
    const [only] = checks;
    const check: Check =
      checks.length === 1 && only !== undefined
        ? (value, run) => only(typeof value === 'object' ? asWritten(value) : value, run, undefined)
        : (value, run) => firstProblem(checks, asWritten(value), run, undefined);
    this.#checks.set(json, check);
    return check;
  }

  #compiled(json: JsonObject, target: Target): Check[] {
    const { dialect } = target.document;
    const child = (inner: JsonValue) => this.check({ json: inner, document: target.document });
    const references = this.referenced(json, target).map((referenced) => passedOn(this.check(referenced)));
    if (json.has('$ref') && !isModern(dialect)) return references;
    const maker = { json, child, finds: this.finds, checksFormats: this.#checksFormats };
    return [
      ...references,
      ...scalarChecks(maker, dialect),
      ...objectChecks(maker),
      ...arrayChecks(maker, dialect),
      ...combinedChecks(maker, dialect),
      ...(isModern(dialect) ? [...unevaluatedPropertiesCheck(maker), ...unevaluatedItemsCheck(maker)] : []),
    ];
  }

  referenced(json: JsonObject, target: Target): Target[] {
    return ['$ref', '$dynamicRef', '$recursiveRef'].flatMap((keyword) => {
      const ref = json.get(keyword);
      return typeof ref === 'string' ? [this.#documents.find(ref, target, `#/${keyword}`)] : [];
    });
  }
}

function applied(checks: readonly Check[], value: unknown, run: Run, evaluated: Evaluated | undefined): ReturnType<Check> {
  if (++run.steps > MAX_VALIDATION_STEPS) throw new ValidationLimit(`the validation takes more than ${MAX_VALIDATION_STEPS} steps`);
  if (++run.depth > MAX_VALIDATION_DEPTH) throw new ValidationLimit(`schemas apply each other more than ${MAX_VALIDATION_DEPTH} deep`);
  const found = firstProblem(checks, value, run, evaluated);
  run.depth--;
  return found;
}

function firstProblem(checks: readonly Check[], value: unknown, run: Run, evaluated: Evaluated | undefined): ReturnType<Check> {
  for (const check of checks) {
    const found = check(value, run, evaluated);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Whether a schema has no keyword that applies another schema, or that looks into an object or array. */
function isLeaf(json: JsonObject): boolean {
  return !lookingInside.some((keyword) => json.has(keyword));
}

const lookingInside: readonly string[] = [
  ...['$ref', '$dynamicRef', '$recursiveRef', 'allOf', 'anyOf', 'oneOf', 'not', 'if'],
  ...['properties', 'patternProperties', 'additionalProperties', 'unevaluatedProperties', 'propertyNames', 'required'],
  ...['minProperties', 'maxProperties', 'dependencies', 'dependentRequired', 'dependentSchemas'],
  ...['items', 'prefixItems', 'additionalItems', 'unevaluatedItems', 'contains', 'minItems', 'maxItems', 'uniqueItems'],
];
