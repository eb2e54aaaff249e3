/** An API of the protocol as a client uses it: a request and its response. */
import type { Api, MessageCodec } from '@millrace/protocol';

export type { Api };

/**
 * Pairs codecs of your own. Kafka's APIs have their pairs in `@millrace/protocol/messages/<api>`. Pass `keepsBytes: false` if the response has no
 * field of bytes: it is then decoded in the read buffer of the socket, without a copy.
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
