/** What Streams needs from the serdes of a registry to keep its input in stores and internal topics. Other serdes have none of it. */
import type { Deserializer, HeadersToWrite, Serializer } from './serializer.js';

export interface InputSerializer<T> extends Serializer<T> {
  readonly registersNothing?: boolean | undefined;
  readonly usesLatestVersion?: boolean | undefined;
  /** The ID of its own schema, once it has written with it. */
  readonly ownSchemaId?: number | undefined;
  /** As `serialize`, but it accepts a value that was read with more fields. So does `serializeWithoutHeaders`. */
  serializeInput?(topic: string, value: T | null, headers?: HeadersToWrite): Uint8Array | null | Promise<Uint8Array | null>;
}

export interface InputDeserializer<T> extends Deserializer<T> {
  /** Whether it can decrypt, so that its values must not be written in clear text unless the program says so. */
  readonly decrypts?: boolean;
  /** From now on, notes the schema of each value for `serializeInput`. `storing` is its serde's serializer, if that stores values. */
  prepareInput?(topic: string, storing: InputSerializer<T> | undefined): Promise<void>;
}
