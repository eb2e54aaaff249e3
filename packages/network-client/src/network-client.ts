/** Sends requests to the right broker of a cluster: connections, metadata, coordinators and retries. */
import { NetworkError, type Platform } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { Backoff } from '@millrace/platform/waiting';
import { ErrorCode, KafkaError, type Decoded } from '@millrace/protocol/internal';
import { addressText, type BrokerNode } from './address.js';
import type { Api } from './api.js';
import type { BrokerConnection, SendOptions, Versioned } from './broker-connection.js';
import { isRetriableFailure, RetryPolicy } from './retry.js';
import { clientEventNames, EventEmitter } from './client-events.js';
import type { ClientSettings } from './client-options.js';
import { ClusterMetadata } from './cluster-metadata.js';
import { hooksOf } from './connection-hooks.js';
import { ConnectionPool } from './connection-pool.js';
import { FailureStreaks, retriableErrorIn } from './failure-streaks.js';
import { SilentBrokers } from './silent-brokers.js';
import { Traffic } from './traffic.js';
import { Coordinators, type CoordinatorKeyType } from './coordinators.js';
import { WaitWarnings } from './wait-warnings.js';

/** A broker knows of a new topic a moment late. After this long, a topic or partition that it does not know does not exist. */
const UNKNOWN_TOPIC_MS = 5_000;
const OVERDUE_CHECK_MS = 250;

export interface ChannelOptions extends SendOptions {
  /** Requests on different channels use different connections, and so do not wait for each other. */
  channel?: string;
  /** Called with the connection on which the request is about to be sent. */
  onConnection?: (connection: BrokerConnection) => void;
}

export class NetworkClient {
  readonly settings: ClientSettings;
  readonly platform: Platform;
  readonly pool: ConnectionPool;
  readonly metadata: ClusterMetadata;
  readonly coordinators: Coordinators;
  readonly events: EventEmitter;
  readonly traffic: Traffic;
  readonly retryPolicy: RetryPolicy;
  readonly #silent: SilentBrokers;
  readonly #streaks: FailureStreaks;
  readonly #warnings: WaitWarnings;
  readonly #signal: AbortSignal | undefined;

  /** A client with events of its own passes an emitter that knows their names. `view` is for `withSignal`. */
  constructor(
    settings: ClientSettings,
    maxInFlightRequests: number = 5,
    events?: EventEmitter,
    view?: { readonly of: NetworkClient; readonly signal: AbortSignal },
  ) {
    this.#signal = view?.signal;
    this.settings = settings;
    this.platform = settings.platform;
    this.events = events ?? new EventEmitter(settings.clientId, settings.platform.logger, clientEventNames);
    this.traffic = view?.of.traffic ?? new Traffic(settings.platform.clock);
    const observers = { events: this.events, trafficOf: (): Traffic => this.traffic, onOwed: (): void => this.#silent.watch() };
    this.pool = view?.of.pool ?? new ConnectionPool({ ...settings, maxInFlightRequests, ...observers });
    this.metadata = view?.of.metadata ?? new ClusterMetadata(settings, this.pool);
    this.#silent = view === undefined ? new SilentBrokers(settings, this.pool, this.metadata) : view.of.#silent;
    this.#streaks = view === undefined ? new FailureStreaks(this.platform.clock) : view.of.#streaks;
    this.#warnings = view === undefined ? new WaitWarnings(settings, this.events) : view.of.#warnings;
    this.coordinators = view?.of.coordinators ?? new Coordinators((api, message) => this.sendSoon(api, message));
    const rule = hooksOf(settings)?.retryRule ?? new Backoff(this.platform.random, settings.retryBackoffMs, settings.retryBackoffMaxMs);
    this.retryPolicy = view?.of.retryPolicy ?? new RetryPolicy(this.platform, rule);
  }

  get isClosed(): boolean {
    return this.pool.isClosed;
  }

  /** This client for one call. It shares connections and metadata, and neither sends nor retries after the signal is aborted. */
  withSignal(signal: AbortSignal | undefined): NetworkClient {
    return signal === undefined ? this : new NetworkClient(this.settings, undefined, this.events, { of: this, signal });
  }

  /**
   * Throws once no broker was reached within `bootstrapTimeoutMs`: the address is probably wrong. Clients that retry by
   * themselves call this in each round.
   * @throws NetworkError ETIMEDOUT
   */
  checkBootstrap(): void {
    const { bootstrapTimeoutMs, bootstrap } = this.settings;
    if (bootstrapTimeoutMs === 0 || this.pool.bootstrapMs < bootstrapTimeoutMs) return;
    const servers = bootstrap.map(addressText).join(', ');
    throw new NetworkError(
      'ETIMEDOUT',
      `no connection to ${servers} within ${bootstrapTimeoutMs} ms. Is the address right, and does a broker run there?`,
    );
  }

  /** The connection to a broker by its id. @throws KafkaError BROKER_NOT_AVAILABLE when the cluster has no such broker. */
  connection(node: BrokerNode | number, channel?: string): Promise<BrokerConnection> {
    const nodeId = typeof node === 'number' ? node : node.nodeId;
    const found = typeof node === 'number' ? this.metadata.view.brokers.get(node) : node;
    if (found === undefined) {
      return Promise.reject(new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, `broker ${nodeId} is not in the cluster`));
    }
    return this.pool.connection(found, channel);
  }

