/** Turns the option `schema` into the text of a JSON Schema. JSON Schema ignores unknown keywords, so any object would pass for one. */
import { hasMembers } from '@millrace/serialization';
import { shown } from '../serde-error.js';
import { isStandardSchema } from './standard-schema.js';

const keywords: ReadonlySet<string> = new Set(
  `$schema $id $ref $dynamicRef $recursiveRef $anchor $defs definitions $comment title description default examples deprecated readOnly
  writeOnly type enum const format pattern minLength maxLength contentEncoding contentMediaType minimum maximum exclusiveMinimum
  exclusiveMaximum multipleOf items prefixItems additionalItems unevaluatedItems contains minItems maxItems uniqueItems properties
  patternProperties additionalProperties unevaluatedProperties propertyNames required minProperties maxProperties dependencies
  dependentRequired dependentSchemas allOf anyOf oneOf not if`.split(/\s+/),
);

export const CONVERTERS: string = 'such as z.toJSONSchema() of zod 4, or toStandardJsonSchema() of @valibot/to-json-schema';

/** @throws TypeError for an object that is not a JSON Schema */
export function jsonSchemaText(schema: unknown): string | undefined {
  if (schema === undefined || typeof schema === 'string') return schema;
  const reject = (what: string): never => {
    throw new TypeError(`schema: expected a JSON Schema or a Standard Schema, got ${what}; use a converter, ${CONVERTERS}`);
  };
  const text: string | undefined = JSON.stringify(schema, function (this: object, name, part: unknown) {
    if (isStandardSchema(Reflect.get(this, name)) || isOfLibrary(part))
      reject(name === '' ? 'an object of a library' : `an object of a library as its member ${name}`);
    return part;
  });
  const json: unknown = JSON.parse(text ?? 'null');
  if (typeof json === 'boolean') return text;
  // Draft 4 has the keyword `id`, but most records have such a member too.
  const names = hasMembers(json) ? Object.keys(json).filter((name) => name !== 'id') : undefined;
  const isSchema = names?.length === 0 ? hasMembers(schema) : names?.some((name) => keywords.has(name) || /^x-|[.:]/.test(name));
  return isSchema === true ? text : reject(shown(schema));
}

/** Validators without Standard Schema, such as older versions of zod, Joi, Yup and Valibot, are known by their methods. */
function isOfLibrary(part: unknown): boolean {
  if (typeof part !== 'object' || part === null) return false;
  return ['safeParse', 'validateAsync', 'validateSync', '_run', '_parse', 'validator'].some(
    (name) => typeof Reflect.get(part, name) === 'function',
  );
}
