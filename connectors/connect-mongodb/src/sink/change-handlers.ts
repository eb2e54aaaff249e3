/** `change.data.capture.handler`: applies the events of MongoDB's source and of Debezium. */
import { DataError } from '@millrace/connect';
import { ObjectId } from 'bson';
import { readJson } from '../bson/read-json.js';
import { asArray, asDocument, asString, documentOf, type Document, type Value } from '../bson/values.js';
import { classIn } from '../option-values.js';
import { availableFields, deleteOne, replaceOne, truncateArray, updateOne, type Operation } from './operations.js';
import type { TopicOptions } from './options.js';
import { withoutNulls, type Projection } from './projection.js';
import type { RecordDocuments } from './record-documents.js';

type Handler = (event: Document, clean: Projection, documents: RecordDocuments) => Operation[];

const handlers: Readonly<Record<string, Handler>> = {
  'mongodb.ChangeStreamHandler': applyChangeEvent,
  'debezium.mongodb.ChangeStreamHandler': applyDebeziumDocument,
  'debezium.rdbms.RdbmsHandler': applyDebeziumRow,
  'debezium.rdbms.mysql.MysqlHandler': applyDebeziumRow,
  'debezium.rdbms.postgres.PostgresHandler': applyDebeziumRow,
};

/** A tombstone, or an event that is not about a document, gives no operation. @throws ConfigError */
export function changeHandlerOf(options: TopicOptions): (documents: RecordDocuments) => Operation[] {
  const handler = classIn('change.data.capture.handler', options['change.data.capture.handler'], 'sink.cdc', handlers);
  const clean: Projection = options['change.data.capture.handler.remove.null.values'] ? withoutNulls : (document) => document;
  return (documents) => (documents.value === null ? [] : handler(documents.value, clean, documents));
}

function applyChangeEvent(event: Document, clean: Projection): Operation[] {
  const type = asString(event.get('operationType'), 'operationType').toLowerCase();
  if (!['insert', 'replace', 'update', 'delete'].includes(type)) return [];
  const key = embedded(event, 'documentKey');
  if (type === 'delete') return [deleteOne(key)];
  if (type !== 'update' || (event.get('fullDocument') ?? null) !== null)
    return [replaceOne(key, clean(embedded(event, 'fullDocument')), type !== 'update')];
  return applyUpdate(key, embedded(event, 'updateDescription'), clean);
}

function applyUpdate(key: Document, description: Document, clean: Projection): Operation[] {
  const list = (name: string): Value[] => asArray(description.get(name) ?? [], name);
  const ambiguous = description.get('disambiguatedPaths') ? [...embedded(description, 'disambiguatedPaths').values()].flat() : [];
  if (ambiguous.some((name) => typeof name === 'string' && name.includes('.')))
    throw new DataError('An update changes a field with a dot in its name. Set change.stream.full.document=updateLookup in the source');
  const updated = embedded(description, 'updatedFields');
  const $set = clean(updated);
  const removed = [...list('removedFields'), ...[...updated.keys()].filter((path) => !$set.has(path))];
  const $unset: Document = new Map(removed.map((path) => [asString(path, 'removedFields'), '']));
  // MongoDB cannot shorten an array and change its elements in one update.
  const truncations = list('truncatedArrays').map((element) => {
    const array = asDocument(element, 'truncatedArrays');
    return truncateArray(key, asString(array.get('field'), 'truncatedArrays.field'), array.get('newSize') ?? null);
  });
  return [...truncations, updateOne(key, { $set, $unset }, false)];
}

function applyDebeziumDocument(event: Document, clean: Projection, { key }: RecordDocuments): Operation[] {
  const id = documentOf({ _id: readJson(asString(key?.get('id'), 'The field id of the key')) });
  return [operationOf(event) === 'd' ? deleteOne(id) : replaceOne(id, clean(embedded(event, 'after')))];
}

function applyDebeziumRow(event: Document, clean: Projection, { key }: RecordDocuments): Operation[] {
  if (event.has('ddl') && !event.has('op')) return [];
  const operation = operationOf(event);
  const isNew = operation === 'c' || operation === 'r';
  const id = key !== null && key.size > 0 ? key : null;
  const filter = id !== null || isNew ? documentOf({ _id: id ?? new ObjectId() }) : embedded(event, 'before');
  if (operation === 'd') return [deleteOne(filter)];
  const row = new Map([...embedded(event, 'after')].filter(([name]) => id?.has(name) !== true));
  if (isNew && availableFields(row).size < row.size)
    throw new DataError('A new row lacks a large value, because its key has changed. Set REPLICA IDENTITY FULL on the table');
  return [replaceOne(filter, clean(row))];
}

function operationOf(event: Document): string {
  const operation = asString(event.get('op'), 'op');
  if (!/^[crud]$/.test(operation)) throw new DataError(`op=${operation.slice(0, 20)}: expected c, r, u or d`);
  return operation;
}

/** Events with a schema have their documents as JSON text. */
function embedded(event: Document, name: string): Document {
  const value = event.get(name);
  return asDocument(typeof value === 'string' ? readJson(value) : value, name);
}
