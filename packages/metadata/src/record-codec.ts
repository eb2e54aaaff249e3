/**
 * The encoding of a metadata record in the value of a log record: frame version 1, record type and version as unsigned varints, then the
 * message. The key of the log record is null.
 */
import { ProtocolError, Reader, Writer, type MessageCodec } from '@millrace/protocol/internal';
import { metadataRecordCodecs, type MetadataMessages, type MetadataRecord, type MetadataRecordType } from './record-types.js';

const FRAME_VERSION = 1;
// Shared by all calls: `finish` returns a copy.
const scratch = new Writer(1024);

const byKey: ReadonlyMap<number, MetadataRecordType> = new Map(
  Object.entries(metadataRecordCodecs).map(([name, codec]) => [codec.apiKey ?? -1, name as MetadataRecordType]),
);

// The record type says which message the codec has.
const codecOf = (type: MetadataRecordType): MessageCodec<unknown> => metadataRecordCodecs[type] as MessageCodec<unknown>;

/** Decodes the value of a log record. @throws ProtocolError if it is not a metadata record of Kafka 4.4. */
export function decodeMetadataRecord(bytes: Uint8Array): MetadataRecord {
  const reader = new Reader(bytes);
  const frameVersion = reader.readUnsignedVarint();
  if (frameVersion !== FRAME_VERSION) {
    throw new ProtocolError('unsupported-version', `metadata frame version ${frameVersion}, expected ${FRAME_VERSION}`, 0);
  }
  const apiKey = reader.readUnsignedVarint();
  const type = byKey.get(apiKey);
  if (type === undefined) throw new ProtocolError('unsupported-version', `unknown metadata record type ${apiKey}`, 1);
  const version = reader.readUnsignedVarint();
  const record = codecOf(type).decode(reader, version);
  if (reader.remaining > 0) {
    throw new ProtocolError('malformed', `${reader.remaining} bytes after the end of ${type}`, reader.offset);
  }
  // The codec belongs to `type`, so the message does as well.
  return { type, version, record } as MetadataRecord;
}

/** Encodes the value of a log record. @throws ProtocolError if a field does not fit its type or version. */
export function encodeMetadataRecord(record: MetadataRecord): Uint8Array {
  return encodeMessage(record.type, record.version, record.record);
}

/**
 * Creates a record. Encoding and decoding it here gives missing fields their defaults, and throws at once if the version does not allow a
 * value. So a live replay sees exactly what a replay from the log will see.
 */
export function metadataRecord<K extends MetadataRecordType>(type: K, version: number, message: MetadataMessages[K]): MetadataRecord {
  return decodeMetadataRecord(encodeMessage(type, version, message));
}

function encodeMessage(type: MetadataRecordType, version: number, message: unknown): Uint8Array {
  const codec = codecOf(type);
  const writer = scratch;
  writer.reset();
  writer.writeUnsignedVarint(FRAME_VERSION);
  writer.writeUnsignedVarint(codec.apiKey ?? 0);
  writer.writeUnsignedVarint(version);
  codec.encode(writer, message, version);
  return writer.finish();
}
