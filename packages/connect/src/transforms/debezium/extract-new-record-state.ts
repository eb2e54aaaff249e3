/** Replaces a change event by its row, for sinks that do not know Debezium's envelope. */
import type { ConnectHeader, ConnectRecord } from '../../connector.js';
import { dataObject, schemaOf, type Data, type Schema, type SchemaAndValue } from '../../data/schema.js';
import { ConfigError, DataError, TableError } from '../../errors.js';
import type { OptionsOf } from '../../options/option.js';
import { requireObject, schemaCache, schemaVariants, structValues, transformation, withFields, type UsesDefault } from '../parts.js';
import type { Transform, TransformationPlugin } from '../transformation.js';
import { DEBEZIUM, envelopeOf, findMember, requireMember, typedMember, withValue, type Typed } from './envelope.js';

const options = {
  'delete.tombstone.handling.mode': {
    type: 'STRING',
    default: 'tombstone',
    check: '(case insensitive) [drop, tombstone, rewrite, rewrite-with-tombstone, delete-to-tombstone]',
    doc: 'What a delete and its tombstone become: nothing (`drop`), the old row with `__deleted` (`rewrite`), that row and the tombstone (`rewrite-with-tombstone`), or otherwise one null value. If unset, the older options decide when one is set, and always in `UnwrapFromEnvelope`.',
  },
  'add.fields': { type: 'LIST', default: '', doc: 'Metadata to add to the row, such as `op`, `table`, `source.ts_ms` or `lsn:new_name`.' },
  'add.fields.prefix': { type: 'STRING', default: '__', doc: 'The start of the names of added fields.' },
  'add.headers': { type: 'LIST', default: '', doc: 'Metadata to add as headers, in the form of `add.fields`.' },
  'add.headers.prefix': { type: 'STRING', default: '__', doc: 'The start of the names of added headers.' },
  'route.by.field': { type: 'STRING', default: '', doc: 'The column whose value becomes the topic.' },
  'drop.truncates': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Whether truncate events are dropped, as they also are where deletes are. Otherwise a SQL sink gets them unchanged, and any other connector fails.',
  },
  'drop.fields.header.name': { type: 'STRING', default: null, doc: 'The header with a list of fields to remove.' },
  'drop.fields.from.key': { type: 'BOOLEAN', default: false, doc: 'Whether these fields are removed from the key too.' },
  'drop.fields.keep.schema.compatible': { type: 'BOOLEAN', default: true, doc: 'Whether only optional fields are removed.' },
  'replace.null.with.default': {
    type: 'BOOLEAN',
    default: null,
    hasAuto: true,
    doc: 'Whether a null field of a rewritten row gets its default value. With `auto`, only required fields do.',
  },
  'drop.tombstones': { type: 'BOOLEAN', default: true, doc: 'Older option: whether tombstones are dropped.' },
  'delete.handling.mode': {
    type: 'STRING',
    default: 'drop',
    check: '(case insensitive) [drop, rewrite, none]',
    doc: 'Older option: whether a delete is dropped, is rewritten, or becomes a null value (`none`).',
  },
  'drop.deletes': { type: 'BOOLEAN', default: true, doc: 'Older option: false means `delete.handling.mode=none`.' },
  'add.source.fields': { type: 'LIST', default: '', doc: 'Older option: fields of `source` to add to the row.' },
  'operation.header': { type: 'BOOLEAN', default: false, doc: 'Older option: whether `op` becomes the header `__debezium-operation`.' },
} as const;

type Options = OptionsOf<typeof options>;

interface Deletes {
  readonly become: 'nothing' | 'null row' | 'tombstone' | 'old row';
  readonly keepsTombstones: boolean;
}

const modes: Readonly<Record<string, Deletes>> = {
  drop: { become: 'nothing', keepsTombstones: false },
  tombstone: { become: 'null row', keepsTombstones: false },
  'delete-to-tombstone': { become: 'tombstone', keepsTombstones: false },
  rewrite: { become: 'old row', keepsTombstones: false },
  'rewrite-with-tombstone': { become: 'old row', keepsTombstones: true },
};

