/** The way from one producer, consumer or admin client to the cluster. Unlike our own clients, it can connect again after `disconnect`. */
import type { AdminContext } from '@millrace/admin/internal';
import { type BrokerAddress, clientSettings, type ClientSettings, NetworkClient, parseBootstrapServers } from '@millrace/network-client';
import type { ConnectionHooks } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { amount, checkFilledList, checkName, MAX_INT32 } from './arguments.js';
import { KafkaJSConnectionError, KafkaJSNonRetriableError } from './errors.js';
import type { Events } from './events.js';
import { platformLogger } from './logger.js';
import { authenticatorFor } from './login.js';
import { RequestEvents } from './request-events.js';
import { isMarkedRetriable, Retry } from './retry.js';
import { networkOf } from './sockets.js';
import { translateError } from './translate-error.js';
import type { KafkaConfig, Logger, RetryOptions } from './types/client.js';

/** What all clients of one `Kafka` share. */
export interface Shared {
  readonly config: KafkaConfig;
  readonly platform: Platform;
  readonly logger: Logger;
  /** The running consumers. They learn of the offsets that a transaction has committed. */
  readonly commitListeners: Set<(groupId: string, offsets: readonly { topic: string; partition: number; offset: number }[]) => void>;
  /** Lets the CommonJS entry show the cluster ID to tracers. */
  readonly onLink?: (link: ClusterLink) => void;
}

export interface LinkOptions {
  readonly retry?: RetryOptions | undefined;
  readonly metadataMaxAge?: number;
  readonly allowAutoTopicCreation?: boolean;
  readonly maxInFlightRequests?: number;
}

/** A topic that is not used for this long is left out of further requests. */
const MAX_IDLE_MS = 300_000;
/** Our clients wait this long between attempts at most. */
const MAX_BACKOFF_MS = 1_000;

export class ClusterLink {
  readonly platform: Platform;
  readonly retry: Retry;
  readonly requests: RequestEvents;
  /** The topics whose metadata are kept, however long they are not used. */
  readonly keptTopics: Set<string> = new Set();
  readonly #config: KafkaConfig;
  readonly #settings: ClientSettings & { readonly hooks: ConnectionHooks };
  readonly maxInFlightRequests: number;
  readonly createsTopics: boolean;
  readonly #calls = new Set<Promise<unknown>>();
  #client: NetworkClient | null = null;
  /** The client, also while it connects. */
  #newest: NetworkClient | null = null;
  #opening: Promise<NetworkClient> | null = null;
  #closing: Promise<void> | null = null;
  #outage: { readonly sinceMs: number; readonly error: Error } | null = null;
  #isAskingForBrokers = false;

