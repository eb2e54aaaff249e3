import { apis } from './generated/api-table.js';
import type { MessageCodec } from './message-codec.js';

export { apis };

/** A request and its response. The module of each API exports one, such as `fetchApi`. */
export interface Api<Request, Response> {
  /** Kafka's API key. */
  readonly key: number;
  /** Kafka's name, such as `Fetch`. */
  readonly name: string;
  readonly request: MessageCodec<Request>;
  readonly response: MessageCodec<Response>;
  /** The decoded response refers to the received bytes, so they are copied first. */
  readonly keepsBytes: boolean;
}

/** The two messages of an API. For their types, import the API's own module. */
export interface ApiCodecs {
  readonly request: MessageCodec<unknown>;
  readonly response: MessageCodec<unknown>;
}

export interface ApiInfo {
  readonly key: number;
  /** Kafka's name without Request or Response, such as `Fetch`. */
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
  /** The last version to announce if unstable versions are not enabled. */
  readonly maxStableVersion: number;
  readonly flexibleVersion: number;
  /** The kinds of listeners that serve this API. */
  readonly listeners: readonly ('broker' | 'controller')[];
  /** Imports the messages on first use. */
  load(): Promise<ApiCodecs>;
}

const byKey: ReadonlyMap<number, ApiInfo> = new Map(apis.map((api) => [api.key, api]));

/** The API with this key, or undefined if Kafka 4.4 has none. */
export function apiByKey(key: number): ApiInfo | undefined {
  return byKey.get(key);
}
