/**
 * The records of a share group: fetches them from the leaders of the assigned partitions and knows which ones this consumer holds. Nothing is
 * fetched ahead: the locks of records that wait here would run out, while other consumers could process them.
 */
import { partitionKey, type BrokerNode, type NetworkClient, type TopicPartition } from '@millrace/network-client';
import type { ChangeSignal } from '@millrace/network-client';
import { batchLastOffset, batchSizeInBytes, BATCH_HEADER_BYTES, ErrorCode, KafkaError } from '@millrace/protocol/internal';
import type { ConsumerRecord } from '../consumer-record.js';
import { FetchedRecords } from '../fetched-records.js';
import type { AcknowledgementResult } from './acknowledgement-results.js';
import { acknowledgeTypes, type AcknowledgeType, type AcquiredRecords } from './acquired-records.js';
import { RedeliveryWarnings } from './redelivery-warnings.js';
import type { ShareConsumerSettings } from './share-consumer-options.js';
import type { SharePartition } from './share-session.js';
import { ShareSource, type RunState, type SourceOwner } from './share-source.js';

/** A broker that does not respond delays the fetches from the others by this much. */
const LONGEST_TURN_MS = 500;
const WHOLE_BATCHES_FROM = 2_000;
/** A few markers in a row are usual, and no reason to lock more records than can begin. */
const USUAL_GAP_FETCHES = 2;
/** Without this pause, each retry would cost a request while the queue is empty. */
const SEARCH_INTERVAL_MS = 100;
/** A consumer that wants records fetches again within this time after an empty response. */
const LONGEST_FETCH_GAP_MS = 2_000;

/** The records of one partition that were fetched and not returned yet. */
interface Buffered {
  readonly source: ShareSource;
  readonly acquired: AcquiredRecords;
  readonly fetchedMs: number;
  bytes: Uint8Array;
  records: FetchedRecords;
}

/** One delivery of a record. After a lost session, an offset can come again while its first handler still runs, so it names no delivery. */
export interface Job {
  /** It is replaced by a copy when the job waits for its first retry. */
  record: ConsumerRecord;
  /** It is replaced if the record is redelivered to this worker while the call of a lost session still runs. */
  acquired: AcquiredRecords;
  /** The attempts that have failed in this delivery. */
  failures: number;
}

type Leader = readonly [BrokerNode, ReadonlyMap<string, SharePartition>];

export class ShareFetcher {
  /** The partitions assigned to this consumer. */
  assigned: readonly TopicPartition[] = [];
  /** The IDs of the assigned topics. A topic that is created again keeps its name, but has no state in the group until it is assigned. */
  assignedTopicIds: ReadonlySet<string> = new Set();
  /** How long the broker locks records for this consumer; null before the first fetch. */
  lockTimeoutMs: number | null = null;
  /** The last reader was `run`, which needs other advice if its locks expire. */
  isOfRun = false;
  /** Returns what the last `run` adds to each fetch. */
  runState: () => RunState | null = () => null;
  readonly #client: NetworkClient;
  readonly #settings: ShareConsumerSettings;
  readonly #owner: SourceOwner;
  readonly #sources = new Map<number, ShareSource>();
  readonly #buffer: Buffered[] = [];
  #failure: Error | null = null;
  /** The records that were acknowledged last: the next one is probably among them too. */
  #current: AcquiredRecords | null = null;
  /** Chooses the broker if only one may be fetched from. */
  #turn = 0;
  /** The brokers that have had their turn since the last records came. */
  readonly #tried = new Set<number>();
  /** The broker whose turn it is, until it responds. */
  #inTurn: { readonly source: ShareSource; readonly untilMs: number } | null = null;
  /** When `search` may begin again. Null while it asks the brokers. */
  #nextSearchMs: number | null = 0;

