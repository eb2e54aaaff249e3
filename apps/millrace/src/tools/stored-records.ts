/**
 * The records of Kafka's internal logs as the JSON that Kafka's tools print. It has only the fields of the record's version, and tagged
 * fields only if they are set. The codecs of the other packages fill in defaults and round an int64, so this file reads the bytes itself.
 */
import { Reader, type MessageKind } from '@millrace/protocol/internal';
import { doubleText } from '@millrace/text/java-numbers';
import { layouts } from '../generated/record-layouts.js';

export interface MessageLayout {
  readonly name: string;
  readonly kind: MessageKind;
  /** The type of the record. */
  readonly key: number | null;
  readonly versions: readonly [from: number, to: number];
  /** The first version with compact types and tagged fields (KIP-482). */
  readonly flexible: number;
  readonly fields: readonly FieldLayout[];
}

interface FieldLayout {
  readonly name: string;
  readonly type: keyof typeof scalars | readonly FieldLayout[];
  readonly isArray?: true;
  /** Only for structs: they then begin with a byte that says whether they are there. */
  readonly isNullable?: true;
  readonly versions?: readonly [from: number, to: number];
  readonly tag?: number;
}

/** Java prints `1.0` for a double where JavaScript prints `1`. */
class Double {
  readonly value: number;

  constructor(value: number) {
    this.value = value;
  }
}

export type StoredValue = null | boolean | number | bigint | string | Double | Uint8Array | StoredValue[] | StoredStruct;

export interface StoredStruct {
  [name: string]: StoredValue;
}

export interface StoredMessage {
  /** Kafka's name, such as `OffsetCommitValue`. */
  readonly name: string;
  readonly version: number;
  readonly data: StoredStruct;
}

/** The internal topics have their own numbers for the types of records. */
export type CoordinatorLog = 'offsets' | 'transactions' | 'share-state';

const scalars = {
  bool: (reader: Reader): StoredValue => reader.readBoolean(),
  int8: (reader: Reader): StoredValue => reader.readInt8(),
  int16: (reader: Reader): StoredValue => reader.readInt16(),
  uint16: (reader: Reader): StoredValue => reader.readUint16(),
  int32: (reader: Reader): StoredValue => reader.readInt32(),
  int64: (reader: Reader): StoredValue => reader.readInt64Exact(),
  float64: (reader: Reader): StoredValue => new Double(reader.readFloat64()),
  uuid: (reader: Reader): StoredValue => reader.readUuid(),
  string: (reader: Reader, isFlexible: boolean): StoredValue =>
    isFlexible ? reader.readCompactNullableString() : reader.readNullableString(),
  bytes: (reader: Reader, isFlexible: boolean): StoredValue =>
    isFlexible ? reader.readCompactNullableBytes() : reader.readNullableBytes(),
};

const byName = new Map(layouts.map((layout) => [layout.name, layout]));
const byType = new Map(
  layouts.map((layout) => [`${layout.kind === 'coordinator-key' ? logOf(layout) : layout.kind} ${layout.key}`, layout]),
);

function logOf({ name }: MessageLayout): CoordinatorLog {
  return name === 'TransactionLogKey' ? 'transactions' : /^Share(?:Snapshot|Update)Key$/.test(name) ? 'share-state' : 'offsets';
}

/** Reads the message with this name of Kafka. @throws Error if the version is unknown or the bytes are damaged */
export function readMessage(name: string, reader: Reader, version: number): StoredMessage {
  const { versions, flexible, fields } = byName.get(name)!;
  if (version < versions[0] || version > versions[1])
    throw new Error(`${name} has version ${version}: expected ${versions[0]} to ${versions[1]}`);
  return { name, version, data: readStruct(fields, reader, version, version >= flexible) };
}

/** The key of a record of an internal topic. `data` is null for an unknown type. @throws Error if the bytes are damaged */
export function readCoordinatorKey(log: CoordinatorLog, bytes: Uint8Array): { type: number; name: string; data: StoredStruct | null } {
  const reader = new Reader(bytes);
  const type = reader.readInt16();
  const name = byType.get(`${log} ${type}`)?.name;
  return { type, name: name ?? '', data: name === undefined ? null : readMessage(name, reader, 0).data };
}

/** The value that belongs to a key with this name. @throws Error if the version is unknown or the bytes are damaged */
export function readCoordinatorValue(keyName: string, bytes: Uint8Array): StoredMessage {
  const reader = new Reader(bytes);
  // Old brokers wrote every version of an offset under the legacy type of key.
  return readMessage(keyName.replace(/^Legacy/, '').replace(/Key$/, 'Value'), reader, reader.readInt16());
}

/** A record of the metadata log or of `__remote_log_metadata`. @throws Error if the type or version is unknown or the bytes are damaged */
export function readFramedRecord(kind: 'metadata-record' | 'remote-log-metadata-record', bytes: Uint8Array): StoredMessage {
  const reader = new Reader(bytes);
  const frameVersion = reader.readUnsignedVarint();
  if (frameVersion !== 1) throw new Error(`The frame has version ${frameVersion}: expected 1`);
  const type = reader.readUnsignedVarint();
  const layout = byType.get(`${kind} ${type}`);
  if (layout === undefined) throw new Error(`Unknown metadata id ${type}`);
  return readMessage(layout.name, reader, reader.readUnsignedVarint());
}

/** JSON without spaces. Bytes become base64. */
export function storedJson(value: StoredValue): string {
  if (typeof value === 'string')
    return JSON.stringify(value).replaceAll(/\\(?:u(00[01][a-f])|.)/g, (all, hex?: string) => (hex ? `\\u${hex.toUpperCase()}` : all));
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Double) return Number.isFinite(value.value) ? doubleText(value.value) : `"${value.value}"`;
  if (value instanceof Uint8Array) return `"${Buffer.from(value).toString('base64')}"`;
  if (Array.isArray(value)) return `[${value.map(storedJson).join(',')}]`;
  const members = Object.entries(value).map(([name, member]) => `"${name}":${storedJson(member)}`);
  return `{${members.join(',')}}`;
}

function readStruct(all: readonly FieldLayout[], reader: Reader, version: number, isFlexible: boolean): StoredStruct {
  const fields = all.filter(({ versions }) => versions === undefined || (version >= versions[0] && version <= versions[1]));
  const found = new Map<FieldLayout, StoredValue>();
  for (const field of fields) if (field.tag === undefined) found.set(field, readField(field, reader, version, isFlexible));
  for (const { tag, data } of (isFlexible && reader.readUnknownTags()) || []) {
    const field = fields.find((one) => one.tag === tag);
    if (field !== undefined) found.set(field, readField(field, new Reader(data), version, true));
  }
  return Object.fromEntries(fields.filter((field) => found.has(field)).map((field) => [field.name, found.get(field)!]));
}

function readField({ type, isArray, isNullable, tag }: FieldLayout, reader: Reader, version: number, isFlexible: boolean): StoredValue {
  const one = (): StoredValue =>
    typeof type === 'string' ? scalars[type](reader, isFlexible) : readStruct(type, reader, version, isFlexible);
  if (isNullable) return (tag === undefined ? reader.readPresence() : reader.readTaggedPresence()) ? one() : null;
  if (!isArray) return one();
  const length = isFlexible ? reader.readCompactNullableArrayLength(1) : reader.readNullableArrayLength(1);
  return length < 0 ? null : Array.from({ length }, one);
}
