/**
 * Requests that the controller handles. On a controller listener, the controller of this node decides, or responds NOT_CONTROLLER if another
 * node leads. On a broker listener, the request is forwarded to the active controller (KIP-590).
 */
import { NetworkError } from '@millrace/platform';
import { ErrorCode, KafkaError } from '@millrace/protocol';
import type { AlterConfigsResponse } from '@millrace/protocol/messages/alter-configs';
import { type ControllerRequest, controllerRequest } from '../metadata/controller-requests.js';
import { withinRoom } from '../node/partition-room.js';
import { ALTER_CONFIGS, alterConfigs, type ConfigsRequest, INCREMENTAL_ALTER_CONFIGS } from './alter-configs.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

/** @param apiKey one of the table of `metadata/controller-requests.ts` */
export function controllerHandler(apiKey: number): AnyHandler {
  const known = controllerRequest(apiKey) as unknown as ControllerRequest<unknown, unknown>;
  const isConfigs = apiKey === ALTER_CONFIGS || apiKey === INCREMENTAL_ALTER_CONFIGS;
  return handler<unknown, unknown>({
    request: known.api.request,
    response: known.api.response,
    next: 'after-response',
    handle(node, request, context) {
      const toController = (message: unknown): Promise<unknown> => {
        const response =
          node.settings.listenerKind(context.listenerName) === 'controller'
            ? node.controller.decide(known.api, message, context.apiVersion, context)
            : node.controller.forward(known.api, message as never, context);
        return settled(known, message, context, response);
      };
      if (!isConfigs) return withinRoom(node, apiKey, request, toController);
      const isIncremental = apiKey === INCREMENTAL_ALTER_CONFIGS;
      return alterConfigs(
        node,
        request as ConfigsRequest,
        context,
        isIncremental,
        (rest) => toController(rest) as Promise<AlterConfigsResponse>,
      );
    },
  });
}

// If no controller can be reached, every item of the request gets an error, and the connection stays open.
function settled(
  known: ControllerRequest<unknown, unknown>,
  request: unknown,
  { apiVersion }: RequestContext,
  response: Promise<unknown>,
): Promise<unknown> {
  return response.catch((error: unknown) => {
    if (error instanceof KafkaError) return known.refuse(request, error.code, apiVersion);
    if (error instanceof NetworkError) return known.refuse(request, ErrorCode.REQUEST_TIMED_OUT, apiVersion);
    throw error;
  });
}