export const extractNewRecordState: readonly TransformationPlugin[] = ['ExtractNewRecordState', 'UnwrapFromEnvelope'].map((name) =>
  transformation(DEBEZIUM + name, options, (given, { config, takesTruncates = false }) => {
    // A configuration with an older option was written for the defaults of the other older ones.
    const isOlder =
      name === 'UnwrapFromEnvelope' || ['drop.tombstones', 'delete.handling.mode', 'drop.deletes'].some((one) => one in config);
    if (!isOlder || 'delete.tombstone.handling.mode' in config)
      return unwrap(given, modes[given['delete.tombstone.handling.mode'].toLowerCase()]!, takesTruncates);
    const mode = given['delete.handling.mode'].toLowerCase();
    const become = mode === 'rewrite' ? 'old row' : mode === 'drop' && given['drop.deletes'] ? 'nothing' : 'null row';
    return unwrap(given, { become, keepsTombstones: !given['drop.tombstones'] }, takesTruncates);
  }),
);

function unwrap(given: Options, { become, keepsTombstones }: Deletes, takesTruncates: boolean): Transform {
  const headers = [
    ...given['add.headers'].map((text) => referenceOf('add.headers', text, given['add.headers.prefix'])),
    ...(given['operation.header'] ? [{ struct: null, field: 'op', name: '__debezium-operation' }] : []),
  ];
  const ofTombstone = headers
    .filter(({ field }) => field === 'op')
    .map(({ name }) => ({ key: name, schema: schemaOf('string'), value: 'd' }));
  const rowOf = rowExtender(given, become === 'old row');
  const dropFields = fieldDropper(given);
  return (record) => {
    if (record.value === null) return keepsTombstones ? { ...record, headers: [...record.headers, ...ofTombstone] } : null;
    const envelope = envelopeOf(record);
    if (envelope === null) return record;
    const after = requireMember(envelope, 'after');
    const isDelete = after.value === null;
    const row = isDelete ? requireMember(envelope, 'before') : after;
    if (findMember(envelope, 'op')?.value === 't' && become !== 'nothing' && !given['drop.truncates']) {
      // A truncate event has no row by which it could be routed.
      if (takesTruncates && given['route.by.field'] === '') return record;
      throw new TableError({
        table: record.topic,
        isTopic: true,
        problem: 'the source table was truncated, and ExtractNewRecordState has no record for that',
        remedy: 'remove its rows from the copies if they must not keep them, and set drop.truncates=true in this transformation',
      });
    }
    if (row.value === null || (isDelete && become === 'nothing')) return null;
    const newRow = isDelete ? null : rowOf(envelope, row, false);
    const columns = { schema: row.schema, value: (newRow ?? row).value };
    const topic = given['route.by.field'] === '' ? '' : (typedMember(columns, given['route.by.field'], 'route.by.field', 'string') ?? '');
    const routed = {
      ...record,
      topic: topic.trim() === '' ? record.topic : topic,
      headers: [...record.headers, ...metadataOf(envelope, headers)],
    };
    if (!isDelete || become === 'old row') return dropFields(withValue(routed, newRow ?? rowOf(envelope, row, true)));
    return dropFields(withValue(routed, { schema: become === 'null row' ? after.schema : null, value: null }));
  };
}

/** A field of the envelope or of one of its structs, and its new name. */
interface Reference {
  readonly struct: string | null;
  readonly field: string;
  readonly name: string;
}

function referenceOf(option: string, text: string, prefix: string): Reference {
  const [, struct, field, alias] = /^(?:([^.:]+)\.)?([^.:]+)(?::([^:]+))?$/.exec(text) ?? [];
  if (field === undefined) throw new ConfigError(`${option} contains '${text}': expected field, struct.field or field:name`);
  if (struct !== undefined) return { struct, field, name: prefix + (alias ?? `${struct}_${field}`) };
  const name = prefix + (alias ?? field);
  if (['op', 'ts_ms', 'ts_us', 'ts_ns'].includes(field)) return { struct: null, field, name };
  return { struct: ['id', 'total_order', 'data_collection_order'].includes(field) ? 'transaction' : 'source', field, name };
}

