/** ExpireDelegationToken (KIP-48): ends or shortens the life of a token. The controller checks that the client owns it or may renew it. */
import { ErrorCode } from '@millrace/protocol/internal';
import { expireDelegationTokenApi } from '@millrace/protocol/messages/expire-delegation-token';
import { everybody } from '../access/guard.js';
import { change } from '../events/requested-changes.js';
import { type ControllerHandler, controllerHandler } from './shared/controller.js';
import { mayUseTokens, refusedExpiry } from './shared/delegation-tokens.js';

export const expireDelegationToken: ControllerHandler = controllerHandler(expireDelegationTokenApi, {
  permission: everybody,
  handle: (node, request, context, toController) =>
    mayUseTokens(node, context) ? toController(request) : refusedExpiry(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED),
  decide: (controller, request, details) => controller.expireDelegationToken(request, details),
  refuse: refusedExpiry,
  changes: (_, result) => [change('expire delegation token', result, { expiryMs: result.expiryTimestampMs })],
});
