/**
 * Fetches in the background. Each broker has at most one request in flight, and it covers only partitions without fetched
 * records. `FetchMemory` limits the sum of all responses. `collect` returns the records.
 */
import {
  partitionKey,
  partitionText,
  ZERO_TOPIC_ID,
  type BrokerConnection,
  type BrokerNode,
  type ClientMetrics,
  type ClusterView,
  type FetchTarget,
  type NetworkClient,
} from '@millrace/network-client';
import { type ChangeSignal, pacedRefresh } from '@millrace/network-client';
import { NetworkError } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { ErrorCode, errorMessage, KafkaError, type Decoded } from '@millrace/protocol/internal';
import { fetchApi, type FetchResponse } from '@millrace/protocol/messages/fetch';
import type { Assignment } from './assignment.js';
import { BrokerFetches } from './broker-fetches.js';
import { PolledRecords } from './consumer-record.js';
import type { ConsumerSettings } from './consumer-options.js';
import { FetchMetrics } from './consumer-metrics.js';
import { FetchMemory } from './fetch-memory.js';
import { fetchRequestOf, LAST_VERSION_BY_NAME } from './fetch-request.js';
import { FetchSizes, type ResponseTimes } from './fetch-sizes.js';
import { FetchedRecords } from './fetched-records.js';
import { UNKNOWN_END, type FetchedResponse, type PartitionState } from './partition-state.js';
import { PositionValidator, type MissedOffsets } from './position-validator.js';
import { responseLimitAfter, watchDownload } from './slow-downloads.js';

type PartitionResponse = Decoded<FetchResponse>['responses'][number]['partitions'][number];

/** The broker may hold a fetch for `fetchMaxWaitMs`, so fetches have a connection of their own. */
const CHANNEL = 'fetch';
const BACKLOG_WAIT_MS = 25;
/** How long partitions wait for others to run out of records too. A request for each would cost a third more processor time. */
const GATHER_MS = 100;

export class Fetcher {
  readonly memory: FetchMemory;
  onMissed: ((missed: MissedOffsets) => void) | null = null;
  readonly #client: NetworkClient;
  readonly #settings: ConsumerSettings;
  readonly #assigned: Assignment;
  readonly #changed: ChangeSignal;
  readonly #retryTopics: ReadonlySet<string>;
  readonly #brokers = new Map<number, BrokerFetches>();
  readonly #metrics: FetchMetrics;
  readonly #sizes: FetchSizes;
  readonly #validator: PositionValidator;
  /** The failure of a partition is void after a seek, and when the partition is gone. */
  #failure: { readonly error: Error; readonly state?: PartitionState; readonly position?: number } | null = null;
  readonly #refresh: () => void;
  #turns = 0;
  /** The places of all partitions hold as long as these metadata, and until the first read replica expires. */
  #placedView: ClusterView | null = null;
  #placedUntilMs = Infinity;

