/** The records of MirrorMaker's own topics, byte for byte as Apache's: its client and its connectors read them. */

/** The record `upstream` of a partition is the record `downstream` of its copy. */
export interface OffsetSync {
  readonly topic: string;
  readonly partition: number;
  readonly upstream: number;
  readonly downstream: number;
}

/** The position of a consumer group in both clusters. */
export interface Checkpoint {
  readonly group: string;
  /** The name in the target cluster. */
  readonly topic: string;
  readonly partition: number;
  readonly upstream: number;
  readonly downstream: number;
  readonly metadata: string;
}

interface Encoded {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

const version = int16(0);

export function encodeOffsetSync({ topic, partition, upstream, downstream }: OffsetSync): Encoded {
  return { key: Buffer.concat([string(topic), int32(partition)]), value: Buffer.concat([int64(upstream), int64(downstream)]) };
}

/** @throws RangeError if the record is too short */
export function decodeOffsetSync(key: Uint8Array, value: Uint8Array): OffsetSync {
  const [keyBytes, valueBytes] = [Buffer.from(key), Buffer.from(value)];
  const end = 2 + keyBytes.readInt16BE(0);
  return {
    topic: keyBytes.toString('utf8', 2, end),
    partition: keyBytes.readInt32BE(end),
    upstream: Number(valueBytes.readBigInt64BE(0)),
    downstream: Number(valueBytes.readBigInt64BE(8)),
  };
}

export function encodeCheckpoint({ group, topic, partition, upstream, downstream, metadata }: Checkpoint): Encoded {
  return {
    key: Buffer.concat([string(group), string(topic), int32(partition)]),
    value: Buffer.concat([version, int64(upstream), int64(downstream), string(metadata)]),
  };
}

export function encodeHeartbeat(source: string, target: string, timestamp: number): Encoded {
  return { key: Buffer.concat([string(source), string(target)]), value: Buffer.concat([version, int64(timestamp)]) };
}

function string(text: string): Buffer {
  const bytes = Buffer.from(text);
  return Buffer.concat([int16(bytes.length), bytes]);
}

function int16(value: number): Buffer {
  const bytes = Buffer.alloc(2);
  bytes.writeInt16BE(value);
  return bytes;
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function int64(value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(value));
  return bytes;
}
