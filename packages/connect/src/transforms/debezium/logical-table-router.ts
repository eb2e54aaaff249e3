/** Sends the changes of several tables, such as shards, to one topic, and keeps their keys apart. */
import { schemaOf, type Schema } from '../../data/schema.js';
import { ConfigError, DataError } from '../../errors.js';
import { requireObject, schemaVariants, transformation, withFields } from '../parts.js';
import { renamer, validRegex } from '../topics.js';
import type { TransformationPlugin } from '../transformation.js';
import { adjustedName, adjustmentMode, DEBEZIUM, envelopeOf } from './envelope.js';

export const logicalTableRouters: readonly TransformationPlugin[] = [
  router('ByLogicalTableRouter', '__dbz__physicalTableIdentifier'),
  router('ToLogicalTopicRouter', '__dbz__sourceIdentifier'),
];

function router(className: string, keyField: string): TransformationPlugin {
  const options = {
    'topic.regex': {
      type: 'STRING',
      check: 'non-empty string',
      validate: validRegex,
      doc: 'A pattern that the whole topic name must match.',
    },
    'topic.replacement': { type: 'STRING', check: 'non-empty string', doc: 'The new name. `$1` is the first group.' },
    'key.enforce.uniqueness': { type: 'BOOLEAN', default: true, doc: 'Whether the key gets a field with the original topic.' },
    'key.field.name': { type: 'STRING', default: keyField, check: 'non-empty string', doc: 'The name of that field.' },
    'key.field.regex': {
      type: 'STRING',
      default: '',
      validate: validRegex,
      doc: 'A pattern for the original topic, to shorten that field.',
    },
    'key.field.replacement': { type: 'STRING', default: '', doc: 'The value of that field if `key.field.regex` matches.' },
    'schema.name.adjustment.mode': adjustmentMode,
  } as const;
  const plugin = transformation(DEBEZIUM + className, options, (given) => {
    const { 'key.field.regex': keyRegex, 'key.field.replacement': keyReplacement, 'key.field.name': field } = given;
    if (keyRegex !== '' && keyReplacement === '') throw new ConfigError('key.field.regex is set, so key.field.replacement is required');
    const topicOf = renamer(given['topic.regex'], given['topic.replacement'], 'topic.regex');
    const tableOf = keyRegex === '' ? null : renamer(keyRegex, keyReplacement, 'key.field.regex');
    const added = given['key.enforce.uniqueness'] ? [{ name: field, schema: schemaOf('string') }] : [];
    const [keyVariant, valueVariant] = [schemaVariants(), schemaVariants()];
    const named = (schema: Schema, name: string): Schema => ({
      ...schema,
      name: adjustedName(name, given['schema.name.adjustment.mode'], 'schema'),
    });
    const keySchemaOf = (schema: Schema, topic: string): Schema =>
      keyVariant(schema, topic, () =>
        named({ ...withFields(schema, [...schema.fields, ...added]), isOptional: schema.isOptional }, `${topic}.Key`),
      );
    const valueSchemaOf = (schema: Schema, topic: string): Schema =>
      valueVariant(schema, topic, () => ({
        ...named(schema, `${topic}.Envelope`),
        fields: schema.fields.map((one) =>
          one.name === 'before' || one.name === 'after' ? { ...one, schema: named(one.schema, `${topic}.Value`) } : one,
        ),
      }));
    return (record) => {
      const topic = topicOf(record.topic) ?? '';
      if (topic === '') return record;
      const envelope = envelopeOf(record);
      const routed = { ...record, topic, valueSchema: envelope === null ? record.valueSchema : valueSchemaOf(envelope.schema, topic) };
      if (record.key === null) return { ...routed, keySchema: null };
      if (record.keySchema === null) throw new DataError(`${className} needs keys with a schema, but a key of ${record.topic} has none`);
      const key = requireObject({ schema: record.keySchema, value: record.key }, className);
      return {
        ...routed,
        keySchema: keySchemaOf(record.keySchema, topic),
        key: added.length === 0 ? key : { ...key, [field]: tableOf?.(record.topic) ?? record.topic },
      };
    };
  });
  return {
    ...plugin,
    unsupported: [{ names: ['logical.table.cache.size', 'logical.destination.cache.size'], noEffect: 'The cache has a fixed size.' }],
  };
}