  /** Sends to one broker. If the broker cannot be reached, it may have moved, so the metadata is refreshed in the background. */
  async send<Request, Response>(
    node: BrokerNode | number,
    api: Api<Request, Response>,
    message: Versioned<Request>,
    options: ChannelOptions = {},
  ): Promise<Decoded<Response>> {
    try {
      const connection = await this.connection(node, options.channel);
      this.#signal?.throwIfAborted();
      options.onConnection?.(connection);
      return await connection.send(api, message, options);
    } catch (error) {
      if (error instanceof NetworkError && !this.isClosed) this.metadata.refresh().catch(() => {}); // the next attempt reports it
      throw error;
    }
  }

  /**
   * Sends to a connected broker, or to a random one, and to another one if requests keep failing. Among controllers, sends to the active
   * one: only it knows everything.
   */
  async sendToAny<Request, Response>(
    api: Api<Request, Response>,
    message: Versioned<Request>,
    options: ChannelOptions = {},
  ): Promise<Decoded<Response>> {
    const view = this.metadata.view.brokers.size === 0 ? await this.metadata.refresh() : this.metadata.view;
    const brokers = [...view.brokers.values()];
    // All brokers are fenced, for example while the controller restarts. A retry finds them again.
    if (brokers.length === 0) throw new NetworkError('EHOSTUNREACH', `${api.name}: the metadata lists no broker`);
    const active = this.settings.usesControllers ? view.brokers.get(view.controllerId) : undefined;
    const node = active ?? this.#choose(brokers, options.channel);
    return this.#watched(api.name, '', this.send(node, api, message, options), () => this.#streaks.avoid(node.nodeId));
  }

  #choose(brokers: readonly BrokerNode[], channel?: string): BrokerNode {
    const isReady = (node: BrokerNode): boolean => this.pool.openedConnection(node, channel)?.throttledMs === 0;
    // Without a controller, brokers that died stay in the metadata.
    const reachable = least(brokers, (node) => (isReady(node) ? 0 : this.pool.failures(node)));
    const best = least(reachable, ({ nodeId }) => this.#streaks.rank(nodeId));
    const chosen = best.find(isReady) ?? best[this.platform.random.below(best.length)]!;
    this.#streaks.lastChosenId = chosen.nodeId;
    return chosen;
  }