  constructor(
    client: NetworkClient,
    settings: ShareConsumerSettings,
    memberId: string,
    changed: ChangeSignal,
    { refreshMetadata, onFetched }: { refreshMetadata: () => void; onFetched: (records: number, bytes: number) => void },
  ) {
    this.#client = client;
    this.#settings = settings;
    const warnings = settings.hasCommitCallback ? null : new RedeliveryWarnings(client.platform, settings.groupId);
    this.#owner = {
      memberId,
      refreshMetadata,
      runState: () => (this.isOfRun ? this.runState() : null),
      onRecords: (acquired, bytes, source) => {
        onFetched(acquired.offsetCount, bytes.length);
        this.#tried.clear();
        this.#nextSearchMs = 0;
        const fetchedMs = client.platform.clock.monotonic();
        this.#buffer.push({ source, acquired, fetchedMs, bytes, records: this.#open(acquired, bytes, acquired.firstOffset) });
      },
      onLockTimeout: (lockTimeoutMs) => {
        this.lockTimeoutMs = lockTimeoutMs;
      },
      onResult: (result, isLate) => warnings?.onResult(result, isLate, this.isOfRun),
      onFailure: (error) => this.failLater(error),
      onChange: () => changed.raise(),
    };
  }

  /** The brokers that have just had no records for this consumer. */
  get starvedSources(): ShareSource[] {
    const sinceMs = this.#client.platform.clock.monotonic() - this.#settings.fetchMaxWaitMs - LONGEST_FETCH_GAP_MS;
    return [...this.#sources.values()].filter(({ emptyAtMs }) => emptyAtMs >= sinceMs);
  }

  /**
   * Requests `needed` records that can begin now and `ahead` that can begin soon, unless some are here already. Several brokers together
   * could return too many, so they take turns and do not wait. All are asked at once if none had records, or if each can get a part of `ahead`.
   */
  fetch(needed: number, ahead: number): void {
    if (this.#buffer.length > 0 || this.#isInTurn) return;
    const { fetchMaxWaitMs, fetchMinBytes, shareAcquireMode } = this.#settings;
    if (shareAcquireMode !== null) return this.#fetchInGivenMode();
    const leaders = [...this.#byLeader()];
    const ready = leaders.filter(([{ nodeId }]) => this.#source(nodeId).isReady);
    const takesTurns = leaders.length > Math.max(1, ahead) && fetchMinBytes <= 1;
    if (takesTurns && this.#giveTurn(ready, needed + ahead)) return;
    const part = Math.ceil((needed + ahead) / leaders.length);
    // A broker sends a batch again for each part of it, so the quickest workers take whole batches.
    const isStrict = ahead < WHOLE_BATCHES_FROM;
    // A run with one slot acknowledges each job before it fetches the next. With more, a crash repeats the last finished ones anyway.
    const limits = { isStrict, maxWaitMs: fetchMaxWaitMs, mayCollect: this.isOfRun && needed > 1 };
    for (const [node, partitions] of ready) {
      const source = this.#source(node.nodeId);
      void source.fetch(node, partitions, { ...limits, maxRecords: this.#offsetsFor(source, part) });
    }
  }

  /** Asks one broker after the other for records, without waiting for new ones. Call it again until it returns false: none has any. */
  search(records: number): boolean {
    if (this.#settings.shareAcquireMode !== null) {
      // The records of this mode stay here until they have a slot.
      this.#fetchInGivenMode();
      return false;
    }
    if (this.#isInTurn) return true;
    const nowMs = this.#client.platform.clock.monotonic();
    if (this.#nextSearchMs !== null) {
      if (nowMs < this.#nextSearchMs) return false;
      this.#nextSearchMs = null;
      this.#tried.clear();
    }
    const mayAsk = ({ isFetching, isDelayed }: ShareSource): boolean => !isFetching && !isDelayed;
    const leaders = [...this.#byLeader()].filter(([{ nodeId }]) => mayAsk(this.#source(nodeId)));
    if (this.#giveTurn(leaders, records)) return true;
    this.#nextSearchMs = nowMs + SEARCH_INTERVAL_MS;
    return false;
  }

  /** How long the next record has waited here. */
  get waitedMs(): number {
    const [first] = this.#buffer;
    return first === undefined ? 0 : this.#client.platform.clock.monotonic() - first.fetchedMs;
  }

  /** The highest delivery count of the records that wait here. */
  get unreadDeliveryCount(): number {
    return this.#buffer.reduce((most, { acquired }) => Math.max(most, acquired.unreadDeliveryCount), 0);
  }

  /** Returns the next record that is here, if any. @throws a failure that a retry would not cure, and once for each damaged batch */
  next(): Job | undefined {
    if (this.#failure !== null) {
      const failure = this.#failure;
      this.#failure = null;
      throw failure;
    }
    for (let first = this.#buffer[0]; first !== undefined; first = this.#buffer[0]) {
      let record: ConsumerRecord | undefined;
      try {
        record = first.acquired.isLost ? undefined : first.records.next();
      } catch (error) {
        throw this.#skipDamaged(first, error as Error);
      }
      if (record !== undefined) {
        first.source.gapFetches = 0;
        return { record, acquired: first.acquired, failures: 0 };
      }
      first.acquired.skipTo(Infinity, 0);
      this.#buffer.shift();
    }
    return undefined;
  }

  /** The broker of this job. Undefined if the job is lost, or its broker does not support the state of a run. */
  extendedSourceOf({ acquired }: Job): ShareSource | undefined {
    return acquired.isLost ? undefined : [...this.#sources.values()].find(({ held, hasExtensions }) => hasExtensions && held.has(acquired));
  }

  /** Has `next` throw this error. */
  failLater(error: Error): void {
    this.#failure ??= error;
  }

  /** Returns false if this consumer does not hold the record. */
  acknowledge(topic: string, partition: number, offset: number, type: AcknowledgeType): boolean {
    const isFound = (acquired: AcquiredRecords): boolean =>
      acquired.partition === partition && acquired.topic === topic && acquired.acknowledge(offset, type);
    if (this.#current !== null && isFound(this.#current)) return true;
    const found = this.#held().find(isFound);
    if (found !== undefined) this.#current = found;
    return found !== undefined;
  }

  /** Releases the record if its acceptance is not sent yet. */
  revokeAccept({ topic, partition, offset }: TopicPartition & { readonly offset: number }): void {
    for (const acquired of this.#held()) if (acquired.topic === topic && acquired.partition === partition) acquired.revokeAccept(offset);
  }

  /** Releases the records that were returned, unless their acceptance is sent already. */
  releaseUnsent(): void {
    for (const acquired of this.#held()) acquired.releaseUnsent();
  }

  /** Gives back the records that were not returned yet. If that uses up a delivery, it keeps those with more than `maxDeliveryCount`. */
  releaseUnread(maxDeliveryCount: number = Infinity): void {
    for (const buffered of this.#buffer.splice(0)) {
      if (!buffered.source.hasExtensions && buffered.acquired.unreadDeliveryCount > maxDeliveryCount) this.#buffer.push(buffered);
      else buffered.acquired.skipTo(Infinity, acknowledgeTypes.release);
    }
  }

  /** Sends the acknowledgements that wait. With `isIdle`, only to brokers without a request in flight. */
  async send(isIdle: boolean = false): Promise<AcknowledgementResult[]> {
    const sources = [...this.#sources.values()].filter((source) => source.hasNews && !(isIdle && source.isBusy));
    return (await Promise.all(sources.map((source) => source.acknowledge()))).flat();
  }

  /** Extends the locks of all records that this consumer holds. */
  async renewHeld(): Promise<void> {
    await Promise.all([...this.#sources.values()].map((source) => source.renewHeld()));
  }

  /** Extends the locks at the brokers that have records waiting here, after their acknowledgements are sent. */
  renewUnread(): void {
    for (const { source, acquired } of this.#buffer) {
      if (acquired.unreadDeliveryCount === 0 || acquired.isLost || !acquired.isRenewable) continue;
      // `send` skips a busy broker, so renewals alone could hold its acknowledgements back until their locks expire.
      if (source.hasNews && !source.isBusy) void source.acknowledge();
      source.renewQuietly();
    }
  }

  /** No request is in flight, and all acknowledgements are sent. */
  get isSettled(): boolean {
    return ![...this.#sources.values()].some(({ isBusy, hasNews }) => isBusy || hasNews);
  }

  /** A renewal of `renewUnread` has no response yet. */
  get isRenewing(): boolean {
    return this.#buffer.some(({ source }) => source.isRenewing);
  }

  /** Sends the last acknowledgements. The brokers then release what else this consumer holds. */
  async close(): Promise<void> {
    await Promise.all([...this.#sources.values()].map((source) => source.close()));
  }

  get #isInTurn(): boolean {
    const inTurn = this.#inTurn;
    if (inTurn !== null && inTurn.source.isFetching && this.#client.platform.clock.monotonic() < inTurn.untilMs) return true;
    this.#inTurn = null;
    return false;
  }

  /** Returns false if all these brokers have had their turn. */
  #giveTurn(leaders: readonly Leader[], records: number): boolean {
    const untried = leaders.filter(([{ nodeId }]) => !this.#tried.has(nodeId));
    if (untried.length === 0) return false;
    const [node, partitions] = untried[this.#turn++ % untried.length]!;
    const source = this.#source(node.nodeId);
    this.#tried.add(node.nodeId);
    this.#inTurn = { source, untilMs: this.#client.platform.clock.monotonic() + LONGEST_TURN_MS };
    void source.fetch(node, partitions, { maxRecords: this.#offsetsFor(source, records), isStrict: true, maxWaitMs: 0 });
    return true;
  }

  /** With `shareAcquireMode`, each fetch is for `maxPollRecords`. */
  #fetchInGivenMode(): void {
    const ready = [...this.#byLeader()].filter(([{ nodeId }]) => this.#source(nodeId).isReady);
    // Several brokers together could return more records than the limit.
    const isStrict = this.#settings.shareAcquireMode === 'record_limit';
    if (isStrict && [...this.#sources.values()].some(({ isBusy }) => isBusy)) return;
    const chosen = isStrict && ready.length > 0 ? [ready[this.#turn++ % ready.length]!] : ready;
    const limits = { maxRecords: this.#settings.maxPollRecords, isStrict, maxWaitMs: this.#settings.fetchMaxWaitMs };
    for (const [node, partitions] of chosen) void this.#source(node.nodeId).fetch(node, partitions, limits);
  }

  /** A broker limits offsets and not records, so the limit doubles while it finds only those of markers, aborted or compacted records. */
  #offsetsFor({ gapFetches }: ShareSource, records: number): number {
    return Math.min(this.#settings.maxPollRecords, records * 2 ** Math.max(0, gapFetches - USUAL_GAP_FETCHES));
  }

  #held(): AcquiredRecords[] {
    return [...this.#sources.values()].flatMap(({ held }) => [...held]);
  }

  #source(nodeId: number): ShareSource {
    let source = this.#sources.get(nodeId);
    if (source === undefined) {
      source = new ShareSource(nodeId, this.#client, this.#settings, this.#owner);
      this.#sources.set(nodeId, source);
    }
    return source;
  }

  #byLeader(): Map<BrokerNode, Map<string, SharePartition>> {
    const { view } = this.#client.metadata;
    const byLeader = new Map<BrokerNode, Map<string, SharePartition>>();
    for (const { topic, partition } of this.assigned) {
      const leader = view.leader(topic, partition);
      const topicId = view.topics.get(topic)?.topicId;
      if (leader === undefined || topicId === undefined || !this.assignedTopicIds.has(topicId)) {
        this.#owner.refreshMetadata();
        continue;
      }
      const partitions = byLeader.get(leader) ?? new Map<string, SharePartition>();
      byLeader.set(leader, partitions.set(partitionKey(topicId, partition), { topicId, partition }));
    }
    return byLeader;
  }

  /** The broker delivers nothing of aborted transactions to a group with the isolation level read_committed. */
  #open(acquired: AcquiredRecords, bytes: Uint8Array, offset: number): FetchedRecords {
    return new FetchedRecords(acquired.topic, acquired.partition, bytes, offset, this.#settings.checkCrcs, null, acquired);
  }

  /** Rejects the records of a damaged batch, which no consumer can read, and goes on behind it. */
  #skipDamaged(buffered: Buffered, cause: Error): KafkaError {
    const { acquired, bytes, records } = buffered;
    const offset = records.nextOffset;
    let position = 0;
    const sizeHere = (): number => (position + BATCH_HEADER_BYTES > bytes.length ? 0 : batchSizeInBytes(bytes, position));
    while (sizeHere() >= BATCH_HEADER_BYTES && batchLastOffset(bytes, position) < offset) position += sizeHere();
    const isReadable = sizeHere() >= BATCH_HEADER_BYTES;
    const end = isReadable ? batchLastOffset(bytes, position) + 1 : Infinity;
    acquired.skipTo(end, acknowledgeTypes.reject);
    buffered.bytes = isReadable ? bytes.subarray(position + sizeHere()) : new Uint8Array(0);
    buffered.records = this.#open(acquired, buffered.bytes, end);
    const place = `${acquired.topic}-${acquired.partition} from offset ${offset}`;
    return new KafkaError(ErrorCode.CORRUPT_MESSAGE, `records of ${place}: ${cause.message}. They are rejected`, { cause });
  }
}
