/**
 * The records of consumer, share and streams groups in `__consumer_offsets`. Each key begins with the group ID, and each value has one version.
 * To support another type of record, add it to {@link GroupRecordTypes} and to the codecs.
 */
import { type Decoded, type MessageCodec, type Reader, Writer } from '@millrace/protocol/internal';
import * as generated from './generated/index.js';

/** The key and the value of each type. */
export interface GroupRecordTypes {
  'consumer-group-metadata': [generated.ConsumerGroupMetadataKey, generated.ConsumerGroupMetadataValue];
  /** Apache Kafka before 4.1 wrote these. Only their tombstones are still written. */
  'consumer-group-partition-metadata': [generated.ConsumerGroupPartitionMetadataKey, generated.ConsumerGroupPartitionMetadataValue];
  'consumer-group-member-metadata': [generated.ConsumerGroupMemberMetadataKey, generated.ConsumerGroupMemberMetadataValue];
  'consumer-group-target-assignment-metadata': [
    generated.ConsumerGroupTargetAssignmentMetadataKey,
    generated.ConsumerGroupTargetAssignmentMetadataValue,
  ];
  'consumer-group-target-assignment-member': [
    generated.ConsumerGroupTargetAssignmentMemberKey,
    generated.ConsumerGroupTargetAssignmentMemberValue,
  ];
  'consumer-group-current-member-assignment': [
    generated.ConsumerGroupCurrentMemberAssignmentKey,
    generated.ConsumerGroupCurrentMemberAssignmentValue,
  ];
  'consumer-group-regular-expression': [generated.ConsumerGroupRegularExpressionKey, generated.ConsumerGroupRegularExpressionValue];
  'share-group-member-metadata': [generated.ShareGroupMemberMetadataKey, generated.ShareGroupMemberMetadataValue];
  'share-group-metadata': [generated.ShareGroupMetadataKey, generated.ShareGroupMetadataValue];
  'share-group-target-assignment-metadata': [
    generated.ShareGroupTargetAssignmentMetadataKey,
    generated.ShareGroupTargetAssignmentMetadataValue,
  ];
  'share-group-target-assignment-member': [generated.ShareGroupTargetAssignmentMemberKey, generated.ShareGroupTargetAssignmentMemberValue];
  'share-group-current-member-assignment': [
    generated.ShareGroupCurrentMemberAssignmentKey,
    generated.ShareGroupCurrentMemberAssignmentValue,
  ];
  'share-group-state-partition-metadata': [generated.ShareGroupStatePartitionMetadataKey, generated.ShareGroupStatePartitionMetadataValue];
  'streams-group-metadata': [generated.StreamsGroupMetadataKey, generated.StreamsGroupMetadataValue];
  'streams-group-member-metadata': [generated.StreamsGroupMemberMetadataKey, generated.StreamsGroupMemberMetadataValue];
  'streams-group-target-assignment-metadata': [
    generated.StreamsGroupTargetAssignmentMetadataKey,
    generated.StreamsGroupTargetAssignmentMetadataValue,
  ];
  'streams-group-target-assignment-member': [
    generated.StreamsGroupTargetAssignmentMemberKey,
    generated.StreamsGroupTargetAssignmentMemberValue,
  ];
  'streams-group-current-member-assignment': [
    generated.StreamsGroupCurrentMemberAssignmentKey,
    generated.StreamsGroupCurrentMemberAssignmentValue,
  ];
  'streams-group-topology': [generated.StreamsGroupTopologyKey, generated.StreamsGroupTopologyValue];
}

type TypeName = keyof GroupRecordTypes;

/** A record of one type, or its deletion if the value is null. */
export interface GroupRecordOf<N extends TypeName> {
  readonly type: N;
  readonly key: GroupRecordTypes[N][0];
  readonly value: Decoded<GroupRecordTypes[N][1]> | null;
}

export type GroupRecord = { [N in TypeName]: GroupRecordOf<N> }[TypeName];

/** The record that deletes a state. */
export function tombstone<N extends TypeName>(type: N, key: GroupRecordTypes[N][0]): GroupRecordOf<N> {
  return { type, key, value: null };
}

