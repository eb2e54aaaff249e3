/**
 * One broker from which a share group's consumer fetches. Requests go one after the other, as the epochs of the share session require. Each
 * fetch takes along the acknowledgements that wait.
 */
import { partitionKey, type BrokerNode, type NetworkClient, type TopicPartition } from '@millrace/network-client';
import { logFailure } from '@millrace/platform/log-failure';
import { ErrorCode, errorMessage, isRetriable, KafkaError, type Decoded } from '@millrace/protocol/internal';
import {
  shareAcknowledgeApi,
  type ShareAcknowledgeRequest,
  type ShareAcknowledgeResponse,
} from '@millrace/protocol/messages/share-acknowledge';
import { shareFetchApi, type ShareFetchRequest, type ShareFetchResponse } from '@millrace/protocol/messages/share-fetch';
import { FetchTimeouts } from '../fetch-timeouts.js';
import { AcquiredRecords, type AcknowledgementBatch } from './acquired-records.js';
import type { ShareConsumerSettings } from './share-consumer-options.js';
import { ShareSession, type SharePartition } from './share-session.js';

/** What became of the acknowledgements of one partition. */
export interface AcknowledgementResult extends TopicPartition {
  /** The acknowledged offsets. */
  readonly offsets: readonly { readonly firstOffset: number; readonly lastOffset: number }[];
  /** Null if the broker has stored the acknowledgements. Otherwise the records may be delivered again. */
  readonly error: KafkaError | null;
}

export interface SourceOwner {
  readonly memberId: string;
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
}

/** The acknowledgements of a request. */
interface Sent {
  readonly acquired: AcquiredRecords;
  readonly batches: readonly AcknowledgementBatch[];
  readonly hasRenewals: boolean;
  /** The locks had expired when the request was sent. */
  readonly isLate: boolean;
}

interface Refusal {
  readonly code: number;
  readonly message: string | null;
}

/** The broker may hold a fetch for `fetchMaxWaitMs`, so these requests have a connection of their own. */
const CHANNEL = 'fetch';
const CLOSING_EPOCH = -1;
const FIRST_VERSION_WITH_RENEWALS = 2;

export class ShareSource {
  readonly nodeId: number;
  /** Records whose acknowledgements are not all sent. */
  held: AcquiredRecords[] = [];
  /** The fetches in a row that have found only offsets without records. Each response counts, until the reader finds a record in it. */
  gapFetches = 0;
  /** A renewal of `renewQuietly` waits or is in flight. */
  isRenewing = false;
  readonly #client: NetworkClient;
  readonly #settings: ShareConsumerSettings;
  readonly #owner: SourceOwner;
  readonly #session: ShareSession = new ShareSession();
  readonly #timeouts = new FetchTimeouts();
  #requests = 0;
  #last: Promise<void> = Promise.resolve();
  #notBeforeMs = 0;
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

  get isReady(): boolean {
    return !this.isBusy && this.#notBeforeMs <= this.#client.platform.clock.monotonic();
  }

  /** Some acknowledgements wait to be sent. */
  get hasNews(): boolean {
    return this.held.some((acquired) => acquired.hasNews);
  }

  /** Fetches records of exactly these partitions, by `partitionKey` of their topic IDs. Never rejects. */
  fetch(node: BrokerNode, wanted: ReadonlyMap<string, SharePartition>, limits: FetchLimits): Promise<void> {
    return this.#enqueue(() => this.#fetch(node, wanted, limits));
  }

