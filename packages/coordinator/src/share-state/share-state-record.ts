/** The records of `__share_group_state`. A key is an int16 type and a struct, a value is an int16 version and a struct. */
import { type Decoded, Reader, Writer } from '@millrace/protocol/internal';
import { type ShareSnapshotKey, shareSnapshotKey, type ShareSnapshotValue, shareSnapshotValue } from '../generated/share-snapshot.js';
import { shareUpdateKey, type ShareUpdateValue, shareUpdateValue } from '../generated/share-update.js';
import type { EncodedRecord } from '../records.js';

const SHARE_SNAPSHOT = 0;
const SHARE_UPDATE = 1;
const VALUE_VERSION = 0;

/** A partition as one share group consumes it. */
export type SharePartitionKey = Readonly<ShareSnapshotKey>;

/** The whole state of a share partition, or its deletion if the value is null. */
export interface ShareSnapshotRecord {
  readonly type: 'share-snapshot';
  readonly key: SharePartitionKey;
  readonly value: ShareSnapshotValue | null;
}

/** What has changed since the last snapshot or update. */
export interface ShareUpdateRecord {
  readonly type: 'share-update';
  readonly key: SharePartitionKey;
  readonly value: ShareUpdateValue;
}

/** A record of a type that is newer than this code. It is ignored, as in Kafka. */
export interface UnknownShareStateRecord {
  readonly type: 'unknown';
  readonly keyBytes: Uint8Array;
  readonly valueBytes: Uint8Array | null;
}

export type ShareStateRecord = ShareSnapshotRecord | ShareUpdateRecord | UnknownShareStateRecord;

/** @throws ProtocolError if a field has a value that cannot be encoded */
export function encodeShareStateRecord(record: ShareStateRecord): EncodedRecord {
  if (record.type === 'unknown') return { key: record.keyBytes, value: record.valueBytes };
  const key = new Writer(64);
  const value = new Writer(128);
  value.writeInt16(VALUE_VERSION);
  if (record.type === 'share-snapshot') {
    key.writeInt16(SHARE_SNAPSHOT);
    shareSnapshotKey.encode(key, record.key, 0);
    if (record.value === null) return { key: key.finish(), value: null };
    shareSnapshotValue.encode(value, record.value, VALUE_VERSION);
  } else {
    key.writeInt16(SHARE_UPDATE);
    shareUpdateKey.encode(key, record.key, 0);
    shareUpdateValue.encode(value, record.value, VALUE_VERSION);
  }
  return { key: key.finish(), value: value.finish() };
}

/** @throws ProtocolError if the bytes are invalid or have an unknown version */
export function decodeShareStateRecord(keyBytes: Uint8Array, valueBytes: Uint8Array | null): ShareStateRecord {
  const keys = new Reader(keyBytes);
  const type = keys.readInt16();
  if (type === SHARE_SNAPSHOT) {
    const key: Decoded<ShareSnapshotKey> = shareSnapshotKey.decode(keys, 0);
    if (valueBytes === null) return { type: 'share-snapshot', key, value: null };
    const values = new Reader(valueBytes);
    return { type: 'share-snapshot', key, value: shareSnapshotValue.decode(values, values.readInt16()) };
  }
  if (type !== SHARE_UPDATE || valueBytes === null) return { type: 'unknown', keyBytes, valueBytes };
  const values = new Reader(valueBytes);
  return { type: 'share-update', key: shareUpdateKey.decode(keys, 0), value: shareUpdateValue.decode(values, values.readInt16()) };
}
