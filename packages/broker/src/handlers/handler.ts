/** A handler serves one API: it has the API's request and response codecs, and `handle`. */
import type { Decoded, MessageCodec } from '@millrace/protocol';
import type { Access } from '../access/node-authorizer.js';
import type { ErrorCounter } from '../metrics/request-metrics.js';
import type { ClientConnection } from '../network/client-connection.js';
import type { FrameMemory } from '../network/frame-pool.js';
import type { BrokerServices } from '../node/broker-services.js';

/** Where a request came from, and in which version. */
export interface RequestContext {
  readonly connection: ClientConnection;
  readonly apiKey: number;
  readonly apiVersion: number;
  /** The name of the principal. */
  readonly user: string;
  /** What the client may do. Most requests are checked before their handler runs: see `access/table.ts`. */
  readonly access: Access;
  readonly clientId: string;
  readonly clientHost: string;
  /** Size of the frame. */
  readonly requestBytes: number;
  /** The pooled buffer that contains the request; null if it is not pooled. Call `hold` to use the request's bytes after the response. */
  readonly memory: FrameMemory | null;
  readonly listenerName: string;
  /** How long other threads worked on the request. The quota of request_percentage counts it. */
  computeMs: number;
}

export interface Handler<Req, Res> {
  readonly request: MessageCodec<Req>;
  readonly response: MessageCodec<Res>;
  /**
   * When the connection may start its next request: after the response (Kafka's rule), or already after the effect of this
   * one, which is when `handle` returns (Produce).
   */
  readonly next: 'after-response' | 'after-effect';
  /** Requests of other brokers, to which no client quota applies. */
  readonly isOfBroker?: (request: Decoded<Req>) => boolean;
  /** Counts the error codes of a response. Without it, all its fields are searched for them, which takes longer. */
  readonly countErrors?: (response: Res, errors: ErrorCounter) => void;
  /**
   * Returns null to send no response. The failure of one partition or group is an error code in the response. An exception
   * is a bug, or a `CloseConnection`; both close the connection.
   */
  handle(node: BrokerServices, request: Decoded<Req>, context: RequestContext): Res | null | Promise<Res | null>;
}

/** A handler of any API. */
export type AnyHandler = Handler<never, unknown>;

/** Checks the types of a handler and erases them for the table, which pairs each codec only with its own `handle`. */
export function handler<Req, Res>(definition: Handler<Req, Res>): AnyHandler {
  return definition as unknown as AnyHandler;
}

/** Thrown by a handler that cannot respond: the connection is closed with this reason. */
export class CloseConnection extends Error {
  constructor(reason: string) {
    super(reason);
    this.name = 'CloseConnection';
  }
}
