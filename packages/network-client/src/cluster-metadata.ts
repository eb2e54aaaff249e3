/**
 * Keeps the view of the cluster up to date for the topics that are watched. Several callers share one refresh. It tries the
 * known brokers one after the other, then the bootstrap addresses (KIP-899).
 */
import { NetworkError } from '@millrace/platform';
import { ErrorCode, KafkaError, type Decoded } from '@millrace/protocol/internal';
import { describeClusterApi } from '@millrace/protocol/messages/describe-cluster';
import { metadataApi, type MetadataRequest, type MetadataResponse } from '@millrace/protocol/messages/metadata';
import { addressText, type BrokerNode } from './address.js';
import type { ClientSettings } from './client-options.js';
import { ClusterView, ZERO_TOPIC_ID } from './cluster-view.js';
import type { BrokerConnection } from './broker-connection.js';
import type { ConnectionPool } from './connection-pool.js';

const CONTROLLERS = 2;
/** A consumer sends up to this many before its first fetch. More of them suggest that the bootstrap broker has stale metadata. */
const STARTUP_REQUESTS = 4;

export interface MetadataQuestion {
  /** Null asks for all topics. */
  topics: readonly string[] | null;
  allowAutoTopicCreation: boolean;
}

export class ClusterMetadata {
  readonly #settings: ClientSettings;
  readonly #pool: ConnectionPool;
  /** Watched topics, and when `watch` was last called for them. */
  readonly #watched = new Map<string, number>();
  readonly #listeners: ((view: ClusterView) => void)[] = [];
  #isUnused: (topic: string, idleMs: number) => boolean;
  #watchesAll = false;
  #allowAutoTopicCreation = false;
  #isNeeded: (topic: string) => boolean = () => true;
  #view: ClusterView = ClusterView.empty;
  #updatedAtMs = -Infinity;
  #responses = 0;
  #refreshing: Promise<ClusterView> | null = null;
  #again: Promise<ClusterView> | null = null;

  constructor(settings: ClientSettings, pool: ConnectionPool) {
    this.#settings = settings;
    this.#pool = pool;
    this.#isUnused = (_topic, idleMs) => idleMs >= settings.metadataMaxAgeMs;
  }

  /** The latest view, whatever its age. */
  get view(): ClusterView {
    return this.#view;
  }

  get isStale(): boolean {
    return this.ageMs >= this.#settings.metadataMaxAgeMs;
  }

  /** Infinity before the first refresh. */
  get ageMs(): number {
    return this.#settings.platform.clock.monotonic() - this.#updatedAtMs;
  }

  get allowAutoTopicCreation(): boolean {
    return this.#allowAutoTopicCreation;
  }

  set allowAutoTopicCreation(allow: boolean) {
    this.#allowAutoTopicCreation = allow;
  }

  /** Lets refreshes create only the watched topics for which `isNeeded` returns true at that time. A deleted topic must stay deleted. */
  createOnly(isNeeded: (topic: string) => boolean): void {
    this.#isNeeded = isNeeded;
  }

  /**
   * Called for each watched topic before a refresh, with the time since the last `watch`. If it returns true, the topic is no
   * longer watched: otherwise a client would keep asking for a topic that it used once. Default: unused after `metadataMaxAgeMs`.
   */
  set isUnused(check: (topic: string, idleMs: number) => boolean) {
    this.#isUnused = check;
  }

  /** Called with each new view. */
  onUpdate(listener: (view: ClusterView) => void): void {
    this.#listeners.push(listener);
  }

  /** Includes a topic in refreshes from now on. Returns true if it was not watched yet. */
  watch(topic: string): boolean {
    const isNew = !this.#watched.has(topic);
    this.#watched.set(topic, this.#settings.platform.clock.monotonic());
    return isNew;
  }

  /** Replaces the watched topics; null watches all topics of the cluster. */
  watchOnly(topics: Iterable<string> | null): void {
    this.#watchesAll = topics === null;
    this.#watched.clear();
    for (const topic of topics ?? []) this.watch(topic);
  }

  /** Applies a new leader from a Produce or Fetch response (KIP-951). */
  learnLeader(topic: string, partition: number, leaderId: number, leaderEpoch: number, nodes: readonly BrokerNode[]): void {
    this.#publish(this.#view.withLeader(topic, partition, leaderId, leaderEpoch, nodes));
  }

  /** The view, refreshed if it is older than `metadataMaxAgeMs`. */
  async current(): Promise<ClusterView> {
    return this.isStale ? this.refresh() : this.#view;
  }