  constructor({ config, platform, logger, onLink }: Shared, options: LinkOptions, events: Events) {
    const { clientId, enforceRequestTimeout = true } = config;
    this.#config = config;
    this.platform = platform;
    this.retry = new Retry(platform, { ...config.retry, ...options.retry });
    this.requests = new RequestEvents(events, platform.clock, clientId || 'kafkajs');
    this.maxInFlightRequests = amount('maxInFlightRequests', options.maxInFlightRequests ?? Infinity, 1);
    this.createsTopics = Boolean(options.allowAutoTopicCreation ?? true);
    const { onQueue, onSent, onSettled } = this.requests;
    const authenticator = authenticatorFor(config, platform, logger);
    const { initialRetryTime, maxRetryTime } = this.retry.numbers;
    const settings = clientSettings(
      {
        // `connect` replaces the address, because `brokers` can be a function.
        brokers: 'unknown.invalid:9092',
        connectTimeoutMs: amount('connectionTimeout', config.connectionTimeout ?? 1_000, 1),
        requestTimeoutMs: enforceRequestTimeout ? amount('requestTimeout', config.requestTimeout ?? 30_000, 1) : MAX_INT32,
        metadataMaxAgeMs: Math.max(1, amount('metadataMaxAge', options.metadataMaxAge ?? 300_000)),
        retryBackoffMs: Math.max(1, Math.ceil(Math.min(initialRetryTime, 100))),
        retryBackoffMaxMs: Math.max(1, Math.ceil(Math.min(maxRetryTime, MAX_BACKOFF_MS))),
        enableMetricsPush: false,
        platform: { ...platform, network: networkOf(platform, config), logger: platformLogger(logger.namespace('Connection')) },
      },
      String(clientId || 'kafkajs'),
    );
    this.#settings = {
      ...settings,
      bootstrap: [],
      usesTls: null,
      timeoutPolicy: 'total',
      hooks: { authenticator, retryRule: this.retry, onQueue, onSent, onSettled },
    };
    onLink?.(this);
  }

  /** Null unless connected. */
  get client(): NetworkClient | null {
    return this.#client;
  }

  /** Since when no connection is open and none can be opened; null otherwise. */
  get outage(): { readonly sinceMs: number; readonly error: Error } | null {
    return this.#outage;
  }

  /** Resolves when a broker has responded. A producer saves a round trip without `awaitsMetadata`, because only `send` names its topic. */
  async connect({ awaitsMetadata = true }: { readonly awaitsMetadata?: boolean } = {}): Promise<NetworkClient> {
    if (this.#closing !== null) await this.#closing;
    if (this.#client !== null) return this.#client;
    this.#opening ??= this.track(this.#open(awaitsMetadata)).finally(() => (this.#opening = null));
    return this.#opening;
  }

  /** Connects if necessary, and runs a function of our admin client, which retries by itself. */
  async admin<T>(work: (context: AdminContext) => Promise<T>, timeout?: number): Promise<T> {
    const brokerTimeoutMs = amount('timeout', timeout ?? 5_000);
    const client = (this.#closing === null ? this.#client : null) ?? (await this.connect());
    return this.track(work({ client, timeoutMs: MAX_INT32, brokerTimeoutMs }).catch(this.fail));
  }

  /** Connects if necessary, and retries. */
  async call<T>(attempt: (client: NetworkClient) => Promise<T>, isRetried?: (error: Error) => boolean): Promise<T> {
    const client = (this.#closing === null ? this.#client : null) ?? (await this.connect());
    return this.track(this.#retrying(client, () => attempt(client), isRetried));
  }

  /** Translates an error of our clients. They let a retriable one through only after the last retry, or after `disconnect`. */
  readonly fail = (thrown: unknown, isRetried: (error: Error) => boolean = isMarkedRetriable): never => {
    const error = translateError(thrown);
    throw isRetried(error) && this.#closing === null ? this.retry.exceeded(error) : error;
  };

  #retrying<T>(
    client: NetworkClient,
    attempt: (retryCount: number) => Promise<T>,
    isRetried: (error: Error) => boolean = isMarkedRetriable,
  ): Promise<T> {
    return client.retryPolicy
      .run(attempt, (error) => (isRetried(translateError(error)) ? undefined : Promise.reject(error)))
      .catch((error: unknown) => this.fail(error, isRetried));
  }

  /** Makes the client's metadata follow `keptTopics`. */
  keepTopics({ metadata }: NetworkClient): void {
    metadata.allowAutoTopicCreation = this.createsTopics;
    metadata.isUnused = (topic, idleMs) => idleMs >= MAX_IDLE_MS && !this.keptTopics.has(topic);
    for (const topic of this.keptTopics) metadata.watch(topic);
  }

  /** `disconnect` waits for this call. */
  track<T>(call: Promise<T>): Promise<T> {
    this.#calls.add(call);
    // The caller gets another promise, so that Node.js still reports a failure that nobody handles.
    return call.finally(() => this.#calls.delete(call));
  }

  /** Calls under way end their attempt, but begin no other. */
  disconnect(): Promise<void> {
    this.#closing ??= this.#close().finally(() => (this.#closing = null));
    return this.#closing;
  }

  async #close(): Promise<void> {
    this.#newest?.retryPolicy.end();
    while (this.#calls.size > 0) await Promise.allSettled(this.#calls);
    this.#client?.close();
    this.#client = null;
  }

  async #open(awaitsMetadata: boolean): Promise<NetworkClient> {
    const settings = { ...this.#settings };
    const client = (this.#newest = new NetworkClient(settings, this.maxInFlightRequests));
    settings.bootstrap = await this.#addresses();
    try {
      await this.#retrying(client, async (retryCount) => {
        if (retryCount > 0) settings.bootstrap = await this.#addresses();
        await (awaitsMetadata ? client.metadata.refresh() : client.metadata.connect());
      });
    } catch (error) {
      client.close();
      throw error;
    }
    this.#watchConnections(client);
    this.keepTopics(client);
    this.#client = client;
    return this.#client;
  }

  #watchConnections(client: NetworkClient): void {
    // `#open` has opened one.
    let open = 1;
    this.#outage = null;
    client.events.on('connect', () => {
      open++;
      this.#outage = null;
    });
    client.events.on('disconnect', () => open--);
    client.events.on('connectFailed', ({ error }) => {
      if (open > 0) return;
      this.#outage = { sinceMs: this.#outage?.sinceMs ?? this.platform.clock.monotonic(), error: translateError(error) };
      if (typeof this.#config.brokers === 'function' && !this.#isAskingForBrokers) void this.#askForBrokers(client);
    });
  }

  /** All brokers may have new addresses. */
  async #askForBrokers({ settings, platform }: NetworkClient): Promise<void> {
    this.#isAskingForBrokers = true;
    try {
      settings.bootstrap = await this.#addresses();
    } catch (error) {
      platform.logger.warn((error as Error).message);
    } finally {
      this.#isAskingForBrokers = false;
    }
  }

  async #addresses(): Promise<BrokerAddress[]> {
    const { brokers } = this.#config;
    let list: string[];
    try {
      list = typeof brokers === 'function' ? await brokers() : brokers;
    } catch (error) {
      // With a cause that is not retriable, a consumer would not start again.
      throw new KafkaJSConnectionError(`the function in the option brokers failed: ${(error as Error)?.message}`);
    }
    checkFilledList('brokers', list);
    for (const [index, address] of list.entries()) checkName(`brokers[${index}]`, address);
    try {
      return parseBootstrapServers(list);
    } catch (error) {
      throw new KafkaJSNonRetriableError(error as Error);
    }
  }
}
