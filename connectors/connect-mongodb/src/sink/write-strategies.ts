/** `writemodel.strategy` and `delete.writemodel.strategy` */
import { ConfigError, DataError } from '@millrace/connect';
import { asDocument, documentOf, type Document, type Value } from '../bson/values.js';
import { classIn } from '../option-values.js';
import type { IdStrategy } from './id-strategies.js';
import { availableFields, deleteOne, replaceOne, updateOne, type Operation } from './operations.js';
import type { TopicOptions } from './options.js';
import type { RecordDocuments } from './record-documents.js';

export type WriteStrategy = (documents: RecordDocuments, nowMs: number) => Operation;
type ValueStrategy = (value: Document, nowMs: number, documents: RecordDocuments) => Operation;

const JAVA_PACKAGE = 'sink.writemodel.strategy';

/** @throws ConfigError */
export function writeStrategyOf(options: TopicOptions, ids: IdStrategy): WriteStrategy {
  const businessKey = (value: Document): Document => {
    const id = asDocument(value.get('_id'), '_id, which document.id.strategy must make the business key');
    return ids.isPartial ? flattened(id) : id;
  };
  const write = classIn<ValueStrategy>('writemodel.strategy', options['writemodel.strategy'], JAVA_PACKAGE, {
    DefaultWriteModelStrategy: options['timeseries.timefield'] === '' ? replace : insert,
    InsertOneDefaultStrategy: insert,
    ReplaceOneDefaultStrategy: replace,
    ReplaceOneBusinessKeyStrategy: (value) => replaceOne(businessKey(value), withoutId(value)),
    UpdateOneDefaultStrategy: (value) => updateOne(idKey(value), { $set: availableFields(withoutId(value)) }, true),
    UpdateOneTimestampsStrategy: (value, nowMs) => updateWithTimes(idKey(value), value, nowMs),
    UpdateOneBusinessKeyTimestampStrategy: (value, nowMs) => updateWithTimes(businessKey(value), value, nowMs),
    DeleteOneBusinessKeyStrategy: (value) => deleteOne(businessKey(value)),
    DeleteOneDefaultStrategy: (_value, _nowMs, { key }) =>
      deleteOne(key?.has('_id') ? key : documentOf({ _id: asDocument(key, 'The key') })),
  });
  const deletedKey = classIn<(id: Value) => Document>('delete.writemodel.strategy', options['delete.writemodel.strategy'], JAVA_PACKAGE, {
    DeleteOneDefaultStrategy: (id) => documentOf({ _id: id }),
    DeleteOneTombstoneBusinessKeyStrategy: (id) => flattened(asDocument(id, 'The business key')),
  });
  if (options['delete.on.null.values']) checkDeletes(options, ids);
  return (documents, nowMs) => {
    if (documents.value !== null) return write(documents.value, nowMs, documents);
    if (options['delete.on.null.values']) return deleteOne(deletedKey(ids.idOf(documents)));
    throw new DataError('The record has no value. Set delete.on.null.values=true to delete its document');
  };
}

function checkDeletes(options: TopicOptions, ids: IdStrategy): void {
  if (ids.reads !== 'key')
    throw new ConfigError(
      'delete.on.null.values needs a document.id.strategy that reads the key, such as FullKeyStrategy or ProvidedInKeyStrategy',
    );
  if (options['writemodel.strategy'].includes('BusinessKey') && !options['delete.writemodel.strategy'].includes('BusinessKey'))
    throw new ConfigError(
      'delete.on.null.values with a business key needs delete.writemodel.strategy=DeleteOneTombstoneBusinessKeyStrategy',
    );
}

function insert(document: Document): Operation {
  return { insertOne: { document } };
}

function replace(value: Document): Operation {
  return replaceOne(idKey(value), value);
}

function updateWithTimes(key: Document, value: Document, nowMs: number): Operation {
  const now = new Date(nowMs);
  return updateOne(
    key,
    { $set: availableFields(withoutId(value)).set('_modifiedTS', now), $setOnInsert: documentOf({ _insertedTS: now }) },
    true,
  );
}

function idKey(value: Document): Document {
  const id = value.get('_id');
  if (id === undefined)
    throw new DataError('The value has lost its _id. Put DocumentIdAdder last in post.processor.chain, or allow that field');
  return documentOf({ _id: id });
}

function withoutId(value: Document): Document {
  return new Map([...value].filter(([name]) => name !== '_id'));
}

function flattened(document: Document, prefix = ''): Document {
  return new Map(
    [...document].flatMap(([name, value]) =>
      value instanceof Map && value.size > 0 ? [...flattened(value, `${prefix}${name}.`)] : [[prefix + name, value] as const],
    ),
  );
}
