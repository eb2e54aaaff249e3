/** An API of the protocol as a client uses it: a request and its response. */
import type { MessageCodec } from '@millrace/protocol';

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

/**
 * Pairs a request with its response. Pass `keepsBytes: false` if the response has no field of bytes: it is then decoded in
 * the read buffer of the socket, without a copy.
 */
export function api<Request, Response>(
  request: MessageCodec<Request>,
  response: MessageCodec<Response>,
  options: { keepsBytes?: boolean } = {},
): Api<Request, Response> {
  if (request.apiKey === null) throw new Error(`${request.name} is not a request of an API`);
  return {
    key: request.apiKey,
    name: request.name.replace(/Request$/, ''),
    request,
    response,
    keepsBytes: options.keepsBytes !== false,
  };
}