  constructor(
    client: NetworkClient,
    settings: ConsumerSettings,
    assigned: Assignment,
    changed: ChangeSignal,
    metrics: ClientMetrics,
    retryTopics: ReadonlySet<string>,
  ) {
    this.#retryTopics = retryTopics;
    this.#client = client;
    this.#settings = settings;
    this.#assigned = assigned;
    this.#changed = changed;
    this.#metrics = new FetchMetrics(client, metrics, assigned, (state) => this.#lagOf(state));
    this.memory = new FetchMemory(settings, assigned);
    this.#sizes = new FetchSizes(settings, assigned, client.platform.clock);
    this.#refresh = pacedRefresh(client, {
      onReady: () => changed.raise(),
      onFailure: (error) => {
        // A consumer with chosen partitions and positions sends no other request that would show a wrong password.
        if (error instanceof KafkaError && !error.retriable) this.#failure ??= { error };
      },
    });
    this.#validator = new PositionValidator(client, {
      resetOf: ({ topic, ownReset }) => (retryTopics.has(topic) ? 'earliest' : (ownReset ?? settings.autoOffsetReset)),
      onMissed: (missed) => {
        this.#metrics.missed(missed.to - missed.from);
        this.onMissed?.(missed);
      },
      fail: (state, detail) => this.#fail(state, ErrorCode.OFFSET_OUT_OF_RANGE, detail),
      onPartitionError: (state, errorCode) => this.#onPartitionError(state, errorCode),
      onRequestFailure: (error, states) => this.#onRequestFailure(error, states),
      onChange: () => changed.raise(),
    });
  }

  get missedOffsets(): number {
    return this.#metrics.missedOffsets;
  }

  /** How many records of a partition the consumer has not returned yet; NaN if that is unknown. */
  #lagOf({ hasPosition, position, highWatermark, lastStableOffset }: PartitionState): number {
    const end = this.#settings.readCommitted ? lastStableOffset : highWatermark;
    return hasPosition && end >= 0 ? Math.max(0, end - position) : Number.NaN;
  }

  /** Sends a request to each broker that has none in flight, for the partitions that need records. */
  fetch(): void {
    const nowMs = this.#client.platform.clock.monotonic();
    this.#placeChanged(nowMs);
    this.#metrics.follow();
    const due: BrokerFetches[] = [];
    for (const broker of this.#brokers.values()) {
      const { size } = broker.targets;
      const isGathering = size < this.#assigned.ready.size && nowMs - broker.sentAtMs < GATHER_MS;
      if (!broker.isBusy && size > 0 && !isGathering) due.push(broker);
    }
    if (due.length === 0) return;
    due.sort((one, other) => one.sentAtMs - other.sentAtMs);
    for (const [index, maxBytes] of this.memory.reserve(due.map(({ node }) => node.nodeId)).entries()) {
      due[index]!.sentAtMs = nowMs;
      void this.#fetchFrom(due[index]!, maxBytes);
    }
  }

  /** Decides where the changed partitions are fetched. One that has to wait stays among the changed ones. */
  #placeChanged(nowMs: number): void {
    const { changed } = this.#assigned;
    const { view } = this.#client.metadata;
    if (view !== this.#placedView || nowMs >= this.#placedUntilMs) {
      for (const state of this.#assigned.values()) changed.add(state);
      this.#placedView = view;
      this.#placedUntilMs = Infinity;
    }
    const unvalidated: PartitionState[] = [];
    for (const state of changed) {
      if (!state.isAssigned) this.#place(state, null);
      else if (!this.#needsRecords(state)) {
        state.fetchingFrom?.delete(state.key);
        if (!state.hasPosition && !state.isPaused) this.#connectAhead(state);
      } else {
        this.#place(state, this.#sourceOf(state, nowMs, unvalidated));
        if (state.fetchingFrom === null) continue;
      }
      changed.delete(state);
    }
    if (unvalidated.length > 0) this.#validator.validate(unvalidated);
  }

  /** While the coordinator looks up the committed offset, the connections open that will find or check the position, and fetch from it. */
  #connectAhead({ topic, partition }: PartitionState): void {
    const { metadata, pool } = this.#client;
    const leader = metadata.view.leader(topic, partition);
    if (leader === undefined) return;
    pool.connectAhead(leader);
    pool.connectAhead(leader, CHANNEL);
  }

  /** Returns null if the partition has to wait. */
  #sourceOf(state: PartitionState, nowMs: number, unvalidated: PartitionState[]): BrokerFetches | null {
    if (state.isValidating || state.notBeforeMs > nowMs) return null;
    const node = this.#nodeToRead(state, nowMs);
    if (node === undefined) {
      this.#failIfRefused(state);
      this.#refresh();
    } else if (this.#validator.isValid(state)) return this.#broker(node);
    else unvalidated.push(state);
    return null;
  }

  #place(state: PartitionState, broker: BrokerFetches | null): void {
    if (state.fetchingFrom !== broker) state.fetchingFrom?.delete(state.key);
    state.fetchingFrom = broker;
    if (broker === null) return;
    this.#placedUntilMs = Math.min(this.#placedUntilMs, state.readReplica?.untilMs ?? Infinity);
    const maxBytes = this.#sizes.of(state);
    broker.set(state.key, {
      topic: state.topic,
      topicId: this.#topicId(state.topic),
      partition: state.partition,
      fetchOffset: state.position,
      leaderEpoch: this.#client.metadata.view.partition(state.topic, state.partition)?.leaderEpoch ?? -1,
      maxBytes,
      isGrown: maxBytes > this.#settings.maxPartitionFetchBytes,
      turn: state.turn,
      isEndKnown: state.highWatermark >= 0,
    });
  }

  /** Returns up to `maxRecords` fetched records and moves the positions past them. @throws a failure that a retry would not cure */
  collect(maxRecords: number): PolledRecords {
    if (this.#failure !== null) {
      const { error, state, position } = this.#failure;
      this.#failure = null;
      if (state === undefined || (state.isAssigned && state.position === position)) throw error;
    }
    const records = new PolledRecords();
    // A partition with records left stays first, so that its batch is finished before another is decoded.
    for (const state of this.#assigned.waiting) if (!state.isPaused && this.#drain(state, records, maxRecords)) break;
    return records;
  }

  /** Closes the fetch sessions at the brokers. Waits at most `timeoutMs`. */
  async close(timeoutMs: number): Promise<void> {
    await Promise.all(
      [...this.#brokers].map(async ([nodeId, { session, isBusy }]) => {
        const node = this.#client.metadata.view.brokers.get(nodeId);
        const request = session.closing();
        if (node === undefined || request === null || isBusy) return;
        if (this.#client.pool.openedConnection(node, CHANNEL)?.throttledMs !== 0) return;
        const message = fetchRequestOf(request, this.#settings, 0, 0);
        await this.#client.send(node, fetchApi, message, { channel: CHANNEL, timeoutMs }).catch(() => {}); // the broker drops it in time
      }),
    );
  }

  /** True if the partition has fetched records left. */
  #drain(state: PartitionState, records: PolledRecords, maxRecords: number): boolean {
    const fetched = state.fetched!;
    const before = records.length;
    state.polledFrom = state.fetchedIn;
    // Other ways of reading repeat finished records, and then the later ones of their keys must follow.
    if (!this.memory.runner?.heldByKey) state.finished = null;
    try {
      while (records.length < maxRecords) {
        const taken = fetched.take(maxRecords - records.length, state.endOffset);
        state.advance(fetched);
        if (taken === undefined) {
          this.#sizes.onUsed(state);
          state.fetched = null;
          return false;
        }
        records.add(taken);
      }
      return true;
    } catch (error) {
      // The position stays before the damaged batch, and the records before it are still returned.
      const failure = new KafkaError(
        ErrorCode.CORRUPT_MESSAGE,
        `records of ${state.topic}-${state.partition} from offset ${state.position}: ${(error as Error).message}`,
        { cause: error },
      );
      state.fetched = null;
      if (records.length === 0) throw failure;
      this.#failure = { error: failure, state, position: state.position };
      return false;
    } finally {
      if (records.length > before) this.#metrics.consumed(state, records.length - before, this.#settings.groupId);
    }
  }

  #needsRecords(state: PartitionState): boolean {
    return state.hasPosition && !state.isPaused && state.fetched === null && state.endOffset !== UNKNOWN_END && !state.isAtEnd;
  }

  /** The replica that the leader named, while it is valid and online; otherwise the leader. Undefined until the metadata are recent enough. */
  #nodeToRead(state: PartitionState, nowMs: number): BrokerNode | undefined {
    const { view } = this.#client.metadata;
    const leaderEpoch = view.partition(state.topic, state.partition)?.leaderEpoch ?? -1;
    // Old brokers do not send the epoch in their metadata.
    if (leaderEpoch >= 0 && leaderEpoch < state.minLeaderEpoch) return undefined;
    // The metadata never go back. A topic that is created again begins with epoch 0, though.
    if (leaderEpoch >= 0) state.minLeaderEpoch = -1;
    if (state.readReplica !== null) {
      const { nodeId, untilMs } = state.readReplica;
      const replica = view.brokers.get(nodeId);
      const isOffline = view.partition(state.topic, state.partition)?.offlineReplicas.includes(nodeId) === true;
      if (replica !== undefined && !isOffline && nowMs < untilMs) return replica;
      state.readReplica = null;
    }
    return view.leader(state.topic, state.partition);
  }

  async #fetchFrom(broker: BrokerFetches, reservedBytes: number): Promise<void> {
    const { node, session } = broker;
    const { clock } = this.#client.platform;
    let endWatch: (() => void) | undefined;
    broker.isBusy = true;
    try {
      const connection = await this.#client.connection(node, CHANNEL);
      // While the connection was opened, a partition may have been revoked, paused or moved by a seek, or got another leader. A former
      // leader is a follower in the new epoch: it would serve the fetch, and a log that ends before the position would reset the position.
      const startedMs = clock.monotonic();
      this.#placeChanged(startedMs);
      if (broker.targets.size === 0) return;
      const request = broker.nextRequest();
      const hasIds = !broker.topicNames.has(ZERO_TOPIC_ID);
      const maxBytes = Math.min(reservedBytes, broker.maxResponseBytes);
      if (broker.hasGrownTarget) endWatch = this.#watchDownload(broker, connection);
      const fetching = connection.send(fetchApi, fetchRequestOf(request, this.#settings, this.#maxWaitMs(), maxBytes), {
        maxWaitMs: this.#settings.fetchMaxWaitMs,
        ...(hasIds ? {} : { maxVersion: LAST_VERSION_BY_NAME }),
      });
      const response = await broker.timeouts.count(this.#client, connection.where, fetching);
      const arrivedMs = clock.monotonic();
      if (broker.maxResponseBytes === Infinity) broker.roundTripMs = connection.roundTripMs;
      const { roundTripMs } = broker;
      const times = { arrivedMs, roundTripMs, transferMs: arrivedMs - startedMs - roundTripMs };
      broker.maxResponseBytes = responseLimitAfter(broker.maxResponseBytes, times.transferMs, this.#settings.fetchMaxBytes);
      if (response.throttleTimeMs > 0) this.#onThrottled(arrivedMs + response.throttleTimeMs, broker);
      if (session.onResponse(response.errorCode, response.sessionId)) this.#take(response, broker, times);
      else this.#onSessionOver(response.errorCode, this.#statesAt(broker));
    } catch (error) {
      session.onFailure();
      // A connection that breaks often may never complete a large response.
      this.#sizes.keepSmall(clock.monotonic());
      this.#onRequestFailure(error as Error, this.#statesAt(broker));
    } finally {
      endWatch?.();
      broker.isBusy = false;
      this.memory.release(node.nodeId);
      this.#changed.raise();
    }
  }

  /** Only the end of its connection stops a response. The fetch then fails, and is repeated with the first size. */
  #watchDownload(broker: BrokerFetches, connection: BrokerConnection): () => void {
    const { maxPartitionFetchBytes } = this.#settings;
    return watchDownload(this.#client.platform.timers, connection, maxPartitionFetchBytes, () => {
      broker.maxResponseBytes = maxPartitionFetchBytes;
      broker.roundTripMs = Math.min(broker.roundTripMs, connection.roundTripMs);
      connection.close(new NetworkError('ECONNABORTED', 'the response arrives too slowly, so the consumer requests a smaller one'));
    });
  }

  /**
   * The broker holds a fetch that has only idle partitions. A partition whose records are being processed could not be fetched again
   * until then, which would limit it to one response per `fetchMaxWaitMs`. Records of retry topics wait anyway.
   */
  #maxWaitMs(): number {
    const { fetchMaxWaitMs } = this.#settings;
    for (const { topic, fetched, isPaused } of this.#assigned.holding)
      if (fetched !== null && !isPaused && !this.#retryTopics.has(topic)) return Math.min(fetchMaxWaitMs, BACKLOG_WAIT_MS);
    return fetchMaxWaitMs;
  }

  /** A broker refuses a whole response that exceeds the quota, so a large fetch could lose to the small ones of other clients for ever. */
  #onThrottled(untilMs: number, broker: BrokerFetches): void {
    this.#sizes.keepSmall(untilMs);
    for (const state of this.#statesAt(broker)) this.#assigned.changed.add(state);
  }

  #statesAt(broker: BrokerFetches): PartitionState[] {
    return [...this.#assigned.values()].filter(({ key }) => broker.targets.has(key));
  }

  #take(response: Decoded<FetchResponse>, broker: BrokerFetches, times: ResponseTimes): void {
    const { node, session, topicNames } = broker;
    const memory: FetchedResponse = { bytes: 0 };
    for (const topic of response.responses) {
      const name = topic.topic === '' ? topicNames.get(topic.topicId) : topic.topic;
      for (const partition of topic.partitions) {
        memory.bytes += partition.records?.length ?? 0;
        if (name === undefined) continue;
        const key = partitionKey(name, partition.partitionIndex);
        const state = this.#assigned.get(key);
        const target = session.requested(key);
        // After a seek or a new assignment the records belong to another position: returning them would skip or repeat records.
        if (state?.fetchingFrom !== broker || state.position !== target?.fetchOffset) continue;
        this.#assigned.changed.add(state);
        const wasAtEnd = this.#lagOf(state) === 0;
        if (partition.currentLeader.leaderId >= 0) {
          const { leaderId, leaderEpoch } = partition.currentLeader;
          this.#client.metadata.learnLeader(state.topic, state.partition, leaderId, leaderEpoch, response.nodeEndpoints);
        }
        // A follower may lag behind the leader. Only the leader knows whether the offset exists.
        if (partition.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE && state.readReplica !== null) state.readReplica = null;
        else if (partition.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) this.#validator.onOutOfRange(state, target.leaderEpoch);
        else if (partition.errorCode !== ErrorCode.NONE) this.#onPartitionError(state, partition.errorCode);
        else if (this.#keep(state, partition, node, target)) {
          this.#sizes.onReceived(state, target.maxBytes, times, wasAtEnd);
          state.fetchedIn = memory;
          state.turn = ++this.#turns;
          broker.delete(key);
        }
      }
    }
  }

  /** Returns true if the response has records. */
  #keep(state: PartitionState, response: PartitionResponse, node: BrokerNode, target: FetchTarget): boolean {
    const { preferredReadReplica: nodeId } = response;
    if (nodeId >= 0 && nodeId !== node.nodeId) {
      this.#readFrom(state, nodeId);
      return false;
    }
    state.topicId = target.topicId;
    state.validatedEpoch = target.leaderEpoch;
    const { highWatermark, lastStableOffset } = response;
    if (lastStableOffset !== state.lastStableOffset || lastStableOffset >= highWatermark) state.unstableSinceMs = null;
    if (lastStableOffset >= 0 && lastStableOffset < highWatermark) state.unstableSinceMs ??= this.#client.platform.clock.monotonic();
    state.highWatermark = highWatermark;
    state.lastStableOffset = lastStableOffset;
    state.logStartOffset = response.logStartOffset;
    if (state.isStarting) this.#logStart(state);
    if (response.records === null || response.records.length === 0) return false;
    this.#metrics.fetched(state, response.records.length);
    const aborted = this.#settings.readCommitted ? (response.abortedTransactions ?? []) : null;
    state.fetched = new FetchedRecords(state.topic, state.partition, response.records, state.position, this.#settings.checkCrcs, aborted);
    return true;
  }

  /** The first fetch response has the end of the log, so the count costs no request. */
  #logStart(state: PartitionState): void {
    const { groupId } = this.#settings;
    state.isStarting = false;
    const message = `${partitionText(state)} has no committed offset: starting at offset ${state.position}, records waiting: ${this.#lagOf(state)}`;
    this.#client.platform.logger.info(message, groupId === null ? {} : { group: groupId });
  }

  /** The leader sent no records but named a replica in this consumer's rack. Ask the leader again after `metadataMaxAgeMs`. */
  #readFrom(state: PartitionState, nodeId: number): void {
    const { metadata, platform, settings } = this.#client;
    if (metadata.view.brokers.has(nodeId)) {
      state.readReplica = { nodeId, untilMs: platform.clock.monotonic() + settings.metadataMaxAgeMs };
      return;
    }
    // The leader would name the replica again at once: wait until the metadata has its address.
    this.#delay(state);
    this.#refresh();
  }

  #onPartitionError(state: PartitionState, errorCode: number): void {
    state.readReplica = null;
    switch (errorCode) {
      case ErrorCode.NOT_LEADER_OR_FOLLOWER:
      case ErrorCode.REPLICA_NOT_AVAILABLE:
      case ErrorCode.KAFKA_STORAGE_ERROR:
      case ErrorCode.FENCED_LEADER_EPOCH:
      case ErrorCode.UNKNOWN_LEADER_EPOCH:
      case ErrorCode.OFFSET_NOT_AVAILABLE:
      case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      case ErrorCode.UNKNOWN_TOPIC_ID:
      case ErrorCode.INCONSISTENT_TOPIC_ID:
      case ErrorCode.UNKNOWN_SERVER_ERROR:
        this.#delay(state);
        this.#refresh();
        return;
      default:
        this.#fail(state, errorCode, errorMessage(errorCode));
    }
  }

  /** Such a topic never gets a leader, and would look like one without records. */
  #failIfRefused(state: PartitionState): void {
    const errorCode = this.#client.metadata.view.topics.get(state.topic)?.errorCode;
    if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED || errorCode === ErrorCode.INVALID_TOPIC_EXCEPTION)
      this.#fail(state, errorCode, errorMessage(errorCode));
  }

  #fail(state: PartitionState, errorCode: number, detail: string): void {
    this.#delay(state);
    const error = new KafkaError(errorCode, `Fetch of ${state.topic}-${state.partition}: ${detail}`);
    this.#failure ??= { error, state, position: state.position };
  }

  #onSessionOver(errorCode: number, states: PartitionState[]): void {
    if (errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND || errorCode === ErrorCode.INVALID_FETCH_SESSION_EPOCH) return;
    for (const state of states) this.#delay(state);
    this.#refresh();
  }

  #onRequestFailure(failure: Error, states: PartitionState[]): void {
    for (const state of states) {
      state.readReplica = null;
      this.#delay(state);
    }
    if (this.#client.isClosed) return;
    logFailure(this.#client.platform.logger, 'debug', 'a fetch failed', failure);
    // A leader that the metadata no longer lists is replaced soon.
    if (failure instanceof KafkaError && !failure.retriable && failure.code !== ErrorCode.BROKER_NOT_AVAILABLE)
      this.#failure ??= { error: failure };
    this.#refresh();
  }

  #delay(state: PartitionState): void {
    const { platform, settings } = this.#client;
    state.notBeforeMs = platform.clock.monotonic() + settings.retryBackoffMs;
    this.#assigned.changed.add(state);
    platform.timers.schedule(settings.retryBackoffMs, () => this.#changed.raise(), { keepAlive: false });
  }

  #topicId(topic: string): string {
    return this.#client.metadata.view.topics.get(topic)?.topicId ?? ZERO_TOPIC_ID;
  }

  #broker(node: BrokerNode): BrokerFetches {
    let broker = this.#brokers.get(node.nodeId);
    if (broker === undefined) this.#brokers.set(node.nodeId, (broker = new BrokerFetches(node)));
    broker.node = node;
    return broker;
  }
}
