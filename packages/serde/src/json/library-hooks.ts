/**
 * What a JSON Schema does not show about the schema that it was converted from, above all which patterns the application wrote. It comes
 * from the converters' hooks: `override` of zod, with the definitions that zod documents for libraries, and `overrideAction` of Valibot.
 */
import { patternsOf, type IsOwnPattern, type SchemaObject } from './stable-schema.js';

interface ZodDefinition {
  readonly type?: string;
  readonly check?: string;
  readonly coerce?: boolean;
  readonly in?: ZodPart;
  readonly format?: string;
  readonly pattern?: RegExp;
  readonly local?: boolean;
  readonly checks?: readonly ZodPart[];
  readonly items?: readonly ZodPart[];
  readonly rest?: ZodPart | null;
  readonly keyType?: ZodPart;
  readonly partial?: boolean;
}

interface ZodPart {
  readonly _zod: { readonly def: ZodDefinition; readonly optin?: string; readonly values?: unknown };
}

interface ZodContext {
  readonly zodSchema: ZodPart;
  readonly jsonSchema: SchemaObject;
}

const annotations: ReadonlySet<string> = new Set(['$schema', 'id', 'title', 'description', 'default', 'examples', 'deprecated']);

/** The checks whose pattern is an argument. Both libraries have these names. */
const checksWithArgument: ReadonlySet<unknown> = new Set(['regex', 'starts_with', 'ends_with', 'includes']);

export class LibraryHooks {
  /** The `libraryOptions` of a conversion. */
  readonly options: object | undefined;
  /** Valid after a conversion with `options`. */
  readonly isOwnPattern: IsOwnPattern;
  readonly #patterns = new Set<string>();

  constructor(vendor: string, writesInput: boolean) {
    const override = (context: ZodContext): void => {
      this.#ofZod(context);
      if (writesInput) widenToInput(context);
    };
    if (vendor === 'zod') this.options = { override };
    if (vendor === 'valibot') this.options = { overrideAction: this.#ofValibot.bind(this) };
    const byFormat: IsOwnPattern = (pattern, node) => node['format'] === undefined || node['pattern'] !== pattern;
    this.isOwnPattern = this.options === undefined ? byFormat : (pattern) => this.#patterns.has(pattern);
  }

  #ofValibot({ valibotAction, jsonSchema }: { valibotAction: { readonly type: string }; jsonSchema: SchemaObject }): undefined {
    if (checksWithArgument.has(valibotAction.type)) for (const pattern of patternsOf(jsonSchema)) this.#patterns.add(pattern);
  }

  #ofZod({ zodSchema, jsonSchema }: ZodContext): void {
    const { def } = zodSchema._zod;
    if (def.type === 'tuple') boundTuple(def, jsonSchema);
    if (def.type === 'record') nameKeys(def, jsonSchema);
    if (def.type !== 'string') return;
    const checks = [def, ...(def.checks ?? []).map(({ _zod }) => _zod.def)].filter(({ format }) => format !== undefined);
    const own = checks.filter(({ format }) => checksWithArgument.has(format));
    const patterns = own.length === checks.length ? patternsOf(jsonSchema) : own.flatMap(({ pattern }) => pattern?.source ?? []);
    for (const pattern of patterns) this.#patterns.add(pattern);
    // Versions of zod differ in whether they name these as a format.
    const last = checks.at(-1);
    if (checksWithArgument.has(jsonSchema['format']) || last?.format === 'time' || last?.local === true) delete jsonSchema['format'];
  }
}

/** The `libraryOptions` with which a conversion describes all inputs, and is otherwise as the library prints it. */
export function inputOptions(vendor: string): object | undefined {
  return vendor === 'zod' ? { override: widenToInput } : undefined;
}

