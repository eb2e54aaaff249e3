/** The lookups of ListOffsets that need remote storage (KIP-405, KIP-1005, KIP-1023, KIP-1075). */
import { runSteps } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { type Decoded, ErrorCode, ProtocolError } from '@millrace/protocol/internal';
import type { ListOffsetsRequest } from '@millrace/protocol/messages/list-offsets';
import type { Limiter, SegmentReader } from '@millrace/remote-storage';
import type { Log, TimestampOffset } from '@millrace/storage';
import { findLeader } from '../replication/find-partition.js';
import type { MetadataTopic, TieringParts } from './metadata-topic.js';

const MAX_TIMESTAMP = -3;
const LATEST_TIERED = -5;
const EARLIEST_PENDING_UPLOAD = -6;
const nothing: TimestampOffset = { timestamp: -1, offset: -1, leaderEpoch: -1 };

/** By partition of the request: the result, or an error code. */
export type TieredOffsets = ReadonlyMap<object, TimestampOffset | number>;

export class RemoteOffsets {
  readonly #node: TieringParts;
  readonly #metadata: MetadataTopic;
  readonly #reader: SegmentReader;
  readonly #readers: Limiter;

  constructor(node: TieringParts, metadata: MetadataTopic, reader: SegmentReader, readers: Limiter) {
    this.#node = node;
    this.#metadata = metadata;
    this.#reader = reader;
    this.#readers = readers;
  }

  /** Returns null if the request needs no remote storage. */
  search({ topics, timeoutMs }: Decoded<ListOffsetsRequest>): Promise<TieredOffsets> | null {
    const { platform, dynamicConfig } = this.#node;
    const results = new Map<object, TimestampOffset | number>();
    const searched = new Set<Log>();
    const searches: Promise<unknown>[] = [];
    for (const { name, partitions } of topics) {
      for (const requested of partitions) {
        const { partitionIndex, currentLeaderEpoch, timestamp } = requested;
        if (timestamp < 0 && ![MAX_TIMESTAMP, LATEST_TIERED, EARLIEST_PENDING_UPLOAD].includes(timestamp)) continue;
        const partition = findLeader(this.#node, name, partitionIndex, currentLeaderEpoch);
        if (typeof partition === 'number' || partition.log.config.tiering === null || searched.has(partition.log)) continue;
        searched.add(partition.log);
        results.set(requested, ErrorCode.REQUEST_TIMED_OUT);
        searches.push(this.#resultFor(partition.log, timestamp).then((result) => results.set(requested, result)));
      }
    }
    if (searches.length === 0) return null;
    return new Promise((resolve) => {
      const limitMs = timeoutMs > 0 ? timeoutMs : dynamicConfig.broker.long('remote.list.offsets.request.timeout.ms');
      const timer = platform.timers.schedule(limitMs, () => resolve(results), { keepAlive: false });
      void Promise.all(searches).then(() => {
        timer.cancel();
        resolve(results);
      });
    });
  }

  /** The first record at or after this time in the whole log; null if there is none. */
  async offsetForTimestamp(log: Log, timestamp: number): Promise<TimestampOffset | null> {
    // Local segments can be deleted during the search. It then continues with their copies.
    for (let offset = log.logStartOffset; ;) {
      const localStart = log.localLogStartOffset;
      const segments = offset < localStart ? await this.#metadata.current(log) : null;
      offset = Math.max(offset, log.logStartOffset);
      for (const usable of segments?.from(segments.firstOffsetFrom(offset, log), log) ?? []) {
        if (usable.segment.startOffset >= localStart) break;
        if (usable.segment.maxTimestampMs < timestamp) continue;
        const found = await this.#readers.run(() => this.#reader.offsetForTimestamp(usable, timestamp, log.logStartOffset));
        if (found !== null) return found;
      }
      offset = localStart;
      const found = await runSteps(this.#node.platform, log.offsetForTimestamp(timestamp));
      if (log.localLogStartOffset === localStart) return found;
    }
  }

  async #resultFor(log: Log, timestamp: number): Promise<TimestampOffset | number> {
    try {
      if (timestamp >= 0) return (await this.offsetForTimestamp(log, timestamp)) ?? nothing;
      if (timestamp === MAX_TIMESTAMP) return (await this.#maxTimestamp(log)) ?? nothing;
      const segments = await this.#metadata.current(log);
      const pending = segments.copiedUpTo(log.localLogStartOffset, log);
      if (timestamp === LATEST_TIERED && segments.find(pending - 1, log) === null) return nothing;
      const offset = timestamp === LATEST_TIERED ? pending - 1 : pending;
      return { timestamp: -1, offset, leaderEpoch: log.leaderEpochs.epochAt(offset) };
    } catch (error) {
      logFailure(this.#node.platform.logger, 'warn', `cannot search ${log.topic}-${log.partition} in remote storage`, error);
      return error instanceof ProtocolError ? ErrorCode.CORRUPT_MESSAGE : ErrorCode.KAFKA_STORAGE_ERROR;
    }
  }

  async #maxTimestamp(log: Log): Promise<TimestampOffset | null> {
    // The local search comes first, because the segments that are deleted meanwhile are then among the remote ones.
    const local = await runSteps(this.#node.platform, log.maxTimestampOffset());
    const segments = await this.#metadata.current(log);
    let largest = -1;
    for (const { segment } of segments.from(segments.firstOffsetFrom(log.logStartOffset, log), log))
      largest = Math.max(largest, segment.maxTimestampMs);
    if (largest < Math.max(0, local?.timestamp ?? 0)) return local;
    return (await this.offsetForTimestamp(log, largest)) ?? local;
  }
}