const codecs: { readonly [N in TypeName]: readonly [MessageCodec<GroupRecordTypes[N][0]>, MessageCodec<GroupRecordTypes[N][1]>] } = {
  'consumer-group-metadata': [generated.consumerGroupMetadataKey, generated.consumerGroupMetadataValue],
  'consumer-group-partition-metadata': [generated.consumerGroupPartitionMetadataKey, generated.consumerGroupPartitionMetadataValue],
  'consumer-group-member-metadata': [generated.consumerGroupMemberMetadataKey, generated.consumerGroupMemberMetadataValue],
  'consumer-group-target-assignment-metadata': [
    generated.consumerGroupTargetAssignmentMetadataKey,
    generated.consumerGroupTargetAssignmentMetadataValue,
  ],
  'consumer-group-target-assignment-member': [
    generated.consumerGroupTargetAssignmentMemberKey,
    generated.consumerGroupTargetAssignmentMemberValue,
  ],
  'consumer-group-current-member-assignment': [
    generated.consumerGroupCurrentMemberAssignmentKey,
    generated.consumerGroupCurrentMemberAssignmentValue,
  ],
  'consumer-group-regular-expression': [generated.consumerGroupRegularExpressionKey, generated.consumerGroupRegularExpressionValue],
  'share-group-member-metadata': [generated.shareGroupMemberMetadataKey, generated.shareGroupMemberMetadataValue],
  'share-group-metadata': [generated.shareGroupMetadataKey, generated.shareGroupMetadataValue],
  'share-group-target-assignment-metadata': [
    generated.shareGroupTargetAssignmentMetadataKey,
    generated.shareGroupTargetAssignmentMetadataValue,
  ],
  'share-group-target-assignment-member': [generated.shareGroupTargetAssignmentMemberKey, generated.shareGroupTargetAssignmentMemberValue],
  'share-group-current-member-assignment': [
    generated.shareGroupCurrentMemberAssignmentKey,
    generated.shareGroupCurrentMemberAssignmentValue,
  ],
  'share-group-state-partition-metadata': [generated.shareGroupStatePartitionMetadataKey, generated.shareGroupStatePartitionMetadataValue],
  'streams-group-metadata': [generated.streamsGroupMetadataKey, generated.streamsGroupMetadataValue],
  'streams-group-member-metadata': [generated.streamsGroupMemberMetadataKey, generated.streamsGroupMemberMetadataValue],
  'streams-group-target-assignment-metadata': [
    generated.streamsGroupTargetAssignmentMetadataKey,
    generated.streamsGroupTargetAssignmentMetadataValue,
  ],
  'streams-group-target-assignment-member': [
    generated.streamsGroupTargetAssignmentMemberKey,
    generated.streamsGroupTargetAssignmentMemberValue,
  ],
  'streams-group-current-member-assignment': [
    generated.streamsGroupCurrentMemberAssignmentKey,
    generated.streamsGroupCurrentMemberAssignmentValue,
  ],
  'streams-group-topology': [generated.streamsGroupTopologyKey, generated.streamsGroupTopologyValue],
};

const VERSION = 0;

const typeNames = new Map(Object.entries(codecs).map(([name, [key]]) => [key.apiKey, name as TypeName]));

/** Returns the name of a record type; undefined if its records are kept as bytes. */
export function groupRecordType(recordType: number): TypeName | undefined {
  return typeNames.get(recordType);
}

/** @throws ProtocolError if a field has a value that cannot be encoded */
export function encodeGroupRecord<N extends TypeName>(record: GroupRecordOf<N>): { key: Uint8Array; value: Uint8Array | null } {
  const [keyCodec, valueCodec] = codecs[record.type];
  const key = new Writer(64);
  key.writeInt16(keyCodec.apiKey ?? -1);
  keyCodec.encode(key, record.key, VERSION);
  if (record.value === null) return { key: key.finish(), value: null };
  const value = new Writer(128);
  value.writeInt16(VERSION);
  valueCodec.encode(value, record.value, VERSION);
  return { key: key.finish(), value: value.finish() };
}

/**
 * @param key the reader of the key, after the record type
 * @throws ProtocolError if the bytes are invalid or have an unknown version
 */
export function decodeGroupRecord(type: TypeName, key: Reader, value: Reader | null): GroupRecord {
  const [keyCodec, valueCodec] = codecs[type];
  const record = { type, key: keyCodec.decode(key, VERSION), value: value === null ? null : valueCodec.decode(value, value.readInt16()) };
  // The table pairs each type with its own codecs, which TypeScript cannot follow here.
  return record as GroupRecord;
}
