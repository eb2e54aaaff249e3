/**
 * Requests that the controller handles. On a controller listener, the controller of this node decides, or responds NOT_CONTROLLER if another
 * node leads. On a broker listener, the request is forwarded to the active controller (KIP-590).
 */
import type { Decision } from '@millrace/controller';
import { NetworkError } from '@millrace/platform';
import { type Api, ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { apiByKey } from '@millrace/protocol/internal/apis';
import type { Refuse } from '../../access/guard.js';
import type { ControllerRequest, DecisionRule } from '../../metadata/controller-requests.js';
import type { NodeServices } from '../services.js';
import { type ApiDefinition, type NodeHandler, nodeHandler, type RequestContext } from '../handler.js';

export const NO_AUTHORIZER = 'No Authorizer is configured.';

interface ControllerDefinition<Req, Res> extends Pick<
  ApiDefinition<Req, Res, NodeServices>,
  'permission' | 'problem' | 'dropRepeats' | 'changes'
> {
  /** If no controller can be reached, every item of the request gets an error, and the connection stays open. */
  readonly refuse: Refuse<Req, Res>;
  /** What the node that gets the request does before and after the controller. It does not run again for an Envelope. */
  readonly handle?: (
    node: NodeServices,
    request: Req,
    context: RequestContext,
    toController: (part: Req) => Promise<Res>,
  ) => Res | Promise<Res>;
  /** Default: only if brokers forward the API. */
  readonly allowsEnvelope?: boolean;
}

export type ControllerHandler = NodeHandler & { readonly decision: ControllerRequest<never, unknown> };

export function controllerHandler<Req, Res>(
  api: Api<Req, Res>,
  definition: NoInfer<ControllerDefinition<Req, Res> & DecisionRule<Req, Res>>,
): ControllerHandler {
  const isForwarded = apiByKey(api.key)!.listeners.includes('broker');
  const decision: ControllerRequest<Req, Res> = { ...definition, api, isForwarded };
  const { refuse, handle, allowsEnvelope = isForwarded } = definition;
  // A decoded request is a request with all its fields, which the compiler cannot see for a type parameter.
  const served = nodeHandler(api, {
    ...definition,
    handle(node, request, context): Res | Promise<Res> {
      const { apiVersion } = context;
      const toController = (part: Req): Promise<Res> => {
        const response =
          node.settings.listenerKind(context.listenerName) === 'controller'
            ? node.controller.decide(decision, part, apiVersion, context)
            : node.controller.forward(decision, part, context);
        return response.catch((error: unknown) => {
          if (error instanceof KafkaError) return refuse(error.code, part, apiVersion);
          if (error instanceof NetworkError) return refuse(ErrorCode.REQUEST_TIMED_OUT, part, apiVersion);
          throw error;
        });
      };
      return handle === undefined ? toController(request as Req) : handle(node, request as Req, context, toController);
    },
    ...(allowsEnvelope && {
      handleForwarded: (node, request, apiVersion, client) => node.controller.decide(decision, request as Req, apiVersion, client),
    }),
  });
  return { ...served, decision } as unknown as ControllerHandler;
}

export function unchanged<R>(response: R): Decision<R> {
  return { records: [], events: [], response };
}

/** For a response that has nothing but its error. */
export function onlyError(errorCode: number): { throttleTimeMs: number; errorCode: number; errorMessage: null } {
  return { throttleTimeMs: 0, errorCode, errorMessage: null };
}

/** Clients of KIP-853 know NOT_LEADER_OR_FOLLOWER, and then find the leader. */
export function refusedVoterChange(errorCode: number): ReturnType<typeof onlyError> {
  return onlyError(errorCode === ErrorCode.NOT_CONTROLLER ? ErrorCode.NOT_LEADER_OR_FOLLOWER : errorCode);
}