  /** Sends the acknowledgements that wait. Never rejects: the results have the errors. */
  async acknowledge(): Promise<AcknowledgementResult[]> {
    let results: AcknowledgementResult[] = [];
    await this.#enqueue(async () => {
      results = await this.#acknowledge(false);
    });
    return results;
  }

  /** Extends the locks of all records that are held. Never rejects. */
  renewHeld(): Promise<void> {
    return this.#enqueue(async () => {
      for (const [partition, { code, message }] of await this.#renewHeld())
        this.#client.platform.logger.warn('the locks of records could not be extended', {
          partition,
          error: message ?? errorMessage(code),
        });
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

  /** Sends the last acknowledgements and ends the session. The broker then releases all other records. Never rejects. */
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
    if (this.held.some((acquired) => acquired.hasNews && !isForFetch(acquired))) await this.#acknowledge(false);
    const connection = await this.#client.connection(node, CHANNEL);
    const { maxRecords, isStrict, maxWaitMs } = limits;
    const sent = this.#takeAcknowledgements(isForFetch);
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
    };
    const { clock } = this.#client.platform;
    const sentMs = clock.monotonic();
    const response = await this.#timeouts
      .count(this.#client, connection.where, connection.send(shareFetchApi, request, { maxWaitMs }))
      .catch((error: Error) => this.#onNoResponse(sent, error));
    if (!this.#continues(response)) {
      this.#report(sent, () => ({ code: response.errorCode, message: response.errorMessage }));
      return;
    }
    this.#lockTimeoutMs = response.acquisitionLockTimeoutMs;
    this.#owner.onLockTimeout(response.acquisitionLockTimeoutMs);
    const hasAcquired = response.responses.some(({ partitions }) => partitions.some(({ acquiredRecords }) => acquiredRecords.length > 0));
    // Apache Kafka does not wait if it has skipped aborted records, although it has acquired nothing.
    const hasSkipped = clock.monotonic() - sentMs < maxWaitMs / 2;
    this.gapFetches = hasAcquired || hasSkipped ? this.gapFetches + 1 : 0;
    this.#takeRecords(response, sent);
  }

  #takeRecords(response: Decoded<ShareFetchResponse>, sent: readonly Sent[]): void {
    const refused = new Map<string, Refusal>();
    const { metadata } = this.#client;
    for (const { topicId, partitions } of response.responses) {
      const topic = metadata.view.topicById(topicId)?.name;
      for (const each of partitions) {
        const { partitionIndex: partition, acquiredRecords, currentLeader } = each;
        if (each.acknowledgeErrorCode !== ErrorCode.NONE)
          refused.set(partitionKey(topicId, partition), { code: each.acknowledgeErrorCode, message: each.acknowledgeErrorMessage });
        if (topic === undefined) continue; // deleted meanwhile
        if (currentLeader.leaderId >= 0)
          metadata.learnLeader(topic, partition, currentLeader.leaderId, currentLeader.leaderEpoch, response.nodeEndpoints);
        if (each.errorCode !== ErrorCode.NONE) this.#onPartitionError({ topic, partition }, each.errorCode, each.errorMessage);
        if (acquiredRecords.length === 0) continue;
        const acquired = new AcquiredRecords(topic, topicId, partition, acquiredRecords);
        this.#startLocks(acquired);
        this.held.push(acquired);
        this.#owner.onRecords(acquired, each.records ?? new Uint8Array(0), this);
      }
    }
    this.#report(sent, (key) => refused.get(key));
  }

  async #acknowledge(isLast: boolean): Promise<AcknowledgementResult[]> {
    const { isOpen, epoch } = this.#session;
    const lost = this.#takeAcknowledgements(({ isLost }) => isLost || !isOpen);
    const results = this.#report(lost, () => ({ code: ErrorCode.SHARE_SESSION_NOT_FOUND, message: null }));
    const sent = this.#takeAcknowledgements(() => true);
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
    const refused = refusedIn(response);
    return [...results, ...this.#report(sent, (key) => (code === ErrorCode.NONE ? refused.get(key) : { code, message }))];
  }

  /** Returns the refusals by `partitionKey`. */
  async #renewHeld(): Promise<ReadonlyMap<string, Refusal>> {
    const sent = this.held
      .filter(({ isLost }) => !isLost)
      .map((acquired) => ({ acquired, batches: acquired.renewals(), hasRenewals: false, isLate: this.#hasExpired(acquired) }))
      .filter(({ batches }) => batches.length > 0);
    if (sent.length === 0 || !this.#session.isOpen) return new Map();
    const response = await this.#sendAcknowledge(this.#session.epoch, sent, true).catch((error: Error) => {
      if (!(error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION)) this.#loseAll([], error);
      return null;
    });
    const refused = response !== null && this.#continues(response) ? refusedIn(response) : null;
    for (const { acquired, isLate } of sent) {
      acquired.isRenewable = refused !== null && !refused.has(acquired.key);
      // A broker also reports success for records that another consumer has finished since their locks expired.
      if (acquired.isRenewable && !isLate) this.#startLocks(acquired);
    }
    return refused ?? new Map();
  }

  #startLocks(acquired: AcquiredRecords): void {
    acquired.lockedUntilMs = this.#client.platform.clock.monotonic() + this.#lockTimeoutMs;
  }

  #hasExpired({ lockedUntilMs }: AcquiredRecords): boolean {
    return this.#client.platform.clock.monotonic() > lockedUntilMs;
  }

  #sendAcknowledge(shareSessionEpoch: number, sent: readonly Sent[], isRenewAck: boolean): Promise<Decoded<ShareAcknowledgeResponse>> {
    const request = { groupId: this.#settings.groupId, memberId: this.#owner.memberId, shareSessionEpoch, topics: topicsOf([], sent) };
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
    for (const acquired of this.held) {
      if (!acquired.hasNews || !isWanted(acquired)) continue;
      const { hasRenewals } = acquired;
      sent.push({ acquired, batches: acquired.take(), hasRenewals, isLate: this.#hasExpired(acquired) });
    }
    this.held = this.held.filter(({ isDone }) => !isDone);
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
    for (const acquired of this.held) acquired.isLost = true;
    this.held = this.held.filter((acquired) => acquired.unacknowledged > 0 || acquired.hasNews);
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

  /** Makes the result of each partition and calls the callback. `refusalOf` gets the `partitionKey` with the topic ID. */
  #report(sent: readonly Sent[], refusalOf: (key: string) => Refusal | undefined): AcknowledgementResult[] {
    const results: AcknowledgementResult[] = [];
    for (const { acquired, batches, hasRenewals, isLate } of sent) {
      const { topic, partition } = acquired;
      const refusal = refusalOf(acquired.key);
      if (hasRenewals) acquired.onRenewed(refusal === undefined);
      if (hasRenewals && refusal === undefined && !isLate) this.#startLocks(acquired);
      const offsets = batches.filter(({ acknowledgeTypes }) => acknowledgeTypes.some((type) => type !== 0));
      if (offsets.length === 0) continue;
      results.push({
        topic,
        partition,
        offsets: offsets.map(({ firstOffset, lastOffset }) => ({ firstOffset, lastOffset })),
        error:
          refusal === undefined
            ? null
            : new KafkaError(
                refusal.code,
                `acknowledging records of ${topic}-${partition}: ${refusal.message ?? errorMessage(refusal.code)}`,
              ),
      });
      this.#owner.onResult(results.at(-1)!, isLate);
    }
    if (results.length > 0) this.#settings.acknowledgementCommitCallback(results);
    return results;
  }
}

interface RequestTopic {
  topicId: string;
  partitions: { partitionIndex: number; acknowledgementBatches: AcknowledgementBatch[] }[];
}

/** These partitions, and those with acknowledgements. Brokers expect the batches in the order of their offsets. */
function topicsOf(partitions: readonly SharePartition[], sent: readonly Sent[]): RequestTopic[] {
  const topics = new Map<string, Map<number, AcknowledgementBatch[]>>();
  const batchesOf = ({ topicId, partition }: SharePartition): AcknowledgementBatch[] => {
    const topic = topics.get(topicId) ?? new Map<number, AcknowledgementBatch[]>();
    const batches = topic.get(partition) ?? [];
    topics.set(topicId, topic.set(partition, batches));
    return batches;
  };
  for (const partition of partitions) batchesOf(partition);
  for (const { acquired, batches } of sent) batchesOf(acquired).push(...batches);
  return [...topics].map(([topicId, list]) => ({
    topicId,
    partitions: [...list].map(([partitionIndex, batches]) => ({
      partitionIndex,
      acknowledgementBatches: batches.toSorted((left, right) => left.firstOffset - right.firstOffset),
    })),
  }));
}

function refusedIn({ responses }: Decoded<ShareAcknowledgeResponse>): Map<string, Refusal> {
  return new Map(
    responses.flatMap(({ topicId, partitions }) =>
      partitions
        .filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
        .map(({ partitionIndex, errorCode: code, errorMessage: message }) => [partitionKey(topicId, partitionIndex), { code, message }]),
    ),
  );
}
