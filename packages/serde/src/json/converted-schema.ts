/** Converts a Standard Schema to the JSON Schema that is registered for it. */
import { valueText } from '@millrace/config/options';
import { hasMembers } from '@millrace/serialization';
import { messageOf } from '../serde-error.js';
import { closedObjects } from './closed-objects.js';
import { inputOptions, LENIENT, lenientOptions, LibraryHooks, strippingOptions } from './library-hooks.js';
import { CONVERTERS } from './schema-text.js';
import {
  mapped,
  memberOf,
  stableSchema,
  withDefaultOfBranch,
  withoutDefaultsAfter,
  withoutLibraryPatterns,
  type IsOwnPattern,
} from './stable-schema.js';
import type { StandardOptions, StandardSchema } from './standard-schema.js';

export type JsonSchemaDraft = '7' | '2020-12';

export interface ConvertedSchema {
  /** Has nothing that varies between versions of the library, or between starts of the program. */
  readonly text: string;
  /**
   * The forms in which subjects may have this schema: as the library prints it, and with a required property for a default inside of a
   * union. They are never registered, but existing keys have the ID of such a version. @compat 0.9
   */
  readonly earlierTexts: readonly string[];
  /** The texts that a registered version has if it stands for this schema. They are only compared. @compat 0.9 */
  readonly spellingsLike: (registered: string) => string[];
  /** One of these texts with its stripping objects closed, as far as the subject's `earlier` version allows. */
  readonly closed: (form: string, earlier?: string) => string;
  /** One of these texts without the formats that the library does not check. It is for comparisons, and is never registered. */
  readonly enforced: (form: string) => string;
  readonly describesInput: boolean;
  readonly isOwnPattern: IsOwnPattern;
}

type Side = 'input' | 'output';
type Converter = Readonly<Record<Side, (options: { readonly target: string; readonly libraryOptions?: object }) => unknown>>;

const targets: Readonly<Record<JsonSchemaDraft, string>> = { '2020-12': 'draft-2020-12', '7': 'draft-07' };

export function checkDraft(draft: unknown): void {
  if (draft !== undefined && draft !== '7' && draft !== '2020-12')
    throw new TypeError(`draft: expected '7' or '2020-12', got ${valueText(draft)}`);
}

/**
 * Converts by Standard JSON Schema. The output side is preferred, because zod closes its objects there, and a registry allows new
 * properties only in closed objects. If the schema transforms values into other types, the input side is used. The side does not
 * depend on `writes`, so that setting the option keeps a subject compatible.
 *
 * @throws TypeError if the library cannot convert the schema
 */
export function convertedSchema(schema: StandardSchema, draft?: JsonSchemaDraft, writes?: StandardOptions['writes']): ConvertedSchema {
  const { vendor, jsonSchema } = schema['~standard'] as { readonly vendor: string; readonly jsonSchema?: Converter };
  if (typeof jsonSchema?.input !== 'function')
    throw new TypeError(
      `schema: this ${vendor} schema has no JSON Schema to register; use a converter, ${CONVERTERS}, or set useLatestVersion`,
    );
  const tried = draft === undefined ? [targets['2020-12'], targets['7']] : [targets[draft]];
  const convert = (libraryOptions?: object): { json: unknown; describesInput: boolean } => {
    const input = sideOf(jsonSchema, 'input', tried, libraryOptions);
    if (input instanceof Error)
      throw new TypeError(`schema: ${vendor} cannot convert it to JSON Schema: ${input.message}`, { cause: input });
    const output = sideOf(jsonSchema, 'output', tried, libraryOptions);
    const describesInput = output instanceof Error || typesOf(input) !== typesOf(output);
    return { json: JSON.parse(JSON.stringify(describesInput ? input : withDefaultsOf(input, output))), describesInput };
  };
  const { json, describesInput } = convert(writes === 'input' ? inputOptions(vendor) : undefined);
  const hooks = new LibraryHooks(vendor, writes === 'input');
  const hooked = convert(hooks.options).json;
  const { isOwnPattern } = hooks;
  const textsLike = (registered: string): string[] =>
    [withoutLibraryPatterns(hooked, isOwnPattern), json].map((form) =>
      JSON.stringify(withoutDefaultsAfter(form, JSON.parse(registered), isOwnPattern)),
    );
  const text = JSON.stringify(stableSchema(mapped(hooked, withDefaultOfBranch), isOwnPattern));
  const earlierTexts = [json, stableSchema(hooked, isOwnPattern)].map((form) => JSON.stringify(form)).filter((form) => form !== text);
  const spellingsLike = (registered: string): string[] => [text, ...earlierTexts, ...textsLike(registered)];
  let stripping: unknown;
  const closed = (form: string, earlier?: string): string => {
    stripping ??= sideOf(jsonSchema, 'output', tried, strippingOptions(vendor));
    return JSON.stringify(
      closedObjects(JSON.parse(form), stripping, earlier === undefined ? undefined : JSON.parse(earlier), describesInput),
    );
  };
  const enforced = (form: string): string => {
    const marked = sideOf(jsonSchema, describesInput ? 'input' : 'output', tried, lenientOptions(vendor));
    return JSON.stringify(withoutLenientFormats(JSON.parse(form), marked));
  };
  return { text, earlierTexts, spellingsLike, closed, enforced, describesInput, isOwnPattern };
}

function withoutLenientFormats(schema: unknown, marked: unknown): unknown {
  if (Array.isArray(schema) && Array.isArray(marked)) return schema.map((item, index) => withoutLenientFormats(item, marked[index]));
  if (!hasMembers(schema) || !hasMembers(marked)) return schema;
  if (marked[LENIENT] === true) return mapped(schema, ({ format: _format, ...node }) => node);
  return Object.fromEntries(Object.entries(schema).map(([name, member]) => [name, withoutLenientFormats(member, memberOf(marked, name))]));
}

/** ArkType names defaults only on the input side. They show which of the properties that the output requires are optional. */
function withDefaultsOf(input: unknown, output: unknown): unknown {
  if (Array.isArray(input) && Array.isArray(output)) return output.map((item, index) => withDefaultsOf(input[index], item));
  if (!hasMembers(input) || !hasMembers(output)) return output;
  const members = Object.fromEntries(Object.entries(output).map(([name, member]) => [name, withDefaultsOf(input[name], member)]));
  return 'default' in input && !('default' in output) ? { ...members, default: input['default'] } : members;
}

function sideOf(converter: Converter, side: Side, tried: readonly string[], libraryOptions: object | undefined): unknown {
  let failure: Error | undefined;
  for (const target of tried) {
    try {
      return converter[side]({ target, ...(libraryOptions && { libraryOptions }) });
    } catch (cause) {
      failure ??= new Error(messageOf(cause), { cause });
    }
  }
  return failure;
}

/** A schema without the keywords in which its sides differ because of defaults and unknown members. */
function typesOf(schema: unknown): string {
  const isIgnored = ([keyword, value]: [string, unknown]): boolean =>
    keyword === 'required' || keyword === 'default' || (keyword === 'additionalProperties' && value === false);
  return JSON.stringify(schema, (name, part: unknown) => {
    if (!hasMembers(part)) return part;
    const members = Object.entries(part).filter((member) => name === 'properties' || !isIgnored(member));
    return Object.fromEntries(members.toSorted(([one], [other]) => (one < other ? -1 : 1)));
  });
}
