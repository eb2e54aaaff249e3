import type { ConsumerRecord } from '@millrace/consumer';
import { isPromise } from '@millrace/network-client';
import type { InputRecord } from '../task/record-queues.js';
import type { SourceNode } from '../topology/topology.js';

/** Reads key and value with the serdes of the source. `keepsBytes`: also keeps them as they are. Returns a promise only if a serde must wait for a schema registry. */
export function readRecord(source: SourceNode, record: ConsumerRecord, keepsBytes = false): InputRecord | Promise<InputRecord> {
  const { topic, partition, offset, timestamp, headers } = record;
  const key = source.key.deserializer.deserialize(topic, record.key, headers);
  const value = source.value.deserializer.deserialize(topic, record.value, headers);
  const raw = keepsBytes ? { key: record.key, value: record.value } : null;
  const read = { topic, partition, offset, timestamp, headers, raw, key, value };
  if (!isPromise(key) && !isPromise(value)) return read;
  return Promise.all([key, value]).then(([awaitedKey, awaitedValue]) => ({ ...read, key: awaitedKey, value: awaitedValue }));
}
