/**
 * The interface between clients and formats. Most serializers return bytes at once; those that ask a schema registry return a
 * promise the first time. Callers use `await`, which accepts both.
 */

/** Headers that a serializer may add to: a list of pairs, as the Millrace producer takes them, or an object, as kafkajs does. */
export type HeadersToWrite = [string, Uint8Array | string | null][] | Record<string, unknown>;

/** Headers that were read: `{ key, value }` from the Millrace consumer, pairs, or an object from kafkajs. */
export type HeadersToRead =
  | readonly { readonly key: string; readonly value: Uint8Array | null }[]
  | readonly (readonly [string, Uint8Array | string | null])[]
  | Readonly<Record<string, unknown>>;

export interface Serializer<T> {
  /** Set if it works only for keys or only for values, because the subject of its schema is named after that. */
  readonly part?: 'key' | 'value' | undefined;
  /**
   * Returns a Buffer, which kafkajs requires; in a browser a plain Uint8Array. Null stays null: in a compacted topic it deletes the key.
   *
   * @throws SerdeError for a value that cannot be written, undefined included
   */
  serialize(topic: string, value: T, headers?: HeadersToWrite): Uint8Array | Promise<Uint8Array>;
  serialize(topic: string, value: T | null, headers?: HeadersToWrite): Uint8Array | null | Promise<Uint8Array | null>;
  /** For bytes that are kept without headers, such as those in a state store: what `serialize` would put into headers is in the bytes. */
  serializeWithoutHeaders?(topic: string, value: T | null): Uint8Array | null | Promise<Uint8Array | null>;
  /** Loads the schema for a topic in advance, for callers that cannot wait for a promise later. @throws SerdeError */
  prepare?(topic: string): Promise<void>;
}

export interface Deserializer<T> {
  /**
   * Null stays null.
   *
   * @throws SerdeError for bytes that cannot be read
   */
  deserialize(topic: string, bytes: Uint8Array, headers?: HeadersToRead): T | Promise<T>;
  deserialize(topic: string, bytes: Uint8Array | null | undefined, headers?: HeadersToRead): T | null | Promise<T | null>;
  /** Loads all schemas of a topic in advance, for callers that cannot wait for a promise later. @throws SerdeError */
  prepare?(topic: string): Promise<void>;
}

/** Both directions of one type, for keys or for values. The serializer determines the type. */
export interface Serde<T> {
  readonly serializer: Serializer<T>;
  readonly deserializer: Deserializer<NoInfer<T>>;
}
