/** The records of `__consumer_offsets`. A key is an int16 type and a struct, a value is an int16 version and a struct. */
import { type Decoded, Reader, Writer, ZERO_UUID } from '@millrace/protocol/internal';
import { groupMetadataKey, type GroupMetadataValue, groupMetadataValue } from './generated/group-metadata.js';
import { legacyOffsetCommitKey, legacyOffsetCommitValue } from './generated/legacy-offset-commit.js';
import { decodeGroupRecord, encodeGroupRecord, type GroupRecord, groupRecordType } from './group-records.js';
import { type OffsetCommitKey, offsetCommitKey, type OffsetCommitValue, offsetCommitValue } from './generated/offset-commit.js';

export const RecordType = { LEGACY_OFFSET_COMMIT: 0, OFFSET_COMMIT: 1, GROUP_METADATA: 2 } as const;

/** An offset of a group, or its deletion if the value is null. Records of the legacy type 0 are read as this type too. */
export interface OffsetCommitRecord {
  readonly type: 'offset-commit';
  readonly key: { readonly group: string; readonly topic: string; readonly partition: number };
  readonly value: Decoded<OffsetCommitValue> | null;
  /** 1 if the offset has its own expiry time, otherwise 4. */
  readonly valueVersion: number;
}

/** A generation of a classic group, or its deletion if the value is null. */
export interface GroupMetadataRecord {
  readonly type: 'group-metadata';
  readonly key: { readonly group: string };
  readonly value: Decoded<GroupMetadataValue> | null;
  /** Kafka 4.4 writes 3. */
  readonly valueVersion: number;
}

/** A record of a type that this coordinator does not read, kept unchanged. */
export interface ForeignRecord {
  readonly type: 'foreign';
  readonly recordType: number;
  readonly keyBytes: Uint8Array;
  readonly valueBytes: Uint8Array | null;
}

export type CoordinatorRecord = OffsetCommitRecord | GroupMetadataRecord | GroupRecord | ForeignRecord;

/** A record as bytes. */
export interface EncodedRecord {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
}

/** @throws ProtocolError if a field has a value that cannot be encoded */
export function encodeCoordinatorRecord(record: CoordinatorRecord): EncodedRecord {
  if (record.type === 'foreign') return { key: record.keyBytes, value: record.valueBytes };
  if (record.type !== 'offset-commit' && record.type !== 'group-metadata') return encodeGroupRecord(record);
  const key = new Writer(64);
  const value = record.value === null ? null : new Writer(128);
  value?.writeInt16(record.valueVersion);
  if (record.type === 'offset-commit') {
    key.writeInt16(RecordType.OFFSET_COMMIT);
    offsetCommitKey.encode(key, record.key satisfies OffsetCommitKey, 0);
    if (value !== null && record.value !== null) offsetCommitValue.encode(value, record.value, record.valueVersion);
  } else {
    key.writeInt16(RecordType.GROUP_METADATA);
    groupMetadataKey.encode(key, record.key, 0);
    if (value !== null && record.value !== null) groupMetadataValue.encode(value, record.value, record.valueVersion);
  }
  return { key: key.finish(), value: value === null ? null : value.finish() };
}

/** @throws ProtocolError if the bytes are invalid or have an unknown version */
export function decodeCoordinatorRecord(keyBytes: Uint8Array, valueBytes: Uint8Array | null): CoordinatorRecord {
  const reader = new Reader(keyBytes);
  const recordType = reader.readInt16();
  switch (recordType) {
    case RecordType.LEGACY_OFFSET_COMMIT:
      return decodeLegacyOffsetCommit(reader, valueBytes);
    case RecordType.OFFSET_COMMIT: {
      const { group, topic, partition } = offsetCommitKey.decode(reader, 0);
      const key = { group, topic, partition };
      if (valueBytes === null) return { type: 'offset-commit', key, value: null, valueVersion: 4 };
      const values = new Reader(valueBytes);
      const valueVersion = values.readInt16();
      return { type: 'offset-commit', key, value: offsetCommitValue.decode(values, valueVersion), valueVersion };
    }
    case RecordType.GROUP_METADATA: {
      const key = { group: groupMetadataKey.decode(reader, 0).group };
      if (valueBytes === null) return { type: 'group-metadata', key, value: null, valueVersion: 3 };
      const values = new Reader(valueBytes);
      const valueVersion = values.readInt16();
      return { type: 'group-metadata', key, value: groupMetadataValue.decode(values, valueVersion), valueVersion };
    }
    default: {
      const type = groupRecordType(recordType);
      if (type !== undefined) return decodeGroupRecord(type, reader, valueBytes === null ? null : new Reader(valueBytes));
      return { type: 'foreign', recordType, keyBytes, valueBytes };
    }
  }
}

function decodeLegacyOffsetCommit(reader: Reader, valueBytes: Uint8Array | null): OffsetCommitRecord {
  const { group, topic, partition } = legacyOffsetCommitKey.decode(reader, 0);
  const key = { group, topic, partition };
  if (valueBytes === null) return { type: 'offset-commit', key, value: null, valueVersion: 0 };
  const values = new Reader(valueBytes);
  // Kafka decodes the value of a type 0 key like that of type 1, whose version 0 has the same fields.
  const version = values.readInt16();
  if (version > 0) return { type: 'offset-commit', key, value: offsetCommitValue.decode(values, version), valueVersion: version };
  const { offset, metadata, commitTimestamp } = legacyOffsetCommitValue.decode(values, version);
  return { type: 'offset-commit', key, value: offsetCommit({ offset, metadata, commitTimestamp }), valueVersion: 0 };
}

/** Fills in Kafka's defaults. */
export function offsetCommit(value: OffsetCommitValue): Decoded<OffsetCommitValue> {
  return {
    offset: value.offset,
    leaderEpoch: value.leaderEpoch ?? -1,
    metadata: value.metadata,
    commitTimestamp: value.commitTimestamp,
    expireTimestamp: value.expireTimestamp ?? -1,
    topicId: value.topicId ?? ZERO_UUID,
    unknownTags: undefined,
  };
}