/** The `libraryOptions` with which the output side closes each object that strips members, and says nothing about a transformed value. */
export function strippingOptions(vendor: string): object | undefined {
  if (vendor === 'zod') return { unrepresentable: 'any', override: hideChanged };
  if (vendor === 'arktype') return { fallback: () => ({}) };
  if (vendor !== 'valibot') return undefined;
  return {
    errorMode: 'ignore',
    overrideAction: ({ valibotAction }: { valibotAction: { readonly kind: string } }) =>
      valibotAction.kind === 'transformation' ? {} : undefined,
    overrideSchema: ({ valibotSchema, jsonSchema }: { valibotSchema: { readonly type: string }; jsonSchema: SchemaObject }) =>
      valibotSchema.type === 'object' ? { ...jsonSchema, additionalProperties: false } : undefined,
  };
}

/** A keyword that is true in a part whose formats reject no value. */
export const LENIENT = 'x-lenient';

/** The `libraryOptions` that add the keyword `LENIENT`. zod also prints a format that comes from `meta`, or that `catch` overrides. */
export function lenientOptions(vendor: string): object | undefined {
  const override = ({ zodSchema, jsonSchema }: ZodContext): void => {
    const { def } = zodSchema._zod;
    const checks = [def, ...(def.checks ?? []).map(({ _zod }) => _zod.def)];
    const mayEnforce = checks.some(({ format, check }) => format !== undefined || check === 'custom');
    if (mayEnforce || def.type === 'pipe') jsonSchema[LENIENT] = false;
    else if (def.type === 'string' || def.type === 'catch') jsonSchema[LENIENT] = true;
  };
  return vendor === 'zod' ? { override, unrepresentable: 'any' } : undefined;
}

/** `overwrite` may add members at any depth, which zod's output side does not show. */
function hideChanged(context: ZodContext): void {
  const { zodSchema, jsonSchema } = context;
  widenToInput(context);
  if (zodSchema._zod.def.checks?.some(({ _zod }) => _zod.def.check === 'overwrite') !== true) return;
  for (const keyword of Object.keys(jsonSchema)) if (!annotations.has(keyword)) delete jsonSchema[keyword];
}

/** Even on the input side, zod describes a value as it is after a coercion, `preprocess`, `catch`, or a check such as `trim`. */
function widenToInput({ zodSchema, jsonSchema }: ZodContext): void {
  const { def } = zodSchema._zod;
  const takesAnyType = def.coerce === true || def.type === 'catch' || def.in?._zod.def.type === 'transform';
  const checks = (def.checks ?? []).map(({ _zod }) => _zod.def.check);
  const firstChange = checks.indexOf('overwrite');
  const checksChangedValue = firstChange >= 0 && checks.slice(firstChange).some((check) => check !== 'overwrite' && check !== 'custom');
  if (!takesAnyType && !checksChangedValue) return;
  for (const keyword of Object.keys(jsonSchema))
    if (!annotations.has(keyword) && (takesAnyType || keyword !== 'type')) delete jsonSchema[keyword];
}

/** zod prints the required keys of a record since 4.3, and numeric keys as strings since 4.5. */
function nameKeys({ keyType, partial }: ZodDefinition, jsonSchema: SchemaObject): void {
  const keys = jsonSchema['propertyNames'] as SchemaObject | undefined;
  if (keys?.['type'] === 'number') jsonSchema['propertyNames'] = { type: 'string' };
  if (keyType?._zod.values !== undefined && partial !== true && keys?.['enum'] !== undefined) jsonSchema['required'] ??= keys['enum'];
}

/** zod prints the length of a tuple since 4.5. */
function boundTuple({ items = [], rest }: ZodDefinition, jsonSchema: SchemaObject): void {
  const required = items.findLastIndex(({ _zod }) => _zod.optin === undefined) + 1;
  if (!rest) jsonSchema['prefixItems' in jsonSchema ? 'items' : 'additionalItems'] ??= false;
  if (required > 0) jsonSchema['minItems'] ??= required;
  if (!rest) jsonSchema['maxItems'] ??= items.length;
}
