/** Finds the converted form of a Standard Schema in a subject, also if another version of the library or of Millrace registered it. */
import { checkCompatibility, jsonValueCheck, parseSchema, type AnySchema, type JsonCheck } from '@millrace/schema';
import { ownText, type OwnSchema, type OwnSchemas } from '../own-schema.js';
import type { SchemaContract, SerializerOptions } from '../serde-options.js';
import type { ConvertedSchema } from './converted-schema.js';
import { looseKey, withoutAnnotations, withoutLibraryPatterns } from './stable-schema.js';
import { StandardVersion } from './standard-version.js';

export function ownConverted(converted: ConvertedSchema | undefined, options: SerializerOptions & SchemaContract): OwnSchemas<unknown> {
  const stable = ownText('JSON', converted?.text, options);
  if (converted === undefined) return stable;
  const { text, earlierTexts, spellingsLike, closed, isOwnPattern } = converted;
  const keyOf = (schema: string): string => looseKey(JSON.parse(schema), isOwnPattern);
  // The key ignores this format beside a pattern, but no version of zod prints it less often than `text` has it.
  const dateTimesIn = (schema: string): number => schema.split('"format":"date-time"').length;
  const isSame = ({ canonicalString }: AnySchema, compared = (schema: string): string => schema): boolean =>
    dateTimesIn(canonicalString) >= dateTimesIn(text) &&
    spellingsLike(canonicalString)
      .flatMap((form) => (options.part === 'key' ? [form] : [form, closed(form, canonicalString)]))
      .map((form) => keyOf(compared(form)))
      .includes(keyOf(compared(canonicalString)));
  return {
    ...stable,
    schemaFor: async (kind, topic) => {
      const own = (await stable.schemaFor(kind, topic))!;
      const isReadableBy = (registered: AnySchema): boolean => {
        if (registered.schemaType !== 'JSON') return false;
        if (isSame(registered)) return true;
        if (registered.referenced.size > 0) return false;
        // Each value is still checked against the patterns of the registered schema.
        const schema = JSON.stringify(withoutLibraryPatterns(JSON.parse(registered.canonicalString), isOwnPattern));
        const written = options.references === undefined ? parseSchema('JSON', { schema: closed(text, schema) }) : own.parsed;
        return canRead(parseSchema('JSON', { schema }), written);
      };
      const found: OwnSchema = {
        ...own,
        earlierTexts,
        isReadableBy,
        isSameAs: async (registered) => isSame(registered),
        hasEncodingOf: (registered) => isSame(registered, withoutAnnotations),
        registerIn: (subject, find) => new StandardVersion(subject, found, converted, options, find).register(),
      };
      return found;
    },
  };
}

/** Returns the place at which a record violates the converted schema. The library has checked the patterns. */
export function inputCheckOf({ text }: ConvertedSchema): (record: unknown) => string | undefined {
  let check: JsonCheck | undefined;
  return (record) => {
    check ??= jsonValueCheck(parseSchema('JSON', { schema: text }), { patterns: 'linear', onSkippedPattern: () => {} });
    return check(record)?.place;
  };
}

function canRead(reader: AnySchema, writer: AnySchema): boolean {
  return checkCompatibility(reader, [{ schema: writer, version: 0 }], 'BACKWARD').isCompatible;
}
