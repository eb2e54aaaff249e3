/** A node's copy of the metadata: the log, its snapshots, and the records in memory. It keeps them in step, and decides nothing. */
import { decodeMetadataRecord, encodeMetadataRecord, type MetadataRecord, type MetadataUpdate } from '@millrace/metadata';
import type { Platform } from '@millrace/platform';
import { ErrorCode, KafkaError, RecordBatchBuilder, RecordReader, type Records } from '@millrace/protocol/internal';
import {
  controlRecordBytes,
  type FetchResponse,
  type RaftEffect,
  type RaftEvent,
  type SnapshotId,
  type VotersEntry,
  type VoterSet,
} from '@millrace/raft';
import type { Log } from '@millrace/storage';
import { readBatches } from '../log-records.js';
import type { QuorumMetrics } from '../metrics/quorum-metrics.js';
import type { CommittedOffset } from './committed-offset.js';
import { isSameCluster } from './history-check.js';
import { continueAt } from './metadata-log.js';
import { type ControlChange, MetadataReplay, withControlRecord } from './metadata-replay.js';
import { MetadataSnapshots, type SnapshotLimits } from './metadata-snapshots.js';
import type { MetadataStore } from './metadata-store.js';

export type LogAppended = Extract<RaftEvent, { type: 'logAppended' }>;

export interface QuorumLogOptions extends SnapshotLimits {
  readonly nodeId: number;
  readonly committed: CommittedOffset;
  /** controller.quorum.voters; empty if the log defines the voters (KIP-853). */
  readonly staticVoters: VoterSet;
  readonly fetchMaxBytes: number;
}

export class QuorumLog {
  readonly replay: MetadataReplay = new MetadataReplay();
  readonly snapshots: MetadataSnapshots;
  readonly #platform: Platform;
  readonly #log: Log;
  readonly #store: MetadataStore;
  readonly #options: QuorumLogOptions;
  readonly #metrics: QuorumMetrics;
  readonly #onSnapshot: (update: MetadataUpdate) => void;
  #voterHistory: VotersEntry[];
  #bootstrap: MetadataRecord[] = [];

  /** @param onSnapshot gets the image of each snapshot that is loaded */
  constructor(
    platform: Platform,
    log: Log,
    store: MetadataStore,
    options: QuorumLogOptions,
    metrics: QuorumMetrics,
    onSnapshot: (update: MetadataUpdate) => void,
  ) {
    this.#platform = platform;
    this.#log = log;
    this.#store = store;
    this.#options = options;
    this.#metrics = metrics;
    this.#onSnapshot = onSnapshot;
    this.snapshots = new MetadataSnapshots(platform, store, log, options);
    this.#voterHistory = [{ offset: -1, voters: options.staticVoters, kraftVersion: 0 }];
  }

  /** What the start or the last fetched snapshot has shown. The state machine keeps the later history. */
  get voterHistory(): readonly VotersEntry[] {
    return this.#voterHistory;
  }

  /** The records of the bootstrap snapshot, for the first leader of a cluster; empty once the log has records. */
  get bootstrapRecords(): readonly MetadataRecord[] {
    return this.#bootstrap;
  }

  /** How old the first record is that this node has not applied; 0 if it has applied all that it knows. */
  get lagMs(): number {
    return this.replay.image.offset + 1 >= this.#log.logEndOffset ? 0 : Math.max(0, this.#platform.clock.now() - this.replay.lastRecordMs);
  }

  /** The epoch of the last record; -1 without records. */
  get logEndEpoch(): number {
    return this.#log.logEndOffset === 0 ? -1 : this.#log.leaderEpochs.epochAt(this.#log.logEndOffset - 1);
  }

