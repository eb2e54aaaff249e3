/** The operations of a bulk write. Data from a record stays data here, and never becomes an operator of a query or an update. */
import { DataError } from '@millrace/connect';
import { isUnavailable } from '@millrace/connect/internal';
import { Binary, BSONRegExp } from 'bson';
import type { AnyBulkWriteOperation } from 'mongodb';
import { documentOf, type Document, type Value } from '../bson/values.js';

export type Operation = AnyBulkWriteOperation;

export function replaceOne(key: Document, document: Document, upsert: boolean = true): Operation {
  if ([...document.values()].some(isPlaceholder)) return updateOne(key, { $set: availableFields(document) }, upsert);
  const filter = filterOf(key);
  if (![...document.keys()].some((name) => name.startsWith('$'))) return { replaceOne: { filter, replacement: document, upsert } };
  return { updateOne: { filter, update: [{ $replaceWith: { $literal: document } }], upsert } };
}

export function updateOne(key: Document, update: Readonly<Record<string, Document>>, upsert: boolean): Operation {
  return { updateOne: { filter: filterOf(key), update, upsert } };
}

export function deleteOne(key: Document): Operation {
  return { deleteOne: { filter: filterOf(key) } };
}

export function truncateArray(key: Document, path: string, size: Value): Operation {
  const filter = { $and: [filterOf(key), { [fieldName(path)]: { $type: 'array' } }] };
  const update: Readonly<Record<string, Document>> = { $push: documentOf({ [path]: documentOf({ $each: [], $slice: size }) }) };
  return { updateOne: { filter, update } };
}

/** Divides an update into one for each field. Other operations have no parts. */
export function singleUpdates(operation: Operation): Operation[] {
  if (!('updateOne' in operation) || Array.isArray(operation.updateOne.update)) return [];
  return Object.entries<Document>(operation.updateOne.update).flatMap(([operator, fields]) =>
    Array.from(fields, (field) => ({ updateOne: { ...operation.updateOne, update: { [operator]: new Map([field]) } } })),
  );
}

/** Leaves out the large values that change data capture could not read, so that the stored ones stay. */
export function availableFields(document: Document): Document {
  return new Map([...document].filter(([, value]) => !isPlaceholder(value)));
}

function isPlaceholder(value: Value): boolean {
  if (value instanceof Map) return value.size === 1 && isUnavailable(Object.fromEntries(value));
  if (Array.isArray(value) && value.length === 1 && value[0] instanceof Binary) return isPlaceholder(value[0]);
  return isUnavailable(value instanceof Binary ? value.value() : value);
}

function filterOf(key: Document): Record<string, Value> {
  if (key.size === 0) throw new DataError('The record has no field that identifies its document');
  const exactly = (value: Value): Value => (value instanceof Map || value instanceof BSONRegExp ? documentOf({ $eq: value }) : value);
  return Object.fromEntries(Array.from(key, ([name, value]) => [fieldName(name), exactly(value)]));
}

function fieldName(name: string): string {
  // The driver takes an object with `_bsontype` for one of its own types.
  if (name.startsWith('$') || name === '_bsontype') throw new DataError(`A field with the name ${name} cannot identify a document`);
  return name;
}
