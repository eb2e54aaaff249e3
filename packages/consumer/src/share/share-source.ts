/**
 * One broker from which a share group's consumer fetches. Requests go one after the other, as the epochs of the share session require. Each
 * fetch takes along the acknowledgements that wait.
 */
import { partitionKey, type BrokerNode, type NetworkClient, type TopicPartition } from '@millrace/network-client';
import { logFailure } from '@millrace/platform/log-failure';
import {
  ErrorCode,
  errorMessage,
  hasTag,
  isRetriable,
  KafkaError,
  recordLocksOf,
  refusedRecordsOf,
  runStateTag,
  shareWorkerTags,
  type Decoded,
  type ShareRunState,
} from '@millrace/protocol/internal';
import {
  shareAcknowledgeApi,
  type ShareAcknowledgeRequest,
  type ShareAcknowledgeResponse,
} from '@millrace/protocol/messages/share-acknowledge';
import { shareFetchApi, type ShareFetchRequest, type ShareFetchResponse } from '@millrace/protocol/messages/share-fetch';
import { FetchTimeouts } from '../fetch-timeouts.js';
import { refusalOf, refusalsIn, resultsOf, textOf, type AcknowledgementResult, type Refusal } from './acknowledgement-results.js';
import { topicsOf, type Acknowledgements } from './acknowledgement-topics.js';
import { AcquiredRecords } from './acquired-records.js';
import type { ShareConsumerSettings } from './share-consumer-options.js';
import { ShareSession, type SharePartition } from './share-session.js';

export interface RunState extends ShareRunState {
  /** The state may change after this time, and a fetch that waits at the broker would delay the next one. */
  readonly maxWaitMs: number;
}

export interface SourceOwner {
  readonly memberId: string;
  /** Null unless `run` reads. */
  runState(): RunState | null;
  onRecords(acquired: AcquiredRecords, bytes: Uint8Array, source: ShareSource): void;
  onLockTimeout(lockTimeoutMs: number): void;
  /** `isLate`: the locks had expired when the acknowledgements were sent. */
  onResult(result: AcknowledgementResult, isLate: boolean): void;
  /** A failure that a retry would not cure. */
  onFailure(error: Error): void;
  /** Something has changed for a waiting poll. */
  onChange(): void;
  refreshMetadata(): void;
}

export interface FetchLimits {
  readonly maxRecords: number;
  /** The broker must not exceed `maxRecords` to complete a batch. */
  readonly isStrict: boolean;
  readonly maxWaitMs: number;
  /** A few acknowledgements may stay behind for a later fetch. */
  readonly mayCollect?: boolean;
}

/** The acknowledgements of a request. */
interface Sent extends Acknowledgements {
  readonly acquired: AcquiredRecords;
  readonly hasRenewals: boolean;
  /** The locks had expired when the request was sent. */
  readonly isLate: boolean;
}

/** The broker may hold a fetch for `fetchMaxWaitMs`, so these requests have a connection of their own. */
const CHANNEL = 'fetch';
const CLOSING_EPOCH = -1;
/** Each request with acknowledgements costs the broker a write. So those of up to this many offsets are collected for this long. */
const MOST_COLLECTED_OFFSETS = 50;
const COLLECT_MS = 100;
const FIRST_VERSION_WITH_RENEWALS = 2;

export class ShareSource {
  readonly nodeId: number;
  /** Records whose acknowledgements are not all sent. */
  readonly held: Set<AcquiredRecords> = new Set();
  /** The broker gives deliveries back, accepts late successes and reports its limit of locks, as Millrace does. */
  hasExtensions = false;
  /** When the last fetch returned no record. -Infinity if it had records. */
  emptyAtMs: number = -Infinity;
  /** Those that were at the group's limit of locks at the last fetch. */
  fullPartitions: TopicPartition[] = [];
  /** A fetch waits or is in flight. */
  isFetching = false;
  /** The fetches in a row that have found only offsets without records. Each response counts, until the reader finds a record in it. */
  gapFetches = 0;
  /** A renewal of `renewQuietly` waits or is in flight. */
  isRenewing = false;
  readonly #client: NetworkClient;
  readonly #settings: ShareConsumerSettings;
  readonly #owner: SourceOwner;
  readonly #session: ShareSession = new ShareSession();
  readonly #timeouts = new FetchTimeouts();
  /** Those of `held` with acknowledgements to send. Thousands of others can wait for a retry, and must not slow down each request. */
  readonly #withNews = new Set<AcquiredRecords>();
  #requests = 0;
  #last: Promise<void> = Promise.resolve();
  #notBeforeMs = 0;
  #collectsUntilMs = 0;
  #lockTimeoutMs = Infinity;