  async load(): Promise<void> {
    const snapshots = this.#store.snapshots();
    const latest = snapshots.at(-1);
    let from = this.#log.logStartOffset;
    if (latest !== undefined) from = Math.max(from, this.#loadSnapshot(latest));
    else this.#bootstrap = this.#store.readOldBootstrap()?.records.map(decodeMetadataRecord) ?? [];
    if (from > this.#log.logEndOffset || this.#isOlderThan(latest)) continueAt(this.#log, from, this.#platform.logger);
    for await (const batch of readBatches(this.#platform.timers, { log: this.#log }, from)) {
      const offset = batch.baseOffset;
      const change = this.replay.read(batch, this.#log.leaderEpochs.epochAt(offset));
      if (change !== undefined) this.#voterHistory.push({ ...this.#voterHistory.at(-1)!, ...change, offset });
    }
    if (this.#log.logEndOffset > 0) this.#bootstrap = [];
    if (latest === undefined || latest.endOffset === 0) this.snapshots.appended(this.#log.sizeInBytes);
  }

  append(records: readonly MetadataRecord[], epoch: number): LogAppended {
    const now = this.#platform.clock.now();
    const builder = new RecordBatchBuilder({});
    for (const record of records) builder.append(now, null, encodeMetadataRecord(record));
    return this.#appendBatch(builder.build(), epoch, now, records);
  }

  appendControl(records: Extract<RaftEffect, { type: 'append' }>['records'], epoch: number): LogAppended {
    const now = this.#platform.clock.now();
    const builder = new RecordBatchBuilder({ control: true });
    for (const record of records) {
      const { key, value } = controlRecordBytes(record);
      builder.append(now, key, value);
    }
    return this.#appendBatch(builder.build(), epoch, now, [], records.reduce<ControlChange | undefined>(withControlRecord, undefined));
  }

  appendFetched(fetched: Uint8Array, leaderEpoch: number, onBatch: (event: LogAppended) => void): void {
    const before = this.#log.logEndOffset;
    const appended = this.#log.appendAsFollower(fetched, leaderEpoch);
    if (appended.errorCode !== ErrorCode.NONE) {
      throw new Error(`the metadata log refused what the leader sent: error ${appended.errorCode} ${appended.errorMessage ?? ''}`);
    }
    const reader = new RecordReader(fetched);
    while (reader.nextBatch() && reader.lastOffset < this.#log.logEndOffset) {
      const { baseOffset, lastOffset } = reader;
      const epoch = this.#log.leaderEpochs.epochAt(baseOffset);
      const change = this.replay.read(reader, epoch);
      onBatch({ type: 'logAppended', baseOffset, endOffset: lastOffset + 1, epoch, ...change });
    }
    this.#metrics.fetched(this.#log.logEndOffset - before);
    this.snapshots.appended(fetched.length);
  }

  recordsFor({ readFrom }: FetchResponse): Records | null {
    if (readFrom === null || readFrom >= this.#log.logEndOffset) return null;
    const found = this.#log.read(readFrom, this.#options.fetchMaxBytes, { upTo: 'logEnd', minOneBatch: true });
    return found.errorCode === ErrorCode.NONE ? found.records : null;
  }

  /** @throws Error if the leader lacks committed records */
  truncate(offset: number): void {
    if (offset < this.#options.committed.offset) throw this.#unrelatedLeader(`lacks the committed records from offset ${offset} on`);
    this.#platform.logger.info(`the metadata log is truncated to offset ${offset}, where it follows the leader's`);
    this.#log.truncateTo(offset);
    this.replay.truncateTo(offset);
  }

  /** @throws Error unless the snapshot continues what this node knows. Installing it would delete all replicas */
  checkFetchedSnapshot(id: SnapshotId): void {
    const { committed, nodeId } = this.#options;
    const records = this.#store.readFetchedSnapshot(id).records.map(decodeMetadataRecord);
    if (!isSameCluster(this.replay.recordsBefore(committed.offset), records, nodeId))
      throw this.#unrelatedLeader('has a snapshot with none of the topics and log directories that this node knows');
  }

  #unrelatedLeader(problem: string): Error {
    return new Error(
      `the leader ${problem}, so it has lost its metadata or belongs to another cluster. This node keeps its data. Restore the metadata of ` +
        `the controllers, for example from ${this.#log.directory}. To follow this leader anyway, move that directory away`,
    );
  }

  /** Replaces everything with a snapshot that was fetched, and returns its voters. */
  installSnapshot(id: SnapshotId): VotersEntry {
    this.#log.truncateFullyAndStartAt(id.endOffset);
    this.#loadSnapshot(id);
    return this.#voterHistory.at(-1)!;
  }

  /** Whether a crash came after this snapshot was fetched, and before the log was emptied. Its last records may never have been committed. */
  #isOlderThan(snapshot: SnapshotId | undefined): boolean {
    const epoch = this.logEndEpoch;
    return snapshot !== undefined && epoch >= 0 && epoch < snapshot.epoch;
  }

  // Returns the offset at which the log continues.
  #loadSnapshot(id: SnapshotId): number {
    const content = this.#store.readSnapshot(id);
    const voters = content.voters ?? this.#options.staticVoters;
    this.#voterHistory = [{ offset: id.endOffset - 1, voters, kraftVersion: content.kraftVersion }];
    const records = content.records.map(decodeMetadataRecord);
    if (id.endOffset === 0) {
      this.#bootstrap = records;
      return 0;
    }
    this.#metrics.loadedSnapshots++;
    this.#onSnapshot(this.replay.loadSnapshot(records, id.endOffset - 1, id.epoch));
    return id.endOffset;
  }

  #appendBatch(
    batch: Uint8Array,
    epoch: number,
    timestamp: number,
    records: readonly MetadataRecord[],
    change?: ControlChange,
  ): LogAppended {
    const baseOffset = this.#log.logEndOffset;
    const appended = this.#log.append(batch, { leaderEpoch: epoch, origin: 'raft', now: this.#platform.clock.now() });
    if (appended.errorCode !== ErrorCode.NONE) {
      const message = `the metadata log refused a batch: error ${appended.errorCode} ${appended.errorMessage ?? ''}`;
      throw new Error(message, { cause: new KafkaError(appended.errorCode) });
    }
    this.#metrics.appended(this.#log.logEndOffset - baseOffset, this.#log.logEndOffset);
    this.snapshots.appended(batch.length);
    this.replay.add({ records, baseOffset, lastOffset: this.#log.logEndOffset - 1, epoch }, timestamp);
    return { type: 'logAppended', baseOffset, endOffset: this.#log.logEndOffset, epoch, ...change };
  }
}
