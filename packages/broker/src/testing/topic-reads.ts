/** Lets a test wait for records and for groups. Both see a topic as a `read_committed` consumer does. */
import { checkedNumber, checkOptionNames } from '@millrace/config/options';
import {
  batchCodec,
  ensureCodec,
  ErrorCode,
  errorName,
  type RecordHeader,
  RecordReader,
  type RecordView,
} from '@millrace/protocol/internal';
import { findPartitionById } from '../replication/find-partition.js';
import type { Partition } from '../replication/partition.js';
import { fetchedBatches } from '../share-groups/fetched-batches.js';
import type { EmbeddedNodes, WaitOptions } from './embedded-nodes.js';
import { checkString } from './fault-rule.js';

export interface ReadRecordsOptions extends WaitOptions {
  topic: string;
  /** Waits until the topic has at least this many records. Default 0. */
  count?: number;
}

export interface WaitForConsumedOptions extends WaitOptions {
  groupId: string;
  topic: string;
}

export interface TopicRecord {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly keyText: string | null;
  readonly valueText: string | null;
  readonly headers: readonly RecordHeader[];
}

const STEP_BYTES = 64 * 1024;
const MAX_READ_BYTES = 256 * 1024 * 1024;
/** Roughly the memory of the objects of a record or a header. */
const OBJECT_BYTES = 256;
/** Acknowledged and archived. */
const finalDeliveryStates = new Set([2, 4]);
const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });

export async function readRecords(nodes: EmbeddedNodes, options: ReadRecordsOptions): Promise<TopicRecord[]> {
  const caller = 'readRecords';
  checkOptionNames(caller, options, { topic: {}, count: {}, timeoutMs: {} }, "{ topic: 'orders' }");
  const { topic, count = 0 } = options;
  checkString(caller, 'topic', topic);
  checkedNumber(`${caller}: count`, count, 0);
  const cursors: { topicId: string; offset: number; endAtCall: number; records: TopicRecord[] }[] = [];
  let bytes = 0;
  await nodes.until(caller, options, async () => {
    const found = nodes.image?.topicByName(topic);
    // An empty result would let an assertion about a misspelt topic pass.
    if (found === undefined && count === 0) throw new Error(`${caller}: topic ${topic} does not exist`);
    if (cursors.some(({ topicId }) => topicId !== found?.id)) cursors.length = 0;
    let open = '';
    const missing = await inPartitions(nodes, topic, async (partition) => {
      const { log, index, topicId, name } = partition;
      const cursor = (cursors[index] ??= { topicId, offset: 0, endAtCall: log.logEndOffset, records: [] });
      if (log.highWatermark < Math.min(cursor.endAtCall, log.logEndOffset)) return 'has records that are not replicated yet';
      // A producer's commit returns before the markers are written.
      if (log.lastStableOffset < cursor.endAtCall && nodes.transactions.some(({ state }) => state.startsWith('Prepare')))
        return 'waits for the markers of a transaction';
      if (log.lastStableOffset < log.highWatermark) open += `; ${name} has an open transaction from offset ${log.lastStableOffset}`;
      return scan(partition, cursor, ({ offset, timestamp, key, value, headers }) => {
        for (const part of [{ key, value }, ...headers]) bytes += OBJECT_BYTES + (part.key?.length ?? 0) + (part.value?.length ?? 0);
        if (bytes > MAX_READ_BYTES) throw new RangeError(`${caller}: the records of ${topic} need more than 256 MiB. Use a consumer`);
        const [keyText, valueText] = [key && utf8.decode(key), value && utf8.decode(value)];
        cursor.records.push({ partition: index, offset, timestamp, key, value, keyText, valueText, headers });
        return null;
      });
    });
    const total = cursors.reduce((sum, { records }) => sum + records.length, 0);
    return missing ?? (total >= count ? null : `topic ${topic} has ${total} of ${count} records${open}`);
  });
  return cursors.flatMap(({ records }) => records);
}

