/** Sends the requests of the admin calls, and again if a connection breaks or the controller or a coordinator moves. */
import { type Api, forgetIfMoved, type Versioned } from '@millrace/network-client';
import { type Decoded, ErrorCode } from '@millrace/protocol';
import type { ClusterLink } from '../cluster-link.js';
import { KafkaJSProtocolError } from '../errors.js';
import { isMarkedRetriable } from '../retry.js';
import { protocolError } from '../translate-error.js';

export const DEFAULT_TIMEOUT_MS = 5_000;

const coordinatorCodes: ReadonlySet<number> = new Set([
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
]);

/** Kafka calls an unknown topic retriable, but an admin call reports it at once. */
export function isRetriedByAdmin(error: Error): boolean {
  return isMarkedRetriable(error) && !(error instanceof KafkaJSProtocolError && error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
}

/** `results` returns the parts of a response that have an error code. */
export function toController<Request, Response>(
  link: ClusterLink,
  api: Api<Request, Response>,
  message: Versioned<Request>,
  results: (response: Decoded<Response>) => readonly { readonly errorCode: number }[],
): Promise<Decoded<Response>> {
  return link.call(async ({ client }, retryCount) => {
    if (retryCount > 0) await client.metadata.refresh();
    const response = await client.sendToController(api, message);
    if (results(response).some(({ errorCode }) => errorCode === ErrorCode.NOT_CONTROLLER))
      throw protocolError(ErrorCode.NOT_CONTROLLER, api.name);
    return response;
  });
}

export function toCoordinator<Request, Response>(
  link: ClusterLink,
  groupId: string,
  api: Api<Request, Response>,
  message: Versioned<Request>,
  codeOf: (response: Decoded<Response>) => number,
  maxVersion: number = api.request.maxVersion,
): Promise<Decoded<Response>> {
  return link.call(async ({ client }) => {
    // A consumer's own channel to the coordinator is blocked while it joins.
    const response = await client.sendToCoordinator('group', groupId, api, message, { maxVersion, channel: '' });
    const code = codeOf(response);
    forgetIfMoved(client, groupId, code);
    if (coordinatorCodes.has(code)) throw protocolError(code, `${api.name} for group '${groupId}'`);
    return response;
  });
}
