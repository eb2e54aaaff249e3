/** The deliberate differences between today's serializers and those of earlier releases. */
import { isDeepStrictEqual } from 'node:util';
import type { Correction } from '../comparison.js';
import { defaultOf, type Field, type SerializerProgram, type SerializerResult } from '../serializer-programs.js';

function isDefault(field: Field, value: unknown): boolean {
  if (value === null) return !field.hasDefault;
  // A timestamp must be a Date, so the number 0 is no value of the field.
  if (field.type === 'time') return false;
  return field.hasDefault && isDeepStrictEqual(value, defaultOf(field));
}

/** Rejects each value that has something other than the default in a field which the written version lacks. */
function rejectingLostFields({ versions, writer, values }: SerializerProgram, earlier: SerializerResult): SerializerResult {
  const lost = versions[writer.version].filter((field) => !versions[1 - writer.version]!.some(({ name }) => name === field.name));
  const losesData = (value: Record<string, unknown>): boolean =>
    lost.some((field) => value[field.name] !== undefined && !isDefault(field, value[field.name]));
  return earlier.map((one, index) => (losesData(values[index]!) ? { rejected: 'SCHEMA' } : one));
}

export const corrections: Correction<SerializerProgram, SerializerResult>[] = [
  {
    why: 'An Avro serializer rejected a field that a later version has removed.',
    releases: ['0.4'],
    covers: ({ format, writer }) => format === 'avro' && writer.version === 0 && writer.choice.startsWith('use'),
    expected: (program, _earlier, run) => run('0.3', program),
  },
  {
    why: "An Avro field was dropped silently if the serializer's schema is newer than the version that it writes.",
    releases: ['0.3'],
    covers: ({ format, writer }) => format === 'avro' && writer.version === 1 && writer.choice === 'useSchemaId',
    expected: rejectingLostFields,
  },
  {
    why: 'An Avro serializer rejected a null in a field without a default that the written version lacks. It is left out, as in 0.3 and 0.5.',
    releases: ['0.4'],
    covers: ({ format, writer, values }) =>
      format === 'avro' &&
      writer.version === 1 &&
      writer.choice === 'useSchemaId' &&
      values.some((one) => Object.values(one).includes(null)),
    expected: async (program, _earlier, run) => rejectingLostFields(program, await run('0.3', program)),
  },
  {
    why: "A JSON value lacked a required property of the deserializer's schema, against its type. It gets the property's default.",
    releases: ['0.3'],
    covers: ({ format, reader }) => format === 'json' && reader.version !== null,
    expected({ versions, reader }, earlier) {
      const fields = versions[reader.version!].filter(({ hasDefault, isOptional }) => hasDefault && !isOptional);
      const defaults = Object.fromEntries(fields.map((field) => [field.name, defaultOf(field)]));
      return earlier.map((one) => ('read' in one && typeof one.read === 'object' ? { ...one, read: { ...defaults, ...one.read } } : one));
    },
  },
];
