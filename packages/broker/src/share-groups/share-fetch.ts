/** Fetches records for a member of a share group, and waits for more if there are too few. */
import type { AcquiredRecords } from '@millrace/coordinator';
import { ErrorCode, firstLoneDelivery } from '@millrace/protocol/internal';
import { type RecordsSlice, StorageError } from '@millrace/storage';
import type { BrokerStanding } from '../metadata/broker-standing.js';
import type { DelayedOperations } from '../metrics/delayed-operations.js';
import type { ClientConnection } from '../network/client-connection.js';
import type { DataWaiter } from '../replication/partition.js';
import { fetchedBatches, recordsOf } from './fetched-batches.js';
import type { LedSharePartition, SharePartitionParts } from './led-share-partition.js';
import type { ShareGroupSettings } from './share-groups.js';
import type { ShareSession, TopicPartitionIds } from './share-sessions.js';

/** The records are read into memory, because they depend on what the member can acquire. */
const MAX_BYTES_OF_PARTITION = 1024 * 1024;
const noRecords = new Uint8Array(0);

export interface ShareFetchOptions {
  readonly maxWaitMs: number;
  readonly minBytes: number;
  readonly maxBytes: number;
  readonly maxRecords: number;
  readonly batchSize: number;
  readonly isStrict: boolean;
  /** The client is one of Millrace. Others get whole batches, as from Apache Kafka. */
  readonly takesBatchParts: boolean;
  /** As in `Acquisition`. */
  readonly maxDeliveryCount: number | undefined;
}

export interface FetchedPartition {
  readonly topicId: string;
  readonly partition: number;
  readonly errorCode: number;
  readonly records: Uint8Array;
  readonly acquired: readonly AcquiredRecords[];
}

interface Readable {
  readonly shared: LedSharePartition;
  readonly fetchOffset: number;
  readonly slice: RecordsSlice;
  readonly upperBoundOffset: number;
  /** No append can make this read larger, so it does not wait for `minBytes`. */
  readonly isFull: boolean;
}

interface ShareFetchParts extends SharePartitionParts {
  readonly delayed: DelayedOperations;
  readonly standing: BrokerStanding;
}

export class ShareFetch implements DataWaiter {
  readonly #node: ShareFetchParts;
  readonly #session: ShareSession;
  readonly #options: ShareFetchOptions;
  readonly #failed: FetchedPartition[] = [];
  readonly #shared: LedSharePartition[] = [];
  #wake: () => void = () => {};
  #isWoken = false;
  #timeIsOver = false;

  constructor(node: ShareFetchParts, session: ShareSession, partitions: TopicPartitionIds, options: ShareFetchOptions) {
    this.#node = node;
    this.#session = session;
    this.#options = options;
    for (const { topicId, partition } of partitions) {
      const found = node.shareGroups.partition(node, session.groupId, topicId, partition);
      if (typeof found === 'number') this.#failed.push({ topicId, partition, errorCode: found, records: noRecords, acquired: [] });
      else this.#shared.push(found);
    }
  }

  /** The partitions in which records wait that the group cannot get until it has finished others. */
  fullPartitions(): TopicPartitionIds {
    const settings = this.#shared[0]?.settings;
    return this.#shared
      .filter((shared) => shared.isFull(settings!))
      .map(({ partition }) => ({ topicId: partition.topicId, partition: partition.index }));
  }

