/** The way from one producer, consumer or admin client to the cluster. Unlike our own clients, it can connect again after `disconnect`. */
import { type BrokerAddress, clientSettings, type ClientSettings, NetworkClient, parseBootstrapServers } from '@millrace/network-client';
import type { ConnectionHooks } from '@millrace/network-client/internal';
import type { Platform } from '@millrace/platform';
import { amount, checkFilledList, checkName, MAX_INT32 } from './arguments.js';
import { KafkaJSConnectionError, KafkaJSNonRetriableError } from './errors.js';
import type { Events } from './events.js';
import { platformLogger } from './logger.js';
import { logIn } from './login.js';
import { RequestEvents } from './request-events.js';
import { Retry } from './retry.js';
import { networkOf } from './sockets.js';
import { TopicLoader } from './topic-loader.js';
import { translateError } from './translate-error.js';
import type { KafkaConfig, Logger, RetryOptions } from './types/client.js';

/** What all clients of one `Kafka` share. */
export interface Shared {
  readonly config: KafkaConfig;
  readonly platform: Platform;
  readonly logger: Logger;
  /** The running consumers. They learn of the offsets that a transaction has committed. */
  readonly commitListeners: Set<(groupId: string, offsets: readonly { topic: string; partition: number; offset: number }[]) => void>;
}

export interface LinkOptions {
  readonly retry?: RetryOptions | undefined;
  readonly metadataMaxAge?: number;
  readonly allowAutoTopicCreation?: boolean;
  readonly maxInFlightRequests?: number;
}

/** The client and its topics between `connect` and `disconnect`. */
export interface Session {
  readonly client: NetworkClient;
  readonly topics: TopicLoader;
}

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
  readonly #maxInFlightRequests: number;
  readonly #createsTopics: boolean;
  readonly #calls = new Set<Promise<unknown>>();
  #session: Session | null = null;
  #opening: Promise<Session> | null = null;
  #closing: Promise<void> | null = null;
  #ending = new AbortController();
  #outage: { readonly sinceMs: number; readonly error: Error } | null = null;
  #isAskingForBrokers = false;

  constructor({ config, platform, logger }: Shared, options: LinkOptions, events: Events) {
    const { clientId, sasl, enforceRequestTimeout = true } = config;
    this.#config = config;
    this.platform = platform;
    this.retry = new Retry(platform, { ...config.retry, ...options.retry });
    this.requests = new RequestEvents(events, platform.clock, clientId || 'kafkajs');
    this.#maxInFlightRequests = amount('maxInFlightRequests', options.maxInFlightRequests ?? Infinity, 1);
    this.#createsTopics = Boolean(options.allowAutoTopicCreation ?? true);
    const timeoutMs = amount('authenticationTimeout', config.authenticationTimeout ?? 10_000, 1);
    const thresholdMs = amount('reauthenticationThreshold', config.reauthenticationThreshold ?? 10_000);
    const { onQueue, onSent, onSettled } = this.requests;
    const onOpen: ConnectionHooks['onOpen'] = async (connection) => {
      if (sasl) await logIn(connection, { sasl, timeoutMs, thresholdMs, platform, logger });
    };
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
    this.#settings = { ...settings, bootstrap: [], hooks: { onOpen, onQueue, onSent, onSettled } };
  }

  /** Null unless connected. */
  get session(): Session | null {
    return this.#session;
  }

  /** Since when no connection is open and none can be opened; null otherwise. */
  get outage(): { readonly sinceMs: number; readonly error: Error } | null {
    return this.#outage;
  }

  /** Resolves when a broker has responded. */
  async connect(): Promise<Session> {
    if (this.#closing !== null) await this.#closing;
    if (this.#session !== null) return this.#session;
    this.#opening ??= this.track(this.#open()).finally(() => (this.#opening = null));
    return this.#opening;
  }

  /** Connects if necessary, and retries. */
  call<T>(attempt: (session: Session, retryCount: number) => Promise<T>, isRetried?: (error: Error) => boolean): Promise<T> {
    const run = (session: Session): Promise<T> => this.retrying((retryCount) => attempt(session, retryCount), isRetried);
    if (this.#session !== null && this.#closing === null) return this.track(run(this.#session));
    return this.connect().then((session) => this.track(run(session)));
  }

  /** Retries until `disconnect` is called. */
  retrying<T>(attempt: (retryCount: number) => Promise<T>, isRetried?: (error: Error) => boolean): Promise<T> {
    return this.retry.run(this.#ending.signal, attempt, isRetried);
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
    this.#ending.abort();
    while (this.#calls.size > 0) await Promise.allSettled(this.#calls);
    this.#session?.client.close();
    this.#session = null;
    this.#ending = new AbortController();
  }

  async #open(): Promise<Session> {
    const settings = { ...this.#settings, bootstrap: await this.#addresses() };
    const client = new NetworkClient(settings, this.#maxInFlightRequests);
    try {
      await this.retrying(async (retryCount) => {
        if (retryCount > 0) settings.bootstrap = await this.#addresses();
        await client.metadata.refresh();
      });
    } catch (error) {
      client.close();
      throw error;
    }
    this.#watchConnections(client);
    this.#session = { client, topics: new TopicLoader(client, this.#createsTopics, this.keptTopics) };
    return this.#session;
  }

  #watchConnections(client: NetworkClient): void {
    // The first refresh has opened one.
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