/** Compares with records instead of the end offset: clients need not commit past markers, aborted records and the gaps of compaction. */
export async function waitForConsumed(nodes: EmbeddedNodes, options: WaitForConsumedOptions): Promise<void> {
  const caller = 'waitForConsumed';
  checkOptionNames(caller, options, { groupId: {}, topic: {}, timeoutMs: {} }, "{ groupId: 'billing', topic: 'orders' }");
  const { groupId, topic } = options;
  checkString(caller, 'groupId', groupId);
  checkString(caller, 'topic', topic);
  await nodes.until(caller, options, async () => {
    const missing = await inPartitions(nodes, topic, async (partition) => {
      const { logEndOffset, highWatermark, lastStableOffset } = partition.log;
      const { offset, isDone } = progressOf(nodes, groupId, partition);
      if (offset >= logEndOffset) return null;
      const lag = `${offset < 0 ? 'has no committed offset' : `is committed up to offset ${offset}`} and ends at ${logEndOffset}`;
      const unconsumed = await scan(partition, { offset }, (record) => (isDone(record.offset) ? null : lag));
      if (unconsumed !== null || lastStableOffset === logEndOffset) return unconsumed;
      return lastStableOffset < highWatermark ? `has an open transaction from offset ${lastStableOffset}` : lag;
    });
    if (missing === null) return null;
    const members = nodes.membersOf(groupId).length;
    return `${missing}; group ${groupId} has ${members} member${members === 1 ? '' : 's'}`;
  });
}

/** The offset is -1 if the group has none. A share group can also be done with records after its offset. */
function progressOf(
  nodes: EmbeddedNodes,
  groupId: string,
  { topic, topicId, index }: Partition,
): { offset: number; isDone: (offset: number) => boolean } {
  const shared = nodes.brokers
    .flatMap(({ shareStates }) => [...shareStates.active()])
    .flatMap((core) => core.stateOf({ groupId, topicId, partition: index }) ?? [])[0];
  const done = shared?.stateBatches.filter(({ deliveryState }) => finalDeliveryStates.has(deliveryState)) ?? [];
  return {
    offset: shared?.startOffset ?? nodes.committedOffset(groupId, topic, index) ?? -1,
    isDone: (offset) => done.some(({ firstOffset, lastOffset }) => firstOffset <= offset && offset <= lastOffset),
  };
}

/** Visits the leader of each partition, and joins what is missing in them. */
async function inPartitions(
  nodes: EmbeddedNodes,
  name: string,
  visit: (leader: Partition) => Promise<string | null>,
): Promise<string | null> {
  const topic = nodes.image?.topicByName(name);
  if (topic === undefined) return `topic ${name} does not exist`;
  const missing: string[] = [];
  for (const [index, { leader }] of topic.partitions.entries()) {
    const node = nodes.brokers.find(({ nodeId }) => nodeId === leader);
    const partition = node && findPartitionById(node, topic.id, index);
    const problem = typeof partition === 'object' ? await visit(partition) : 'has no leader';
    if (problem !== null) missing.push(`${name}-${index} ${problem}`);
  }
  return missing.length === 0 ? null : missing.join('; ');
}

/** Visits the committed records from the cursor on, and advances it. Returns the first result of `visit` or why it cannot read on, or null. */
async function scan({ log }: Partition, cursor: { offset: number }, visit: (record: RecordView) => string | null): Promise<string | null> {
  const end = log.lastStableOffset;
  while ((cursor.offset = Math.max(cursor.offset, log.logStartOffset)) < end) {
    const from = cursor.offset;
    const unreadable = `cannot be read at offset ${from}`;
    const { errorCode, records, upperBoundOffset } = log.read(from, STEP_BYTES, { upTo: 'lastStable', minOneBatch: true });
    if (errorCode !== ErrorCode.NONE) return `${unreadable}: ${errorName(errorCode)}`;
    if (records === null) return from < log.localLogStartOffset ? 'is being read from remote storage' : null;
    const aborted = log.collectAborted(from, upperBoundOffset);
    const bytes = new Uint8Array(records.byteLength);
    try {
      if (aborted === null || (await records.readInto(bytes, 0, 0, bytes.length)) < bytes.length) return unreadable;
    } catch (error) {
      // The node may have been killed, and then the next attempt finds another leader.
      return `${unreadable}: ${String(error)}`;
    } finally {
      records.release();
    }
    const reader = new RecordReader(bytes);
    for (const { isAborted, lastOffset } of fetchedBatches(bytes, aborted)) {
      reader.nextBatch();
      cursor.offset = lastOffset + 1;
      if (isAborted || reader.isControl) continue;
      await ensureCodec(batchCodec(reader.buffer, reader.position));
      for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord()) {
        const result = record.offset < from ? null : visit(record);
        if (result !== null) return result;
      }
    }
    if (cursor.offset <= from) return unreadable;
  }
  return null;
}
