/** Lets a client with another API than ours log in by itself and report each request. It adds `hooks` to the settings of its connections. */
import type { Api } from './api.js';
import type { BrokerConnection, ConnectionSettings } from './broker-connection.js';

/** The same object stands for a request in all hooks. */
export interface ObservedRequest {
  readonly api: Api<unknown, unknown>;
  readonly version: number;
  readonly message: unknown;
  /** By the monotonic clock. */
  readonly startedMs: number;
  readonly correlationId: number;
}

export interface ConnectionHooks {
  /** The versions are agreed on. The connection is used when this resolves, and closed if it rejects. */
  onOpen(connection: BrokerConnection): Promise<void>;
  /** The number of requests that wait to be sent has changed. */
  onQueue(connection: BrokerConnection, size: number): void;
  onSent(connection: BrokerConnection, request: ObservedRequest): void;
  onSettled(connection: BrokerConnection, request: ObservedRequest, responseBytes: number, error: Error | null, response: unknown): void;
}

export function hooksOf(settings: ConnectionSettings & { readonly hooks?: ConnectionHooks }): ConnectionHooks | undefined {
  return settings.hooks;
}