  /** Resolves with the partitions that have records or an error. */
  async run(connection: ClientConnection): Promise<FetchedPartition[]> {
    const { maxWaitMs, maxBytes, maxRecords } = this.#options;
    if (this.#shared.length === 0 || maxBytes <= 0 || maxRecords <= 0) return this.#failed;
    const stop = (): void => {
      this.#timeIsOver = true;
      this.moreData();
    };
    const timer = this.#node.platform.timers.schedule(Math.max(0, maxWaitMs), stop, { keepAlive: false });
    connection.whenClosed = stop;
    this.#node.delayed.begin('ShareFetch');
    for (const shared of this.#shared) {
      shared.partition.watchData(this);
      shared.watch(this);
    }
    try {
      for (;;) {
        this.#isWoken = false;
        // A closed connection would never acknowledge what it gets now.
        const fetched = connection.isClosed ? [] : await this.#fetch();
        if (fetched.length > 0 || this.#timeIsOver) return [...fetched, ...this.#failed, ...this.#closed(), ...this.#deposed(fetched)];
        if (this.#closed().length === this.#shared.length) return [...this.#failed, ...this.#closed()];
        if (!this.#isWoken) await new Promise<void>((resolve) => (this.#wake = resolve));
      }
    } finally {
      timer.cancel();
      this.#node.delayed.end('ShareFetch');
      if (this.#timeIsOver && !connection.isClosed) this.#node.delayed.expired('ShareFetch');
      connection.whenClosed = null;
      for (const shared of this.#shared) {
        shared.partition.unwatchData(this);
        shared.unwatch(this);
      }
    }
  }

  moreData(): void {
    this.#isWoken = true;
    this.#wake();
  }

  #closed(): FetchedPartition[] {
    return this.#shared.filter(({ errorCode }) => errorCode !== ErrorCode.NONE).map((shared) => failed(shared, shared.errorCode));
  }

  /** An empty response would keep the member here, while a new leader has the records. */
  #deposed(fetched: readonly FetchedPartition[]): FetchedPartition[] {
    if (!this.#node.standing.mayBeFenced) return [];
    const isEmpty = ({ topicId, index }: LedSharePartition['partition']): boolean =>
      !fetched.some((one) => one.topicId === topicId && one.partition === index);
    return this.#shared
      .filter(({ errorCode, partition }) => errorCode === ErrorCode.NONE && partition.mayBeDeposed && isEmpty(partition))
      .map((shared) => failed(shared, ErrorCode.NOT_LEADER_OR_FOLLOWER));
  }

  async #fetch(): Promise<FetchedPartition[]> {
    const settings = this.#shared[0]!.settings;
    const readable = this.#findReadable(settings);
    const bytes = readable.reduce((sum, { slice }) => sum + slice.byteLength, 0);
    const hasMinBytes = bytes >= Math.min(this.#options.minBytes, this.#options.maxBytes);
    const isEnough = hasMinBytes || readable.some(({ isFull }) => isFull) || this.#timeIsOver;
    if (readable.length > 0) this.#node.shareMetrics.fetched(this.#session.groupId, readable.length / this.#shared.length);
    const fetched: FetchedPartition[] = [];
    let records = 0;
    // If such a record crashes the member, the others that it holds lose a delivery too.
    const { isStrict, maxDeliveryCount } = this.#options;
    const loneDelivery = isStrict || maxDeliveryCount !== undefined ? firstLoneDelivery(settings.limits.deliveryCount) : Infinity;
    let hasLoneRecord = false;
    for (const one of readable) {
      if (isEnough && !hasLoneRecord && records < this.#options.maxRecords) {
        const result = await this.#acquire(one, this.#options.maxRecords - records, settings);
        for (const { firstOffset, lastOffset } of result.acquired) records += lastOffset - firstOffset + 1;
        hasLoneRecord = result.acquired.some(({ deliveryCount }) => deliveryCount >= loneDelivery);
        if (result.errorCode !== ErrorCode.NONE || result.acquired.length > 0) fetched.push(result);
      }
      one.slice.release();
      one.shared.isReading = false;
      // If this read had only aborted records, the next ones are there already.
      if (fetched.length === 0 && (one.shared.nextFetchOffset(settings, maxDeliveryCount) ?? -1) > one.fetchOffset) this.#isWoken = true;
    }
    // Other members may have waited for the end of this read.
    for (const { shared } of readable) shared.notify(this);
    return fetched;
  }

  #findReadable(settings: ShareGroupSettings): Readable[] {
    const readable: Readable[] = [];
    let bytesLeft = this.#options.maxBytes;
    for (const shared of this.#shared) {
      const fetchOffset = shared.nextFetchOffset(settings, this.#options.maxDeliveryCount);
      if (fetchOffset === null || bytesLeft <= 0) continue;
      const found = shared.partition.log.read(fetchOffset, Math.min(bytesLeft, MAX_BYTES_OF_PARTITION), {
        upTo: settings.readCommitted ? 'lastStable' : 'highWatermark',
        minOneBatch: readable.length === 0,
        isConsumer: true,
      });
      if (found.errorCode !== ErrorCode.NONE || found.records === null || found.records.byteLength === 0) continue;
      shared.isReading = true;
      bytesLeft -= found.records.byteLength;
      const isFull = found.isInOlderSegment === true || found.records.byteLength >= MAX_BYTES_OF_PARTITION;
      readable.push({ shared, fetchOffset, slice: found.records, upperBoundOffset: found.upperBoundOffset, isFull });
    }
    return readable;
  }

  async #acquire(
    { shared, fetchOffset, slice, upperBoundOffset }: Readable,
    maxRecords: number,
    settings: ShareGroupSettings,
  ): Promise<FetchedPartition> {
    const records = new Uint8Array(slice.byteLength);
    try {
      await slice.readInto(records, 0, 0, records.length);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      return failed(shared, ErrorCode.KAFKA_STORAGE_ERROR);
    }
    const aborted = settings.readCommitted ? shared.partition.log.collectAborted(fetchOffset, upperBoundOffset) : [];
    if (aborted === null) return failed(shared, ErrorCode.KAFKA_STORAGE_ERROR);
    // If the session has ended during the read, the records would stay locked, and use up a delivery that nobody got.
    const { groupId, memberId } = this.#session;
    if (this.#node.shareGroups.sessions.find(groupId, memberId) !== this.#session) {
      this.#timeIsOver = true;
      return failed(shared, ErrorCode.NONE);
    }
    const batches = fetchedBatches(records, aborted);
    const { batchSize, isStrict, maxDeliveryCount } = this.#options;
    const request = { memberId, fetchOffset, batches, maxRecords, batchSize, isStrict, maxDeliveryCount };
    const acquired = shared.acquire(request, settings);
    const { topicId, index: partition } = shared.partition;
    const wanted = acquired.length === 0 ? noRecords : recordsOf(records, batches, acquired);
    const sent = this.#options.takesBatchParts
      ? this.#node.shareGroups.batchParts.cut(`${topicId}:${partition}`, wanted, acquired)
      : wanted;
    return { topicId, partition, errorCode: ErrorCode.NONE, records: sent, acquired };
  }
}

function failed({ partition: { topicId, index } }: LedSharePartition, errorCode: number): FetchedPartition {
  return { topicId, partition: index, errorCode, records: noRecords, acquired: [] };
}