  /** @internal The view, once there has been a response. Concurrent calls share their request. @throws NetworkError, KafkaError */
  first(): Promise<ClusterView> {
    return this.ageMs < Infinity ? Promise.resolve(this.#view) : (this.#refreshing ?? this.#start());
  }

  /**
   * @internal Resolves when a connection is open. The first view is requested at the end of that turn, so that a caller can still name its
   * topics. @throws NetworkError, KafkaError
   */
  async connect(): Promise<void> {
    await this.#fromAny(() => Promise.resolve());
    // Without a view, the client would depend on its bootstrap addresses. The next caller reports a failure.
    this.#settings.platform.timers.soon(() => void this.first().catch(() => {}));
  }

  /** A view that was requested after this call. @throws NetworkError, KafkaError */
  refresh(): Promise<ClusterView> {
    if (this.#refreshing === null) return this.#start();
    // The refresh in flight may be older than the caller's reason to refresh, so share the one after it.
    this.#again ??= this.#refreshing.then(
      () => this.#start(),
      () => this.#start(),
    );
    return this.#again;
  }

  /** Requests metadata once, without changing the view. */
  ask(question: MetadataQuestion): Promise<Decoded<MetadataResponse>> {
    const topics = question.topics === null ? null : question.topics.map((name) => ({ name, topicId: ZERO_TOPIC_ID }));
    return this.#ask(topics, question.allowAutoTopicCreation);
  }

  /** The names of topics by their IDs. Those that the broker does not know are left out. @throws NetworkError, KafkaError */
  async namesOf(topicIds: readonly string[]): Promise<Map<string, string>> {
    const { topics } = await this.#ask(
      topicIds.map((topicId) => ({ name: null, topicId })),
      false,
    );
    return new Map(
      topics.flatMap(({ topicId, name, errorCode }) => (name === null || errorCode !== ErrorCode.NONE ? [] : [[topicId, name]])),
    );
  }