  /** Passes on the outcome of a request. Calls `onDoubt` every two seconds while `what` keeps failing at this `place`. */
  async #watched<Response>(what: string, place: string, sending: Promise<Response>, onDoubt: () => void): Promise<Response> {
    const sentMs = this.platform.clock.monotonic();
    const failed = (): number => {
      const { failingMs, isInDoubt } = this.#streaks.failed(what, sentMs, place);
      if (isInDoubt) onDoubt();
      return failingMs;
    };
    try {
      const response = await sending;
      const errorCode = retriableErrorIn(response as object);
      if (errorCode === ErrorCode.NONE) this.#streaks.succeeded(what);
      else this.#warnings.onRefused(what, errorCode, failed());
      return response;
    } catch (error) {
      if (isRetriableFailure(error)) failed();
      throw error;
    }
  }

  /** @internal As `sendToAny`, but a client that starts uses its bootstrap connection. Only for requests that a broker does not hold. */
  async sendSoon<Request, Response>(
    api: Api<Request, Response>,
    message: Versioned<Request>,
    options: SendOptions = {},
  ): Promise<Decoded<Response>> {
    if (this.metadata.view.brokers.size === 0) await this.#bootstrap();
    const connection = this.pool.bootstrapConnection;
    return connection === null ? this.sendToAny(api, message, options) : connection.send(api, message, options);
  }

  /** Resolves as soon as a connection is open, so that a request can follow the first Metadata without waiting for its response. */
  #bootstrap(): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const stopListening = this.events.on('connect', resolve);
      this.metadata.refresh().finally(stopListening).then(resolve, reject);
      if (this.pool.bootstrapConnection !== null) resolve(null);
    });
  }

  /** Sends to the controller that Metadata names. With KRaft this is any broker, which forwards the request, so another one does as well. */
  async sendToController<Request, Response>(
    api: Api<Request, Response>,
    message: Versioned<Request>,
    options: ChannelOptions = {},
  ): Promise<Decoded<Response>> {
    const view = this.metadata.view.brokers.has(this.metadata.view.controllerId) ? this.metadata.view : await this.metadata.refresh();
    const controller = view.brokers.get(view.controllerId);
    return controller !== undefined && this.pool.failures(controller) === 0
      ? this.send(controller, api, message, options)
      : this.sendToAny(api, message, options);
  }

  /** Sends to the coordinator of this key, on the channel 'coordinator' unless the options name another. */
  async sendToCoordinator<Request, Response>(
    type: CoordinatorKeyType,
    key: string,
    api: Api<Request, Response>,
    message: Versioned<Request>,
    options: ChannelOptions = {},
  ): Promise<Decoded<Response>> {
    const node = await this.coordinators.find(type, key);
    const what = `${api.name} for ${type === 'transaction' ? 'transactionalId' : type} '${key}'`;
    try {
      const sending = this.send(node, api, message, { channel: 'coordinator', ...options });
      return await this.#watched(what, addressText(node), sending, () => this.#doubt(type, key, node));
    } catch (error) {
      if (error instanceof NetworkError) this.coordinators.forget(type, key);
      throw error;
    }
  }

  /** Either the coordinator or the broker that named it may have outdated metadata, so the next lookups avoid both. */
  #doubt(type: CoordinatorKeyType, key: string, coordinator: BrokerNode): void {
    this.#streaks.avoid(this.#streaks.lastChosenId);
    this.#streaks.avoid(coordinator.nodeId);
    const others = [...this.metadata.view.brokers.values()].filter(({ nodeId }) => nodeId !== coordinator.nodeId);
    if (others.length === 0) return;
    const other = this.#choose(others);
    this.coordinators
      .verify(type, key, coordinator, other.nodeId, (api, message) => this.send(other, api, message))
      .catch((error: unknown) => logFailure(this.platform.logger, 'debug', 'the coordinator could not be looked up again', error));
  }

  /**
   * Runs `attempt` until it succeeds, fails with an error that is not retriable, or `timeoutMs` is over. An unknown topic or
   * partition is retried for a few seconds only, unless `waitsForTopic` is true. `beforeRetry` can refresh what the failure puts in doubt.
   * @throws the last failure; after a time-out its message begins with `what`
   */
  retry<T>(
    what: string,
    timeoutMs: number,
    attempt: (remainingMs: number) => Promise<T>,
    beforeRetry?: (error: Error) => void | Promise<void>,
    waitsForTopic: boolean = false,
  ): Promise<T> {
    const { clock } = this.platform;
    const deadlineMs = clock.monotonic() + timeoutMs;
    let unknownSinceMs: number | null = null;
    const beforeWait = (error: Error, waitMs: number): void | Promise<void> => {
      if (this.isClosed || !isRetriableFailure(error)) throw error;
      this.checkBootstrap();
      const nextMs = clock.monotonic() + waitMs;
      if (nextMs >= deadlineMs) throw timedOut(what, timeoutMs, error);
      if (waitsForTopic || !isUnknownTopic(error)) unknownSinceMs = null;
      else if (nextMs - (unknownSinceMs ??= clock.monotonic()) >= UNKNOWN_TOPIC_MS) throw error;
      return beforeRetry?.(error);
    };
    return this.retryPolicy.run(() => this.#within(deadlineMs, attempt(deadlineMs - clock.monotonic())), beforeWait, this.#signal);
  }

  /** An attempt may end after its call's deadline, because each request has a timeout. A response that keeps arriving has none. */
  #within<T>(deadlineMs: number, attempt: Promise<T>): Promise<T> {
    const { clock, timers } = this.platform;
    return new Promise((resolve, reject) => {
      const check = (): void => {
        if (this.pool.isOverdue) reject(new NetworkError('ETIMEDOUT', 'a response is still arriving'));
        else timer = timers.schedule(OVERDUE_CHECK_MS, check, { keepAlive: false });
      };
      let timer = timers.schedule(deadlineMs - clock.monotonic(), check, { keepAlive: false });
      attempt.finally(() => timer.cancel()).then(resolve, reject);
    });
  }

  close(): void {
    this.retryPolicy.end();
    this.pool.close();
    this.#silent.stop();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

/** The brokers with the lowest cost, in their order. */
function least(brokers: readonly BrokerNode[], costOf: (node: BrokerNode) => number): BrokerNode[] {
  const costs = brokers.map(costOf);
  const leastCost = Math.min(...costs);
  return brokers.filter((_, index) => costs[index] === leastCost);
}

function isUnknownTopic(error: unknown): boolean {
  return error instanceof KafkaError && (error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || error.code === ErrorCode.UNKNOWN_TOPIC_ID);
}

function timedOut(what: string, timeoutMs: number, last: Error): Error {
  const message = `${what}: not done within ${Math.round(timeoutMs)} ms. Last error: ${last.message}`;
  return last instanceof KafkaError ? new KafkaError(last.code, message, { cause: last }) : new NetworkError('ETIMEDOUT', message, last);
}
