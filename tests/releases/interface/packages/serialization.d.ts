type Data = Uint8Array | string | null;
interface Deserializer<T> {
  deserialize(topic: string, bytes: Uint8Array, headers?: HeadersToRead): T | Promise<T>;
  deserialize(topic: string, bytes: Uint8Array | null | undefined, headers?: HeadersToRead): T | null | Promise<T | null>;
  prepare?(topic: string): Promise<void>;
}
type HeadersToRead = readonly {
  readonly key: string;
  readonly value: Uint8Array | null;
}[] | readonly (readonly [
  string,
  Uint8Array | string | null
])[] | Readonly<Record<string, unknown>>;
type HeadersToWrite = [
  string,
  Uint8Array | string | null
][] | Record<string, unknown>;
interface JsonOptions {
  inexactNumbers?: 'refuse' | 'string' | 'round';
}
type Part = 'key' | 'value';
type RecordHeader = {
  readonly key: string;
  readonly value: Uint8Array | null;
};
type RecordHeaders = readonly (readonly [
  string,
  Data
])[] | readonly RecordHeader[] | ReadonlyMap<string, Data | readonly Data[]> | Readonly<Record<string, Data | readonly Data[]>>;
interface Serde<T> {
  readonly serializer: Serializer<T>;
  readonly deserializer: Deserializer<NoInfer<T>>;
}
declare class SerdeError extends Error {
  readonly name = "SerdeError";
  readonly reason: SerdeErrorReason;
  readonly detail: string;
  readonly topic: string;
  readonly part: Part | undefined;
  readonly isBadRecord: boolean;
  get retriable(): boolean;
  constructor(reason: SerdeErrorReason, detail: string, { topic, part, isBadRecord }: SerdeErrorPlace, cause?: unknown);
}
interface SerdeErrorPlace {
  readonly topic: string;
  readonly part?: Part | undefined;
  readonly isBadRecord?: boolean | undefined;
}
type SerdeErrorReason = 'NO_SCHEMA_ID' | 'REGISTRY' | 'SCHEMA' | 'VALUE' | 'DATA' | 'RULE';
interface Serializer<T> {
  readonly part?: 'key' | 'value' | undefined;
  serialize(topic: string, value: T, headers?: HeadersToWrite): Uint8Array | Promise<Uint8Array>;
  serialize(topic: string, value: T | null, headers?: HeadersToWrite): Uint8Array | null | Promise<Uint8Array | null>;
  serializeWithoutHeaders?(topic: string, value: T | null): Uint8Array | null | Promise<Uint8Array | null>;
  prepare?(topic: string): Promise<void>;
}
declare function bytes(): Serde<Uint8Array>;
declare function json<T = unknown>(options?: JsonOptions): Serde<T>;
declare function text(): Serde<string>;
export type { Deserializer };
export type { HeadersToRead };
export type { HeadersToWrite };
export type { JsonOptions };
export type { Part };
export type { RecordHeaders };
export type { Serde };
export { SerdeError };
export type { SerdeErrorPlace };
export type { SerdeErrorReason };
export type { Serializer };
export { bytes };
export { json };
export { text };
