/** Puts a library's conversion or validation in front of a serializer, or behind a deserializer. Null stays null. */
import { isPromise } from '@millrace/platform/value-kinds';
import {
  SerdeError,
  type Deserializer,
  type HeadersToRead,
  type HeadersToWrite,
  type KeySerializer,
  type Part,
  type Serializer,
} from '@millrace/serialization';
import type { InputDeserializer } from '@millrace/serialization';
import { messageOf, ValueError } from './serde-error.js';

/** It may return a promise. It throws a ValueError if the value is wrong; any other error is not blamed on the record. */
type Convert = (value: unknown) => unknown;

export function mappedSerializer(inner: KeySerializer<unknown>, part: Part, convert: Convert): KeySerializer<unknown> {
  const converted = (topic: string, value: unknown): unknown =>
    value === null || value === undefined ? value : guarded(convert, value, 'VALUE', topic, part);
  const serialize = (topic: string, value: unknown, headers?: HeadersToWrite): unknown =>
    andThen(converted(topic, value), (result) => inner.serialize(topic, result, headers));
  const withoutHeaders = inner.serializeWithoutHeaders?.bind(inner);
  return {
    part: inner.part,
    // The overloads say that null is returned only for null.
    serialize: serialize as Serializer<unknown>['serialize'],
    ...(withoutHeaders && {
      serializeWithoutHeaders: (topic, value) => andThen(converted(topic, value), (result) => withoutHeaders(topic, result)),
    }),
    // The inner serializer only learns that it writes keys, because it gets them in another form.
    ...(inner.checkKey && { checkKey: (topic) => inner.checkKey?.(topic, null) }),
    ...(inner.prepare && { prepare: inner.prepare.bind(inner) }),
  };
}

export function mappedDeserializer(inner: InputDeserializer<unknown>, part: Part, convert: Convert): Deserializer<unknown> {
  return {
    deserialize: (topic: string, bytes: Uint8Array | null | undefined, headers?: HeadersToRead): unknown =>
      bytes === null || bytes === undefined
        ? null
        : andThen(inner.deserialize(topic, bytes, headers), (value) => guarded(convert, value, 'DATA', topic, part)),
    ...(inner.prepareInput && { prepareInput: inner.prepareInput.bind(inner) }),
    ...(inner.prepare && { prepare: inner.prepare.bind(inner) }),
  };
}

/** Returns a promise only if it has to, because state stores and Connect cannot wait for one. */
export function andThen<T, R>(value: T | Promise<T>, next: (value: T) => R | Promise<R>): R | Promise<R> {
  return isPromise(value) ? (value as Promise<T>).then(next) : next(value as T);
}

function guarded(convert: Convert, value: unknown, reason: 'VALUE' | 'DATA', topic: string, part: Part): unknown {
  const fail = (error: unknown): never => {
    throw new SerdeError(reason, messageOf(error), { topic, part, isBadRecord: error instanceof ValueError }, error);
  };
  try {
    const result = convert(value);
    return isPromise(result) ? Promise.resolve(result).catch(fail) : result;
  } catch (error) {
    return fail(error);
  }
}
