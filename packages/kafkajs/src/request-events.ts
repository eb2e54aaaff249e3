/** Reports the requests of a client as events, and gives their failures the details that kafkajs has. */
import type { BrokerConnection } from '@millrace/network-client';
import type { ConnectionHooks, ObservedRequest } from '@millrace/network-client';
import { type Clock, NetworkError } from '@millrace/platform';
import { KafkaJSConnectionClosedError, KafkaJSRequestTimeoutError } from './errors.js';
import type { Events } from './events.js';
import { translateAs } from './translate-error.js';

/** A consumer makes further events from its requests. `response` is undefined after a failure. */
export interface RequestWatcher {
  onSent(connection: BrokerConnection, request: ObservedRequest): void;
  onSettled(connection: BrokerConnection, request: ObservedRequest, response: unknown): void;
}

export class RequestEvents implements Omit<ConnectionHooks, 'authenticator' | 'retryRule'> {
  watcher: RequestWatcher | null = null;
  readonly #events: Events;
  readonly #clock: Clock;
  readonly #clientId: string;
  /** Only for requests that have waited in a queue, because an entry for each request takes measurable CPU time. */
  readonly #pendingMs = new WeakMap<ObservedRequest, number>();
  readonly #backlogs = new WeakMap<BrokerConnection, number>();

  constructor(events: Events, clock: Clock, clientId: string) {
    this.#events = events;
    this.#clock = clock;
    this.#clientId = clientId;
  }

  readonly onQueue = (connection: BrokerConnection, queueSize: number): void => {
    this.#events.emit('REQUEST_QUEUE_SIZE', () => ({ broker: connection.where, clientId: this.#clientId, queueSize }));
  };

  readonly onBacklog = (connection: BrokerConnection, size: number): void => {
    if (size === (this.#backlogs.get(connection) ?? 0)) return;
    this.#backlogs.set(connection, size);
    this.onQueue(connection, size);
  };

  readonly onSent = (connection: BrokerConnection, request: ObservedRequest): void => {
    const pendingMs = this.#clock.monotonic() - request.startedMs;
    if (pendingMs >= 1) this.#pendingMs.set(request, pendingMs);
    this.watcher?.onSent(connection, request);
  };

  readonly onSettled = (
    connection: BrokerConnection,
    request: ObservedRequest,
    size: number,
    error: Error | null,
    response: unknown,
  ): void => {
    if (error === null) {
      this.#events.emit('REQUEST', () => {
        const payload = this.#describe(connection, request);
        return { ...payload, size, duration: Math.max(0, this.#clock.now() - payload.sentAt) };
      });
    } else if (error instanceof NetworkError && error.code === 'ETIMEDOUT') {
      const payload = this.#describe(connection, request);
      translateAs(error, new KafkaJSRequestTimeoutError(error.message, payload));
      this.#events.emit('REQUEST_TIMEOUT', () => payload);
    } else if (error instanceof NetworkError) translateAs(error, new KafkaJSConnectionClosedError(error.message, connection.address));
    this.watcher?.onSettled(connection, request, response);
  };

  #describe({ where: broker }: BrokerConnection, request: ObservedRequest) {
    const { api, version: apiVersion, correlationId, startedMs } = request;
    const nowMs = this.#clock.monotonic();
    const createdAt = this.#clock.now() - Math.round(nowMs - startedMs);
    const pendingDuration = Math.floor(correlationId < 0 ? nowMs - startedMs : (this.#pendingMs.get(request) ?? 0));
    // Kafka has renamed this API since kafkajs took its names.
    const apiName = api.name === 'FindCoordinator' ? 'GroupCoordinator' : api.name;
    return {
      broker,
      clientId: this.#clientId,
      correlationId,
      createdAt,
      sentAt: createdAt + pendingDuration,
      pendingDuration,
      apiName,
      apiKey: api.key,
      apiVersion,
    };
  }
}