  #ask(topics: MetadataRequest['topics'], allowAutoTopicCreation: boolean): Promise<Decoded<MetadataResponse>> {
    const request: MetadataRequest = {
      topics,
      allowAutoTopicCreation,
      includeTopicAuthorizedOperations: false,
      includeClusterAuthorizedOperations: false,
    };
    return this.#fromAny(async (connection) => {
      const response = this.#settings.usesControllers ? await controllersOf(connection) : await connection.send(metadataApi, request);
      if (response.errorCode !== ErrorCode.NONE) throw new KafkaError(response.errorCode, `Metadata from ${connection.where}`);
      this.#responses++;
      return response;
    });
  }

  async #fromAny<Result>(use: (connection: BrokerConnection) => Promise<Result>): Promise<Result> {
    let failure: Error | null = null;
    let refusal: KafkaError | null = null;
    const left = this.#candidates();
    for (let node = left.shift(); node !== undefined; node = left.shift()) {
      try {
        return await use(await this.#pool.connection(node));
      } catch (error) {
        if (!(error instanceof NetworkError || error instanceof KafkaError)) throw error;
        failure = error;
        // An address can be in the list twice, as that of a broker and for the bootstrap.
        left.sort((one, other) => this.#pool.failures(one) - this.#pool.failures(other));
        if (error instanceof KafkaError && permanent.has(error.code)) refusal ??= error;
      }
    }
    // The brokers that are down would refuse too. Their errors are retried, and would hide a wrong password until the timeout.
    if (refusal !== null) throw refusal;
    const addresses = this.#candidates().map(addressText).join(', ');
    throw new NetworkError(
      failure instanceof NetworkError ? failure.code : 'EHOSTUNREACH',
      `no broker responds at ${addresses}: ${failure?.message ?? 'no address is known'}`,
      failure,
    );
  }

  #start(): Promise<ClusterView> {
    this.#again = null;
    this.#refreshing = this.#refresh().finally(() => {
      this.#refreshing = null;
    });
    return this.#refreshing;
  }

  async #refresh(): Promise<ClusterView> {
    const nowMs = this.#settings.platform.clock.monotonic();
    for (const [topic, watchedAtMs] of this.#watched) if (this.#isUnused(topic, nowMs - watchedAtMs)) this.#watched.delete(topic);
    const topics = this.#watchesAll ? null : [...this.#watched.keys()];
    const response = await (topics !== null && this.#allowAutoTopicCreation
      ? this.#askAndCreate(topics)
      : this.ask({ topics, allowAutoTopicCreation: false }));
    this.#updatedAtMs = this.#settings.platform.clock.monotonic();
    this.#publish(this.#view.updatedBy(response, (topic) => topics !== null && this.#watched.has(topic) && !topics.includes(topic)));
    // A broker with failures is tried last, so nothing else would show that it works again.
    for (const node of this.#view.brokers.values()) this.#pool.retryFailed(node);
    return this.#view;
  }

  /** The flag of a request applies to all its topics, so creating only some of them takes a second request. */
  async #askAndCreate(topics: readonly string[]): Promise<Decoded<MetadataResponse>> {
    const allowAutoTopicCreation = topics.length > 0 && topics.every(this.#isNeeded);
    const response = await this.ask({ topics, allowAutoTopicCreation });
    if (allowAutoTopicCreation) return response;
    const missing = response.topics.flatMap(({ name, errorCode }) =>
      name !== null && errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && this.#isNeeded(name) ? [name] : [],
    );
    if (missing.length === 0) return response;
    const created = await this.ask({ topics: missing, allowAutoTopicCreation: true });
    return { ...created, topics: [...response.topics.filter(({ name }) => !missing.includes(name!)), ...created.topics] };
  }

  #publish(view: ClusterView): void {
    if (view === this.#view) return;
    this.#view = view;
    for (const listener of this.#listeners) listener(view);
  }

  /**
   * The known brokers, then the bootstrap addresses, each beginning with a random one, so that many clients do not all ask the same broker.
   * A client that starts begins with the connection that it has.
   * Those with the most failures come last: an attempt waits out their backoff, while another broker knows already who leads instead of them.
   */
  #candidates(): BrokerNode[] {
    const known = [...this.#view.brokers.values()];
    const bootstrap = this.#settings.bootstrap.map((address, index) => ({ ...address, nodeId: -1 - index, rack: null }));
    const first = this.#responses < STARTUP_REQUESTS ? this.#pool.bootstrapConnection : null;
    const isFirst = (node: BrokerNode): number => Number(first !== null && this.#pool.openedConnection(node) === first);
    const all = [...this.#fromRandom(known), ...this.#fromRandom(bootstrap)].toSorted((one, other) => isFirst(other) - isFirst(one));
    const throttledMs = (node: BrokerNode): number => this.#pool.openedConnection(node)?.throttledMs ?? 0;
    return all.toSorted((one, other) => this.#pool.failures(one) - this.#pool.failures(other) || throttledMs(one) - throttledMs(other));
  }

  #fromRandom(nodes: readonly BrokerNode[]): BrokerNode[] {
    const from = nodes.length < 2 ? 0 : this.#settings.platform.random.below(nodes.length);
    return [...nodes.slice(from), ...nodes.slice(0, from)];
  }
}

/** The wrong kind of node, or one that is too old, and a refused login: another attempt would fail too. */
const permanent: ReadonlySet<number> = new Set([
  ErrorCode.UNSUPPORTED_VERSION,
  ErrorCode.MISMATCHED_ENDPOINT_TYPE,
  ErrorCode.UNSUPPORTED_ENDPOINT_TYPE,
  ErrorCode.SASL_AUTHENTICATION_FAILED,
  ErrorCode.UNSUPPORTED_SASL_MECHANISM,
  ErrorCode.ILLEGAL_SASL_STATE,
]);

/** Controllers have no Metadata API. This puts their DescribeCluster response into the form of Metadata, without topics. */
async function controllersOf(connection: BrokerConnection): Promise<Decoded<MetadataResponse>> {
  const response = await connection.send(describeClusterApi, (version) => {
    if (version === 0)
      throw new KafkaError(
        ErrorCode.UNSUPPORTED_VERSION,
        `${connection.where} supports DescribeCluster up to v0, but controllers require v1`,
      );
    return { includeClusterAuthorizedOperations: false, endpointType: CONTROLLERS };
  });
  const { errorCode, errorMessage, clusterId, controllerId, brokers, throttleTimeMs, clusterAuthorizedOperations } = response;
  if (errorCode !== ErrorCode.NONE)
    throw new KafkaError(errorCode, `DescribeCluster to ${connection.where}: ${errorMessage ?? 'expected a controller'}`);
  return {
    throttleTimeMs,
    errorCode,
    clusterId,
    controllerId,
    clusterAuthorizedOperations,
    unknownTags: undefined,
    topics: [],
    brokers: brokers.map(({ brokerId: nodeId, host, port, rack }) => ({ nodeId, host, port, rack, unknownTags: undefined })),
  };
}