  constructor(nodeId: number, client: NetworkClient, settings: ShareConsumerSettings, owner: SourceOwner) {
    this.nodeId = nodeId;
    this.#client = client;
    this.#settings = settings;
    this.#owner = owner;
  }

  /** A request is in flight. */
  get isBusy(): boolean {
    return this.#requests > 0;
  }

  /** A request has failed a moment ago. */
  get isDelayed(): boolean {
    return this.#notBeforeMs > this.#client.platform.clock.monotonic();
  }

  get isReady(): boolean {
    return !this.isBusy && !this.isDelayed;
  }

  /** Some acknowledgements wait to be sent. */
  get hasNews(): boolean {
    return this.#withNews.size > 0;
  }

  /** The first unfinished record that this consumer holds in each partition. */
  get oldestHeld(): (TopicPartition & { readonly offset: number })[] {
    const oldest = new Map<string, TopicPartition & { readonly offset: number }>();
    for (const { key, topic, partition, firstHeldOffset: offset, isLost } of this.held)
      if (!isLost && offset < (oldest.get(key)?.offset ?? Infinity)) oldest.set(key, { topic, partition, offset });
    return [...oldest.values()];
  }

  /** Fetches records of exactly these partitions, by `partitionKey` of their topic IDs. Never rejects. */
  fetch(node: BrokerNode, wanted: ReadonlyMap<string, SharePartition>, limits: FetchLimits): Promise<void> {
    this.isFetching = true;
    return this.#enqueue(async () => {
      try {
        await this.#fetch(node, wanted, limits);
      } finally {
        this.isFetching = false;
      }
    });
  }

  /** Sends the acknowledgements that wait. Never rejects: the results have the errors. */
  async acknowledge(): Promise<AcknowledgementResult[]> {
    let results: AcknowledgementResult[] = [];
    await this.#enqueue(async () => {
      results = await this.#acknowledge(false);
    });
    return results;
  }

  /** Sends the state of the run without a fetch for records. Never rejects. */
  sendRunState(): Promise<void> {
    return this.#enqueue(async () => {
      if (this.#session.isOpen) await this.#fetchNothing();
    });
  }

  /** Extends the locks of all records that are held. Never rejects. */
  renewHeld(): Promise<void> {
    return this.#enqueue(async () => {
      for (const [{ topic, partition }, refusal] of await this.#renewHeld())
        this.#client.platform.logger.warn('the locks of records could not be extended', { topic, partition, error: textOf(refusal) });
    });
  }

  /** As `renewHeld`, but at most one waits, and a refusal is not logged: in a group without renewals, the locks can still last long enough. */
  renewQuietly(): void {
    if (this.isRenewing) return;
    this.isRenewing = true;
    void this.#enqueue(async () => {
      try {
        await this.#renewHeld();
      } finally {
        this.isRenewing = false;
      }
    });
  }

  /** Sends the last acknowledgements and ends the session. The broker then takes back all other records, as by `giveBack`. Never rejects. */
  close(): Promise<void> {
    return this.#enqueue(async () => void (await this.#acknowledge(true)));
  }

  /** Runs `work` after the requests that came before. */
  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#requests++;
    this.#last = this.#last
      .then(work)
      .catch((error: Error) => this.#onRequestFailure(error))
      .finally(() => {
        this.#requests--;
        this.#owner.onChange();
      });
    return this.#last;
  }

  async #fetch(node: BrokerNode, wanted: ReadonlyMap<string, SharePartition>, limits: FetchLimits): Promise<void> {
    // A fetch takes along neither renewals nor acknowledgements of partitions that it does not fetch.
    const isForFetch = ({ isLost, hasRenewals, key }: AcquiredRecords): boolean =>
      this.#session.isOpen && !isLost && !hasRenewals && wanted.has(key);
    if (![...this.#withNews].every(isForFetch)) await this.#acknowledge(false);
    const connection = await this.#client.connection(node, CHANNEL);
    const { maxRecords, isStrict } = limits;
    const { clock } = this.#client.platform;
    const sentMs = clock.monotonic();
    const collects = limits.mayCollect === true && sentMs < this.#collectsUntilMs && this.#hasFewNews;
    const runState = this.#owner.runState();
    const maxWaitMs = Math.min(limits.maxWaitMs, collects ? COLLECT_MS : Infinity, runState?.maxWaitMs ?? Infinity);
    const sent = collects ? [] : this.#takeAcknowledgements(isForFetch);
    if (sent.length > 0) this.#collectsUntilMs = sentMs + COLLECT_MS;
    const shareSessionEpoch = this.#session.epoch;
    const { added, forgotten } = this.#session.change(wanted);
    const request: ShareFetchRequest = {
      groupId: this.#settings.groupId,
      memberId: this.#owner.memberId,
      shareSessionEpoch,
      maxWaitMs,
      minBytes: this.#settings.fetchMinBytes,
      maxBytes: this.#settings.fetchMaxBytes,
      maxRecords,
      batchSize: maxRecords,
      shareAcquireMode: isStrict ? 1 : 0,
      topics: topicsOf(added, sent),
      forgottenTopicsData: topicsOf(forgotten, []).map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map(({ partitionIndex }) => partitionIndex),
      })),
      unknownTags: fetchTags(runState),
    };
    const response = await this.#timeouts
      .count(this.#client, connection.where, connection.send(shareFetchApi, request, { maxWaitMs }))
      .catch((error: Error) => this.#onNoResponse(sent, error));
    if (!this.#continues(response)) {
      this.#report(sent, () => ({ code: response.errorCode, message: response.errorMessage }));
      return;
    }
    this.hasExtensions = recordLocksOf(response) !== null;
    this.#lockTimeoutMs = response.acquisitionLockTimeoutMs;
    this.#owner.onLockTimeout(response.acquisitionLockTimeoutMs);
    const hasAcquired = response.responses.some(({ partitions }) => partitions.some(({ acquiredRecords }) => acquiredRecords.length > 0));
    // Apache Kafka does not wait if it has skipped aborted records, although it has acquired nothing.
    const hasSkipped = clock.monotonic() - sentMs < maxWaitMs / 2;
    this.gapFetches = hasAcquired || hasSkipped ? this.gapFetches + 1 : 0;
    this.emptyAtMs = hasAcquired ? -Infinity : clock.monotonic();
    this.#takeRecords(response, sent);
  }

  get #hasFewNews(): boolean {
    let offsets = 0;
    for (const { offsetCount } of this.#withNews) offsets += offsetCount;
    return offsets > 0 && offsets <= MOST_COLLECTED_OFFSETS;
  }

  #takeRecords(response: Decoded<ShareFetchResponse>, sent: readonly Sent[]): void {
    const refused = new Map<string, Refusal>();
    const { metadata } = this.#client;
    this.fullPartitions = [];
    for (const { topicId, partitions } of response.responses) {
      const topic = metadata.view.topicById(topicId)?.name;
      for (const each of partitions) {
        const { partitionIndex: partition, acquiredRecords, currentLeader } = each;
        const { acknowledgeErrorCode: code, acknowledgeErrorMessage: message } = each;
        if (code !== ErrorCode.NONE) refused.set(partitionKey(topicId, partition), { code, message, records: refusedRecordsOf(each) });
        if (topic === undefined) continue; // deleted meanwhile
        if (hasTag(each, 'windowFull')) this.fullPartitions.push({ topic, partition });
        if (currentLeader.leaderId >= 0)
          metadata.learnLeader(topic, partition, currentLeader.leaderId, currentLeader.leaderEpoch, response.nodeEndpoints);
        if (each.errorCode !== ErrorCode.NONE) this.#onPartitionError({ topic, partition }, each.errorCode, each.errorMessage);
        if (acquiredRecords.length === 0) continue;
        const acquired = new AcquiredRecords(topic, topicId, partition, acquiredRecords, this.#onNews);
        this.#startLocks(acquired);
        this.held.add(acquired);
        this.#owner.onRecords(acquired, each.records ?? new Uint8Array(0), this);
      }
    }
    this.#report(sent, (key) => refused.get(key));
  }

  readonly #onNews = (acquired: AcquiredRecords): void => {
    if (this.held.has(acquired)) this.#withNews.add(acquired);
  };

  async #acknowledge(isLast: boolean): Promise<AcknowledgementResult[]> {
    if (!this.#session.isOpen && this.#lateSuccesses.length > 0) await this.#openEmptySession();
    const { isOpen, epoch } = this.#session;
    const late = (isOpen ? this.#lateSuccesses : []).map((acquired) => this.#sent(acquired, acquired.takeAccepts()));
    const lost = this.#takeAcknowledgements(({ isLost }) => isLost || !isOpen);
    const results = this.#report(lost, () => ({ code: ErrorCode.SHARE_SESSION_NOT_FOUND, message: null }));
    const sent = [...late, ...this.#takeAcknowledgements(() => true)];
    if (!isOpen || (sent.length === 0 && !isLast)) return results;
    const isRenewAck = sent.some(({ hasRenewals }) => hasRenewals);
    const response = await this.#sendAcknowledge(isLast ? CLOSING_EPOCH : epoch, sent, isRenewAck).catch((error: Error) => {
      results.push(...this.#loseAll(sent, error));
      return null;
    });
    if (response === null) return results;
    if (isLast) this.#endSession();
    else this.#continues(response);
    const { errorCode: code, errorMessage: message } = response;
    const refused = refusalsIn(response);
    return [...results, ...this.#report(sent, (key) => (code === ErrorCode.NONE ? refused.get(key) : { code, message }))];
  }

  /** The jobs that have succeeded after their session was lost. A Millrace broker accepts them in the next session. */
  get #lateSuccesses(): AcquiredRecords[] {
    return this.hasExtensions ? [...this.#withNews].filter((acquired) => acquired.isLost && acquired.hasAccepts) : [];
  }

  /** A fetch for records could get the finished jobs again, and the request that opens a session must not have acknowledgements. */
  #openEmptySession(): Promise<void> {
    this.#session.change(new Map());
    return this.#fetchNothing();
  }

  async #fetchNothing(): Promise<void> {
    const limits = { maxWaitMs: 0, minBytes: 0, maxBytes: 0, maxRecords: 0, batchSize: 0 };
    const member = { groupId: this.#settings.groupId, memberId: this.#owner.memberId, shareSessionEpoch: this.#session.epoch };
    const unknownTags = fetchTags(this.#owner.runState());
    const request: ShareFetchRequest = { ...member, ...limits, topics: [], forgottenTopicsData: [], unknownTags };
    await this.#client.send(this.nodeId, shareFetchApi, request, { channel: CHANNEL }).then(
      (response) => this.#continues(response),
      (error: Error) => this.#loseAll([], error),
    );
  }

  /** Returns one refusal for each partition that has any. */
  async #renewHeld(): Promise<(readonly [TopicPartition, Refusal])[]> {
    const sent = [...this.held]
      .filter(({ isLost }) => !isLost)
      .map((acquired) => this.#sent(acquired, acquired.renewals()))
      .filter(({ batches }) => batches.length > 0);
    if (sent.length === 0 || !this.#session.isOpen) return [];
    const response = await this.#sendAcknowledge(this.#session.epoch, sent, true).catch((error: Error) => {
      if (!(error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION)) this.#loseAll([], error);
      return null;
    });
    const refusals = response !== null && this.#continues(response) ? refusalsIn(response) : null;
    const refused = new Map<string, readonly [TopicPartition, Refusal]>();
    for (const { acquired, batches, isLate } of sent) {
      const refusal = refusalOf(batches, refusals?.get(acquired.key));
      if (refusal !== undefined) refused.set(acquired.key, [acquired, refusal]);
      acquired.isRenewable = refusals !== null && refusal === undefined;
      // A broker also reports success for records that another consumer has finished since their locks expired.
      if (acquired.isRenewable && !isLate) this.#startLocks(acquired);
    }
    return [...refused.values()];
  }

  #sent(acquired: AcquiredRecords, batches: Sent['batches']): Sent {
    return { acquired, batches, hasRenewals: false, isLate: this.#hasExpired(acquired) };
  }

  #startLocks(acquired: AcquiredRecords): void {
    acquired.lockedUntilMs = this.#client.platform.clock.monotonic() + this.#lockTimeoutMs;
  }

  #hasExpired({ lockedUntilMs }: AcquiredRecords): boolean {
    return this.#client.platform.clock.monotonic() > lockedUntilMs;
  }

  #sendAcknowledge(shareSessionEpoch: number, sent: readonly Sent[], isRenewAck: boolean): Promise<Decoded<ShareAcknowledgeResponse>> {
    const member = { groupId: this.#settings.groupId, memberId: this.#owner.memberId, shareSessionEpoch };
    const request = { ...member, topics: topicsOf([], sent), unknownTags: shareWorkerTags(shareSessionEpoch === CLOSING_EPOCH) };
    const message = (version: number): ShareAcknowledgeRequest => {
      if (!isRenewAck) return request;
      if (version >= FIRST_VERSION_WITH_RENEWALS) return { ...request, isRenewAck };
      throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, 'acknowledge: the broker is too old to renew the locks of records');
    };
    return this.#client.send(this.nodeId, shareAcknowledgeApi, message, { channel: CHANNEL });
  }

  /** Takes the acknowledgements to send, and forgets records that need no others. */
  #takeAcknowledgements(isWanted: (acquired: AcquiredRecords) => boolean): Sent[] {
    const sent: Sent[] = [];
    for (const acquired of this.#withNews) {
      if (!isWanted(acquired)) continue;
      const { hasRenewals } = acquired;
      sent.push({ acquired, batches: acquired.take(), ...acquired.takeDetails(), hasRenewals, isLate: this.#hasExpired(acquired) });
      this.#withNews.delete(acquired);
      if (acquired.isDone || (acquired.isLost && acquired.unacknowledged === 0)) this.held.delete(acquired);
    }
    return sent;
  }

  #onNoResponse(sent: readonly Sent[], error: Error): never {
    this.#loseAll(sent, error);
    throw error;
  }

  /** Without a response the session is in doubt. The broker releases its records when the connection ends or another session begins. */
  #loseAll(sent: readonly Sent[], error: Error): AcknowledgementResult[] {
    this.#endSession();
    this.#delay();
    const code = error instanceof KafkaError ? error.code : ErrorCode.NETWORK_EXCEPTION;
    return this.#report(sent, () => ({ code, message: error.message }));
  }

  /** Returns false if the session is over. */
  #continues({ errorCode, errorMessage: message }: { readonly errorCode: number; readonly errorMessage: string | null }): boolean {
    if (this.#session.onResponse(errorCode)) return true;
    this.#endSession();
    this.#delay();
    if (!isRetriable(errorCode))
      this.#owner.onFailure(new KafkaError(errorCode, `share group '${this.#settings.groupId}': ${message ?? errorMessage(errorCode)}`));
    return false;
  }

  #endSession(): void {
    this.#session.end();
    for (const acquired of this.held) {
      acquired.isLost = true;
      if (acquired.unacknowledged === 0 && !acquired.hasNews) this.held.delete(acquired);
    }
  }

  #onPartitionError({ topic, partition }: TopicPartition, errorCode: number, message: string | null): void {
    this.#delay();
    if (isRetriable(errorCode)) this.#owner.refreshMetadata();
    else this.#owner.onFailure(new KafkaError(errorCode, `ShareFetch of ${topic}-${partition}: ${message ?? errorMessage(errorCode)}`));
  }

  #onRequestFailure(failure: Error): void {
    if (this.#client.isClosed) return;
    logFailure(this.#client.platform.logger, 'debug', 'a request of the share group failed', failure, { broker: this.nodeId });
    const isFinal = failure instanceof KafkaError && !failure.retriable && failure.code !== ErrorCode.BROKER_NOT_AVAILABLE;
    if (isFinal) this.#owner.onFailure(failure);
    this.#delay();
    this.#owner.refreshMetadata();
  }

  #delay(): void {
    const { platform, settings } = this.#client;
    this.gapFetches = 0;
    this.#notBeforeMs = platform.clock.monotonic() + settings.retryBackoffMs;
    platform.timers.schedule(settings.retryBackoffMs, () => this.#owner.onChange(), { keepAlive: false });
  }

  /** Makes the result of each partition and calls the callback. `refusalIn` gets the `partitionKey` with the topic ID. */
  #report(sent: readonly Sent[], refusalIn: (key: string) => Refusal | undefined): AcknowledgementResult[] {
    const results: AcknowledgementResult[] = [];
    for (const { acquired, batches, hasRenewals, isLate } of sent) {
      const refusal = refusalOf(batches, refusalIn(acquired.key));
      if (hasRenewals) acquired.onRenewed(refusal === undefined);
      if (hasRenewals && refusal === undefined && !isLate) this.#startLocks(acquired);
      for (const result of resultsOf(acquired, batches, refusal)) {
        results.push(result);
        this.#owner.onResult(result, isLate);
      }
    }
    if (results.length > 0) this.#settings.acknowledgementCommitCallback(results);
    return results;
  }
}

function fetchTags(runState: RunState | null): ShareFetchRequest['unknownTags'] {
  return runState === null ? shareWorkerTags() : [...shareWorkerTags(), runStateTag(runState)];
}
