/** Applies field rules to the fields that have one of the rule's tags. */
import { patternSizeProblem } from '@millrace/config/patterns';
import { RE2JS } from 're2js';
import { isPrimitive, type Field, type PlacedField } from './field-visitor.js';
import { RuleError, type RuleContext } from './rule-context.js';

/**
 * Applies a field rule to a value. A rule without tags applies to every field. A condition fails if it is false for any field.
 */
export async function overTaggedFields(
  value: unknown,
  context: RuleContext,
  run: (field: Field, value: unknown) => unknown,
): Promise<unknown> {
  const { rule } = context;
  const { tagsOf, isWanted } = fieldTags(context);
  const changed = await mapFields(value, context, async (field, fieldValue) => {
    if (!isPrimitive(field.type) || field.isWhole === true) return fieldValue;
    const tags = tagsOf(field);
    if (!isWanted(tags)) return fieldValue;
    const { containing, fullName, name, type } = field;
    const result = await run({ containing, fullName, name, type, tags }, fieldValue);
    if (rule.kind !== 'CONDITION') return result;
    if (result !== true) throw new RuleError(rule, `${rule.doc ?? `${rule.expr} is false`} (field ${field.fullName})`);
    return fieldValue;
  });
  return rule.kind === 'CONDITION' ? true : changed;
}

export function mapFields(
  value: unknown,
  { codec, rule }: RuleContext,
  visit: (field: PlacedField, value: unknown) => Promise<unknown>,
): Promise<unknown> {
  if (codec === undefined) throw new RuleError(rule, `rules of type ${rule.type} are domain rules, because they need a value with fields`);
  return codec.mapFields(value, visit);
}

type TagContext = Pick<RuleContext, 'rule'> & { readonly schema: Pick<RuleContext['schema'], 'metadata'> };

export interface FieldTags {
  /** The tags in the schema and those in its metadata. */
  readonly tagsOf: (field: Pick<Field, 'fullName' | 'tags'>) => readonly string[];
  readonly isWanted: (tags: readonly string[]) => boolean;
}

export function fieldTags(context: TagContext): FieldTags {
  const wanted = new Set(context.rule.tags ?? []);
  const ofMetadata = metadataTags(context);
  return {
    tagsOf: (field) => [...new Set([...field.tags, ...ofMetadata(field.fullName)])],
    isWanted: (tags) => wanted.size === 0 || tags.some((tag) => wanted.has(tag)),
  };
}

/** The schema's metadata assigns tags to fields by patterns for their full names. */
function metadataTags(context: TagContext): (fullName: string) => readonly string[] {
  const patterns = Object.entries(context.schema.metadata?.tags ?? {}).map(([pattern, tags]) => ({ matches: wildcard(pattern), tags }));
  return (fullName) => patterns.filter(({ matches }) => matches(fullName)).flatMap(({ tags }) => tags);
}

/** `*` matches any characters except dots, `**` matches any characters, `?` matches one. Runs in linear time. */
export function wildcard(pattern: string): (name: string) => boolean {
  const source = pattern.replaceAll('**.*', '**').replaceAll(/\*\*|\*|\?|[^*?]+/g, (piece) => {
    if (piece === '**') return '.*';
    if (piece === '*') return '[^.]*';
    return piece === '?' ? '[^.]' : RE2JS.quote(piece);
  });
  const problem = patternSizeProblem(source);
  if (problem !== null) throw new Error(`a path in the tags of the schema's metadata is too long: ${problem}`);
  const compiled = RE2JS.compile(source);
  return (name) => compiled.matches(name);
}