const optional = schemaCache((schema) => ({ ...schema, isOptional: true, defaultValue: null }));

/** Leaves out what the event does not have, because one configuration may serve several kinds of databases. */
function metadataOf(envelope: Typed, references: readonly Reference[]): (ConnectHeader & Typed)[] {
  return references.flatMap(({ struct, field, name }) => {
    const parent = struct === null ? envelope : requireMember(envelope, struct, name);
    const member = findMember(parent, field) ?? findMember(envelope, field);
    return member === null ? [] : [{ key: name, schema: optional(member.schema), value: parent.value === null ? null : member.value }];
  });
}

const deletedSchema = schemaOf('string', { isOptional: true });

function rowExtender(given: Options, marksDeletes: boolean): (envelope: Typed, row: Typed, isDelete: boolean) => Typed {
  const references = [
    ...given['add.source.fields'].map((field) => ({ struct: 'source', field, name: `__${field}` })),
    ...given['add.fields'].map((text) => referenceOf('add.fields', text, given['add.fields.prefix'])),
  ];
  const twice = references.find(({ name }, index) => references.findIndex((other) => other.name === name) < index);
  if (twice !== undefined) throw new ConfigError(`add.fields adds ${twice.name} twice: rename one with field:name`);
  const schemas = new WeakMap<Schema, WeakMap<Schema, Schema>>();
  return (envelope, row, isDelete) => {
    const added = metadataOf(envelope, references);
    if (marksDeletes) added.unshift({ key: '__deleted', schema: deletedSchema, value: String(isDelete) });
    let byRow = schemas.get(envelope.schema);
    if (byRow === undefined) schemas.set(envelope.schema, (byRow = new WeakMap()));
    let schema = byRow.get(row.schema);
    if (schema === undefined) {
      schema = withFields(row.schema, [...row.schema.fields, ...added.map((one) => ({ name: one.key, schema: one.schema }))]);
      byRow.set(row.schema, schema);
    }
    const value = requireObject(row, 'the row of a change event');
    if (added.length === 0) return { schema, value };
    const columns = structValues(value, row.schema.fields, marksDeletes && given['replace.null.with.default']);
    return { schema, value: dataObject([...columns, ...added.map((one): [string, Data] => [one.key, one.value])]) };
  };
}

function fieldDropper(given: Options): (record: ConnectRecord) => ConnectRecord {
  const { 'drop.fields.header.name': header, 'drop.fields.keep.schema.compatible': keepsRequired } = given;
  const variantOf = schemaVariants();
  const without = (part: SchemaAndValue, names: readonly Data[], usesDefault: UsesDefault): SchemaAndValue => {
    const { schema } = part;
    if (schema === null || part.value === null) return part;
    const kept = schema.fields.filter((field) => !names.includes(field.name) || (keepsRequired && !field.schema.isOptional));
    if (keepsRequired && kept.length === schema.fields.length) return part;
    return {
      schema: variantOf(schema, JSON.stringify(kept.map(({ name }) => name)), () => withFields(schema, kept)),
      value: dataObject(structValues(requireObject(part, 'dropping fields'), kept, usesDefault)),
    };
  };
  return (record) => {
    const names = record.headers.find(({ key }) => key === header)?.value ?? [];
    if (!Array.isArray(names)) throw new DataError(`drop.fields.header.name=${header}: expected a list of names in this header`);
    if (names.length === 0) return record;
    const whole = { schema: record.keySchema, value: record.key };
    const key = given['drop.fields.from.key'] ? without(whole, names, true) : whole;
    return withValue(
      { ...record, keySchema: key.schema, key: key.value },
      without({ schema: record.valueSchema, value: record.value }, names, given['replace.null.with.default']),
    );
  };
}
