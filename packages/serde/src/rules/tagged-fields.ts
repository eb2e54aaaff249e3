/** Applies field rules to the fields that have one of the rule's tags. */
import { patternSizeProblem } from '@millrace/config/internal';
import { RE2JS } from 're2js';
import { isPrimitive, type Field } from './field-visitor.js';
import { RuleError, type RuleContext } from './rule-context.js';

/**
 * Applies a field rule to a value. A rule without tags applies to every field. A condition fails if it is false for any field.
 */
export async function overTaggedFields(
  value: unknown,
  context: RuleContext,
  run: (field: Field, value: unknown) => unknown,
): Promise<unknown> {
  const { codec, rule } = context;
  if (codec === undefined) throw new RuleError(rule, `rules of type ${rule.type} are domain rules, because they need a value with fields`);
  const wanted = new Set(rule.tags ?? []);
  const tagsOf = metadataTags(context);
  const changed = await codec.mapFields(value, async (field, fieldValue) => {
    if (!isPrimitive(field.type)) return fieldValue;
    const tags = [...new Set([...field.tags, ...tagsOf(field.fullName)])];
    if (wanted.size > 0 && !tags.some((tag) => wanted.has(tag))) return fieldValue;
    const result = await run({ ...field, tags }, fieldValue);
    if (rule.kind !== 'CONDITION') return result;
    if (result !== true) throw new RuleError(rule, `${rule.doc ?? `${rule.expr} is false`} (field ${field.fullName})`);
    return fieldValue;
  });
  return rule.kind === 'CONDITION' ? true : changed;
}

/** The schema's metadata assigns tags to fields by patterns for their full names. */
function metadataTags(context: RuleContext): (fullName: string) => readonly string[] {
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
